//! The rhythm of this player's presses in a running round. The pitch of a pop, a tick when another
//! player is overtaken, and the glow of a streak follow from it.

use core::slice;
use core::time::Duration;

use game::{Phase, Snapshot};

use super::race::Race;
use super::reach::Penalty;
use super::round::{is_blind, millis};
use super::sounds::{Note, OVERTAKING, POPS};

/// The greatest `|P − N|` that keeps a streak alive, because alternating hands sometimes press one side twice.
const STREAK_LEAN: u64 = 2;

/// The streak lengths, in balanced presses, at which each level of glow begins.
const GLOWS: [u64; 3] = [10, 25, 45];

/// The initial and maximum interval between two balanced presses, in milliseconds.
const SLOW_MS: u64 = 1_000;

/// How long a phone vibrates for a balanced press and when another player is overtaken, in
/// milliseconds.
const VIBRATIONS_MS: [u32; 2] = [8, 30];

/// The rhythm so far.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Rhythm {
    /// The time that was left in the round at the last balanced press.
    last: Duration,
    /// The moving average of the time between two balanced presses.
    interval_ms: u64,
    /// The balanced presses since the player last leaned to one side.
    streak: u64,
    /// Whether the player's last press was a balanced one.
    has_scored: bool,
}

/// What a round shows besides its snapshot: how the player's own score stands out, and the race so far.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Emphasis {
    /// The strength with which the player's streak glows, from 0 to 3.
    pub(crate) glow: usize,
    /// Whether the score is enlarged: from a balanced press until the next press that does not score.
    pub(crate) is_enlarged: bool,
    pub(crate) race: Race,
    pub(crate) penalty: Penalty,
}

/// The sound and the vibration of a balanced press.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Feedback {
    pub(crate) notes: &'static [Note],
    pub(crate) vibration_ms: u32,
}

impl Default for Rhythm {
    fn default() -> Self {
        Self { last: Duration::MAX, interval_ms: SLOW_MS, streak: 0, has_scored: false }
    }
}

impl Rhythm {
    /// The rhythm after a new snapshot.
    #[must_use]
    pub(crate) fn after(self, before: Option<&Snapshot>, after: &Snapshot) -> Self {
        let (Phase::Playing { left }, Some(me)) = (&after.phase, after.player(after.me)) else {
            return Self::default();
        };
        let pairs = new_pairs(before, after);
        let mut next = self;
        let elapsed = millis(self.last.saturating_sub(*left)).min(SLOW_MS);
        if let Some(interval) = elapsed.checked_div(pairs) {
            next.interval_ms = (2 * self.interval_ms + interval) / 3;
            next.last = *left;
        }
        let earlier = before.and_then(|before| before.player(me.id));
        next.has_scored =
            pairs > 0 || (self.has_scored && earlier.is_some_and(|it| it.value == me.value));
        let leans = me.value.unsigned_abs() > STREAK_LEAN;
        next.streak = if leans { 0 } else { self.streak.saturating_add(pairs) };
        next
    }

    /// How the player's score stands out.
    #[must_use]
    pub(crate) fn emphasis(self) -> Emphasis {
        let glow = GLOWS.iter().filter(|&&length| self.streak >= length).count();
        Emphasis { glow, is_enlarged: self.has_scored, ..Emphasis::default() }
    }

    /// The feedback on a new snapshot; `self` is the rhythm after it. `None` without a new balanced
    /// press.
    #[must_use]
    pub(crate) fn feedback(self, before: Option<&Snapshot>, after: &Snapshot) -> Option<Feedback> {
        if new_pairs(before, after) == 0 {
            return None;
        }
        let rank = |snapshot: &Snapshot| snapshot.player(snapshot.me).map(|me| me.rank);
        let [pop, tick] = VIBRATIONS_MS;
        if !is_blind(after) && before.and_then(rank) > rank(after) {
            return Some(Feedback { notes: OVERTAKING, vibration_ms: tick });
        }
        let per_second = usize::try_from(SLOW_MS / self.interval_ms.max(1)).unwrap_or(usize::MAX);
        let note = &POPS[per_second.min(POPS.len() - 1)];
        Some(Feedback { notes: slice::from_ref(note), vibration_ms: pop })
    }
}

/// The number of balanced presses that this player made between two snapshots of a running round.
fn new_pairs(before: Option<&Snapshot>, after: &Snapshot) -> u64 {
    let balanced = |snapshot: &Snapshot| {
        let Phase::Playing { .. } = snapshot.phase else { return None };
        Some(snapshot.player(snapshot.me)?.balanced)
    };
    let before = before.filter(|before| before.round_id() == after.round_id());
    match (before.and_then(balanced), balanced(after)) {
        (Some(before), Some(after)) => after.saturating_sub(before),
        _ => 0,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view_model::player::tests::snapshot;

    /// A round with `left` milliseconds left, in which this player has this count and lean.
    fn playing(left: u64, balanced: u64, lean: i64) -> Snapshot {
        let mut snapshot = snapshot(&[("Me", balanced), ("Ana", 5)]);
        snapshot.phase = Phase::Playing { left: Duration::from_millis(left) };
        snapshot.players[0].value = lean;
        snapshot.players[0].rank = if balanced > 5 { 1 } else { 2 };
        snapshot
    }

    /// The rhythm and the feedback after the last of these snapshots.
    fn play(snapshots: &[Snapshot]) -> (Rhythm, Option<Feedback>) {
        let (mut rhythm, mut feedback, mut before) = (Rhythm::default(), None, None);
        for snapshot in snapshots {
            rhythm = rhythm.after(before, snapshot);
            feedback = rhythm.feedback(before, snapshot);
            before = Some(snapshot);
        }
        (rhythm, feedback)
    }

    /// The pitch when a balanced press comes every `interval` milliseconds.
    fn pitch(interval: u64) -> f32 {
        let snapshots: Vec<_> =
            (0..20).map(|press| playing(15_000 - press * interval, 10 + press, 0)).collect();
        play(&snapshots).1.unwrap().notes[0].hertz
    }

    #[test]
    fn a_faster_pace_sounds_higher() {
        assert!(pitch(100) > pitch(250) && pitch(250) > pitch(700));
        assert!(pitch(1) >= pitch(100), "the highest note is the last one");
    }

    #[test]
    fn only_a_balanced_press_has_feedback() {
        let feedback = |snapshots: &[Snapshot]| play(snapshots).1;
        assert!(feedback(&[playing(900, 1, 0), playing(800, 2, 0)]).is_some());
        assert_eq!(feedback(&[playing(900, 1, 0), playing(800, 1, 1)]), None);
        assert_eq!(feedback(&[playing(900, 1, 0)]), None, "the page was just opened");
        let next = Snapshot { round: 2, ..playing(900, 3, 0) };
        assert_eq!(feedback(&[playing(100, 1, 0), next]), None, "it is another round");
    }

    #[test]
    fn the_score_is_enlarged_from_a_balanced_press_until_the_next_press() {
        let snapshots =
            [playing(900, 0, 1), playing(800, 1, 0), playing(700, 1, 0), playing(600, 1, 1)];
        let is_enlarged =
            [1, 2, 3, 4].map(|seen| play(&snapshots[..seen]).0.emphasis().is_enlarged);
        assert_eq!(is_enlarged, [false, true, true, false]);
    }

    #[test]
    fn to_overtake_somebody_sounds_different() {
        let (_, feedback) = play(&[playing(900, 5, 0), playing(800, 6, 0)]);
        assert_eq!(feedback.unwrap().notes, OVERTAKING);
        let (_, feedback) = play(&[playing(900, 6, 0), playing(800, 7, 0)]);
        assert_ne!(feedback.unwrap().notes, OVERTAKING);
    }

    #[test]
    fn a_streak_glows_until_the_player_leans_to_one_side() {
        let glow = |snapshots: &[Snapshot]| play(snapshots).0.emphasis().glow;
        let steady = [playing(900, 0, 0), playing(800, 9, 1), playing(700, 10, -2)];
        assert_eq!([glow(&steady[..2]), glow(&steady)], [0, 1]);
        let [start, _, _] = steady.clone();
        assert_eq!(glow(&[start.clone(), playing(700, 60, 0)]), 3);
        assert_eq!(glow(&[start.clone(), playing(700, 60, 0), playing(600, 60, 3)]), 0);
        assert_eq!(glow(&[start, playing(700, 60, 0), snapshot(&[("Me", 0)])]), 0);
    }
}
