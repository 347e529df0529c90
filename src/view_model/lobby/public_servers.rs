//! The public servers through which friends can play on a site that has only the game's files, and when a tab uses
//! them. They belong to third parties, so only a player's choice leads to them.

/// Cloudflare's STUN server.
const STUN: &str = "stun:stun.cloudflare.com:3478";

/// The README's command that serves the files of `trunk build` with the game's own server.
pub(crate) const SERVE_COMMAND: &str = "cargo run --package server -- --lan --dist dist";

/// The third parties that the page names in its offer. A player's choice covers only these.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PublicServers {
    /// For a site that has its own ICE configuration.
    PeerJs,
    PeerJsAndCloudflare,
}

impl PublicServers {
    /// PeerJS's public `PeerServer`.
    pub(crate) const SIGNALLING: &str = "wss://0.peerjs.com/peerjs?key=peerjs";

    pub(crate) const fn stun(self) -> Option<&'static str> {
        match self {
            Self::PeerJs => None,
            Self::PeerJsAndCloudflare => Some(STUN),
        }
    }
}

/// What is known about the signalling server of the page's site.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SiteServer {
    /// The site has a server or names one, which may be down.
    Present,
    /// The site answers that it has no such route. `has_ice` says whether it has an ICE configuration.
    Missing { has_ice: bool },
    /// The site does not answer, or fails.
    Unknown,
}

/// The servers through which a tab meets other players.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ServerChoice {
    /// The server that the page names.
    Site,
    /// None, until the player accepts these.
    Offered(PublicServers),
    Accepted(PublicServers),
}

impl ServerChoice {
    /// `accepted` is what the player has accepted in this tab before. Only a site that proves to have a server ends that
    /// choice: after a reload on a bad network, the player must return to the server where the friends are.
    pub(crate) const fn of(server: SiteServer, accepted: Option<PublicServers>) -> Self {
        match (server, accepted) {
            (SiteServer::Present, _) | (SiteServer::Unknown, None) => Self::Site,
            (_, Some(servers)) => Self::Accepted(servers),
            (SiteServer::Missing { has_ice: true }, None) => Self::Offered(PublicServers::PeerJs),
            (SiteServer::Missing { has_ice: false }, None) => {
                Self::Offered(PublicServers::PeerJsAndCloudflare)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::PublicServers::{PeerJs, PeerJsAndCloudflare};
    use super::ServerChoice::{Accepted, Offered, Site};
    use super::SiteServer::{Missing, Present, Unknown};
    use super::*;

    #[test]
    fn only_a_site_that_is_known_to_lack_a_server_makes_the_offer() {
        assert_eq!(ServerChoice::of(Present, None), Site);
        assert_eq!(ServerChoice::of(Unknown, None), Site);
        assert_eq!(
            ServerChoice::of(Missing { has_ice: false }, None),
            Offered(PeerJsAndCloudflare)
        );
        assert_eq!(ServerChoice::of(Missing { has_ice: true }, None), Offered(PeerJs));
    }

    #[test]
    fn a_choice_lasts_until_the_site_has_a_server() {
        let accepted = Some(PeerJsAndCloudflare);
        for server in [Missing { has_ice: false }, Unknown] {
            assert_eq!(ServerChoice::of(server, accepted), Accepted(PeerJsAndCloudflare));
        }
        assert_eq!(ServerChoice::of(Present, accepted), Site);
    }

    #[test]
    fn a_choice_does_not_grow_to_a_party_that_the_offer_did_not_name() {
        assert_eq!(ServerChoice::of(Missing { has_ice: false }, Some(PeerJs)), Accepted(PeerJs));
        assert_eq!(PeerJs.stun(), None);
    }

    #[test]
    fn the_manual_has_the_same_servers_and_the_same_command() {
        let operating = include_str!("../../../docs/OPERATING.md");
        assert!(operating.contains(PublicServers::SIGNALLING));
        assert!(operating.contains(STUN));
        assert!(include_str!("../../../README.md").contains(SERVE_COMMAND));
    }
}
