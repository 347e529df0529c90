//! Random sequences of inputs have the same effects on the broker as on a naive model, and never
//! exceed the configured limits.

use core::time::Duration;

use crate::support::{Effect, Realm, notification, open, relayed, source, to};
use broker::{
    CloseReason, Config, ConnectParams, ConnectRefusal, DeliveryFailure, Input, SocketId,
    charged_bytes,
};
use proptest::collection::vec;
use proptest::prelude::*;
use seesaw_protocol::signalling::{Envelope, Kind};
use seesaw_protocol::time::Instant;

const IDS: [&str; 4] = ["alice", "bob", "carol", "dave"];

/// Small limits, so that short sequences reach them. The rate limit has tests of its own.
fn config() -> Config {
    Config {
        alive_timeout: Duration::from_secs(15),
        max_clients: 3,
        max_queued_per_sender: 3,
        max_queued_bytes_per_peer: 6 * charged_bytes(100),
        max_queued_bytes: 100 * charged_bytes(100),
        ..Config::default()
    }
}

#[derive(Clone, Debug)]
enum Step {
    Connect { id: usize, token: u8 },
    Close { nth: usize },
    Undelivered { nth: usize, src: usize, is_gone: bool },
    Receive { nth: usize, kind: Kind, dst: Option<usize> },
    Advance { ms: u64 },
}

fn step() -> impl Strategy<Value = Step> {
    let kind = prop::sample::select(vec![
        Kind::Offer,
        Kind::Candidate,
        Kind::Answer,
        Kind::Leave,
        Kind::Expire,
        Kind::Heartbeat,
        Kind::Open,
        Kind::Unknown,
    ]);
    prop_oneof![
        3 => (0..IDS.len(), 0..2_u8).prop_map(|(id, token)| Step::Connect { id, token }),
        1 => any::<usize>().prop_map(|nth| Step::Close { nth }),
        1 => (any::<usize>(), 0..IDS.len(), any::<bool>())
            .prop_map(|(nth, src, is_gone)| Step::Undelivered { nth, src, is_gone }),
        6 => (any::<usize>(), kind, prop::option::weighted(0.9, 0..IDS.len()))
            .prop_map(|(nth, kind, dst)| Step::Receive { nth, kind, dst }),
        2 => (1..7_000_u64).prop_map(|ms| Step::Advance { ms }),
    ]
}

/// The broker's rules, implemented with lists and linear searches.
#[derive(Default)]
struct Model {
    clients: Vec<Client>,
    queued: Vec<Queued>,
}

struct Client {
    socket: u64,
    id: &'static str,
    token: u8,
    last_seen: Instant,
}

struct Queued {
    src: &'static str,
    dst: &'static str,
    expires: Instant,
    message: Envelope<u32>,
}

impl Model {
    fn socket_of(&self, id: &str) -> Option<u64> {
        self.clients.iter().find(|client| client.id == id).map(|client| client.socket)
    }

    fn unregister(&mut self, socket: u64) -> bool {
        let before = self.clients.len();
        self.clients.retain(|client| client.socket != socket);
        self.clients.len() < before
    }

    fn connect(&mut self, now: Instant, socket: u64, id: &'static str, token: u8) -> Vec<Effect> {
        let mut effects = Vec::new();
        match self.clients.iter().find(|client| client.id == id) {
            Some(client) if client.token != token => {
                return vec![Effect::Refused(socket, ConnectRefusal::IdTaken)];
            }
            Some(client) => {
                let old = client.socket;
                self.unregister(old);
                effects.push(Effect::Closed(old, CloseReason::Replaced));
            }
            None if self.clients.len() == config().max_clients => {
                return vec![Effect::Refused(socket, ConnectRefusal::Full)];
            }
            None => {}
        }
        self.clients.push(Client { socket, id, token, last_seen: now });
        effects.push(Effect::Sent(socket, open()));
        let mine = self.queued.iter().filter(|queued| queued.dst == id);
        effects.extend(mine.map(|queued| Effect::Sent(socket, queued.message.clone())));
        self.queued.retain(|queued| queued.dst != id);
        effects
    }

    fn undelivered(&mut self, socket: u64, src: &str, dst: &str, is_gone: bool) -> Vec<Effect> {
        let mut effects = Vec::new();
        if is_gone && self.unregister(socket) {
            effects.push(Effect::Closed(socket, CloseReason::Gone));
        }
        if let Some(sender) = self.socket_of(src) {
            let kind = if is_gone { Kind::Leave } else { Kind::Expire };
            effects.push(Effect::Sent(sender, notification(kind, dst, src)));
        }
        effects
    }

    fn receive(
        &mut self,
        now: Instant,
        socket: u64,
        kind: Kind,
        dst: Option<&'static str>,
        number: u32,
    ) -> Vec<Effect> {
        let Some(client) = self.clients.iter_mut().find(|client| client.socket == socket) else {
            return Vec::new();
        };
        client.last_seen = now;
        let src = client.id;
        match (kind, dst) {
            (Kind::Leave, None) => {
                self.unregister(socket);
                vec![Effect::Closed(socket, CloseReason::Left)]
            }
            (Kind::Heartbeat | Kind::Open | Kind::Unknown, _) | (_, None) => Vec::new(),
            (kind, Some(dst)) => {
                let message = relayed(kind, src, dst, number);
                match self.socket_of(dst) {
                    Some(socket) => vec![Effect::Sent(socket, message)],
                    None if matches!(kind, Kind::Leave | Kind::Expire) => Vec::new(),
                    None => self.queue(now, src, dst, message),
                }
            }
        }
    }

    fn queue(
        &mut self,
        now: Instant,
        src: &'static str,
        dst: &'static str,
        message: Envelope<u32>,
    ) -> Vec<Effect> {
        let of_route =
            || self.queued.iter().filter(|queued| queued.src == src && queued.dst == dst);
        let count = |is_counted: &dyn Fn(&&Queued) -> bool| {
            self.queued.iter().filter(is_counted).count() * charged_bytes(100)
        };
        // Each sender has a source of its own.
        let of_peer = count(&|q| q.dst == dst);
        let of_sender = count(&|q| q.src == src);
        let of_sender_to_peer = count(&|q| q.dst == dst && q.src == src);
        let has_space = |held: usize, total: usize, capacity: usize, divisor: usize| {
            let added = charged_bytes(100);
            let free = capacity - total;
            added <= free && (held == 0 || (held + added) * divisor <= free)
        };
        let total = count(&|_| true);
        let limits = config();
        let admitted = of_route().count() < 3
            && has_space(of_sender_to_peer, of_peer, limits.max_queued_bytes_per_peer, 2)
            && has_space(of_sender, total, limits.max_queued_bytes, 8)
            && has_space(of_sender, total, limits.max_queued_bytes, 32);
        if !admitted {
            let socket = self.socket_of(src).expect("the sender is registered");
            return vec![Effect::Sent(socket, notification(Kind::Expire, dst, src))];
        }
        let first = of_route().next().map(|queued| queued.expires);
        let expires = first.unwrap_or(now + config().expire_timeout);
        self.queued.push(Queued { src, dst, expires, message });
        Vec::new()
    }

    /// The effects of all timeouts up to and including `end`, in the order in which they are due.
    fn advance(&mut self, end: Instant) -> Vec<Effect> {
        let mut effects = Vec::new();
        loop {
            let expiry = self
                .queued
                .iter()
                .map(|queued| (queued.expires, 0, queued.src, queued.dst, 0))
                .min();
            let timeout = self
                .clients
                .iter()
                .map(|c| (c.last_seen + config().alive_timeout, 1, "", "", c.socket))
                .min();
            let next = expiry.into_iter().chain(timeout).min().filter(|next| next.0 <= end);
            match next {
                Some((_, 0, src, dst, _)) => {
                    self.queued.retain(|queued| (queued.src, queued.dst) != (src, dst));
                    let expire = notification(Kind::Expire, dst, src);
                    effects.extend(self.socket_of(src).map(|socket| Effect::Sent(socket, expire)));
                }
                Some((_, _, _, _, socket)) => {
                    self.unregister(socket);
                    effects.push(Effect::Closed(socket, CloseReason::TimedOut));
                }
                None => return effects,
            }
        }
    }
}

proptest! {
    // A case takes 0.1 ms, and rare interleavings need many cases.
    #![proptest_config(ProptestConfig::with_cases(4_096))]

    #[test]
    fn random_inputs_have_the_same_effects_as_in_the_model(steps in vec(step(), 1..120)) {
        let mut realm = Realm::new(config());
        let mut model = Model::default();
        let mut sockets: u64 = 0;
        for (number, step) in (0_u32..).zip(steps) {
            let now = realm.now;
            // Picks unknown and closed sockets too.
            let pick = |nth: usize| nth as u64 % (sockets + 1);
            let (real, modelled) = match step {
                Step::Connect { id, token } => {
                    sockets += 1;
                    let params = ConnectParams::new(IDS[id], &token.to_string());
                    let source = source(u8::try_from(id).expect("there are four ids"));
                    let real = realm.connect_from(source, sockets, params);
                    (real, model.connect(now, sockets, IDS[id], token))
                }
                Step::Close { nth } => {
                    model.unregister(pick(nth));
                    (realm.close(pick(nth)), Vec::new())
                }
                Step::Undelivered { nth, src, is_gone } => {
                    let socket = pick(nth);
                    let message = relayed(Kind::Offer, IDS[src], "bob", 0);
                    let failure =
                        if is_gone { DeliveryFailure::Gone } else { DeliveryFailure::Full };
                    let input = Input::Undelivered { socket: SocketId(socket), message, failure };
                    (realm.input(input), model.undelivered(socket, IDS[src], "bob", is_gone))
                }
                Step::Receive { nth, kind, dst } => {
                    let socket = pick(nth);
                    let dst = dst.map(|dst| IDS[dst]);
                    let message = match dst {
                        Some(dst) => to(kind, dst, number),
                        None => Envelope::bare(kind),
                    };
                    let modelled = model.receive(now, socket, kind, dst, number);
                    (realm.receive(socket, message), modelled)
                }
                Step::Advance { ms } => {
                    let span = Duration::from_millis(ms);
                    (realm.advance(span), model.advance(now + span))
                }
            };
            prop_assert_eq!(real, modelled);

            let mut ids: Vec<_> = model.clients.iter().map(|client| client.id).collect();
            ids.sort_unstable();
            prop_assert_eq!(realm.ids(), ids);
            prop_assert_eq!(realm.broker.queued_bytes(), model.queued.len() * charged_bytes(100));
            prop_assert!(realm.broker.peer_ids().count() <= config().max_clients);
            prop_assert!(realm.broker.queued_bytes() <= config().max_queued_bytes);
        }
    }
}
