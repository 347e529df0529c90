//! The ways in which a player's browser and network can reach other players.

use seesaw_room::Input;

/// How a player's browser and network can reach other players.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Reach {
    /// Directly and through the relay.
    #[default]
    Open,
    /// Its network lets no direct path through.
    Firewalled,
    /// Its browser has no WebRTC.
    WithoutWebRtc,
    /// An extension has replaced WebRTC by functions that do nothing.
    SilentWebRtc,
    /// Its page is of a release that knows no relay.
    WithoutRelay,
}

impl Reach {
    /// Whether its page ever gets an input.
    pub(crate) fn lets_through(self, input: &Input) -> bool {
        self != Self::SilentWebRtc || !matches!(input, Input::Described { .. })
    }
}
