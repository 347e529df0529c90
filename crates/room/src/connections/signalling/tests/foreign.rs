//! The sockets at somebody else's server, which may return no probes and may refuse a busy address.

use super::*;

const MINUTE: Duration = Duration::from_secs(60);

fn count_probes(signalling: &mut Signalling) -> usize {
    let is_probe = |command: &Command| matches!(command, Command::Signal { envelope, .. } if envelope.kind == Kind::Candidate);
    signalling.take_commands().into_iter().filter(is_probe).count()
}

/// Lets the time pass without any message of the server, and returns the new time.
fn pass(signalling: &mut Signalling, mut now: Instant, span: Duration) -> Instant {
    let end = now + span;
    while let Some(wake) = signalling.advance(now).filter(|&wake| wake <= end) {
        now = wake;
    }
    end
}

/// A host whose two sockets are registered, and have never had an echo.
fn host_without_echoes() -> (Signalling, Instant) {
    let mut signalling = signalling(7);
    signalling.start_hosting(START);
    for socket in [OWN, SocketId(2)] {
        receive(&mut signalling, START, socket, Kind::Open);
    }
    signalling.take_commands();
    let now = pass(&mut signalling, START, MINUTE);
    (signalling, now)
}

#[test]
fn sockets_stay_open_at_a_server_that_drops_probes() {
    let (mut signalling, now) = host_without_echoes();

    assert_eq!(changes(&mut signalling), (Vec::new(), Vec::new()));
    assert_eq!(signalling.echoes(), Echoes::Missing);
    pass(&mut signalling, now, MINUTE);
    assert_eq!(count_probes(&mut signalling), 0);
    assert!(signalling.is_open());
}

#[test]
fn a_server_that_closes_the_socket_at_a_probe_gets_another_only_when_open_is_late() {
    let mut signalling = signalling(7);
    receive(&mut signalling, START, OWN, Kind::Open);
    signalling.handle_closed(START, OWN);
    signalling.take_commands();

    let now = pass(&mut signalling, START, limits::BACKOFF.0);
    assert!(signalling.own_socket().is_some());
    assert_eq!(count_probes(&mut signalling), 0);

    let now = pass(&mut signalling, now, SIGNAL_HEARTBEAT);
    assert_eq!(count_probes(&mut signalling), 1);

    // The finding was wrong: this is the open-source server, which sends no `OPEN` after a takeover.
    echo(&mut signalling, now);
    assert!(signalling.is_open());
    assert_eq!(signalling.echoes(), Echoes::Work);
}

#[test]
fn a_report_that_the_own_address_is_absent_is_no_echo() {
    let (mut signalling, now) = host_without_echoes();
    let src = signalling.own_socket.as_ref().map(|socket| socket.address.to_peer_id());

    signalling.handle_message(now, OWN, Envelope { src, ..Envelope::bare(Kind::Expire) });

    assert_eq!(signalling.echoes(), Echoes::Missing);
}

#[test]
fn an_outage_switches_no_probe_off() {
    let mut signalling = signalling(7);
    signalling.handle_closed(START, OWN);
    let now = pass(&mut signalling, START, MINUTE);
    assert_eq!(signalling.echoes(), Echoes::Unknown);

    signalling.retry(now);
    echo(&mut signalling, now);
    let socket = signalling.own_socket().unwrap();
    pass(&mut signalling, now, MINUTE);

    assert!(!signalling.has_socket(socket));
    assert_eq!(signalling.echoes(), Echoes::Work);
}

#[test]
fn sockets_without_echoes_are_replaced_after_a_sleep_or_in_a_new_network() {
    let sleep: fn(&mut Signalling, Instant) = |signalling, now| signalling.handle_sleep(now, false);
    let change_network: fn(&mut Signalling, Instant) = |signalling, now| {
        for socket in [OWN, SocketId(2)] {
            signalling.replace_if_untestable(now, socket);
        }
    };
    for disturb in [sleep, change_network] {
        let (mut signalling, now) = host_without_echoes();

        disturb(&mut signalling, now);
        signalling.advance(now);

        let (opened, closed) = changes(&mut signalling);
        assert_eq!(closed, [OWN, SocketId(2)]);
        assert_eq!(opened, [(SocketId(3), None), (SocketId(4), Some(0))]);

        let (mut signalling, now) = host_without_echoes();
        echo(&mut signalling, now);
        disturb(&mut signalling, now);
        assert_eq!(changes(&mut signalling), (Vec::new(), Vec::new()), "echoes test these sockets");
    }
}

#[test]
fn a_brief_sleep_costs_a_host_without_echoes_neither_its_sockets_nor_its_address() {
    let (mut signalling, now) = host_without_echoes();

    signalling.handle_sleep(now, true);

    assert_eq!(changes(&mut signalling), (Vec::new(), Vec::new()));
    assert!(signalling.has_first_host_address());
}

/// How many sockets a host opens for one address in its third minute, while the server refuses all of them.
fn count_attempts(is_foreign: bool, refused: Option<u8>, refusal: Kind) -> usize {
    let mut signalling = signalling(7);
    if is_foreign {
        signalling.record_foreign_server();
    }
    signalling.start_hosting(START);

    let mut now = START;
    let mut attempts = 0;
    // At first a vanished host holds the first address, so this host gets the second.
    let mut is_first_attempt = refused == Some(0);
    while now < START + 3 * MINUTE {
        let (opened, _) = changes(&mut signalling);
        for &(socket, index) in &opened {
            let kind = match index {
                _ if index != refused => Kind::Open,
                _ if core::mem::take(&mut is_first_attempt) => Kind::IdTaken,
                _ => refusal,
            };
            receive(&mut signalling, now, socket, kind);
            attempts += usize::from(index == refused && now >= START + 2 * MINUTE);
        }
        if opened.is_empty() {
            now = signalling.advance(now).expect("it tries again");
            signalling.advance(now);
        }
    }
    attempts
}

#[test]
fn pauses_grow_after_each_kind_of_refusal_and_keep_their_limits_at_our_server() {
    for refused in [None, Some(0)] {
        for refusal in [Kind::IdTaken, Kind::Error] {
            let case = (refused, refusal);

            assert!((2..=4).contains(&count_attempts(true, refused, refusal)), "{case:?}");
            assert!(count_attempts(false, refused, refusal) >= 12, "{case:?}");
        }
    }
}
