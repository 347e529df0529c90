//! The podium at the end of a match.

use anyhow::Result;

use super::table;
use crate::{browser::Browser, element::Role};

/// The page that shows the winner of a match.
#[derive(Clone, Copy, Debug)]
pub struct Podium<'a>(pub(crate) &'a Browser);

impl Podium<'_> {
    /// Waits for this heading, which names the winner.
    pub async fn wait_for_heading(self, heading: &str) -> Result<()> {
        self.0.find(Role::Heading, heading).await.map(drop)
    }

    /// The players and their points, in the order of the ranks.
    pub async fn standings(self) -> Result<Vec<(String, u64)>> {
        let rows = table::rows(self.0, "Final standings").await?;
        let read = rows.iter().map(|row| Ok((table::player(row)?, table::number(row, "Points")?)));
        read.collect()
    }

    /// As the host: starts another match.
    pub async fn play_again(self) -> Result<()> {
        self.0.click(Role::Button, "Play again").await
    }

    /// As the host: starts another match with this twist.
    pub async fn try_twist(self, twist: &str) -> Result<()> {
        self.0.click(Role::Button, "Other rules").await?;
        self.0.click(Role::Button, &format!("Try “{twist}”")).await
    }

    /// As the host: takes everyone back to the lobby.
    pub async fn change_settings(self) -> Result<()> {
        self.0.click(Role::Button, "Other rules").await?;
        self.0.click(Role::Button, "Settings and link").await
    }
}
