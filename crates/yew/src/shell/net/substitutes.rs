//! Servers that stand in for those that the page's site lacks. This module only holds the choice, which the app makes.

use core::cell::Cell;

/// The servers that new sockets and links use.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Substitutes {
    /// The URL of a `PeerServer`'s WebSocket, with its key. It replaces the server that the page names.
    pub signalling: &'static str,
    /// The URL of a STUN server. It is used only if the site has no ICE configuration of its own.
    pub stun: Option<&'static str>,
}

thread_local! {
    static SUBSTITUTES: Cell<Option<Substitutes>> = const { Cell::new(None) };
}

/// Chooses other servers until the page is unloaded, or with `None` the site's own again. Sockets and links that are
/// open stay as they are.
pub fn set_substitutes(substitutes: Option<Substitutes>) {
    SUBSTITUTES.set(substitutes);
}

/// The servers that were chosen in place of the site's own, if any.
#[must_use]
pub fn substitutes() -> Option<Substitutes> {
    SUBSTITUTES.get()
}
