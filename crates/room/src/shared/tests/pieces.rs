//! An upload is as large as its edit.

use alloc::format;
use core::time::Duration;

use seesaw_protocol::kept::Refusal;

use super::keeping::{MemoryStore, Tab, Words};
use super::*;
use crate::shared::limits::{IDLE_INTERVAL, LOOSE_PIECES, PURGE_DELAY, SMALL_PIECE_BYTES};

const ROW_BYTES: usize = 500;

fn text(number: usize) -> String {
    format!("{number:<ROW_BYTES$}")
}

/// A page that has just filled a room in one edit.
fn fill(bytes: usize, server: &mut MemoryStore) -> Tab {
    let mut ana = Tab::new(1, server);
    ana.edit(|words| words.extend((0..=bytes / ROW_BYTES).map(|number| text(number).into())));
    ana.pass(SECOND, server);
    ana
}

fn settled(bytes: usize, server: &mut MemoryStore) -> Tab {
    let mut ana = fill(bytes, server);
    ana.pass(2 * PURGE_DELAY, server);
    ana
}

fn overwrite(tab: &mut Tab, index: usize, text: &str) {
    tab.edit(|words| {
        let id = words.ids().nth(index).unwrap();
        words[id].set(text.into());
    });
}

fn has_text(store: &MemoryStore, text: &str) -> bool {
    store.pieces.values().any(|bytes| bytes.windows(text.len()).any(|it| it == text.as_bytes()))
}

#[test]
fn a_visitor_who_moves_a_card_in_a_large_room_sends_and_gets_at_most_64_kb() {
    let server = &mut MemoryStore::default();
    settled(900_000, server);
    let room_bytes = server.bytes();

    for visit in 0..4 {
        let cached = server.clone();
        let mut visitor = Tab::new(2 + visit, server);
        let index = 400 * usize::from(visit) + 7;
        overwrite(&mut visitor, index, "done");
        let card = visitor.session.value().ids().nth(index + 100).unwrap();
        visitor.edit(|words| _ = words.move_to(card, 0));
        visitor.pass(IDLE_INTERVAL / 2, server);

        let new = server.pieces.iter().filter(|(id, _)| !cached.pieces.contains_key(*id));
        let next_download: usize = new.map(|(_, bytes)| bytes.len()).sum();
        assert!(next_download < 32_000, "{next_download}");
        assert!(
            server.uploaded - cached.uploaded < 40_000,
            "{}",
            server.uploaded - cached.uploaded
        );
        assert!(!has_text(&visitor.device, &text(index)));
        assert!(server.bytes() < room_bytes + 1_000, "{}", server.bytes());
    }
}

#[test]
fn typing_rewrites_the_piece_of_the_old_text_once() {
    let upload = |room_bytes| {
        let server = &mut MemoryStore::default();
        let mut ana = settled(room_bytes, server);
        let before = server.uploaded;
        for letters in 1..=100 {
            overwrite(&mut ana, 0, &"a".repeat(letters));
            ana.pass(SECOND * 3 / 10, server);
        }
        ana.pass(2 * PURGE_DELAY, server);
        assert!(!has_text(&ana.device, &text(0)));
        server.uploaded - before
    };
    let [empty, small, large] = [0, 6_000, 200_000].map(upload);

    assert!(small < empty + 8_000, "{small} beside {empty}");
    // Each of some 60 requests also lists the ids of 14 pieces.
    assert!(large < empty + SMALL_PIECE_BYTES + 15_000, "{large} beside {empty}");
}

#[test]
fn a_large_value_that_is_overwritten_often_leaves_few_pieces_behind() {
    let server = &mut MemoryStore::default();
    let mut ana = settled(0, server);

    for number in 0..3 * LOOSE_PIECES {
        overwrite(&mut ana, 0, &text(number).repeat(40));
        ana.pass(2 * PURGE_DELAY, server);
    }

    assert!(server.pieces.len() <= LOOSE_PIECES + 2, "{}", server.pieces.len());
    assert!(server.written < 3 * LOOSE_PIECES * 21_000, "{}", server.written);
}

#[test]
fn an_edit_waits_for_at_most_one_small_rewrite() {
    let server = &mut MemoryStore::default();
    let mut ana = fill(200_000, server);
    let answer_next = |ana: &mut Tab, server: &mut MemoryStore| {
        // Each request takes half a second.
        ana.now = ana.now + SECOND / 2;
        ana.session.handle_input(ana.now, Input::Tick);
        let requests = Vec::from_iter(core::iter::from_fn(|| ana.session.poll_request()));
        for StoreRequest { store, request, .. } in requests {
            let memory = if store == Store::Server { &mut *server } else { &mut ana.device };
            ana.session.handle_response(ana.now, store, memory.answer(request));
        }
    };
    while server.pieces.len() < 3 {
        answer_next(&mut ana, server);
    }

    let before = server.written;
    ana.edit(|words| _ = words.push("tea".into()));
    answer_next(&mut ana, server);
    answer_next(&mut ana, server);

    assert_eq!(ana.session.kept(), Kept::OnServer);
    assert!(server.written - before < SMALL_PIECE_BYTES + 1_000);
    assert!(server.pieces.values().any(|bytes| bytes.len() > 200_000), "the split goes on");
}

#[test]
fn the_next_visitor_goes_on_with_a_split_that_was_interrupted() {
    let server = &mut MemoryStore::default();
    let mut ana = fill(200_000, server);
    overwrite(&mut ana, 390, "tea");
    ana.pass(Duration::ZERO, server);
    ana.now = ana.now + PURGE_DELAY;
    ana.session.handle_input(ana.now, Input::Tick);
    while server.pieces.len() < 10 {
        let StoreRequest { store, request, .. } = ana.session.poll_request().unwrap();
        if store == Store::Server {
            ana.session.handle_response(ana.now, store, server.answer(request));
        }
    }
    let before = server.written;

    // The rest of the split is a purge, and keeps to that rate.
    let mut ben = Tab::new(2, server);
    ben.pass(IDLE_INTERVAL, server);

    assert!(server.written - before < 100_000, "{}", server.written - before);
    assert!(server.bytes() < 210_000, "{}", server.bytes());
    assert_eq!(Tab::new(3, server).words(), ana.words());
}

#[test]
fn a_page_that_watches_a_split_stores_nothing_again() {
    let server = &mut MemoryStore::default();
    let mut ana = fill(100_000, server);
    let mut ben = Tab::new(2, server);
    ben.pass(2 * PURGE_DELAY, server);
    ana.now = ana.now + PURGE_DELAY;
    ana.session.handle_input(ana.now, Input::Tick);

    while let Some(StoreRequest { store, request, .. }) = ana.session.poll_request() {
        if store == Store::Server {
            ana.session.handle_response(ana.now, store, server.answer(request));
            let written = server.written;
            ben.session.look_at(ben.now, Store::Server);
            ben.pass(SECOND, server);
            assert_eq!(server.written, written);
        }
    }

    assert!(server.pieces.values().all(|bytes| bytes.len() <= SMALL_PIECE_BYTES));
}

#[test]
fn a_store_without_space_for_a_split_is_purged_all_the_same_and_nobody_is_warned() {
    for refusal in [Refusal::RoomFull, Refusal::StoreFull, Refusal::TooManyRooms] {
        let server = &mut MemoryStore::default();
        let mut ana = fill(100_000, server);
        let full = server.bytes();
        server.limit = Some((full + 1_000, refusal));

        ana.edit(|words: &mut Words| words.retain(|word| *word.get() > text(1)));
        ana.pass(3 * PURGE_DELAY, server);

        assert!(server.bytes() < full - ROW_BYTES, "{} of {full}", server.bytes());
        assert_eq!(ana.errors(), []);
        assert_eq!(Tab::new(2, server).words(), ana.words());
    }
}
