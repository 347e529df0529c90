//! What a room logs about its decisions.

use seesaw_protocol::handshake::Side;
use seesaw_protocol::id::RoomId;
use seesaw_protocol::peer::{Hello, Message, Refusal};
use seesaw_protocol::signalling::{Envelope, Kind, Payload};

use super::Script;
use crate::logging::tests::{logged, warned};
use crate::testing::{SECOND, claim, config, hello, player, term};
use crate::{Input, Opening, RefusalReason, SocketId, election};

#[test]
fn a_quiet_room_logs_nothing() {
    for mut script in [Script::incumbent(3), Script::guest(1, 3)] {
        let lines = logged(|| {
            for _ in 0..60 {
                script.pass(SECOND);
                // By itself, the scripted server does not answer on the socket of the host address.
                script.signal(SocketId(2), Kind::Heartbeat);
            }
        });
        assert_eq!(lines, [""; 0]);
    }
}

#[test]
fn a_takeover_is_logged_after_the_silence_that_caused_it() {
    let mut script = Script::guest(1, 2);
    script.silent.push(script.link(0));
    assert_eq!(
        logged(|| script.pass(5 * SECOND)),
        [
            r#"link 2 to "Ana" closed: no message for 3.0 s"#,
            "this page is the host in term 2: it lost its host, and is next in line (rule 4)",
        ]
    );
}

#[test]
fn a_frozen_page_says_so_once() {
    let mut script = Script::guest(1, 2);
    script.now = script.room().next_wake().unwrap() + 20 * SECOND;
    let lines = logged(|| {
        script.input(Input::Tick);
        script.pass(SECOND);
    });
    assert_eq!(lines, ["this page runs again: it was frozen or asleep for at least 20.0 s"]);
}

#[test]
fn a_stall_is_logged_unless_it_is_short() {
    let mut script = Script::guest(1, 2);
    let mut stall = |span| {
        script.now = script.room().next_wake().unwrap() + span;
        logged(|| script.input(Input::Tick))
    };
    assert_eq!(stall(SECOND / 5), [""; 0]);
    assert_eq!(stall(SECOND), ["this page stalled: it was too busy to read messages for 0.9 s"]);
}

#[test]
fn a_refused_socket_is_logged_with_the_servers_reason() {
    let mut script = Script::guest(1, 2);
    let payload = Some(Payload { msg: Some("Invalid key provided".into()), ..Payload::default() });
    let envelope = Envelope { payload, ..Envelope::bare(Kind::Error) };
    let lines = logged(|| script.input(Input::Signalled { socket: SocketId(1), envelope }));
    assert_eq!(lines, [r#"the server refused a signalling socket: "Invalid key provided""#]);
}

#[test]
fn late_messages_are_logged_once_and_not_one_by_one() {
    let mut script = Script::host(2);
    let link = script.link(1);
    let (app, room) = script.session.parts_mut();
    let lines = logged(|| {
        for _ in 0..20 {
            room.refuse(app, link, RefusalReason::Untimely);
        }
    });
    assert_eq!(lines, [r#"link 1 to "Ana": ignored a message (too late or too early)"#]);
}

#[test]
fn a_flood_of_refused_handshakes_does_not_hide_a_members_goodbye() {
    let mut script = Script::host(2);
    let stranger = Hello { room: RoomId::from_random(99), ..hello(5, None) };

    let lines = logged(|| {
        for _ in 0..500 {
            let link = script.attempt(Side::Answerer, crate::testing::address(5));
            script.input(Input::LinkUp { link });
            script.receive(link, Message::Hello(stranger.clone()));
        }
        script.receive(script.link(1), Message::Bye);
    });

    assert_eq!(lines.len(), 62);
    assert_eq!(lines[0], "link 2 did not open: this page refused it (another room)");
    assert_eq!(
        lines[61],
        r#"link 1 to "Ana" closed: the player left, or closed or reloaded the page"#
    );
}

#[test]
fn a_goodbye_is_no_warning_but_a_lost_link_is() {
    let mut script = Script::host(3);

    let warnings = warned(|| {
        script.receive(script.link(1), Message::Bye);
        script.lose(2);
    });

    assert_eq!(warnings, [r#"link 2 to "Ana" closed: its connection has ended"#]);
}

#[test]
fn a_newcomer_warns_once_that_no_host_answers() {
    let warnings = warned(|| Script::new(config(1, Opening::Join), true).pass(60 * SECOND));

    let about_host =
        warnings.iter().filter(|line| line.starts_with("no host of this room answers"));
    assert_eq!(about_host.count(), 1, "{warnings:?}");
}

#[test]
fn a_hand_over_is_logged_step_by_step() {
    let mut script = Script::incumbent(3);

    let lines = logged(|| {
        script.elect(election::Input::HandOver(player(1)));
        script.receive(script.link(1), Message::Claim(claim(term(2, 1))));
    });

    assert_eq!(
        lines,
        [
            r#"asking "Ana" to host: the user chose so (rule 6)"#,
            r#"this page no longer hosts: "Ana" has claimed term 2"#,
            r#"following the host "Ana" on link 1: it takes over from this page (rule 5 or 6)"#,
        ]
    );
}

#[test]
fn an_incumbent_logs_whom_it_outbids() {
    let mut script = Script::incumbent(3);

    let lines = logged(|| script.outbid(script.link(1), claim(term(2, 1))));

    assert_eq!(lines, [r#"this page stays the host, and outbids term 2 of "Ana" (rule 5)"#]);
}

#[test]
fn a_guest_logs_why_it_looks_for_a_host() {
    let mut script = Script::guest(2, 3);

    let lines = logged(|| script.lose(0));

    assert_eq!(
        lines[1],
        "looking for the host: this page lost its host, and another is next in line (rule 4)"
    );
}

#[test]
fn a_guest_that_is_turned_away_says_by_whom() {
    let mut script = Script::guest(1, 2);

    let warnings = warned(|| script.receive(script.link(0), Message::Refused(Refusal::Removed)));

    assert_eq!(warnings[0], alloc::format!(r#""Ana" refused this page ({})"#, Refusal::Removed));
}

#[test]
fn a_successor_logs_its_suspicion_once_and_then_who_confirmed_it() {
    let mut script = Script::guest(1, 3).urgent();
    let witness = script.connect_guest(2);
    script.silent.push(script.link(0));

    let suspicions = logged(|| script.pass(SECOND));
    let warnings = warned(|| script.receive(witness, Message::Suspect(term(1, 0))));

    assert_eq!(suspicions.len(), 1, "{suspicions:?}");
    assert!(suspicions[0].starts_with(r#"suspecting the host "Ana": no message for 0."#));
    assert_eq!(
        warnings[0],
        r#"the host "Ana" is lost: neither this page nor "Ana" hears it (rule 3)"#
    );
}
