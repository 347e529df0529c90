//! The secret that leads into a room, and all that is derived from it.

use core::cmp::Ordering;
use core::fmt;
use core::hash::{Hash, Hasher};
use core::str::FromStr;

use seesaw_proof::hash::{Purpose, hash, truncated};
use seesaw_proof::key::Secret;
use seesaw_protocol::id::{ParseIdError, PlayerId, RoomId};
use seesaw_protocol::invitation::{Invitation, InviteCode};
use seesaw_room::Opening;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

use super::new_keys;
use crate::shell::random;

/// The digits of each half of a long key, which is written like a member's id.
const HALF_DIGITS: usize = 13;

/// The first letter of a strong key. No other key has it, so a truncated strong key can't pass for another kind.
pub(super) const STRONG_PREFIX: char = 'u';

/// The secret that leads into a room. Whoever has it can read and change the room's state.
///
/// A new key has 128 random bits, and is written as 28 letters and digits. The keys of 24 and 26 characters in older
/// links are read too. Each application has a room of its own under one key.
///
/// A key is serialised as its text, so a shared state can hold the keys of other rooms. The default key belongs to no
/// room: its text is empty, and a [`Room`](super::Room) treats it as damaged.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RoomKey(Form);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Form {
    #[default]
    Empty,
    /// Only read, from old links. It has 60 secret bits, so the server does not keep its room.
    Short(Invitation),
    /// Only read, from old links. It has no check character, and pages prove only 60 of its bits to each other.
    Long([u64; 2]),
    Strong([u64; 2]),
}

/// What a page needs to keep a room on the server.
pub(super) struct ServerKeys {
    /// The server gives the room's pieces to whoever shows this.
    pub(super) access_token: [u8; 32],
    /// The key of the pieces' encryption.
    pub(super) cipher: Secret,
}

impl RoomKey {
    /// The key of a new room. The first tab of this browser that enters the room creates it.
    ///
    /// The key ends in a check character, so a wrong letter is noticed. And pages prove the whole key to each other.
    #[must_use]
    pub fn strong() -> Self {
        let key = Self(Form::Strong([random::bits(), random::bits()]));
        new_keys::mark_as_generated(&key.to_string());
        key
    }

    /// A new key, and a key of each older form.
    #[cfg(test)]
    pub(super) fn of_each_form() -> [Self; 3] {
        let old = |text: &str| text.parse().unwrap();
        [Self::strong(), old("0123456789abc0defghjkmnpqr"), old("0123456789abcdefghjkmnpq")]
    }

    /// Gives up this browser's right to create the key's room, which may exist elsewhere by now.
    pub(super) fn forbid_creation(self) {
        new_keys::forbid_creation(&self.to_string());
    }

    /// Decides whether this page creates the room or joins it. Only the browser that generated the key gets `Create`,
    /// and only once for each application.
    pub(super) fn create_or_join(self, application: &str) -> Opening {
        if new_keys::claim_creation(&self.to_string(), application) {
            Opening::Create
        } else {
            Opening::Join
        }
    }

    /// The id and the code with which pages find and admit each other.
    pub(super) fn invitation(self, application: &str) -> Invitation {
        match self.0 {
            Form::Empty => Invitation::public(RoomId::from_random(0)),
            Form::Short(invitation) => invitation,
            Form::Long(key) | Form::Strong(key) => {
                let bits =
                    |label| u64::from_be_bytes(truncated(self.derive(label, key, application)));
                let room = RoomId::from_random(bits(b"room id."));
                Invitation { room, code: InviteCode::from_random(bits(b"invite..")) }
            }
        }
    }

    /// The id under which the browser stores things about the room. Two applications of one site must not read each
    /// other's data, even if they are given the same invitation.
    pub(super) fn storage_id(self, application: &str) -> RoomId {
        let invitation = self.invitation(application).to_string();
        let digest = hash(Purpose::Transcript, &[invitation.as_bytes(), application.as_bytes()]);
        RoomId::from_random(u64::from_be_bytes(truncated(digest)))
    }

    /// Derives the keys for keeping the room on the server. A short key has none, because the server could find its
    /// 60 secret bits by brute force.
    pub(super) fn server_keys(self, application: &str) -> Option<ServerKeys> {
        let (Form::Long(key) | Form::Strong(key)) = self.0 else { return None };
        let cipher = Secret(self.derive(b"cipher..", key, application));
        Some(ServerKeys { access_token: self.derive(b"access..", key, application), cipher })
    }

    /// What pages prove to each other besides the invite code, if the key is strong.
    pub(super) fn link_secret(self, application: &str) -> Option<Secret> {
        let Form::Strong(key) = self.0 else { return None };
        Some(Secret(self.derive(b"link....", key, application)))
    }

    /// Derives a secret from the key's bits. Each label, application and form of key gives an independent secret.
    fn derive(self, label: &[u8; 8], key: [u64; 2], application: &str) -> [u8; 32] {
        let form: &[u8] = if matches!(self.0, Form::Strong(_)) { b"strong.." } else { b"" };
        let key = key.map(u64::to_be_bytes);
        hash(Purpose::InviteCode, &[form, label, key.as_flattened(), application.as_bytes()])
    }
}

/// Computes a strong key's check character. Keys use the alphabet of ids, so the result is a `PlayerId` whose last
/// digit is the check character, and whose other digits are zero.
///
/// The key's base-32 digits are the coefficients of a polynomial over GF(32), which is evaluated at a generator. That
/// detects every wrong digit, and every swap of two digits.
fn check_character(key: [u64; 2]) -> PlayerId {
    /// x⁵ + x² + 1.
    const MODULUS: u64 = 0b10_0101;
    const DIGIT_BITS: usize = 5;
    const BASE: u64 = 1 << DIGIT_BITS;

    let mut sum = 0;
    for half in key {
        for position in (0..HALF_DIGITS).rev() {
            let digit = (half >> (DIGIT_BITS * position)) % BASE;
            // Horner's method: add the digit, multiply by x, and reduce.
            sum = (sum ^ digit) << 1;
            if sum >= BASE {
                sum ^= MODULUS;
            }
        }
    }
    PlayerId::from_random(sum)
}

impl fmt::Display for RoomKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            Form::Empty => Ok(()),
            Form::Short(invitation) => invitation.fmt(f),
            Form::Strong(key) => {
                let padded_check = check_character(key).to_string();
                let check = &padded_check[HALF_DIGITS - 1..];
                write!(f, "{STRONG_PREFIX}{}{check}", Self(Form::Long(key)))
            }
            Form::Long([first, second]) => {
                PlayerId::from_random(first).fmt(f)?;
                PlayerId::from_random(second).fmt(f)
            }
        }
    }
}

impl FromStr for RoomKey {
    type Err = ParseIdError;

    fn from_str(text: &str) -> Result<Self, ParseIdError> {
        // Each half of a key is written like a `PlayerId`, so that type parses the digits.
        let bits = |half: &str| half.parse().map(PlayerId::to_bits);
        if let Some(rest) =
            text.trim().strip_prefix([STRONG_PREFIX, STRONG_PREFIX.to_ascii_uppercase()])
        {
            let (first, rest) = rest.split_at_checked(HALF_DIGITS).ok_or(ParseIdError)?;
            let (second, check) = rest.split_at_checked(HALF_DIGITS).ok_or(ParseIdError)?;
            let key = [bits(first)?, bits(second)?];
            let padded_check = "0".repeat(HALF_DIGITS - 1) + check;
            if padded_check.parse() != Ok(check_character(key)) {
                return Err(ParseIdError);
            }
            return Ok(Self(Form::Strong(key)));
        }

        // The other two forms differ in their length.
        match text.trim().split_at_checked(HALF_DIGITS) {
            Some((first, second)) if second.len() == HALF_DIGITS => {
                Ok(Self(Form::Long([bits(first)?, bits(second)?])))
            }
            _ => Ok(Self(Form::Short(text.trim().parse()?))),
        }
    }
}

impl Ord for RoomKey {
    fn cmp(&self, other: &Self) -> Ordering {
        self.to_string().cmp(&other.to_string())
    }
}

impl PartialOrd for RoomKey {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Hash for RoomKey {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.to_string().hash(hasher);
    }
}

impl Serialize for RoomKey {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.to_string().serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for RoomKey {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        match String::deserialize(deserializer)?.as_str() {
            "" => Ok(Self::default()),
            text => text.parse().map_err(|_| de::Error::custom("not the key of a room")),
        }
    }
}

#[cfg(test)]
mod tests {
    use seesaw_room::crdt::document::Document;
    use seesaw_room::crdt::{Error, Map, Register, Set, Shared};

    use super::*;

    #[test]
    fn only_the_page_that_made_a_key_creates_its_room() {
        let key = RoomKey::strong().to_string().parse::<RoomKey>().unwrap();
        let openings = ["list", "chat", "list"].map(|it| key.create_or_join(it));
        assert_eq!(openings, [Opening::Create, Opening::Create, Opening::Join]);
        assert_eq!(RoomKey(Form::Long([1, 2])).create_or_join("list"), Opening::Join);
    }

    #[test]
    fn each_application_has_its_own_room_under_one_key() {
        let key = RoomKey::strong();
        assert_ne!(key.invitation("list").room, key.invitation("chat").room);
        let list = key.server_keys("list").unwrap();
        let chat = key.server_keys("chat").unwrap();
        assert_ne!(list.access_token, chat.access_token);
        assert_ne!(list.cipher, chat.cipher);
        assert_ne!(list.access_token, list.cipher.0);
    }

    #[test]
    fn a_state_holds_keys_and_the_ids_of_people_and_exports_them() {
        #[derive(Shared, Debug, PartialEq, Serialize, Deserialize)]
        struct Bookmarks {
            rooms: Set<RoomKey>,
            last: Register<RoomKey>,
            own: Map<PlayerId, Register<RoomKey>>,
        }
        let key = RoomKey::strong();
        let mut document = Document::<Bookmarks>::default();
        let fill = |it: &mut Bookmarks| {
            it.rooms = Set::from_iter(RoomKey::of_each_form().into_iter().chain([key]));
            it.own.entry(PlayerId::from_random(1)).set(key);
            Ok::<_, Error>(())
        };
        document.edit(1, 1_000, fill).unwrap();
        let json = serde_json::to_string(document.state()).unwrap();
        assert_eq!(json.matches(&format!("\"{key}\"")).count(), 2);
        assert_eq!(&serde_json::from_str::<Bookmarks>(&json).unwrap(), document.state());
        assert!(serde_json::from_str::<RoomKey>("\"tea\"").is_err());
    }

    #[test]
    fn a_strong_key_with_one_typo_is_no_key() {
        let key = RoomKey::strong();
        let text = key.to_string();
        assert_eq!(text.to_uppercase().replace('0', "O").replace('1', "l").parse(), Ok(key));
        for at in 0..text.len() {
            let before = &text[..at];
            let letter = &text[at..=at];
            let after = &text[at + 1..];
            let mut typos = vec![before.to_owned(), format!("{before}{after}")];
            for other in "0123456789abcdefghjkmnpqrstuvwxyzé".chars() {
                typos.extend([
                    format!("{before}{other}{after}"),
                    format!("{before}{letter}{other}{after}"),
                ]);
            }
            typos.extend(
                after.split_at_checked(1).map(|(next, rest)| [before, next, letter, rest].concat()),
            );
            for typo in typos.iter().filter(|it| **it != text) {
                assert!(typo.parse::<RoomKey>().is_err(), "{typo} for {text}");
            }
        }
    }

    #[test]
    fn a_strong_key_keeps_its_text_and_its_secrets_which_its_bits_alone_do_not_give() {
        let strong = RoomKey(Form::Strong([1, 2]));
        let long = RoomKey(Form::Long([1, 2]));
        let secret = strong.link_secret("list").unwrap();
        let keys = strong.server_keys("list").unwrap();
        let starts = [secret.0, keys.access_token, keys.cipher.0].map(|it| [it[0], it[1]]);
        assert_eq!(
            format!("{strong} {} {starts:?}", strong.invitation("list")),
            "u00000000000010000000000002s 0gfhz387s53hny0c70zzbjx0 [[238, 97], [32, 243], [98, 193]]"
        );
        assert_ne!(strong.invitation("list"), long.invitation("list"));
        assert!(long.link_secret("list").is_none());
    }

    /// People keep their links, and browsers and servers keep the rooms.
    #[test]
    fn released_keys_lead_to_the_same_room_and_data() {
        let long: RoomKey = "0123456789abc0defghjkmnpqr".parse().unwrap();
        let ServerKeys { access_token, cipher } = long.server_keys("list").unwrap();
        assert_eq!(long.invitation("list").to_string(), "aq7ksmxadt0snme5w8y8gyac");
        assert_eq!(access_token[..4], [154, 54, 30, 152]);
        assert_eq!(cipher.0[..4], [128, 70, 198, 166]);
        let short: RoomKey = "0123456789abcdefghjkmnpq".parse().unwrap();
        assert_eq!(short.invitation("list").to_string(), short.to_string());
        assert_eq!(short.storage_id("list").to_string(), "bnd1d0wphkkj");
    }
}
