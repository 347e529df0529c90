//! The pages, and which of them a snapshot asks for.

use game::{Phase, Snapshot};
use seesaw_room::{Connection, Ending};

/// A page, which fills the window. Its name is the value of `data-page` of the `html` element.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Page {
    Landing,
    Join,
    Connecting,
    Lobby,
    Countdown,
    Playing,
    Tally,
    Result,
    Podium,
    Failure,
    Lab,
}

impl Page {
    /// The page that a session's snapshot asks for.
    #[must_use]
    pub(crate) fn of(snapshot: &Snapshot) -> Self {
        let settled = matches!(snapshot.connection, Connection::Connected { .. });
        match (snapshot.connection, &snapshot.phase) {
            (Connection::Ended(Ending::Left), _) => Self::Landing,
            (Connection::Ended(_), _) => Self::Failure,
            (Connection::HostAbsent, _) | (_, Phase::Unknown) => Self::Connecting,
            // A player who comes back can do nothing in a lobby before the host is found, but can
            // press in a round.
            (_, Phase::Lobby) if !settled => Self::Connecting,
            (_, Phase::Lobby) => Self::Lobby,
            (_, Phase::Countdown { .. }) => Self::Countdown,
            (_, Phase::Playing { .. }) => Self::Playing,
            (_, Phase::Tally { .. }) => Self::Tally,
            (_, Phase::Result { .. }) => Self::Result,
            (_, Phase::Podium { .. }) => Self::Podium,
        }
    }

    /// The page's name.
    #[must_use]
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Landing => "landing",
            Self::Join => "join",
            Self::Connecting => "connecting",
            Self::Lobby => "lobby",
            Self::Countdown => "countdown",
            Self::Playing => "playing",
            Self::Tally => "tally",
            Self::Result => "result",
            Self::Podium => "podium",
            Self::Failure => "failure",
            Self::Lab => "lab",
        }
    }

    /// The group of pages that share a heading: `Playing` for all pages of a round, including the countdown and the
    /// tally. Any other page is a section of its own.
    #[must_use]
    pub(crate) fn section(self) -> Self {
        match self {
            Self::Countdown | Self::Tally => Self::Playing,
            other => other,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view_model::shared::player::tests::snapshot;
    use core::time::Duration;

    fn page(connection: Connection, phase: Phase) -> Page {
        Page::of(&Snapshot { connection, phase, ..snapshot(&[]) })
    }

    #[test]
    fn a_lobby_is_shown_once_the_host_is_found() {
        assert_eq!(page(Connection::ReachingServer, Phase::Unknown), Page::Connecting);
        assert_eq!(page(Connection::FindingHost, Phase::Lobby), Page::Connecting);
        assert_eq!(page(Connection::Connected { server: true }, Phase::Lobby), Page::Lobby);
    }

    #[test]
    fn a_round_is_shown_while_the_host_can_not_be_reached() {
        let playing = Phase::Playing { left: Duration::from_secs(9) };
        for connection in [Connection::Reconnecting, Connection::ReachingServer] {
            assert_eq!(page(connection, playing.clone()), Page::Playing);
        }
    }

    #[test]
    fn every_ending_but_leaving_is_a_failure_in_any_phase() {
        for phase in [Phase::Unknown, Phase::Lobby, Phase::Podium { winners: Vec::new() }] {
            let ended = |ending| page(Connection::Ended(ending), phase.clone());
            assert_eq!(ended(Ending::Removed), Page::Failure);
            assert_eq!(ended(Ending::Left), Page::Landing);
        }
    }
}
