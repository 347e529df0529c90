//! The page of `examples/shopping-list`, as `cargo xtask` has built it.

use std::{env, path::PathBuf, rc::Rc};

use anyhow::{Context, Result};
use thirtyfour::{By, Key};

use crate::{
    comparison::Build,
    element::Role,
    player::Player,
    server::Server,
    testbed::Testbed,
    wait::{Poll, until, until_page},
};

/// The page's words for changes that only the browser has stored.
pub const ON_DEVICE: &str = "saved on this device";

/// The page's words for changes that the server has confirmed.
pub const ON_SERVER: &str = "saved on the server";

/// Returns the text of each item, after a tick if the item has one.
const ITEMS: &str = "return [...document.querySelectorAll('li label')]
    .map(label => (label.control.checked ? '✓ ' : '') + label.textContent)";

const NEXT_FRAME: &str = "return new Promise(resolve => requestAnimationFrame(() => resolve()))";

/// The example's `dist` folder.
pub fn dist() -> Result<PathBuf> {
    let folder = env::var_os("SEESAW_SHOPPING_LIST");
    folder.map(PathBuf::from).context("run this by `cargo xtask`, which builds the example")
}

/// Starts a server that serves the example, with these further options.
pub async fn serve(testbed: &Testbed, options: &[&str]) -> Result<Rc<Server>> {
    Build::Other(dist()?).serve(testbed, options).await
}

/// The list in a player's browser. It dereferences to that player.
#[derive(Debug)]
pub struct ShoppingList(pub Rc<Player>);

impl std::ops::Deref for ShoppingList {
    type Target = Player;

    fn deref(&self) -> &Player {
        &self.0
    }
}

impl ShoppingList {
    /// Opens an address, and waits until the list can be edited. Returns the page's address, which has the room's key.
    pub async fn open(&self, address: &str) -> Result<String> {
        self.browser().open(address).await?;
        self.browser().find(Role::Textbox, "New item").await?;
        self.browser().address().await
    }

    /// Types an item, presses Enter, and waits until the list shows the item.
    pub async fn add(&self, item: &str) -> Result<()> {
        self.browser().fill(Role::Textbox, "New item", item).await?;
        self.browser().type_characters(&Key::Enter.value().to_string()).await?;
        self.browser().find(Role::Checkbox, item).await.map(drop)
    }

    /// Waits until the rows take taps, which they refuse for a moment after they have come to their places.
    pub async fn wait_for_steady_rows(&self) -> Result<()> {
        self.browser().script::<()>(NEXT_FRAME, Vec::new()).await?;
        // The released page marks such rows with a class.
        until_page(self, "!document.querySelector('[data-moved], [data-rendering], li.arriving')")
            .await
    }

    /// Clicks the button "Up" or "Remove" in the row of an item.
    pub async fn press(&self, item: &str, button: &str) -> Result<()> {
        let checkbox = self.browser().find(Role::Checkbox, item).await?;
        self.wait_for_steady_rows().await?;
        // The released page has other names for its buttons, and the same symbols.
        let symbol = if button == "Up" { '↑' } else { '×' };
        let path = format!("ancestor::li/button[.='{symbol}']");
        Ok(checkbox.web_element().find(By::XPath(path)).await?.click().await?)
    }

    /// The items in their order. One that is ticked begins with "✓ ".
    pub async fn items(&self) -> Result<Vec<String>> {
        self.browser().script(ITEMS, Vec::new()).await
    }

    /// Waits until the list has exactly these [items](Self::items).
    pub async fn wait_for_items(&self, expected: &[&str]) -> Result<()> {
        until(format!("{} to see {expected:?}", self.name()), async || {
            let items = self.items().await?;
            Ok(Poll::ready_if(items == expected, format!("{items:?}")))
        })
        .await
    }

    /// Waits until the line below the heading contains these words.
    pub async fn wait_for_status(&self, words: &str) -> Result<()> {
        self.wait_for_words("status", words).await
    }

    /// Waits until the page shows an error that contains these words.
    pub async fn wait_for_error(&self, words: &str) -> Result<()> {
        self.wait_for_words("alert", words).await
    }

    async fn wait_for_words(&self, role: &str, words: &str) -> Result<()> {
        // The page updates its texts just before it paints. Until then, they describe the list before the last click.
        self.browser().script::<()>(NEXT_FRAME, Vec::new()).await?;
        let shown = format!("document.querySelector('[role={role}]')?.textContent");
        until_page(self, &format!("{shown}?.includes({words:?})")).await
    }
}
