//! Starts the app in place of the static copy of the landing page that `index.html` shows first.

use core::cell::RefCell;
use std::rc::Rc;

use gloo::timers::callback::Timeout;

use super::{App, Msg};
use crate::browser::{self, address, crash};
use crate::storage::{preferences, solo_result};
use crate::text;

/// How long the first page waits for the strings of its language, in milliseconds.
const STRINGS_TIMEOUT_MS: u32 = 2_000;

/// Renders the app in place of the static shell. If the translations take too long to load, renders in English first
/// and again when they arrive.
///
/// # Panics
///
/// If the page has no element with the id `app`.
pub fn mount() {
    address::repair();
    if !address::is_reloaded() {
        address::skip_played_practice();
        solo_result::forget();
    }
    let shell = browser::shell();
    let broken = shell.clone();
    crash::on_trap(move || {
        // `set_attribute` throws only for an invalid attribute name.
        let _ = broken.set_attribute("role", "alert");
        broken.set_text_content(Some(text::current_language().words().broken()));
    });
    let app = RefCell::new(None);
    let draw = Rc::new(move || {
        let mut app = app.borrow_mut();
        match &*app {
            None => *app = Some(yew::Renderer::<App>::with_root(shell.clone()).render()),
            Some(app) => app.send_message(Msg::LanguageSet),
        }
    });
    let draw_late = Rc::clone(&draw);
    let timeout = Timeout::new(STRINGS_TIMEOUT_MS, move || draw_late());
    preferences::apply_language(move || {
        drop(timeout);
        draw();
    });
}
