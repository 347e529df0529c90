//! The link of a guest with the successor, and the suspicion of the host.

use seesaw_protocol::peer::Message;

use super::Script;
use crate::count;
use crate::peers::PingPace;
use crate::testing::{MICRO, SECOND, address, claim, player, term};
use crate::{Input, LinkId, RefusalReason, limits};

/// The dial at the successor, which a new guest has begun.
fn first_dial(script: &Script) -> LinkId {
    let mut links = script.room().connections.iter();
    links.find(|(_, link)| link.address() == address(1)).expect("it was dialled").0
}

#[test]
fn a_failed_dial_is_repeated_after_a_pause_and_a_lost_link_at_once() {
    let mut script = Script::guest(2, 3);
    script.input(Input::LinkDown { link: first_dial(&script) });
    assert_eq!(script.dialled, []);

    script.pass(limits::STANDBY_RETRY.0);
    assert_eq!(script.dialled, [address(1)]);

    let dial = first_dial(&script);
    let standby = script.connect_guest(1);
    script.receive(standby, Message::Ping { nonce: 0, round_trip_ms: None });
    script.input(Input::LinkDown { link: dial });
    script.lose(1);
    assert_eq!(script.dialled, [address(1); 2]);
}

/// Another link to the same player may be just as new, and both sides must agree which one stays.
#[test]
fn a_link_to_a_former_successor_is_closed_once_it_is_older_than_an_attempt() {
    let mut script = Script::guest(3, 4);
    let former = script.connect_guest(1);
    script.report_presence(&[0, 2, 1, 3]);
    script.pass(limits::LINK_TIMEOUT - MICRO);
    assert!(script.is_open(former));
    script.pass(SECOND);
    assert!(!script.is_open(former));
}

#[test]
fn a_host_that_has_lied_can_not_name_another_successor_while_it_is_urgent() {
    let cases = [[true; 3], [false, true, true], [true, false, true], [true, true, false]];
    for case @ [has_lied, is_urgent, has_standby] in cases {
        let script = Script::guest(3, 4);
        let mut script = if is_urgent { script.urgent() } else { script };
        if has_standby {
            script.connect_guest(1);
        }
        if has_lied {
            let host = script.link(0);
            script.act(|plain, room| room.refuse(plain, host, RefusalReason::FalseProof));
        }

        script.report_presence(&[0, 2, 1, 3]);

        assert_eq!(script.dialled.contains(&address(2)), case != [true; 3], "{case:?}");
    }
}

/// The host stops answering, for long enough to be suspected and not to be given up.
fn silence_host(script: &mut Script) {
    script.silent.push(script.link(0));
    script.pass(limits::PING_TIMEOUT - MICRO);
}

#[test]
fn a_guest_that_does_not_hear_its_host_finds_out_whether_it_hears_the_successor() {
    let mut script = Script::guest(2, 3);
    let standby = script.connect_guest(1);
    silence_host(&mut script);
    assert!(count!(script.sent(standby), Message::Ping { .. }) > 0);
}

#[test]
fn a_guest_whose_host_is_silent_follows_only_the_claim_of_the_successor_for_itself() {
    for (sender, holder, host) in [(1, 1, 1), (2, 2, 0), (1, 2, 0)] {
        let mut script = Script::guest(3, 4).urgent();
        let link = script.connect_guest(sender);
        script.receive(link, Message::Claim(claim(term(2, holder))));
        assert_eq!(script.known_host(), Some(player(0)));
        silence_host(&mut script);
        assert_eq!(script.known_host(), Some(player(host)), "{sender} names {holder}");
    }
}

#[test]
fn the_successor_asks_the_other_guests_at_a_pace_whether_they_hear_the_host() {
    let mut script = Script::guest(1, 3).urgent();
    let host = script.link(0);
    let other = script.connect_guest(2);
    script.silent.push(host);
    script.pass(SECOND);
    script.clear();

    for _ in 0..4 {
        script.pass(limits::WATCH_RETRY / 2);
        script.input(Input::Tick);
    }

    assert_eq!([host, other].map(|link| count!(script.sent(link), Message::Suspect(_))), [0, 2]);
}

#[test]
fn a_guest_keeps_a_question_about_its_present_host_until_it_hears_that_host() {
    let is_asked = |script: &mut Script| {
        let host = script.link(0);
        let (plain, room) = script.session.parts_mut();
        room.with_election(&plain.state, &plain.conditions, |it, context, _| it.pace(host, context))
            == PingPace::Confirm
    };
    let mut script = Script::guest(2, 3).urgent();
    let host = script.link(0);
    let successor = script.connect_guest(1);
    script.silent.push(host);

    for (link, about) in [(successor, term(0, 0)), (host, term(1, 0))] {
        script.receive(link, Message::Suspect(about));
        assert!(!is_asked(&mut script));
    }

    script.receive(successor, Message::Suspect(term(1, 0)));
    assert!(is_asked(&mut script));

    script.receive(host, Message::Ping { nonce: 0, round_trip_ms: None });
    assert!(!is_asked(&mut script));
}

/// A guest of an urgent application whose clock is good, and whose host answers no more. Also returns the links with
/// the host and with the successor.
fn guest_of_silent_host() -> (Script, LinkId, LinkId) {
    let mut script = Script::guest(2, 3).urgent();
    let host = script.link(0);
    let successor = script.connect_guest(1);
    script.pass(SECOND);
    script.silent.push(host);
    script.clear();
    (script, host, successor)
}

#[test]
fn a_guest_that_is_asked_confirms_the_silence_of_its_host_after_several_pings() {
    let (mut script, host, successor) = guest_of_silent_host();
    script.receive(successor, Message::Suspect(term(1, 0)));
    script.pass(limits::SUSPICION / 2);
    assert_eq!(count!(script.sent(host), Message::Ping { .. }), limits::CONFIRMING_PINGS);
    assert_eq!(count!(script.sent(successor), Message::Suspect(_)), 0);
    script.pass(limits::SUSPICION / 2);
    assert_eq!(count!(script.sent(successor), Message::Suspect(_)), 1);
}

#[test]
fn a_guest_whose_ping_is_overdue_sends_these_pings_before_it_is_asked() {
    let (mut script, host, successor) = guest_of_silent_host();
    while count!(script.sent(host), Message::Ping { .. }) == 0 {
        script.pass(limits::CONFIRMING_INTERVAL);
    }
    script.pass(limits::SUSPICION / 4);
    assert_eq!(count!(script.sent(host), Message::Ping { .. }), 1);
    script.pass(2 * limits::SUSPICION);
    script.receive(successor, Message::Suspect(term(1, 0)));
    assert_eq!(count!(script.sent(successor), Message::Suspect(_)), 1);
}

#[test]
fn a_flood_of_suspicions_ends_the_link() {
    let mut script = Script::guest(2, 3);
    let link = script.connect_guest(1);
    for _ in 0..=limits::SUSPICIONS.burst {
        script.receive(link, Message::Suspect(term(0, 0)));
    }
    assert_eq!(script.refusals(), [RefusalReason::Flood]);
}
