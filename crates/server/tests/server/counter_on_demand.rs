//! Tests of counters that are made on demand, of reading and following several, and of the short paths.

use std::collections::BTreeMap;
use std::path::Path;

use clap::Parser;
use serde_json::{Value, json};
use server::{Cli, Config, FORWARDED_FOR, NatsConfig, TrustedProxies};
use world_counter::OnDemand;

use crate::counter::{self, json, post};
use crate::nodes::{NATS, start_nats};
use crate::support::{Client, TestServer, within};

/// `world`, `visits` and `page-*`.
fn config(folder: &Path) -> Config {
    let on_demand = OnDemand { patterns: vec!["page-*".parse().expect("a pattern")], max: 1_000 };
    let counter_access = Config::from(&Cli::parse_from(["server", "--public-list"])).counter_access;
    Config { on_demand, counter_access, ..counter::config(folder) }
}

async fn count(server: &TestServer, name: &str, amount: u64) {
    let response =
        post(server, &format!("/counters/{name}/increment?amount={amount}"), &[], "").await;
    assert_eq!(response.status, 200, "{}", response.text());
}

/// The counters of a list as `name=value`, and the name after which it goes on.
async fn list(server: &TestServer, query: &str) -> (Vec<String>, Value) {
    let list = json(&server.get(&format!("/counters?{query}"), &[]).await);
    let line =
        |counter: &Value| format!("{}={}", counter["name"], counter["value"]).replace('"', "");
    (list["counters"].as_array().expect("a list").iter().map(line).collect(), list["next"].clone())
}

#[tokio::test]
async fn counters_are_made_on_demand_survive_a_restart_and_are_listed_in_pages() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let server = TestServer::start(config(folder.path()));
    assert_eq!(json(&server.get("/counters/page-0", &[]).await)["value"], "0");
    assert_eq!(post(&server, "/counters/other/increment", &[], "").await.status, 404);
    for page in [3, 1, 2] {
        count(&server, &format!("page-{page}"), page).await;
    }
    server.stop().await;

    let server = TestServer::start(config(folder.path()));
    let (first, next) = list(&server, "prefix=page-&limit=2").await;
    assert_eq!(first.join(" "), "page-1=1 page-2=2");
    assert_eq!(next, json!("page-2"));
    let (second, next) = list(&server, "prefix=page-&limit=1&after=page-2").await;
    assert_eq!(second.join(" "), "page-3=3");
    assert_eq!(next, Value::Null);
    assert_eq!(list(&server, "").await.0.len(), 5);
    assert_eq!(
        list(&server, "names=page-3,world,page-9").await.0,
        ["page-3=3", "world=0", "page-9=0"]
    );
    let unknown = server.get("/counters?names=world,other", &[]).await;
    assert_eq!(unknown.status, 404);
    assert_eq!(json(&unknown)["name"], json!("other"));
}

#[tokio::test]
async fn new_names_are_limited_by_address_and_in_all() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let proxies =
        TrustedProxies::new(vec!["127.0.0.1/32".parse().expect("a network")], FORWARDED_FOR);
    let mut config = Config { proxies, new_counters_per_address: 2, ..config(folder.path()) };
    config.on_demand.max = 5;
    let server = TestServer::start(config);
    for (address, page, status, cause) in [
        ("192.0.2.1", 1, 200, ""),
        ("192.0.2.1", 2, 200, ""),
        ("192.0.2.1", 3, 429, "--address-counters"),
        ("192.0.2.2", 3, 200, ""),
        ("192.0.2.1", 3, 200, ""),
        ("192.0.2.2", 4, 409, "--max-counters"),
    ] {
        let path = format!("/counters/page-{page}/increment");
        let response = post(&server, &path, &[("X-Forwarded-For", address)], "").await;
        assert_eq!(response.status, status, "{}", response.text());
        assert!(response.text().contains(cause), "{}", response.text());
    }
}

#[tokio::test]
async fn one_socket_follows_several_counters_also_before_they_exist() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let server = TestServer::start(config(folder.path()));
    let url = format!("ws://{}/live?names=world,page-1", server.address);
    let mut socket = Client::open(&url, &[]).await.expect("the handshake succeeds");
    let mut next_two = async || {
        let two = [socket.json().await, socket.json().await];
        json!(BTreeMap::from(
            two.each_ref().map(|it| (it["name"].as_str().expect("a name"), &it["value"]))
        ))
    };
    assert_eq!(next_two().await, json!({ "world": "0", "page-1": "0" }));
    for (name, amount) in [("page-2", 1), ("page-1", 2), ("world", 3)] {
        count(&server, name, amount).await;
    }
    assert_eq!(next_two().await, json!({ "world": "3", "page-1": "2" }));
    assert_eq!(server.get("/live", &[]).await.status, 400);
}

#[tokio::test]
async fn the_short_paths_mean_the_first_counter() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let mut config = config(folder.path());
    config.counter.as_mut().expect("there is one").names.reverse();
    let server = TestServer::start(config);
    post(&server, "/increment", &[], r#"{"amount":5}"#).await;
    post(&server, "/decrement", &[], "").await;
    let read = json(&server.get("/counter", &[]).await);
    assert_eq!(read["name"], json!("visits"));
    assert_eq!(read["value"], json!("4"));
    assert_eq!(json(&server.get("/health", &[]).await), json!({ "status": "ok" }));
}

#[tokio::test]
async fn a_node_that_was_away_catches_up_over_nats() {
    let Some(nats) = start_nats(NATS, &[]) else { return };
    let folders = [(); 2].map(|()| tempfile::tempdir().expect("a temporary folder"));
    let start = |at: usize| {
        let servers = vec![nats.address.to_string().parse().expect("an address")];
        let nats = Some(NatsConfig { servers, realm: "seesaw".into() });
        TestServer::start(Config { nats, ..config(folders[at].path()) })
    };
    let all = async |server: &TestServer| list(server, "prefix=page-&limit=1000").await.0;
    let one = start(0);
    let other = start(1);
    count(&other, "page-0", 7).await;
    within(async { while all(&one).await != ["page-0=7"] {} }).await;
    other.stop().await;
    for page in 0..200 {
        count(&one, &format!("page-{page}"), 1).await;
    }
    let other = start(1);
    let expected = all(&one).await;
    assert_eq!(expected.len(), 200);
    assert_eq!(expected[0], "page-0=8");
    within(async { while all(&other).await != expected {} }).await;
}
