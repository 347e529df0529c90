//! Judges the presses of twisted rounds again, from the simulation's own record of them. Only the times of the lights'
//! stops and the arrow's turns are taken from the game.

use core::time::Duration;
use std::collections::BTreeMap;

use game::stage::RoundId;
use game::twist::{Arrows, Lights, Press, Rule};
use seesaw_protocol::id::Replica;

/// All presses that pages have made while a twisted round ran, whether they counted or not.
#[derive(Debug, Default)]
pub(crate) struct TwistedPresses(BTreeMap<(RoundId, Replica), Vec<Press>>);

impl TwistedPresses {
    /// Records a press in a round of this length, and returns whether the rule lets it count.
    pub(super) fn judge(
        &mut self,
        author: (RoundId, Replica),
        rule: Rule,
        length: Duration,
        press: Press,
    ) -> bool {
        let earlier = self.0.entry(author).or_default();
        let counts = match rule {
            Rule::Light(lights) => obeys_light(lights, earlier, press),
            Rule::Arrow(arrows) => follows_arrow(arrows, earlier, press),
            Rule::Beat(_) => keeps_beat(length, earlier, press),
        };
        earlier.push(press);
        counts
    }
}

/// No press counts on red. Each one that is made then costs a second of green, up to two.
fn obeys_light(lights: Lights, earlier: &[Press], press: Press) -> bool {
    lights.stops().all(|stop| {
        let on_red = earlier.iter().filter(|it| (stop.red..stop.green).contains(&it.since_start));
        let wait = Duration::from_secs(on_red.count().min(2) as u64);
        !(stop.red..stop.green + wait).contains(&press.since_start)
    })
}

/// Only the arrow's side counts. The other side costs half a second, from 450 ms after the arrow has turned.
fn follows_arrow(arrows: Arrows, earlier: &[Press], press: Press) -> bool {
    let is_wrong_after = |press: &Press, grace| {
        arrows.turns().any(|turn| {
            turn.side != press.direction
                && (turn.from + grace..turn.until).contains(&press.since_start)
        })
    };
    let last_foul = earlier.iter().rfind(|it| is_wrong_after(it, Duration::from_millis(450)));
    let is_held = last_foul.is_some_and(|foul| {
        (foul.since_start..foul.since_start + Duration::from_millis(500))
            .contains(&press.since_start)
    });
    !is_held && !is_wrong_after(&press, Duration::ZERO)
}

/// Each beat counts once: within a fifth of a beat, after the mean lag of about six presses is taken off, and at least
/// half a beat after the previous press. The first press always hits. The last 250 ms have no beat, and an even number
/// of beats counts at most.
fn keeps_beat(length: Duration, earlier: &[Press], press: Press) -> bool {
    let beats = beats(length);
    let in_round = beats.iter().filter(|&&(at, _)| at + 250_000 < micros(length)).count();
    let mut lag = 0;
    let mut hit = Vec::new();
    let mut previous: Option<Press> = None;
    let mut counts = false;
    for (seen, &press) in (1..).zip(earlier.iter().chain([&press])) {
        let time = micros(press.since_start) - lag;
        let quarters = if previous.is_none() { 3 } else { 2 };
        let number =
            beats.iter().take_while(|&&(at, gap)| 4 * (time - at) > quarters * gap).count();
        let (at, gap) = beats[number];
        let is_on_beat = previous.is_none_or(|previous| {
            5 * (time - at).abs() <= gap
                && 2 * micros(press.at.saturating_since(previous.at)) >= gap
        });
        let is_unused = hit.iter().all(|&it| it < number);
        counts =
            is_on_beat && is_unused && number < in_round && hit.len() < in_round - in_round % 2;
        if counts {
            hit.push(number);
        }
        lag += (time - at) / i64::min(seen, 6);
        previous = Some(press);
    }
    counts
}

/// The time and the length of each beat in microseconds, for twice the round's length. The tempo rises from 2 to 3.5 a
/// second, in steps of a thousandth.
fn beats(length: Duration) -> Vec<(i64, i64)> {
    let length = micros(length);
    let mut beats = Vec::new();
    let mut at = 0;
    while at < 2 * length {
        let gap = 1_000_000_000 / (2_000 + 1_500 * (at.min(length) / 1_000) / (length / 1_000));
        beats.push((at, gap));
        at += gap;
    }
    beats
}

fn micros(span: Duration) -> i64 {
    span.as_micros().try_into().expect("a run is short")
}
