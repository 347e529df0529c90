//! The screenshots of a state: in each size of viewport, in the light and in the dark colour scheme.

use std::{
    cell::RefCell,
    path::{Path, PathBuf},
};

use anstream::println;
use anyhow::{Result, ensure};
use e2e::{Area, ColorScheme, Player, Viewport};

/// Two phones, a tablet and a laptop, with the part of the file name for each.
const VIEWPORTS: [(&str, Viewport); 4] = [
    ("360x640", Viewport { width: 360, height: 640, touch: true }),
    ("390x844", Viewport { width: 390, height: 844, touch: true }),
    ("768x1024", Viewport { width: 768, height: 1024, touch: true }),
    ("1366x768", Viewport { width: 1366, height: 768, touch: false }),
];

/// A television.
const SCREEN: [(&str, Viewport); 1] =
    [("1920x1080", Viewport { width: 1920, height: 1080, touch: false })];

const SCHEMES: [(&str, ColorScheme); 2] =
    [("dark", ColorScheme::Dark), ("light", ColorScheme::Light)];

/// The images of the README: a state, the index of its viewport and of its colour scheme, and the
/// file.
const README_IMAGES: [(&str, usize, usize, &str); 3] = [
    ("47-round-of-three", 3, 1, "round.webp"),
    ("47-round-of-three", 1, 0, "round-on-a-phone.webp"),
    ("48-result-of-three", 1, 1, "result-on-a-phone.webp"),
];

/// The screenshots taken so far.
pub(crate) struct Gallery {
    folder: PathBuf,
    /// The folder for the images of the README.
    readme: Option<PathBuf>,
    states: RefCell<Vec<String>>,
}

impl Gallery {
    pub(crate) fn new(folder: &Path, readme: Option<PathBuf>) -> Self {
        Self { folder: folder.to_owned(), readme, states: RefCell::default() }
    }

    /// Takes all screenshots of what a player sees now, after the end of animations. `state` is
    /// part of the files' names.
    ///
    /// # Errors
    /// If the page changes meanwhile. A state that ends by itself needs stopped clocks.
    pub(crate) async fn add(&self, player: &Player, state: &str) -> Result<()> {
        self.add_in(&VIEWPORTS, player, state).await
    }

    /// Takes screenshots of what a television shows now, as [`Self::add`] does of a player's page.
    pub(crate) async fn add_on_tv(&self, tv: &Player, state: &str) -> Result<()> {
        self.add_in(&SCREEN, tv, state).await
    }

    async fn add_in(
        &self,
        viewports: &[(&str, Viewport)],
        player: &Player,
        state: &str,
    ) -> Result<()> {
        let browser = player.browser();
        let before = player.page().await?;
        for &(size, viewport) in viewports {
            browser.set_viewport(viewport).await?;
            player.check_fits_viewport(state).await?;
            for (colours, scheme) in SCHEMES {
                browser.set_color_scheme(scheme).await?;
                browser.wait_for_animations().await?;
                let file = |part| self.folder.join(format!("{state}.{size}.{colours}{part}.png"));
                browser.screenshot_of(Area::Viewport, &file("")).await?;
                if browser.is_higher_than_viewport().await? {
                    browser.screenshot_of(Area::FullPage, &file(".whole")).await?;
                }
            }
        }
        self.add_to_readme(player, state).await?;
        let after = player.page().await?;
        ensure!(before == after, "the page “{before}” became “{after}” before its screenshots");
        self.states.borrow_mut().push(state.to_owned());
        Ok(())
    }

    /// Takes the image for the README, if it shows this state.
    async fn add_to_readme(&self, player: &Player, state: &str) -> Result<()> {
        let Some(folder) = &self.readme else { return Ok(()) };
        let images = README_IMAGES.into_iter().filter(|image| image.0 == state);
        for (_, viewport, scheme, file) in images {
            player.browser().set_viewport(VIEWPORTS[viewport].1).await?;
            player.browser().set_color_scheme(SCHEMES[scheme].1).await?;
            player.browser().wait_for_animations().await?;
            player.browser().screenshot_of(Area::Viewport, &folder.join(file)).await?;
        }
        Ok(())
    }

    pub(crate) fn print(&self) {
        for state in self.states.borrow().iter() {
            println!("{}", self.folder.join(format!("{state}.*.png")).display());
        }
    }
}
