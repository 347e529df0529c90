//! `rooms list` and `rooms remove`, with both stores.

use std::fs;

use seesaw_protocol::kept::Refusal;
use sha2::{Digest, Sha256};

use super::backup::{FILE, stream, unpacked};
use super::file::Folder;
use super::jetstream::Bus;
use super::{Node, piece};
use crate::support::within;

/// The id of the room with the access token `[room; 32]`.
pub(super) fn id(room: u8) -> String {
    hex::encode(Sha256::digest([room; 32]))
}

/// Adds the small room 1, and fills a store of 100 kB with the rooms 2 and 3.
async fn fill(node: &Node) {
    for (room, bytes) in [(1, 5), (2, 45_000), (3, 45_000)] {
        assert_eq!(node.put(room, piece(1, bytes), &[]).await, None);
    }
    assert_eq!(node.put(1, piece(2, 20_000), &[]).await, Some(Refusal::StoreFull));
}

/// Each line of a list without its time.
fn sizes(list: &str) -> Vec<&str> {
    list.lines().map(|line| line.rsplit_once(' ').expect("it has columns").0).collect()
}

/// Checks the lists of a full store and of its backup `copy`.
async fn check_lists(folder: &Folder, store: &str) {
    folder.succeeds(&format!("back-up {store} copy")).await;
    let list = folder.succeeds(&format!("list {store}")).await;

    let mut expected =
        [(1, 325), (2, 45_320), (3, 45_320)].map(|(room, bytes)| format!("{} {bytes}", id(room)));
    expected.sort();
    assert_eq!(sizes(&list), expected);
    assert_eq!(folder.succeeds("list copy").await, list);
    assert_eq!(folder.shell("seesaw-server rooms list - < copy", []).await, Ok(list));
}

/// Removes the rooms 2 and 3, and checks the report and the next nightly backup.
async fn remove_junk(folder: &Folder, store: &str) {
    let script = format!(
        "seesaw-server rooms list copy | awk '$2 > 1000' | seesaw-server rooms remove {store}"
    );
    let said = folder.shell(&script, []).await.expect(&script);
    let repeated = folder.succeeds(&format!("remove {store} {}", id(2))).await;

    assert_eq!(said, "rooms removed: 2, which has freed 88.5 KiB\n");
    assert!(repeated.starts_with(&format!("{} is not in the store\n", id(2))), "{repeated}");
    let nightly = folder.succeeds(&format!("back-up {store} --replace copy")).await;
    assert_eq!(nightly, "rooms in copy: 1\n");
}

async fn check_space(node: &Node) {
    within(async { while node.put(1, piece(2, 20_000), &[]).await.is_some() {} }).await;
    assert!(node.read(1).await == [piece(1, 5), piece(2, 20_000)]);
    assert_eq!(node.read(2).await, []);
    assert_eq!(node.put(2, piece(1, 5), &[]).await, None, "a member uploads the room again");
}

#[tokio::test]
async fn a_full_file_is_listed_while_its_server_runs_and_cleared_once_that_has_stopped() {
    let folder = Folder::new();
    let node = folder.start(&["--max-kept-size=100kB"]).await;
    fill(&node).await;
    check_lists(&folder, FILE).await;
    folder.fails(&format!("remove {FILE} {}", id(2)), "stop that server").await;
    node.kill().await;

    remove_junk(&folder, FILE).await;

    check_space(&folder.start(&["--max-kept-size=100kB"]).await).await;
}

#[tokio::test]
async fn a_full_stream_is_listed_and_cleared_while_its_node_runs() {
    let Some(bus) = Bus::start("", "") else { return };
    let folder = Folder::new();
    let node = bus.node(&["--max-kept-size=100kB"]).await;
    fill(&node).await;
    check_lists(&folder, &stream(&bus)).await;

    remove_junk(&folder, &stream(&bus)).await;

    // The index and the chunk of room 1, the history and the receipts.
    assert_eq!(bus.info().await.state.messages, 4);
    check_space(&node).await;
}

#[tokio::test]
async fn a_jetstream_that_takes_no_more_messages_is_cleared() {
    let Some(bus) = Bus::start("max_file_store: 100KB", "") else { return };
    let node = bus.node(&[]).await;
    for (room, bytes) in [(1, 5), (2, 90_000)] {
        assert_eq!(node.put(room, piece(1, bytes), &[]).await, None);
    }
    let context = bus.context().await;
    for filler in 0.. {
        let sent = context.publish(format!("seesaw.kept.filler.{filler}"), "".into()).await;
        if sent.expect("it is sent").await.is_err() {
            break;
        }
    }

    let said = Folder::new().succeeds(&format!("remove {} {}", stream(&bus), id(2))).await;

    assert!(said.starts_with("rooms removed: 1,"), "{said}");
    check_space(&node).await;
}

#[tokio::test]
async fn a_backup_lists_the_last_use_of_its_rooms_and_a_restore_renews_them() {
    let folder = Folder::new();
    fs::write(folder.path("rooms"), unpacked("0.1.16/rooms.gz")).expect("it is writable");
    super::life::files::age_rooms(&folder.path("rooms")).expect("it is a store");

    folder.succeeds(&format!("back-up {FILE} copy")).await;
    folder.succeeds("restore --keep-rooms=new copy").await;

    let old_rooms = async |words| folder.succeeds(words).await.matches(" 1970-01-01T").count();
    assert_eq!(old_rooms("list copy").await, 2);
    assert_eq!(old_rooms("list --keep-rooms=new").await, 0);
}

#[tokio::test]
async fn a_wrong_id_or_a_wrong_store_removes_nothing() {
    let folder = Folder::new();
    fs::write(folder.path("rooms"), unpacked("0.1.16/rooms.gz")).expect("it is writable");
    let list = folder.succeeds(&format!("list {FILE}")).await;

    folder.fails(&format!("remove {FILE} {} {}", id(1), &id(2)[..8]), "is no room's id").await;
    folder.fails(&format!("remove --keep-rooms=typo {}", id(1)), "typo").await;
    folder.fails(&format!("list {FILE} rooms"), "not both").await;
    let nothing = folder.succeeds(&format!("remove {FILE}")).await;
    fs::copy("tests/released/0.1.16/rooms.unused", folder.path("rooms.unused")).expect("it exists");
    folder.fails(&format!("remove {FILE} {}", id(1)), "give this command `--nats`").await;
    folder.fails(&format!("list {FILE}"), "give this command `--nats`").await;

    assert_eq!(nothing, "rooms removed: 0, which has freed 0 B\n");
    assert_eq!(folder.succeeds("list rooms").await, list);
    assert!(!folder.path("typo").exists());
}

#[tokio::test]
async fn the_variables_of_a_container_name_the_stream_unless_a_backup_is_named() {
    let Some(bus) = Bus::start("", "") else { return };
    let folder = Folder::new();
    fs::write(folder.path("copy"), unpacked("0.1.16/rooms.gz")).expect("it is writable");
    assert_eq!(bus.node(&[]).await.put(1, piece(1, 5), &[]).await, None);
    let run = async |words: &str| {
        let nats = bus.nats.address.to_string();
        let variables = [("SEESAW_NATS", nats), ("SEESAW_KEEP_ROOMS", "rooms".to_owned())];
        folder.shell(&format!("seesaw-server rooms {words}"), variables).await
    };

    for words in [format!("list {FILE}"), format!("remove {FILE} {}", id(1))] {
        let error = run(&words).await.expect_err("the store is ambiguous");
        assert!(error.contains("unset that variable"), "{error}");
    }

    assert_eq!(run("list copy").await.expect("it is a backup").lines().count(), 2);
    assert_eq!(run("list").await.expect("it has a stream").lines().count(), 1);
    let said = run(&format!("remove {}", id(1))).await.expect("it has a stream");
    assert!(said.starts_with("rooms removed: 1,"), "{said}");
}

#[tokio::test]
async fn a_reader_that_leaves_early_is_no_error() {
    let folder = Folder::new();
    fs::write(folder.path("rooms"), unpacked("0.1.16/rooms.gz")).expect("it is writable");

    for words in [format!("rooms list {FILE}"), format!("rooms remove {FILE} {}", id(1))] {
        assert_eq!(folder.run_into_closed_pipe(&words, "rooms").await, Ok(String::new()));
    }

    assert_eq!(sizes(&folder.succeeds("list rooms").await), [format!("{} 327", id(2))]);
}
