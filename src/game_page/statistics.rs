//! The panel with the statistics of the connections and the last log events, to look at and to copy into a bug report.

use std::rc::Rc;

use game::Snapshot;
use gloo::timers::callback::{Interval, Timeout};
use yew::prelude::*;

use super::last_copy::LastCopy;
use super::notices::TOAST_DURATION_MS;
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
    pub(super) on_close: Callback<MouseEvent>,
}

pub(super) enum Msg {
    MeasurementDue,
    Copied(Copied),
    NoticeExpired,
}

/// The panel measures once a second. Nothing is measured while it is closed.
pub(super) struct StatisticsPanel {
    last_measurement: Option<Statistics>,
    text: AttrValue,
    /// The outcome of the last copy, and the timer that removes it. It is shown in the panel, which would cover a toast.
    copied: Option<(LastCopy, Timeout)>,
    copy_count: u64,
    _interval: Interval,
}

impl Component for StatisticsPanel {
    type Message = Msg;
    type Properties = StatisticsProps;

    fn create(ctx: &Context<Self>) -> Self {
        let link = ctx.link().clone();
        // Take the first measurement at once.
        link.send_message(Msg::MeasurementDue);
        let _interval = Interval::new(INTERVAL_MS, move || link.send_message(Msg::MeasurementDue));
        Self {
            last_measurement: None,
            text: AttrValue::default(),
            copied: None,
            copy_count: 0,
            _interval,
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::MeasurementDue => {
                let statistics = self.measure(ctx).unwrap_or_default();
                self.text = report::text(&statistics).into();
            }
            Msg::Copied(outcome) => {
                self.copy_count += 1;
                let link = ctx.link().clone();
                let expiry =
                    Timeout::new(TOAST_DURATION_MS, move || link.send_message(Msg::NoticeExpired));
                self.copied = Some((LastCopy { outcome, count: self.copy_count }, expiry));
            }
            Msg::NoticeExpired => self.copied = None,
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let words = ctx.props().language.words();
        let on_copied = ctx.link().callback(Msg::Copied);
        let notice = self.copied.as_ref().map(|(copy, _)| copy.notice(words, words.copied()));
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
                <p class="hint" aria-live="polite" aria-atomic="true">{ notice }</p>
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

        let previous = self.last_measurement.as_ref();
        let text = text::statistics(language.words(), previous, &current, snapshot);
        self.last_measurement = Some(current);
        Some(text)
    }
}
