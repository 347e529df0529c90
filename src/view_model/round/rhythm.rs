//! The rhythm of this player's presses in a running round. The pitch of a pop, and a tick when another
//! player is overtaken, follow from it.

use core::slice;
use core::time::Duration;

use game::twist::Rule;
use game::{Phase, PlayerSnapshot, Snapshot};

use super::numbers::{is_blind, millis};
use super::sounds::{Note, OVERTAKING, POPS, refusal};
use crate::view_model::Penalty;

/// The initial and maximum interval between two balanced presses, in milliseconds.
const SLOW_MS: u64 = 1_000;

/// How long a phone vibrates for a balanced press and when another player is overtaken, in
/// milliseconds.
const VIBRATIONS_MS: [u32; 2] = [8, 30];

/// How long a phone vibrates for a press that does not count, in milliseconds.
const REFUSAL_VIBRATION_MS: u32 = 70;

/// The rhythm so far.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Rhythm {
    /// The time that was left in the round at the last balanced press.
    last: Duration,
    /// The moving average of the time between two balanced presses.
    interval_ms: u64,
}

/// The sound and the vibration of a press.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Feedback {
    pub(crate) notes: &'static [Note],
    pub(crate) vibration_ms: u32,
}

impl Feedback {
    /// The feedback if the twist has refused a press between two views.
    pub(crate) fn of_refusal(before: Penalty, after: Penalty) -> Option<Self> {
        let feedback = Self { notes: refusal(after.last_foul), vibration_ms: REFUSAL_VIBRATION_MS };
        (after.refused > before.refused).then_some(feedback)
    }
}

impl Default for Rhythm {
    fn default() -> Self {
        Self { last: Duration::MAX, interval_ms: SLOW_MS }
    }
}

impl Rhythm {
    /// The rhythm after a new snapshot.
    #[must_use]
    pub(crate) fn after(self, before: Option<&Snapshot>, after: &Snapshot) -> Self {
        let Phase::Playing { left } = &after.phase else {
            return Self::default();
        };
        let pairs = new_pairs(before, after);
        let mut next = self;
        let elapsed = millis(self.last.saturating_sub(*left)).min(SLOW_MS);
        if let Some(interval) = elapsed.checked_div(pairs) {
            next.interval_ms = (2 * self.interval_ms + interval) / 3;
            next.last = *left;
        }
        next
    }

    /// The feedback on a new snapshot; `self` is the rhythm after it. `None` without a new balanced
    /// press. With an arrow or a beat, each press that counts has feedback.
    #[must_use]
    pub(crate) fn feedback(self, before: Option<&Snapshot>, after: &Snapshot) -> Option<Feedback> {
        let answers_each_press = matches!(after.rule(), Some(Rule::Arrow(_) | Rule::Beat(_)));
        let number = if answers_each_press { new_presses } else { new_pairs };
        if number(before, after) == 0 {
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
pub(super) fn new_pairs(before: Option<&Snapshot>, after: &Snapshot) -> u64 {
    growth(before, after, |me| me.balanced)
}

/// As [`new_pairs`], for all presses that count.
fn new_presses(before: Option<&Snapshot>, after: &Snapshot) -> u64 {
    growth(before, after, |me| me.positive + me.negative)
}

/// By how much a number of this player has grown between two snapshots of a running round.
fn growth(before: Option<&Snapshot>, after: &Snapshot, number: fn(&PlayerSnapshot) -> u64) -> u64 {
    let own_number = |snapshot: &Snapshot| {
        let Phase::Playing { .. } = snapshot.phase else { return None };
        snapshot.player(snapshot.me).map(number)
    };
    let before = before.filter(|before| before.round_id() == after.round_id());
    match (before.and_then(own_number), own_number(after)) {
        (Some(before), Some(after)) => after.saturating_sub(before),
        _ => 0,
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use crate::view_model::shared::player::tests::snapshot;

    /// A round with `left` milliseconds left, in which this player has this count and lean.
    pub(crate) fn playing(left: u64, balanced: u64, lean: i64) -> Snapshot {
        let mut snapshot = snapshot(&[("Me", balanced), ("Ana", 5)]);
        snapshot.phase = Phase::Playing { left: Duration::from_millis(left) };
        snapshot.players[0].value = lean;
        snapshot.players[0].rank = if balanced > 5 { 1 } else { 2 };
        snapshot
    }

    /// The feedback after the last of these snapshots.
    fn play(snapshots: &[Snapshot]) -> Option<Feedback> {
        let mut rhythm = Rhythm::default();
        let mut feedback = None;
        let mut before = None;
        for snapshot in snapshots {
            rhythm = rhythm.after(before, snapshot);
            feedback = rhythm.feedback(before, snapshot);
            before = Some(snapshot);
        }
        feedback
    }

    /// The pitch when a balanced press comes every `interval` milliseconds.
    fn pitch(interval: u64) -> f32 {
        let snapshots: Vec<_> =
            (0..20).map(|press| playing(15_000 - press * interval, 10 + press, 0)).collect();
        play(&snapshots).unwrap().notes[0].hertz
    }

    #[test]
    fn a_faster_pace_sounds_higher() {
        assert!(pitch(100) > pitch(250));
        assert!(pitch(250) > pitch(700));
        assert!(pitch(1) >= pitch(100), "the highest note is the last one");
    }

    #[test]
    fn only_a_balanced_press_has_feedback() {
        assert!(play(&[playing(900, 1, 0), playing(800, 2, 0)]).is_some());
        assert_eq!(play(&[playing(900, 1, 0), playing(800, 1, 1)]), None);
        assert_eq!(play(&[playing(900, 1, 0)]), None, "the page was just opened");
        let next = Snapshot { round: 2, ..playing(900, 3, 0) };
        assert_eq!(play(&[playing(100, 1, 0), next]), None, "it is another round");
    }

    #[test]
    fn to_overtake_somebody_sounds_different() {
        let feedback = play(&[playing(900, 5, 0), playing(800, 6, 0)]);
        assert_eq!(feedback.unwrap().notes, OVERTAKING);
        let feedback = play(&[playing(900, 6, 0), playing(800, 7, 0)]);
        assert_ne!(feedback.unwrap().notes, OVERTAKING);
    }
}
