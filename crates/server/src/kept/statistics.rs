//! What an operator sees of the kept rooms: the metrics, the readiness, and warnings about limits.

use std::sync::atomic::AtomicU64;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use prometheus_client::metrics::counter::Counter;
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::{ConstGauge, Gauge};
use prometheus_client::registry::Registry;
use seesaw_protocol::kept::Refusal;
use tracing::{info, warn};

use crate::http::health::Readiness;

/// The minimum time between two warnings with the same reason. Strangers can cause refusals at any rate.
const WARNING_INTERVAL: Duration = Duration::from_mins(10);

/// Each refusal with its label and its warning.
const REFUSALS: [(Refusal, &str, &str); 5] = [
    (
        Refusal::RoomFull,
        "room_full",
        "a kept room has reached `--max-room-size`, or has too many pieces",
    ),
    (
        Refusal::TooManyRooms,
        "too_many_rooms",
        "an address has reached `--address-rooms` or `--address-growth`",
    ),
    (
        Refusal::StoreFull,
        "store_full",
        "kept rooms can't grow: the store has reached `--max-kept-size`, or its disk is full",
    ),
    (Refusal::Busy, "busy", "requests for kept rooms are refused, because too many are under way"),
    (Refusal::Failed, "failed", "requests for kept rooms fail, because the store can't be used"),
];

/// The numbers of one server.
#[derive(Debug)]
pub(crate) struct Statistics {
    readiness: Readiness,
    is_ready: Gauge,
    limit_bytes: u64,
    /// The size of the store's content, as it counts towards the limit.
    pub(super) bytes: Gauge<u64, AtomicU64>,
    /// `None` with JetStream, which does not count rooms.
    pub(super) rooms: Option<Gauge<u64, AtomicU64>>,
    expired: Counter,
    requests: Counter,
    refused: Family<[(&'static str, &'static str); 1], Counter>,
    warnings: [Warning; REFUSALS.len()],
}

impl Statistics {
    pub(super) fn new(limit_bytes: u64, counts_rooms: bool, readiness: Readiness) -> Self {
        let refused = Family::<_, Counter>::default();
        for (_, label, _) in REFUSALS {
            drop(refused.get_or_create(&[("reason", label)]));
        }
        readiness.set_keeping(false);
        Self {
            readiness,
            is_ready: Gauge::default(),
            limit_bytes,
            bytes: Gauge::default(),
            rooms: counts_rooms.then(Gauge::default),
            expired: Counter::default(),
            requests: Counter::default(),
            refused,
            warnings: Default::default(),
        }
    }

    /// Whether the store can be used.
    pub(super) fn is_ready(&self) -> bool {
        self.is_ready.get() == 1
    }

    pub(super) fn set_ready(&self, is_ready: bool) {
        self.is_ready.set(is_ready.into());
        self.readiness.set_keeping(is_ready);
    }

    /// Sets whether the store's disk is full, or seems to be. The store can then still be read.
    pub(super) fn set_full(&self, is_full: bool) {
        self.readiness.set_full(is_full);
    }

    /// Counts an answered request, and warns of its refusal.
    pub(super) fn count(&self, refusal: Option<Refusal>) {
        self.requests.inc();
        let Some(at) = REFUSALS.iter().position(|(reason, ..)| Some(*reason) == refusal) else {
            return;
        };
        let (_, label, warning) = REFUSALS[at];
        let so_far = self.refused.get_or_create(&[("reason", label)]).inc() + 1;
        if self.warnings[at].is_due() {
            warn!(so_far, "{warning}");
        }
    }

    /// Counts and logs the deletion of rooms.
    pub(super) fn count_expired(&self, rooms: u64) {
        if rooms > 0 {
            let so_far = self.expired.inc_by(rooms) + rooms;
            info!(
                rooms,
                so_far,
                "rooms are deleted that nobody has opened for `--keep-days`, or for 180 days in a full store"
            );
        }
    }

    /// Adds the metrics.
    pub(crate) fn describe(&self, registry: &mut Registry) {
        let ready = self.is_ready.clone();
        let limit = ConstGauge::new(self.limit_bytes);
        registry.register("seesaw_kept_ready", "Whether the store of rooms can be used", ready);
        registry.register("seesaw_kept_bytes", "Bytes of all kept rooms", self.bytes.clone());
        registry.register("seesaw_kept_limit_bytes", "The most bytes of all kept rooms", limit);
        if let Some(rooms) = &self.rooms {
            registry.register("seesaw_kept_rooms", "Rooms in the store", rooms.clone());
        }
        let requests = self.requests.clone();
        registry.register("seesaw_kept_requests", "Answered requests for kept rooms", requests);
        registry.register(
            "seesaw_kept_expired",
            "Rooms deleted because nobody opened them",
            self.expired.clone(),
        );
        let refused = self.refused.clone();
        registry.register(
            "seesaw_kept_refused",
            "Refused requests for kept rooms, by reason",
            refused,
        );
    }
}

/// When a warning was last logged.
#[derive(Debug, Default)]
pub(super) struct Warning(Mutex<Option<Instant>>);

impl Warning {
    /// Whether to log the warning now. If so, it is not due again for [`WARNING_INTERVAL`].
    pub(super) fn is_due(&self) -> bool {
        let mut logged = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let is_due = logged.is_none_or(|time| time.elapsed() >= WARNING_INTERVAL);
        if is_due {
            *logged = Some(Instant::now());
        }
        is_due
    }
}
