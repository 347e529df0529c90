//! The invitation to a room, and the proof that a peer knows it or an earlier one.

use core::fmt;
use core::str::FromStr;

use seesaw_proof::hash::{Purpose, hash, truncated};
use seesaw_proof::key::{Secret, Statement};
use serde::{Deserialize, Serialize};
use serde_bytes::ByteArray;

use crate::id::{ParseIdError, RoomId};

/// The secret part of a room's invitation: 60 random bits, which the signalling server never learns.
///
/// A host admits new players only if they know the code, and new players follow a host only if it
/// does. The host can replace the code, and the old invitation then admits nobody new.
///
/// It is written in the same way as a room's id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct InviteCode(RoomId);

impl InviteCode {
    /// The code made of the lowest 60 of 64 random bits.
    #[must_use]
    pub const fn from_random(bits: u64) -> Self {
        Self(RoomId::from_random(bits))
    }

    /// The message authentication code of a statement, keyed with this invite code: the hash of the fixed-length
    /// statement followed by the code.
    fn authenticate(self, statement: Statement) -> ByteArray<16> {
        let code: [u8; 8] = self.0.into();
        ByteArray::new(truncated(hash(Purpose::Invitation, &[statement.as_bytes(), &code])))
    }
}

/// A room's current invite code and the three before it, newest first. In a room with fewer former codes, the first
/// code fills the remaining places.
///
/// A player who was away may know only an older code, and recognises the host by that code.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct InviteCodes([InviteCode; 4]);

impl InviteCodes {
    /// The codes of a room whose first code, `code`, has never been replaced.
    #[must_use]
    pub const fn new(code: InviteCode) -> Self {
        Self([code; 4])
    }

    /// The code that new players must know.
    #[must_use]
    pub fn present(self) -> InviteCode {
        self.0[0]
    }

    /// Replaces the present code. Only the owner of the secret can foresee the new one.
    pub fn replace(&mut self, secret: &Secret) {
        let code: [u8; 8] = self.present().0.into();
        let random = truncated(hash(Purpose::InviteCode, &[&secret.0, &code]));
        self.learn(InviteCode::from_random(u64::from_be_bytes(random)));
    }

    /// Records the code of an invitation. An unknown code is assumed to be newer, and becomes the present code.
    pub fn learn(&mut self, code: InviteCode) {
        if !self.0.contains(&code) {
            self.0.rotate_right(1);
            self.0[0] = code;
        }
    }

    /// Proves to the other side of a handshake that this side knows the codes. `statement` is the handshake statement
    /// that this side signs, so the proof is worthless in any other handshake.
    #[must_use]
    pub fn prove(self, statement: Statement) -> InviteProof {
        InviteProof(self.0.map(|code| code.authenticate(statement)))
    }
}

/// The proof that a peer knows a room's invite codes ([`InviteCodes::prove`]). 68 bytes on the wire.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct InviteProof([ByteArray<16>; 4]);

impl InviteProof {
    /// Whether the peer that signs this statement knows the code.
    #[must_use]
    pub fn shows(self, code: InviteCode, statement: Statement) -> bool {
        self.0.contains(&code.authenticate(statement))
    }

    /// Whether the code is the latest that the peer knows.
    #[must_use]
    pub fn shows_latest(self, code: InviteCode, statement: Statement) -> bool {
        self.0[0] == code.authenticate(statement)
    }
}

/// The part of a URL that leads into a room: the room's id and its invite code, as 24 base-32 digits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Invitation {
    /// The room. The signalling server learns it.
    pub room: RoomId,
    /// The room's secret.
    pub code: InviteCode,
}

impl Invitation {
    /// The invitation to a room without a secret. Its code is 0.
    #[must_use]
    pub const fn public(room: RoomId) -> Self {
        Self { room, code: InviteCode::from_random(0) }
    }
}

impl fmt::Display for Invitation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.room, self.code.0)
    }
}

impl FromStr for Invitation {
    type Err = ParseIdError;

    fn from_str(text: &str) -> Result<Self, ParseIdError> {
        let (room, code) = text.split_at_checked(text.len() / 2).ok_or(ParseIdError)?;
        Ok(Self { room: room.parse()?, code: InviteCode(code.parse()?) })
    }
}

#[cfg(test)]
mod tests {
    use alloc::string::ToString;
    use alloc::vec::Vec;

    use super::*;

    #[test]
    fn an_invitation_round_trips_through_text() {
        let room = RoomId::from_random(0xfedc_ba98_7654_3210);
        let invitation = Invitation { room, code: InviteCode::from_random(7) };
        let text = invitation.to_string();
        assert_eq!(text.len(), 24);
        assert_eq!(text.parse(), Ok(invitation));
        for text in ["", "0", "é", &text[..23], &text[..12], &(text.clone() + "0")] {
            assert_eq!(text.parse::<Invitation>(), Err(ParseIdError), "{text}");
        }
    }

    #[test]
    fn a_link_with_an_unknown_code_is_the_latest_one() {
        let [first, second] = [1, 2].map(InviteCode::from_random);
        let mut codes = InviteCodes::new(first);
        codes.learn(second);
        assert_eq!(codes.present(), second);
        codes.learn(first);
        assert_eq!(codes.present(), second, "an old invitation");
    }

    #[test]
    fn a_proof_shows_the_present_code_and_three_former_ones_on_one_link() {
        let [statement, second] = [1, 2].map(|byte| Statement::new(Purpose::Handshake, &[&[byte]]));
        let mut codes = InviteCodes::new(InviteCode::from_random(1));
        let mut known = Vec::from([codes.present()]);
        for byte in 0..4 {
            codes.replace(&Secret([byte; 32]));
            known.push(codes.present());
        }
        let proof = codes.prove(statement);
        let shown = known.iter().map(|&code| proof.shows(code, statement)).collect::<Vec<_>>();
        assert_eq!(shown, [false, true, true, true, true]);
        assert!(!proof.shows(codes.present(), second));
        let latest = known.iter().map(|&code| proof.shows_latest(code, statement));
        assert_eq!(latest.collect::<Vec<_>>(), [false, false, false, false, true]);
    }
}
