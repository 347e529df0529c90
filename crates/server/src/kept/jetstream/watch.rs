//! Checks the stream every few seconds: creates and configures it, tracks its size, and advances its clock.

use std::sync::atomic::Ordering;
use std::time::Duration;

use async_nats::jetstream::stream::{DiscardPolicy, Info};
use tokio::time::{Instant, sleep, sleep_until};
use tracing::{error, info, warn};

use super::fault::Fault;
use super::history;
use super::setup::{self, Shape};
use super::stream::Served;
use super::{Moved, Node, RETRY_INTERVAL};
use crate::kept::statistics::Warning;
use crate::kept::time::TICK;

/// The time between two checks while the stream works.
const INTERVAL: Duration = Duration::from_secs(2);

/// The state that a node keeps between two checks.
pub(super) struct Watch<'a> {
    node: &'a Node,
    shape: Shape,
    moved: Option<Moved>,
    /// The value of `--keep-replicas`, until it is applied. It is applied only once, so that nodes with different
    /// values do not keep overwriting each other's setting.
    unapplied_replicas: Option<usize>,
    has_rival: bool,
    missing_history: Warning,
    /// The last value of the stream's clock, and when this node first saw that value.
    seen: Option<(Served, Instant)>,
}

impl<'a> Watch<'a> {
    pub(super) fn new(node: &'a Node, shape: Shape, moved: Option<Moved>) -> Self {
        Self {
            node,
            shape,
            moved,
            unapplied_replicas: shape.replicas,
            has_rival: false,
            missing_history: Warning::default(),
            seen: None,
        }
    }

    /// Checks the stream in an endless loop, and logs each new reason why it can't be used.
    pub(super) async fn run(mut self) {
        let mut logged = String::new();
        loop {
            let Err(fault) = self.look().await else {
                logged.clear();
                continue;
            };
            self.node.statistics.set_ready(false);
            // The client logs why it is not connected.
            if !matches!(fault, Fault::Disconnected) && logged != fault.to_string() {
                logged = fault.to_string();
                error!("rooms can't be kept: {fault}");
            }
            sleep(RETRY_INTERVAL).await;
        }
    }

    /// Checks the stream once. Then, until the next check is due, probes for a rival stream on the same subjects.
    async fn look(&mut self) -> Result<(), Fault> {
        let Node { stream, statistics, .. } = self.node;
        let asked_at = statistics.bytes.get();
        let info = setup::open_or_create(stream, self.shape).await?;
        // The reported size may not include what this node has added while the request was in flight.
        let estimate = statistics.bytes.get();
        let told = info.state.bytes;
        let added = estimate.saturating_sub(asked_at);
        statistics.bytes.set(estimate.clamp(told, told.saturating_add(added)));
        let Info { config, state, .. } = self.adjust(info).await?;
        self.check_history(state.last_sequence).await?;
        self.keep_time(Instant::now()).await?;
        if !statistics.is_ready() && !self.has_rival {
            let replicas = config.num_replicas;
            let max_bytes = config.max_bytes;
            info!(stream = stream.name, replicas, max_bytes, "rooms are kept in JetStream");
            if stream.capacity() < self.shape.bytes && max_bytes > 0 {
                warn!(
                    "rooms can fill seven eighths of the stream's `max_bytes`, which is less than `--max-kept-size`"
                );
            }
            // NATS may have come back with more space.
            statistics.set_full(false);
            statistics.set_ready(true);
        }
        let next = Instant::now() + INTERVAL;
        self.has_rival = setup::has_listeners(stream, 2, INTERVAL).await?;
        if self.has_rival {
            return Err(Fault::Rival);
        }
        sleep_until(next).await;
        Ok(())
    }

    /// Corrects the stream's replica count and discard policy, and fails if it can still lose rooms.
    async fn adjust(&mut self, info: Info) -> Result<Info, Fault> {
        let stream = &self.node.stream;
        let info = setup::set_replicas(stream, info, self.unapplied_replicas).await?;
        self.unapplied_replicas = None;
        setup::check_durability(stream, &info)?;
        if info.config.discard != DiscardPolicy::New {
            match setup::update(stream, "discard", "new".into()).await {
                Err(Fault::Refused(error)) => return Err(Fault::Discarding(error)),
                updated => updated?,
            }
        }
        Ok(info)
    }

    /// Fails if the rooms of this node's file have moved to another stream. Begins the history of a stream without one.
    async fn check_history(&self, last_sequence: u64) -> Result<(), Fault> {
        let stream = &self.node.stream;
        let seen = history::read(stream, last_sequence).await?;
        if let Some(Moved { file, outdated, history }) = &self.moved
            && !seen.has_seen(history)
        {
            return Err(Fault::OtherStream { file: file.clone(), outdated: outdated.clone() });
        }
        if !seen.is_empty() {
            return Ok(());
        }
        // A full stream refuses this message, and its rooms must still be readable.
        if let Err(error) = history::begin(stream).await
            && self.missing_history.is_due()
        {
            warn!(%error, "the stream has no history yet, so each backup keeps the earlier backup too");
        }
        Ok(())
    }

    /// Advances the stream's clock if it has not changed for a [`TICK`]. That condition keeps the clock from running
    /// faster when there are more nodes.
    pub(super) async fn keep_time(&mut self, now: Instant) -> Result<(), Fault> {
        let served = self.node.stream.served().await?;
        self.node.served_s.store(served.seconds, Ordering::Relaxed);
        match self.seen.filter(|(seen, _)| *seen == served) {
            None => self.seen = Some((served, now)),
            Some((_, since)) if now < since + TICK => {}
            Some(_) => {
                self.seen = None;
                if let Err(error) = self.node.stream.advance(served, TICK).await {
                    warn!(%error, "the stream's clock stands still, so rooms are kept for longer");
                }
            }
        }
        Ok(())
    }
}
