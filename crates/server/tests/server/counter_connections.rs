//! Tests of connections that count again and again.

use std::time::Duration;

use broker::Rate;
use server::Config;
use world_counter::limits::{KEYS, MIN_AGE};

use crate::counter::{config, json, start};
use crate::support::{Client, Connection, Response, TestServer};

/// The head of a request that adds one, with more headers.
fn request(target: &str, headers: &str) -> String {
    format!("POST {target} HTTP/1.1\r\nHost: localhost\r\n{headers}\r\n")
}

fn value(response: &Response) -> String {
    assert_eq!(response.status, 200, "{}", response.text());
    json(response)["value"].as_str().expect("it is a text").to_owned()
}

#[tokio::test]
async fn requests_that_come_at_once_are_answered_in_order() {
    let (server, _folder) = start();
    let mut connection = Connection::open(server.address).await;
    let up = request("/counters/world/increment?amount=5", "Connection: keep-alive\r\n");
    let down = request("/counters/world/decrement", "Content-Length: 0\r\n");
    let get = "GET /counters/world HTTP/1.1\r\nHost: localhost\r\n\r\n";
    connection.send(&[&up, &down, get, &up, &up[..20]].concat()).await;
    for expected in ["5", "4", "4", "9"] {
        assert_eq!(value(&connection.response().await.expect("it is answered")), expected);
    }
    connection.send(&up[20..]).await;
    assert_eq!(value(&connection.response().await.expect("it is answered")), "14");
}

#[tokio::test]
async fn a_connection_outlasts_unusual_and_refused_requests() {
    let (server, _folder) = start();
    let increment = "/counters/world/increment";
    let cases = [
        (request(increment, "Content-Length: 8\r\n") + "amount=1", 200),
        (request(increment, "Content-Length: 5\r\n") + "hello", 400),
        (request(increment, "Transfer-Encoding: chunked\r\n") + "2\r\n{}\r\n0\r\n\r\n", 200),
        (request("/counters/world/increment?amount=0", ""), 400),
        (request("/counters/other/increment", ""), 404),
        (request("/counters/world", ""), 405),
        (request(increment, "Idempotency-Key: a b\r\n"), 400),
        (request("/counters/world/increment?amount=2", "Idempotency-Key: used\r\n"), 409),
        (request(increment, &format!("X: {}\r\n", "x".repeat(5_000))), 200),
    ];
    for (unusual, status) in cases {
        let mut connection = Connection::open(server.address).await;
        for _ in 0..2 {
            connection.send(&request(increment, "Idempotency-Key: used\r\n")).await;
            let response = connection.response().await.expect("it is answered");
            assert_eq!(response.status, 200);
        }
        connection.send(&unusual).await;
        let response = connection.response().await.expect("it is answered");
        assert_eq!(response.status, status, "{unusual:.200}");
        connection.send(&request(increment, "Idempotency-Key: used\r\n")).await;
        assert_eq!(connection.response().await.map(|response| response.status), Some(200));
    }
    let mut connection = Connection::open(server.address).await;
    connection.send(&request(increment, "Origin: https://a.example\r\n")).await;
    let response = connection.response().await.expect("it is answered");
    let allowed = response.header("access-control-allow-origin");
    // One with the key, and those that were answered with 200.
    assert_eq!(value(&response), "5");
    assert_eq!(allowed, Some("https://a.example"));
}

#[tokio::test]
async fn a_source_that_counts_too_much_is_refused() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let mut config = config(folder.path());
    config.realm.source_rate = Rate { burst_bytes: 20_000, bytes_per_second: 1 };
    let server = TestServer::start(config);
    let mut connection = Connection::open(server.address).await;
    let mut counted = 0;
    let refused = loop {
        connection.send(&request("/counters/world/increment", "")).await;
        let response = connection.response().await.expect("it is answered");
        if response.status != 200 {
            break response;
        }
        counted += 1;
        assert_eq!(value(&response), counted.to_string());
    };
    assert!((10..20).contains(&counted), "{counted} requests are within the burst");
    assert_eq!(refused.status, 429);
    assert!(refused.header("retry-after").is_some());
    assert!(connection.response().await.is_none(), "the connection is closed");
}

#[tokio::test]
async fn one_address_can_not_use_all_idempotency_keys() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let mut config = config(folder.path());
    // A thousandth of what an address may do while a key is remembered at least.
    let Rate { burst_bytes, bytes_per_second } = config.realm.source_rate;
    let seconds = usize::try_from(2 * MIN_AGE.as_secs()).expect("it is minutes");
    let burst_bytes = (burst_bytes + seconds * bytes_per_second) / 1_000;
    config.realm.source_rate = Rate { burst_bytes, bytes_per_second: 1 };
    let server = TestServer::start(config);
    let mut connection = Connection::open(server.address).await;
    for key in 0..KEYS / 1_000 {
        let header = format!("Idempotency-Key: {key}\r\n");
        connection.send(&request("/counters/world/increment", &header)).await;
        if connection.response().await.expect("it is answered").status == 429 {
            return;
        }
    }
    panic!("there is no key left for others");
}

#[tokio::test]
async fn a_silent_connection_and_that_of_a_stopping_server_are_closed() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let head_timeout = Duration::from_secs(2);
    let server = TestServer::start(Config { head_timeout, ..config(folder.path()) });
    let mut connection = Connection::open(server.address).await;
    for _ in 0..2 {
        connection.send(&request("/counters/world/increment", "")).await;
        assert!(connection.response().await.is_some());
    }
    assert!(connection.response().await.is_none(), "it is closed after the timeout");
    server.stop().await;

    let server = TestServer::start(config(folder.path()));
    let mut connection = Connection::open(server.address).await;
    connection.send(&request("/counters/world/increment", "")).await;
    assert_eq!(value(&connection.response().await.expect("it is answered")), "3");
    server.stop().await;
    assert!(connection.response().await.is_none());
}

#[tokio::test]
async fn a_busy_connection_says_that_it_ends_and_loses_no_request() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let connection_lifetime = Duration::ZERO;
    let server = TestServer::start(Config { connection_lifetime, ..config(folder.path()) });
    for (name, expected) in [("world", "1"), ("w%6Frld", "2")] {
        let mut connection = Connection::open(server.address).await;
        connection.send(&request(&format!("/counters/{name}/increment"), "")).await;
        let response = connection.response().await.expect("it is answered");
        assert_eq!(value(&response), expected);
        assert_eq!(response.header("connection"), Some("close"));
        assert!(connection.response().await.is_none(), "the connection is closed");
    }
    let url = format!("ws://{}/counters/world/live", server.address);
    let mut socket = Client::open(&url, &[]).await.expect("the last request may be an upgrade");
    assert!(socket.json().await["value"].is_string());
}
