//! The flags, variables and routes that were released, which the files in `tests/released` list.

use std::fs;

use clap::{CommandFactory, Parser};
use serde_json::Value;
use server::Cli;
use server::{Config, CounterConfig};

use crate::support::{TestServer, request};

const OPTIONS: &str = include_str!("../released/options.txt");
const ROUTES: &str = include_str!("../released/routes.txt");

/// The options that another one needs beside it.
const COMPANIONS: [(&str, &[&str]); 4] = [
    ("SEESAW_TURN", &["--turn-secret=south"]),
    ("SEESAW_RELAY_ONLY", &["--turn=turn:a.example", "--turn-secret=south"]),
    ("SEESAW_TLS_CERT", &["--tls-key=a.key"]),
    ("SEESAW_TLS_KEY", &["--tls-cert=a.crt"]),
];

/// The words of each line that is no comment.
fn rows(text: &str) -> impl Iterator<Item = Vec<&str>> {
    text.lines().filter(|line| !line.starts_with('#')).map(|line| line.split(' ').collect())
}

#[test]
fn each_flag_is_accepted_and_sets_the_option_of_its_variable() {
    let command = Cli::command();
    for row in rows(OPTIONS) {
        let [variable, value, flags @ ..] = &row[..] else { panic!("{row:?} is too short") };
        let option = command.get_arguments().find(|it| it.get_env() == Some(variable.as_ref()));
        let option = option.unwrap_or_else(|| panic!("{variable} is gone")).get_id().as_str();
        let companions = COMPANIONS.iter().filter(|(of, _)| of == variable).flat_map(|it| it.1);
        for flag in flags {
            let words = ["seesaw-server", flag, value].into_iter().filter(|word| *word != "-");
            let matches =
                Cli::command().try_get_matches_from(words.chain(companions.clone().copied()));
            let source = matches.unwrap_or_else(|error| panic!("{error}")).value_source(option);
            assert_eq!(source, Some(clap::parser::ValueSource::CommandLine), "{flag}");
        }
    }
}

#[test]
fn the_commands_for_a_store_are_accepted() {
    for command in ["export", "import", "verify"] {
        let words = ["seesaw-server", "counter", command, "--store", "counts"];
        assert!(Cli::try_parse_from(words).is_ok(), "{command}");
    }
}

#[tokio::test]
async fn each_route_responds_as_it_did() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    fs::write(folder.path().join("index.html"), "<p>").expect("it is writable");
    let names = vec!["world".parse().expect("a name")];
    let server = TestServer::start(Config {
        dist: Some(folder.path().to_owned()),
        counter: Some(CounterConfig { store: folder.path().join("store"), names }),
        allow_discovery: true,
        ..Config::default()
    });
    for row in rows(ROUTES) {
        let [method, path, status, kind, fields @ ..] = &row[..] else {
            panic!("{row:?} is too short")
        };
        let response = request(server.address, method, path, &[]).await;
        let found = response.header("content-type").and_then(|kind| kind.split(';').next());
        assert_eq!(response.status.to_string(), *status, "{path}");
        assert_eq!(found, Some(*kind), "{path}");
        for field in fields {
            let body: Value = serde_json::from_slice(&response.body).expect("it is JSON");
            assert!(body.get(field).is_some(), "{path} lacks {field}: {body}");
        }
    }
}
