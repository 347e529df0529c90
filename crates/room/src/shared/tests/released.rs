//! Bytes that released versions have stored, with one value in hexadecimal on each line of a file.

use core::time::Duration;

use delta_crdt::LwwRegister;
use delta_crdt::document::Tree;
use seesaw_proof::key::Secret;
use seesaw_protocol::kept::Request;

use super::keeping::{MemoryStore, Tab, Words};
use super::time::{NOON, YEAR};
use super::*;

/// What member 1 of commit c16008af saved after it had written a note and a count.
const SESSION: &str = include_str!("released/session-0.1.4.txt");

/// A kept list of words, as a device and a server have it. Each line is a piece's id and its bytes.
const ON_DEVICE: &str = include_str!("released/device-pieces-1.txt");
const ON_SERVER: &str = include_str!("released/server-pieces-1.txt");

/// What a tab of 0.1.14 wrote to its device after the pieces above were replaced with one that it could not read. It
/// stored their content again, changed "tea" to "mate", and added "jam".
const FROM_OPEN_TAB: &str = include_str!("released/open-tab-pieces-0.1.14.txt");

/// The saved session of a list of words that is not kept.
const WORDS_SESSION: &str = include_str!("released/words-session-0.1.14.txt");

/// A list of 0.1.15 with 400 rows in one piece, of which the eighth is removed, and with "tea" in another piece.
const LONG_LIST: &str = include_str!("released/long-list-on-server-0.1.15.txt");

/// What the tab that made that list wrote next: it changed a row to "mate", and added "jam".
const LONG_LIST_EDIT: &str = include_str!("released/open-tab-on-server-0.1.15.txt");

/// What a device of 0.1.15 stored whose clock was a year fast: a register that is stamped with `room.now()`, and the
/// saved session of a list that has "tea" and that time as a text.
const FAST_ON_DEVICE: &str = include_str!("released/fast-clock-on-device-0.1.15.txt");
const FAST_ON_SERVER: &str = include_str!("released/fast-clock-on-server-0.1.15.txt");
const FAST_SESSION: &str = include_str!("released/fast-clock-session-0.1.15.txt");

/// A list of 0.1.16 with 90 rows in two pieces, of which the eighth is removed but not purged, and with "tea".
const SPLIT_LIST: &str = include_str!("released/split-list-on-server-0.1.16.txt");

/// The writes with which the tab that made that list went on. It purged the row, changed another to "mate", purged
/// again, added 80 rows, and split that edit in two requests.
const SPLIT_LIST_REQUESTS: &str = include_str!("released/open-tab-requests-0.1.16.txt");

/// A device of 0.1.16 with 517 pieces, each of which has a row with its number.
const MANY_PIECES: &str = include_str!("released/many-pieces-on-device-0.1.16.txt");

/// A list of 0.1.17 with 90 rows, of which the eighth is removed but not purged. Two pages have written "tea" and "mate"
/// into its last row at once.
const CONFLICT_ON_DEVICE: &str = include_str!("released/conflict-on-device-0.1.17.txt");
const CONFLICT_ON_SERVER: &str = include_str!("released/conflict-on-server-0.1.17.txt");

/// A saved session of format 18, of a list that is not kept. "jam" is removed, and "oil" was removed and restored.
const WORDS_SESSION_18: &str = include_str!("released/words-session-0.1.17.txt");

fn store_with(pieces: &str) -> MemoryStore {
    let mut memory = MemoryStore::default();
    for line in lines(pieces) {
        let (id, bytes) = line.split_first_chunk().unwrap();
        memory.pieces.insert(*id, bytes.into());
    }
    memory
}

fn lines(text: &str) -> Vec<Vec<u8>> {
    let byte = |line: &str, at| u8::from_str_radix(&line[at..at + 2], 16).unwrap();
    text.lines().map(|line| (0..line.len()).step_by(2).map(|at| byte(line, at)).collect()).collect()
}

fn note_and_count() -> Board {
    Board { counter: count(1, 5).counter, ..note(1, 3) }
}

#[test]
fn a_released_session_opens_with_its_state_and_its_members() {
    let saved = lines(SESSION).pop();
    let mut script =
        Script::new(Config { saved, incarnation: 1, ..config(1, Opening::Join) }, true);

    assert_eq!(script.session.poll_error(), None);
    assert_eq!(script.session.state(), &note_and_count());
    assert!([0, 1].iter().all(|&it| script.session.application().directory.is_member(player(it))));
}

#[test]
fn released_pieces_open_from_the_device_and_from_the_server() {
    for (device, server) in [(ON_DEVICE, ""), ("", ON_SERVER)] {
        let [device, mut server] = [device, server].map(store_with);

        let mut tab: Tab = Tab::open(2, device, &mut server);

        assert_eq!(tab.session.poll_error(), None);
        assert_eq!(tab.words(), ["tea", "oil"]);
    }
}

#[test]
fn a_released_session_of_a_derived_state_opens_with_its_row_ids() {
    for (saved, oil) in [(WORDS_SESSION, 2), (WORDS_SESSION_18, 3)] {
        let saved = lines(saved).pop();
        let config = Config { saved, incarnation: 1, ..config(0, Opening::Create) };

        let mut session: Session<Shared<Tree, (), Edited<Words>>> =
            Session::open(config, "test", &Setup::default(), Instant::default());

        assert_eq!(session.poll_error(), None);
        let writer = 2_271_496_976_086_382_364_u64;
        let rows = alloc::format!(r#"{{{writer}-1: "tea", {writer}-{oil}: "oil"}}"#);
        assert_eq!(alloc::format!("{:?}", session.value()), rows);
    }
}

/// Releases up to 0.1.14 read only trees of format 1, and would misread today's values if they got them.
#[test]
fn every_new_piece_has_a_format_that_a_released_tab_leaves_alone() {
    let server = &mut store_with(ON_SERVER);
    let released = store_with(ON_DEVICE);
    let mut tab: Tab = Tab::open(2, released.clone(), server);

    tab.add("rice", server);
    tab.edit(Words::clear);
    tab.pass(SECOND, server);

    tab.device.pieces.retain(|id, _| !released.pieces.contains_key(id));
    assert!(!tab.device.pieces.is_empty());
    for bytes in tab.device.pieces.values() {
        let (_, _, tree): (u8, RoomTime, &[u8]) = frame::decode(bytes).unwrap();
        assert_eq!(tree[0], 3);
    }
}

#[test]
fn the_edits_of_a_released_tab_that_stayed_open_join_those_of_new_pages() {
    let server = &mut store_with(ON_SERVER);
    let mut new: Tab = Tab::open(2, store_with(ON_DEVICE), server);
    let [tea, oil] = Vec::from_iter(new.session.value().ids()).try_into().unwrap();
    new.edit(|words| words[oil].set("olive oil".into()));
    new.edit(|words| words[tea].set("a typo".into()));
    new.session.revert(new.now, Direction::Undo).unwrap();
    new.pass(SECOND, server);

    new.device.pieces.extend(store_with(FROM_OPEN_TAB).pieces);
    let mut reloaded: Tab = Tab::open(3, new.device.clone(), server);
    reloaded.pass(SECOND, server);

    assert_eq!(reloaded.errors(), []);
    assert_eq!(reloaded.words(), ["mate", "olive oil", "jam"]);
    assert_eq!(Tab::new(4, server).words(), ["mate", "olive oil", "jam"]);
}

fn long_list() -> Vec<String> {
    let rows = (0..400).filter(|&number| number != 7);
    let rows = rows.map(|number| alloc::format!("{number:03} {}", "word ".repeat(12)));
    rows.chain(["tea".into()]).collect()
}

#[test]
fn a_long_released_list_opens_whole_and_is_split_only_when_it_holds_removed_data() {
    let server = &mut store_with(LONG_LIST);
    let mut ben: Tab = Tab::new(2, server);
    ben.pass(9 * SECOND, server);
    assert_eq!(ben.words(), long_list());
    assert_eq!(server.written, 0);

    ben.edit(|words| words.retain(|word| !word.get().starts_with("000")));
    ben.pass(9 * SECOND, server);

    assert!(server.pieces.values().all(|bytes| bytes.len() <= limits::SMALL_PIECE_BYTES));
    assert_eq!(Tab::new(3, server).words(), long_list()[1..]);
}

#[test]
fn a_released_tab_that_stays_open_while_its_list_is_split_loses_nothing() {
    // The tab misses its large piece, and may store it again.
    for again in ["", LONG_LIST] {
        let server = &mut store_with(LONG_LIST);
        let mut ben: Tab = Tab::new(2, server);
        ben.edit(|words| words.retain(|word| !word.get().starts_with("000")));
        ben.pass(9 * SECOND, server);

        server.pieces.extend(store_with(again).pieces);
        server.pieces.extend(store_with(LONG_LIST_EDIT).pieces);
        let mut cat: Tab = Tab::new(3, server);
        cat.pass(9 * SECOND, server);

        let mut expected = long_list();
        expected[300] = "mate".into();
        expected.push("jam".into());
        assert_eq!(cat.errors(), []);
        assert_eq!(Tab::new(4, server).words(), expected[1..]);
        assert!(server.bytes() < store_with(LONG_LIST).bytes() + 1_000, "{}", server.bytes());
    }
}

fn split_list(rows: usize) -> Vec<String> {
    let row = |number| alloc::format!("{number:03} {}", "word ".repeat(40));
    let first = (0..90).filter(|&number| number != 7).map(row);
    first.chain(["tea".into()]).chain((90..rows).map(row)).collect()
}

#[test]
fn a_released_list_in_small_pieces_opens_whole() {
    let mut ben: Tab = Tab::new(2, &mut store_with(SPLIT_LIST));

    assert_eq!(ben.errors(), []);
    assert_eq!(ben.words(), split_list(90));
}

#[test]
fn a_released_tab_and_a_new_page_that_rewrite_the_same_pieces_lose_nothing() {
    let requests =
        Vec::from_iter(lines(SPLIT_LIST_REQUESTS).iter().map(|it| Request::decode(it).unwrap().1));
    for turn in 0..=requests.len() {
        let server = &mut store_with(SPLIT_LIST);
        for request in &requests[..turn] {
            server.answer(request.clone());
        }

        let mut ben: Tab = Tab::new(2, server);
        ben.edit(|words| {
            words.retain(|word| !word.get().starts_with("000") && !word.get().starts_with("089"));
        });
        ben.pass(9 * SECOND, server);
        for request in &requests[turn..] {
            server.answer(request.clone());
        }

        let mut expected = split_list(170);
        expected[85] = "mate".into();
        expected.remove(88);
        assert_eq!(Tab::new(3, &mut server.clone()).words(), expected[1..], "turn {turn}");
        ben.pass(2 * limits::IDLE_INTERVAL, server);
        assert_eq!(ben.words(), expected[1..]);
        assert_eq!(ben.errors(), []);
    }
}

#[test]
fn a_released_device_with_more_pieces_than_a_server_keeps_opens_whole_and_is_tidied() {
    let server = &mut MemoryStore::default();
    let mut ana: Tab = Tab::open(2, store_with(MANY_PIECES), server);
    assert_eq!(ana.errors(), []);
    let mut numbers = Vec::from_iter(ana.words().iter().map(|word| word.parse::<u32>().unwrap()));
    numbers.sort_unstable();
    assert_eq!(numbers, Vec::from_iter(0..517));

    ana.pass(9 * SECOND, server);

    assert!(ana.device.pieces.len() <= limits::LOOSE_PIECES, "{}", ana.device.pieces.len());
    assert_eq!(ana.reopen_offline().words(), ana.words());
    assert_eq!(Tab::new(3, server).words(), ana.words());
}

#[test]
fn a_released_list_opens_whole_with_the_text_that_had_lost() {
    for (device, server) in [(CONFLICT_ON_DEVICE, ""), ("", CONFLICT_ON_SERVER)] {
        let [device, mut server] = [device, server].map(store_with);

        let mut tab: Tab = Tab::open(2, device, &mut server);
        tab.pass(9 * SECOND, &mut server);

        assert_eq!(tab.errors(), []);
        for tab in [tab.reopen_offline(), Tab::new(3, &mut server), tab] {
            assert_eq!(tab.words()[..89], split_list(90)[..89]);
            let (_, last) = tab.session.value().iter().nth(89).unwrap();
            assert_eq!(last.get(), "tea");
            assert!(last.conflicts().eq(["mate"]));
        }
    }
}

fn at_noon(keep: Keep) -> Setup {
    Setup { now_ms: NOON.as_millis().try_into().unwrap(), keep, ..Setup::default() }
}

#[test]
fn a_room_that_was_stored_with_a_wrong_clock_gets_the_right_time_and_can_be_overwritten() {
    for (store, pieces) in [(Store::Device, FAST_ON_DEVICE), (Store::Server, FAST_ON_SERVER)] {
        let now = Instant::default();
        let setup = at_noon(Keep::Everywhere(Secret([7; 32])));
        let mut session: Session<Shared<LwwRegister<Duration, String>>> =
            Session::open(config(2, Opening::Join), "test", &setup, now);

        let response = store_with(pieces).answer(Request::default());
        session.handle_response(now, store, response);

        assert_eq!(session.state(), &LwwRegister::new(NOON + YEAR, "from next year".into()));
        assert_eq!(session.now(now), NOON);
        session.merge(now, &LwwRegister::new(session.stamp(now), "from today".into())).unwrap();
        assert_eq!(session.state().value(), "from today");
    }
}

#[test]
fn a_session_that_was_saved_with_a_wrong_clock_opens_with_the_right_time() {
    let saved = lines(FAST_SESSION).pop();
    let config = Config { saved, incarnation: 1, ..config(0, Opening::Create) };
    let now = Instant::default();

    let mut session: Session<Shared<Tree, (), Edited<Words>>> =
        Session::open(config, "test", &at_noon(Keep::No), now);

    assert_eq!(session.poll_error(), None);
    let words = Vec::from_iter(session.value().iter().map(|(_, word)| word.get().as_str()));
    assert_eq!(words, ["tea", "1831536000s"]);
    assert_eq!(session.now(now), NOON);
    assert!(session.stamp(now) > NOON + YEAR);
}
