//! The clients: those that send one increment, and pages that count by themselves and hand it over.

use practice::random::Rng;
use world_counter::{ClientId, ClientView, HandOffCounter, Incarnation, NodeView, Value, limits};

use super::ledger::{ClaimId, Ledger};

/// Sends one increment.
#[derive(Debug)]
pub(crate) struct Adder {
    pub(crate) id: u128,
    pub(crate) machine: usize,
    pub(crate) amount: u64,
    pub(crate) is_up: bool,
    /// With a key, it repeats the request until it is answered. Without one it can't, and never knows
    /// about a request that was not answered.
    pub(crate) has_key: bool,
    pub(crate) is_done: bool,
}

impl Adder {
    pub(crate) fn new(id: u128, machines: usize, rng: &mut Rng) -> Self {
        Self {
            id,
            machine: rng.index(machines),
            amount: rng.between(1, 50),
            is_up: rng.percent(50),
            has_key: rng.percent(60),
            is_done: false,
        }
    }

    pub(crate) const fn value(&self) -> Value {
        if self.is_up { Value { p: self.amount, n: 0 } } else { Value { p: 0, n: self.amount } }
    }

    pub(crate) const fn claim(&self, node: Incarnation) -> ClaimId {
        (self.id, node, 0)
    }
}

/// A page with an end of hand-offs, as `crates/world-counter/src/exchange.rs` describes it.
#[derive(Debug)]
pub(crate) struct Page {
    end: HandOffCounter,
    /// The state that the device has saved.
    saved: HandOffCounter,
    /// Rises when the page is loaded. It gets no answers to what it sent before.
    life: u32,
    /// Rises whenever the page sends. What it planned before is void.
    turn: u32,
}

impl Page {
    pub(crate) fn new(id: u128) -> Self {
        let end = new_end(id);
        Self { saved: end.clone(), end, life: 0, turn: 0 }
    }

    pub(crate) const fn life(&self) -> u32 {
        self.life
    }

    pub(crate) const fn turn(&self) -> u32 {
        self.turn
    }

    /// Somebody plays a match.
    pub(crate) fn press(&mut self, rng: &mut Rng) {
        let presses = (rng.below(200), rng.below(200));
        self.end.add(&presses).expect("simulated hands press little");
    }

    /// The page is closed without a warning and opened again.
    pub(crate) fn reload(&mut self) {
        self.life += 1;
        self.end = self.saved.clone();
    }

    /// The page finds a saved state that may not be the last: an old copy, or that of another tab. So
    /// it begins again.
    pub(crate) fn start_over(&mut self, id: u128) {
        self.life += 1;
        self.end = new_end(id);
        self.saved = self.end.clone();
    }

    /// Whether there is something to hand over, except to nodes that have lost their disks.
    pub(crate) fn needs_handoff(&self, lost: &[Incarnation]) -> bool {
        let is_lost = |node: &u128| lost.contains(&Incarnation(*node));
        *self.end.own() != (0, 0) || self.end.tokens().any(|(_, node, _)| !is_lost(node))
    }

    /// Saves the state, and returns what to send.
    pub(crate) fn send(&mut self, ledger: &mut Ledger) -> ClientView {
        self.turn += 1;
        self.saved = self.end.clone();
        let view = ClientView::of(&self.end);
        for token in &view.tokens {
            ledger.offer((view.client.0, token.node, token.slot.number), token.amount);
        }
        view
    }

    /// A node has answered. Returns how many hand-offs are complete now, and whether anything has
    /// changed: only then is there something to send at once.
    pub(crate) fn receive(&mut self, view: &NodeView, ledger: &mut Ledger) -> (u64, bool) {
        let client = ClientId(*self.end.id());
        let before = ClientView::of(&self.end).tokens;
        let merged = self.end.merge(&view.for_client(client));
        let is_changed = merged.expect("a node may answer a client");
        let after = ClientView::of(&self.end).tokens;
        let mut complete = 0;
        for token in before.iter().filter(|token| !after.contains(token)) {
            ledger.confirm((client.0, token.node, token.slot.number));
            complete += 1;
        }
        (complete, is_changed)
    }
}

fn new_end(id: u128) -> HandOffCounter {
    HandOffCounter::new(id, 1).with_limits(0, limits::TOKENS)
}
