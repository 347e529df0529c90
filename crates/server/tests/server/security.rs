//! Tests of TLS, origins and security headers, over real sockets.

use std::path::Path;
use std::time::Duration;

use broker::Rate;
use futures_util::{SinkExt, StreamExt};
use server::{AllowedOrigins, CertificateFiles, CertificateSource, Config};
use tokio::net::TcpStream;
use tokio_tungstenite::client_async;
use tokio_tungstenite::tungstenite::Message;

use crate::support::{
    Client, Request, Response, TestServer, connect_from, lacks_loopback_addresses, over_tls,
    request, within,
};

fn files(folder: &Path) -> CertificateFiles {
    CertificateFiles { certificate: folder.join("cert.pem"), key: folder.join("key.pem") }
}

/// The response to a request over TLS, by a client that trusts only `certificate`.
pub(crate) async fn get_over_tls(
    address: std::net::SocketAddr,
    path: &str,
    certificate: &Path,
) -> std::io::Result<Response> {
    let stream = TcpStream::connect(address).await?;
    let stream = over_tls(stream, address.ip(), certificate).await?;
    within(Request::new("GET", address, path).exchange(stream, b"")).await
}

#[tokio::test]
async fn a_certificate_that_the_server_signs_is_accepted_by_who_trusts_it() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let files = files(folder.path());
    let tls = Some(CertificateSource::SelfSigned(Some(files.clone())));
    let server = TestServer::start(Config { tls, ..Config::default() });
    let response = get_over_tls(server.address, "/healthz", &files.certificate).await;
    let response = response.expect("the certificate is valid for the address");
    assert_eq!(response.status, 200);
    assert_eq!(response.text(), "ok");
    assert_eq!(response.header("strict-transport-security"), None);

    let other = tempfile::tempdir().expect("a temporary folder");
    let other = self::files(other.path());
    let tls = Some(CertificateSource::SelfSigned(Some(other.clone())));
    let _other = TestServer::start(Config { tls, ..Config::default() });
    let refused = get_over_tls(server.address, "/healthz", &other.certificate).await;
    assert!(refused.is_err(), "another certificate is not this server's");
}

/// The HSTS header that a visitor gets who has opened `https://HOST/`, and was forwarded to the server's port.
async fn hsts_at(host: &str, server: &TestServer, certificate: &Path) -> Option<String> {
    let stream = TcpStream::connect(server.address).await.expect("the server listens");
    let stream = over_tls(stream, server.address.ip(), certificate).await;
    let stream = stream.expect("the certificate is in use");
    let response = within(Request::new("GET", host, "/healthz").exchange(stream, b"")).await;
    let response = response.expect("the server responds");
    assert_eq!(response.status, 200, "{host}");
    response.header("strict-transport-security").map(str::to_owned)
}

#[tokio::test]
async fn only_visitors_of_port_443_are_told_to_stay_with_tls() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let files = files(folder.path());
    let tls = Some(CertificateSource::SelfSigned(Some(files.clone())));
    let self_signed = TestServer::start(Config { tls, ..Config::default() });
    let tls = Some(CertificateSource::Files(files.clone()));
    let server = TestServer::start(Config { tls, ..Config::default() });

    for host in ["games.example", "games.example:443", "[2001:db8::8443]", "[::1]:443"] {
        let hsts = hsts_at(host, &server, &files.certificate).await;
        assert_eq!(hsts.as_deref(), Some("max-age=63072000"), "{host}");
        assert_eq!(hsts_at(host, &self_signed, &files.certificate).await, None, "{host}");
    }
    for host in ["games.example:8443", "games.example:4430", "[2001:db8::443]:8443", ""] {
        assert_eq!(hsts_at(host, &server, &files.certificate).await, None, "{host}");
    }
}

#[tokio::test]
async fn a_renewed_certificate_is_served_within_a_minute_without_a_signal() {
    let folders = [(); 2].map(|()| tempfile::tempdir().expect("a temporary folder"));
    let [served, renewed] = folders.each_ref().map(|folder| files(folder.path()));
    for files in [&served, &renewed] {
        let tls = Some(CertificateSource::SelfSigned(Some(files.clone())));
        TestServer::start(Config { tls, ..Config::default() }).stop().await;
    }
    let tls = Some(CertificateSource::Files(served.clone()));
    let server = TestServer::start(Config { tls, ..Config::default() });
    let is_renewed =
        async || get_over_tls(server.address, "/healthz", &renewed.certificate).await.is_ok();
    assert!(!is_renewed().await);

    std::fs::copy(&renewed.certificate, &served.certificate).expect("the folder is writable");
    std::fs::copy(&renewed.key, &served.key).expect("the folder is writable");
    tokio::time::pause();
    tokio::time::advance(Duration::from_secs(40)).await;
    tokio::time::resume();

    within(async { while !is_renewed().await {} }).await;
}

#[tokio::test]
async fn players_are_introduced_over_the_servers_own_tls() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let files = files(folder.path());
    let tls = Some(CertificateSource::SelfSigned(Some(files.clone())));
    let server = TestServer::start(Config { tls, ..Config::default() });
    let stream = TcpStream::connect(server.address).await.expect("the server listens");
    let stream = over_tls(stream, server.address.ip(), &files.certificate).await;
    let stream = stream.expect("the certificate is trusted");
    let url = format!("wss://{}/peerjs?key=peerjs&id=alice&token=t", server.address);
    let (mut alice, _) = within(client_async(url, stream)).await.expect("the handshake succeeds");
    let offer = Message::text(r#"{"type":"OFFER","dst":"alice"}"#);
    within(alice.send(offer)).await.expect("it is open");
    for kind in ["OPEN", "OFFER"] {
        let message = within(alice.next()).await.expect("it is open").expect("a message");
        assert!(message.to_text().expect("text").contains(kind), "{message}");
    }
}

#[tokio::test]
async fn an_address_can_not_keep_the_server_busy_with_handshakes() {
    if lacks_loopback_addresses() {
        return;
    }
    let folder = tempfile::tempdir().expect("a temporary folder");
    let files = files(folder.path());
    let tls = Some(CertificateSource::SelfSigned(Some(files.clone())));
    let source_rate = Rate { burst_bytes: 30_000, bytes_per_second: 1 };
    let realm = broker::Config { source_rate, ..broker::Config::default() };
    let server = TestServer::start(Config { tls, realm, ..Config::default() });
    let connect = async |from: [u8; 4]| {
        let stream = connect_from(from.into(), server.address).await;
        over_tls(stream, server.address.ip(), &files.certificate).await.is_ok()
    };
    assert!(connect([127, 0, 0, 1]).await);
    within(async { while connect([127, 0, 0, 1]).await {} }).await;
    assert!(connect([127, 0, 0, 2]).await, "another address has its own limit");
}

#[tokio::test]
async fn an_open_connection_that_sends_nothing_does_not_keep_a_tls_server_from_stopping() {
    let tls = Some(CertificateSource::SelfSigned(None));
    let server = TestServer::start(Config { tls, ..Config::default() });
    let _silent = TcpStream::connect(server.address).await.expect("the server listens");
    server.stop().await;
}

#[tokio::test]
async fn every_response_restricts_what_pages_may_do() {
    let server = TestServer::start(Config::default());
    for path in ["/", "/healthz", "/nothing", "/peerjs/id"] {
        let response = server.get(path, &[]).await;
        let expected = [
            ("x-content-type-options", "nosniff"),
            ("referrer-policy", "no-referrer"),
            ("cross-origin-opener-policy", "same-origin"),
            ("cross-origin-resource-policy", "same-origin"),
        ];
        for (name, value) in expected {
            assert_eq!(response.header(name), Some(value), "{path}");
        }
        let permissions = response.header("permissions-policy").expect("it is set");
        assert!(permissions.contains("camera=()"), "{permissions}");
        assert_eq!(response.header("strict-transport-security"), None);
    }
}

#[tokio::test]
async fn json_gets_only_the_headers_that_protect_it() {
    let server = TestServer::start(Config::default());
    let response = server.get("/ice", &[]).await;
    let expected = [
        ("content-type", Some("application/json")),
        ("x-content-type-options", Some("nosniff")),
        ("cross-origin-opener-policy", Some("same-origin")),
        ("cross-origin-resource-policy", Some("same-origin")),
        ("referrer-policy", None),
        ("permissions-policy", None),
    ];
    for (name, value) in expected {
        assert_eq!(response.header(name), value, "{name}");
    }
}

#[tokio::test]
async fn sockets_of_other_origins_are_refused_if_origins_are_listed() {
    let origins = vec!["https://a.example".parse().expect("an origin")];
    let origins = AllowedOrigins::only(origins);
    let server = TestServer::start(Config { origins, ..Config::default() });
    let url = format!("ws://{}/peerjs?key=peerjs&id=alice&token=t", server.address);
    let own = format!("http://{}", server.address);
    let foreign = [("Origin", "https://b.example")];
    let error = Client::open(&url, &foreign).await.err().expect("it is refused");
    assert!(error.to_string().contains("403"), "{error}");
    let allowed: [&[(&str, &str)]; 3] =
        [&[], &[("Origin", "https://a.example")], &[("Origin", &own)]];
    for headers in allowed {
        let mut alice = Client::open(&url, headers).await.expect("it is allowed");
        assert_eq!(alice.json().await["type"], "OPEN");
    }

    let id = |origin| async move {
        let headers = [("Origin", origin)];
        let response = request(server.address, "GET", "/peerjs/id", &headers).await;
        response.header("access-control-allow-origin").map(str::to_owned)
    };
    assert_eq!(id("https://a.example").await.as_deref(), Some("https://a.example"));
    let server = TestServer::start(Config::default());
    let response = server.get("/peerjs/id", &foreign).await;
    assert_eq!(response.header("access-control-allow-origin"), Some("https://b.example"));
}

#[tokio::test]
async fn a_browser_that_speaks_plain_http_is_led_to_tls() {
    let tls = Some(CertificateSource::SelfSigned(None));
    let server = TestServer::start(Config { tls, ..Config::default() });
    let response = request(server.address, "GET", "/", &[]).await;
    assert_eq!(response.status, 400);
    assert!(response.text().contains("location.protocol = \"https:\""), "{}", response.text());
}
