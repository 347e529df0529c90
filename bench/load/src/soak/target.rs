//! The server of a soak test, and the ways to reach it.

use std::fs;
use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::{Result, ensure};
use harness::http::{Request, Response};
use tempfile::TempDir;
use tokio::net::TcpStream;
use tokio::process::Command;
use tokio_rustls::TlsConnector;
use tokio_rustls::rustls::crypto::ring;
use tokio_rustls::rustls::pki_types::CertificateDer;
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::{ClientConfig, RootCertStore};

use super::MIB;
use crate::client::{self, Client, Stream};
use crate::counter::{self, element};
use crate::server::Server;

/// The memory of a small virtual machine.
const DATA_LIMIT: u64 = 512 * MIB;

/// The secret that allows an import.
pub(super) const SECRET: &str = "0123456789abcdef";

/// How a server is started. Every server has counters and keeps rooms.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Setup {
    Plain,
    Tls,
    /// With `--dist`.
    Folder,
}

/// A running server with its files.
pub(super) struct Target {
    pub(super) server: Server,
    /// The folder that [`Setup::Folder`] serves.
    pub(super) site: PathBuf,
    program: PathBuf,
    tls: Option<TlsConnector>,
    folder: TempDir,
}

impl Target {
    pub(super) fn start(program: &Path, setup: Setup) -> Result<Self> {
        let folder = tempfile::tempdir()?;
        let site = folder.path().join("site");
        let certificate = folder.path().join("certificate");
        let mut options = vec![
            format!("--keep-rooms={}", folder.path().join("rooms").display()),
            format!("--counter-secret={SECRET}"),
        ];
        match setup {
            Setup::Plain => {}
            Setup::Tls => {
                options.push("--self-signed".to_owned());
                options.push(format!("--tls-cert={}", certificate.display()));
                options.push(format!("--tls-key={}", folder.path().join("key").display()));
            }
            Setup::Folder => {
                fs::create_dir(&site)?;
                fs::write(site.join("index.html"), "<!doctype html>")?;
                options.push(format!("--dist={}", site.display()));
            }
        }

        let options: Vec<_> = options.iter().map(String::as_str).chain(element::OPTIONS).collect();
        let server = counter::ours(program, &folder, &options).start_limited(DATA_LIMIT)?;
        let tls = if setup == Setup::Tls { Some(connector_trusting(&certificate)?) } else { None };
        Ok(Self { server, site, program: program.canonicalize()?, tls, folder })
    }

    /// A TCP connection. Each visitor has a loopback address of its own, so that the server's tables of addresses are
    /// tested too.
    pub(super) async fn connect_tcp(&self, visitor: u32) -> Result<TcpStream> {
        let from = Ipv4Addr::from_bits(Ipv4Addr::new(127, 1, 0, 1).to_bits() + visitor);
        client::connect(from, self.server.address).await
    }

    /// A connection with TLS if the server needs it.
    async fn connect(&self, visitor: u32) -> Result<Box<dyn Stream>> {
        let stream = self.connect_tcp(visitor).await?;
        match &self.tls {
            Some(tls) => Ok(Box::new(tls.connect("localhost".try_into()?, stream).await?)),
            None => Ok(Box::new(stream)),
        }
    }

    pub(super) async fn open_socket(
        &self,
        visitor: u32,
        path: &str,
    ) -> Result<Client<Box<dyn Stream>>> {
        Client::upgrade(self.connect(visitor).await?, self.server.address, path).await
    }

    pub(super) fn request(&self, method: &str, path: &str) -> Request {
        Request::new(method, self.server.address, path)
    }

    /// Sends a request on a new connection. Any status but 200 is an error.
    pub(super) async fn send(
        &self,
        visitor: u32,
        request: Request,
        body: &[u8],
    ) -> Result<Response> {
        let response = request.exchange(self.connect(visitor).await?, body).await?;
        ensure!(response.status == 200, "status {}: {}", response.status, response.text());
        Ok(response)
    }

    /// Runs a command of the server's program in the folder of its stores, which are named `counter` and `rooms`.
    pub(super) async fn run_command(&self, arguments: &[&str]) -> Result<()> {
        let mut command = Command::new(&self.program);
        command.args(arguments).current_dir(&self.folder).kill_on_drop(true);
        let output = command.output().await?;
        ensure!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        Ok(())
    }
}

fn connector_trusting(certificate: &Path) -> Result<TlsConnector> {
    let mut roots = RootCertStore::empty();
    roots.add(CertificateDer::from_pem_file(certificate)?)?;
    let config = ClientConfig::builder_with_provider(Arc::new(ring::default_provider()))
        .with_safe_default_protocol_versions()?
        .with_root_certificates(roots)
        .with_no_client_auth();
    Ok(Arc::new(config).into())
}
