//! The replacement of a socket that has fallen silent.

use seesaw_protocol::signalling::{Envelope, Kind};

use super::*;

/// A page whose socket has answered one probe and not the next, its peer, and the spare socket that it has asked for.
fn with_spare() -> (Page, Peer, SocketId) {
    let (mut page, peer) = Page::linked();
    page.frame(SOCKET, &Frame::Probe);
    page.pass(SECOND);
    assert_eq!(page.commands, [], "the socket has answered");
    page.ping();
    page.pass(limits::PROBE_AFTER + limits::PROBE_TIMEOUT);
    let [Command::OpenSocket { socket, .. }] = page.commands[..] else { panic!("no spare") };
    page.clear();
    (page, peer, socket)
}

#[test]
fn a_spare_that_takes_over_carries_the_frames_and_the_former_socket_is_not_heard() {
    let (mut page, mut peer, spare) = with_spare();
    page.register(spare);
    assert_eq!(page.commands, [Command::CloseSocket { socket: SOCKET }]);
    page.clear();
    page.register(SOCKET);
    peer.send(&mut page, Content::Control, b"late");
    page.ping();
    assert_eq!(page.inputs, []);
    assert_eq!(page.frames, [spare]);
}

#[test]
fn a_new_socket_is_not_judged_by_the_round_trip_of_the_former_socket() {
    let (mut page, _, spare) = with_spare();
    page.register(spare);
    page.pass(SECOND);
    assert_eq!(count!(page.commands, Command::OpenSocket { .. }), 0);
}

#[test]
fn a_page_with_a_new_socket_learns_that_another_tab_has_taken_its_address() {
    let (mut page, _, spare) = with_spare();
    page.register(spare);
    let taken = |socket| Input::Signalled { socket, envelope: Envelope::bare(Kind::IdTaken) };
    page.input(taken(spare));
    assert_eq!(page.inputs.last(), Some(&taken(SOCKET)));
}

#[test]
fn a_spare_that_fails_closes_both_sockets_and_the_session_is_told_once() {
    let (mut page, _, spare) = with_spare();
    page.pass(limits::SPARE_TIMEOUT);
    page.input(Input::SocketClosed { socket: spare });
    assert_eq!(page.commands, [spare, SOCKET].map(|socket| Command::CloseSocket { socket }));
    assert_eq!(count!(page.inputs, Input::SocketClosed { .. }), 1);
}

#[test]
fn a_socket_that_the_session_has_closed_is_not_replaced() {
    let (mut page, ..) = with_spare();
    page.command(Command::CloseSocket { socket: SOCKET });
    page.clear();
    page.pass(limits::SPARE_TIMEOUT);
    assert_eq!(page.commands, []);
}

#[test]
fn the_server_is_no_longer_silent_once_anything_arrives() {
    let heartbeat = Input::Signalled { socket: SOCKET, envelope: Envelope::bare(Kind::Heartbeat) };
    for incoming in
        [heartbeat.into(), Incoming::Frame { socket: SOCKET, bytes: Frame::Probe.encode() }]
    {
        let (mut page, ..) = with_spare();
        assert!(page.transport.is_server_silent());
        page.input(incoming);
        assert!(!page.transport.is_server_silent());
    }
}
