//! The bounds and the intervals of a transport: the reason for each number, and what happens at the bound.

use core::time::Duration;

// The beginning of a link.

/// How long an offer waits for WebRTC's description, which a peer without relay support needs in order to answer. A
/// page waits up to two seconds for its ICE servers. A description that comes later is sent as a note.
pub const OFFER_TIMEOUT: Duration = Duration::from_millis(2_500);

/// How long an answer waits for WebRTC's description. The offerer supports the relay, so there is little need to wait.
pub const ANSWER_TIMEOUT: Duration = Duration::from_millis(100);

/// How long a link without the relay waits for its description before WebRTC counts as silent. The link goes on
/// waiting, but its page can tell the player why.
pub const PLAIN_TIMEOUT: Duration = Duration::from_secs(6);

/// How many records are buffered if they arrive before the answer to an offer: enough for the peer's hello and a
/// description with its candidates. Further records are dropped, and requested again later.
pub const EARLY_RECORDS: usize = 16;

// Direct paths.

/// How long an attempt at a direct path may take. ICE tries all pairs of candidates within some seconds.
pub const ATTEMPT_TIMEOUT: Duration = Duration::from_secs(10);

/// The backoff after consecutive failed attempts; the last delay repeats. A network without a direct path seldom gains
/// one. A change of network resets the backoff.
pub const ATTEMPT_PAUSES: [Duration; 3] =
    [Duration::from_secs(2), Duration::from_secs(30), Duration::from_secs(300)];

/// The shortest time between two offers that are answered on one link. Chromium refuses new connections while a page
/// has 500, and counts closed ones until it has freed them. An offerer waits twice this long between offers.
pub const ATTEMPT_INTERVAL: Duration = Duration::from_secs(2);

/// A link counts as relayed once it is this old. Before that, its direct path may be about to open.
pub const SETTLING: Duration = Duration::from_secs(2);

/// A direct path is in doubt when a ping on it has had no answer for this long, so that the session's next
/// ping was lost too. Messages then take both paths.
pub const DOUBT_AFTER: Duration = Duration::from_millis(600);

/// For how long messages take both paths after the peer has said that it needs the relay. A guest says so with
/// each ping, once a second.
pub const BOTH_PATHS: Duration = Duration::from_millis(1_250);

/// A direct path in doubt is closed when the peer has been heard only through the relay for this long.
pub const GIVE_UP_AFTER: Duration = Duration::from_millis(2_500);

/// How many live messages are remembered in order to drop their copies from the other path: two seconds' worth. A later
/// copy reaches the session, which tolerates duplicates.
pub const AWAITED_DUPLICATES: usize = 128;

// Control messages.

/// How many bytes of control messages may wait for their acknowledgement: twice the most that a session answers at
/// once. The link is closed beyond that.
pub const UNACKNOWLEDGED_BYTES: usize = 2 << 20;

/// The memory overhead that is charged for each control message, on top of its length.
pub const ITEM_OVERHEAD_BYTES: usize = 32;

/// After this many bytes of control messages, an acknowledgement is sent in a packet of its own. Until then it rides on
/// the next packet, so an idle link sends no extra packets.
pub const ACKNOWLEDGE_BYTES: usize = 16 << 10;

/// The shortest time between two requests for control messages that the relay has lost, and between two answers.
pub const RESEND_INTERVAL: Duration = Duration::from_millis(250);

/// The rate limit on a link's retransmissions, so that a peer can't use up this player's share of the relay.
pub const RESEND_BYTES_PER_SECOND: u64 = 128 << 10;

// The socket.

/// The socket is probed when a ping has had no answer on any path for this long.
pub const PROBE_AFTER: Duration = Duration::from_millis(250);

/// A spare socket is opened when a probe takes this much longer than two round trips. After a change of network, a
/// browser takes minutes to report that a socket is dead.
pub const PROBE_TIMEOUT: Duration = Duration::from_millis(350);

/// How long a spare may take to open. If the old socket is still silent by then, the session's socket counts as closed.
pub const SPARE_TIMEOUT: Duration = Duration::from_secs(4);

/// How many bytes may wait on a socket before a shell drops live frames. That is a little more than one message to each
/// of a hundred guests, and takes 0.7 s on an uplink of 750 kbit/s.
pub const SOCKET_BACKLOG_BYTES: usize = 64 << 10;
