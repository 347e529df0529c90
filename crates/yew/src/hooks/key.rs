//! The secret that leads into a room, and all that is derived from it.

use core::cell::RefCell;
use core::fmt;
use core::str::FromStr;

use proof::hash::{Purpose, hash, truncated};
use proof::key::Secret;
use protocol::id::{ParseIdError, PlayerId, RoomId};
use protocol::invitation::{Invitation, InviteCode};
use room::Opening;

use crate::shell::random;

/// The digits of each half of a long key, which is written like a member's id.
const HALF_DIGITS: usize = 13;

thread_local! {
    /// The keys that this page has made. Nobody hosts their rooms yet, so the page need not look for a host.
    static MADE_HERE: RefCell<Vec<RoomKey>> = const { RefCell::new(Vec::new()) };
}

/// The secret that leads into a room. Whoever has it can read and change the room's state.
///
/// A key has 128 random bits, and is written as 26 letters and digits. Each application has a room of its own under one
/// key. An [`Invitation`] is a shorter key, whose room the server does not keep.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RoomKey(Form);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Form {
    Short(Invitation),
    Long([u64; 2]),
}

/// What a page needs to keep a room on the server.
pub(super) struct ServerKeys {
    /// The server gives the room's pieces to whoever shows this.
    pub(super) access: [u8; 32],
    /// The key of the pieces' encryption.
    pub(super) cipher: Secret,
}

impl RoomKey {
    /// The key of a new room.
    #[must_use]
    pub fn random() -> Self {
        Self(Form::Long([random::bits(), random::bits()])).made_here()
    }

    fn made_here(self) -> Self {
        MADE_HERE.with_borrow_mut(|keys| keys.push(self));
        self
    }

    /// The room may exist elsewhere by now, so this page must look for it like any other.
    pub(super) fn disown(self) {
        MADE_HERE.with_borrow_mut(|keys| keys.retain(|it| *it != self));
    }

    /// How a new member of this page comes to the room.
    pub(super) fn opening(self) -> Opening {
        if MADE_HERE.with_borrow(|it| it.contains(&self)) { Opening::Create } else { Opening::Join }
    }

    /// The id and the code with which pages find and admit each other.
    pub(super) fn invitation(self, application: &str) -> Invitation {
        match self.0 {
            Form::Short(invitation) => invitation,
            Form::Long(key) => {
                let bits = |what| u64::from_be_bytes(truncated(derive(what, key, application)));
                let game = RoomId::from_random(bits(b"room id."));
                Invitation { game, code: InviteCode::from_random(bits(b"invite..")) }
            }
        }
    }

    /// The id under which the browser stores things about the room. Two applications of one site must not read each
    /// other's data, even if they are given the same invitation.
    pub(super) fn stored_as(self, application: &str) -> RoomId {
        let invitation = self.invitation(application).to_string();
        let digest = hash(Purpose::Transcript, &[invitation.as_bytes(), application.as_bytes()]);
        RoomId::from_random(u64::from_be_bytes(truncated(digest)))
    }

    /// `None` for a short key, whose 60 secret bits the server could find by trying.
    pub(super) fn server_keys(self, application: &str) -> Option<ServerKeys> {
        let Form::Long(key) = self.0 else { return None };
        let cipher = Secret(derive(b"cipher..", key, application));
        Some(ServerKeys { access: derive(b"access..", key, application), cipher })
    }
}

fn derive(what: &[u8; 8], key: [u64; 2], application: &str) -> [u8; 32] {
    let key = key.map(u64::to_be_bytes);
    hash(Purpose::InviteCode, &[what, key.as_flattened(), application.as_bytes()])
}

impl From<Invitation> for RoomKey {
    fn from(invitation: Invitation) -> Self {
        Self(Form::Short(invitation))
    }
}

impl fmt::Display for RoomKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            Form::Short(invitation) => invitation.fmt(f),
            Form::Long(key) => key.into_iter().try_for_each(|it| PlayerId::from_random(it).fmt(f)),
        }
    }
}

impl FromStr for RoomKey {
    type Err = ParseIdError;

    fn from_str(text: &str) -> Result<Self, ParseIdError> {
        let bits = |half: &str| half.parse().map(PlayerId::to_bits);
        match text.trim().split_at_checked(HALF_DIGITS) {
            Some((first, second)) if second.len() == HALF_DIGITS => {
                Ok(Self(Form::Long([bits(first)?, bits(second)?])))
            }
            _ => text.trim().parse::<Invitation>().map(Self::from),
        }
    }
}

/// The invitation to a new room, for the [property of a `RoomProvider`](super::RoomProviderProps::invitation).
#[must_use]
pub fn new_invitation() -> Invitation {
    let game = RoomId::from_random(random::bits());
    let invitation = Invitation { game, code: InviteCode::from_random(random::bits()) };
    RoomKey::from(invitation).made_here();
    invitation
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_page_that_made_a_key_creates_its_room() {
        for key in [RoomKey::random(), new_invitation().into()] {
            assert_eq!(key.to_string().parse::<RoomKey>().unwrap().opening(), Opening::Create);
        }
        assert_eq!(RoomKey(Form::Long([1, 2])).opening(), Opening::Join);
    }

    #[test]
    fn each_application_has_its_own_room_under_a_long_key() {
        let key = RoomKey::random();
        assert_ne!(key.invitation("list").game, key.invitation("chat").game);
        let [list, chat] = ["list", "chat"].map(|it| key.server_keys(it).unwrap());
        assert!(list.access != chat.access && list.cipher != chat.cipher);
        assert_ne!(list.access, list.cipher.0);
    }

    /// People keep their links, and browsers and servers keep the rooms.
    #[test]
    fn released_keys_lead_to_the_same_room_and_data() {
        let long: RoomKey = "0123456789abc0defghjkmnpqr".parse().unwrap();
        let ServerKeys { access, cipher } = long.server_keys("list").unwrap();
        assert_eq!(long.invitation("list").to_string(), "aq7ksmxadt0snme5w8y8gyac");
        assert_eq!(
            (&access[..4], &cipher.0[..4]),
            (&[154, 54, 30, 152][..], &[128, 70, 198, 166][..])
        );
        let short: RoomKey = "0123456789abcdefghjkmnpq".parse().unwrap();
        assert_eq!(short.invitation("list").to_string(), short.to_string());
        assert_eq!(short.stored_as("list").to_string(), "bnd1d0wphkkj");
    }
}
