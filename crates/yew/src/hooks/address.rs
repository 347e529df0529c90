//! The invitation in the fragment of the page's address. A browser never sends the fragment to a server.

use gloo::events::EventListener;
use protocol::id::RoomId;
use protocol::invitation::{Invitation, InviteCode};
use room::Opening;
use wasm_bindgen::JsValue;

use crate::shell::{random, web};

/// The room that a page is to enter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Destination {
    pub(super) invitation: Invitation,
    pub(super) opening: Opening,
    /// Whether the address has a fragment that is no invitation. The page then fails, and makes no room of its own.
    pub(super) is_damaged: bool,
}

impl Destination {
    pub(super) const fn joining(invitation: Invitation) -> Self {
        Self { invitation, opening: Opening::Join, is_damaged: false }
    }

    /// The room of the page's address. If there is none, makes one and writes its invitation into the address.
    pub(super) fn of_address() -> Self {
        let fragment = fragment();
        if let Some(invitation) = parse(&fragment) {
            return Self::joining(invitation);
        }
        let new = Self::joining(new_invitation());
        if !fragment.is_empty() {
            return Self { is_damaged: true, ..new };
        }
        show(new.invitation);
        Self { opening: Opening::Create, ..new }
    }

    /// Calls `go` when the address gets another invitation, until the listener is dropped. After any other fragment,
    /// such as that of a link to a heading, this puts the invitation back.
    pub(super) fn watch_address(self, go: impl Fn(Self) + 'static) -> EventListener {
        EventListener::new(&web::window(), "hashchange", move |_| match parse(&fragment()) {
            Some(invitation) if invitation != self.invitation => go(Self::joining(invitation)),
            None if !self.is_damaged => show(self.invitation),
            _ => {}
        })
    }
}

/// The invitation to a new room, for a page that [keeps invitations by itself](super::RoomProviderProps::invitation).
#[must_use]
pub fn new_invitation() -> Invitation {
    Invitation {
        game: RoomId::from_random(random::bits()),
        code: InviteCode::from_random(random::bits()),
    }
}

fn fragment() -> String {
    web::window().location().hash().unwrap_or_default()
}

/// Programs that detect links often include the punctuation after one, or append parameters.
fn parse(fragment: &str) -> Option<Invitation> {
    let mut words = fragment.split(|letter: char| !letter.is_ascii_alphanumeric());
    words.find(|word| !word.is_empty())?.to_ascii_lowercase().parse().ok()
}

fn show(invitation: Invitation) {
    let (window, location) = (web::window(), web::window().location());
    let (path, query) = (location.pathname(), location.search());
    // A bare fragment would be relative to the page's `base` element.
    let url = format!("{}{}#{invitation}", path.unwrap_or_default(), query.unwrap_or_default());
    if let Ok(history) = window.history() {
        // Some browsers refuse hundreds of changes in a minute. The room works all the same.
        let _ = history.replace_state_with_url(
            &history.state().unwrap_or(JsValue::NULL),
            "",
            Some(&url),
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_invitation_is_read_in_capitals_and_before_other_text() {
        let invitation = new_invitation();
        let text = invitation.to_string();
        for fragment in
            [format!("#{text}"), format!("#/{text})."), format!("#{}?a=b", text.to_uppercase())]
        {
            assert_eq!(parse(&fragment), Some(invitation), "{fragment}");
        }
        for fragment in ["", "#", "#top", &text[1..], &format!("#{text}0")] {
            assert_eq!(parse(fragment), None, "{fragment}");
        }
    }
}
