//! The landing page.

use anyhow::Result;

use crate::{browser::Browser, element::Role};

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

    /// Enters a name and a code or a link, and joins.
    pub async fn enter_code(self, name: &str, code: &str) -> Result<()> {
        self.0.fill(Role::Textbox, "Your name", name).await?;
        self.0.fill(Role::Textbox, "Code or link", code).await?;
        self.0.click(Role::Button, "Join").await
    }

    /// Starts a practice against bots.
    pub async fn practise(self) -> Result<()> {
        self.0.click(Role::Link, "Practise").await
    }
}
