//! Reads the saved sessions of formats 14 and 15. They have two fields of the application among those of the room, and
//! two more in each profile. Format 14 ends before `followed`.

use alloc::vec::Vec;

use seesaw_proof::key::SignedBy;
use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::{PlayerId, RoomId};
use seesaw_protocol::membership::{Member, Removal};
use seesaw_protocol::name::Name;
use seesaw_protocol::peer::plain_bytes;
use seesaw_protocol::profile::{Colour, Participation, Profile, ProfileData, StampedProfile};
use seesaw_protocol::term::Claim;
use seesaw_protocol::time::RoomTime;
use serde::Deserialize;
use serde::de::DeserializeOwned;

use super::{FORMAT, Saved};

#[derive(Deserialize)]
struct Stored<A, B> {
    format: u32,
    room: RoomId,
    player: PlayerId,
    now: RoomTime,
    claim: Option<Claim>,
    first_entries: A,
    members: Vec<Member>,
    removals: Vec<Removal>,
    profiles: Vec<(PlayerId, StoredProfile)>,
    last_entries: B,
    presence: Vec<PlayerId>,
}

#[derive(Deserialize)]
struct StoredProfile {
    stamp: u32,
    name: Name,
    colour: Colour,
    participation: Participation,
    /// The signature covers the encoding of these fields, so that becomes the profile's data.
    data: (Option<u8>, Option<(u16, u8)>),
    signed_by: Option<SignedBy>,
}

impl StoredProfile {
    fn upgrade(self) -> Option<StampedProfile> {
        let Self { stamp, name, colour, participation, data, signed_by } = self;
        let data = ProfileData::new(&plain_bytes(&data))?;
        Some(StampedProfile {
            stamp,
            profile: Profile { name, colour, participation, data },
            signed_by,
        })
    }
}

impl Saved {
    /// Converts a session of format 14 or 15 that has entries of the application to the present format. `encode` gets
    /// the room's state and the two fields with those entries, and makes the [`data`](Self::data). Returns `None` for any
    /// other bytes.
    pub fn upgrade<A: DeserializeOwned, B: DeserializeOwned>(
        bytes: &[u8],
        encode: impl FnOnce(&RoomDelta, A, B) -> Option<Vec<u8>>,
    ) -> Option<Vec<u8>> {
        let (saved, first_entries, last_entries) = decode(bytes)?;
        let data = encode(&saved.state, first_entries, last_entries)?;
        Some(Self { format: FORMAT, data, ..saved }.encode())
    }
}

/// Decodes a session whose application has left its two fields empty, which makes each a zero byte.
pub(super) fn decode_without_entries(bytes: &[u8]) -> Option<Saved> {
    let (saved, 0_u8, 0_u8) = decode(bytes)? else { return None };
    Some(saved)
}

fn decode<A: DeserializeOwned, B: DeserializeOwned>(bytes: &[u8]) -> Option<(Saved, A, B)> {
    let format: u32 = postcard::from_bytes(bytes).ok()?;
    if format != 14 && format != 15 {
        return None;
    }
    let (stored, rest): (Stored<A, B>, _) = postcard::take_from_bytes(bytes).ok()?;
    let (followed, data) =
        if format == 14 { (Vec::new(), &[][..]) } else { postcard::take_from_bytes(rest).ok()? };

    let Stored { format, room, player, now, claim, members, removals, presence, .. } = stored;
    let mut profiles = Vec::new();
    for (player, profile) in stored.profiles {
        profiles.push((player, profile.upgrade()?));
    }
    let state = RoomDelta { claim, members, removals, profiles };
    let saved = Saved {
        format,
        room,
        player,
        now,
        state,
        presence,
        followed,
        rejoined: Vec::new(),
        data: data.to_vec(),
    };
    Some((saved, stored.first_entries, stored.last_entries))
}
