//! The lobby.

use anyhow::Result;

use crate::{
    browser::Browser,
    element::{Element, Role},
    wait::{Poll, until},
};

/// The page on which players meet before a match.
#[derive(Clone, Copy, Debug)]
pub struct Lobby<'a>(pub(crate) &'a Browser);

impl Lobby<'_> {
    /// The link of the game.
    pub async fn link(self) -> Result<String> {
        self.read("the link", "return document.getElementById('link')?.value").await
    }

    /// The code of the game, once the page knows it.
    pub async fn code(self) -> Result<String> {
        self.read("the code", "return document.querySelector('[data-code]')?.dataset.code").await
    }

    /// Waits until a script returns a text. A phone has the invitation folded away.
    async fn read(self, what: &str, script: &str) -> Result<String> {
        until(what, async || {
            let text: Option<String> = self.0.script(script, Vec::new()).await?;
            Ok(text.map_or_else(|| Poll::Pending("none".to_owned()), Poll::Ready))
        })
        .await
    }

    /// Copies the link, and waits for the confirmation.
    pub async fn copy_link(self) -> Result<()> {
        self.0.click(Role::Button, "Copy link").await?;
        self.0.wait_for_announcement("Link copied").await
    }

    /// Waits until the list shows exactly these players, in this order. A name matches an item that
    /// contains it.
    pub async fn wait_for_players(self, names: &[&str]) -> Result<()> {
        until(format!("{names:?} in the lobby"), async || {
            let items = self.items().await?;
            let matches = items.len() == names.len()
                && items.iter().zip(names).all(|(item, name)| item.contains(name));
            Ok(Poll::ready_if(matches, format!("{items:?}")))
        })
        .await
    }

    /// Waits until the list shows this many players who are not away. It finds them without WebDriver, which would
    /// hold on to the list.
    pub async fn wait_for_number(self, number: usize) -> Result<()> {
        let script =
            "return document.querySelectorAll('li[data-player-name]:not([data-away])').length";
        until(format!("{number} players in the lobby"), async || {
            let shown: usize = self.0.script(script, vec![]).await?;
            Ok(Poll::ready_if(shown == number, shown))
        })
        .await
    }

    /// The texts of the list of players.
    pub async fn items(self) -> Result<Vec<String>> {
        let script = "return [...arguments[0].children].map(item => item.innerText)";
        let texts = async |list: &Element| self.0.script(script, vec![list.to_argument()?]).await;
        self.0.find_and(Role::List, "Players", texts).await
    }

    /// As the host: sets the number of rounds, and their length in seconds. Results stand until the
    /// host goes on, so that a test can look at them.
    pub async fn choose(self, rounds: u8, seconds: u8) -> Result<()> {
        self.open_settings().await?;
        for (name, number) in [("Rounds", rounds), ("Seconds", seconds)] {
            self.0.fill(Role::Spinbutton, name, &number.to_string()).await?;
        }
        self.choose_more("a click").await?;
        self.0.close_sheets().await
    }

    /// As the host: chooses one of the further settings by its label, wherever it is.
    pub async fn choose_more(self, label: &str) -> Result<()> {
        // The control of a label may be invisible itself.
        let script =
            "const choices = [...document.querySelectorAll('.settings :is(label, .switch)')];
            const choice = choices.find(it => it.textContent.trim() === arguments[0]);
            (choice.control ?? choice).click()";
        self.0.script(script, vec![label.into()]).await
    }

    /// As the host: chooses the Party rules, with no twist but the light of their final.
    pub async fn choose_party_without_mix(self) -> Result<()> {
        self.choose_more("Party").await?;
        let script = "return document.querySelector('[name=twist]:checked').labels[0].textContent";
        until("Mix", async || {
            let chosen = self.read("the twist", script).await?;
            Ok(Poll::ready_if(chosen == "Mix", chosen))
        })
        .await?;
        self.choose_more("None").await
    }

    /// As the host: opens the settings.
    pub async fn open_settings(self) -> Result<()> {
        self.0.click(Role::Button, "Settings").await
    }

    /// Waits until this player is in the team of this name, which it changes to if it is in the other one.
    pub async fn choose_team(self, team: &str) -> Result<()> {
        let own = "return document.querySelector('[data-team] [data-me]')?.parentElement.ariaLabel";
        if !self.read("a team", own).await?.contains(team) {
            self.0.click(Role::Button, "Change team").await?;
        }
        until(team, async || {
            let shown = self.read("a team", own).await?;
            Ok(Poll::ready_if(shown.contains(team), shown))
        })
        .await
    }

    /// Says that the player is ready, or takes it back.
    pub async fn ready(self) -> Result<()> {
        self.0.click(Role::Button, "Ready").await
    }

    /// Waits until this screen shows that a player warms up.
    pub async fn wait_for_warm_up(self, name: &str) -> Result<()> {
        until(format!("the warm-up of {name}"), async || {
            let script = "return document.querySelector(
                `[data-player-name=\"${arguments[0]}\"] .toy`)?.dataset.hop ?? null";
            let hop: Option<String> = self.0.script(script, vec![name.into()]).await?;
            Ok(Poll::ready_if(hop.is_some(), "no press"))
        })
        .await
    }

    /// Waits until the drawing of the reaction with this number floats over a player.
    pub async fn wait_for_reaction(self, name: &str, number: u8) -> Result<()> {
        let drawing = format!("[data-player-name='{name}'] [data-reaction='{number}'] path");
        let script = format!("return document.querySelector(`{drawing}`)?.getAttribute('d')");
        self.read("the reaction", &script).await.map(drop)
    }

    /// As the host: starts the match.
    pub async fn start(self) -> Result<()> {
        self.0.click(Role::Button, "Start now").await
    }

    /// As the host: whether the match can be started.
    pub async fn can_start(self) -> Result<bool> {
        self.0.is_visible(Role::Button, "Start now").await
    }

    /// Leaves the game.
    pub async fn leave(self) -> Result<()> {
        self.0.click_in_menu(Role::Button, "Leave").await
    }

    /// As the host: opens the dialog with what a host can do with a player.
    pub async fn manage(self, name: &str) -> Result<()> {
        self.0.open_menu().await?;
        self.0.click(Role::Button, &format!("Manage {name}")).await
    }

    /// As the host: makes another player the host.
    pub async fn hand_over_to(self, name: &str) -> Result<()> {
        self.manage(name).await?;
        self.0.click(Role::Button, "Make host").await?;
        self.0.close_sheets().await
    }

    /// Opens the dialog for the player's own name and colour.
    pub async fn open_profile(self) -> Result<()> {
        self.0.open_menu().await?;
        self.0.click(Role::Button, "Change name and character").await
    }

    /// Changes the player's own name in the open dialog.
    pub async fn change_name(self, name: &str) -> Result<()> {
        self.0.fill(Role::Textbox, "Your name", name).await?;
        self.0.click(Role::Button, "Save").await?;
        self.0.close_sheets().await
    }

    /// Switches between playing and watching.
    pub async fn toggle_watching(self) -> Result<()> {
        self.0.click_in_menu(Role::Button, "Watch instead of playing").await
    }
}
