//! How a player is connected to the game, and why a session ends. These are the room's types of the same names, in the
//! form in which the game has released them: a program may match on all their variants.

/// How this player is connected to the game.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Connection {
    /// Waiting for the signalling server.
    ReachingServer,
    /// Looking for the host and connecting to it, now that the server answers.
    FindingHost,
    /// Nobody hosts the game at the moment. The session goes on looking for a host.
    HostAbsent,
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
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ending {
    /// The signalling server could not be reached.
    ServerUnreachable,
    /// The host answered, but no connection could be made.
    NoRoute,
    /// The game is played with another version of this page.
    Version {
        /// The protocol version of the other side.
        theirs: u32,
    },
    /// The host removed this player.
    Removed,
    /// The game is full.
    Full,
    /// The host lets nobody new in.
    Closed,
    /// The invitation that this player followed was replaced by a new one.
    Uninvited,
    /// Another tab uses the identity of this player.
    Replaced,
    /// The host refused what this player has sent, or [runs another
    /// application](crate::Session::met_other_application).
    Refused,
    /// This player left.
    Left,
}

impl From<seesaw_room::Connection> for Connection {
    fn from(connection: seesaw_room::Connection) -> Self {
        match connection {
            seesaw_room::Connection::ReachingServer => Self::ReachingServer,
            seesaw_room::Connection::FindingHost | seesaw_room::Connection::CatchingUp => {
                Self::FindingHost
            }
            seesaw_room::Connection::HostAbsent => Self::HostAbsent,
            seesaw_room::Connection::Connected { server } => Self::Connected { server },
            seesaw_room::Connection::Reconnecting => Self::Reconnecting,
            seesaw_room::Connection::Ended(ending) => Self::Ended(ending.into()),
        }
    }
}

impl From<seesaw_room::Ending> for Ending {
    fn from(ending: seesaw_room::Ending) -> Self {
        match ending {
            seesaw_room::Ending::ServerUnreachable => Self::ServerUnreachable,
            seesaw_room::Ending::NoRoute => Self::NoRoute,
            seesaw_room::Ending::Version { theirs } => Self::Version { theirs },
            seesaw_room::Ending::Removed => Self::Removed,
            seesaw_room::Ending::Full => Self::Full,
            seesaw_room::Ending::Closed => Self::Closed,
            seesaw_room::Ending::Uninvited => Self::Uninvited,
            seesaw_room::Ending::Replaced => Self::Replaced,
            seesaw_room::Ending::Left => Self::Left,
            _ => Self::Refused,
        }
    }
}
