//! Tests of the files in `deploy/`: that what they name exists, and that nginx with our
//! configuration works in front of the server.

use std::collections::BTreeSet;
use std::fs;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::process::Command;

use clap::CommandFactory;
use futures_util::{SinkExt, StreamExt};
use harness::Process;
use seesaw_protocol::peer::Channel;
use serde_json::Value;
use server::Cli;
use server::{CertificateFiles, CertificateSource, Config, TrustedProxies};
use tokio::net::TcpStream;
use tokio_rustls::client::TlsStream;
use tokio_tungstenite::tungstenite::client::IntoClientRequest;
use tokio_tungstenite::{WebSocketStream, client_async};

use crate::nodes::version_of;
use crate::program::start_with;
use crate::relay::frame;
use crate::support::{
    Request, Response, TestServer, connect_from, find, free_address, lacks_loopback_addresses,
    over_tls, request, within,
};

const SECRET: &str = "0123456789abcdef";

pub(crate) fn deploy(file: &str) -> String {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../deploy").join(file);
    fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// The words of a text that begin with `prefix` and go on with letters, digits and underscores.
fn words(text: &str, prefix: &str) -> BTreeSet<String> {
    let is_part = |c: char| c.is_ascii_alphanumeric() || c == '_';
    let words = text.split(|c| !is_part(c)).filter(|word| word.starts_with(prefix));
    words.map(str::to_owned).collect()
}

#[test]
fn every_variable_that_a_file_sets_is_one_of_an_option() {
    let command = Cli::command();
    let known: BTreeSet<_> = command
        .get_arguments()
        .filter_map(|option| option.get_env()?.to_str().map(str::to_owned))
        .collect();
    let mut found = 0;
    for file in ["Dockerfile", "compose.yaml", "seesaw-server.service", "grafana/prometheus.yml"] {
        for variable in words(&deploy(file), "SEESAW_") {
            assert!(known.contains(&variable), "{file}: {variable}");
            found += 1;
        }
    }
    assert!(found > 5, "{found}");
}

fn compose_value(name: &str) -> String {
    let compose = deploy("compose.yaml");
    let value = compose.lines().find_map(|line| line.trim().strip_prefix(name)?.strip_prefix(": "));
    value.unwrap_or_else(|| panic!("there is no {name}")).to_owned()
}

/// The value of a variable in the container, if `.env` does not set it.
pub(crate) fn compose_default(variable: &str) -> String {
    compose_value(variable).trim_end_matches('}').rsplit('-').next().unwrap_or_default().to_owned()
}

#[test]
fn the_compose_file_drops_no_variable_of_the_operator() {
    assert!(compose_value("env_file").contains("path: .env"));
    // What the file sets itself takes precedence over `env_file`.
    for variable in words(&deploy("compose.yaml"), "SEESAW_") {
        assert!(compose_value(&variable).contains(&format!("${{{variable}")), "{variable}");
    }
}

/// Compose 2.40 evaluates an inner variable even if the outer one is set.
#[test]
fn the_compose_file_demands_neither_name_of_the_domain_and_starts_no_server_without_one() {
    assert!(!compose_value("SEESAW_DOMAIN").contains('?'));
    let advice = compose_default("SEESAW_DOMAIN");
    let error = Cli::command().try_get_matches_from(["server", "--domain", &advice]).unwrap_err();
    assert!(error.to_string().contains("set DOMAIN"), "{error}");
}

#[test]
fn both_images_build_without_buildkit_and_run_the_server_alike() {
    let of_binary = deploy("Dockerfile");
    let of_source = deploy("../Dockerfile");
    // The classic builder does not reach the stage that would run this step.
    let classic = of_binary.replace("\nONBUILD COPY --chmod=0755 ", "\n");
    for feature in ["--chmod", "--mount", "--link", "<<", "# syntax"] {
        assert!(!classic.contains(feature), "{feature}");
        assert!(!of_source.contains(feature), "{feature}");
    }
    let settings = |file: &str| file.split_once("\nUSER ").expect("a user").1.to_owned();
    assert_eq!(settings(&of_binary), settings(&of_source));
    assert_eq!(settings(&of_binary), settings(&deploy("Containerfile")));
    assert!(settings(&of_binary).contains(" SEESAW_VOLUME=/data "));
    assert!(of_source.contains(concat!("rust:", env!("CARGO_PKG_RUST_VERSION"), "-")));
}

#[test]
fn buildkit_and_podman_make_a_downloaded_binary_executable() {
    for file in ["Dockerfile", "Containerfile"] {
        assert!(deploy(file).contains("COPY --chmod=0755 seesaw-server /"), "{file}");
    }
}

/// The counts and the certificate must outlast the container.
#[test]
fn the_compose_file_keeps_the_state_in_its_volume_and_opens_the_ports_of_a_domain() {
    let state = compose_default("SEESAW_STATE");
    assert_eq!(compose_value("volumes"), format!(r#"["counts:{state}"]"#));
    assert!(compose_default("SEESAW_STORE").starts_with(&format!("{state}/")));
    assert_eq!(compose_value("ports"), r#"["80:80", "443:443", "443:443/udp"]"#);
    assert!(!deploy("Dockerfile").contains("SEESAW_PORT"), "it would replace the domain's port");
}

#[tokio::test]
async fn every_metric_of_the_dashboard_exists() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let path = |name| folder.path().join(name).display().to_string();
    let node = free_address();
    let single = free_address();
    // The metrics of nodes exist even while NATS can't be reached. Only a single server counts its kept rooms.
    let nats = format!("--nats=nats://{}", free_address());
    let _servers = [
        start_with(&[&format!("--metrics={node}"), "--store", &path("store"), &nats]).await,
        start_with(&[&format!("--metrics={single}"), "--keep-rooms", &path("rooms")]).await,
    ];
    let of_single = request(single, "GET", "/metrics", &[]).await;
    let text = within(async {
        loop {
            let response = request(node, "GET", "/metrics", &[]).await;
            if response.text().contains("seesaw_nodes") {
                break [response.text(), of_single.text()].concat();
            }
        }
    })
    .await;
    let exported: BTreeSet<_> = text
        .lines()
        .filter(|line| !line.starts_with('#'))
        .filter_map(|line| line.split([' ', '{']).next())
        .collect();
    let dashboard: Value = serde_json::from_str(&deploy("grafana/seesaw.json")).expect("JSON");
    let panels = dashboard["panels"].as_array().expect("a list");
    let mut shown = BTreeSet::new();
    for target in panels.iter().flat_map(|panel| panel["targets"].as_array().expect("a list")) {
        let expression = target["expr"].as_str().expect("a query");
        let names = &words(expression, "seesaw_") | &words(expression, "process_");
        assert!(!names.is_empty(), "{expression}");
        shown.extend(names);
    }
    for name in &shown {
        let is_missing = !exported.contains(name.as_str());
        // Only Linux tells a process about itself in files.
        let is_elsewhere = name.starts_with("process_") && !cfg!(target_os = "linux");
        assert!(!is_missing || is_elsewhere, "{name} is not among {exported:?}");
    }
    let forgotten: Vec<_> = exported
        .iter()
        .filter(|name| name.starts_with("seesaw_") && !shown.contains(**name))
        .collect();
    assert!(forgotten.is_empty(), "{forgotten:?} have no panel");
}

/// The first version of systemd that nobody has tried. It may deprecate a setting, or rate the exposure differently.
const UNTRIED_SYSTEMD: u32 = 263;

#[test]
fn systemd_accepts_the_unit() {
    let Ok(found) = Command::new("systemd-analyze").arg("--version").output() else {
        harness::skip::because("there is no systemd-analyze");
        return;
    };
    assert!(found.status.success());
    let folder = tempfile::tempdir().expect("a temporary folder");
    // The program must exist where the unit says.
    let program = concat!('"', env!("CARGO_BIN_EXE_seesaw-server"), '"');
    let unit = deploy("seesaw-server.service").replace("/usr/local/bin/seesaw-server", program);
    let path = folder.path().join("seesaw-server.service");
    fs::write(&path, unit).expect("the folder is writable");
    let verified = Command::new("systemd-analyze").arg("verify").arg(&path).output();
    let verified = verified.expect("it was found");
    let text = String::from_utf8_lossy(&verified.stderr).into_owned();
    let about_us = text.lines().filter(|line| line.contains("seesaw-server")).collect::<Vec<_>>();
    let security = ["security", "--offline=true", "--threshold=25"];
    let checked = Command::new("systemd-analyze").args(security).arg(&path).output();
    let checked = checked.expect("it was found");
    let rating = String::from_utf8_lossy(&checked.stdout);

    let is_accepted = about_us.is_empty() && checked.status.success();
    if !is_accepted && version_of("systemd-analyze") >= vec![UNTRIED_SYSTEMD] {
        let overall = rating.lines().last().unwrap_or_default();
        return harness::skip::because(&format!(
            "this systemd may have new rules: {about_us:?} {overall}"
        ));
    }
    assert!(about_us.is_empty(), "{text}");
    assert!(checked.status.success(), "the exposure is above 2.5 of 10: {rating}");
}

/// nginx with our configuration, killed when this is dropped.
struct Nginx {
    _process: Process,
    address: SocketAddr,
    certificate: PathBuf,
    folder: tempfile::TempDir,
}

/// Starts nginx in front of a server; `None`, with a message, if there is no nginx.
async fn nginx(server: SocketAddr, change: impl Fn(String) -> String) -> Option<Nginx> {
    let Some((program, _)) = find("nginx", "-v").filter(|_| cfg!(unix)) else {
        harness::skip::because("there is no nginx for Unix on PATH");
        return None;
    };
    let folder = tempfile::tempdir().expect("a temporary folder");
    let path = |name: &str| folder.path().join(name);
    let files = CertificateFiles { certificate: path("crt"), key: path("key") };
    let tls = Some(CertificateSource::SelfSigned(Some(files)));
    drop(TestServer::start(Config { tls, ..Config::default() }));
    let address = free_address();
    let site = change(deploy("nginx.conf"))
        // The machine may have no IPv6.
        .replace("listen [::]:443 ssl;", "")
        .replace("listen 443 ssl", &format!("listen {address} ssl"))
        .replace("/etc/ssl/seesaw.crt", &path("crt").display().to_string())
        .replace("/etc/ssl/seesaw.key", &path("key").display().to_string())
        .replace("/var/log/nginx/error.log", &path("log").display().to_string())
        .replace("127.0.0.1:8080", &server.to_string());
    let temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]
        .map(|kind| format!("{kind}_temp_path {};\n", path(kind).display()))
        .concat();
    let pid = path("pid").display().to_string();
    let log = path("log").display().to_string();
    let config = format!(
        "daemon off; pid {pid}; error_log {log}; worker_processes 1;\n\
         events {{}}\nhttp {{\naccess_log {log};\n{temporary}{site}\n}}\n"
    );
    fs::write(path("nginx.conf"), config).expect("the folder is writable");
    let arguments = ["-c".into(), path("nginx.conf"), "-p".into(), path("")];
    let process = Process::start_group(program, arguments, folder.path()).expect("it was found");
    process.wait_for_port(address.port()).expect("nginx starts");
    Some(Nginx { _process: process, address, certificate: path("crt"), folder })
}

/// A TLS connection from an address of this machine.
async fn connect(nginx: &Nginx, from: Ipv4Addr) -> TlsStream<TcpStream> {
    let stream = connect_from(from, nginx.address).await;
    let stream = over_tls(stream, nginx.address.ip(), &nginx.certificate).await;
    stream.expect("the certificate is trusted")
}

/// A response through nginx.
async fn get(nginx: &Nginx, path: &str) -> Response {
    send(nginx, "GET", path, "").await
}

/// The response to a request of the counter's owner.
async fn send(nginx: &Nginx, method: &str, path: &str, body: &str) -> Response {
    let stream = connect(nginx, Ipv4Addr::LOCALHOST).await;
    let request = Request::new(method, nginx.address, path);
    let request = request.header("Authorization", format!("Bearer {SECRET}"));
    within(request.exchange(stream, body.as_bytes())).await.expect("nginx responds")
}

type Socket = WebSocketStream<TlsStream<TcpStream>>;

/// A signalling socket through nginx, from an address, with a header that lies about it.
async fn socket(nginx: &Nginx, path: &str, id: &str, from: [u8; 4]) -> Socket {
    let stream = connect(nginx, from.into()).await;
    let url = format!("wss://{}{path}peerjs?key=peerjs&id={id}&token=t", nginx.address);
    let mut request = url.into_client_request().expect("a URL");
    let lie = format!("203.0.113.{}", id.len());
    request.headers_mut().insert("x-forwarded-for", lie.parse().expect("a header"));
    let origin = format!("https://{}", nginx.address);
    request.headers_mut().insert("origin", origin.parse().expect("a header"));
    within(client_async(request, stream)).await.expect("the handshake succeeds").0
}

async fn json(socket: &mut Socket) -> Value {
    let message = within(socket.next()).await.expect("it is open").expect("a message");
    serde_json::from_str(message.to_text().expect("text")).expect("JSON")
}

fn behind_nginx() -> Config {
    let networks = vec!["127.0.0.1/32".parse().expect("a network")];
    let mut config = Config {
        proxies: TrustedProxies::new(networks, server::FORWARDED_FOR),
        // Its own pages are allowed although their origin is nginx's.
        origins: server::AllowedOrigins::only(Vec::new()),
        lan: true,
        ..Config::default()
    };
    config.realm.max_clients_per_source = 1;
    config
}

async fn check_site(nginx: &Nginx, path: &str) {
    if lacks_loopback_addresses() {
        return;
    }
    let page = get(nginx, path).await;
    assert_eq!(page.status, 200);
    assert_eq!(page.text(), "the page");
    assert_eq!(page.header("strict-transport-security"), Some("max-age=63072000"));
    let mut alice = socket(nginx, path, "alice", [127, 0, 0, 2]).await;
    assert_eq!(json(&mut alice).await["type"], "OPEN");
    // The limit of one client holds for the address that nginx saw, whatever the client says.
    let mut second = socket(nginx, path, "second", [127, 0, 0, 2]).await;
    assert_eq!(json(&mut second).await["type"], "ERROR");
    let mut bob = socket(nginx, path, "bob", [127, 0, 0, 3]).await;
    assert_eq!(json(&mut bob).await["type"], "OPEN");
    let offer = r#"{"type":"OFFER","dst":"bob","payload":7}"#;
    alice.send(offer.into()).await.expect("it is open");
    assert_eq!(json(&mut bob).await["payload"], 7);
    let relayed = |player| format!("000000000001-000000000000{player}&relay=1");
    let mut one = socket(nginx, path, &relayed(1), [127, 0, 0, 4]).await;
    let mut two = socket(nginx, path, &relayed(2), [127, 0, 0, 5]).await;
    for player in [&mut one, &mut two] {
        assert_eq!(json(player).await["payload"]["msg"], "relay");
    }
    one.send(frame(Channel::Live, 2, b"press").into()).await.expect("it is open");
    let message = within(two.next()).await.expect("it is open").expect("a message");
    assert_eq!(message.into_data(), frame(Channel::Live, 1, b"press"));
    let invitation = get(nginx, &format!("{path}invite.json")).await;
    assert_eq!(invitation.text(), r#"{"origins":[]}"#);
    assert_eq!(get(nginx, &format!("{path}metrics")).await.status, 404);
}

fn with_page(config: Config) -> (TestServer, tempfile::TempDir) {
    let folder = tempfile::tempdir().expect("a temporary folder");
    fs::write(folder.path().join("index.html"), "the page").expect("it is writable");
    let dist = Some(folder.path().to_owned());
    (TestServer::start(Config { dist, ..config }), folder)
}

#[tokio::test]
async fn nginx_at_the_root_passes_on_clients_with_their_addresses() {
    let (server, _folder) = with_page(behind_nginx());
    let Some(nginx) = nginx(server.address, |site| site).await else { return };
    check_site(&nginx, "/").await;
}

#[tokio::test]
async fn nginx_at_a_sub_path_passes_on_clients_with_their_addresses() {
    let (server, _folder) = with_page(behind_nginx());
    let at_sub_path = |site: String| {
        site.replace("location / {", "location /games/ {")
            .replace("proxy_pass http://seesaw;", "proxy_pass http://seesaw/;")
    };
    let Some(nginx) = nginx(server.address, at_sub_path).await else { return };
    check_site(&nginx, "/games/").await;
}

#[tokio::test]
async fn a_path_that_nginx_passes_on_is_the_servers_own() {
    let path = "/games".parse().expect("a path");
    let (server, _folder) = with_page(Config { path, ..behind_nginx() });
    let at_sub_path = |site: String| site.replace("location / {", "location /games/ {");
    let Some(nginx) = nginx(server.address, at_sub_path).await else { return };
    check_site(&nginx, "/games/").await;
}

#[tokio::test]
async fn the_counters_requests_pass_nginx_at_the_root_and_at_a_sub_path() {
    // By default, nginx refuses a body of more than 1 MB.
    let title = "x".repeat(600_000);
    let table = format!("path,views,title\n/a/b,7,{title}\n/c,1,{title}\n");
    let many: String = (0..99).map(|number| format!("&name=page-{number:0100}")).collect();
    let many = format!("counters?name=page-/a/b{many}");
    let requests = [
        ("POST", "counters", &*table, r#""set":2"#),
        ("GET", &many, "", r#""value":"7""#),
        ("POST", "increment?name=page-%2Fa%2Fb&amount=3", "", r#""value":"10""#),
        ("POST", "decrement?name=page-/a/b", "", r#""value":"9""#),
        ("PUT", "counter?name=page-/a/b", "20", r#""value":"20""#),
        ("GET", "counter?name=page-/a/b", "", r#""value":"20""#),
        ("DELETE", "counter?name=page-/a/b", "", r#""value":"0""#),
        ("PUT", "counters/page-%2Fa%2Fb", "5", r#""value":"5""#),
        ("POST", "counters/page-%2Fa%2Fb/increment", "", r#""value":"6""#),
        ("GET", "counters/page-%2Fa%2Fb", "", r#""value":"6""#),
        ("DELETE", "counters/page-%2Fa%2Fb", "", r#""value":"0""#),
    ];
    for (public, own) in [("/", "/"), ("/games/", "/games/"), ("/games/", "/")] {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let store = format!("--store={}", folder.path().join("counter").display());
        let options =
            [&store, "--public-tallies=page-*", "--counter-secret", SECRET, "--path", own];
        let (_process, address) = start_with(&options).await;
        // A proxy that removes the prefix decodes the path, so names must be in the query there.
        let decodes = public != own;
        let recipe = |site: String| {
            let site = site.replace("location / {", &format!("location {public} {{"));
            if decodes { site.replace("http://seesaw;", "http://seesaw/;") } else { site }
        };
        let Some(nginx) = nginx(address, recipe).await else { return };
        for (method, target, body, expected) in requests {
            if !(decodes && target.starts_with("counters/")) {
                let response = send(&nginx, method, &format!("{public}{target}"), body).await;
                let text = response.text();
                assert!(text.contains(expected), "{method} {public}{target:.50}: {text}");
            }
        }
    }
}

#[tokio::test]
async fn nginx_logs_no_token_while_the_server_is_away() {
    let Some(nginx) = nginx(free_address(), |site| site).await else { return };
    let response = get(&nginx, "/peerjs?key=peerjs&id=alice&token=hunter2").await;
    assert_eq!(response.status, 502);
    let log = fs::read_to_string(nginx.folder.path().join("log")).expect("nginx has made it");
    assert!(!log.contains("hunter2"), "{log}");
}

/// With nginx's own defaults the server sees a request of this machine, for a loopback host.
#[tokio::test]
async fn nginx_without_any_header_learns_no_private_address() {
    let listen = Some(Ipv4Addr::UNSPECIFIED.into());
    let server = TestServer::start(Config { listen, ..Config::default() });
    let bare = |site: String| {
        let lines = site.lines().filter(|line| !line.contains("proxy_set_header"));
        lines.collect::<Vec<_>>().join("\n").replace("http://seesaw;", "http://127.0.0.1:8080;")
    };
    let Some(nginx) = nginx(server.address, bare).await else { return };
    let invitation = get(&nginx, "/invite.json").await;
    assert_eq!(invitation.text(), r#"{"origins":[]}"#);
}
