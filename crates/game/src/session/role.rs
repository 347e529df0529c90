//! The part that this player has in the game: it looks for the host, is its guest, or hosts.

use alloc::vec::Vec;
use core::time::Duration;

use protocol::id::{PlayerId, Replica};
use protocol::limits::PLAYERS;
use protocol::stage::Term;
use protocol::time::Instant;

use super::broadcast::Broadcast;
use super::discovery::Discovery;
use crate::input::LinkId;
use crate::limits;
use crate::snapshot::Ending;

/// This player's part in the game.
#[derive(Clone, Debug)]
pub(super) enum Role {
    /// No host is known, or the host is not reached.
    Discovering(Discovery),
    /// Another player hosts.
    Guest(Guest),
    /// This player hosts.
    Host(Hosting),
    /// The page is hidden and may come back.
    Unloaded,
    /// The session is over.
    Ended(Ending),
}

/// The state of a player that is a guest.
#[derive(Clone, Copy, Debug)]
pub(super) struct Guest {
    host_link: LinkId,
    /// The last attempt at a standby link.
    standby: Option<StandbyDial>,
    /// The link to the successor that has asked whether the host is there.
    asked_by: Option<LinkId>,
    /// When the successor last asked.
    suspected_at: Option<Instant>,
    /// When a question last made this guest ping a host that it had heard.
    probed_at: Option<Instant>,
}

/// The other guests whom a guest tells that it hears nothing of the host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Tell {
    Nobody,
    /// The successor, which has asked on this link.
    Asker(LinkId),
    /// All of them, as the successor.
    Everybody,
}

/// An attempt at a standby link.
#[derive(Clone, Copy, Debug)]
struct StandbyDial {
    player: PlayerId,
    /// How long after it the next attempt may follow.
    pause: Duration,
    next_at: Instant,
}

/// The state of a player that hosts.
#[derive(Clone, Debug, Default)]
pub(super) struct Hosting {
    /// How many stages this player has called since it became the host.
    step: u32,
    /// The former host, whose place this player took because it was lost.
    pub(super) former: Option<FormerHost>,
    /// The player that this host has last asked to take its place.
    pub(super) asked: Option<PlayerId>,
    /// The players who were lost without a goodbye.
    lost: Vec<PlayerId>,
    /// The players for whom this host waits until it calls a stage by itself, and until when.
    awaited: Option<(Vec<PlayerId>, Instant)>,
    /// When the player that should host is asked next.
    pub(super) ask_at: Option<Instant>,
    /// The removals that wait for their signatures, each with the term in which it was ordered.
    pub(super) removals: Vec<(PlayerId, Term)>,
    /// The counts that wait to be sent to many guests at once.
    pub(super) broadcast: Broadcast,
}

/// A host that was lost, and may only be away for a moment.
#[derive(Clone, Copy, Debug)]
pub(super) struct FormerHost {
    replica: Replica,
    /// When it has been away for too long, if its page is loaded again.
    until: Instant,
    /// The same if its page was not loaded again.
    same_page_until: Instant,
}

impl FormerHost {
    /// A host that was just lost. If it was also lost shortly before, it gets its place back only if
    /// its page is loaded again.
    pub(super) fn new(replica: Replica, has_failed_before: bool, now: Instant) -> Self {
        let absence = if has_failed_before { Duration::ZERO } else { limits::SHORT_ABSENCE };
        Self { replica, until: now + limits::HAND_BACK_TIME, same_page_until: now + absence }
    }

    pub(super) fn player(self) -> PlayerId {
        self.replica.player
    }

    /// Whether this replica is the host, and is back in time.
    pub(super) fn is_back(&self, it: Replica, now: Instant) -> bool {
        let is_later =
            it.player == self.replica.player && it.incarnation > self.replica.incarnation;
        (is_later && now < self.until) || (it == self.replica && now < self.same_page_until)
    }

    /// The host, which is back in time, but has to wait for the end of a round.
    pub(super) fn kept(self, now: Instant) -> Self {
        let until = now + limits::HAND_BACK_TIME;
        Self { until, same_page_until: until, ..self }
    }
}

/// The part of an established link's peer, as seen by this player.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Relation {
    /// The host of this player.
    Host,
    /// A guest of this player.
    Guest,
    /// Another guest, on a standby link, or a former host.
    Other,
}

impl Role {
    /// A guest of the host at the other end of this link.
    pub(super) fn guest(host_link: LinkId) -> Self {
        Self::Guest(Guest {
            host_link,
            standby: None,
            asked_by: None,
            suspected_at: None,
            probed_at: None,
        })
    }

    /// A host that has just taken its place.
    pub(super) fn host(connected: Vec<PlayerId>, now: Instant) -> Self {
        let mut hosting = Hosting::default();
        hosting.wait_for(connected, now);
        Self::Host(hosting)
    }

    pub(super) fn is_host(&self) -> bool {
        matches!(self, Self::Host(_))
    }

    pub(super) fn is_ended(&self) -> bool {
        matches!(self, Self::Ended(_))
    }

    /// The link to the host, for a guest.
    pub(super) fn host_link(&self) -> Option<LinkId> {
        match self {
            Self::Guest(guest) => Some(guest.host_link),
            _ => None,
        }
    }

    /// The search for the host, while there is one.
    pub(super) fn discovery_mut(&mut self) -> Option<&mut Discovery> {
        match self {
            Self::Discovering(discovery) => Some(discovery),
            _ => None,
        }
    }

    /// The part of the peer at the other end of a link.
    pub(super) fn relation_to(&self, link: LinkId) -> Relation {
        match self {
            Self::Host(_) => Relation::Guest,
            Self::Guest(guest) if guest.host_link == link => Relation::Host,
            _ => Relation::Other,
        }
    }
}

impl Guest {
    pub(super) fn host_link(self) -> LinkId {
        self.host_link
    }

    /// When a player may be dialled again for a standby link; `None` if the last attempt was at
    /// another player.
    pub(super) fn standby_from(self, player: PlayerId) -> Option<Instant> {
        self.standby.filter(|dial| dial.player == player).map(|dial| dial.next_at)
    }

    /// The successor asks on this link whether the host is there.
    pub(super) fn record_question(&mut self, link: LinkId) {
        self.asked_by = Some(link);
    }

    /// Whether the successor waits for this guest's answer.
    pub(super) const fn is_asked(self) -> bool {
        self.asked_by.is_some()
    }

    /// The host was heard, so the successor gets no answer.
    pub(super) const fn forget_question(&mut self) {
        self.asked_by = None;
    }

    /// Nothing is heard of the host. Returns whom this guest has to tell so now.
    pub(super) fn take_suspicion(&mut self, now: Instant, is_successor: bool) -> Tell {
        if !is_successor {
            return self.asked_by.take().map_or(Tell::Nobody, Tell::Asker);
        }
        if self.next_question().is_some_and(|at| at > now) {
            return Tell::Nobody;
        }
        self.suspected_at = Some(now);
        Tell::Everybody
    }

    /// When the successor may ask again; `None` if it has never asked.
    pub(super) fn next_question(self) -> Option<Instant> {
        self.suspected_at.map(|at| at + limits::WATCH_RETRY)
    }

    /// Whether a question makes this guest ping its host now. If each one did, another guest could make this one
    /// flood the host.
    pub(super) fn take_probe(&mut self, now: Instant) -> bool {
        let is_due = self.probed_at.is_none_or(|at| at + limits::WATCH_QUIET <= now);
        if is_due {
            self.probed_at = Some(now);
        }
        is_due
    }

    /// There is a standby link.
    pub(super) fn record_standby_link(&mut self) {
        self.standby = None;
    }

    /// A player is dialled for a standby link. The pauses between such attempts grow, because there may be no
    /// path to that player.
    pub(super) fn record_standby_dial(&mut self, player: PlayerId, now: Instant) {
        let (shortest, longest) = limits::STANDBY_RETRY;
        let last = self.standby.filter(|dial| dial.player == player);
        let pause = last.map_or(shortest, |dial| (dial.pause * 2).min(longest));
        self.standby = Some(StandbyDial { player, pause, next_at: now + pause });
    }
}

impl Hosting {
    /// Whether this player may take the host's place: the host has asked it to, or only stands in for it.
    pub(super) fn yields_to(&self, player: PlayerId) -> bool {
        [self.asked, self.former.map(FormerHost::player)].contains(&Some(player))
    }

    /// A player was lost without a goodbye.
    pub(super) fn record_loss(&mut self, player: PlayerId) {
        if !self.lost.contains(&player) && self.lost.len() < PLAYERS {
            self.lost.push(player);
        }
    }

    /// Somebody has found this host, which was alone. The others whom it had lost may come back too.
    pub(super) fn wait_for_lost(&mut self, now: Instant) {
        let awaited = self.awaited.take().map(|(players, _)| players);
        awaited.into_iter().flatten().for_each(|player| self.record_loss(player));
        let lost = core::mem::take(&mut self.lost);
        self.wait_for(lost, now);
    }

    /// Waits for these players for some seconds.
    fn wait_for(&mut self, players: Vec<PlayerId>, now: Instant) {
        self.awaited = Some((players, now + limits::NEW_HOST_PATIENCE));
    }

    /// The players for whom this host waits, and until when.
    pub(super) fn awaited(&self, now: Instant) -> Option<(&[PlayerId], Instant)> {
        let (awaited, until) = self.awaited.as_ref().filter(|(_, until)| *until > now)?;
        Some((awaited, *until))
    }

    /// The number of the next stage that this host calls.
    pub(super) fn next_step(&mut self) -> u32 {
        self.step = self.step.saturating_add(1);
        self.step
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_player_to_whom_there_is_no_path_is_dialled_less_and_less_often() {
        let now = Instant::from_micros(1_000_000);
        let Role::Guest(mut guest) = Role::guest(LinkId(1)) else { unreachable!() };
        let [one, other] = [1, 2].map(PlayerId::from_random);
        let mut pause_of = |player| {
            guest.record_standby_dial(player, now);
            guest.standby_from(player).unwrap().saturating_since(now).as_secs()
        };
        assert_eq!([(); 7].map(|()| pause_of(one)), [2, 4, 8, 16, 32, 60, 60]);
        assert_eq!(pause_of(other), 2);
        assert_eq!(guest.standby_from(one), None);
    }
}
