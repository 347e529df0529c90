//! Tests of join codes over real sockets. `broker` tests their rules.

use std::net::Ipv4Addr;

use broker::limits::CODE_GUESSES;
use seesaw_protocol::signalling::{CODE_PREFIX, TOO_MANY_CODES};
use serde_json::{Value, json};
use server::Config;

use crate::nodes::{NATS, introduce, node, start_nats};
use crate::support::{Client, TestServer, lacks_loopback_addresses, within};

/// The addresses of those who do not guess.
const HOST: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 2);
const FRIEND: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 3);

fn code(number: usize) -> String {
    format!("{CODE_PREFIX}{number:06}")
}

fn refusal() -> Value {
    json!({"type": "ERROR", "payload": {"msg": TOO_MANY_CODES}})
}

async fn knock(client: &mut Client, number: usize) {
    client.send(json!({"type": "OFFER", "dst": code(number)}).to_string()).await;
}

/// Tries all wrong codes that the address may.
async fn use_up(client: &mut Client) {
    for number in 1..=CODE_GUESSES {
        knock(client, number).await;
        let answer = client.json().await;
        assert_eq!(answer["type"], json!("EXPIRE"));
        assert_eq!(answer["src"], json!(code(number)));
    }
}

/// Registers all codes that the address may.
async fn use_up_registrations(server: &TestServer) {
    for number in 1..=CODE_GUESSES {
        assert_eq!(register(server, 1_000 + number).await["type"], "OPEN");
    }
}

async fn register(server: &TestServer, number: usize) -> Value {
    server.socket(&format!("key=peerjs&id={}&token=guess", code(number))).await.json().await
}

#[tokio::test]
async fn an_address_that_guesses_is_refused_and_others_still_join() {
    if lacks_loopback_addresses() {
        return;
    }
    let server = TestServer::start(Config { allow_discovery: true, ..Config::default() });
    let mut host = server.client_from(HOST, &code(0)).await;
    let mut guesser = server.client("guesser").await;
    assert_eq!(server.get("/peerjs/peers", &[]).await.text(), r#"["guesser"]"#);
    use_up(&mut guesser).await;
    knock(&mut guesser, 0).await;
    assert_eq!(guesser.json().await, refusal());
    assert_eq!(guesser.close_code().await, None);
    use_up_registrations(&server).await;
    assert_eq!(register(&server, 0).await, refusal());

    let mut friend = server.client_from(FRIEND, "friend").await;
    knock(&mut friend, 0).await;
    assert_eq!(host.json().await["src"], "friend");
    host.send(json!({"type": "ANSWER", "dst": "friend"}).to_string()).await;
    assert_eq!(friend.json().await["src"], code(0));
}

#[tokio::test]
async fn a_code_works_at_all_nodes_and_guesses_at_one_count_at_the_others() {
    if lacks_loopback_addresses() {
        return;
    }
    let Some(nats) = start_nats(NATS, &[]) else { return };
    let first = node(nats.address).await;
    let second = node(nats.address).await;
    let mut host = first.client_from(HOST, &code(0)).await;
    let mut friend = second.client_from(FRIEND, "friend").await;
    introduce(&mut friend, &mut host, &code(0)).await;

    use_up_registrations(&first).await;
    use_up(&mut first.client("guesser").await).await;
    // The same attempt is charged once, so only what the first node tells can use up the guesses here.
    let mut guesser = second.client("another").await;
    within(async {
        loop {
            knock(&mut guesser, 1).await;
            if guesser.json().await == refusal() {
                break;
            }
        }
    })
    .await;
    assert_eq!(register(&second, 0).await, refusal(), "it does not learn that the code is taken");
}
