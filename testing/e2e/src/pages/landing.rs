//! The landing page.

use anyhow::Result;

use crate::{
    browser::{Browser, Device},
    element::Role,
    input::Arrow,
};

/// WebDriver's character for the Enter key.
const ENTER: &str = "\u{e007}";

/// The page on which a game is started.
#[derive(Clone, Copy, Debug)]
pub struct Landing<'a>(pub(crate) &'a Browser);

impl Landing<'_> {
    /// Enters a name, and starts a game.
    pub async fn start_game(self, name: &str) -> Result<()> {
        self.0.find(Role::Heading, "Seesaw").await?;
        self.0.fill(Role::Textbox, "Your name", name).await?;
        self.0.click(Role::Button, "Start a game").await
    }

    /// Enters a code or a link and then a name, and joins with the Enter key.
    pub async fn enter_code(self, name: &str, code: &str) -> Result<()> {
        self.0.fill(Role::Textbox, "Code or link", code).await?;
        self.0.fill(Role::Textbox, "Your name", name).await?;
        self.0.find(Role::Button, "Join").await?;
        self.0.type_characters(ENTER).await
    }

    /// Presses both sides, which starts a practice against bots.
    pub async fn practise(self) -> Result<()> {
        match self.0.device() {
            Device::Desktop | Device::Keyboard => {
                self.0.press_arrows([Arrow::Left, Arrow::Right]).await
            }
            Device::Phone => self.0.tap_paddles([Arrow::Left, Arrow::Right]).await,
        }
    }
}
