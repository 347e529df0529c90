//! The attacks of the test command's check. Each returns what it achieved, or an error if the server broke one of its
//! promises.

use std::net::{Ipv4Addr, SocketAddr};
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use tokio::io::AsyncWriteExt;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use tungstenite::protocol::frame::coding::{Control, Data, OpCode};

use crate::client::{Client, connect, frame, text};
use crate::honest::{ADDRESS, VICTIM};

/// Where an attack from one address comes from.
const ATTACKER: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 66);

/// How many frames an attacker writes at once.
const FRAMES_AT_ONCE: usize = 1_000;

/// How many connections an attacker opens at the same time.
const CONNECTING: usize = 64;

/// How long the server keeps messages for absent peers. It is less than by default, to shorten the attacks.
pub(crate) const EXPIRY: Duration = Duration::from_secs(1);

/// The maximum number of clients and connections that one address may have: a tenth of the server's defaults.
pub(crate) const ADDRESS_CLIENTS: usize = 100;
pub(crate) const ADDRESS_CONNECTIONS: usize = 200;

/// A server, and for how long to attack it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Target {
    pub(crate) address: SocketAddr,
    /// How long an attack lasts.
    pub(crate) time: Duration,
}

/// An attack.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Attack {
    /// One client floods, disconnects and comes back with its id and token.
    Reconnects,
    /// Messages that the server handles itself.
    Heartbeats,
    /// Pings, which the server must answer.
    Pings,
    /// Continuations without contents, which never end a message.
    EmptyContinuations,
    /// 5,000 ids from one address.
    Ids,
    /// 10,500 connections that send half a request head.
    HalfHeads,
    /// The same from a hundred addresses.
    HalfHeadsOfMany,
    /// Request heads that do not end.
    LongHeads,
    /// Requests whose responses are not read.
    UnreadResponses,
    /// Connections that register and end at once.
    Handshakes,
    /// Frames that are not WebSocket's, and strings that are not messages.
    Garbage,
    /// 16 clients fill the queues of absent peers.
    WaitingMessages,
    /// Five clients send 10 MB to a client that does not read.
    SlowReader,
    /// Five clients send to one client of the well-behaved pair as fast as they may.
    Victim,
}

impl Attack {
    pub(crate) const ALL: [Self; 14] = [
        Self::Reconnects,
        Self::Heartbeats,
        Self::Pings,
        Self::EmptyContinuations,
        Self::Ids,
        Self::HalfHeads,
        Self::HalfHeadsOfMany,
        Self::LongHeads,
        Self::UnreadResponses,
        Self::Handshakes,
        Self::Garbage,
        Self::WaitingMessages,
        Self::SlowReader,
        Self::Victim,
    ];

    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Reconnects => "one id that floods and reconnects",
            Self::Heartbeats => "heartbeats as fast as possible",
            Self::Pings => "ping frames",
            Self::EmptyContinuations => "empty continuation frames",
            Self::Ids => "5,000 ids from one address",
            Self::HalfHeads => "10,500 half-sent request heads",
            Self::HalfHeadsOfMany => "half-sent heads from 100 addresses",
            Self::LongHeads => "request heads without an end",
            Self::UnreadResponses => "responses that are never read",
            Self::Handshakes => "connections that come and go",
            Self::Garbage => "frames and texts that are none",
            Self::WaitingMessages => "16 clients fill the waiting messages",
            Self::SlowReader => "10 MB to a client that does not read",
            Self::Victim => "five clients flood one of the pair",
        }
    }

    /// Attacks for the target's time, and returns what that got.
    pub(crate) async fn run(self, target: Target) -> Result<String> {
        match self {
            Self::Reconnects => reconnects(target).await,
            Self::Heartbeats => flood(target, text(r#"{"type":"HEARTBEAT"}"#), &[]).await,
            Self::Pings => {
                flood(target, frame(OpCode::Control(Control::Ping), true, b""), &[]).await
            }
            Self::EmptyContinuations => {
                let continuation = frame(OpCode::Data(Data::Continue), false, b"");
                flood(target, continuation, &frame(OpCode::Data(Data::Text), false, b"")).await
            }
            Self::Ids => ids(target).await,
            Self::HalfHeads => half_heads(target, 1).await,
            Self::HalfHeadsOfMany => half_heads(target, 100).await,
            Self::LongHeads => long_heads(target).await,
            Self::UnreadResponses => unread_responses(target).await,
            Self::Handshakes => come_and_go(target, &[]).await,
            Self::Garbage => {
                let garbage = [text("{"), text("[]"), vec![0xff; 100]].concat();
                come_and_go(target, &garbage).await
            }
            Self::WaitingMessages => waiting_messages(target).await,
            Self::SlowReader => slow_reader(target).await,
            Self::Victim => victim(target).await,
        }
    }
}

fn per_second(count: usize, started: Instant) -> String {
    format!("{:.0}", count as f64 / started.elapsed().as_secs_f64())
}

/// Runs `work` again and again until the target's time is over. Errors, such as a connection that
/// the server closed, are what an attacker expects.
async fn until_over<F: Future<Output = Result<usize>>>(
    target: Target,
    mut work: impl FnMut() -> F,
) -> usize {
    let mut done = 0;
    let repeat = async {
        loop {
            match work().await {
                Ok(count) => done += count,
                Err(_) => sleep(Duration::from_millis(1)).await,
            }
        }
    };
    let repeat: Result<(), _> = timeout(target.time, repeat).await;
    debug_assert!(repeat.is_err(), "it ends by the timeout only");
    done
}

async fn reconnects(target: Target) -> Result<String> {
    let messages = text(r#"{"type":"HEARTBEAT"}"#).repeat(FRAMES_AT_ONCE);
    let started = Instant::now();
    let count = until_over(target, async || {
        let mut client = Client::register(ATTACKER, target.address, "reconnecting").await?;
        client.send(&messages).await?;
        Ok(FRAMES_AT_ONCE)
    })
    .await;
    Ok(format!("{} messages written a second", per_second(count, started)))
}

/// Writes one kind of frame as fast as possible, after some first bytes.
async fn flood(target: Target, frame: Vec<u8>, first: &[u8]) -> Result<String> {
    let mut client = Client::register(ATTACKER, target.address, "flooding").await?;
    client.send(first).await?;
    let frames = frame.repeat(FRAMES_AT_ONCE);
    let started = Instant::now();
    let mut count = 0;
    let writing = async {
        while client.send(&frames).await.is_ok() {
            count += FRAMES_AT_ONCE;
        }
    };
    let ended = timeout(target.time, writing).await.is_ok();
    let outcome = if ended { ", then closed" } else { "" };
    Ok(format!("{} frames written a second{outcome}", per_second(count, started)))
}

async fn ids(target: Target) -> Result<String> {
    let wanted = 500;
    let started = Instant::now();
    let register = move |number: usize| async move {
        Client::register(ATTACKER, target.address, &format!("id-{number}")).await
    };
    let clients = open_many(wanted, register).await;
    sleep(target.time.saturating_sub(started.elapsed())).await;
    let got = clients.len();
    ensure!(got <= ADDRESS_CLIENTS, "{got} ids, more than {ADDRESS_CLIENTS}");
    Ok(format!("{got} of {wanted} ids"))
}

/// Opens connections, some at the same time, and returns those that could be opened.
async fn open_many<T: Send + 'static, F: Future<Output = Result<T>> + Send + 'static>(
    wanted: usize,
    open: impl Fn(usize) -> F,
) -> Vec<T> {
    let mut opening = JoinSet::new();
    let mut opened = Vec::new();
    for number in 0..wanted {
        opening.spawn(open(number));
        if opening.len() >= CONNECTING
            && let Some(Ok(Ok(connection))) = opening.join_next().await
        {
            opened.push(connection);
        }
    }
    opened.extend(opening.join_all().await.into_iter().flatten());
    opened
}

async fn half_heads(target: Target, addresses: usize) -> Result<String> {
    let wanted = 1_050;
    let started = Instant::now();
    let open = move |number: usize| async move {
        let host = u8::try_from(number % addresses)?;
        let from = Ipv4Addr::new(127, 0, 3, 1 + host);
        let mut stream = connect(from, target.address).await?;
        stream.write_all(b"GET / HTTP/1.1\r\nHost: a\r\n").await?;
        Ok(stream)
    };
    let streams = open_many(wanted, open).await;
    sleep(target.time.saturating_sub(started.elapsed())).await;
    // The server accepts connections in their order. Once it serves this one, it has closed the others that are
    // too many.
    Client::register(ADDRESS, target.address, "after-the-others").await?;
    let held = streams.iter().filter(|stream| is_open(stream)).count();
    let limit = addresses * ADDRESS_CONNECTIONS;
    ensure!(held <= limit, "{held} connections held, more than {limit}");
    Ok(format!("{held} of {wanted} connections held"))
}

fn is_open(stream: &tokio::net::TcpStream) -> bool {
    let read = stream.try_read(&mut [0; 1]);
    read.is_err_and(|error| error.kind() == std::io::ErrorKind::WouldBlock)
}

async fn long_heads(target: Target) -> Result<String> {
    const WRITTEN: usize = 64 * 1024;
    let line = [b'x'; WRITTEN];
    let started = Instant::now();
    let count = until_over(target, async || {
        let mut stream = connect(ATTACKER, target.address).await?;
        stream.write_all(b"GET / HTTP/1.1\r\nLong: ").await?;
        let mut written = 0;
        while stream.write_all(&line).await.is_ok() && is_open(&stream) {
            written += WRITTEN;
        }
        Ok(written)
    })
    .await;
    Ok(format!("{} bytes written a second", per_second(count, started)))
}

async fn unread_responses(target: Target) -> Result<String> {
    const REQUEST: &[u8] = b"GET / HTTP/1.1\r\nHost: a\r\n\r\n";
    let requests = REQUEST.repeat(FRAMES_AT_ONCE);
    let started = Instant::now();
    let count = until_over(target, async || {
        let mut stream = connect(ATTACKER, target.address).await?;
        let mut written = 0;
        while timeout(target.time / 4, stream.write_all(&requests)).await.is_ok_and(|it| it.is_ok())
        {
            written += FRAMES_AT_ONCE;
        }
        Ok(written)
    })
    .await;
    Ok(format!("{} requests written a second", per_second(count, started)))
}

async fn come_and_go(target: Target, garbage: &[u8]) -> Result<String> {
    let started = Instant::now();
    let mut tasks = JoinSet::new();
    for attacker in 0..8 {
        let id = format!("coming-and-going-{attacker}");
        let garbage = garbage.to_vec();
        tasks.spawn(async move {
            until_over(target, async || {
                let mut client = Client::register(ATTACKER, target.address, &id).await?;
                client.send(&garbage).await?;
                Ok(1)
            })
            .await
        });
    }
    let count: usize = tasks.join_all().await.into_iter().sum();
    Ok(format!("{} clients registered a second", per_second(count, started)))
}

async fn waiting_messages(target: Target) -> Result<String> {
    let mut tasks = JoinSet::new();
    for attacker in 0..16 {
        tasks.spawn(async move {
            let id = format!("waiting-{attacker}");
            let mut client = Client::register(ATTACKER, target.address, &id).await?;
            let payload = "x".repeat(10_000);
            for number in 0_u32.. {
                let to = format!("absent-{attacker}-{}", number % 1_000);
                let offer = format!(r#"{{"type":"OFFER","dst":"{to}","payload":"{payload}"}}"#);
                client.send(&text(&offer)).await?;
            }
            Ok::<(), anyhow::Error>(())
        });
    }
    sleep(target.time / 2).await;
    let mut honest = Client::register(ADDRESS, target.address, "patient").await?;
    let started = Instant::now();
    honest.send(&text(r#"{"type":"OFFER","dst":"nobody","payload":"an honest offer"}"#)).await?;
    let answer = honest.next_within(2 * EXPIRY + target.time).await?;
    let waited = started.elapsed();
    tasks.shutdown().await;
    ensure!(answer.contains("EXPIRE"), "an unexpected answer: {answer}");
    ensure!(waited * 10 > EXPIRY * 9, "an honest offer was kept for {waited:?} only");
    Ok(format!("an honest offer is kept for {:.1} s", waited.as_secs_f64()))
}

async fn slow_reader(target: Target) -> Result<String> {
    let mut reader = Client::register(ADDRESS, target.address, "slow-reader").await?;
    let mut tasks = JoinSet::new();
    for attacker in 0..5 {
        tasks.spawn(flood_peer(target, attacker, "slow-reader"));
    }
    let written: usize = tasks.join_all().await.into_iter().flatten().sum();
    let mut honest = Client::register(ADDRESS, target.address, "honest").await?;
    honest.send(&text(r#"{"type":"OFFER","dst":"slow-reader","payload":"honest"}"#)).await?;
    let mut before = 0;
    loop {
        let message = reader.next_within(Duration::from_secs(5)).await?;
        if message.contains("honest") {
            break;
        }
        before += message.len();
    }
    let written = written / 1_000_000;
    let before = before / 1_000;
    Ok(format!(
        "{written} MB written; the reader stays, and an honest offer comes after {before} kB"
    ))
}

/// Sends messages of 10 kB to a peer until the target's time is over, and returns how many bytes.
async fn flood_peer(target: Target, attacker: usize, peer: &str) -> Result<usize> {
    let id = format!("stranger-{attacker}");
    let mut client = Client::register(ATTACKER, target.address, &id).await?;
    let payload = "x".repeat(10_000);
    let message = text(&format!(r#"{{"type":"OFFER","dst":"{peer}","payload":"{payload}"}}"#));
    let mut written = 0;
    let flood = async {
        while client.send(&message).await.is_ok() {
            written += message.len();
        }
    };
    let _ = timeout(target.time, flood).await;
    Ok(written)
}

async fn victim(target: Target) -> Result<String> {
    let started = Instant::now();
    let mut tasks = JoinSet::new();
    for attacker in 0..5 {
        tasks.spawn(flood_peer(target, attacker, VICTIM));
    }
    let written: usize = tasks.join_all().await.into_iter().flatten().sum();
    Ok(format!("{} bytes written a second", per_second(written, started)))
}
