//! The sounds of the game: a few notes for each notable moment.

use game::twist::{Foul, Light};
use game::{Direction, Phase, Snapshot};

use super::news::News;
use super::numbers::{has_beat, seconds};

/// A tone.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Note {
    /// The pitch.
    pub(crate) hertz: f32,
    /// The delay from the start of the sound to this note.
    pub(crate) at_secs: f64,
    /// The time in which it fades out.
    pub(crate) fades_in_secs: f64,
}

const fn note(hertz: f32, at_secs: f64, fades_in_secs: f64) -> Note {
    Note { hertz, at_secs, fades_in_secs }
}

/// The countdown: an A.
const TICK: &[Note] = &[note(440.0, 0.0, 0.15)];

/// The start: the A above, and longer.
const GO: &[Note] = &[note(880.0, 0.0, 0.5)];

/// The end of a round: down a fifth.
const END: &[Note] = &[note(440.0, 0.0, 0.3), note(293.7, 0.15, 0.6)];

/// A win: up a major chord.
const WIN: &[Note] = &[
    note(523.3, 0.0, 0.3),
    note(659.3, 0.12, 0.3),
    note(784.0, 0.24, 0.3),
    note(1046.5, 0.36, 0.8),
];

/// The fanfare of a match: a note for the third and the second step, and a call when the winner's appears.
const FANFARE: &[Note] = &[
    note(392.0, 0.0, 0.4),
    note(440.0, 0.7, 0.4),
    note(523.3, 1.6, 0.15),
    note(523.3, 1.75, 0.15),
    note(523.3, 1.9, 0.15),
    note(784.0, 2.05, 0.4),
    note(659.3, 2.35, 0.2),
    note(784.0, 2.5, 1.2),
    note(1046.5, 2.5, 1.2),
];

/// The light turns amber: three quick warnings.
const WARNING: &[Note] = &[note(740.0, 0.0, 0.1), note(740.0, 0.15, 0.1), note(740.0, 0.3, 0.1)];

/// The light turns red: two low notes that clash.
const STOP: &[Note] = &[note(196.0, 0.0, 0.6), note(207.7, 0.0, 0.6)];

/// The arrow turns left: low and falling, as on the left of a piano.
const LEFT: &[Note] = &[note(392.0, 0.0, 0.12), note(261.6, 0.08, 0.35)];

/// The arrow turns right: high and rising.
const RIGHT: &[Note] = &[note(1174.7, 0.0, 0.12), note(1568.0, 0.08, 0.35)];

/// The beat that players must keep: tick and tock.
pub(super) const METRONOME: [&[Note]; 2] = [
    &[note(440.0, 0.0, 0.15), note(220.0, 0.0, 0.15)],
    &[note(329.6, 0.0, 0.15), note(164.8, 0.0, 0.15)],
];

/// A press does not count: a short clash.
const REFUSED: &[Note] = &[note(233.1, 0.0, 0.08), note(246.9, 0.0, 0.08)];

/// A press came too fast or too early for the beat: a high clash. One that came too late has the low clash.
const TOO_FAST: &[Note] = &[note(1864.7, 0.0, 0.08), note(1975.5, 0.0, 0.08)];

/// The others have started, and this player must wait: two low notes of one pitch.
const LATE: &[Note] = &[note(293.7, 0.0, 0.25), note(293.7, 0.25, 0.25)];

/// Presses on red are paid for: three half steps down.
const PENALTY: &[Note] = &[note(370.0, 0.0, 0.15), note(349.2, 0.15, 0.15), note(329.6, 0.3, 0.4)];

/// One second of drumbeat for each third of a round: two, three and four beats, each at a higher pitch.
const BEATS: [&[Note]; 3] = [
    &[note(130.8, 0.0, 0.15), note(130.8, 0.5, 0.15)],
    &[note(146.8, 0.0, 0.12), note(146.8, 0.333, 0.12), note(146.8, 0.667, 0.12)],
    &[note(196.0, 0.0, 0.1), note(196.0, 0.25, 0.1), note(196.0, 0.5, 0.1), note(196.0, 0.75, 0.1)],
];

/// The note of a balanced press, indexed by balanced presses per second. The notes climb a pentatonic scale, in which
/// any two sound well together.
pub(super) static POPS: [Note; 8] = [
    note(523.3, 0.0, 0.05),
    note(587.3, 0.0, 0.05),
    note(659.3, 0.0, 0.05),
    note(784.0, 0.0, 0.05),
    note(880.0, 0.0, 0.05),
    note(1046.5, 0.0, 0.05),
    note(1174.7, 0.0, 0.05),
    note(1318.5, 0.0, 0.05),
];

/// Another player is overtaken: up an octave.
pub(super) const OVERTAKING: &[Note] = &[note(1046.5, 0.0, 0.05), note(2093.0, 0.05, 0.12)];

/// Friends wait for the host: down a major third.
pub(crate) const DOORBELL: &[Note] = &[note(659.3, 0.0, 0.5), note(523.3, 0.25, 0.8)];

/// The notes for a piece of news; empty if it has no sound.
#[must_use]
pub(crate) fn notes(news: News) -> &'static [Note] {
    match news {
        News::Count(_) | News::SoonOver => TICK,
        News::Go | News::Light(Light::Green) => GO,
        News::Light(Light::Amber) => WARNING,
        News::Light(Light::Red) => STOP,
        News::Arrow(Direction::Left) => LEFT,
        News::Arrow(Direction::Right) => RIGHT,
        News::StartsLate => LATE,
        News::HeldBack => PENALTY,
        News::TimeUp => END,
        News::RoundOver { won: true } => WIN,
        News::MatchOver { won: true } => FANFARE,
        News::RoundOver { won: false }
        | News::MatchOver { won: false }
        | News::Rule(_)
        | News::OffBeat(_)
        | News::MatchEnded
        | News::PauseEnds => &[],
    }
}

/// The sound of a press that does not count, after this foul.
pub(super) fn refusal(foul: Option<Foul>) -> &'static [Note] {
    if matches!(foul, Some(Foul::TooFast | Foul::TooEarly)) { TOO_FAST } else { REFUSED }
}

/// The sound of the end, if a round has ended between two snapshots without the tally that brings [`News::TimeUp`].
/// The tally can be shorter than a frame, and a round that is cut short has none.
#[must_use]
pub(crate) fn abrupt_end(before: Option<&Snapshot>, after: &Snapshot) -> Option<&'static [Note]> {
    let was_running = matches!(before?.phase, Phase::Playing { .. });
    let is_past_tally = !matches!(after.phase, Phase::Playing { .. } | Phase::Tally { .. });
    (was_running && is_past_tally).then_some(END)
}

/// The beats of the second that has begun between two snapshots of a round, if one has. Their pace rises. A round
/// whose players must keep a beat has only its [metronome](super::metronome).
#[must_use]
pub(crate) fn beat(before: Option<&Snapshot>, after: &Snapshot) -> Option<&'static [Note]> {
    let (Phase::Playing { left: was }, Phase::Playing { left }) = (&before?.phase, &after.phase)
    else {
        return None;
    };
    if has_beat(after) {
        return None;
    }
    let thirds_left = seconds(*left).saturating_sub(1) * 3 / after.round_length().as_secs();
    let beats = BEATS.iter().rev().nth(usize::try_from(thirds_left).ok()?)?;
    (seconds(*was) != seconds(*left)).then_some(beats)
}

#[cfg(test)]
mod tests {
    use core::time::Duration;

    use super::*;
    use crate::view_model::tests::snapshot;

    #[test]
    fn each_signal_on_which_a_score_depends_has_a_sound_of_its_own() {
        let signals = [
            News::Count(1),
            News::Go,
            News::StartsLate,
            News::Light(Light::Amber),
            News::Light(Light::Red),
            News::HeldBack,
            News::Arrow(Direction::Left),
            News::Arrow(Direction::Right),
            News::TimeUp,
        ];
        for (index, signal) in signals.into_iter().enumerate() {
            assert!(!notes(signal).is_empty(), "{signal:?} is silent");
            for &earlier in &signals[..index] {
                assert_ne!(notes(signal), notes(earlier), "{signal:?} sounds like {earlier:?}");
            }
        }
    }

    #[test]
    fn a_round_with_a_beat_has_no_other_drum() {
        let at = |millis| {
            let phase = Phase::Playing { left: Duration::from_millis(millis) };
            let mut snapshot = Snapshot { phase, round: 1, ..snapshot(&[("Ana", 0)]) };
            snapshot.settings = snapshot.settings.with_twist(Some(game::settings::Twist::Beat));
            snapshot
        };

        assert_eq!(beat(Some(&at(9_001)), &at(9_000)), None);
    }

    #[test]
    fn the_pace_rises_through_a_round() {
        let at = |millis| Snapshot {
            phase: Phase::Playing { left: Duration::from_millis(millis) },
            ..snapshot(&[("Ana", 0)])
        };
        let beats =
            |secs: u64| beat(Some(&at(secs * 1_000 + 1)), &at(secs * 1_000)).map(<[_]>::len);
        assert_eq!([14, 11, 10, 6, 5, 1].map(beats), [2, 2, 3, 3, 4, 4].map(Some));
        assert_eq!(beat(Some(&at(4_900)), &at(4_800)), None);
    }
}
