//! Measures the world counter: durable increments beside Redis, the time until all subscribers know
//! of a change, and the time until all nodes are equal.
//!
//! # Method
//!
//! Seesaw and Redis run alternately on one core, eleven times each. Redis counts with `INCR`, and runs with `fsync
//! always` so that it is as durable as Seesaw. Webdis shares Redis's core. Each connection waits for a response before
//! it sends its next increment, and the final count must equal the number of responses.
//!
//! For each new reader, the benchmark sends the three requests that `<seesaw-counter>` sends on a first visit, with a
//! browser's headers, but opens no WebSocket.
//!
//! The time until a change has reached the last of 10,000 subscribers is the median of 20 changes.

pub(crate) mod element;

use std::net::SocketAddr;
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use harness::Nats;
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout, timeout_at};

use crate::WITHOUT_LIMITS;
use crate::client::{Client, connect, get_json};
use crate::report::{median, percentile_ms, print_table};
use crate::server::{Program, Server};
use crate::signalling::address;

/// How many connections count at the same time.
const CONNECTIONS: [usize; 3] = [1, 64, 1_000];

/// How long they count, and how often each server is measured, in turns.
const COUNTING: Duration = Duration::from_secs(1);
const ROUNDS: usize = 11;

/// What is compared.
const SERVERS: [(&str, Way); 5] = [
    ("Seesaw, plain increment", Way::Increment),
    ("Seesaw, the element's three requests", Way::Element),
    ("Redis behind Webdis, fsync always", Way::Webdis),
    ("Redis, fsync always", Way::Redis { fsync: "always" }),
    ("Redis, fsync every second", Way::Redis { fsync: "everysec" }),
];

/// A way to count one.
#[derive(Clone, Copy)]
enum Way {
    Increment,
    Element,
    Webdis,
    Redis { fsync: &'static str },
}

/// To how many subscribers a change is sent, if as many files may be open, and how often.
const SUBSCRIBERS: usize = 10_000;
const CHANGES: usize = 20;

/// How often the nodes are partitioned.
const PARTITIONS: usize = 5;

/// How long the nodes are partitioned.
const PARTITION_TIME: Duration = Duration::from_secs(3);

/// How long anything may take that should take a second.
const TIMEOUT: Duration = Duration::from_secs(20);

/// Two changes are further apart than the server's pause between two updates.
const PAUSE: Duration = Duration::from_millis(250);

/// How a server is asked to count one, and how its response begins and ends.
#[derive(Clone, Copy)]
pub(crate) struct Dialogue<'a> {
    pub(crate) request: &'a [u8],
    pub(crate) begins: &'static [u8],
    pub(crate) ends: u8,
}

pub(crate) const HTTP: Dialogue<'_> = Dialogue {
    request: b"POST /counters/world/increment HTTP/1.1\r\nHost: localhost\r\n\r\n",
    begins: b"HTTP/1.1 200",
    ends: b'}',
};

pub(crate) const REDIS: Dialogue<'_> =
    Dialogue { request: b"INCR world\r\n", begins: b":", ends: b'\n' };

const WEBDIS: Dialogue<'_> =
    Dialogue { request: b"GET /INCR/world HTTP/1.1\r\nHost: localhost\r\n\r\n", ..HTTP };

/// How Redis is asked to send a message to all subscribers.
const PUBLISH: Dialogue<'_> = Dialogue { request: b"PUBLISH world 1\r\n", ..REDIS };

/// The measurements of one server with one number of connections.
#[derive(Clone, Copy, Debug)]
struct Counting {
    per_second: f64,
    p50_ms: f64,
    p99_ms: f64,
    /// The CPU time of the server for one count, in microseconds.
    cpu_us: f64,
}

/// Takes all measurements, with at most this many connections.
pub(crate) async fn measure(
    ours: &Path,
    redis: &Path,
    webdis: Option<&Path>,
    nats: &Path,
    max_clients: usize,
) -> Result<()> {
    compare(ours, redis, webdis).await?;
    fan_out(ours, redis, SUBSCRIBERS.min(max_clients)).await?;
    equality(ours, nats).await
}

/// Our server with a store in `folder`.
pub(crate) fn ours(path: &Path, folder: &TempDir, more: &[&str]) -> Program {
    let store = format!("--store={}", folder.path().join("counter").display());
    let options = WITHOUT_LIMITS.iter().chain(more).map(ToString::to_string);
    Program::Ours { path: path.to_owned(), options: options.chain([store]).collect() }
}

pub(crate) fn redis(path: &Path, folder: &TempDir, fsync: &str) -> Program {
    let folder = folder.path().display().to_string();
    let words = [
        "--dir",
        &folder,
        "--save",
        "",
        "--appendonly",
        "yes",
        "--appendfsync",
        fsync,
        "--protected-mode",
        "no",
        "--loglevel",
        "warning",
        "--maxclients",
        "100000",
    ];
    Program::Redis { path: path.to_owned(), options: words.map(str::to_owned).to_vec() }
}

/// Counts at our server and at Redis, in turns, with each number of connections. Webdis takes part if it has a path.
async fn compare(ours_path: &Path, redis_path: &Path, webdis_path: Option<&Path>) -> Result<()> {
    let mut rows = Vec::new();
    for connections in CONNECTIONS {
        let mut measured = SERVERS.map(|_| Vec::new());
        for _ in 0..ROUNDS {
            for ((_, way), countings) in SERVERS.iter().zip(&mut measured) {
                let folder = tempfile::tempdir()?;
                let program = match way {
                    Way::Increment => ours(ours_path, &folder, &[]),
                    Way::Element => ours(ours_path, &folder, &element::OPTIONS),
                    Way::Webdis => {
                        let Some(path) = webdis_path.map(Path::to_owned) else { continue };
                        let redis = Box::new(redis(redis_path, &folder, "always"));
                        Program::Webdis { path, folder: folder.path().to_owned(), redis }
                    }
                    Way::Redis { fsync } => redis(redis_path, &folder, fsync),
                };
                countings.push(count(&program, *way, connections).await?);
            }
        }
        for ((name, _), countings) in SERVERS.iter().zip(measured) {
            if countings.is_empty() {
                continue;
            }
            let median = |value: fn(&Counting) -> f64| median(&countings, value);
            rows.push(json!([
                connections,
                name,
                median(|it| it.per_second),
                median(|it| it.p50_ms),
                median(|it| it.p99_ms),
                median(|it| it.cpu_us),
            ]));
        }
    }
    let columns = [
        "connections",
        "server",
        "durable increments a second",
        "delay of an answer: median, in ms",
        "99 %, in ms",
        "processor time for one, in µs",
    ];
    print_table(&columns, &rows);
    Ok(())
}

/// Counts for some time. Each connection sends its next request when it has the answer. At the end
/// the server's count must be the number of answers.
async fn count(program: &Program, way: Way, connections: usize) -> Result<Counting> {
    let server = program.start()?;
    let mut streams = Vec::with_capacity(connections);
    for number in 0..connections {
        streams.push(connect(address(number), server.address).await?);
    }
    let used_before = server.cpu_time()?;
    let started = Instant::now();
    let end = Instant::now() + COUNTING;
    let mut tasks = JoinSet::new();
    for stream in streams {
        tasks.spawn(count_on(stream, way, end));
    }
    let mut delays = Vec::new();
    while let Some(measured) = tasks.join_next().await {
        delays.extend(measured??);
    }
    let seconds = started.elapsed().as_secs_f64();
    let used = server.cpu_time()? - used_before;
    let counted = match way {
        Way::Increment => read(server.address, "world").await?,
        Way::Element => read(server.address, element::NAME).await?,
        Way::Webdis => {
            let mut stream = connect(address(0), server.address).await?;
            let response = ask(&mut stream, WEBDIS, &mut Vec::new()).await?;
            let (_, count) = response.rsplit_once(':').context("no count")?;
            count.trim_end_matches('}').trim().parse::<u64>()? - 1
        }
        Way::Redis { .. } => {
            let mut stream = connect(address(0), server.address).await?;
            ask(&mut stream, REDIS, &mut Vec::new()).await?[1..].trim().parse::<u64>()? - 1
        }
    };
    let answered = delays.len() as u64;
    ensure!(counted == answered, "{answered} were answered, but the server says {counted}");
    drop(server);
    Ok(Counting {
        per_second: delays.len() as f64 / seconds,
        p50_ms: percentile_ms(&delays, 50),
        p99_ms: percentile_ms(&delays, 99),
        cpu_us: used.as_secs_f64() * 1e6 / delays.len() as f64,
    })
}

async fn count_on(mut stream: TcpStream, way: Way, end: Instant) -> Result<Vec<Duration>> {
    let mut delays = Vec::new();
    let mut response = Vec::with_capacity(1_024);
    while Instant::now() < end {
        let sent = Instant::now();
        match way {
            Way::Increment => drop(ask(&mut stream, HTTP, &mut response).await?),
            Way::Element => element::visit(&mut stream, &mut response).await?,
            Way::Webdis => drop(ask(&mut stream, WEBDIS, &mut response).await?),
            Way::Redis { .. } => drop(ask(&mut stream, REDIS, &mut response).await?),
        }
        delays.push(sent.elapsed());
    }
    Ok(delays)
}

/// Sends a request and reads the response into `response`.
pub(crate) async fn ask(
    stream: &mut TcpStream,
    dialogue: Dialogue<'_>,
    response: &mut Vec<u8>,
) -> Result<String> {
    stream.write_all(dialogue.request).await?;
    response.clear();
    while response.last() != Some(&dialogue.ends) {
        ensure!(stream.read_buf(response).await? > 0, "the server closes the connection");
    }
    let text = String::from_utf8_lossy(response);
    ensure!(response.starts_with(dialogue.begins), "the server refuses: {text}");
    Ok(text.into_owned())
}

/// Measures how long it takes until a change has reached `subscribers` subscribers. Beside it, Redis
/// sends a message to as many.
async fn fan_out(ours_path: &Path, redis_path: &Path, subscribers: usize) -> Result<()> {
    let folder = tempfile::tempdir()?;
    let mut tasks = JoinSet::new();
    let (sender, updates) = mpsc::unbounded_channel();
    let server = ours(ours_path, &folder, &[]).start()?;
    for number in 0..subscribers {
        let path = "/counters/world/live";
        let client = Client::open_path(address(number), server.address, path).await?;
        tasks.spawn(follow(client, sender.clone()));
    }
    let ours = spread("Seesaw", &server, HTTP, subscribers, updates).await?;
    tasks.shutdown().await;
    drop(server);
    let (sender, updates) = mpsc::unbounded_channel();
    let server = redis(redis_path, &folder, "no").start()?;
    for number in 0..subscribers {
        let mut stream = connect(address(number), server.address).await?;
        stream.write_all(b"SUBSCRIBE world\r\n").await?;
        tasks.spawn(follow_redis(stream, sender.clone()));
    }
    let theirs = spread("Redis", &server, PUBLISH, subscribers, updates).await?;
    tasks.shutdown().await;
    drop(server);
    let columns = [
        "time until subscribers know of a change",
        "median, in ms",
        "99 %, in ms",
        "the last of them, in ms",
    ];
    print_table(&columns, &[ours, theirs]);
    Ok(())
}

/// Makes changes, and waits each time until all subscribers have reported it. Returns a row of the table.
async fn spread(
    name: &str,
    server: &Server,
    change: Dialogue<'_>,
    subscribers: usize,
    mut updates: mpsc::UnboundedReceiver<Instant>,
) -> Result<Value> {
    let mut stream = connect(address(0), server.address).await?;
    let mut delays = Vec::new();
    let mut last = Vec::new();
    for number in 0..=CHANGES {
        // The first report says that the subscription has begun.
        let sent = Instant::now();
        if number > 0 {
            ask(&mut stream, change, &mut Vec::new()).await?;
        }
        let mut latest = Duration::ZERO;
        for _ in 0..subscribers {
            let at: Instant = timeout(TIMEOUT, updates.recv()).await?.context("no subscriber")?;
            if number > 0 {
                latest = latest.max(at - sent);
                delays.push(at - sent);
            }
        }
        if number > 0 {
            last.push(latest);
        }
        sleep(PAUSE).await;
    }
    let name = format!("{name}, {subscribers} subscribers");
    Ok(json!([
        name,
        percentile_ms(&delays, 50),
        percentile_ms(&delays, 99),
        percentile_ms(&last, 50)
    ]))
}

/// Reports when each new value arrives. The server repeats a value after some silence.
async fn follow(mut client: Client, updates: mpsc::UnboundedSender<Instant>) {
    let mut last = String::new();
    while let Ok(value) = client.next().await {
        if value != last && updates.send(Instant::now()).is_err() {
            return;
        }
        last = value;
    }
}

/// Reports when each message arrives. Messages are short and far apart, so each is read at once.
async fn follow_redis(mut stream: TcpStream, updates: mpsc::UnboundedSender<Instant>) {
    let mut message = Vec::new();
    while matches!(stream.read_buf(&mut message).await, Ok(1..)) {
        message.clear();
        if updates.send(Instant::now()).is_err() {
            return;
        }
    }
}

/// Measures how long it takes until three nodes are equal after NATS was stopped for some time, while
/// all of them counted.
async fn equality(path: &Path, nats: &Path) -> Result<()> {
    let bus = Nats::start(nats, &[])?;
    let mut nodes = Vec::new();
    for _ in 0..3 {
        let folder = tempfile::tempdir()?;
        let url = format!("--nats=nats://{}", bus.address);
        nodes.push((ours(path, &folder, &[&url]).start()?, folder));
    }
    let mut expected = count_at_each(&nodes).await?;
    until_equal(&nodes, expected).await?;
    let mut times = Vec::new();
    for _ in 0..PARTITIONS {
        bus.process.signal("STOP")?;
        let end = Instant::now() + PARTITION_TIME;
        while Instant::now() < end {
            expected += count_at_each(&nodes).await?;
        }
        bus.process.signal("CONT")?;
        let healed = Instant::now();
        until_equal(&nodes, expected).await?;
        times.push(healed.elapsed());
    }
    let name = format!("after {} s without NATS, {PARTITIONS} times", PARTITION_TIME.as_secs());
    let row = json!([name, percentile_ms(&times, 50), percentile_ms(&times, 100)]);
    print_table(&["time until three nodes are equal", "median, in ms", "longest, in ms"], &[row]);
    Ok(())
}

/// Counts one at each node. Returns how much that is.
async fn count_at_each(nodes: &[(Server, TempDir)]) -> Result<u64> {
    for (node, _) in nodes {
        ask(&mut connect(address(0), node.address).await?, HTTP, &mut Vec::new()).await?;
    }
    Ok(nodes.len() as u64)
}

async fn until_equal(nodes: &[(Server, TempDir)], expected: u64) -> Result<()> {
    let end = tokio::time::Instant::now() + TIMEOUT;
    for (node, _) in nodes {
        let reached = async {
            while read(node.address, "world").await? != expected {}
            Ok::<_, anyhow::Error>(())
        };
        timeout_at(end, reached).await.context("the nodes stay different")??;
    }
    Ok(())
}

/// The value of a counter.
pub(crate) async fn read(node: SocketAddr, name: &str) -> Result<u64> {
    let counter = get_json(node, &format!("/counters/{name}")).await?;
    Ok(counter["value"].as_str().context("no value")?.parse()?)
}
