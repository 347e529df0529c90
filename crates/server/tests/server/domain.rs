//! Tests of `--domain` against pebble, the ACME authority for tests.

use std::fs;
use std::future::ready;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::Path;
use std::process::Command;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use harness::{NameServer, Process, http};
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Request, Response};
use hyper_util::rt::TokioIo;
use serde_json::json;
use tempfile::TempDir;
use tokio::net::{TcpListener, TcpStream};
use tokio::process::Child;
use tokio_rustls::TlsAcceptor;
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio_rustls::rustls::{ServerConfig, crypto::ring};

use crate::program::{log_until, program, start_with};
use crate::support::{over_tls_to, request, within};

const DOMAIN: &str = "seesaw.test";

const NAME_SERVER: &str = "pebble-challtestsrv";

/// The validity of certificates, in seconds: one that no test outlasts, and one with a renewal after 6 s.
const LONG_S: u32 = 86_400;
const SHORT_S: u32 = 9;

/// An authority that can be started and stopped, and the state of a server that uses it.
struct World {
    folder: TempDir,
    directory: SocketAddr,
    management: SocketAddr,
    /// Where the authority looks for the answer to its challenge.
    http: SocketAddr,
    /// pebble, and the name server that tells it that all names lead to this machine.
    programs: Vec<Process>,
}

/// A running server.
struct Public {
    process: Child,
    address: SocketAddr,
}

impl World {
    /// `None`, with a message, if there is no pebble that the tests can use.
    fn new() -> Option<Self> {
        if !cfg!(unix) || Command::new("pebble").arg("-h").output().is_err() {
            harness::skip::because("there is no pebble for Unix on PATH");
            return None;
        }
        if let Err(error) = NameServer::find(NAME_SERVER) {
            harness::skip::because(&format!("{error:#}"));
            return None;
        }
        Some(Self::without_pebble())
    }

    fn without_pebble() -> Self {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let own = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).expect("a key");
        for (name, pem) in [("crt", own.cert.pem()), ("key", own.signing_key.serialize_pem())] {
            fs::write(folder.path().join(name), pem).expect("the folder is writable");
        }
        let [directory, management, http] = [(); 3].map(|()| spare_address());
        Self { folder, directory, management, http, programs: Vec::new() }
    }

    fn path(&self, name: &str) -> String {
        self.folder.path().join(name).display().to_string()
    }

    /// Starts the authority, and returns the root of the certificates that it issues.
    async fn start_authority(&mut self, validity_s: u32) -> CertificateDer<'static> {
        let config = json!({ "pebble": {
            "listenAddress": self.directory, "managementListenAddress": self.management,
            "certificate": self.path("crt"), "privateKey": self.path("key"),
            "httpPort": self.http.port(),
            // pebble 2.6 reads only the first of these two, and pebble 2.10 only the second.
            "certificateValidityPeriod": validity_s,
            "profiles": { "default": { "validityPeriod": validity_s } },
        }});
        fs::write(self.path("pebble.json"), config.to_string()).expect("the folder is writable");
        let dns = spare_address();
        let names = NameServer::find(NAME_SERVER).expect("it was found before");
        self.programs.push(names.start(dns).expect("it starts"));
        let mut pebble = Command::new("pebble");
        pebble.arg("-config").arg(self.path("pebble.json")).arg(format!("-dnsserver={dns}"));
        // By default it pauses and refuses requests at random.
        pebble.env("PEBBLE_VA_NOSLEEP", "1").env("PEBBLE_WFE_NONCEREJECT", "0");
        let pebble = Process::start(&mut pebble).expect("it was found before");
        for address in [self.directory, self.management] {
            pebble.wait_for_port(address.port()).expect("it starts");
        }
        self.programs.push(pebble);
        let own = CertificateDer::from_pem_file(self.path("crt")).expect("it is PEM");
        let (_, root) = get(self.management, "127.0.0.1", &own, "/roots/0").await;
        CertificateDer::from_pem_slice(&root.body).expect("the response has the root")
    }

    /// Plays an authority that answers each signed request with an error.
    async fn start_refusing_authority(&self, status: u16, retry_after: &'static str, body: String) {
        let listener = TcpListener::bind(self.directory).await.expect("the port is spare");
        let tls = acceptor(&self.path("crt"), &self.path("key"));
        let url = format!("https://{}/", self.directory);
        let directory = json!({ "newNonce": url, "newAccount": url, "newOrder": url }).to_string();
        let respond = service_fn(move |request: Request<Incoming>| {
            let response = Response::builder().header("Replay-Nonce", "once");
            ready(match request.method().as_str() {
                "POST" => {
                    response.status(status).header("Retry-After", retry_after).body(body.clone())
                }
                _ => response.body(directory.clone()),
            })
        });
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                let Ok(stream) = tls.accept(stream).await else { continue };
                let http = http1::Builder::new();
                tokio::spawn(http.serve_connection(TokioIo::new(stream), respond.clone()));
            }
        });
    }

    fn stop_authority(&mut self) {
        self.programs.clear();
    }

    async fn start_server(&self) -> Public {
        self.start_server_at(self.http.port()).await
    }

    async fn start_server_at(&self, http_port: u16) -> Public {
        let (process, address) = start_with(&[
            "--listen=127.0.0.1",
            &format!("--domain={DOMAIN}"),
            &format!("--http-port={http_port}"),
            &format!("--state={}", self.path("state")),
            &format!("--acme-directory=https://{}/dir", self.directory),
            &format!("--acme-roots={}", self.path("crt")),
            "--acme-email=operator@seesaw.test",
        ])
        .await;
        Public { process, address }
    }
}

impl Public {
    /// The log up to the next line with this text.
    async fn log_until(&mut self, text: &str) -> String {
        log_until(&mut self.process, text).await
    }

    /// The server's certificate, which must be valid for the domain below this root.
    async fn certificate(&self, root: &CertificateDer<'static>) -> Vec<u8> {
        let (certificate, response) = get(self.address, DOMAIN, root, "/healthz").await;
        assert!(response.header("strict-transport-security").is_some());
        assert_eq!(response.text(), "ok");
        certificate
    }

    async fn stop(mut self) {
        self.process.kill().await.expect("it runs");
    }
}

/// The server's side of TLS, with a certificate and its key in two files.
pub(crate) fn acceptor(certificate: &str, key: &str) -> TlsAcceptor {
    let chain = vec![CertificateDer::from_pem_file(certificate).expect("it is PEM")];
    let config = ServerConfig::builder_with_provider(ring::default_provider().into())
        .with_safe_default_protocol_versions()
        .expect("the provider has them")
        .with_no_client_auth()
        .with_single_cert(chain, PrivateKeyDer::from_pem_file(key).expect("it is PEM"));
    Arc::new(config.expect("the key fits")).into()
}

/// An address at which nobody listens, and that stays free while the authority is down: its port is below those
/// that the system gives to other tests.
fn spare_address() -> SocketAddr {
    static TRIED: AtomicU32 = AtomicU32::new(0);
    loop {
        let number = std::process::id() % 200 * 100 + TRIED.fetch_add(1, Ordering::Relaxed);
        let port = u16::try_from(10_000 + number).expect("some port is free");
        if let Ok(listener) = std::net::TcpListener::bind((Ipv4Addr::LOCALHOST, port)) {
            return listener.local_addr().expect("it is bound");
        }
    }
}

/// The certificate of a server, and its response.
async fn get(
    address: SocketAddr,
    name: &'static str,
    root: &CertificateDer<'static>,
    path: &str,
) -> (Vec<u8>, http::Response) {
    let stream = TcpStream::connect(address).await.expect("the server listens");
    let stream = over_tls_to(stream, name.try_into().expect("a name"), root.clone()).await;
    let mut stream = stream.expect("the certificate is valid");
    let response = within(http::Request::new("GET", name, path).exchange(&mut stream, b"")).await;
    let chain = stream.get_ref().1.peer_certificates().expect("the handshake is done");
    (chain[0].to_vec(), response.expect("the server responds"))
}

#[tokio::test]
async fn the_first_start_obtains_a_certificate_and_a_restart_asks_for_none() {
    let Some(mut world) = World::new() else { return };
    let root = world.start_authority(LONG_S).await;
    let mut server = world.start_server().await;
    server.log_until("a new certificate is served").await;
    let first = server.certificate(&root).await;
    let redirect = request(world.http, "GET", "/a?b=c", &[]).await;
    let target = format!("https://{DOMAIN}:{}/a?b=c", server.address.port());
    assert_eq!(redirect.status, 308);
    assert_eq!(redirect.header("location"), Some(&*target));
    let unasked = request(world.http, "GET", "/.well-known/acme-challenge/other", &[]).await;
    assert_eq!(unasked.status, 404);
    server.stop().await;

    let mut server = world.start_server().await;
    assert_eq!(server.certificate(&root).await, first);
    // An order is in the log before the first request is served.
    crate::program::signal(&server.process, "-TERM").await;
    let log = server.log_until("stopping").await;
    assert!(log.contains("the stored certificate"), "{log}");
    assert!(!log.contains("ordering"), "{log}");
}

#[tokio::test]
async fn a_certificate_is_renewed_before_it_ends_and_the_new_one_is_kept() {
    let Some(mut world) = World::new() else { return };
    world.start_authority(SHORT_S).await;
    let mut server = world.start_server().await;
    server.log_until("a new certificate is served").await;
    // Each run of pebble has a root of its own, and knows no account.
    world.stop_authority();
    server.log_until("the authority can't be reached").await;
    let root = world.start_authority(LONG_S).await;
    server.log_until("a new certificate is served").await;
    let renewed = server.certificate(&root).await;
    server.stop().await;

    world.stop_authority();
    assert_eq!(world.start_server().await.certificate(&root).await, renewed);
}

#[tokio::test]
async fn a_failed_renewal_says_when_the_certificate_expires() {
    let world = World::without_pebble();
    let mut server = world.start_server().await;
    let log = server.log_until("no certificate was obtained").await;
    assert!(!log.contains("valid_until"), "{log}");
    server.stop().await;
    let mut params = rcgen::CertificateParams::new([DOMAIN.to_owned()]).expect("it is a name");
    params.not_after = rcgen::date_time_ymd(2020, 4, 1);
    let key = rcgen::KeyPair::generate().expect("a key");
    let pem = key.serialize_pem() + &params.self_signed(&key).expect("it can sign").pem();
    let authority = format!("127.0.0.1-{}-dir", world.directory.port());
    let stored = world.path(&format!("state/acme/{authority}/{DOMAIN}.pem"));
    fs::write(stored, pem).expect("the server has made the folder");

    let log = world.start_server().await.log_until("no certificate was obtained").await;

    let warning = log.lines().last().expect("the log has the warning");
    assert!(warning.contains("01 Apr 2020"), "{warning}");
}

#[tokio::test]
async fn while_the_authority_is_down_the_server_says_so_and_tries_again() {
    let Some(mut world) = World::new() else { return };
    let mut server = world.start_server().await;
    server.log_until("the authority can't be reached").await;
    let response = request(world.http, "GET", "/", &[]).await;
    assert_eq!(response.status, 503, "{response:?}");
    assert!(response.text().contains("no certificate"), "{response:?}");
    let root = world.start_authority(LONG_S).await;
    server.log_until("a new certificate is served").await;
    server.certificate(&root).await;
}

#[tokio::test]
async fn a_closed_port_is_reported_with_the_authoritys_reason_and_a_long_pause() {
    let Some(mut world) = World::new() else { return };
    world.start_authority(LONG_S).await;
    let log = world.start_server_at(0).await.log_until("port 80 must be open").await;
    assert!(log.contains("connection refused"), "{log}");
    assert!(log.contains("60s"), "{log}");
}

#[tokio::test]
async fn each_refusal_is_named_and_the_server_waits_as_it_is_told() {
    let problem =
        |kind| json!({ "type": format!("urn:ietf:params:acme:error:{kind}") }).to_string();
    for (status, retry_after, body, advice, pause) in [
        (429, "122400", problem("rateLimited"), "rate limit", "=122400s"),
        (429, "", "<h1>Slow down</h1>".into(), "rate limit", "=3600s"),
        (503, "7200", "<h1>Maintenance</h1>".into(), "out of service", "=7200s"),
        (500, "", problem("serverInternal"), "out of service", "=10s"),
        (400, "", problem("dns"), "DNS records", "=60s"),
        (400, "", problem("invalidContact"), "rejects", "=3600s"),
        (404, "", "<h1>Not found</h1>".into(), "--acme-directory", "=60s"),
    ] {
        let world = World::without_pebble();
        world.start_refusing_authority(status, retry_after, body).await;
        let log = world.start_server().await.log_until("no certificate was obtained").await;
        assert!(log.contains(advice), "{log}");
        assert!(log.contains(pause), "{log}");
        assert!(!log.contains("port 80 must"), "{log}");
    }
}

#[tokio::test]
async fn an_authority_that_is_not_trusted_is_not_called_unreachable() {
    let world = World::without_pebble();
    let other = World::without_pebble();
    world.start_refusing_authority(500, "", String::new()).await;
    fs::copy(other.path("crt"), world.path("crt")).expect("the folder is writable");
    let log = world.start_server().await.log_until("no certificate was obtained").await;
    assert!(log.contains("--acme-roots"), "{log}");
    assert!(log.contains("invalid peer certificate"), "{log}");
}

#[tokio::test]
async fn a_server_that_could_not_keep_its_certificate_does_not_start() {
    let nobody = format!("--acme-directory=https://{}:1/dir", Ipv4Addr::LOCALHOST);
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("Cargo.toml");
    for (option, reason) in [
        (format!("--state={}", file.display()), "`--state` names the folder"),
        ("--self-signed".to_owned(), "--self-signed"),
    ] {
        let options = ["--domain", DOMAIN, "--port=0", "--http-port=0", &nobody, &option];
        let output = within(program(&options).output()).await.expect("the program starts");
        let message = String::from_utf8_lossy(&output.stderr);
        assert!(!output.status.success(), "{message}");
        assert!(message.contains(reason), "{message}");
    }
}

#[cfg(unix)]
#[tokio::test]
async fn a_cdn_that_forwards_https_to_the_plain_port_is_in_the_log_once() {
    for (header, warnings) in [
        (("X-Forwarded-Proto", "https"), 1),
        (("Forwarded", "for=203.0.113.5;proto=https"), 1),
        (("X-Forwarded-Proto", "http"), 0),
    ] {
        let world = World::without_pebble();
        let mut server = world.start_server().await;

        for _ in 0..2 {
            request(world.http, "GET", "/", &[header]).await;
        }
        crate::program::signal(&server.process, "-TERM").await;

        let log = server.log_until("stopping").await;
        assert_eq!(log.matches("make it connect with HTTPS").count(), warnings, "{log}");
    }
}
