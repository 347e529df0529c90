//! How a player is connected to its room, and why a session ends. Both types show as short English phrases.

use core::fmt;

/// How this player is connected to the room.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Connection {
    /// Waiting for the signalling server.
    ReachingServer,
    /// Looking for the host and connecting to it, now that the server answers.
    FindingHost,
    /// Nobody hosts the room at the moment. The session goes on looking for a host.
    HostAbsent,
    /// Connected to the host, whose state [has not arrived yet](crate::Application::has_state_of).
    CatchingUp,
    /// Connected to the host; or this player is the host.
    Connected {
        /// Whether the signalling server is reached, so that new players can join.
        server: bool,
    },
    /// The host is lost. The session looks for it, and for a player who takes over.
    Reconnecting,
    /// The session is over, for this reason.
    Ended(Ending),
}

/// Why a session ended or never began.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Ending {
    /// The signalling server could not be reached.
    #[error("the server cannot be reached")]
    ServerUnreachable,
    /// The host answered, but no connection could be made.
    #[error("the host answered, but no connection to it could be made")]
    NoRoute,
    /// The room runs another version of this page.
    #[error("the room runs another version of this page")]
    Version {
        /// The protocol version of the other side.
        theirs: u32,
    },
    /// The host removed this player.
    #[error("the host has removed you")]
    Removed,
    /// The room is full.
    #[error("the room is full")]
    Full,
    /// The host lets nobody new in.
    #[error("the host lets nobody new in")]
    Closed,
    /// The invitation that this player followed was replaced by a new one.
    #[error("this invitation is wrong, or was replaced")]
    Uninvited,
    /// Another tab uses the identity of this player.
    #[error("you have joined this room in another tab")]
    Replaced,
    /// The host refused what this player has sent.
    #[error("the host refused what this page has sent")]
    Refused,
    /// This player left.
    #[error("you have left the room")]
    Left,
    /// The invitation leads to a room in which another application runs.
    #[error("this invitation belongs to another application")]
    OtherApplication,
}

impl fmt::Display for Connection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::ReachingServer => "reaching the server",
            Self::FindingHost => "looking for the host",
            Self::HostAbsent => "nobody is in the room",
            Self::CatchingUp => "receiving the state",
            Self::Connected { server: true } => "connected",
            Self::Connected { server: false } => {
                "not connected to the server, so other members may be out of reach"
            }
            Self::Reconnecting => "reconnecting",
            Self::Ended(ending) => return ending.fmt(f),
        })
    }
}
