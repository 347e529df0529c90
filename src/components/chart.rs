//! Draws a chart of lines in the chart's own units. The browser stretches it to the available space,
//! and the strokes keep their width.

use yew::prelude::*;

use super::element::element;
use super::markup::Markup;
use crate::text;
use crate::view_model::chart::{self, Chart, Line};

/// The width of the chart, in units of the strip on the right in which thin leads go from the ends of the
/// lines to their labels.
const LEADS: u64 = 12;

/// The most marks on one label. A name needs the rest of its width on a phone.
const MARKS: usize = 3;

/// A chart with its title. `mark` is the template of the marks of the horizontal axis, with `{0}` for
/// the number. For a screen reader it is described by who led when.
pub(crate) fn chart(title: &'static str, mark: &'static str, chart: &Chart<'_>) -> Html {
    let &Chart { width, ref lines, ref across, ref down, ref leaders } = chart;
    let whole = width + width.div_ceil(LEADS);
    let mut drawn = Markup::default();
    drawn.add(
        r#"<h3>{0}</h3><div class="chart" role="img" aria-label="{1}"><div class="plot"><svg viewBox="0 0 {2} 1000" preserveAspectRatio="none"><path d="M0 1000H{3}V0"/>"#,
        &[title, &text::in_words(title, mark, leaders)],
        &[whole, width],
    );
    for &(at, _) in down {
        drawn.add(r#"<path d="M0 {0}H{1}"/>"#, &[], &[at, width]);
    }
    // The best line is drawn last, on top of the others.
    for line in lines.iter().rev() {
        add_line(&mut drawn, line, [width, whole]);
    }
    drawn.add("</svg>", &[], &[]);
    for &(at, number) in down {
        drawn.add(MARK, &[&number.to_string()], &[at]);
    }
    drawn.add(r#"</div><div class="ends">"#, &[], &[]);
    for (place, tied) in chart::labels(lines) {
        add_label(&mut drawn, place, &tied);
    }
    drawn.add(r#"</div><div class="times">"#, &[], &[]);
    for &(at, number) in across {
        let time = text::fill_in(mark, &[], &[number]);
        drawn.add(MARK, &[&time], &[at * 1_000 / whole]);
    }
    drawn.add("</div></div>", &[], &[]);
    element("section", "", vec![drawn.html()])
}

/// A mark of an axis: its text, and its position in thousandths.
const MARK: &str = r#"<span style="--at:{1}">{0}</span>"#;

/// Adds a line, and the lead to its label if it has one. The lead goes from one of the two horizontal
/// positions to the other.
fn add_line(drawn: &mut Markup, line: &Line<'_>, [from, to]: [u64; 2]) {
    drawn.add(r#"<path d=""#, &[], &[]);
    let (mut step, mut end) = ("M{0} {1}", 0);
    for &(across, down) in &line.points {
        drawn.add(step, &[], &[across, down]);
        (step, end) = ("L{0} {1}", down);
    }
    if let Some(label) = line.label {
        drawn.add(
            r#"" data-colour="{1}" class="{0}"/><path class="lead" d="M{2} {3}L{4} {5}"#,
            &[class(line.mine)],
            &[u8::from(line.player.colour).into(), from, end, to, label],
        );
    }
    drawn.add(r#""/>"#, &[], &[]);
}

/// Adds a label: the marks and names of the players whose lines end at one value, and the value.
fn add_label(drawn: &mut Markup, place: u64, tied: &[&Line<'_>]) {
    let mine = tied.iter().any(|line| line.mine);
    drawn.add(r#"<span style="--at:{1}" class="{0}">"#, &[class(mine)], &[place]);
    let mut names = String::new();
    for (at, line) in tied.iter().enumerate() {
        if at < MARKS {
            drawn.add_mark(line.player.colour);
        }
        names += if at == 0 { "" } else { ", " };
        names += &text::isolated(&line.player.name);
    }
    let end = tied.first().map_or(0, |line| line.end);
    drawn.add(r#"<span class="name">{0}</span><b>{1}</b></span>"#, &[&names], &[end]);
}

fn class(mine: bool) -> &'static str {
    if mine { "mine" } else { "" }
}
