//! What storing a room must never do, and what it may cost. Each rule has a seeded test, and a test of a hard input.

extern crate std;

use alloc::format;
use core::ops::RangeInclusive;
use core::time::Duration;

use delta_crdt::{List, Register};
use seesaw_protocol::kept::{PIECES, ROOM_BYTES, Refusal};

use super::crowd::{Crowd, Member, Random, Traffic, decrypt, includes};
use super::keeping::{MemoryStore, Tab, Words};
use super::*;
use crate::shared::limits::{IDLE_INTERVAL, PURGE_DELAY, SMALL_PIECE_BYTES};

/// The manual's rate of purges: so many bytes at once, and so many more each second.
const PURGE_BURST: usize = 60_000;
const PURGE_RATE: usize = 1_000;

/// The manual's time within which a friend who is connected begins a purge that a page has left undone.
const TAKE_OVER_TIME: Duration = Duration::from_secs(120);

const CLOSING_BYTES: usize = 32_000;

/// Makes a test of each rule, in which the seeds 1 to 20 have each number of writers from 1 to 20.
macro_rules! test_rules {
    ($seeds:expr) => {
        test_rules!($seeds,
            what_was_saved_opens_whole_and_no_value_is_dropped_early_whatever_happens_to_the_pages,
            a_pages_traffic_follows_its_own_edits_however_many_friends_write,
            a_removal_is_purged_and_a_dead_friends_change_is_stored_while_friends_write,
            a_purge_that_a_page_has_left_undone_is_taken_over_while_friends_write,
            six_watchers_upload_at_most_twice_what_one_does_to_take_a_purge_over,
            purges_keep_the_manuals_rate_and_end,
            a_full_store_takes_removals_and_shrinks,
            a_page_that_closes_stores_its_last_edit_and_purges_its_last_removal
        );
    };
    ($seeds:expr, $($rule:ident),+) => {
        $(
            #[test]
            fn $rule() {
                for seed in $seeds {
                    let writers = 1 + usize::try_from(7 * (seed - 1) % 20).unwrap();
                    std::println!("seed {seed} with {writers} writers");
                    super::$rule(seed, writers);
                }
            }
        )+
    };
}

/// A room with so many rows of 500 bytes that is stored and split, and these pages in it.
fn room(seed: u64, rows: usize, pages: usize) -> Crowd {
    let mut crowd = Crowd::new(seed);
    crowd.join(MemoryStore::default());
    crowd.pass(SECOND);
    add(&mut crowd, 0, rows, 500);
    crowd.pass(SECOND * u32::try_from(5 + rows / 50).unwrap());
    crowd.kill(0);

    for _ in 0..pages {
        crowd.join(MemoryStore::default());
    }
    crowd.pass(2 * PURGE_DELAY);
    crowd
}

fn add(crowd: &mut Crowd, page: usize, rows: usize, bytes: usize) {
    crowd.edit(page, |words, random| words.extend((0..rows).map(|_| random.text(bytes).into())));
}

/// Overwrites or removes so many random rows in one edit.
fn change(crowd: &mut Crowd, page: usize, rows: usize) {
    crowd.edit(page, |words, random| {
        for _ in 0..rows.min(words.len()) {
            // Half of the changes meet in the first rows, so that they replace values that are not stored yet.
            let among = [words.len().min(3), words.len()][random.below(2)];
            let id = words.ids().nth(random.below(among)).unwrap();
            if random.below(3) == 0 {
                words.remove(id);
            } else {
                words[id].set(random.text(300));
            }
        }
    });
}

/// Removes the row with this index, and returns its text.
fn remove(crowd: &mut Crowd, page: usize, index: usize) -> String {
    let text = crowd.members[page].tab.words()[index].into();
    crowd.edit(page, |words, _| words.retain(|word| *word.get() != text));
    text
}

fn contains(bytes: &[u8], text: &str) -> bool {
    bytes.windows(text.len()).any(|it| it == text.as_bytes())
}

fn device_has(device: &MemoryStore, text: &str) -> bool {
    device.pieces.values().any(|bytes| contains(bytes, text))
}

fn server_has(server: &MemoryStore, text: &str) -> bool {
    server.pieces.iter().any(|(id, bytes)| contains(&decrypt(id, bytes), text))
}

/// Checks that the page's state opens from the store in which the page says that it is.
fn check_saved(crowd: &mut Crowd, page: usize) {
    let mut reopened = match crowd.members[page].tab.session.kept() {
        Kept::Nowhere => return,
        Kept::OnDevice => crowd.members[page].tab.reopen_offline(),
        Kept::OnServer => crowd.visit(),
    };
    let found = frame::decode(&reopened.session.parts_mut().0.value.encoded()).unwrap();
    assert_eq!(reopened.errors(), []);
    assert!(includes(&found, &crowd.members[page].tree()), "a saved change is missing");
}

/// The audit checks after every request that no piece has dropped a value too early.
fn what_was_saved_opens_whole_and_no_value_is_dropped_early_whatever_happens_to_the_pages(
    seed: u64,
    writers: usize,
) {
    let pages = writers + 2;
    let mut crowd = room(seed, if seed.is_multiple_of(3) { 4 } else { 60 }, pages);

    for _ in 0..250 {
        let page = crowd.random.below(pages);
        let writer = crowd.random.below(writers);
        match crowd.random.below(40) {
            0 | 1 => {
                check_saved(&mut crowd, page);
                let device = crowd.kill(page);
                crowd.join(device);
            }
            2 => crowd.set_offline(page, true),
            3..6 => crowd.set_offline(page, false),
            6 => _ = crowd.hide(page),
            7..10 => crowd.lose_response(page),
            10 => add(&mut crowd, writer, 40, 500),
            11 => change(&mut crowd, writer, 40),
            12..15 => check_saved(&mut crowd, page),
            15..20 => add(&mut crowd, writer, 1, 300),
            _ => change(&mut crowd, writer, 1),
        }
        let pause = [0, 0, 100, 600][crowd.random.below(4)];
        crowd.pass(Duration::from_millis(pause));
    }

    for page in 0..pages {
        crowd.set_offline(page, false);
    }
    crowd.pass(IDLE_INTERVAL / 2);
    let visitor = crowd.visit();
    for Member { tab, .. } in &mut crowd.members {
        assert_eq!(tab.session.kept(), Kept::OnServer);
        assert_eq!(tab.words(), visitor.words());
        assert_eq!(tab.errors(), []);
    }

    // The next visitor purges what the pages have left.
    crowd.members.clear();
    crowd.join(MemoryStore::default());
    crowd.pass(10 * IDLE_INTERVAL);
    assert!(!crowd.audit.has_removed_data());
    assert!(crowd.server.bytes() <= 2 * crowd.audit.stored.size() + 2 * SMALL_PIECE_BYTES);
}

#[test]
fn a_value_stays_until_the_store_has_the_friends_change_that_replaced_it() {
    let mut crowd = room(1, 20, 2);
    let old = String::from(crowd.members[0].tab.words()[1]);
    crowd.server.is_down = true;
    crowd.edit(1, |words, _| {
        let id = words.ids().nth(1).unwrap();
        words[id].set("Ben's".into());
    });
    crowd.pass(SECOND / 2);
    crowd.kill(1);
    crowd.server.is_down = false;

    // Ana's purge rewrites the piece that has both texts.
    let removed = remove(&mut crowd, 0, 0);
    crowd.pass(PURGE_DELAY + 3 * SECOND / 2);
    assert!(!server_has(&crowd.server, &removed));
    assert_eq!(crowd.visit().words()[0], old);

    crowd.pass(3 * PURGE_DELAY);
    assert_eq!(crowd.visit().words()[0], "Ben's");
    assert!(!server_has(&crowd.server, &old));
}

/// The pages in `adders` each add a row of 800 bytes every two seconds, 31 times. Those in `changers` change one.
fn write_for_a_minute(
    crowd: &mut Crowd,
    adders: RangeInclusive<usize>,
    changers: &[usize],
    is_in_step: bool,
) {
    let phases = Vec::from_iter(
        crowd.members.iter().map(|_| if is_in_step { 0 } else { crowd.random.below(20) }),
    );
    for tick in 0..31 * 20 {
        for (page, _) in phases.iter().enumerate().filter(|(_, phase)| **phase == tick % 20) {
            if adders.contains(&page) {
                add(crowd, page, 1, 800);
            } else if changers.contains(&page) {
                change(crowd, page, 1);
            }
        }
        crowd.pass(SECOND / 10);
    }
    crowd.pass(12 * SECOND);
}

#[test]
fn twelve_writers_each_upload_100_kb_and_download_1200_kb_at_most() {
    for is_in_step in [false, true] {
        let mut crowd = room(1, 0, 12);

        write_for_a_minute(&mut crowd, 0..=11, &[], is_in_step);

        assert_eq!(crowd.visit().words().len(), 12 * 31);
        for Member { traffic, tab, .. } in &crowd.members {
            std::println!("{traffic:?}");
            assert!(traffic.up <= 100_000, "{traffic:?}");
            assert!(traffic.down <= 1_200_000, "{traffic:?}");
            assert_eq!(tab.session.kept(), Kept::OnServer);
        }
    }
}

fn a_pages_traffic_follows_its_own_edits_however_many_friends_write(seed: u64, writers: usize) {
    let [changer, watcher] = [writers, writers + 1];
    let mut crowd = room(seed, 60, writers + 2);
    let room_bytes = crowd.server.bytes();

    write_for_a_minute(&mut crowd, 0..=writers - 1, &[changer], seed.is_multiple_of(2));

    let written = 31 * 800;
    let purges = PURGE_BURST + 75 * PURGE_RATE;
    let traffic = Vec::from_iter(crowd.members.iter().map(|member| member.traffic));
    for Traffic { up, .. } in &traffic[..writers] {
        assert!(*up <= 4 * written + SMALL_PIECE_BYTES, "{traffic:?}");
    }
    assert!(traffic[changer].up <= 2 * written + purges, "{traffic:?}");
    assert_eq!(traffic[watcher].up, 0);
    for Traffic { down, .. } in &traffic {
        assert!(*down <= room_bytes + 4 * (writers + 1) * written + purges, "{traffic:?}");
    }
}

fn a_removal_is_purged_and_a_dead_friends_change_is_stored_while_friends_write(
    seed: u64,
    writers: usize,
) {
    let mut crowd = room(seed, 60, writers + 1);
    crowd.server.is_down = true;
    crowd.edit(writers, |words, _| _ = words.push("last words".into()));
    crowd.kill(writers);
    crowd.server.is_down = false;
    let removed = remove(&mut crowd, 0, 5);

    // Every page, the remover included, always has changes that the server lacks.
    for tick in 0..120 {
        for page in (0..writers).filter(|page| *page == 0 || page % 5 == tick % 5) {
            add(&mut crowd, page, 1, 10);
        }
        crowd.pass(SECOND / 10);
    }

    assert!(!server_has(&crowd.server, &removed));
    assert!(server_has(&crowd.server, "last words"));
}

/// The first page removes so many scattered rows, and closes or dies before it has purged them. Returns their texts.
fn leave_purges_undone(crowd: &mut Crowd, rows: usize, is_killed: bool) -> Vec<String> {
    let length = crowd.members[0].tab.words().len();
    let removed = Vec::from_iter((0..rows).map(|it| remove(crowd, 0, length / rows * it + 10)));
    crowd.pass(SECOND + SECOND / 2);
    if !is_killed {
        crowd.hide(0);
    }
    crowd.kill(0);
    assert!(crowd.audit.has_removed_data());
    removed
}

fn a_purge_that_a_page_has_left_undone_is_taken_over_while_friends_write(
    seed: u64,
    writers: usize,
) {
    let mut crowd = room(seed, 600, writers + 1);
    crowd.edit(1, |words, _| _ = words.push("draft".into()));
    crowd.pass(SECOND);
    let draft = crowd.members[1].tab.session.value().ids().last().unwrap();
    let is_killed = seed.is_multiple_of(2);
    let removed = leave_purges_undone(&mut crowd, if is_killed { 1 } else { 3 }, is_killed);

    // Each new text outdates a piece, which soon leaves the store.
    for _ in 0..TAKE_OVER_TIME.as_secs() / 5 {
        crowd.edit(0, |words, random| words[draft].set(random.text(700)));
        let page = crowd.random.below(writers);
        add(&mut crowd, page, 1, 700);
        crowd.pass(5 * SECOND);
    }

    assert!(removed.iter().all(|text| !server_has(&crowd.server, text)));
}

/// The number of writers serves as that of the removed rows.
fn six_watchers_upload_at_most_twice_what_one_does_to_take_a_purge_over(seed: u64, rows: usize) {
    let [one, six] = [1, 6].map(|watchers| {
        let mut crowd = room(seed, 600, watchers + 1);
        leave_purges_undone(&mut crowd, rows, true);
        let uploaded = |crowd: &Crowd| crowd.members.iter().map(|it| it.traffic.up).sum::<usize>();

        crowd.pass(IDLE_INTERVAL);
        assert_eq!(uploaded(&crowd), 0, "the remover may only be slow");
        crowd.pass(6 * IDLE_INTERVAL);
        assert!(!crowd.audit.has_removed_data());
        uploaded(&crowd)
    });

    std::println!("one watcher uploads {one} bytes, and six upload {six}");
    assert!(six <= 2 * one, "{six} and {one}");
}

fn purges_keep_the_manuals_rate_and_end(seed: u64, writers: usize) {
    let mut crowd = room(seed, 300, writers + 1);

    for second in 1..=40 {
        let page = crowd.random.below(writers);
        let rows = [1, 1, 20][crowd.random.below(3)];
        change(&mut crowd, page, rows);
        crowd.pass(SECOND);
        for Member { traffic, .. } in &crowd.members {
            // Each piece also has a nonce and a tag.
            let allowed = (PURGE_BURST + second * PURGE_RATE) * 101 / 100;
            assert!(traffic.rewritten <= allowed, "{traffic:?} after {second} s");
        }
    }

    crowd.pass(4 * IDLE_INTERVAL);
    assert!(!crowd.audit.has_removed_data());
}

#[test]
fn scattered_removals_leave_the_device_within_seconds_and_the_server_at_its_rate() {
    let server = &mut MemoryStore::default();
    let mut ana = Tab::new(1, server);
    let text = |number: usize| format!("{number:.<500}");
    ana.edit(|words| words.extend((0..1_800).map(|number| text(number).into())));
    ana.pass(2 * PURGE_DELAY, server);
    let before = server.written;
    let room_bytes = server.bytes();

    let doomed = Vec::from_iter((0..1_800).step_by(20).map(text));
    ana.edit(|words| words.retain(|word| !doomed.contains(word.get())));
    ana.pass(2 * PURGE_DELAY, server);
    ana.edit(|words| words.retain(|word| *word.get() != text(1)));
    ana.pass(2 * PURGE_DELAY, server);

    assert!(server.written - before < PURGE_BURST + 8 * PURGE_RATE, "{}", server.written - before);
    assert!(!device_has(&ana.device, &text(1)));
    assert!(!device_has(&ana.device, &text(1_780)));

    ana.pass(17 * IDLE_INTERVAL, server);
    assert!(!server_has(server, &text(1)));
    assert!(!server_has(server, &text(1_780)));
    assert!(server.written - before < room_bytes, "{}", server.written - before);
}

fn a_full_store_takes_removals_and_shrinks(seed: u64, writers: usize) {
    let mut crowd = room(seed, 200, writers);
    let refusal =
        [Refusal::RoomFull, Refusal::StoreFull, Refusal::TooManyRooms][crowd.random.below(3)];
    let full = crowd.server.bytes();

    let mut removed = Vec::new();
    for _ in 0..6 {
        crowd.server.limit = Some((crowd.server.bytes(), refusal));
        let page = crowd.random.below(writers);
        let row = crowd.random.below(190);
        removed.push(remove(&mut crowd, page, row));
        crowd.pass(4 * SECOND);
    }

    assert!(removed.iter().all(|text| !server_has(&crowd.server, text)));
    assert!(crowd.server.bytes() <= full - 6 * 400, "{} of {full}", crowd.server.bytes());
    assert_eq!(crowd.visit().words().len(), 194);
    let longest = crowd.server.pieces.values().map(Vec::len).max().unwrap();
    assert!(longest <= SMALL_PIECE_BYTES + 100, "{longest}");
}

fn a_page_that_closes_stores_its_last_edit_and_purges_its_last_removal(seed: u64, writers: usize) {
    let mut crowd = room(seed, 320, writers);
    // Earlier removals use up the rate, and leave most pieces waiting for their purge.
    crowd.edit(0, |words, random| words.retain(|_| random.below(20) > 0));
    crowd.pass(3 * PURGE_DELAY);

    let row = crowd.random.below(280);
    let removed = remove(&mut crowd, 0, row);
    for _ in 0..crowd.random.below(20) {
        let page = crowd.random.below(writers);
        add(&mut crowd, page, 1, 800);
        crowd.pass(SECOND / 10);
    }
    crowd.edit(0, |words, _| _ = words.push("last words".into()));
    let request_bytes = crowd.hide(0);
    assert_eq!(crowd.hide(0), 0, "a page that closes is hidden first");
    let device = crowd.kill(0);

    assert!(request_bytes <= CLOSING_BYTES, "{request_bytes}");
    assert!(server_has(&crowd.server, "last words"));
    assert!(!server_has(&crowd.server, &removed));
    assert!(device_has(&device, "last words"));
    assert!(!device_has(&device, &removed));
}

#[test]
fn a_closing_page_leaves_the_purge_out_if_its_last_edit_needs_the_space() {
    for (edit_bytes, is_purged) in [(15_000, true), (20_000, false), (31_000, false)] {
        let mut crowd = room(1, 100, 1);
        let removed = remove(&mut crowd, 0, 0);
        add(&mut crowd, 0, 1, edit_bytes);

        let request_bytes = crowd.hide(0);

        assert!(request_bytes <= CLOSING_BYTES, "{request_bytes}");
        assert_eq!(crowd.visit().words(), crowd.members[0].tab.words());
        assert_eq!(server_has(&crowd.server, &removed), !is_purged);
    }
}

#[test]
fn a_removed_folder_takes_along_the_texts_that_other_pages_have_put_deep_into_it() {
    type Folders = List<List<Register<String>>>;
    let server = &mut MemoryStore::default();
    let mut ana = Tab::<Folders>::open(1, MemoryStore::default(), server);
    ana.edit(|folders| folders.extend([Words::default(), Words::default()]));
    ana.pass(SECOND, server);

    // The row and its text are in two pieces, both of which stay large without them.
    let [doomed, other] = Vec::from_iter(ana.session.value().ids()).try_into().unwrap();
    for (number, text) in [(2, "draft"), (3, "secret")] {
        let mut friend = Tab::<Folders>::open(number, MemoryStore::default(), server);
        friend.edit(|folders| {
            let row = folders[doomed].ids().next();
            let row = row.unwrap_or_else(|| folders[doomed].push(String::new().into()));
            folders[doomed][row].set(text.into());
            folders[other].push("x".repeat(9_000).into());
        });
        friend.pass(2 * PURGE_DELAY, server);
    }
    ana.pass(IDLE_INTERVAL, server);
    assert!(server_has(server, "secret"));

    ana.edit(|folders| _ = folders.remove(doomed));
    ana.pass(2 * PURGE_DELAY, server);

    assert!(!server_has(server, "secret"));
}

mod seeded {
    use super::std;

    test_rules!(1..=2_u64);
}

mod slow {
    use super::*;

    test_rules!(3..=20_u64);

    #[test]
    fn a_room_whose_numbers_change_for_minutes_offline_opens_whole() {
        let down = &mut MemoryStore::default();
        down.is_down = true;
        let mut ana = Tab::<List<Register<u32>>>::open(1, MemoryStore::default(), down);
        ana.edit(|numbers| numbers.extend((0..5_000).map(Register::from)));
        let ids = Vec::from_iter(ana.session.value().ids());
        let mut random = Random::new(1);

        for round in 0..480 {
            ana.edit(|numbers| {
                for _ in 0..900 {
                    numbers[ids[random.below(ids.len())]].set(5_000 + round);
                }
            });
            ana.pass(SECOND / 2, down);
            assert!(ana.device.pieces.len() < PIECES / 4, "{}", ana.device.pieces.len());
        }

        assert_eq!(ana.session.kept(), Kept::OnDevice);
        let mut reopened = Tab::<List<Register<u32>>>::open(2, ana.device.clone(), down);
        assert_eq!(reopened.errors(), []);
        assert!(reopened.session.value() == ana.session.value());
    }

    #[test]
    fn the_rate_of_purges_yields_before_a_store_fills() {
        // The first input runs into the limit of pieces, and the second into that of bytes.
        for (bytes, rounds) in [(9_000, 600), (200_000, 70)] {
            let server = &mut MemoryStore::default();
            let mut ana = Tab::new(1, server);
            let mut random = Random::new(1);
            ana.add("draft", server);

            for _ in 0..rounds {
                // The second value stays, and makes the piece too costly for the next write to take along.
                ana.edit(|words| {
                    let draft = words.ids().next().unwrap();
                    words[draft].set(random.text(bytes));
                    words.push(random.text(600).into());
                });
                ana.pass(SECOND / 2, server);
                assert!(server.pieces.len() < PIECES * 3 / 4, "{}", server.pieces.len());
                assert!(server.bytes() < ROOM_BYTES * 3 / 4, "{}", server.bytes());
            }
        }
    }
}
