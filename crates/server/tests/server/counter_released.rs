//! Tests with the stores that version 0.1.0 has left in `tests/released`: `clean` after SIGTERM, and
//! `killed` after more requests and `kill -9`. Each has the counts of a second node, idempotency keys and
//! an open hand-off. `free-names` is of a later release, with names in free text and the owner's corrections.

use std::fs;
use std::path::{Path, PathBuf};

use serde_json::{Value, json};
use tempfile::TempDir;

use crate::counter::{config, json, post};
use crate::counter_faults::command;
use crate::kept::backup::unpacked;
use crate::program::{program, start_with};
use crate::support::{TestServer, request, within};

/// The stores, with P and N of `world` and of `visits`.
const STORES: [(&str, [u64; 4]); 2] =
    [("clean", [1412, 158, 7, 9]), ("killed", [1512, 158, 47, 9])];

fn released(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/released").join(name)
}

fn copy_of(store: &str) -> TempDir {
    let folder = tempfile::tempdir().expect("a temporary folder");
    for (name, bytes) in files(&released(store)) {
        fs::write(folder.path().join(name), bytes).expect("it is writable");
    }
    folder
}

fn files(folder: &Path) -> Vec<(std::ffi::OsString, Vec<u8>)> {
    let files = folder.read_dir().expect("it exists").map(|file| file.expect("it can be read"));
    let mut files: Vec<_> = files
        .map(|file| (file.file_name(), fs::read(file.path()).expect("it can be read")))
        .collect();
    files.sort();
    files
}

async fn counts(server: &TestServer) -> Vec<u64> {
    let mut counts = Vec::new();
    for name in ["world", "visits"] {
        let read = json(&server.get(&format!("/counters/{name}"), &[]).await);
        counts.extend(
            ["p", "n"].map(|it| read[it].as_str()?.parse::<u64>().ok()).into_iter().flatten(),
        );
    }
    counts
}

#[tokio::test]
async fn a_released_store_opens_with_its_values_its_keys_and_its_hand_off() {
    for (store, [p, n, others @ ..]) in STORES {
        let folder = copy_of(store);
        let server = TestServer::start(config(folder.path()));
        assert_eq!(counts(&server).await, [[p, n], others].concat(), "{store}");
        let node = json(&server.get("/nodes", &[]).await)["this"]["incarnation"].clone();
        assert_eq!(node, json!("fb06b3c12d0e4544b5a246acd2c83bd0"));

        let key = [("Idempotency-Key", "fixture-1")];
        let repeated = post(&server, "/counters/world/increment?amount=1000", &key, "").await;
        let view = fs::read_to_string(released("open-handoff.json")).expect("it exists");
        let handed = post(&server, "/counters/world/handoff", &[], &view).await;
        assert_eq!(repeated.status, 200);
        assert_eq!(handed.status, 200);
        server.stop().await;
        let server = TestServer::start(config(folder.path()));
        assert_eq!(counts(&server).await, [[p + 5, n + 2], others].concat(), "{store}");
    }
}

#[tokio::test]
async fn an_export_is_the_released_one_and_changes_no_byte() {
    for (store, expected) in STORES {
        let folder = copy_of(store);
        let path = folder.path().join("counter");
        let before = files(folder.path());
        let backup = fs::read_to_string(released(store).join("export.txt")).expect("it exists");
        let (exported, output) = command(["counter", "export"], &path, "").await;
        assert!(exported, "{output}");
        assert_eq!(output, backup);
        assert!(files(folder.path()) == before, "{store} has changed");

        let new = tempfile::tempdir().expect("a temporary folder");
        assert!(command(["counter", "import"], &new.path().join("counter"), &backup).await.0);
        assert_eq!(counts(&TestServer::start(config(new.path()))).await, expected);
    }
}

#[tokio::test]
async fn a_released_store_that_was_killed_is_not_read_without_its_log_in_silence() {
    let folder = copy_of("killed");
    fs::remove_file(folder.path().join("counter.log")).expect("it exists");
    let path = folder.path().join("counter");
    let (_, output) = command(["counter", "export"], &path, "").await;
    let server = program(&["--port=0", &format!("--store={}", path.display())]).output();
    let refused = within(server).await.expect("the program starts");
    assert!(output.contains("the store's log is lost"), "{output}");
    assert!(String::from_utf8_lossy(&refused.stderr).contains("`counter export` this store"));
}

#[tokio::test]
async fn released_free_names_and_corrections_open_from_the_store_and_from_its_export() {
    let copy = copy_of("free-names");
    let new = tempfile::tempdir().expect("a temporary folder");
    let copied = copy.path().join("counter");
    let imported = new.path().join("counter");
    let backup = fs::read_to_string(released("free-names/export.txt")).expect("it exists");
    let (exported, output) = command(["counter", "export"], &copied, "").await;
    assert!(exported, "{output}");
    assert_eq!(output, backup);
    assert!(command(["counter", "import"], &imported, &backup).await.0);
    let expected = json!({
        "world": "1", "page-plain": "2", "page-/posts/green tea": "3", "page-/c#/one,two": "4",
        "page-/茶の本": "5", "page-/raised": "1201", "page-lowered": "6", "page-/imported": "3400",
        "page-/revived": "1",
    });
    for path in [copied, imported] {
        let store = format!("--store={}", path.display());
        let (_process, address) =
            start_with(&[&store, "--public-tallies=page-*", "--public-list"]).await;
        let repeated = "/counters/page-%2F%E8%8C%B6%E3%81%AE%E6%9C%AC/increment";
        let key = [("Idempotency-Key", "fixture-3")];
        assert_eq!(request(address, "POST", repeated, &key).await.status, 200);
        let list = json(&request(address, "GET", "/counters", &[]).await);
        let pair = |it: &Value| Some((it["name"].as_str()?.to_owned(), it["value"].clone()));
        let values = list["counters"].as_array().expect("a list").iter().filter_map(pair);
        assert_eq!(values.collect::<Value>(), expected, "{store}");
        let retired = json(&request(address, "GET", "/counters/page-junk", &[]).await);
        assert_eq!([&retired["p"], &retired["n"]], ["3", "3"]);
    }
}

/// `tests/released/0.1.17/README.md` describes these files.
#[tokio::test]
async fn a_store_whose_import_has_corrected_counters_back_opens_and_asks_no_more() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let [copied, imported] = ["copied", "imported"].map(|name| folder.path().join(name));
    fs::write(&copied, unpacked("0.1.17/counter.gz")).expect("it is writable");
    let [backup, earlier] = ["0.1.17/export.txt", "0.1.17/export-before-loss.txt"]
        .map(|name| fs::read_to_string(released(name)).expect("it exists"));
    assert_eq!(command(["counter", "export"], &copied, "").await, (true, backup.clone()));
    assert!(command(["counter", "import"], &imported, &backup).await.0);

    for path in [copied, imported] {
        let (succeeded, report) = command(["counter", "import"], &path, &earlier).await;
        let store = format!("--store={}", path.display());
        let (_process, address) =
            start_with(&[&store, "--counters=world,page-*", "--public-list"]).await;
        let key = [("Idempotency-Key", "fixture-4")];
        let repeated = request(address, "POST", "/counters/world/increment?amount=7", &key).await;

        assert!(succeeded, "{report}");
        assert_eq!(json(&repeated)["value"], "27");
        let pages = json(&request(address, "GET", "/counters?prefix=page-", &[]).await);
        assert_eq!(pages["counters"].as_array().map(Vec::len), Some(1), "{pages}");
        assert_eq!(pages["counters"][0]["value"], "1260");
    }
}
