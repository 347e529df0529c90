//! Awards at the end of a match. Everybody sees them, so each is a compliment. They follow from the result of the
//! match, which all pages share, so every page gives the same ones.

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
    /// How much higher the score of the player's last round is than that of the first. Rounds with another twist than
    /// the first are left out.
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
    pub(crate) fn rounds(self, player: PlayerId, card: Scorecard<'_>) -> Vec<u8> {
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
pub(crate) fn awards(snapshot: &Snapshot) -> Vec<Award> {
    let card = Scorecard::of(snapshot);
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
fn contests(snapshot: &Snapshot, card: Scorecard<'_>) -> Vec<Award> {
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
    card: Scorecard<'_>,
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
            let entries = card.rounds().zip(card.of_player(id));
            let scores =
                entries.filter_map(|(round, entry)| Some((snapshot.twist_of(round), entry?.score)));
            // Missing the start of the match is nothing to improve on.
            let mut scores = scores.skip_while(|&(_, score)| score == 0);
            let (first_twist, first) = scores.next()?;
            let (_, last) = scores.filter(|&(twist, _)| twist == first_twist).last()?;
            last.checked_sub(first)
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
    let result = &snapshot.result;
    let own: Vec<u64> = result.points_after_each_round(player).collect();
    let deficits = result.standings.iter().flat_map(|other| {
        let others = result.points_after_each_round(other.id);
        others.zip(&own).map(|(others, &own)| others.saturating_sub(own))
    });
    deficits.max().unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use game::settings::Twist;

    use super::*;
    use game::team::Team;

    use crate::view_model::tests::{podium_after, snapshot};

    fn id(player: u64) -> PlayerId {
        PlayerId::from_random(player)
    }

    fn award(player: u64, deed: Deed, number: u64) -> Award {
        Award { player: id(player), deed, number }
    }

    fn players() -> Snapshot {
        snapshot(&[("Ana", 0), ("Ben", 0), ("Cid", 0)])
    }

    /// The podium of three players, who also made so many presses without a counterpart.
    fn podium(rounds: &[&[u64]], wasted: [u64; 3]) -> Snapshot {
        let mut snapshot = podium_after(players(), rounds);
        for (player, wasted) in snapshot.players.iter_mut().zip(wasted) {
            player.total_presses += wasted;
        }
        snapshot
    }

    fn podium_of_teams(rounds: &[&[u64]]) -> Snapshot {
        let mut snapshot = players();
        for player in &mut snapshot.players {
            player.team = Some(if player.host { Team::Left } else { Team::Right });
        }
        podium_after(snapshot, rounds)
    }

    fn has(snapshot: &Snapshot, deed: Deed) -> bool {
        awards(snapshot).iter().any(|award| award.deed == deed)
    }

    /// Ben takes a pot of 31, and Ana then pots of 17 and 16.
    const COMEBACK: &[&[u64]] = &[&[10, 18, 3], &[10, 4, 3], &[10, 3, 3]];

    #[test]
    fn a_clear_lead_in_points_is_no_photo_finish_however_close_the_scores_are() {
        assert!(!has(&podium(&[&[25, 24, 4], &[25, 24, 5]], [0; 3]), Deed::PhotoFinish));
    }

    #[test]
    fn each_award_goes_to_the_best() {
        let expected = [
            award(1, Deed::SteadiestHand, 100),
            award(0, Deed::PhotoFinish, 2),
            award(0, Deed::Comeback, 31),
        ];
        assert_eq!(awards(&podium(COMEBACK, [5, 0, 30])), expected);
    }

    #[test]
    fn pots_give_no_awards_to_the_players_of_teams_and_equal_players_no_photo_finish() {
        assert!(!has(&podium_of_teams(COMEBACK), Deed::Comeback));
        assert!(!has(&podium_of_teams(COMEBACK), Deed::PhotoFinish));
        assert!(!has(&podium(&[&[9, 9, 1], &[9, 9, 1]], [0; 3]), Deed::PhotoFinish));
    }

    #[test]
    fn a_match_of_one_round_has_no_comeback_and_equally_steady_players_get_no_award() {
        assert_eq!(awards(&podium(&[&[9, 4, 0]], [0; 3])), []);
    }

    /// A page that was reloaded, or came late, has seen nothing of the match.
    #[test]
    fn every_page_gives_the_same_awards() {
        let mut snapshot = podium(COMEBACK, [5, 0, 30]);
        let anas = awards(&snapshot);
        snapshot.me = id(2);
        snapshot.players[0].round_trip = Some(core::time::Duration::from_millis(80));
        assert_eq!(awards(&snapshot), anas);
        assert_eq!(anas.len(), 3);
    }

    #[test]
    fn nobody_is_the_steadiest_beside_a_steadier_player_and_the_last_has_no_photo_finish() {
        let snapshot = podium(&[&[25, 5, 5], &[25, 5, 4]], [8, 0, 1]);
        assert!(!has(&snapshot, Deed::SteadiestHand));
        assert!(!has(&snapshot, Deed::PhotoFinish));
    }

    #[test]
    fn nobody_gets_an_award_for_leaning_to_one_side() {
        assert_eq!(awards(&podium(&[&[10, 8, 1], &[10, 7, 1]], [60, 70, 90])), []);
    }

    #[test]
    fn those_who_lost_every_round_get_what_is_true_of_them_before_the_winners_award() {
        let snapshot = podium(&[&[40, 38, 20], &[50, 48, 25], &[60, 42, 30]], [0, 9, 9]);

        let expected = [
            award(2, Deed::Improved, 10),
            award(1, Deed::CameClose, 2),
            award(0, Deed::SteadiestHand, 100),
        ];
        assert_eq!(awards(&snapshot), expected);
    }

    #[test]
    fn a_won_round_is_a_compliment_except_between_teams() {
        let rounds: &[&[u64]] = &[&[40, 30, 10], &[40, 25, 10], &[10, 15, 10]];
        assert_eq!(awards(&podium(rounds, [0; 3])), [award(1, Deed::WonRound, 1)]);
        assert_eq!(awards(&podium_of_teams(rounds)), []);
    }

    #[test]
    fn no_compliment_is_invented_for_getting_worse_or_for_sleeping_through_a_round() {
        let snapshot = podium(&[&[50, 30, 0], &[50, 25, 20], &[50, 20, 20]], [0; 3]);
        assert_eq!(awards(&snapshot), []);
    }

    #[test]
    fn a_higher_score_under_another_twist_is_no_improvement() {
        for (twist, expected) in [(Twist::Mix, None), (Twist::Arrow, Some(21))] {
            let mut players = snapshot(&[("Ana", 0), ("Ben", 0)]);
            players.settings = players.settings.with_twist(Some(twist));
            let podium = podium_after(players, &[&[50, 9], &[50, 20], &[50, 30]]);

            let improved =
                measure(Deed::Improved, &podium.players[1], &podium, Scorecard::of(&podium));

            assert_eq!(improved, expected, "{twist:?}");
        }
    }
}
