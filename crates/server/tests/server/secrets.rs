//! No example becomes a secret without a warning.

use std::fs;

use tokio::process::Command;

use crate::nodes::NATS;
use crate::program::{log_until, program, started};
use crate::support::{find, within};

const WARNING: &str = "no shell has expanded";

/// Starts a server for each way to pass this secret, and returns each variable with the log of that start.
async fn logs_with(secret: &str) -> Vec<(&'static str, String)> {
    let folder = tempfile::tempdir().expect("a temporary folder");
    fs::write(folder.path().join("file"), secret).expect("the folder is writable");
    let mut logs = Vec::new();
    for (variable, value) in [
        ("SEESAW_COUNTER_SECRET", secret),
        ("SEESAW_COUNTER_SECRET_FILE", "file"),
        ("SEESAW_TURN_SECRET", secret),
        ("SEESAW_TURN_SECRET_FILE", "file"),
        ("SEESAW_NATS_TOKEN", secret),
        ("SEESAW_NATS", &format!("nats://ana:{secret}@127.0.0.1:0")),
    ] {
        let mut command = program(&["--port=0", "--listen=127.0.0.1"]);
        command.env(variable, value).current_dir(&folder);
        if variable.contains("TURN") {
            command.arg("--turn=turn:127.0.0.1");
        }
        let (mut child, _) = started(command).await;
        logs.push((variable, log_until(&mut child, "open files").await));
    }
    logs
}

#[tokio::test]
async fn an_unexpanded_command_gets_a_warning_without_its_text() {
    for secret in [
        "$(openssl rand -hex 16)",
        "\"$(openssl rand -hex 16)\"",
        "`openssl rand -hex 16`",
        "${output_of_openssl}",
    ] {
        for (variable, log) in logs_with(secret).await {
            assert_eq!(log.matches(WARNING).count(), 1, "{variable}={secret}: {log}");
            assert!(log.contains(&format!("({variable})")), "{log}");
            assert!(!log.contains("openssl"), "{log}");
        }
    }
}

#[tokio::test]
async fn an_ordinary_secret_gets_no_warning() {
    for secret in ["8e03978e40d543e8", "correct horse (battery) staple", "x$(9!k)Q`7*v`$2mZ${w"] {
        for (variable, log) in logs_with(secret).await {
            assert!(!log.contains(WARNING), "{variable}={secret}: {log}");
        }
    }
}

#[test]
fn no_line_of_the_manual_assigns_a_secret() {
    let manual = fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs"));
    let paths = manual.expect("it exists").map(|entry| entry.expect("it is readable").path());
    for page in paths.filter(|path| path.extension().is_some_and(|it| it == "md")) {
        for line in fs::read_to_string(&page).expect("a page is text").lines() {
            let is_assignment = line.contains("_SECRET=") || line.contains("_TOKEN=");
            assert!(!is_assignment, "{}: {line}", page.display());
        }
    }
}

#[tokio::test]
async fn the_hub_does_not_start_with_the_password_of_the_example() {
    let Some((nats, _)) = find(NATS, "--version") else {
        return skip::because("there is no nats-server on PATH");
    };
    let hub = concat!(env!("CARGO_MANIFEST_DIR"), "/../../deploy/nats/hub.conf");

    let check = Command::new(nats).args(["-t", "--config", hub]).output();
    let output = within(check).await.expect("NATS starts");

    assert!(!output.status.success());
    assert!(String::from_utf8_lossy(&output.stderr).contains("CHANGE-ME"), "{output:?}");
}

/// The message with which a server refuses to start with these variables.
async fn refusal_with(variables: &[(&str, &str)]) -> String {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let certificate = include_str!("../released/authority.crt");
    fs::write(folder.path().join("certificate"), certificate).expect("the folder is writable");
    let mut command = program(&["--port=0", "--listen=127.0.0.1"]);
    command.envs(variables.iter().copied()).current_dir(&folder);

    let output = within(command.output()).await.expect("the program starts");

    assert!(!output.status.success(), "{variables:?}");
    String::from_utf8(output.stderr).expect("the message is text")
}

#[tokio::test]
async fn a_secret_in_place_of_its_file_is_not_quoted() {
    const SECRET: &str = "8e03978e40d543e8";
    for variable in [
        "SEESAW_COUNTER_SECRET_FILE",
        "SEESAW_NATS_CREDS",
        "SEESAW_NATS_NKEY",
        "SEESAW_TURN_SECRET_FILE",
    ] {
        let message = refusal_with(&[(variable, SECRET)]).await;

        assert!(message.contains(variable), "{message}");
        assert!(!message.contains(SECRET), "{message}");
    }
}

#[tokio::test]
async fn a_private_key_in_place_of_its_file_is_not_quoted() {
    let key = rcgen::KeyPair::generate().expect("a key").serialize_pem();
    let secret_line = key.lines().nth(1).expect("the key has a body");
    for [variable, other] in
        [["SEESAW_TLS_KEY", "SEESAW_TLS_CERT"], ["SEESAW_TLS_CERT", "SEESAW_TLS_KEY"]]
    {
        let message = refusal_with(&[(variable, &key), (other, "certificate")]).await;

        assert!(message.contains(variable), "{message}");
        assert!(!message.contains(secret_line), "{message}");
    }
}

#[tokio::test]
async fn a_missing_file_of_a_private_key_is_named() {
    let variables = [("SEESAW_TLS_CERT", "certificate"), ("SEESAW_TLS_KEY", "private key.pem")];

    let message = refusal_with(&variables).await;

    assert!(message.contains("can't read private key.pem"), "{message}");
}
