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
            Rule::Beat(_) => earlier.last().is_none_or(|&last| keeps_beat(length, last, press)),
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

/// The gap is a beat, within 75 ms. The tempo rises from 2 to 3.5 a second, in steps of a thousandth.
fn keeps_beat(length: Duration, last: Press, press: Press) -> bool {
    let tempo = 2_000 + 1_500 * last.since_start.as_millis() / length.as_millis();
    let gap = press.at.saturating_since(last.at);
    gap.as_micros().abs_diff(1_000_000_000 / tempo) <= 75_000
}
