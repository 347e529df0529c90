//! What a shell may show once, as it happens. State that lasts is in the [`Snapshot`](crate::Snapshot).

use seesaw_protocol::id::PlayerId;

use crate::gesture::Reaction;

/// Something that has happened in a game.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum GameEvent {
    /// Something has happened in the game's room, such as a player's arrival.
    Room(seesaw_room::Event),
    /// This player hosts, and lets nobody new in from now on, because very many players have joined
    /// ([`limits::CROWDED`](crate::limits::CROWDED)).
    Crowded,
    /// A player, perhaps this one, has shown a reaction.
    Reacted {
        /// The player.
        player: PlayerId,
        /// The reaction.
        reaction: Reaction,
    },
    /// This player has replaced its state with the host's, because the host had lacked some of its entries for too
    /// long. The group that wrote those entries is gone, and nobody vouches for them.
    StartedOver,
}
