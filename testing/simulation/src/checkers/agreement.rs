//! The end of a run: all honest players who are left are connected, hold the same state, show the
//! same winner, and the counts are those that their users pressed.

use core::time::Duration;
use std::collections::{BTreeMap, BTreeSet};

use game::message::{self, Message};
use game::settings::{Settings, Twist};
use game::stage::{RoundId, Stage};
use game::team::Team;
use game::{Phase as Shown, Session, Snapshot, TeamSnapshot};
use seesaw_protocol::id::{PlayerId, Replica};
use seesaw_room::Connection;

use super::clocks::ClockChecker;
use crate::counts::covers;
use crate::ids::TabId;
use crate::scene::Scene;
use crate::tab::Tab;
use crate::time::Moment;
use crate::violation::{Disagreement, Violation};

/// The time from the end of the last fault until all must agree at the podium: for a change of
/// host, and for players who reconnect.
const BOUND: Duration = Duration::from_secs(45);
/// Additional time for each round that may be left to play: the countdown, the tally, and a pause that
/// an idle host ends at last.
const BOUND_PER_ROUND: Duration = Duration::from_secs(25);
/// Additional time between two matches, in which an idle host lets the podium and then the lobby stand.
const BOUND_PER_REMATCH: Duration = Duration::from_secs(32);

/// How long a fault that has ended may still show its effects: a host gives a guest up only after 3.2
/// seconds of silence. An agreement before that does not count.
const AFTERMATH: Duration = Duration::from_secs(4);

/// How long an agreement must hold.
const HOLDS: Duration = Duration::from_millis(1_500);

/// For how long after an agreement a host may still give up a guest. Its proof may have been lost so often that the
/// guest's first answer is still on its way.
const FIRST_ANSWER: Duration = Duration::from_millis(500);

/// How long it takes until byzantine players who disappeared are no longer shown as connected:
/// links that are being made, and a silence.
const BYZANTINE_PLAYERS_MISSED: Duration = Duration::from_secs(5);

/// How long pages may show the former host's report of who is connected after another host took over.
/// Some links with the new host may still be in the making.
const OLD_REPORTS_SHOWN: Duration = Duration::from_secs(2);

/// The result of a look at the agreement.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Convergence {
    /// The agreement has held long enough: the run is over.
    Over,
    /// The run goes on.
    NotYet,
}

#[derive(Debug, Default)]
pub(super) struct AgreementChecker {
    /// Until then, pages may show who was connected before.
    quiet_until: Moment,
    /// Since when all agree.
    agreed_at: Option<Moment>,
    agreement_ms: u64,
    destroyed: u64,
    contradicted: u64,
}

impl AgreementChecker {
    /// Whether all honest players are at the podium of the last match, and no fault has had an
    /// effect for a while.
    pub(super) fn all_finished(scene: &Scene, healed_at: Moment) -> bool {
        scene.env.now().since(healed_at) >= AFTERMATH && finished(scene).is_ok()
    }

    /// A host gave its place to another player, which is not a violation. All must agree again.
    pub(super) fn host_handed_over(&mut self, now: Moment) {
        self.agreed_at = None;
        self.quiet_until = self.quiet_until.max(now + OLD_REPORTS_SHOWN);
    }

    /// A control message reaches the page in a tab. If it brings a host the stage of a partitioned group, the host may
    /// have to add that group's teams to its own stage. Equal states before that moment are no agreement yet, because
    /// the guest can take over the host's stage while its own is still on its way.
    pub(super) fn note_received(&mut self, now: Moment, tab: &Tab, bytes: &[u8]) {
        let Some(session) = tab.session() else { return };
        if self.agreed_at.is_none() || !session.is_host() {
            return;
        }
        let Ok(Message::Push { delta, .. }) = message::decode(bytes) else { return };
        let own_term = session.state().stage().map(|record| record.term);
        if delta.stage.is_some_and(|record| Some(record.term) != own_term) {
            self.agreed_at = None;
            self.quiet_until = self.quiet_until.max(now);
        }
    }

    pub(super) fn byzantine_player_left(&mut self, last_message_at: Moment) {
        self.quiet_until = self.quiet_until.max(last_message_at + BYZANTINE_PLAYERS_MISSED);
    }

    /// The time from the end of the last fault to agreement, in milliseconds.
    pub(super) const fn agreement_ms(&self) -> u64 {
        self.agreement_ms
    }

    /// How many presses were lost with pages that were destroyed.
    pub(super) const fn destroyed(&self) -> u64 {
        self.destroyed
    }

    /// How many counts are excluded because they contradict what their players had said before.
    pub(super) const fn contradicted(&self) -> u64 {
        self.contradicted
    }

    /// Whether all honest players agree by now, and whether they must.
    pub(super) fn check(
        &mut self,
        scene: &Scene,
        healed_at: Moment,
        clocks: &ClockChecker,
    ) -> Result<Convergence, Violation> {
        let now = scene.env.now();
        let healthy_for = now.since(healed_at);
        if healthy_for < AFTERMATH {
            self.agreed_at = None;
            return Ok(Convergence::NotYet);
        }
        let since = healed_at.max(self.quiet_until);
        let agreement =
            self.agreement(scene).and_then(|()| host_has_answered(scene, since, clocks));
        match (agreement, self.agreed_at) {
            (Ok(()), None) => {
                self.agreed_at = Some(now);
                self.agreement_ms = u64::try_from(healthy_for.as_millis()).unwrap_or(u64::MAX);
                Ok(Convergence::NotYet)
            }
            (Ok(()), Some(at)) if now.since(at) >= HOLDS => Ok(Convergence::Over),
            (Ok(()), Some(_)) => Ok(Convergence::NotYet),
            (Err(Disagreement::Presence(..)), Some(at)) if now.since(at) < FIRST_ANSWER => {
                self.agreed_at = None;
                Ok(Convergence::NotYet)
            }
            (Err(disagreement), Some(_)) => Err(Violation::Relapsed(disagreement)),
            (Err(disagreement), None) if healthy_for > bound(scene) && now >= self.quiet_until => {
                Err(Violation::Disagree(disagreement))
            }
            (Err(_), None) => Ok(Convergence::NotYet),
        }
    }

    fn agreement(&mut self, scene: &Scene) -> Result<(), Disagreement> {
        finished(scene)?;
        if is_forsaken(scene) {
            return Ok(());
        }
        let stayers: Vec<&Tab> = scene.tabs.stayers().collect();
        let Some((&first, others)) = stayers.split_first() else { return Ok(()) };
        let now = scene.env.now();
        if now < self.quiet_until {
            return Err(Disagreement::Presence(first.id(), first.id()));
        }
        let hosts = stayers.iter().filter(|tab| session(tab).is_host());
        let hosts: Vec<TabId> = hosts.map(|tab| tab.id()).collect();
        if hosts.len() != 1 {
            return Err(Disagreement::Hosts(hosts));
        }
        let held = session(first).state();
        if let Some(other) = others.iter().find(|other| session(other).state() != held) {
            return Err(Disagreement::States(first.id(), other.id()));
        }
        let players: BTreeSet<PlayerId> = stayers.iter().map(|tab| tab.player()).collect();
        let scores = Scores::of(session(first), scene.plan.matches);
        for tab in &stayers {
            let snapshot = session(tab).snapshot(tab.local(now));
            if !matches!(snapshot.connection, Connection::Connected { .. }) {
                return Err(Disagreement::Absent(tab.id()));
            }
            let connected = snapshot.players.iter().filter(|player| player.connected);
            if connected.map(|player| player.id).collect::<BTreeSet<_>>() != players {
                return Err(Disagreement::Presence(first.id(), tab.id()));
            }
            if !scores.are_shown(&snapshot) {
                return Err(Disagreement::Winners(tab.id()));
            }
        }
        self.destroyed = compare_with_ledger(scene, session(first))?;
        let contradicted = held.rounds().flat_map(|round| held.contradicted(round));
        self.contradicted = contradicted.count() as u64;
        Ok(())
    }
}

/// Whether the host has answered a ping that each guest sent after `since`. A relayed link stays open through a long
/// silence, so pages can show the same although they no longer hear each other.
fn host_has_answered(
    scene: &Scene,
    since: Moment,
    clocks: &ClockChecker,
) -> Result<(), Disagreement> {
    let Some(host) = scene.tabs.stayers().find(|tab| session(tab).is_host()) else { return Ok(()) };
    let mut guests = scene.tabs.stayers().map(Tab::id).filter(|&tab| tab != host.id());
    let unanswered = guests.find(|&tab| clocks.last_answered(tab, host.id()) < Some(since));
    unanswered.map_or(Ok(()), |tab| Err(Disagreement::Absent(tab)))
}

/// The session of a tab that `finished` has found to run.
fn session(tab: &Tab) -> &Session {
    tab.running().expect("all stayers run, or `finished` would have found it")
}

/// Whether the only honest player has no game, in a run with byzantine players. It may have given its state up for
/// that of a byzantine host, which then disappeared. Why it has none is not checked.
fn is_forsaken(scene: &Scene) -> bool {
    let mut stayers = scene.tabs.stayers();
    let (Some(tab), None) = (stayers.next(), stayers.next()) else { return false };
    let mut byzantine = scene.tabs.iter().filter(|tab| tab.is_byzantine()).peekable();
    byzantine.peek().is_some()
        && byzantine.all(|tab| tab.running().is_none())
        && tab.running().is_some_and(|session| session.state().stage().is_none())
}

/// Whether all honest players are at the podium of the last match.
fn finished(scene: &Scene) -> Result<(), Disagreement> {
    if is_forsaken(scene) {
        return Ok(());
    }
    let plan = &scene.plan;
    // Nobody can begin a match alone.
    let is_alone = scene.tabs.stayers().count() == 1;
    for tab in scene.tabs.stayers() {
        let stage = tab.running().and_then(|session| session.state().stage());
        let record = stage.ok_or(Disagreement::Absent(tab.id()))?;
        let is_last = record.round.match_no == plan.matches;
        let is_over = match record.stage {
            Stage::Lobby => is_alone,
            Stage::Podium { .. } => is_last,
            Stage::Round { .. } | Stage::Result => false,
        };
        // The host's user is going to open the door again.
        if !is_over || record.is_door_closed() {
            return Err(Disagreement::Unfinished(tab.id()));
        }
    }
    Ok(())
}

/// The time from the end of the last fault until all must agree. A byzantine player that hosted for a
/// moment may have left longer rounds behind than were planned.
fn bound(scene: &Scene) -> Duration {
    let stages = scene.tabs.stayers().filter_map(|tab| tab.running()?.state().stage());
    let settings = stages.map(|record| record.settings).chain([scene.plan.settings]);
    let length = |settings: Settings| {
        (BOUND_PER_ROUND + settings.round_length()) * u32::from(settings.rounds())
    };
    let matches = u32::from(scene.plan.matches);
    BOUND
        + settings.map(length).max().unwrap_or_default() * matches
        + BOUND_PER_REMATCH * matches.saturating_sub(1)
}

/// The counts in the state are those that the users pressed. Of a replica that was destroyed, they
/// are at least what any page that is left has received. Players who were removed do not count.
/// Returns how many presses were lost with destroyed pages.
fn compare_with_ledger(scene: &Scene, session: &Session) -> Result<u64, Disagreement> {
    let state = session.state();
    let ledger = &scene.ledger;
    let mut destroyed = 0;
    for ((round, replica), pressed) in ledger.of_match(scene.plan.matches) {
        if scene.tabs.is_byzantine(replica.player) {
            continue;
        }
        let held = state.count(round, replica);
        let min_count = if !state.is_member(replica.player) || ledger.is_forsaken(replica) {
            (0, 0)
        } else if ledger.is_destroyed(replica) {
            ledger.received(scene.tabs.stayers().map(Tab::id), (round, replica))
        } else {
            pressed
        };
        if !covers(held, min_count) || !covers(pressed, held) {
            return Err(Disagreement::Count { replica, round, pressed: min_count, held });
        }
        destroyed += u64::from(pressed.0 - held.0) + u64::from(pressed.1 - held.1);
    }
    Ok(destroyed)
}

/// The scores of a match by the rules of the game. This is a second implementation, independent of
/// the one in `game`.
#[derive(Debug, Default)]
struct Scores {
    points: BTreeMap<PlayerId, u64>,
    /// The sums of the teams' scores per head.
    teams: [f64; 2],
    /// The players and their teams; `None` in a match without teams.
    members: Option<Vec<(PlayerId, Team)>>,
    largest_pot: u64,
}

impl Scores {
    fn of(session: &Session, match_no: u16) -> Self {
        let state = session.state();
        let mut scores = Self::default();
        let Some(record) = state.stage() else { return scores };
        let Stage::Podium { last } = record.stage else { return scores };
        let is_scored = |player| state.is_member(player) || !record.excluded.contains(&player);
        let members = record.teams.iter().copied().filter(|&(player, _)| is_scored(player));
        scores.members = record.settings.teams().then(|| members.collect());
        let counts = |round: &RoundId| round.match_no == match_no && round.round_no <= last;
        for round in state.rounds().filter(counts) {
            let mut sums = BTreeMap::<PlayerId, (u64, u64)>::new();
            for player in record.idle_in(round.round_no).filter(|&player| is_scored(player)) {
                sums.entry(player).or_default();
            }
            let contradicted: Vec<Replica> = state.contradicted(round).collect();
            let members = |(replica, _): &(Replica, _)| {
                is_scored(replica.player) && !contradicted.contains(replica)
            };
            for (replica, (positive, negative)) in state.counts(round).filter(members) {
                let sum = sums.entry(replica.player).or_default();
                *sum = (sum.0 + u64::from(positive), sum.1 + u64::from(negative));
            }
            let is_final = record.settings.party() && round.round_no == record.settings.rounds();
            let pot = scores.next_pot(&sums, record.settings, round.round_no, is_final);
            if record.settings.party() {
                scores.add_shares(&sums, pot, record.settings.graded());
            } else {
                scores.add_points(&sums, pot);
            }
            for _ in 0..=u8::from(is_final) {
                scores.add_teams(&sums, &record.teams);
            }
        }
        scores
    }

    /// The pot of the next round. Without teams, a round with a light, an arrow or a beat has the largest pot so far.
    /// A final has twice that pot.
    fn next_pot(
        &mut self,
        sums: &BTreeMap<PlayerId, (u64, u64)>,
        settings: Settings,
        round_no: u8,
        is_final: bool,
    ) -> u64 {
        self.largest_pot = self.largest_pot.max(pot(sums));
        let is_twisted = match settings.twist() {
            Some(Twist::Light | Twist::Arrow | Twist::Beat) => true,
            Some(Twist::Mix) => round_no > 1,
            Some(Twist::Blind) | None => false,
        };
        if is_final {
            2 * self.largest_pot
        } else if is_twisted && !settings.teams() {
            self.largest_pot
        } else {
            pot(sums)
        }
    }

    fn add_points(&mut self, sums: &BTreeMap<PlayerId, (u64, u64)>, pot: u64) {
        let best = sums.values().map(|&(p, n)| (p.min(n), u64::MAX - p.abs_diff(n))).max();
        for (&player, &(p, n)) in sums {
            if p.min(n) > 0 && Some((p.min(n), u64::MAX - p.abs_diff(n))) == best {
                *self.points.entry(player).or_default() += pot;
            }
        }
    }

    /// The Party rules. A run has so few players that the last place can have a weight of 1.
    fn add_shares(&mut self, sums: &BTreeMap<PlayerId, (u64, u64)>, pot: u64, graded: bool) {
        let pressed = sums.iter().filter(|(_, sum)| **sum != (0, 0));
        let key = |&(p, n): &(u64, u64)| (p.min(n), u64::MAX - p.abs_diff(n));
        let mut keys: Vec<_> = pressed.clone().map(|(_, sum)| key(sum)).collect();
        keys.sort_unstable();
        for (&player, sum) in pressed {
            let places = (0..keys.len()).filter(|&place| keys[place] == key(sum));
            let weight: u64 = places.clone().map(|place| 1 << place).sum();
            let parts = ((1 << keys.len()) - 1) * places.count() as u64;
            let behind = keys.partition_point(|&other| other < key(sum)) as u64;
            let min_share = if graded && keys.len() >= 8 { 1 + behind } else { 1 };
            let share = (pot * weight + parts / 2) / parts;
            *self.points.entry(player).or_default() += share.max(min_share);
        }
    }

    #[allow(clippy::cast_precision_loss, reason = "a few thousand presses")]
    fn add_teams(&mut self, sums: &BTreeMap<PlayerId, (u64, u64)>, teams: &[(PlayerId, Team)]) {
        for (team, score) in Team::ALL.into_iter().zip(&mut self.teams) {
            let members = teams.iter().filter(|&&(_, other)| other == team);
            let sums = members.filter_map(|(player, _)| sums.get(player));
            let balanced: Vec<u64> = sums.map(|&(p, n)| p.min(n)).collect();
            if !balanced.is_empty() {
                *score += balanced.iter().sum::<u64>() as f64 / balanced.len() as f64;
            }
        }
    }

    /// The players with the most points, or the members of the team with the highest score.
    fn winners(&self) -> BTreeSet<PlayerId> {
        if let Some(members) = &self.members {
            // The sums of tied teams may differ by an error of rounding.
            let best = self.teams[0].max(self.teams[1]) - 1e-9;
            let has_won = |team: Team| best > 0.0 && self.teams[team as usize] >= best;
            return members.iter().filter(|it| has_won(it.1)).map(|it| it.0).collect();
        }
        let max_points = self.points.values().copied().max().unwrap_or(0);
        let leaders = self.points.iter().filter(|&(_, &points)| points > 0 && points == max_points);
        leaders.map(|(&player, _)| player).collect()
    }

    /// Whether a page shows these points, their winners, and the scores of the teams.
    /// A player who is alone at the end may be in the lobby.
    fn are_shown(&self, snapshot: &Snapshot) -> bool {
        let Shown::Podium { winners } = &snapshot.phase else {
            return snapshot.phase == Shown::Lobby;
        };
        let expected = self.winners();
        let of = |player: PlayerId| self.points.get(&player).copied().unwrap_or(0);
        winners.len() == expected.len()
            && winners.iter().all(|winner| expected.contains(winner))
            && snapshot.players.iter().all(|player| player.points == of(player.id))
            && snapshot.teams.is_none_or(|teams| self.is_of(&teams))
    }

    /// Whether these are the teams' scores. They are shown in millionths, of which each round may lose
    /// a part of one.
    #[allow(clippy::cast_precision_loss, reason = "a few thousand presses")]
    fn is_of(&self, teams: &[TeamSnapshot; 2]) -> bool {
        let is_near = |(team, score): (&TeamSnapshot, &f64)| {
            (team.per_head as f64 / 1e6 - score).abs() < 1e-4
        };
        teams.iter().zip(&self.teams).all(is_near)
    }
}

fn pot(sums: &BTreeMap<PlayerId, (u64, u64)>) -> u64 {
    sums.values().map(|sum| sum.0).sum::<u64>().min(sums.values().map(|sum| sum.1).sum())
}
