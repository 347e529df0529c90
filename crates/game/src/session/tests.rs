//! Tests of single rules of the session. One real session talks with peers that the test plays, so each rule is
//! seen by itself. Among real sessions, as in `session-tests` and the simulation, another rule often makes up for a
//! broken one.

mod connections;
mod deafness;
mod features;
mod handshakes;
mod hosts;
mod owners;
mod party;
mod relay;
mod results;
mod rounds;
mod script;
mod standby;
mod state;
mod synchronisation;
mod teams;
mod terms;

use alloc::vec::Vec;
use core::time::Duration;

use proof::ideal;
use proof::key::{Secret, SignedBy, Statement};
use protocol::delta::{Delta, Profile, StampedProfile};
use protocol::id::{Address, GameId, PlayerId, Replica};
use protocol::invitation::Invitation;
use protocol::limits::PROTOCOL_VERSION;
use protocol::membership::{Member, Removal};
use protocol::peer::{Hello, Nonce};
use protocol::settings::Settings;
use protocol::stage::{Claim, RoundId, Stage, StageRecord, Term};

use crate::{Config, Opening, Writer};
pub(super) use owners::Owners;
use script::Script;

pub(super) const GAME: GameId = GameId::from_random(77);
pub(super) const ROUND: RoundId = RoundId { match_no: 1, round_no: 1 };
pub(super) const SECOND: Duration = Duration::from_secs(1);
pub(super) const MICRO: Duration = Duration::from_micros(1);

pub(super) fn player(index: u64) -> PlayerId {
    PlayerId::of(GAME, ideal::key(index))
}

pub(super) fn replica(index: u64) -> Replica {
    Replica { player: player(index), incarnation: 0 }
}

pub(super) fn address(index: u64) -> Address {
    Address::Player { game: GAME, player: player(index) }
}

pub(super) fn config(index: u64, opening: Opening) -> Config {
    Config {
        invitation: Invitation::public(GAME),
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

pub(super) fn profile(name: &str) -> Profile {
    crate::profile(name, 0).expect("letters are a name")
}

pub(super) fn sign(signer: PlayerId, statement: Statement) -> SignedBy {
    let index = (0..1_000).find(|&index| player(index) == signer).expect("a player of the tests");
    let key = ideal::key(index);
    SignedBy { key, signature: ideal::sign(key, statement) }
}

pub(super) fn stamped(index: u64, stamp: u32, profile: Profile) -> StampedProfile {
    let unsigned = StampedProfile { stamp, profile, signed_by: None };
    let signed_by = Some(sign(player(index), unsigned.statement(player(index))));
    StampedProfile { signed_by, ..unsigned }
}

/// A delta in which a player changes its name.
pub(super) fn renaming(index: u64) -> Delta {
    let profiles = Vec::from([(player(index), stamped(index, 9, profile("Bo")))]);
    Delta { profiles, ..Delta::default() }
}

pub(super) fn term(number: u32, host: u64) -> Term {
    Term { number, host: replica(host) }
}

pub(super) fn claim(term: Term) -> Claim {
    Claim { term, signed_by: Some(sign(term.host.player, term.statement())) }
}

pub(super) fn member(index: u64) -> Member {
    let request = Some(sign(player(index), Member::statement(player(index))));
    Member { player: player(index), seat: index.try_into().expect("a small number"), request }
}

/// A delta in which the first host removes a player.
pub(super) fn removal(index: u64) -> Delta {
    let (player, term) = (player(index), term(1, 0));
    let signed_by = sign(term.host.player, Removal::statement(player, term));
    Delta { removals: Vec::from([Removal { player, term, signed_by }]), ..Delta::default() }
}

/// A stage that the first host has called.
pub(super) fn record(round_no: u8, stage: Stage) -> StageRecord {
    StageRecord::new(RoundId { round_no, ..ROUND }, term(1, 0), 1, Settings::default(), stage)
}

pub(super) fn calling(record: StageRecord) -> Delta {
    Delta { stage: Some(record), ..Delta::default() }
}

/// The hello of a player that knows this term. If it holds the term, it has guests.
pub(super) fn hello(index: u64, term: Option<Term>) -> Hello {
    Hello {
        version: PROTOCOL_VERSION,
        game: GAME,
        key: ideal::key(index),
        nonce: Nonce::default(),
        incarnation: 0,
        request: member(index).request,
        profile: stamped(index, 0, profile("Ana")),
        claim: term.map(claim),
        has_guests: true,
    }
}

/// The signed chains of a replica in the first round. Another secret gives another commitment.
pub(super) fn writer(replica: Replica, secret: u8) -> Writer {
    let mut writer = Writer::new(ROUND, replica, &Secret([secret; 32]), SECOND);
    writer.sign(sign(replica.player, writer.commitment().statement(ROUND)));
    writer
}
