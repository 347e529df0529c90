//! Tests of `seesaw-server health`. Each server has a network namespace of its own, as in a container, so that the
//! servers of other tests can't answer for it.

use std::process::Output;

use tokio::process::Child;

use crate::deploy::deploy;
use crate::program::{piped, started};
use crate::support::within;

const SERVER: &str = env!("CARGO_BIN_EXE_seesaw-server");

/// The options with which `unshare` makes a network namespace without privileges.
const NEW_NETWORK: &str = "-rn";

async fn lacks_namespaces() -> bool {
    let probe = piped("unshare", &[NEW_NETWORK, "true"]).status().await;
    let is_possible = probe.is_ok_and(|status| status.success());
    if !is_possible {
        harness::skip::because("this user can't make a network namespace");
    }
    !is_possible
}

/// Runs the command in the server's namespace, but without the server's options.
async fn check(server: &Child) -> Output {
    let id = server.id().expect("it runs").to_string();
    let arguments =
        ["--target", &id, "--user", "--net", "--preserve-credentials", SERVER, "health"];
    within(piped("nsenter", &arguments).output()).await.expect("nsenter comes with unshare")
}

#[tokio::test]
async fn a_server_is_healthy_whatever_its_command_line_says() {
    if lacks_namespaces().await {
        return;
    }
    let command_lines: [&[&str]; 3] =
        [&[], &["--port=0", "--path=/games"], &["--port=8443", "--self-signed"]];
    for options in command_lines {
        let arguments = [&[NEW_NETWORK, SERVER], options].concat();
        let (server, _) = started(piped("unshare", &arguments)).await;
        let output = check(&server).await;
        assert!(output.status.success(), "{options:?}: {output:?}");
        assert_eq!(output.stdout, b"healthy\n");
    }
}

#[tokio::test]
async fn the_command_fails_without_a_server() {
    if lacks_namespaces().await {
        return;
    }
    let output = within(piped("unshare", &[NEW_NETWORK, SERVER, "health"]).output()).await;
    let output = output.expect("unshare has run before");
    // Docker reserves the status 2.
    assert_eq!(output.status.code(), Some(1));
    assert!(String::from_utf8_lossy(&output.stderr).contains("no server listens"), "{output:?}");
}

/// Another test checks that all images have the same settings.
#[test]
fn the_image_checks_its_health_without_a_shell() {
    let dockerfile = deploy("Dockerfile");
    let line = dockerfile.lines().find(|line| line.starts_with("HEALTHCHECK"));
    let line = line.expect("the image has a health check");
    assert!(line.ends_with(r#" CMD ["/seesaw-server", "health"]"#), "{line}");
}
