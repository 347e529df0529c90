//! Tests of the program as a systemd service. The tests play systemd's part, with its variables and a socket.

use std::fs::{self, File};
use std::os::unix::fs::MetadataExt;
use std::time::{Duration, Instant};

use tempfile::TempDir;
use tokio::net::{TcpListener, UnixDatagram};
use tokio::process::Command;

use crate::deploy::deploy;
use crate::program::{log_until, program, signal, started};
use crate::support::{free_address, request, within};

struct Manager {
    folder: TempDir,
    socket: UnixDatagram,
}

impl Manager {
    fn new() -> Self {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let socket = UnixDatagram::bind(folder.path().join("notify")).expect("the name is new");
        Self { folder, socket }
    }

    fn service(&self, options: &str) -> Command {
        let mut command = program(&Vec::from_iter(options.split(' ')));
        command.current_dir(&self.folder).env("SEESAW_PORT", "0").env("SEESAW_LISTEN", "127.0.0.1");
        command.env("INVOCATION_ID", "1").env("STATE_DIRECTORY", "/var/lib/seesaw");
        command.env("NOTIFY_SOCKET", self.folder.path().join("notify"));
        command.env("RUNTIME_DIRECTORY", self.folder.path());
        command
    }

    /// Runs a start that fails, and returns the notifications up to its first status.
    async fn fail(&self, options: &str) -> String {
        assert_ne!(exit_status(&mut self.service(options)).await, 0);
        self.until("STATUS=").await
    }

    /// The notifications up to the next one with this text.
    async fn until(&self, text: &str) -> String {
        let mut all = String::new();
        while !all.contains(text) {
            let mut message = [0; 4_096];
            let length = within(self.socket.recv(&mut message)).await.expect("the socket is open");
            all += &String::from_utf8_lossy(&message[..length]);
        }
        all
    }
}

async fn exit_status(command: &mut Command) -> i32 {
    within(command.status()).await.expect("the program starts").code().expect("it is not killed")
}

#[tokio::test]
async fn the_server_is_ready_while_nats_and_the_authority_do_not_answer() {
    let manager = Manager::new();
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let silent = listener.local_addr().expect("it is bound");
    let metrics = free_address();
    let options = format!(
        "--metrics={metrics} --nats=nats://{silent} --store=counter --keep-rooms=rooms --domain=seesaw.test \
         --http-port=0 --state=. --acme-directory=https://{silent}"
    );

    let mut child = manager.service(&options).spawn().expect("the program starts");
    manager.until("READY=1").await;

    assert_eq!(request(metrics, "GET", "/healthz", &[]).await.status, 200);
    signal(&child, "-TERM").await;
    assert!(within(child.wait()).await.expect("it can be waited for").success());
}

#[tokio::test]
async fn a_server_that_can_not_notify_says_so_and_serves() {
    let manager = Manager::new();
    fs::remove_file(manager.folder.path().join("notify")).expect("it exists");

    let (mut child, address) = started(manager.service("--port=0")).await;

    log_until(&mut child, "AF_UNIX").await;
    assert_eq!(request(address, "GET", "/healthz", &[]).await.status, 200);
}

#[tokio::test]
async fn the_unit_waits_long_only_for_a_server_that_asks_for_it() {
    let manager = Manager::new();

    let _server = started(manager.service("--port=0")).await;

    assert!(manager.until("READY=1").await.contains("EXTEND_TIMEOUT_USEC=3600000000"));
    assert!(deploy("seesaw-server.service").contains("\nTimeoutStartSec=90\n"));
}

#[test]
fn the_unit_needs_no_other_program_than_a_shell() {
    let unit = deploy("seesaw-server.service");

    let commands = unit.lines().filter(|line| line.starts_with("Exec"));
    let programs = Vec::from_iter(commands.filter_map(|line| line.split(['=', ' ']).nth(1)));

    assert_eq!(programs, ["/usr/local/bin/seesaw-server", "/bin/sh"]);
}

#[tokio::test]
async fn only_a_start_that_may_work_later_is_retried() {
    assert!(deploy("seesaw-server.service").contains("\nRestartPreventExitStatus=2\n"));
    for (options, as_service, elsewhere) in [
        ("--port=eighty", 2, 2),
        ("--listen=8080", 2, 2),
        ("--relay-only --no-relay", 2, 1),
        ("--store=missing/counter", 1, 1),
        ("--counter-secret-file=missing", 1, 2),
        ("--turn-secret-file=missing", 1, 2),
        ("--nats-creds=missing", 1, 2),
        ("--nats-ca=missing", 1, 2),
    ] {
        let manager = Manager::new();
        let mut command = manager.service(options);

        assert_eq!(exit_status(&mut command).await, as_service, "{options}");
        assert_eq!(exit_status(command.env_remove("NOTIFY_SOCKET")).await, elsewhere, "{options}");
    }
}

#[tokio::test]
async fn the_status_has_the_cause_of_a_failed_start_and_no_secret() {
    let other = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let taken = other.local_addr().expect("it is bound").port().to_string();
    for (option, cause) in [
        (&*format!("--port={taken}"), &*taken),
        ("--tls-cert=alone", "--tls-key"),
        ("--counter-secret=s3cret", "at least 16"),
    ] {
        let status = Manager::new().fail(option).await;

        assert!(status.lines().last().expect("a line").contains(cause), "{status}");
        assert!(!status.contains("s3cret"), "{status}");
    }
}

#[tokio::test]
async fn a_repeated_failure_pauses_but_a_corrected_start_does_not() {
    let manager = Manager::new();
    manager.fail("--store=missing/counter").await;

    let began = Instant::now();
    manager.fail("--store=missing/counter").await;
    let took = began.elapsed();
    let while_pausing = manager.until("waiting 2 s").await;
    let _server = started(manager.service("--port=0")).await;
    let corrected = manager.until("READY=1").await;

    assert!(took >= Duration::from_secs(2), "{took:?}");
    assert!(while_pausing.contains("missing/counter"), "{while_pausing}");
    assert!(!corrected.contains("waiting"), "{corrected}");
}

#[tokio::test]
async fn the_first_failure_after_a_crash_does_not_pause() {
    let manager = Manager::new();
    manager.fail("--store=missing/counter").await;
    let (mut crashing, _) = started(manager.service("--port=0")).await;
    manager.until("READY=1").await;
    crashing.kill().await.expect("it runs");

    manager.fail("--store=missing/counter").await;
    let _server = started(manager.service("--port=0")).await;

    let notifications = manager.until("READY=1").await;
    assert!(!notifications.contains("waiting"), "{notifications}");
}

#[tokio::test]
async fn only_the_journal_gets_priorities_in_place_of_times() {
    for (option, is_journal, first, last) in [
        ("--store=missing/counter", true, "<4> WARN ", "<3>seesaw-server: "),
        ("--port=eighty", true, "<3>error: ", "<3>For more"),
        ("--store=missing/counter", false, "20", "seesaw-server: "),
    ] {
        let manager = Manager::new();
        let path = manager.folder.path().join("log");
        let stderr = File::create(&path).expect("the folder is writable");
        let journal = if is_journal { &path } else { manager.folder.path() };
        let journal = journal.metadata().expect("it exists");
        let mut command = manager.service(option);
        command.env("JOURNAL_STREAM", format!("{}:{}", journal.dev(), journal.ino()));

        exit_status(command.env("SEESAW_TYPO", "1").stderr(stderr)).await;

        let log = fs::read_to_string(path).expect("a log is text");
        assert!(log.starts_with(first), "{log}");
        assert!(log.lines().last().expect("a line").starts_with(last), "{log}");
    }
}

#[tokio::test]
async fn a_hidden_site_is_not_said_to_lack_its_page() {
    let manager = Manager::new();
    let folder = tempfile::tempdir_in("/tmp").expect("a temporary folder");
    let folder = folder.path().display();

    let options = format!("--dist={folder}/hidden");
    let (mut child, _) = started(manager.service(&options)).await;

    let log = log_until(&mut child, "no page to serve").await;
    assert!(log.contains("(os error 2); the unit hides /tmp"), "{log}");
}

#[tokio::test]
async fn a_store_in_the_private_tmp_stops_the_start_of_a_service_only() {
    let folder = tempfile::tempdir_in("/tmp").expect("a temporary folder");
    let store = folder.path().join("store");
    for option in ["--store", "--keep-rooms", "--state"] {
        let status = Manager::new().fail(&format!("{option}={}", store.display())).await;

        assert!(status.contains("choose a path in /var/lib/seesaw"), "{option}: {status}");
        assert!(!store.exists(), "{option}");
    }
    started(program(&["--port=0", &format!("--store={}", store.display())])).await;
}
