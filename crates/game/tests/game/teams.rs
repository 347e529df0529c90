//! Laws of the rules for two teams: who wins does not depend on the order of the players or on the
//! size of the teams, and more balanced presses never cost a team its win.

use game::rules::{Tally, deal, per_head, team_scores, teams_won};
use game::team::Team;
use proptest::prelude::*;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::limits::PLAYERS;

fn team() -> impl Strategy<Value = Team> {
    prop::sample::select(Team::ALL.to_vec())
}

fn tally() -> impl Strategy<Value = Tally> {
    (0..2_000_u64, 0..2_000_u64).prop_map(|(positive, negative)| Tally { positive, negative })
}

fn players() -> impl Strategy<Value = Vec<(Team, Tally)>> {
    prop::collection::vec((team(), tally()), 0..PLAYERS)
}

fn won(players: &[(Team, Tally)]) -> [bool; 2] {
    teams_won(team_scores(players.iter().copied()).map(|score| per_head([score])))
}

fn other(team: Team) -> Team {
    match team {
        Team::Left => Team::Right,
        Team::Right => Team::Left,
    }
}

proptest! {
    #[test]
    fn the_order_of_the_players_does_not_matter(
        (players, shuffled) in players()
            .prop_flat_map(|players| (Just(players.clone()), Just(players).prop_shuffle())),
    ) {
        prop_assert_eq!(won(&players), won(&shuffled));
    }

    #[test]
    fn the_sides_have_the_same_rules(players in players()) {
        let swapped: Vec<_> = players.iter().map(|&(team, tally)| (other(team), tally)).collect();
        let [left, right] = won(&players);
        prop_assert_eq!(won(&swapped), [right, left]);
    }

    /// The comparison is exact, although scores are rounded to millionths.
    #[test]
    fn the_higher_average_wins(players in players()) {
        let [left, right] = team_scores(players.iter().copied());
        prop_assume!(left.heads > 0 && right.heads > 0);
        let ours = left.balanced * right.heads;
        let theirs = right.balanced * left.heads;
        let expected = [ours >= theirs && ours > 0, theirs >= ours && theirs > 0];
        prop_assert_eq!(won(&players), expected);
    }

    #[test]
    fn a_team_of_equals_is_worth_as_much_as_one_of_them(tally in tally(), size in 1..PLAYERS) {
        let mut players = vec![(Team::Left, tally); size];
        players.push((Team::Right, tally));
        prop_assert_eq!(won(&players), [tally.balanced() > 0; 2]);
    }

    #[test]
    fn more_balanced_presses_never_cost_the_win(
        players in players(),
        index in any::<prop::sample::Index>(),
        more in 1..100_u64,
    ) {
        prop_assume!(!players.is_empty());

        let mut better = players.clone();
        let (team, tally) = index.get_mut(&mut better);
        tally.positive += more;
        tally.negative += more;

        let team = *team as usize;
        prop_assert!(won(&better)[team] || !won(&players)[team]);
    }

    #[test]
    fn everybody_is_dealt_into_a_team_and_choices_are_kept(
        wishes in prop::collection::vec((prop::option::of(team()), 0..100_u64), 0..PLAYERS),
    ) {
        let players = (1..).map(PlayerId::from_random).zip(wishes);
        let wishes: Vec<_> = players.map(|(player, (team, by))| (player, team, by)).collect();

        let dealt = deal(&wishes);

        prop_assert_eq!(dealt.len(), wishes.len());
        for &(player, wish, _) in &wishes {
            let team = dealt.iter().find(|&&(other, _)| other == player).map(|&(_, team)| team);
            prop_assert!(team.is_some());
            prop_assert!(wish.is_none() || wish == team);
        }

        let size = |team| dealt.iter().filter(|&&(_, other)| other == team).count();
        let chosen = |team| wishes.iter().filter(|&&(_, wish, _)| wish == Some(team)).count();
        let [left, right] = Team::ALL.map(size);
        // The teams differ by more than one player only if the choices do.
        let is_forced = Team::ALL.iter().any(|&team| {
            size(team) == chosen(team) && size(other(team)) < size(team)
        });
        prop_assert!(left.abs_diff(right) <= 1 || is_forced, "{left} and {right}");
    }
}
