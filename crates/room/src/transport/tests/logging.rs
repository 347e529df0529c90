//! What a transport logs about its paths.

use seesaw_protocol::signalling::{Candidate, Envelope, Kind};

use super::*;
use crate::logging::tests::{logged, warned};

/// The peer's answer, with its candidates.
const ANSWER: &str = "a=candidate:1 1 udp 1 10.0.0.2 9 typ host\r\n\
    a=candidate:2 1 udp 1 192.0.2.2 9 typ srflx raddr 10.0.0.2 rport 9\r\n";

fn local_candidate() -> Candidate {
    Candidate {
        candidate: "candidate:1 1 udp 1 10.0.0.1 9 typ host".into(),
        sdp_mid: None,
        sdp_m_line_index: None,
        username_fragment: None,
    }
}

fn gather_local_candidate(page: &mut Page) {
    page.input(Input::Gathered { link: LINK, candidate: local_candidate() });
}

#[test]
fn a_failed_attempt_names_the_kinds_of_candidate_and_no_address() {
    let (mut page, mut peer) = Page::linked();
    gather_local_candidate(&mut page);
    peer.note(&mut page, &Note::Description { attempt: 1, sdp: ANSWER.into() });
    assert_eq!(
        warned(|| page.pass(limits::ATTEMPT_TIMEOUT)),
        ["link 1 stays on the relay: the attempt timed out after 10.0 s. \
         ICE candidates of this page: local; of the other page: local, STUN"]
    );
}

#[test]
fn a_link_without_a_relay_names_its_candidates_unless_it_had_opened() {
    for has_opened in [false, true] {
        let mut page = Page::new(WebRtc::Available);
        page.command(Command::MakeOffer { link: LINK });
        let answer = Description { kind: "answer".into(), sdp: ANSWER.into() };
        page.command(Command::TakeAnswer { link: LINK, answer });
        if has_opened {
            page.input(Input::LinkUp { link: LINK });
        }

        let line = "link 1 found no WebRTC path, and has no relay. \
            ICE candidates of this page: none; of the other page: local, STUN";
        let expected: &[&str] = if has_opened { &[] } else { &[line] };
        assert_eq!(logged(|| page.command(Command::Close { link: LINK })), expected);
    }
}

#[test]
fn each_change_of_path_is_logged() {
    let (mut page, _) = Page::linked();

    let at_opening = logged(|| page.input(Input::LinkUp { link: LINK }));
    assert!(at_opening.is_empty(), "the link still counts as relayed: {at_opening:?}");

    let lines = logged(|| {
        for bytes in [b"one", b"two"] {
            page.input(Input::Received { link: LINK, channel: Channel::Live, bytes: bytes.into() });
        }
        page.input(Input::LinkDown { link: LINK });
    });
    assert_eq!(
        lines,
        [
            "link 1 now uses WebRTC",
            "link 1 lost its WebRTC path, and tries the relay: the WebRTC connection failed or was closed",
        ]
    );
}

#[test]
fn only_a_socket_that_drops_binary_messages_is_reported() {
    for carries_binary in [false, true] {
        let mut page = Page::new(WebRtc::Available);
        page.register(SOCKET);
        if carries_binary {
            page.frame(SOCKET, &Frame::Probe);
        }

        let lines = logged(|| {
            for _ in 0..3 {
                page.pass(5 * SECOND);
                page.input(Input::Signalled {
                    socket: SOCKET,
                    envelope: Envelope::bare(Kind::Heartbeat),
                });
            }
        });

        assert_eq!(lines.len(), usize::from(!carries_binary), "{lines:?}");
    }
}

#[test]
fn a_link_that_either_end_restricts_to_the_relay_never_warns() {
    for (has_own_candidate, answer) in [(false, "v=0"), (false, ANSWER), (true, "v=0")] {
        let (mut page, mut peer) = Page::linked();
        if has_own_candidate {
            gather_local_candidate(&mut page);
        }
        peer.note(&mut page, &Note::Description { attempt: 1, sdp: answer.into() });

        let warnings = warned(|| page.pass(limits::ATTEMPT_TIMEOUT));

        assert_eq!(warnings, [""; 0]);
    }
}

#[test]
fn a_link_without_a_relay_logs_why_it_is_down() {
    let never_opened = "link 1 found no WebRTC path, and has no relay. \
        ICE candidates of this page: local; of the other page: local";
    let lost = "link 1 is down: its WebRTC connection failed or was closed, and it has no relay";
    for (has_opened, line) in [(false, never_opened), (true, lost)] {
        let mut page = Page::new(WebRtc::Available);
        page.command(Command::MakeOffer { link: LINK });
        let answer = Description { kind: "answer".into(), sdp: "v=0".into() };
        page.command(Command::TakeAnswer { link: LINK, answer });
        gather_local_candidate(&mut page);
        page.command(Command::TakeCandidate { link: LINK, candidate: local_candidate() });
        if has_opened {
            page.input(Input::LinkUp { link: LINK });
        }

        let lines = logged(|| page.input(Input::LinkDown { link: LINK }));

        assert_eq!(lines, [line]);
    }
}

#[test]
fn a_probe_that_is_still_on_its_way_is_not_logged_as_lost() {
    let mut page = Page::new(WebRtc::Available);
    page.register(SOCKET);
    let heartbeat = Input::Signalled { socket: SOCKET, envelope: Envelope::bare(Kind::Heartbeat) };

    let lines = logged(|| page.input(heartbeat));

    assert_eq!(lines, [""; 0]);
}
