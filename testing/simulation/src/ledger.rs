//! The ledger: the presses of every user, recorded independently of the sessions, and which page
//! has received which counts.

use std::collections::{BTreeMap, BTreeSet};

use game::delta::{Count, Delta, LiveCount, RoundDelta};
use game::message::{self, Message};
use game::stage::{RoundId, Stage, StageTag};
use game::{Direction, GameState, Session};
use seesaw_proof::chain::Element;
use seesaw_protocol::id::{PlayerId, Replica};
use seesaw_room::LinkId;

use crate::counts::{Entry, Pair};
use crate::ids::TabId;

/// Counts by round and replica.
type Counts = BTreeMap<(RoundId, Replica), Pair>;

/// The record of all presses.
#[derive(Debug, Default)]
pub(crate) struct Ledger {
    /// The presses that counted.
    pressed: Counts,
    /// Replicas whose page was closed permanently, or whose player was removed. Presses of theirs
    /// that no other page has received may be lost.
    destroyed: BTreeSet<Replica>,
    /// Replicas that gave up their state for their host's. Any of their presses until then may be lost,
    /// also those that others received, because such a replica speaks for itself.
    forsaken: BTreeSet<Replica>,
    /// The counts that each page has received.
    received: BTreeMap<TabId, Counts>,
}

impl Ledger {
    /// Records a press that counts.
    pub(crate) fn record(&mut self, round: RoundId, replica: Replica, direction: Direction) {
        let count = self.pressed.entry((round, replica)).or_default();
        match direction {
            Direction::Right => count.0 += 1,
            Direction::Left => count.1 += 1,
        }
    }

    pub(crate) fn pressed(&self, round: RoundId, replica: Replica) -> Pair {
        self.pressed.get(&(round, replica)).copied().unwrap_or_default()
    }

    /// All presses of a match.
    pub(crate) fn of_match(&self, match_no: u16) -> impl Iterator<Item = Entry> {
        let entries = self.pressed.iter().map(|(&key, &count)| (key, count));
        entries.filter(move |((round, _), _)| round.match_no == match_no)
    }

    /// A replica is destroyed, or forgets its last presses. From now on, those presses of it and of
    /// its earlier incarnations may be lost that no other page has received.
    pub(crate) fn destroy(&mut self, last: Replica) {
        let earlier = (0..=last.incarnation).map(|incarnation| Replica { incarnation, ..last });
        self.destroyed.extend(earlier);
    }

    /// A replica gives up its state.
    pub(crate) fn forsake(&mut self, replica: Replica) {
        self.destroy(replica);
        self.forsaken.insert(replica);
    }

    pub(crate) fn is_forsaken(&self, replica: Replica) -> bool {
        self.forsaken.contains(&replica)
    }

    pub(crate) fn is_destroyed(&self, replica: Replica) -> bool {
        self.destroyed.contains(&replica)
    }

    /// A new page was opened in a tab: it has received nothing.
    pub(crate) fn forget_received(&mut self, tab: TabId) {
        self.received.remove(&tab);
    }

    /// A host has refused a player's counts as too fast for its own round, which may have begun later than the player's.
    /// So of that player's counts it has received only those in its `state`.
    pub(crate) fn refuse(&mut self, tab: TabId, player: PlayerId, state: &GameState) {
        let Some(received) = self.received.get_mut(&tab) else { return };
        for (&(round, replica), count) in received {
            if replica.player == player {
                let (positive, negative) = state.count(round, replica);
                *count = (count.0.min(positive), count.1.min(negative));
            }
        }
    }

    /// The highest count that any of these tabs has received.
    pub(crate) fn received(
        &self,
        tabs: impl Iterator<Item = TabId>,
        key: (RoundId, Replica),
    ) -> Pair {
        let received = tabs.filter_map(|tab| self.received.get(&tab)?.get(&key));
        received.fold((0, 0), |(p, n), &(positive, negative)| (p.max(positive), n.max(negative)))
    }

    /// Records the counts in a message that an honest player sent on this link, if the session accepts
    /// counts from it: a guest accepts those of its host, and a host those of all players that it knows.
    /// Neither does so before the player has proved on this link who it is. A session that has not heard of a
    /// replica's commitment can't tell whether its count is true.
    pub(crate) fn receive(&mut self, tab: TabId, session: &Session, link: LinkId, bytes: &[u8]) {
        let sender = session.linked_replica(link);
        let host = session.state().host_term().map(|term| term.host);
        if sender.is_none() || (!session.is_host() && host != sender) {
            return;
        }
        let known = session.state().stage().map(|record| record.round);
        match message::decode(bytes) {
            // A host accepts counts of later rounds only after it has pulled the stage from the
            // group that played them, and only if that stage can be true by its clock.
            Ok(Message::Delta(mut delta) | Message::Push { mut delta, .. })
                if session.is_host() =>
            {
                delta.rounds.retain(|round| Some(round.round) <= known);
                self.take(tab, session, &delta);
            }
            // A guest does so once it knows the stage, which may come in the same message.
            Ok(Message::Delta(mut delta) | Message::Push { mut delta, .. }) => {
                let known = delta.stage.as_ref().map(|record| record.round).max(known);
                delta.rounds.retain(|round| Some(round.round) <= known);
                self.take(tab, session, &delta);
            }
            Ok(
                Message::Counts { stage, counts: proved }
                | Message::Broadcast { stage, proved, .. },
            ) => {
                let rounds = live_counts(session, stage, &proved).into_iter().collect();
                self.take(tab, session, &Delta { rounds, ..Delta::default() });
            }
            _ => {}
        }
    }

    fn take(&mut self, tab: TabId, session: &Session, delta: &Delta) {
        let received = self.received.entry(tab).or_default();
        let is_known = |player| {
            session.state().remembers(player)
                || delta.room.members.iter().any(|member| member.player == player)
        };
        for round in &delta.rounds {
            let is_committed = |replica| {
                !session.state().commitments(round.round, replica).is_empty()
                    || round.commitments.iter().any(|commitment| commitment.replica == replica)
            };
            let is_accepted =
                |count: &&Count| is_known(count.replica.player) && is_committed(count.replica);
            for count in round.counts.iter().filter(is_accepted) {
                let held = received.entry((round.round, count.replica)).or_default();
                *held = (held.0.max(count.positive), held.1.max(count.negative));
            }
        }
    }
}

/// The proved counts in a live message, if the session is in this stage.
fn live_counts(
    session: &Session,
    stage: StageTag,
    counts: &[(LiveCount, [Element; 2])],
) -> Option<RoundDelta> {
    let record = session.state().stage()?;
    if record.tag() != stage {
        return None;
    }
    let Stage::Round { roster, .. } = &record.stage else { return None };
    let count = |&(count, elements): &(LiveCount, [Element; 2])| {
        let LiveCount { replica, positive, negative } = count;
        Some(Count { replica: replica.resolve(roster)?, positive, negative, elements })
    };
    let counts = counts.iter().filter_map(count).collect();
    Some(RoundDelta { counts, ..RoundDelta::new(record.round) })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_count_that_the_host_has_refused_was_not_received() {
        let round = RoundId { match_no: 1, round_no: 1 };
        let [fast, other] =
            [1, 2].map(|bits| Replica { player: PlayerId::from_random(bits), incarnation: 0 });
        let host = TabId::new(0);
        let mut ledger = Ledger::default();
        ledger.received.insert(host, [((round, fast), (9, 9)), ((round, other), (2, 3))].into());

        ledger.refuse(host, fast.player, &GameState::default());

        assert_eq!(ledger.received([host].into_iter(), (round, fast)), (0, 0));
        assert_eq!(ledger.received([host].into_iter(), (round, other)), (2, 3));
    }
}
