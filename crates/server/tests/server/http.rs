//! Tests of requests as clients really send them, and of what RFC 9112 and RFC 6455 demand.

use std::process::Stdio;

use server::Config;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::process::Command;
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::protocol::CloseFrame;

use crate::counter::{config, json, post, start};
use crate::nodes::version_of;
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

/// The first version of promtool that nobody has tried. It may have new lints.
const UNTRIED_PROMTOOL: [u32; 2] = [3, 6];

#[tokio::test]
async fn promtool_accepts_the_metrics_but_for_released_names_in_its_old_versions() {
    let folder = tempfile::tempdir().expect("a folder");
    let metrics = Some(([127, 0, 0, 1], 0).into());
    let server = TestServer::start(Config { metrics, ..config(folder.path()) });
    let metrics = server.metrics.expect("the config asks for them");
    let response = crate::support::request(metrics, "GET", "/metrics", &[("Accept", "*/*")]).await;
    let text = response.text();
    assert!(text.contains("# TYPE seesaw_build_info gauge\n"), "{text}");
    assert!(text.contains("\nseesaw_gossip_ignored_total 0\n"), "{text}");
    let types = text.lines().filter_map(|line| line.strip_prefix("# TYPE "));
    for counter in types.filter_map(|line| line.strip_suffix(" counter")) {
        assert!(!counter.contains("_counter_"), "{counter}");
    }
    let mut promtool = Command::new("promtool");
    promtool.args(["check", "metrics"]).stdin(Stdio::piped()).stderr(Stdio::piped());
    let Ok(mut promtool) = promtool.spawn() else {
        return harness::skip::because("there is no promtool on PATH");
    };
    promtool.stdin.take().expect("it is piped").write_all(&response.body).await.expect("it reads");
    let output = within(promtool.wait_with_output()).await.expect("it can be waited for");
    let objections = String::from_utf8(output.stderr).expect("it is text");
    // For metrics that it can't parse, promtool has another exit code.
    let has_only_lints = output.status.code() == Some(3);
    if has_only_lints && version_of("promtool") >= UNTRIED_PROMTOOL.to_vec() {
        return harness::skip::because(&format!("this promtool may have new lints: {objections}"));
    }
    let released = ["entries", "keys", "nodes", "ready", "slots"];
    let old = released.map(|name| format!("seesaw_counter_{name} {OLD_OBJECTION}\n")).concat();
    assert!(output.status.success() || objections == old, "{objections}");
}
