//! Counts each finger on a paddle once.
//!
//! A browser reports a finger twice, by pointer events and by touch events. An iPhone may omit the start of a
//! touch that begins as another one ends (WebKit's bug 318004). So the first event of either kind that shows a finger
//! is its press, be it a start, a move or an end.

use game::Direction;

/// After one event stream reports a lifted finger, the other stream may report the same finger for this many
/// milliseconds. Both reports belong to one frame, and no finger taps that fast.
const SAME_LIFT_MS: f64 = 25.0;

/// A click within this many milliseconds of a finger's event is attributed to that finger.
const CLICK_MS: f64 = 600.0;

/// The maximum number of fingers that are tracked. A new finger then replaces the oldest, whose end event was lost.
const MAX_FINGERS: usize = 16;

/// The kind of event that reports a finger.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Stream {
    Pointer,
    Touch,
}

/// The phase of a touch that an event reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TouchPhase {
    Start,
    Held,
    End,
}

/// What an event says about one finger.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct FingerEvent {
    pub(crate) stream: Stream,
    /// The finger's id in that stream. A later finger may reuse it.
    pub(crate) id: i32,
    pub(crate) phase: TouchPhase,
    pub(crate) side: Direction,
    /// The event's time stamp.
    pub(crate) at_ms: f64,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Trace {
    Unseen,
    Down(i32),
    Lifted,
}

#[derive(Debug)]
struct Finger {
    side: Direction,
    /// What each [`Stream`] has said.
    traces: [Trace; 2],
    lifted_ms: Option<f64>,
}

/// The fingers that are on the paddles, or just were.
#[derive(Debug, Default)]
pub(crate) struct Fingers {
    fingers: Vec<Finger>,
    last_ms: Option<f64>,
}

impl Fingers {
    /// Records an event of a finger. Returns `true` if it is the finger's first, which counts as a press.
    pub(crate) fn see(&mut self, finger_event: FingerEvent) -> bool {
        let FingerEvent { stream, id, phase, side, at_ms } = finger_event;
        let stream = stream as usize;
        self.last_ms = Some(at_ms);
        self.fingers.retain(|finger| {
            let is_down = finger.traces.iter().any(|trace| matches!(trace, Trace::Down(_)));
            is_down || finger.lifted_ms.is_some_and(|then| at_ms - then < SAME_LIFT_MS)
        });
        if phase == TouchPhase::Start {
            // The end of an earlier finger with this number was lost.
            self.fingers.retain(|finger| finger.traces[stream] != Trace::Down(id));
        }
        let is_same = |finger: &Finger| finger.traces[stream] == Trace::Down(id);
        let is_other_half = |finger: &Finger| {
            let has_gone = finger
                .lifted_ms
                .is_some_and(|then| phase == TouchPhase::Start || at_ms - then >= SAME_LIFT_MS);
            finger.side == side && finger.traces[stream] == Trace::Unseen && !has_gone
        };
        let fingers = || self.fingers.iter();
        let known = fingers().position(is_same).or_else(|| fingers().rposition(is_other_half));
        let at = known.unwrap_or_else(|| self.add(side));
        let finger = &mut self.fingers[at];
        finger.traces[stream] = Trace::Down(id);
        if phase == TouchPhase::End {
            finger.traces[stream] = Trace::Lifted;
            finger.lifted_ms = Some(at_ms);
        }
        known.is_none()
    }

    /// Whether a click is a press. Screen readers and switches click without a finger.
    pub(crate) fn is_press(&self, click_ms: f64) -> bool {
        self.last_ms.is_none_or(|then| click_ms - then >= CLICK_MS)
    }

    fn add(&mut self, side: Direction) -> usize {
        if self.fingers.len() == MAX_FINGERS {
            self.fingers.remove(0);
        }
        self.fingers.push(Finger { side, traces: [Trace::Unseen; 2], lifted_ms: None });
        self.fingers.len() - 1
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The events of one tap in the order of browsers, each with its delay.
    const TAP: [(Stream, TouchPhase, f64); 6] = [
        (Stream::Pointer, TouchPhase::Start, 0.0),
        (Stream::Touch, TouchPhase::Start, 0.0),
        (Stream::Pointer, TouchPhase::Held, 20.0),
        (Stream::Touch, TouchPhase::Held, 20.0),
        (Stream::Pointer, TouchPhase::End, 60.0),
        (Stream::Touch, TouchPhase::End, 60.0),
    ];

    /// The presses of a tap of which only the events in the set of bits `kept` arrive.
    fn tap(fingers: &mut Fingers, number: u8, side: Direction, kept: u8) -> usize {
        let events = (0..).zip(TAP).filter(|(at, _)| kept >> at & 1 == 1);
        let presses = events.filter(|&(_, (stream, phase, delay))| {
            // Android gives each touch the lowest free number, and each pointer a new one.
            let id = if stream == Stream::Touch { 0 } else { number.into() };
            let at_ms = f64::from(number) * 100.0 + delay;
            fingers.see(FingerEvent { stream, id, phase, side, at_ms })
        });
        presses.count()
    }

    #[test]
    fn a_tap_counts_once_whichever_event_shows_it_first() {
        let whole_ends = (1..64_u8).filter(|kept| {
            [0b01_0101, 0b10_1010].iter().all(|stream| kept & stream == 0 || kept & stream >= 16)
        });
        for first in whole_ends.clone() {
            for second in whole_ends.clone() {
                let mut fingers = Fingers::default();
                let taps = [(0, first), (1, second)];
                let presses = taps.map(|(at, kept)| tap(&mut fingers, at, Direction::Left, kept));
                assert_eq!(presses, [1, 1], "{first:06b}, then {second:06b}");
            }
        }
    }

    #[test]
    fn a_lost_end_loses_no_later_tap_and_no_memory() {
        let mut fingers = Fingers::default();
        for number in 0..100 {
            assert_eq!(tap(&mut fingers, number, Direction::Right, 0b11), 1);
        }
        assert!(fingers.fingers.len() <= MAX_FINGERS);
    }

    #[test]
    fn a_click_counts_only_without_a_finger() {
        let mut fingers = Fingers::default();
        assert!(fingers.is_press(0.0));
        tap(&mut fingers, 0, Direction::Left, 0b11_1111);
        assert!(!fingers.is_press(360.0));
        assert!(fingers.is_press(1_000.0));
    }
}
