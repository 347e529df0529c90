//! Signed profiles, and the verification of a peer's signatures.

use seesaw_proof::key::Signature;
use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::membership::Member;
use seesaw_protocol::peer::Message;

use super::Script;
use crate::testing::{MICRO, SECOND, claim, member, player, profile, renaming, term};
use crate::{Command, RefusalReason, RoomState, count, limits};

#[test]
fn a_page_writes_its_profile_again_if_an_earlier_page_has_chosen_another() {
    let mut script = Script::guest(1, 2);
    script.receive(script.link(0), Message::from(renaming(1)));
    assert_eq!(script.state().profile(player(1)), Some(&profile("Ana")));
}

#[test]
fn a_profile_is_signed_and_stamped_again_only_if_it_differs() {
    for has_lost_state in [false, true] {
        for (name, changes) in [("Ana", 0_u8), ("Bo", 1)] {
            let mut script = Script::guest(1, 2);
            if has_lost_state {
                script.session.parts_mut().0.state = RoomState::default();
            }

            script.act(|plain, room| room.set_profile(plain, profile(name)));

            assert_eq!(count!(script.commands, Command::Sign { .. }), changes.into());
            assert_eq!(
                script.room().membership.profile_delta().profiles[0].1.stamp,
                changes.into()
            );
        }
    }
}

#[test]
fn a_signature_is_verified_unless_the_state_holds_the_same_one() {
    let entering =
        |member| Message::from(RoomDelta { members: [member].into(), ..RoomDelta::default() });
    let mut request = member(2).request;
    if let Some(request) = &mut request {
        request.signature = Signature::from([0; 64]);
    }
    let cases = [
        (Message::Claim(claim(term(1, 0))), 0),
        (entering(member(2)), 0),
        (entering(Member { request, ..member(2) }), 1),
    ];

    for (message, verifications) in cases {
        let mut script = Script::guest(1, 3);
        script.receive(script.link(0), message);
        assert_eq!(count!(script.commands, Command::Verify { .. }), verifications);
    }
}

#[test]
fn a_signature_costs_a_guest_twice_if_the_host_passes_it_on() {
    for (players, is_flood) in [(2, false), (3, true)] {
        let mut script = Script::host(players);
        let now = script.now;
        script.room_mut().peers.use_up_signatures(now, player(1));
        script.pass(SECOND / limits::SIGNATURES.per_second + MICRO);
        script.receive(script.link(1), Message::from(renaming(1)));
        assert_eq!(script.refusals().contains(&RefusalReason::Flood), is_flood);
    }
}
