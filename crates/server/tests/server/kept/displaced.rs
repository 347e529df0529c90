//! A store's file is deleted or replaced while its server runs.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::{MetadataExt, symlink};

use seesaw_protocol::kept::Refusal;

use super::file::Folder;
use super::{Node, piece};
use crate::counter::json;
use crate::program::signal;
use crate::support::{request, within};

/// Starts a server with both stores in the folder `data`.
async fn start(folder: &Folder) -> Node {
    let path = |name| folder.path("data").join(name).display().to_string();
    Node::start(&["--store", &path("counter"), "--keep-rooms", &path("rooms")]).await
}

/// A running server that has counted 1, and has a room.
async fn in_use() -> (Folder, Node) {
    let folder = Folder::new();
    fs::create_dir(folder.path("data")).expect("it is writable");
    let node = start(&folder).await;
    assert_eq!(count(&node).await, 200);
    assert_eq!(node.put(1, piece(1, 5), &[]).await, None);
    (folder, node)
}

async fn count(node: &Node) -> u16 {
    request(node.address, "POST", "/increment", &[]).await.status
}

async fn value(node: &Node) -> serde_json::Value {
    json(&request(node.address, "GET", "/counter", &[]).await)["value"].clone()
}

async fn stop(mut node: Node) {
    signal(&node.process, "-TERM").await;
    let status = within(node.process.wait()).await.expect("it can be waited for");
    assert!(status.success());
}

/// Waits until a server that gets no changes has noticed the loss of `name`.
async fn until_noticed(node: &mut Node, name: &str) {
    node.until_logged(&format!("{name} was deleted, moved or replaced")).await;
    within(async { while node.readiness().await != 503 {} }).await;
}

fn inodes(folder: &Folder) -> BTreeMap<std::ffi::OsString, u64> {
    let files = folder.path("data").read_dir().expect("it exists").flatten();
    files.map(|file| (file.file_name(), file.metadata().expect("it exists").ino())).collect()
}

/// Deletes or replaces one file. Returns the folder once the server has stopped.
async fn lose(name: &str, replaces: bool) -> Folder {
    let (folder, mut node) = in_use().await;
    let file = folder.path("data").join(name);
    if replaces {
        fs::write(folder.path("other"), "other").expect("it is writable");
        fs::rename(folder.path("other"), &file).expect("it exists");
    } else {
        fs::remove_file(&file).expect("it exists");
    }
    let mut before = inodes(&folder);

    until_noticed(&mut node, name).await;

    let is_rooms = name == "rooms";
    assert_eq!(node.put(1, piece(2, 5), &[]).await, is_rooms.then_some(Refusal::Failed), "{name}");
    assert_eq!(count(&node).await, if is_rooms { 200 } else { 503 }, "{name}");
    assert_eq!(request(node.address, "GET", "/readyz?local", &[]).await.status, 200);
    stop(node).await;
    if is_rooms {
        // The counter has stopped normally.
        before.remove(std::ffi::OsStr::new("counter.log"));
    }
    assert_eq!(inodes(&folder), before, "{name}");
    assert_eq!(fs::read(file).ok(), replaces.then(|| b"other".to_vec()), "{name}");
    folder
}

#[tokio::test]
async fn a_server_without_its_file_refuses_changes_and_touches_no_name() {
    let cases = ["rooms", "counter", "counter.log"].map(|name| [(name, false), (name, true)]);
    let cases = cases.into_iter().flatten().map(|(name, replaces)| lose(name, replaces));
    futures_util::future::join_all(cases).await;
}

#[tokio::test]
async fn a_deleted_log_loses_no_count() {
    let folder = lose("counter.log", false).await;

    assert_eq!(value(&start(&folder).await).await, "1");
}

#[tokio::test]
async fn a_folder_that_is_moved_back_needs_a_restart_and_has_lost_nothing() {
    let (folder, mut node) = in_use().await;
    fs::rename(folder.path("data"), folder.path("away")).expect("it exists");
    node.until_logged("nothing is counted").await;
    assert_eq!(node.put(1, piece(2, 5), &[]).await, Some(Refusal::Failed));

    fs::rename(folder.path("away"), folder.path("data")).expect("it exists");

    assert_eq!(count(&node).await, 503);
    assert_eq!(node.put(1, piece(2, 5), &[]).await, Some(Refusal::Failed));
    stop(node).await;
    let node = start(&folder).await;
    assert_eq!(value(&node).await, "1");
    assert_eq!(node.read(1).await, [piece(1, 5)]);
}

#[tokio::test]
async fn links_modes_dates_backups_and_a_truncated_log_stop_nothing() {
    let folder = Folder::new();
    fs::create_dir(folder.path("disk")).expect("it is writable");
    symlink("disk", folder.path("data")).expect("it is writable");
    symlink("real-counter", folder.path("disk/counter")).expect("it is writable");
    symlink("real-rooms", folder.path("disk/rooms")).expect("it is writable");
    let node = start(&folder).await;
    let chores = "chmod 600 disk/real-* && touch disk/real-* && ln disk/real-* . && cp -R disk copy \
                  && : > disk/real-counter.log \
                  && seesaw-server rooms back-up --keep-rooms=data/rooms rooms \
                  && seesaw-server counter export --store=data/counter counts";

    folder.shell(chores, []).await.expect(chores);

    assert_eq!(count(&node).await, 200);
    assert_eq!(node.put(1, piece(1, 5), &[]).await, None);
    // The checkpoint that fills the log again comes a second after the count, and so after a check of the files.
    let log = folder.path("disk/real-counter.log");
    let is_refilled = || fs::read(&log).is_ok_and(|it| it.ends_with(b"seesaw counter log \x01"));
    within(async {
        while !is_refilled() {
            assert_eq!(node.readiness().await, 200);
        }
    })
    .await;
    assert_eq!(count(&node).await, 200);
    assert_eq!(node.readiness().await, 200);
}
