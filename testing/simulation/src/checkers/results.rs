//! The results that pages show as final. A host declares none that lacks presses of a player who is linked with it, and
//! a guest shows as final only what a host has shown as final.

use std::collections::BTreeMap;

use game::commitment::SealHash;
use game::message::{self, Message, Verdict};
use game::result::MatchResult;
use game::rules::Outcome;
use game::stage::{RoundId, Stage, StageRecord};
use game::{Session, limits};
use seesaw_protocol::id::PlayerId;

use crate::ids::TabId;
use crate::scene::Scene;
use crate::tab::Tab;
use crate::time::Moment;
use crate::violation::Violation;

#[derive(Debug, Default)]
pub(super) struct ResultChecker {
    /// For each tab, the stage, the members and the number of presses with which it last showed no provisional result.
    seen: BTreeMap<TabId, (StageRecord, Vec<PlayerId>, u64)>,
    /// When each round first had a result on any page.
    called_at: BTreeMap<RoundId, Moment>,
    /// The outcomes of a match that hosts have shown as final.
    declared: Vec<Vec<(RoundId, Outcome)>>,
    /// The hashes of all scores that hosts have declared.
    hashes: Vec<SealHash>,
    /// The hashes that a host first declared in the step in which it began the next match, so that its state never showed
    /// those scores. Each comes with the tabs that have received it.
    fleeting: Vec<(SealHash, Vec<TabId>)>,
}

impl ResultChecker {
    /// Records a declaration that the session of `page` sends.
    pub(super) fn note_sent(&mut self, page: &Tab, bytes: &[u8]) {
        let Ok(Message::Verdict(Verdict { scores: hash, .. })) = message::decode(bytes) else {
            return;
        };
        if self.hashes.contains(&hash) {
            return;
        }
        self.hashes.push(hash);
        let has_moved_on = page.session().is_some_and(|host| last_result(host).is_none());
        if has_moved_on {
            self.fleeting.push((hash, Vec::new()));
        }
    }

    /// The session in `tab` gets a control message.
    pub(super) fn note_received(&mut self, tab: TabId, bytes: &[u8]) {
        for (hash, guests) in &mut self.fleeting {
            if matches!(message::decode(bytes), Ok(Message::Verdict(verdict)) if verdict.scores == *hash)
            {
                guests.push(tab);
            }
        }
    }

    /// Checks the session in `tab` after a step. A byzantine player can make a page show anything as final.
    pub(super) fn check(&mut self, scene: &Scene, tab: TabId) -> Result<(), Violation> {
        let page = &scene.tabs[tab];
        let now = scene.env.now();
        let Some(session) = page.session() else { return Ok(()) };
        let state = session.state();
        let Some(record) = state.stage() else { return Ok(()) };
        let is_shown = matches!(record.stage, Stage::Result | Stage::Podium { .. });
        let Some(round) = last_result(session) else { return Ok(()) };
        let called_at = *self.called_at.entry(round).or_insert(now);
        if session.is_result_provisional() || !(is_shown || session.is_host()) {
            self.seen.remove(&tab);
            return Ok(());
        }

        let counts = state.rounds().flat_map(|round| state.counts(round));
        let presses = counts.map(|(_, (positive, negative))| u64::from(positive + negative)).sum();
        let seen = (record.clone(), state.members(), presses);
        let seen_before = self.seen.insert(tab, seen.clone());
        if seen_before == Some(seen) || scene.tabs.iter().any(Tab::is_byzantine) {
            return Ok(());
        }

        let rounds = MatchResult::of(state).rounds;
        let outcomes = rounds.into_iter().map(|round| (round.id, round.outcome)).collect();
        if self.declared.contains(&outcomes) {
            return Ok(());
        }
        if !session.is_host() {
            // Each declaration of a host that moved on stands for one result, which the first guest to show it reveals.
            let Some(index) = self.fleeting.iter().position(|(_, guests)| guests.contains(&tab))
            else {
                return Err(Violation::Undeclared { tab, round });
            };
            self.fleeting.remove(index);
            self.declared.push(outcomes);
            return Ok(());
        }
        self.declared.push(outcomes);

        // A host may declare a result and call the next round in one step, and it does not wait for ever.
        if !is_shown || now.since(called_at) >= limits::FINAL_TIMEOUT.mul_f32(0.99) {
            return Ok(());
        }
        match scene.tabs.iter().find(|other| lacks_presses(scene, session, round, other)) {
            Some(other) => Err(Violation::Premature { tab, round, lacks: other.id() }),
            None => Ok(()),
        }
    }
}

/// The last round of a session's match that has a result.
fn last_result(session: &Session) -> Option<RoundId> {
    let record = session.state().stage()?;
    session.state().rounds().filter(|&round| record.has_result(round)).last()
}

/// Whether a host knows that a linked page has played a round, and does not hold all its presses.
fn lacks_presses(scene: &Scene, host: &Session, round: RoundId, other: &Tab) -> bool {
    let Some(replica) = other.session().map(Session::replica) else { return false };
    host.is_linked_with(replica)
        && !scene.ledger.is_destroyed(replica)
        && !host.state().commitments(round, replica).is_empty()
        && host.state().count(round, replica) != scene.ledger.pressed(round, replica)
}
