//! Draws the [moving parts of a round](crate::view_model::canvas) on a `canvas` element.
//!
//! The driver gives it snapshots and frames, and the page lends it the element. A press therefore reaches the screen
//! without a render of Yew, and without any change to the document.

mod layout;
mod painter;
mod palette;
mod watch;

use core::cell::RefCell;
use std::rc::Rc;

use game::Snapshot;
use gloo::render::{AnimationFrame, request_animation_frame};
use js_sys::Function;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::HtmlCanvasElement;

use self::layout::Layout;
use self::painter::Painter;
use self::watch::Watch;
use crate::browser::{self, clock, motion};
use crate::view_model::canvas::{Caption, Scene, Show};
use crate::view_model::{Penalty, Race, RunningRule};

/// The global function `(name, left, right) => …` that a measuring script may define. In each frame, it is called once
/// for every player that the canvas shows in a race or a duel.
const DRAWN: &str = "seesawDrawn";

/// A handle of a canvas. Two handles are equal if they lead to the same canvas.
#[derive(Clone, Default)]
pub(crate) struct Canvas(Rc<RefCell<State>>);

#[derive(Default)]
struct State {
    show: Show,
    rule: Option<RunningRule>,
    penalty: Penalty,
    /// The time of the last frame.
    now_ms: f64,
    surface: Option<Surface>,
}

/// A `canvas` element, and what is on it.
struct Surface {
    canvas: HtmlCanvasElement,
    caption: Caption,
    layout: Layout,
    /// `None` until the browser has granted a context for the present layout.
    painter: Option<Painter>,
    painted: Scene,
    /// The frame in which a failed painting is tried again.
    retry: Option<AnimationFrame>,
    _watch: Watch,
}

impl Surface {
    /// Paints a scene. Returns `None` if the browser refuses, which it does when canvases have used up their memory.
    fn paint(&mut self, scene: &Scene) -> Option<()> {
        if self.painter.is_none() {
            self.painter = Painter::new(&self.canvas, self.layout.cover);
        }
        self.painter.as_mut()?.paint(&scene.figures).ok()
    }
}

impl Drop for Surface {
    /// Releases the pixels. Safari would keep them until it collects the element, and refuse new canvases meanwhile.
    fn drop(&mut self) {
        self.canvas.set_width(0);
        self.canvas.set_height(0);
    }
}

impl PartialEq for Canvas {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl Canvas {
    /// The race so far, which says who has a lane.
    pub(crate) fn race(&self) -> Race {
        self.0.borrow().show.highlights().race
    }

    /// Takes the snapshot for the next frame.
    pub(crate) fn advance(&self, snapshot: Rc<Snapshot>) {
        self.0.borrow_mut().show.advance(snapshot);
    }

    /// Takes the round's twist for the next frames.
    pub(crate) fn follow_twist(&self, rule: Option<RunningRule>, penalty: Penalty) {
        let mut state = self.0.borrow_mut();
        state.rule = rule;
        state.penalty = penalty;
    }

    /// Whether the canvas needs another frame, even without a new snapshot.
    pub(crate) fn is_moving(&self) -> bool {
        let state = self.0.borrow();
        state.surface.is_some() && state.show.is_moving()
    }

    /// Draws the frame that has this time stamp.
    pub(crate) fn draw_frame(&self, now_ms: f64) {
        self.0.borrow_mut().now_ms = now_ms;
        self.paint();
    }

    /// Draws the present picture, unless the canvas has it.
    fn paint(&self) {
        let State { show, rule, penalty, now_ms, surface: Some(surface) } =
            &mut *self.0.borrow_mut()
        else {
            return;
        };
        // The metronome follows the clock by which presses are judged.
        show.set_twist(rule.and_then(|rule| rule.swing(clock::now())), *penalty);
        let scene =
            show.scene(&surface.layout.slots, surface.caption, *now_ms, motion::is_reduced());
        let Some(snapshot) = show.snapshot() else { return };
        if scene == surface.painted {
            return;
        }
        if surface.paint(&scene).is_some() {
            report(&scene, snapshot);
            surface.painted = scene;
            surface.retry = None;
        } else {
            let paint = self.task(Self::paint);
            surface.painted = Scene::default();
            surface.retry = Some(request_animation_frame(move |_| paint()));
        }
    }

    /// To be called after each render of the page, with its canvas if it has one. The slots are the elements beside the
    /// canvas, and below those, that have the attribute `data-draws`.
    pub(crate) fn draw_on(&self, canvas: Option<HtmlCanvasElement>, caption: Caption) {
        let mut state = self.0.borrow_mut();
        if state.surface.as_ref().map(|it| &it.canvas) != canvas.as_ref() {
            state.surface = canvas.map(|canvas| Surface {
                _watch: Watch::start(
                    &canvas,
                    self.task(Self::lay_out),
                    self.task(Self::start_over),
                ),
                canvas,
                caption,
                layout: Layout::default(),
                painter: None,
                painted: Scene::default(),
                retry: None,
            });
        }
        drop(state);
        self.lay_out();
    }

    /// Finds the slots, and draws again if they have changed.
    fn lay_out(&self) {
        let mut state = self.0.borrow_mut();
        let Some(surface) = &mut state.surface else { return };
        let Some(new) = Layout::around(&surface.canvas).filter(|it| *it != surface.layout) else {
            return;
        };
        if !new.suits_painter_of(&surface.layout) {
            new.place(&surface.canvas);
            surface.painter = None;
            surface.painted = Scene::default();
        }
        surface.layout = new;
        drop(state);
        self.paint();
    }

    /// Draws with a new painter, because the colours or the font have changed, or the canvas has lost its state.
    fn start_over(&self) {
        if let Some(surface) = &mut self.0.borrow_mut().surface {
            surface.layout = Layout::default();
        }
        self.lay_out();
    }

    /// A function that does nothing once the canvas is dropped.
    fn task(&self, act: fn(&Self)) -> impl Fn() + Clone + 'static {
        let state = Rc::downgrade(&self.0);
        move || {
            if let Some(state) = state.upgrade() {
                act(&Self(state));
            }
        }
    }
}

/// Tells a measuring script, if there is one, of the counts in a scene.
fn report(scene: &Scene, snapshot: &Snapshot) {
    let Ok(drawn) = browser::property(&browser::window(), DRAWN).dyn_into::<Function>() else {
        return;
    };
    for player in scene.counted.iter().filter_map(|&id| snapshot.player(id)) {
        let [left, right] = [player.negative, player.positive].map(|it| JsValue::from(it as f64));
        // A bug in the script must not stop the game.
        let _ = drawn.call3(&JsValue::UNDEFINED, &player.name.as_str().into(), &left, &right);
    }
}
