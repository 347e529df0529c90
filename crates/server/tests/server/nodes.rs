//! Tests of several nodes that form one realm over a real NATS server. They are skipped, with a
//! message, where there is no `nats-server`; the test command installs it.

use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::time::{Duration, Instant};

use broker::Rate;
use harness::Nats;
use seesaw_protocol::signalling::CLOSE_REPLACED;
use serde_json::{Value, json};
use server::{Config, NatsConfig};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader, copy_bidirectional};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::time::timeout;

use crate::support::{Client, TestServer, find, request, within};
use crate::{program, relay};

/// The nodes have recovered from a fault within this time. The promise is 5 s, which the tests of `broker` check
/// in virtual time. The machine of these tests may be busy.
const HEALED: Duration = Duration::from_secs(20);

/// The NATS server of most tests.
pub(crate) const NATS: &str = "nats-server";

/// The newest NATS server. Beside Debian 12's version 2.9, `cargo xtask` obtains a newer one.
pub(crate) fn newest_nats() -> &'static str {
    std::cmp::max_by_key("nats-server-newer", NATS, |program| version_of(program))
}

/// The numbers of a NATS server's version, or none if the program is missing.
pub(crate) fn version_of(program: &str) -> Vec<u32> {
    let Some((_, output)) = find(program, "--version") else { return Vec::new() };
    let text = String::from_utf8_lossy(&output);
    text.split(|c: char| !c.is_ascii_digit()).filter_map(|it| it.parse().ok()).collect()
}

/// Starts a NATS server; `None`, with a message, if the program is missing.
pub(crate) fn start_nats(program: &str, options: &[String]) -> Option<Nats> {
    let Some((program, _)) = find(program, "--version") else {
        harness::skip::because("there is no nats-server on PATH");
        return None;
    };
    Some(Nats::start(program, options).expect("NATS starts"))
}

fn config(nats: SocketAddr) -> Config {
    let servers = vec![format!("nats://{nats}").parse().expect("an address")];
    let nats = Some(NatsConfig { servers, realm: "test".into() });
    let mut config = Config { nats, ..Config::default() };
    // The tests ask for `/readyz` in a loop, from the address of all clients.
    config.realm.source_rate = Rate { burst_bytes: 1 << 40, bytes_per_second: 1 << 40 };
    config
}

/// A node that has joined.
pub(crate) async fn node(nats: SocketAddr) -> TestServer {
    let server = TestServer::start(config(nats));
    until_ready(server.address, 200).await;
    server
}

pub(crate) async fn until_ready(address: SocketAddr, status: u16) {
    let reached = async { while request(address, "GET", "/readyz", &[]).await.status != status {} };
    timeout(2 * HEALED, reached).await.expect("the node notices in time");
}

/// Waits until a client of one node reaches a client of another, by offers that are repeated as a
/// page repeats them. Returns how many offers were lost, and after how long one arrived.
pub(crate) async fn introduce(from: &mut Client, to: &mut Client, name: &str) -> (usize, Duration) {
    let started = Instant::now();
    let mut lost = 0;
    loop {
        let offer = json!({"type": "OFFER", "dst": name, "payload": lost});
        from.send(offer.to_string()).await;
        let arrived = timeout(Duration::from_millis(300), async {
            while to.json().await["payload"] != lost {}
        });
        if arrived.await.is_ok() {
            return (lost, started.elapsed());
        }
        lost += 1;
        assert!(started.elapsed() < 2 * HEALED, "no offer reaches {name}");
    }
}

#[tokio::test]
async fn players_of_different_nodes_exchange_frames() {
    let Some(nats) = start_nats(NATS, &[]) else { return };
    let first = node(nats.address).await;
    let second = node(nats.address).await;
    let mut one = relay::player(&first, 1).await;
    let mut two = relay::player(&second, 2).await;
    // Players meet by an offer and an answer, so their nodes know of both.
    introduce(&mut one, &mut two, "000000000001-0000000000002").await;
    introduce(&mut two, &mut one, "000000000001-0000000000001").await;
    relay::exchange_frames(&mut one, &mut two).await;
}

#[tokio::test]
async fn peers_of_different_nodes_find_each_other_and_an_id_is_held_once() {
    let Some(nats) = start_nats(NATS, &[]) else { return };
    let first = node(nats.address).await;
    let second = node(nats.address).await;
    let mut alice = first.client("alice").await;
    let mut bob = second.client("bob").await;
    let payload = json!({"sdp": "…", "n": 1});
    alice.send(json!({"type": "OFFER", "dst": "bob", "payload": payload}).to_string()).await;
    let expected = json!({"type": "OFFER", "src": "alice", "dst": "bob", "payload": payload});
    assert_eq!(bob.json().await, expected);
    bob.send(r#"{"type":"ANSWER","dst":"alice","payload":2}"#).await;
    assert_eq!(alice.json().await["payload"], 2);

    let mut thief = second.socket("key=peerjs&id=alice&token=other").await;
    assert_eq!(thief.json().await["type"], "ID-TAKEN");

    // A message waits for a peer that connects to another node.
    alice.send(r#"{"type":"OFFER","dst":"carl","payload":3}"#).await;
    alice.send(r#"{"type":"OFFER","dst":"alice","payload":4}"#).await;
    assert_eq!(alice.json().await["payload"], 4, "the first offer waits");
    let mut carl = second.client("carl").await;
    assert_eq!(carl.json().await["payload"], 3);

    // The same client on another node: the old socket is closed, and messages find the new one.
    let mut moved = second.client("alice").await;
    assert_eq!(alice.close_code().await, Some(CLOSE_REPLACED));
    let mut dora = first.client("dora").await;
    introduce(&mut dora, &mut moved, "alice").await;

    // Its id is free for everybody when it leaves.
    moved.leave().await;
    let free = async {
        loop {
            let mut other = first.socket("key=peerjs&id=alice&token=other").await;
            if other.json().await["type"] == "OPEN" {
                break;
            }
        }
    };
    within(free).await;
}

#[tokio::test]
async fn a_message_between_two_nodes_is_counted_once() {
    let Some(nats) = start_nats(NATS, &[]) else { return };
    let first = node(nats.address).await;
    let second = node(nats.address).await;
    let mut alice = first.client("alice").await;
    let mut bob = second.client("bob").await;
    introduce(&mut alice, &mut bob, "bob").await;
    // Now the first node knows where bob is.
    introduce(&mut alice, &mut bob, "bob").await;
    // A message to itself shows that the node has handled the message before it.
    for (client, id) in [(&mut alice, "alice"), (&mut bob, "bob")] {
        client.send(json!({"type": "ANSWER", "dst": id}).to_string()).await;
        assert_eq!(client.json().await["src"], id);
    }
    assert_eq!(first.tally.relayed(), 0);
    assert!(second.tally.relayed() >= 2);
}

#[tokio::test]
async fn the_password_in_the_address_reaches_nats() {
    let nats = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.expect("a free port");
    let address = nats.local_addr().expect("it is bound");
    let servers = vec![format!("nats://joe:r%40dio@{address}").parse().expect("an address")];
    let nats_config = Some(NatsConfig { servers, realm: "test".into() });
    let _server = TestServer::start(Config { nats: nats_config, ..Config::default() });
    let (mut stream, _) = within(nats.accept()).await.expect("the server connects");
    stream.write_all(b"INFO {\"auth_required\":true}\r\n").await.expect("it is open");
    let line = within(BufReader::new(stream).lines().next_line()).await.expect("it is open");
    let options = line.as_deref().and_then(|line| line.strip_prefix("CONNECT "));
    let options: Value = serde_json::from_str(options.expect("a login")).expect("JSON");
    assert_eq!(options["user"], json!("joe"));
    assert_eq!(options["pass"], json!("r@dio"));
}

#[tokio::test]
async fn a_message_to_a_peer_that_no_node_has_expires() {
    let Some(nats) = start_nats(NATS, &[]) else { return };
    let mut short = config(nats.address);
    short.realm.expire_timeout = Duration::from_millis(100);
    let first = TestServer::start(short.clone());
    let second = TestServer::start(short);
    until_ready(first.address, 200).await;
    until_ready(second.address, 200).await;
    let mut alice = first.client("alice").await;
    alice.send(r#"{"type":"OFFER","dst":"nobody"}"#).await;
    assert_eq!(alice.json().await, json!({"type": "EXPIRE", "src": "nobody", "dst": "alice"}));
}

#[tokio::test]
async fn the_loss_of_a_node_costs_only_its_own_sockets() {
    let Some(nats) = start_nats(NATS, &[]) else { return };
    let url = format!("nats://{}", nats.address);
    let arguments = ["--nats", &url, "--nats-realm", "test"];
    let (mut killed, killed_at) = program::start_with(&arguments).await;
    let first = node(nats.address).await;
    let second = node(nats.address).await;
    until_ready(killed_at, 200).await;
    let query = "key=peerjs&id=alice&token=token-of-alice";
    let mut alice = Client::connect(killed_at, query).await;
    assert_eq!(alice.json().await["type"], "OPEN");
    let mut other = Client::connect(killed_at, "key=peerjs&id=otto&token=t").await;
    assert_eq!(other.json().await["type"], "OPEN");
    let mut bob = first.client("bob").await;
    let mut carl = second.client("carl").await;
    introduce(&mut bob, &mut alice, "alice").await;

    killed.kill().await.expect("it runs");
    let at = Instant::now();
    bob.send(r#"{"type":"OFFER","dst":"carl","payload":5}"#).await;
    assert_eq!(carl.json().await["payload"], 5, "other nodes lose nothing");
    // The same client comes back to another node with its id.
    let mut alice = first.client("alice").await;
    let (_, healed) = introduce(&mut carl, &mut alice, "alice").await;
    assert!(at.elapsed() < HEALED, "{healed:?}");
    assert!(healed < HEALED, "{healed:?}");
    // The ids of the others are free for anybody when the node is known to be lost.
    loop {
        let mut otto = second.socket("key=peerjs&id=otto&token=another").await;
        if otto.json().await["type"] == "OPEN" {
            break;
        }
        assert!(at.elapsed() < HEALED, "otto's id stays taken");
    }
}

#[tokio::test]
async fn without_nats_peers_of_one_node_meet_and_with_it_all_do_again() {
    let Some(mut nats) = start_nats(NATS, &[]) else { return };
    let first = node(nats.address).await;
    let second = node(nats.address).await;
    let mut alice = first.client("alice").await;
    let mut bob = second.client("bob").await;
    introduce(&mut alice, &mut bob, "bob").await;

    nats.process.kill().expect("it runs");
    until_ready(first.address, 503).await;
    let response = first.get("/readyz", &[]).await;
    assert!(response.text().contains("NATS is not connected"), "{}", response.text());
    assert_eq!(first.get("/readyz?local", &[]).await.status, 200);
    let mut carl = first.client("carl").await;
    alice.send(r#"{"type":"OFFER","dst":"carl","payload":5}"#).await;
    assert_eq!(carl.json().await["payload"], 5, "one node needs no NATS");

    nats.restart().expect("it starts");
    until_ready(first.address, 200).await;
    until_ready(second.address, 200).await;
    let (lost, healed) = introduce(&mut alice, &mut bob, "bob").await;
    assert!(healed < HEALED, "{lost} offers lost, {healed:?}");
    introduce(&mut bob, &mut carl, "carl").await;
}

/// Passes connections on to NATS, until it is partitioned: then bytes go nowhere, and nothing is closed.
async fn link(nats: SocketAddr) -> (SocketAddr, watch::Sender<bool>) {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.expect("a free port");
    let address = listener.local_addr().expect("it is bound");
    let (partitioned, watched) = watch::channel(false);
    let watched = Arc::new(watched);
    tokio::spawn(async move {
        while let Ok((mut near, _)) = listener.accept().await {
            let mut is_partitioned = (*watched).clone();
            tokio::spawn(async move {
                is_partitioned.wait_for(|partitioned| !partitioned).await.ok()?;
                let mut far = TcpStream::connect(nats).await.ok()?;
                tokio::select! {
                    _ = copy_bidirectional(&mut near, &mut far) => return None,
                    _ = is_partitioned.wait_for(|partitioned| *partitioned) => {}
                }
                // Silent, but open, until the partition ends.
                is_partitioned.wait_for(|partitioned| !partitioned).await.ok().map(drop)
            });
        }
    });
    (address, partitioned)
}

#[tokio::test]
async fn after_a_partition_the_first_of_two_holders_keeps_the_id() {
    let Some(nats) = start_nats(NATS, &[]) else { return };
    let (linked, partitioned) = link(nats.address).await;
    let first = node(nats.address).await;
    let second = node(linked).await;
    let mut alice = first.client("alice").await;
    let mut bob = second.client("bob").await;
    introduce(&mut alice, &mut bob, "bob").await;

    partitioned.send_replace(true);
    until_ready(second.address, 503).await;
    let mut carl = first.client("carl").await;
    let mut later = second.socket("key=peerjs&id=carl&token=another").await;
    assert_eq!(later.json().await["type"], "OPEN", "both halves give the id");

    partitioned.send_replace(false);
    until_ready(second.address, 200).await;
    let healed = Instant::now();
    let message = timeout(HEALED, later.json()).await.expect("the later holder is told");
    assert_eq!(message["type"], "ID-TAKEN");
    introduce(&mut bob, &mut carl, "carl").await;
    assert!(healed.elapsed() < HEALED);
    introduce(&mut alice, &mut bob, "bob").await;
}
