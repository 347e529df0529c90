//! What the page says: its heading and scenes, the sentence of a step, and the verdict.

use yew::prelude::*;

use super::figures::{BEFORE, icon};
use super::{Msg, Tools};
use crate::model::{History, LinkError, MAX_ACTIONS, Place, SCENES, Situation, Verdict, World};
use crate::text::{Words, fill};

/// The way back to the game, the heading, and a link to each scene and to free play.
pub(super) fn header(words: &Words, situation: &Situation) -> Html {
    let current = match situation {
        Situation::Scene(place) => Some(place.scene),
        Situation::Free(_) => None,
    };
    let link = |scene: Option<usize>| {
        let (target, title) = match scene {
            Some(scene) => (Situation::Scene(Place { scene, step: 0 }), words.scenes[scene].0),
            None => (Situation::Free(History::default()), words.free_play),
        };
        html! { <a href={target.encode()} aria-current={(scene == current).then_some("page")}>{ title }</a> }
    };
    html! {
        <>
            <div class="lab-title">
                <a href="#" class="button icon" aria-label="Seesaw" title="Seesaw">{ icon(BEFORE) }</a>
                <h1 tabindex="-1">{ words.title }</h1>
                <p>{ words.subject }</p>
            </div>
            <nav class="lab-scenes" aria-label={words.scenes_name}>
                { link(None) }{ for (0..SCENES.len()).map(Some).map(link) }
            </nav>
        </>
    }
}

/// The sentence of a step with the buttons to its neighbours, or what there is to say in free play.
pub(super) fn guide(
    tools: &Tools,
    situation: &Situation,
    world: &World,
    error: Option<LinkError>,
) -> Html {
    let words = tools.words;
    let with_bound = |text| fill(text, &[("count", &MAX_ACTIONS)]);
    let sentence = match (situation, error) {
        (_, Some(LinkError::Overlong)) => with_bound(words.overlong),
        (_, Some(_)) => words.damaged.into(),
        (Situation::Scene(place), None) => words.sentence(*place, world),
        (Situation::Free(history), None) if history.is_full() => with_bound(words.full),
        (Situation::Free(_), None) => words.free_hint.into(),
    };
    html! {
        <div class="lab-guide" data-wrong={error.map(|_| "")}>
            <p role="status">{ sentence }</p>
            if let Situation::Scene(place) = situation {
                { steps(tools, *place) }
            }
        </div>
    }
}

/// The line that says whether the replicas agree, and how many presses are made and counted.
pub(super) fn verdict(words: &Words, verdict: Verdict) -> Html {
    let (sign, agreement) = if verdict.agree { ("=", words.agree) } else { ("≠", words.differ) };
    html! {
        <p class="lab-verdict" role="status" data-agree={verdict.agree.then_some("")}
            data-wrong={verdict.is_wrong().then_some("")}>
            <b><i aria-hidden="true">{ sign }</i>{ agreement }</b>{ " " }
            <span>
                { format!("{} · {}", fill(words.made, &[("count", &verdict.made)]), words.counts(verdict)) }
            </span>{ " " }
            if verdict.is_wrong() {
                <strong>{ words.errors(verdict) }</strong>
            }
        </p>
    }
}

fn steps(tools: &Tools, place: Place) -> Html {
    let words = tools.words;
    let next = match place.next() {
        None => words.free_play,
        Some(_) if place.is_last_step() => words.next_scene,
        Some(_) => words.next,
    };
    html! {
        <div>
            { tools.button("", words.back, place.previous().map(|previous| Msg::Go(Some(previous)))) }
            <span>
                <small>{ words.scenes[place.scene].0 }</small>
                { format!(" {} / {}", place.step + 1, SCENES[place.scene].steps.len()) }
            </span>
            { tools.button("primary", next, Some(Msg::Go(place.next()))) }
        </div>
    }
}
