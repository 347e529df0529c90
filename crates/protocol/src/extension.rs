//! What was added to protocol 14: the [`Feature`]s that a peer may understand, and the [`Notice`]s, which are the
//! messages that [`Message`](crate::peer::Message) has no variant for. `docs/PROTOCOL.md` explains both.

// To add a message between players:
//
// 1. Add the message as a variant of `Notice`. Add a `Feature` too. Return the feature from `Notice::needs`, and list
//    the feature in `Feature::ANNOUNCED` and `Feature::READ`.
// 2. In `wire.rs`, give the notice the next free kind number, and decode it. Add the notice's expected bytes to the
//    test `crates/protocol/tests/wire/extensions.rs`.
// 3. Send the notice with `Peers::notify` (`crates/room/src/peers.rs`), and handle it in `Game::route_notice`
//    (`crates/game/src/session/messages.rs`). Set a limit on anything that the notice makes its receiver store or send.
// 4. Test what happens when a player sends the notice without the right to do so, and when a peer lacks the feature.
//    Then run `cargo xtask sim`.

use alloc::vec::Vec;

use crate::commitment::SealHash;
use crate::id::PlayerId;
use crate::stage::RoundId;

/// Something that not every peer of protocol 14 understands. Its number names it on the wire, and never changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Feature {
    /// The [Party rules](crate::settings::Settings::party).
    Party = 0,
    /// [Graded shares](crate::settings::Settings::graded).
    GradedShares = 1,
    /// [`Notice::FinalScores`].
    FinalScores = 2,
    /// [`Notice::CompleteCounts`].
    CompleteCounts = 3,
    /// In a room with a shared state: deltas that carry a reading of the application's clock.
    Readings = 4,
    /// In a room with a shared state: the frame that says which members are tabs of one person.
    People = 5,
    /// [`Notice::GoingAway`] and [`Notice::Away`].
    Away = 6,
}

impl Feature {
    /// The features that this version announces after the handshake. Its hello implies the others.
    pub const ANNOUNCED: &[Self] = &[Self::CompleteCounts, Self::Away];

    /// The features whose announcements this version can read. An application announces its own by itself.
    pub(crate) const READ: &[Self] =
        &[Self::CompleteCounts, Self::Readings, Self::People, Self::Away];
}

/// The features that a peer understands, as far as this version knows them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Features(u64);

impl Features {
    /// The same set with one more.
    #[must_use]
    pub const fn with(self, feature: Feature) -> Self {
        Self(self.0 | 1 << feature as u8)
    }

    /// Whether the peer understands a feature.
    #[must_use]
    pub fn contains(self, feature: Feature) -> bool {
        self.with(feature) == self
    }
}

/// A message on the control channel of an established link. [`wire`](crate::wire) encodes it.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Notice {
    /// The sender understands a feature.
    Understands(Feature),
    /// From a guest, after a round: its count is closed.
    CountClosed {
        /// The round.
        round: RoundId,
        /// The hash of the guest's final count.
        hash: Option<SealHash>,
    },
    /// From the host: it has every player's hash, so all reveal their last presses and their seals.
    Reveal {
        /// The round.
        round: RoundId,
        /// The hash of the host's final count; `None` if it has not played.
        hash: Option<SealHash>,
    },
    /// From the host, at a result and on the podium: these scores are final.
    FinalScores {
        /// The round of the stage.
        round: RoundId,
        /// The [hash of the scores](SealHash::of_scores).
        hash: SealHash,
    },
    /// From the host, with its final scores: these counts have no seal, and lack no presses all the same. Their players
    /// have left with a goodbye, or have since told the host all that they know.
    CompleteCounts(Vec<(RoundId, PlayerId)>),
    /// From any player, just before its goodbye: the page is only closed or reloaded, so the player may come back.
    GoingAway,
    /// From the host, just before a presence report: these players are away. Nobody is away if no such notice precedes
    /// a report.
    Away {
        /// The lobby of the match for which the group waits.
        lobby: RoundId,
        /// The players who have lost their connection without choosing to leave.
        players: Vec<PlayerId>,
    },
}

impl Notice {
    /// The feature that a peer must understand to be sent this notice; `None` if every peer may get it.
    #[must_use]
    pub const fn needs(&self) -> Option<Feature> {
        match self {
            Self::Understands(_)
            | Self::CountClosed { .. }
            | Self::Reveal { .. }
            | Self::FinalScores { .. } => None,
            Self::CompleteCounts(_) => Some(Feature::CompleteCounts),
            Self::GoingAway | Self::Away { .. } => Some(Feature::Away),
        }
    }
}
