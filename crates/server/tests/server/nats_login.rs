//! Tests of the login at NATS: what is sent to it, and that no secret is in the log.

use std::net::Ipv4Addr;

use serde_json::Value;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpListener;

use crate::domain::acceptor;
use crate::nodes::{NATS, start_nats};
use crate::program::{log, log_until, program, start_with, started};
use crate::support::within;

/// The seed of a user whose private key is 32 zeros, and its public key.
const SEED: &str = "SUAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAEQ";
const PUBLIC_KEY: &str = "UA5WUJ54Z23KILLCUOUNAKTPBVZWKMQVO4O6EQ5GHLAERIMLLHNCTYM5";

/// The first bytes that a server with these options sends to a listener that greets as NATS does,
/// up to the end of a line; and the server's whole log until then.
async fn greeted(options: &[&str]) -> (Vec<u8>, String) {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.expect("a free port");
    let address = listener.local_addr().expect("it is bound").to_string();
    let options = options.iter().chain(&["--log=trace,async_nats=trace"]);
    let options: Vec<_> = options.map(|option| option.replace("ADDRESS", &address)).collect();
    let (child, _) = start_with(&options.iter().map(String::as_str).collect::<Vec<_>>()).await;
    let mut stream = BufReader::new(within(listener.accept()).await.expect("it connects").0);
    let info = b"INFO {\"auth_required\":true,\"nonce\":\"once\"}\r\n";
    stream.write_all(info).await.expect("it is open");
    // A client that fails to begin TLS closes the connection.
    let mut sent = Vec::from_iter(within(stream.read_u8()).await);
    if sent == b"C" {
        within(stream.read_until(b'\n', &mut sent)).await.expect("it is open");
    }
    (sent, log(child).await)
}

async fn login(options: &[&str]) -> Value {
    let (sent, log) = greeted(options).await;
    assert!(log.contains("async_nats"), "{log}");
    assert!(!log.contains("s3cret"), "{log}");
    assert!(!log.contains(SEED), "{log}");
    serde_json::from_slice(sent.strip_prefix(b"CONNECT ").expect("a login")).expect("it is JSON")
}

#[tokio::test]
async fn a_password_and_a_token_are_sent_and_never_logged() {
    let sent = login(&["--nats=nats://ana:s3cret%2F@ADDRESS"]).await;
    assert_eq!(sent["user"], "ana");
    assert_eq!(sent["pass"], "s3cret/");
    assert_eq!(login(&["--nats=nats://s3cret@ADDRESS"]).await["auth_token"], "s3cret");
    assert_eq!(login(&["--nats=ADDRESS", "--nats-token=s3cret"]).await["auth_token"], "s3cret");
}

#[tokio::test]
async fn credentials_and_an_nkey_are_read_as_windows_saves_them() {
    let file = tempfile::NamedTempFile::new().expect("a temporary file");
    let text = format!(
        "\u{feff}-----BEGIN NATS USER JWT-----\r\neyJa.b.c\r\n------END NATS USER JWT------\r\n\r\n\
         -----BEGIN USER NKEY SEED-----\r\n {SEED} \r\n------END USER NKEY SEED------"
    );
    std::fs::write(&file, text).expect("it is writable");
    let path = file.path().to_str().expect("text");
    let by_nkey = login(&["--nats=ADDRESS", "--nats-nkey", path]).await;
    let by_jwt = login(&["--nats=ADDRESS", "--nats-creds", path]).await;
    assert_eq!(by_nkey["nkey"], PUBLIC_KEY);
    assert_eq!(by_jwt["jwt"], "eyJa.b.c");
    assert!(by_nkey["sig"].is_string());
    assert_eq!(by_nkey["sig"], by_jwt["sig"]);
}

#[tokio::test]
async fn a_login_for_tls_goes_to_no_server_in_the_clear() {
    let (sent, _) = greeted(&["--nats=tls://ana:s3cret@127.0.0.1:0,nats://ADDRESS"]).await;
    assert!(!sent.starts_with(b"CONNECT"));
}

#[tokio::test]
async fn the_cause_of_a_failed_handshake_is_logged_once() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let [crt, key] = ["crt", "key"].map(|name| folder.path().join(name).display().to_string());
    for (name, ends_in, cause) in
        [("nats.example", 4000, "is not valid for"), ("127.0.0.1", 2000, "certificate expired")]
    {
        let mut params = rcgen::CertificateParams::new([name.to_owned()]).expect("a name");
        params.not_after = rcgen::date_time_ymd(ends_in, 1, 1);
        let pair = rcgen::KeyPair::generate().expect("a key");
        std::fs::write(&crt, params.self_signed(&pair).expect("it signs").pem()).expect("a file");
        std::fs::write(&key, pair.serialize_pem()).expect("a file");
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.expect("a free port");
        let url = format!("--nats=tls://{}", listener.local_addr().expect("it is bound"));
        let (child, _) = start_with(&[&url, "--nats-ca", &crt]).await;
        for _ in 0..4 {
            let mut stream = within(listener.accept()).await.expect("it connects").0;
            stream.write_all(b"INFO {\"tls_required\":true}\r\n").await.expect("it is open");
            assert!(within(acceptor(&crt, &key).accept(stream)).await.is_err());
        }
        let log = log(child).await;
        assert_eq!(log.matches(cause).count(), 1, "{log}");
    }
}

/// Writes a new certificate for `name` to `STEM.crt` and `STEM.key`. Returns the options with which NATS serves it.
fn issue(name: &str, stem: &std::path::Path) -> Vec<String> {
    let made = rcgen::generate_simple_self_signed([name.to_owned()]).expect("a certificate");
    let [crt, key] = ["crt", "key"].map(|ending| stem.with_extension(ending));
    std::fs::write(&crt, made.cert.pem()).expect("the folder is writable");
    std::fs::write(&key, made.signing_key.serialize_pem()).expect("the folder is writable");
    vec![
        "--tls".into(),
        format!("--tlscert={}", crt.display()),
        format!("--tlskey={}", key.display()),
    ]
}

#[tokio::test]
async fn a_changed_authority_is_used_and_an_unreadable_root_of_the_system_is_not() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let stem = folder.path().join("nats");
    let Some(mut nats) = start_nats(NATS, &issue("127.0.0.1", &stem)) else { return };
    let url = format!("--nats=tls://{}", nats.address);
    let mut command = program(&["--port=0", &url, "--nats-ca=nats.crt"]);
    command.current_dir(&folder).env("SSL_CERT_FILE", "missing");
    let (mut node, _) = started(command).await;
    log_until(&mut node, "connected to NATS").await;

    nats.process.kill().expect("it runs");
    issue("127.0.0.1", &stem);
    nats.restart().expect("it starts");

    log_until(&mut node, "connected to NATS").await;
}

#[tokio::test]
async fn an_authority_is_read_as_windows_saves_it() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let stem = folder.path().join("nats");
    let Some(nats) = start_nats(NATS, &issue("127.0.0.1", &stem)) else { return };
    let text = std::fs::read_to_string(stem.with_extension("crt")).expect("it exists");
    let wide: Vec<_> =
        format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    std::fs::write(&stem, wide).expect("the folder is writable");

    let options =
        [format!("--nats=tls://{}", nats.address), format!("--nats-ca={}", stem.display())];
    let (mut node, _) = start_with(&[&options[0], &options[1]]).await;

    log_until(&mut node, "connected to NATS").await;
}

/// The client ignores the servers that NATS announces before TLS begins, because anybody on the path could forge that
/// list. Before version 2.12, NATS does not repeat the list within TLS, so the manual says to list every server.
#[tokio::test]
async fn a_node_with_tls_fails_over_to_another_listed_server() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let stem = folder.path().join("nats");
    let tls = issue("localhost", &stem);
    let (Some(first), Some(mut second)) = (start_nats(NATS, &tls), start_nats(NATS, &tls)) else {
        return;
    };
    // The node chooses a server at random, and must begin at the first.
    second.process.kill().expect("it runs");
    let urls = [&first, &second].map(|nats| format!("tls://localhost:{}", nats.address.port()));
    let authority = format!("--nats-ca={}.crt", stem.display());
    let (mut node, _) = start_with(&["--nats", &urls.join(","), &authority]).await;
    log_until(&mut node, "joined the realm").await;
    second.restart().expect("it starts");

    first.process.kill().expect("it runs");

    log_until(&mut node, "NATS is lost").await;
    log_until(&mut node, "connected to NATS").await;
}
