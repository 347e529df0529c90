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

/// The most counters that a heartbeat names, each with its digest. These *named* counters are the
/// first of the configuration. All others are compared by ranges, and share their [`KEYS`] and
/// [`SHARED_SLOTS`].
pub const COUNTERS: usize = 256;

/// The usual number of counters from which on a client can make no other: some 200 MB. It is refused
/// with [`Refusal::TooManyCounters`](crate::Refusal::TooManyCounters).
pub const USUAL_COUNTERS: usize = 250_000;

/// The most counters that a node takes from others. Further ones are ignored, and
/// [`Numbers::ignored`](crate::Numbers::ignored) rises.
pub const ALL_COUNTERS: usize = 1_000_000;

/// The most ranges that a node asks for at once. The digests of their parts fit into one message.
pub const ASKED_RANGES: usize = 256;

/// After this many bytes of counts a node ends its answer, and is asked for the rest again. So a node
/// that lacks everything is sent no more than it has taken.
pub const ANSWER_BYTES: usize = 4 * MESSAGE_BYTES;

/// How long a node waits for the answer about some ranges. It then compares with the next node.
pub const ANSWER_TIMEOUT: Duration = Duration::from_secs(2);

/// The most incarnations that a counter has entries for. A lost disk makes another one, so these are
/// the nodes that ever counted. Entries of further ones are ignored, and
/// [`Numbers::ignored`](crate::Numbers::ignored) rises. All of them fit into one message.
pub const INCARNATIONS: usize = 1_024;

/// The most other nodes that are remembered as heard. The one that was silent for longest is
/// forgotten for a new one; its counts stay.
pub const NODES: usize = 128;

/// How long another node is remembered after it was heard. A node that comes back later is a new one in the
/// status; its counts have stayed.
pub const NODE_AGE: Duration = Duration::from_hours(24);

/// The longest message between nodes, in bytes. 1,024 entries have at most 36 each. A NATS server
/// accepts a megabyte.
pub const MESSAGE_BYTES: usize = 64 * 1024;

/// How long an idempotency key is remembered while its node runs.
pub const KEY_AGE: Duration = Duration::from_hours(24);

/// The most idempotency keys that a named counter remembers, and all others together, which take some 25 MB. With one more, the
/// oldest is forgotten if it has reached [`LEAST_AGE`]; otherwise the increment is refused with
/// [`Refusal::Busy`](crate::Refusal::Busy).
pub const KEYS: usize = 100_000;

/// How long a slot waits for its client. A client that has answered its slot, and comes back later
/// than this, loses the amount of that one hand-off.
pub const SLOT_AGE: Duration = Duration::from_hours(30 * 24);

/// The most slots of a counter, which are clients whose hand-off is under way or was broken off. If
/// there is no room for one more, the slots that have reached [`LEAST_AGE`] are given up as after
/// [`SLOT_AGE`]; otherwise the node answers without a slot, and the client keeps its count and asks
/// again later. All slots are written with each commit that has a hand-off, so there
/// are not more of them.
pub const SLOTS: usize = 4_096;

/// The most slots of all counters that are not named. While there are as many, such a counter is like
/// one that has all of its [`SLOTS`].
pub const SHARED_SLOTS: usize = 4 * SLOTS;

/// The age below which neither a key nor a slot is given up, however many there are. A request is
/// repeated, and a slot answered, within seconds.
pub const LEAST_AGE: Duration = Duration::from_mins(10);

/// The most tokens of a client's view: a client has one for each node that it could not reach again
/// after it answered its slot.
pub const TOKENS: usize = 8;

/// The most that one hand-off may bring, in presses of both keys: an hour without a pause, at the
/// pace of [`PRESSES_PER_SECOND`](protocol::limits::PRESSES_PER_SECOND). A client that has more
/// hands it over in parts.
pub const HAND_OFF: u64 = 3_600 * protocol::limits::PRESSES_PER_SECOND as u64;

/// The most clients whose pace is remembered. An entry is needed only until the client's hands could
/// have made what it brought. With one more, the entry that ends soonest is dropped.
pub const HANDS: usize = 65_536;

/// The least time between two announcements of one counter's changes, to other nodes and to
/// subscribers.
pub const ANNOUNCEMENT_INTERVAL: Duration = Duration::from_millis(100);

/// The time between two heartbeats, each of which lets the others compare all counters. With it, the
/// node writes what nobody waits for: counts of other nodes, unless many more are being fetched, and what was
/// forgotten. A failed commit is tried again then.
pub const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(1);

/// A failed commit is tried again one heartbeat later for each this many counters that it would write. Preparing
/// them takes about a hundredth of that time, so a node with a full disk is nearly idle.
pub(crate) const RETRIED_COUNTERS: usize = 10_000;
