//! The rules of `PeerServer`'s protocol, one test each, and the rules in which this broker differs.

use core::time::Duration;

use crate::support::{Effect, Realm, notification, open, relayed, source, to};
use broker::{
    CloseReason, Config, ConnectParams, ConnectRefusal, DeliveryFailure, Event, Input, PeerId,
    Rate, SocketId, limits,
};
use seesaw_protocol::signalling::{Envelope, Kind};
use seesaw_protocol::time::Instant;

fn realm() -> Realm {
    Realm::new(Config::default())
}

fn sent(socket: u64, message: Envelope<u32>) -> Vec<Effect> {
    vec![Effect::Sent(socket, message)]
}

fn refused(socket: u64, refusal: ConnectRefusal) -> Vec<Effect> {
    vec![Effect::Refused(socket, refusal)]
}

fn id(text: &str) -> PeerId {
    PeerId::new(text).expect("a short id")
}

#[test]
fn a_registered_client_receives_open() {
    let mut realm = realm();
    assert_eq!(realm.connect(1, "alice", "secret"), sent(1, open()));
    assert_eq!(realm.ids(), ["alice"]);
    assert_eq!(realm.events, [Event::Registered { socket: SocketId(1), id: id("alice") }]);
}

#[test]
fn missing_parameters_are_refused_before_the_key_is_checked() {
    for (key, id, token) in [("", "a", "t"), ("peerjs", "", "t"), ("wrong", "a", "")] {
        let params = ConnectParams { key: key.into(), ..ConnectParams::new(id, token) };
        assert_eq!(realm().connect_with(1, params), refused(1, ConnectRefusal::Incomplete));
    }
    assert_eq!(
        ConnectRefusal::Incomplete.to_string(),
        "No id, token, or key supplied to websocket server"
    );
    assert_eq!(ConnectRefusal::Incomplete.kind(), Kind::Error);
}

#[test]
fn a_wrong_key_is_refused() {
    let params = ConnectParams { key: "other".into(), ..ConnectParams::new("alice", "secret") };
    assert_eq!(realm().connect_with(1, params), refused(1, ConnectRefusal::InvalidKey));
    assert_eq!(ConnectRefusal::InvalidKey.to_string(), "Invalid key provided");
}

#[test]
fn overlong_ids_and_tokens_are_refused() {
    let long_id = "x".repeat(limits::PEER_ID_BYTES + 1);
    let long_token = "x".repeat(limits::TOKEN_BYTES + 1);
    assert_eq!(realm().connect(1, &long_id, "t"), refused(1, ConnectRefusal::TooLong));
    assert_eq!(realm().connect(1, "alice", &long_token), refused(1, ConnectRefusal::TooLong));
}

#[test]
fn a_full_realm_refuses_new_clients_but_lets_a_registered_client_resume() {
    let mut realm =
        Realm::new(Config { max_clients: 1, ..Config::default() }).with_clients(&[(1, "alice")]);
    assert_eq!(realm.connect(2, "bob", "token"), refused(2, ConnectRefusal::Full));
    assert_eq!(ConnectRefusal::Full.to_string(), "Server has reached its concurrent user limit");
    assert!(realm.connect(3, "alice", "token").contains(&Effect::Sent(3, open())));
}

#[test]
fn a_taken_id_is_refused_and_its_client_stays_registered() {
    let mut realm = realm().with_clients(&[(1, "alice"), (2, "bob")]);
    assert_eq!(realm.connect(3, "alice", "other"), refused(3, ConnectRefusal::IdTaken));
    assert_eq!(ConnectRefusal::IdTaken.kind(), Kind::IdTaken);
    let effects = realm.receive(2, to(Kind::Offer, "alice", 7));
    assert_eq!(effects, sent(1, relayed(Kind::Offer, "bob", "alice", 7)));
}

#[test]
fn messages_from_a_refused_socket_are_ignored() {
    let mut realm = realm().with_clients(&[(1, "alice")]);
    realm.connect(2, "alice", "other");
    assert_eq!(realm.receive(2, to(Kind::Offer, "alice", 1)), []);
    assert_eq!(realm.close(2), []);
    assert_eq!(realm.ids(), ["alice"]);
}

#[test]
fn a_relayed_message_carries_the_senders_own_id() {
    let mut realm = realm().with_clients(&[(1, "alice"), (2, "bob")]);
    for kind in [Kind::Offer, Kind::Answer, Kind::Candidate, Kind::Leave, Kind::Expire] {
        let forged = Envelope { src: Some("mallory".into()), ..to(kind, "bob", 7) };
        assert_eq!(realm.receive(1, forged), sent(2, relayed(kind, "alice", "bob", 7)));
    }
}

#[test]
fn a_message_to_the_sender_itself_is_delivered() {
    let mut realm = realm().with_clients(&[(1, "alice")]);
    let effects = realm.receive(1, to(Kind::Offer, "alice", 7));
    assert_eq!(effects, sent(1, relayed(Kind::Offer, "alice", "alice", 7)));
}

#[test]
fn server_only_and_unknown_kinds_are_ignored() {
    let mut realm = realm().with_clients(&[(1, "alice"), (2, "bob")]);
    for kind in [Kind::Open, Kind::IdTaken, Kind::Error, Kind::Heartbeat, Kind::Unknown] {
        assert_eq!(realm.receive(1, to(kind, "bob", 7)), []);
    }
    assert_eq!(realm.ids(), ["alice", "bob"]);
}

#[test]
fn queued_messages_are_delivered_in_order_right_after_open() {
    let mut realm = realm().with_clients(&[(1, "alice"), (2, "bob")]);
    assert_eq!(realm.receive(1, to(Kind::Offer, "carol", 1)), []);
    assert_eq!(realm.receive(2, to(Kind::Offer, "carol", 2)), []);
    assert_eq!(realm.receive(1, to(Kind::Candidate, "carol", 3)), []);
    let expected = [
        open(),
        relayed(Kind::Offer, "alice", "carol", 1),
        relayed(Kind::Offer, "bob", "carol", 2),
        relayed(Kind::Candidate, "alice", "carol", 3),
    ];
    assert_eq!(
        realm.connect(3, "carol", "token"),
        expected.map(|message| Effect::Sent(3, message)).to_vec()
    );
    assert_eq!(realm.broker.queued_bytes(), 0);
    assert_eq!(realm.advance(Duration::from_secs(10)), [], "a delivered message does not expire");
}

#[test]
fn leave_expire_and_messages_without_a_destination_are_not_queued() {
    let mut realm = realm().with_clients(&[(1, "alice")]);
    assert_eq!(realm.receive(1, to(Kind::Leave, "carol", 1)), []);
    assert_eq!(realm.receive(1, to(Kind::Expire, "carol", 1)), []);
    assert_eq!(realm.receive(1, to(Kind::Offer, "", 1)), []);
    assert_eq!(realm.receive(1, Envelope::bare(Kind::Candidate)), []);
    assert_eq!(realm.broker.queued_bytes(), 0);
}

#[test]
fn each_sender_to_an_absent_peer_receives_one_expire() {
    let mut realm = realm().with_clients(&[(1, "alice"), (2, "bob")]);
    realm.receive(1, to(Kind::Offer, "carol", 1));
    realm.receive(1, to(Kind::Candidate, "carol", 2));
    realm.receive(1, to(Kind::Offer, "dave", 3));
    assert_eq!(realm.advance(Duration::from_secs(2)), []);
    realm.receive(2, to(Kind::Offer, "carol", 4));

    let early = realm.advance(Duration::from_secs(3));
    assert_eq!(
        early,
        [
            Effect::Sent(1, notification(Kind::Expire, "carol", "alice")),
            Effect::Sent(1, notification(Kind::Expire, "dave", "alice")),
        ]
    );
    let late = realm.advance(Duration::from_secs(2));
    assert_eq!(late, sent(2, notification(Kind::Expire, "carol", "bob")));
    assert_eq!(realm.broker.queued_bytes(), 0);
    assert_eq!(realm.connect(3, "carol", "token"), sent(3, open()), "expired messages are gone");
}

#[test]
fn a_sender_that_left_is_not_notified() {
    let mut realm = realm().with_clients(&[(1, "alice")]);
    realm.receive(1, to(Kind::Offer, "carol", 1));
    realm.close(1);
    assert_eq!(realm.advance(Duration::from_secs(6)), []);
}

#[test]
fn a_sender_that_resumed_is_notified_on_its_new_socket() {
    let mut realm = realm().with_clients(&[(1, "alice")]);
    realm.receive(1, to(Kind::Offer, "carol", 1));
    realm.close(1);
    realm.connect(2, "alice", "token");
    let effects = realm.advance(Duration::from_secs(6));
    assert_eq!(effects, sent(2, notification(Kind::Expire, "carol", "alice")));
}

#[test]
fn a_closed_socket_frees_its_id_at_once_and_notifies_nobody() {
    let mut realm = realm().with_clients(&[(1, "alice"), (2, "bob")]);
    assert_eq!(realm.close(1), []);
    assert_eq!(realm.connect(3, "alice", "other"), sent(3, open()));
}

#[test]
fn the_same_token_resumes_with_open_and_closes_the_old_socket() {
    let mut realm = realm().with_clients(&[(1, "alice"), (2, "bob")]);
    assert_eq!(
        realm.connect(3, "alice", "token"),
        [Effect::Closed(1, CloseReason::Replaced), Effect::Sent(3, open())]
    );
    let effects = realm.receive(2, to(Kind::Offer, "alice", 7));
    assert_eq!(effects, sent(3, relayed(Kind::Offer, "bob", "alice", 7)));
    let replaced = SocketId(1);
    let socket = SocketId(3);
    assert!(realm.events.contains(&Event::Resumed { socket, id: id("alice"), replaced }));
}

#[test]
fn the_old_socket_of_a_resumed_client_can_neither_send_nor_unregister_it() {
    let mut realm = realm().with_clients(&[(1, "alice"), (2, "bob")]);
    realm.connect(3, "alice", "token");
    assert_eq!(realm.receive(1, to(Kind::Offer, "bob", 7)), []);
    assert_eq!(realm.receive(1, Envelope::bare(Kind::Leave)), []);
    assert_eq!(realm.close(1), []);
    assert_eq!(realm.ids(), ["alice", "bob"]);
}

/// `PeerServer` keeps the socket open after a `LEAVE` without a destination. The old client can
/// then send under the id of the client that registered it next, and unregisters it by closing.
#[test]
fn a_client_that_left_can_neither_send_as_nor_unregister_the_next_client_of_its_id() {
    for leave in [Envelope::bare(Kind::Leave), to(Kind::Leave, "", 1)] {
        let mut realm = realm().with_clients(&[(1, "alice"), (2, "bob")]);
        assert_eq!(realm.receive(1, leave), [Effect::Closed(1, CloseReason::Left)]);
        assert_eq!(realm.connect(3, "alice", "other"), sent(3, open()));

        assert_eq!(realm.receive(1, to(Kind::Offer, "bob", 7)), []);
        assert_eq!(realm.close(1), []);
        let effects = realm.receive(2, to(Kind::Offer, "alice", 7));
        assert_eq!(effects, sent(3, relayed(Kind::Offer, "bob", "alice", 7)));
    }
}

/// A client that asks for a lease of `seconds` seconds.
fn with_lease(id: &str, seconds: u64) -> ConnectParams {
    ConnectParams { lease: Some(Duration::from_secs(seconds)), ..ConnectParams::new(id, "token") }
}

#[test]
fn a_silent_client_loses_its_id_and_its_socket() {
    let mut realm = realm().with_clients(&[(1, "alice")]);
    assert_eq!(realm.advance(Duration::from_secs(89)), []);
    assert_eq!(realm.advance(Duration::from_secs(1)), [Effect::Closed(1, CloseReason::TimedOut)]);
    assert_eq!(realm.ids(), [""; 0]);
    assert_eq!(realm.broker.next_wake(), None);
}

/// Browsers run the timers of a hidden page once a minute.
#[test]
fn a_page_that_sends_a_heartbeat_once_a_minute_stays() {
    let mut realm = realm().with_clients(&[(1, "alice")]);
    for _ in 0..10 {
        assert_eq!(realm.advance(Duration::from_millis(60_500)), []);
        realm.receive(1, Envelope::bare(Kind::Heartbeat));
    }
    assert_eq!(realm.ids(), ["alice"]);
}

#[test]
fn a_client_that_asked_for_a_lease_loses_its_id_at_its_end() {
    let mut realm = realm().with_clients(&[(1, "alice")]);
    realm.connect_with(2, with_lease("bob", 15));
    assert_eq!(realm.advance(Duration::from_secs(14)), []);
    realm.receive(2, Envelope::bare(Kind::Heartbeat));
    assert_eq!(realm.advance(Duration::from_secs(14)), []);
    assert_eq!(realm.advance(Duration::from_secs(1)), [Effect::Closed(2, CloseReason::TimedOut)]);
    assert_eq!(realm.ids(), ["alice"]);
}

#[test]
fn a_lease_is_neither_longer_than_the_alive_timeout_nor_shorter_than_the_shortest() {
    for (asked, granted) in [(1, 6), (3_600, 90)] {
        let mut realm = realm();
        realm.connect_with(1, with_lease("alice", asked));
        assert_eq!(realm.advance(Duration::from_secs(granted - 1)), []);
        let effects = realm.advance(Duration::from_secs(1));
        assert_eq!(effects, [Effect::Closed(1, CloseReason::TimedOut)]);
    }
}

#[test]
fn anything_that_a_client_sends_is_a_sign_of_life() {
    let mut realm = realm().with_clients(&[(1, "alice"), (2, "bob"), (3, "carol")]);
    for _ in 0..6 {
        realm.receive(1, Envelope::bare(Kind::Heartbeat));
        realm.receive(2, to(Kind::Candidate, "alice", 1));
        realm.input(Input::Frame { socket: SocketId(3), bytes: 6 });
        assert_eq!(realm.advance(Duration::from_secs(89)), []);
    }
}

#[test]
fn the_sender_of_a_message_to_a_full_outbox_receives_expire_and_the_slow_reader_stays() {
    let mut realm = realm().with_clients(&[(1, "alice"), (2, "bob")]);
    let undelivered = |kind| Input::Undelivered {
        socket: SocketId(2),
        message: relayed(kind, "alice", "bob", 7),
        failure: DeliveryFailure::Full,
    };
    let effects = realm.input(undelivered(Kind::Offer));
    assert_eq!(effects, sent(1, notification(Kind::Expire, "bob", "alice")));
    assert_eq!(realm.ids(), ["alice", "bob"]);
    assert!(realm.events.contains(&Event::OutboxFull { socket: SocketId(2) }));
    // Otherwise two full outboxes would notify each other for ever.
    assert_eq!(realm.input(undelivered(Kind::Expire)), []);
}

#[test]
fn the_sender_of_a_message_to_a_closed_socket_receives_leave() {
    let mut realm = realm().with_clients(&[(1, "alice"), (2, "bob")]);
    let message = relayed(Kind::Offer, "alice", "bob", 7);
    let failure = DeliveryFailure::Gone;
    let undelivered =
        || Input::Undelivered { socket: SocketId(2), message: message.clone(), failure };
    let leave = notification(Kind::Leave, "bob", "alice");
    let expected = [Effect::Closed(2, CloseReason::Gone), Effect::Sent(1, leave.clone())];
    assert_eq!(realm.input(undelivered()), expected);
    assert_eq!(realm.ids(), ["alice"]);

    // A further message of that socket does not affect the client's new socket.
    realm.connect(3, "bob", "token");
    assert_eq!(realm.input(undelivered()), sent(1, leave));
    assert_eq!(realm.ids(), ["alice", "bob"]);
}

/// A client may send 10,000 bytes at once and 1,000 a second.
fn with_client_rate() -> Config {
    let client_rate = Rate { burst_bytes: 10_000, bytes_per_second: 1_000 };
    Config { client_rate, ..Config::default() }
}

/// When the socket of the last effect may be read again.
fn paused_until(effects: &[Effect], socket: u64) -> Option<Instant> {
    match effects.last() {
        Some(Effect::Paused(paused, until)) if *paused == socket => Some(*until),
        _ => None,
    }
}

#[test]
fn a_client_that_sends_too_much_is_paused_and_affects_no_other() {
    let mut realm = Realm::new(with_client_rate()).with_clients(&[(1, "alice"), (2, "bob")]);
    for _ in 0..10 {
        let effects = realm.receive_bytes(1, to(Kind::Candidate, "bob", 1), 744);
        let relayed = relayed(Kind::Candidate, "alice", "bob", 1);
        assert_eq!(effects, sent(2, relayed), "a message of 744 bytes is charged as 1,000");
    }
    let effects = realm.receive_bytes(1, to(Kind::Heartbeat, "bob", 1), 744);
    assert_eq!(paused_until(&effects, 1), Some(realm.now + Duration::from_secs(1)));
    assert_eq!(realm.receive(2, to(Kind::Offer, "bob", 1)).len(), 1);
}

#[test]
fn frames_that_are_no_messages_are_charged_too() {
    let mut realm = Realm::new(with_client_rate()).with_clients(&[(1, "alice")]);
    let ping = || Input::Frame { socket: SocketId(1), bytes: 6 };
    let allowed = (0..1_000).take_while(|_| realm.input(ping()).is_empty()).count();
    assert_eq!(allowed, 10_000 / 262);
}

#[test]
fn a_client_that_comes_back_is_still_paused() {
    for closes_first in [true, false] {
        let mut realm = Realm::new(with_client_rate()).with_clients(&[(1, "alice")]);
        realm.receive_bytes(1, to(Kind::Heartbeat, "", 1), 20_000);
        if closes_first {
            realm.close(1);
        }
        let effects = realm.connect(2, "alice", "token");
        assert!(paused_until(&effects, 2) > Some(realm.now), "{effects:?}");
    }
}

#[test]
fn a_pause_does_not_count_as_silence() {
    let mut realm = Realm::new(with_client_rate());
    realm.connect_with(1, with_lease("alice", 10));
    let effects = realm.receive_bytes(1, to(Kind::Heartbeat, "", 1), 39_744);
    assert_eq!(paused_until(&effects, 1), Some(realm.now + Duration::from_secs(30)));
    assert_eq!(realm.advance(Duration::from_secs(39)), []);
    assert_eq!(realm.advance(Duration::from_secs(1)), [Effect::Closed(1, CloseReason::TimedOut)]);
}

#[test]
fn all_clients_of_a_source_share_its_rate_and_other_sources_are_not_affected() {
    let source_rate = Rate { burst_bytes: 100_000, bytes_per_second: 10_000 };
    let mut realm = Realm::new(Config { source_rate, ..Config::default() });
    for (socket, from, id) in [(1, 1, "alice"), (2, 1, "bob"), (3, 2, "carol")] {
        realm.connect_from(source(from), socket, ConnectParams::new(id, "token"));
    }
    let heartbeat = || to(Kind::Heartbeat, "", 1);
    assert_eq!(realm.receive_bytes(1, heartbeat(), 60_000), []);
    assert!(paused_until(&realm.receive_bytes(2, heartbeat(), 60_000), 2).is_some());
    assert_eq!(realm.receive_bytes(3, heartbeat(), 60_000), []);
    let params = ConnectParams::new("dave", "token");
    let effects = realm.connect_from(source(1), 4, params.clone());
    assert_eq!(effects, refused(4, ConnectRefusal::RateLimited));
    assert_eq!(realm.connect_from(source(2), 5, params), sent(5, open()));
}

#[test]
fn a_flood_of_requests_does_not_lock_an_address_out_for_longer_than_it_lasts() {
    let source_rate = Rate { burst_bytes: 100_000, bytes_per_second: 10_000 };
    let mut realm = Realm::new(Config { source_rate, ..Config::default() });
    let request = |realm: &mut Realm| realm.broker.charge_source(realm.now, source(1), 744);
    assert_eq!((0..5_000).filter(|_| request(&mut realm).is_ok()).count(), 101);
    realm.now = realm.now + Duration::from_millis(101);
    assert_eq!(request(&mut realm), Ok(()));
    let alice = ConnectParams::new("alice", "token");
    let connected = realm.connect_from(source(1), 0, alice);
    assert_eq!(connected, sent(0, open()), "the request that opened the socket does not count");

    let invalid = ConnectParams::new("", "");
    for socket in 1..5_000 {
        realm.connect_from(source(1), socket, invalid.clone());
    }
    let limited = refused(5_000, ConnectRefusal::RateLimited);
    assert_eq!(realm.connect_from(source(1), 5_000, invalid), limited);
    realm.now = realm.now + Duration::from_secs(3);
    assert_eq!(request(&mut realm), Ok(()));
}

#[test]
fn one_source_can_not_take_all_places() {
    let config = Config { max_clients_per_source: 2, ..Config::default() };
    let mut realm = Realm::new(config);
    let connect = |realm: &mut Realm, from, socket, id| {
        realm.connect_from(source(from), socket, ConnectParams::new(id, "token"))
    };
    assert_eq!(connect(&mut realm, 1, 1, "alice"), sent(1, open()));
    assert_eq!(connect(&mut realm, 1, 2, "bob"), sent(2, open()));
    assert_eq!(connect(&mut realm, 1, 3, "carol"), refused(3, ConnectRefusal::SourceFull));
    assert_eq!(connect(&mut realm, 2, 4, "carol"), sent(4, open()));
    assert_eq!(connect(&mut realm, 1, 5, "bob").len(), 2, "a client of the source may resume");
    let moved = connect(&mut realm, 1, 6, "carol");
    assert_eq!(moved, refused(6, ConnectRefusal::SourceFull), "a client of another may not");
    realm.close(1);
    assert_eq!(connect(&mut realm, 1, 7, "dave"), sent(7, open()));
}

#[test]
fn a_source_that_fills_the_queues_leaves_space_for_others() {
    let config = Config { max_queued_bytes: 1_000_000, ..Config::default() };
    let mut realm = Realm::new(config);
    for socket in 1..=16 {
        let id = format!("flooder {socket}");
        realm.connect_from(source(1), socket, ConnectParams::new(&id, "token"));
    }
    realm.connect_from(source(2), 17, ConnectParams::new("alice", "token"));
    for number in 0..16_000_u32 {
        let absent = format!("absent {}", number % 1_000);
        realm.receive_bytes(1 + u64::from(number % 16), to(Kind::Offer, &absent, 1), 744);
    }
    assert!(realm.broker.queued_bytes() <= 1_000_000 / 9, "{}", realm.broker.queued_bytes());
    assert_eq!(realm.receive(17, to(Kind::Offer, "carol", 1)), []);
}

#[test]
fn a_source_that_floods_an_absent_peer_leaves_space_for_others() {
    let config = Config { max_queued_bytes_per_peer: 90_000, ..Config::default() };
    let mut realm = Realm::new(config);
    for socket in 1..=16 {
        let id = format!("flooder {socket}");
        realm.connect_from(source(1), socket, ConnectParams::new(&id, "token"));
    }
    realm.connect_from(source(2), 17, ConnectParams::new("alice", "token"));
    for number in 0..1_000_u64 {
        realm.receive_bytes(1 + number % 16, to(Kind::Offer, "carol", 1), 744);
    }
    assert_eq!(realm.broker.queued_bytes(), 30_000);
    assert_eq!(realm.receive(17, to(Kind::Offer, "carol", 1)), []);
}

#[test]
fn the_limit_of_queued_messages_holds_for_each_sender_separately() {
    let config = Config { max_queued_per_sender: 2, ..Config::default() };
    let mut realm = Realm::new(config).with_clients(&[(1, "alice"), (2, "bob")]);
    for number in 0..2 {
        assert_eq!(realm.receive(1, to(Kind::Offer, "carol", number)), []);
    }
    // The sender is told although its first messages may still be delivered.
    let expire = sent(1, notification(Kind::Expire, "carol", "alice"));
    assert_eq!(realm.receive(1, to(Kind::Offer, "carol", 2)), expire);
    realm.receive(2, to(Kind::Offer, "carol", 9));
    let payloads: Vec<_> = realm
        .connect(3, "carol", "token")
        .into_iter()
        .filter_map(|effects| match effects {
            Effect::Sent(_, message) => message.payload,
            Effect::Refused(..) | Effect::Closed(..) | Effect::Paused(..) => None,
        })
        .collect();
    assert_eq!(payloads, [0, 1, 9]);
}

#[test]
fn a_message_to_a_full_queue_expires_at_once() {
    let per_peer = Config { max_queued_bytes_per_peer: 1_000, ..Config::default() };
    let in_total = Config { max_queued_bytes: 1_000, ..Config::default() };
    for config in [per_peer, in_total] {
        let mut realm = Realm::new(config).with_clients(&[(1, "alice"), (2, "bob")]);
        assert_eq!(realm.receive_bytes(1, to(Kind::Offer, "carol", 1), 500), []);
        let effects = realm.receive_bytes(2, to(Kind::Offer, "carol", 2), 500);
        assert_eq!(effects, sent(2, notification(Kind::Expire, "carol", "bob")));
        assert!(realm.events.contains(&Event::Dropped { src: id("bob"), dst: id("carol") }));
    }
}

#[test]
fn expired_messages_free_their_bytes() {
    let config = Config { max_queued_bytes_per_peer: 3_000, ..Config::default() };
    let mut realm = Realm::new(config).with_clients(&[(1, "alice"), (2, "bob")]);
    realm.receive(1, to(Kind::Offer, "carol", 1));
    realm.advance(Duration::from_secs(3));
    realm.receive(2, to(Kind::Offer, "carol", 2));
    realm.advance(Duration::from_secs(3));
    assert_eq!(realm.receive_bytes(1, to(Kind::Offer, "carol", 3), 300), []);
    assert_eq!(realm.connect(3, "carol", "token").len(), 3, "OPEN and two offers");
}

#[test]
fn a_message_to_an_invalid_id_expires_at_once() {
    let mut realm = realm().with_clients(&[(1, "alice")]);
    let invalid = "x".repeat(limits::PEER_ID_BYTES + 1);
    let effects = realm.receive(1, to(Kind::Offer, &invalid, 1));
    assert_eq!(effects, sent(1, notification(Kind::Expire, &invalid, "alice")));
    assert_eq!(realm.broker.queued_bytes(), 0);
}

#[test]
fn the_queue_of_one_peer_fits_its_outbox_together_with_open() {
    let open_bytes = broker::charged_bytes(r#"{"type":"OPEN"}"#.len());
    assert!(limits::QUEUED_SIGNAL_BYTES_PER_PEER + open_bytes < limits::SIGNAL_OUTBOX_BYTES);
}
