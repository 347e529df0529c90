//! The page of a game's link, before the player has joined the game.

use anyhow::Result;

use crate::{browser::Browser, element::Role};

/// The label of the form's button if the browser has a player in the game already.
const SECOND_PLAYER: &str = "Join as another player";

/// The page that asks a joining player for a name.
#[derive(Clone, Copy, Debug)]
pub struct Join<'a>(pub(crate) &'a Browser);

impl Join<'_> {
    /// Enters a name, and joins as a new player.
    pub async fn join(self, name: &str) -> Result<()> {
        self.0.find(Role::Heading, "Join the game").await?;
        self.0.fill(Role::Textbox, "Your name", name).await?;
        let is_second = self.0.is_visible(Role::Button, SECOND_PLAYER).await?;
        self.0.click(Role::Button, if is_second { SECOND_PLAYER } else { "Join" }).await
    }
}
