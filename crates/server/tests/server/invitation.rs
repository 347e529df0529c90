//! Tests of what the lobby needs to invite others: the addresses at which they can open the app,
//! and the QR code.

use std::net::Ipv4Addr;

use broker::Rate;
use serde_json::{Value, json};
use server::Config;

use crate::support::{Response, TestServer, lacks_network, request};

fn json(response: &Response) -> Value {
    assert_eq!(response.status, 200);
    assert_eq!(response.header("content-type"), Some("application/json"));
    assert_eq!(response.header("cache-control"), Some("no-store"));
    serde_json::from_str(response.text()).expect("the response is JSON")
}

#[tokio::test]
async fn the_origins_in_invite_json_lead_to_the_server() {
    if lacks_network() {
        return;
    }
    let listen = Some(Ipv4Addr::UNSPECIFIED.into());
    let server = TestServer::start(Config { listen, lan: true, ..Config::default() });
    let invite = json(&server.get("/invite.json", &[]).await);
    let origins = invite["origins"].as_array().expect("the origins are a list");
    assert!(!origins.is_empty());
    for origin in origins {
        let address = origin.as_str().and_then(|origin| origin.strip_prefix("http://"));
        let address = address.and_then(|address| address.parse().ok()).expect("host and port");
        assert_eq!(request(address, "GET", "/healthz", &[]).await.text(), "ok", "{origin}");
        // A client that came through one of the origins needs no other, so it gets an empty list.
        let response = request(address, "GET", "/invite.json", &[]).await;
        assert_eq!(json(&response), json!({ "origins": [] }), "{origin}");
    }
}

#[tokio::test]
async fn a_page_at_localhost_invites_to_the_address_of_a_tunnel() {
    for (url, path, origin) in [
        ("https://tunnel.example", "/", "https://tunnel.example"),
        ("https://tunnel.example/games", "/", "https://tunnel.example/games"),
        ("https://tunnel.example/games", "/games/", "https://tunnel.example"),
    ] {
        let config = Config { public_url: url.parse().ok(), lan: true, ..Config::default() };
        let server = TestServer::start(Config { path: path.parse().expect("a path"), ..config });
        let invite = json(&server.get(&format!("{path}invite.json"), &[]).await);
        assert_eq!(invite, json!({ "origins": [origin] }), "{url} {path}");
    }
}

/// A proxy on this machine that passes on its own name for the server as `Host`, as nginx does
/// without `proxy_set_header`, sends requests like those of a browser on this machine.
#[tokio::test]
async fn without_the_option_nobody_learns_a_private_address() {
    if lacks_network() {
        return;
    }
    let listen = Some(Ipv4Addr::UNSPECIFIED.into());
    let server = TestServer::start(Config { listen, ..Config::default() });
    assert_eq!(json(&server.get("/invite.json", &[]).await), json!({ "origins": [] }));

    let server = TestServer::start(Config { listen, lan: true, ..Config::default() });
    for mark in ["X-Forwarded-For", "X-Real-IP", "Via", "Forwarded"] {
        let response = server.get("/invite.json", &[(mark, "198.51.100.7")]).await;
        assert_eq!(json(&response), json!({ "origins": [] }), "{mark}");
    }
}

#[tokio::test]
async fn the_qr_code_of_a_link_is_an_svg_without_a_size() {
    let server = TestServer::start(Config::default());
    let path = "/qr.svg?text=http%3A%2F%2F192.168.1.20%3A8080%2F%230123456789abc";
    let response = server.get(path, &[]).await;
    assert_eq!(response.status, 200);
    assert_eq!(response.header("content-type"), Some("image/svg+xml"));
    assert!(
        response.header("cache-control").is_some_and(|cache| cache.starts_with("private, max-"))
    );
    let (head, _) = response.text().split_once('>').expect("the body begins with an element");
    // 39 bytes need a code of 29 modules (ISO/IEC 18004, version 3), plus 4 on each side.
    assert!(head.contains(" viewBox=\"0 0 37 37\""), "{head}");
    assert!(!head.contains("width="), "{head}");
    assert!(!head.contains("height="), "{head}");
}

#[tokio::test]
async fn an_address_can_not_keep_the_server_busy_with_codes() {
    let source_rate = Rate { burst_bytes: 50_000, bytes_per_second: 1 };
    let realm = broker::Config { source_rate, ..broker::Config::default() };
    let server = TestServer::start(Config { realm, ..Config::default() });
    let path = format!("/qr.svg?text={}", "x".repeat(300));
    for (path, status) in [(&*path, 200), (&path, 429), ("/healthz", 200)] {
        assert_eq!(server.get(path, &[]).await.status, status, "{path}");
    }
}

#[tokio::test]
async fn a_missing_or_overlong_text_is_refused_with_the_reason() {
    let server = TestServer::start(Config::default());
    let long = format!("/qr.svg?text={}", "x".repeat(1_000));
    for (path, reason) in [("/qr.svg", "missing"), ("/qr.svg?text=", "missing"), (&*long, "1000")] {
        let response = server.get(path, &[]).await;
        assert_eq!(response.status, 400, "{path}");
        assert!(response.text().contains(reason), "{}", response.text());
    }
}
