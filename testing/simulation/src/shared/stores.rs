//! The stores of a kept room: one on each device, and one on a server that crashes, fills up and loses its data.

use core::time::Duration;
use std::collections::BTreeMap;

use practice::random::Rng;
use seesaw_proof::ideal;
use seesaw_proof::key::Secret;
use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::kept::{Piece, PieceId, Refusal, Request, Response};
use seesaw_protocol::time::Instant;
use seesaw_room::shared::{Keep, Setup, Store, StoreRequest};
use seesaw_room::{Config, Opening};

use super::ledger::{Modelled, Session};
use crate::environment::Environment;
use crate::event::{Event, Leg, Trip};
use crate::ids::TabId;
use crate::time::Moment;

const KEY: Secret = Secret([7; 32]);

/// The longest text in a kept room.
pub(super) const MAX_KEPT_BLOB_BYTES: usize = 20_000;

/// A small piece with its overhead, and a text that does not fit into it.
const MAX_REWRITE_BYTES: usize = 16_100 + MAX_KEPT_BLOB_BYTES;

/// The pieces of one store.
#[derive(Debug, Default)]
struct Pieces(BTreeMap<PieceId, Vec<u8>>);

impl Pieces {
    fn answer(&mut self, Request { known, add, delete }: Request) -> Response {
        let added = add.as_ref().map(|piece| piece.id);
        if let Some(Piece { id, bytes }) = add {
            self.0.insert(id, bytes);
            self.0.retain(|id, _| !delete.contains(id));
        }
        self.read(known, added)
    }

    fn read(&self, known: Vec<PieceId>, added: Option<PieceId>) -> Response {
        let new = self.0.iter().filter(|(id, _)| !known.contains(id) && Some(**id) != added);
        let pieces = new.map(|(&id, bytes)| Piece { id, bytes: bytes.clone() }).collect();
        let gone = known.into_iter().filter(|id| !self.0.contains_key(id)).collect();
        Response { pieces, gone, refusal: None }
    }
}

#[derive(Debug)]
pub(super) struct Stores {
    devices: BTreeMap<TabId, Pieces>,
    server: Pieces,
    /// The share of requests that meet a fault, in percent, and until when.
    faults: (u64, Moment),
    pub(super) losses: u32,
    has_been_full: bool,
}

impl Stores {
    pub(super) fn new(rng: &mut Rng, faults_until: Moment) -> Self {
        let faults = (rng.pick(&[0, 2, 10]), faults_until);
        Self {
            devices: BTreeMap::new(),
            server: Pieces::default(),
            faults,
            losses: 0,
            has_been_full: false,
        }
    }

    pub(super) fn setup() -> Setup {
        Setup { keep: Keep::Everywhere(KEY), ..Setup::default() }
    }

    /// Sends a request on its way. Those to the server take long enough for pages to compact at once.
    pub(super) fn send(env: &mut Environment, (tab, life): (TabId, u16), request: StoreRequest) {
        let StoreRequest { store, request, is_awaited } = request;
        Self::travel(env, Trip { tab, life, store, leg: Leg::There { request, is_awaited } });
    }

    pub(super) fn travel(env: &mut Environment, trip: Trip) {
        let span = match trip.store {
            Store::Device => Duration::from_millis(2),
            Store::Server => env.rng.millis(5, 400),
        };
        env.queue.after(span, Event::StoreRequest { trip: Box::new(trip) });
    }

    /// Whether a request replaces pieces with a large one, for which only a store without space is a reason.
    pub(super) fn is_large_rewrite(&self, request: &Request) -> bool {
        let is_large = request.add.as_ref().is_some_and(|it| it.bytes.len() > MAX_REWRITE_BYTES);
        is_large && !request.delete.is_empty() && !self.has_been_full
    }

    /// Lets a store carry out a request, possibly with an injected fault. `None` means that no response is sent.
    pub(super) fn answer(
        &mut self,
        env: &mut Environment,
        (tab, store): (TabId, Store),
        request: Request,
    ) -> Option<Response> {
        let (fault_percent, faults_until) = self.faults;
        let is_faulty = env.now() < faults_until && env.rng.percent(fault_percent);
        let pieces = match store {
            Store::Device if is_faulty => return None,
            Store::Device => self.devices.entry(tab).or_default(),
            Store::Server => &mut self.server,
        };
        if !is_faulty {
            return Some(pieces.answer(request));
        }

        match env.rng.below(20) {
            // The server loses all its data.
            0 => {
                *pieces = Pieces::default();
                self.losses += 1;
            }
            // The disk is full.
            1..8 => {
                self.has_been_full = true;
                return Some(Response {
                    refusal: Some(Refusal::StoreFull),
                    ..pieces.read(request.known, None)
                });
            }
            // The server crashes: before the request, between adding and deleting, or before its response has left.
            8..12 => {}
            12..16 => _ = pieces.answer(Request { delete: Vec::new(), ..request }),
            _ => _ = pieces.answer(request),
        }
        None
    }

    /// The page of a friend who comes while nobody is online, once the server has answered it.
    pub(super) fn visit<T: Modelled>(&self, invitation: Invitation) -> Session<T> {
        let config = Config {
            invitation,
            key: ideal::key(0),
            incarnation: 0,
            token: String::new(),
            profile: seesaw_room::profile("Friend", 0).expect("letters are a name"),
            opening: Opening::Join,
            saved: None,
            saved_age: Duration::ZERO,
            seed: 0,
            secret: Secret([0; 32]),
        };
        let now = Instant::default();
        let mut session = Session::<T>::open(config, "simulation", &Self::setup(), now);
        session.handle_response(now, Store::Server, Some(self.server.read(Vec::new(), None)));
        session
    }
}
