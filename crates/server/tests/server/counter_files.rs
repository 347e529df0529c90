//! The counter's commands and its start destroy no file, and leave no half-made store.

use std::fs;

use tokio::process::Child;

use crate::counter_faults::crashed;
use crate::kept::backup::unpacked;
use crate::kept::file::Folder;
use crate::program::{program, signal, started};
use crate::support::{request, try_request, within};

const NIGHTLY: &str = "counter export --store=store backup";
const IMPORT: &str = "seesaw-server counter import --store=store < backup";

/// Starts a server on `store`, and counts.
async fn count(folder: &Folder, amount: u64) -> Child {
    let mut command = program(&["--port=0", "--listen=127.0.0.1", "--store=store"]);
    command.current_dir(folder.path(""));
    let (server, address) = started(command).await;
    let path = format!("/increment?amount={amount}");
    assert_eq!(request(address, "POST", &path, &[]).await.status, 200);
    server
}

async fn stop(mut server: Child) {
    signal(&server, "-TERM").await;
    within(server.wait()).await.expect("it can be waited for");
}

/// Runs the program, and checks that it fails with `cause` and leaves the file `kept` as it is.
async fn refuses(folder: &Folder, words: &str, cause: &str, kept: &str) {
    let before = fs::read(folder.path(kept)).expect(kept);
    let error = folder.run(words).await.expect_err(words);
    assert!(error.contains(cause), "{words}: {error}");
    assert!(fs::read(folder.path(kept)).expect(kept) == before, "{words}");
}

#[tokio::test]
async fn a_nightly_export_replaces_its_backup_or_what_a_failed_export_has_left() {
    let folder = Folder::new();
    for (night, leftover) in (1..).zip([None, None, Some(""), Some("seesaw counter 1\nAA")]) {
        stop(count(&folder, 10).await).await;
        if let Some(text) = leftover {
            fs::write(folder.path("backup"), text).expect("it is writable");
        }

        folder.run(NIGHTLY).await.expect("the store is whole");

        let import = format!("seesaw-server counter import --store={night} < backup");
        let report = folder.shell(&import, []).await.expect("the backup is whole");
        assert!(report.starts_with(&format!("world: {night}0 ")), "{report}");
    }
}

#[tokio::test]
async fn an_export_of_a_damaged_or_wiped_store_keeps_the_last_backup() {
    let folder = Folder::new();
    crashed(&folder.path("store"));
    folder.run(NIGHTLY).await.expect("the store is whole");
    refuses(&folder, "counter export --store=store store", "not a backup", "store").await;

    fs::remove_file(folder.path("store.log")).expect("a crash leaves it");
    refuses(&folder, NIGHTLY, "export to a new file", "backup").await;
    folder.run("counter export --store=store rest").await.expect("it replaces nothing");

    fs::write(folder.path("store"), "junk").expect("it is writable");
    refuses(&folder, NIGHTLY, "damaged", "backup").await;

    fs::remove_file(folder.path("store")).expect("it exists");
    let _server = count(&folder, 2).await;
    refuses(&folder, NIGHTLY, "with `counter import`, or move the backup aside", "backup").await;
}

#[tokio::test]
async fn a_backup_with_a_wrong_letter_is_kept_once_when_an_empty_store_replaces_it() {
    let folder = Folder::new();
    let whole = include_str!("../released/clean/export.txt");
    let damaged = whole.replacen("\nAA A", "\nAA B", 1);
    assert_ne!(damaged, whole);
    fs::write(folder.path("backup"), &damaged).expect("it is writable");
    stop(count(&folder, 1).await).await;
    let nightly = format!("seesaw-server {NIGHTLY} 2>&1");

    let first = folder.shell(&nightly, []).await.expect("the store is whole");
    let second = folder.shell(&nightly, []).await.expect("the store is whole");

    assert!(first.contains("kept as backup.old;"), "{first}");
    assert_eq!(second, "");
    assert_eq!(fs::read_to_string(folder.path("backup.old")).expect("it is kept"), damaged);
}

/// Version 0.1.16 has written the backup before a loss, and the store after it.
#[tokio::test]
async fn a_counter_that_was_set_again_after_a_loss_keeps_its_value_if_the_import_says_so() {
    let folder = Folder::new();
    fs::copy("tests/released/0.1.16/export.txt", folder.path("backup")).expect("it exists");
    fs::write(folder.path("store"), unpacked("0.1.16/counter.gz")).expect("it is writable");
    refuses(&folder, NIGHTLY, "lacks counts", "backup").await;

    let keeping = format!("{IMPORT} --keep-set-values");
    let first = folder.shell(&keeping, []).await.expect("the store is stopped");
    let exported = folder.run("counter export --store=store").await;
    let second = folder.shell(IMPORT, []).await.expect("the store is stopped");

    assert!(first.starts_with("page-tea: 1260 "), "{first}");
    assert!(first.contains("\nworld: 27 "), "{first}");
    assert!(first.ends_with("it is corrected by -1250\n"), "{first}");
    assert!(!second.contains("corrected"), "{second}");
    assert_eq!(folder.run("counter export --store=store").await, exported);
    folder.run(NIGHTLY).await.expect("the store has all entries");
}

/// Starts a server on `store`, counts views of pages, and imports a table that sets two pages to 1,200.
async fn import_table(folder: &Folder, before: &[(&str, u64)], after: &[(&str, u64)]) {
    let secret = "0123456789abcdef";
    let mut command =
        program(&["--port=0", "--listen=127.0.0.1", "--store=store", "--counters=page-*"]);
    command.current_dir(folder.path("")).env("SEESAW_COUNTER_SECRET", secret);
    let (server, address) = started(command).await;
    let view = async |views: &[(&str, u64)]| {
        for (page, amount) in views {
            let path = format!("/counters/{page}/increment?amount={amount}");
            assert_eq!(request(address, "POST", &path, &[]).await.status, 200);
        }
    };
    view(before).await;
    let owner = [("Authorization", &*format!("Bearer {secret}"))];
    let table = "page-busy,1200\npage-quiet,1200\n";
    let imported = try_request(address, "POST", "/counters", &owner, table).await;
    assert_eq!(imported.expect("the server responds").status, 200);
    view(after).await;
    stop(server).await;
}

/// A folder whose `backup` has 6,200 views of both pages. The store was lost, got `views`, and then the table again.
async fn with_table_after_a_loss(views: &[(&str, u64)]) -> Folder {
    let folder = Folder::new();
    import_table(&folder, &[], &[("page-busy", 5_000), ("page-quiet", 5_000)]).await;
    folder.run(NIGHTLY).await.expect("the store is whole");
    fs::remove_file(folder.path("store")).expect("it exists");
    import_table(&folder, views, &[]).await;
    folder
}

#[tokio::test]
async fn an_import_does_not_guess_whether_a_set_value_includes_the_backup() {
    for (option, busy) in [("--keep-set-values", 1_200), ("--add-counts", 6_201)] {
        let folder = with_table_after_a_loss(&[("page-busy", 1)]).await;
        let before = fs::read(folder.path("store")).expect("it exists");

        let error = folder.shell(IMPORT, []).await.expect_err("it must ask");

        let listed = "page-busy: 1200 with --keep-set-values, 6201 with --add-counts\n";
        assert!(error.starts_with(listed), "{error}");
        assert!(!error.contains("page-quiet"), "{error}");
        assert!(error.contains("adding is right after a table was imported again"), "{error}");
        assert!(fs::read(folder.path("store")).expect("it exists") == before);
        for script in [format!("{IMPORT} {option}"), IMPORT.to_owned()] {
            let report = folder.shell(&script, []).await.expect(&script);
            assert!(report.starts_with(&format!("page-busy: {busy} ")), "{report}");
            assert!(report.contains("\npage-quiet: 6200 "), "{report}");
        }
        folder.run(NIGHTLY).await.expect("the store has all entries");
    }
}

#[tokio::test]
async fn an_import_that_corrects_nothing_back_needs_no_option_and_takes_only_one() {
    let folder = with_table_after_a_loss(&[]).await;
    let both = format!("{IMPORT} --keep-set-values --add-counts");
    folder.shell(&both, []).await.expect_err("the options contradict each other");

    let report = folder.shell(IMPORT, []).await.expect("the corrections are equal");

    assert_eq!(report.matches(": 6200 ").count(), 2, "{report}");
}

#[tokio::test]
async fn a_closed_pipe_fails_an_export_and_no_import() {
    let folder = Folder::new();
    fs::copy("tests/released/clean/export.txt", folder.path("backup")).expect("it exists");
    let run = async |command| {
        folder.run_into_closed_pipe(&format!("counter {command} --store=store"), "backup").await
    };

    for command in ["import", "import", "verify"] {
        assert_eq!(run(command).await, Ok(String::new()));
    }

    assert!(run("export").await.is_err());
    let report = folder.run("counter verify --store=store").await.expect("it is whole");
    assert!(report.contains("world: 1254 "), "{report}");
}

/// redb panics on a page of an unknown kind.
#[tokio::test]
async fn a_store_with_overwritten_pages_is_refused_with_a_way_out() {
    let folder = Folder::new();
    stop(count(&folder, 1).await).await;
    folder.run(NIGHTLY).await.expect("the store is whole");
    let mut bytes = fs::read(folder.path("store")).expect("it exists");
    bytes[4_096..].fill(0x55);
    fs::write(folder.path("store"), bytes).expect("it is writable");

    for words in [NIGHTLY, "counter verify --store=store", "--port=0 --store=store"] {
        refuses(&folder, words, "move it away, and import a backup", "backup").await;
    }
    let import = folder.shell(IMPORT, []).await;
    assert!(import.is_err_and(|error| error.contains("move it away")));
}

#[tokio::test]
async fn a_new_store_that_has_outgrown_the_lost_one_keeps_the_backup_and_both_counts_are_merged() {
    let folder = Folder::new();
    stop(count(&folder, 20).await).await;
    folder.run(NIGHTLY).await.expect("the store is whole");
    fs::remove_file(folder.path("store")).expect("it exists");
    let server = count(&folder, 300).await;

    refuses(&folder, NIGHTLY, "lacks counts", "backup").await;
    let early = folder.shell(IMPORT, []).await;
    assert!(early.is_err_and(|error| error.contains("another server")));

    stop(server).await;
    let report = folder.shell(IMPORT, []).await.expect("the store is stopped");
    assert!(report.starts_with("world: 320 "), "{report}");
    folder.run(NIGHTLY).await.expect("the store has all counts");
}

#[tokio::test]
async fn a_store_that_is_rolled_back_and_gets_its_backup_loses_no_later_count() {
    let folder = Folder::new();
    stop(count(&folder, 1).await).await;
    fs::copy(folder.path("store"), folder.path("snapshot")).expect("it exists");
    stop(count(&folder, 20).await).await;
    folder.run(NIGHTLY).await.expect("the store is whole");
    fs::rename(folder.path("snapshot"), folder.path("store")).expect("it exists");
    refuses(&folder, NIGHTLY, "lacks counts", "backup").await;

    folder.shell(IMPORT, []).await.expect("the store is stopped");
    stop(count(&folder, 3).await).await;

    let report = folder.run("counter verify --store=store").await.expect("it is whole");
    assert!(report.starts_with("world: 24 "), "{report}");
}

#[tokio::test]
async fn an_import_changes_no_file_that_is_something_else() {
    let folder = Folder::new();
    let rooms = include_bytes!("../released/rooms/store");
    fs::copy("tests/released/clean/export.txt", folder.path("backup")).expect("it exists");
    for content in [&b"milk\n"[..], rooms] {
        fs::write(folder.path("store"), content).expect("it is writable");

        folder.shell(IMPORT, []).await.expect_err("it is no store");

        assert!(fs::read(folder.path("store")).expect("it stays") == content);
    }
}

#[tokio::test]
async fn a_stopped_import_leaves_no_store_and_can_be_repeated() {
    let folder = Folder::new();
    crashed(&folder.path("store"));
    folder.run(NIGHTLY).await.expect("the store is whole");
    let import = "seesaw-server counter import --store=new < backup";

    // The signal for an exceeded limit kills the program when its database or its log grows.
    for blocks in [1, 100, 1_000] {
        let stopped = format!("ulimit -c 0; ulimit -f {blocks}; {import}");
        folder.shell(&stopped, []).await.expect_err("the store is larger");
        assert!(!folder.path("new").exists(), "{blocks}");
    }

    let report = folder.shell(import, []).await.expect("nothing is in the way");
    assert!(report.starts_with("world: 21 "), "{report}");
}

#[tokio::test]
async fn somebodys_file_with_the_name_of_the_log_stops_the_start() {
    let folder = Folder::new();
    for has_store in [false, true] {
        fs::write(folder.path("store.log"), "GET /\n").expect("it is writable");
        refuses(&folder, "--port=0 --store=store", "something else", "store.log").await;

        for redirection in ["> store.log", "> store.log 2>&1; cat store.log >&2; false"] {
            let script = format!("seesaw-server --port=0 --store=store {redirection}");
            let error = folder.shell(&script, []).await.expect_err(&script);
            assert!(error.contains("this program's output"), "{error}");
        }
        assert_eq!(folder.path("store").exists(), has_store);

        fs::remove_file(folder.path("store.log")).expect("it exists");
        stop(count(&folder, 1).await).await;
    }
}

#[tokio::test]
async fn a_log_without_its_store_stops_the_start_until_the_store_is_back() {
    let folder = Folder::new();
    crashed(&folder.path("store"));
    folder.run(NIGHTLY).await.expect("the store is whole");
    fs::rename(folder.path("store"), folder.path("away")).expect("it exists");

    refuses(&folder, "--port=0 --store=store", "put the store back", "store.log").await;
    let import = folder.shell(IMPORT, []).await;
    assert!(import.is_err_and(|error| error.contains("store.log exists")));

    fs::rename(folder.path("away"), folder.path("store")).expect("it exists");
    stop(count(&folder, 1).await).await;
    let report = folder.run("counter verify --store=store").await.expect("it is whole");
    assert!(report.starts_with("world: 22 "), "{report}");
}

#[tokio::test]
async fn a_log_that_was_emptied_at_rest_and_a_file_named_new_are_no_obstacle() {
    let folder = Folder::new();
    fs::write(folder.path("store.new"), "a draft").expect("it is writable");
    stop(count(&folder, 1).await).await;
    fs::write(folder.path("store.log"), "").expect("it is writable");

    stop(count(&folder, 1).await).await;

    assert_eq!(fs::read(folder.path("store.new")).expect("it stays"), b"a draft");
}

#[cfg(target_os = "linux")]
mod slow {
    use std::fmt::Write;

    use base64::Engine;
    use base64::engine::general_purpose::STANDARD_NO_PAD;
    use sha2::{Digest, Sha256};
    use world_counter::limits::USUAL_COUNTERS;

    use super::*;
    use crate::program::piped;

    #[tokio::test]
    async fn a_store_with_the_most_counters_is_imported_and_replaces_its_backup_within_512_mb() {
        // The owner's row, and the row of a page with one view that was handed over.
        let mut text = "seesaw counter 1\nAA AV8zvq6e60bKp1tM1RGjmi4\n".to_owned();
        for page in 0..USUAL_COUNTERS {
            let key = STANDARD_NO_PAD.encode(format!("\x02page-/posts/a-title-{page:06}\0"));
            writeln!(text, "{key} rrSOjdGa062nlZva7tOr37O+AQABAAAAAQAAAAEAAIAgAA")
                .expect("it grows");
        }
        let hash = STANDARD_NO_PAD.encode(Sha256::digest(&text));
        let folder = Folder::new();
        fs::write(folder.path("backup"), text + &hash).expect("it is writable");

        let script = format!(
            r#"ulimit -d 524288; "$0" counter import --store=store < backup > report && "$0" {NIGHTLY}"#
        );
        let mut command = piped("sh", &["-c", &script, env!("CARGO_BIN_EXE_seesaw-server")]);
        let output = command.current_dir(folder.path("")).output().await.expect("it starts");

        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        let report = fs::read_to_string(folder.path("report")).expect("it exists");
        assert_eq!(report.matches(": 1 = ").count(), USUAL_COUNTERS);
    }
}
