//! This player's place among the others, and the distance to the next one: "3rd of 8, 4 behind Ana".

use core::cmp::Ordering;

use game::{Phase, PlayerSnapshot, Snapshot};

/// The place of this player.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Place<'snapshot> {
    /// The rank from 1, which equal players share.
    pub(crate) rank: u32,
    /// The number of players who have a rank.
    pub(crate) of: u64,
    /// The player who is compared with; `None` if nobody else has a rank.
    pub(crate) rival: Option<Rival<'snapshot>>,
}

/// The nearest player ahead, or the nearest behind if this player leads.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Rival<'snapshot> {
    pub(crate) player: &'snapshot PlayerSnapshot,
    pub(crate) gap: Gap,
}

/// The distance to a rival: in balanced presses in a round and at its result, in points on the podium.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Gap {
    Ahead(u64),
    Behind(u64),
    /// Both have the same number, and this player has the better rank.
    WinsTie(TieBreak),
    /// Both have the same number, and the rival has the better rank.
    LosesTie(TieBreak),
    /// Both have the same rank.
    Level,
}

/// What orders two players who have the same number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TieBreak {
    /// Fewer unmatched presses, in the round or in the match.
    Balance,
    /// The greater sum of the scores in the match.
    Score,
}

/// The place of a player; `None` if it has no rank, or nobody has a score yet.
#[must_use]
pub(crate) fn place_of<'a>(snapshot: &'a Snapshot, me: &PlayerSnapshot) -> Option<Place<'a>> {
    let ranked = || snapshot.players.iter().filter(|player| player.rank > 0);
    if me.rank == 0 || ranked().all(|player| score(player, snapshot) == 0) {
        return None;
    }
    let others = || ranked().filter(|player| player.id != me.id);
    let ahead = others().filter(|player| player.rank < me.rank).max_by_key(|player| player.rank);
    let rival = ahead.or_else(|| others().min_by_key(|player| player.rank));
    let rival = rival.map(|player| Rival { player, gap: gap(snapshot, me, player) });
    Some(Place { rank: me.rank, of: ranked().count() as u64, rival })
}

/// A player's rank in the round, or on the podium in the match. `None` for a player without a press, who would be told
/// "place 1" if nobody has a score.
#[must_use]
pub(crate) fn earned_place(snapshot: &Snapshot, player: &PlayerSnapshot) -> Option<u32> {
    let presses = match snapshot.phase {
        Phase::Podium { .. } => player.total_presses,
        _ => player.positive.saturating_add(player.negative),
    };
    (presses > 0 && player.rank > 0).then_some(player.rank)
}

fn gap(snapshot: &Snapshot, me: &PlayerSnapshot, rival: &PlayerSnapshot) -> Gap {
    let is_over = matches!(snapshot.phase, Phase::Podium { .. });
    // After a single round, equal scores give different points only if one player was more even.
    let is_decided_by_score =
        is_over && me.points == rival.points && me.total_balanced != rival.total_balanced;
    let tie_break = if is_decided_by_score { TieBreak::Score } else { TieBreak::Balance };
    match (me.rank.cmp(&rival.rank), score(me, snapshot).abs_diff(score(rival, snapshot))) {
        (Ordering::Equal, _) => Gap::Level,
        (Ordering::Less, 0) => Gap::WinsTie(tie_break),
        (Ordering::Greater, 0) => Gap::LosesTie(tie_break),
        (Ordering::Less, by) => Gap::Ahead(by),
        (Ordering::Greater, by) => Gap::Behind(by),
    }
}

/// The number by which the players of a snapshot are compared.
pub(crate) fn score(player: &PlayerSnapshot, snapshot: &Snapshot) -> u64 {
    if matches!(snapshot.phase, Phase::Podium { .. }) {
        match_score(snapshot, player)
    } else {
        player.balanced
    }
}

/// A player's number on the podium: the points, or after a single round the score, which shows how close the match was.
#[must_use]
pub(crate) fn match_score(snapshot: &Snapshot, player: &PlayerSnapshot) -> u64 {
    if snapshot.result.rounds.len() == 1 { player.total_balanced } else { player.points }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view_model::shared::player::tests::snapshot;

    /// Players with these counts and ranks. The first is this player.
    fn ranked(players: &[(&str, u64, u32)]) -> Snapshot {
        let counts: Vec<_> = players.iter().map(|&(name, balanced, _)| (name, balanced)).collect();
        let mut snapshot = snapshot(&counts);
        for (player, &(_, balanced, rank)) in snapshot.players.iter_mut().zip(players) {
            player.rank = rank;
            player.points = 10 * balanced;
        }
        snapshot
    }

    fn own_place(snapshot: &Snapshot) -> Option<Place<'_>> {
        place_of(snapshot, &snapshot.players[0])
    }

    fn rival(snapshot: &Snapshot) -> Option<(&str, Gap)> {
        own_place(snapshot)?.rival.map(|rival| (rival.player.name.as_str(), rival.gap))
    }

    #[test]
    fn a_player_is_compared_with_the_next_one_ahead() {
        let snapshot = ranked(&[("Me", 5, 3), ("Ana", 9, 2), ("Ben", 20, 1), ("Cid", 1, 4)]);
        let place = own_place(&snapshot).unwrap();
        assert_eq!(place.rank, 3);
        assert_eq!(place.of, 4);
        assert_eq!(rival(&snapshot), Some(("Ana", Gap::Behind(4))));
    }

    #[test]
    fn the_leader_is_compared_with_the_next_one_behind() {
        let snapshot = ranked(&[("Me", 9, 1), ("Ana", 2, 3), ("Ben", 7, 2)]);
        assert_eq!(rival(&snapshot), Some(("Ben", Gap::Ahead(2))));
        let tied = ranked(&[("Me", 9, 1), ("Ana", 2, 3), ("Ben", 9, 1)]);
        assert_eq!(rival(&tied), Some(("Ben", Gap::Level)));
        assert_eq!(rival(&ranked(&[("Me", 9, 1)])), None, "nobody else plays");
    }

    #[test]
    fn on_the_podium_points_are_compared() {
        let mut snapshot = ranked(&[("Me", 5, 2), ("Ana", 9, 1)]);
        snapshot.phase = Phase::Podium { winners: Vec::new() };
        assert_eq!(rival(&snapshot), Some(("Ana", Gap::Behind(40))));
        let snapshot = crate::view_model::tests::podium_after(snapshot, &[&[5, 9]]);
        let after_one_round = snapshot.players.iter().map(|it| match_score(&snapshot, it));
        assert!(after_one_round.eq(snapshot.players.iter().map(|it| it.total_balanced)));
    }

    #[test]
    fn there_is_no_place_before_the_first_score_and_for_spectators() {
        assert_eq!(own_place(&ranked(&[("Me", 0, 1), ("Ana", 0, 1)])), None);
        assert_eq!(own_place(&ranked(&[("Me", 0, 0), ("Ana", 4, 1), ("Ben", 4, 1)])), None);
        let watching = ranked(&[("Me", 1, 2), ("Ana", 4, 1), ("Ben", 0, 0)]);
        assert_eq!(own_place(&watching).map(|place| place.of), Some(2), "Ben watches");
    }
}
