//! The page of a game's link, before the player has joined the game.

use anyhow::Result;

use crate::{browser::Browser, element::Role};

/// The page that asks a joining player for a name.
#[derive(Clone, Copy, Debug)]
pub struct Join<'a>(pub(crate) &'a Browser);

impl Join<'_> {
    /// Enters a name, and joins.
    pub async fn join(self, name: &str) -> Result<()> {
        self.0.find(Role::Heading, "Join the game").await?;
        self.0.fill(Role::Textbox, "Your name", name).await?;
        self.0.click(Role::Button, "Join").await
    }
}
