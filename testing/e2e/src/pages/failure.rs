//! The page that explains a failure.

use anyhow::Result;

use crate::{
    browser::Browser,
    element::Role,
    wait::{Poll, until},
};

/// The page that says what went wrong and what can be done.
#[derive(Clone, Copy, Debug)]
pub struct Failure<'a>(pub(crate) &'a Browser);

impl Failure<'_> {
    /// Waits for this heading.
    pub async fn wait_for_heading(self, heading: &str) -> Result<()> {
        self.0.find(Role::Heading, heading).await.map(drop)
    }

    /// Waits until the alert contains this text.
    pub async fn wait_for_text(self, text: &str) -> Result<()> {
        until(format!("an alert with “{text}”"), async || {
            let mut seen = String::new();
            for (alert, _) in self.0.find_all(Role::Alert).await? {
                seen += &alert.text().await?;
            }
            Ok(Poll::ready_if(seen.contains(text), seen))
        })
        .await
    }

    /// Clicks a button.
    pub async fn click(self, button: &str) -> Result<()> {
        self.0.click(Role::Button, button).await
    }

    /// Starts a practice instead.
    pub async fn practise(self) -> Result<()> {
        self.0.click(Role::Link, "Practise").await
    }

    /// Whether there is such a button.
    pub async fn has_button(self, button: &str) -> Result<bool> {
        self.0.is_visible(Role::Button, button).await
    }
}
