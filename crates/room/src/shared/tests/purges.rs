//! Removed data leaves the stores.

use alloc::string::ToString;
use core::time::Duration;

use super::keeping::{MemoryStore, Tab, Words};
use super::*;
use crate::shared::limits::{IDLE_INTERVAL, PURGE_DELAY, SERVER_PACING};

const LARGE_BYTES: u32 = 300_000;

/// A text that is far longer than the rest of a small room, so that the size of the encrypted pieces gives it away.
fn secret() -> String {
    "secret".repeat(500)
}

fn remove_secret(tab: &mut Tab) {
    tab.edit(|words| words.retain(|word| *word.get() != secret()));
}

/// Whether a store has the secret besides so many bytes of other text.
fn has_secret(store: &MemoryStore, other_bytes: u32) -> bool {
    store.bytes() > other_bytes as usize + secret().len()
}

/// Adds the secret in one piece with a text of this length, which a purge has to write again.
fn add_secret_beside(bytes: u32, tab: &mut Tab, server: &mut MemoryStore) {
    tab.edit(|words| words.extend(["x".repeat(bytes as usize).into(), secret().into()]));
    tab.pass(SECOND, server);
}

fn large_room(server: &mut MemoryStore) -> Tab {
    let mut ana = Tab::new(1, server);
    add_secret_beside(LARGE_BYTES, &mut ana, server);
    ana
}

#[test]
fn a_small_room_that_is_saved_has_neither_a_removed_nor_an_overwritten_text() {
    let overwrite: fn(&mut Tab) = |tab| {
        tab.edit(|words| {
            let last = words.ids().last().unwrap();
            words[last].set("jam".into());
        });
    };
    for change in [remove_secret, overwrite] {
        let server = &mut MemoryStore::default();
        let mut ana = Tab::new(1, server);
        ana.add("tea", server);
        ana.add(&secret(), server);
        assert!(has_secret(server, 0));

        change(&mut ana);
        ana.pass(Duration::ZERO, server);

        assert_eq!(ana.session.kept(), Kept::OnServer);
        assert!(!has_secret(server, 0));
        assert!(!has_secret(&ana.device, 0));
        assert_eq!(Tab::new(2, server).words(), ana.words());
    }
}

#[test]
fn a_page_that_closes_right_after_a_removal_leaves_no_removed_text() {
    let server = &mut MemoryStore::default();
    let mut ana = Tab::new(1, server);
    ana.add(&secret(), server);
    ana.edit(|words| _ = words.push("tea".into()));
    ana.pass(Duration::ZERO, server);

    remove_secret(&mut ana);
    ana.session.handle_input(ana.now, Input::Unloading);
    ana.pass(Duration::ZERO, server);

    assert!(!has_secret(server, 0));
    assert!(!has_secret(&ana.device, 0));
    assert_eq!(Tab::new(2, server).words(), ["tea"]);
}

#[test]
fn a_large_room_saves_a_removal_first_and_waits_between_two_purges() {
    let server = &mut MemoryStore::default();
    let mut ana = large_room(server);
    ana.pass(IDLE_INTERVAL, server);
    let wait = SERVER_PACING.purge_time_per_byte * LARGE_BYTES;

    for (too_early, in_time) in [(SECOND, PURGE_DELAY), (wait / 2, wait / 2)] {
        remove_secret(&mut ana);
        ana.pass(too_early, server);
        assert_eq!(ana.session.kept(), Kept::OnServer);
        assert!(has_secret(server, LARGE_BYTES));

        ana.pass(in_time, server);
        assert!(!has_secret(server, LARGE_BYTES));
        assert!(!has_secret(&ana.device, LARGE_BYTES));
        add_secret_beside(1_000, &mut ana, server);
    }
}

#[test]
fn the_next_visitor_purges_what_a_closed_page_has_left() {
    let server = &mut MemoryStore::default();
    let mut ana = large_room(server);
    remove_secret(&mut ana);
    ana.pass(Duration::ZERO, server);
    assert!(has_secret(server, LARGE_BYTES));

    Tab::new(2, server).pass(PURGE_DELAY, server);

    assert!(!has_secret(server, LARGE_BYTES));
}

#[test]
fn a_page_that_only_watches_leaves_the_purge_for_a_minute_to_the_page_that_removes() {
    let server = &mut MemoryStore::default();
    let mut ana = large_room(server);
    let mut ben = Tab::new(2, server);
    remove_secret(&mut ana);
    ana.pass(Duration::ZERO, server);
    let written = server.written;

    // Ben learns of the removal at his next read.
    ben.pass(2 * IDLE_INTERVAL, server);
    assert_eq!(ben.words().len(), 1);
    assert_eq!(server.written, written);

    ben.pass(IDLE_INTERVAL, server);
    assert!(!has_secret(server, LARGE_BYTES));
}

#[test]
fn the_purges_of_a_busy_page_keep_their_rate() {
    let server = &mut MemoryStore::default();
    let mut ana = Tab::new(1, server);
    let text = |number: u32| "x".repeat(100) + &number.to_string();
    ana.edit(|words| *words = Words::from_iter((0..60).map(|number| text(number).into())));

    for number in 0..600 {
        ana.edit(|words| {
            let first = words.ids().next().unwrap();
            words[first].set(text(number));
        });
        ana.pass(SECOND, server);
    }

    // Ten minutes and the credit allow 660 kB. A purge at each change would write 4 MB.
    assert!(server.written < 800_000, "{}", server.written);
}
