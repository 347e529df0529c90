//! The messages that explain why a bot could not join a game, or has left it.

use seesaw_room::Ending;

/// Describes an ending, in words that are printed after a bot's name.
#[must_use]
pub fn describe(ending: Ending) -> &'static str {
    match ending {
        Ending::ServerUnreachable => "the signalling server can't be reached",
        Ending::NoRoute => "the host answered, but no connection could be made",
        Ending::Version { .. } => "the game is played with another version of Seesaw",
        Ending::Removed => "removed by the host",
        Ending::Full => "the game is full",
        Ending::Closed => "the host lets nobody new in",
        Ending::Uninvited => "the host has replaced this link by a new one",
        Ending::Replaced => "another player has the same identity",
        Ending::Left => "left the game",
        Ending::OtherApplication => "the link belongs to another application",
        _ => "the host refused what it has sent",
    }
}
