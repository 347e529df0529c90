//! When a lobby or a podium is handed back. The simulation's `lobby_tests` try the ways in which a phone goes away.

use seesaw_protocol::handshake::Side;
use seesaw_protocol::peer::Message as RoomMessage;
use seesaw_room::{Input, count};

use super::{Play, ROUND, SECOND, Script, claim, hello, player, term};
use crate::Control;
use crate::delta::Delta;
use crate::message::Message;
use crate::stage::{RoundId, Stage};

/// Player 0 returns through the relay. Returns whether the scripted session, player 1, asks it to host.
fn hands_back(script: &mut Script) -> bool {
    let link = script.connect(Side::Answerer, &hello(0, Some(term(1, 0))));
    script.input(Input::PathChanged { link, is_relayed: true });
    script.receive(link, Message::Room(RoomMessage::Claim(claim(term(2, 1)))));
    script.pass(SECOND);
    script.sent(link).contains(&Message::Room(RoomMessage::HandOver))
}

#[test]
fn a_host_that_leaves_hands_over_and_one_that_reloads_does_not() {
    for (leaves, hand_overs) in [(true, 1), (false, 0)] {
        let mut script = Script::host(3);
        let successor = script.link(1);
        let other = script.link(2);

        if leaves {
            script.control(Control::Leave);
        } else {
            script.input(Input::Unloading);
        }

        assert_eq!(
            count!(script.sent(successor), Message::Room(RoomMessage::HandOver)),
            hand_overs
        );
        assert_eq!(count!(script.sent(other), Message::Room(RoomMessage::HandOver)), 0);
    }
}

#[test]
fn a_host_that_has_handed_over_gets_nothing_back() {
    for has_handed_over in [false, true] {
        let mut script = Script::guest(1, 2);
        if has_handed_over {
            script.receive(script.link(0), Message::Room(RoomMessage::HandOver));
        }

        script.receive(script.link(0), Message::Room(RoomMessage::Bye));
        script.pass(40 * SECOND);

        assert_eq!(hands_back(&mut script), !has_handed_over);
    }
}

#[test]
fn nothing_changes_hands_after_the_others_have_started() {
    let next_lobby = RoundId { match_no: 2, round_no: 0 };
    for (round, stage) in [(ROUND, Stage::Result), (next_lobby, Stage::Lobby)] {
        let mut script = Script::guest(1, 2);
        script.lose(0);

        script.skip_to(round, stage);

        assert!(!hands_back(&mut script), "{round:?}");
    }
}

#[test]
fn a_host_lost_on_the_podium_hosts_again_there_or_in_the_next_lobby() {
    for goes_to_lobby in [false, true] {
        let mut script = Script::guest(1, 2);
        script.skip_to(ROUND, Stage::Podium { last: 1 });

        script.lose(0);
        script.pass(40 * SECOND);
        if goes_to_lobby {
            script.control(Control::ToLobby);
        }

        assert!(hands_back(&mut script), "in the lobby: {goes_to_lobby}");
    }
}

#[test]
fn only_a_goodbye_shows_that_a_player_has_left() {
    let name = hello(0, None).profile.profile.name;
    let mut cut_off = Script::guest(1, 2);
    let mut told = Script::guest(1, 2);

    cut_off.lose(0);
    told.receive(told.link(0), Message::Room(RoomMessage::Bye));

    assert!(!cut_off.session.has_said_goodbye(&name));
    assert!(told.session.has_said_goodbye(&name));
}

#[test]
fn a_player_who_is_removed_together_with_the_link_never_gets_the_new_one() {
    let mut script = Script::host(3);
    let old = script.snapshot().invitation;
    let [pest, friend] = [1, 2].map(|index| script.link(index));
    script.clear();

    script.control(Control::RemoveAndReplaceInvitation(player(1)));
    script.pass(SECOND);

    let new = script.snapshot().invitation;
    let has_new_code = |message: &Message| matches!(message, Message::Delta(Delta { stage: Some(stage), .. }) if stage.invite_codes.present() == new.code);
    assert_ne!(new, old);
    assert!(script.sent(friend).iter().any(has_new_code));
    assert!(!script.sent(pest).iter().any(has_new_code));
}

#[test]
fn the_link_is_not_replaced_before_the_removal_is_signed() {
    let mut script = Script::host(2);
    let old = script.snapshot().invitation;
    script.signs = false;

    script.control(Control::RemoveAndReplaceInvitation(player(1)));
    script.pass(SECOND);

    assert_eq!(script.snapshot().invitation, old);
}
