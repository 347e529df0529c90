//! The bounds and the intervals of a room: the reason for each number, and what happens at the
//! bound. Bounds that both ends of a wire must agree on are in [`seesaw_protocol::limits`].

use core::time::Duration;

use seesaw_protocol::limits::PLAYERS;
use seesaw_protocol::time::RoomTime;

/// A bound on a number of events or bytes.
#[derive(Clone, Copy, Debug)]
pub struct Rate {
    /// The maximum at once: the size of the token bucket.
    pub burst: u32,
    /// The refill rate of the bucket.
    pub per_second: u32,
}

// The signalling server.

/// The first and the longest delay before a closed socket is reopened. The delay doubles with each attempt. A player
/// whose network returns should be back within a few seconds.
pub const BACKOFF: (Duration, Duration) = (Duration::from_millis(500), Duration::from_secs(4));

/// The longest delay before any socket to somebody else's server is reopened. PeerJS's public server refuses an IP
/// address that opens many sockets, and the players in one home share an address. The cost is that a player may wait
/// this long after an outage that the browser has not reported.
pub const FOREIGN_BACKOFF: Duration = Duration::from_secs(30);

/// How soon a player whose address at the signalling server was taken asks for it again.
pub const TAKEN_RETRY: Duration = Duration::from_secs(5);

/// After how many failed attempts to reach the signalling server a newcomer's session ends with
/// [`Ending::ServerUnreachable`](crate::Ending::ServerUnreachable), unless the newcomer
/// [may host](crate::Conditions::newcomer_may_host).
pub const SERVER_ATTEMPTS: u32 = 3;

// A link until it is established.

/// The maximum number of links at once, including attempts. Each admitted player may have two, since a player that
/// reloads has a new link before the old one is closed; the rest are for strangers. The server's bound on sockets is
/// usually reached first. At the bound, a new link replaces the oldest attempt of a stranger.
pub const LINKS: usize = 2 * PLAYERS + 32;

/// The rate limit on answering offers from non-members. It allows for a full room whose players open the invitation at
/// the same moment, and for some retries. Chromium refuses new connections while a page has 500, and counts closed
/// connections until it has freed their memory.
pub const STRANGERS: Rate = Rate { burst: 192, per_second: 4 };

/// The rate limit on answering the offers of one member. A page offers two links when it loads, and a few every two
/// seconds if its network keeps failing.
pub const OFFERS: Rate = Rate { burst: 32, per_second: 2 };

/// How long a connection may take, from the offer to open channels. ICE tries all pairs of
/// candidates within some seconds.
pub const LINK_TIMEOUT: Duration = Duration::from_secs(9);

/// How many control messages a link buffers until both of its channels are open on this side. An honest peer sends only
/// its hello, and then waits for this side's hello. A message beyond the bound closes the link.
pub const EARLY_MESSAGES: usize = 4;

/// How long a link may be open before the peer has proved who it is.
pub const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(5);

/// How many ICE candidates one side accepts for one connection. A browser gathers about ten. The
/// link is closed when more arrive.
pub const CANDIDATES: usize = 64;

/// How many bytes of control messages a link buffers while the signatures of an earlier message are verified, which
/// takes a few milliseconds. The whole state of a hundred players has 200 kB. A message beyond the bound closes the
/// link.
pub const UNVERIFIED_BYTES: usize = 512 << 10;

// Silence on a link, and the pings that test it.

/// A link is lost if a ping was sent this long ago, and nothing was heard since.
pub const PING_TIMEOUT: Duration = Duration::from_secs(2);

/// ICE is restarted on a link if a ping was sent this long ago, and nothing was heard since. The
/// rest of [`PING_TIMEOUT`] is enough for an offer and its answer through the signalling server.
pub const ICE_RESTART_AFTER: Duration = Duration::from_secs(1);

/// How often a peer that does not answer is pinged again.
pub const PING_RETRY: Duration = Duration::from_millis(500);

/// A host pings a guest that has been silent for this long. A healthy guest sends pings more often than that.
pub const GUEST_QUIET: Duration = Duration::from_millis(1_200);

/// A peer on a standby link that was not heard for this long is pinged. The link is needed only when
/// the host is lost.
pub const STANDBY_QUIET: Duration = Duration::from_secs(4);

/// How long a host on a fast path may be silent after a ping before a guest suspects it. The first half is the wait for
/// the pong, and is extended on a slower path. The second half allows for two more pings, in case the first was lost.
/// `cargo xtask sim --suspicion` compares this value with others.
pub const SUSPICION: Duration = Duration::from_millis(350);

/// How soon the host's successor pings a host that it does not hear, while the application is
/// [urgent](crate::Conditions::is_urgent).
pub const WATCH_QUIET: Duration = Duration::from_millis(200);

/// Replaces `WATCH_QUIET` if the successor is the only guest. Nobody can confirm its suspicion, so it waits for
/// [`PING_TIMEOUT`] in any case, and frequent pings would gain little.
pub const LONE_WATCH_QUIET: Duration = Duration::from_millis(800);

/// How often the successor pings the host while it hears nothing. It repeats its question to the others as often.
pub const WATCH_RETRY: Duration = Duration::from_millis(80);

/// How many pings in a row must be without an answer before a guest confirms the successor's suspicion. If a
/// tenth of all packets is lost, that happens by chance about twice in a million times.
pub const CONFIRMING_PINGS: usize = 8;

/// The time between these pings.
pub const CONFIRMING_INTERVAL: Duration = Duration::from_millis(15);

/// How often a host that is [behind](BEHIND) pings its successor while the application is urgent: half of
/// [`WATCH_QUIET`].
pub(crate) const HEARTBEAT_INTERVAL: Duration = Duration::from_millis(100);

/// A page whose tick is later than this counts as [stalled](crate::StallDetector). Browsers use the same threshold for
/// a "long task".
pub const LATE_TICK: Duration = Duration::from_millis(50);

/// A page that has had no input at all for longer than this was not stalled, but has slept. Its timeouts are not
/// extended, because its peers have given it up by then.
pub const MAX_STALL: Duration = RELAYED_TIMEOUT;

/// The longest stall for which a page lets its peers' token buckets fill beyond their bursts. The user's input keeps
/// the links of a stalled page open, and everything that the peers have sent meanwhile then arrives at once.
pub const BACKLOG: Duration = Duration::from_secs(60);

/// A longer gap between two inputs means that the machine has probably slept, because a session with a host or guests
/// asks to be woken sooner. Silence during the gap proves nothing about the peers.
pub const SLEEP_THRESHOLD: Duration = Duration::from_millis(1_500);

/// For how long a page that woke up may still find out what happened while it slept. Dead links are closed
/// in this time.
pub const WAKING: Duration = Duration::from_secs(3);

// The throttle, which follows the queueing delay.

/// The part of a round trip's excess over its minimum that is not taken for a queue. Wi-Fi varies by this much.
pub(crate) const JITTER: Duration = Duration::from_millis(25);

/// A host is *behind* while it adds more than this to its intervals. Its messages then come so rarely and so late that
/// its guests could take it or their paths for dead.
pub(crate) const BEHIND: Duration = Duration::from_millis(100);

/// The longest queueing delay that counts. With rarer messages, a player could no longer follow a race.
pub(crate) const LONGEST_DELAY: Duration = Duration::from_millis(700);

/// The guest of a crowd adds its longest lasting queueing delay this many times to [`PING_TIMEOUT`]. A full uplink drops
/// packets, and a link then carries nothing until a retransmission gets through. With a queue of 0.3 s, the second one
/// comes after about three seconds.
pub(crate) const DELAYS_IN_TIMEOUT: u32 = 6;

/// A link remembers its shortest round trip for one to two such windows. After that, a longer path or a queue that
/// somebody else keeps full no longer counts as a delay. A queue of our own drains more often than that.
pub(crate) const DELAY_WINDOW: Duration = Duration::from_secs(8);

/// How often the throttle looks at the round trips of all links. That is too much work for each message.
pub(crate) const THROTTLE_STEP: Duration = Duration::from_millis(100);

/// The time constant with which the throttle's delay falls: by a thirtieth in each step, and by half in two seconds.
pub(crate) const RECOVERY: Duration = Duration::from_secs(3);

/// How many bytes of control messages a host sends in each queueing delay, before those that can wait are held back.
/// The rate thus settles at that of the line: 2 Mbit/s at a delay of 128 ms, and 370 kbit/s at [`LONGEST_DELAY`].
pub(crate) const BYTES_PER_DELAY: u32 = 32_000;

// Links through the server's relay. TCP holds back everything behind a lost packet, for 0.2, 0.6, 1.4, 3 or 6.2 s as
// its retransmissions are lost too. A host sends a thousand messages a second on one socket. If a tenth of all packets
// is lost, it is silent for 3 s several times a minute, and to all its guests at once.

/// [`PING_TIMEOUT`] and [`HANDSHAKE_TIMEOUT`] of a relayed link: the longest stall on one side of the server, and a
/// long one on the other.
pub const RELAYED_TIMEOUT: Duration = Duration::from_secs(10);

/// For how long a relayed host may be silent after a ping before a guest confirms the successor's suspicion, and
/// follows its claim.
pub const RELAYED_SUSPICION: Duration = Duration::from_millis(600);

/// How often a host sends beacons to a relayed successor.
pub const BEACON_INTERVAL: Duration = Duration::from_millis(250);

/// How many sockets a host opens for beacons, besides that of its host address. If a tenth of all packets is lost, one
/// such socket stalls for [`BEACON_TIMEOUT`] every four minutes, and three at once about twice in a year.
pub const BEACON_SOCKETS: usize = 2;

/// A relayed successor suspects the host after this long without a message or a beacon. It is the sum of the beacon
/// interval, the delay that two packet losses in a row cause, and a margin for jitter.
pub const BEACON_TIMEOUT: Duration = Duration::from_secs(1);

// The room's clock.

/// The room's time when a room is made: an hour, so that no guest's estimate is ever below zero.
pub const FIRST_TIME: RoomTime = RoomTime::from_micros(3_600_000_000);

/// How often a guest pings the host for a sample of its clock.
pub const CLOCK_INTERVAL: Duration = Duration::from_secs(1);

/// How soon a guest pings the host again while the last ping has no answer, since the ping or its
/// answer may be lost.
pub const CLOCK_RETRY: Duration = Duration::from_millis(250);

/// How often a guest pings a new host, until [`CLOCK_BURST`] answers have arrived.
pub const CLOCK_BURST_INTERVAL: Duration = Duration::from_millis(60);

/// How many answers make the clock good enough for [`CLOCK_INTERVAL`].
pub const CLOCK_BURST: usize = 8;

/// The largest sum of steps that a guest accepts in the clock of a connected host. The sum decays by a twentieth of the
/// elapsed time: 3 s a minute. A longer sleep ends a direct link, after [`GUEST_QUIET`] plus [`PING_TIMEOUT`] at the
/// latest. A relayed link may outlast it, so a clock that stood still during a longer silence does not count.
pub const CLOCK_STEP: Duration = Duration::from_millis(3_400);

/// A new host resets the room's time if it is later than this. A dishonest host can report any time, and near the end
/// of the range of [`Offset`](seesaw_protocol::time::Offset) the clocks would never agree again.
pub const LATEST_TIME: RoomTime = RoomTime::from_micros(1 << 62);

// The search for the host.

/// How many host addresses a room has at the signalling server. One is enough, unless the address of
/// a vanished host stays taken; a server keeps it for up to a minute and a half. This number allows
/// for two such hosts in that time.
pub const HOST_ADDRESSES: u8 = 3;

/// A player that looks for the host dials the further host addresses if the first has not answered
/// after this time.
pub const NEXT_HOST_ADDRESS_AFTER: Duration = Duration::from_secs(1);

/// How often a host that is not registered at the first host address tries to register there, or to
/// meet the host that is.
pub const HOST_ADDRESS_RETRY: Duration = Duration::from_secs(5);

/// How often a player without a host dials again.
pub const DISCOVERY_RETRY: Duration = Duration::from_secs(2);

/// A newcomer's session ends with [`Ending::NoRoute`](crate::Ending::NoRoute) after this many sweeps in a row got an
/// answer but opened no channels. A sweep dials every address at which the host may be. One sweep proves
/// nothing: the host's page may have been suspended.
pub const NO_ROUTE_SWEEPS: u32 = 2;

/// Replaces `NO_ROUTE_SWEEPS` if channels did open, which shows that there is a path.
pub const BROKEN_OFF_SWEEPS: u32 = 4;

/// How often a newcomer dials again while nobody hosts the room.
pub const ABSENT_RETRY: Duration = Duration::from_secs(5);

// A change of host.

/// The first and the longest pause between two attempts at a standby link with the same player.
pub const STANDBY_RETRY: (Duration, Duration) = (Duration::from_secs(2), Duration::from_secs(60));

/// How long the other guests wait for a successor's claim before it is the next one's turn.
pub const CLAIM_TIMEOUT: Duration = Duration::from_millis(1_500);

/// A player that takes the host's place closes its links with players who have not answered a ping for this
/// long.
pub const SILENCE_AT_CLAIM: Duration = Duration::from_secs(1);

/// The minimum time between two terms with which a host outbids one rival. It keeps two hosts that both take themselves
/// for the incumbent within [`CLAIMS`] and [`TERMS`], until one of them notices that its socket is dead.
pub(crate) const OUTBID_PAUSE: Duration = Duration::from_secs(1);

/// For how long a host that has just taken over, or was alone, waits for players who were connected before.
/// Until then its application should take no decision that needs them.
pub const NEW_HOST_TIMEOUT: Duration = Duration::from_secs(3);

/// A host that was lost gets its place back if its page is loaded again within this time.
pub const HAND_BACK_TIME: Duration = Duration::from_secs(30);

/// Replaces [`HAND_BACK_TIME`] if the host's page was not reloaded, because its network failed or its phone slept for a
/// moment. After more time it may have come back through another network, in which not everybody can reach it.
pub const SHORT_ABSENCE: Duration = Duration::from_secs(10);

/// How long a member that was lost counts as away from a lobby. A host gets its place back if it returns to that lobby
/// within this time, and everybody can use the relay. That is long enough to send the invitation from a phone, and to
/// read the first replies.
pub const AWAY_TIME: Duration = Duration::from_mins(5);

/// After a shorter sleep or stall, a host's guests have often not given up yet.
pub(crate) const BRIEF_SLEEP: Duration = Duration::from_secs(5);

/// How long a host that returns to a lobby expects to find its guests, and then to be asked to host again. Each step
/// takes about a second. After this time, the page accepts that it is alone or a guest.
pub(crate) const LOBBY_RETURN: Duration = Duration::from_secs(5);

/// A host that is lost again so soon after it got its place back has no [`SHORT_ABSENCE`] to return in. Otherwise a bad
/// network would change the host again and again. This limits neither the hand-back after a reload, nor
/// that in a lobby, whose host may go to a chat several times in a minute.
pub const HAND_BACK_PAUSE: Duration = Duration::from_secs(60);

/// How often a host repeats its request that a player take over: the former host, or anybody if this host is a display.
/// The interval is long enough for that player to synchronise its clock.
pub const HAND_BACK_INTERVAL: Duration = Duration::from_secs(1);

// Who is connected.

/// The most players in a room that is not yet a *crowd*.
pub(crate) const SMALL_ROOM: usize = 16;

/// The shortest time between two reports of a crowd's arrivals and departures. A report goes to every guest, so one for
/// each arrival would cost the square of the players. A new successor is reported at once.
pub(crate) const REPORT_INTERVAL: Duration = Duration::from_secs(1);

// The room's state.

/// The maximum number of players that a room remembers, including those who left or were removed: four times as many as
/// may be connected at once. At the bound, a newcomer is refused, and a merge of two partitioned groups keeps the
/// members with the lowest seats. A room with a [shared state](crate::shared) forgets the members who have been away
/// longest instead.
pub const MEMBERS: usize = 4 * PLAYERS;

/// The maximum number of players that a room with a shared state remembers. One place stays free, so the room is never
/// full.
pub(crate) const REMEMBERED: usize = MEMBERS - 1;

/// How many of the [`REMEMBERED`] places are kept for the players whom a page has seen itself. The other places suffice
/// for all connected players, whose entries reach a guest before it learns that they are connected.
pub(crate) const MET: usize = REMEMBERED - PLAYERS;

/// How many removals a room with a shared state remembers, however old they are. With their signers and the connected
/// players they fit into [`MET`]. An earlier removal is forgotten like an absent member.
pub(crate) const SPARED_REMOVALS: usize = 100;

// Deltas.

/// The maximum number of entries in one control message. Profiles have 201 bytes each at most, so a message stays
/// below 16 KiB.
pub const ENTRIES_PER_MESSAGE: usize = 80;

// Numbers that only rise. A peer that could raise them at will could use them up.

/// How fast peers may raise the term number. The burst exceeds the changes of host that a partitioned group can have
/// had, and the rate is too low to exhaust the numbers. A change of host takes more than a second.
pub const TERMS: Rate = Rate { burst: 256, per_second: 1 };

/// Replaces [`TERMS`] where a [newcomer may host](crate::Conditions::newcomer_may_host). Such a room begins again at
/// term 1 whenever it is empty, and a member may return after years, so two honest pages can be any part of the room's
/// life apart. At a hundred changes of host a day, a host can outbid the terms of 28 years.
pub(crate) const LASTING_TERMS: Rate = Rate { burst: 1 << 22, per_second: 1 };

/// To outbid rivals, a host raises its own term this many times more slowly than [`TERMS`] allows. So rivals can't push
/// the term beyond what the guests accept, even a guest that was away for ten minutes.
pub const OWN_TERM_COST: u32 = 4;

/// The highest term number that a player accepts if it knows no term yet: half of the range, which leaves enough
/// numbers for a century.
pub const FIRST_TERM: u32 = u32::MAX / 2;

/// The highest seat number. The members of a room have lower seats, unless it was partitioned many times. The host of a
/// shared state renumbers the seats when it reaches this number.
pub const SEATS: u32 = 2_048;

/// How much a player's incarnation can have risen since anybody heard of it.
pub const INCARNATION_JUMP: u16 = 4_096;

// Rate limits on what a peer sends. They apply per link, or per player for expensive requests.

/// The rate limit on messages received on one link. A host sends each guest 30 a second in a room of a hundred, and 60
/// a second in a room of sixteen.
pub const MESSAGES: Rate = Rate { burst: 1_500, per_second: 300 };

/// How many refused messages a link may carry before it is closed.
pub const REFUSALS: u32 = 8;

/// How many messages that [may only be late](crate::RefusalReason::may_be_late) a link may carry at once before it is
/// closed: ten seconds of live messages.
pub const LATE_MESSAGES: u32 = 600;

/// The rate limit on those messages. An honest peer sends a live message a frame at most, so it keeps its link however
/// often it is behind.
pub(crate) const LATE: Rate = Rate { burst: LATE_MESSAGES, per_second: 100 };

/// The rate limit on answering a peer's pings. A guest sends 16 a second until its clock is synchronised, and then one
/// a second, or up to 13 as the successor. A successor that raises false suspicions can make a guest send
/// [`CONFIRMING_PINGS`] for each [`WATCH_QUIET`] and for each clock ping.
pub const PINGS: Rate = Rate { burst: 80, per_second: 50 };

/// How many digests of a peer are compared at once, and each second after that. A peer sends
/// one of them a second, a digest for each checksum that differs from its own, and one whenever the host changes.
/// The burst covers a [`BACKLOG`] on the control channel, during which the live channel may keep the link open.
pub const DIGESTS: Rate = Rate { burst: 160, per_second: 4 };

/// How many pulls of a peer are answered at once, and each second after that. A peer sends one for
/// each checksum or digest at most.
pub const PULLS: Rate = Rate { burst: 32, per_second: 4 };

/// The rate limit on the bytes sent in answer to a peer's pulls. The whole state of a hundred players has 200 kB. The
/// sustained rate of 64 kB a second is several times what a busy host of a hundred sends each guest.
pub const ANSWER_BYTES: Rate = Rate { burst: 1 << 20, per_second: 64 << 10 };

/// How many claims of a peer are considered at once, and each second after that. A peer
/// sends a claim for each change of host, and one for each digest until both know the same term.
pub const CLAIMS: Rate = Rate { burst: DIGESTS.burst + 32, per_second: 2 };

/// How many suspicions of a peer are considered at once, and each second after that. The successor sends one for
/// each [`WATCH_RETRY`] while its host is silent, and the others answer each of them.
pub const SUSPICIONS: Rate = Rate { burst: 80, per_second: 20 };

/// The rate limit on verifying a host's signatures. The burst covers the largest state that a newcomer gets, with
/// the [further work](crate::Checks::add_work) that its application needs to check it. A host with
/// several guests accepts half as many from each, because it forwards them. A verification takes about 100 µs.
pub const SIGNATURES: Rate = Rate { burst: 32_768, per_second: 128 };

/// How many messages with false proofs a guest may send at once, and each second after that. Each costs up to
/// some tens of milliseconds to check. An honest guest that a player has deceived sends one for each
/// digest at most.
pub const FALSE_PROOFS: Rate = Rate { burst: 8, per_second: 1 };

// The shell.

/// How many inputs may wait for the session: what 100 peers with 60 messages a second send in two thirds of a second.
/// In a full queue, a live message or a frame is dropped, and a control message closes its link.
///
/// A page empties its queue in each callback, so messages fill the queue only after a panic has stopped the session.
/// The messages for a frozen or overloaded page wait in its browser instead, and the page then reads any number of
/// them, one by one. A bot with a full queue stops reading its sockets.
pub const INPUT_QUEUE: usize = 4_096;

/// The maximum number of events that wait for the shell. Further ones are not reported.
pub const EVENTS: usize = 64;

/// How often the session saves itself, at most.
pub const SAVE_INTERVAL: Duration = Duration::from_secs(1);

/// A player who leaves and is back within this time has only loaded its page again, and nobody is told
/// that it left.
pub const RELOAD_TIME: Duration = Duration::from_secs(5);

// The log.

/// The rate limit on the log lines of one topic: 60 at once, and then one in three seconds, which is more than a
/// busy application needs. Further lines are dropped, and the log says so.
pub(crate) const LOG_LINES: Rate = Rate { burst: 60 * LOG_LINE_COST, per_second: 1 };

/// How many tokens of [`LOG_LINES`] a line takes.
pub(crate) const LOG_LINE_COST: u32 = 3;

/// The shortest stall that is logged. Shorter ones are common on slow devices, and hardly ever cost a host its place.
pub(crate) const LOGGED_STALL: Duration = Duration::from_millis(400);
