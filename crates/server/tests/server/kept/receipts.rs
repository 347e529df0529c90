//! The receipts by which a stream proves that it has seen a backup.

use std::fs;

use async_nats::jetstream::stream::{Config, DiscardPolicy};

use super::backup::{FILE, stream};
use super::file::Folder;
use super::jetstream::{Bus, create_stream};
use super::{Node, piece};

async fn add_rooms(node: &Node, rooms: std::ops::Range<u8>) {
    for room in rooms {
        assert_eq!(node.put(room, piece(1, 5), &[]).await, None);
    }
}

/// The names in a folder that begin with `start`.
pub(super) fn names(folder: &Folder, start: &str) -> Vec<String> {
    let files = folder.path("").read_dir().expect("it exists");
    let names = files.map(|file| file.expect("it can be read").file_name().display().to_string());
    let mut names: Vec<_> = names.filter(|name| name.starts_with(start)).collect();
    names.sort();
    names
}

/// Runs the nightly backup, and returns what it prints, without the progress that a slow machine shows.
async fn back_up(folder: &Folder, nats: &str) -> String {
    let script = format!("seesaw-server rooms back-up {nats} --replace copy 2>&1");
    let said = folder.shell(&script, []).await.expect("the backup succeeds");
    said.split_inclusive('\n').filter(|line| !line.contains(" of about ")).collect()
}

#[tokio::test]
async fn a_rolled_back_stream_that_has_caught_up_keeps_the_backup_until_it_is_restored() {
    let Some(mut bus) = Bus::start("", "") else { return };
    let folder = Folder::new();
    let nats = stream(&bus);
    let nightly = format!("back-up {nats} --replace copy");
    add_rooms(&bus.node(&[]).await, 0..10).await;
    folder.succeeds(&nightly).await;
    let snapshot = bus.snapshot();
    add_rooms(&bus.node(&[]).await, 10..15).await;
    folder.succeeds(&nightly).await;
    let sequence = bus.info().await.state.last_sequence;

    bus.roll_back(&snapshot);
    bus.tick_until(sequence).await;
    folder.succeeds(&format!("back-up {nats} moving")).await;
    folder.succeeds(&format!("restore {FILE} moving")).await;

    folder.fails(&nightly, "has not seen").await;
    folder.fails(&format!("back-up {FILE} --replace copy"), "has not seen").await;
    folder.succeeds(&format!("restore {nats} copy")).await;
    assert_eq!(back_up(&folder, &nats).await, "rooms in copy: 15\n");
    assert_eq!(names(&folder, "copy"), ["copy"]);
}

#[tokio::test]
async fn a_full_stream_is_backed_up_without_a_receipt_and_loses_no_room() {
    let Some(mut bus) = Bus::start("", "") else { return };
    let folder = Folder::new();
    let nats = stream(&bus);
    add_rooms(&bus.node(&[]).await, 0..2).await;
    bus.make_full().await;
    let snapshot = bus.snapshot();
    bus.set_max_bytes(-1).await;
    add_rooms(&bus.node(&[]).await, 2..3).await;
    let sequence = bus.info().await.state.last_sequence;
    bus.make_full().await;
    let messages = bus.info().await.state.messages;

    for _ in 0..3 {
        let said = back_up(&folder, &nats).await;
        assert!(said.contains("can't write its receipt"), "{said}");
        assert!(said.contains("rooms in copy: 3"), "{said}");
    }
    assert_eq!(bus.info().await.state.messages, messages);

    bus.roll_back(&snapshot);
    bus.set_max_bytes(-1).await;
    bus.tick_until(sequence).await;
    assert!(back_up(&folder, &nats).await.contains("kept in copy.unproven;"));
    assert_eq!(back_up(&folder, &nats).await, "rooms in copy: 2\n");
    assert_eq!(names(&folder, "copy"), ["copy", "copy.unproven"]);
    let restored = folder.succeeds(&format!("restore {FILE} copy.unproven")).await;
    assert_eq!(restored, "rooms restored to rooms: 3\n");
}

#[tokio::test]
async fn unproven_backups_share_one_file_and_a_damaged_one_is_moved_aside() {
    let Some(bus) = Bus::start("", "") else { return };
    let folder = Folder::new();
    let night = async |id: u8| {
        let node = bus.node(&[]).await;
        assert_eq!(node.put(1, piece(id, 5), &[id - 1]).await, None);
        node.kill().await;
        bus.make_full().await;
        back_up(&folder, &stream(&bus)).await;
        bus.set_max_bytes(-1).await;
    };
    for id in 1..=4 {
        night(id).await;
    }
    assert_eq!(names(&folder, "copy"), ["copy", "copy.unproven"]);
    folder.succeeds(&format!("restore {FILE} copy.unproven")).await;
    assert_eq!(folder.start(&[]).await.read(1).await, [1, 2, 3].map(|id| piece(id, 5)));

    fs::write(folder.path("copy.unproven"), "junk").expect("it is writable");
    night(5).await;

    assert_eq!(names(&folder, "copy"), ["copy", "copy.unproven", "copy.unproven.old"]);
}

#[tokio::test]
async fn a_receipt_pushes_no_room_out_of_a_stream_that_discards_old_messages() {
    let Some(bus) = Bus::start("", "") else { return };
    let released = include_str!("../../released/rooms/jetstream.txt");
    let max_messages = released.lines().count().try_into().expect("it is small");
    let config = Config { max_messages, discard: DiscardPolicy::Old, ..Config::default() };
    create_stream(&bus.nats, 1, config).await;
    bus.publish_all(released).await;

    let said = back_up(&Folder::new(), &stream(&bus)).await;

    assert!(said.contains("start a node"), "{said}");
    assert_eq!(bus.info().await.state.first_sequence, 1);
}

mod slow {
    use super::*;
    use crate::kept::death::{self, Death, Request};

    #[tokio::test]
    async fn a_login_that_may_only_read_still_makes_backups() {
        let reader = "{ user: r, password: p, permissions: { publish: ['$JS.API.>'] } }";
        let login =
            format!("authorization {{ users: [{{ user: u }}, {reader}] }}\nno_auth_user: u");
        let Some(bus) = Bus::start("", &login) else { return };
        add_rooms(&bus.node(&[]).await, 0..1).await;

        let said =
            back_up(&Folder::new(), &format!("--nats=nats://r:p@{}", bus.nats.address)).await;

        assert!(said.contains("must be allowed to publish"), "{said}");
        assert!(said.contains("rooms in copy: 1"), "{said}");
    }

    #[tokio::test]
    async fn a_backup_that_dies_at_any_request_leaves_both_jobs_sound() {
        let Some(bus) = Bus::start("", "") else { return };
        let folder = Folder::new();
        let nats = stream(&bus);
        add_rooms(&bus.node(&[]).await, 0..1).await;
        let second_job = format!("back-up {nats} --replace second");
        folder.succeeds(&second_job).await;
        back_up(&folder, &nats).await;

        let mut deaths = 0;
        loop {
            let death = Death { at: Request::After(deaths / 2), is_delivered: deaths % 2 == 1 };
            let earlier = fs::read(folder.path("copy")).expect("it exists");
            if let Some(outcome) = death::back_up(&folder, &bus, "copy", death).await {
                outcome.expect("the stream is sound");
                break;
            }
            assert!(fs::read(folder.path("copy")).expect("it stays") == earlier, "{death:?}");
            deaths += 1;
        }

        assert!(deaths > 12, "{deaths}");
        assert_eq!(back_up(&folder, &nats).await, "rooms in copy: 1\n");
        folder.succeeds(&second_job).await;
        assert_eq!(names(&folder, "second"), ["second"]);
        assert!(!folder.path("copy.unproven").exists());
    }
}
