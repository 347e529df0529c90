//! The goal that a result gives to a player who trails: the highest one that is within reach.

use game::party::{self, RoundKind};
use game::rules::Tally;
use game::twist::Rule;
use game::{PlayerSnapshot, Snapshot};

/// What a player who trails can still achieve.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Goal {
    /// The lead in the match.
    Lead,
    /// The next round.
    Round,
    /// A higher score than the player's last one.
    Score,
}

/// The goal of a player who has played the round that is shown, and who trails alone or with a team.
pub(crate) fn goal(snapshot: &Snapshot, me: &PlayerSnapshot) -> Goal {
    let (can_win_round, gap, gain_per_round) = match snapshot.teams.zip(me.team) {
        Some((teams, team)) => {
            let own = teams[team as usize];
            let other = teams[1 - team as usize];
            let can_win = can_beat(own.per_head, other.per_head)
                || can_beat(own.match_per_head, other.match_per_head);
            // A team gains what it scores more than the other team, which is rarely above a third.
            let gain = own.per_head.max(other.per_head) / 3;
            (can_win, other.match_per_head.saturating_sub(own.match_per_head), gain)
        }
        None => {
            let best =
                |of: fn(&PlayerSnapshot) -> u64| snapshot.players.iter().map(of).max().unwrap_or(0);
            let can_win = can_beat(me.balanced, best(|it| it.balanced))
                || can_beat(me.total_balanced, best(|it| it.total_balanced));
            (can_win, best(|it| it.points) - me.points, gain_on_leader(snapshot))
        }
    };
    let rounds_left = snapshot.round + 1..=snapshot.settings.rounds();
    let weight: u64 = rounds_left.map(|it| RoundKind::of(snapshot.settings, it).weight()).sum();
    // Scores under one rule say nothing of the chances under another.
    let rule_changes = snapshot.rule().map(Rule::twist) != snapshot.next_rule().map(Rule::twist);
    match can_win_round || rule_changes {
        true if gap < gain_per_round.saturating_mul(weight) => Goal::Lead,
        true => Goal::Round,
        false => Goal::Score,
    }
}

/// Whether one score can reach another in a good round, which is two fifths better.
const fn can_beat(own: u64, other: u64) -> bool {
    own.saturating_mul(7) / 5 >= other
}

/// The most points that a player gains on the leader in one round, if the pot is an eighth above the largest so far.
fn gain_on_leader(snapshot: &Snapshot) -> u64 {
    let pots = snapshot.result.rounds.iter().map(|round| round.outcome.pot);
    let largest = pots.fold(snapshot.pot, u64::max);
    let pot = largest.saturating_add(largest / 8);
    if !snapshot.settings.party() {
        return pot;
    }
    let players = snapshot.players.iter().filter(|it| it.plays).count() as u64;
    let worst_first: Vec<_> =
        (1..=players).map(|it| Tally { positive: it, negative: it }).collect();
    match party::shares(&worst_first, pot)[..] {
        [worst, .., best] => best.saturating_sub(worst),
        _ => pot,
    }
}

#[cfg(test)]
mod tests {
    use game::TeamSnapshot;
    use game::team::Team;

    use super::*;
    use crate::view_model::tests::snapshot;

    /// The result of a round of three, with a pot of 60. Ana has scored `score` against Ben's 32, and trails by `gap`.
    fn result(round: u8, score: u64, gap: u64) -> Snapshot {
        let mut snapshot = Snapshot { round, pot: 60, ..snapshot(&[("Ana", score), ("Ben", 32)]) };
        snapshot.players[1].points = gap;
        snapshot
    }

    fn of_ana(snapshot: &Snapshot) -> Goal {
        goal(snapshot, &snapshot.players[0])
    }

    #[test]
    fn a_lead_that_the_remaining_pots_can_not_cover_is_no_goal() {
        let goals = [(1, 60), (1, 124), (2, 60), (2, 124)]
            .map(|(round, gap)| of_ana(&result(round, 28, gap)));
        assert_eq!(goals, [Goal::Lead, Goal::Lead, Goal::Lead, Goal::Round]);
    }

    #[test]
    fn a_much_slower_player_competes_with_the_own_score_but_one_bad_round_is_forgiven() {
        let mut snapshot = result(2, 18, 124);
        assert_eq!(of_ana(&snapshot), Goal::Score);
        snapshot.players[0].total_balanced = 53;
        snapshot.players[1].total_balanced = 68;
        assert_eq!(of_ana(&snapshot), Goal::Round);
    }

    #[test]
    fn under_the_party_rules_the_leader_earns_too_and_the_final_counts_double() {
        let goals = [40, 50].map(|gap| {
            let snapshot = result(2, 28, gap);
            of_ana(&Snapshot { settings: snapshot.settings.with_party(true), ..snapshot })
        });
        assert_eq!(goals, [Goal::Lead, Goal::Round]);
    }

    #[test]
    fn a_team_is_not_told_to_make_up_most_of_a_score_in_one_round() {
        let team = |per_head, match_per_head| TeamSnapshot {
            per_head,
            match_per_head,
            ..Default::default()
        };
        let goals = [55, 40].map(|own| {
            let mut snapshot = result(2, 28, 0);
            snapshot.players[0].team = Some(Team::Left);
            snapshot.teams = Some([team(25, own), team(30, 60)]);
            of_ana(&snapshot)
        });
        assert_eq!(goals, [Goal::Lead, Goal::Round]);
    }
}
