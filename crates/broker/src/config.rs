//! The broker's limits and timeouts, to be passed to [`Broker::new`](crate::Broker::new).

use core::time::Duration;

use seesaw_protocol::limits::QUEUED_SIGNALS;
use seesaw_protocol::signalling;

use crate::limits;
use crate::rate_limiter::Rate;

/// The broker's limits and timeouts. The defaults are the constants of [`limits`], which document
/// the reason for each value; tests and the simulation use smaller ones.
///
/// All limits in bytes count [charged bytes](charged_bytes).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Config {
    /// The key that clients must present.
    pub key: String,
    /// A client that sends nothing for this long is unregistered and its socket closed, unless it
    /// asked for a [shorter lease](crate::ConnectParams::lease).
    pub alive_timeout: Duration,
    /// The shortest lease that a client may ask for.
    pub min_lease: Duration,
    /// How long the queued messages of one sender to one absent peer are kept, counted from the
    /// first of them.
    pub expire_timeout: Duration,
    /// The maximum number of clients that are registered at once.
    pub max_clients: usize,
    /// The maximum number of clients that are registered at once from one [source](crate::Source).
    pub max_clients_per_source: usize,
    /// The maximum number of messages that are queued from one sender to one absent peer.
    pub max_queued_per_sender: usize,
    /// The maximum number of bytes that are queued for one absent peer, from all senders. [`admits_share`]
    /// divides them between the sources of the senders.
    pub max_queued_bytes_per_peer: usize,
    /// The maximum number of bytes that are queued for all absent peers together. [`admits_share`] divides them
    /// between the senders, and between their sources.
    pub max_queued_bytes: usize,
    /// How much one client may send, under one id, across reconnects.
    pub client_rate: Rate,
    /// How much all clients of one source may send together.
    pub source_rate: Rate,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            key: signalling::KEY.to_owned(),
            alive_timeout: limits::SIGNAL_ALIVE_TIMEOUT,
            min_lease: limits::MIN_SIGNAL_LEASE,
            expire_timeout: limits::SIGNAL_EXPIRY,
            max_clients: limits::SIGNAL_CLIENTS,
            max_clients_per_source: limits::SIGNAL_CLIENTS_PER_SOURCE,
            max_queued_per_sender: QUEUED_SIGNALS,
            max_queued_bytes_per_peer: limits::QUEUED_SIGNAL_BYTES_PER_PEER,
            max_queued_bytes: limits::QUEUED_SIGNAL_BYTES,
            client_rate: Rate {
                burst_bytes: limits::SIGNAL_BURST_BYTES,
                bytes_per_second: limits::SIGNAL_BYTES_PER_SECOND,
            },
            source_rate: Rate {
                burst_bytes: limits::SIGNAL_SOURCE_BURST_BYTES,
                bytes_per_second: limits::SIGNAL_SOURCE_BYTES_PER_SECOND,
            },
        }
    }
}

/// How many bytes a message counts against the limits: its length on the wire plus
/// [`limits::SIGNAL_OVERHEAD_BYTES`], the cost of an empty message.
#[must_use]
pub const fn charged_bytes(wire_bytes: usize) -> usize {
    wire_bytes.saturating_add(limits::SIGNAL_OVERHEAD_BYTES)
}

/// Whether an owner may add `bytes` to a shared store. The store has `capacity` bytes, of which `total` are in use and
/// `held` belong to this owner. The owner may hold at most `1 / divisor` of the free space, except that an owner with
/// nothing may add whatever fits.
///
/// A single owner therefore leaves `divisor / (divisor + 1)` of the store free, and each further owner leaves the same
/// fraction of the remainder. So no owner can crowd out the others. This is the dynamic threshold of A. Choudhury and
/// E. Hahne, "Dynamic queue length thresholds for shared-memory packet switches" (1998).
#[must_use]
pub const fn admits_share(
    held: usize,
    bytes: usize,
    total: usize,
    capacity: usize,
    divisor: usize,
) -> bool {
    let free = capacity.saturating_sub(total);
    bytes <= free && (held == 0 || held.saturating_add(bytes) <= free / divisor)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// How much is in the store after each of `owners` owners has added as much as it may.
    fn filled(owners: usize, capacity: usize, divisor: usize) -> usize {
        let mut total = 0;
        for _ in 0..owners {
            let mut held = 0;
            while admits_share(held, 100, total, capacity, divisor) {
                held += 100;
                total += 100;
            }
        }
        total
    }

    #[test]
    fn each_owner_leaves_a_part_of_the_rest_free() {
        assert_eq!(filled(1, 90_000, 2) / 100, 300);
        assert_eq!(filled(1, 90_000, 8) / 100, 100);
        assert!(filled(16, 1_000_000, 8) < 860_000, "(8/9)^16 of the store is free");
    }

    #[test]
    fn nothing_is_added_beyond_the_capacity() {
        assert!(admits_share(0, 100, 900, 1_000, 8), "an owner without a share may use the rest");
        assert!(!admits_share(0, 101, 900, 1_000, 8));
        assert!(!admits_share(0, 1, 1_001, 1_000, 8));
    }
}
