//! Tests of the program `seesaw-server`: its output, and how it stops.

use std::net::{Ipv4Addr, SocketAddr};
use std::process::Stdio;

use futures_util::future::join_all;
use qrcode::{Color, QrCode};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpListener;
use tokio::process::{Child, Command};

use crate::support::{Client, TIMEOUT, free_address, lacks_network, request, within};

pub(crate) fn program(arguments: &[&str]) -> Command {
    piped(env!("CARGO_BIN_EXE_seesaw-server"), arguments)
}

/// The program for [`limit_files`], whose signal would otherwise end the program.
#[cfg(target_os = "linux")]
pub(crate) fn limitable_program() -> Command {
    piped("sh", &["-c", r#"trap '' XFSZ; exec "$0" "$@""#, env!("CARGO_BIN_EXE_seesaw-server")])
}

/// Limits the size of the program's files, which stands for a full disk.
#[cfg(target_os = "linux")]
pub(crate) async fn limit_files(child: &Child, bytes: &str) {
    let id = child.id().expect("it runs").to_string();
    let status = piped("prlimit", &["--pid", &id, &format!("--fsize={bytes}:unlimited")]).status();
    assert!(status.await.expect("Linux has prlimit").success());
}

pub(crate) fn piped(program: &str, arguments: &[&str]) -> Command {
    let mut command = Command::new(program);
    command.args(arguments).kill_on_drop(true);
    // With a terminal, SIGHUP would end the program.
    command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    command
}

/// Starts the program on a free port, which it reads from the first line of the output.
async fn start() -> (Child, SocketAddr) {
    start_with(&[]).await
}

/// As [`start`], with further arguments.
pub(crate) async fn start_with(arguments: &[&str]) -> (Child, SocketAddr) {
    start_at(0, arguments).await
}

/// As [`start_with`], on a port.
pub(crate) async fn start_at(port: u16, arguments: &[&str]) -> (Child, SocketAddr) {
    let port = port.to_string();
    started(program(&[&["--port", &port], arguments].concat())).await
}

/// Starts a command that runs the program, and waits for its address.
pub(crate) async fn started(command: Command) -> (Child, SocketAddr) {
    try_start(command).await.unwrap_or_else(|error| panic!("the program has not started: {error}"))
}

/// As [`started`], but returns the error of a program that ends instead.
pub(crate) async fn try_start(mut command: Command) -> Result<(Child, SocketAddr), String> {
    let mut child = command.spawn().expect("the program starts");
    let stdout = child.stdout.take().expect("stdout is piped");
    let line = within(BufReader::new(stdout).lines().next_line()).await;
    let Some(line) = line.expect("the line is text") else {
        let output = within(child.wait_with_output()).await.expect("it can be waited for");
        return Err(format!("{}: {}", output.status, String::from_utf8_lossy(&output.stderr)));
    };
    let port = line
        .strip_prefix("listening on http://127.0.0.1:")
        .or_else(|| line.strip_prefix("listening on https://127.0.0.1:"))
        .and_then(|rest| rest.split_once('/'))
        .and_then(|(port, _)| port.parse().ok())
        .unwrap_or_else(|| panic!("the first line is {line:?}"));
    Ok((child, (Ipv4Addr::LOCALHOST, port).into()))
}

#[tokio::test]
async fn the_program_listens_on_the_printed_address_and_stops_at_sigterm() {
    let (mut child, address) = start().await;
    assert_eq!(request(address, "GET", "/healthz", &[]).await.status, 200);
    if cfg!(unix) {
        let mut client = Client::connect(address, "key=peerjs&id=alice&token=t").await;
        client.text().await;
        signal(&child, "-TERM").await;
        assert_eq!(client.close_code().await, Some(1012));
        assert_eq!(
            within(child.wait()).await.expect("the program can be waited for").code(),
            Some(0)
        );
    }
}

/// The modules of a QR code as a dark terminal shows them: each character is two, and its ink is light.
fn modules(lines: &[String]) -> Vec<Vec<Color>> {
    let row = |line: &String, light: [char; 2]| {
        line.chars()
            .map(|it| if light.contains(&it) { Color::Light } else { Color::Dark })
            .collect()
    };
    lines.iter().flat_map(|line| [row(line, ['█', '▀']), row(line, ['█', '▄'])]).collect()
}

#[tokio::test]
async fn without_options_it_prints_the_address_for_friends_and_its_qr_code() {
    /// The light modules that a scanner needs on each side.
    const MARGIN: usize = 4;
    if lacks_network() {
        return;
    }
    // `PORT` is not one of the program's own variables.
    let mut command = program(&[]);
    command.env_clear().env("PORT", "0");
    // Windows opens no socket without this variable.
    command.envs(std::env::var_os("SystemRoot").map(|root| ("SystemRoot", root)));
    let mut child = command.spawn().expect("the program starts");
    let mut lines = BufReader::new(child.stdout.take().expect("stdout is piped")).lines();
    let mut next = async || within(lines.next_line()).await.expect("text").expect("a line");
    let port = next().await.rsplit_once(':').expect("an address").1.to_owned();
    assert_eq!([next().await, next().await], ["", "Others on your network can open:"]);
    let url = next().await.trim().to_owned();
    assert!(url.starts_with("http://"), "{url}");
    assert!(url.ends_with(&port), "{url}");
    assert!(!url.contains("//127."), "{url}");
    while !next().await.is_empty() {}

    let code = QrCode::new(&url).expect("an address is short");
    let side = code.width() + 2 * MARGIN;
    let mut drawn = Vec::new();
    while 2 * drawn.len() < side {
        drawn.push(next().await);
    }
    let inner = |at: usize| at.checked_sub(MARGIN).filter(|&at| at < code.width());
    for (y, row) in modules(&drawn).into_iter().take(side).enumerate() {
        let expected =
            (0..side).map(|x| inner(x).zip(inner(y)).map_or(Color::Light, |at| code[at]));
        assert_eq!(row, expected.collect::<Vec<_>>(), "row {y}");
    }
}

#[tokio::test]
async fn a_shell_gets_a_script_that_completes_the_options() {
    let output = within(program(&["--completions", "bash"]).output()).await.expect("it starts");
    let script = String::from_utf8(output.stdout).expect("the script is text");
    assert!(output.status.success(), "{script}");
    assert!(script.contains("--domain"), "{script}");
}

#[tokio::test]
async fn a_taken_port_is_reported_in_one_line() {
    let (_first, address) = start().await;
    let port = address.port().to_string();
    let second = program(&["--port", &port]).output();
    let second = within(second).await.expect("the program starts");
    let message = String::from_utf8(second.stderr).expect("the message is text");
    assert_eq!(second.status.code(), Some(1));
    assert_eq!(message.lines().count(), 1, "{message}");
    assert!(message.contains(&format!("port {port} is taken")), "{message}");
    assert!(message.contains("--port"), "{message}");
}

#[tokio::test]
async fn a_taken_port_of_the_metrics_is_reported_with_its_own_option() {
    let (_first, address) = start().await;
    let option = format!("--metrics={address}");
    let second = program(&["--port=0", &option]).output();
    let second = within(second).await.expect("the program starts");
    let message = String::from_utf8(second.stderr).expect("the message is text");
    assert!(message.contains("another port with `--metrics`"), "{message}");
}

#[tokio::test]
async fn an_empty_variable_switches_the_counter_of_the_unit_off() {
    let mut command = program(&["--port=0"]);
    command.env("SEESAW_STORE", "");
    let (_child, address) = started(command).await;
    assert_eq!(request(address, "GET", "/counters/world", &[]).await.status, 404);
}

/// Reads on in the log of a program, up to the end of the next line with this text.
pub(crate) async fn log_until(child: &mut Child, text: &str) -> String {
    let stderr = child.stderr.as_mut().expect("it is piped");
    let mut log = Vec::new();
    while !(log.ends_with(b"\n") && String::from_utf8_lossy(&log).contains(text)) {
        let Ok(Ok(byte)) = tokio::time::timeout(TIMEOUT, stderr.read_u8()).await else {
            panic!("the log lacks {text:?}: {}", String::from_utf8_lossy(&log))
        };
        log.push(byte);
    }
    String::from_utf8(log).expect("a log is text")
}

/// The log of a program, which ends here.
pub(crate) async fn log(mut child: Child) -> String {
    child.start_kill().expect("the program runs");
    let output = within(child.wait_with_output()).await.expect("the program can be waited for");
    String::from_utf8(output.stderr).expect("a log is text")
}

#[tokio::test]
async fn an_address_that_is_not_of_nats_is_in_the_log_once() {
    let other = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.expect("a free port");
    let address = other.local_addr().expect("it is bound");
    let (child, _) = start_with(&[&format!("--nats=nats://{address}")]).await;
    // The server reports each attempt before the next one but one.
    for _ in 0..5 {
        drop(within(other.accept()).await.expect("the server tries again"));
    }
    let log = log(child).await;
    let problems = log.lines().filter(|line| line.contains("IO error"));
    assert_eq!(problems.collect::<Vec<_>>().len(), 1, "{log}");
}

#[tokio::test]
async fn a_missing_permission_at_nats_is_in_the_log_once() {
    let nats = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.expect("a free port");
    let address = nats.local_addr().expect("it is bound");
    let (mut child, _) = start_with(&[&format!("--nats=nats://{address}")]).await;
    let (mut stream, _) = within(nats.accept()).await.expect("the server connects");
    let violation =
        |subject| format!("-ERR 'Permissions Violation for Publish to \"{subject}\"'\r\n");
    let errors = ["a", "b", "a", "b", "last"].map(violation).concat();
    let sent = format!("INFO {{}}\r\nPONG\r\n{errors}");
    stream.write_all(sent.as_bytes()).await.expect("it is open");
    let log = log_until(&mut child, "last").await;
    assert_eq!(log.matches("Permissions Violation").count(), 3, "{log}");
}

/// A figure of the program's memory in `/proc`, in bytes.
#[cfg(target_os = "linux")]
pub(crate) fn memory(child: &Child, figure: &str) -> u64 {
    let status = format!("/proc/{}/status", child.id().expect("the program runs"));
    let status = std::fs::read_to_string(status).expect("Linux has the file");
    let mut words = status.split_whitespace().skip_while(|word| !word.starts_with(figure));
    1_024 * words.nth(1).and_then(|kib| kib.parse::<u64>().ok()).expect("it has the figure")
}

pub(crate) async fn signal(child: &Child, name: &str) {
    let pid = child.id().expect("the program runs").to_string();
    let killed = Command::new("kill").args([name, &pid]).status().await;
    assert!(killed.expect("every Unix has kill").success());
}

#[tokio::test]
async fn a_proxy_that_is_not_trusted_is_in_the_log_once() {
    let (child, address) = start().await;
    for client in ["203.0.113.5", "203.0.113.6"] {
        request(address, "GET", "/healthz", &[("X-Forwarded-For", client)]).await;
    }
    let log = log(child).await;
    assert_eq!(log.matches("--trust-proxy 127.0.0.1").count(), 1, "{log}");
}

#[tokio::test]
async fn a_folder_without_the_game_is_in_the_log() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let path = folder.path().to_str().expect("text");
    let (child, address) = start_with(&["--dist", path]).await;
    request(address, "GET", "/healthz", &[]).await;
    let log = log(child).await;
    assert!(log.contains(&format!("{path}: it has no index.html")), "{log}");
}

#[tokio::test]
async fn a_store_whose_name_has_a_comment_opens_but_is_never_made_from_a_variable() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let store = folder.path().join("counter # the likes");
    let by_variable = || {
        let mut command = program(&["--port=0"]);
        command.env("SEESAW_STORE", &store);
        command
    };

    let refused = within(by_variable().output()).await.expect("the program starts");
    assert_eq!(refused.status.code(), Some(2));
    assert!(!store.exists());

    let (mut maker, address) = start_with(&[&format!("--store={}", store.display())]).await;
    assert_eq!(request(address, "POST", "/increment", &[]).await.status, 200);
    maker.kill().await.expect("it runs");
    let (_server, address) = started(by_variable()).await;
    assert_eq!(crate::counter::json(&request(address, "GET", "/counter", &[]).await)["value"], "1");
}

#[cfg(unix)]
#[tokio::test]
async fn a_certificate_outside_its_dates_is_in_the_log_and_replaces_no_valid_one() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let file = folder.path().join("both.pem");
    let issue = |from, until| {
        let key = rcgen::KeyPair::generate().expect("a key");
        let mut params = rcgen::CertificateParams::default();
        params.not_before = rcgen::date_time_ymd(from, 1, 1);
        params.not_after = rcgen::date_time_ymd(until, 1, 1);
        let pem = params.self_signed(&key).expect("a certificate").pem() + &key.serialize_pem();
        std::fs::write(&file, pem).expect("the folder is writable");
    };
    let path = file.to_str().expect("text");
    issue(2019, 2020);

    let (mut child, address) = start_with(&["--tls-cert", path, "--tls-key", path]).await;
    log_until(&mut child, "expired on Wed, 01 Jan 2020").await;
    assert!(crate::security::get_over_tls(address, "/healthz", &file).await.is_err());

    for (from, until, outcome) in [
        (2020, 3000, "is reloaded"),
        (2999, 3000, "not valid until"),
        (2020, 2021, "expired on Fri, 01 Jan 2021"),
    ] {
        issue(from, until);
        signal(&child, "-HUP").await;
        let log = log_until(&mut child, outcome).await;
        assert_eq!(log.contains("stays as it was"), outcome != "is reloaded", "{log}");
        assert!(!log.contains("`--tls-cert`"), "{log}");
    }
}

#[cfg(unix)]
#[tokio::test]
async fn a_renewal_that_has_lost_its_intermediate_certificate_gets_a_warning() {
    let file = tempfile::NamedTempFile::new().expect("a temporary file");
    let issue = |has_intermediate: bool| {
        let [own, other] = ["localhost", "authority"]
            .map(|name| rcgen::generate_simple_self_signed([name.to_owned()]).expect("a name"));
        let intermediate = if has_intermediate { other.cert.pem() } else { String::new() };
        let pem = own.cert.pem() + &intermediate + &own.signing_key.serialize_pem();
        std::fs::write(&file, pem).expect("the file is writable");
    };
    let path = file.path().to_str().expect("text");
    issue(true);
    let (mut child, address) = start_with(&["--tls-cert", path, "--tls-key", path]).await;
    // The server answers only once it handles signals.
    assert_eq!(request(address, "GET", "/", &[]).await.status, 400);

    for (has_intermediate, is_warned) in [(true, false), (false, true), (false, false)] {
        issue(has_intermediate);
        signal(&child, "-HUP").await;
        let log = log_until(&mut child, "is reloaded").await;
        assert_eq!(log.contains("fullchain.pem"), is_warned, "{log}");
    }
}

#[tokio::test]
async fn a_log_that_nobody_reads_is_dropped_and_the_server_serves_on_and_stops() {
    let metrics = free_address();
    let limits = ["--address-burst=1000000000", "--address-rate=1000000000"];
    let options = ["--log=server=debug", &format!("--metrics={metrics}"), limits[0], limits[1]];
    let (mut child, address) = start_with(&options).await;
    let query = |number| format!("key=peerjs&id={number:0128}&token=t");
    for batch in 0.. {
        assert!(batch < 100, "the log takes lines without a bound");
        let visit = async |number| Client::connect(address, &query(number)).await.text().await;
        join_all((100 * batch..100 * (batch + 1)).map(visit)).await;
        let response = request(metrics, "GET", "/metrics", &[]).await;
        if !response.text().contains("\nseesaw_log_dropped_total 0\n") {
            assert!(response.text().contains("\nseesaw_log_dropped_total "));
            break;
        }
    }
    assert_eq!(request(address, "GET", "/healthz", &[]).await.status, 200);
    if cfg!(unix) {
        signal(&child, "-TERM").await;
        assert!(within(child.wait()).await.expect("it can be waited for").success());
    }
}

#[cfg(unix)]
#[tokio::test]
async fn a_store_key_or_secret_of_another_user_is_refused_with_the_servers_user() {
    use std::os::unix::fs::PermissionsExt;
    /// The user of the container image.
    const NOBODY: u32 = 65_534;
    let folder = tempfile::tempdir().expect("a temporary folder");
    // The user must be able to reach the program.
    let copy = folder.path().join("server");
    let copied = Command::new("cp").arg(env!("CARGO_BIN_EXE_seesaw-server")).arg(&copy).status();
    assert!(copied.await.expect("every Unix has cp").success());
    let permit = |name: &str, mode| {
        let permitted =
            std::fs::set_permissions(folder.path().join(name), PermissionsExt::from_mode(mode));
        permitted.expect("the path is ours");
    };
    for (name, mode) in [("public", 0o444), ("private", 0o000)] {
        let content = include_str!("../released/authority.crt");
        std::fs::write(folder.path().join(name), content).expect("the folder is ours");
        permit(name, mode);
    }
    permit(".", 0o555);

    for options in [
        "--store=counter",
        "--keep-rooms=rooms",
        "--tls-cert=public --tls-key=private",
        "--tls-cert=private --tls-key=private",
        "--self-signed --tls-cert=new.crt --tls-key=new.key",
        "--counter-secret-file=private",
        "--turn-secret-file=private",
        "--nats-creds=private",
        "--nats-nkey=private",
        "--nats-ca=private",
        "--domain=seesaw.test --http-port=0 --acme-directory=https://127.0.0.1:1 --state=new",
    ] {
        let mut command = Command::new(&copy);
        command.arg("--port=0").args(options.split(' ')).current_dir(&folder).kill_on_drop(true);
        let mut user = rustix::process::geteuid().as_raw();
        if user == 0 {
            user = NOBODY;
            command.uid(NOBODY).gid(NOBODY);
        }

        let output = within(command.output()).await.expect("the program starts");

        let message = String::from_utf8(output.stderr).expect("the message is text");
        let hint = format!("this process runs as user {user} and group ");
        assert_eq!(message.matches(&hint).count(), 1, "{options}: {message}");

        // The ids of a service would mislead.
        command.env("INVOCATION_ID", "1").env("STATE_DIRECTORY", "/var/lib/seesaw");
        let output = within(command.output()).await.expect("the program starts");
        let message = String::from_utf8(output.stderr).expect("the message is text");
        assert_eq!(message.matches("SupplementaryGroups=").count(), 1, "{options}: {message}");
        assert!(!message.contains(&hint), "{options}: {message}");
    }

    // A command need not run as the server's user.
    let mut export = Command::new(&copy);
    export.args(["counter", "export", "--store=private"]).current_dir(&folder);
    if rustix::process::geteuid().is_root() {
        export.uid(NOBODY).gid(NOBODY);
    }
    let output = within(export.output()).await.expect("the program starts");
    assert!(String::from_utf8_lossy(&output.stderr).contains("this process runs as"), "{output:?}");
    permit(".", 0o755);
}

#[tokio::test]
async fn tokens_do_not_appear_in_the_log() {
    let (child, address) = start_with(&["--log", "trace"]).await;
    let mut client = Client::connect(address, "key=peerjs&id=alice&token=hunter2").await;
    client.text().await;
    let mut refused = Client::connect(address, "key=peerjs&id=alice&token=hunter3").await;
    assert_eq!(refused.json().await["type"], "ID-TAKEN");
    let log = log(child).await;
    assert!(log.contains("alice"), "the log mentions the client: {log}");
    assert!(!log.contains("hunter"), "{log}");
}

#[tokio::test]
async fn a_client_can_not_forge_a_line_of_the_log() {
    let (child, address) = start_with(&["--log", "trace"]).await;
    let mut alice = Client::connect(address, "key=peerjs&id=alice%0AFORGED&token=t").await;
    alice.text().await;
    let mut bob = Client::connect(address, "key=peerjs&id=bob&token=t").await;
    bob.text().await;
    for dst in ["x\\nFORGED", "x\\rFORGED", "\\u0085FORGED"] {
        bob.send(format!(r#"{{"type":"OFFER","dst":"{dst}"}}"#)).await;
    }
    bob.send(r#"{"type":"ANSWER","dst":"bob"}"#).await;
    bob.text().await;

    let log = log(child).await;
    assert!(log.contains("id=bob"), "the log shows what clients have chosen: {log}");
    assert!(log.contains("refused a client"), "the forged id has caused a line: {log}");
    for line in log.split(['\n', '\r', '\u{85}']) {
        assert!(!line.starts_with("FORGED"), "{line}");
    }
}

/// Reading from a pipe without a writer would never end.
#[cfg(unix)]
#[tokio::test]
async fn a_pipe_in_the_folder_blocks_neither_a_request_nor_a_stop() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let pipe = folder.path().join("index.html");
    let made = Command::new("mkfifo").arg(&pipe).status().await;
    assert!(made.expect("every Unix has mkfifo").success());
    let dist = folder.path().to_str().expect("the path is text");
    let (mut child, address) = start_with(&["--dist", dist]).await;
    assert_eq!(request(address, "GET", "/", &[]).await.status, 503);
    signal(&child, "-TERM").await;
    let stopped = tokio::time::timeout(std::time::Duration::from_secs(5), child.wait()).await;
    let status = stopped.expect("it stops at once").expect("it can be waited for");
    assert_eq!(status.code(), Some(0));
}

#[cfg(unix)]
#[tokio::test]
async fn sighup_takes_a_new_certificate_into_use() {
    use crate::security::get_over_tls;
    let folder = tempfile::tempdir().expect("a temporary folder");
    let path = |name: &str| folder.path().join(name).to_str().expect("text").to_owned();
    let arguments = |name: &str| {
        ["--self-signed", "--tls-cert", &path(&format!("{name}.crt")), "--tls-key", &path("key")]
            .map(str::to_owned)
    };
    // Another start makes the certificate that will replace the first.
    let second = arguments("second");
    drop(start_with(&second.each_ref().map(String::as_str)).await);
    std::fs::rename(path("key"), path("second.key")).expect("the folder is writable");
    let first = arguments("first");
    let (child, address) = start_with(&first.each_ref().map(String::as_str)).await;
    let first = path("first.crt");
    let second = path("second.crt");
    std::fs::copy(&first, path("kept.crt")).expect("the folder is writable");
    let trusts = async |file: &str| {
        get_over_tls(address, "/healthz", std::path::Path::new(file)).await.is_ok()
    };
    assert!(trusts(&first).await);
    assert!(!trusts(&second).await);
    std::fs::copy(&second, &first).expect("the folder is writable");
    std::fs::rename(path("second.key"), path("key")).expect("the folder is writable");
    signal(&child, "-HUP").await;
    within(async { while !trusts(&second).await {} }).await;
    assert!(!trusts(&path("kept.crt")).await);
}

#[tokio::test]
async fn no_command_panics_at_a_closed_pipe() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let mut server = program(&["--port=0", "--keep-rooms=rooms", "--store=counter"]);
    server.current_dir(&folder);
    started(server).await.0.kill().await.expect("it runs");
    // A command fails only if what it could not write was its result.
    for (line, status) in [
        ("rooms back-up --keep-rooms rooms copy", 0),
        ("rooms restore --keep-rooms restored copy", 0),
        ("rooms back-up --keep-rooms rooms -", 1),
        ("counter export --store counter", 1),
        ("counter verify --store missing", 1),
        ("--completions bash", 0),
        ("--help", 0),
    ] {
        let (reader, writer) = std::io::pipe().expect("a pipe");
        drop(reader);
        let mut command = program(&Vec::from_iter(line.split(' ')));
        command.current_dir(&folder).stderr(writer.try_clone().expect("a pipe")).stdout(writer);
        assert_eq!(
            within(command.status()).await.expect("it starts").code(),
            Some(status),
            "{line}"
        );
    }
}
