//! Several pages edit one store at random, and each may die between any two requests.

use alloc::format;

use delta_crdt::Lattice;
use delta_crdt::document::{Document, Tree};
use seesaw_proof::key::Secret;
use seesaw_protocol::kept::{Request, Response};

use super::crowd::{Random, decode};
use super::keeping::{MemoryStore, Words};
use super::*;
use crate::shared::limits::{PURGE_DELAY, SLACK_BYTES};

const SEEDS: u64 = 40;

/// Rows come and go in groups of this many, so that half an edit would show.
const GROUP: usize = 3;

/// A page's awaited request.
enum Trip {
    There(Request),
    Back(Option<Response>),
}

struct Visitor {
    session: Session<Shared<Tree, (), Edited<Words>>>,
    trip: Option<Trip>,
}

struct World {
    random: Random,
    now: Instant,
    /// A device's store, because its pieces are not encrypted.
    store: MemoryStore,
    page_count: u8,
    /// The join of all edits.
    edited: Tree,
    /// The join of all pieces that the store has ever had.
    added: Tree,
}

impl World {
    fn open(&mut self) -> Visitor {
        self.page_count += 1;
        let secret = Secret([self.page_count; 32]);
        let config = Config { secret, ..config(self.page_count.into(), Opening::Join) };
        let setup = Setup { keep: Keep::Device, ..Setup::default() };
        Visitor { session: Session::open(config, "test", &setup, self.now), trip: None }
    }

    fn edit(&mut self, page: &mut Visitor) {
        let random = &mut self.random;
        let edited = page.session.edit(self.now, &mut |words| {
            let ids = Vec::from_iter(words.ids());
            let text = |random: &mut Random| format!("{:<900}", random.below(1 << 30));
            if ids.is_empty() || random.below(8) == 0 {
                let groups = [1, 1, 20][random.below(3)];
                words.extend((0..groups * GROUP).map(|_| text(random).into()));
            } else if random.below(4) == 0 {
                let start = GROUP * random.below(ids.len() / GROUP);
                for &id in ids[start..].iter().take(GROUP * (1 + random.below(8))) {
                    words.remove(id);
                }
            } else {
                words[ids[random.below(ids.len())]].set(text(random));
            }
            Ok(())
        });
        edited.unwrap();
        let (shared, _) = page.session.parts_mut();
        self.edited.merge(&frame::decode(&shared.value.encoded()).unwrap());
    }

    /// Takes the page's request one leg further. Returns whether there was one.
    fn step(&mut self, page: &mut Visitor) -> bool {
        page.session.handle_input(self.now, Input::Tick);
        while page.session.poll_output().is_some() {}
        match page.trip.take() {
            Some(Trip::There(request)) => page.trip = Some(Trip::Back(self.answer(request))),
            Some(Trip::Back(response)) => {
                page.session.handle_response(self.now, Store::Device, response);
            }
            None => match page.session.poll_request() {
                Some(it) if it.is_awaited => page.trip = Some(Trip::There(it.request)),
                Some(it) => _ = self.answer(it.request),
                None => return false,
            },
        }
        true
    }

    fn answer(&mut self, request: Request) -> Option<Response> {
        let added = request.add.as_ref().map(|piece| decode(&piece.bytes));
        let response = self.store.answer(request);
        if let Some(added) = added {
            self.added.merge(&added);
            self.check();
        }
        response
    }

    fn check(&mut self) {
        let mut stored = Document::<Words>::default();
        let mut subset = Tree::default();
        for piece in self.store.pieces.values().map(|bytes| decode(bytes)) {
            stored.merge(&piece, usize::MAX).unwrap();
            if self.random.below(2) == 0 {
                subset.merge(&piece);
            }
        }

        assert!(*stored.tree() == self.added, "a piece went before its replacements came");
        assert!(!self.edited.merge(&subset), "some pieces remove a live value");
        assert!(stored.state().iter().all(|(_, word)| !word.get().is_empty()), "a value is lost");
        assert_eq!(stored.state().len() % GROUP, 0, "the store has half an edit");
    }
}

fn run(seed: u64) {
    let mut world = World {
        random: Random::new(seed),
        now: Instant::default(),
        store: MemoryStore::default(),
        page_count: 0,
        edited: Tree::default(),
        added: Tree::default(),
    };
    let mut pages = Vec::from_iter((0..=seed % 3).map(|_| world.open()));

    for _ in 0..600 {
        let index = world.random.below(pages.len());
        let page = &mut pages[index];
        match world.random.below(100) {
            0 => *page = world.open(),
            1 => page.session.store_at_once(world.now),
            // The response is lost.
            2 if matches!(page.trip, Some(Trip::Back(_))) => page.trip = Some(Trip::Back(None)),
            3..9 if !page.session.is_loading() => world.edit(page),
            9..20 => world.now = world.now + SECOND,
            _ => _ = world.step(page),
        }
    }

    let mut last = world.open();
    for _ in 0..3 {
        while world.step(&mut last) {}
        world.now = world.now + PURGE_DELAY;
    }
    let has_removed_data = |bytes: &Vec<u8>| world.added.outdates(&decode(bytes));
    assert!(!world.store.pieces.values().any(has_removed_data), "seed {seed}");
    assert!(world.store.bytes() <= 3 * world.added.size() + SLACK_BYTES, "seed {seed}");
}

#[test]
fn a_store_loses_nothing_and_is_purged_in_the_end_whenever_its_pages_die() {
    for seed in 1..=SEEDS {
        run(seed);
    }
}
