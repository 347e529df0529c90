//! How this node authenticates to NATS, and which certificates of NATS it trusts. Nothing here shows a secret in debug
//! output or in an error.

use std::path::{Path, PathBuf};
use std::{fmt, io};

use async_nats::{ConnectOptions, ServerAddr};
use percent_encoding::percent_decode_str;
use tokio_rustls::rustls::crypto::ring;
use tokio_rustls::rustls::pki_types::CertificateDer;
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::{ClientConfig, RootCertStore};

use crate::system::text_file;
use crate::system::unexpanded::{self, Unexpanded};
use crate::tls::{CertificateError, pem_file};

/// The length of the seed of an nkey, which begins with `SU` if it is a user's.
const SEED_CHARACTERS: usize = 58;

/// The NATS login settings, apart from any credentials in the servers' URLs.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct NatsLogin {
    /// This node's credentials. They override any credentials in the servers' URLs.
    pub secret: Option<NatsSecret>,
    /// Root certificates for verifying NATS, which replace the system's. If there are any, TLS is required.
    pub(crate) authorities: Option<Authorities>,
}

/// The content of `--nats-ca`.
#[derive(Clone, Debug)]
pub(crate) enum Authorities {
    /// A file that the NATS client reads for each connection, and so follows when it changes.
    File(PathBuf),
    /// What was read from a pipe, or from a file that an editor has saved in a form that the client can't read.
    Fixed(RootCertStore),
}

impl Authorities {
    pub(crate) fn read(path: &Path) -> Result<Self, CertificateError> {
        let certificates = pem_file::certificates(path)?;
        let mut roots = RootCertStore::empty();
        let (_, unusable) = roots.add_parsable_certificates(certificates.iter().cloned());
        let as_the_client_reads =
            || CertificateDer::pem_file_iter(path)?.collect::<Result<Vec<_>, _>>();
        let is_plain = path.is_file()
            && unusable == 0
            && as_the_client_reads().is_ok_and(|read| read == certificates);
        Ok(if is_plain { Self::File(path.to_owned()) } else { Self::Fixed(roots) })
    }

    fn apply(&self, options: ConnectOptions) -> ConnectOptions {
        match self {
            Self::File(path) => options.add_root_certificates(path.clone()),
            Self::Fixed(roots) => {
                let config = ClientConfig::builder_with_provider(ring::default_provider().into())
                    .with_safe_default_protocol_versions()
                    .expect("the provider has them")
                    .with_root_certificates(roots.clone())
                    .with_no_client_auth();
                options.tls_client_config(config)
            }
        }
    }
}

/// A token, a password, an nkey, or the credentials of a user.
#[derive(Clone, PartialEq, Eq)]
pub struct NatsSecret(Kind);

#[derive(Clone, PartialEq, Eq)]
enum Kind {
    Token(String),
    Password {
        user: String,
        password: String,
    },
    Seed(String),
    /// A JWT and a seed, in the form of a `.creds` file.
    Credentials(String),
}

/// Why a file does not hold a valid [`NatsSecret`].
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum NatsSecretError {
    /// The file can't be read as text.
    #[error("can't read the file: {0}")]
    File(#[from] io::Error),
    /// It has no valid seed.
    #[error("it holds no whole seed of a user's nkey, which has 58 characters and begins with SU")]
    NoSeed,
    /// It has no JWT.
    #[error("it holds no user JWT; for a seed alone use `--nats-nkey`")]
    NoJwt,
}

impl NatsSecret {
    /// A token.
    #[must_use]
    pub fn token(token: &str) -> Self {
        Self(Kind::Token(token.to_owned()))
    }

    /// Reads the seed of an nkey from a file, which may hold other text too.
    ///
    /// # Errors
    ///
    /// If the file can't be read, or holds no seed.
    pub fn read_nkey(file: impl AsRef<Path>) -> Result<Self, NatsSecretError> {
        Ok(Self(Kind::Seed(seed(&text_file::read(file.as_ref())?)?.to_owned())))
    }

    /// Reads a credentials file (`.creds`).
    ///
    /// # Errors
    ///
    /// If the file can't be read, or lacks the JWT or the seed.
    pub fn read_credentials(file: impl AsRef<Path>) -> Result<Self, NatsSecretError> {
        let text = text_file::read(file.as_ref())?;
        let is_jwt = |word: &&str| word.starts_with("eyJ") && word.split('.').count() == 3;
        let jwt = text.split_whitespace().find(is_jwt).ok_or(NatsSecretError::NoJwt)?;
        let credentials = credentials(jwt, seed(&text)?);
        ConnectOptions::with_credentials(&credentials).map_err(|_| NatsSecretError::NoJwt)?;
        Ok(Self(Kind::Credentials(credentials)))
    }

    /// Fails if anybody could guess this token or password.
    pub(crate) fn check_expanded(&self) -> Result<(), Unexpanded> {
        match &self.0 {
            Kind::Token(text) | Kind::Password { password: text, .. } => unexpanded::check(text),
            Kind::Seed(_) | Kind::Credentials(_) => Ok(()),
        }
    }

    /// The credentials in a server's URL, if any: a user with a password, or a token alone.
    pub(crate) fn of(server: &ServerAddr) -> Option<Self> {
        let decoded = |text| percent_decode_str(text).decode_utf8_lossy().into_owned();
        let user = server.username().map(decoded);
        Some(Self(match server.password().map(decoded) {
            Some(password) => Kind::Password { user: user.unwrap_or_default(), password },
            None => Kind::Token(user?),
        }))
    }
}

impl fmt::Debug for NatsSecret {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str("NatsSecret")
    }
}

impl NatsLogin {
    /// Adds the login to the client's options. All servers get the same settings, so that the login is never sent in
    /// the clear if any server is meant to use TLS.
    pub(crate) fn apply(&self, options: ConnectOptions, servers: &[ServerAddr]) -> ConnectOptions {
        let secret = self.secret.clone().or_else(|| servers.iter().find_map(NatsSecret::of));
        let is_secure = |server: &ServerAddr| match server.scheme() {
            "tls" => secret.is_some(),
            scheme => scheme == "wss",
        };
        let mut options = options.require_tls(servers.iter().any(is_secure));
        if let Some(authorities) = &self.authorities {
            options = authorities.apply(options.require_tls(true));
        }
        match secret.map(|secret| secret.0) {
            None => options,
            Some(Kind::Token(token)) => options.token(token),
            Some(Kind::Password { user, password }) => options.user_and_password(user, password),
            Some(Kind::Seed(seed)) => options.nkey(seed),
            Some(Kind::Credentials(text)) => {
                options.credentials(&text).expect("they were checked when they were read")
            }
        }
    }
}

/// The address without its login, as it may be logged.
pub(crate) fn without_login(server: &ServerAddr) -> ServerAddr {
    let mut url = server.clone().into_inner();
    // These fail only for an address without a host, which has no login.
    let _ = (url.set_password(None), url.set_username(""));
    ServerAddr::from_url(url).expect("the scheme is the same")
}

/// Finds the first word in `text` that is a user's nkey seed. The NATS client verifies the checksum.
fn seed(text: &str) -> Result<&str, NatsSecretError> {
    let is_seed = |word: &&str| {
        word.len() == SEED_CHARACTERS
            && word.starts_with("SU")
            && ConnectOptions::with_credentials(&credentials("a", word)).is_ok()
    };
    text.split_whitespace().find(is_seed).ok_or(NatsSecretError::NoSeed)
}

/// The strict form of a credentials file.
fn credentials(jwt: &str, seed: &str) -> String {
    let part = |name, text| format!("-----BEGIN {name}-----\n{text}\n------END {name}------\n");
    part("NATS USER JWT", jwt) + &part("USER NKEY SEED", seed)
}
