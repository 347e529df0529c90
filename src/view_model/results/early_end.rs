//! The end of a match that its host calls before the last round has a result.

use game::{Control, Phase, Snapshot};

use crate::view_model::shared::page::Page;

/// Whether two snapshots in a row show that the present host has ended the match early. A page that can't tell claims
/// nothing.
pub(crate) fn was_ended_early(before: &Snapshot, after: &Snapshot) -> bool {
    let was_running = Page::of(before).section() == Page::Playing
        || matches!(before.phase, Phase::Result { last: false, .. });
    // After a change of host, the page does not know which of the two has ended the match.
    if !was_running || after.host != before.host {
        return false;
    }
    match after.phase {
        Phase::Podium { .. } => after.match_no == before.match_no && after.is_cut_short,
        Phase::Lobby => {
            // A page that is cut off in a round stays at its tally, while the others may play the match to its end.
            let may_have_missed_rounds = matches!(before.phase, Phase::Tally { .. });
            after.match_no.checked_sub(1) == Some(before.match_no)
                && is_first_round(before)
                && !may_have_missed_rounds
                && after.wins == before.wins
        }
        _ => false,
    }
}

/// Whether a control ends the match in its first round. The podium would be empty, so the host calls the lobby instead.
pub(crate) fn skips_podium(control: &Control, snapshot: &Snapshot) -> bool {
    *control == Control::EndMatch && is_first_round(snapshot)
}

fn is_first_round(snapshot: &Snapshot) -> bool {
    snapshot.round == 1 && Page::of(snapshot).section() == Page::Playing
}

#[cfg(test)]
mod tests {
    use core::time::Duration;

    use super::*;
    use crate::view_model::tests::{podium_after, snapshot};

    const PLAYING: Phase = Phase::Playing { left: Duration::from_secs(3) };
    const PODIUM: Phase = Phase::Podium { winners: Vec::new() };

    /// A match of three rounds, of which some have a result.
    fn at(phase: Phase, round: u8, results: u8) -> Snapshot {
        let players = snapshot(&[("Ana", 0), ("Ben", 0)]);
        let rounds = vec![[0, 0].as_slice(); results.into()];
        Snapshot { phase, round, ..podium_after(players, &rounds) }
    }

    fn cut_short(round: u8, results: u8) -> Snapshot {
        Snapshot { is_cut_short: true, ..at(PODIUM, round, results) }
    }

    #[test]
    fn a_match_that_is_ended_in_any_round_or_between_two_has_ended_early() {
        let lobby = Snapshot { match_no: 2, ..at(Phase::Lobby, 0, 0) };
        let result = Phase::Result { winners: Vec::new(), last: false };
        assert!(was_ended_early(&at(PLAYING, 1, 0), &lobby));
        assert!(was_ended_early(&at(PLAYING, 3, 2), &cut_short(3, 2)));
        assert!(was_ended_early(&at(result, 2, 2), &cut_short(2, 2)));
    }

    #[test]
    fn a_page_that_slept_through_a_whole_match_blames_nobody() {
        let playing = at(PLAYING, 1, 0);
        let lobby = Snapshot { match_no: 2, wins: vec![(playing.me, 1)], ..at(Phase::Lobby, 0, 0) };
        assert!(!was_ended_early(&playing, &at(PODIUM, 3, 3)));
        assert!(!was_ended_early(&playing, &lobby));
    }

    #[test]
    fn a_guest_who_gets_the_podium_before_the_counts_of_missed_rounds_blames_nobody() {
        for last_seen in 1..=3 {
            for results in 0..=3 {
                let podium = at(PODIUM, 3, results);
                assert!(!was_ended_early(&at(PLAYING, last_seen, last_seen - 1), &podium));
            }
        }
    }

    #[test]
    fn a_guest_who_has_missed_a_match_without_a_winner_blames_nobody() {
        let cut_off = at(Phase::Tally { waiting_for: Vec::new() }, 1, 0);
        let lobby = Snapshot { match_no: 2, ..at(Phase::Lobby, 0, 0) };
        assert!(!was_ended_early(&cut_off, &lobby));
    }

    #[test]
    fn a_guest_who_has_missed_a_change_of_host_does_not_blame_the_new_host() {
        let podium = cut_short(2, 2);
        let podium = Snapshot { host: Some(podium.players[1].id), ..podium };
        assert!(!was_ended_early(&at(PLAYING, 1, 0), &podium));
    }

    #[test]
    fn only_the_end_of_a_first_round_leads_to_the_lobby() {
        let result = Phase::Result { winners: Vec::new(), last: false };
        let snapshots = [at(PLAYING, 1, 0), at(result, 1, 1), at(PLAYING, 2, 1)];
        let skips = snapshots.map(|it| skips_podium(&Control::EndMatch, &it));
        assert_eq!(skips, [true, false, false]);
    }
}
