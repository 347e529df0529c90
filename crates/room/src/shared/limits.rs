//! The limits of a [`Shared`](super::Shared) state and of ephemeral messages. Sizes are those of the encoded values.

use core::time::Duration;

use seesaw_protocol::kept::{PIECES, ROOM_BYTES};

/// The size beyond which a page refuses a change of its own user that makes the state larger.
pub const STATE_BYTES: usize = 1 << 20;

/// The size beyond which a page refuses the changes of others. It is higher than [`STATE_BYTES`], because changes that
/// were each allowed can be too large together.
pub const MERGED_BYTES: usize = 4 * STATE_BYTES;

/// The size of one ephemeral message, or of a member's presence values together.
pub const MESSAGE_BYTES: usize = 1 << 10;

/// The size of a member's presence values with their keys and lengths, which take up to 4 bytes each.
pub(super) const PRESENCE_BYTES: usize = MESSAGE_BYTES + 4;

/// How many ephemeral messages of one sender wait for one link. A further one replaces the oldest.
pub const WAITING_MESSAGES: usize = 4;

/// How many ephemeral messages wait until the shell takes them. A further one replaces the oldest.
pub const INBOX: usize = 1_024;

/// The bytes of the state in one frame. The receiver acknowledges each time that it has received this many.
pub(super) const PART_BYTES: usize = 16_000;

/// The bytes of the state that may be on their way over one link. More would delay the room's own messages, and
/// overfill the buffers of the transport and the relay.
pub(super) const WINDOW_BYTES: usize = 4 * PART_BYTES;

/// A smaller part counts as this many bytes, so the window holds 512 parts at most. A lost packet can hold them all
/// back, and they then arrive at once. With a full window of presence values, they must stay below the burst of
/// [`MESSAGES`](crate::limits::MESSAGES).
pub(super) const MIN_PART_BYTES: usize = WINDOW_BYTES / 512;

/// The bytes of presence values that may be on their way over one link. Beyond that, a newer value replaces the one
/// that waits. This is two rounds of pointers in a full room, and a quarter of a second at 256 kbit/s.
pub(super) const PRESENCE_WINDOW_BYTES: usize = 8_000;

/// The mean time between two frames with state on one link. With their acknowledgements, ephemeral messages and pings,
/// they must stay below [`MESSAGES`](crate::limits::MESSAGES).
pub(super) const STATE_INTERVAL: Duration = Duration::from_millis(10);

/// The mean time between two frames with ephemeral messages on one link, and between two with presence values.
pub(super) const MESSAGE_INTERVAL: Duration = Duration::from_millis(16);

/// In a crowded room, both intervals are this long for each connected player. So a host sends at most 1,000 frames of
/// each kind a second.
pub(super) const INTERVAL_PER_PLAYER: Duration = Duration::from_millis(1);

/// How often a guest sends its term to its host. If that term is outdated, the reply tells the guest so.
pub(super) const TERM_INTERVAL: Duration = Duration::from_secs(2);

/// How far frames may run ahead of their intervals.
pub(super) const MAX_BURST: Duration = Duration::from_millis(250);

/// A peer that has been silent for this long gets only one frame of each kind per such period, until it is heard again.
/// Its page may be frozen, and a relayed link outlasts a freeze of ten seconds. At the full pace, thousands of frames
/// would meanwhile pile up in its browser. A healthy peer is heard every second.
pub(super) const QUIET_PERIOD: Duration = Duration::from_millis(1_500);

/// A host tells its guests when its time has moved by more than this. Connected pages are to agree within 100 ms.
pub(super) const MAX_UNANNOUNCED_CLOCK_JUMP: Duration = Duration::from_millis(10);

/// How often a guest tells its host that it can't follow the host's time.
pub(super) const OBJECTION_INTERVAL: Duration = Duration::from_secs(1);

/// When a page's time is put back by at most this, its readings wait instead of going back.
pub(super) const MAX_CLOCK_PAUSE: Duration = Duration::from_secs(1);

/// The margin of a measurement of the time, for browsers that round their clock and for the nodes of a cluster.
pub(super) const CLOCK_ROUNDING: Duration = Duration::from_millis(25);

/// Two clocks drift apart by at most the elapsed time divided by this number, which is 200 ppm.
pub(super) const DRIFT_DIVISOR: u32 = 5_000;

/// If the wall clock gains more than this on the page's own clock between two inputs, the device has slept. Browsers
/// round both clocks by up to a tenth of a second.
pub(super) const MIN_SLEEP: Duration = Duration::from_secs(1);

/// How far the wall clocks of two devices may differ, in milliseconds, before one of them counts as wrong.
pub(super) const MAX_CLOCK_SKEW_MS: u64 = 60_000;

// Kept rooms.

/// How often a store may be written to.
#[derive(Clone, Copy, Debug)]
pub(super) struct Pacing {
    /// The minimum time from one write to the next.
    pub(super) min_write_interval: Duration,
    /// How long the change of another page waits. That page usually stores it meanwhile, which a read then shows.
    pub(super) peer_timeout: Duration,
    /// The inverse of the average rate at which a page's purges write.
    pub(super) purge_time_per_byte: Duration,
}

/// A crash may lose at most the last second. The interval joins a burst of changes, such as a pen stroke, in one piece.
/// Purges write about a small piece a second, so their [credit](PURGE_CREDIT) covers the largest state.
pub(super) const DEVICE_PACING: Pacing = Pacing {
    min_write_interval: Duration::from_millis(100),
    peer_timeout: Duration::ZERO,
    purge_time_per_byte: Duration::from_micros(50),
};

/// A busy page sends two requests a second, and a page that only watches sends a few a minute. Purges write a kilobyte
/// a second.
pub(super) const SERVER_PACING: Pacing = Pacing {
    min_write_interval: Duration::from_millis(500),
    peer_timeout: Duration::from_secs(5),
    purge_time_per_byte: Duration::from_millis(1),
};

/// The wait after a failed request. It doubles with each further failure, up to [`IDLE_INTERVAL`].
pub(super) const INITIAL_BACKOFF: Duration = Duration::from_secs(1);

/// How often an idle page reads a store. That finds a store that has lost its data, and keeps a room from expiring.
pub(super) const IDLE_INTERVAL: Duration = Duration::from_secs(60);

/// The size of the pieces into which a state is split. A removal rewrites one of them, which takes half a second at
/// 256 kbit/s, while each request lists every piece's 16-byte id. All pages of a room must use the same number, because
/// they [delete larger pieces by another rule](super::keeping).
pub(super) const SMALL_PIECE_BYTES: usize = 16_000;

/// How much live data a write takes over from pieces that hold removed data, to replace them at once. The headers of
/// another request would cost as much.
pub(super) const TAKE_OVER_BYTES: usize = 500;

/// With this many pieces that are less than half full, a write joins the smallest of its page's own.
pub(super) const LOOSE_PIECES: usize = 32;

/// By how much the pieces may exceed twice the state before any page may tidy them, so that a small state is not
/// written whole at every change.
pub(super) const SLACK_BYTES: usize = 16_000;

/// Up to this size of the state, a purge follows the write of a removal at once.
pub(super) const SMALL_STATE_BYTES: usize = 8_000;

/// How long the purge of a larger state waits, so that it delays neither the change nor the opening of the room.
pub(super) const PURGE_DELAY: Duration = Duration::from_secs(2);

/// How long after a friend's write a page looks for outdated pieces. That scans all pieces, so it must be rare.
pub(super) const WATCH_DELAY: Duration = Duration::from_secs(10);

/// If none of those pieces leaves the store for this long, the page takes their purge over. A friend who keeps to the
/// server's rate purges a piece every 16 seconds.
pub(super) const PATIENCE: Duration = Duration::from_secs(60);

/// Each page waits for a random part of this too. It is far longer than a request, so two pages rarely begin together.
pub(super) const PATIENCE_SPREAD: Duration = Duration::from_secs(30);

/// How far purges may run ahead of [their rate](Pacing::purge_time_per_byte).
pub(super) const PURGE_CREDIT: Duration = Duration::from_secs(60);

/// From this many pieces on, purges ignore their rate. The other half of the room is for the writes that come meanwhile.
pub(super) const CROWDED_PIECES: usize = PIECES / 2;

/// The same for the bytes of all pieces.
pub(super) const CROWDED_BYTES: usize = ROOM_BYTES / 2;

/// The longest request that may outlive its page. Browsers allow 64 kB for all such requests together, and one may be
/// under way when the page closes.
#[doc(hidden)]
pub const CLOSING_REQUEST_BYTES: usize = 32_000;
