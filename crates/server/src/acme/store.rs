//! The files that keep the account's key and the certificate over a restart:
//! `<state>/acme/<authority>/account.key` and `<domain>.pem` beside it. Each authority has its own folder, so a
//! certificate of a test authority is not served after the change to a real one.

use std::fs::{self, DirBuilder};
use std::io;
use std::path::{Path, PathBuf};

use tokio_rustls::rustls::pki_types::PrivatePkcs8KeyDer;
use tokio_rustls::rustls::pki_types::pem::PemObject;

use super::{AcmeConfig, AcmeError};
use crate::system::sandbox::{self, Access};
use crate::system::whole_file;

/// The folder below `state` with the keys of all authorities.
pub(crate) fn key_folder(state: &Path) -> PathBuf {
    state.join("acme")
}

/// The files of one domain at one authority.
#[derive(Clone)]
pub(super) struct Store {
    account: PathBuf,
    /// The key and the certificate in one file, so that they are replaced together.
    certificate: PathBuf,
}

impl Store {
    /// Creates the folder if necessary, and checks that it is writable. Without that check, every start would order a
    /// new certificate until the authority refused.
    pub(super) fn open(config: &AcmeConfig) -> Result<Self, AcmeError> {
        let authority = config.directory.to_string().replace("https://", "");
        let authority = authority.replace(|c: char| !c.is_ascii_alphanumeric() && c != '.', "-");
        let folder = key_folder(&config.state).join(authority);
        let mut builder = DirBuilder::new();
        #[cfg(unix)]
        std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
        builder.recursive(true).create(&folder).map_err(unusable(&folder))?;
        let probe = folder.join("writable");
        whole_file::write(&probe, b"")
            .and_then(|()| fs::remove_file(probe))
            .map_err(unusable(&folder))?;
        let certificate = folder.join(format!("{}.pem", config.domain));
        Ok(Self { account: folder.join("account.key"), certificate })
    }

    /// The key of the account, which is made at the first start.
    pub(super) fn account_key(&self) -> Result<PrivatePkcs8KeyDer<'static>, AcmeError> {
        let pem = match read(&self.account)? {
            Some(pem) => pem,
            None => {
                let pem = rcgen::KeyPair::generate()?.serialize_pem().into_bytes();
                whole_file::write(&self.account, &pem).map_err(unusable(&self.account))?;
                pem
            }
        };
        let key = PrivatePkcs8KeyDer::from_pem_slice(&pem).ok();
        key.filter(|key| instant_acme::Key::from_pkcs8_der(key.clone_key()).is_ok())
            .ok_or_else(|| AcmeError::AccountKey { path: self.account.clone() })
    }

    /// The certificate with its key, in PEM, if there is one.
    pub(super) fn certificate(&self) -> Result<Option<Vec<u8>>, AcmeError> {
        read(&self.certificate)
    }

    pub(super) fn keep_certificate(&self, pem: &[u8]) -> Result<(), AcmeError> {
        whole_file::write(&self.certificate, pem).map_err(unusable(&self.certificate))
    }
}

fn unusable(path: &Path) -> impl FnOnce(io::Error) -> AcmeError {
    |error| AcmeError::State {
        path: path.to_owned(),
        source: sandbox::explain(error, path, Access::Write),
    }
}

fn read(path: &Path) -> Result<Option<Vec<u8>>, AcmeError> {
    match fs::read(path) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        read => read.map(Some).map_err(unusable(path)),
    }
}
