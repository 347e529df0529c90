//! No example becomes a secret by accident, and the program prints no secret.

use std::fs;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use clap::CommandFactory;
use server::Cli;
use tempfile::TempDir;
use tokio::process::Command;

use crate::nodes::NATS;
use crate::program::{program, started};
use crate::support::{find, within};

/// A command for each way to pass this secret, with the variable that it uses.
fn commands_with(secret: &str, folder: &TempDir) -> Vec<(&'static str, Command)> {
    fs::write(folder.path().join("file"), secret).expect("the folder is writable");
    let mut commands = Vec::new();
    for (variable, value) in [
        ("SEESAW_COUNTER_SECRET", secret),
        ("SEESAW_COUNTER_SECRET_FILE", "file"),
        ("SEESAW_TURN_SECRET", secret),
        ("SEESAW_TURN_SECRET_FILE", "file"),
        ("SEESAW_NATS_TOKEN", secret),
        ("SEESAW_NATS", &format!("nats://ana:{secret}@127.0.0.1:0")),
    ] {
        let mut command = program(&["--port=0", "--listen=127.0.0.1"]);
        command.env(variable, value).current_dir(folder);
        if variable.contains("TURN") {
            command.arg("--turn=turn:127.0.0.1");
        }
        commands.push((variable, command));
    }
    commands
}

#[tokio::test]
async fn an_unexpanded_command_stops_the_start_without_its_text() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    for secret in [
        "$(openssl rand -hex 16)",
        "\"$(openssl rand -hex 16)\"",
        "`openssl rand -hex 16`",
        "${output_of_openssl}",
        "$output_of_openssl",
    ] {
        for (variable, mut command) in commands_with(secret, &folder) {
            let output = within(command.output()).await.expect("the program starts");

            let message = String::from_utf8(output.stderr).expect("the message is text");
            assert_eq!(output.status.code(), Some(2), "{variable}={secret}");
            assert!(message.contains("no shell has expanded"), "{variable}={secret}: {message}");
            assert!(message.contains(variable), "{message}");
            assert!(!message.contains("openssl"), "{message}");
        }
    }
}

#[tokio::test]
async fn an_ordinary_secret_is_accepted() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    for secret in ["$e03978e40d543e8", "correct horse (battery) staple", "x$(9!k)Q`7*v`$2mZ${w"] {
        for (_, command) in commands_with(secret, &folder) {
            started(command).await;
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
        return harness::skip::because("there is no nats-server on PATH");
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

/// The variables of all options that take a secret or a file. A new option is among them unless it is listed as public.
fn variables_of_secrets() -> Vec<String> {
    let public = ["acme_roots", "keep_rooms", "nats_ca", "store"];
    let command = Cli::command();
    let mut variables = Vec::new();
    for option in command.get_arguments() {
        let kind = option.get_value_names().map(|names| names[0].as_str());
        if matches!(kind, Some("FILE" | "SECRET")) && !public.contains(&option.get_id().as_str()) {
            variables.push(option.get_env().expect("it has one").display().to_string());
        }
    }
    assert!(variables.iter().any(|it| it == "SEESAW_TLS_KEY"), "{variables:?}");
    variables
}

/// The shortest kind of private key, in the forms in which people put it into a variable.
fn forms_of_a_key() -> [String; 5] {
    let key = rcgen::KeyPair::generate_for(&rcgen::PKCS_ED25519).expect("a key");
    let pem = key.serialize_pem();
    let encoded = STANDARD.encode(&pem);
    let wrapped = format!("{}\n{}", &encoded[..76], &encoded[76..]);
    [pem.replace('\n', "\\n"), pem, encoded, wrapped, STANDARD.encode(key.serialize_der())]
}

/// Whether a text has any 16 consecutive bytes of a secret.
fn quotes(text: &str, secret: &str) -> bool {
    (16..=secret.len()).any(|end| text.contains(&secret[end - 16..end]))
}

#[tokio::test]
async fn the_help_shows_no_secret() {
    let [secret, ..] = forms_of_a_key();
    for variable in variables_of_secrets() {
        let output = within(program(&["--help"]).env(&variable, &secret).output()).await;

        let help = String::from_utf8(output.expect("the program starts").stdout).expect("text");
        assert!(help.contains(&variable), "{help}");
        assert!(!quotes(&help, &secret), "{variable}");
    }
}

#[tokio::test]
async fn no_refusal_quotes_a_key() {
    for variable in variables_of_secrets() {
        for key in forms_of_a_key() {
            // A certificate is no key, so the start fails even if the variable accepts any text.
            let files = [("SEESAW_TLS_CERT", "certificate"), ("SEESAW_TLS_KEY", "certificate")];

            let message = refusal_with(&[files[0], files[1], (&variable, &key)]).await;

            assert!(!quotes(&message, &key), "{variable}: {message}");
        }
    }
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
    let long = "letsencrypt/live/a-rather-long-name-of-a-school.games.example/privkey.pem";
    for file in ["private key.pem", "secrets/key", long] {
        let variables = [("SEESAW_TLS_CERT", "certificate"), ("SEESAW_TLS_KEY", file)];

        let message = refusal_with(&variables).await;

        assert!(message.contains(&format!("can't read {file}")), "{message}");
    }
}

#[tokio::test]
async fn a_file_whose_name_looks_like_a_secret_is_used() {
    for name in ["a".repeat(64), "${NAME}".to_owned()] {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let options = ["--port=0", "--self-signed", "--tls-cert=certificate", "--tls-key", &name];
        let mut command = program(&options);
        command.current_dir(&folder);

        started(command).await;

        assert!(folder.path().join(name).exists());
    }
}
