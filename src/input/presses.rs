//! Gathers the presses of a game from keys, paddles and gamepads, and says whose press each one is.

use core::cell::{Cell, RefCell};
use std::rc::Rc;

use game::{Phase, Snapshot};
use yew::Callback;

use super::gamepad::Gamepads;
use super::key_sets;
use super::keyboard::Keyboard;
use super::one_key::OneKey;
use crate::browser::clock;
use crate::storage::preferences;
use crate::view_model::{self, Press, RunningRule, Seat, Seating};

/// Listens until it is dropped.
pub(crate) struct PressListeners {
    is_duel: bool,
    /// Shared with the key listeners. While it is set, they prevent the keys' default actions, such as scrolling.
    in_round: Rc<Cell<bool>>,
    /// Shared with the listener for one key.
    rule: Rc<Cell<Option<RunningRule>>>,
    paddle_callbacks: [Callback<Press>; 2],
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
        let handler_for_seat = |seat| {
            let seating = Rc::clone(&seating);
            let on_press = on_press.clone();
            move |press| {
                seating.borrow_mut().record_key_or_paddle(seat);
                on_press.emit((seat, press));
            }
        };

        let on_own_press = handler_for_seat(Seat::Second);
        let _keyboards = if is_duel {
            Seat::ALL
                .map(|seat| {
                    key_sets::listen_for_seat(seat, Rc::clone(&in_round), handler_for_seat(seat))
                })
                .into()
        } else {
            vec![Keyboard::listen(
                Rc::clone(&in_round),
                preferences::wants_extra_keys,
                on_own_press.clone(),
            )]
        };
        let rule = Rc::<Cell<Option<RunningRule>>>::default();
        let shared_rule = Rc::clone(&rule);
        let under_arrow = move |time_stamp_ms| {
            let at = clock::of_event(time_stamp_ms, clock::now());
            shared_rule.get()?.under_arrow(at)
        };
        let _one_key = OneKey::listen(
            Rc::clone(&in_round),
            preferences::wants_one_key,
            under_arrow,
            on_own_press,
        );
        let paddle_callbacks = Seat::ALL.map(|seat| handler_for_seat(seat).into());

        let on_press = on_press.clone();
        let gamepads = Gamepads::new(move |(gamepad, press)| {
            let seat =
                if is_duel { seating.borrow_mut().assign_gamepad(gamepad) } else { Seat::Second };
            on_press.emit((seat, press));
        });
        Self { is_duel, in_round, rule, paddle_callbacks, gamepads, _keyboards, _one_key }
    }

    /// For each of [`Seat::ALL`], the callback of its paddles.
    pub(crate) const fn paddle_callbacks(&self) -> &[Callback<Press>; 2] {
        &self.paddle_callbacks
    }

    /// Tells the listeners whether a round runs, and whether gamepads are wanted. Call this with each new snapshot.
    pub(crate) fn follow(&self, snapshot: &Snapshot) {
        // The tally counts as part of the round: players often keep pressing after the time is up, and those keys must
        // not scroll the page.
        let is_tally = matches!(snapshot.phase, Phase::Tally { .. });
        self.in_round.set(view_model::is_running(snapshot) || is_tally);
        self.rule.set(RunningRule::of(snapshot, clock::now()));
        self.gamepads.set_wanted(self.is_duel || preferences::wants_extra_keys());
    }
}
