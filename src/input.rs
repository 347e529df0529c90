//! The player's input: keys, fingers, gamepads and a TV's remote control.
//!
//! [`presses`] gathers the presses of a game for the driver. [`cooldown`] keeps a round's last presses from hitting the
//! next page's buttons. A listener stops when its value is dropped.

pub(crate) mod cooldown;
pub(crate) mod dismissal;
pub(crate) mod fingers;
pub(crate) mod focus_warning;
pub(crate) mod gamepad;
pub(crate) mod key_sets;
pub(crate) mod keyboard;
pub(crate) mod one_key;
pub(crate) mod paddles;
pub(crate) mod presses;
mod remote_control;
pub(crate) mod shortcuts;
