//! The browsers that tests run in, with their drivers: found on this machine, or installed from
//! Debian's packages. Selenium Manager, which does the same, downloads from hosts that not every
//! network can reach.

use std::{
    env,
    path::{Path, PathBuf},
    process::Command,
};

use anyhow::{Result, ensure};
use which::which;
use xtask_play::{
    process::{capture, command},
    progress::{Skip, Step},
    tools::{GECKODRIVER, Toolbox},
    workspace::Workspace,
};

use crate::packages::{find, find_all, find_or_install};

/// The names of Chromium and Chrome on `PATH`, and the place of Chrome on macOS, which is not on it. The
/// headless shell is the same browser without windows, menus and extensions, and starts in half the time.
const CHROME_NAMES: [&str; 7] = [
    "chromium-headless-shell",
    "chrome-headless-shell",
    "chromium",
    "chromium-browser",
    "google-chrome",
    "google-chrome-stable",
    "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
];

/// Debian's packages. Chromium's package only recommends a font, but pages show no letters without one.
const CHROMIUM_PACKAGES: &str = "chromium-headless-shell chromium-driver fonts-liberation";

/// The names of Firefox on `PATH`, of which the first is Debian's, and its place on macOS.
const FIREFOX_NAMES: [&str; 3] =
    ["firefox-esr", "firefox", "/Applications/Firefox.app/Contents/MacOS/firefox"];

/// Debian's package of Firefox.
const FIREFOX_PACKAGES: &str = "firefox-esr";

/// Debian's packages of WebKit with its driver, of the X server that it needs, and of a font.
const WEBKIT_PACKAGES: &str = "webkit2gtk-driver xvfb fonts-liberation";

/// Chromium or Chrome, and its driver.
#[derive(Clone)]
pub(crate) struct Chromium {
    pub(crate) program: PathBuf,
    pub(crate) driver: PathBuf,
}

/// Firefox, and its driver.
pub(crate) struct Firefox {
    pub(crate) program: PathBuf,
    pub(crate) driver: PathBuf,
}

/// The driver of WebKit for Linux, which knows where its browser is.
pub(crate) struct WebKit {
    pub(crate) driver: PathBuf,
}

impl Chromium {
    /// Finds both programs (`$CHROME` and `$CHROMEDRIVER` come before `PATH`), or installs them on
    /// Debian if we are root.
    ///
    /// # Errors
    /// One is missing and can't be installed.
    pub(crate) fn obtain(step: &Step) -> Result<Self> {
        let reason = "tests in browsers need the signals of Unix: run them in WSL";
        ensure!(cfg!(unix), Skip(reason.to_owned()));
        find_or_install(
            step,
            Self::find,
            CHROMIUM_PACKAGES,
            "install Chrome or Chromium and the ChromeDriver of its version, not as snaps (Debian: `apt install \
             chromium chromium-driver`; elsewhere: `npx @puppeteer/browsers install chrome-headless-shell@stable`, \
             the same for `chromedriver@stable`, and their paths in CHROME and CHROMEDRIVER)",
        )
    }

    fn find() -> Option<Self> {
        let drivers = find_all("CHROMEDRIVER", &["chromedriver"]);
        Self::pair(&find_all("CHROME", &CHROME_NAMES), &drivers, |program| {
            capture(command(program, "--version")).ok()
        })
    }

    /// The browser and the driver whose major versions are closest, among those that tell their `version`. A driver
    /// accepts only a browser of about its own age.
    fn pair(
        browsers: &[PathBuf],
        drivers: &[PathBuf],
        version: impl Fn(&Path) -> Option<String>,
    ) -> Option<Self> {
        let with_major = |program: &PathBuf| {
            let major = |word: &str| word.split_once('.')?.0.parse::<u32>().ok();
            Some((program.clone(), version(program)?.split(' ').find_map(major)?))
        };
        let drivers: Vec<_> = drivers.iter().filter_map(with_major).collect();
        let pairs = browsers.iter().filter_map(with_major).flat_map(|(program, major)| {
            drivers.iter().cloned().map(move |(driver, its_major)| {
                (major.abs_diff(its_major), Self { program: program.clone(), driver })
            })
        });
        pairs.min_by_key(|(distance, _)| *distance).map(|(_, pair)| pair)
    }
}

impl Firefox {
    /// Finds both programs (`$FIREFOX` and `$GECKODRIVER` come before `PATH`), or installs them:
    /// Firefox on Debian if we are root, its driver as one of our tools.
    ///
    /// # Errors
    /// One is missing and can't be installed.
    pub(crate) fn obtain(step: &Step, workspace: &Workspace) -> Result<Self> {
        let find = || find("FIREFOX", &FIREFOX_NAMES);
        let program = find_or_install(
            step,
            find,
            FIREFOX_PACKAGES,
            "install Firefox, not as a snap (Debian: `apt install firefox-esr`; elsewhere: from mozilla.org, on PATH \
             or with its path in FIREFOX)",
        )?;
        let driver = match env::var_os("GECKODRIVER") {
            Some(path) => path.into(),
            None => Toolbox::obtain(step, workspace, &[&GECKODRIVER])?.program("geckodriver")?,
        };
        Ok(Self { program, driver })
    }

    /// Passes the paths of both programs to a program of `e2e`.
    pub(crate) fn pass_to(&self, command: &mut Command) {
        command.env("FIREFOX", &self.program).env("GECKODRIVER", &self.driver);
    }
}

impl WebKit {
    /// Finds the driver (`$WEBKIT_DRIVER` comes before `PATH`) and Xvfb, or installs them on Debian if we are root.
    ///
    /// # Errors
    /// One is missing and can't be installed.
    pub(crate) fn obtain(step: &Step) -> Result<Self> {
        let find = || which("Xvfb").ok().and(find("WEBKIT_DRIVER", &["WebKitWebDriver"]));
        let driver = find_or_install(
            step,
            find,
            WEBKIT_PACKAGES,
            "WebKit is missing: on Linux, install the packages webkit2gtk-driver and xvfb",
        )?;
        Ok(Self { driver })
    }

    /// Passes the driver's path to a program of `e2e`.
    pub(crate) fn pass_to(&self, command: &mut Command) {
        command.env("WEBKIT_DRIVER", &self.driver);
    }
}

/// The name and the version of the Chromium that [`Chromium::obtain`] finds, if there is one.
pub(crate) fn version() -> Option<String> {
    let said = capture(command(Chromium::find()?.program, "--version")).ok()?;
    // Debian says where it was built too.
    said.trim().split(" built on ").next().map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_browser_that_runs_and_fits_the_driver_is_chosen() {
        let browsers = ["broken", "Chromium 120.0", "Google Chrome 140.0.1", "Chromium 140.0"];
        let drivers = ["ChromeDriver 140.0.7 (a1.b2)".into()];
        let version = |program: &Path| program.to_str().map(str::to_owned);
        let pair = Chromium::pair(&browsers.map(Into::into), &drivers, version).unwrap();
        assert_eq!(pair.program, Path::new("Google Chrome 140.0.1"));
    }
}
