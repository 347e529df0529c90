//! A certificate that an authority has issued, with its key and the time for which it is valid.

use std::ops::Range;
use std::time::SystemTime;

use tokio_rustls::rustls::crypto::ring;
use tokio_rustls::rustls::pki_types::pem::{self, PemObject};
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio_rustls::rustls::sign::CertifiedKey;
use x509_cert::der;

use crate::tls::validity::validity;

/// A certificate that can be served.
pub(super) struct Issued {
    pub(super) key: CertifiedKey,
    pub(super) validity: Range<SystemTime>,
}

/// Why a string is not an [`Issued`] certificate.
#[derive(Debug, thiserror::Error)]
pub(super) enum UnusableCertificate {
    #[error("it is not a key and certificates in PEM: {0}")]
    Pem(#[from] pem::Error),
    #[error("it is not X.509: {0}")]
    X509(der::Error),
    #[error("the key can't be used with it: {0}")]
    Key(#[from] tokio_rustls::rustls::Error),
}

impl Issued {
    /// Parses a private key, its certificate and the intermediate certificates.
    pub(super) fn from_pem(pem: &[u8]) -> Result<Self, UnusableCertificate> {
        let chain: Vec<_> = CertificateDer::pem_slice_iter(pem).collect::<Result<_, _>>()?;
        let own = chain.first().ok_or(pem::Error::NoItemsFound)?;
        let validity = validity(own).map_err(UnusableCertificate::X509)?;
        let key = PrivateKeyDer::from_pem_slice(pem)?;
        let key = CertifiedKey::from_der(chain, key, &ring::default_provider())?;
        Ok(Self { key, validity })
    }
}
