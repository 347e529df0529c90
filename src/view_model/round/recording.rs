//! The course of a round: all players' balanced counts over its time, as far as this page saw them.
//! After a reload it begins with the time of the reload; no other page is asked for the rest.

use core::time::Duration;

use game::stage::RoundId;
use game::{Phase, Snapshot};
use seesaw_protocol::id::PlayerId;

use super::numbers::millis;

/// The resolution in time. A chart is a few hundred pixels wide, so ten moments per second suffice.
/// They also bound the memory: a player has at most one point per moment, which is under a megabyte
/// for a hundred players over sixty seconds.
const MOMENTS_PER_SECOND: u64 = 10;

/// The counts of a round over time. It takes every snapshot, and reads the time from it.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Recording {
    round: Option<RoundId>,
    tracks: Vec<Track>,
}

/// The counts of one player.
#[derive(Clone, Debug, PartialEq)]
struct Track {
    player: PlayerId,
    /// In order of time. Consecutive points have different counts.
    points: Vec<Point>,
}

/// The balanced count from a moment on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Point {
    /// Moments since the round began.
    pub(crate) moment: u16,
    pub(crate) balanced: u64,
}

/// The number of moments in a span.
#[must_use]
pub(crate) fn moments(span: Duration) -> u16 {
    u16::try_from(millis(span) / (1_000 / MOMENTS_PER_SECOND)).unwrap_or(u16::MAX)
}

impl Recording {
    /// Takes in a snapshot.
    pub(crate) fn observe(&mut self, snapshot: &Snapshot) {
        let round = Some(snapshot.round_id());
        if self.round != round {
            *self = Self { round, tracks: Vec::new() };
        }
        let length = snapshot.round_length();
        let moment = match snapshot.phase {
            Phase::Playing { left } => moments(length.saturating_sub(left)),
            // Presses of late messages were made before the end.
            Phase::Tally { .. } | Phase::Result { .. } if !self.tracks.is_empty() => {
                moments(length)
            }
            // The round does not run, or this page saw nothing of it.
            _ => return,
        };
        for player in snapshot.players.iter().filter(|player| player.plays) {
            self.track(player.id).observe(Point { moment, balanced: player.balanced });
        }
    }

    /// The points of a player; empty if it was not seen to play.
    #[must_use]
    pub(crate) fn points(&self, player: PlayerId) -> &[Point] {
        let track = self.tracks.iter().find(|track| track.player == player);
        track.map_or(&[], |track| &track.points)
    }

    fn track(&mut self, player: PlayerId) -> &mut Track {
        let at = self.tracks.iter().position(|track| track.player == player);
        let at = at.unwrap_or_else(|| {
            self.tracks.push(Track { player, points: Vec::new() });
            self.tracks.len() - 1
        });
        &mut self.tracks[at]
    }
}

impl Track {
    fn observe(&mut self, point: Point) {
        match self.points.last_mut() {
            Some(last) if last.balanced == point.balanced => {}
            // The game's clock is adjusted while a round runs, and may step back a little.
            Some(last) if last.moment >= point.moment => last.balanced = point.balanced,
            _ => self.points.push(point),
        }
    }
}

#[cfg(test)]
pub(in crate::view_model) mod tests {
    use super::*;
    use crate::view_model::shared::player::tests::snapshot;
    use game::settings::Settings;

    /// A round of five seconds, of which `millis` milliseconds are over.
    fn playing(millis: u64, counts: &[u64]) -> Snapshot {
        let left = Duration::from_millis(5_000 - millis);
        at(Phase::Playing { left }, counts)
    }

    fn at(phase: Phase, counts: &[u64]) -> Snapshot {
        let names = ["Ana", "Ben", "Cid"];
        let players: Vec<_> = names.into_iter().zip(counts.iter().copied()).collect();
        Snapshot { phase, settings: Settings::new(3, 5).unwrap(), ..snapshot(&players) }
    }

    /// The recording of these snapshots.
    pub(in crate::view_model) fn recorded(snapshots: &[Snapshot]) -> Recording {
        let mut recording = Recording::default();
        for snapshot in snapshots {
            recording.observe(snapshot);
        }
        recording
    }

    fn points(recording: &Recording, bits: u64) -> Vec<(u16, u64)> {
        let points = recording.points(PlayerId::from_random(bits)).iter();
        points.map(|point| (point.moment, point.balanced)).collect()
    }

    #[test]
    fn a_changed_count_makes_a_point() {
        let recording = recorded(&[
            playing(0, &[0, 0]),
            playing(1_000, &[1, 0]),
            playing(2_000, &[1, 0]),
            playing(3_000, &[1, 5]),
        ]);
        assert_eq!(points(&recording, 0), [(0, 0), (10, 1)]);
        assert_eq!(points(&recording, 1), [(0, 0), (30, 5)]);
        assert_eq!(points(&recording, 2), []);
    }

    #[test]
    fn a_player_has_at_most_one_point_per_moment() {
        let frames: Vec<Snapshot> = (0..5_000).map(|milli| playing(milli, &[milli])).collect();
        let recording = recorded(&frames);
        let points = points(&recording, 0);
        assert_eq!(points.len(), 50);
        assert_eq!(points[1], (1, 199), "the last count of its moment");
    }

    #[test]
    fn a_clock_that_steps_back_does_not_move_a_point_back() {
        let recording = recorded(&[playing(1_000, &[1]), playing(800, &[2])]);
        assert_eq!(points(&recording, 0), [(10, 2)]);
    }

    #[test]
    fn a_page_that_comes_late_records_the_rest() {
        let recording = recorded(&[playing(4_000, &[7]), playing(4_500, &[8])]);
        assert_eq!(points(&recording, 0), [(40, 7), (45, 8)]);
    }

    #[test]
    fn late_counts_belong_to_the_end_of_a_round_that_was_seen() {
        let tally = at(Phase::Tally { waiting_for: Vec::new() }, &[3]);
        let result = at(Phase::Result { winners: Vec::new(), last: false }, &[4]);
        let seen = recorded(&[playing(0, &[0]), tally.clone(), result.clone()]);
        assert_eq!(points(&seen, 0), [(0, 0), (50, 4)]);
        assert_eq!(recorded(&[tally, result]).points(PlayerId::from_random(0)), []);
    }

    #[test]
    fn each_round_of_each_match_has_a_new_recording() {
        let first = playing(2_000, &[9]);
        for (match_no, round) in [(1, 2), (2, 1)] {
            let next = Snapshot { match_no, round, ..playing(1_000, &[3]) };
            assert_eq!(points(&recorded(&[first.clone(), next]), 0), [(10, 3)]);
        }
    }

    #[test]
    fn spectators_and_the_countdown_are_not_recorded() {
        let mut watching = playing(1_000, &[1, 1]);
        watching.players[1].plays = false;
        let countdown = at(Phase::Countdown { left: Duration::from_secs(1) }, &[0, 0]);
        let recording = recorded(&[countdown, watching]);
        assert_eq!(points(&recording, 0), [(10, 1)]);
        assert_eq!(points(&recording, 1), []);
    }
}
