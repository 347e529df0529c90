//! Runs `pebble-challtestsrv`, which tells the ACME authority pebble that every name leads to this machine.

use std::{ffi::OsStr, net::SocketAddr, path::PathBuf, process::Command};

use anyhow::{Context, Result};

use crate::Process;

/// The flag for the address of the DNS server, as pebble 2.10 and as pebble 2.6 name it.
const ADDRESS_FLAGS: [&str; 2] = ["-dnsserver", "-dns01"];

/// The flags of the program's other servers, which listen on fixed ports by default. Not every version has them all.
const OTHER_SERVERS: [&str; 4] = ["-doh", "-http01", "-https01", "-tlsalpn01"];

/// An installed `pebble-challtestsrv`, with the flags that its version has.
#[derive(Debug)]
pub struct NameServer {
    program: PathBuf,
    address_flag: &'static str,
    other_servers: Vec<&'static str>,
}

impl NameServer {
    /// Reads the flags from the help of `program`. An error means that no test can use the program.
    pub fn find(program: impl AsRef<OsStr>) -> Result<Self> {
        let program = PathBuf::from(&program);
        let name = program.display();
        let output = Command::new(&program).arg("-h").output();
        let output = output.with_context(|| format!("can't start {name}"))?;
        let help = String::from_utf8_lossy(&output.stderr);
        let is_listed = |flag: &&str| help.split_whitespace().any(|word| word == *flag);

        let address_flag = ADDRESS_FLAGS
            .into_iter()
            .find(is_listed)
            .with_context(|| format!("this {name} has none of the flags {ADDRESS_FLAGS:?}"))?;
        let other_servers = OTHER_SERVERS.into_iter().filter(is_listed).collect();
        Ok(Self { program, address_flag, other_servers })
    }

    /// Starts the server, and waits until it listens at `address`.
    pub fn start(&self, address: SocketAddr) -> Result<Process> {
        let mut command = Command::new(&self.program);
        command.arg(format!("{}={address}", self.address_flag));
        command.args(["-defaultIPv6=", "-management=127.0.0.1:0"]);
        for flag in &self.other_servers {
            // An empty address switches a server off.
            command.arg(format!("{flag}="));
        }
        let process = Process::start(&mut command)?;
        process.wait_for_port(address.port())?;
        Ok(process)
    }
}
