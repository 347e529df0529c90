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

    pub(super) fn excuse(&mut self, span: Duration) {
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
            (self.was_answered, self.had_path, self.is_undecided) = (false, false, false);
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
            DialEnd::Gone(Failure::BrokenOff) => (self.was_answered, self.had_path) = (true, true),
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
mod tests {
    use core::time::Duration;

    use super::*;

    const START: Instant = Instant::from_micros(1_000_000);
    const PATIENCE: Duration = limits::CLAIM_PATIENCE;
    const MICRO: Duration = Duration::from_micros(1);

    const NOBODY: &dyn Fn(LinkId) -> bool = &|_| false;

    fn dial(search: &mut Discovery, step: DiscoveryStep, link: LinkId) {
        search.begin_dials(step, START);
        search.record_dial(link);
    }

    fn player(bits: u64) -> PlayerId {
        PlayerId::from_random(bits)
    }

    #[test]
    fn everybody_in_line_has_some_time_for_its_claim() {
        let me = player(2);
        let mut search = Discovery::after_loss(Vec::from([player(1), me]), START);
        assert_eq!(search.next_wake(START), Some(START + PATIENCE / 2), "then it dials");
        assert!(!search.advance_line(START + PATIENCE - MICRO, me, NOBODY));
        assert!(search.advance_line(START + PATIENCE, me, NOBODY));
        assert_eq!(search.line(), [me]);

        let mut search = Discovery::after_loss(Vec::from([player(1), player(3), me]), START);
        assert!(!search.advance_line(START + PATIENCE, me, NOBODY), "it is player 3's turn");
        assert!(!search.advance_line(START + 2 * PATIENCE - MICRO, me, NOBODY));
        assert!(search.advance_line(START + 2 * PATIENCE, me, NOBODY));
    }

    /// Somebody is there: a connection is being made.
    #[test]
    fn nobody_claims_while_a_dial_is_answered() {
        let me = player(1);
        let mut search = Discovery::after_loss(Vec::from([me]), START);
        dial(&mut search, DiscoveryStep::DialFirst, LinkId(7));
        let answered: &dyn Fn(LinkId) -> bool = &|id| id == LinkId(7);
        assert!(!search.advance_line(START + PATIENCE, me, answered));
        assert!(!search.advance_line(START + 2 * PATIENCE - MICRO, me, NOBODY));
        assert!(search.advance_line(START + 2 * PATIENCE, me, NOBODY));
    }

    /// Lost packets can make one connection fail on a path that works.
    #[test]
    fn a_host_that_has_answered_is_dialled_once_more_before_a_claim() {
        let me = player(1);
        let timeout = START + limits::LINK_TIMEOUT;
        let failed = |mut search: Discovery, answered| {
            dial(&mut search, DiscoveryStep::DialFirst, LinkId(7));
            search.end_dial(LinkId(7), DialEnd::Gone(Failure::NotOpened { answered }));
            search
        };
        let mut search = failed(Discovery::of_living_host(me, START), true);
        let last = timeout + limits::DISCOVERY_RETRY + PATIENCE;
        let claims = [timeout, last - MICRO, last].map(|now| search.advance_line(now, me, NOBODY));
        assert_eq!(claims, [false, false, true]);

        let mut unanswered = failed(Discovery::of_living_host(me, START), false);
        assert!(unanswered.advance_line(timeout, me, NOBODY));
        let mut lost = failed(Discovery::after_loss(Vec::from([me]), START), true);
        assert!(lost.advance_line(timeout, me, NOBODY), "the others wait for this claim");
    }

    #[test]
    fn a_sweep_begins_where_the_host_most_likely_is() {
        let mut search = Discovery::new(START);
        assert_eq!(search.next_step(START - MICRO, true), None);
        assert_eq!(search.next_step(START, false), None, "the server is not reached");
        assert_eq!(search.next_step(START, true), Some(DiscoveryStep::DialFirst));
        dial(&mut search, DiscoveryStep::DialFirst, LinkId(1));
        let further = START + limits::NEXT_HOST_ADDRESS_AFTER;
        assert_eq!(search.next_wake(START), Some(further));
        assert_eq!(search.next_step(further - MICRO, true), None);
        assert_eq!(search.next_step(further, true), Some(DiscoveryStep::DialFurther));
        dial(&mut search, DiscoveryStep::DialFurther, LinkId(2));
        for dial in [LinkId(1), LinkId(2)] {
            assert_eq!(search.next_step(further, true), None);
            search.end_dial(dial, DialEnd::Gone(Failure::NotOpened { answered: false }));
        }
        assert_eq!(search.next_step(further, true), Some(DiscoveryStep::Conclude));
    }

    /// The conclusion of a sweep in which one dial ended like this.
    fn conclusion(
        line: &[PlayerId],
        end: DialEnd,
        searcher: Searcher,
        is_open: bool,
    ) -> Conclusion {
        let mut search = Discovery::after_loss(line.to_vec(), START);
        dial(&mut search, DiscoveryStep::DialFirst, LinkId(1));
        search.end_dial(LinkId(1), end);
        let conclusion = search.conclude(START, searcher, is_open);
        let is_absent = search.found_nobody() && searcher == Searcher::Newcomer;
        let again = START + if is_absent { limits::ABSENT_RETRY } else { limits::DISCOVERY_RETRY };
        assert_eq!(search.next_step(again - MICRO, true), None);
        assert_eq!(search.next_step(again, true), Some(DiscoveryStep::DialFirst));
        conclusion
    }

    #[test]
    fn a_member_claims_the_place_of_a_host_whom_nobody_reaches_and_a_newcomer_does_not() {
        let [failed, answered] =
            [false, true].map(|answered| DialEnd::Gone(Failure::NotOpened { answered }));
        let of_member = |line: &[_], end, is_open| conclusion(line, end, Searcher::Member, is_open);
        assert_eq!(of_member(&[], failed, true), Conclusion::Claim);
        assert_eq!(of_member(&[], DialEnd::MetRemoved, true), Conclusion::Claim);
        assert_eq!(of_member(&[player(1)], failed, true), Conclusion::TryAgain, "its turn comes");
        assert_eq!(of_member(&[], failed, false), Conclusion::TryAgain, "there is no server");
        assert_eq!(of_member(&[], answered, true), Conclusion::TryAgain);
        assert_eq!(of_member(&[], DialEnd::MetGuest, true), Conclusion::TryAgain);
        let of_newcomer = |end| conclusion(&[], end, Searcher::Newcomer, true);
        assert_eq!(of_newcomer(failed), Conclusion::TryAgain, "the host may come back");
        assert_eq!(of_newcomer(DialEnd::MetGuest), Conclusion::TryAgain);
        assert_eq!(of_member(&[], DialEnd::Gone(Failure::OfferLost), true), Conclusion::TryAgain);
        assert_eq!(of_newcomer(DialEnd::Gone(Failure::OfferLost)), Conclusion::TryAgain);
    }

    /// A host whose phone shows a messenger answers late, or for a moment.
    #[test]
    fn a_newcomer_gives_up_only_after_several_sweeps_in_a_row_that_were_answered_in_vain() {
        let [absent, answered] =
            [false, true].map(|answered| DialEnd::Gone(Failure::NotOpened { answered }));
        let gives_up_after = |ends: &[DialEnd]| {
            let mut search = Discovery::new(START);
            ends.iter().position(|&end| {
                dial(&mut search, DiscoveryStep::DialFirst, LinkId(1));
                search.end_dial(LinkId(1), end);
                search.conclude(START, Searcher::Newcomer, true) == Conclusion::End(Ending::NoRoute)
            })
        };
        assert_eq!(gives_up_after(&[answered; 9]), Some(1));
        assert_eq!(gives_up_after(&[DialEnd::Gone(Failure::BrokenOff); 9]), Some(3));
        assert_eq!(gives_up_after(&[answered, absent, answered, absent, answered]), None);
    }

    /// Anybody can be at an address of the host.
    #[test]
    fn a_refusal_counts_for_those_who_can_not_go_on_without_its_sender() {
        let version = |theirs| Ending::Version { theirs };
        let [earlier, later] = [PROTOCOL_VERSION - 1, PROTOCOL_VERSION + 1].map(version);
        let after = |line: &[_], ending, searcher| {
            conclusion(line, DialEnd::Refused(ending), searcher, true)
        };
        let (newcomer, member) = (Searcher::Newcomer, Searcher::Member);
        for ending in [earlier, later, Ending::Uninvited] {
            assert_eq!(after(&[], ending, newcomer), Conclusion::End(ending));
            let others = [player(1), player(2)];
            assert_eq!(after(&others, ending, member), Conclusion::TryAgain, "one of them claims");
        }
        assert_eq!(after(&[], later, member), Conclusion::End(later));
        assert_eq!(after(&[], earlier, member), Conclusion::Claim);
        assert_eq!(after(&[], Ending::Uninvited, member), Conclusion::Claim);
        let founder = |ending| after(&[], ending, Searcher::Founder);
        assert_eq!(founder(earlier), Conclusion::Claim);
        assert_eq!(founder(Ending::Uninvited), Conclusion::End(Ending::Uninvited));
    }

    #[test]
    fn a_member_gives_up_only_for_a_later_version() {
        let search = Discovery::new(START);
        let is_final = |theirs| search.is_final(Ending::Version { theirs }, Searcher::Member);
        assert!(is_final(PROTOCOL_VERSION + 1) && !is_final(PROTOCOL_VERSION));
    }

    #[test]
    fn the_second_try_does_not_wait_for_a_dial_without_an_answer() {
        let (me, start) = (PlayerId::from_random(1), Instant::default());
        let mut search = Discovery::of_living_host(me, start);
        search.begin_dials(DiscoveryStep::DialFurther, start);
        [1, 2].into_iter().for_each(|id| search.record_dial(LinkId(id)));
        search.end_dial(LinkId(2), DialEnd::Gone(Failure::BrokenOff));
        let now = start + limits::LINK_TIMEOUT;
        assert!(!search.advance_line(now, me, &|_| false));
        assert_eq!(search.next_step(now, true), Some(DiscoveryStep::DialFirst));
    }

    /// A sweep whose only dial ends like this.
    fn sweep(search: &mut Discovery, end: DialEnd, searcher: Searcher) -> Conclusion {
        dial(search, DiscoveryStep::DialFirst, LinkId(1));
        search.end_dial(LinkId(1), end);
        search.conclude(START, searcher, true)
    }

    #[test]
    fn only_the_last_sweep_says_whether_the_host_is_absent_or_out_of_reach() {
        let search = &mut Discovery::new(START);
        let failed = |answered| DialEnd::Gone(Failure::NotOpened { answered });
        sweep(search, DialEnd::MetGuest, Searcher::Newcomer);
        sweep(search, failed(false), Searcher::Newcomer);
        assert!(search.found_nobody());
        sweep(search, DialEnd::Gone(Failure::BrokenOff), Searcher::Newcomer);
        assert!(!search.found_nobody());
        assert_eq!(
            sweep(search, failed(true), Searcher::Newcomer),
            Conclusion::End(Ending::NoRoute)
        );
    }

    #[test]
    fn a_refusal_of_an_earlier_sweep_does_not_end_the_session_of_the_last_in_line() {
        let search = &mut Discovery::after_loss(Vec::from([player(1), player(2)]), START);
        let later = Ending::Version { theirs: PROTOCOL_VERSION + 1 };
        sweep(search, DialEnd::Refused(later), Searcher::Member);
        search.advance_line(START + PATIENCE, player(2), NOBODY);
        assert_eq!(sweep(search, DialEnd::MetGuest, Searcher::Member), Conclusion::TryAgain);
    }
}
