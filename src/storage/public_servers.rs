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
    let stored = Memory::Tab.load(KEY)?;
    let known = [PublicServers::PeerJs, PublicServers::PeerJsAndCloudflare];
    known.into_iter().find(|&servers| names(servers) == stored)
}

pub(crate) fn forget() {
    Memory::Tab.forget(KEY);
}
