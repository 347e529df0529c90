//! The search for the host: when to dial which addresses, and whose turn it is to claim the next term meanwhile. A
//! *sweep* dials every address at which the host may be.
//!
//! A guest may fail to connect to the new host although that host has answered its offer to connect. The answer shows
//! that the host is alive, so the guest tries once more before it claims a term itself.

use alloc::vec::Vec;
use core::time::Duration;

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::limits::PROTOCOL_VERSION;
use seesaw_protocol::time::Instant;

use crate::connections::Failure;
use crate::input::LinkId;
use crate::limits;
use crate::status::Ending;

/// A search for the host.
#[derive(Clone, Debug)]
pub(crate) struct Discovery {
    /// The rest of the line of succession: the players who may claim the next term, in this order. Empty if this player
    /// waits for nobody's claim.
    succession: Vec<PlayerId>,
    /// The deadline for a claim by the first player in line.
    claim_deadline: Instant,
    /// Whether the claim waits for one more sweep if a dial was answered, and no connection was made.
    has_second_try: bool,
    dialling: Dialling,
    /// The links that were dialled and are still being made.
    dials: Vec<LinkId>,
    /// Whether anybody answered a dial of this sweep, but no connection was made.
    was_dial_answered: bool,
    /// Whether the channels of a dial of this sweep were open.
    had_open_channels: bool,
    /// How many sweeps in a row had a dial that was answered but led to no connection.
    answered_sweeps: u32,
    /// Whether there may be a host that no dial of this sweep has reached: a dial led to a player who
    /// does not host, or its offer was lost.
    may_have_missed_host: bool,
    /// The refusal received from a dialled peer. That peer is not necessarily in the room.
    refusal: Option<Ending>,
    /// Whether the last whole sweep has found nobody.
    found_nobody: bool,
}

/// The progress of a sweep. A sweep first dials the known host and the first host address. It then dials the other host
/// addresses, because a vanished host may still occupy the first one.
#[derive(Clone, Copy, Debug)]
enum Dialling {
    /// The sweep begins at this time.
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
    /// The player is no member, but begins the room again if it finds nobody. Either its application allows that, or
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
    /// Nobody was found, and nobody else is waited for, so this player claims the next term.
    Claim,
}

impl Discovery {
    /// A search by a player who waits for nobody's claim.
    pub(super) fn new(now: Instant) -> Self {
        Self::begin(Vec::new(), now + limits::CLAIM_TIMEOUT, now)
    }

    /// A search after the host was lost. Nothing is dialled at first, because the successor's claim normally arrives on
    /// the standby link.
    pub(super) fn after_loss(succession: Vec<PlayerId>, now: Instant) -> Self {
        let timeout = limits::CLAIM_TIMEOUT;
        Self::begin(succession, now + timeout, now + timeout / 2)
    }

    /// A search for a host that is believed to be alive. If a dial is answered but fails, there is time for a second
    /// sweep before this player claims a term itself, even if the first sweep takes all of [`limits::LINK_TIMEOUT`].
    pub(super) fn of_living_host(me: PlayerId, now: Instant) -> Self {
        let search = Self::begin(Vec::from([me]), now + limits::LINK_TIMEOUT, now);
        Self { has_second_try: true, ..search }
    }

    fn begin(succession: Vec<PlayerId>, claim_deadline: Instant, dial_at: Instant) -> Self {
        Self {
            succession,
            claim_deadline,
            has_second_try: false,
            dialling: Dialling::From(dial_at),
            dials: Vec::new(),
            was_dial_answered: false,
            had_open_channels: false,
            answered_sweeps: 0,
            may_have_missed_host: false,
            refusal: None,
            found_nobody: false,
        }
    }

    /// The players who may claim the host's place, in this order.
    pub(crate) fn succession(&self) -> &[PlayerId] {
        &self.succession
    }

    /// Whether nobody hosts the room, as far as this search has found out.
    pub(crate) fn found_nobody(&self) -> bool {
        self.found_nobody
    }

    /// Rule 4: passes the turn to the next player in the line of succession if the first has missed its deadline.
    /// Returns whether this player should claim now. `is_answered` says whether the offer on a dialled link was
    /// answered.
    pub(super) fn advance_succession(
        &mut self,
        now: Instant,
        me: PlayerId,
        is_answered: &dyn Fn(LinkId) -> bool,
    ) -> bool {
        if self.claim_deadline > now || self.succession.is_empty() {
            return false;
        }

        if self.dials.iter().any(|&id| is_answered(id)) {
            // A dial was answered, possibly by the host, so wait for that link to open or to time out.
            self.claim_deadline = now + limits::CLAIM_TIMEOUT;
            return false;
        }

        if self.was_dial_answered && self.has_second_try {
            // The answer shows that the host is alive, although no connection was made. Allow one more sweep.
            self.has_second_try = false;
            // Don't wait for the remaining dials: one whose offer was lost would delay that sweep past the deadline.
            if matches!(self.dialling, Dialling::Everywhere) {
                self.dialling = Dialling::From(now);
            }
            self.claim_deadline = now + limits::DISCOVERY_RETRY + limits::CLAIM_TIMEOUT;
            return false;
        }

        // The first player in line has missed its turn. This player never skips itself.
        if self.succession.first() != Some(&me) {
            self.succession.remove(0);
            self.claim_deadline = now + limits::CLAIM_TIMEOUT;
        }
        self.succession.first() == Some(&me)
    }

    /// Extends the wait for a claim by a span in which this page was stalled.
    pub(super) fn extend_deadlines(&mut self, span: Duration) {
        self.claim_deadline = self.claim_deadline + span;
    }

    /// The step that is due, if any.
    pub(super) fn next_step(&self, now: Instant, is_server_open: bool) -> Option<DiscoveryStep> {
        let all_dials_ended = self.dials.is_empty();
        match self.dialling {
            Dialling::From(at) if at <= now && is_server_open => Some(DiscoveryStep::DialFirst),
            Dialling::FirstUntil(at) if at <= now || all_dials_ended => {
                Some(DiscoveryStep::DialFurther)
            }
            Dialling::Everywhere if all_dials_ended => Some(DiscoveryStep::Conclude),
            _ => None,
        }
    }

    /// The earlier of the deadline for a claim and the time of the next dials.
    pub(super) fn next_wake(&self, now: Instant) -> Option<Instant> {
        let claim_deadline = (!self.succession.is_empty()).then_some(self.claim_deadline);
        let next_dial = match self.dialling {
            Dialling::From(at) | Dialling::FirstUntil(at) if at > now => Some(at),
            // The sweep waits for the server, or for its dials to end.
            _ => None,
        };
        claim_deadline.into_iter().chain(next_dial).min()
    }

    /// Records that the addresses of `step` are being dialled. The first step starts a new sweep.
    pub(super) fn begin_dials(&mut self, step: DiscoveryStep, now: Instant) {
        if step == DiscoveryStep::DialFirst {
            self.was_dial_answered = false;
            self.had_open_channels = false;
            self.may_have_missed_host = false;
            self.dialling = Dialling::FirstUntil(now + limits::NEXT_HOST_ADDRESS_AFTER);
        } else {
            self.dialling = Dialling::Everywhere;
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
            DialEnd::Gone(Failure::NotOpened { answered: true }) => self.was_dial_answered = true,
            DialEnd::Gone(Failure::BrokenOff) => {
                self.was_dial_answered = true;
                self.had_open_channels = true;
            }
            DialEnd::MetGuest | DialEnd::Gone(Failure::OfferLost) => {
                self.may_have_missed_host = true;
            }
            DialEnd::Refused(ending) => self.refusal = Some(ending),
            DialEnd::MetRemoved | DialEnd::Gone(Failure::NotOpened { answered: false }) => {}
        }
    }

    /// Gives up all dials, and returns their links.
    pub(super) fn take_dials(&mut self) -> Vec<LinkId> {
        core::mem::take(&mut self.dials)
    }

    /// Ends a sweep in which every dial failed, schedules the next sweep, and returns what this player should do.
    /// `needs_same_host` says that the application must not go on beside a host of another version.
    pub(super) fn conclude(
        &mut self,
        now: Instant,
        searcher: Searcher,
        is_server_open: bool,
        needs_same_host: bool,
    ) -> Conclusion {
        // Without the server, a failed dial does not show that its address is free.
        self.found_nobody = !self.was_dial_answered && !self.may_have_missed_host && is_server_open;
        self.answered_sweeps = if self.was_dial_answered { self.answered_sweeps + 1 } else { 0 };

        // Rule 1: a mere newcomer never claims, so in an empty room it waits for a host.
        let may_claim = searcher != Searcher::Newcomer;
        let waits_for_host = self.found_nobody && !may_claim;
        let retry_delay =
            if waits_for_host { limits::ABSENT_RETRY } else { limits::DISCOVERY_RETRY };
        self.dialling = Dialling::From(now + retry_delay);

        // A refusal counts only for the sweep in which it arrived.
        let refusal = self.refusal.take();
        if let Some(ending) = refusal
            && self.is_refusal_final(ending, searcher, needs_same_host)
        {
            return Conclusion::End(ending);
        }

        // A non-member gives up after several sweeps in which somebody answered but no link was established.
        let max_sweeps = if self.had_open_channels {
            limits::BROKEN_OFF_SWEEPS
        } else {
            limits::NO_ROUTE_SWEEPS
        };
        if self.answered_sweeps >= max_sweeps && searcher != Searcher::Member {
            Conclusion::End(Ending::NoRoute)
        } else if may_claim && self.found_nobody && self.succession.is_empty() {
            Conclusion::Claim
        } else {
            Conclusion::TryAgain
        }
    }

    /// Whether a refusal ends this player's session, if no dial has led to the host.
    ///
    /// - A newcomer's session ends with every refusal.
    /// - Otherwise a version refusal is final if nobody else is in line, unless this page may go on beside an older host.
    /// - Any other refusal is final for a founder, but not for a member, which can go on without strangers.
    fn is_refusal_final(&self, refusal: Ending, searcher: Searcher, needs_same_host: bool) -> bool {
        match refusal {
            _ if searcher == Searcher::Newcomer => true,
            Ending::Version { theirs } => {
                (needs_same_host || theirs > PROTOCOL_VERSION) && self.succession.len() <= 1
            }
            _ => searcher != Searcher::Member,
        }
    }
}

#[cfg(test)]
mod tests;
