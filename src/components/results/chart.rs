//! Draws a chart of lines in the chart's own units. The browser stretches it to the available space,
//! and the strokes keep their width.

use game::Snapshot;
use yew::prelude::*;

use crate::components::shared::mark::shape;
use crate::text::{self, Words};
use crate::view_model::Recording;
use crate::view_model::chart::{self, Chart, Line};

/// The ratio of the chart's width to the width of the strip on its right. In that strip, thin leads connect the ends of
/// the lines to their labels.
const LEADS: u64 = 12;

/// The maximum number of marks on one label. A name needs the rest of its width on a phone.
const MARKS: usize = 3;

/// The scores of a round, second by second.
pub(crate) fn round_chart(words: &Words, snapshot: &Snapshot, recording: &Recording) -> Html {
    let Some(course) = chart::of_round(snapshot, recording) else { return Html::default() };
    figure(words.course_of_round(), words.after_seconds(), &course)
}

/// The points of a match, round by round.
pub(crate) fn match_chart(words: &Words, snapshot: &Snapshot) -> Html {
    let Some(course) = chart::of_match(snapshot) else { return Html::default() };
    figure(words.course_of_match(), "{0}", &course)
}

/// A chart with its title. `mark` is the template for the labels of the horizontal axis, with `{0}` for the number.
/// Screen readers get a description of who led at each label.
fn figure(title: &'static str, mark: &'static str, chart: &Chart<'_>) -> Html {
    let &Chart { width, ref lines, ref across, ref down, ref leaders } = chart;
    let whole = width + width.div_ceil(LEADS);
    let time = |number| text::fill_in(mark, &[], &[number]);
    html! {
        <section>
            <h3>{ title }</h3>
            <div class="chart" role="img" aria-label={text::in_words(title, mark, leaders)}>
                <div class="plot">
                    <svg viewBox={format!("0 0 {whole} 1000")} preserveAspectRatio="none">
                        <path d={format!("M0 1000H{width}V0")} />
                        { for down.iter().map(|(at, _)| html! { <path d={format!("M0 {at}H{width}")} /> }) }
                        // The best line is drawn last, on top of the others.
                        { for lines.iter().rev().map(|line| stroke(line, width, whole)) }
                    </svg>
                    { for down.iter().map(|&(at, number)| axis_mark(at, number.to_string())) }
                </div>
                <div class="ends">{ for chart::labels(lines).into_iter().map(|(at, tied)| label(at, &tied)) }</div>
                <div class="times">
                    { for across.iter().map(|&(at, number)| axis_mark(at * 1_000 / whole, time(number))) }
                </div>
            </div>
        </section>
    }
}

/// A mark of an axis. `at` is its position in thousandths.
fn axis_mark(at: u64, text: String) -> Html {
    html! { <span style={format!("--at:{at}")}>{ text }</span> }
}

/// A line, and the lead to its label if it has one. `from` and `to` are the horizontal ends of the lead.
fn stroke(line: &Line<'_>, from: u64, to: u64) -> Html {
    let points: Vec<_> = line.points.iter().map(|(x, y)| format!("{x} {y}")).collect();
    let d = format!("M{}", points.join("L"));
    let (Some(label), Some((_, end))) = (line.label, line.points.last()) else {
        return html! { <path {d} /> };
    };
    html! {
        <>
            <path {d} data-colour={u8::from(line.player.colour).to_string()} class={line.mine.then_some("mine")} />
            <path class="lead" d={format!("M{from} {end}L{to} {label}")} />
        </>
    }
}

/// The marks and names of the players whose lines end at one value, and the value.
fn label(at: u64, tied: &[&Line<'_>]) -> Html {
    let names: Vec<_> = tied.iter().map(|line| text::isolated(&line.player.name)).collect();
    html! {
        <span style={format!("--at:{at}")} class={tied.iter().any(|line| line.mine).then_some("mine")}>
            { for tied.iter().take(MARKS).map(|line| shape(line.player.colour)) }
            <span class="name">{ names.join(", ") }</span>
            <b>{ tied.first().map(|line| line.end) }</b>
        </span>
    }
}
