//! The sheets that pages open, and the menu, which every page has.

use anyhow::Result;

use crate::{
    browser::Browser,
    element::Role,
    wait::{Poll, until},
};

impl Browser {
    /// Opens the menu, whatever its language.
    pub async fn open_menu(&self) -> Result<()> {
        let script =
            "return document.querySelector('.menu .sheet > button')?.getAttribute('aria-label')";
        let name = until("the menu", async || {
            let name: Option<String> = self.script(script, Vec::new()).await?;
            Ok(name.map_or_else(|| Poll::Pending("none".to_owned()), Poll::Ready))
        });
        self.click(Role::Button, &name.await?).await
    }

    /// Clicks a control in the menu, and closes the menu.
    pub async fn click_in_menu(&self, role: Role, name: &str) -> Result<()> {
        self.open_menu().await?;
        self.click(role, name).await?;
        self.close_sheets().await
    }

    /// Closes the sheets that are open.
    pub async fn close_sheets(&self) -> Result<()> {
        let script =
            "[...document.querySelectorAll('dialog[open]')].reverse().forEach(it => it.close())";
        self.script(script, Vec::new()).await
    }

    /// Waits until pointers can press the buttons of a page or a sheet that has just appeared.
    pub async fn wait_until_awake(&self) -> Result<()> {
        let script = "return !document.documentElement.hasAttribute('data-asleep')
            && !document.querySelector('.shield, [data-moved], [data-rendering]')
            && !document.getAnimations().some(it => it.animationName === 'wake')";
        until("the buttons to wake", async || {
            Ok(Poll::ready_if(self.script(script, Vec::new()).await?, "they sleep"))
        })
        .await
    }
}
