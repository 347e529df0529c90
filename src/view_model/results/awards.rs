//! Awards at the end of a match. Everybody sees them, so each is a compliment. They follow from the standings and the
//! outcomes of the match, which all pages share, so every page gives the same ones.

use game::{PlayerSnapshot, Snapshot};
use seesaw_protocol::id::PlayerId;

use super::scorecard::{Entry, Scorecard};
use crate::view_model::shared::place::match_score;

/// The greatest lead, in the numbers on the podium, that is a photo finish.
const PHOTO_FINISH: u64 = 2;

/// The lowest percentage of presses with a counterpart that is a compliment.
const STEADY: u64 = 80;

/// A deed that has an award.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Deed {
    /// The winner's lead over the runner-up, if it is at most `PHOTO_FINISH`.
    PhotoFinish,
    /// The most points by which the winner of the match was behind.
    Comeback,
    /// The counted presses that had a counterpart, in percent. Only a player's own page knows of presses on red.
    SteadiestHand,
    /// How many rounds the player won.
    WonRound,
    /// How much higher the score of the player's last round is than that of the first.
    Improved,
    /// How many rounds the player lost narrowly.
    CameClose,
}

impl Deed {
    /// The deeds in which a player has to be the single best, the rarest first.
    const CONTESTS: [Self; 3] = [Self::PhotoFinish, Self::Comeback, Self::SteadiestHand];

    /// The deeds for those who did not win the match. Their sentences don't claim that nobody did better.
    const CONSOLATIONS: [Self; 3] = [Self::Improved, Self::WonRound, Self::CameClose];

    /// The numbers of the rounds in which a player did this deed. Empty for a deed of the whole match.
    pub(crate) fn rounds(self, player: PlayerId, card: &Scorecard) -> Vec<u8> {
        let qualifies = |entry: Entry| match self {
            Self::WonRound => entry.has_won,
            Self::CameClose => entry.came_close(),
            Self::PhotoFinish | Self::Comeback | Self::SteadiestHand | Self::Improved => false,
        };
        let entries = card.rounds().zip(card.of_player(player));
        entries.filter(|(_, entry)| entry.is_some_and(qualifies)).map(|(round, _)| round).collect()
    }
}

/// An award for the player with the best number for a deed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Award {
    pub(crate) player: PlayerId,
    pub(crate) deed: Deed,
    pub(crate) number: u64,
}

/// The awards of a finished match. Those of the winner come last, because the winner has the podium already.
#[must_use]
pub(crate) fn awards(snapshot: &Snapshot, card: &Scorecard) -> Vec<Award> {
    let has_won = |id| snapshot.player(id).is_some_and(|player| player.rank == 1);
    let (of_winners, mut awards): (Vec<_>, Vec<_>) =
        contests(snapshot, card).into_iter().partition(|award| has_won(award.player));

    for deed in Deed::CONSOLATIONS {
        let has_award = |id| awards.iter().any(|award| award.player == id);
        let players = snapshot.players.iter().filter(|it| it.rank > 1 && !has_award(it.id));
        // The id breaks a tie, so that all pages agree.
        let best = players.filter_map(|it| Some((measure(deed, it, snapshot, card)?, it.id))).max();
        if let Some((number @ 1.., player)) = best {
            awards.push(Award { player, deed, number });
        }
    }
    awards.extend(of_winners);
    awards
}

/// The awards that go to the single best player, and are not given on a tie.
fn contests(snapshot: &Snapshot, card: &Scorecard) -> Vec<Award> {
    let players = || snapshot.players.iter().filter(|player| player.total_presses > 0);
    let award = |deed| {
        let number = |player| measure(deed, player, snapshot, card);
        let best = players().filter_map(number).max().filter(|&best| best > 0)?;
        let holders: Vec<_> = players().filter(|&player| number(player) == Some(best)).collect();
        let &[holder] = holders.as_slice() else { return None };
        deserves(deed, holder, snapshot).then_some(Award { player: holder.id, deed, number: best })
    };
    Deed::CONTESTS.into_iter().filter_map(award).collect()
}

/// A player's number for a deed; `None` if the player does not qualify.
fn measure(
    deed: Deed,
    player: &PlayerSnapshot,
    snapshot: &Snapshot,
    card: &Scorecard,
) -> Option<u64> {
    let &PlayerSnapshot { id, total_balanced: balanced, total_presses: presses, rank, .. } = player;
    let others = snapshot.players.iter().filter(|other| other.id != id && other.rank > 0);
    // Only by the classic rules, and without teams, does the winner of a round take its pot.
    let takes_pots = snapshot.teams.is_none() && !snapshot.settings.party();
    match deed {
        Deed::PhotoFinish => {
            let second = others.map(|other| match_score(snapshot, other)).max()?;
            let lead = match_score(snapshot, player).checked_sub(second)?;
            (rank == 1 && snapshot.teams.is_none() && lead <= PHOTO_FINISH).then_some(lead)
        }
        Deed::Comeback => (takes_pots && rank == 1).then(|| max_deficit(id, snapshot)),
        Deed::SteadiestHand => Some(200 * balanced / presses.max(1)).filter(|&it| it >= STEADY),
        // Between teams, no single player wins a round.
        Deed::WonRound | Deed::CameClose if snapshot.teams.is_some() => None,
        Deed::WonRound | Deed::CameClose => Some(deed.rounds(id, card).len() as u64),
        Deed::Improved => {
            // Missing the start of the match is nothing to improve on.
            let scores = card.of_player(id).into_iter().flatten().map(|entry| entry.score);
            let mut scores = scores.skip_while(|&score| score == 0);
            let first = scores.next()?;
            scores.last()?.checked_sub(first)
        }
    }
}

/// Whether the best player of a deed deserves the award. The steadiest hand needs at least half of the best score,
/// because one press on each side is steady too.
fn deserves(deed: Deed, player: &PlayerSnapshot, snapshot: &Snapshot) -> bool {
    let is_near = |other: &PlayerSnapshot| 2 * player.total_balanced >= other.total_balanced;
    deed != Deed::SteadiestHand || snapshot.players.iter().all(is_near)
}

/// The most points by which a player was behind the leader after a round of the match.
fn max_deficit(player: PlayerId, snapshot: &Snapshot) -> u64 {
    let behind = |rounds| {
        let points = |id| {
            let rounds = snapshot.outcomes[..rounds].iter().map(|(_, outcome)| outcome);
            let won = rounds.filter(|outcome| outcome.winners.contains(&id));
            won.map(|outcome| outcome.pot).sum::<u64>()
        };
        let max_points = snapshot.players.iter().map(|player| points(player.id)).max();
        max_points.unwrap_or(0) - points(player)
    };
    (1..snapshot.outcomes.len()).map(behind).max().unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use game::rules::Outcome;
    use game::stage::RoundId;

    use crate::view_model::results::scorecard::tests::scorecard;
    use crate::view_model::shared::player::tests::snapshot;

    /// The awards that need no scorecard.
    fn awards(snapshot: &Snapshot) -> Vec<Award> {
        super::awards(snapshot, &Scorecard::default())
    }

    fn id(player: u64) -> PlayerId {
        PlayerId::from_random(player)
    }

    fn award(player: u64, deed: Deed, number: u64) -> Award {
        Award { player: id(player), deed, number }
    }

    /// A match of three players. `players` has the number of balanced presses and of other presses of
    /// each, and `rounds` the winner and the pot of each round.
    fn podium(players: [(u64, u64); 3], rounds: [(u64, u64); 3]) -> Snapshot {
        let [ana, ben, cid] = players.map(|(balanced, _)| balanced);
        let mut snapshot = snapshot(&[("Ana", ana), ("Ben", ben), ("Cid", cid)]);
        snapshot.outcomes = (1..)
            .zip(rounds)
            .map(|(round, (winner, pot))| {
                let outcome = Outcome { winners: vec![id(winner)], pot };
                (RoundId { match_no: 1, round_no: round }, outcome)
            })
            .collect();
        for ((player, rank), (_, others)) in snapshot.players.iter_mut().zip(1..).zip(players) {
            player.rank = rank;
            player.total_presses += others;
        }
        for (winner, pot) in rounds {
            snapshot.players.iter_mut().find(|it| it.id == id(winner)).unwrap().points += pot;
        }
        snapshot
    }

    #[test]
    fn a_clear_lead_in_points_is_no_photo_finish_however_close_the_scores_are() {
        let awards = awards(&podium([(50, 5), (49, 0), (9, 30)], [(1, 31), (0, 40), (0, 36)]));
        assert!(awards.iter().all(|award| award.deed != Deed::PhotoFinish), "{awards:?}");
    }

    #[test]
    fn each_award_goes_to_the_best() {
        let snapshot = podium([(50, 5), (48, 0), (9, 30)], [(1, 31), (0, 17), (0, 16)]);
        let expected = [
            award(1, Deed::SteadiestHand, 100),
            award(0, Deed::PhotoFinish, 2),
            award(0, Deed::Comeback, 31),
        ];
        assert_eq!(awards(&snapshot), expected);
    }

    #[test]
    fn pots_give_no_awards_to_the_players_of_teams_and_equal_players_no_photo_finish() {
        let mut snapshot = podium([(50, 0), (50, 0), (9, 0)], [(1, 31), (0, 40), (0, 36)]);
        snapshot.teams = Some(Default::default());
        let awards = awards(&snapshot);
        let takes_pots = |award: &Award| award.deed == Deed::Comeback;
        assert!(!awards.iter().any(takes_pots), "{awards:?}");
        assert!(!awards.iter().any(|award| award.deed == Deed::PhotoFinish), "{awards:?}");
    }

    #[test]
    fn a_match_of_one_round_has_no_comeback_and_equally_steady_players_get_no_award() {
        let mut snapshot = podium([(9, 0), (4, 0), (0, 0)], [(0, 13), (0, 1), (0, 1)]);
        snapshot.outcomes.truncate(1);
        assert_eq!(awards(&snapshot), []);
    }

    /// A page that was reloaded, or came late, has seen nothing of the match.
    #[test]
    fn every_page_gives_the_same_awards() {
        let mut snapshot = podium([(50, 5), (48, 0), (9, 30)], [(1, 31), (0, 17), (0, 16)]);
        let anas = awards(&snapshot);
        snapshot.me = id(2);
        snapshot.players[0].round_trip = Some(core::time::Duration::from_millis(80));
        assert_eq!(awards(&snapshot), anas);
        assert_eq!(anas.len(), 3);
    }

    #[test]
    fn nobody_is_the_steadiest_beside_a_steadier_player_and_the_last_has_no_photo_finish() {
        let snapshot = podium([(50, 8), (10, 0), (9, 1)], [(0, 31), (0, 40), (0, 36)]);
        let is_false =
            |award: &Award| matches!(award.deed, Deed::SteadiestHand | Deed::PhotoFinish);
        let awards = awards(&snapshot);
        assert!(!awards.iter().any(is_false), "{awards:?}");
    }

    #[test]
    fn nobody_gets_an_award_for_leaning_to_one_side() {
        let snapshot = podium([(20, 60), (15, 70), (2, 90)], [(0, 31), (0, 40), (0, 36)]);
        assert_eq!(awards(&snapshot), []);
    }

    #[test]
    fn those_who_lost_every_round_get_what_is_true_of_them_before_the_winners_award() {
        let snapshot = podium([(150, 0), (128, 9), (75, 9)], [(0, 31), (0, 40), (0, 36)]);
        let card = scorecard(&[&[40, 38, 20], &[50, 48, 25], &[60, 42, 30]]);

        let expected = [
            award(2, Deed::Improved, 10),
            award(1, Deed::CameClose, 2),
            award(0, Deed::SteadiestHand, 100),
        ];
        assert_eq!(super::awards(&snapshot, &card), expected);
    }

    #[test]
    fn a_won_round_is_a_compliment_except_between_teams() {
        let mut snapshot = podium([(120, 0), (100, 0), (30, 0)], [(0, 31), (1, 20), (0, 36)]);
        let card = scorecard(&[&[40, 30, 10], &[40, 45, 10], &[40, 25, 10]]);
        assert_eq!(super::awards(&snapshot, &card), [award(1, Deed::WonRound, 1)]);

        snapshot.teams = Some(Default::default());
        assert_eq!(super::awards(&snapshot, &card), []);
    }

    #[test]
    fn no_compliment_is_invented_for_getting_worse_or_for_sleeping_through_a_round() {
        let snapshot = podium([(150, 0), (75, 0), (40, 0)], [(0, 31), (0, 40), (0, 36)]);
        let card = scorecard(&[&[50, 30, 0], &[50, 25, 20], &[50, 20, 20]]);

        assert_eq!(super::awards(&snapshot, &card), []);
    }
}
