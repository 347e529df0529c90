//! A link takes the best path that there is, and loses nothing when that changes.

use game::{Action, Control};
use seesaw_protocol::signalling::{Envelope, Kind};
use seesaw_room::{Connection, Ending, Input, LinkId, SocketId};

use super::world::{GUEST, HOST, World};

fn is_relayed(world: &World) -> bool {
    let transport = world.pages[GUEST].engine.transport().expect("each page has one");
    transport.is_relayed(world.now, LinkId(1))
}

/// Whether the server gets a record in the next seconds.
fn uses_relay(world: &mut World) -> bool {
    let before = world.records;
    world.talk_ms(3_000);
    world.records > before
}

fn joined(has_direct_path: bool) -> World {
    let mut world = World::new(has_direct_path);
    world.pass_ms(2_100);
    assert!(world.is_joined());
    world
}

#[test]
fn with_a_direct_path_nothing_passes_the_server() {
    let mut world = joined(true);
    assert!(!is_relayed(&world));
    assert!(!uses_relay(&mut world));
    world.assert_nothing_lost();
}

#[test]
fn a_direct_path_that_dies_is_bridged_and_used_again_when_it_is_back() {
    let mut world = joined(true);
    world.has_direct_path = false;
    world.talk_ms(6_000);
    assert!(is_relayed(&world));
    world.has_direct_path = true;
    world.talk_ms(15_000);
    assert!(!is_relayed(&world));
    assert!(!uses_relay(&mut world));
    world.assert_nothing_lost();
}

#[test]
fn a_network_without_a_direct_path_is_tried_less_and_less_often() {
    let mut world = joined(false);
    world.pass_ms(300_000);
    assert!(is_relayed(&world));
    assert_eq!(world.pages.each_ref().map(|page| page.connections), [3, 3]);
    world.assert_nothing_lost();
}

#[test]
fn after_a_change_of_network_the_link_is_back_within_two_seconds() {
    for (has_direct_path, mover) in [(true, GUEST), (false, GUEST), (false, HOST)] {
        for phase_ms in (0..1_000).step_by(100) {
            let mut world = joined(has_direct_path);
            world.pass_ms(phase_ms);
            world.has_direct_path = false;
            world.kill_sockets(mover);
            world.talk_ms(50);
            let sent = world.pages[HOST].sent.len();
            world.pass_ms(1_950);
            assert!(world.pages[GUEST].received.len() >= sent, "{mover} at {phase_ms} ms");
            world.assert_nothing_lost();
        }
    }
}

#[test]
fn a_socket_that_answers_is_kept() {
    let mut world = joined(false);
    world.tamper = Box::new(|_, _| Vec::new());
    world.feed(GUEST, Input::Resumed);
    world.pass_ms(1_900);
    assert_eq!(world.pages[GUEST].sockets, 1);
}

#[test]
fn a_link_begins_on_the_direct_path_if_the_relay_carries_nothing() {
    let mut world = World::new(true);
    world.tamper = Box::new(|_, _| Vec::new());
    world.pass_ms(500);
    assert!(world.is_joined());
    world.assert_nothing_lost();
}

#[test]
fn a_reaction_that_takes_both_paths_is_shown_once() {
    let mut world = joined(true);
    world.has_direct_path = false;
    world.pass_ms(1_700);
    world.has_direct_path = true;
    let records = world.records;
    let reaction = 1.try_into().expect("there are several");
    world.act(GUEST, Action::Control(Control::React(reaction)));
    world.pass_ms(200);
    assert!(world.records > records, "both paths are in use");
    assert!(!is_relayed(&world), "both paths are in use");
    assert_eq!(world.pages[HOST].reactions, 1);
}

/// The server closes a socket as taken when the spare arrives, however late that is.
#[test]
fn a_spare_that_was_given_up_is_not_taken_for_another_tab() {
    let mut world = joined(false);
    let old = SocketId(1);
    world.kill_sockets(GUEST);
    world.opens_sockets = false;
    world.pass_ms(1_700);
    assert_eq!(world.pages[GUEST].sockets, 2);
    // The old socket is heard again, so that it outlasts the spare.
    for _ in 0..45 {
        world.feed(
            GUEST,
            Input::Signalled { socket: old, envelope: Envelope::bare(Kind::Heartbeat) },
        );
        world.pass_ms(100);
    }
    world.feed(GUEST, Input::Signalled { socket: old, envelope: Envelope::bare(Kind::IdTaken) });
    let connection = world.pages[GUEST].engine.session().snapshot(world.now).connection;
    assert_ne!(connection, Connection::Ended(Ending::Replaced));
}

#[test]
fn a_stalled_page_keeps_its_socket_and_its_path() {
    for (has_direct_path, stalled) in [(true, HOST), (true, GUEST), (false, HOST), (false, GUEST)] {
        let mut world = joined(has_direct_path);
        let sockets = world.pages[stalled].sockets;
        let records = world.records;
        world.stall_ms(stalled, 8_000);
        world.assert_nothing_lost();
        assert_eq!(world.pages[stalled].sockets, sockets);
        assert_eq!(world.records == records, has_direct_path);
    }
}
