//! The lab's user interface. The root component owns the reader's history and keeps it in the page's address. Its
//! child components show the replicas and messages that result from that history.

mod browser;
mod cables;
mod card;
mod figures;
mod guide;
mod messages;
mod settings;

use std::rc::Rc;

use gloo::events::EventListener;
use gloo::timers::callback::{Interval, Timeout};
use yew::prelude::*;

pub use self::browser::show;
use self::cables::Cables;
use self::card::Card;
use self::guide::{AssessmentLine, Guide, Header};
use self::messages::Network;
use self::settings::Settings;
use crate::model::{Action, Assessment, History, LinkError, Place, Situation};
use crate::text::Words;

/// How long a message is seen travelling before its receiver merges it. The style sheet has the same time.
const TRAVEL_MS: u32 = 600;

/// The time between two steps while the network runs: a message arrives, and its merge can be seen.
const STEP_MS: u32 = 1_000;

/// The id of the button that gets the focus when the control that had it is gone.
const STEP_BUTTON: &str = "lab-step";

/// The messages of a [`Lab`].
#[derive(Clone)]
enum Msg {
    AddressChanged,
    /// The language may have changed.
    Redraw,
    /// The reader goes to a step of a scene, or after the last one to free play.
    Go(Option<Place>),
    Act(Vec<Action>),
    /// The reader switches to another history, by changing the setup, undoing or starting over.
    Replace(History),
    Step,
    RunOrPause,
    /// The messages that were seen travelling have arrived.
    Arrived,
}

/// What every part of the page needs: the strings, and the way to send a message.
#[derive(PartialEq)]
struct Tools {
    words: Words,
    send: Callback<Msg>,
}

impl Tools {
    fn on_click(&self, msg: Msg) -> Callback<MouseEvent> {
        self.send.reform(move |_| msg.clone())
    }
}

#[derive(PartialEq, Properties)]
struct ButtonProps {
    #[prop_or_default]
    class: Option<&'static str>,
    label: &'static str,
    /// If `None`, the button is disabled but can keep the focus.
    onclick: Option<Callback<MouseEvent>>,
}

#[component]
fn Button(&ButtonProps { class, label, ref onclick }: &ButtonProps) -> Html {
    let is_disabled = onclick.is_none().then_some("true");
    html! { <button {class} aria-disabled={is_disabled} onclick={onclick.clone()}>{ label }</button> }
}

struct Lab {
    situation: Situation,
    /// The step from which the reader has gone on to free play, by trying a control.
    left_step: Option<Place>,
    /// The history before the last change. Differences from it are highlighted.
    before: History,
    /// Why the address could not be read.
    error: Option<LinkError>,
    /// Runs while delivered or lost messages are animated. Meanwhile the replicas are shown in their previous state.
    travel: Option<Timeout>,
    running: Option<Interval>,
    focus: browser::Focus,
    _listeners: Vec<EventListener>,
}

impl Component for Lab {
    type Message = Msg;
    type Properties = ();

    fn create(ctx: &Context<Self>) -> Self {
        let on_address = ctx.link().callback(|()| Msg::AddressChanged);
        let mut lab = Self {
            situation: Situation::Scene(Place::default()),
            left_step: None,
            before: History::default(),
            error: None,
            travel: None,
            running: None,
            focus: browser::Focus::default(),
            _listeners: browser::listen(move || on_address.emit(())),
        };
        lab.follow_address();
        lab
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        self.focus.before_drawing();
        match msg {
            Msg::AddressChanged => self.follow_address(),
            Msg::Redraw => {}
            Msg::Go(place) => {
                self.running = None;
                self.enter(place.map_or(Situation::Free(History::default()), Situation::Scene));
                browser::write_address(&self.situation.encode(), false);
                self.begin_travel(ctx);
            }
            Msg::Act(actions) => return self.act(ctx, &actions),
            Msg::Step => return self.act(ctx, &self.situation.history().replay().step()),
            Msg::Replace(history) => self.play(history.clone(), history),
            Msg::RunOrPause if self.running.is_some() => self.running = None,
            Msg::RunOrPause => {
                let link = ctx.link().clone();
                link.send_message(Msg::Step);
                self.running = Some(Interval::new(STEP_MS, move || link.send_message(Msg::Step)));
            }
            Msg::Arrived => self.travel = None,
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let words = Words::of(&browser::language());
        let tools = &Rc::new(Tools { words, send: ctx.link().callback(|msg| msg) });
        let history = &Rc::new(self.situation.history());
        let before = &Rc::new(self.before.replay());
        let world = &Rc::new(history.replay());
        let (shown, ending) = match self.travel {
            Some(_) => (before, world.ended()[before.ended().len()..].to_vec()),
            None => (world, Vec::new()),
        };
        let replicas = history.setup().replicas;
        html! {
            <main class="lab" data-replicas={replicas.to_string()} style={format!("--replicas: {replicas}")}>
                <style>{ include_str!("page/style.css") }</style>
                <Header {tools} situation={self.situation.clone()} />
                <Guide {tools} situation={self.situation.clone()} {world} left_step={self.left_step} error={self.error} />
                <div class="lab-diagram">
                    <AssessmentLine {tools} assessment={Assessment::of(shown)} />
                    <div class="lab-cards">for id in 0..replicas { <Card {tools} {id} world={shown} {before} /> }</div>
                    <Cables {tools} {world} {ending} />
                </div>
                <Network {tools} {history} {world} is_running={self.running.is_some()} />
                <Settings {tools} {history} />
            </main>
        }
    }

    fn rendered(&mut self, _: &Context<Self>, is_first: bool) {
        self.focus.after_drawing(is_first, STEP_BUTTON);
    }
}

impl Lab {
    fn follow_address(&mut self) {
        let read = Situation::decode(&browser::fragment());
        if read != Err(LinkError::Elsewhere) {
            let error = read.as_ref().err().copied();
            self.enter(read.unwrap_or(Situation::Free(History::default())));
            self.error = error;
            self.running = None;
        }
    }

    /// Shows a situation. In a scene, the changes of the current step are highlighted.
    fn enter(&mut self, situation: Situation) {
        let history = situation.history();
        let previous = match situation {
            Situation::Scene(place) => place.previous().map(Place::history),
            Situation::Free(_) => Some(history.clone()),
        };
        self.before = match previous {
            // A step without actions compares two rules.
            Some(previous) if previous.actions() == history.actions() => previous,
            Some(previous) => previous.under(history.setup()),
            None => History::new(history.setup()),
        };
        self.situation = situation;
        self.left_step = None;
        self.error = None;
        self.travel = None;
    }

    /// Adds the actions that are possible to the history. Returns whether there were any.
    fn act(&mut self, ctx: &Context<Self>, actions: &[Action]) -> bool {
        let before = self.situation.history();
        let history = before.followed_by(actions);
        let is_news = history != before;
        if is_news {
            self.play(before, history);
            self.begin_travel(ctx);
        }
        is_news
    }

    /// Switches to free play with `history`. If that leaves a scene, the guide and the browser's Back return to it.
    fn play(&mut self, before: History, history: History) {
        let leaves_scene = matches!(self.situation, Situation::Scene(_));
        if let Situation::Scene(place) = self.situation {
            self.left_step = Some(place);
        }
        self.situation = Situation::Free(history);
        self.before = before;
        self.error = None;
        self.travel = None;
        browser::write_address(&self.situation.encode(), leaves_scene);
    }

    /// Starts the animation of the messages that the last change delivered or lost.
    fn begin_travel(&mut self, ctx: &Context<Self>) {
        let ended = |history: &History| history.replay().ended().len();
        if ended(&self.situation.history()) > ended(&self.before) {
            let link = ctx.link().clone();
            self.travel = Some(Timeout::new(TRAVEL_MS, move || link.send_message(Msg::Arrived)));
        }
    }
}
