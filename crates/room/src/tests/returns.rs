//! What is forgotten when a player returns, a page wakes up, or the host changes.

use seesaw_protocol::handshake::Side;
use seesaw_protocol::limits::SIGNAL_HEARTBEAT;
use seesaw_protocol::peer::Message;

use super::Script;
use crate::testing::{SECOND, claim, hello, player, removal, term};
use crate::{Command, Input, SocketId, count, limits};

fn has_left(script: &Script, index: u64) -> bool {
    script.room().view().presence().has_left(player(index))
}

#[test]
fn a_goodbye_ends_when_the_host_reports_that_the_player_is_back() {
    let mut script = Script::guest(1, 3);
    let link = script.connect_guest(2);
    script.receive(link, Message::Bye);
    script.report_presence(&[0, 1]);
    assert!(has_left(&script, 2));
    script.report_presence(&[0, 1, 2]);
    assert!(!has_left(&script, 2));
}

#[test]
fn a_goodbye_ends_when_the_player_is_back_before_any_report_has_missed_it() {
    let mut script = Script::guest(2, 3);
    script.receive(script.link(0), Message::Bye);
    assert!(has_left(&script, 0));
    script.connect(Side::Offerer, &hello(0, Some(term(2, 0))));
    script.report_presence(&[0, 2]);
    script.lose(0);
    assert!(script.is_host());
    assert!(!has_left(&script, 0), "it has vanished, and may play on");
}

#[test]
fn the_goodbyes_of_former_members_are_forgotten() {
    let mut script = Script::host(3);
    script.receive(script.link(1), Message::Bye);
    script.merge(&removal(1));
    script.receive(script.link(2), Message::Bye);
    assert_eq!([1, 2].map(|it| has_left(&script, it)), [false, true]);
}

#[test]
fn a_new_host_that_was_alone_waits_again_for_the_other_guests_when_one_finds_it() {
    let mut script = Script::guest(1, 4);
    script.lose(0);
    script.pass(limits::NEW_HOST_TIMEOUT);
    script.connect(Side::Answerer, &hello(2, Some(term(1, 0))));
    assert!(script.room().membership.awaited(script.now).unwrap().0.contains(&player(3)));
}

#[test]
fn a_guest_reads_the_clock_of_a_new_host_at_once() {
    let mut script = Script::guest(2, 3);
    let successor = script.connect_guest(1);
    let now = script.now;
    script.room_mut().peers.record_ping(successor, now);
    script.receive(script.link(0), Message::Claim(claim(term(2, 1))));
    assert_eq!(script.room().view().clock.samples(), 1);
}

#[test]
fn a_guest_that_wakes_up_reads_the_clock_again() {
    let mut script = Script::guest(1, 2);
    script.input(Input::Resumed);
    assert_eq!(script.room().view().clock.samples(), 1);
}

/// The script's server never answers a heartbeat on the socket of the host address.
#[test]
fn a_host_that_wakes_up_tests_its_socket_at_once_and_forgets_the_silence_before() {
    for (sleep, input) in
        [(4 * SECOND, Input::Tick), (60 * SECOND, Input::Tick), (SECOND, Input::Resumed)]
    {
        let mut script = Script::incumbent(2);
        script.pass(SIGNAL_HEARTBEAT);
        script.clear();

        script.now = script.now + sleep;
        script.input(input);

        assert!(
            count!(script.commands, Command::Signal { socket: SocketId(2), .. }) > 0,
            "{sleep:?}"
        );
    }
}

#[test]
fn a_new_invitation_is_saved_at_once() {
    let mut script = Script::host(2);
    script.act(|_, room| {
        room.replace_invitation();
        room.outbox().mark_unsaved();
    });
    assert_eq!(count!(script.commands, Command::Save(_)), 1);
}

#[test]
fn a_new_host_invites_with_the_code_of_the_room_and_not_with_the_code_that_it_came_with() {
    let mut script = Script::guest(1, 2);
    let mut codes = *script.room().membership.codes();
    codes.replace(&seesaw_proof::key::Secret([1; 32]));
    script.conditions().invite_codes = Some(codes);
    script.lose(0);
    assert_eq!(*script.room().membership.codes(), codes);
}
