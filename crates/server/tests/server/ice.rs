//! Tests of the ICE servers that the app is told of, and of the signalling server that its page names.

use std::time::Duration;

use serde_json::{Value, json};
use server::{Config, IceConfig};

use crate::support::TestServer;

const PAGE: &str = concat!(
    "<!doctype html><meta name=\"seesaw-signalling\" content=\"peerjs?key=peerjs\" />",
    "<title>a page</title>"
);

#[tokio::test]
async fn a_browser_gets_credentials_that_it_may_reuse_for_half_of_their_lifetime() {
    let ice = IceConfig {
        stun: vec!["stun:stun.example".parse().unwrap()],
        turn: vec!["turn:turn.example:3478".parse().unwrap()],
        turn_secret: Some("north".parse().unwrap()),
        turn_lifetime: Duration::from_secs(100),
        ..IceConfig::default()
    };
    let server = TestServer::start(Config { ice, ..Config::default() });
    let response = server.get("/ice", &[]).await;
    assert_eq!(response.status, 200);
    assert_eq!(response.header("content-type"), Some("application/json"));
    assert_eq!(response.header("cache-control"), Some("private, max-age=50"));
    assert_eq!(response.header("access-control-allow-origin"), None, "it is for this site alone");
    let body: Value = serde_json::from_str(response.text()).unwrap();
    assert_eq!(body["iceServers"][0], json!({ "urls": ["stun:stun.example"] }));
    assert_eq!(body["iceServers"][1]["urls"], json!(["turn:turn.example:3478"]));
    assert!(body["iceServers"][1]["credential"].is_string());
    assert_eq!(body.get("iceTransportPolicy"), None);
    let other: Value = serde_json::from_str(server.get("/ice?relay", &[]).await.text()).unwrap();
    assert_eq!(other["iceTransportPolicy"], "relay");
    let username = |body: &Value| body["iceServers"][1]["username"].clone();
    assert_ne!(username(&body), username(&other), "the quotas of a TURN server are by user name");
}

#[tokio::test]
async fn a_player_who_starts_again_with_a_tunnel_does_not_keep_the_old_stun_server() {
    let server = TestServer::start(Config { lan: true, ..Config::default() });
    assert_eq!(server.get("/ice", &[]).await.header("cache-control"), Some("private, max-age=0"));
}

#[tokio::test]
async fn a_turn_server_stays_the_first_entry_beside_the_own_stun_server() {
    let turn = vec!["turn:turn.example".parse().unwrap()];
    let ice = IceConfig { turn, turn_secret: "north".parse().ok(), ..IceConfig::default() };
    let server = TestServer::start(Config { ice, ..Config::default() });
    let body: Value = serde_json::from_str(server.get("/ice", &[]).await.text()).unwrap();
    assert_eq!(body["iceServers"][0]["urls"], json!(["turn:turn.example"]));
    assert_eq!(body["iceServers"][1]["urls"], json!([format!("stun:{}", server.address)]));
}

#[tokio::test]
async fn a_server_without_options_tells_no_third_party() {
    let server = TestServer::start(Config::default());
    let own = format!(r#"{{"iceServers":[{{"urls":["stun:{}"]}}]}}"#, server.address);
    assert_eq!(server.get("/ice", &[]).await.text(), own);
}

#[tokio::test]
async fn the_own_stun_server_has_the_host_of_the_public_url() {
    let public_url = Some("https://games.example:8443/party".parse().unwrap());
    let listen = Some(std::net::Ipv4Addr::UNSPECIFIED.into());
    let server = TestServer::start(Config { public_url, listen, ..Config::default() });
    let body: Value = serde_json::from_str(server.get("/ice", &[]).await.text()).unwrap();
    let url = format!("stun:games.example:{}", server.address.port());
    assert_eq!(body["iceServers"], json!([{ "urls": [url] }]));
}

#[tokio::test]
async fn the_page_names_the_configured_signalling_server_and_may_reach_it() {
    let dist = tempfile::tempdir().unwrap();
    std::fs::write(dist.path().join("index.html"), PAGE).unwrap();
    let signalling = Some("https://peers.example:9000/peerjs?key=x".parse().unwrap());
    let dist = Some(dist.path().to_owned());
    for (signalling, address, connect) in [
        (
            signalling,
            "https://peers.example:9000/peerjs?key=x",
            "'self' wss://peers.example:9000 https://peers.example:9000",
        ),
        (None, "peerjs?key=peerjs", "'self'"),
    ] {
        let server =
            TestServer::start(Config { dist: dist.clone(), signalling, ..Config::default() });
        let response = server.get("/", &[]).await;
        let meta = format!(r#"name="seesaw-signalling" content="{address}""#);
        assert!(response.text().contains(&meta), "{}", response.text());
        let policy = response.header("content-security-policy").unwrap();
        assert!(policy.contains(&format!("connect-src {connect};")), "{policy}");
        server.stop().await;
    }
}

#[tokio::test]
async fn the_page_itself_says_whether_direct_paths_are_forbidden() {
    let dist = tempfile::tempdir().unwrap();
    std::fs::write(dist.path().join("index.html"), PAGE).unwrap();
    for relay_only in [false, true] {
        let ice = IceConfig { relay_only, ..IceConfig::default() };
        let server = TestServer::start(Config {
            ice,
            dist: Some(dist.path().to_owned()),
            ..Config::default()
        });
        assert_eq!(server.get("/", &[]).await.text().contains("seesaw-relay-only"), relay_only);
    }
}
