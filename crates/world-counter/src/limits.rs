//! The limits on everything that clients and other nodes can make a node store. Each constant says why it has its value
//! and what happens when the limit is reached.

use core::time::Duration;

/// The longest plain name of a counter, in bytes.
pub const NAME_BYTES: usize = 64;

/// The longest name of a counter that is free text, in bytes. A title of 160 Japanese letters fits.
pub const TEXT_BYTES: usize = 512;

/// The longest idempotency key, in bytes. A UUID has 36.
pub const KEY_BYTES: usize = 64;

/// The longest text for a node's version, in bytes. A longer one is cut.
pub const VERSION_BYTES: usize = 32;

/// The maximum number of counters that a heartbeat names, each with its digest. These *named* counters are the first in
/// the configuration. All other counters are compared by ranges, and share one budget of [`KEYS`] and [`SHARED_SLOTS`].
pub const COUNTERS: usize = 256;

/// The default limit on counters, which then take about 200 MB. A request that would create another counter is refused
/// with [`Refusal::TooManyCounters`](crate::Refusal::TooManyCounters).
pub const USUAL_COUNTERS: usize = 250_000;

/// The maximum number of counters that a node takes from others. Further ones are ignored, and
/// [`Numbers::ignored`](crate::Numbers::ignored) rises.
pub const ALL_COUNTERS: usize = 1_000_000;

/// The maximum number of ranges that a node asks for at once. The digests of their parts fit into one message.
pub const ASKED_RANGES: usize = 256;

/// A node ends its response after this many bytes of counts, and the requester asks again for the rest. So a node that
/// lacks everything is sent counts no faster than it processes them.
pub const ANSWER_BYTES: usize = 4 * MESSAGE_BYTES;

/// How long a node waits for the answer about some ranges. It then compares with the next node.
pub const ANSWER_TIMEOUT: Duration = Duration::from_secs(2);

/// The maximum number of incarnations that a counter has entries for: one for each node that ever counted, and another
/// for each lost disk. Further entries are ignored, and [`Numbers::ignored`](crate::Numbers::ignored) rises. This many
/// entries fit into one message.
pub const INCARNATIONS: usize = 1_024;

/// The maximum number of other nodes that a node tracks. A new node evicts the node that has been silent longest, whose
/// counts are kept.
pub const NODES: usize = 128;

/// How long a silent node is tracked. If it comes back later, the status shows it as a new node; its counts are kept.
pub const NODE_AGE: Duration = Duration::from_hours(24);

/// The maximum length of a message between nodes, in bytes. It holds 1,024 entries of at most 36 bytes each. A NATS
/// server accepts a megabyte.
pub const MESSAGE_BYTES: usize = 64 * 1024;

/// How long an idempotency key is remembered while its node runs.
pub(crate) const KEY_AGE: Duration = Duration::from_hours(24);

/// The maximum number of idempotency keys of one named counter, or of all other counters together: about 25 MB. At the
/// limit, the oldest key is evicted if it has reached [`MIN_AGE`]; otherwise the increment is refused with
/// [`Refusal::Busy`](crate::Refusal::Busy).
pub const KEYS: usize = 100_000;

/// How long a slot waits for its client. A client that has answered its slot, and comes back later
/// than this, loses the amount of that one hand-off.
pub const SLOT_AGE: Duration = Duration::from_hours(30 * 24);

/// The maximum number of slots of a counter. Each slot is a hand-off that is in progress or was interrupted. At the
/// limit, slots that have reached [`MIN_AGE`] expire as they would after [`SLOT_AGE`]. If there are none, the node
/// answers without a slot, and the client keeps its count and retries later. The limit is low because each commit with
/// a hand-off writes all slots.
pub const SLOTS: usize = 4_096;

/// The maximum number of slots of all counters that are not named, in total. At the limit, each of these counters
/// behaves as if it had reached [`SLOTS`].
pub const SHARED_SLOTS: usize = 4 * SLOTS;

/// The minimum age at which an idempotency key or a slot may be evicted, even at the limit. Clients retry a request, or
/// answer a slot, within seconds.
pub const MIN_AGE: Duration = Duration::from_mins(10);

/// The maximum number of tokens in a client's view. A client holds a token for each node that became unreachable after
/// the client answered that node's slot.
pub const TOKENS: usize = 8;

/// The fastest pace that the game accepts, in presses a second of both keys together.
pub const PRESSES_PER_SECOND: u32 = 50;

/// The most that one hand-off may bring, in presses of both keys: an hour without a pause, at the
/// pace of [`PRESSES_PER_SECOND`]. A client that has more
/// hands it over in parts.
pub const HAND_OFF: u64 = 3_600 * PRESSES_PER_SECOND as u64;

/// The maximum number of clients whose rate is tracked. An entry is needed only for as long as a person would take to
/// make the presses that were handed over. At the limit, the entry that expires soonest is dropped.
pub(crate) const HANDS: usize = 65_536;

/// The minimum time between two announcements of one counter's changes, to other nodes and to
/// subscribers.
pub(crate) const ANNOUNCEMENT_INTERVAL: Duration = Duration::from_millis(100);

/// The time between two heartbeats. Each heartbeat lets the other nodes compare all counters. At each heartbeat the
/// node also writes the changes that no request waits for: expired items, and counts of other nodes unless a large
/// fetch is in progress. It retries a failed commit then, too.
pub const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(1);

/// The retry of a failed commit is delayed by one heartbeat per `RETRIED_COUNTERS` unsaved counters. Preparing the
/// commit takes about a hundredth of that delay, so a node with a full disk is nearly idle.
pub(crate) const RETRIED_COUNTERS: usize = 10_000;
