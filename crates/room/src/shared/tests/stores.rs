//! When a page talks to its stores, what it replaces there, and when it relies on them.

use alloc::string::ToString;

use seesaw_proof::key::Secret;
use seesaw_protocol::kept::{PIECES, ROOM_BYTES, Refusal, Response};

use super::keeping::{MemoryStore, Tab, Words};
use super::*;
use crate::logging::tests::logged;
use crate::shared::limits::{IDLE_INTERVAL, LOOSE_PIECES};

const READ: bool = false;
const WRITE: bool = true;

/// A page with its two stores.
struct Visit {
    script: Script,
    device: MemoryStore,
    server: MemoryStore,
}

impl Visit {
    /// A page that has not heard from its stores yet.
    fn loading(number: u8, server: MemoryStore) -> Self {
        let mut script = Script::host(1);
        let keep = Keep::Everywhere(Secret([7; 32]));
        script.session.parts_mut().0.keeping =
            Keeping::new(keep, &Secret([number; 32]), script.now);
        script.input(Input::Tick);
        Self { script, device: MemoryStore::default(), server }
    }

    fn new(number: u8, server: MemoryStore) -> Self {
        let mut visit = Self::loading(number, server);
        visit.pass(1);
        visit
    }

    /// Returns the server's requests in these seconds: after how many milliseconds each came, and whether it wrote.
    fn pass(&mut self, seconds: u32) -> Vec<(u32, bool)> {
        let mut requests = Vec::new();
        for ms in (0..seconds * 1_000).step_by(250) {
            while let Some(StoreRequest { store, request, .. }) = self.script.session.poll_request()
            {
                requests.extend((store == Store::Server).then_some((ms, request.add.is_some())));
                let memory =
                    if store == Store::Server { &mut self.server } else { &mut self.device };
                self.script.session.handle_response(self.script.now, store, memory.answer(request));
            }
            self.script.pass(SECOND / 4);
        }
        requests
    }

    fn write(&mut self, delta: &Board, seconds: u32) -> Vec<(u32, bool)> {
        self.script.write(delta).unwrap();
        self.pass(seconds)
    }

    fn hear(&mut self, friend: u64, delta: &Board) {
        let link = self.script.connect_guest(friend);
        self.script.delta(link, delta);
    }
}

fn visit() -> Visit {
    Visit::new(1, MemoryStore::default())
}

#[test]
fn a_page_has_loaded_once_its_device_answers_and_does_not_wait_for_the_server() {
    for (store, is_loading) in [(Store::Device, false), (Store::Server, true)] {
        let Visit { mut script, .. } = Visit::loading(1, MemoryStore::default());
        script.session.handle_response(script.now, store, Some(Response::default()));
        assert_eq!(script.session.is_loading(), is_loading);
    }
}

#[test]
fn the_saved_session_has_the_state_unless_the_device_has_confirmed_it() {
    let is_in_save = |mut ana: Visit, seconds| {
        ana.write(&note(0, 99), seconds);
        ana.script.unload().unwrap().ends_with(&frame::encode(&note(0, 99)))
    };
    let down = || {
        let mut store = MemoryStore::default();
        store.is_down = true;
        store
    };

    assert!(is_in_save(Visit::loading(1, down()), 0));
    assert!(is_in_save(visit(), 0));
    assert!(is_in_save(Visit { device: down(), ..visit() }, 1));
    assert!(!is_in_save(Visit { server: down(), ..visit() }, 1));
}

#[test]
fn the_error_of_a_device_is_withdrawn_once_the_device_has_the_change() {
    let mut ana = visit();
    ana.device.is_down = true;
    ana.server.is_down = true;
    ana.write(&note(0, 3), 1);
    assert_eq!(ana.script.session.poll_error(), Some(Error::Storage));

    ana.device.is_down = false;
    ana.device.refusal = Some(Refusal::Failed);
    ana.pass(2);
    assert_eq!(ana.script.session.poll_recovery(), None, "it reads, but does not write");

    ana.device.refusal = None;
    ana.pass(9);
    assert_eq!(ana.script.session.poll_recovery(), Some(Error::Storage));
    assert_eq!(ana.script.session.kept().to_string(), "saved on this device");
}

#[test]
fn a_busy_page_writes_twice_a_second_and_an_idle_page_reads_once_a_minute() {
    let mut ana = visit();

    for key in 0..3 {
        ana.script.write(&note(key, 3)).unwrap();
    }

    assert_eq!(ana.pass(70), [(0, WRITE), (500, WRITE), (60_500, READ)]);
}

#[test]
fn a_look_at_the_server_is_not_lost_behind_a_write_and_keeps_the_pace() {
    let mut ana = visit();
    ana.write(&note(0, 3), 0);
    ana.script.session.look_at(ana.script.now, Store::Server);
    assert_eq!(ana.pass(9), [(0, WRITE), (500, READ)]);
}

#[test]
fn a_page_that_is_hidden_does_not_download_the_room_again() {
    let mut ana = visit();
    ana.write(&note(0, 3), 1);
    ana.write(&note(1, 3), 0);
    ana.script.session.store_at_once(ana.script.now);
    let mut requests = core::iter::from_fn(|| ana.script.session.poll_request());
    let last = requests.find(|it| it.store == Store::Server && !it.is_awaited).unwrap();
    assert_eq!(ana.server.answer(last.request).unwrap().pieces, []);
}

#[test]
fn the_wait_after_a_failure_doubles_until_the_server_works_again() {
    let mut ana = visit();

    for key in 0..2 {
        ana.server.is_down = true;
        assert_eq!(ana.write(&note(key, 3), 4), [(0, WRITE), (1_000, READ), (3_000, READ)]);

        ana.server.is_down = false;
        assert_eq!(ana.pass(4), [(3_000, READ), (3_000, WRITE)]);
    }

    for _ in 0..2 {
        ana.server.is_down = true;
        let failed = ana.pass(62);
        assert_eq!(failed[1].0 - failed[0].0, 1_000, "an idle page starts again too");

        ana.server.is_down = false;
        ana.pass(10);
    }
}

#[test]
fn a_friends_change_goes_to_the_server_only_if_the_friend_has_not_stored_it() {
    let mut ana = visit();
    let mut ben = Visit::new(2, MemoryStore::default());
    ben.write(&note(0, 3), 1);
    ana.server = ben.server;

    ana.hear(2, &note(0, 3));
    let first = ana.script.session.poll_request().unwrap();
    assert_eq!(first.store, Store::Device);
    assert!(first.request.add.is_some());
    assert_eq!(ana.pass(9), [(5_000, READ)]);

    ana.write(&note(1, 3), 0);
    ana.hear(3, &note(2, 3));
    assert_eq!(ana.pass(9), [(0, WRITE), (5_000, READ), (5_000, WRITE)]);
}

#[test]
fn a_page_that_watches_a_friend_type_only_reads() {
    let mut ana = visit();
    let mut ben = Visit::new(2, MemoryStore::default());
    let link = ana.script.connect_guest(2);

    for letters in 1..30 {
        // The server always lacks the last letter that Ana has.
        ana.script.delta(link, &note(0, letters));
        assert!(ana.pass(1).iter().all(|(_, is_write)| !is_write));
        ben.write(&note(0, letters), 1);
        ana.server = ben.server.clone();
    }
    ana.script.delta(link, &note(0, 30));

    assert!(ana.pass(11).iter().any(|(_, is_write)| *is_write), "Ben has not stored this one");
    assert_eq!(ana.script.session.kept(), Kept::OnServer);
}

#[test]
fn a_page_joins_all_pieces_if_the_room_is_full_and_for_no_other_refusal() {
    for (refusal, pieces) in [(Refusal::RoomFull, 2), (Refusal::Busy, 4)] {
        let server = &mut MemoryStore::default();
        let mut ana = Tab::new(1, server);
        for refusal in [None, None, Some(refusal)] {
            server.refusal = refusal;
            ana.add("tea", server);
        }

        server.refusal = None;
        ana.pass(9 * SECOND, server);
        ana.add("tea", server);

        assert_eq!(server.pieces.len(), pieces);
        assert_eq!(Tab::new(2, server).words().len(), 4);
    }
}

#[test]
fn pieces_without_removed_data_are_joined_when_they_are_many_and_not_before() {
    let server = &mut MemoryStore::default();
    let mut ana = Tab::new(1, server);

    for written in 0..=LOOSE_PIECES {
        assert_eq!(server.pieces.len(), written);
        ana.add("tea", server);
    }

    assert!(server.pieces.len() <= 2, "{}", server.pieces.len());
}

#[test]
fn a_page_that_finds_its_pieces_joined_by_a_friend_writes_nothing() {
    let server = &mut MemoryStore::default();
    let mut ana = Tab::new(1, server);
    ana.add("tea", server);
    let mut ben = Tab::new(2, server);
    for _ in 0..LOOSE_PIECES {
        ben.add("jam", server);
    }
    let before = server.pieces.clone();

    ana.pass(2 * IDLE_INTERVAL, server);

    assert_eq!(ana.words(), ben.words());
    assert_eq!(server.pieces, before);
}

#[test]
fn pieces_that_are_too_large_together_are_reported_and_stay_in_the_store() {
    let mut ana = Visit::loading(1, MemoryStore::default());
    for key in 0..2 {
        let piece = frame::encode(&(1_u8, RoomTime::default(), note(key, ROOM_BYTES / 2)));
        ana.device.pieces.insert([key; 16], piece);
    }
    ana.pass(1);
    assert_eq!(ana.script.session.poll_error(), Some(Error::StateTooLarge));
    ana.write(&note(9, 3), 1);
    assert_eq!(ana.device.pieces.len(), 3);
}

#[test]
fn an_answer_with_more_pieces_than_a_room_can_have_is_an_error_and_confirms_nothing() {
    for (pieces, kept, error) in [
        (PIECES, Kept::OnServer, Error::Forged),
        (PIECES + 1, Kept::OnDevice, Error::NotKept(Refusal::Failed)),
    ] {
        let mut server = MemoryStore::default();
        server.pieces.extend((0..pieces as u128).map(|id| (id.to_be_bytes(), Vec::new())));

        let mut visit = Visit::new(1, server);

        assert_eq!(visit.script.session.kept(), kept);
        assert_eq!(visit.script.session.poll_error(), Some(error));
    }
}

#[test]
fn the_rows_of_one_person_stay_together_across_reloads() {
    let mut server = MemoryStore::default();

    for (person, word) in [(1, "a"), (2, "b")] {
        let apart = &mut MemoryStore::default();
        for load in 0..4 {
            let secret = Secret([10 * person + load; 32]);
            let config =
                Config { secret, incarnation: load.into(), ..config(person.into(), Opening::Join) };
            let setup = Setup { keep: Keep::Everywhere(Secret([7; 32])), ..Setup::default() };
            let now = Instant::default();
            let session = Session::open(config, "test", &setup, now);
            let mut tab = Tab::<Words> { session, now, device: MemoryStore::default() };
            tab.pass(SECOND, apart);
            tab.add(word, apart);
        }
        server.pieces.append(&mut apart.pieces);
    }

    let words = Tab::new(3, &mut server).words().concat();
    assert!(words == "aaaabbbb" || words == "bbbbaaaa", "{words}");
}

#[test]
fn a_device_that_works_again_is_relied_on_even_while_further_changes_wait() {
    let mut ana = visit();
    ana.script.write(&note(0, 3)).unwrap();
    ana.script.session.store_at_once(ana.script.now);
    assert!(!ana.script.session.application().keeping.is_on_device());
    ana.script.write(&note(1, 3)).unwrap();
    ana.script.session.handle_response(ana.script.now, Store::Device, Some(Response::default()));
    assert!(ana.script.session.application().keeping.is_on_device());
}

#[test]
fn a_page_whose_change_was_stored_by_a_friend_reads_before_it_stores_a_friends_change() {
    let mut ana = visit();
    let mut ben = Visit::new(2, MemoryStore::default());
    ana.server.is_down = true;
    ana.write(&note(0, 3), 1);
    ben.write(&note(0, 3), 1);
    ana.server = ben.server;
    assert_eq!(ana.pass(1), [(0, READ)]);
    ana.hear(2, &note(1, 3));
    assert_eq!(ana.pass(9), [(5_000, READ), (5_000, WRITE)]);
}

#[test]
fn a_problem_with_the_server_is_logged_once_while_it_lasts() {
    let mut visit = Visit::loading(1, MemoryStore::default());

    let lines = logged(|| {
        visit.server.is_down = true;
        visit.pass(120);
        visit.server.is_down = false;
        visit.server.refusal = Some(Refusal::Off);
        visit.pass(600);
    });

    let about_the_room: Vec<_> = lines.iter().filter(|line| line.contains("the room")).collect();
    assert_eq!(
        about_the_room,
        [
            "the room is not synced with the server: a request got no response",
            "the server responds to requests for the room again",
            &alloc::format!("the room is not saved on the server: {}", Refusal::Off),
        ]
    );
}
