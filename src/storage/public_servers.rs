//! The public servers that the player has accepted in this tab. Another tab asks again.

use crate::browser::storage::Memory;
use crate::view_model::PublicServers;

/// The value names the third parties, so that a version of the game with other ones would ask again.
const KEY: &str = "seesaw.public-servers";

const fn names(servers: PublicServers) -> &'static str {
    match servers {
        PublicServers::PeerJs => "peerjs",
        PublicServers::PeerJsAndCloudflare => "peerjs cloudflare",
    }
}

pub(crate) fn keep(servers: PublicServers) {
    Memory::Tab.save(KEY, names(servers));
}

pub(crate) fn kept() -> Option<PublicServers> {
    decode(&Memory::Tab.load(KEY)?)
}

fn decode(stored: &str) -> Option<PublicServers> {
    let known = [PublicServers::PeerJs, PublicServers::PeerJsAndCloudflare];
    known.into_iter().find(|&servers| names(servers) == stored)
}

pub(crate) fn forget() {
    Memory::Tab.forget(KEY);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_released_choice_is_found_and_one_of_other_servers_is_none() {
        assert_eq!(KEY, "seesaw.public-servers");
        assert_eq!(decode("peerjs"), Some(PublicServers::PeerJs));
        assert_eq!(decode("peerjs cloudflare"), Some(PublicServers::PeerJsAndCloudflare));
        assert_eq!(decode("peerjs elsewhere"), None);
    }
}
