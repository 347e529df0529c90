//! Tests of what an operator relies on: health, metrics, and the order in which the server stops.

use std::net::{Ipv4Addr, SocketAddr};
use std::time::Duration;

use broker::Rate;
use serde_json::json;
use server::{Config, FORWARDED_FOR, TrustedProxies};
use tokio::io::AsyncReadExt;

use crate::support::{
    Connection, TestServer, connect_from, lacks_loopback_addresses, request, within,
};

const ANY_PORT: Option<SocketAddr> =
    Some(SocketAddr::new(std::net::IpAddr::V4(Ipv4Addr::LOCALHOST), 0));

fn with_metrics() -> (TestServer, SocketAddr) {
    let server = TestServer::start(Config { metrics: ANY_PORT, ..Config::default() });
    let metrics = server.metrics.expect("the config asks for metrics");
    (server, metrics)
}

/// The value of a metric without labels, or with exactly these.
async fn metric(address: SocketAddr, name: &str) -> f64 {
    let response = request(address, "GET", "/metrics", &[]).await;
    let value = response.text().lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' '));
    let value = value.unwrap_or_else(|| panic!("no {name} in {}", response.text()));
    value.parse().expect("a number")
}

#[tokio::test]
async fn metrics_count_what_the_realm_holds() {
    let (server, metrics) = with_metrics();
    assert_eq!(metric(metrics, "seesaw_ids").await, 0.0);
    let mut alice = server.client("alice").await;
    let host = server.client("0123456789ab-0").await;
    let late = json!({"type": "OFFER", "dst": "nobody", "payload": "x".repeat(1_000)});
    alice.send(late.to_string()).await;
    // A message to itself shows that the server has handled the message before it.
    alice.send(r#"{"type":"ANSWER","dst":"alice"}"#).await;
    alice.text().await;
    for (name, value) in [("seesaw_ids", 2.0), ("seesaw_sockets", 2.0), ("seesaw_rooms", 1.0)] {
        assert_eq!(metric(metrics, name).await, value, "{name}");
    }
    assert!(metric(metrics, "seesaw_queued_bytes").await > 1_000.0);
    assert!(metric(metrics, "seesaw_lag_seconds").await < 20.0);
    if cfg!(target_os = "linux") {
        assert!(metric(metrics, "process_resident_memory_bytes").await > 1e6);
        assert!(metric(metrics, "process_open_fds").await > 3.0);
    }
    host.leave().await;
    within(async { while metric(metrics, "seesaw_ids").await != 1.0 {} }).await;
    assert_eq!(metric(metrics, "seesaw_rooms").await, 0.0);
}

#[tokio::test]
async fn metrics_are_in_the_text_format_and_on_their_own_port_only() {
    let (server, metrics) = with_metrics();
    let response = request(metrics, "GET", "/metrics", &[]).await;
    let kind = response.header("content-type").expect("a response has a type");
    assert!(kind.starts_with("application/openmetrics-text; version=1.0.0"), "{kind}");
    let text = response.text();
    assert!(text.ends_with("# EOF\n"), "{text}");
    assert!(text.contains("# TYPE seesaw_refused counter"), "{text}");
    assert!(text.contains(r#"seesaw_refused_total{reason="id_taken"} 0"#), "{text}");
    assert_eq!(request(metrics, "GET", "/readyz", &[]).await.status, 200);
    assert_eq!(request(metrics, "GET", "/peerjs/id", &[]).await.status, 404);
    assert_eq!(server.get("/metrics", &[]).await.status, 404);
}

#[tokio::test]
async fn probes_of_the_metrics_port_are_answered_while_the_public_port_refuses() {
    let source_rate = Rate { burst_bytes: 3_000, bytes_per_second: 1 };
    let realm = broker::Config { source_rate, ..broker::Config::default() };
    let server = TestServer::start(Config { metrics: ANY_PORT, realm, ..Config::default() });
    let metrics = server.metrics.expect("the config asks for metrics");
    within(async { while server.get("/healthz", &[]).await.status != 429 {} }).await;
    assert_eq!(request(metrics, "GET", "/healthz", &[]).await.status, 200);
}

#[tokio::test]
async fn pages_of_other_sites_learn_how_long_they_have_to_wait() {
    let source_rate = Rate { burst_bytes: 3_000, bytes_per_second: 1 };
    let realm = broker::Config { source_rate, ..broker::Config::default() };
    let server = TestServer::start(Config { realm, ..Config::default() });
    let origin = ("Origin", "https://a.example");
    let refused = within(async {
        loop {
            let response = server.get("/peerjs/id", &[origin]).await;
            if response.status == 429 {
                break response;
            }
        }
    });
    let refused = refused.await;
    assert!(refused.header("retry-after").is_some());
    assert_eq!(refused.header("access-control-allow-origin"), Some(origin.1));
    assert_eq!(refused.header("access-control-expose-headers"), Some("retry-after,seesaw-time"));
    // Browsers ask before some requests, and send none after any other answer.
    let ask = [origin, ("Access-Control-Request-Method", "POST")];
    assert_eq!(request(server.address, "OPTIONS", "/peerjs/id", &ask).await.status, 200);
}

#[tokio::test]
async fn the_idle_connection_of_a_proxy_outlives_that_of_a_client() {
    if lacks_loopback_addresses() {
        return;
    }
    let networks = vec!["127.0.0.1/32".parse().expect("a network")];
    let proxies = TrustedProxies::new(networks, FORWARDED_FOR);
    let head_timeout = Duration::from_millis(100);
    let server = TestServer::start(Config { proxies, head_timeout, ..Config::default() });
    let mut proxy = Connection::open(server.address).await;
    let request = "GET /peerjs/id HTTP/1.1\r\nHost: a\r\n\r\n";
    proxy.send(request).await;
    assert_eq!(proxy.response().await.map(|response| response.status), Some(200));
    let mut client = connect_from(Ipv4Addr::new(127, 0, 0, 2), server.address).await;
    assert_eq!(within(client.read(&mut [0; 1])).await.expect("no reset"), 0, "it is closed");
    proxy.send(request).await;
    assert_eq!(proxy.response().await.map(|response| response.status), Some(200));
}

#[tokio::test]
async fn a_stopping_server_is_not_ready_and_serves_until_the_delay_is_over() {
    let drain_delay = Duration::from_secs(3);
    let server = TestServer::start(Config { drain_delay, ..Config::default() });
    assert_eq!(server.get("/readyz", &[]).await.text(), "ready\n");
    let address = server.address;
    let mut alice = server.client("alice").await;
    let stopping = tokio::spawn(server.stop());
    within(async { while request(address, "GET", "/readyz", &[]).await.status == 200 {} }).await;
    let response = request(address, "GET", "/readyz", &[]).await;
    assert_eq!(response.status, 503);
    assert_eq!(response.text(), "stopping\n");
    assert_eq!(request(address, "GET", "/healthz", &[]).await.status, 200);
    alice.send(r#"{"type":"ANSWER","dst":"alice"}"#).await;
    assert_eq!(alice.json().await["type"], "ANSWER", "signalling goes on");
    assert_eq!(alice.close_code().await, Some(1012));
    within(stopping).await.expect("the server stops");
}

/// The lines are those of HAProxy's `option httpchk`, with and without a path, and of Apache's `hcmethod=OPTIONS`.
#[tokio::test]
async fn a_balancer_that_asks_with_options_keeps_the_server_until_it_stops() {
    let status = async |address, target: &str| {
        let mut balancer = Connection::open(address).await;
        balancer.send(&format!("OPTIONS {target} HTTP/1.0\r\n\r\n")).await;
        balancer.response().await.expect("the server responds").status
    };
    for path in ["/", "/games/"] {
        let base = path.parse().expect("a path");
        let server = TestServer::start(Config {
            drain_delay: Duration::from_hours(1),
            path: base,
            ..Config::default()
        });
        let address = server.address;
        let health = format!("{path}health");
        let ready = ["/readyz?local", "/readyz", "/", "*", path];
        let alive = ["/healthz", &health];
        for target in ready.iter().chain(&alive) {
            assert_eq!(status(address, target).await, 200, "{target} with {path}");
        }
        tokio::spawn(server.stop());
        within(async { while status(address, "/readyz").await == 200 {} }).await;
        for (targets, expected) in [(&ready[..], 503), (&alive, 200)] {
            for target in targets {
                assert_eq!(status(address, target).await, expected, "{target} with {path}");
            }
        }
    }
}

#[tokio::test]
async fn everything_is_below_the_configured_path() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    std::fs::write(folder.path().join("index.html"), "the page").expect("it is writable");
    let dist = Some(folder.path().to_owned());
    let path = "/games".parse().expect("a path");
    let server = TestServer::start(Config { dist, path, ..Config::default() });
    assert_eq!(server.get("/games/", &[]).await.text(), "the page");
    let response = server.get("/games?x=1", &[]).await;
    assert_eq!(response.status, 308);
    assert_eq!(response.header("location"), Some("/games/?x=1"));
    assert_eq!(server.get("/games/peerjs/id", &[]).await.text().len(), 36);
    assert_eq!(server.get("/games/qr.svg?text=a", &[]).await.status, 200);
    for path in ["/healthz", "/readyz"] {
        assert_eq!(server.get(path, &[]).await.status, 200, "{path}");
    }
    for path in ["/", "/index.html", "/peerjs/id", "/gamesx/"] {
        let response = server.get(path, &[]).await;
        assert_eq!(response.status, 404, "{path}");
        assert_eq!(response.header("x-content-type-options"), Some("nosniff"));
    }
    let url = format!("ws://{}/games/peerjs?key=peerjs&id=alice&token=t", server.address);
    let mut alice = crate::support::Client::open(&url, &[]).await.expect("it is served");
    assert_eq!(alice.json().await["type"], "OPEN");
}
