//! The invariants of every step of a session: counts never fall and are never higher than the
//! presses, stage and term never go back, a term has one host, queues keep their bounds, and the
//! sessions of honest players end only for valid reasons.

use std::collections::{BTreeMap, BTreeSet};

use game::Session;
use game::stage::{RoundId, Stage, StageRecord};
use seesaw_proof::key::Statement;
use seesaw_protocol::id::{PlayerId, Replica};
use seesaw_protocol::peer::{self, Message, Refusal};
use seesaw_protocol::term::Term;
use seesaw_room::{Connection, Ending, LinkId};

use crate::counts::{Pair, covers};
use crate::ids::TabId;
use crate::scene::Scene;
use crate::tab::Tab;
use crate::time::Moment;
use crate::violation::{Forgery, Violation};

/// The most sockets of one page: the old and the new one of a host, one that it dials with, a spare for that, and
/// those for beacons.
const SOCKETS: usize = 4 + game::limits::BEACON_SOCKETS;

#[derive(Debug)]
pub(super) struct StepChecker {
    /// For each tab, the state of its page after its last step.
    seen: Vec<Seen>,
    /// The host of each term: the tab and its replica.
    hosts: BTreeMap<Term, (TabId, Replica)>,
    /// The statements that each player has asked to sign.
    signed: Vec<(PlayerId, Statement)>,
    /// The byzantine players who have been the host of a page in each tab.
    byzantine_hosts: BTreeSet<(TabId, PlayerId)>,
    /// The byzantine players who have told the present page of each tab that its player is removed.
    removers: BTreeSet<(TabId, PlayerId)>,
    max_links: usize,
}

/// The state of a page after its last step, as far as it is compared with the next.
#[derive(Debug, Default)]
struct Seen {
    counts: BTreeMap<RoundId, RoundCounts>,
    stage: Option<StageRecord>,
    host_term: Option<Term>,
    host_known_since: Moment,
}

/// The counts of a round, by replica.
type RoundCounts = Vec<(Replica, Pair)>;

impl StepChecker {
    pub(super) fn new(tabs: usize) -> Self {
        let seen = (0..tabs).map(|_| Seen::default()).collect();
        Self {
            seen,
            hosts: BTreeMap::new(),
            signed: Vec::new(),
            byzantine_hosts: BTreeSet::new(),
            removers: BTreeSet::new(),
            max_links: 0,
        }
    }

    /// How many terms have had a host.
    pub(super) fn terms(&self) -> u64 {
        self.hosts.len() as u64
    }

    /// The most links of one tab.
    pub(super) const fn max_links(&self) -> usize {
        self.max_links
    }

    /// Since when the page in a tab has known its host.
    pub(super) fn host_known_since(&self, tab: TabId) -> Moment {
        self.seen[tab.index()].host_known_since
    }

    /// A player's session asks for its signature.
    pub(super) fn note_signed(&mut self, player: PlayerId, statement: Statement) {
        self.signed.push((player, statement));
    }

    /// The session in `tab` gets a control message.
    pub(super) fn note_received(&mut self, scene: &Scene, tab: TabId, link: LinkId, bytes: &[u8]) {
        let Some(sender) = scene.peer(tab, link).map(|sender| &scene.tabs[sender]) else { return };
        if !sender.is_byzantine() {
            return;
        }
        let is_removal = match peer::decode(bytes) {
            Ok(Message::Refused(Refusal::Removed)) => true,
            Ok(Message::Delta(delta, _)) => {
                delta.removals.iter().any(|it| it.player == scene.tabs[tab].player())
            }
            _ => false,
        };
        if is_removal {
            self.removers.insert((tab, sender.player()));
        }
    }

    /// The session in `tab` holds nothing of what it held before.
    pub(super) fn forget(&mut self, tab: TabId) {
        self.seen[tab.index()] = Seen::default();
    }

    /// The session of a new page must hold the counts that the tab's last page saved.
    pub(super) fn page_opened(&mut self, scene: &Scene, tab: TabId) -> Result<(), Violation> {
        self.seen[tab.index()] = Seen::default();
        self.removers.retain(|&(told, _)| told != tab);
        let page = &scene.tabs[tab];
        let Some(session) = page.session() else { return Ok(()) };
        for &((round, replica), saved) in page.saved_counts() {
            if !covers(session.state().count(round, replica), saved) {
                return Err(Violation::Forgot { tab, round });
            }
        }
        Ok(())
    }

    /// Checks the session in `tab` after a step.
    pub(super) fn check(&mut self, scene: &Scene, tab: TabId) -> Result<(), Violation> {
        let page = &scene.tabs[tab];
        let Some(session) = page.session() else { return Ok(()) };
        let seen = &mut self.seen[tab.index()];
        seen.compare_records(session, tab, scene.env.now())?;
        for round in session.state().rounds() {
            seen.compare_counts(scene, page, session, round)?;
        }
        self.check_host(session, tab)?;
        self.check_claim(scene, session, tab)?;
        let links = scene.connections.link_count(tab);
        self.max_links = self.max_links.max(links);
        if links > game::limits::LINKS || scene.signalling.socket_count(tab) > SOCKETS {
            return Err(Violation::QueueOver { tab });
        }
        if let Some(host) = byzantine_host(session, scene) {
            self.byzantine_hosts.insert((tab, host));
        }
        if session.next_wake().is_none() {
            self.check_end(page, session, scene)?;
        }
        Ok(())
    }

    /// The session of an honest player ends for valid reasons only.
    fn check_end(&self, page: &Tab, session: &Session, scene: &Scene) -> Result<(), Violation> {
        let snapshot = session.snapshot(page.local(scene.env.now()));
        let Connection::Ended(ending) = snapshot.connection else { return Ok(()) };
        if page.is_byzantine() || self.is_valid_ending(ending, page, session, scene) {
            return Ok(());
        }
        Err(Violation::Ended { tab: page.id(), ending })
    }

    fn is_valid_ending(
        &self,
        ending: Ending,
        page: &Tab,
        session: &Session,
        scene: &Scene,
    ) -> bool {
        match ending {
            Ending::Left => page.has_left(),
            _ if page.removal_was_ordered() => true,
            // A newcomer may come at a bad time. Its user tries again.
            Ending::NoRoute => !session.state().is_member(page.player()),
            // The host's user has closed the door, and opens it again; or has replaced the invitation, and this
            // player gets the new one.
            Ending::Closed | Ending::Uninvited => true,
            // The same holds for a player who waits in the lobby when the server cannot be reached.
            Ending::ServerUnreachable => {
                session.state().stage().is_none_or(|record| record.stage == Stage::Lobby)
            }
            // A dishonest host refuses whom it wants.
            Ending::Refused => byzantine_host(session, scene).is_some(),
            // A page believes its present and former hosts, and a lie that one told as a guest may arrive only now.
            Ending::Removed => {
                self.removers.intersection(&self.byzantine_hosts).any(|&(tab, _)| tab == page.id())
            }
            _ => false,
        }
    }

    /// A term has one host.
    fn check_host(&mut self, session: &Session, tab: TabId) -> Result<(), Violation> {
        let Some(term) = session.state().host_term() else { return Ok(()) };
        if !session.is_host() {
            return Ok(());
        }
        let me = (tab, session.replica());
        let host = *self.hosts.entry(term).or_insert(me);
        if host == me { Ok(()) } else { Err(Violation::TwoHosts { tabs: [host.0, tab], term }) }
    }

    /// A term of an honest player is one that this player has claimed. It may have stepped down in the same step.
    fn check_claim(&self, scene: &Scene, session: &Session, tab: TabId) -> Result<(), Violation> {
        let is_invented = |term: &Term| {
            !self.hosts.contains_key(term)
                && !scene.tabs.is_byzantine(term.host.player)
                && !self.signed.contains(&(term.host.player, term.statement()))
        };
        match session.state().host_term().filter(is_invented) {
            Some(term) => Err(Violation::Forged { tab, what: Forgery::Term(term) }),
            None => Ok(()),
        }
    }
}

impl Seen {
    /// Takes over the stage and the host's term, which may not go back.
    fn compare_records(
        &mut self,
        session: &Session,
        tab: TabId,
        now: Moment,
    ) -> Result<(), Violation> {
        let state = session.state();
        if self.host_term != state.host_term() {
            if self.host_term > state.host_term() {
                return Err(Violation::Backwards { tab });
            }
            self.host_term = state.host_term();
            self.host_known_since = now;
        }
        if self.stage.as_ref() == state.stage() {
            return Ok(());
        }
        if self.stage.as_ref() > state.stage() {
            return Err(Violation::Backwards { tab });
        }
        self.stage = state.stage().cloned();
        if let Some(match_no) = state.stage().map(|record| record.round.match_no) {
            self.counts.retain(|round, _| round.match_no >= match_no);
        }
        Ok(())
    }

    /// Takes over the counts of a round. No count may fall, and none may be higher than the
    /// presses. Most steps change no count, which the first comparison finds quickly.
    fn compare_counts(
        &mut self,
        scene: &Scene,
        page: &Tab,
        session: &Session,
        round: RoundId,
    ) -> Result<(), Violation> {
        let state = session.state();
        let tab = page.id();
        let seen = self.counts.entry(round).or_default();
        if state.counts(round).eq(seen.iter().copied()) {
            return Ok(());
        }
        let mut still_there = 0;
        for (replica, held) in state.counts(round) {
            let known = seen.binary_search_by_key(&replica, |&(replica, _)| replica).ok();
            still_there += usize::from(known.is_some());
            let from = known.map_or((0, 0), |at| seen[at].1);
            if from == held {
                continue;
            }
            if !covers(held, from) {
                return Err(Violation::Fell { tab, replica, round, from, to: held });
            }
            let pressed = scene.ledger.pressed(round, replica);
            if !covers(pressed, held) && !scene.tabs.is_byzantine(replica.player) {
                return Err(Violation::Invented { tab, replica, round, held, pressed });
            }
        }
        if still_there < seen.len() {
            // A byzantine player that makes a second commitment loses its count.
            let is_lost = |&&(replica, _): &&(Replica, _)| {
                state.count(round, replica) == (0, 0) && !scene.tabs.is_byzantine(replica.player)
            };
            if let Some(&(replica, from)) = seen.iter().find(is_lost) {
                return Err(Violation::Fell { tab, replica, round, from, to: (0, 0) });
            }
        }
        seen.clear();
        seen.extend(state.counts(round));
        Ok(())
    }
}

fn byzantine_host(session: &Session, scene: &Scene) -> Option<PlayerId> {
    let host = session.state().host_term()?.host.player;
    scene.tabs.is_byzantine(host).then_some(host)
}

#[cfg(test)]
mod tests {
    use practice::random::Rng;

    use super::*;
    use crate::plan::Plan;

    #[test]
    fn a_page_may_end_as_removed_without_a_removal_only_if_a_byzantine_host_of_its_own_said_so() {
        let mut rng = Rng::new(0);
        let mut scene: Scene = Scene::new(Plan::with_only_bad_links(&mut rng), rng, false);
        let tab = TabId::new(1);
        let invitation = scene.invitation();
        let config = scene.tabs[tab].next_config(invitation, 0, false);
        scene.tabs[tab].open(config, Moment::default());
        let page = &scene.tabs[tab];
        let session = page.session().unwrap();
        let mut checker = StepChecker::new(scene.tabs.len());
        let [host, other] = [1, 2].map(PlayerId::from_random);
        checker.byzantine_hosts.insert((tab, host));
        checker.removers.insert((tab, other));
        assert!(!checker.is_valid_ending(Ending::Removed, page, session, &scene));

        checker.removers.insert((tab, host));

        assert!(checker.is_valid_ending(Ending::Removed, page, session, &scene));
        assert!(!checker.is_valid_ending(Ending::Full, page, session, &scene));
    }
}
