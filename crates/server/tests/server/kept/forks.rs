//! After a move back to the file, the stream and the backups from before are outdated.

use std::fs;

use super::backup::{FILE, stream};
use super::file::Folder;
use super::jetstream::{Bus, STREAM};
use super::piece;

/// The folder of a stopped server whose rooms have moved to the stream. Room 1 has the piece 1. `before` is a
/// backup from before that piece and the move, and `copy` is the backup of the stream.
async fn moved_to(bus: &Bus) -> Folder {
    let folder = Folder::new();
    let single = folder.start(&[]).await;
    assert_eq!(single.put(9, piece(9, 5), &[]).await, None);
    folder.succeeds(&format!("back-up {FILE} before")).await;
    assert_eq!(single.put(1, piece(1, 5), &[]).await, None);
    single.kill().await;
    folder.start(&[&stream(bus)]).await.kill().await;
    folder.succeeds(&format!("back-up {FILE} {} copy", stream(bus))).await;
    folder
}

/// As [`moved_to`], after a move back. The file has got the piece 2 in place of the piece 1 since.
async fn forked_from(bus: &Bus) -> Folder {
    let folder = moved_to(bus).await;
    folder.succeeds(&format!("restore {FILE} copy")).await;
    let single = folder.start(&[]).await;
    assert_eq!(single.put(1, piece(2, 5), &[1]).await, None);
    single.kill().await;
    folder
}

#[tokio::test]
async fn a_node_refuses_a_forked_file_until_the_operator_takes_one_of_three_ways() {
    for (way, expected) in [
        ("move the file aside", &[1][..]),
        ("rooms restore --nats URL rooms", &[1, 2]),
        ("delete the stream seesaw-kept-rooms", &[2]),
    ] {
        let Some(bus) = Bus::start("", "") else { return };
        let folder = forked_from(&bus).await;
        let nats = stream(&bus);
        let sequence = bus.info().await.state.last_sequence;

        let error = folder.run(&format!("--port=0 {FILE} {nats}")).await.expect_err(way);

        assert!(error.contains(way), "{error}");
        assert_eq!(bus.info().await.state.last_sequence, sequence);
        assert!(!folder.path("rooms.unused").exists());
        if way.starts_with("move") {
            fs::rename(folder.path("rooms"), folder.path("aside")).expect("it exists");
        } else if way.starts_with("delete") {
            bus.context().await.delete_stream(STREAM).await.expect("it exists");
        } else {
            folder.succeeds(&format!("restore {nats} rooms")).await;
        }
        let expected = Vec::from_iter(expected.iter().map(|id| piece(*id, 5)));
        assert_eq!(folder.start(&[&nats]).await.read(1).await, expected, "{way}");
        folder.succeeds(&format!("back-up {FILE} {nats} --replace copy")).await;
    }
}

#[tokio::test]
async fn a_restored_file_that_was_only_read_and_a_second_servers_own_file_are_no_forks() {
    let Some(bus) = Bus::start("", "") else { return };
    let nats = stream(&bus);
    let first = moved_to(&bus).await;
    first.succeeds(&format!("restore {FILE} copy")).await;
    let single = first.start(&[]).await;
    assert_eq!(single.read(1).await, [piece(1, 5)]);
    single.kill().await;
    let second = Folder::new();
    let single = second.start(&[]).await;
    assert_eq!(single.put(2, piece(2, 5), &[]).await, None);
    single.kill().await;

    for folder in [&first, &second] {
        folder.succeeds(&format!("back-up {FILE} {nats} nightly")).await;
    }
    assert_eq!(second.start(&[&nats]).await.put(1, piece(3, 5), &[1]).await, None);
    let node = first.start(&[&nats]).await;

    assert_eq!(node.read(1).await, [piece(3, 5)]);
    assert_eq!(node.read(2).await, [piece(2, 5)]);
}

#[tokio::test]
async fn a_nightly_job_that_still_has_nats_fails_and_keeps_its_backup() {
    let Some(bus) = Bus::start("", "") else { return };
    let folder = forked_from(&bus).await;
    let _single = folder.start(&[]).await;
    let good = folder.read("copy");
    let nightly = format!("seesaw-server rooms back-up {} --replace copy", stream(&bus));

    for script in [format!("{nightly} {FILE}"), format!("SEESAW_KEEP_ROOMS=rooms {nightly}")] {
        let error = folder.shell(&script, []).await.expect_err(&script);
        assert!(error.contains("without `--nats`"), "{error}");
    }

    assert!(folder.read("copy") == good);
    folder.succeeds(&format!("back-up {FILE} --replace copy")).await;
}

#[tokio::test]
async fn a_missing_empty_or_unreadable_file_does_not_stop_the_backup_of_a_stream() {
    let Some(bus) = Bus::start("", "") else { return };
    let folder = Folder::new();
    bus.node(&[]).await.kill().await;
    let nightly =
        format!("seesaw-server rooms back-up {FILE} {} --replace copy 2>&1", stream(&bus));

    for (content, warns) in [(None, false), (Some(""), false), (Some("junk"), true)] {
        if let Some(content) = content {
            fs::write(folder.path("rooms"), content).expect("it is writable");
        }

        let said = folder.shell(&nightly, []).await.expect("the stream is sound");

        assert_eq!(said.contains("can't check whether"), warns, "{said}");
    }
}

#[tokio::test]
async fn only_a_move_back_with_a_backup_from_before_the_move_warns() {
    for (backup, has_file, warns) in [
        ("before", true, true),
        ("before", false, true),
        ("copy", true, false),
        ("rooms.moved", true, false),
    ] {
        let Some(bus) = Bus::start("", "") else { return };
        let folder = moved_to(&bus).await;
        if !has_file {
            fs::remove_file(folder.path("rooms.moved")).expect("it exists");
        }

        let script = format!("seesaw-server rooms restore {FILE} {backup} 2>&1");
        let said = folder.shell(&script, []).await.expect(&script);

        assert_eq!(said.contains("older than the move"), warns, "{said}");
        assert_eq!(said.contains("rooms.moved"), warns && has_file, "{said}");
        if warns && has_file {
            folder.succeeds(&format!("restore {FILE} rooms.moved")).await;
        }
        let has_room = folder.start(&[]).await.read(1).await == [piece(1, 5)];
        assert_eq!(has_room, has_file, "{said}");
    }
}
