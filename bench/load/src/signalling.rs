//! Measures a signalling server: memory of idle clients, and the cost and the delay of relaying.
//!
//! # Method
//!
//! The servers run alternately on one core, three times each, and Seesaw's limits on clients are lifted.
//!
//! For the message rate, 200 pairs of clients send messages of 1,000 bytes back and forth, one message at a time in
//! each pair.
//!
//! For the memory figure, idle clients connect, and the growth of the server's resident memory (`VmRSS`) is divided by
//! their number.

use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::time::{Duration, Instant};

use anstream::eprintln;
use anyhow::{Result, ensure};
use serde_json::{Value, json};
use tokio::task::{JoinSet, LocalSet};
use tokio::time::{sleep, timeout_at};

use crate::WITHOUT_LIMITS;
use crate::client::{Client, text};
use crate::report::{median, percentile_ms, print_table};
use crate::server::{Program, Server};

/// How often each server is measured, in turns.
const ROUNDS: usize = 3;

/// The numbers of idle clients, if as many files may be open.
const CLIENTS: [usize; 2] = [4_500, 20_000];

/// The pairs of clients that exchange messages.
const PAIRS: usize = 200;

/// How long they do.
const RELAYING: Duration = Duration::from_secs(5);

/// The idle clients of the check, and the most memory that each may take, in bytes. The memory that they
/// share counts too.
const CHECKED_CLIENTS: usize = 1_000;
const MEMORY_BOUND: f64 = 6_000.0;

/// The length of a payload, in bytes: about that of an offer with a few candidates.
const PAYLOAD_BYTES: usize = 1_000;

/// How many clients connect at the same time.
const CONNECTING: usize = 64;

/// How many clients share one source address.
const PER_ADDRESS: usize = 200;

/// How long a server has to settle before its memory is read.
const SETTLE: Duration = Duration::from_secs(1);

/// The measurements of idle clients.
#[derive(Clone, Copy, Debug)]
struct Idle {
    /// How many clients were connected.
    clients: usize,
    /// How much memory the server took for each, in bytes.
    bytes_per_client: f64,
    /// How many clients connected in a second.
    per_second: f64,
}

/// The measurements of relayed offers and answers.
#[derive(Clone, Copy, Debug)]
struct Relay {
    /// Messages relayed in a second.
    per_second: f64,
    /// The CPU time of the server for 10,000 messages, in milliseconds.
    cpu_ms: f64,
    /// The time that one message of a hundred exceeds, in milliseconds.
    p99_ms: f64,
}

/// Compares our server with the official one, with at most this many connections.
pub(crate) async fn compare(ours: PathBuf, official: PathBuf, max_clients: usize) -> Result<()> {
    let options = WITHOUT_LIMITS.map(ToString::to_string).to_vec();
    let programs = [Program::Ours { path: ours, options }, Program::Official { script: official }];
    let mut rows = Vec::new();
    for clients in CLIENTS.map(|clients| clients.min(max_clients)) {
        let measured = in_turns(&programs, async |program| idle(program, clients).await).await?;
        let label = |what| format!("{clients} idle clients: {what}");
        rows.push(row(&label("memory of each, in bytes"), &measured, |it| it.bytes_per_client));
        rows.push(row(&label("connected"), &measured, |it| it.clients as f64));
        rows.push(row(&label("connected a second"), &measured, |it| it.per_second));
    }
    let measured = in_turns(&programs, relay).await?;
    let label = |what| format!("{PAIRS} pairs: {what}");
    rows.push(row(&label("messages relayed a second"), &measured, |it| it.per_second));
    let processor = label("processor time for 10,000 messages, in ms");
    rows.push(row(&processor, &measured, |it| it.cpu_ms));
    rows.push(row(&label("delay of a message: 99 %, in ms"), &measured, |it| it.p99_ms));
    print_table(&[&format!("median of {ROUNDS} runs"), "ours", "official"], &rows);
    Ok(())
}

/// Measures both programs again and again.
async fn in_turns<T>(
    programs: &[Program; 2],
    measure: impl AsyncFn(&Program) -> Result<T>,
) -> Result<[Vec<T>; 2]> {
    let mut measured = [Vec::new(), Vec::new()];
    for _ in 0..ROUNDS {
        for (program, measured) in programs.iter().zip(&mut measured) {
            measured.push(measure(program).await?);
        }
    }
    Ok(measured)
}

/// A row with the median of each program's measurements.
fn row<T>(label: &str, [ours, official]: &[Vec<T>; 2], value: impl Fn(&T) -> f64) -> Value {
    json!([label, median(ours, &value), median(official, &value)])
}

/// Checks the memory of idle clients.
pub(crate) async fn check_memory(ours: &Path) -> Result<()> {
    let program = Program::Ours { path: ours.to_owned(), options: Vec::new() };
    let Idle { clients, bytes_per_client, .. } = idle(&program, CHECKED_CLIENTS).await?;
    eprintln!("{bytes_per_client:.0} bytes for each of {clients} idle clients");
    ensure!(clients == CHECKED_CLIENTS, "only {clients} of {CHECKED_CLIENTS} clients connected");
    ensure!(bytes_per_client <= MEMORY_BOUND, "more than {MEMORY_BOUND} bytes for each client");
    Ok(())
}

/// The source address of a client.
pub(crate) fn address(number: usize) -> Ipv4Addr {
    let network = u32::from(Ipv4Addr::new(127, 0, 1, 1));
    Ipv4Addr::from(network + u32::try_from(number / PER_ADDRESS).unwrap_or_default())
}

/// Connects up to `clients` idle clients to a new server; fewer if it refuses more.
async fn idle(program: &Program, clients: usize) -> Result<Idle> {
    let server = program.start()?;
    // Memory that the server allocates for the first client only is not part of an idle client.
    let _first = Client::register(address(0), server.address, "first").await?;
    sleep(SETTLE).await;
    let before = server.memory()?;
    let started = Instant::now();
    let connected = connect_all(&server, clients).await?;
    let seconds = started.elapsed().as_secs_f64();
    sleep(SETTLE).await;
    let taken = server.memory()?.saturating_sub(before);
    let count = connected.len();
    ensure!(count > 0, "no client could connect");
    drop(connected);
    drop(server);
    Ok(Idle {
        clients: count,
        bytes_per_client: taken as f64 / count as f64,
        per_second: count as f64 / seconds,
    })
}

/// Connects clients until there are enough, or one is refused.
async fn connect_all(server: &Server, clients: usize) -> Result<Vec<Client>> {
    let mut connecting = JoinSet::new();
    let mut connected = Vec::with_capacity(clients);
    let mut next = 0;
    let mut refused = false;
    loop {
        while !refused && next < clients && connecting.len() < CONNECTING {
            let to = server.address;
            let number = next;
            connecting.spawn(async move {
                Client::register(address(number), to, &format!("idle-client-{number:020}")).await
            });
            next += 1;
        }
        match connecting.join_next().await {
            Some(Ok(Ok(client))) => connected.push(client),
            Some(Ok(Err(_))) => refused = true,
            Some(Err(error)) => return Err(error.into()),
            None => return Ok(connected),
        }
    }
}

/// Relays messages between pairs of clients. In each pair one message is on its way
/// at any time: the second client answers as soon as it receives the offer of the first.
async fn relay(program: &Program) -> Result<Relay> {
    let server = program.start()?;
    let mut clients = Vec::new();
    for pair in 0..PAIRS {
        let names = [format!("left-{pair}"), format!("right-{pair}")];
        let left = Client::register(address(pair), server.address, &names[0]).await?;
        let right = Client::register(address(pair), server.address, &names[1]).await?;
        clients.push((left, right, names));
    }
    let used_before = server.cpu_time()?;
    let started = Instant::now();
    let end = Instant::now() + RELAYING;
    let local = LocalSet::new();
    let mut tasks = JoinSet::new();
    for (left, right, names) in clients {
        tasks.spawn_local_on(exchange(left, right, Rc::new(names), end), &local);
    }
    let mut delays = Vec::new();
    local
        .run_until(async {
            while let Some(measured) = tasks.join_next().await {
                delays.extend(measured??);
            }
            Ok::<_, anyhow::Error>(())
        })
        .await?;
    let seconds = started.elapsed().as_secs_f64();
    let used = server.cpu_time()? - used_before;
    drop(server);
    ensure!(!delays.is_empty(), "nothing was relayed");
    Ok(Relay {
        per_second: delays.len() as f64 / seconds,
        cpu_ms: used.as_secs_f64() * 1e3 * 10_000.0 / delays.len() as f64,
        p99_ms: percentile_ms(&delays, 99),
    })
}

/// Exchanges messages until `end`, and returns how long each took.
async fn exchange(
    mut left: Client,
    mut right: Client,
    names: Rc<[String; 2]>,
    end: Instant,
) -> Result<Vec<Duration>> {
    let message = |kind: &str, to: &str| {
        let sdp = "x".repeat(PAYLOAD_BYTES);
        text(&format!(r#"{{"type":"{kind}","dst":"{to}","payload":{{"sdp":"{sdp}"}}}}"#))
    };
    let offer = message("OFFER", &names[1]);
    let answer = message("ANSWER", &names[0]);
    let mut delays = Vec::new();
    loop {
        for _ in 0..2 {
            let sent = Instant::now();
            left.send(if delays.len() % 2 == 0 { &offer } else { &answer }).await?;
            let Ok(received) = timeout_at(end.into(), right.next()).await else {
                return Ok(delays);
            };
            received?;
            delays.push(sent.elapsed());
            std::mem::swap(&mut left, &mut right);
        }
    }
}
