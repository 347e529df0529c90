//! The default limits on what a client can make the signalling server store or do, with the reason for each. A
//! [`Config`](crate::Config) can override them.

use core::time::Duration;

use crate::rate_limiter::Rate;

/// The maximum length of a peer id, in bytes. PeerJS generates ids of 36 bytes, but applications choose longer ones,
/// such as a name followed by a hash.
pub const PEER_ID_BYTES: usize = 128;

/// The longest signalling token, in bytes; ours are 26, PeerJS's about 11.
pub const TOKEN_BYTES: usize = 128;

/// The fixed charge that is added to the length of each signalling message. It covers the memory and the work that even
/// an empty message takes. So one limit in *charged bytes* bounds both the volume and the number of messages.
pub const SIGNAL_OVERHEAD_BYTES: usize = 256;

/// How many charged bytes the signalling server holds for one absent peer, from all senders: a
/// hundred players who connect to a host that reloads need half of it. Further messages are
/// dropped, and their senders are notified. It must fit into [`SIGNAL_OUTBOX_BYTES`].
pub const QUEUED_SIGNAL_BYTES_PER_PEER: usize = 2 * 1024 * 1024;

/// How many charged bytes the signalling server holds for all absent peers together. One source may
/// take a ninth of it, which is enough for the offers of a school. Further messages are dropped, and
/// their senders are notified.
pub(crate) const QUEUED_SIGNAL_BYTES: usize = 32 * 1024 * 1024;

/// How long the signalling server holds messages for an absent peer before it notifies the sender
/// that they expired: PeerServer's `expire_timeout`.
pub(crate) const SIGNAL_EXPIRY: Duration = Duration::from_secs(5);

/// How many clients one signalling realm accepts. Further clients are refused with the protocol's error
/// message. If the limit of open files allows fewer connections, those beyond it are closed at once.
pub const SIGNAL_CLIENTS: usize = 1_000_000;

/// How many clients one source (an IPv4 address, or an IPv6 network of 64 bits) may have: a
/// thousand players at one event, behind one address. Further clients of it are refused.
pub const SIGNAL_CLIENTS_PER_SOURCE: usize = 1_000;

/// How many connections one source may have open at once: its signalling clients, and as many again
/// for pages that are being loaded. Further connections are closed at once.
pub const CONNECTIONS_PER_SOURCE: usize = 2 * SIGNAL_CLIENTS_PER_SOURCE;

/// How long the signalling server keeps a client that sends nothing and asked for no lease.
/// PeerServer has 60 s on its command line and 90 s in its library. Browsers run the timers of a
/// hidden page once a minute, so 60 s would drop such a page when a heartbeat is a moment late.
pub(crate) const SIGNAL_ALIVE_TIMEOUT: Duration = Duration::from_secs(90);

/// The shortest lease that the signalling server grants: one heartbeat and some slack.
pub(crate) const MIN_SIGNAL_LEASE: Duration = Duration::from_secs(6);

/// How many charged bytes a client may send to the signalling server at once: a host answering a
/// hundred players needs half of it. A client that sends more is read more slowly.
pub const SIGNAL_BURST_BYTES: usize = 2 * 1024 * 1024;

/// How many charged bytes a second a client may send to the signalling server beyond the burst:
/// five new connections a second.
pub const SIGNAL_BYTES_PER_SECOND: usize = 64 * 1024;

/// How many charged bytes all clients of one source may send to the signalling server at once: 60
/// players need 10 kB each for each connection that they make.
pub const SIGNAL_SOURCE_BURST_BYTES: usize = 16 * 1024 * 1024;

/// How many charged bytes a second all clients of one source may send to the signalling server
/// beyond the burst: the heartbeats of [`SIGNAL_CLIENTS_PER_SOURCE`] are a ninth of it.
pub const SIGNAL_SOURCE_BYTES_PER_SECOND: usize = 1024 * 1024;

/// The charge to a source for each connection, which takes about as much work as relaying this many bytes. The request
/// that opens the socket is charged too. So a source can make about 4,700 connections at once, and 290 a second after
/// that.
pub(crate) const SIGNAL_CONNECT_BYTES: usize = 2_300;

/// How many token buckets the signalling server keeps for ids without a client, and how many for sources without a
/// client. A bucket is dropped when it is full. At the limit, the bucket with the least debt is dropped.
pub const SIGNAL_IDLE_BUCKETS: usize = 65_536;

/// How many charged bytes the signalling server holds for a connected client that reads slowly. One
/// source may take a third of it. Further messages are dropped, and their senders are notified.
pub const SIGNAL_OUTBOX_BYTES: usize = 2 * QUEUED_SIGNAL_BYTES_PER_PEER;

/// How many different wrong join codes one source may try in a burst: two for each pupil of a large class. After that,
/// all its messages to codes are refused. Registrations of codes have a separate budget of the same size.
pub const CODE_GUESSES: usize = 80;

/// The interval at which a source regains one wrong guess and one registration. Both reveal whether a code is held, so
/// a source can test 5,400 codes a day. With a thousand games among 61 million codes, it finds a game in eleven days.
pub const CODE_GUESS_INTERVAL: Duration = Duration::from_secs(32);

/// How many accounts of guesses or registrations are kept, each of at most about 1 kB. At the limit, the account with
/// the least debt is evicted.
pub(crate) const GUESSING_SOURCES: usize = 65_536;

/// For how long messages wait for a join code that has lost its holder. The host may be reloading its page, or another
/// player may be taking over.
pub const CODE_VACANCY: Duration = Duration::from_secs(60);

/// For this long after a join code has lost its holder, asking for the code does not count as a wrong guess. People and
/// their pages do ask for games that have ended.
pub const CODE_MEMORY: Duration = Duration::from_hours(6);

/// How many join codes that have lost their holder are remembered. At the limit, the oldest is evicted.
pub(crate) const VACANT_CODES: usize = 65_536;

/// The fixed charge that is added to the length of each relay frame, for the work that even an empty frame takes.
pub const RELAY_OVERHEAD_BYTES: usize = 128;

/// How much one player may send through the relay. The host of a hundred players needs half of the rate; the burst
/// covers sending the game's state to each of them.
pub(crate) const RELAY_CLIENT_RATE: Rate =
    Rate { burst_bytes: 16 << 20, bytes_per_second: 2 << 20 };

/// How much the players of one game may send through the relay, at one node. A hundred need little more than half
/// of it, and one player alone can't use it up.
pub(crate) const RELAY_GAME_RATE: Rate = Rate { burst_bytes: 32 << 20, bytes_per_second: 4 << 20 };

/// How much the players of one source may send through the relay: three games of a hundred, or fifty of eight.
/// Behind a tunnel all players have one address.
pub(crate) const RELAY_SOURCE_RATE: Rate =
    Rate { burst_bytes: 64 << 20, bytes_per_second: 8 << 20 };
