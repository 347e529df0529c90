//! The race of a round: who runs in which lane, who has just overtaken somebody, and who has just taken the lead.

use core::cmp::Reverse;
use core::time::Duration;

use game::stage::RoundId;
use game::team::Team;
use game::twist::{Light, Signal};
use game::{Phase, PlayerSnapshot, Snapshot, order};
use seesaw_protocol::id::PlayerId;

use super::numbers::{FAST_PACE, Time, is_blind, permille};
use crate::view_model::shared::character::Mood;
use crate::view_model::shared::page::Page;

/// The number of lanes: as many names as a TV shows readably. Two teams have half of them each.
const LANES: usize = 16;

/// The number of lanes if there are more players than `LANES`. The rest share one more lane, the field.
const LANES_BESIDE_FIELD: usize = 14;

/// The number of lanes that a phone shows. Two teams have half of them each.
const NEAR: usize = 4;

/// The maximum number of characters that stand for the players in the field.
const FIELD: usize = 20;

/// The lead that a player in the field needs to take another player's lane. Without it, two level players would swap
/// the lane with every press.
const MARGIN: u64 = 3;

/// The margin needed to take the lead from the leader.
const CLEAR_LEAD: u64 = 2;

/// The minimum score of the first leader.
const MIN_LEADING_SCORE: u64 = 5;

/// How long a character cheers, and a change of the lead is called out.
const CHEER: Duration = Duration::from_millis(1_200);

/// A player, and the time left in the round when it last had a reason to cheer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Runner {
    id: PlayerId,
    cheered: Option<Duration>,
}

/// The race so far.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Race {
    round: Option<RoundId>,
    lanes: [Option<Runner>; LANES],
    /// The runners that a phone shows, from the top.
    near: [Option<PlayerId>; NEAR],
    leader: Option<Runner>,
    /// The score at the finish line, and the time at which it was estimated.
    finish: Option<(u64, Time)>,
}

impl Race {
    /// The race after a new snapshot. A player keeps its lane for as long as it has one.
    #[must_use]
    pub(crate) fn after(self, before: Option<&Snapshot>, after: &Snapshot) -> Self {
        if !matches!(Page::of(after).section(), Page::Playing) {
            return Self::default();
        }
        let round = Some(after.round_id());
        let mut race = if self.round == round { self } else { Self { round, ..Self::default() } };
        race.deal_lanes(after);
        race.choose_near(after);
        race.place_finish(after);
        if let Some(before) = before
            && let Phase::Playing { left } = &after.phase
        {
            for runner in race.lanes.iter_mut().flatten() {
                if has_overtaken(runner.id, before, after) {
                    runner.cheered = Some(*left);
                }
            }
            race.follow_lead(after, *left);
        }
        race
    }

    /// The players in the lanes, from the top.
    pub(crate) fn runners(self, snapshot: &Snapshot) -> impl Iterator<Item = &PlayerSnapshot> {
        self.lanes.into_iter().flatten().filter_map(|runner| snapshot.player(runner.id))
    }

    /// The row in which a phone shows a player, if it does. It shows this player, the leader and the next best.
    pub(crate) fn row_on_phone(self, player: PlayerId) -> Option<usize> {
        self.near.iter().position(|&it| it == Some(player))
    }

    /// The players who play without a lane of their own.
    pub(crate) fn field(self, snapshot: &Snapshot) -> impl Iterator<Item = &PlayerSnapshot> {
        snapshot.players.iter().filter(move |it| it.plays && self.runner(it.id).is_none())
    }

    /// The players in the field of `team` whose characters are shown. They are chosen by their random ids, so the
    /// sample is fair and stays the same when ranks change.
    pub(crate) fn field_sample(
        self,
        snapshot: &Snapshot,
        team: Option<Team>,
    ) -> Vec<&PlayerSnapshot> {
        let mut sample: Vec<_> =
            self.field(snapshot).filter(|player| player.team == team).collect();
        order::sort_by_key(&mut sample, |player| player.id);
        sample.truncate(FIELD);
        sample
    }

    /// How much of the way to the finish line a player has done, in thousandths.
    pub(crate) fn progress(self, player: &PlayerSnapshot) -> u32 {
        self.finish.map_or(0, |(score, _)| permille(player.balanced, score))
    }

    /// A player's face.
    pub(crate) fn mood(self, player: &PlayerSnapshot, snapshot: &Snapshot) -> Mood {
        if snapshot.signal() == Some(Signal::Light(Light::Red)) {
            return Mood::Worried;
        }
        let cheers = self.runner(player.id).is_some_and(|runner| runner.cheers(snapshot));
        Mood::of(player.value, cheers && !is_blind(snapshot))
    }

    /// The player who has just taken the lead from another one.
    pub(crate) fn new_leader(self, snapshot: &Snapshot) -> Option<PlayerId> {
        self.leader.filter(|leader| leader.cheers(snapshot)).map(|leader| leader.id)
    }

    fn runner(&self, id: PlayerId) -> Option<&Runner> {
        self.lanes.iter().flatten().find(|runner| runner.id == id)
    }

    /// Puts the finish line at the leader's projected final score, so that slow and fast players both use the whole
    /// lane. The estimate changes only once a second, so most presses move only one racer.
    fn place_finish(&mut self, snapshot: &Snapshot) {
        let best = snapshot.players.iter().map(|player| player.balanced).max().unwrap_or(0);
        let time = Time::of(snapshot);
        let length = snapshot.round_length().as_secs();
        let left = match time {
            Time::UntilStart(_) => length,
            Time::Left(seconds) => seconds.min(length),
            Time::Up => 0,
        };
        let score = match self.finish {
            Some((score, estimated_at)) if estimated_at == time => score.max(best),
            // One second of a fast player is added to the pace. Corrections then move most racers forwards.
            _ => best.saturating_add(
                best.saturating_add(FAST_PACE).saturating_mul(left) / (length - left + 1),
            ),
        };
        self.finish = Some((score, time));
    }

    fn deal_lanes(&mut self, snapshot: &Snapshot) {
        let players = snapshot.players.iter().filter(|player| player.plays).count();
        let lanes = if players <= LANES { LANES } else { LANES_BESIDE_FIELD };
        let claim = |it: &PlayerSnapshot| claim(it, self.runner(it.id).is_some());
        let chosen = best(snapshot, snapshot.players.iter().filter(|it| it.plays), lanes, claim);
        for lane in &mut self.lanes {
            if let Some(runner) = lane
                && !chosen.contains(&runner.id)
            {
                *lane = None;
            }
        }
        for player in snapshot.players.iter().filter(|player| chosen.contains(&player.id)) {
            if self.runner(player.id).is_none()
                && let Some(free) = self.lanes.iter_mut().find(|lane| lane.is_none())
            {
                *free = Some(Runner { id: player.id, cheered: None });
            }
        }
    }

    /// A runner keeps its row on a phone for as long as it has one, and a newcomer takes the row that became free.
    fn choose_near(&mut self, snapshot: &Snapshot) {
        let runners = snapshot.players.iter().filter(|it| self.runner(it.id).is_some());
        let leader = runners.clone().next().filter(|it| it.balanced >= MIN_LEADING_SCORE);
        let claim = |it: &PlayerSnapshot| match leader {
            Some(leader) if leader.id == it.id => u64::MAX,
            _ => claim(it, self.near.contains(&Some(it.id))),
        };
        let chosen = best(snapshot, runners, NEAR, claim);
        for row in &mut self.near {
            if let Some(id) = row
                && !chosen.contains(id)
            {
                *row = None;
            }
        }
        for id in chosen {
            if !self.near.contains(&Some(id))
                && let Some(free) = self.near.iter_mut().find(|row| row.is_none())
            {
                *free = Some(id);
            }
        }
    }

    fn follow_lead(&mut self, snapshot: &Snapshot, left: Duration) {
        if snapshot.teams.is_some() {
            return;
        }
        let Some(first) = snapshot.players.first() else { return };
        let leader = self.leader.and_then(|leader| snapshot.player(leader.id));
        let score_to_lead =
            leader.map_or(MIN_LEADING_SCORE, |leader| leader.balanced.saturating_add(CLEAR_LEAD));
        if first.balanced >= score_to_lead {
            self.leader = Some(Runner { id: first.id, cheered: leader.map(|_| left) });
        }
    }
}

impl Runner {
    fn cheers(&self, snapshot: &Snapshot) -> bool {
        let Phase::Playing { left } = snapshot.phase else { return false };
        self.cheered.is_some_and(|then| then.saturating_sub(left) < CHEER)
    }
}

/// A player's claim to a lane: the score, and the [`MARGIN`] for a player who has the lane already.
const fn claim(player: &PlayerSnapshot, has_lane: bool) -> u64 {
    player.balanced.saturating_add(if has_lane { MARGIN } else { 0 })
}

/// Fills a number of `lanes`, which two teams share equally, with this player and those who have the best claims.
fn best<'a>(
    snapshot: &Snapshot,
    players: impl Iterator<Item = &'a PlayerSnapshot>,
    lanes: usize,
    claim: impl Fn(&PlayerSnapshot) -> u64,
) -> Vec<PlayerId> {
    let mut players: Vec<_> = players.collect();
    order::sort_by_key(&mut players, |player| Reverse((player.id == snapshot.me, claim(player))));
    let of =
        |team, lanes| players.iter().filter(move |it| it.team == team).take(lanes).map(|it| it.id);
    match snapshot.teams {
        None => of(None, lanes).collect(),
        Some(_) => Team::ALL.into_iter().flat_map(|team| of(Some(team), lanes / 2)).collect(),
    }
}

/// Whether a player has passed somebody who had scored.
fn has_overtaken(id: PlayerId, before: &Snapshot, after: &Snapshot) -> bool {
    let score = |snapshot: &Snapshot, id| snapshot.player(id).map_or(0, |player| player.balanced);
    let was = score(before, id);
    let is = score(after, id);
    let ahead = before.players.iter().take_while(|other| other.id != id);
    is > was && ahead.filter(|other| other.balanced > 0).any(|other| score(after, other.id) < is)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view_model::tests::snapshot;

    /// A running round of players with these scores, in the order of their ranks.
    fn round(scores: &[u64], secs_left: u64) -> Snapshot {
        let mut snapshot = snapshot(&scores.iter().map(|&it| ("Ana", it)).collect::<Vec<_>>());
        snapshot.players.sort_by_key(|player| Reverse(player.balanced));
        Snapshot { phase: Phase::Playing { left: Duration::from_secs(secs_left) }, ..snapshot }
    }

    fn race_of(rounds: &[Snapshot]) -> Race {
        let befores = [None].into_iter().chain(rounds.iter().map(Some));
        befores.zip(rounds).fold(Race::default(), |race, (before, after)| race.after(before, after))
    }

    fn lanes(rounds: &[Snapshot]) -> Vec<u64> {
        let last = rounds.last().unwrap();
        race_of(rounds).runners(last).map(|player| player.id.to_bits()).collect()
    }

    #[test]
    fn lanes_keep_their_order_when_ranks_change() {
        assert_eq!(lanes(&[round(&[0, 0, 0], 15), round(&[1, 9, 20], 9)]), [0, 1, 2]);
    }

    #[test]
    fn of_a_hundred_a_clearly_better_player_takes_the_lane_of_the_worst_but_never_the_own() {
        let mut scores = [10; 100];
        let start = round(&scores, 15);
        scores[0] = 0;
        scores[5] = 9;
        scores[70] = 11;
        let level = round(&scores, 9);
        assert_eq!(lanes(&[start.clone(), level]), (0..14).collect::<Vec<_>>());
        scores[70] = 12;
        let rounds = [start, round(&scores, 9)];
        assert_eq!(lanes(&rounds)[..7], [0, 1, 2, 3, 4, 70, 6]);
        assert_eq!(race_of(&rounds).field(&rounds[1]).count(), 86);
    }

    #[test]
    fn sixteen_players_all_have_a_lane() {
        assert_eq!([16, 17].map(|players| lanes(&[round(&vec![0; players], 15)]).len()), [16, 14]);
    }

    #[test]
    fn the_field_shows_the_same_twenty_players_when_ranks_change() {
        let mut scores = [10; 100];
        let start = round(&scores, 15);
        scores[20] = 0;
        scores[90] = 11;
        let rounds = [start, round(&scores, 9)];
        let sample = race_of(&rounds).field_sample(&rounds[1], None);
        assert!(sample.iter().map(|player| player.id.to_bits()).eq(14..34));
    }

    #[test]
    fn a_leader_of_any_pace_runs_forwards_and_reaches_the_line_at_the_end() {
        for pace in [1, 3, 5, 9] {
            let mut rounds: Vec<_> = (0..15).map(|at| round(&[at * pace, 0], 15 - at)).collect();
            let phase = Phase::Tally { waiting_for: Vec::new() };
            rounds.push(Snapshot { phase, ..round(&[15 * pace, 0], 0) });
            let after = |at: usize| race_of(&rounds[..=at]).progress(&rounds[at].players[0]);
            let way: Vec<u32> = (0..=15).map(after).collect();
            assert!(way.is_sorted(), "{pace}: {way:?}");
            assert!(way[14] > 880, "{pace}: {way:?}");
            assert_eq!(way[15], 1_000, "{pace}: {way:?}");
        }
    }

    #[test]
    fn within_a_second_a_press_moves_no_other_racer() {
        let rounds = [round(&[20, 10], 9), round(&[21, 10], 9)];
        let way =
            |at: usize, rank: usize| race_of(&rounds[..=at]).progress(&rounds[at].players[rank]);
        assert!(way(1, 0) > way(0, 0));
        assert_eq!(way(1, 1), way(0, 1));
    }

    #[test]
    fn who_overtakes_cheers_for_a_moment_and_who_tips_is_worried() {
        let rounds = [round(&[4, 5], 10), round(&[6, 5], 9)];
        let race = race_of(&rounds);
        let moods = |it: &Snapshot| [0, 1].map(|at| race.mood(&it.players[at], it));
        assert_eq!(moods(&rounds[1]), [Mood::Glad, Mood::Calm]);
        let mut later = round(&[6, 5], 7);
        later.players[1].value = -4;
        assert_eq!(moods(&later), [Mood::Calm, Mood::Worried]);
    }

    #[test]
    fn only_a_clear_change_of_the_lead_is_called_out() {
        let rounds = [[0, 0], [6, 5], [6, 7], [6, 8]].map(|scores| round(&scores, 9));
        let called = |end: usize| race_of(&rounds[..=end]).new_leader(&rounds[end]);
        assert_eq!([1, 2, 3].map(called), [None, None, Some(PlayerId::from_random(1))]);
    }

    #[test]
    fn a_phone_always_shows_its_own_player_and_the_leader_in_rows_that_stay() {
        let mut round =
            snapshot(&[("Me", 0), ("B", 20), ("C", 20), ("D", 20), ("E", 19), ("F", 9)]);
        round.phase = Phase::Playing { left: Duration::from_secs(9) };
        let mut race = Race::default();
        let mut rows_when_e_has = |score| {
            let e = round.players.iter_mut().find(|it| it.name.as_str() == "E").unwrap();
            e.balanced = score;
            round.players.sort_by_key(|it| Reverse(it.balanced));
            race = race.after(None, &round);
            race.near.map(|id| round.player(id.unwrap()).unwrap().name.to_string()).concat()
        };
        assert_eq!([19, 20, 21].map(&mut rows_when_e_has), ["MeBCD", "MeBCD", "MeBCE"]);
    }
}
