//! Tests that the debug log says once why each signalling socket was closed or refused, and gives nothing away.

use std::net::SocketAddr;

use seesaw_protocol::limits::SIGNAL_BYTES;
use tokio::io::{AsyncBufReadExt, BufReader, Lines};
use tokio::process::{Child, ChildStderr};
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::protocol::CloseFrame;

use crate::program::{signal, start_with};
use crate::support::{Client, Connection, request, within};

/// The tests put this into each token, join code and other text that must not be logged.
const SECRET: &str = "KTW482";

const CLOSED: &str = "closed a socket";
const REFUSED_CLIENT: &str = "refused a client";
const REFUSED_WEBSOCKET: &str = "refused a WebSocket";
const REFUSED_CONNECTION: &str = "refused a connection";

/// The program with its debug log. A test must expect every line that has a reason, so a repeated line fails it.
struct LoggingServer {
    child: Child,
    address: SocketAddr,
    log: Lines<BufReader<ChildStderr>>,
}

impl LoggingServer {
    async fn start(options: &[&str]) -> Self {
        let options = [&["--log=server=debug", "--listen=127.0.0.1"], options].concat();
        let (mut child, address) = start_with(&options).await;
        let log = BufReader::new(child.stderr.take().expect("it is piped")).lines();
        Self { child, address, log }
    }

    /// A client that the server has answered, with `OPEN` or with a refusal.
    async fn client(&self, id: &str) -> Client {
        self.client_with(&format!("key=peerjs&id={id}&token={SECRET}")).await
    }

    async fn client_with(&self, query: &str) -> Client {
        let mut client = Client::connect(self.address, query).await;
        client.text().await;
        client
    }

    /// Whether a handshake at `path` fails.
    async fn refuses(&self, path: &str, headers: &[(&'static str, &str)]) -> bool {
        let url = format!("ws://{}{path}?key=peerjs&id=a&token={SECRET}", self.address);
        Client::open(&url, headers).await.is_err()
    }

    /// The next line that contains `text`, or `None` at the end of the log. Checks all lines for secrets.
    async fn next_with(&mut self, text: &str) -> Option<String> {
        loop {
            let line = within(self.log.next_line()).await.expect("the log is text")?;
            assert!(!line.contains(SECRET), "{line}");
            let has_address_or_dump = line.contains("127.0.0.1") || line.contains('{');
            assert!(!(line.contains("DEBUG") && has_address_or_dump), "{line}");
            if line.contains(text) {
                return Some(line);
            }
        }
    }

    async fn assert_logs(&mut self, event: &str, reason: &str) {
        let line = self.next_with(" reason=").await.expect("the server runs");
        let is_expected = ["DEBUG", event, reason].iter().all(|text| line.contains(text));
        assert!(is_expected, "expected `{event}` and `{reason}` in: {line}");
    }

    /// Stops the server, which must log the end of its `open_sockets` and of no others.
    async fn stop(mut self, open_sockets: usize) {
        signal(&self.child, "-TERM").await;
        for _ in 0..open_sockets {
            self.assert_logs(CLOSED, "the server is stopping").await;
        }
        assert_eq!(self.next_with(" reason=").await, None);
    }
}

#[tokio::test]
async fn the_log_says_how_a_client_has_ended_its_socket() {
    let mut server = LoggingServer::start(&[]).await;
    let close =
        |code: u16| Message::Close(Some(CloseFrame { code: code.into(), reason: SECRET.into() }));
    for (message, reason) in [
        (Message::Close(None), "the client closed it"),
        (close(1001), "is going away (code 1001)"),
        (close(4321), "the client closed it (code 4321)"),
        (r#"{"type":"LEAVE"}"#.into(), "the client left"),
        (SECRET.into(), "invalid data: not a message"),
        ("x".repeat(SIGNAL_BYTES + 1).into(), "invalid data: message too long"),
    ] {
        let mut client = server.client("alice").await;
        client.send(message).await;
        server.assert_logs(CLOSED, reason).await;
    }
    server.client("alice").await.leave_at_once();
    server.assert_logs(CLOSED, "ended without a closing frame").await;
    server.client("alice").await.reset();
    server.assert_logs(CLOSED, "the connection failed: connection reset").await;
    server.stop(0).await;
}

#[tokio::test]
async fn a_socket_that_both_sides_close_is_logged_once() {
    let mut server = LoggingServer::start(&[]).await;
    let mut leaving = server.client("alice").await;
    leaving.send(r#"{"type":"LEAVE"}"#).await;
    leaving.send("not a message").await;
    server.assert_logs(CLOSED, "the client left").await;

    let old = server.client("bob").await;
    let _new = server.client("bob").await;
    old.leave_at_once();
    server.assert_logs(CLOSED, "replaced by a newer socket").await;
    server.stop(1).await;
}

#[tokio::test]
async fn the_log_says_why_a_client_is_refused() {
    for limit in ["--concurrent-limit", "--address-clients"] {
        let mut server = LoggingServer::start(&[limit, "1"]).await;
        let _alice = server.client("alice").await;
        for (query, reason) in [
            ("key=peerjs&id=bob", "lacks the key, the id or the token"),
            (&format!("key={SECRET}&id=bob&token=t"), "--key"),
            (&format!("key=peerjs&id=bob%0A{SECRET}&token=t"), "not printable"),
            ("key=peerjs&id=alice&token=t", "its id is taken"),
            ("key=peerjs&id=bob&token=t", limit),
        ] {
            server.client_with(query).await;
            server.assert_logs(REFUSED_CLIENT, reason).await;
        }
        server.stop(1).await;
    }
}

#[tokio::test]
async fn the_log_says_why_a_request_got_no_websocket() {
    let mut server = LoggingServer::start(&["--cors-origin=https://a.example"]).await;
    let path = format!("/peerjs?key=peerjs&id=a&token={SECRET}");
    assert_eq!(request(server.address, "GET", &path, &[]).await.status, 400);
    server.assert_logs(REFUSED_WEBSOCKET, "a proxy may not pass WebSockets on").await;
    let posted = request(server.address, "POST", &path, &[]).await;
    assert_eq!(posted.status, 405);
    assert_eq!(posted.header("allow"), Some("GET,HEAD"));
    server.assert_logs(REFUSED_WEBSOCKET, "no `Upgrade: websocket`").await;

    let other_origin = ("origin", "https://b.example");
    for (path, header, reason) in [
        ("/peerjs", ("connection", "close"), "`Connection: Upgrade`"),
        ("/peerjs", ("sec-websocket-version", "8"), "version 13"),
        ("/peerjs", ("host", "a@b"), "`Host`"),
        ("/peerjs", other_origin, "--cors-origin"),
        ("/elsewhere/peerjs", ("origin", "https://a.example"), "at its path"),
    ] {
        assert!(server.refuses(path, &[header]).await);
        server.assert_logs(REFUSED_WEBSOCKET, reason).await;
    }

    // Requests that have nothing to do with WebSockets are not logged, even if they are refused.
    assert_eq!(request(server.address, "GET", "/healthz", &[]).await.status, 200);
    assert_eq!(request(server.address, "POST", "/peerjs/id", &[other_origin]).await.status, 403);
    server.stop(0).await;
}

#[tokio::test]
async fn the_log_names_the_limit_on_connections() {
    for limit in ["--max-connections", "--address-connections"] {
        let mut server = LoggingServer::start(&[limit, "1"]).await;
        let _alice = server.client("alice").await;
        assert!(server.refuses("/peerjs", &[]).await);
        server.assert_logs(REFUSED_CONNECTION, limit).await;
        server.stop(1).await;
    }
}

#[tokio::test]
async fn the_log_names_the_rate_limit() {
    let limits = ["--address-burst=1", "--address-rate=1"];
    let mut server = LoggingServer::start(&limits).await;
    request(server.address, "GET", "/healthz", &[]).await;
    assert!(server.refuses("/peerjs", &[]).await);
    server.assert_logs(REFUSED_WEBSOCKET, "--address-rate").await;
    server.stop(0).await;

    // With TLS, the first connection uses up the limit before it has sent anything.
    let mut server = LoggingServer::start(&[limits[0], limits[1], "--self-signed"]).await;
    let _first = Connection::open(server.address).await;
    let _second = Connection::open(server.address).await;
    server.assert_logs(REFUSED_CONNECTION, "--address-rate").await;
    server.stop(0).await;
}

#[tokio::test]
async fn join_codes_do_not_appear_in_the_log() {
    let mut server = LoggingServer::start(&["--expire-timeout=100ms"]).await;
    let code = format!("seesaw-code-{SECRET}");
    let _old = server.client(&code).await;
    let mut keeper = server.client(&code).await;
    server.assert_logs(CLOSED, "replaced").await;
    keeper.send(r#"{"type":"OFFER","dst":"nobody"}"#).await;
    assert_eq!(keeper.json().await["type"], "EXPIRE");
    keeper.leave().await;
    server.assert_logs(CLOSED, "the client closed it").await;

    let mut newcomer = server.client("newcomer").await;
    newcomer.send(format!(r#"{{"type":"OFFER","dst":"{code}"}}"#)).await;
    let mut wrong_codes = 0;
    while newcomer.json().await["type"] == "EXPIRE" {
        wrong_codes += 1;
        newcomer.send(format!(r#"{{"type":"OFFER","dst":"{code}{wrong_codes}"}}"#)).await;
    }
    server.assert_logs(REFUSED_CLIENT, "too many join codes").await;
    server.stop(0).await;
}

#[tokio::test]
async fn an_id_can_not_pass_for_other_fields_of_its_line() {
    let mut server = LoggingServer::start(&[]).await;
    let _client = server.client("a%22+socket%3D%239").await;
    let line = server.next_with("registered").await.expect("the server runs");
    assert!(line.ends_with(r#"socket=#1 id="a\" socket=#9""#), "{line}");
}

mod slow {
    use super::*;

    #[tokio::test]
    async fn an_idle_connection_is_not_logged_as_a_failure() {
        let mut server = LoggingServer::start(&[]).await;
        let _idle = Connection::open(server.address).await;
        let line = server.next_with("DEBUG server::http").await.expect("the server runs");
        assert!(line.ends_with("closed an idle HTTP connection"), "{line}");
    }

    #[tokio::test]
    async fn the_log_says_that_a_client_was_silent() {
        let mut server = LoggingServer::start(&[]).await;
        let _silent = server.client_with("key=peerjs&id=alice&token=t&lease=1").await;
        server.assert_logs(CLOSED, "the client was silent").await;
        server.stop(0).await;
    }
}
