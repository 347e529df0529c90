//! The address of a game: the link that players share, and the signalling server behind it.

use seesaw_protocol::id::Address;
use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::limits::SIGNAL_LEASE;
use seesaw_protocol::relay;
use seesaw_protocol::signalling::{CLIENT_VERSION, KEY};
use seesaw_room::transport::WebRtc;
use url::Url;

/// The path of the signalling WebSocket, relative to the page that our own server serves.
const SIGNALLING: &str = "peerjs";

/// A link that leads to no game.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum AddressError {
    /// The text is no URL of a page.
    #[error("{0:?} is not the address of a page: it begins with http:// or https://")]
    NoPage(String),
    /// The URL does not name a game.
    #[error("{0:?} names no game: the link to a game ends with # and its 24 characters")]
    NoGame(String),
}

/// A game at a server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GameAddress {
    /// The game, and the secret that its players share.
    pub invitation: Invitation,
    page: Url,
    signalling: Url,
    is_relay_only: bool,
}

impl GameAddress {
    /// The game that a link names.
    ///
    /// # Errors
    ///
    /// [`AddressError`] if the link is not one of the app's.
    pub fn of_link(link: &str) -> Result<Self, AddressError> {
        let page = page(link)?;
        let invitation = page.fragment().and_then(|text| text.split('?').next()?.parse().ok());
        let invitation = invitation.ok_or_else(|| AddressError::NoGame(link.to_owned()))?;
        Ok(Self::at(page, invitation))
    }

    /// A new game at the page with this URL.
    ///
    /// # Errors
    ///
    /// [`AddressError::NoPage`] if the text is no such URL.
    pub fn of_new_game(server: &str, invitation: Invitation) -> Result<Self, AddressError> {
        Ok(Self::at(page(server)?, invitation))
    }

    fn at(mut page: Url, invitation: Invitation) -> Self {
        // As in the app, the query may stand behind the game's id.
        let query = page.query().or_else(|| Some(page.fragment()?.split_once('?')?.1));
        let mut names = query.unwrap_or_default().split('&').filter_map(|it| it.split('=').next());
        let is_relay_only = names.any(|name| name == "relay");
        page.set_query(None);
        page.set_fragment(Some(&invitation.to_string()));
        let mut signalling = page.join(SIGNALLING).expect("the path is relative to a page");
        let scheme = if page.scheme() == "https" { "wss" } else { "ws" };
        signalling.set_scheme(scheme).expect("a page's scheme can become a WebSocket's");
        signalling.query_pairs_mut().append_pair("key", KEY);
        Self { invitation, page, signalling, is_relay_only }
    }

    /// The same game with a different signalling server. `signalling` is the URL of its WebSocket, including the key.
    #[must_use]
    pub fn with_signalling(self, signalling: Url) -> Self {
        Self { signalling, ..self }
    }

    /// The same game, but bots connect only through the server's relay. A link with `?relay` has the same effect.
    #[must_use]
    pub fn relay_only(self) -> Self {
        Self { is_relay_only: true, ..self }
    }

    pub(crate) const fn webrtc(&self) -> WebRtc {
        if self.is_relay_only { WebRtc::Missing } else { WebRtc::Available }
    }

    /// The link that invites others.
    #[must_use]
    pub fn link(&self) -> &str {
        self.page.as_str()
    }

    /// The host and the port of the signalling server.
    pub(crate) fn server(&self) -> Option<(&str, u16)> {
        Some((self.signalling.host_str()?, self.signalling.port_or_known_default()?))
    }

    /// The URL of a signalling socket that is registered at `address`.
    pub(crate) fn socket(&self, address: Address, token: &str) -> Url {
        let mut url = self.signalling.clone();
        url.query_pairs_mut()
            .append_pair("id", &address.to_peer_id())
            .append_pair("token", token)
            .append_pair("version", CLIENT_VERSION)
            .append_pair("lease", &SIGNAL_LEASE.as_secs().to_string())
            .append_pair(relay::PARAMETER, "1");
        url
    }
}

fn page(text: &str) -> Result<Url, AddressError> {
    let url = Url::parse(text).ok().filter(|url| matches!(url.scheme(), "http" | "https"));
    url.ok_or_else(|| AddressError::NoPage(text.to_owned()))
}

#[cfg(test)]
mod tests {
    use seesaw_protocol::id::RoomId;

    use super::*;

    #[test]
    fn a_link_leads_to_the_signalling_server_beside_the_page() {
        for (link, server) in [
            (
                "http://localhost:8080/#000000000001000000000000",
                "ws://localhost:8080/peerjs?key=peerjs",
            ),
            (
                "https://play.example/party/?tv#000000000001000000000000",
                "wss://play.example/party/peerjs?key=peerjs",
            ),
        ] {
            let address = GameAddress::of_link(link).unwrap();
            let game = RoomId::from_random(1);
            assert_eq!(address.invitation, Invitation::public(game));
            let socket = address.socket(Address::Host { room: game, index: 0 }, "a b");
            let expected =
                format!("{server}&id=000000000001-0&token=a+b&version=1.5.4&lease=15&relay=1");
            assert_eq!(socket.as_str(), expected);
        }
    }

    #[test]
    fn the_link_of_a_new_game_leads_to_it() {
        let invitation = Invitation::public(RoomId::from_random(7));
        let new = GameAddress::of_new_game("http://localhost:8080", invitation).unwrap();
        assert_eq!(GameAddress::of_link(new.link()), Ok(new));
    }

    #[test]
    fn a_link_may_ask_for_the_relay_before_or_behind_the_game() {
        let game = "#000000000001000000000000";
        let plain = GameAddress::of_link(&format!("http://a.example/?x{game}")).unwrap();
        assert_eq!(plain.webrtc(), WebRtc::Available);
        for end in [format!("?x&relay=1{game}"), format!("{game}?relay")] {
            let address = GameAddress::of_link(&format!("http://a.example/{end}"));
            assert_eq!(address, Ok(plain.clone().relay_only()), "{end}");
        }
    }

    #[test]
    fn other_strings_are_refused_with_a_reason() {
        for (link, is_page) in [
            ("", false),
            ("localhost:8080/#000000000001000000000000", false),
            ("http://localhost/", true),
            ("http://localhost/#000000000001", true),
        ] {
            let expected = if is_page { AddressError::NoGame } else { AddressError::NoPage };
            assert_eq!(GameAddress::of_link(link), Err(expected(link.to_owned())));
        }
    }
}
