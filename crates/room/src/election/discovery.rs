//! The search for the host, as values: which addresses are dialled when, and who may take the
//! host's place meanwhile. A *sweep* dials every address at which the host may be.
//!
//! A guest may fail to connect to the new host although that host has answered its offer to connect. The answer shows
//! that the host is alive, so the guest tries once more before it claims a term itself.

use alloc::vec::Vec;
use core::time::Duration;

use protocol::id::PlayerId;
use protocol::limits::PROTOCOL_VERSION;
use protocol::time::Instant;

use crate::connections::Failure;
use crate::input::LinkId;
use crate::limits;
use crate::status::Ending;

/// A search for the host.
#[derive(Clone, Debug)]
pub(crate) struct Discovery {
    /// The players who may claim the host's place, in this order. Empty for a player who was in no
    /// room, or who came back to it alone.
    line: Vec<PlayerId>,
    /// The deadline for a claim by the first player in line.
    patience_until: Instant,
    /// Whether the claim waits for one more sweep if a dial was answered, and no connection was made.
    has_second_try: bool,
    dialling: Dialling,
    /// The links that were dialled and are still being made.
    dials: Vec<LinkId>,
    /// Whether anybody answered a dial of this sweep, but no connection was made.
    was_answered: bool,
    /// Whether the channels of a dial of this sweep were open.
    had_path: bool,
    /// How many sweeps in a row had a dial that was answered but led to no connection.
    answered_sweeps: u32,
    /// Whether there may be a host that no dial of this sweep has reached: a dial led to a player who
    /// does not host, or its offer was lost.
    is_undecided: bool,
    /// The refusal received from a dialled peer. That peer is not necessarily in the room.
    refusal: Option<Ending>,
    /// Whether the last whole sweep has found nobody.
    found_nobody: bool,
}

/// How far a sweep is. It begins at the addresses where the host most likely is. A host
/// that vanished may still hold the first host address, so the further ones are dialled too.
#[derive(Clone, Copy, Debug)]
enum Dialling {
    /// The sweep begins then.
    From(Instant),
    /// The first addresses were dialled; the further ones are next at this time.
    FirstUntil(Instant),
    /// All addresses were dialled.
    Everywhere,
}

/// The next step of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum DiscoveryStep {
    /// Dial the known host and the first host address.
    DialFirst,
    /// Dial the further host addresses.
    DialFurther,
    /// Every dial of the sweep has failed.
    Conclude,
}

/// Why a dial is over.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DialEnd {
    /// Its link is gone.
    Gone(Failure),
    /// Somebody who may not be in the room has turned this player away.
    Refused(Ending),
    /// It led to a player who does not host.
    MetGuest,
    /// It led to a removed player, who does not count.
    MetRemoved,
}

/// The relation between the room and a player that looks for its host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Searcher {
    /// The player is no member, and waits for a host.
    Newcomer,
    /// The player is no member, but begins the room anew if it finds nobody. Either its application allows that, or
    /// the player was a member with a version of the page whose saved state this page can't read.
    Founder,
    /// The player is a member. If it finds nobody, it hosts the room itself.
    Member,
}

/// The meaning of a sweep in which every dial failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Conclusion {
    /// Dial again after a pause.
    TryAgain,
    /// This player can't join.
    End(Ending),
    /// Everybody in line has had its time, so the room goes on with this player.
    Claim,
}

impl Discovery {
    /// A search by a player who waits for nobody's claim.
    pub(super) fn new(now: Instant) -> Self {
        Self::begin(Vec::new(), now + limits::CLAIM_PATIENCE, now)
    }

    /// A search after the host was lost: the first in line gets some time for its claim before
    /// anything is dialled.
    pub(super) fn after_loss(line: Vec<PlayerId>, now: Instant) -> Self {
        let patience = limits::CLAIM_PATIENCE;
        Self::begin(line, now + patience, now + patience / 2)
    }

    /// A search for a host that another player has heard of. There is time for two sweeps
    /// before this player claims the host's place itself, also if the first one takes all of
    /// [`limits::LINK_TIMEOUT`].
    pub(super) fn of_living_host(me: PlayerId, now: Instant) -> Self {
        let search = Self::begin(Vec::from([me]), now + limits::LINK_TIMEOUT, now);
        Self { has_second_try: true, ..search }
    }

    fn begin(line: Vec<PlayerId>, patience_until: Instant, dial_at: Instant) -> Self {
        Self {
            line,
            patience_until,
            has_second_try: false,
            dialling: Dialling::From(dial_at),
            dials: Vec::new(),
            was_answered: false,
            had_path: false,
            answered_sweeps: 0,
            is_undecided: false,
            refusal: None,
            found_nobody: false,
        }
    }

    /// The players who may claim the host's place, in this order.
    pub(crate) fn line(&self) -> &[PlayerId] {
        &self.line
    }

    /// Whether nobody hosts the room, as far as this search has found out.
    pub(crate) fn found_nobody(&self) -> bool {
        self.found_nobody
    }

    /// Whether it is this player's turn to claim the host's place. `is_answered` says whether a
    /// dialled link was answered: then somebody is there, and the link's own time-out bounds the
    /// wait.
    pub(super) fn advance_line(
        &mut self,
        now: Instant,
        me: PlayerId,
        is_answered: &dyn Fn(LinkId) -> bool,
    ) -> bool {
        if self.patience_until > now || self.line.is_empty() {
            return false;
        }
        if self.dials.iter().any(|&id| is_answered(id)) {
            self.patience_until = now + limits::CLAIM_PATIENCE;
            return false;
        }
        if self.was_answered && core::mem::take(&mut self.has_second_try) {
            // A dial whose offer was lost would hold the next sweep back until the patience is over.
            if matches!(self.dialling, Dialling::Everywhere) {
                self.dialling = Dialling::From(now);
            }
            self.patience_until = now + limits::DISCOVERY_RETRY + limits::CLAIM_PATIENCE;
            return false;
        }
        if self.line.first() != Some(&me) {
            self.line.remove(0);
            self.patience_until = now + limits::CLAIM_PATIENCE;
        }
        self.line.first() == Some(&me)
    }

    pub(super) fn extend_deadlines(&mut self, span: Duration) {
        self.patience_until = self.patience_until + span;
    }

    /// The step that is due, if any.
    pub(super) fn next_step(&self, now: Instant, is_server_open: bool) -> Option<DiscoveryStep> {
        let is_idle = self.dials.is_empty();
        match self.dialling {
            Dialling::From(at) => (at <= now && is_server_open).then_some(DiscoveryStep::DialFirst),
            Dialling::FirstUntil(at) => {
                (at <= now || is_idle).then_some(DiscoveryStep::DialFurther)
            }
            Dialling::Everywhere => is_idle.then_some(DiscoveryStep::Conclude),
        }
    }

    /// When something is due next.
    pub(super) fn next_wake(&self, now: Instant) -> Option<Instant> {
        let patience = (!self.line.is_empty()).then_some(self.patience_until);
        let dial = match self.dialling {
            Dialling::From(at) | Dialling::FirstUntil(at) => Some(at).filter(|&at| at > now),
            Dialling::Everywhere => None,
        };
        patience.into_iter().chain(dial).min()
    }

    /// The dials of a step begin.
    pub(super) fn begin_dials(&mut self, step: DiscoveryStep, now: Instant) {
        self.dialling = Dialling::Everywhere;
        if step == DiscoveryStep::DialFirst {
            self.was_answered = false;
            self.had_path = false;
            self.is_undecided = false;
            self.dialling = Dialling::FirstUntil(now + limits::NEXT_HOST_ADDRESS_AFTER);
        }
    }

    pub(super) fn record_dial(&mut self, id: LinkId) {
        self.dials.push(id);
    }

    /// Records how a dial has ended. Ignores links that this search did not dial.
    pub(super) fn end_dial(&mut self, id: LinkId, end: DialEnd) {
        let Some(position) = self.dials.iter().position(|&dial| dial == id) else { return };
        self.dials.remove(position);
        match end {
            DialEnd::Gone(Failure::NotOpened { answered }) => self.was_answered |= answered,
            DialEnd::Gone(Failure::BrokenOff) => {
                self.was_answered = true;
                self.had_path = true;
            }
            DialEnd::MetGuest | DialEnd::Gone(Failure::OfferLost) => self.is_undecided = true,
            DialEnd::Refused(ending) => self.refusal = Some(ending),
            DialEnd::MetRemoved => {}
        }
    }

    /// Gives up all dials, and returns their links.
    pub(super) fn take_dials(&mut self) -> Vec<LinkId> {
        core::mem::take(&mut self.dials)
    }

    /// Ends a sweep in which every dial failed, and returns what follows.
    pub(super) fn conclude(
        &mut self,
        now: Instant,
        searcher: Searcher,
        is_server_open: bool,
    ) -> Conclusion {
        let may_claim = searcher != Searcher::Newcomer;
        self.found_nobody = !self.was_answered && !self.is_undecided && is_server_open;
        let is_absent = self.found_nobody && !may_claim;
        let pause = if is_absent { limits::ABSENT_RETRY } else { limits::DISCOVERY_RETRY };
        self.dialling = Dialling::From(now + pause);
        let refusal = self.refusal.take().filter(|&refusal| self.is_final(refusal, searcher));
        self.answered_sweeps = if self.was_answered { self.answered_sweeps + 1 } else { 0 };
        let sweeps =
            if self.had_path { limits::BROKEN_OFF_SWEEPS } else { limits::NO_ROUTE_SWEEPS };
        let has_no_route = self.answered_sweeps >= sweeps && searcher != Searcher::Member;
        if let Some(ending) = refusal.or(has_no_route.then_some(Ending::NoRoute)) {
            Conclusion::End(ending)
        } else if may_claim && self.found_nobody && self.line.is_empty() {
            Conclusion::Claim
        } else {
            Conclusion::TryAgain
        }
    }

    /// Whether a refusal ends this player's session, if no dial has led to the host.
    ///
    /// - A newcomer's session ends with every refusal.
    /// - Otherwise a version refusal is final only if the peer's version is later and nobody else is in line.
    /// - Any other refusal is final for a founder, but not for a member, which can go on without strangers.
    fn is_final(&self, refusal: Ending, searcher: Searcher) -> bool {
        match refusal {
            _ if searcher == Searcher::Newcomer => true,
            Ending::Version { theirs } => theirs > PROTOCOL_VERSION && self.line.len() <= 1,
            _ => searcher != Searcher::Member,
        }
    }
}

#[cfg(test)]
mod tests;
