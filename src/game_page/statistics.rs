//! The panel with the statistics of the connections and the last log events, to look at and to copy into a bug report.

use std::rc::Rc;

use game::Snapshot;
use gloo::timers::callback::Interval;
use yew::prelude::*;

use crate::browser::clipboard::{self, Copied};
use crate::report;
use crate::text;
use crate::view_model::Statistics;

/// The interval of the measurements. Rates are those of the last interval.
const INTERVAL_MS: u32 = 1_000;

/// The id of the field that holds the text.
const FIELD_ID: &str = "statistics";

#[derive(PartialEq, Properties)]
pub(super) struct StatisticsProps {
    pub(super) language: &'static text::Language,
    pub(super) snapshot: Option<Rc<Snapshot>>,
    /// Measures the running session.
    pub(super) statistics_reader: Option<Callback<(), Option<Statistics>>>,
    /// Receives the message about the outcome of a copy.
    pub(super) on_notice: Callback<&'static str>,
    pub(super) on_close: Callback<MouseEvent>,
}

/// The panel measures once a second. Nothing is measured while it is closed.
pub(super) struct StatisticsPanel {
    last_measurement: Option<Statistics>,
    text: AttrValue,
    _interval: Interval,
}

impl Component for StatisticsPanel {
    /// A measurement is due.
    type Message = ();
    type Properties = StatisticsProps;

    fn create(ctx: &Context<Self>) -> Self {
        let link = ctx.link().clone();
        // Take the first measurement at once.
        link.send_message(());
        let _interval = Interval::new(INTERVAL_MS, move || link.send_message(()));
        Self { last_measurement: None, text: AttrValue::default(), _interval }
    }

    fn update(&mut self, ctx: &Context<Self>, (): ()) -> bool {
        let statistics = self.measure(ctx).unwrap_or_default();
        self.text = report::text(&statistics).into();
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let words = ctx.props().language.words();
        let on_copied = ctx.props().on_notice.reform(|copied| match copied {
            Copied::Yes => words.copied(),
            Copied::OnlySelected => words.selected(),
        });
        let copy = move |_| {
            let on_copied = on_copied.clone();
            clipboard::copy_field(FIELD_ID, move |copied| on_copied.emit(copied));
        };
        let label = words.statistics();
        let rows = self.text.lines().count().to_string();
        html! {
            <aside class="statistics" aria-label={label}>
                <textarea id={FIELD_ID} readonly=true {rows} value={&self.text} aria-label={label} />
                <div class="row">
                    <button onclick={copy}>{ words.copy() }</button>
                    <button onclick={&ctx.props().on_close}>{ words.close() }</button>
                </div>
            </aside>
        }
    }
}

impl StatisticsPanel {
    /// Takes a measurement, and returns it as text. Returns `None` while no session runs.
    fn measure(&mut self, ctx: &Context<Self>) -> Option<String> {
        let StatisticsProps { language, snapshot, statistics_reader, .. } = ctx.props();
        let snapshot = snapshot.as_ref()?;
        let current = statistics_reader.as_ref()?.emit(())?;

        // Rates come from the difference of two measurements. The first one is compared with itself.
        let previous = self.last_measurement.as_ref().unwrap_or(&current);
        let text = text::statistics(language.words(), previous, &current, snapshot);
        self.last_measurement = Some(current);
        Some(text)
    }
}
