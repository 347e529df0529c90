//! Tests of public tallies, of what the owner may do, and of names that are free text.

use std::net::SocketAddr;
use std::process::Stdio;

use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::process::{Child, Command};

use crate::counter::json;
use crate::counter_api::Api;
use crate::program::{start_with, started};
use crate::support::{Response, try_request};

const OWNER: &[(&str, &str)] = &[("Authorization", "Bearer 0123456789abcdef")];

/// The program with the options for a blog.
struct Blog {
    address: SocketAddr,
    api: Api,
    _running: (Child, TempDir),
}

impl Blog {
    async fn start() -> Self {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let store = format!("--store={}", folder.path().join("counter").display());
        let options = [
            &store,
            "--public-tallies=page-*",
            "--counter-secret=0123456789abcdef",
            "--max-counters=10",
        ];
        let (process, address) = start_with(&options).await;
        Self { address, api: Api::read(address).await, _running: (process, folder) }
    }

    /// Sends a request such as `GET /counters`, and checks that the response is as the API describes it.
    async fn ask(&self, line: &str, headers: &[(&str, &str)], body: &str) -> Response {
        let (method, target) = line.split_once(' ').expect("a method and a target");
        let response = try_request(self.address, method, target, headers, body).await;
        let response = response.expect("the server responds");
        let mut path: Vec<_> = target.split('?').next().unwrap_or(target).split('/').collect();
        path.iter_mut().skip(2).take(1).for_each(|name| *name = "{name}");
        self.api.check(&path.join("/"), &method.to_lowercase(), &response);
        response
    }

    async fn list(&self) -> Value {
        let list = json(&self.ask("GET /counters?prefix=page-", OWNER, "").await);
        let pair = |it: &Value| Some((it["name"].as_str()?.to_owned(), it["value"].clone()));
        list["counters"].as_array().expect("a list").iter().filter_map(pair).collect()
    }
}

fn view(p: u8, n: u8, tokens: &[Value]) -> String {
    let amount = json!({ "p": p.to_string(), "n": n.to_string() });
    json!({ "client": "1".repeat(32), "clock": 0, "amount": amount, "tokens": tokens }).to_string()
}

#[tokio::test]
async fn a_public_tally_only_grows_by_one_on_every_route_unless_the_owner_asks() {
    let blog = Blog::start().await;
    let given = json(&blog.ask("POST /handoff?name=page-a", &[], &view(1, 0, &[])).await);
    let token =
        |p| json!({ "node": given["node"], "slot": given["slot"], "amount": { "p": p, "n": "0" } });
    let guess = &[("Authorization", "Bearer 0123456789abcdeg")][..];
    for (line, headers, body, status) in [
        ("POST /counters/page-a/decrement", &[][..], "", 403),
        ("POST /counters/page-a/increment?amount=2", &[], "", 403),
        ("POST /counters/page%2Da/increment", guess, "amount=2", 403),
        ("POST /counters/page-a/handoff", &[], &view(0, 1, &[]), 403),
        ("POST /handoff?name=page-a", &[], &view(2, 0, &[]), 403),
        ("POST /handoff?name=page-a", &[], &view(0, 0, &[token("9")]), 403),
        ("PUT /counters/page-a", &[], "5", 401),
        ("DELETE /counters/page-a", guess, "", 401),
        ("POST /counters", &[], "page-a,5", 401),
        ("POST /handoff?name=page-a", &[], &view(0, 0, &[token("1")]), 200),
        ("POST /counters/page-a/increment", &[], "", 200),
        ("POST /counters/page-a/decrement?amount=10", OWNER, "", 200),
        ("POST /counters/world/decrement?amount=10", &[], "", 200),
    ] {
        assert_eq!(blog.ask(line, headers, body).await.status, status, "{line} {body}");
    }
    assert_eq!(blog.list().await, json!({ "page-a": "-8" }));
}

#[tokio::test]
async fn the_path_of_a_viewed_draft_is_listed_only_for_the_owner() {
    let blog = Blog::start().await;
    let draft = "page-/preview/7c1e9b04-layoffs";
    assert_eq!(blog.ask(&format!("POST /increment?name={draft}"), &[], "").await.status, 200);

    let guess = &[("Authorization", "Bearer 0123456789abcdeg")][..];
    for headers in [&[], guess] {
        for query in ["", "prefix=page-", "prefix=page-/preview/7", "after=page-&limit=1"] {
            let list = blog.ask(&format!("GET /counters?{query}"), headers, "").await;
            assert!(!list.text().contains("layoffs"), "{query}: {}", list.text());
            assert!(list.text().contains("--public-list"), "{query}: {}", list.text());
        }
    }
    assert_eq!(json(&blog.ask("GET /counters", &[], "").await)["counters"][0]["name"], "world");
    assert_eq!(json(&blog.ask(&format!("GET /counter?name={draft}"), &[], "").await)["value"], "1");
    assert_eq!(blog.list().await, json!({ draft: "1" }));
}

#[tokio::test]
async fn a_list_fails_with_a_wrong_secret_or_if_it_could_only_have_private_counters() {
    let blog = Blog::start().await;
    for (query, login, status) in [
        ("prefix=page-", Some("Bearer 0123456789abcdeg"), 401),
        ("", Some("Bearer 0123456789abcdeg"), 401),
        ("", Some("Bearer"), 401),
        ("prefix=page-", None, 401),
        ("after=world", None, 401),
        ("", None, 200),
        ("prefix=wo", None, 200),
        ("prefix=pa", None, 401),
        ("prefix=page-tea", None, 401),
        ("prefix=shop-", None, 200),
        ("", Some("Basic YW5hOnRlYQ=="), 200),
        ("names=page-a", Some("Bearer of a proxy"), 200),
        ("prefix=page-", Some(OWNER[0].1), 200),
    ] {
        let headers = Vec::from_iter(login.map(|login| ("Authorization", login)));
        let list = blog.ask(&format!("GET /counters?{query}"), &headers, "").await;
        assert_eq!(list.status, status, "{query} with {login:?}");
    }
}

#[tokio::test]
async fn a_server_without_private_counters_answers_with_an_empty_list() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let store = format!("--store={}", folder.path().join("counter").display());
    let (_process, address) = start_with(&[&store, "--counters=world"]).await;

    for target in ["/counters?prefix=page-", "/counters?after=world"] {
        let list = try_request(address, "GET", target, &[], "").await.expect("the server responds");

        assert_eq!(list.status, 200, "{target}");
        assert_eq!(json(&list)["counters"], json!([]), "{target}");
    }
}

#[tokio::test]
async fn the_owner_imports_sets_and_retires_counters() {
    let blog = Blog::start().await;
    let table = "Path;Views\r\n/茶/;1.200\r\n/茶?a=b;34\r\npage-junk;5\r\npage-old;6\r\n";
    let imported = json(&blog.ask("POST /counters", OWNER, table).await);
    assert_eq!(imported["set"], 3);
    assert_eq!(imported["retired"], 0);
    for (line, body, status) in [
        ("POST /counters", table, 200),
        ("POST /counters", "page-b,1\npage-c,many", 400),
        ("POST /counters", "page-old,retire", 200),
        ("DELETE /counters/page-junk?reason=spam", "", 200),
        ("DELETE /counters/other", "", 404),
        ("PUT /counters/page-a", "", 400),
        ("PUT /counters/page-a", &"0".repeat(5_000), 413),
        ("PUT /counters/page-a?value=1", "2", 400),
        ("PUT /counters/page-a", "7\n", 200),
        ("PUT /counters/page-%22a%22,%2Fb", r#"{"value":-8}"#, 200),
    ] {
        assert_eq!(blog.ask(line, OWNER, body).await.status, status, "{line} {body}");
    }
    let expected = json!({ "page-/茶": "1234", "page-a": "7", "page-\"a\",/b": "-8" });
    assert_eq!(blog.list().await, expected);

    let read = json(&blog.ask("GET /counters?name=x&name=page-%22a%22,/b&name=", &[], "").await);
    assert_eq!(read["counters"][0]["value"], "-8");
    assert_eq!([&read["refused"][0]["name"], &read["refused"][1]["name"]], ["x", ""]);
}

#[tokio::test]
async fn every_route_that_writes_takes_one_name_in_the_query() {
    let blog = Blog::start().await;
    for (line, body, status) in [
        ("PUT /counter?name=page-/a", "5", 200),
        ("PUT /counters?name=page-/b&value=5", "", 200),
        ("POST /increment?name=page-/a", "amount=3", 200),
        ("POST /decrement?name=page-/a", "", 200),
        ("DELETE /counters?name=page-/b", "", 200),
        ("DELETE /counter", "", 400),
        ("DELETE /counter?name=page-/a&name=page-/b", "", 400),
        ("DELETE /counter?name=page-/a&dry_run", "", 400),
        ("PUT /counters/page-c?name=page-/a", "1", 400),
        ("POST /counters/page-c/increment?name=page-/a", "", 400),
        ("POST /increment", "name=page-/a", 400),
    ] {
        assert_eq!(blog.ask(line, OWNER, body).await.status, status, "{line} {body}");
    }
    assert_eq!(blog.ask("PUT /counter?name=page-/a", &[], "1").await.status, 401);
    assert_eq!(blog.ask("DELETE /counters?name=page-/a", &[], "").await.status, 401);
    assert_eq!(blog.ask("POST /decrement?name=page-/a", &[], "").await.status, 403);
    assert_eq!(blog.list().await, json!({ "page-/a": "7" }));
}

#[tokio::test]
async fn a_dry_run_accounts_for_each_row_as_the_import_does_and_changes_nothing() {
    let blog = Blog::start().await;
    let table = "Page,Views\n/,1\n/?p=7,20\n/?p=8,300\n(not set),4\n";
    let note = "`p` in the address is ignored; `?keep=p` keeps such pages apart";
    let mut expected = json!({
        "dry_run": true, "set": 1, "retired": 0,
        "columns": [{
            "from_line": 2,
            "name": { "number": 1, "heading": "Page" },
            "count": { "number": 2, "heading": "Views" },
        }],
        "skipped": [
            { "reason": "headings", "lines": [1] },
            { "reason": "`(not set)` is neither a page nor a counter", "lines": [5] },
        ],
        "notes": [{ "reason": note, "lines": [3, 4] }],
        "added": [{ "reason": "these rows all mean `page-/`", "lines": [2, 3, 4] }],
        "counters": [{ "name": "page-/", "value": "321", "lines": [2, 3, 4] }],
    });
    assert_eq!(json(&blog.ask("POST /counters?dry_run", OWNER, table).await), expected);
    let too_many: String = (0..11).map(|page| format!("/{page},1\n")).collect();
    assert_eq!(blog.ask("POST /counters?dry_run=true", OWNER, &too_many).await.status, 409);
    assert_eq!(blog.list().await, json!({}));

    expected["dry_run"] = false.into();
    assert_eq!(json(&blog.ask("POST /counters", OWNER, table).await), expected);
    blog.ask("POST /counters?keep=p", OWNER, table).await;
    assert_eq!(
        blog.list().await,
        json!({ "page-/": "1", "page-/?p=7": "20", "page-/?p=8": "300" })
    );
}

/// The server has space for few counters, so that a debug build reaches its limit within seconds.
#[tokio::test]
async fn a_table_of_too_many_counters_or_one_long_row_is_refused_within_a_cap_on_memory() {
    if Command::new("prlimit").arg("--version").output().await.is_err() {
        return harness::skip::because("there is no prlimit");
    }
    let folder = tempfile::tempdir().expect("a temporary folder");
    let mut command = Command::new("prlimit");
    command.args(["--data=150000000", env!("CARGO_BIN_EXE_seesaw-server"), "--port=0"]);
    command.args(["--public-tallies=page-*", "--counter-secret=0123456789abcdef"]);
    command.arg("--max-counters=1000").arg("--store").arg(folder.path().join("counter"));
    // Each thread's stack counts towards the cap.
    command.env("TOKIO_WORKER_THREADS", "2").kill_on_drop(true);
    command.stdout(Stdio::piped()).stderr(Stdio::null());
    let (_server, address) = started(command).await;
    let import = async |target, table: &str| {
        try_request(address, "POST", target, OWNER, table).await.expect("the server responds")
    };
    let rows: String = (0..1_800_000).map(|page| format!("/post/{page},12\n")).collect();
    let too_many = format!("page,views\n{rows}");
    for target in ["/counters?dry_run", "/counters"] {
        assert_eq!(import(target, &too_many).await.status, 409, "{target}");
    }
    let json = format!("[{}]", r#"{"path":"/a","views":1},"#.repeat(1_250_000));
    for one_row in
        [",".repeat(17_000_000), json, "/a,1\n".to_owned() + &"\"\n\",,,,,,".repeat(500_000)]
    {
        let answer = import("/counters", &one_row).await;
        assert_eq!(answer.status, 400);
        assert!(answer.text().contains("longer than 1 MB"), "{}", answer.text());
    }
    // Each parameter gets a note of its own, so the answer is far longer than the table.
    let row =
        |row| format!("/?{},1\n", (0..100).map(|at| format!("{row}-{at}&")).collect::<String>());
    let answer = import("/counters", &(0..500).map(row).collect::<String>()).await;
    assert_eq!(answer.status, 200);
    assert_eq!(answer.text().matches("in the address is ignored").count(), 50_000);
    assert!(answer.text().contains(r#""name":"page-/","value":"500""#));
}

/// The tables are short, so that a debug build imports them within seconds. They are sent at once, as a script may.
#[cfg(target_os = "linux")]
#[tokio::test]
async fn repeated_imports_take_no_more_memory_than_one() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let store = format!("--store={}", folder.path().join("counter").display());
    let options = [&store, "--public-tallies=page-*", "--counter-secret=0123456789abcdef"];
    let (program, address) = start_with(&options).await;
    let import = async |count: usize| {
        let name = "x".repeat(500);
        let table: String = (0..200).map(|page| format!("/{page}/{name},{count}\n")).collect();
        let answer = try_request(address, "POST", "/counters", OWNER, &table).await;
        assert_eq!(answer.expect("the server responds").status, 200);
    };
    // This is the figure that `prlimit --data` caps.
    let memory = || crate::program::memory(&program, "VmData");
    import(1).await;
    import(2).await;
    let before = memory();
    futures_util::future::join_all((3..7).map(import)).await;
    assert!(memory() < before + 2_000_000, "{before} bytes became {}", memory());
}
