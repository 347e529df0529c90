//! A player: a person with a name, at a browser of its own.

use std::{fmt, fs, iter::repeat_n, path::Path};

use anyhow::{Context, Result, ensure};

use crate::{
    browser::{Browser, ColorScheme, Device},
    element::Role,
    input::Arrow,
    pages::{Failure, Join, Landing, Lobby, Podium, Round, RoundResult},
    wait::{Poll, until, until_page},
};

/// Where the screenshots of inspected pages are kept.
const INSPECTED_PAGES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/artifacts/pages");

/// A player of a test.
pub struct Player {
    name: String,
    browser: Browser,
    /// The URL of the landing page.
    home: String,
}

impl Player {
    pub(crate) fn new(name: &str, browser: Browser, home: &str) -> Self {
        Self { name: name.to_owned(), browser, home: home.to_owned() }
    }

    /// The player's name.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.name
    }

    /// The player's browser, for everything that is not specific to a page.
    #[must_use]
    pub fn browser(&self) -> &Browser {
        &self.browser
    }
}

/// Ways into a game.
impl Player {
    /// Opens the landing page.
    pub async fn open_landing_page(&self) -> Result<Landing<'_>> {
        self.browser.open(&self.home).await?;
        self.landing().await
    }

    /// Waits until the page has both parts of the app's code. The second one draws the menu's content.
    pub async fn wait_for_all_parts(&self) -> Result<()> {
        until_page(self, "document.querySelector('.preferences')").await
    }

    /// Opens the landing page, enters the name, starts a game, and returns the game's link.
    pub async fn start_game(&self) -> Result<String> {
        self.open_landing_page().await?.start_game(&self.name).await?;
        self.lobby().await?.link().await
    }

    /// Opens a practice against `bots` bots, which begins at once, and waits for the countdown.
    pub async fn start_practice(&self, bots: u8) -> Result<()> {
        self.browser.open(&format!("{}?bots={bots}#practice", self.home)).await?;
        self.countdown().await
    }

    /// Lets the app remember the player's name, which a practice takes.
    pub async fn remember_name(&self) -> Result<()> {
        self.open_landing_page().await?;
        let remember = "localStorage.setItem('seesaw.name', arguments[0])";
        self.browser.script(remember, vec![self.name.as_str().into()]).await
    }

    /// Opens a practice under the player's own name, and waits until presses count. The one bot presses
    /// too.
    pub async fn practise(&self) -> Result<Round<'_>> {
        self.remember_name().await?;
        self.start_practice(1).await?;
        self.round().await
    }

    /// Opens the link of a game, enters the name, and waits for the lobby.
    pub async fn join_game(&self, link: &str) -> Result<Lobby<'_>> {
        self.request_to_join(link).await?;
        self.lobby().await
    }

    /// Opens the link of a game and enters the name, without waiting for the outcome.
    pub async fn request_to_join(&self, link: &str) -> Result<()> {
        self.browser.open(link).await?;
        self.join_page().await?.join(&self.name).await
    }

    /// Enters another name on the page of a game's link, and waits for the lobby.
    pub async fn join_as(&self, name: &str) -> Result<Lobby<'_>> {
        self.join_page().await?.join(name).await?;
        self.lobby().await
    }
}

/// Presses: of arrow keys, or on a phone of the paddles.
impl Player {
    /// Presses one arrow `times` times.
    ///
    /// # Errors
    /// If the round ends before the last press.
    pub async fn press(&self, arrow: Arrow, times: usize) -> Result<()> {
        self.press_all(repeat_n(arrow, times)).await?;
        self.check_round_is_running(times).await
    }

    /// Presses ← and → in turn, `times` times each.
    ///
    /// # Errors
    /// If the round ends before the last press.
    pub async fn press_alternately(&self, times: usize) -> Result<()> {
        self.press_all(repeat_n([Arrow::Left, Arrow::Right], times).flatten()).await?;
        self.check_round_is_running(2 * times).await
    }

    /// Presses ← and → at the same time, `times` times.
    ///
    /// # Errors
    /// If the round ends before the last press.
    pub async fn press_both(&self, times: usize) -> Result<()> {
        match self.browser.device() {
            Device::Desktop | Device::Keyboard => self.browser.press_both_arrows(times).await?,
            Device::Phone => self.browser.tap_both_paddles(times).await?,
        }
        self.check_round_is_running(2 * times).await
    }

    /// Presses arrows in this order, whether or not a round is running.
    pub async fn press_all(&self, arrows: impl IntoIterator<Item = Arrow>) -> Result<()> {
        match self.browser.device() {
            Device::Desktop | Device::Keyboard => self.browser.press_arrows(arrows).await,
            Device::Phone => self.browser.tap_paddles(arrows).await,
        }
    }

    async fn check_round_is_running(&self, presses: usize) -> Result<()> {
        let page = self.page().await?;
        ensure!(
            page == "playing",
            "after {presses} presses {} sees the page “{page}”: this machine is too slow for a round \
             of this length (see e2e::round_length)",
            self.name
        );
        Ok(())
    }
}

/// Pages. Each function waits for the page.
impl Player {
    /// The landing page.
    pub async fn landing(&self) -> Result<Landing<'_>> {
        self.wait_for_page("landing").await?;
        Ok(Landing(&self.browser))
    }

    /// The page of a game's link, which asks for a name.
    pub async fn join_page(&self) -> Result<Join<'_>> {
        self.wait_for_page("join").await?;
        Ok(Join(&self.browser))
    }

    /// The page that is shown while the browser connects to a game.
    pub async fn connecting(&self) -> Result<()> {
        self.wait_for_page("connecting").await
    }

    /// The lobby.
    pub async fn lobby(&self) -> Result<Lobby<'_>> {
        self.wait_for_page("lobby").await?;
        Ok(Lobby(&self.browser))
    }

    /// The countdown of a round, or the round itself on a machine that misses the three seconds of
    /// the countdown.
    pub async fn countdown(&self) -> Result<()> {
        self.wait_for_one_of(&["countdown", "playing"]).await
    }

    /// A round in which presses count.
    pub async fn round(&self) -> Result<Round<'_>> {
        self.wait_for_page("playing").await?;
        Ok(Round(&self.browser))
    }

    /// The tally after a round, which lasts until every player's count is known or overdue.
    pub async fn tally(&self) -> Result<()> {
        self.wait_for_page("tally").await
    }

    /// The result of a round.
    pub async fn result(&self) -> Result<RoundResult<'_>> {
        self.wait_for_page("result").await?;
        Ok(RoundResult(&self.browser))
    }

    /// The podium of a match.
    pub async fn podium(&self) -> Result<Podium<'_>> {
        self.wait_for_page("podium").await?;
        Ok(Podium(&self.browser))
    }

    /// The page that explains a failure.
    pub async fn failure(&self) -> Result<Failure<'_>> {
        self.wait_for_page("failure").await?;
        Ok(Failure(&self.browser))
    }

    /// The name of the page that is shown now.
    pub async fn page(&self) -> Result<String> {
        let page = "return document.documentElement.dataset.page ?? ''";
        self.browser.script(page, Vec::new()).await
    }

    async fn wait_for_page(&self, page: &str) -> Result<()> {
        self.wait_for_one_of(&[page]).await
    }

    async fn wait_for_one_of(&self, pages: &[&str]) -> Result<()> {
        until(format!("{} to see a page of {pages:?}", self.name), async || {
            let seen = self.page().await?;
            Ok(Poll::ready_if(pages.contains(&seen.as_str()), format!("the page “{seen}”")))
        })
        .await
    }
}

/// The content of the page.
impl Player {
    /// Waits for an announcement that contains this text.
    pub async fn wait_for_announcement(&self, text: &str) -> Result<()> {
        self.browser.wait_for_announcement(text).await
    }

    /// All text that the page shows.
    pub async fn text(&self) -> Result<String> {
        self.browser.script("return document.body.innerText", Vec::new()).await
    }

    /// Waits until the page shows this text.
    pub async fn wait_for_text(&self, text: &str) -> Result<()> {
        until(format!("{} to see the text “{text}”", self.name), async || {
            let all = self.text().await?;
            Ok(Poll::ready_if(all.contains(text), all))
        })
        .await
    }

    /// Waits until the open statistics contain this text.
    pub async fn wait_for_statistics(&self, text: &str) -> Result<()> {
        let field = self.browser.find(Role::Textbox, "Statistics").await?;
        until(format!("“{text}” in the statistics of {}", self.name), async || {
            let seen = field.value().await?;
            Ok(Poll::ready_if(seen.contains(text), seen))
        })
        .await
    }

    /// Inspects the page in the dark and in the light colour scheme: takes a screenshot under this
    /// name, checks the rules of accessibility, and checks that the page is not wider than the
    /// viewport.
    pub async fn inspect(&self, name: &str) -> Result<()> {
        let device = match self.browser.device() {
            Device::Desktop | Device::Keyboard => "desktop",
            Device::Phone => "phone",
        };
        fs::create_dir_all(INSPECTED_PAGES)
            .with_context(|| format!("can't create {INSPECTED_PAGES}"))?;
        for (scheme, label) in [(ColorScheme::Dark, "dark"), (ColorScheme::Light, "light")] {
            self.browser.set_color_scheme(scheme).await?;
            let file = format!("{INSPECTED_PAGES}/{name}-{device}-{label}.png");
            self.browser.screenshot(Path::new(&file)).await?;
            let violations = self.browser.accessibility_violations().await?;
            ensure!(
                violations.is_empty(),
                "the page “{name}” ({device}, {label}) violates rules of accessibility:\n{}",
                violations.join("\n")
            );
        }
        self.check_fits_viewport(name).await
    }

    /// Checks that the page can't be scrolled sideways. `name` names the page in the error.
    pub async fn check_fits_viewport(&self, name: &str) -> Result<()> {
        let script = "const page = document.documentElement;
            return page.scrollWidth - page.clientWidth";
        let overflow: i64 = self.browser.script(script, Vec::new()).await?;
        ensure!(overflow == 0, "the page “{name}” is {overflow} px wider than the viewport");
        Ok(())
    }
}

impl fmt::Debug for Player {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.name)
    }
}
