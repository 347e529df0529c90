//! The sockets by themselves.

mod foreign;

use seesaw_protocol::limits::SIGNAL_HEARTBEAT;

use super::*;

const START: Instant = Instant::from_micros(1_000_000);
const MICRO: Duration = Duration::from_micros(1);
const OWN: SocketId = SocketId(1);

fn signalling(seed: u64) -> Signalling {
    let room = RoomId::from_random(1);
    let me = PlayerId::from_random(2);
    Signalling::new(room, me, "a secret".into(), seed, START)
}

fn receive(signalling: &mut Signalling, now: Instant, id: SocketId, kind: Kind) -> ServerEvent {
    signalling.handle_message(now, id, Envelope::bare(kind))
}

/// The server returns the probe of the player's own socket.
fn echo(signalling: &mut Signalling, now: Instant) {
    let Socket { id, address, .. } = signalling.own_socket.clone().expect("it is open");
    let echo = Envelope { src: Some(address.to_peer_id()), ..Envelope::bare(Kind::Candidate) };
    signalling.handle_message(now, id, echo);
}

/// The sockets that were opened, the host addresses by their index, and those that were closed, since
/// the last call.
fn changes(signalling: &mut Signalling) -> (Vec<(SocketId, Option<u8>)>, Vec<SocketId>) {
    let mut opened = Vec::new();
    let mut closed = Vec::new();
    for command in signalling.take_commands() {
        match command {
            Command::OpenSocket { socket, address: Address::Host { index, .. }, .. } => {
                opened.push((socket, Some(index)));
            }
            Command::OpenSocket { socket, .. } => opened.push((socket, None)),
            Command::CloseSocket { socket } => closed.push(socket),
            _ => {}
        }
    }
    (opened, closed)
}

#[test]
fn a_closed_socket_is_opened_again_after_a_pause_that_doubles() {
    let mut signalling = signalling(7);
    let (opened, closed) = changes(&mut signalling);
    assert_eq!(opened, [(OWN, None)]);
    assert_eq!(closed, []);
    assert!(!signalling.is_open());
    assert!(!signalling.has_reached_server());
    assert!(signalling.has_socket(OWN));

    let mut now = START;
    let mut socket = OWN;
    let (first, longest) = limits::BACKOFF;
    for failures in 1..8 {
        signalling.handle_closed(now, socket);
        assert_eq!(signalling.own_socket(), None);
        assert_eq!(signalling.failures(), failures);

        let at = signalling.advance(now).expect("it tries again");
        let pause = (first * 2_u32.pow(failures - 1)).min(longest);
        assert!((pause / 2..=pause).contains(&at.saturating_since(now)), "failure {failures}");

        signalling.advance(at - MICRO);
        let (opened, closed) = changes(&mut signalling);
        assert_eq!(opened, []);
        assert_eq!(closed, []);

        signalling.advance(at);
        now = at;
        socket = signalling.own_socket().expect("it was opened");
        let (opened, closed) = changes(&mut signalling);
        assert_eq!(opened, [(socket, None)]);
        assert_eq!(closed, []);
    }

    receive(&mut signalling, now, socket, Kind::Open);
    assert!(signalling.is_open());
    assert!(signalling.has_reached_server());

    signalling.advance(now + SIGNAL_HEARTBEAT);
    assert_eq!(signalling.failures(), 0);
}

#[test]
fn a_server_that_accepts_each_socket_and_closes_it_is_asked_less_and_less_often() {
    let mut signalling = signalling(7);
    signalling.start_hosting(START);

    let mut now = START;
    let mut sockets = 0;
    while now < START + Duration::from_secs(60) {
        for (socket, _) in changes(&mut signalling).0 {
            receive(&mut signalling, now, socket, Kind::Open);
            signalling.handle_closed(now, socket);
            sockets += 1;
        }
        now = signalling.advance(now).expect("it tries again");
        signalling.advance(now);
    }

    assert!((30..70).contains(&sockets), "{sockets} sockets in a minute");
}

#[test]
fn a_host_whose_addresses_are_refused_asks_less_and_less_often() {
    let mut signalling = signalling(7);
    echo(&mut signalling, START);
    signalling.start_hosting(START);

    let mut now = START;
    let mut socket = SocketId(2);
    for failures in 1..8 {
        changes(&mut signalling);
        // The player's own socket is well.
        echo(&mut signalling, now);
        receive(&mut signalling, now, socket, Kind::Error);

        let at = signalling.host.as_ref().and_then(HostSockets::retry_at).expect("it tries again");
        let pause = (limits::BACKOFF.0 * 2_u32.pow(failures - 1)).min(limits::BACKOFF.1);
        assert!((pause / 2..=pause).contains(&at.saturating_since(now)), "failure {failures}");

        changes(&mut signalling);
        signalling.advance(at);
        now = at;
        socket = changes(&mut signalling).0[0].0;
    }
}

#[test]
fn players_do_not_all_come_back_in_the_same_moment() {
    let retry = |seed: u64| {
        let mut signalling = signalling(seed.wrapping_mul(0x9e37_79b9_7f4a_7c15));
        signalling.handle_closed(START, OWN);
        signalling.advance(START).expect("it tries again")
    };
    let first = (1..20).map(retry).min().expect("they all try again");
    let last = (1..20).map(retry).max().expect("they all try again");
    assert!(last.saturating_since(first) > limits::BACKOFF.0 / 4);
}

#[test]
fn each_socket_says_at_times_that_it_is_alive() {
    let mut signalling = signalling(7);
    signalling.start_hosting(START + MICRO);
    signalling.take_commands();
    let beat = START + SIGNAL_HEARTBEAT;

    for (now, heartbeats, next_wake) in [
        (beat - MICRO, 0, beat),
        (beat, 1, beat + MICRO),
        (beat + MICRO, 1, beat + SIGNAL_HEARTBEAT),
    ] {
        let wake = signalling.advance(now);

        // Each heartbeat comes with a message to oneself.
        assert_eq!(signalling.take_commands().len() / 2, heartbeats, "at {now:?}");
        assert_eq!(wake, Some(next_wake), "at {now:?}");
    }
}

#[test]
fn a_socket_on_which_nothing_comes_back_is_opened_again() {
    let mut signalling = signalling(7);
    receive(&mut signalling, START, OWN, Kind::Open);

    let mut now = START;
    for _ in 0..3 {
        now = now + SIGNAL_HEARTBEAT;
        signalling.advance(now);
        echo(&mut signalling, now);
    }
    let (opened, closed) = changes(&mut signalling);
    assert_eq!(opened, [(OWN, None)]);
    assert_eq!(closed, []);

    signalling.advance(now + SIGNAL_HEARTBEAT);
    signalling.handle_sleep(now + SIGNAL_HEARTBEAT, false);
    signalling.advance(now + 2 * SIGNAL_HEARTBEAT);
    let (opened, closed) = changes(&mut signalling);
    assert_eq!(opened, [], "the machine slept");
    assert_eq!(closed, [], "the machine slept");

    let lost_at = now + 3 * SIGNAL_HEARTBEAT;
    let reopen_at = signalling.advance(lost_at).expect("it tries again");
    let (opened, closed) = changes(&mut signalling);
    assert_eq!(opened, []);
    assert_eq!(closed, [OWN]);
    assert!(reopen_at <= lost_at + limits::BACKOFF.0);

    signalling.advance(reopen_at);
    assert_eq!(changes(&mut signalling).0.len(), 1);
}

#[test]
fn an_address_that_is_taken_or_refused_is_asked_for_again() {
    let mut signalling = signalling(7);
    signalling.take_commands();

    assert_eq!(receive(&mut signalling, START, OWN, Kind::IdTaken), ServerEvent::AddressTaken);
    let (opened, closed) = changes(&mut signalling);
    assert_eq!(opened, []);
    assert_eq!(closed, [OWN]);
    assert_eq!(signalling.advance(START), Some(START + limits::TAKEN_RETRY));

    signalling.retry(START);
    let second = signalling.own_socket().expect("the player did not want to wait");
    changes(&mut signalling);
    assert_eq!(receive(&mut signalling, START, second, Kind::Error), ServerEvent::Nothing);
    let (opened, closed) = changes(&mut signalling);
    assert_eq!(opened, []);
    assert_eq!(closed, [second]);
    assert_eq!(signalling.own_socket(), None);
    assert_eq!(signalling.failures(), 2);

    signalling.close();
    assert_eq!(signalling.advance(START + limits::BACKOFF.1), None, "it stays closed");
    let (opened, closed) = changes(&mut signalling);
    assert_eq!(opened, []);
    assert_eq!(closed, []);
}

#[test]
fn a_host_takes_the_first_address_that_is_free_and_goes_on_trying_for_a_lower_one() {
    let mut signalling = signalling(7);
    signalling.start_hosting(START);
    signalling.take_commands();

    // Two addresses are taken, and the third one is free.
    let mut socket = SocketId(2);
    for index in 0..2 {
        let notice = receive(&mut signalling, START, socket, Kind::IdTaken);
        assert_eq!(notice, ServerEvent::HostAddressTaken(index));
        let next = SocketId(socket.0 + 1);
        let (opened, closed) = changes(&mut signalling);
        assert_eq!(opened, [(next, Some(index + 1))]);
        assert_eq!(closed, [socket]);
        socket = next;
    }
    receive(&mut signalling, START, socket, Kind::Open);

    let retry = START + limits::HOST_ADDRESS_RETRY;
    signalling.advance(retry - MICRO);
    assert_eq!(changes(&mut signalling).0, []);
    signalling.advance(retry);
    assert_eq!(changes(&mut signalling).0, [(SocketId(5), Some(0))]);

    // The first one is still taken. The second one is free now, so the third one is given up.
    receive(&mut signalling, retry, SocketId(5), Kind::IdTaken);
    receive(&mut signalling, retry, SocketId(6), Kind::Open);
    let (opened, closed) = changes(&mut signalling);
    assert_eq!(opened, [(SocketId(6), Some(1))]);
    assert_eq!(closed, [SocketId(5), socket]);

    // A taken address is the last one that is better than the one that is held.
    signalling.advance(retry + limits::HOST_ADDRESS_RETRY);
    receive(&mut signalling, retry, SocketId(7), Kind::IdTaken);
    assert_eq!(changes(&mut signalling).0, [(SocketId(7), Some(0))]);

    signalling.stop_hosting();
    let (opened, closed) = changes(&mut signalling);
    assert_eq!(opened, []);
    assert_eq!(closed, [SocketId(6)]);
}

#[test]
fn a_host_address_that_was_taken_away_is_asked_for_again_after_a_pause() {
    let mut signalling = signalling(7);
    signalling.start_hosting(START);
    receive(&mut signalling, START, SocketId(2), Kind::Open);

    receive(&mut signalling, START, SocketId(2), Kind::IdTaken);
    assert!(!signalling.has_host_socket());

    signalling.take_commands();
    let retry = START + limits::HOST_ADDRESS_RETRY;
    signalling.advance(retry - MICRO);
    assert_eq!(changes(&mut signalling).0, []);

    signalling.advance(retry);
    assert_eq!(changes(&mut signalling).0, [(SocketId(3), Some(0))]);
}

#[test]
fn a_retry_is_put_off_while_the_server_has_not_answered_for_an_address() {
    let mut signalling = signalling(7);
    signalling.start_hosting(START);
    receive(&mut signalling, START, SocketId(2), Kind::IdTaken);
    signalling.take_commands();
    let retry = START + limits::HOST_ADDRESS_RETRY;
    assert!(signalling.advance(retry) > Some(retry));
    assert_eq!(changes(&mut signalling).0, []);
}

#[test]
fn a_socket_is_not_closed_for_its_silence_while_the_page_was_offline() {
    let mut signalling = signalling(7);
    signalling.advance(START + SIGNAL_HEARTBEAT);
    signalling.retry(START + 2 * SIGNAL_HEARTBEAT);
    signalling.advance(START + 2 * SIGNAL_HEARTBEAT);
    assert_eq!(signalling.own_socket(), Some(OWN));
}
