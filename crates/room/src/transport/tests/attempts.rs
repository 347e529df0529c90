//! When an attempt at a direct path begins and ends.

use super::*;
use crate::transport::direct::Direct;
use crate::transport::outbox::Outbox;

/// The present attempt fails. Returns whether the next attempt begins within seconds.
fn fails_and_tries_soon(page: &mut Page) -> bool {
    let link = page.connection();
    page.input(Input::LinkDown { link });
    assert!(page.commands.contains(&Command::Close { link }));
    page.pass(2 * limits::ATTEMPT_INTERVAL);
    page.transport.connection(LINK).is_some()
}

#[test]
fn failed_attempts_are_forgotten_when_the_network_of_either_end_changes() {
    for is_own_network in [true, false] {
        let (mut page, mut peer) = Page::linked();
        assert!(fails_and_tries_soon(&mut page));
        assert!(!fails_and_tries_soon(&mut page));

        if is_own_network {
            page.register(SOCKET);
        } else {
            peer.note(&mut page, &Note::Retry);
        }

        assert!(fails_and_tries_soon(&mut page));
    }
}

#[test]
fn failed_attempts_are_forgotten_once_a_direct_path_has_opened() {
    let (mut page, _) = Page::linked();
    assert!(fails_and_tries_soon(&mut page));
    page.input(Input::LinkUp { link: page.connection() });
    assert!(fails_and_tries_soon(&mut page));
}

#[test]
fn an_attempt_has_its_whole_time_whatever_became_of_the_attempt_before() {
    let (mut page, mut peer) = Page::linked();
    assert!(fails_and_tries_soon(&mut page));
    peer.note(&mut page, &Note::GivenUp { attempt: 1 });
    page.pass(limits::ATTEMPT_TIMEOUT - SECOND);
    assert_ne!(page.connection(), LINK);
}

#[test]
fn a_late_answer_does_not_shorten_the_first_attempt() {
    let mut page = Page::offering(WebRtc::Available);
    page.pass(5 * SECOND);
    Peer::answer(&mut page);
    assert_eq!(page.transport.next_wake(), Some(page.now + limits::ATTEMPT_TIMEOUT));
}

#[test]
fn a_new_offer_of_the_peer_closes_the_connection_of_its_former_offer() {
    let now = Instant::default();
    let outbox = &mut Outbox::new(WebRtc::Available);
    let mut direct = Direct::new(LINK, Side::Answerer, now);
    direct.receive_description(now, 1, "first".into(), outbox);
    direct.receive_description(now + limits::ATTEMPT_INTERVAL, 2, "second".into(), outbox);
    let outputs = Vec::from_iter(core::iter::from_fn(|| outbox.poll()));
    assert_eq!(count!(outputs, Output::Command(Command::Close { link: LINK })), 1);
}

#[test]
fn a_page_without_webrtc_does_not_keep_trying() {
    let mut page = Page::offering(WebRtc::Missing);
    Peer::answer(&mut page).note(&mut page, &Note::Retry);
    page.pass(limits::ATTEMPT_TIMEOUT);
    assert_eq!(page.transport.next_wake(), None);
}

#[test]
fn webrtc_counts_as_silent_only_while_a_description_is_overdue() {
    for (wait, meanwhile) in [(SECOND, WebRtc::Available), (limits::PLAIN_TIMEOUT, WebRtc::Silent)]
    {
        let mut page = Page::new(WebRtc::Available);
        page.command(Command::MakeOffer { link: LINK });
        page.pass(wait);
        assert_eq!(page.transport.webrtc(), meanwhile);
        page.describe();
        page.pass(limits::PLAIN_TIMEOUT);
        assert_eq!(page.transport.webrtc(), WebRtc::Available);
    }
}

#[test]
fn a_link_without_the_relay_ends_with_its_connection() {
    let mut page = Page::new(WebRtc::Available);
    page.command(Command::MakeOffer { link: LINK });
    page.input(Input::LinkDown { link: LINK });
    assert_eq!(page.transport.links().count(), 0);
}

#[test]
fn a_closed_link_leaves_no_connection_open() {
    let (mut page, _) = Page::linked();
    page.command(Command::Close { link: LINK });
    assert_eq!(page.commands, [Command::Close { link: LINK }]);
}

#[test]
fn the_peer_is_told_once_that_an_attempt_has_failed() {
    let (mut page, _) = Page::linked();
    assert!(fails_and_tries_soon(&mut page));
    assert_eq!(page.frames, [SOCKET]);
}
