//! Runs pebble, an ACME authority for tests, with a DNS server that resolves every name to this machine.

use std::{path::Path, process::Command};

use anyhow::Result;
use fs_err as fs;
use harness::{NameServer, Process, free_address};
use serde_json::json;
use xtask_play::{process::command, progress::Skip};

/// The authority, which ends when this is dropped.
pub(super) struct Pebble {
    _programs: [Process; 2],
    /// The options with which a server uses it.
    pub(super) options: Vec<String>,
}

impl Pebble {
    /// Starts `pebble` with its files in `folder`. `server` makes the certificate of pebble's own port.
    pub(super) fn start(pebble: &Path, server: &Path, folder: &Path) -> Result<Self> {
        let certificate = folder.join("crt");
        let key = folder.join("key");
        let config = folder.join("pebble.json");
        let mut signer = command(server, "--listen 127.0.0.1 --port 0 --self-signed --tls-cert");
        signer.arg(&certificate).arg("--tls-key").arg(&key);
        Process::start(&mut signer)?.wait_for_line("listening on")?;

        let dns = free_address();
        let directory = free_address().port();
        let http = free_address().port();
        let names = NameServer::find(pebble.with_file_name("pebble-challtestsrv"))
            .map_err(|error| Skip(format!("{error:#}")))?;
        let names = names.start(dns)?;

        let settings = json!({ "pebble": {
            "listenAddress": format!("127.0.0.1:{directory}"),
            "certificate": certificate, "privateKey": key, "httpPort": http,
        }});
        fs::write(&config, settings.to_string())?;
        let mut authority = Command::new(pebble);
        authority.arg(format!("-dnsserver={dns}")).arg("-config").arg(config);
        // By default it pauses and refuses requests at random.
        authority.env("PEBBLE_VA_NOSLEEP", "1").env("PEBBLE_WFE_NONCEREJECT", "0");
        let authority = Process::start(&mut authority)?;
        authority.wait_for_port(directory)?;
        let options = vec![
            format!("--acme-directory=https://127.0.0.1:{directory}/dir"),
            format!("--acme-roots={}", certificate.display()),
            format!("--http-port={http}"),
        ];
        Ok(Self { _programs: [names, authority], options })
    }
}
