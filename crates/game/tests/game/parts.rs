//! The parts in which a large delta travels.

use game::delta::Delta;
use game::limits;
use game::message::{self, Message};
use game::settings::Settings;
use game::stage::{RoundId, Stage, StageRecord};
use game::team::Team;
use seesaw_proof::key::{PublicKey, Signature, SignedBy};
use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::{PlayerId, Replica};
use seesaw_protocol::limits::{NAME_CHARS, PLAYERS, PROFILE_DATA_BYTES};
use seesaw_protocol::membership::{Member, Removal};
use seesaw_protocol::profile::{Profile, ProfileData, StampedProfile};
use seesaw_protocol::term::Term;
use seesaw_protocol::time::RoomTime;

/// The longest stage, lists of players and profiles that there can be.
#[test]
fn every_part_fits_into_a_message() {
    let players = || (0..PLAYERS as u64).map(PlayerId::from_random);
    let crowd = || (0..limits::MEMBERS as u64).map(PlayerId::from_random);
    let host = Replica { player: PlayerId::from_random(0), incarnation: u16::MAX };
    let round = RoundId { match_no: u16::MAX, round_no: u8::MAX };
    let stage =
        Stage::Round { starts_at: RoomTime::from_micros(u64::MAX), roster: players().collect() };
    let term = Term { number: u32::MAX, host };
    let record = StageRecord::new(round, term, u32::MAX, Settings::default(), stage);
    let name = "\u{1F600}".repeat(NAME_CHARS);
    let profile = seesaw_room::profile(&name, 0).expect("it has no forbidden characters");
    let data = ProfileData::new(&[u8::MAX; PROFILE_DATA_BYTES]).expect("it fits");
    let profile = Profile { data, ..profile };
    let key = PublicKey::from([u8::MAX; 32]);
    let signed_by = Some(SignedBy { key, signature: Signature::from([u8::MAX; 64]) });
    let profile = StampedProfile { stamp: u32::MAX, profile, signed_by };
    let delta = Delta {
        room: RoomDelta {
            members: crowd()
                .map(|player| Member { player, seat: u32::MAX, request: signed_by })
                .collect(),
            removals: crowd()
                .filter_map(|player| Some(Removal { player, term, signed_by: signed_by? }))
                .collect(),
            profiles: players().take(80).map(|player| (player, profile.clone())).collect(),
            ..RoomDelta::default()
        },
        stage: Some(StageRecord {
            teams: players().map(|player| (player, Team::ALL[1])).collect(),
            idle: players().map(|player| (player, u16::MAX)).collect(),
            excluded: crowd().collect(),
            wins: players().map(|player| (player, u8::MAX)).collect(),
            ..record
        }),
        ..Delta::default()
    };

    for delta in delta.into_parts(limits::ENTRIES_PER_MESSAGE) {
        assert!(message::encode(&Message::Push { delta, last: true }).is_ok());
    }
}
