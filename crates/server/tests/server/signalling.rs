//! Tests of `PeerServer`'s protocol over real sockets. The rules themselves are tested in `broker`.

use std::net::Ipv4Addr;
use std::time::{Duration, Instant};

use broker::Rate;
use seesaw_protocol::limits;
use seesaw_protocol::signalling::CLOSE_REPLACED;
use serde_json::json;
use server::{Config, Refusal};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio_tungstenite::tungstenite::Message;

use crate::support::{Client, TestServer, lacks_loopback_addresses, request, try_request, within};

/// The close code of a socket that is closed without one.
const NO_CODE: Option<u16> = None;

fn start() -> TestServer {
    TestServer::start(Config::default())
}

fn with_realm(realm: broker::Config) -> TestServer {
    TestServer::start(Config { realm, ..Config::default() })
}

#[tokio::test]
async fn invalid_parameters_are_refused_with_the_messages_of_the_protocol() {
    let server = start();
    let incomplete = "No id, token, or key supplied to websocket server";
    let cases = [
        ("", incomplete),
        ("key=peerjs&id=&token=t", incomplete),
        ("key=wrong&id=a&token=t", "Invalid key provided"),
    ];
    for (query, text) in cases {
        let mut client = server.socket(query).await;
        assert_eq!(
            client.text().await,
            format!(r#"{{"type":"ERROR","payload":{{"msg":"{text}"}}}}"#)
        );
        assert_eq!(client.close_code().await, NO_CODE);
    }
}

#[tokio::test]
async fn messages_are_relayed_with_the_registered_sender_and_nothing_added() {
    let server = start();
    let mut alice = server.client("alice").await;
    let mut bob = server.client("bob").await;
    // The payload's text is relayed unchanged.
    let offer = r#"{"payload":{"b":1, "a":[1e3,"\u00e9"]},"extra":1,"dst":"bob","src":"eve","type":"OFFER"}"#;
    let relayed =
        r#"{"type":"OFFER","src":"alice","dst":"bob","payload":{"b":1, "a":[1e3,"\u00e9"]}}"#;
    alice.send(offer).await;
    assert_eq!(bob.text().await, relayed);
    alice.send(Message::binary(offer.as_bytes())).await;
    assert_eq!(bob.text().await, relayed, "binary frames are accepted too");
}

#[tokio::test]
async fn the_same_token_resumes_and_the_old_socket_is_closed() {
    let server = start();
    let mut old = server.client("alice").await;
    let mut new = server.client("alice").await;
    assert_eq!(old.close_code().await, Some(CLOSE_REPLACED));
    new.send(r#"{"type":"OFFER","dst":"alice"}"#).await;
    assert_eq!(new.json().await["type"], "OFFER");
}

/// `PeerServer` ignores all further messages of such a client and keeps its id taken.
#[tokio::test]
async fn a_malformed_message_closes_its_senders_socket_and_affects_no_other() {
    let server = start();
    let mut bob = server.client("bob").await;
    for bad in ["{", "null", "7", r#"{"type":7}"#] {
        let mut alice = server.client("alice").await;
        alice.send(bad).await;
        assert_eq!(alice.close_code().await, Some(1003), "{bad}");
        let mut again = server.socket("key=peerjs&id=alice&token=other").await;
        assert_eq!(again.json().await["type"], "OPEN", "{bad}");
        again.leave().await;
    }
    bob.send(r#"{"type":"OFFER","dst":"bob"}"#).await;
    assert_eq!(bob.json().await["type"], "OFFER");
}

#[tokio::test]
async fn a_message_over_the_size_limit_closes_the_socket() {
    let server = start();
    let mut alice = server.client("alice").await;
    let message_of = |bytes: usize| {
        let frame = r#"{"type":"OFFER","dst":"alice","payload":""}"#.len();
        json!({"type": "OFFER", "dst": "alice", "payload": "x".repeat(bytes - frame)}).to_string()
    };
    alice.send(message_of(limits::SIGNAL_BYTES)).await;
    assert_eq!(alice.json().await["type"], "OFFER");
    alice.send(message_of(limits::SIGNAL_BYTES + 1)).await;
    assert_eq!(alice.close_code().await, Some(1009));
}

/// The WebSocket layer does not read such a message to its end, so a close code may not arrive.
#[tokio::test]
async fn a_message_over_the_websocket_limit_ends_the_connection() {
    let server = start();
    let mut alice = server.client("alice").await;
    // The server may close while this is still being sent.
    let _ = alice.try_send("x".repeat(8 * 1024 * 1024)).await;
    let mut other = server.socket("key=peerjs&id=alice&token=other").await;
    while other.json().await["type"] != "OPEN" {
        other = server.socket("key=peerjs&id=alice&token=other").await;
    }
}

/// A client may send 100,000 bytes at once and 10,000 a second.
fn with_low_rate() -> TestServer {
    let client_rate = Rate { burst_bytes: 100_000, bytes_per_second: 10_000 };
    with_realm(broker::Config { client_rate, ..broker::Config::default() })
}

#[tokio::test]
async fn a_client_that_sends_too_much_is_read_more_slowly_and_affects_no_other() {
    let server = with_low_rate();
    let mut alice = server.client("alice").await;
    let mut bob = server.client("bob").await;
    let started = Instant::now();
    for number in 0..430 {
        alice.send(json!({"type": "OFFER", "dst": "alice", "payload": number}).to_string()).await;
    }
    bob.send(r#"{"type":"OFFER","dst":"bob"}"#).await;
    assert_eq!(bob.json().await["type"], "OFFER");
    for number in 0..430 {
        assert_eq!(alice.json().await["payload"], number, "nothing is lost");
    }
    // 430 messages of at least 296 charged bytes are 27,000 more than the burst.
    assert!(started.elapsed() > Duration::from_secs(2), "{:?}", started.elapsed());
    assert!(server.tally.refused(Refusal::Throttled) > 0);
}

#[tokio::test]
async fn pings_and_empty_continuations_are_charged_too() {
    let ping = [0x89, 0x80, 1, 2, 3, 4];
    let empty_continuation = [0x00, 0x80, 1, 2, 3, 4];
    for frame in [ping, empty_continuation] {
        let server = with_low_rate();
        let mut alice = server.raw_client("alice").await;
        // The first part of a message.
        alice.write_all(&[0x01, 0x80, 1, 2, 3, 4]).await.expect("the socket is open");
        let flood = frame.repeat(1_000);
        alice.write_all(&flood).await.expect("the socket is open");
        within(async {
            while server.tally.refused(Refusal::Throttled) == 0 {
                tokio::task::yield_now().await;
            }
        })
        .await;
    }
}

#[tokio::test]
async fn a_reconnected_client_is_still_read_slowly() {
    let server = with_low_rate();
    let mut alice = server.client("alice").await;
    let started = Instant::now();
    for _ in 0..2 {
        // The second message is not read before the first is paid.
        let long = "x".repeat(limits::SIGNAL_BYTES - 100);
        alice.send(json!({"type": "OFFER", "dst": "nobody", "payload": long}).to_string()).await;
    }
    alice.leave_at_once();
    let mut again = server.client("alice").await;
    again.send(r#"{"type":"OFFER","dst":"alice"}"#).await;
    assert_eq!(again.json().await["type"], "OFFER");
    assert!(started.elapsed() > Duration::from_secs(1), "{:?}", started.elapsed());
}

#[tokio::test]
async fn a_flood_to_a_client_that_does_not_read_costs_only_the_sender() {
    if lacks_loopback_addresses() {
        return;
    }
    let rate = Rate { burst_bytes: usize::MAX, bytes_per_second: usize::MAX };
    let realm =
        broker::Config { client_rate: rate, source_rate: rate, ..broker::Config::default() };
    let outbox_bytes = 4 * limits::SIGNAL_BYTES;
    let server = TestServer::start(Config { realm, outbox_bytes, ..Config::default() });
    let mut alice = server.client("alice").await;
    let mut bob = server.client("bob").await;
    let long = "x".repeat(limits::SIGNAL_BYTES / 2);
    let to_bob = json!({"type": "CANDIDATE", "dst": "bob", "payload": long}).to_string();
    let to_herself = r#"{"type":"CANDIDATE","dst":"alice"}"#;
    // The operating system buffers some megabytes first; this loop sends up to 64.
    let mut response = json!(null);
    for _ in 0..2_000 {
        alice.send(to_bob.as_str()).await;
        alice.send(to_herself).await;
        response = alice.json().await;
        if response["type"] == "EXPIRE" {
            break;
        }
    }
    assert_eq!(response, json!({"type": "EXPIRE", "src": "bob", "dst": "alice"}));
    assert!(server.tally.refused(Refusal::OutboxMessage) > 0);
    // Somebody else, at another address, still reaches bob.
    let mut carol = server.client_from(Ipv4Addr::new(127, 0, 0, 2), "carol").await;
    carol.send(r#"{"type":"OFFER","dst":"bob"}"#).await;
    while bob.json().await["type"] != "OFFER" {}
}

#[tokio::test]
async fn one_address_can_not_take_all_connections() {
    if lacks_loopback_addresses() {
        return;
    }
    let server = TestServer::start(Config { max_connections_per_address: 3, ..Config::default() });
    let _clients = (server.client("a").await, server.client("b").await, server.client("c").await);
    let mut refused = TcpStream::connect(server.address).await.expect("the server listens");
    assert_eq!(within(refused.read(&mut [0; 1])).await.expect("no reset"), 0, "it is closed");
    assert_eq!(server.tally.refused(Refusal::ConnectionsOfAddress), 1);
    let _other = server.client_from(Ipv4Addr::new(127, 0, 0, 2), "d").await;
}

#[tokio::test]
async fn a_head_that_does_not_end_in_time_or_is_too_long_is_refused() {
    let head_timeout = Duration::from_millis(100);
    let server = TestServer::start(Config { head_timeout, ..Config::default() });
    let mut half = TcpStream::connect(server.address).await.expect("the server listens");
    half.write_all(b"GET / HTTP/1.1\r\nHost: a\r\n").await.expect("the server accepts");
    let mut response = Vec::new();
    // Some systems report a connection that is closed with unread bytes as reset.
    let _ = within(half.read_to_end(&mut response)).await;

    let server = start();
    let long = "x".repeat(32 * 1024);
    let response = server.get("/", &[("X-Long", &long)]).await;
    assert_eq!(response.status, 431);
}

#[tokio::test]
async fn a_response_that_is_not_read_is_dropped() {
    let dist = tempfile::tempdir().expect("a temporary folder");
    std::fs::write(dist.path().join("large.bin"), vec![0; 32 * 1024 * 1024]).expect("a file");
    let server = TestServer::start(Config {
        dist: Some(dist.path().to_owned()),
        write_timeout: Duration::from_millis(100),
        max_connections: Some(1),
        ..Config::default()
    });
    let mut unread = TcpStream::connect(server.address).await.expect("the server listens");
    unread.write_all(b"GET /large.bin HTTP/1.1\r\nHost: a\r\n\r\n").await.expect("accepted");
    unread.readable().await.expect("the server responds");
    // There is no other connection until that one is dropped.
    within(async {
        while try_request(server.address, "GET", "/healthz", &[], "").await.is_err() {}
    })
    .await;
}

#[tokio::test]
async fn an_id_is_given_out_whatever_the_key_in_the_path_is() {
    let server = start();
    assert_eq!(server.get("/another/id", &[]).await.text().len(), 36);
}

#[tokio::test]
async fn an_id_of_a_hundred_characters_is_registered() {
    start().client(&"x".repeat(100)).await;
}

#[tokio::test]
async fn a_payload_of_null_is_relayed_and_a_missing_one_stays_missing() {
    let server = start();
    let mut alice = server.client("alice").await;
    alice.send(r#"{"type":"OFFER","dst":"alice","payload":null}"#).await;
    let with_null = r#"{"type":"OFFER","src":"alice","dst":"alice","payload":null}"#;
    assert_eq!(alice.text().await, with_null);
    alice.send(r#"{"type":"OFFER","dst":"alice"}"#).await;
    assert_eq!(alice.text().await, r#"{"type":"OFFER","src":"alice","dst":"alice"}"#);
}

#[tokio::test]
async fn a_client_that_asks_for_a_lease_loses_its_id_at_its_end() {
    let min_lease = Duration::from_millis(50);
    let server = with_realm(broker::Config { min_lease, ..broker::Config::default() });
    let mut alice = server.socket("key=peerjs&id=alice&token=t&lease=0").await;
    assert_eq!(alice.json().await["type"], "OPEN");
    assert_eq!(alice.close_code().await, NO_CODE);
}

#[tokio::test]
async fn the_route_of_new_ids_names_the_time_in_milliseconds() {
    let server = start();
    let now_ms = || std::time::UNIX_EPOCH.elapsed().unwrap().as_millis();

    let before = now_ms();
    let response = request(server.address, "HEAD", "/peerjs/id?ts=1", &[]).await;

    let time_ms = response.header("seesaw-time").unwrap().parse().unwrap();
    assert!((before..=now_ms()).contains(&time_ms));
}

#[tokio::test]
async fn new_ids_are_unique_and_available_to_any_origin() {
    let server = start();
    let first = server.get("/peerjs/id?ts=1", &[("Origin", "https://example.org")]).await;
    let second = server.get("/peerjs/id?ts=1", &[]).await;
    assert_eq!(first.status, 200);
    assert_eq!(first.text().len(), 36);
    assert_ne!(first.text(), second.text());
    assert_eq!(first.header("access-control-allow-origin"), Some("https://example.org"));
    assert_eq!(second.header("access-control-allow-origin"), None);

    let ask = [("Origin", "https://example.org"), ("Access-Control-Request-Method", "GET")];
    let preflight = request(server.address, "OPTIONS", "/peerjs/id", &ask).await;
    assert_eq!(preflight.status, 200);
    assert_eq!(preflight.header("access-control-allow-origin"), Some("https://example.org"));
}

#[tokio::test]
async fn peer_ids_are_listed_only_if_discovery_is_allowed() {
    let server = start();
    let response = server.get("/peerjs/peers", &[]).await;
    assert_eq!(response.status, 401);
    assert_eq!(response.text(), "Unauthorized");

    let server = TestServer::start(Config { allow_discovery: true, ..Config::default() });
    let _clients = (server.client("bob").await, server.client("alice").await);
    let response = server.get("/peerjs/peers", &[]).await;
    assert_eq!(response.status, 200);
    assert_eq!(response.text(), r#"["alice","bob"]"#);
}

#[tokio::test]
async fn a_stopping_server_closes_sockets_with_a_moment_to_come_back() {
    let server = start();
    let mut alice = server.client("alice").await;
    let (frame, ()) = tokio::join!(alice.close_frame(), server.stop());
    let frame = frame.expect("a frame with a code");
    assert_eq!(u16::from(frame.code), 1012);
    let ms = frame.reason.strip_prefix("retry in ").and_then(|rest| rest.strip_suffix(" ms"));
    let ms: u32 = ms.and_then(|ms| ms.parse().ok()).expect("the reason tells a time");
    assert!(ms < 5_000, "{ms}");
}

#[tokio::test]
async fn a_server_stops_even_if_a_client_does_not_respond() {
    let server = start();
    let _unresponsive: Client = server.client("alice").await;
    server.stop().await;
}
