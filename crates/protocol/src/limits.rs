//! The numbers that both ends of a wire must agree on. Each says why it has its value, and what happens
//! at the bound.

use core::time::Duration;

/// The version of the peer protocol. A peer of another version is refused, and its page shows the reason. So
/// additions are [`Feature`](crate::extension::Feature)s, and leave it as it is.
pub const PROTOCOL_VERSION: u32 = 14;

/// The version that a host names when it refuses a peer that does not know the Party rules. It is later than
/// [`PROTOCOL_VERSION`], so that the peer asks its player to update.
pub const PARTY_VERSION: u32 = 15;

/// The largest message on a data channel, in bytes. 16 KiB is the size that every browser accepts
/// in one piece (RFC 8831 section 6.6 and practice). The link to the sender of a larger message is
/// closed.
pub const MESSAGE_BYTES: usize = 16 * 1024;

/// The most players in one round. While this many are connected, newcomers are refused with
/// [`Refusal::Full`](crate::peer::Refusal::Full). A returning member is still admitted, and watches if the round is
/// full. The design's goal is a hundred.
pub const PLAYERS: usize = 128;

/// The most incarnations of one player that may write into one round: a reload every four seconds of
/// the longest round. The lowest ones are kept, and entries of further incarnations are refused.
pub const INCARNATIONS: usize = 16;

/// The most rounds of a match.
pub const ROUNDS: u8 = 9;

/// The longest name, in characters (Unicode scalar values). It fits a bar on a phone.
pub const NAME_CHARS: usize = 20;

/// The fastest pace that counts as human, in presses a second of both keys together. Faster counts
/// are refused.
pub const PRESSES_PER_SECOND: u32 = 50;

/// How many presses may arrive at once beyond the steady pace: one second's worth. It covers the
/// difference between two clocks and the jitter between a press and its delta.
pub const PRESS_BURST: u32 = 50;

/// How many sections one pull may ask for: all that a game can have (the three fixed sections and
/// two for each round of two matches). Further sections wait for the next digest.
pub const SECTIONS_IN_PULL: usize = 3 + 2 * 2 * ROUNDS as usize;

/// The largest signalling message, in bytes. An SDP with candidates is about 700 bytes long; a
/// browser with many interfaces stays below 8 KiB. The server closes the socket of a larger one.
pub const SIGNAL_BYTES: usize = 64 * 1024;

/// How many messages from one sender the signalling server holds for one absent peer. An offer and
/// its candidates are about ten. Further messages are dropped.
pub const QUEUED_SIGNALS: usize = 64;

/// How often a client sends a heartbeat to the signalling server: PeerJS's `pingInterval`.
pub const SIGNAL_HEARTBEAT: Duration = Duration::from_secs(5);

/// The lease that our own client asks for: three heartbeats. It is short because a vanished host's id stays taken until
/// the lease ends, while the game's next host may be waiting to register that id.
pub const SIGNAL_LEASE: Duration = Duration::from_secs(15);
