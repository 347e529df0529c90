//! What the page says: its heading and scenes, the sentence of a step, and the assessment.

use std::rc::Rc;

use yew::prelude::*;

use super::figures::{BEFORE, icon};
use super::{Button, Msg, Tools};
use crate::model::{Assessment, History, LinkError, MAX_ACTIONS, Place, SCENES, Situation, World};
use crate::text::fill;

#[derive(PartialEq, Properties)]
pub(super) struct HeaderProps {
    pub(super) tools: Rc<Tools>,
    pub(super) situation: Situation,
}

/// The way back to the game, the heading, and a link to each scene and to free play.
#[component]
pub(super) fn Header(HeaderProps { tools, situation }: &HeaderProps) -> Html {
    let words = &tools.words;
    let current = match situation {
        Situation::Scene(place) => Some(place.scene),
        Situation::Free(_) => None,
    };
    let link = |scene: Option<usize>| {
        let (target, title) = match scene {
            Some(scene) => {
                (Situation::Scene(Place { scene, step: 0 }), words.scene_titles()[scene])
            }
            None => (Situation::Free(History::default()), words.free_play()),
        };
        html! { <a href={target.encode()} aria-current={(scene == current).then_some("page")}>{ title }</a> }
    };
    html! {
        <>
            <div class="lab-title">
                <a href="#" class="button icon" aria-label="Seesaw" title="Seesaw">{ icon(BEFORE) }</a>
                <h1 tabindex="-1">{ words.title() }</h1>
                <p>{ words.subject() }</p>
            </div>
            <nav class="lab-scenes" aria-label={words.scenes_name()}>
                { link(None) }{ for (0..SCENES.len()).map(Some).map(link) }
            </nav>
        </>
    }
}

#[derive(PartialEq, Properties)]
pub(super) struct GuideProps {
    pub(super) tools: Rc<Tools>,
    pub(super) situation: Situation,
    pub(super) world: Rc<World>,
    /// The step that the reader has left by trying a control.
    pub(super) left_step: Option<Place>,
    /// Why the address could not be read.
    pub(super) error: Option<LinkError>,
}

/// The sentence of a step with the buttons to its neighbours, or what there is to say in free play.
#[component]
pub(super) fn Guide(GuideProps { tools, situation, world, left_step, error }: &GuideProps) -> Html {
    let words = &tools.words;
    let with_bound = |text| fill(text, &[&MAX_ACTIONS.to_string()]);
    let sentence = match (situation, error) {
        (_, Some(LinkError::Overlong)) => with_bound(words.overlong()),
        (_, Some(_)) => words.damaged().into(),
        (Situation::Scene(place), None) => words.sentence(*place, world),
        (Situation::Free(history), None) if history.is_full() => with_bound(words.full()),
        (Situation::Free(_), None) => words.free_hint().into(),
    };
    html! {
        <div class="lab-guide" data-wrong={error.map(|_| "")}>
            <p aria-live="polite" aria-atomic="true">{ sentence }</p>
            if let Situation::Scene(place) = situation {
                { steps(tools, *place) }
            } else if let Some(place) = left_step {
                { way_back(tools, *place) }
            }
        </div>
    }
}

#[derive(PartialEq, Properties)]
pub(super) struct AssessmentLineProps {
    pub(super) tools: Rc<Tools>,
    pub(super) assessment: Assessment,
}

/// The line that says whether the replicas agree, and how many presses are made and counted.
#[component]
pub(super) fn AssessmentLine(
    &AssessmentLineProps { ref tools, assessment }: &AssessmentLineProps,
) -> Html {
    let words = &tools.words;
    let (sign, agreement) =
        if assessment.agree { ("=", words.agree()) } else { ("≠", words.differ()) };
    html! {
        <p class="lab-assessment" aria-live="polite" aria-atomic="true" data-agree={assessment.agree.then_some("")}
            data-wrong={assessment.is_wrong().then_some("")}>
            <b><i aria-hidden="true">{ sign }</i>{ agreement }</b>{ " " }
            <span>
                { format!("{} · {}", fill(words.made(), &[&assessment.made.to_string()]), words.counts(assessment)) }
            </span>{ " " }
            if assessment.is_wrong() {
                <strong>{ words.errors(assessment) }</strong>
            }
        </p>
    }
}

fn steps(tools: &Tools, place: Place) -> Html {
    let words = &tools.words;
    let next = match place.next() {
        None => words.free_play(),
        Some(_) if place.is_last_step() => words.next_scene(),
        Some(_) => words.next(),
    };
    html! {
        <div>
            <Button label={words.back()} onclick={place.previous().map(|it| tools.on_click(Msg::Go(Some(it))))} />
            { position(tools, place) }
            <Button class="primary" label={next} onclick={tools.on_click(Msg::Go(place.next()))} />
        </div>
    }
}

/// The button that returns from free play to a step. It stands where the step's own button stood.
fn way_back(tools: &Tools, place: Place) -> Html {
    html! {
        <div>
            <span />
            { position(tools, place) }
            <Button class="primary" label={tools.words.resume()} onclick={tools.on_click(Msg::Go(Some(place)))} />
        </div>
    }
}

fn position(tools: &Tools, place: Place) -> Html {
    html! {
        <span>
            <small>{ tools.words.scene_titles()[place.scene] }</small>
            { format!(" {} / {}", place.step + 1, SCENES[place.scene].steps.len()) }
        </span>
    }
}
