//! The stores, the note and the backups of version 0.1.17, which `tests/released/0.1.17/README.md` describes.

use std::fs;

use async_nats::jetstream::stream::{Config, DiscardPolicy};
use seesaw_protocol::kept::Piece;

use super::backup::{FILE, stream, unpacked};
use super::file::Folder;
use super::jetstream::{Bus, create_stream};
use super::receipts::names;
use super::{Node, piece};

/// The last sequence number of the released stream.
const SEQUENCE: u64 = 12;

/// The pieces of the rooms 1 to 3.
type Rooms = [Vec<Piece>; 3];

fn before_the_move() -> Rooms {
    [vec![piece(1, 5)], vec![piece(2, 7)], vec![]]
}

fn in_the_stream() -> Rooms {
    [vec![piece(3, 9)], vec![], vec![piece(4, 11)]]
}

fn after_the_move_back() -> Rooms {
    [vec![piece(3, 9)], vec![], vec![piece(5, 13)]]
}

async fn rooms(node: &Node) -> Rooms {
    [node.read(1).await, node.read(2).await, node.read(3).await]
}

/// A folder with these fixtures, each under a name.
fn with(files: &[(&str, &str)]) -> Folder {
    let folder = Folder::new();
    for (name, fixture) in files {
        let bytes = unpacked(&format!("0.1.17/{fixture}.gz"));
        fs::write(folder.path(name), bytes).expect("it is writable");
    }
    folder
}

/// The folder of a node whose rooms have moved, with one of the backups as `copy`.
fn moved_with(backup: &str) -> Folder {
    let folder = with(&[("rooms.moved", "rooms.moved"), ("copy", backup)]);
    fs::copy("tests/released/0.1.17/rooms.unused", folder.path("rooms.unused")).expect("it exists");
    folder
}

async fn released_stream() -> Option<Bus> {
    let bus = Bus::start("", "")?;
    create_stream(&bus.nats, 1, Config { discard: DiscardPolicy::New, ..Config::default() }).await;
    bus.publish_all(include_str!("../../released/0.1.17/jetstream.txt")).await;
    bus.tick_until(SEQUENCE).await;
    Some(bus)
}

#[tokio::test]
async fn each_file_is_listed_and_restored_whole() {
    for (fixture, expected) in [
        ("back-up-of-file", before_the_move()),
        ("rooms.moved", before_the_move()),
        ("back-up-of-stream.unproven", [vec![piece(3, 9)], vec![], vec![]]),
        ("back-up-of-stream", in_the_stream()),
        ("rooms", after_the_move_back()),
        ("back-up-after-move-back", after_the_move_back()),
    ] {
        let folder = with(&[("copy", fixture)]);

        let list = folder.succeeds("list copy").await;
        folder.succeeds(&format!("restore {FILE} copy")).await;

        assert_eq!(list.lines().count(), expected.iter().flatten().count(), "{fixture}");
        assert_eq!(rooms(&folder.start(&[]).await).await, expected, "{fixture}");
    }
}

#[tokio::test]
async fn a_file_with_receipts_opens_and_replaces_the_backups_that_it_has_seen() {
    for backup in ["back-up-of-file", "back-up-of-stream", "back-up-after-move-back"] {
        let folder = with(&[("rooms", "rooms"), ("copy", backup)]);
        let node = folder.start(&[]).await;

        folder.succeeds(&format!("back-up {FILE} --replace copy")).await;

        assert_eq!(rooms(&node).await, after_the_move_back());
        assert_eq!(names(&folder, "copy"), ["copy"], "{backup}");
    }
}

#[tokio::test]
async fn a_node_serves_its_stream_whose_receipts_prove_the_backup() {
    let Some(bus) = released_stream().await else { return };
    let folder = moved_with("back-up-of-stream");
    let nightly = format!("back-up {FILE} {} --replace copy", stream(&bus));

    let node = folder.start(&[&stream(&bus)]).await;
    folder.succeeds(&nightly).await;

    assert_eq!(rooms(&node).await, in_the_stream());
    assert_eq!(names(&folder, ""), ["copy", "rooms.moved", "rooms.unused"]);
    bus.lose(".receipts").await;
    fs::write(folder.path("copy"), unpacked("0.1.17/back-up-of-stream.gz"))
        .expect("it is writable");
    folder.fails(&nightly, "has not seen").await;
}

#[tokio::test]
async fn an_unproven_backup_is_merged_into_the_released_one() {
    let Some(bus) = released_stream().await else { return };
    let unproven = "back-up-of-stream.unproven";
    let folder = with(&[("copy", unproven), ("copy.unproven", unproven)]);

    folder.succeeds(&format!("back-up {} --replace copy", stream(&bus))).await;

    assert_eq!(names(&folder, "copy"), ["copy", "copy.unproven"]);
    folder.succeeds(&format!("restore {FILE} copy.unproven")).await;
    assert_eq!(folder.start(&[]).await.read(1).await, [piece(3, 9)]);
}

#[tokio::test]
async fn the_note_guards_the_file_until_the_move_back() {
    let folder = moved_with("back-up-of-stream");
    let refused = folder.run(&format!("--port=0 {FILE}")).await.expect_err("it has moved");
    assert!(refused.contains("which are in rooms.moved"), "{refused}");
    let restore = format!("seesaw-server rooms restore {FILE} copy 2>&1");

    let said = folder.shell(&restore, []).await.expect("it is a backup");

    assert!(!said.contains("warning"), "{said}");
    assert_eq!(rooms(&folder.start(&[]).await).await, in_the_stream());
}

#[tokio::test]
async fn the_file_that_has_left_the_stream_is_not_merged_into_it() {
    let Some(bus) = released_stream().await else { return };
    let folder = with(&[("rooms", "rooms")]);

    let refused = folder.run(&format!("--port=0 {FILE} {}", stream(&bus))).await;

    assert!(refused.is_err_and(|error| error.contains("changes that the stream lacks")));
    assert_eq!(rooms(&folder.start(&[]).await).await, after_the_move_back());
}
