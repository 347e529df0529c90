//! The store in JetStream, with a real NATS server. The tests are skipped where there is no `nats-server`.

use async_nats::jetstream::{self, Context, stream::Config};
use futures_util::TryStreamExt;
use harness::Nats;
use seesaw_protocol::kept::{Refusal, Request, Response};
use tempfile::TempDir;

#[cfg(unix)]
use super::file::copy_folder;
use super::ledger::until;
use super::{Node, check_released_rooms, contract, piece};
use crate::nodes::{NATS, newest_nats, start_nats, version_of};
use crate::program::program;
use crate::support::{free_address, within};

pub(super) const STREAM: &str = "seesaw-kept-rooms";

/// A NATS server with JetStream.
pub(super) struct Bus {
    pub(super) nats: Nats,
    folder: TempDir,
}

impl Bus {
    /// `configuration` is added to the server's configuration file, and `limits` to its section `jetstream`.
    pub(super) fn start(limits: &str, configuration: &str) -> Option<Self> {
        Self::start_program(NATS, limits, configuration)
    }

    /// Three servers with the names `n0`, `n1` and `n2`.
    pub(super) async fn cluster(program: &'static str) -> Option<[Self; 3]> {
        Self::cluster_with(program, "", ["", "", ""]).await
    }

    /// As [`Bus::cluster`], with `limits` as for [`Bus::start`], and a further configuration for each server.
    pub(super) async fn cluster_with(
        program: &'static str,
        limits: &str,
        further: [&str; 3],
    ) -> Option<[Self; 3]> {
        let routes = [(); 3].map(|()| free_address());
        let listed = routes.map(|route| format!("'nats://{route}'")).join(",");
        // With pooled routes, one of three servers that start at the same moment sometimes never joins the others.
        let pool = if version_of(program) < vec![2, 10] { "" } else { "pool_size: -1," };
        let start = |at: usize| {
            let listen = routes[at];
            let cluster =
                format!("cluster {{ name: c, {pool} listen: '{listen}', routes: [{listed}] }}");
            Self::start_program(
                program,
                limits,
                &format!("server_name: n{at}\n{cluster}\n{}", further[at]),
            )
        };
        let cluster = [start(0)?, start(1)?, start(2)?];
        // The timeout for a node's start does not allow for the first election among the NATS servers.
        for bus in &cluster {
            let context = bus.context().await;
            until(async || context.stream_names().try_next().await.ok()).await;
        }
        Some(cluster)
    }

    fn start_program(program: &'static str, limits: &str, configuration: &str) -> Option<Self> {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let file = folder.path().join("nats.conf");
        let text = format!(
            "jetstream {{ store_dir: '{}'\n{limits} }}\n{configuration}",
            folder.path().display()
        );
        std::fs::write(&file, text).expect("it is writable");
        let nats = start_nats(program, &[format!("--config={}", file.display())])?;
        Some(Self { nats, folder })
    }

    pub(super) async fn node(&self, options: &[&str]) -> Node {
        let nats = format!("--nats=nats://{}", self.nats.address);
        Node::start(&[&[&*nats, "--keep-rooms=nats"], options].concat()).await
    }

    pub(super) async fn context(&self) -> Context {
        context(&self.nats).await
    }

    pub(super) async fn info(&self) -> jetstream::stream::Info {
        self.context().await.get_stream(STREAM).await.expect("it exists").cached_info().clone()
    }

    /// Removes the oldest message whose subject has this ending.
    pub(super) async fn lose(&self, ending: &str) {
        let stream = self.context().await.get_stream(STREAM).await.expect("it exists");
        stream.purge().filter(self.subject(ending).await).await.expect("it is allowed");
    }

    /// The subject of the oldest message whose subject has this ending.
    pub(super) async fn subject(&self, ending: &str) -> String {
        let stream = self.context().await.get_stream(STREAM).await.expect("it exists");
        for sequence in 1..=stream.cached_info().state.last_sequence {
            if let Ok(message) = stream.get_raw_message(sequence).await
                && message.subject.ends_with(ending)
            {
                return message.subject.to_string();
            }
        }
        panic!("no subject ends with {ending}")
    }

    /// Publishes the messages of a fixture, whose lines have a subject and a payload in hexadecimal.
    pub(super) async fn publish_all(&self, lines: &str) {
        for line in lines.lines() {
            let (subject, payload) = line.split_once(' ').expect("a subject and a payload");
            self.publish(subject, &hex::decode(payload).expect("it is hexadecimal")).await;
        }
    }

    pub(super) async fn publish(&self, subject: &str, payload: &[u8]) {
        let context = self.context().await;
        let sent = context.publish(subject.to_owned(), payload.to_vec().into()).await;
        sent.expect("it is sent").await.expect("it is stored");
    }
}

#[cfg(unix)]
impl Bus {
    /// Takes a snapshot of the server's disk.
    pub(super) fn snapshot(&mut self) -> TempDir {
        let snapshot = tempfile::tempdir().expect("a temporary folder");
        self.stop();
        copy_folder(self.folder.path(), snapshot.path());
        self.nats.restart().expect("it starts");
        snapshot
    }

    pub(super) fn roll_back(&mut self, snapshot: &TempDir) {
        self.stop();
        copy_folder(snapshot.path(), self.folder.path());
        self.nats.restart().expect("it starts");
    }

    fn stop(&self) {
        self.nats.process.kill().expect("it runs");
    }

    /// Publishes the clock's message, as the nodes do every few minutes, until the stream has reached `sequence`.
    pub(super) async fn tick_until(&self, sequence: u64) {
        for _ in self.info().await.state.last_sequence..sequence {
            self.publish("seesaw.kept.served", b"0").await;
        }
    }

    /// Gives the stream a limit that leaves no space for a further message.
    pub(super) async fn make_full(&self) {
        self.set_max_bytes(self.info().await.state.bytes.cast_signed() + 10).await;
    }

    pub(super) async fn set_max_bytes(&self, max_bytes: i64) {
        let config = Config { max_bytes, ..self.info().await.config };
        self.context().await.update_stream(config).await.expect("the stream exists");
    }
}

async fn context(nats: &Nats) -> Context {
    let options = async_nats::ConnectOptions::new().retry_on_initial_connect();
    jetstream::new(options.connect(nats.address.to_string()).await.expect("it is valid"))
}

/// Creates the stream as version 0.1.5 does, with a format and further settings.
pub(super) async fn create_stream(nats: &Nats, format: u8, further: Config) {
    let config = Config {
        name: STREAM.into(),
        description: Some(format!("Seesaw's kept rooms, format {format}")),
        subjects: vec!["seesaw.kept.>".into()],
        max_messages_per_subject: 1,
        ..further
    };
    context(nats).await.create_stream(config).await.expect("JetStream works");
}

#[tokio::test]
async fn pieces_are_added_read_and_replaced_at_any_node() {
    let Some(bus) = Bus::start("", "") else { return };
    let (a, b) = tokio::join!(bus.node(&[]), bus.node(&[]));
    contract::pieces_are_added_read_and_replaced(&a, &b).await;
    contract::the_largest_piece_is_kept(&a, &b).await;
    assert_eq!(b.put(3, piece(2, 1), &[1]).await, None);
    // Three rooms, each with its index and one chunk, and the stream's history.
    within(async { while bus.info().await.state.messages != 7 {} }).await;
}

#[tokio::test]
async fn an_address_that_has_grown_enough_still_edits() {
    let Some(bus) = Bus::start("", "") else { return };
    let mut node = bus.node(&contract::GROWTH).await;
    contract::an_address_that_has_grown_enough_still_edits(&mut node).await;
}

#[tokio::test]
async fn pages_that_compact_at_once_at_different_nodes_lose_nothing() {
    let Some(bus) = Bus::start("", "") else { return };
    let (a, b) = tokio::join!(bus.node(&[]), bus.node(&[]));
    contract::pages_that_compact_at_once_lose_nothing(&a, &b).await;
}

#[tokio::test]
async fn a_piece_survives_the_node_that_took_it_and_a_crash_of_nats() {
    let Some(mut bus) = Bus::start("", "") else { return };
    let (a, b, c) = tokio::join!(bus.node(&[]), bus.node(&[]), bus.node(&[]));
    assert_eq!(a.put(1, piece(1, 300_000), &[]).await, None);
    a.kill().await;
    assert!(b.read(1).await == [piece(1, 300_000)]);
    assert_eq!(b.put(1, piece(2, 5), &[1]).await, None);
    b.kill().await;
    bus.nats.process.kill().expect("it runs");
    let failed = Response { refusal: Some(Refusal::Failed), ..Response::default() };
    assert_eq!(c.ask(1, &Request::default()).await, failed);
    bus.nats.restart().expect("it starts");
    within(async { while c.ask(1, &Request::default()).await == failed {} }).await;
    assert_eq!(c.read(1).await, [piece(2, 5)]);
}

#[tokio::test]
async fn a_full_jetstream_refuses_a_piece_and_still_serves_the_room() {
    let Some(bus) = Bus::start("max_file_store: 1MB", "") else { return };
    let node = bus.node(&[]).await;
    assert_eq!(node.put(1, piece(1, 100), &[]).await, None);
    assert_eq!(node.put(1, piece(2, 2_000_000), &[1]).await, Some(Refusal::StoreFull));
    assert_eq!(node.read(1).await, [piece(1, 100)]);
    assert_eq!(node.readiness().await, 503);
    within(async { while node.put(1, piece(3, 100), &[]).await.is_some() {} }).await;
    node.until_ready().await;
}

#[tokio::test]
async fn a_nats_without_jetstream_and_a_newer_stream_are_explained() {
    let (Some(plain), Some(newer)) = (start_nats(NATS, &[]), Bus::start("", "")) else { return };
    create_stream(&newer.nats, 2, Config::default()).await;
    for (nats, cause) in [(&plain, "--jetstream"), (&newer.nats, "a newer version")] {
        let nats = format!("--nats=nats://{}", nats.address);
        let mut node = Node::run(program(&[]), &[&nats, "--keep-rooms=nats"]).await;
        node.until_logged(cause).await;
        assert_eq!(node.put(1, piece(1, 1), &[]).await, Some(Refusal::Failed));
        assert_eq!(node.metric("seesaw_kept_ready").await, 0);
    }
}

#[tokio::test]
async fn a_stream_that_forgets_confirms_nothing_until_that_is_changed() {
    let Some(bus) = Bus::start("", "") else { return };
    let max_age = std::time::Duration::from_hours(24);
    create_stream(&bus.nats, 1, Config { max_age, ..Config::default() }).await;
    let nats = format!("--nats={}", bus.nats.address);
    let mut node = Node::run(program(&[]), &[&nats, "--keep-rooms=nats"]).await;
    node.until_logged("no `max_age`").await;
    assert_eq!(node.put(1, piece(1, 1), &[]).await, Some(Refusal::Failed));

    let config = Config { max_age: std::time::Duration::ZERO, ..bus.info().await.config };
    bus.context().await.update_stream(config).await.expect("the stream exists");

    node.until_ready().await;
    assert_eq!(node.put(1, piece(1, 1), &[]).await, None);
}

#[tokio::test]
async fn a_node_with_a_full_stream_makes_space_by_itself() {
    let Some(bus) = Bus::start("", "") else { return };
    create_stream(&bus.nats, 1, Config::default()).await;
    // A room of 1970, with one piece of 16,000 bytes.
    let room = format!("seesaw.kept.00.{}", "00".repeat(31));
    let index = hex::decode(format!("010001{}807d09", "07".repeat(16))).expect("it is hexadecimal");
    bus.publish(&format!("{room}.0000000000000009.0"), &[7; 16_000]).await;
    bus.publish(&format!("{room}.index"), &index).await;
    bus.publish("seesaw.kept.served", (200 * 86_400).to_string().as_bytes()).await;
    let node = bus.node(&["--max-kept-size=20kB"]).await;
    assert_eq!(node.put(1, piece(1, 5), &[]).await, None);
    assert_eq!(node.metric("seesaw_kept_expired_total").await, 0);

    within(async { while node.put(2, piece(1, 9_000), &[]).await.is_some() {} }).await;

    assert_eq!(node.metric("seesaw_kept_expired_total").await, 1);
    assert_eq!(node.read(1).await, [piece(1, 5)]);
}

#[tokio::test]
async fn the_released_messages_open_whole_and_a_forgotten_room_expires() {
    let Some(bus) = Bus::start("", "") else { return };
    create_stream(&bus.nats, 1, Config::default()).await;
    // A room of 1970, with one piece of one byte.
    let room = format!("seesaw.kept.00.{}", "00".repeat(31));
    let old = format!("{room}.index 010001{}0109\n{room}.0000000000000009.0 ff", "07".repeat(16));
    let released = include_str!("../../released/rooms/jetstream.txt");
    bus.publish_all(released).await;
    bus.publish_all(&old).await;
    bus.publish("seesaw.kept.served", (18_002 * 86_400).to_string().as_bytes()).await;
    let mut node = bus.node(&["--keep-days=18000"]).await;
    // The stream's clock and its history are messages too.
    let left = released.lines().count() as u64 + 2;
    within(async { while bus.info().await.state.messages != left {} }).await;
    node.until_logged("rooms are deleted").await;
    assert_eq!(node.metric("seesaw_kept_expired_total").await, 1);
    check_released_rooms(&node).await;
}

mod slow {
    use super::*;

    #[tokio::test]
    async fn limits_refuse_growth_and_lose_nothing() {
        let Some(bus) = Bus::start("", "") else { return };
        contract::limits_refuse_growth_and_lose_nothing(&mut bus.node(&contract::LIMITS).await)
            .await;
    }

    #[tokio::test]
    async fn a_cluster_of_an_old_nats_confirms_nothing_unless_one_server_holds_the_rooms() {
        if version_of(NATS) >= vec![2, 10, 27] {
            // The remedy is in place on this machine.
            return;
        }
        let Some([bus, _second, _third]) = Bus::cluster(NATS).await else { return };
        let nats = format!("--nats={}", bus.nats.address);
        let mut node = Node::run(program(&[]), &[&nats, "--keep-rooms=nats"]).await;
        node.until_logged("upgrade to nats-server").await;
        assert_eq!(node.put(1, piece(1, 1), &[]).await, Some(Refusal::Failed));
        assert_eq!(node.readiness().await, 503);

        let node = bus.node(&["--keep-replicas=1"]).await;
        assert_eq!(node.put(1, piece(1, 1), &[]).await, None);
    }

    #[tokio::test]
    async fn a_cluster_of_nats_holds_three_copies() {
        if version_of(newest_nats()) < vec![2, 10, 27] {
            return harness::skip::because("there is no nats-server 2.10.27 or newer on PATH");
        }
        let Some([first, second, _third]) = Bus::cluster(newest_nats()).await else { return };
        let (a, b) = tokio::join!(first.node(&[]), second.node(&[]));
        assert_eq!(first.info().await.config.num_replicas, 3);
        contract::pages_that_compact_at_once_lose_nothing(&a, &b).await;
    }
}
