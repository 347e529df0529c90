//! A session's outputs, with the events of the room and of the game in one flat type.

use seesaw_protocol::gesture::Reaction;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::name::Name;
use seesaw_protocol::peer::Refusal;
use seesaw_room::{Command, RefusalReason};

use crate::event::GameEvent;

/// A command or an event.
#[derive(Clone, Debug, PartialEq)]
#[allow(clippy::large_enum_variant, reason = "it is moved once, to the shell that asked for it")]
pub enum Output {
    /// To be carried out, in the order in which the session gives its outputs.
    Command(Command),
    /// To be shown, if the shell has somewhere to show it.
    Event(Event),
}

/// Something that the shell may show once, as it happens. State that lasts is in the
/// [`Snapshot`](crate::Snapshot).
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Event {
    /// A player is connected with the host now.
    Joined {
        /// The player's name.
        name: Name,
    },
    /// A player is no longer connected with the host: it left, or its connection was lost.
    Left {
        /// The player's name.
        name: Name,
    },
    /// A host has removed a player.
    Removed {
        /// The player's name.
        name: Name,
        /// The name of the host who has signed the removal, if it is known. It may be the host of a partitioned
        /// group.
        by: Option<Name>,
    },
    /// Another player hosts from now on.
    HostChanged {
        /// The new host.
        host: PlayerId,
    },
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
    /// The session has refused a message. A bug report should include it.
    Refused {
        /// The sender, if it had proved who it is.
        player: Option<PlayerId>,
        /// The reason that the sender was given, if its link was closed.
        refusal: Option<Refusal>,
        /// The reason for the log.
        reason: RefusalReason,
    },
}

impl Event {
    pub(super) fn flatten(event: GameEvent) -> Self {
        match event {
            GameEvent::Room(event) => event.into(),
            GameEvent::Crowded => Self::Crowded,
            GameEvent::Reacted { player, reaction } => Self::Reacted { player, reaction },
            GameEvent::StartedOver => Self::StartedOver,
        }
    }
}

impl From<seesaw_room::Output> for Output {
    #[inline]
    fn from(output: seesaw_room::Output) -> Self {
        match output {
            seesaw_room::Output::Command(command) => Self::Command(command),
            seesaw_room::Output::Event(event) => Self::Event(event.into()),
        }
    }
}

impl From<seesaw_room::Event> for Event {
    fn from(event: seesaw_room::Event) -> Self {
        match event {
            seesaw_room::Event::Joined { name } => Self::Joined { name },
            seesaw_room::Event::Left { name } => Self::Left { name },
            seesaw_room::Event::Removed { name, by } => Self::Removed { name, by },
            seesaw_room::Event::HostChanged { host } => Self::HostChanged { host },
            seesaw_room::Event::Refused { player, refusal, reason } => {
                Self::Refused { player, refusal, reason }
            }
        }
    }
}
