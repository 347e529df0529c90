//! Tests of the world counter on one node, over real sockets and with a real store.

use std::path::Path;
use std::time::{Duration, Instant};

use broker::Rate;
use serde_json::{Value, json};
use server::{
    Config, CounterConfig, CounterError, FORWARDED_FOR, Refusal, Server, StartError, TrustedProxies,
};
use tempfile::TempDir;
use tokio::io::AsyncReadExt;
use tokio::net::TcpStream;
use tokio_tungstenite::tungstenite::Message;
use world_counter::store::StoreError;
use world_counter::{ClientId, ClientView, HandOffCounter, NodeView};

use crate::support::{Client, Request, Response, TestServer, try_request, within};

pub(crate) fn config(folder: &Path) -> Config {
    let names = vec!["world".parse().expect("a name"), "visits".parse().expect("a name")];
    let counter = Some(CounterConfig { store: folder.join("counter"), names });
    Config { counter, ..Config::default() }
}

pub(crate) fn start() -> (TestServer, TempDir) {
    let folder = tempfile::tempdir().expect("a temporary folder");
    (TestServer::start(config(folder.path())), folder)
}

pub(crate) async fn post(
    server: &TestServer,
    path: &str,
    headers: &[(&str, &str)],
    body: &str,
) -> Response {
    let response = try_request(server.address, "POST", path, headers, body).await;
    response.expect("the server responds")
}

pub(crate) fn json(response: &Response) -> Value {
    serde_json::from_slice(&response.body).expect("the body is JSON")
}

/// The value that a counter has for readers.
async fn value(server: &TestServer, name: &str) -> Value {
    json(&server.get(&format!("/counters/{name}"), &[]).await)["value"].clone()
}

#[tokio::test]
async fn what_is_counted_is_read_at_once_and_survives_a_restart() {
    let (server, folder) = start();
    let first = server.get("/counters/world", &[]).await;
    assert_eq!(json(&first)["value"], "0");
    let response = post(&server, "/counters/world/increment?amount=12", &[], "").await;
    let expected = json!({"name": "world", "value": "12", "p": "12", "n": "0"});
    assert_eq!(response.status, 200);
    assert_eq!(json(&response), expected);
    let response = post(&server, "/counters/world/decrement", &[], "").await;
    assert_eq!(json(&response)["value"], "11");
    let read = server.get("/counters/world", &[]).await;
    assert_eq!((&json(&read)["p"], &json(&read)["n"]), (&json!("12"), &json!("1")));
    assert_eq!(value(&server, "visits").await, "0", "counters are independent");

    let etag = read.header("etag").expect("a value has a tag");
    let known = server.get("/counters/world", &[("If-None-Match", etag)]).await;
    assert_eq!(known.status, 304);
    assert_eq!(known.body.len(), 0);
    let old = first.header("etag").expect("a value has a tag");
    assert_eq!(server.get("/counters/world", &[("If-None-Match", old)]).await.status, 200);

    server.stop().await;
    let server = TestServer::start(config(folder.path()));
    assert_eq!(value(&server, "world").await, "11");
}

#[tokio::test]
async fn a_counter_that_is_not_configured_keeps_its_count() {
    let (server, folder) = start();
    post(&server, "/counters/visits/increment?amount=12", &[], "").await;
    server.stop().await;
    let mut without = config(folder.path());
    without.counter.as_mut().expect("there is one").names.pop();
    let server = TestServer::start(without);
    assert_eq!(server.get("/counters/visits", &[]).await.status, 404);
    assert_eq!(post(&server, "/counters/visits/increment", &[], "").await.status, 404);
    server.stop().await;
    assert_eq!(value(&TestServer::start(config(folder.path())), "visits").await, "12");
}

#[tokio::test]
async fn a_request_with_a_key_counts_once_also_after_a_restart() {
    let (server, folder) = start();
    let key = [("Idempotency-Key", "8e03978e")];
    for _ in 0..2 {
        let response = post(&server, "/counters/world/increment?amount=5", &key, "").await;
        assert_eq!(response.status, 200);
        assert_eq!(json(&response)["value"], json!("5"));
    }
    assert_eq!(post(&server, "/counters/world/increment?amount=6", &key, "").await.status, 409);
    assert_eq!(post(&server, "/counters/world/decrement?amount=5", &key, "").await.status, 409);
    server.stop().await;
    let server = TestServer::start(config(folder.path()));
    assert_eq!(post(&server, "/counters/world/increment?amount=5", &key, "").await.status, 200);
    assert_eq!(value(&server, "world").await, "5");
}

/// The path, the headers and the body of a request, and the status of its response.
type Case<'a> = (&'a str, &'a [(&'a str, &'a str)], &'a str, u16);

#[tokio::test]
async fn bad_requests_are_refused_with_a_reason() {
    let (server, _folder) = start();
    let long = "x".repeat(5_000);
    let bad_key = [("Idempotency-Key", "a b")];
    let amount = r#"{"p":"1","n":"1","q":"1"}"#;
    let unknown = format!(r#"{{"client":"{:032}","clock":0,"amount":{amount},"tokens":[]}}"#, 1);
    let cases: [Case<'_>; 9] = [
        ("/counters/other/increment", &[], "", 404),
        ("/counters/.%2F/increment", &[], "", 404),
        ("/counters/world/increment?amount=0", &[], "", 400),
        ("/counters/world/increment?amount=100001", &[], "", 400),
        ("/counters/world/increment", &bad_key, "", 400),
        ("/counters/world/handoff", &[], "{}", 400),
        ("/counters/world/handoff", &[], &unknown, 400),
        ("/counters/world/handoff", &[], &long, 413),
        ("/counters/world", &[], "", 405),
    ];
    for (path, headers, body, status) in cases {
        let response = post(&server, path, headers, body).await;
        assert_eq!(response.status, status, "{path}");
        if status != 405 {
            assert!(json(&response)["error"].is_string(), "{path}");
        }
    }
    assert_eq!(
        server.get("/counters/world/increment", &[]).await.status,
        405,
        "GET counts nothing"
    );
    assert_eq!(value(&server, "world").await, "0");
}

/// Otherwise one request with a huge amount would keep its address out for months.
#[tokio::test]
async fn a_source_is_not_charged_for_what_can_not_be_counted() {
    let (server, _folder) = start();
    let response = server.get("/nodes", &[]).await;
    let node = json(&response)["this"]["incarnation"].clone();
    let slot = json!({ "clock": 0, "number": 0 });
    let token =
        json!({ "node": node, "slot": slot, "amount": { "p": u64::MAX.to_string(), "n": "0" } });
    let other = json!({ "node": "0".repeat(32), "slot": slot, "amount": token["amount"] });
    let client = "1".repeat(32);
    let amount = json!({ "p": "0", "n": "0" });
    let view = json!({ "client": client, "clock": 0, "amount": amount, "tokens": [other, token] });
    post(&server, "/counters/world/handoff", &[], &view.to_string()).await;
    let target = format!("/counters/world/increment?amount={}", u64::MAX);
    assert_eq!(post(&server, &target, &[], "").await.status, 400);
    assert_eq!(post(&server, "/counters/world/increment", &[], "").await.status, 200);
}

#[tokio::test]
async fn a_server_without_a_store_has_no_counter() {
    let server = TestServer::start(Config::default());
    for path in ["/counters/world", "/counters/world/live", "/nodes", "/openapi.json"] {
        assert_eq!(server.get(path, &[]).await.status, 404, "{path}");
    }
}

#[tokio::test]
async fn pages_of_other_origins_can_not_count() {
    let (server, folder) = start();
    let foreign = [("Origin", "https://b.example")];
    assert_eq!(post(&server, "/counters/world/increment", &foreign, "").await.status, 200);
    server.stop().await;
    let origins = vec!["https://a.example".parse().expect("an origin")];
    let origins = server::AllowedOrigins::only(origins);
    let server = TestServer::start(Config { origins, ..config(folder.path()) });
    let refusal = post(&server, "/counters/world/increment", &foreign, "").await;
    assert_eq!(refusal.status, 403);
    assert_eq!(refusal.header("access-control-allow-origin"), Some("*"));
    let reading = server.get("/counters/world", &foreign).await;
    assert_eq!(reading.header("access-control-allow-origin"), None);
    let allowed = [("Origin", "https://a.example")];
    let response = post(&server, "/counters/world/increment", &allowed, "").await;
    let header = response.header("access-control-allow-origin");
    assert_eq!(response.status, 200);
    assert_eq!(header, Some("https://a.example"));
}

#[tokio::test]
async fn subscribers_get_the_value_and_each_change_until_the_server_stops() {
    let (server, _folder) = start();
    let url = format!("ws://{}/counters/world/live", server.address);
    let mut socket = Client::open(&url, &[]).await.expect("the handshake succeeds");
    assert_eq!(socket.json().await["value"], "0");
    let mut events = Events::subscribe(&server).await;
    assert_eq!(events.next().await["value"], "0");
    post(&server, "/counters/world/increment?amount=3", &[], "").await;
    assert_eq!(socket.json().await["value"], "3");
    assert_eq!(events.next().await["value"], "3");
    let stopping = tokio::spawn(server.stop());
    assert_eq!(socket.close_code().await, Some(1012));
    assert!(events.ended().await);
    within(stopping).await.expect("the server stops");
}

#[tokio::test]
async fn a_subscriber_that_sends_without_end_is_read_slowly() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let mut config = config(folder.path());
    config.realm.source_rate = Rate { burst_bytes: 20_000, bytes_per_second: 100_000 };
    let server = TestServer::start(config);
    let url = format!("ws://{}/counters/world/live", server.address);
    let mut socket = Client::open(&url, &[]).await.expect("the handshake succeeds");
    let started = Instant::now();
    for _ in 0..1_000 {
        socket.send(Message::Ping(Vec::new().into())).await;
    }
    // The server answers the closing frame when it has read all before it.
    socket.leave().await;
    assert!(started.elapsed() > Duration::from_millis(500), "{:?}", started.elapsed());
}

#[tokio::test]
async fn one_visitor_behind_a_proxy_can_not_take_every_connection() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let networks = vec!["127.0.0.1/32".parse().expect("a network")];
    let proxies = TrustedProxies::new(networks, FORWARDED_FOR);
    let limited = Config { proxies, max_connections_per_address: 2, ..config(folder.path()) };
    let server = TestServer::start(limited);
    let url = format!("ws://{}/counters/world/live", server.address);
    let visitor = |address| [("x-forwarded-for", address)];
    let one = visitor("203.0.113.1");
    let first = Client::open(&url, &one).await.expect("it has no other one");
    let _second = Client::open(&url, &one).await.expect("two are allowed");
    assert!(Client::open(&url, &one).await.is_err());
    let refused = server.get("/counters/world/live", &one).await;
    assert_eq!(refused.status, 429);
    assert!(refused.header("retry-after").is_some());
    assert_eq!(server.tally.refused(Refusal::ConnectionsOfAddress), 2);
    Client::open(&url, &visitor("203.0.113.2")).await.expect("another visitor has none yet");
    first.leave_at_once();
    within(async { while Client::open(&url, &one).await.is_err() {} }).await;
}

#[tokio::test]
async fn a_stream_of_events_ends_without_an_error_when_its_time_is_over() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let connection_lifetime = Duration::ZERO;
    let server = TestServer::start(Config { connection_lifetime, ..config(folder.path()) });
    let mut events = Events::subscribe(&server).await;
    assert_eq!(events.next().await["value"], "0");
    assert!(events.ended().await);
}

/// A stream of server-sent events.
struct Events {
    stream: TcpStream,
    text: String,
}

impl Events {
    async fn subscribe(server: &TestServer) -> Self {
        let mut stream = TcpStream::connect(server.address).await.expect("the server listens");
        let request = Request::new("GET", server.address, "/counters/world/live");
        request.send(&mut stream, b"").await.expect("the request can be sent");
        Self { stream, text: String::new() }
    }

    async fn read(&mut self) -> usize {
        let mut buffer = [0; 1_024];
        let read = within(self.stream.read(&mut buffer)).await.expect("the stream is open");
        self.text.push_str(str::from_utf8(&buffer[..read]).expect("events are text"));
        read
    }

    async fn next(&mut self) -> Value {
        loop {
            if let Some((event, rest)) = self.text.split_once("\n\n") {
                let (_, data) = event.split_once("data: ").expect("an event has data");
                let value = serde_json::from_str(data).expect("the data is JSON");
                self.text = rest.to_owned();
                return value;
            }
            assert!(self.read().await > 0, "the stream has ended");
        }
    }

    async fn ended(&mut self) -> bool {
        while self.read().await > 0 {}
        // The last chunk of the body, which tells a whole response from a broken connection.
        self.text.ends_with("0\r\n\r\n")
    }
}

#[tokio::test]
async fn a_client_hands_its_count_over_exactly_once() {
    let (server, _folder) = start();
    let client = ClientId(7);
    let mut end = HandOffCounter::new(client.0, 1);
    end.add(&(20, 5)).expect("it is small");
    let exchange = async |view: &ClientView| {
        let view = serde_json::to_string(view).expect("it can be serialized");
        let response = post(&server, "/counters/world/handoff", &[], &view).await;
        assert_eq!(response.status, 200, "{}", response.text());
        serde_json::from_slice::<NodeView>(&response.body).expect("a view")
    };
    while end.needs_handoff() {
        let view = ClientView::of(&end);
        // Each message is repeated, as after a lost answer.
        exchange(&view).await;
        let answer = exchange(&view).await;
        end.merge(&answer.for_client(client)).expect("the view is one of a node");
    }
    assert_eq!(value(&server, "world").await, "15");
}

#[tokio::test]
async fn a_store_that_can_not_be_used_is_reported_at_the_start() {
    let (server, folder) = start();
    let refusal = || match Server::bind(Config { port: 0, ..config(folder.path()) }).map(drop) {
        Err(StartError::Counter(CounterError::Store(error))) => error.source,
        other => panic!("the store can't be used, but the server says {other:?}"),
    };
    assert!(matches!(refusal(), StoreError::Locked));
    server.stop().await;
    std::fs::write(folder.path().join("counter"), "x".repeat(100_000)).expect("it is writable");
    assert!(matches!(refusal(), StoreError::Damaged(_)));
    std::fs::remove_file(folder.path().join("counter")).expect("it exists");
    std::fs::create_dir(folder.path().join("counter")).expect("it is free");
    assert!(matches!(refusal(), StoreError::Io(_)));
}
