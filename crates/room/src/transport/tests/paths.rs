//! What a link forgets when its peer answers or its path changes.

use super::*;

#[test]
fn an_answer_on_either_path_ends_the_wait_and_tells_the_session_the_path() {
    let (mut page, mut peer) = Page::linked();

    page.ping();
    peer.send(&mut page, Content::Control, b"an answer");
    page.input(Input::LinkUp { link: LINK });
    assert!(page.is_relayed);
    assert_eq!(page.transport.next_wake(), None);

    page.ping();
    page.input(Input::Received { link: LINK, channel: Channel::Live, bytes: b"a pong".into() });
    assert!(!page.is_relayed);
    assert_eq!(page.transport.next_wake(), None);
}

#[test]
fn a_new_direct_path_is_neither_doubted_nor_congested_because_the_former_path_was() {
    let (mut page, _) = Page::linked();
    page.input(Input::LinkUp { link: LINK });
    page.input(Input::Congested { link: LINK });
    page.ping();
    page.pass(limits::DOUBT_AFTER);
    page.input(Input::LinkDown { link: LINK });
    page.pass(2 * limits::ATTEMPT_INTERVAL);
    page.clear();

    page.input(Input::LinkUp { link: page.connection() });
    page.ping();

    assert_eq!(page.frames, []);
    assert_eq!(page.inputs, []);
}

#[test]
fn a_direct_path_is_congested_until_it_has_drained() {
    let (mut page, _) = Page::linked();
    page.input(Input::LinkUp { link: LINK });
    let inputs = [Input::Congested { link: LINK }, Input::Drained { link: LINK }];

    for input in &inputs {
        page.input(input.clone());
    }

    assert_eq!(page.inputs, inputs);
}

#[test]
fn large_messages_are_acknowledged_once() {
    let (mut page, mut peer) = Page::linked();
    for length in [limits::ACKNOWLEDGE_BYTES / 2, limits::ACKNOWLEDGE_BYTES / 2, 1] {
        peer.send(&mut page, Content::Control, &alloc::vec![0; length]);
    }
    assert_eq!(page.frames, [SOCKET]);
}

#[test]
fn a_link_sends_its_messages_again_only_once_for_a_new_socket() {
    let (mut page, _) = Page::linked();
    page.register(SOCKET);
    page.pass(SECOND);
    assert_eq!(page.frames, [SOCKET; 3], "a probe, a request to resend, and its own messages");
}

/// The peer asks for the relay, this long after it was last heard on the direct path. Returns whether a count and a
/// pong then take the relay.
fn what_takes_the_relay(is_behind: bool, since_heard: Duration) -> [bool; 2] {
    let (mut page, mut peer) = Page::linked();
    page.input(Input::LinkUp { link: LINK });
    page.transport.set_behind(is_behind);
    page.input(Input::Received { link: LINK, channel: Channel::Live, bytes: b"a ping".into() });
    page.pass(since_heard);
    peer.needs_relay = true;
    peer.send(&mut page, Content::Control, b"a checksum");

    let pong = peer::encode(&Message::Pong { nonce: u32::MAX, now: crate::limits::LATEST_TIME });
    [b"a count".to_vec(), pong.unwrap()].map(|bytes| {
        page.clear();
        page.command(Command::Send { link: LINK, channel: Channel::Live, bytes: bytes.into() });
        !page.frames.is_empty()
    })
}

#[test]
fn a_host_that_is_behind_sends_only_pongs_through_the_relay_to_a_guest_that_it_still_hears() {
    assert_eq!(what_takes_the_relay(true, Duration::ZERO), [false, true]);
}

#[test]
fn a_dead_path_moves_to_the_relay_at_once_even_if_the_host_is_behind() {
    assert_eq!(what_takes_the_relay(true, limits::DOUBT_AFTER), [true, true]);
}

#[test]
fn a_path_that_fails_in_one_direction_moves_to_the_relay_at_once() {
    assert_eq!(what_takes_the_relay(false, Duration::ZERO), [true, true]);
}
