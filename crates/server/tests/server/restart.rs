//! A restart of the server with many clients, each of which comes back when the server asked it to.
//! `SEESAW_RESTART_CLIENTS=10000` measures it with more clients than the test command does; each is
//! an open file, so `ulimit -n` must be above that.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use crate::program::{signal, start_at};
use crate::support::{Client, within};

/// The longest pause that the server may ask of a client.
const MAX_HINT_MS: u64 = 5_000;

/// The test fails if a client is not back by then. It is far longer than a busy machine needs.
const TIMEOUT: Duration = Duration::from_secs(60);

/// How many clients connect at a time before the restart.
const AT_A_TIME: usize = 200;

/// One address has all of the clients, which the default limits would not allow.
const OPTIONS: [&str; 12] = [
    "--listen",
    "127.0.0.1",
    "--concurrent-limit=20000",
    "--address-clients=20000",
    "--address-connections=20000",
    "--address-burst=100000000",
    "--address-rate=100000000",
    "--client-burst=1000000",
    "--client-rate=1000000",
    "--alive-timeout=300s",
    "--log",
    "warn",
];

fn query(number: usize) -> String {
    format!("key=peerjs&id=client-{number}&token=token-{number}")
}

async fn connect(address: SocketAddr, number: usize) -> Client {
    let mut client = Client::connect(address, &query(number)).await;
    assert_eq!(client.json().await["type"], "OPEN", "{number}");
    client
}

/// Waits for the restart, and comes back when the server asked for it; returns when that was.
async fn come_back(mut client: Client, address: SocketAddr, number: usize) -> Instant {
    let frame = client.close_frame().await.expect("the server says when to come back");
    drop(client);
    let ms = frame.reason.strip_prefix("retry in ").and_then(|rest| rest.strip_suffix(" ms"));
    let ms = ms.and_then(|ms| ms.parse().ok()).expect("the hint is a time");
    assert!(ms <= MAX_HINT_MS, "the client is asked to wait {ms} ms");
    sleep(Duration::from_millis(ms)).await;
    let url = format!("ws://{address}/peerjs?{}", query(number));
    loop {
        if let Ok(mut client) = Client::open(&url, &[]).await {
            assert_eq!(client.json().await["type"], "OPEN", "its id is its own");
            return Instant::now();
        }
        // The server is not up yet. Its second try is spread like the first.
        sleep(Duration::from_millis(250 + ms % 250)).await;
    }
}

#[tokio::test]
async fn after_a_restart_all_clients_are_back_with_their_ids() {
    let clients = std::env::var("SEESAW_RESTART_CLIENTS").ok();
    let clients: usize = clients.map_or(200, |text| text.parse().expect("a number"));
    let (mut server, address) = start_at(0, &OPTIONS).await;
    let mut connected = Vec::new();
    while connected.len() < clients {
        let next = connected.len()..clients.min(connected.len() + AT_A_TIME);
        let mut connecting = JoinSet::new();
        for number in next {
            connecting.spawn(async move { (connect(address, number).await, number) });
        }
        connected.extend(connecting.join_all().await);
    }
    let mut returning = JoinSet::new();
    for (client, number) in connected {
        returning.spawn(come_back(client, address, number));
    }

    let stopped = Instant::now();
    signal(&server, "-TERM").await;
    within(server.wait()).await.expect("it stops");
    let (_server, again) = start_at(address.port(), &OPTIONS).await;
    assert_eq!(again.port(), address.port());
    let down = stopped.elapsed();
    let returned = timeout(TIMEOUT, returning.join_all()).await.expect("all clients come back");
    let all = returned.into_iter().max().expect("there are clients") - stopped;
    println!("{clients} clients: down for {down:?}, all back after {all:?}");
}
