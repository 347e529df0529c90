//! The content of a round's canvas: all that changes with a press, as a list of shapes.
//!
//! The page says where each part belongs ([`Slot`]), the snapshot says what it shows, and [`Show::scene`] joins the two
//! for one instant. `docs/adr/0035-a-round-is-drawn-on-a-canvas.md` gives the reasons.

mod ball;
mod colour;
mod composition;
mod movement;
mod scene;
mod shape;
mod slot;

use std::rc::Rc;

use game::Snapshot;

use self::composition::Composition;
use self::movement::Movements;
use super::highlights::Highlights;
use super::metronome::Swing;
use crate::view_model::Penalty;

pub(crate) use colour::{Rgb, invisible};
pub(crate) use scene::Scene;
pub(crate) use shape::{Figure, Paint, Shape, Transform};
pub(crate) use slot::{Area, Drawable, Manner, Slot};

/// Writes the text of a part in the reader's language. Returns `None` if there is nothing to say.
pub(crate) type Caption = fn(Drawable, &Snapshot, Penalty) -> Option<String>;

/// What is on the canvas, and how it moves.
#[derive(Debug, Default)]
pub(crate) struct Show {
    snapshot: Option<Rc<Snapshot>>,
    penalty: Penalty,
    /// `None` unless a round with a beat runs.
    swing: Option<Swing>,
    highlights: Highlights,
    movements: Movements,
}

impl Show {
    pub(crate) const fn snapshot(&self) -> Option<&Rc<Snapshot>> {
        self.snapshot.as_ref()
    }

    pub(crate) const fn highlights(&self) -> Highlights {
        self.highlights
    }

    /// Shows this snapshot from now on.
    pub(crate) fn advance(&mut self, new: Rc<Snapshot>) {
        let old = self.snapshot.as_deref();
        if old.map(Snapshot::round_id) != Some(new.round_id()) {
            self.movements = Movements::default();
        }
        self.highlights = self.highlights.after(old, &new);
        self.snapshot = Some(new);
    }

    /// Shows this state of the twist from now on. Both parts change without a new snapshot.
    pub(crate) const fn set_twist(&mut self, swing: Option<Swing>, penalty: Penalty) {
        self.swing = swing;
        self.penalty = penalty;
    }

    /// The picture at this time. If the show `is_calm`, everything is at its target at once.
    pub(crate) fn scene(
        &mut self,
        slots: &[Slot],
        caption: Caption,
        now_ms: f64,
        is_calm: bool,
    ) -> Scene {
        let Self { snapshot: Some(snapshot), penalty, swing, highlights, movements } = self else {
            return Scene::default();
        };
        if is_calm {
            *movements = Movements::default();
        }
        movements.begin_frame(now_ms);
        let scene = Scene::default();
        let mut composition = Composition {
            slots,
            snapshot,
            penalty: *penalty,
            swing: *swing,
            highlights,
            movements,
            caption,
            is_calm,
            scene,
        };
        for slot in slots {
            composition.fill(slot);
        }
        composition.scene
    }

    /// Whether something in the last scene had not come to rest.
    pub(crate) fn is_moving(&self) -> bool {
        self.swing.is_some() || self.movements.go_on()
    }
}

#[cfg(test)]
mod tests;
