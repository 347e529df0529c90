//! The stage of a round: the race, and what covers it.

use game::{Phase, Snapshot};
use yew::prelude::*;

use super::race::{Racetrack, RacetrackProps};
use super::use_language;
use crate::text::{self, words};
use crate::view_model::{self, Race};

#[derive(PartialEq, Properties)]
pub(crate) struct StageProps {
    /// `None` in a blind finish.
    racetrack: Option<RacetrackProps>,
    announcement: Option<Announcement>,
}

/// What the countdown says about a special round.
#[derive(PartialEq)]
struct Announcement {
    name: AttrValue,
    rule: AttrValue,
    late_start: Option<AttrValue>,
}

impl StageProps {
    pub(crate) fn of(snapshot: &Snapshot, so_far: Race) -> Self {
        // A page that has not tracked the race yet assigns the lanes now.
        let race = if so_far == Race::default() { so_far.after(None, snapshot) } else { so_far };
        let is_countdown = matches!(snapshot.phase, Phase::Countdown { .. });
        let special = if is_countdown { text::special(snapshot) } else { None };
        Self {
            racetrack: (!view_model::is_blind(snapshot))
                .then(|| RacetrackProps::of(snapshot, race)),
            announcement: special.map(|(name, rule)| Announcement {
                name: name.into(),
                rule: rule.into(),
                late_start: text::late_start(snapshot).map(Into::into),
            }),
        }
    }

    /// Whether the rule of a special round covers the race.
    pub(crate) const fn announces(&self) -> bool {
        self.announcement.is_some()
    }
}

/// The race, or the curtain of a blind finish. In the countdown, the rule of a special round lies over it.
#[component]
pub(crate) fn Stage(props: &StageProps) -> Html {
    use_language();
    html! {
        <div class="stage" data-announces={props.announces().then_some("")}>
            if let Some(racetrack) = &props.racetrack {
                <Racetrack ..racetrack.clone() />
            } else {
                <p class="curtain" role="status">{ words().scores_are_hidden() }</p>
            }
            if let Some(Announcement { name, rule, late_start }) = &props.announcement {
                <div class="announcement">
                    <h2>{ name }</h2>
                    <p>{ rule }</p>
                    <p class="late">{ late_start.clone() }</p>
                </div>
            }
        </div>
    }
}
