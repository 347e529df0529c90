//! Measures a counter for each of many pages: durable increments beside Redis, and what the number of
//! counters costs three nodes.
//!
//! # Method
//!
//! The increments are sent on 64 connections. Seesaw and Redis run alternately: each server is measured seven times,
//! for five seconds at a time.
//!
//! Three nodes on one core then share the counters over NATS, and each node increments every counter once.

use std::iter::StepBy;
use std::net::SocketAddr;
use std::ops::Range;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use harness::Nats;
use serde_json::{Value, json};
use tempfile::tempdir;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use crate::client::{connect, get_json};
use crate::counter::{Dialogue, HTTP, REDIS, ask, ours, read, redis};
use crate::report::{median, percentile_ms, print_table};
use crate::server::{Program, Server};
use crate::signalling::address;

/// The numbers of counters. Redis is compared with the last.
const PAGES: [usize; 2] = [10_000, 100_000];

const OPTIONS: [&str; 3] =
    ["--counters=world,page-*", "--public-list", "--address-counters=1000000"];

/// How many connections count at the same time.
const CONNECTIONS: usize = 64;

/// How long they count, which includes a checkpoint, and how often each server is measured, in turns.
const COUNTING: Duration = Duration::from_secs(5);
const ROUNDS: usize = 7;

/// A prime: the pages that are so far apart are all pages, in an order that no cache likes.
const STRIDE: usize = 7_919;

/// How long idle nodes are listened to, and are left alone before.
const IDLE: Duration = Duration::from_secs(5);

/// How many single changes are timed, and how many a node misses.
const CHANGES: usize = 20;
const MISSED: usize = 100;

/// How long anything may take that should take seconds, and the pause between two looks at it.
const TIMEOUT: Duration = Duration::from_secs(60);
const POLL: Duration = Duration::from_millis(2);

/// How a server is asked to count on a page.
#[derive(Clone, Copy)]
struct Kind(Dialogue<'static>, fn(usize) -> String);

const SEESAW: Kind = Kind(HTTP, |page| {
    format!("POST /counters/page-{page}/increment HTTP/1.1\r\nHost: localhost\r\n\r\n")
});
const INCR: Kind = Kind(REDIS, |page| format!("INCR page-{page}\r\n"));

pub(crate) async fn measure(ours: &Path, redis: &Path, nats: &Path) -> Result<()> {
    compare(ours, redis, PAGES[1]).await?;
    let mut rows = Vec::new();
    for pages in PAGES {
        rows.push(three_nodes(ours, nats, pages).await?);
    }
    let columns = [
        "counters, each counted at three nodes",
        "memory of a node, in MB",
        "start, in ms",
        "idle traffic, in bytes a second",
        "a change reaches both others: longest of 20, in ms",
        "traffic after a node missed 100 changes, in kB",
        "a new node has all, in ms",
    ];
    print_table(&columns, &rows);
    Ok(())
}

async fn compare(ours_path: &Path, redis_path: &Path, pages: usize) -> Result<()> {
    let folders = [tempdir()?, tempdir()?];
    let servers = [
        ("Seesaw", SEESAW, ours(ours_path, &folders[0], &OPTIONS).start()?),
        ("Redis, fsync always", INCR, redis(redis_path, &folders[1], "always").start()?),
    ];
    let mut measured = [Vec::new(), Vec::new()];
    let mut answered = [0; 2];
    for round in 0..=ROUNDS {
        for (at, (_, kind, server)) in servers.iter().enumerate() {
            let used = server.cpu_time()?;
            let started = Instant::now();
            // The first round only creates the counters. It has no deadline, and is not measured.
            let end = (round > 0).then_some(started + COUNTING);
            let delays = count(server.address, *kind, pages, end).await?;
            let seconds = started.elapsed().as_secs_f64();
            let answers = delays.len() as f64;
            let used = (server.cpu_time()? - used).as_secs_f64() * 1e6 / answers;
            if round > 0 {
                measured[at].push([answers / seconds, percentile_ms(&delays, 99), used]);
            }
            answered[at] += delays.len();
        }
    }
    let counted = sum(servers[0].2.address).await?;
    ensure!(counted == answered[0], "{} were answered, but the server has {counted}", answered[0]);
    let row = |(at, (name, ..)): (usize, &(&str, Kind, Server))| {
        let [rate, slow, used] = [0, 1, 2].map(|cell| median(&measured[at], |it| it[cell]));
        json!([format!("{name}, {pages} names"), rate, slow, used])
    };
    let columns = [
        "server",
        "durable increments a second",
        "delay of an answer: 99 %, in ms",
        "processor time for one, in µs",
    ];
    print_table(&columns, &servers.iter().enumerate().map(row).collect::<Vec<_>>());
    Ok(())
}

/// Counts on all pages until `end`, or once on each if there is none.
async fn count(
    server: SocketAddr,
    kind: Kind,
    pages: usize,
    end: Option<Instant>,
) -> Result<Vec<Duration>> {
    let mut tasks = JoinSet::new();
    for number in 0..CONNECTIONS {
        let stream = connect(address(number), server).await?;
        let turns = (number..end.map_or(pages, |_| usize::MAX)).step_by(CONNECTIONS);
        tasks.spawn(count_on(stream, kind, (turns, pages), end));
    }
    let mut delays = Vec::new();
    while let Some(measured) = tasks.join_next().await {
        delays.extend(measured??);
    }
    Ok(delays)
}

async fn count_on(
    mut stream: TcpStream,
    Kind(dialogue, request): Kind,
    (turns, pages): (StepBy<Range<usize>>, usize),
    end: Option<Instant>,
) -> Result<Vec<Duration>> {
    let mut delays = Vec::new();
    let mut response = Vec::new();
    for turn in turns.take_while(|_| end.is_none_or(|end| Instant::now() < end)) {
        let request = request(turn * STRIDE % pages);
        let sent = Instant::now();
        ask(&mut stream, Dialogue { request: request.as_bytes(), ..dialogue }, &mut response)
            .await?;
        delays.push(sent.elapsed());
    }
    Ok(delays)
}

/// The sum of all counters of pages, read from the list.
async fn sum(node: SocketAddr) -> Result<usize> {
    let mut sum = 0;
    let mut after = Some(String::new());
    while let Some(name) = after {
        let list =
            get_json(node, &format!("/counters?prefix=page-&limit=1000&after={name}")).await?;
        for counter in list["counters"].as_array().context("no list")? {
            sum += counter["value"].as_str().context("no value")?.parse::<usize>()?;
        }
        after = list["next"].as_str().map(str::to_owned);
    }
    Ok(sum)
}

/// Waits until `read` gives what is expected. Returns how long that took, in milliseconds.
async fn until<T: PartialEq>(expected: T, read: impl AsyncFn() -> Result<T>) -> Result<f64> {
    let started = Instant::now();
    let reached = async {
        while read().await? != expected {
            sleep(POLL).await;
        }
        Ok(started.elapsed().as_secs_f64() * 1e3)
    };
    timeout(TIMEOUT, reached).await.context("the nodes stay different")?
}

/// A row of the table for three nodes.
async fn three_nodes(path: &Path, nats: &Path, pages: usize) -> Result<Value> {
    let bus = Nats::start(nats, &[])?;
    let traffic = Arc::new(AtomicUsize::new(0));
    let mut listening = JoinSet::new();
    listening.spawn(listen(bus.address, Arc::clone(&traffic)));
    let url = format!("--nats=nats://{}", bus.address);
    let folders = [tempdir()?, tempdir()?, tempdir()?, tempdir()?];
    let programs: [Program; 4] =
        folders.each_ref().map(|it| ours(path, it, &[&OPTIONS[..], &[&url]].concat()));
    let nodes = [programs[0].start()?, programs[1].start()?, programs[2].start()?];
    for node in &nodes {
        count(node.address, SEESAW, pages, None).await?;
    }
    for node in &nodes {
        until(3 * pages, async || sum(node.address).await).await?;
    }
    sleep(IDLE).await;
    traffic.store(0, Ordering::Relaxed);
    sleep(IDLE).await;
    let idle = traffic.swap(0, Ordering::Relaxed) as f64 / IDLE.as_secs_f64();
    let memory = nodes[0].memory()? as f64 / 1e6;
    let longest = slowest_change(&nodes).await?;

    let [first, _second, away] = nodes;
    // By now it has stored what it has learned.
    sleep(IDLE).await;
    drop(away);
    count(first.address, SEESAW, MISSED, None).await?;
    sleep(IDLE).await;
    let started = Instant::now();
    let back = programs[2].start()?;
    let start = started.elapsed().as_secs_f64() * 1e3;
    traffic.store(0, Ordering::Relaxed);
    let expected = 3 * pages + CHANGES + MISSED;
    until(expected, async || sum(back.address).await).await?;
    let fetched = traffic.load(Ordering::Relaxed) as f64 / 1e3;

    let new = programs[3].start()?;
    let complete = until(expected, async || sum(new.address).await).await?;
    Ok(json!([pages, memory, start, idle, longest, fetched, complete]))
}

/// The longest time from a request at one node until the others show its change, in milliseconds.
async fn slowest_change([first, second, third]: &[Server; 3]) -> Result<f64> {
    let mut longest = 0.0_f64;
    let both =
        async || Ok([read(second.address, "page-0").await?, read(third.address, "page-0").await?]);
    for value in (4..).take(CHANGES) {
        let started = Instant::now();
        let request = SEESAW.1(0);
        let mut stream = connect(address(0), first.address).await?;
        ask(&mut stream, Dialogue { request: request.as_bytes(), ..HTTP }, &mut Vec::new()).await?;
        until([value; 2], both).await?;
        longest = longest.max(started.elapsed().as_secs_f64() * 1e3);
    }
    Ok(longest)
}

/// Adds the bytes of each message between the nodes of the counter to `traffic`.
async fn listen(nats: SocketAddr, traffic: Arc<AtomicUsize>) -> Result<()> {
    let mut stream = BufReader::new(TcpStream::connect(nats).await?);
    stream.write_all(b"CONNECT {\"verbose\":false}\r\nSUB seesaw.counter 1\r\n").await?;
    let mut line = String::new();
    while stream.read_line(&mut line).await? > 0 {
        if line.starts_with("PING") {
            stream.write_all(b"PONG\r\n").await?;
        } else if line.starts_with("MSG") {
            let length: usize =
                line.split_whitespace().next_back().context("no length")?.parse()?;
            stream.read_exact(&mut vec![0; length]).await?;
            traffic.fetch_add(length, Ordering::Relaxed);
        }
        line.clear();
    }
    Ok(())
}
