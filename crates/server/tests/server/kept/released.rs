//! The stores, the note and the backups of version 0.1.16, which `tests/released/0.1.16/README.md` describes.

use std::fs;

use async_nats::jetstream::stream::{Config, DiscardPolicy};

use super::backup::{FILE, stream, unpacked};
use super::file::Folder;
use super::jetstream::{Bus, create_stream};
use super::piece;
use super::receipts::names;

/// The last sequence number of the released stream.
const SEQUENCE: u64 = 8;

/// A folder with the store as `rooms`, and one of the backups as `copy`.
fn with_backup(backup: &str) -> Folder {
    let folder = Folder::new();
    for (name, fixture) in [("rooms", "rooms"), ("copy", backup)] {
        let bytes = unpacked(&format!("0.1.16/{fixture}.gz"));
        fs::write(folder.path(name), bytes).expect("it is writable");
    }
    folder
}

/// The stream, and the folder of a node whose file has moved there.
async fn after_the_move() -> Option<(Bus, Folder)> {
    let bus = Bus::start("", "")?;
    create_stream(&bus.nats, 1, Config { discard: DiscardPolicy::New, ..Config::default() }).await;
    bus.publish_all(include_str!("../../released/0.1.16/jetstream.txt")).await;
    bus.tick_until(SEQUENCE).await;
    let folder = with_backup("back-up-of-stream");
    fs::copy("tests/released/0.1.16/rooms.unused", folder.path("rooms.unused")).expect("it exists");
    Some((bus, folder))
}

#[tokio::test]
async fn a_file_opens_and_replaces_its_backup() {
    let folder = with_backup("back-up-of-file");
    let node = folder.start(&[]).await;
    assert_eq!(node.read(1).await, [piece(1, 5)]);
    assert_eq!(node.read(2).await, [piece(2, 7)]);
    let restored = folder.succeeds("restore --keep-rooms=new copy").await;
    assert_eq!(restored, "rooms restored to new: 2\n");

    folder.succeeds(&format!("back-up {FILE} --replace copy")).await;

    assert_eq!(names(&folder, "copy"), ["copy"]);
}

#[tokio::test]
async fn a_node_finishes_the_move_and_the_backup_of_its_stream_is_kept_once() {
    let Some((bus, folder)) = after_the_move().await else { return };

    let node = folder.start(&[&stream(&bus)]).await;
    for _ in 0..3 {
        folder.succeeds(&format!("back-up {} --replace copy", stream(&bus))).await;
    }

    assert_eq!(node.read(1).await, [piece(3, 9)]);
    assert_eq!(node.read(2).await, []);
    assert_eq!(names(&folder, ""), ["copy", "copy.unproven", "rooms.moved", "rooms.unused"]);
    assert!(folder.read("rooms.moved") == unpacked("0.1.16/rooms.gz"));
    assert!(folder.read("copy.unproven") == unpacked("0.1.16/back-up-of-stream.gz"));
}

#[tokio::test]
async fn the_move_back_serves_only_the_rooms_of_the_backup() {
    let Some((_bus, folder)) = after_the_move().await else { return };

    folder.succeeds(&format!("restore {FILE} copy")).await;

    let single = folder.start(&[]).await;
    assert_eq!(single.read(1).await, [piece(3, 9)]);
    assert_eq!(single.read(2).await, []);
    assert_eq!(names(&folder, "rooms"), ["rooms", "rooms.moved"]);
}

#[tokio::test]
async fn a_moved_file_whose_note_was_removed_is_not_merged() {
    let Some((bus, folder)) = after_the_move().await else { return };
    fs::remove_file(folder.path("rooms.unused")).expect("it exists");

    let node = folder.start(&[&stream(&bus)]).await;

    assert_eq!(node.read(1).await, [piece(3, 9)]);
    assert_eq!(node.read(2).await, []);
    assert_eq!(names(&folder, "rooms"), ["rooms.moved", "rooms.unused"]);
}

#[tokio::test]
async fn a_server_without_nats_renames_the_file_and_a_restore_takes_it_by_either_name() {
    for starts in [true, false] {
        let Some((_bus, folder)) = after_the_move().await else { return };
        let mut name = "rooms";
        if starts {
            let refused = folder.run(&format!("--port=0 {FILE}")).await.expect_err("it has moved");
            assert!(refused.contains("which are in rooms.moved"), "{refused}");
            folder.fails(&format!("restore {FILE} rooms"), "is now rooms.moved").await;
            name = "rooms.moved";
        }

        folder.succeeds(&format!("restore {FILE} {name}")).await;

        assert_eq!(folder.start(&[]).await.read(2).await, [piece(2, 7)]);
    }
}
