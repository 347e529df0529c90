//! Keeps a bot close to the player, whether that is a child or a fast player.
//!
//! The bot reads the player's score from its own replica and aims at a percentage of it. It presses at the player's
//! average pace and closes a gap over some seconds. So a player who speeds up at the end gains on it, and a player
//! who slows down loses ground.

use core::time::Duration;

use seesaw_protocol::id::PlayerId;

use crate::random::Rng;

/// The percentages of the player's score at which the first bots aim. The best of them wins about half of the rounds.
pub(crate) const AIMS: [u64; 3] = [102, 90, 78];

/// How far the aim of one round differs from the bot's usual aim at most, in percentage points.
const FORM: u64 = 7;

/// The time in which a bot tries to close the gap to its target score, in seconds.
const CATCH_UP_SECS: u64 = 2;

/// The slowest and the fastest pace in thousandths of score a second, which are 1 and 22 presses a second.
const PACE: (u64, u64) = (500, 11_000);

/// The score that the player is assumed to have made in the second before the round, in thousandths. It sets the pace
/// until the player's own presses outweigh it.
const ASSUMED: u64 = 2_000;

/// A bot's bonus on its target score, in thousandths of a point. Scores are whole numbers and a tie goes to the more
/// even player, so without the bonus a slow player would nearly always win.
const MARGIN: u64 = 700;

/// How far a pause differs from the computed one at most, in percent, so that the presses are as uneven as a person's.
const UNEVENNESS: u64 = 25;

/// Chooses the pauses between a bot's presses.
#[derive(Debug)]
pub(crate) struct Pacer {
    player: PlayerId,
    usual_aim: u64,
    /// The aim of the current round.
    aim: u64,
    rng: Rng,
}

impl Pacer {
    /// A pacer that follows `player`, with one of [`AIMS`].
    pub(crate) fn new(player: PlayerId, aim: u64, seed: u64) -> Self {
        Self { player, usual_aim: aim, aim, rng: Rng::new(seed) }
    }

    /// The player that is followed.
    pub(crate) const fn player(&self) -> PlayerId {
        self.player
    }

    pub(crate) fn start_round(&mut self) {
        self.aim = self.rng.between(self.usual_aim - FORM, self.usual_aim + FORM);
    }

    /// The pause after a press at `elapsed` in the round, when the bot and the player have these scores.
    pub(crate) fn pause(&mut self, elapsed: Duration, own: u64, players: u64) -> Duration {
        let elapsed_ms = elapsed.as_secs() * 1_000 + u64::from(elapsed.subsec_millis());
        let wanted = players * self.aim * 10 + MARGIN;
        let average = (wanted + ASSUMED) * 1_000 / (elapsed_ms + 1_000);
        let pace = (average + wanted / CATCH_UP_SECS).saturating_sub(own * 1_000 / CATCH_UP_SECS);
        // One point of score takes two presses.
        let pause_ms = 1_000_000 / (2 * pace.clamp(PACE.0, PACE.1));
        Duration::from_millis(pause_ms * self.rng.between(100 - UNEVENNESS, 100 + UNEVENNESS) / 100)
    }
}
