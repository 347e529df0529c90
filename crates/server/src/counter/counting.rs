//! Applies requests to the counter, within the rate limits of their source.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use broker::{Source, charged_bytes};
use tokio::time::sleep;
use world_counter::limits::{MIN_AGE, SLOTS};
use world_counter::{Answer, Correction, CounterName, Direction, Input, Refusal, RequestId};

use super::access::CounterAccess;
use super::change::Change;
use super::handle::WorldCounter;
use super::problem::Problem;
use super::value::value_json;
use crate::net::hourly_quota::HourlyQuota;
use crate::net::permits::{Permit, Permits};
use crate::net::tally::Refusal as Limit;
use crate::signalling::realm::Realm;

/// The cost of one counted press for its source's rate limit, in bytes. With the default `--address-rate`, one address
/// can report a thousand players who each press 25 times a second.
const PRESS_BYTES: u64 = 40;

/// The largest amount that one request may add. A source's rate limit allows a burst of four times as much.
pub(super) const LARGEST_AMOUNT: u64 = 100_000;

/// The additional charge for an idempotency key, in presses. A counter remembers at most
/// [`KEYS`](world_counter::limits::KEYS) keys, and may take twice [`MIN_AGE`] to evict one. With the default
/// `--address-rate`, one address can occupy half of them.
const KEY_PRESSES: u64 = 600;

/// How many hand-offs one address may begin within [`MIN_AGE`]. A counter keeps the slot of an abandoned hand-off for
/// up to twice that time, so one address can occupy half of all slots.
const SLOTS_OF_ADDRESS: usize = SLOTS / 4;

/// How many hand-offs are tracked by address, which takes about 15 MB. Further hand-offs are not limited: they come
/// from so many addresses that a per-address limit would not help.
const REMEMBERED_SLOTS: usize = 8 * SLOTS;

/// Limits on followed counters, not counting the first of each connection: in total, and per address. Each followed
/// counter takes up to a kilobyte.
const FURTHER_NAMES: usize = 250_000;
const FURTHER_NAMES_OF_ADDRESS: usize = 10_000;

/// The counter together with its access rules and rate limits. Clones share the state.
#[derive(Clone, Debug)]
pub(crate) struct Counting {
    pub(super) counter: WorldCounter,
    pub(super) access: Arc<CounterAccess>,
    realm: Arc<Realm>,
    /// One permit per subscriber. The port's per-address limit does not cover clients behind a proxy.
    subscribers: Arc<Permits>,
    further_names: Arc<Permits>,
    new_names: Arc<Mutex<HourlyQuota>>,
    /// One permit per hand-off that began within the last [`MIN_AGE`].
    slots: Arc<Permits>,
}

impl Counting {
    /// One address may have `connections` subscriptions at once, and create `new_counters` counters in an hour.
    pub(crate) fn new(
        counter: WorldCounter,
        realm: Arc<Realm>,
        access: CounterAccess,
        connections: usize,
        new_counters: usize,
    ) -> Self {
        // The number of connections bounds the total.
        let subscribers = Permits::new(usize::MAX, connections);
        let slots = Permits::new(REMEMBERED_SLOTS, SLOTS_OF_ADDRESS);
        let further_names = Permits::new(FURTHER_NAMES, FURTHER_NAMES_OF_ADDRESS);
        let new_names = Arc::new(Mutex::new(HourlyQuota::new(new_counters)));
        Self {
            counter,
            access: Arc::new(access),
            realm,
            subscribers,
            further_names,
            new_names,
            slots,
        }
    }

    /// Parses a counter's name, and checks that the configuration allows it.
    pub(crate) fn name(&self, text: &str) -> Result<CounterName, Problem> {
        let name = CounterName::from_text(text).map_err(|_| Problem::unknown(text))?;
        let is_allowed = self.is_configured(&name) || self.counter.node().allows(&name);
        if is_allowed { Ok(name) } else { Err(Problem::unknown(text)) }
    }

    /// Whether the counter exists from the start. Asking the node would contend with the worker for the node's lock.
    fn is_configured(&self, name: &CounterName) -> bool {
        self.counter.names().contains(name)
    }

    /// If `name` is a new counter, charges its creation to the hourly limit of `source`.
    pub(super) fn admit_name(&self, source: Source, name: &CounterName) -> Result<(), Problem> {
        if self.is_configured(name)
            || !self.counter.node().is_new(name).map_err(Problem::Refused)?
        {
            return Ok(());
        }
        let taken = self.new_names.lock().unwrap_or_else(PoisonError::into_inner).take(source);
        taken.map_err(|(wait, max)| {
            self.realm.count_refused(Limit::RequestsOfAddress);
            Problem::NewNames { wait, max }
        })
    }

    /// Charges `presses` to the rate limit of `source`. Fails if they would exceed that limit.
    pub(super) fn charge(&self, source: Source, presses: u64) -> Result<(), Problem> {
        let bytes = presses.saturating_mul(PRESS_BYTES);
        let bytes = usize::try_from(bytes).unwrap_or(usize::MAX);
        self.realm.sell_work(source, bytes).map_err(Problem::TooMany)
    }

    /// Charges a source for frames of a WebSocket. Returns how long it has to wait before it may send more.
    pub(super) fn charge_frames(&self, source: Source, frames: usize) -> Duration {
        self.realm.charge(source, charged_bytes(0) * frames).err().unwrap_or_default()
    }

    /// Acquires the permits to follow `names` counters on one connection. Hold them until the client leaves.
    pub(super) fn admit_subscriber(
        &self,
        source: Source,
        names: usize,
    ) -> Result<Vec<Permit>, Problem> {
        let further = (1..names).map(|_| &self.further_names);
        let permits =
            [&self.subscribers].into_iter().chain(further).map(|it| it.acquire(Some(source)));
        permits.collect::<Result<_, _>>().map_err(|refusal| {
            self.realm.count_refused(refusal);
            Problem::Subscribers
        })
    }

    /// Lets a client begin a hand-off, which takes a slot of the counter for some time.
    pub(super) fn reserve_slot(&self, source: Source) -> Result<(), Problem> {
        match self.slots.acquire(Some(source)) {
            Ok(permit) => {
                tokio::spawn(async move {
                    sleep(MIN_AGE).await;
                    drop(permit);
                });
                Ok(())
            }
            Err(Limit::ConnectionsOfAddress) => {
                self.realm.count_refused(Limit::RequestsOfAddress);
                Err(Problem::TooMany(MIN_AGE))
            }
            Err(_) => Ok(()),
        }
    }

    pub(super) async fn ask(
        &self,
        input: impl FnOnce(RequestId) -> Input,
    ) -> Result<Answer, Problem> {
        let reply = self.counter.request(input).await.ok_or(Problem::Stopping)?;
        reply.map_err(Problem::Refused)
    }

    /// Sets and retires counters. Returns when all of that is durable.
    pub(super) async fn correct(
        &self,
        corrections: BTreeMap<CounterName, Correction>,
    ) -> Result<(), Problem> {
        let reply = self.counter.correct(corrections).await.ok_or(Problem::Stopping)?;
        reply.map(drop).map_err(Problem::Refused)
    }

    /// Adds to a counter, or takes away from it. Returns the new value as JSON when it is durable. The caller
    /// has checked that the client may make this change.
    pub(super) async fn add(
        &self,
        source: Source,
        counter: CounterName,
        Change { amount, key }: Change,
        direction: Direction,
    ) -> Result<String, Problem> {
        // Check this before charging: for a huge amount, the source would be told to wait for years.
        if amount > LARGEST_AMOUNT {
            return Err(Problem::Refused(Refusal::TooMuch { max: LARGEST_AMOUNT }));
        }
        let for_key = if key.is_some() { KEY_PRESSES } else { 0 };
        self.charge(source, amount + for_key)?;
        self.admit_name(source, &counter)?;
        let name = counter.clone();
        let add = |request| Input::Add { request, counter, amount, direction, key };
        match self.ask(add).await? {
            Answer::Counted(value) => Ok(value_json(&name, value)),
            Answer::HandOff(_) => unreachable!("the node answers what it was asked"),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::net::IpAddr;

    use tokio::sync::mpsc;

    use super::*;

    /// A counter that answers nothing.
    fn counting() -> Counting {
        let realm = Realm::new(broker::Config::default(), 1_000, Arc::default());
        let config = world_counter::Config::new(Vec::new());
        let now = seesaw_protocol::time::Instant::default();
        let node = world_counter::Node::new(config, world_counter::Incarnation(1), [], now)
            .expect("no rows");
        let counter = WorldCounter::new(mpsc::channel(1).0, node, Vec::new());
        Counting::new(counter, Arc::new(realm), CounterAccess::default(), 10, 10)
    }

    #[tokio::test(start_paused = true)]
    async fn one_address_can_not_take_the_slots_of_all_clients() {
        let counting = counting();
        let reserve = |last| counting.reserve_slot(IpAddr::from([192, 0, 2, last]).into());
        for _ in 0..SLOTS_OF_ADDRESS {
            reserve(1).expect("it has taken less than its share");
        }
        assert!(matches!(reserve(1), Err(Problem::TooMany(MIN_AGE))));
        reserve(2).expect("another address has taken none");
        sleep(2 * MIN_AGE).await;
        reserve(1).expect("the counter may give up its first slots");
    }
}
