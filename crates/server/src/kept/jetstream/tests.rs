//! Tests of what takes hours at a node, with a real NATS server.

use futures_util::future::try_join_all;
use harness::Nats;
use tokio::task::spawn_blocking;
use tokio::time::Instant;

use super::*;
use crate::http::health::Readiness;
use crate::kept::index::{Entry, Index, Removal};
use crate::kept::receipts::Receipts;
use crate::kept::rules::Limits;
use crate::kept::rules::tests::{DAY_S, LIMITS, at};
use crate::kept::time::TICK;

const SHAPE: Shape = Shape { replicas: None, bytes: LIMITS.store_bytes };

async fn with_node(limits: Limits, test: impl AsyncFnOnce(&Node)) {
    let folder = tempfile::tempdir().unwrap();
    let options = ["--jetstream".to_owned(), format!("--store_dir={}", folder.path().display())];
    let nats = match Nats::start("nats-server", &options) {
        Err(error) if error.is::<std::io::Error>() => {
            return harness::skip::because(&format!("{error:#}"));
        }
        started => started.unwrap(),
    };
    let client = async_nats::connect(nats.address.to_string()).await.unwrap();
    let statistics = Arc::new(Statistics::new(0, false, Readiness::default()));
    let node = Node::new(Stream::new(client, "test").await, Rules::new(limits), statistics);
    setup::open_or_create(&node.stream, SHAPE).await.unwrap();
    test(&node).await;
}

#[tokio::test]
async fn what_a_crash_left_is_removed_and_an_upload_under_way_is_not_whatever_the_date() {
    with_node(LIMITS, async |node| {
        let room = [200; 32];
        let [listed, unlisted] = [1, 2].map(|upload| Entry { id: [0; 16], bytes: 1, upload });
        for entry in [listed, unlisted] {
            node.stream.upload(&room, &entry, &[7]).await.unwrap();
        }
        let index = Index { renewed: at(0), pieces: vec![listed] };
        assert!(node.stream.replace_index(&room, 0, &index).await.unwrap().is_some());
        let mut sweeper = sweep::Sweeper::new(node);
        let ahead = Time { system_s: u64::MAX, served_s: 0 };
        for (now, expected) in
            [(ahead, [true, true]), (ahead, [true, false]), (at(12 * DAY_S), [false, false])]
        {
            sweeper.sweep(now).await.unwrap();
            let has = async |entry| node.stream.piece(&room, &entry).await.unwrap().is_some();
            assert_eq!([has(listed).await, has(unlisted).await], expected, "{now:?}");
        }
        assert_eq!(node.stream.list(200).await.unwrap().len(), 0);
    })
    .await;
}

#[tokio::test]
async fn a_stream_that_is_rolled_back_during_a_backup_gets_no_receipt() {
    with_node(LIMITS, async |Node { stream, .. }| {
        history::begin(stream).await.unwrap();
        let seen = history::read(stream, 1).await.unwrap();
        let none = Receipts::default();
        let later = history::read(stream, 2).await.unwrap();
        let mut lost = Receipts::default();
        lost.insert(lost.issue());

        for (history, receipts) in [(&later, &none), (&seen, &lost)] {
            let left = receipts::leave(stream, history, receipts).await;
            assert!(matches!(left, Err(Fault::RolledBack)), "{left:?}");
        }

        assert_eq!(receipts::read(stream).await.unwrap(), (none, 0));
    })
    .await;
}

#[tokio::test]
async fn a_room_that_changes_during_a_removal_stays() {
    with_node(LIMITS, async |Node { stream, .. }| {
        let rooms = [[1; 32], [2; 32], [3; 32]];
        let index =
            Index { renewed: at(0), pieces: vec![Entry { id: [0; 16], bytes: 0, upload: 1 }] };
        for room in &rooms[..2] {
            stream.replace_index(room, 0, &index).await.unwrap();
        }
        let address = format!("127.0.0.1:{}", stream.client.server_info().port);
        let nats = NatsConfig { servers: vec![address.parse().unwrap()], realm: "test".to_owned() };
        let settings = Settings { nats, login: NatsLogin::default(), shape: SHAPE };
        let archive =
            spawn_blocking(move || Archive::open(&settings, false)).await.unwrap().unwrap();
        let read = stream.index(&rooms[1]).await.unwrap();

        stream.replace_index(&rooms[1], read.sequence, &index).await.unwrap();
        let removals = spawn_blocking(move || archive.remove(&rooms)).await.unwrap().unwrap();

        assert_eq!(removals, [Removal::Freed(index.charge()), Removal::Changed, Removal::Missing]);
        assert!(!stream.delete_room(&rooms[1], &read).await.unwrap());
        assert_eq!(stream.index(&rooms[1]).await.unwrap().index, index);
    })
    .await;
}

#[tokio::test]
async fn backups_that_end_at_once_all_leave_their_receipts() {
    with_node(LIMITS, async |Node { stream, .. }| {
        let history = History::default();
        let mut expected = Receipts::default();

        let leaving = (0..8).map(|_| receipts::leave(stream, &history, &expected));
        for receipt in try_join_all(leaving).await.unwrap() {
            expected.insert(receipt);
        }

        assert_eq!(receipts::read(stream).await.unwrap().0, expected);
    })
    .await;
}

#[tokio::test]
async fn the_streams_clock_runs_no_faster_with_more_nodes_or_after_a_jump() {
    with_node(LIMITS, async |node| {
        let mut watches = [(); 3].map(|()| Watch::new(node, SHAPE, None));
        let start = Instant::now();
        for (passed, ticks) in [(0, 0), (0, 0), (1, 1), (1, 1), (2, 2), (50_000, 3)] {
            for watch in &mut watches {
                watch.keep_time(start + passed * TICK).await.unwrap();
            }
            assert_eq!(node.stream.served().await.unwrap().seconds, ticks * TICK.as_secs());
        }
    })
    .await;
}

#[tokio::test]
async fn by_default_idle_rooms_go_only_from_a_full_stream_and_the_oldest_first() {
    let limits = Limits { lifetime: None, store_bytes: 100_000, ..LIMITS };
    with_node(limits, async |node| {
        let add = async |room: u8, day: u64| {
            let entry = Entry { id: [0; 16], bytes: 19_000, upload: 1 };
            node.stream.upload(&[room; 32], &entry, &[7; 19_000]).await.unwrap();
            let index = Index { renewed: at(day * DAY_S), pieces: vec![entry] };
            node.stream.replace_index(&[room; 32], 0, &index).await.unwrap();
        };
        let left_on = async |day: u64| {
            sweep::Sweeper::new(node).sweep(at(day * DAY_S)).await.unwrap();
            evict::evict(node, at(day * DAY_S)).await.unwrap();
            let mut left = Vec::new();
            for room in 0..5 {
                left.extend(node.stream.list(room).await.unwrap().keys().map(|key| key[0]));
            }
            left
        };
        for (room, day) in [(0, 3), (1, 4), (2, 1), (3, 2)] {
            add(room, day).await;
        }
        assert_eq!(left_on(900).await, [0, 1, 2, 3], "there is space");

        add(4, 100).await;
        assert_eq!(left_on(100).await, [0, 1, 2, 3, 4], "no room is idle");
        assert_eq!(left_on(900).await, [0, 1, 3, 4]);
    })
    .await;
}
