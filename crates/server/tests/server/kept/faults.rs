//! A stream that has lost a message or has a limit, and a full disk.

use async_nats::jetstream::stream::{Config, DiscardPolicy};
use seesaw_protocol::kept::{Refusal, Request};

use super::jetstream::{Bus, create_stream};
use super::{Node, ids, piece};

/// Adds rooms from `first` on until the store is full. Returns the room that was refused.
async fn fill(node: &Node, first: u8, length: usize) -> u8 {
    for room in first..u8::MAX {
        if let Some(refusal) = node.put(room, piece(room, length), &[]).await {
            assert_eq!(refusal, Refusal::StoreFull);
            return room;
        }
    }
    panic!("the store has no limit")
}

#[tokio::test]
async fn a_lost_or_damaged_message_counts_as_gone_and_a_page_fills_it_in() {
    let check = async |(ending, is_lost): (&str, bool)| {
        let bus = Bus::start("", "")?;
        let mut node = bus.node(&[]).await;
        let pieces = [piece(1, 300_000), piece(2, 5)];
        for piece in pieces.clone() {
            assert_eq!(node.put(1, piece, &[]).await, None);
        }
        if is_lost {
            bus.lose(ending).await;
        } else {
            bus.publish(&bus.subject(ending).await, b"junk").await;
        }
        let gone: &[u8] = if ending == "index" { &[1, 2] } else { &[1] };
        assert_eq!(node.read(1).await, pieces[gone.len()..], "{ending}");
        let owner = node.ask(1, &Request { known: ids(&[1, 2]), ..Request::default() }).await;
        assert_eq!(owner.gone, ids(gone));
        node.until_logged("missing from the stream").await;
        assert_eq!(node.put(1, piece(3, 9), &[2]).await, None);
        assert_eq!(node.read(1).await, [piece(3, 9)]);
        Some(())
    };
    let cases = [(".0", true), (".1", true), (".1", false), ("index", true), ("index", false)];
    futures_util::future::join_all(cases.map(check)).await;
}

#[tokio::test]
async fn a_lost_piece_that_is_added_again_is_stored_again() {
    let Some(bus) = Bus::start("", "") else { return };
    let node = bus.node(&[]).await;
    assert_eq!(node.put(1, piece(1, 5), &[]).await, None);
    bus.lose(".0").await;
    assert_eq!(node.put(1, piece(1, 5), &[]).await, None);
    assert_eq!(node.read(1).await, [piece(1, 5)]);
}

#[tokio::test]
async fn a_released_stream_with_a_limit_refuses_new_rooms_and_discards_none() {
    let bytes = Config { max_bytes: 20_000, ..Config::default() };
    for limit in [bytes, Config { max_messages: 21, ..Config::default() }] {
        let Some(bus) = Bus::start("", "") else { return };
        create_stream(&bus.nats, 1, limit).await;
        let node = bus.node(&[]).await;
        let rooms = fill(&node, 0, 300).await;
        fill(&node, rooms, 1).await;
        assert!(rooms >= 10, "{rooms}");
        for room in 0..rooms {
            assert_eq!(node.read(room).await, [piece(room, 300)]);
        }
        assert_eq!(bus.info().await.config.discard, DiscardPolicy::New);
    }
}

mod slow {
    use super::*;

    #[tokio::test]
    async fn an_account_that_requires_a_limit_gets_the_largest_that_it_allows() {
        for (limits, size) in
            [("", "1MB"), ("max_file: 1200000", "1GiB"), ("disk_max_stream_bytes: 1200000", "9TB")]
        {
            let account = format!(
                "accounts {{ a {{ users: [{{ user: u }}], jetstream {{ max_bytes_required: true\n{limits} }} }} }}\n\
             no_auth_user: u"
            );
            let Some(bus) = Bus::start("", &account) else { return };
            let node = bus.node(&[&format!("--max-kept-size={size}")]).await;
            let rooms = fill(&node, 0, 40_000).await;
            assert!((22..27).contains(&rooms), "{limits}: {rooms}");
            assert_eq!(node.put(1, piece(99, 40_000), &[1]).await, None, "a compaction passes");
            assert!(node.read(0).await == [piece(0, 40_000)]);
        }
    }

    /// NATS 2.15 answers no write while its disk is full. A stream without acknowledgements does so in any version.
    #[tokio::test]
    async fn writes_that_time_out_fail_the_readiness_until_one_is_confirmed() {
        let Some(bus) = Bus::start("", "") else { return };
        let node = bus.node(&[]).await;
        assert_eq!(node.put(1, piece(1, 5), &[]).await, None);
        for (no_ack, refusal, status) in [(true, Some(Refusal::Failed), 503), (false, None, 200)] {
            let config = Config { no_ack, ..bus.info().await.config };
            bus.context().await.update_stream(config).await.expect("the stream exists");
            assert_eq!(node.put(2, piece(2, 5), &[]).await, refusal);
            assert_eq!(node.read(1).await, [piece(1, 5)]);
            assert_eq!(node.readiness().await, status);
        }
    }

    /// Starts a server on a disk of 24 MiB at `folder`. Also returns the path of another file on that disk.
    #[cfg(target_os = "linux")]
    async fn start_on_small_disk(folder: &std::path::Path) -> Option<(Node, String)> {
        let on_small_disk = |program| {
            let mut command = tokio::process::Command::new("unshare");
            let script = r#"mount -t tmpfs -o size=24m disk "$0" && cd "$0" && exec "$@""#;
            command.args(["-rm", "sh", "-c", script]).arg(folder).arg(program);
            command
        };
        if !on_small_disk("true").output().await.is_ok_and(|it| it.status.success()) {
            harness::skip::because("there are no mount namespaces");
            return None;
        }
        let program = on_small_disk(env!("CARGO_BIN_EXE_seesaw-server"));
        let node = Node::run(program, &["--keep-rooms=rooms"]).await;
        node.until_ready().await;
        let other = format!("/proc/{}/cwd/other", node.process.id().expect("it runs"));
        Some((node, other))
    }

    #[cfg(target_os = "linux")]
    #[tokio::test]
    async fn a_small_store_is_read_while_its_disk_is_full() {
        for rooms in 1..=4 {
            let folder = tempfile::tempdir().expect("a temporary folder");
            let Some((node, other)) = start_on_small_disk(folder.path()).await else { return };
            for room in 1..=rooms {
                assert_eq!(node.put(room, piece(1, 3_000), &[]).await, None);
            }
            std::fs::write(&other, vec![1; 25 << 20]).expect_err("the disk is smaller");
            for _ in 0..3 {
                assert!(node.read(1).await == [piece(1, 3_000)]);
                assert_eq!(node.put(1, piece(2, 9_000), &[]).await, Some(Refusal::StoreFull));
            }
            assert_eq!(node.readiness().await, 503);
        }
    }

    #[cfg(target_os = "linux")]
    #[tokio::test]
    async fn a_full_disk_fails_the_readiness_and_the_space_of_deleted_rooms_is_used_again() {
        use crate::support::{request, within};

        let folder = tempfile::tempdir().expect("a temporary folder");
        let Some((node, other)) = start_on_small_disk(folder.path()).await else { return };
        std::fs::write(&other, vec![1; 25 << 20]).expect_err("the disk is smaller");
        within(async { while node.readiness().await != 503 {} }).await;
        std::fs::remove_file(other).expect("it exists");
        node.until_ready().await;

        within(async { while node.put(0, piece(0, 200_000), &[]).await.is_some() {} }).await;
        let rooms = fill(&node, 1, 200_000).await;
        assert!(node.read(0).await == [piece(0, 200_000)]);
        assert_eq!(node.readiness().await, 503);
        assert_eq!(request(node.address, "GET", "/readyz?local", &[]).await.status, 200);
        for room in (0..rooms).rev().enumerate().filter(|(at, _)| at % 10 > 0).map(|it| it.1) {
            let delete = Request { delete: ids(&[room]), ..Request::default() };
            assert_eq!(node.ask(room, &delete).await.refusal, None);
        }
        node.until_ready().await;
        let again = fill(&node, rooms, 200_000).await - rooms;
        assert!(rooms > 60, "{rooms} rooms, and then {again}");
        assert!(again > rooms / 5 * 4, "{rooms} rooms, and then {again}");
    }
}
