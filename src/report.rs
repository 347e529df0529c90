//! The report that a player can copy when something goes wrong: the version, the browser, and the last log events.
//!
//! The report is in English, and is sent nowhere. `docs/OPERATING.md` explains how to read it. Only the second part of
//! the app's code uses this module.

mod events;

use core::cell::{OnceCell, RefCell};

use gloo::events::EventListener;
use log::{Level, LevelFilter, Metadata, Record};
use seesaw_protocol::limits::PROTOCOL_VERSION;

use self::events::Events;
use crate::browser::storage::Memory;
use crate::browser::{self, clock, online};

/// "Try again" reloads the page, so the events pass to the next page under this key of the tab's storage.
const STORAGE_KEY: &str = "seesaw.events";

thread_local! {
    static EVENTS: RefCell<Events> = RefCell::default();
    static ON_PAGE_HIDE: OnceCell<[EventListener; 1]> = const { OnceCell::new() };
}

/// Starts to record the log, and takes over the events of this tab's previous page.
pub(crate) fn start_recording() {
    if log::set_logger(&Recorder).is_err() {
        // Recording has started already, or a program that embeds the app has a logger of its own.
        return;
    }
    log::set_max_level(LevelFilter::Info);

    if let Some(text) = Memory::Tab.load(STORAGE_KEY) {
        Memory::Tab.forget(STORAGE_KEY);
        EVENTS.set(Events::from_text(&text));
        log::info!("the page was loaded again");
    }
    ON_PAGE_HIDE.with(|listener| {
        listener.get_or_init(|| browser::listen(["pagehide"], save_events));
    });
}

/// Runs `act` with the log switched off. The bots of a practice have sessions of their own in this tab, whose events
/// would be mistaken for those of a real game.
pub(crate) fn without_logging<T>(act: impl FnOnce() -> T) -> T {
    let level = log::max_level();
    log::set_max_level(LevelFilter::Off);
    let result = act();
    log::set_max_level(level);
    result
}

/// The report, which begins with a description of what the page shows now.
pub(crate) fn text(present_state: &str) -> String {
    let window = browser::window();
    let version = env!("CARGO_PKG_VERSION");
    let now = String::from(js_sys::Date::new_0().to_iso_string());
    let user_agent = window.navigator().user_agent().unwrap_or_default();
    let is_https = window.location().protocol().is_ok_and(|scheme| scheme == "https:");
    let scheme = if is_https { "HTTPS" } else { "plain HTTP" };
    let network = if online::is_online() { "network reported" } else { "no network reported" };
    let events = EVENTS.with_borrow(Events::text);
    format!(
        "{present_state}\n\n\
         Seesaw {version}, protocol {PROTOCOL_VERSION}, {scheme}, {network}, {now}\n\
         Browser: {user_agent}\n\n\
         Events (UTC, oldest first):\n{events}"
    )
}

fn save_events() {
    let text = EVENTS.with_borrow(Events::text);
    if !text.is_empty() {
        Memory::Tab.save(STORAGE_KEY, &text);
    }
}

/// The app's logger.
struct Recorder;

impl log::Log for Recorder {
    fn enabled(&self, _: &Metadata<'_>) -> bool {
        true
    }

    fn log(&self, record: &Record<'_>) {
        let level = if record.level() <= Level::Warn { "WARN" } else { "info" };
        let message = format!("{level} {}", record.args());
        EVENTS
            .with_borrow_mut(|events| events.push(clock::wall_millis(), record.target(), &message));
    }

    fn flush(&self) {}
}
