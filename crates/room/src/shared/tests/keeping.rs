//! Kept rooms, with pages that are never connected to each other. `simulation::kept` adds faults.

use alloc::string::ToString;
use core::time::Duration;

use delta_crdt::{List, Register};
use seesaw_proof::key::Secret;
use seesaw_protocol::kept::{Piece, PieceId, Refusal, Request, Response};

use super::*;
use crate::shared::limits::{IDLE_INTERVAL, LOOSE_PIECES, SLACK_BYTES};

pub(super) type Words = List<Register<String>>;

pub(super) const HOUR_MS: u64 = 3_600_000;

/// A store as the server and the browser are to behave.
#[derive(Clone, Default)]
pub(super) struct MemoryStore {
    pub(super) pieces: BTreeMap<PieceId, Vec<u8>>,
    pub(super) refusal: Option<Refusal>,
    /// The most bytes that the store holds, and its answer to a request for more.
    pub(super) limit: Option<(usize, Refusal)>,
    pub(super) is_down: bool,
    pub(super) written: usize,
    /// The bytes of all requests.
    pub(super) uploaded: usize,
    requests: usize,
}

impl MemoryStore {
    pub(super) fn answer(&mut self, request: Request) -> Option<Response> {
        self.uploaded += request.encode(&[0; 32]).len();
        let Request { known, add, delete } = request;
        self.requests += 1;
        if self.is_down {
            return None;
        }
        let refusal = self.refusal.filter(|it| add.is_some() || *it == Refusal::Off);
        let staying = self.pieces.iter().filter(|(id, _)| !delete.contains(id));
        let new_bytes = add.as_ref().map_or(0, |piece| piece.bytes.len());
        let bytes = staying.map(|(_, bytes)| bytes.len()).sum::<usize>() + new_bytes;
        let refusal = refusal.or(self.limit.filter(|(limit, _)| bytes > *limit).map(|it| it.1));
        let added = add.as_ref().map(|piece| piece.id);
        if let (Some(Piece { id, bytes }), None) = (add, refusal) {
            self.written += bytes.len();
            self.pieces.insert(id, bytes);
            self.pieces.retain(|id, _| !delete.contains(id));
        }
        let new = self.pieces.iter().filter(|(id, _)| !known.contains(id) && Some(**id) != added);
        let pieces = new.map(|(&id, bytes)| Piece { id, bytes: bytes.clone() }).collect();
        let gone = known.into_iter().filter(|id| !self.pieces.contains_key(id)).collect();
        Some(Response { pieces, gone, refusal })
    }

    pub(super) fn bytes(&self) -> usize {
        self.pieces.values().map(Vec::len).sum()
    }
}

pub(super) struct Tab<T: delta_crdt::Shared = Words> {
    pub(super) session: Session<Shared<delta_crdt::document::Tree, (), Edited<T>>>,
    pub(super) now: Instant,
    pub(super) device: MemoryStore,
}

impl<T: delta_crdt::Shared> Tab<T> {
    /// Pages with a higher `number` were loaded so many hours later.
    pub(super) fn open(number: u8, device: MemoryStore, server: &mut MemoryStore) -> Self {
        Self::start((0, number), device, server)
    }

    pub(super) fn open_version(version: u32, number: u8, server: &mut MemoryStore) -> Self {
        Self::start((version, number), MemoryStore::default(), server)
    }

    fn start((version, number): (u32, u8), device: MemoryStore, server: &mut MemoryStore) -> Self {
        let mut tab = Self::unloaded(version, number, device, Instant::default());
        assert!(tab.session.is_loading());
        tab.pass(Duration::ZERO, server);
        tab
    }

    /// A page that has not heard from its stores yet.
    pub(super) fn unloaded(version: u32, number: u8, device: MemoryStore, now: Instant) -> Self {
        let config =
            Config { secret: Secret([number; 32]), ..config(number.into(), Opening::Join) };
        let keep = Keep::Everywhere(Secret([7; 32]));
        let loaded_ms = u64::from(number) * HOUR_MS;
        let setup = Setup { loaded_ms, now_ms: loaded_ms, keep, version, ..Setup::default() };
        Self { session: Session::open(config, "test", &setup, now), now, device }
    }

    /// Lets the device answer its requests, and returns those to the server.
    pub(super) fn answer_device(&mut self) -> Vec<StoreRequest> {
        let mut for_server = Vec::new();
        while let Some(request) = self.session.poll_request() {
            if request.store == Store::Server {
                for_server.push(request);
                continue;
            }
            let response = self.device.answer(request.request);
            if request.is_awaited {
                self.session.handle_response(self.now, Store::Device, response);
            }
        }
        while self.session.poll_output().is_some() {}
        for_server
    }

    pub(super) fn edit(&mut self, mut edit: impl FnMut(&mut T)) {
        let edited = self.session.edit(self.now, &mut |state| {
            edit(state);
            Ok(())
        });
        edited.unwrap();
    }

    pub(super) fn pass(&mut self, span: Duration, server: &mut MemoryStore) {
        let end = self.now + span;
        loop {
            while let Some(StoreRequest { store, request, is_awaited }) =
                self.session.poll_request()
            {
                let memory = if store == Store::Device { &mut self.device } else { &mut *server };
                let response = memory.answer(request);
                if is_awaited {
                    self.session.handle_response(self.now, store, response);
                }
            }
            while self.session.poll_output().is_some() {}
            let Some(wake) = self.session.next_wake().filter(|&at| at <= end) else { break };
            self.now = wake;
            self.session.handle_input(wake, Input::Tick);
        }
        self.now = end;
    }

    pub(super) fn errors(&mut self) -> Vec<Error> {
        core::iter::from_fn(|| self.session.poll_error()).collect()
    }
}

impl Tab {
    pub(super) fn new(number: u8, server: &mut MemoryStore) -> Self {
        Self::open(number, MemoryStore::default(), server)
    }

    pub(super) fn reopen_offline(&self) -> Self {
        let mut down = MemoryStore { is_down: true, ..MemoryStore::default() };
        Self::open(9, self.device.clone(), &mut down)
    }

    pub(super) fn add(&mut self, word: &str, server: &mut MemoryStore) {
        self.edit(|words| _ = words.push(word.into()));
        self.pass(SECOND, server);
    }

    pub(super) fn words(&self) -> Vec<&str> {
        self.session.value().iter().map(|(_, word)| word.get().as_str()).collect()
    }
}

#[test]
fn a_friend_finds_the_state_on_a_server_that_can_not_read_it() {
    let server = &mut MemoryStore::default();
    let mut ana = Tab::new(1, server);

    ana.edit(|words| _ = words.push("marmalade".into()));
    assert_eq!(ana.session.kept(), Kept::Nowhere);

    ana.pass(Duration::ZERO, server);
    assert_eq!(ana.session.kept(), Kept::OnServer);
    let has_word =
        |it: &MemoryStore| it.pieces.values().any(|it| it.windows(9).any(|it| it == b"marmalade"));
    assert!(has_word(&ana.device));
    assert!(!has_word(server));

    let ben = Tab::new(2, server);
    assert_eq!(ben.words(), ["marmalade"]);
    assert_eq!(ben.session.origin(), Origin::Found);
    assert_eq!(ben.reopen_offline().words(), ["marmalade"]);
}

#[test]
fn changes_made_offline_wait_on_the_device_for_a_later_visit() {
    let server = &mut MemoryStore { is_down: true, ..MemoryStore::default() };
    let mut ana = Tab::new(1, server);

    ana.add("tea", server);
    ana.pass(10 * IDLE_INTERVAL, server);
    assert_eq!(ana.session.kept(), Kept::OnDevice);
    assert_eq!(ana.errors(), []);
    assert!(server.requests < 20, "{}", server.requests);

    server.is_down = false;
    assert_eq!(Tab::<Words>::open(2, ana.device, server).session.kept(), Kept::OnServer);
    assert_eq!(Tab::new(3, server).words(), ["tea"]);
}

#[test]
fn a_visit_that_changes_nothing_writes_nothing() {
    let server = &mut MemoryStore::default();
    let mut ana = Tab::new(1, server);
    for word in ["tea", "jam", "oil"] {
        ana.add(word, server);
    }
    ana.edit(|words| words.retain(|word| word.get() != "jam"));
    ana.pass(SECOND, server);
    let written_to_server = server.written;
    let written_to_device = ana.device.written;

    let mut ana = Tab::<Words>::open(2, ana.device, server);
    ana.pass(2 * IDLE_INTERVAL, server);

    assert_eq!(server.written, written_to_server);
    assert_eq!(ana.device.written, written_to_device);
}

#[test]
fn a_server_that_has_lost_its_store_or_has_an_old_one_is_filled_again() {
    for is_open in [false, true] {
        let server = &mut MemoryStore::default();
        let mut ana = Tab::new(1, server);
        ana.add("tea", server);
        let backup = server.clone();
        ana.add("jam", server);

        for (number, old) in [(2, backup), (3, MemoryStore::default())] {
            *server = old;
            if !is_open {
                ana = Tab::open(number, ana.device, server);
            }
            ana.pass(IDLE_INTERVAL + SECOND, server);

            assert_eq!(Tab::new(9, server).words(), ["tea", "jam"]);
        }
    }
}

#[test]
fn a_refusal_is_reported_once_and_loses_nothing() {
    for refusal in [Refusal::Off, Refusal::StoreFull, Refusal::RoomFull] {
        let server = &mut MemoryStore { refusal: Some(refusal), ..MemoryStore::default() };
        let mut ana = Tab::new(1, server);

        ana.add("tea", server);
        ana.pass(5 * IDLE_INTERVAL, server);
        assert_eq!(ana.errors(), [Error::NotKept(refusal)]);
        assert_eq!(ana.session.kept(), Kept::OnDevice);
        assert!(server.requests < 30, "{}", server.requests);

        server.refusal = None;
        ana.pass(IDLE_INTERVAL, server);
        assert_eq!(Tab::new(2, server).words(), ["tea"]);
    }
}

#[test]
fn a_device_that_fails_or_is_cleared_is_reported_and_filled_again() {
    for is_cleared in [false, true] {
        let server = &mut MemoryStore::default();
        let mut ana = Tab::new(1, server);
        ana.add("tea", server);

        if is_cleared {
            ana.device.pieces.clear();
        } else {
            ana.device.is_down = true;
        }
        ana.add("jam", server);
        assert_eq!(ana.errors(), [Error::Storage]);
        assert_eq!(ana.session.kept(), Kept::OnServer);

        ana.device.is_down = false;
        ana.pass(IDLE_INTERVAL, server);
        assert_eq!(ana.reopen_offline().words(), ["tea", "jam"]);
    }
}

#[test]
fn a_forged_piece_is_ignored_and_reported() {
    let server = &mut MemoryStore::default();
    Tab::new(1, server).add("tea", server);
    let mut forged = server.pieces.values().next().unwrap().clone();
    server.pieces.insert([1; 16], forged.clone());
    *forged.last_mut().unwrap() ^= 1;
    server.pieces.extend([([2; 16], forged), ([3; 16], vec![])]);

    let mut ben = Tab::new(2, server);

    assert_eq!(ben.errors(), [Error::Forged]);
    assert_eq!(ben.words(), ["tea"]);
}

#[test]
fn a_piece_of_a_later_format_is_reported_and_survives_compaction() {
    let server = &mut MemoryStore::default();
    let device = MemoryStore { pieces: [([1; 16], vec![2; 40])].into(), ..MemoryStore::default() };
    let mut ana = Tab::open(1, device, server);

    for _ in 0..2 * LOOSE_PIECES {
        ana.add("tea", server);
    }

    assert_eq!(ana.errors(), [Error::Unreadable]);
    let pieces = ana.device.pieces;
    assert!(pieces.len() <= LOOSE_PIECES + 1);
    assert!(pieces.contains_key(&[1; 16]));
}

#[test]
fn saving_costs_about_as_much_as_the_changes_and_removed_data_leaves_the_stores() {
    let server = &mut MemoryStore::default();
    let mut ana = Tab::new(1, server);
    ana.add(&"x".repeat(500_000), server);

    for number in 0..300 {
        ana.add(&number.to_string(), server);
    }
    for store in [&ana.device, &*server] {
        assert!(store.written - 500_000 < 300 * 300, "{}", store.written);
        assert!(store.pieces.len() <= LOOSE_PIECES);
    }

    ana.edit(Words::clear);
    ana.pass(SECOND, server);
    assert!(ana.device.bytes().max(server.bytes()) < SLACK_BYTES / 10);
}

#[test]
fn a_page_that_closes_hands_over_its_last_change() {
    let server = &mut MemoryStore::default();
    let mut ana = Tab::new(1, server);
    for word in ["tea", "jam"] {
        ana.edit(|words| _ = words.push(word.into()));
        ana.pass(Duration::ZERO, server);
    }
    assert_eq!(ana.session.kept(), Kept::Nowhere, "the pace holds it back");

    ana.session.handle_input(ana.now, Input::Unloading);
    ana.pass(Duration::ZERO, server);

    assert_eq!(Tab::new(2, server).words(), ["tea", "jam"]);
    assert_eq!(ana.reopen_offline().words(), ["tea", "jam"]);
}

#[test]
fn a_page_that_closes_keeps_what_it_has_just_received() {
    let server = &mut MemoryStore::default();
    let mut ana = Tab::new(1, server);
    Tab::new(2, server).add("tea", server);
    ana.edit(|words| _ = words.push("jam".into()));
    ana.pass(Duration::ZERO, server);
    ana.session.handle_input(ana.now, Input::Unloading);
    ana.pass(Duration::ZERO, server);
    assert_eq!(ana.reopen_offline().words().len(), 2);
}

#[test]
fn an_edit_can_not_be_undone_after_the_history_is_cleared() {
    let server = &mut MemoryStore::default();
    let mut ana = Tab::new(1, server);
    ana.add("tea", server);
    assert!(ana.session.can_revert(Direction::Undo));
    ana.session.clear_history();
    assert!(!ana.session.can_revert(Direction::Undo));
}

#[test]
fn a_backup_fills_another_room_and_is_kept_there() {
    let mut ana = Tab::new(1, &mut MemoryStore::default());
    ana.edit(|words| _ = words.push("tea".into()));
    let server = &mut MemoryStore::default();
    let mut ben = Tab::new(2, server);

    assert_eq!(ben.session.restore(ben.now, b"[]"), Err(Error::InvalidBackup));
    assert_eq!(ben.session.restore(ben.now, &ana.session.backup()), Ok(()));
    ben.pass(SECOND, server);

    assert_eq!(Tab::new(3, server).session.value(), ana.session.value());
}

#[test]
fn an_edit_that_only_reads_works_after_the_session_has_ended() {
    let server = &mut MemoryStore::default();
    let mut ana = Tab::new(1, server);
    ana.add("tea", server);
    ana.session.act(ana.now, |shared, room| room.end(shared, Ending::Left));

    let mut rows = 0;
    ana.edit(|words| rows = words.len());
    let cleared = ana.session.edit(ana.now, &mut |words| {
        words.clear();
        Ok(())
    });

    assert_eq!(rows, 1);
    assert_eq!(cleared, Err(Error::Ended));
    assert_eq!(ana.words(), ["tea"]);
}
