//! Tests of the world counter with real processes: nodes that are killed, a bus that stops, disks that
//! are lost or full, and backups.

use std::net::SocketAddr;
use std::path::Path;
use std::process::Stdio;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use redb::StorageBackend;
use serde_json::Value;
use tokio::io::AsyncWriteExt;
use tokio::process::Child;
use tokio::task::JoinSet;
use world_counter::store::{Disk, Files, LOG_BYTES, Part, Store};

use crate::nodes::{NATS, start_nats};
use crate::program::{log_until, program, start_at};
use crate::support::{request, try_request, within};

/// The promise: when nodes can reach each other, they are equal within this time. It is longer than a
/// second, because the test's machine may be busy.
const EQUAL: Duration = Duration::from_secs(20);

/// How many clients count at each node.
const CLIENTS: u64 = 3;

/// The clients of the tests have one address.
const WITHOUT_LIMITS: [&str; 2] = ["--address-burst=1000000000", "--address-rate=1000000000"];

async fn read(address: SocketAddr, path: &str) -> Value {
    let response = request(address, "GET", path, &[]).await;
    serde_json::from_slice(&response.body).expect("the body is JSON")
}

async fn value(address: SocketAddr) -> u64 {
    let value = read(address, "/counters/world").await["value"].clone();
    value.as_str().and_then(|value| value.parse().ok()).expect("a count")
}

/// The increments that were acknowledged to the clients.
#[derive(Default)]
struct Ledger {
    counted: AtomicU64,
    is_closed: AtomicBool,
}

impl Ledger {
    /// Waits until the clients have counted `by` more.
    async fn grow(&self, by: u64) {
        let end = self.counted.load(Ordering::Relaxed) + by;
        let grown = async {
            while self.counted.load(Ordering::Relaxed) < end {
                tokio::task::yield_now().await;
            }
        };
        within(grown).await;
    }
}

/// Counts at a node until the ledger is closed. A request without an answer is repeated.
async fn count(node: SocketAddr, client: u64, ledger: Arc<Ledger>) {
    for number in 0.. {
        if ledger.is_closed.load(Ordering::Relaxed) {
            return;
        }
        let key = format!("{client}-{number}");
        let amount = number % 7 + 1;
        let path = format!("/counters/world/increment?amount={amount}");
        let headers = [("Idempotency-Key", key.as_str())];
        let answered = async {
            loop {
                match try_request(node, "POST", &path, &headers, "").await {
                    Ok(response) if response.status == 200 => return,
                    Ok(response) => assert_eq!(response.status, 503, "{}", response.text()),
                    // The node is dead, or not there yet.
                    Err(_) => tokio::task::yield_now().await,
                }
            }
        };
        within(answered).await;
        ledger.counted.fetch_add(amount, Ordering::Relaxed);
    }
}

/// A node as a process, which can be started again at its address.
struct Node {
    process: Child,
    address: SocketAddr,
    arguments: Vec<String>,
}

impl Node {
    async fn start(store: &Path, nats: SocketAddr) -> Self {
        let own = [format!("--store={}", store.display()), format!("--nats=nats://{nats}")];
        let arguments: Vec<_> = WITHOUT_LIMITS.map(str::to_owned).into_iter().chain(own).collect();
        let (process, address) = start(0, &arguments).await;
        Self { process, address, arguments }
    }

    /// Ends the process as a crash does.
    async fn kill(&mut self) {
        self.process.kill().await.expect("it runs");
    }

    async fn restart(&mut self) {
        (self.process, _) = start(self.address.port(), &self.arguments).await;
    }
}

async fn start(port: u16, arguments: &[String]) -> (Child, SocketAddr) {
    start_at(port, &arguments.iter().map(String::as_str).collect::<Vec<_>>()).await
}

async fn until_equal(nodes: &[Node], expected: u64) {
    let since = Instant::now();
    for node in nodes {
        loop {
            let value = value(node.address).await;
            if value == expected {
                break;
            }
            assert!(since.elapsed() < EQUAL, "a node has {value} in place of {expected}");
        }
    }
}

#[tokio::test]
async fn crashes_a_lost_bus_and_a_lost_disk_change_no_count() {
    let Some(mut nats) = start_nats(NATS, &[]) else { return };
    let folder = tempfile::tempdir().expect("a temporary folder");
    let store = |number: usize| folder.path().join(number.to_string());
    let mut nodes = Vec::new();
    for number in 0..3 {
        nodes.push(Node::start(&store(number), nats.address).await);
    }
    let ledger = Arc::new(Ledger::default());
    let mut clients = JoinSet::new();
    for (node, number) in nodes.iter().zip(0..) {
        for client in 0..CLIENTS {
            clients.spawn(count(node.address, number * CLIENTS + client, Arc::clone(&ledger)));
        }
    }
    ledger.grow(500).await;
    nodes[0].kill().await;
    nodes[0].restart().await;
    ledger.grow(500).await;
    nats.process.kill().expect("it runs");
    ledger.grow(500).await;
    nodes[1].kill().await;
    nodes[1].restart().await;
    ledger.grow(500).await;
    nats.restart().expect("it starts");
    ledger.grow(500).await;
    ledger.is_closed.store(true, Ordering::Relaxed);
    while let Some(ended) = clients.join_next().await {
        ended.expect("every request is answered in the end");
    }
    let counted = ledger.counted.load(Ordering::Relaxed);
    until_equal(&nodes, counted).await;

    nodes[2].kill().await;
    std::fs::remove_file(store(2)).expect("it exists");
    std::fs::remove_file(store(2).with_extension("log")).expect("a crash leaves it");
    nodes[2].restart().await;
    until_equal(&nodes, counted).await;
    let others = async || {
        let nodes = read(nodes[2].address, "/nodes").await;
        nodes["others"].as_array().map_or(0, Vec::len)
    };
    within(async { while others().await < 2 {} }).await;
}

/// Runs `seesaw-server counter` with this standard input. Returns whether it succeeded, and its output.
pub(crate) async fn command(words: [&str; 2], store: &Path, input: &str) -> (bool, String) {
    let store = format!("--store={}", store.display());
    let mut child = program(&[words[0], words[1], &store])
        .stdin(Stdio::piped())
        .spawn()
        .expect("the program starts");
    let mut stdin = child.stdin.take().expect("it is piped");
    // The program may end before it has read everything.
    let _ = stdin.write_all(input.as_bytes()).await;
    drop(stdin);
    let output = within(child.wait_with_output()).await.expect("it can be waited for");
    let text = [output.stdout, output.stderr].concat();
    (output.status.success(), String::from_utf8(text).expect("the output is text"))
}

#[tokio::test]
async fn a_running_server_is_backed_up_and_restored_as_another_node() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let old = folder.path().join("old");
    let new = folder.path().join("new");
    let option = format!("--store={}", old.display());
    let (mut process, address) = start_at(0, &[&option]).await;
    for path in ["/counters/world/increment?amount=70", "/counters/world/decrement?amount=28"] {
        assert_eq!(request(address, "POST", path, &[]).await.status, 200);
    }
    let (exported, backup) = command(["counter", "export"], &old, "").await;
    assert!(exported, "{backup}");
    let (verified, report) = command(["counter", "verify"], &old, "").await;
    assert!(verified, "{report}");
    assert!(report.starts_with("world: 42 "), "{report}");
    let before = read(address, "/nodes").await["this"]["incarnation"].clone();
    process.kill().await.expect("it runs");

    let (imported, why) = command(["counter", "import"], &new, &backup[..backup.len() / 2]).await;
    assert!(!imported, "{why}");
    assert!(why.contains("not a backup"), "{why}");
    assert!(!new.exists(), "{why}");
    let (imported, report) = command(["counter", "import"], &new, &backup).await;
    assert!(imported, "{report}");
    assert!(report.starts_with("world: 42 "), "{report}");
    let repeated = command(["counter", "import"], &new, &backup).await;
    assert_eq!(repeated, (true, report), "nothing counts twice");
    let option = format!("--store={}", new.display());
    let (_process, address) = start_at(0, &[&option]).await;
    assert_eq!(value(address).await, 42);
    assert_ne!(read(address, "/nodes").await["this"]["incarnation"], before);
}

/// Writes a store as a crash leaves it: its database has a count of 1, and its log 20 more.
pub(crate) fn crashed(path: &Path) {
    let disk = Disk::default();
    let (mut store, _) = Store::open(disk.clone(), 1, LOG_BYTES).expect("a new store");
    let count = |count| (b"\x01world\0".to_vec(), Some(vec![count, 0]));
    store.commit(vec![(vec![0], Some(vec![1; 17])), count(1)]).expect("there is space");
    store.checkpoint().expect("there is space");
    (2..=21).for_each(|number| store.commit(vec![count(number)]).expect("there is space"));
    for (part, path) in [(Part::Database, path), (Part::Log, &path.with_extension("log"))] {
        let file = disk.open(part).expect("it works").expect("it exists");
        let mut bytes = vec![0; file.len().expect("it works").try_into().expect("it is small")];
        file.read(0, &mut bytes).expect("it works");
        std::fs::write(path, bytes).expect("it is writable");
    }
}

#[tokio::test]
async fn a_damaged_or_lost_log_is_refused_with_a_way_out() {
    type Fault = fn(&Path) -> std::io::Result<()>;
    let flip = |log: &Path| {
        let mut bytes = std::fs::read(log).expect("a crash leaves it");
        bytes[600] ^= 1;
        std::fs::write(log, bytes)
    };
    let faults: [(Fault, _, _); 3] = [
        (flip, "damaged", 2..21),
        (|log| std::fs::remove_file(log), "lost", 1..2),
        (|log| std::fs::write(log, ""), "lost", 1..2),
    ];
    for (fault, named, left) in faults {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let old = folder.path().join("old");
        let new = folder.path().join("new");
        crashed(&old);
        fault(&old.with_extension("log")).expect("it is writable");

        let option = format!("--store={}", old.display());
        let refused = within(program(&["--port=0", &option]).output()).await.expect("it starts");
        let why = String::from_utf8(refused.stderr).expect("the message is text");
        assert!(why.contains("an empty `SEESAW_STORE`"), "{why}");
        assert!(why.contains("export"), "{why}");
        let (exported, output) = command(["counter", "export"], &old, "").await;
        let (backup, warning) = output.split_at(output.find("the store's log").expect("a warning"));
        assert!(exported, "{output}");
        assert!(warning.contains(named), "{output}");
        let (imported, report) = command(["counter", "import"], &new, backup).await;
        let counted = report.strip_prefix("world: ").and_then(|rest| rest.split(' ').next());
        let counted = counted.and_then(|counted| counted.parse().ok());
        assert!(imported, "{report}");
        assert!(counted.is_some_and(|counted| left.contains(&counted)), "{report}");
    }
}

#[tokio::test]
async fn a_damaged_last_record_is_not_ignored_in_silence() {
    // The distance of the damaged byte from the record's end, which is a mark of eight bytes.
    for (damage, left, warnings) in [(Some(1), 20, 1), (Some(20), 20, 1), (None, 21, 0)] {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let store = folder.path().join("store");
        crashed(&store);
        if let Some(distance) = damage {
            let file = store.with_extension("log");
            let mut bytes = std::fs::read(&file).expect("a crash leaves it");
            let last = bytes[..LOG_BYTES].iter().rposition(|byte| *byte != 0);
            bytes[last.expect("it has records") - distance] ^= 1;
            std::fs::write(file, bytes).expect("it is writable");
        }

        let (exported, export) = command(["counter", "export"], &store, "").await;
        let (verified, report) = command(["counter", "verify"], &store, "").await;
        let (mut process, address) = start_at(0, &[&format!("--store={}", store.display())]).await;

        assert!(exported, "{export}");
        assert!(verified, "{report}");
        assert_eq!(value(address).await, left);
        for said in [export, report, log_until(&mut process, "open files").await] {
            assert_eq!(said.matches("damaged record").count(), warnings, "{damage:?}: {said}");
        }
    }
}

#[tokio::test]
async fn a_flipped_mark_before_the_last_record_stops_the_start_and_zeros_over_both_do_not() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let store = folder.path().join("store");
    let option = format!("--store={}", store.display());
    crashed(&store);
    let mut log = std::fs::read(store.with_extension("log")).expect("a crash leaves it");
    // The records of this store are equally long: a length, a hash, and a body that ends with the mark.
    let record = 4 + 32 + usize::from(log[0]);

    log[19 * record - 1] ^= 1;
    std::fs::write(store.with_extension("log"), &log).expect("it is writable");
    let refused = within(program(&["--port=0", &option]).output()).await.expect("it starts");
    assert!(String::from_utf8_lossy(&refused.stderr).contains("log is damaged"), "{refused:?}");

    log[18 * record..20 * record].fill(0);
    std::fs::write(store.with_extension("log"), &log).expect("it is writable");
    let (_process, address) = start_at(0, &[&option]).await;
    assert_eq!(value(address).await, 19);
}

#[tokio::test]
async fn the_database_alone_soon_has_what_was_counted() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let store = folder.path().join("store");
    let copy = folder.path().join("copy");
    let (_process, address) = start_at(0, &[&format!("--store={}", store.display())]).await;
    let response = request(address, "POST", "/counters/world/increment?amount=50", &[]).await;
    assert_eq!(response.status, 200);
    let is_there = async || {
        std::fs::copy(&store, &copy).expect("it can be read");
        command(["counter", "verify"], &copy, "").await.1.starts_with("world: 50 ")
    };
    within(async { while !is_there().await {} }).await;
}

#[cfg(target_os = "linux")]
#[tokio::test]
async fn without_space_on_the_disk_nothing_is_acknowledged_until_there_is_space() {
    use crate::program::{limit_files, limitable_program};

    let folder = tempfile::tempdir().expect("a temporary folder");
    let store = format!("--store={}", folder.path().join("counter").display());
    let mut command = limitable_program();
    command.args(["--port=0", &store]).args(WITHOUT_LIMITS);
    let (process, address) = crate::program::started(command).await;
    let add = async |key: &str| {
        let headers = [("Idempotency-Key", key)];
        request(address, "POST", "/counters/world/increment?amount=5", &headers).await.status
    };
    assert_eq!(add("first").await, 200);
    limit_files(&process, "0").await;
    assert_eq!(add("second").await, 503);
    let ready = request(address, "GET", "/readyz", &[]).await;
    assert_eq!(ready.status, 503, "{}", ready.text());
    assert!(ready.text().contains("store"), "{}", ready.text());
    assert_eq!(request(address, "GET", "/readyz?local", &[]).await.status, 200, "games go on");
    assert_eq!(value(address).await, 5, "it can still be read");
    limit_files(&process, "unlimited").await;
    within(async { while add("second").await != 200 {} }).await;
    assert_eq!(request(address, "GET", "/readyz", &[]).await.status, 200);
    assert_eq!(value(address).await, 10);
}
