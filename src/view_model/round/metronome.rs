//! The beat as a player sees and hears it: a ball that bounces from side to side, and a tick for each landing.
//!
//! The metronome counts in during the countdown, at the round's first tempo. Those beats have negative numbers, and
//! their times are negative too. All times are in seconds since the start of the round.

use core::time::Duration;

use game::stage::RoundId;
use game::twist::{Beats, Rule};
use game::{Direction, Phase, Snapshot};

use super::sounds::{METRONOME, Note};

/// How far the ticks are scheduled ahead. A page gets a new snapshot each second, so it may stall for another second.
const LOOKAHEAD_SECS: f64 = 2.0;

/// For how long a tick may still sound after its beat.
const RINGING_SECS: f64 = 0.3;

/// The count-in has more beats than any countdown has time for.
const COUNT_IN: i32 = 16;

/// Where the ball is at one instant.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Swing {
    /// The side on which it has landed last.
    pub(crate) from: Direction,
    /// How much of its way to the other side it has done, from 0 to 1.
    pub(crate) progress: f64,
}

impl Swing {
    /// The swing at this time; `None` before the count-in. After the last beat the ball rests, because another landing
    /// would ask for a press that can't count.
    pub(super) fn at(beats: Beats, secs: f64) -> Option<Self> {
        let mut landings = with_count_in(beats).peekable();
        let beat = core::iter::from_fn(|| landings.next_if(|beat| beat.at_secs <= secs)).last()?;
        let is_last = landings.peek().is_none();
        let progress = if is_last { 0.0 } else { (secs - beat.at_secs) / beat.gap_secs };
        Some(Self { from: beat.side(), progress })
    }
}

/// The sound of one beat.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Tick {
    /// The round and the number of the beat.
    pub(crate) id: (RoundId, i32),
    /// The time from the snapshot until the beat. It is negative for a tick that may still be sounding.
    pub(crate) in_secs: f64,
    pub(crate) notes: &'static [Note],
}

/// The ticks that sound at the instant of a snapshot, or soon after it. Empty unless a round with a beat runs.
pub(crate) fn upcoming_ticks(snapshot: &Snapshot) -> Vec<Tick> {
    let Some(Rule::Beat(beats)) = snapshot.rule() else { return Vec::new() };
    let now_secs = match snapshot.phase {
        Phase::Countdown { left } => -left.as_secs_f64(),
        Phase::Playing { left } => snapshot.round_length().saturating_sub(left).as_secs_f64(),
        _ => return Vec::new(),
    };
    let ticks = with_count_in(beats).map(|beat| Tick {
        id: (snapshot.round_id(), beat.number),
        in_secs: beat.at_secs - now_secs,
        notes: METRONOME[beat.side() as usize],
    });
    ticks.filter(|tick| (-RINGING_SECS..LOOKAHEAD_SECS).contains(&tick.in_secs)).collect()
}

/// A beat of the count-in or of the round.
#[derive(Clone, Copy)]
struct Landing {
    number: i32,
    at_secs: f64,
    gap_secs: f64,
}

impl Landing {
    const fn side(self) -> Direction {
        if self.number % 2 == 0 { Direction::Left } else { Direction::Right }
    }
}

fn with_count_in(beats: Beats) -> impl Iterator<Item = Landing> {
    let gap_secs = beats.gap_after(Duration::ZERO).as_secs_f64();
    let count_in = (-COUNT_IN..0).map(move |number| Landing {
        number,
        at_secs: f64::from(number) * gap_secs,
        gap_secs,
    });
    let of_round = (0..).zip(beats.all()).map(|(number, beat)| Landing {
        number,
        at_secs: beat.at.as_secs_f64(),
        gap_secs: beat.gap.as_secs_f64(),
    });
    count_in.chain(of_round)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use game::settings::Twist;

    use super::*;
    use crate::view_model::tests::snapshot;

    /// A round with the beat, so many seconds after its start.
    fn round_at(secs: i32) -> Snapshot {
        let span = |secs: i32| Duration::from_secs(secs.unsigned_abs().into());
        let phase = match secs {
            ..0 => Phase::Countdown { left: span(secs) },
            _ => Phase::Playing { left: span(15 - secs) },
        };
        let snapshot = snapshot(&[("Ana", 0)]);
        let settings = snapshot.settings.with_twist(Some(Twist::Beat));
        Snapshot { phase, round: 1, settings, ..snapshot }
    }

    fn beats() -> Beats {
        let Some(Rule::Beat(beats)) = round_at(0).rule() else { panic!("there is no beat") };
        beats
    }

    #[test]
    fn the_ball_counts_in_and_lands_on_the_left_at_the_start() {
        let swing = |secs| Swing::at(beats(), secs).map(|it| (it.from, it.progress));
        assert_eq!(swing(-6.25), Some((Direction::Right, 0.5)));
        assert_eq!(swing(-0.125), Some((Direction::Right, 0.75)));
        assert_eq!(swing(0.0), Some((Direction::Left, 0.0)));
    }

    #[test]
    fn the_ball_rests_after_the_last_beat() {
        assert_eq!(Swing::at(beats(), 14.99), Some(Swing { from: Direction::Left, progress: 0.0 }));
    }

    #[test]
    fn a_snapshot_a_second_schedules_a_tick_for_each_landing() {
        let mut times = BTreeMap::new();
        for secs in -6..15 {
            for tick in upcoming_ticks(&round_at(secs)).iter().filter(|tick| tick.in_secs >= 0.0) {
                times.entry(tick.id).or_insert(f64::from(secs) + tick.in_secs);
            }
        }

        assert_eq!(times.len(), 12 + beats().all().count());
        for secs in times.into_values() {
            assert!(Swing::at(beats(), secs + 1e-6).unwrap().progress < 1e-3, "{secs}");
        }
    }

    #[test]
    fn a_round_that_is_cut_short_has_no_more_ticks() {
        assert_eq!(upcoming_ticks(&Snapshot { phase: Phase::Lobby, ..round_at(3) }), []);
    }
}
