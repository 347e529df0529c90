//! The course of a match on the pages of honest players, whatever others send:
//!
//! - Each stage was called by a host: a guest can't control the match (SECURITY.md).
//! - The stage can be true (SECURITY.md): its round is one of the match, and starts within seconds.
//! - No host starts a round again, or goes back in it (RELIABILITY.md). The next host may do so: it may come
//!   from a partitioned group, or may not have heard of the result (ELECTION.md). A host that lets the players of such
//!   a group into its round may move the start to that group's, if that is later. Once the other group's host has
//!   greeted it, it may also give those players a countdown, and return from its result to the round of that group.
//!
//! The check for forgeries bounds the number of the match.

use std::collections::BTreeSet;

use game::message::{self, Message};
use game::stage::{Stage, StageRecord};
use game::{Session, limits};
use seesaw_protocol::id::{PlayerId, Replica};
use seesaw_protocol::peer::Hello;
use seesaw_protocol::peer::Message as RoomMessage;
use seesaw_protocol::term::Term;
use seesaw_protocol::time::RoomTime;
use seesaw_room::LinkId;

use crate::ids::TabId;
use crate::scene::Scene;
use crate::tab::Tab;
use crate::violation::{Forgery, Violation};

#[derive(Debug)]
pub(super) struct StageChecker {
    /// For each tab, the stage of its page after its last step.
    seen: Vec<Option<StageRecord>>,
    /// For each tab, the host's term that its page knew after its last step.
    terms: Vec<Option<Term>>,
    /// The stages that hosts have called.
    called: BTreeSet<StageRecord>,
    /// The pages that were greeted by a host with guests while they hosted themselves.
    rivals: BTreeSet<Replica>,
    /// The unfinished handshakes in which such a host has greeted a page that did not host yet.
    greetings: Vec<(Replica, LinkId)>,
}

impl StageChecker {
    pub(super) fn new(tabs: usize) -> Self {
        Self {
            seen: vec![None; tabs],
            terms: vec![None; tabs],
            called: BTreeSet::new(),
            rivals: BTreeSet::new(),
            greetings: Vec::new(),
        }
    }

    /// The session in `tab` holds nothing of what it held before.
    pub(super) fn forget(&mut self, tab: TabId) {
        self.seen[tab.index()] = None;
    }

    /// Notes a stage of its own that the session of `sender` sends, because it may call the next one in the same step.
    /// The session of a byzantine player is honest too: the lies are added to its messages afterwards.
    pub(super) fn note_sent(&mut self, sender: Replica, bytes: &[u8]) {
        if let Ok(Message::Delta(delta) | Message::Push { delta, .. }) = message::decode(bytes) {
            let is_own = |it: &StageRecord| it.term.host == sender;
            self.called.extend(delta.stage.filter(is_own));
        }
    }

    /// Notes the hello with which a host meets the host of another group.
    pub(super) fn note_received(&mut self, page: &Tab, link: LinkId, bytes: &[u8]) {
        let Ok(Message::Room(RoomMessage::Hello(Hello { has_guests: true, .. }))) =
            message::decode(bytes)
        else {
            return;
        };
        if page.session().is_some_and(Session::is_host) {
            self.rivals.insert(page.replica());
        } else {
            self.greetings.push((page.replica(), link));
        }
    }

    /// Ends the greetings of a page on the links that are established. If the page hosts by now, it has met a rival.
    fn end_greetings(
        &mut self,
        page: Replica,
        is_host: bool,
        is_established: impl Fn(LinkId) -> bool,
    ) {
        let before = self.greetings.len();
        self.greetings.retain(|&(greeted, link)| greeted != page || !is_established(link));
        if is_host && self.greetings.len() < before {
            self.rivals.insert(page);
        }
    }

    /// Checks the session in `tab` after a step, if the step has changed its stage.
    pub(super) fn check(&mut self, scene: &Scene, tab: TabId) -> Result<(), Violation> {
        let page = &scene.tabs[tab];
        let Some(session) = page.session() else { return Ok(()) };
        let is_established = |link| session.linked_replica(link).is_some();
        self.end_greetings(session.replica(), session.is_host(), is_established);
        let term = session.state().host_term();
        // In one step a session may call a stage, and then end or follow another host.
        let term_before = core::mem::replace(&mut self.terms[tab.index()], term);
        let hosts_in = |term: Option<Term>| term.filter(|term| term.host == session.replica());
        let seen = &mut self.seen[tab.index()];
        let Some(record) = session.state().stage() else { return Ok(()) };
        if seen.as_ref() == Some(record) {
            return Ok(());
        }
        let before = seen.replace(record.clone());

        let now = page.local(scene.env.now());
        // A dishonest host sends what it wants, and its guests pass that on. In one step a session may follow such a host
        // and merge its stage.
        let mut terms = [term, term_before].into_iter().flatten();
        let had_byzantine_host = terms.any(|term| scene.tabs.is_byzantine(term.host.player));
        let is_own_call = [term, term_before].map(hosts_in).contains(&Some(record.term));
        if had_byzantine_host || is_own_call {
            self.called.insert(record.clone());
        }
        if page.is_byzantine() {
            return Ok(());
        }

        let knows_time = session.is_host() || session.statistics(now).clock_samples > 0;
        let room_time = knows_time.then(|| session.room_time(now));
        // Until a guest has read the game's clock, it can't refuse a round that starts at the end of time.
        let is_credulous = !knows_time && !record.stage.is_pause();
        let is_called = is_credulous || self.called.contains(record);
        if !is_called || !is_possible(record, room_time) {
            return Err(Violation::Forged { tab, what: Forgery::Stage(record.round) });
        }
        if before.is_some_and(|before| self.goes_back(&before, record)) {
            return Err(Violation::Backwards { tab });
        }
        Ok(())
    }

    /// The last result or podium that the host of both stages called between them. A page that was away misses it.
    fn missed_pause(&self, before: &StageRecord, record: &StageRecord) -> Option<&StageRecord> {
        if before.term != record.term || before.round != record.round || before > record {
            return None;
        }
        self.called.range(before..record).rfind(|it| it.stage.is_pause())
    }

    /// Whether a host went back in a round, or has started it again.
    fn goes_back(&self, before: &StageRecord, record: &StageRecord) -> bool {
        let before = self.missed_pause(before, record).unwrap_or(before);
        let has_met = self.rivals.contains(&record.term.host);
        let rounds_of_others = || {
            let others =
                self.called.iter().filter(|it| it.round == record.round && it.term != record.term);
            others.filter_map(|it| match &it.stage {
                Stage::Round { starts_at, roster } => Some((starts_at, roster)),
                _ => None,
            })
        };
        let is_of_others = |start: &RoomTime| rounds_of_others().any(|(theirs, _)| theirs == start);
        // In one step, a host may return to the other group's round and give further players a countdown.
        let extends_others = |start: &RoomTime, roster: &[PlayerId]| {
            rounds_of_others().any(|(first, few)| {
                first < start && few.len() < roster.len() && roster.starts_with(few)
            })
        };
        before.round == record.round
            && before.term == record.term
            && match (&before.stage, &record.stage) {
                (
                    Stage::Round { starts_at: first, roster: few },
                    Stage::Round { starts_at, roster },
                ) => {
                    let is_joined = first < starts_at && few.len() < roster.len();
                    first != starts_at && !(is_joined && (has_met || is_of_others(starts_at)))
                }
                (_, Stage::Round { starts_at, roster })
                    if has_met
                        && (is_of_others(starts_at) || extends_others(starts_at, roster)) =>
                {
                    false
                }
                (before, stage) => before > stage,
            }
    }
}

/// Whether a host can have called a stage by now. This is a second implementation, independent of the one in
/// `game`.
fn is_possible(record: &StageRecord, now: Option<RoomTime>) -> bool {
    let round = record.round.round_no;
    let is_near = |at: RoomTime, max_ahead| now.is_none_or(|now| at <= now + max_ahead);
    let is_right = match record.stage {
        Stage::Lobby => round == 0,
        Stage::Round { starts_at, .. } => round > 0 && is_near(starts_at, limits::START_AHEAD),
        Stage::Result => round > 0,
        // The last round may have been broken off.
        Stage::Podium { last } => round > 0 && (last == round || last + 1 == round),
    };
    let ends_soon = |at| record.stage.is_pause() && is_near(at, limits::DEADLINE_AHEAD);
    is_right && round <= record.settings.rounds() && record.next_at.is_none_or(ends_soon)
}

#[cfg(test)]
mod tests {
    use game::delta::Delta;
    use game::settings::Settings;
    use game::stage::RoundId;

    use super::*;

    fn called_by(host: u64, stage: Stage) -> StageRecord {
        let host = Replica { player: PlayerId::from_random(host), incarnation: 0 };
        let round = RoundId { match_no: 1, round_no: 1 };
        StageRecord::new(round, Term { number: 2, host }, 1, Settings::default(), stage)
    }

    fn round(start_micros: u64, players: u64) -> Stage {
        let roster = (0..players).map(PlayerId::from_random).collect();
        Stage::Round { starts_at: RoomTime::from_micros(start_micros), roster }
    }

    #[test]
    fn each_of_two_stages_that_a_host_calls_in_one_step_is_no_forgery() {
        let first = called_by(0, Stage::Result);
        let second = StageRecord { step: 2, ..first.clone() };
        let forwarded = called_by(1, Stage::Result);
        let mut checker = StageChecker::new(0);

        for record in [&first, &second, &forwarded] {
            let delta = Delta { stage: Some(record.clone()), ..Delta::default() };
            checker.note_sent(first.term.host, &message::encode(&Message::Delta(delta)).unwrap());
        }

        assert_eq!(checker.called, [first, second].into());
    }

    #[test]
    fn a_page_that_begins_to_host_during_its_handshake_with_another_host_has_met_a_rival() {
        for hosts_at_the_end in [false, true] {
            let page = called_by(0, Stage::Result).term.host;
            let mut checker = StageChecker::new(0);
            checker.greetings.push((page, LinkId(5)));

            checker.end_greetings(page, false, |_| false);
            checker.end_greetings(page, hosts_at_the_end, |_| true);
            checker.end_greetings(page, true, |_| true);

            assert_eq!(checker.rivals.contains(&page), hosts_at_the_end);
        }
    }

    #[test]
    fn a_page_that_was_away_may_miss_the_result_before_the_other_groups_round() {
        let own = called_by(0, round(10, 3));
        let result = StageRecord { step: 2, ..called_by(0, Stage::Result) };
        let returned = StageRecord { step: 3, ..called_by(0, round(20, 2)) };
        let mut checker = StageChecker::new(0);
        checker.called.insert(called_by(1, round(20, 2)));
        checker.rivals.insert(own.term.host);
        assert!(checker.goes_back(&own, &returned), "the host's own round has not ended");

        checker.called.insert(result);

        assert!(!checker.goes_back(&own, &returned));
    }

    #[test]
    fn two_allowed_calls_in_one_step_are_allowed_but_a_plain_restart_is_not() {
        let result = called_by(0, Stage::Result);
        let returned = called_by(0, round(10, 2));
        let extended = called_by(0, round(20, 3));
        let restarted = called_by(0, round(20, 2));
        let mut checker = StageChecker::new(0);
        checker.called.insert(called_by(1, round(10, 2)));
        assert!(checker.goes_back(&result, &extended), "the hosts have not met");

        checker.rivals.insert(result.term.host);

        assert!(!checker.goes_back(&result, &returned));
        assert!(!checker.goes_back(&returned, &extended));
        assert!(!checker.goes_back(&result, &extended));
        assert!(checker.goes_back(&result, &restarted));
    }
}
