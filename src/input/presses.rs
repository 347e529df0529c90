//! Gathers the presses of a game from keys, paddles and gamepads, and says whose press each one is.

use core::cell::{Cell, RefCell};
use std::rc::Rc;

use game::{Phase, Snapshot};
use yew::Callback;

use super::gamepad::Gamepads;
use super::key_sets;
use super::keyboard::Keyboard;
use super::one_key::OneKey;
use crate::storage::preferences;
use crate::view_model::{self, Press, Seat, Seating};

/// Listens until it is dropped.
pub(crate) struct PressListeners {
    is_duel: bool,
    /// While this is set, the keys do nothing but count.
    in_round: Rc<Cell<bool>>,
    paddles: [Callback<Press>; 2],
    gamepads: Gamepads,
    _keyboards: Vec<Keyboard>,
    _one_key: OneKey,
}

impl PressListeners {
    /// Calls `on_press` for each press from any device. Outside of a duel, all presses belong to the second seat.
    pub(crate) fn new(is_duel: bool, on_press: &Callback<(Seat, Press)>) -> Self {
        let seating = Rc::<RefCell<Seating>>::default();
        let in_round = Rc::default();
        // Makes the handler for a seat's keys and paddles. It notes that the seat is in use, so that a gamepad gets the
        // other seat.
        let by_hand = |seat| {
            let seating = Rc::clone(&seating);
            let on_press = on_press.clone();
            move |press| {
                seating.borrow_mut().record_hands(seat);
                on_press.emit((seat, press));
            }
        };

        let own = by_hand(Seat::Second);
        let _keyboards = if is_duel {
            Seat::ALL
                .map(|seat| key_sets::of_seat(seat, Rc::clone(&in_round), by_hand(seat)))
                .into()
        } else {
            vec![Keyboard::listen(Rc::clone(&in_round), preferences::wants_extra_keys, own.clone())]
        };
        let _one_key = OneKey::listen(Rc::clone(&in_round), preferences::wants_one_key, own);
        let paddles = Seat::ALL.map(|seat| by_hand(seat).into());

        let on_press = on_press.clone();
        let gamepads = Gamepads::new(move |(gamepad, press)| {
            let seat =
                if is_duel { seating.borrow_mut().of_gamepad(gamepad) } else { Seat::Second };
            on_press.emit((seat, press));
        });
        Self { is_duel, in_round, paddles, gamepads, _keyboards, _one_key }
    }

    /// For each of [`Seat::ALL`], the callback of its paddles.
    pub(crate) const fn paddles(&self) -> &[Callback<Press>; 2] {
        &self.paddles
    }

    /// Tells the listeners whether a round runs, and whether gamepads are wanted. Call this with each new snapshot.
    pub(crate) fn follow(&self, snapshot: &Snapshot) {
        // Players often press on when the time is up; that must not scroll the page.
        let is_tally = matches!(snapshot.phase, Phase::Tally { .. });
        self.in_round.set(view_model::is_running(snapshot) || is_tally);
        self.gamepads.set_wanted(self.is_duel || preferences::wants_extra_keys());
    }
}
