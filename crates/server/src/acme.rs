//! A public server under a domain name, which obtains and renews its own certificate by ACME (RFC 8555).
//!
//! The server proves control of the name on its plain HTTP port (the `http-01` challenge), and redirects all other
//! requests on that port to TLS. While the certificate authority is unreachable, the server keeps its current
//! certificate and retries.

mod authority;
mod certificate;
mod domain;
mod failure;
mod keeper;
mod plain_http;
mod schedule;
mod store;

use std::io;
use std::net::IpAddr;
use std::path::PathBuf;
use std::sync::Arc;

use axum::Router;
use axum::http::Uri;
use tokio::net::TcpListener;
use tokio_rustls::rustls;

use self::authority::Authority;
pub use self::domain::{Domain, DomainError};
pub(crate) use self::keeper::Keeper;
use self::plain_http::Challenges;
use self::store::Store;
pub(crate) use self::store::key_folder;
use crate::http::public_url::PublicUrl;
use crate::net::listener::{BindError, listen};
use crate::tls::{CertificateError, Tls};

/// How the server obtains its certificate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AcmeConfig {
    /// The name that players open.
    pub domain: Domain,
    /// The authority's directory. Using an authority accepts its terms of service.
    pub directory: Uri,
    /// A PEM file with the root certificates that verify the authority's own TLS; `None` for Mozilla's roots.
    pub roots: Option<PathBuf>,
    /// The contact email address for the authority.
    pub email: Option<String>,
    /// The folder that keeps the account's key and the certificate. It is created if there is none.
    pub state: PathBuf,
    /// The port for plain HTTP; 0 for any free port. Public authorities connect to port 80.
    pub http_port: u16,
}

/// Why the server can't start under its domain name. The error messages are for the operator.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum AcmeError {
    /// It can't listen on the port for plain HTTP.
    #[error(transparent)]
    Listen(#[from] BindError),
    /// A file of the state can't be read or written.
    #[error("can't use {path}: `--state` names the folder that keeps the certificate")]
    State {
        /// The file.
        path: PathBuf,
        /// The operating system's error.
        #[source]
        source: io::Error,
    },
    /// The file of the account holds no usable key.
    #[error(
        "{path} holds no key of an account: restore the file, or delete it to open a new account"
    )]
    AccountKey {
        /// The file.
        path: PathBuf,
    },
    /// The file of the roots can't be read, or holds no certificate.
    #[error("can't read the certificates of `--acme-roots`")]
    Roots(#[source] CertificateError),
    /// A root is not valid, or TLS can't be set up.
    #[error("can't set up TLS")]
    Tls(#[from] rustls::Error),
    /// The server can't make a key.
    #[error("can't make a key")]
    Key(#[from] rcgen::Error),
}

/// What a server with a domain name runs in addition to its TLS port.
pub(crate) struct Acme {
    /// The port for plain HTTP.
    pub(crate) listener: TcpListener,
    pub(crate) port: u16,
    pub(crate) routes: Router,
    pub(crate) keeper: Keeper,
}

impl Acme {
    /// Opens the plain HTTP port and the state folder. The returned `Tls` serves the stored certificate, if any.
    pub(crate) fn open(
        config: &AcmeConfig,
        address: Option<IpAddr>,
        public_url: &PublicUrl,
    ) -> Result<(Self, Tls), AcmeError> {
        let (listener, bound) = listen(address, config.http_port, ["--listen", "--http-port"])?;
        let store = Store::open(config)?;
        let challenges = Arc::new(Challenges::default());
        let authority = Authority::new(config, store.account_key()?, Arc::clone(&challenges))?;
        let tls = Tls::without_certificate()?;
        let routes = plain_http::routes(challenges, tls.clone(), public_url);
        let keeper = Keeper::new(authority, store, tls.clone())?;
        Ok((Self { listener, port: bound.port(), routes, keeper }, tls))
    }
}
