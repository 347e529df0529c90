//! How long the rounds of tests last, in seconds.
//!
//! A round always lasts its full length, whatever its players do. A test that waits for the result
//! pays for a longer round with its own running time, and a test whose round is too short races
//! the round's clock, which a busy machine loses. A press takes 60 ms: 30 ms until the key is
//! released, and as much until the next one. So 80 presses take 4.8 s on an idle machine, and
//! several times as long beside a build. Each length below is at least three times what its tests
//! need on an idle machine.
//!
//! [`Player::press`](crate::Player::press) and its siblings check after the last press that the
//! round is still running, so that the error names a machine that is too slow even for this.

/// For up to 20 presses in all, without a fault: up to 2 s.
pub const FEW_PRESSES: u8 = 10;

/// For a few presses and an inspection of the page: up to 4 s.
pub const INSPECTED: u8 = 15;

/// For up to 80 presses of each player, while a page loads or the host changes: up to 8 s.
pub const MANY_PRESSES: u8 = 25;

/// For tests in which a browser is offline or suspended for some seconds: up to 13 s.
pub const FAULT: u8 = 40;

/// The longest round that the game allows. For tests that end before their round does, so that its
/// length costs nothing.
pub const LONGEST: u8 = 60;
