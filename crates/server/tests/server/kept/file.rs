//! The store in a file: crashes, full disks, backups and wrong files.

use std::fs;
use std::path::PathBuf;

use futures_util::future::join_all;
use redb::{ReadableTable, TableDefinition};
use seesaw_protocol::kept::{PIECE_BYTES, Refusal};
use tempfile::TempDir;
use tokio::process::Command;

use super::{Node, check_released_rooms, contract, piece};
use crate::program::program;
use crate::support::{request, within};

const RELEASED: &[u8] = include_bytes!("../../released/rooms/store");

/// A folder for the store `rooms`.
pub(crate) struct Folder(TempDir);

impl Folder {
    pub(crate) fn new() -> Self {
        Self(tempfile::tempdir().expect("a temporary folder"))
    }

    pub(super) async fn start(&self, options: &[&str]) -> Node {
        let store = format!("--keep-rooms={}", self.path("rooms").display());
        Node::start(&[&[&*store], options].concat()).await
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    /// Runs the program in the folder to its end. Returns its output, or its error.
    pub(crate) async fn run(&self, words: &str) -> Result<String, String> {
        self.finish(program(&words.split(' ').collect::<Vec<_>>())).await
    }

    /// As [`run`](Self::run), for a script that finds the program on its `PATH`.
    #[cfg(unix)]
    pub(crate) async fn shell(
        &self,
        script: &str,
        variables: impl IntoIterator<Item = (&str, String)>,
    ) -> Result<String, String> {
        let mut command = Command::new("sh");
        command.arg("-c").arg(format!(r#"PATH="${{0%/*}}:$PATH"; {script}"#));
        command.arg(env!("CARGO_BIN_EXE_seesaw-server")).envs(variables);
        command.stdin(std::process::Stdio::null());
        self.finish(command).await
    }

    /// As [`run`](Self::run), with the file `input` as the standard input, and an output that nobody reads.
    #[cfg(unix)]
    pub(crate) async fn run_into_closed_pipe(
        &self,
        words: &str,
        input: &str,
    ) -> Result<String, String> {
        let (_, output) = std::io::pipe().expect("the system has pipes");
        let mut command = program(&words.split(' ').collect::<Vec<_>>());
        command.stdin(fs::File::open(self.path(input)).expect(input)).stdout(output);
        let child = command.current_dir(self.0.path()).spawn().expect("it starts");
        outcome(within(child.wait_with_output()).await.expect("it can be waited for"))
    }

    async fn finish(&self, mut command: Command) -> Result<String, String> {
        outcome(within(command.current_dir(self.0.path()).output()).await.expect("it starts"))
    }
}

fn outcome(output: std::process::Output) -> Result<String, String> {
    let text = |bytes| String::from_utf8(bytes).expect("it is text");
    if output.status.success() { Ok(text(output.stdout)) } else { Err(text(output.stderr)) }
}

/// Replaces the folder `to` with a copy of `from`.
#[cfg(unix)]
pub(super) fn copy_folder(from: &std::path::Path, to: &std::path::Path) {
    if to.exists() {
        fs::remove_dir_all(to).expect("it is writable");
    }
    fs::create_dir(to).expect("it is writable");
    for entry in from.read_dir().expect("it exists") {
        let entry = entry.expect("it can be read");
        let copy = to.join(entry.file_name());
        if entry.path().is_dir() {
            copy_folder(&entry.path(), &copy);
        } else {
            fs::copy(entry.path(), copy).expect("it is writable");
        }
    }
}

#[tokio::test]
async fn pieces_are_added_read_and_replaced() {
    let folder = Folder::new();
    let node = folder.start(&[]).await;
    contract::pieces_are_added_read_and_replaced(&node, &node).await;
    assert_eq!(node.read(9).await, []);
    assert_eq!(node.metric("seesaw_kept_rooms").await, 2, "a read creates no room");
    let stored = fs::read(folder.path("rooms")).expect("the store exists");
    assert!(!stored.windows(32).any(|bytes| bytes == [2; 32]), "the store has no token");
    contract::the_largest_piece_is_kept(&node, &node).await;
}

#[tokio::test]
async fn limits_refuse_growth_and_lose_nothing() {
    let folder = Folder::new();
    contract::limits_refuse_growth_and_lose_nothing(&mut folder.start(&contract::LIMITS).await)
        .await;
}

#[tokio::test]
async fn an_address_that_has_grown_enough_still_edits() {
    let folder = Folder::new();
    let mut node = folder.start(&contract::GROWTH).await;
    contract::an_address_that_has_grown_enough_still_edits(&mut node).await;
}

#[tokio::test]
async fn pages_that_compact_at_once_lose_nothing() {
    let folder = Folder::new();
    let node = folder.start(&[]).await;
    contract::pages_that_compact_at_once_lose_nothing(&node, &node).await;
}

#[tokio::test]
async fn what_a_class_was_confirmed_survives_kill_9() {
    let folder = Folder::new();
    for round in 1..=3 {
        let node = folder.start(&[]).await;
        for room in 0..35 {
            let expected = (round > 1).then(|| piece(round - 1, 2_000));
            assert_eq!(node.read(room).await, expected.as_slice());
        }
        let old = [round - 1];
        let refusals =
            join_all((0..35).map(|room| node.put(room, piece(round, 2_000), &old))).await;
        node.kill().await;
        assert_eq!(refusals, [None; 35]);
    }
}

#[tokio::test]
async fn a_backup_of_a_running_or_killed_server_is_a_store() {
    let folder = Folder::new();
    let node = folder.start(&[]).await;
    assert_eq!(node.put(1, piece(0, 50_000), &[]).await, None);
    let compacting = async {
        for id in (0..=u8::MAX).cycle() {
            assert_eq!(node.put(1, piece(id.wrapping_add(1), 50_000), &[id]).await, None);
        }
    };
    let said = tokio::select! {
        said = folder.run("rooms back-up --keep-rooms rooms running") => said,
        () = compacting => unreachable!("it never ends"),
    };
    assert_eq!(said.as_deref(), Ok("rooms in running: 1\n"));
    let again = folder.run("rooms back-up --keep-rooms rooms running").await;
    assert!(
        again.is_err_and(|error| error.contains("running") && error.contains("exists already"))
    );
    assert_eq!(node.put(2, piece(1, 1), &[]).await, None);
    node.kill().await;
    let said = folder.run("rooms back-up --keep-rooms rooms killed").await;
    assert_eq!(said.as_deref(), Ok("rooms in killed: 2\n"));

    for (copy, rooms) in [("running", 1), ("killed", 2)] {
        fs::rename(folder.path(copy), folder.path("rooms")).expect("the copy exists");
        let node = folder.start(&[]).await;
        let pieces = node.read(1).await;
        assert!(pieces == [piece(pieces[0].id[0], 50_000)]);
        assert_eq!(node.metric("seesaw_kept_rooms").await, rooms);
        node.kill().await;
    }
}

#[tokio::test]
async fn a_wrong_file_is_named_with_its_cause_and_left_as_it_is() {
    let folder = Folder::new();
    let counter = include_bytes!("../../released/clean/counter");
    let mut flipped = RELEASED.to_vec();
    let content = &piece(3, 1_000).bytes;
    let copies = RELEASED.windows(content.len()).enumerate().filter(|(_, it)| it == content);
    copies.for_each(|(at, _)| flipped[at] ^= 1);
    for (name, content, cause) in [
        ("notes.txt", &b"milk\n"[..], "something else"),
        ("counter", counter, "something else"),
        ("cut", &RELEASED[..RELEASED.len() / 2], "damaged"),
        ("flipped", &flipped, "damaged"),
    ] {
        fs::write(folder.path(name), content).expect("it is writable");
        let error = folder.run(&format!("--port=0 --keep-rooms={name}")).await.expect_err(name);
        assert!(error.contains(name), "{error}");
        assert!(error.contains(cause), "{error}");
        let is_same = fs::read(folder.path(name)).expect("it exists") == content;
        assert!(is_same || cause == "damaged", "{name}");
    }
    let _running = folder.start(&[]).await;
    for (words, cause) in [
        ("--port=0 --keep-rooms=rooms", "another server"),
        ("--port=0 --keep-rooms=both --store=both", "something else"),
        ("--port=0 --keep-rooms=no/folder", "no/folder"),
        ("--port=0 --keep-rooms=.", "store of rooms ."),
        ("rooms back-up --keep-rooms=missing copy", "missing"),
        ("rooms back-up --keep-rooms=counter copy", "something else"),
    ] {
        let error = folder.run(words).await.expect_err(words);
        assert!(error.contains(cause), "{error}");
    }
    assert!(!folder.path("missing").exists());
    assert!(!folder.path("copy").exists());
}

#[tokio::test]
async fn the_counter_does_not_take_a_store_of_rooms_for_an_empty_store() {
    let folder = Folder::new();
    fs::write(folder.path("rooms"), RELEASED).expect("it is writable");
    for words in ["counter export --store=rooms", "--port=0 --store=rooms"] {
        let error = folder.run(words).await.expect_err(words);
        assert!(error.contains("belongs to `--keep-rooms`"), "{error}");
    }
    check_released_rooms(&folder.start(&["--keep-days=36500"]).await).await;
}

#[tokio::test]
async fn the_released_store_opens_whole() {
    let folder = Folder::new();
    fs::write(folder.path("rooms"), RELEASED).expect("it is writable");
    check_released_rooms(&folder.start(&["--keep-days=36500"]).await).await;
}

/// Dates the store's first room to 1970, and lets the store have been served for `served_days`.
fn backdate_first_room(folder: &Folder, served_days: u64) -> Result<(), redb::Error> {
    let database = redb::Database::open(folder.path("rooms"))?;
    let transaction = database.begin_write()?;
    let mut rooms = transaction.open_table(TableDefinition::<[u8; 32], &[u8]>::new("rooms"))?;
    let first = rooms.first()?.map(|(key, index)| (key.value(), index.value().to_vec()));
    let (key, index) = first.expect("there are rooms");
    // The date follows the format, in five bytes.
    rooms.insert(key, &*[&[1, 0], &index[6..]].concat())?;
    drop(rooms);
    let numbers = TableDefinition::<&str, u64>::new("seesaw kept rooms");
    transaction.open_table(numbers)?.insert("served", served_days * 86_400)?;
    Ok(transaction.commit()?)
}

#[tokio::test]
async fn a_start_long_after_the_date_of_the_rooms_deletes_none() {
    let folder = Folder::new();
    fs::write(folder.path("rooms"), RELEASED).expect("it is writable");
    backdate_first_room(&folder, 0).expect("it is a store");
    check_released_rooms(&folder.start(&["--keep-days=1"]).await).await;
}

#[tokio::test]
async fn a_forgotten_room_stays_until_its_space_is_needed() {
    let folder = Folder::new();
    let node = folder.start(&[]).await;
    assert_eq!(node.put(1, piece(1, 16_000), &[]).await, None);
    node.kill().await;
    backdate_first_room(&folder, 900).expect("it is a store");
    let node = folder.start(&["--max-kept-size=20kB"]).await;
    assert_eq!(node.put(2, piece(1, 5), &[]).await, None);
    assert_eq!(node.metric("seesaw_kept_rooms").await, 2);

    within(async { while node.put(3, piece(1, 9_000), &[]).await.is_some() {} }).await;

    assert_eq!(node.read(1).await, []);
    assert_eq!(node.read(2).await, [piece(1, 5)]);
}

mod slow {
    use super::*;

    #[tokio::test]
    async fn damage_in_a_large_store_stops_the_rooms_and_not_the_server() {
        let folder = Folder::new();
        let node = folder.start(&[]).await;
        for room in [1, 2] {
            assert_eq!(node.put(room, piece(room, PIECE_BYTES), &[]).await, None);
        }
        node.kill().await;
        let mut bytes = fs::read(folder.path("rooms")).expect("the store exists");
        let start = piece(2, 251).bytes;
        let at = (0..bytes.len()).step_by(4_099).find(|at| bytes[*at..].starts_with(&start));
        bytes[at.expect("the piece repeats at every offset")] ^= 1;
        fs::write(folder.path("rooms"), bytes).expect("it is writable");
        let store = format!("--keep-rooms={}", folder.path("rooms").display());
        let mut node = Node::run(program(&[]), &[&store]).await;
        node.until_logged("the file is damaged").await;
        assert_eq!(node.put(1, piece(3, 1), &[]).await, Some(Refusal::Failed));
        for (path, status) in [("/readyz", 503), ("/readyz?local", 200)] {
            assert_eq!(request(node.address, "GET", path, &[]).await.status, status);
        }
    }

    #[cfg(target_os = "linux")]
    #[tokio::test]
    async fn a_full_disk_refuses_changes_and_loses_nothing_until_there_is_space() {
        use crate::program::{limit_files, limitable_program};

        let folder = Folder::new();
        let store = format!("--keep-rooms={}", folder.path("rooms").display());
        let mut node = Node::run(limitable_program(), &[&store]).await;
        assert_eq!(node.put(1, piece(1, 100), &[]).await, None);

        limit_files(&node.process, "2000000").await;
        assert_eq!(node.put(1, piece(2, 3_000_000), &[1]).await, Some(Refusal::StoreFull));
        assert_eq!(node.read(1).await, [piece(1, 100)]);
        node.until_logged("the store of rooms has failed").await;
        assert_eq!(node.readiness().await, 503);

        // Some file systems can't even overwrite a block when they are full.
        limit_files(&node.process, "0").await;
        within(async { while node.put(1, piece(2, 100), &[1]).await != Some(Refusal::Failed) {} })
            .await;
        assert_eq!(node.metric("seesaw_kept_ready").await, 0);

        limit_files(&node.process, "unlimited").await;
        node.until_ready().await;
        assert_eq!(node.read(1).await, [piece(1, 100)]);
        within(async { while node.put(1, piece(2, 3_000_000), &[]).await.is_some() {} }).await;
        node.kill().await;
        assert!(folder.start(&[]).await.read(1).await == [piece(1, 100), piece(2, 3_000_000)]);
    }
}
