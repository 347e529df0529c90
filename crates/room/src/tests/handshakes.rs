//! The admission of peers, several links to one player, and refusals.

use alloc::vec::Vec;

use seesaw_proof::key::Secret;
use seesaw_protocol::handshake::Side;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::limits::{PLAYERS, PROTOCOL_VERSION};
use seesaw_protocol::peer::{Hello, Message, Refusal};

use super::Script;
use crate::count;
use crate::testing::{address, hello, player, term};
use crate::{Ending, Input, LinkId, RefusalReason, limits};

fn hear(script: &mut Script, link: LinkId) {
    script.receive(link, Message::Ping { nonce: 0, round_trip_ms: None });
}

/// The first player with a higher id than player 0, and the first one with a lower id.
fn above_and_below() -> [(u64, bool); 2] {
    [true, false].map(|is_above| {
        let index = (1..99).find(|&index| (player(index) > player(0)) == is_above);
        (index.expect("ids are random"), is_above)
    })
}

/// Asserts that both links stay until the peer is heard on the first one, and that only this one stays then.
#[track_caller]
fn assert_outlasts(script: &mut Script, [kept, closed]: [LinkId; 2]) {
    hear(script, closed);
    assert!(script.is_open(kept));
    assert!(script.is_open(closed));

    hear(script, kept);
    assert!(script.is_open(kept));
    assert!(!script.is_open(closed));
}

#[test]
fn of_two_links_that_one_side_has_offered_the_later_one_stays() {
    let mut script = Script::host(2);
    let earlier = script.link(1);
    let later = script.connect(Side::Answerer, &hello(1, None));
    assert_outlasts(&mut script, [later, earlier]);
}

#[test]
fn of_two_links_that_cross_the_one_offered_by_the_higher_id_stays() {
    for (guest, is_above) in above_and_below() {
        let mut script = Script::host(guest + 1);
        let theirs = script.link(guest);
        let ours = script.connect(Side::Offerer, &hello(guest, None));
        assert_outlasts(&mut script, if is_above { [theirs, ours] } else { [ours, theirs] });
    }
}

#[test]
fn a_guest_follows_its_host_on_the_link_that_stays() {
    for (me, is_above) in above_and_below() {
        let mut script = Script::guest(me, me + 1);
        let ours = script.link(0);
        let theirs = script.connect(Side::Answerer, &hello(0, Some(term(1, 0))));
        assert_eq!(
            script.room().election.role().host_link(),
            Some(if is_above { ours } else { theirs })
        );
    }
}

#[test]
fn a_signature_goes_to_the_handshake_that_asked_for_it() {
    let mut script = Script::host(1);
    let waiting = script.attempt(Side::Answerer, address(1));
    script.input(Input::LinkUp { link: waiting });
    script.connect(Side::Answerer, &hello(2, None));
    assert!(script.state().is_member(player(2)));
    assert_eq!(count!(script.sent(waiting), Message::Proof { .. }), 0);
}

#[test]
fn a_peer_that_knows_a_later_link_as_well_is_admitted_unless_it_hosts() {
    for (term, is_admitted) in [(None, true), (Some(term(0, 1)), false)] {
        let mut script = Script::host(1);
        let mut codes = *script.room().membership.codes();
        codes.replace(&Secret([1; 32]));
        script.connect_with(Side::Answerer, &hello(1, term), codes);
        assert_eq!(script.state().is_member(player(1)), is_admitted);
    }
}

#[test]
fn an_incarnation_is_judged_by_the_earlier_ones_of_its_own_player() {
    let mut script = Script::host(3);
    let jump = limits::INCARNATION_JUMP;
    let accepted = [(1, jump), (1, 2 * jump), (2, 2 * jump)].map(|(index, incarnation)| {
        let link = script.connect(Side::Answerer, &Hello { incarnation, ..hello(index, None) });
        script.is_open(link)
    });
    assert_eq!(accepted, [true, true, false]);
}

#[test]
fn a_peer_is_told_why_it_is_refused() {
    let mut script = Script::host(1);
    let newer = Hello { version: PROTOCOL_VERSION + 1, ..hello(1, None) };
    let link = script.connect(Side::Answerer, &newer);
    let refusal = Refusal::Version { ours: PROTOCOL_VERSION };
    assert!(script.sent(link).contains(&Message::Refused(refusal)));

    let (plain, room) = script.session.parts_mut();
    let connected = (0..).map(PlayerId::from_random).take(PLAYERS).collect();
    room.membership.restore(&plain.state, None, connected, Vec::new());
    let link = script.connect(Side::Answerer, &hello(1, None));
    assert!(script.sent(link).contains(&Message::Refused(Refusal::Full)));
}

#[test]
fn a_refusal_may_come_before_the_handshake_is_over() {
    let mut script = Script::host(1);
    let link = script.attempt(Side::Offerer, address(1));
    script.input(Input::LinkUp { link });

    script.receive(link, Message::Refused(Refusal::OtherRoom));

    assert!(!script.is_open(link));
    assert_eq!(script.refusals(), []);
}

#[test]
fn a_hello_after_the_handshake_is_not_looked_at() {
    let mut script = Script::host(2);
    script.receive(script.link(1), Message::Hello(hello(2, None)));
    assert_eq!(script.refusals(), [RefusalReason::OutOfPlace]);
}

#[test]
fn a_refusal_by_the_host_ends_the_session_with_its_reason() {
    let version = (Refusal::Version { ours: 99 }, Ending::Version { theirs: 99 });
    for (refusal, ending) in [version, (Refusal::Full, Ending::Full)] {
        let mut script = Script::guest(1, 2);
        script.receive(script.link(0), Message::Refused(refusal));
        assert_eq!(script.ending(), Some(ending));
    }
}

#[test]
fn a_search_believes_a_refusal_only_at_the_address_of_the_host() {
    for (index, ending) in [(0, Some(Ending::Removed)), (1, None)] {
        let mut script = Script::guest(2, 3);
        script.lose(0);
        let hello = Hello { incarnation: 1, ..hello(index, Some(term(1, 0))) };
        let link = script.connect(Side::Offerer, &hello);
        script.receive(link, Message::Refused(Refusal::Removed));
        assert_eq!(script.ending(), ending);
    }
}

#[test]
fn a_lone_host_believes_a_refusal_only_from_a_member_that_hosts() {
    let endings = [(Refusal::Removed, Ending::Removed), (Refusal::Uninvited, Ending::Uninvited)];
    for (refusal, ending) in endings {
        // Player 1 is a member, and player 2 a stranger.
        for (index, host, is_believed) in [(1, 1, true), (1, 0, false), (2, 2, false)] {
            let mut script = Script::host(2);
            script.lose(1);
            let link = script.connect(Side::Offerer, &hello(index, Some(term(0, host))));

            script.receive(link, Message::Refused(refusal));

            assert_eq!(script.ending(), is_believed.then_some(ending), "{index} follows {host}");
        }
    }
}
