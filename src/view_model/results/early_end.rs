//! The end of a match that its host calls before the last round has a result.

use game::{Control, Phase, Snapshot};

use crate::view_model::shared::page::Page;

/// Whether two snapshots in a row show that the host has ended the match early. A page that has missed the rest of a
/// match can't tell how the match ended, and claims nothing.
pub(crate) fn was_ended_early(before: &Snapshot, after: &Snapshot) -> bool {
    let was_running = Page::of(before).section() == Page::Playing
        || matches!(before.phase, Phase::Result { last: false, .. });
    let rounds = after.settings.rounds();
    was_running
        && match after.phase {
            Phase::Podium { .. } => {
                after.match_no == before.match_no
                    && after.result.rounds.iter().all(|round| round.id.round_no < rounds)
            }
            Phase::Lobby => {
                after.match_no.checked_sub(1) == Some(before.match_no)
                    && is_first_round(before)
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

    #[test]
    fn a_match_that_is_ended_in_any_round_or_between_two_has_ended_early() {
        let lobby = Snapshot { match_no: 2, ..at(Phase::Lobby, 0, 0) };
        let result = Phase::Result { winners: Vec::new(), last: false };
        assert!(was_ended_early(&at(PLAYING, 1, 0), &lobby));
        assert!(was_ended_early(&at(PLAYING, 3, 2), &at(PODIUM, 3, 2)));
        assert!(was_ended_early(&at(result, 2, 2), &at(PODIUM, 2, 2)));
    }

    #[test]
    fn a_page_that_slept_through_a_whole_match_blames_nobody() {
        let playing = at(PLAYING, 1, 0);
        let lobby = Snapshot { match_no: 2, wins: vec![(playing.me, 1)], ..at(Phase::Lobby, 0, 0) };
        assert!(!was_ended_early(&playing, &at(PODIUM, 3, 3)));
        assert!(!was_ended_early(&playing, &lobby));
    }

    #[test]
    fn only_the_end_of_a_first_round_leads_to_the_lobby() {
        let result = Phase::Result { winners: Vec::new(), last: false };
        let snapshots = [at(PLAYING, 1, 0), at(result, 1, 1), at(PLAYING, 2, 1)];
        let skips = snapshots.map(|it| skips_podium(&Control::EndMatch, &it));
        assert_eq!(skips, [true, false, false]);
    }
}
