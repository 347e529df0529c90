//! Linked pages that share one server, with requests that take time. An [`Audit`] checks each request.

use alloc::collections::VecDeque;
use core::time::Duration;

use chacha20poly1305::aead::{Aead, Payload};
use chacha20poly1305::{KeyInit, XChaCha20Poly1305};
use delta_crdt::Lattice;
use delta_crdt::document::Tree;
use seesaw_protocol::kept::{PIECES, PieceId, Request, Response};

use super::keeping::{MemoryStore, Tab, Words};
use super::*;

const STEP: Duration = Duration::from_millis(50);

/// Lehmer's generator.
pub(super) struct Random(u64);

impl Random {
    pub(super) const fn new(seed: u64) -> Self {
        Self(seed * 7_919)
    }

    pub(super) fn below(&mut self, bound: usize) -> usize {
        self.0 = self.0 * 48_271 % 0x7fff_ffff;
        usize::try_from(self.0).unwrap() % bound
    }

    /// A text of this length that no other call returns.
    pub(super) fn text(&mut self, bytes: usize) -> String {
        let number = alloc::format!("{:010}", self.below(1 << 31));
        number + &".".repeat(bytes - 10)
    }

    /// From one to `most` steps.
    fn delay(&mut self, most: usize) -> Duration {
        STEP * u32::try_from(1 + self.below(most)).unwrap()
    }
}

/// The plaintext of a piece on the server.
pub(super) fn decrypt(id: &PieceId, bytes: &[u8]) -> Vec<u8> {
    let (nonce, msg) = bytes.split_first_chunk::<24>().unwrap();
    let cipher = XChaCha20Poly1305::new(&[7; 32].into());
    cipher.decrypt(&(*nonce).into(), Payload { msg, aad: id }).unwrap()
}

pub(super) fn decode(plaintext: &[u8]) -> Tree {
    let (_, _, tree): (u8, RoomTime, Tree) = frame::decode(plaintext).unwrap();
    tree
}

pub(super) fn includes(whole: &Tree, part: &Tree) -> bool {
    !whole.clone().merge(part)
}

/// Watches what the server has.
#[derive(Default)]
pub(super) struct Audit {
    pieces: BTreeMap<PieceId, Tree>,
    /// The join of the pieces.
    pub(super) stored: Tree,
    /// The join of the edits that the server has whole.
    whole_edits: Tree,
    other_edits: Vec<Tree>,
}

impl Audit {
    /// Checks the server after a write. Returns whether the write has added anything to the stored state.
    fn check(&mut self, server: &MemoryStore) -> bool {
        assert!(server.pieces.len() < PIECES, "the store is full");
        self.pieces.retain(|id, _| server.pieces.contains_key(id));
        let mut stored = Tree::default();
        for (id, bytes) in &server.pieces {
            stored.merge(self.pieces.entry(*id).or_insert_with(|| decode(&decrypt(id, bytes))));
        }
        let has_news = self.stored.merge(&stored);
        assert!(stored == self.stored, "a piece went before its replacements came");

        if has_news {
            for edit in self.other_edits.extract_if(.., |edit| includes(&stored, edit)) {
                self.whole_edits.merge(&edit);
            }
        }
        assert!(stored == self.whole_edits, "the store has dropped a value, or has half an edit");
        has_news
    }

    pub(super) fn has_removed_data(&self) -> bool {
        self.pieces.values().any(|piece| self.stored.outdates(piece))
    }
}

/// A page's awaited request to the server.
enum Trip {
    There(Request),
    Back(Option<Response>),
}

/// The bytes of the pieces that a page has exchanged with the server.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Traffic {
    pub(super) up: usize,
    pub(super) down: usize,
    /// The part of `up` that has added nothing to the stored state.
    pub(super) rewritten: usize,
    /// The whole bodies of the requests and of the responses.
    pub(super) bodies: [usize; 2],
}

pub(super) struct Member {
    pub(super) tab: Tab,
    /// An offline page reaches neither the server nor the other pages.
    is_offline: bool,
    trip: Option<(Instant, Trip)>,
    /// The changes that are on their way to this page.
    inbox: VecDeque<(Instant, Tree)>,
    pub(super) traffic: Traffic,
}

impl Member {
    pub(super) fn tree(&mut self) -> Tree {
        frame::decode(&self.tab.session.parts_mut().0.value.encoded()).unwrap()
    }
}

pub(super) struct Crowd {
    pub(super) random: Random,
    pub(super) now: Instant,
    pub(super) server: MemoryStore,
    pub(super) audit: Audit,
    pub(super) members: Vec<Member>,
    /// The state of a host that forwards all changes.
    host: Tree,
    page_count: u8,
}

impl Crowd {
    pub(super) fn new(seed: u64) -> Self {
        Self {
            random: Random::new(seed),
            now: Instant::default(),
            server: MemoryStore::default(),
            audit: Audit::default(),
            members: Vec::new(),
            host: Tree::default(),
            // The number of a page decides its random waits.
            page_count: u8::try_from(seed * 7 % 150).unwrap(),
        }
    }

    /// Opens a page on this device. It is the last member.
    pub(super) fn join(&mut self, device: MemoryStore) {
        self.page_count += 1;
        let tab = Tab::unloaded(0, self.page_count, device, self.now);
        let traffic = Traffic::default();
        self.members.push(Member {
            tab,
            is_offline: true,
            trip: None,
            inbox: VecDeque::new(),
            traffic,
        });
        self.send_requests(self.members.len() - 1);
        self.set_offline(self.members.len() - 1, false);
    }

    pub(super) fn set_offline(&mut self, index: usize, is_offline: bool) {
        let member = &mut self.members[index];
        member.is_offline = is_offline;
        member.inbox.clear();
        if !is_offline {
            member.tab.session.look_at(self.now, Store::Server);
            member.inbox.push_back((self.now + STEP, self.host.clone()));
            let tree = member.tree();
            self.forward(&tree);
        }
    }

    /// The page dies without a word. A request that is under way may still arrive. Returns its device.
    pub(super) fn kill(&mut self, index: usize) -> MemoryStore {
        let member = self.members.remove(index);
        if let Some((_, Trip::There(request))) = member.trip
            && !member.is_offline
            && self.random.below(2) == 0
        {
            self.answer(request, &mut Traffic::default());
        }
        member.tab.device
    }

    /// Hides the page, and returns the length of its last request to the server.
    pub(super) fn hide(&mut self, index: usize) -> usize {
        let before = self.members[index].traffic.bodies[0];
        self.members[index].tab.session.store_at_once(self.now);
        self.send_requests(index);
        self.members[index].traffic.bodies[0] - before
    }

    /// The server's next response to this page is lost, if it is under way.
    pub(super) fn lose_response(&mut self, index: usize) {
        if let Some((_, Trip::Back(response))) = &mut self.members[index].trip {
            *response = None;
        }
    }

    pub(super) fn edit(&mut self, index: usize, mut edit: impl FnMut(&mut Words, &mut Random)) {
        let Member { tab, is_offline, .. } = &mut self.members[index];
        let mut draft = tab.session.lend();
        let delta = draft.edit(UndoStep::New, &mut |words| {
            edit(words, &mut self.random);
            Ok(())
        });
        tab.session.take_back(self.now, draft, delta.clone()).unwrap();

        let Some(delta) = delta.unwrap() else { return };
        if !*is_offline {
            self.forward(&delta);
        }
        self.audit.other_edits.push(delta);
        self.send_requests(index);
    }

    pub(super) fn pass(&mut self, span: Duration) {
        let end = self.now + span;
        while self.now < end {
            self.now = self.now + STEP;
            for index in 0..self.members.len() {
                self.step(index);
            }
        }
    }

    /// The state that a page finds which opens the room alone, from the server.
    pub(super) fn visit(&self) -> Tab {
        let mut visitor = Tab::new(u8::MAX, &mut self.server.clone());
        assert_eq!(visitor.errors(), []);
        visitor
    }

    fn forward(&mut self, delta: &Tree) {
        let Some(news) = self.host.absorb(delta) else { return };
        for member in self.members.iter_mut().filter(|member| !member.is_offline) {
            member.inbox.push_back((self.now + self.random.delay(3), news.clone()));
        }
    }

    fn step(&mut self, index: usize) {
        let now = self.now;
        let member = &mut self.members[index];
        member.tab.now = now;
        while let Some((_, delta)) = member.inbox.pop_front_if(|(at, _)| *at <= now) {
            let from = Source::Link(LinkId(0));
            member
                .tab
                .session
                .act(now, |shared, _| shared.merge_incoming(now, &delta, 0, from).unwrap());
        }
        if member.tab.session.next_wake().is_some_and(|at| at <= now) {
            member.tab.session.handle_input(now, Input::Tick);
        }

        match member.trip.take_if(|(at, _)| *at <= now) {
            Some((_, Trip::There(request))) => {
                let response = self.deliver(index, request);
                self.members[index].trip = Some((now + self.random.delay(4), Trip::Back(response)));
            }
            Some((_, Trip::Back(response))) => {
                member.tab.session.handle_response(now, Store::Server, response);
            }
            None => {}
        }
        self.send_requests(index);
    }

    fn send_requests(&mut self, index: usize) {
        self.members[index].tab.now = self.now;
        for StoreRequest { request, is_awaited, .. } in self.members[index].tab.answer_device() {
            if is_awaited {
                self.members[index].trip =
                    Some((self.now + self.random.delay(4), Trip::There(request)));
            } else {
                self.deliver(index, request);
            }
        }
    }

    fn deliver(&mut self, index: usize, request: Request) -> Option<Response> {
        let Member { is_offline, mut traffic, .. } = self.members[index];
        if is_offline {
            return None;
        }
        let response = self.answer(request, &mut traffic);
        self.members[index].traffic = traffic;
        response
    }

    fn answer(&mut self, request: Request, traffic: &mut Traffic) -> Option<Response> {
        let added = request.add.as_ref().map(|piece| piece.bytes.len());
        traffic.bodies[0] += request.encode(&[0; 32]).len();
        let response = self.server.answer(request)?;
        traffic.bodies[1] += response.encode().len();
        traffic.down += response.pieces.iter().map(|piece| piece.bytes.len()).sum::<usize>();

        if let Some(bytes) = added {
            traffic.up += bytes;
            if !self.audit.check(&self.server) {
                traffic.rewritten += bytes;
            }
        }
        Some(response)
    }
}
