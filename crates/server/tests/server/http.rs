//! Tests of requests as clients really send them, and of what RFC 9112 and RFC 6455 demand. The fast
//! path must answer each of them as the ordinary routes do.

use std::process::Stdio;

use broker::Rate;
use proptest::prelude::*;
use proptest::sample::{select, subsequence};
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;
use server::Config;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::process::Command;
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::protocol::CloseFrame;

use crate::counter::{config, json, post, start};
use crate::support::{Client, TestServer, within};

/// Sends bytes, closes its side, and returns all that is answered.
async fn exchange(server: &TestServer, bytes: &str) -> String {
    let mut stream = TcpStream::connect(server.address).await.expect("the server listens");
    stream.write_all(bytes.as_bytes()).await.expect("it is open");
    stream.shutdown().await.expect("it is open");
    let mut answer = Vec::new();
    // A connection that the server closes with unread bytes is reset after the response.
    let _ = within(stream.read_to_end(&mut answer)).await;
    String::from_utf8(answer).expect("responses are text")
}

/// The sorted lines of a response, without its date.
fn lines(response: &str) -> Vec<&str> {
    let mut lines: Vec<_> = response.lines().filter(|line| !line.starts_with("date: ")).collect();
    lines.sort_unstable();
    lines
}

/// A request that counts, or nearly does.
fn request() -> impl Strategy<Value = String> {
    let names =
        vec!["world", "world", "world", "visits", "moon", "", "..", "w%6Frld", "a#b", "a<b"];
    let actions = vec!["increment", "increment", "decrement", "increment/"];
    let queries = vec!["", "", "?", "?amount=3", "?amount=0", "?by=2", "?amount=100001", "?a=b#c"];
    let hosts = vec!["a", "a", "a", "[::1]:80", "", "a b", "a\r\nHost: b"];
    let headers = vec![
        "Connection: Keep-Alive\r\n",
        "Content-Length: 0\r\n",
        "Content-Length: 00\r\n",
        "Content-Type: application/json\r\n",
        "Expect:\r\n",
        "Idempotency-Key: a\r\n",
        "Idempotency-Key: \"a\"\r\n",
        "idempotency-key: b c\r\n",
        "Origin:\r\n",
        "Transfer-Encoding:\r\n",
        "Upgrade: h2c\r\n",
        "X-Other: ä\r\n",
        " folded\r\n",
    ];
    let parts = (select(names), select(actions), select(queries), select(hosts));
    (parts, subsequence(headers, 0..3)).prop_map(|((name, action, query, host), headers)| {
        let headers = headers.concat();
        format!("POST /counters/{name}/{action}{query} HTTP/1.1\r\nHost: {host}\r\n{headers}\r\n")
    })
}

/// Sends requests to two servers, of which only the first takes the fast path: the second one
/// does not expect an empty line before a request, which HTTP allows.
async fn compare(source_rate: Rate, requests: impl Iterator<Item = String>) -> Vec<String> {
    let folders = [(); 2].map(|()| tempfile::tempdir().expect("a temporary folder"));
    let [fast, ordinary] = folders.each_ref().map(|folder| {
        let mut config = config(folder.path());
        config.realm.source_rate = source_rate;
        TestServer::start(config)
    });
    let mut statuses = Vec::new();
    for request in requests {
        let mut answers =
            [exchange(&fast, &request).await, exchange(&ordinary, &format!("\r\n{request}")).await];
        for answer in &mut answers {
            // The wait depends on the clock.
            let wait = answer.lines().find(|line| line.starts_with("retry-after: "));
            *answer =
                wait.map_or_else(|| answer.clone(), |wait| answer.replace(wait, "retry-after"));
        }
        assert_eq!(lines(&answers[0]), lines(&answers[1]), "{request}");
        statuses.push(answers[0][9..12].to_owned());
    }
    statuses
}

#[tokio::test]
async fn the_fast_path_answers_exactly_as_the_router() {
    let mut runner = TestRunner::deterministic();
    let requests =
        (0..400).map(|_| request().new_tree(&mut runner).expect("any will do").current());
    let statuses = compare(Config::default().realm.source_rate, requests).await;
    for status in ["200", "400", "404", "409"] {
        assert!(statuses.iter().any(|seen| seen == status), "no request gets {status}");
    }
    let plain = "POST /counters/world/increment HTTP/1.1\r\nHost: a\r\n\r\n".to_owned();
    let slow = Rate { burst_bytes: 5_000, bytes_per_second: 1 };
    let statuses = compare(slow, std::iter::repeat_n(plain, 8)).await;
    assert_eq!((&*statuses[0], &*statuses[7]), ("200", "429"));
}

#[tokio::test]
async fn an_amount_in_the_body_counts_and_an_unknown_parameter_does_not() {
    let (server, _folder) = start();
    let up = "/counters/world/increment";
    assert_eq!(json(&post(&server, up, &[], "amount=3").await)["value"], "3");
    assert_eq!(post(&server, &format!("{up}?by=3"), &[], "").await.status, 400);
    assert_eq!(json(&post(&server, up, &[], r#"{"amount":4}"#).await)["value"], "7");
}

#[tokio::test]
async fn a_half_closed_request_is_answered() {
    let (server, _folder) = start();
    let request = "POST /counters/world/increment HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n";
    for count in 1..=10 {
        assert!(exchange(&server, request).await.contains(&format!(r#""value":"{count}""#)));
    }
}

#[tokio::test]
async fn only_http_1_0_may_leave_out_the_host() {
    let (server, _folder) = start();
    for (version, status) in [("1.1", " 400 "), ("1.0", " 200 ")] {
        let request = format!("POST /counters/world/increment HTTP/{version}\r\n\r\n");
        assert!(exchange(&server, &request).await.contains(status), "{version}");
    }
}

#[tokio::test]
async fn an_offer_of_http_2_gets_the_event_stream() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let connection_lifetime = std::time::Duration::ZERO;
    let server = TestServer::start(Config { connection_lifetime, ..config(folder.path()) });
    let request = "GET /counters/world/live HTTP/1.1\r\nHost: a\r\nUpgrade: h2c\r\n\
                   Connection: Upgrade, HTTP2-Settings\r\nHTTP2-Settings: AAMAAABk\r\n\r\n";
    assert!(exchange(&server, request).await.contains(r#"data: {"name":"world""#));
}

#[tokio::test]
async fn both_kinds_of_socket_repeat_the_code_of_a_close() {
    let (server, _folder) = start();
    for path in ["peerjs?key=peerjs&id=a&token=t", "counters/world/live"] {
        let url = format!("ws://{}/{path}", server.address);
        let mut socket = Client::open(&url, &[]).await.expect("the handshake succeeds");
        socket.text().await;
        socket
            .send(Message::Close(Some(CloseFrame { code: 4321.into(), reason: "".into() })))
            .await;
        assert_eq!(socket.close_code().await, Some(4321), "{path}");
    }
}

/// What old versions of promtool say about released names. Current ones apply this rule only to counters.
const OLD_OBJECTION: &str = "metric name should not include type 'counter'";

#[tokio::test]
async fn promtool_accepts_the_metrics_but_for_released_names_in_its_old_versions() {
    let (folder, metrics) =
        (tempfile::tempdir().expect("a folder"), Some(([127, 0, 0, 1], 0).into()));
    let server = TestServer::start(Config { metrics, ..config(folder.path()) });
    let metrics = server.metrics.expect("the config asks for them");
    let response = crate::support::request(metrics, "GET", "/metrics", &[("Accept", "*/*")]).await;
    let text = response.text();
    assert!(text.contains("# TYPE seesaw_build_info gauge\n"), "{text}");
    assert!(text.contains("\nseesaw_counter_ignored_total 0\n"), "{text}");
    let types = text.lines().filter_map(|line| line.strip_prefix("# TYPE "));
    for counter in types.filter_map(|line| line.strip_suffix(" counter")) {
        assert!(!counter.contains("_counter_"), "{counter}");
    }
    let mut promtool = Command::new("promtool");
    promtool.args(["check", "metrics"]).stdin(Stdio::piped()).stderr(Stdio::piped());
    let Ok(mut promtool) = promtool.spawn() else {
        return left_out::because("there is no promtool on PATH");
    };
    promtool.stdin.take().expect("it is piped").write_all(&response.body).await.expect("it reads");
    let output = within(promtool.wait_with_output()).await.expect("it can be waited for");
    let objections = String::from_utf8(output.stderr).expect("it is text");
    let released = ["entries", "ignored_total", "keys", "nodes", "ready", "slots"];
    let old = released.map(|name| format!("seesaw_counter_{name} {OLD_OBJECTION}\n")).concat();
    assert!(output.status.success() || objections == old, "{objections}");
}
