//! Tools for testing single rules of a room or of an application. One real session talks with peers that the test
//! plays, so each rule is seen by itself. Among real sessions another rule often makes up for a broken one.
//!
//! Players are named by numbers, and sign with the [model of signatures](seesaw_proof::ideal).
#![allow(clippy::missing_panics_doc, reason = "a panic fails the test, and its message says why")]

mod owners;
mod script;

use alloc::vec::Vec;
use core::time::Duration;

use seesaw_proof::ideal;
use seesaw_proof::key::{Secret, SignedBy, Statement};
use seesaw_protocol::application::ApplicationId;
use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::{Address, PlayerId, Replica, RoomId};
use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::limits::PROTOCOL_VERSION;
use seesaw_protocol::membership::{Member, Removal};
use seesaw_protocol::peer::{Hello, Nonce};
use seesaw_protocol::profile::{Profile, StampedProfile};
use seesaw_protocol::term::{Claim, Term};

use crate::config::{Config, Opening};
pub use owners::Owners;
pub use script::{Script, Subject};

/// The room of all tests.
pub const ROOM: RoomId = RoomId::from_random(77);
/// One second.
pub const SECOND: Duration = Duration::from_secs(1);
/// The resolution of a session's time.
pub const MICRO: Duration = Duration::from_micros(1);

/// The application of all tests.
pub fn application() -> ApplicationId {
    ApplicationId::named("seesaw")
}

/// The player with this number.
pub fn player(index: u64) -> PlayerId {
    PlayerId::of(ROOM, ideal::key(index))
}

/// The first page of the player with this number.
pub fn replica(index: u64) -> Replica {
    Replica { player: player(index), incarnation: 0 }
}

/// A player's own address at the signalling server.
pub fn address(index: u64) -> Address {
    Address::Player { room: ROOM, player: player(index) }
}

/// The configuration of a player's first page.
pub fn config(index: u64, opening: Opening) -> Config {
    Config {
        invitation: Invitation::public(ROOM),
        key: ideal::key(index),
        incarnation: 0,
        token: "token".into(),
        profile: profile("Ana"),
        opening,
        saved: None,
        saved_age: Duration::ZERO,
        seed: 1,
        secret: Secret([7; 32]),
    }
}

/// A profile with this name.
pub fn profile(name: &str) -> Profile {
    crate::config::profile(name, 0).expect("letters are a name")
}

/// The signature of one of the first thousand players.
pub fn sign(signer: PlayerId, statement: Statement) -> SignedBy {
    let index = (0..1_000).find(|&index| player(index) == signer).expect("a player of the tests");
    let key = ideal::key(index);
    SignedBy { key, signature: ideal::sign(key, statement) }
}

/// A profile that its player has signed.
pub fn stamped(index: u64, stamp: u32, profile: Profile) -> StampedProfile {
    let unsigned = StampedProfile { stamp, profile, signed_by: None };
    let signed_by = Some(sign(player(index), unsigned.statement(player(index))));
    StampedProfile { signed_by, ..unsigned }
}

/// A delta in which a player changes its name.
pub fn renaming(index: u64) -> RoomDelta {
    let profiles = Vec::from([(player(index), stamped(index, 9, profile("Bo")))]);
    RoomDelta { profiles, ..RoomDelta::default() }
}

/// A term of the player with the number `host`.
pub fn term(number: u32, host: u64) -> Term {
    Term { number, host: replica(host) }
}

/// A term that its host has signed.
pub fn claim(term: Term) -> Claim {
    Claim { term, signed_by: Some(sign(term.host.player, term.statement())) }
}

/// The entry of a member, whose seat is its number.
pub fn member(index: u64) -> Member {
    let request = Some(sign(player(index), Member::statement(player(index))));
    Member { player: player(index), seat: index.try_into().expect("a small number"), request }
}

/// A delta in which the first host removes a player.
pub fn removal(index: u64) -> RoomDelta {
    let player = player(index);
    let term = term(1, 0);
    let signed_by = sign(term.host.player, Removal::statement(player, term));
    RoomDelta { removals: Vec::from([Removal { player, term, signed_by }]), ..RoomDelta::default() }
}

/// The hello of a player that knows this term. If it holds the term, it has guests.
pub fn hello(index: u64, term: Option<Term>) -> Hello {
    Hello {
        version: PROTOCOL_VERSION,
        room: ROOM,
        application: application(),
        key: ideal::key(index),
        nonce: Nonce::default(),
        incarnation: 0,
        request: member(index).request,
        profile: stamped(index, 0, profile("Ana")),
        claim: term.map(claim),
        has_guests: true,
    }
}

/// The state of this many players in the first term of player 0.
pub fn founding(players: u64) -> RoomDelta {
    RoomDelta {
        claim: Some(claim(term(1, 0))),
        members: (0..players).map(member).collect(),
        profiles: (0..players).map(|index| (player(index), hello(index, None).profile)).collect(),
        ..RoomDelta::default()
    }
}

/// How many elements of a list match a pattern.
#[macro_export]
macro_rules! count {
    ($list:expr, $pattern:pat) => {
        $list.iter().filter(|element| matches!(element, $pattern)).count()
    };
}
