//! The two pictures of a lone player's progress. Each is drawn in a square of 1000 units, which the browser stretches
//! while the strokes keep their width.

use core::ops::RangeInclusive;

use yew::prelude::*;

use crate::text::{self, Words};
use crate::view_model::Progress;

/// The score during a round of `secs` seconds, in front of that of the best round.
pub(crate) fn course_beside_best(words: &Words, progress: &Progress, secs: u64) -> Html {
    let range = 0..=progress.score.max(progress.best_before).max(1);
    let own = points(&progress.course, &range);
    let best = progress.best_course.as_ref().map(|course| points(course, &range));
    let time = |secs| text::fill_in(words.after_seconds(), &[], &[secs]);
    html! {
        <figure class="curves">
            <figcaption>
                <span>{ words.this_round() }</span>
                if best.is_some() {
                    <span class="record">{ text::best_before(words, progress) }</span>
                }
            </figcaption>
            <svg viewBox="0 0 1000 1000" preserveAspectRatio="none" role="img" aria-label={words.course_of_round()}>
                <path class="grid" d="M0 1000H1000V0M0 667H1000M0 333H1000" />
                <path class="area" d={line(&own) + "V1000H0"} />
                if let Some(best) = best {
                    <g class="record"><path class="dashed" d={line(&best)} />{ last_dot(&best) }</g>
                }
                <path d={line(&own)} />
                { last_dot(&own) }
            </svg>
            <p aria-hidden="true"><span>{ time(0) }</span><span>{ time(secs) }</span></p>
        </figure>
    }
}

/// The last scores as a small line, from the lowest of them to the highest. One score makes no line.
pub(crate) fn recent_scores(scores: &[u64]) -> Html {
    let (Some(&least), Some(&most)) = (scores.iter().min(), scores.iter().max()) else {
        return "–".into();
    };
    if let [only] = scores {
        return only.to_string().into();
    }
    let points = points(scores, &(least..=most));
    let label = scores.iter().map(u64::to_string).collect::<Vec<_>>().join(", ");
    html! {
        <svg class="recent" viewBox="0 0 1000 1000" preserveAspectRatio="none" role="img" aria-label={label}>
            <path d={line(&points)} />
            <path class="beads" d={format!("M{}h.01", points.join("h.01M"))} />
            { last_dot(&points) }
        </svg>
    }
}

/// The coordinates of values at equal distances. A range of one value is in the middle.
fn points(values: &[u64], range: &RangeInclusive<u64>) -> Vec<String> {
    let scaled = |part: u64, whole| part.saturating_mul(1_000).checked_div(whole).unwrap_or(500);
    let point = |(at, &value)| {
        let down = scaled(range.end().saturating_sub(value), range.end() - range.start());
        format!("{} {down}", scaled(at, values.len() as u64 - 1))
    };
    (0..).zip(values).map(point).collect()
}

fn line(points: &[String]) -> String {
    format!("M{}", points.join("L"))
}

/// A circle would be stretched, so a dot is a very short line with round ends.
fn last_dot(points: &[String]) -> Option<Html> {
    Some(html! { <path class="dot" d={format!("M{}h.01", points.last()?)} /> })
}
