//! The bounds and the intervals of the game: the reason for each number, and what happens at the bound. The limits of
//! the room beneath the game are re-exported from [`seesaw_room::limits`]. Bounds that both ends of a wire must agree
//! on are in [`seesaw_protocol::limits`].

use core::time::Duration;

use seesaw_protocol::limits::PLAYERS;
pub(crate) use seesaw_room::limits::AWAY_TIME;
pub use seesaw_room::limits::{
    ABSENT_RETRY, ANSWER_BYTES, BACKLOG, BACKOFF, BEACON_INTERVAL, BEACON_SOCKETS, BEACON_TIMEOUT,
    BROKEN_OFF_SWEEPS as BROKEN_OFF_ROUNDS, CANDIDATES, CLAIM_TIMEOUT, CLAIMS, CLOCK_BURST,
    CLOCK_BURST_INTERVAL, CLOCK_INTERVAL, CLOCK_RETRY, CLOCK_STEP, CONFIRMING_INTERVAL,
    CONFIRMING_PINGS, DIGESTS, DISCOVERY_RETRY, EARLY_MESSAGES, ENTRIES_PER_MESSAGE, EVENTS,
    FALSE_PROOFS, FIRST_TERM, FIRST_TIME, GUEST_QUIET, HAND_BACK_INTERVAL, HAND_BACK_PAUSE,
    HAND_BACK_TIME, HANDSHAKE_TIMEOUT, HOST_ADDRESS_RETRY, HOST_ADDRESSES, ICE_RESTART_AFTER,
    INCARNATION_JUMP, INPUT_QUEUE, LATE_MESSAGES as LATE_COUNTS, LATE_TICK, LATEST_TIME,
    LINK_TIMEOUT, LINKS, LONE_WATCH_QUIET, MAX_STALL, MEMBERS, MESSAGES, NEW_HOST_TIMEOUT,
    NEXT_HOST_ADDRESS_AFTER, NO_ROUTE_SWEEPS as NO_ROUTE_ROUNDS, OFFERS, OWN_TERM_COST, PING_RETRY,
    PING_TIMEOUT, PINGS, PULLS, REFUSALS, RELAYED_SUSPICION, RELAYED_TIMEOUT, RELOAD_TIME, Rate,
    SAVE_INTERVAL, SEATS, SERVER_ATTEMPTS, SHORT_ABSENCE, SIGNATURES, SILENCE_AT_CLAIM,
    SLEEP_THRESHOLD, STANDBY_QUIET, STANDBY_RETRY, STRANGERS, SUSPICION, SUSPICIONS, TAKEN_RETRY,
    TERMS, UNVERIFIED_BYTES, WAKING, WATCH_QUIET, WATCH_RETRY,
};

// A change of host.

/// How many lone terms a host remembers. A lone term is one in which another player hosted without any guest.
pub const LONE_TERMS: usize = 16;

// Rounds.

/// The most incarnations of one player that may write into one round: a reload every four seconds of
/// the longest round. The lowest ones are kept, and entries of further incarnations are refused.
pub const INCARNATIONS: usize = 16;

/// The most rounds of a match.
pub const ROUNDS: u8 = 9;

/// The fastest pace that counts as human, in presses a second of both keys together. Faster counts
/// are refused.
pub const PRESSES_PER_SECOND: u32 = 50;

/// How many presses may arrive at once beyond the steady pace: one second's worth. It covers the
/// difference between two clocks and the jitter between a press and its delta.
pub const PRESS_BURST: u32 = 50;

/// How many sections one pull may ask for: all that a game can have (the three fixed sections and
/// two for each round of two matches). Further sections wait for the next digest.
pub const SECTIONS_IN_PULL: usize = 3 + 2 * 2 * ROUNDS as usize;

/// How long after the host's call a countdown starts, so that every player sees the 3.
pub const COUNTDOWN_LEAD: Duration = Duration::from_millis(400);

/// The countdown before a round: 3, 2, 1.
pub const COUNTDOWN: Duration = Duration::from_secs(3);

/// A player that comes this long before the start of a round still plays it.
pub const LAST_ENTRY: Duration = Duration::from_secs(1);

/// How long a meeting of two partitioned groups lasts, from the arrival of the other group's host. Members who arrive
/// in that time get a countdown for the running round. They only have to connect, which takes at most [`LINK_TIMEOUT`].
/// Later arrivals wait for the next round.
pub(crate) const MEETING_DURATION: Duration = Duration::from_secs(10);

/// A page counts only as many presses as its host would have accepted this long ago, because the page's clock may be
/// ahead of the host's. The margin also leaves at least one press unused, which a seal needs. It takes up half of
/// [`PRESS_BURST`], and the other half allows for an uneven pace.
pub(crate) const PACE_MARGIN: Duration = Duration::from_millis(500);

/// A player closes its count this long after the round's end. A key event with a time stamp before
/// the end may still wait in the browser's queue until then.
pub const SEAL_GRACE: Duration = Duration::from_millis(100);

/// A player keeps the presses of this last part of a round to itself until everybody has closed its count. A quick
/// player makes two to four presses in that time. A longer time would make the others' bars visibly stand still,
/// and a page that crashes would lose more.
pub const HIDDEN_FINISH: Duration = Duration::from_millis(250);

/// How long after the end of a round the players reveal their final counts, even if somebody has not closed its own:
/// half of [`TALLY`], since a hash and a seal take as long to arrive.
pub const REVEAL_AFTER: Duration = Duration::from_millis(1_500);

/// How long the host waits for seals after the end of a round.
pub const TALLY: Duration = Duration::from_secs(3);

/// How long after the end of a round a host may take to forward the seals through a full uplink. With the commitments
/// that they need, those of a hundred players are 1.5 MB. What is left then goes at once, with the result.
pub(crate) const FORWARDING: Duration = Duration::from_secs(20);

/// For how long a result stays provisional for a connected player whose count is missing. By then a stalled link has
/// recovered or was closed ([`RELAYED_TIMEOUT`]). Without this bound one player could withhold every result.
pub const FINAL_TIMEOUT: Duration = Duration::from_secs(12);

/// A correction that was shown for less than this, because the next round began, is shown again with the next result.
pub(crate) const TIME_TO_READ: Duration = Duration::from_secs(2);

/// The furthest that a round's start may lie in the future: the countdown, plus a margin for the difference of two
/// clocks. A host whose page was reloaded may not know how long it was away.
pub const START_AHEAD: Duration = Duration::from_secs(3 + 30);

// Pauses.

/// How long the game waits for the host when all other players are ready to go on.
pub const HOST_TIMEOUT: Duration = Duration::from_secs(10);

/// How long a result waits for the host's answer to a newcomer who knocks. Anybody with the code can knock, so a pause
/// waits only once.
pub const ANSWER_TIME: Duration = Duration::from_secs(30);

/// How long a result goes on after that answer, so that the newcomer can connect.
pub(crate) const ARRIVAL_TIME: Duration = Duration::from_secs(8);

/// How much longer a result lasts at most while its host has the menu or a question open. That is time to remove a
/// player. A host who has walked away from the menu must not hold up the match for good.
pub const DECISION_TIME: Duration = Duration::from_secs(30);

/// How long a result goes on at least after the host has closed the menu, so that nobody is surprised by its end.
pub(crate) const AFTER_DECISION: Duration = Duration::from_secs(3);

/// How far ahead the deadline of a pause can be at most: the longest pause, and the margin of
/// [`START_AHEAD`].
pub const DEADLINE_AHEAD: Duration = Duration::from_secs(60 + 30);

/// A deadline of a pause that passed this long ago was missed, and [`POSTPONED`] follows. A host
/// may be late by [`NEW_HOST_TIMEOUT`].
pub const DEADLINE_MISSED_AFTER: Duration = Duration::from_secs(4);

/// How long a pause goes on after a missed deadline.
pub const POSTPONED: Duration = Duration::from_secs(5);

/// The most players in a game whose host reports at once who is ready. Each report has 12 bytes for each
/// player and goes to all of them, so in a game of a hundred one vote would make 120 kB.
pub const PROMPT_REPORTS: usize = 16;

// The replicated state.

/// The host closes the door when the game remembers this many players, and again after each further
/// [`PLAYERS`]. Somebody with the invitation could otherwise use up [`MEMBERS`] by joining again and again, and a new
/// invitation would not help. An honest game gets here only after twice as many players as can be connected.
pub const CROWDED: usize = 2 * PLAYERS;

/// The most rounds that a replica holds at once: those of the match, and of another one that a partitioned
/// group may have begun. The latest ones are kept.
pub const ROUNDS_HELD: usize = 2 * ROUNDS as usize;

/// How long a page keeps its own entries of a round after its state has lost them. Without them, a host
/// could show the page another match and then the first one again, and the page would contradict its
/// first count. After this time the others have begun another match, since one takes 80 seconds by
/// default. The entries are not kept for longer, because a player whose group was partitioned for several
/// matches may have to play rounds with the same numbers again.
pub const OWN_ENTRIES: Duration = Duration::from_secs(90);

/// The most rounds for which a page keeps its own entries: more than it can play in a match and in [`OWN_ENTRIES`].
/// Each takes up to 100 kB. In a round beyond the bound the page has no count.
pub const OWN_ROUNDS: usize = 64;

/// How many false proofs of a delta are checked. Each can cost 8,192 hashes, or 4 ms.
pub const FALSE_PROOFS_CHECKED: usize = 8;

/// The most replicas for which a guest shows unproved counts: enough for a full game in which every page has reloaded,
/// and some more. The counts of further replicas are shown only when their proofs arrive.
pub const UNPROVED_COUNTS: usize = 2 * PLAYERS + 32;

// Deltas.

/// The shortest time between two live deltas on one link: a frame.
pub const LIVE_INTERVAL: Duration = Duration::from_millis(16);

/// As the host, the time between two live deltas on one link for each connected player, if that is
/// more than a frame in all. A host sends the counts of all players to all players, which grows with
/// the square of their number. With this interval it sends at most a thousand live deltas a second:
/// to 16 players at every frame, and to 100 players ten times a second. If 100 players press as fast
/// as anybody can, it sends 7 Mbit/s in all.
pub const LIVE_INTERVAL_PER_PLAYER: Duration = Duration::from_millis(1);

/// The most players in a game whose host proves every count at once. With more, proofs would be most of
/// what it sends.
pub const FEW_PLAYERS: usize = 8;

/// The rate limit on urgent, reliable deltas on one link. Further changes are batched and sent at the interval of live
/// deltas. Otherwise one guest could make the host exceed the rate limits of all other guests.
pub const URGENT: Rate = Rate { burst: 64, per_second: 8 };

/// The most counts in one live message. At 24 bytes each at most, they fit into one packet: a UDP payload of
/// 1,200 bytes (RFC 8831 section 5) less the headers of DTLS (37) and SCTP (28). So the loss of a packet costs
/// one message.
pub const COUNTS_PER_PACKET: usize = 43;

// Anti-entropy.

/// How often the ends of a link compare their states while they may differ.
pub const DIGEST_INTERVAL: Duration = Duration::from_secs(1);

/// How often the ends of a link compare their states once both know that they are equal.
pub const SETTLED_DIGEST_INTERVAL: Duration = Duration::from_secs(5);

/// During a round, the shortest time between a host's comparisons with any two guests. The host of a large game sends
/// each guest the players' commitments with its comparison, so this spreads them: 0.5 MB over three seconds with 60
/// players. A queueing delay spreads them further into the round, and those that are left go with the seals.
pub(crate) const COMPARISON_TURN: Duration = Duration::from_millis(50);

/// A host's settled interval is this long for each player, if that is more than [`SETTLED_DIGEST_INTERVAL`] in all. An
/// idle host repeats its presence report with each comparison, and a lobby of 60 then takes 30 kbit/s.
pub(crate) const SETTLED_TURN: Duration = Duration::from_millis(250);

/// How often a guest in a large game pulls the counts of the running round. These counts differ all the time, and the
/// host sends their proofs unasked, but on the lossy channel.
pub const COUNTS_INTERVAL: Duration = Duration::from_secs(5);

/// In how many messages a guest may answer a pull: more than its whole state needs. The link is closed
/// when more arrive.
pub const ANSWER_PARTS: u32 = 64;

/// A guest starts over if this many digests in a row show that its host lacks entries that only a host can write.
/// Digests come a second apart at the least, and one pull repairs whatever the guest lacks.
pub const DIGESTS_AHEAD: u32 = 6;

// Numbers that only rise. A peer that could raise them at will could use them up.

/// How fast a host may raise its guest's match number. The burst is more than a group plays in an hour, and the rate is
/// too low to exhaust the numbers. The shortest match takes eight seconds.
pub const MATCHES: Rate = Rate { burst: 100, per_second: 1 };

/// The highest match number that a player accepts if it knows no match yet: half of the range.
pub const FIRST_MATCH: u16 = u16::MAX / 2;

/// How many matches a returning guest may be ahead of a host that has other guests. A group that is further ahead loses
/// its matches.
pub const CATCH_UP_MATCHES: u16 = 1;

// Rate limits on what this player sends.

/// How many votes a player may send at once, and each second after that: at most half of [`VOTES`]. A button on which
/// somebody holds the Enter key is clicked thirty times a second.
pub const OWN_VOTES: Rate = Rate { burst: 16, per_second: 4 };

/// How many reactions a player may show at once, and each second after that.
pub const OWN_REACTIONS: Rate = Rate { burst: 4, per_second: 1 };

/// The shortest time between two messages with gestures on one link. Ten a second look alive.
pub const GESTURE_INTERVAL: Duration = Duration::from_millis(100);

/// The most gestures in one message. At 19 bytes each at most, they fit into one packet.
pub const GESTURES_PER_MESSAGE: usize = 43;

// Rate limits on what a peer sends. They apply per link, or per player for expensive requests.

/// The rate limit on a peer's votes: one for each click of an impatient player, also during a stall of
/// [`RELAYED_TIMEOUT`].
pub const VOTES: Rate = Rate { burst: 64, per_second: 8 };

/// The rate limit on a peer's gestures. An honest peer sends about ten a second, also during such a stall.
pub const GESTURES: Rate = Rate { burst: 140, per_second: 15 };

/// The rate limit on the gestures that are reactions. The burst covers what an honest peer sends during such a stall.
/// The rate is twice the sender's, since a network may duplicate messages.
pub const REACTIONS: Rate = Rate { burst: 18, per_second: 2 };

/// The rate limit on the messages about seals, scores and departures from a peer that does not host. Such a peer sends
/// one every few seconds at most. None of a host's is answered, so those need no limit of their own.
pub const NOTICES: Rate = Rate { burst: 64, per_second: 4 };

/// How many hashes take as long as the verification of a signature.
pub const HASHES_PER_SIGNATURE: usize = 200;
