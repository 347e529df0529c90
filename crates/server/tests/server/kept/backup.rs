//! `rooms back-up` and `rooms restore`, with both stores.

use std::cell::Cell;
use std::fs;
use std::io::Read;

use flate2::read::GzDecoder;
use futures_util::future::join_all;
use seesaw_protocol::kept::{PIECES, Piece, ROUTE, Request};

use super::file::Folder;
use super::jetstream::{Bus, STREAM, create_stream};
use super::{Node, decoded, ids, piece, post};

pub(super) const FILE: &str = "--keep-rooms=rooms";

pub(super) fn stream(bus: &Bus) -> String {
    format!("--nats={}", bus.nats.address)
}

/// The content of a compressed file in `tests/released`.
pub(crate) fn unpacked(name: &str) -> Vec<u8> {
    let file = fs::File::open(format!("tests/released/{name}")).expect(name);
    let mut bytes = Vec::new();
    GzDecoder::new(file).read_to_end(&mut bytes).expect("it is gzip");
    bytes
}

impl Folder {
    pub(super) async fn succeeds(&self, words: &str) -> String {
        self.run(&format!("rooms {words}")).await.expect(words)
    }

    pub(super) async fn fails(&self, words: &str, cause: &str) {
        let error = self.run(&format!("rooms {words}")).await.expect_err(words);
        assert!(error.contains(cause), "{words}: {error}");
    }

    pub(super) fn read(&self, name: &str) -> Vec<u8> {
        fs::read(self.path(name)).expect(name)
    }
}

#[tokio::test]
async fn rooms_move_to_a_stream_and_back_and_each_store_keeps_what_it_had() {
    let Some(bus) = Bus::start("", "") else { return };
    let folder = Folder::new();
    let nats = stream(&bus);
    let pieces = [piece(1, 300_000), piece(2, 0), piece(3, 7)];
    let single = folder.start(&[]).await;
    assert_eq!(single.put(1, pieces[0].clone(), &[]).await, None);
    folder.succeeds(&format!("back-up {FILE} copy")).await;
    folder.fails(&format!("restore {FILE} copy"), "stop that server").await;
    assert_eq!(single.put(1, pieces[1].clone(), &[]).await, None);
    single.kill().await;

    folder.fails(&format!("back-up {nats} none"), "there is no stream").await;
    let said = folder.succeeds(&format!("restore {nats} copy")).await;
    assert_eq!(said, "rooms restored to the stream seesaw-kept-rooms: 1\n");
    let node = folder.start(&[&nats]).await;
    for room in [1, 2] {
        assert_eq!(node.put(room, pieces[2].clone(), &[]).await, None);
    }
    folder.succeeds(&format!("restore {nats} copy")).await;
    assert!(node.read(1).await == pieces, "the node has moved the newer piece of the file");
    folder.fails(&format!("back-up {FILE} stale"), "give this command `--nats`").await;
    let said = folder.succeeds(&format!("back-up {FILE} {nats} --replace copy")).await;
    assert_eq!(said, "rooms in copy: 2\n");
    node.kill().await;

    folder.succeeds(&format!("restore {FILE} copy")).await;
    let single = folder.start(&[]).await;
    assert_eq!(single.read(1).await, pieces);
    assert_eq!(single.read(2).await, pieces[2..]);
    folder.succeeds(&format!("back-up {FILE} --replace copy")).await;
}

#[tokio::test]
async fn a_lost_store_that_a_page_has_refilled_keeps_the_backup_until_it_is_restored() {
    let folder = Folder::new();
    let nightly = format!("back-up {FILE} --replace copy");
    let node = folder.start(&[]).await;
    for room in [1, 2] {
        assert_eq!(node.put(room, piece(1, 5), &[]).await, None);
    }
    folder.succeeds(&nightly).await;
    let good = folder.read("copy");
    node.kill().await;

    fs::remove_file(folder.path("rooms")).expect("it exists");
    let node = folder.start(&[]).await;
    assert_eq!(node.put(1, piece(1, 5), &[]).await, None);
    folder.fails(&nightly, "with `rooms restore`, or move the backup aside").await;
    assert!(folder.read("copy") == good);

    node.kill().await;
    folder.succeeds(&format!("restore {FILE} copy")).await;
    assert_eq!(folder.succeeds(&nightly).await, "rooms in copy: 2\n");
}

#[tokio::test]
async fn an_empty_file_is_replaced_like_an_earlier_backup() {
    let folder = Folder::new();
    assert_eq!(folder.start(&[]).await.put(1, piece(1, 5), &[]).await, None);
    fs::write(folder.path("copy"), "").expect("it is writable");

    let said = folder.succeeds(&format!("back-up {FILE} --replace copy")).await;

    assert_eq!(said, "rooms in copy: 1\n");
    assert_eq!(fs::read_dir(folder.path("")).expect("it exists").count(), 2);
}

#[tokio::test]
async fn a_store_whose_rooms_were_all_deleted_replaces_its_backup() {
    let folder = Folder::new();
    let nightly = format!("back-up {FILE} --replace copy");
    let node = folder.start(&[]).await;
    assert_eq!(node.put(1, piece(1, 5), &[]).await, None);
    folder.succeeds(&nightly).await;

    let emptying = Request { delete: ids(&[1]), ..Request::default() };
    assert_eq!(node.ask(1, &emptying).await.refusal, None);

    assert_eq!(folder.succeeds(&nightly).await, "rooms in copy: 0\n");
}

#[cfg(unix)]
#[tokio::test]
async fn a_backup_of_version_0_1_15_is_kept_once_and_the_next_one_is_guarded() {
    let folder = Folder::new();
    let nightly = format!("back-up {FILE} --replace copy");
    let released = unpacked("rooms/back-up-0.1.15.gz");
    fs::write(folder.path("copy"), &released).expect("it is writable");
    fs::copy("tests/released/rooms/store", folder.path("rooms")).expect("it exists");
    let node = folder.start(&[]).await;
    assert_eq!(node.read(2).await, [piece(1, 7)]);

    let script = format!("seesaw-server rooms {nightly} 2>&1");
    let first = folder.shell(&script, []).await.expect("it succeeds");
    let second = folder.shell(&script, []).await.expect("it succeeds");

    assert!(first.contains("kept as copy.old;"), "{first}");
    assert_eq!(second, "rooms in copy: 2\n");
    assert!(folder.read("copy.old") == released);

    node.kill().await;
    fs::remove_file(folder.path("rooms")).expect("it exists");
    folder.start(&[]).await.kill().await;
    folder.fails(&nightly, "has not seen").await;
    folder.succeeds(&format!("restore {FILE} copy.old")).await;
    super::check_released_rooms(&folder.start(&[]).await).await;
}

#[cfg(unix)]
#[tokio::test]
async fn the_backups_of_a_released_server_say_how_to_stop_them_from_piling_up() {
    let folder = Folder::new();
    fs::copy("tests/released/rooms/store", folder.path("rooms")).expect("it exists");
    let nightly = format!("seesaw-server rooms back-up {FILE} --replace copy 2>&1");

    let first = folder.shell(&nightly, []).await.expect("it succeeds");
    let second = folder.shell(&nightly, []).await.expect("it succeeds");

    assert_eq!(first, "rooms in copy: 2\n");
    assert!(second.contains("restart that server"), "{second}");
}

#[cfg(unix)]
#[tokio::test]
async fn a_replaced_backup_keeps_its_owner_group_and_mode() {
    use std::os::unix::fs::{MetadataExt, PermissionsExt, chown};

    let folder = Folder::new();
    let _node = folder.start(&[&format!("--store={}", folder.path("counts").display())]).await;
    let access = |name| {
        let file = folder.path(name).metadata().expect("it exists");
        (file.uid(), file.gid(), file.mode() & 0o777)
    };
    for (name, command) in [
        ("a", "rooms back-up --keep-rooms=rooms --replace"),
        ("b", "counter export --store=counts"),
    ] {
        let nightly = format!("{command} {name}");
        folder.run(&nightly).await.expect("the store is whole");
        assert_eq!(access(name).2, 0o600);
        fs::set_permissions(folder.path(name), PermissionsExt::from_mode(0o640))
            .expect("it is ours");
        // Only root may do this. For other users the test covers the mode.
        let _ = chown(folder.path(name), Some(33), Some(34));
        let chosen = access(name);

        folder.run(&nightly).await.expect("the store is whole");

        assert_eq!(access(name), chosen, "{nightly}");
    }
}

#[cfg(unix)]
#[tokio::test]
async fn a_stopped_restore_or_first_start_leaves_no_store() {
    let folder = Folder::new();
    let node = folder.start(&[]).await;
    assert_eq!(node.put(1, piece(1, 3_000_000), &[]).await, None);
    folder.succeeds(&format!("back-up {FILE} copy")).await;

    // The signal for an exceeded limit kills the program.
    for (blocks, words) in [(4_000, "rooms restore copy"), (1, "--port=0")] {
        let script =
            format!("ulimit -c 0; ulimit -f {blocks}; seesaw-server {words} --keep-rooms=new");
        folder.shell(&script, []).await.expect_err("the store is larger");
        assert!(!folder.path("new").exists(), "{words}");
    }
}

#[tokio::test]
async fn a_backup_is_private_and_replaces_only_a_backup() {
    let folder = Folder::new();
    let node = folder.start(&[]).await;
    for night in 1..=2 {
        assert_eq!(node.put(night, piece(1, 5), &[]).await, None);
        let said = folder.succeeds(&format!("back-up {FILE} --replace copy")).await;
        assert_eq!(said, format!("rooms in copy: {night}\n"));
    }
    #[cfg(unix)]
    {
        use std::os::unix::fs::MetadataExt;
        assert_eq!(folder.path("copy").metadata().expect("it exists").mode() & 0o077, 0);
    }
    fs::write(folder.path("notes"), "milk").expect("it is writable");
    for target in ["rooms", "./copy", "notes", "."] {
        folder
            .fails(&format!("back-up --keep-rooms=copy --replace {target}"), "only an earlier")
            .await;
    }
    folder.fails("restore --keep-rooms=new notes", "something else").await;
    assert_eq!(fs::read_dir(folder.path("")).expect("it exists").count(), 3);
}

#[tokio::test]
async fn a_damaged_file_gives_an_error_and_the_last_backup_stays() {
    let folder = Folder::new();
    let node = folder.start(&[]).await;
    let content = piece(1, 200);
    assert_eq!(node.put(1, content.clone(), &[]).await, None);
    let nightly = format!("back-up {FILE} --replace copy");
    folder.succeeds(&nightly).await;
    let good = folder.read("copy");
    let damage = |name| {
        let mut bytes = folder.read(name);
        while let Some(at) = bytes.windows(200).position(|it| it == content.bytes) {
            bytes[at] ^= 1;
        }
        let file = fs::File::options().write(true).open(folder.path(name));
        file.and_then(|mut it| std::io::Write::write_all(&mut it, &bytes)).expect("it is writable");
    };
    damage("rooms");
    folder.fails(&nightly, "damaged").await;
    node.kill().await;
    folder.fails(&nightly, "damaged").await;
    assert!(folder.read("copy") == good);
    damage("copy");
    folder.fails("restore --keep-rooms=new copy", "this backup is damaged").await;
    for length in [0, 5, 100, 4_096, good.len() / 2, good.len() - 1] {
        fs::write(folder.path("copy"), &good[..length]).expect("it is writable");
        folder.fails("restore --keep-rooms=new copy", "this backup is damaged").await;
    }
    assert_eq!(fs::read_dir(folder.path("")).expect("it exists").count(), 2);
}

#[cfg(unix)]
#[tokio::test]
async fn a_backup_passes_through_standard_output_and_input() {
    let folder = Folder::new();
    let node = folder.start(&[]).await;
    assert_eq!(node.put(1, piece(1, 300_000), &[]).await, None);
    node.kill().await;
    for (back_up, restore) in [
        ("$back_up - > copy", "$restore copy"),
        ("$back_up /dev/stdout | cat > copy", "cat copy | $restore /dev/stdin"),
        ("TMPDIR=missing $back_up --replace - > copy", "TMPDIR=missing $restore - < copy"),
    ] {
        let variables = [("back_up", "back-up"), ("restore", "restore")]
            .map(|(name, command)| (name, format!("seesaw-server rooms {command} {FILE}")));
        let script = format!("{back_up} && rm rooms && {restore} && rm copy");
        folder.shell(&script, variables).await.expect(&script);
        assert_eq!(fs::read_dir(folder.path("")).expect("it exists").count(), 1, "{script}");
        let node = folder.start(&[]).await;
        assert!(node.read(1).await == [piece(1, 300_000)], "{script}");
        node.kill().await;
    }
}

#[tokio::test]
async fn the_stores_and_the_backup_of_version_0_1_5_open_and_restore() {
    let fixture =
        |name: &str| fs::read(format!("tests/released/shopping-list/{name}")).expect(name);
    let check = async |node: Node| {
        let answer = post(node.address, ROUTE, &[], &fixture("request")).await;
        assert_eq!(answer.body, fixture("response"));
        assert!(!decoded(&answer).pieces.is_empty());
    };
    let open_and_restore = async |name| {
        let folder = Folder::new();
        let bytes = unpacked(&format!("shopping-list/{name}"));
        fs::write(folder.path("old"), &bytes).expect("it is writable");
        folder.succeeds(&format!("restore {FILE} old")).await;
        check(folder.start(&[]).await).await;
        if let Some(bus) = Bus::start("", "") {
            folder.succeeds(&format!("restore {} old", stream(&bus))).await;
            check(bus.node(&[]).await).await;
        }
        assert!(folder.read("old") == bytes);
        check(Node::start(&[&format!("--keep-rooms={}", folder.path("old").display())]).await)
            .await;
    };
    join_all(["killed.gz", "clean.gz", "back-up.gz"].map(open_and_restore)).await;
}

mod slow {
    use super::*;

    #[tokio::test]
    async fn a_damaged_stream_gives_an_error_until_it_is_restored_or_swept() {
        let Some(bus) = Bus::start("", "") else { return };
        let folder = Folder::new();
        let nats = stream(&bus);
        let node = bus.node(&[]).await;
        assert_eq!(node.put(1, piece(1, 5), &[]).await, None);
        node.kill().await;
        let nightly = format!("back-up {nats} --replace copy");
        folder.succeeds(&nightly).await;
        bus.lose(".0").await;
        folder.fails(&nightly, "damaged").await;
        folder.succeeds(&format!("restore {nats} copy")).await;
        assert_eq!(folder.succeeds(&nightly).await, "rooms in copy: 1\n");
        bus.lose(".0").await;
        bus.node(&[]).await.until_logged("counts as gone").await;
        assert_eq!(folder.succeeds(&format!("back-up {nats} new")).await, "rooms in new: 0\n");
        drop(bus);
        folder.fails(&nightly, "not connected").await;
    }

    #[tokio::test]
    async fn a_stream_that_is_rolled_back_keeps_the_backup_until_it_is_restored() {
        let Some(bus) = Bus::start("", "") else { return };
        let folder = Folder::new();
        let nats = stream(&bus);
        let nightly = format!("back-up {nats} --replace copy");
        let node = bus.node(&[]).await;
        for room in 0..4 {
            assert_eq!(node.put(room, piece(1, 5), &[]).await, None);
        }
        node.kill().await;
        folder.succeeds(&nightly).await;

        // At first the stream had only the message with its id.
        let context = bus.context().await;
        let first = context.get_stream(STREAM).await.expect("it exists").get_raw_message(1).await;
        let first = first.expect("it stays");
        context.delete_stream(STREAM).await.expect("it exists");
        create_stream(&bus.nats, 1, Default::default()).await;
        bus.publish(&first.subject, &first.payload).await;
        assert_eq!(bus.node(&[]).await.put(0, piece(1, 5), &[]).await, None);

        folder.fails(&nightly, "has not seen").await;
        folder.succeeds(&format!("restore {nats} copy")).await;
        assert_eq!(folder.succeeds(&nightly).await, "rooms in copy: 4\n");
    }

    /// Each of four rooms is one piece, which is replaced all the time by a piece that is a byte longer.
    async fn back_up_while_edited(folder: &Folder, node: &Node, store: &str) {
        let lengths = [(); 4].map(|()| Cell::new(20_000));
        let edit = async |room: u8| {
            let length = &lengths[usize::from(room)];
            let id = u8::try_from(length.get() % 2).expect("it is small");
            assert_eq!(node.put(room, piece(id, length.get() + 1), &[1 - id]).await, None);
            length.set(length.get() + 1);
        };
        let edit_all = async || join_all((0..4).map(edit)).await;
        edit_all().await;
        let back_up = async {
            for night in 0..5 {
                let confirmed = lengths.clone();
                folder.succeeds(&format!("back-up {store} {night}")).await;
                let copy = folder.path(&night.to_string());
                let copy = Node::start(&[&format!("--keep-rooms={}", copy.display())]).await;
                for (room, min_length) in (0..).zip(confirmed) {
                    let pieces = copy.read(room).await;
                    let length = pieces[0].bytes.len();
                    assert!(length >= min_length.get());
                    assert_eq!(pieces, [piece(pieces[0].id[0], length)]);
                }
            }
        };
        tokio::select! {
            () = back_up => {}
            () = async { loop { edit_all().await; } } => {}
        }
    }

    #[tokio::test]
    async fn a_backup_of_edited_rooms_has_all_that_was_confirmed_before() {
        let folder = Folder::new();
        back_up_while_edited(&folder, &folder.start(&[]).await, FILE).await;
        let Some(bus) = Bus::start("", "") else { return };
        back_up_while_edited(&Folder::new(), &bus.node(&[]).await, &stream(&bus)).await;
    }

    #[tokio::test]
    async fn a_room_that_would_be_too_large_is_reported_and_the_others_are_restored() {
        let folder = Folder::new();
        let node = folder.start(&[]).await;
        for room in [1, 2] {
            assert_eq!(node.put(room, piece(1, 5), &[]).await, None);
        }
        folder.succeeds(&format!("back-up {FILE} copy")).await;
        let ids: Vec<_> = (0..PIECES as u128).map(u128::to_be_bytes).collect();
        let put = async |&id| {
            let add = Some(Piece { id, bytes: Vec::new() });
            node.ask(1, &Request { add, known: ids.clone(), delete: vec![[1; 16]] }).await.refusal
        };
        for some in ids.chunks(8) {
            assert_eq!(join_all(some.iter().map(put)).await, [None; 8]);
        }
        assert_eq!(node.put(2, piece(2, 5), &[1]).await, None);
        node.kill().await;
        folder.fails(&format!("restore {FILE} copy"), "1 of 2 rooms are left out").await;
        let node = folder.start(&[]).await;
        assert_eq!(node.read(1).await.len(), PIECES);
        assert_eq!(node.read(2).await, [piece(2, 5), piece(1, 5)]);
    }
}
