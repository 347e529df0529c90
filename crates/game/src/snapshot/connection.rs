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

impl From<room::Connection> for Connection {
    fn from(connection: room::Connection) -> Self {
        match connection {
            room::Connection::ReachingServer => Self::ReachingServer,
            room::Connection::FindingHost | room::Connection::CatchingUp => Self::FindingHost,
            room::Connection::HostAbsent => Self::HostAbsent,
            room::Connection::Connected { server } => Self::Connected { server },
            room::Connection::Reconnecting => Self::Reconnecting,
            room::Connection::Ended(ending) => Self::Ended(ending.into()),
        }
    }
}

impl From<room::Ending> for Ending {
    fn from(ending: room::Ending) -> Self {
        match ending {
            room::Ending::ServerUnreachable => Self::ServerUnreachable,
            room::Ending::NoRoute => Self::NoRoute,
            room::Ending::Version { theirs } => Self::Version { theirs },
            room::Ending::Removed => Self::Removed,
            room::Ending::Full => Self::Full,
            room::Ending::Closed => Self::Closed,
            room::Ending::Uninvited => Self::Uninvited,
            room::Ending::Replaced => Self::Replaced,
            room::Ending::Left => Self::Left,
            _ => Self::Refused,
        }
    }
}
