//! What the reader can do, and its notation in links and scenes: a letter, and a digit for each argument.

use core::fmt;

use super::Id;

/// The base of the digits.
const RADIX: u32 = 16;

/// One of the two keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Side {
    /// ←, which decrements or removes.
    Left,
    /// →, which increments or adds.
    Right,
}

/// One event of a history. A message is identified by its index among the messages in flight.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Action {
    Press(Id, Side),
    /// The first replica sends its state to the second.
    Send(Id, Id),
    Deliver(usize),
    Drop(usize),
    Double(usize),
    /// Holds a message back, or releases it.
    Hold(usize),
    /// Cuts the cable between two replicas, or repairs it. The lesser id comes first.
    Cable(Id, Id),
}

impl Action {
    /// Reads actions, between which there may be spaces. `None` if the text is something else.
    pub(crate) fn decode_all(text: &str) -> Option<Vec<Self>> {
        let mut letters = text.chars().filter(|letter| *letter != ' ');
        let mut actions = Vec::new();
        while let Some(letter) = letters.next() {
            let mut digit = || usize::try_from(letters.next()?.to_digit(RADIX)?).ok();
            actions.push(match letter {
                'l' => Self::Press(digit()?, Side::Left),
                'r' => Self::Press(digit()?, Side::Right),
                's' => Self::Send(digit()?, digit()?),
                'm' => Self::Deliver(digit()?),
                'x' => Self::Drop(digit()?),
                't' => Self::Double(digit()?),
                'h' => Self::Hold(digit()?),
                'k' => Self::Cable(digit()?, digit()?),
                _ => return None,
            });
        }
        Some(actions)
    }
}

impl fmt::Display for Action {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Press(id, Side::Left) => write!(out, "l{id:x}"),
            Self::Press(id, Side::Right) => write!(out, "r{id:x}"),
            Self::Send(from, to) => write!(out, "s{from:x}{to:x}"),
            Self::Deliver(place) => write!(out, "m{place:x}"),
            Self::Drop(place) => write!(out, "x{place:x}"),
            Self::Double(place) => write!(out, "t{place:x}"),
            Self::Hold(place) => write!(out, "h{place:x}"),
            Self::Cable(one, other) => write!(out, "k{one:x}{other:x}"),
        }
    }
}
