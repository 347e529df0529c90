//! The kinds of opponents in a practice game, and how each of them presses keys.

use core::time::Duration;

use game::Direction;
use seesaw_protocol::profile::Profile;

use crate::ghost::{Ghost, REPLAY_DELAY};
use crate::user::User;

/// An opponent in a practice.
#[derive(Clone, Debug)]
pub enum Opponent {
    /// A bot with this profile, which presses as a simulated [`User`] does.
    Simulated(Profile),
    /// A bot that presses as a person did in the recorded round, in each round again.
    Recorded(Ghost),
}

impl Opponent {
    /// The profile, and the hands. The seed is for a simulated user.
    pub(crate) fn into_parts(self, seed: u64) -> (Profile, Hands) {
        match self {
            Self::Simulated(profile) => (profile, Hands::Simulated(User::new(seed))),
            Self::Recorded(ghost) => (ghost.profile().clone(), Hands::Recorded { ghost, next: 0 }),
        }
    }
}

/// The source of a bot's presses.
#[derive(Clone, Debug)]
pub(crate) enum Hands {
    Simulated(User),
    Recorded {
        ghost: Ghost,
        /// The index of the next press.
        next: usize,
    },
    /// A person presses the keys, and the bot's owner passes the presses on.
    Person,
}

impl Hands {
    /// Begins a round. Returns the time from the round's start to the first press, if there is one.
    pub(crate) fn start_round(&mut self) -> Option<Duration> {
        match self {
            Self::Simulated(user) => Some(user.start_round()),
            Self::Recorded { ghost, next } => {
                *next = 0;
                ghost.press(0).map(|(at, _)| at + REPLAY_DELAY)
            }
            Self::Person => None,
        }
    }

    /// The next press, and the pause until the one after it. `None` if there is no press left. The pause is
    /// `None` after the last press.
    pub(crate) fn press(&mut self) -> Option<(Direction, Option<Duration>)> {
        match self {
            Self::Simulated(user) => {
                let (direction, pause) = user.press();
                Some((direction, Some(pause)))
            }
            Self::Recorded { ghost, next } => {
                let (now, direction) = ghost.press(*next)?;
                *next += 1;
                Some((direction, ghost.press(*next).map(|(at, _)| at - now)))
            }
            Self::Person => None,
        }
    }
}
