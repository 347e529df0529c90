//! The move of a node's rooms from its file to JetStream.

use std::fs;

use seesaw_protocol::kept::Refusal;

use super::backup::{FILE, stream};
use super::file::Folder;
use super::jetstream::{Bus, STREAM};
use super::{Node, piece};
use crate::nodes::{NATS, newest_nats, start_nats, version_of};
use crate::program::program;
use crate::support::{free_address, request};

/// A folder whose store has one room.
async fn with_a_room() -> Folder {
    let folder = Folder::new();
    let single = folder.start(&[]).await;
    assert_eq!(single.put(1, piece(1, 5), &[]).await, None);
    single.kill().await;
    folder
}

/// Starts a node that may not get ready.
async fn run(folder: &Folder, nats: &str) -> Node {
    Node::run(program(&[]), &[&format!("--keep-rooms={}", folder.path("rooms").display()), nats])
        .await
}

#[tokio::test]
async fn adding_nats_moves_the_rooms_once_and_removing_it_serves_no_outdated_rooms() {
    let Some(bus) = Bus::start("", "") else { return };
    let folder = Folder::new();
    let nats = stream(&bus);
    let single = folder.start(&[]).await;
    assert_eq!(single.put(1, piece(1, 5), &[]).await, None);
    let early = folder.run(&format!("--port=0 {FILE} {nats}")).await;
    assert!(early.is_err_and(|error| error.contains("stop that server")));
    single.kill().await;

    let node = folder.start(&[&nats]).await;
    assert_eq!(node.read(1).await, [piece(1, 5)]);
    assert_eq!(node.put(1, piece(2, 5), &[1]).await, None);
    node.kill().await;
    assert_eq!(folder.start(&[&nats]).await.read(1).await, [piece(2, 5)]);

    let alone = folder.run(&format!("--port=0 {FILE}")).await;
    assert!(alone.is_err_and(|error| error.contains("have moved to JetStream")));
    bus.nats.process.kill().expect("it runs");
    run(&folder, &nats).await;
}

#[tokio::test]
async fn a_node_does_not_start_while_its_rooms_can_not_move() {
    let Some(plain) = start_nats(NATS, &[]) else { return };
    let folder = with_a_room().await;

    let refused = folder.run(&format!("--port=0 {FILE} --nats={}", plain.address)).await;

    assert!(refused.is_err_and(|it| it.contains("must move") && it.contains("--jetstream")));
    assert_eq!(folder.start(&[]).await.read(1).await, [piece(1, 5)]);
}

#[tokio::test]
async fn a_node_refuses_rooms_at_another_nats_until_that_has_the_file_or_a_backup() {
    let Some(trial) = Bus::start("", "") else { return };
    let folder = with_a_room().await;
    let node = folder.start(&[&stream(&trial)]).await;
    assert_eq!(node.put(1, piece(2, 5), &[1]).await, None);
    node.kill().await;
    folder.succeeds(&format!("back-up {} copy", stream(&trial))).await;

    for (remedy, expected) in [("rooms.moved", piece(1, 5)), ("copy", piece(2, 5))] {
        let Some(real) = Bus::start("", "") else { return };
        let mut node = run(&folder, &stream(&real)).await;
        node.until_logged("rooms.moved").await;
        assert_eq!(node.readiness().await, 503);
        assert_eq!(node.put(2, piece(1, 5), &[]).await, Some(Refusal::Failed));

        folder.succeeds(&format!("restore {} {remedy}", stream(&real))).await;

        node.until_ready().await;
        assert_eq!(node.read(1).await, [expected], "{remedy}");
    }
}

#[tokio::test]
async fn nodes_whose_files_have_moved_know_their_stream_after_a_restart_of_nats() {
    let Some(mut bus) = Bus::start("", "") else { return };
    let folders = [with_a_room().await, with_a_room().await];
    for folder in &folders {
        folder.start(&[&stream(&bus)]).await.kill().await;
    }
    let nightly = format!("back-up {} --replace copy", stream(&bus));
    folders[0].succeeds(&nightly).await;

    bus.nats.process.kill().expect("it runs");
    bus.nats.restart().expect("it starts");

    for folder in &folders {
        assert_eq!(folder.start(&[&stream(&bus)]).await.read(1).await, [piece(1, 5)]);
    }
    folders[0].succeeds(&nightly).await;
}

#[tokio::test]
async fn a_node_whose_file_had_no_rooms_takes_any_stream() {
    let (Some(trial), Some(real)) = (Bus::start("", ""), Bus::start("", "")) else { return };
    let folder = Folder::new();
    folder.start(&[]).await.kill().await;
    folder.start(&[&stream(&trial)]).await.kill().await;

    let node = folder.start(&[&stream(&real)]).await;

    assert_eq!(node.put(1, piece(1, 5), &[]).await, None);
}

#[tokio::test]
async fn a_file_with_a_released_note_is_merged_only_when_the_operator_asks() {
    for version in ["0.1.14", "0.1.15"] {
        let Some(bus) = Bus::start("", "") else { return };
        let folder = Folder::new();
        let note = format!("tests/released/rooms/unused-{version}.txt");
        fs::copy("tests/released/rooms/store", folder.path("rooms")).expect("it exists");
        fs::copy(note, folder.path("rooms.unused")).expect("it exists");

        let mut node = folder.start(&[&stream(&bus)]).await;

        node.until_logged("rooms restore --nats").await;
        assert_eq!(node.read(2).await, [], "{version}");
        folder.succeeds(&format!("restore {} rooms.moved", stream(&bus))).await;
        assert_eq!(node.read(2).await, [piece(1, 7)], "{version}");
        folder.fails(&format!("back-up {FILE} stale"), "give this command `--nats`").await;
    }
}

/// The folder of a stopped node, whose room has got the piece 2 in place of the piece 1 since the move. `before` is a
/// backup from before the move.
async fn changed_since_the_move(bus: &Bus) -> Folder {
    let folder = with_a_room().await;
    folder.succeeds(&format!("back-up {FILE} before")).await;
    let node = folder.start(&[&stream(bus)]).await;
    assert_eq!(node.put(1, piece(2, 5), &[1]).await, None);
    node.kill().await;
    folder
}

#[tokio::test]
async fn rooms_that_move_back_and_forth_get_nothing_from_the_outdated_files() {
    let Some(bus) = Bus::start("", "") else { return };
    let folder = changed_since_the_move(&bus).await;

    folder.succeeds(&format!("back-up {} copy", stream(&bus))).await;
    folder.succeeds(&format!("restore {FILE} copy")).await;
    bus.context().await.delete_stream(STREAM).await.expect("it exists");

    let single = folder.start(&[]).await;
    assert_eq!(single.read(1).await, [piece(2, 5)]);
    assert_eq!(single.put(2, piece(3, 5), &[]).await, None);
    single.kill().await;
    let node = folder.start(&[&stream(&bus)]).await;
    assert_eq!(node.read(1).await, [piece(2, 5)]);
    assert_eq!(node.read(2).await, [piece(3, 5)]);
    assert!(folder.path("rooms.moved").exists());
    assert!(folder.path("rooms.moved-2").exists());
}

#[tokio::test]
async fn nothing_is_merged_after_the_note_is_removed_by_hand_or_by_a_restore_to_the_file() {
    let Some(bus) = Bus::start("", "") else { return };
    let folder = changed_since_the_move(&bus).await;

    fs::remove_file(folder.path("rooms.unused")).expect("it exists");
    assert_eq!(folder.start(&[&stream(&bus)]).await.read(1).await, [piece(2, 5)]);

    folder.succeeds(&format!("restore {FILE} before")).await;
    assert_eq!(folder.start(&[&stream(&bus)]).await.read(1).await, [piece(2, 5)]);
}

#[tokio::test]
async fn the_refusals_of_a_moved_store_name_the_renamed_file_and_not_the_note() {
    let Some(bus) = Bus::start("", "") else { return };
    let folder = changed_since_the_move(&bus).await;

    for words in [format!("--port=0 {FILE}"), format!("rooms back-up {FILE} stale")] {
        let error = folder.run(&words).await.expect_err(&words);

        assert!(error.contains("rooms.moved"), "{error}");
        assert!(!error.contains("unused"), "{error}");
    }
}

#[tokio::test]
async fn a_renamed_store_in_the_folder_of_the_site_is_not_served() {
    let Some(bus) = Bus::start("", "") else { return };
    let folder = with_a_room().await;
    fs::write(folder.path("404.html"), "").expect("it is writable");
    fs::write(folder.path("index.html"), "").expect("it is writable");

    let dist = format!("--dist={}", folder.path("").display());
    let node = folder.start(&[&stream(&bus), &dist]).await;

    assert!(folder.path("rooms.moved").exists());
    assert_eq!(request(node.address, "GET", "/rooms.moved", &[]).await.status, 404);
}

#[cfg(unix)]
#[tokio::test]
async fn a_typed_file_beside_the_variable_for_nats_is_refused_and_both_cures_work() {
    let Some(bus) = Bus::start("", "") else { return };
    let folder = changed_since_the_move(&bus).await;
    let node = folder.start(&[&stream(&bus)]).await;
    let as_under_compose = async |script| {
        let variables = [
            ("SEESAW_NATS", bus.nats.address.to_string()),
            ("SEESAW_KEEP_ROOMS", "rooms".to_owned()),
            ("SEESAW_VOLUME", folder.path("").display().to_string()),
        ];
        folder.shell(script, variables).await
    };

    let refused =
        as_under_compose("seesaw-server rooms restore --keep-rooms yesterday before").await;
    let refused = refused.expect_err("the store is ambiguous");
    assert!(refused.contains("unset that variable"), "{refused}");
    assert!(refused.contains("leave out `--keep-rooms`"), "{refused}");

    let to_file =
        "SEESAW_VOLUME= SEESAW_NATS= seesaw-server rooms restore --keep-rooms yesterday before";
    assert_eq!(as_under_compose(to_file).await.expect(to_file), "rooms restored to yesterday: 1\n");
    let back_up = "seesaw-server rooms back-up --keep-rooms rooms copy";
    as_under_compose(back_up).await.expect(back_up);
    assert_eq!(node.read(1).await, [piece(2, 5)]);

    // The rooms go to NATS, so the container needs no volume.
    let to_stream = "seesaw-server rooms restore before";
    as_under_compose(to_stream).await.expect(to_stream);
    assert_eq!(node.read(1).await, [piece(2, 5), piece(1, 5)]);
}

/// The file's name is so long that the note's name is the longest that the file system allows, and `.moved-2` is too long.
#[cfg(target_os = "linux")]
#[tokio::test]
async fn a_failed_rename_only_warns_a_node_and_stops_a_restore_until_the_file_is_renamed() {
    let Some(bus) = Bus::start("", "") else { return };
    let folder = changed_since_the_move(&bus).await;
    let name = "r".repeat(255 - ".unused".len());
    let file = format!("--keep-rooms={}", folder.path(&name).display());
    for (from, ending) in [("rooms.moved", ""), ("rooms.unused", ".unused"), ("before", ".moved")] {
        fs::copy(folder.path(from), folder.path(&format!("{name}{ending}"))).expect("it exists");
    }

    let mut node = Node::start(&[&file, &stream(&bus)]).await;
    node.until_logged("the outdated store keeps its name").await;
    assert_eq!(node.read(1).await, [piece(2, 5)]);
    node.kill().await;

    folder.succeeds(&format!("back-up {} copy", stream(&bus))).await;
    folder.fails(&format!("restore {file} copy"), "give the file another name").await;
    assert!(folder.read(&name) == folder.read("rooms.moved"));
    assert!(folder.path(&format!("{name}.unused")).exists());

    fs::rename(folder.path(&name), folder.path("aside")).expect("it exists");
    folder.succeeds(&format!("restore {file} {} copy", stream(&bus))).await;
}

mod slow {
    use super::*;

    #[tokio::test]
    async fn a_file_moves_to_a_cluster_of_an_old_nats_with_the_option_that_the_error_names() {
        if version_of(NATS) >= vec![2, 10, 27] {
            // The remedy is in place on this machine.
            return;
        }
        let Some([bus, _second, _third]) = Bus::cluster(NATS).await else { return };
        let folder = with_a_room().await;
        let refused = folder.run(&format!("--port=0 {FILE} {}", stream(&bus))).await;
        assert!(refused.is_err_and(|error| error.contains("`--keep-replicas 1`")));

        let node = folder.start(&[&stream(&bus), "--keep-replicas=1"]).await;

        assert_eq!(node.read(1).await, [piece(1, 5)]);
    }

    #[tokio::test]
    async fn an_old_leaf_reaches_the_rooms_of_a_sound_cluster() {
        if version_of(newest_nats()) < vec![2, 10, 27] {
            return harness::skip::because("there is no nats-server 2.10.27 or newer on PATH");
        }
        let ports = [(); 3].map(|()| free_address());
        let listen = ports.map(|port| format!("leafnodes {{ listen: '{port}' }}"));
        let further = listen.each_ref().map(String::as_str);
        let Some(hub) = Bus::cluster_with(newest_nats(), "domain: hub", further).await else {
            return;
        };
        let folder = Folder::new();
        let text = format!(
            "default_js_domain {{ '$G': hub }}\nleafnodes {{ remotes: [{{ url: 'nats://{}' }}] }}",
            ports[0]
        );
        fs::write(folder.path("leaf.conf"), text).expect("it is writable");
        let options = [format!("--config={}", folder.path("leaf.conf").display())];
        let Some(leaf) = start_nats(NATS, &options) else { return };

        let node = folder.start(&[&format!("--nats={}", leaf.address)]).await;

        assert_eq!(node.put(1, piece(1, 5), &[]).await, None);
        assert_eq!(hub[0].info().await.config.num_replicas, 3);
    }
}
