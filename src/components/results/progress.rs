//! The two pictures of a lone player's progress. Each is drawn in a square of 1000 units, which the browser stretches
//! while the strokes keep their width.

use core::ops::RangeInclusive;

use yew::prelude::*;

use crate::text::{self, Words};
use crate::view_model::Progress;

/// The presses in each second of a round, in front of those of the best round.
pub(crate) fn pace_beside_best(words: &Words, progress: &Progress) -> Html {
    let top = progress.top_pace();
    let secs = progress.paces.len() as u64;
    let own = points(&progress.paces, &(0..=top));
    let best = progress.best_paces.as_ref().map(|paces| points(paces, &(0..=top)));
    let time = |secs| text::fill_in(words.after_seconds(), &[], &[secs]);
    let mut label = format!("{}: {}", words.pace_of_round(), listed(&progress.paces));
    if let Some(paces) = &progress.best_paces {
        label = format!("{label}. {}: {}", words.your_ghost(), listed(paces));
    }
    html! {
        <figure class="curves">
            <figcaption>
                <b>{ words.pace_of_round() }</b>
                if best.is_some() {
                    <small>
                        <span>{ words.this_round() }</span>
                        <span class="record">{ text::best_before(words, progress) }</span>
                    </small>
                }
            </figcaption>
            <p class="upright" aria-hidden="true">{ for [top, top / 2, 0].map(|pace| html! { <span>{ pace }</span> }) }</p>
            <div>
                <svg viewBox="0 0 1000 1000" preserveAspectRatio="none" role="img" aria-label={label}>
                    <path class="grid" d="M0 0H1000M0 500H1000M0 1000H1000" />
                    <path class="area" d={line(&own) + "V1000H0"} />
                    if let Some(best) = best {
                        <path class="record dashed" d={line(&best)} />
                    }
                    <path d={line(&own)} />
                </svg>
            </div>
            <p aria-hidden="true"><span>{ time(1) }</span><span>{ time(secs) }</span></p>
        </figure>
    }
}

/// The last scores as a small line, from the lowest of them to the highest. `None` for fewer than two scores, which make
/// no line.
pub(crate) fn recent_scores(scores: &[u64]) -> Option<Html> {
    if scores.len() < 2 {
        return None;
    }
    let min = *scores.iter().min()?;
    let max = *scores.iter().max()?;
    let points = points(scores, &(min..=max));
    Some(html! {
        <svg class="recent" viewBox="0 0 1000 1000" preserveAspectRatio="none" role="img" aria-label={listed(scores)}>
            <path d={line(&points)} />
            <path class="beads" d={format!("M{}h.01", points.join("h.01M"))} />
            { last_dot(&points) }
        </svg>
    })
}

fn listed(numbers: &[u64]) -> String {
    numbers.iter().map(u64::to_string).collect::<Vec<_>>().join(", ")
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
