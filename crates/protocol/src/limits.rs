//! The numbers that both ends of a wire must agree on. Each says why it has its value, and what happens
//! at the bound.

use core::time::Duration;

/// The version of the peer protocol. A peer of another version is refused, and its page shows the reason. Raise it
/// whenever pages of the last release could misread a message, or come to another result.
pub const PROTOCOL_VERSION: u32 = 18;

/// The largest message on a data channel, in bytes. 16 KiB is the size that every browser accepts
/// in one piece (RFC 8831 section 6.6 and practice). The link to the sender of a larger message is
/// closed.
pub const MESSAGE_BYTES: usize = 16 * 1024;

/// The most players that take part at once. While this many are connected, newcomers are refused with
/// [`Refusal::Full`](crate::peer::Refusal::Full). A returning member is still admitted. The design's goal is a hundred.
pub const PLAYERS: usize = 128;

/// The most bytes of an application in a profile. Every page stores and forwards the profiles of all members. A message
/// with a longer one does not decode.
pub const PROFILE_DATA_BYTES: usize = 8;

/// The longest name, in characters (Unicode scalar values). It fits a bar on a phone.
pub const NAME_CHARS: usize = 20;

/// The largest signalling message, in bytes. An SDP with candidates is about 700 bytes long; a
/// browser with many interfaces stays below 8 KiB. The server closes the socket of a larger one.
pub const SIGNAL_BYTES: usize = 64 * 1024;

/// How many messages from one sender the signalling server holds for one absent peer. An offer and
/// its candidates are about ten. Further messages are dropped.
pub const QUEUED_SIGNALS: usize = 64;

/// How often a client sends a heartbeat to the signalling server: PeerJS's `pingInterval`.
pub const SIGNAL_HEARTBEAT: Duration = Duration::from_secs(5);

/// The lease that our own client asks for: three heartbeats. It is short because a vanished host's id stays taken until
/// the lease ends, while the room's next host may be waiting to register that id.
pub const SIGNAL_LEASE: Duration = Duration::from_secs(15);
