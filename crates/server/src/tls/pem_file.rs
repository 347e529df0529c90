//! Reads certificates and private keys in PEM (RFC 7468), tolerating the changes that editors and copy and paste make.
//! The errors say what is wrong with an unusable file.

use std::io;
use std::path::{Path, PathBuf};

use tokio_rustls::rustls;
use tokio_rustls::rustls::crypto::ring;
use tokio_rustls::rustls::pki_types::pem::{self, PemObject};
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio_rustls::rustls::sign::CertifiedKey;

use super::successor::Unfit;
use crate::system::text_file;

/// The length of the shortest private key, which is one for Ed25519, in Base64.
const ENCODED_KEY_BYTES: usize = 64;

/// The files of a certificate, in PEM.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CertificateFiles {
    /// The certificate, followed by any intermediate certificates.
    pub certificate: PathBuf,
    /// The certificate's private key.
    pub key: PathBuf,
}

/// Why there is no certificate to serve with. The error messages are for the operator.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum CertificateError {
    /// A file can't be read or is not PEM.
    #[error("can't read {}", shown(path))]
    Read {
        /// The file.
        path: PathBuf,
        /// The reason.
        #[source]
        source: pem::Error,
    },
    /// A file does not hold what it should.
    #[error("{path} can't be used")]
    Content {
        /// The file.
        path: PathBuf,
        /// What is wrong with it.
        source: PemFault,
    },
    /// The file holds no certificate.
    #[error("{path} holds no certificate in PEM, which begins with `-----BEGIN CERTIFICATE-----`")]
    Empty {
        /// The file.
        path: PathBuf,
    },
    /// The certificate is invalid, or the key is not the certificate's.
    #[error("the key does not match the certificate, or the certificate is invalid")]
    Unusable(#[from] rustls::Error),
    /// A new certificate is worse than the one that is served.
    #[error("clients would refuse the new certificate")]
    Unfit(#[from] Unfit),
    /// The server can't make a certificate.
    #[error("can't make a certificate")]
    Signing(#[from] rcgen::Error),
    /// The certificate that was made can't be kept.
    #[error("can't write {}", shown(path))]
    Write {
        /// The file.
        path: PathBuf,
        /// The operating system's error.
        #[source]
        source: io::Error,
    },
}

/// What is wrong with a file in PEM. The error messages are for the operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum PemFault {
    /// The file is not text.
    #[error(
        "it is binary, not PEM; convert DER with `openssl x509 -inform der` or `openssl pkey -inform \
         der`, and PKCS #12 (.pfx) with `openssl pkcs12 -nodes`"
    )]
    Binary,
    /// A section has no end.
    #[error("it is cut off: an `-----END` line is missing")]
    Unended,
    /// A section is not Base64.
    #[error("the text between `-----BEGIN` and `-----END` is damaged")]
    Damaged,
    /// The key needs a password.
    #[error("the key is encrypted; remove its password with `openssl pkey -in FILE -out NEW`")]
    Encrypted,
    /// The certificate's file holds only a key, or the key's file holds only a certificate.
    #[error("it holds a key where a certificate is needed, or the reverse; are the files swapped?")]
    Swapped,
    /// The file holds a certificate signing request.
    #[error(
        "it holds a certificate request, not the certificate that the authority returns for it"
    )]
    Request,
    /// The file has no private key for TLS.
    #[error("it holds no private key in PEM; a public key or a key of OpenSSH can't be used")]
    NoKey,
    /// The key is of a kind that the server can't sign with.
    #[error(
        "the key is damaged, or is none of RSA (2,048 to 4,096 bits), P-256, P-384 and Ed25519"
    )]
    KeyKind,
    /// The certificate that matches the key is in the file, but is not the first.
    #[error("the certificates are in the wrong order; the server's own must be the first")]
    Order,
}

/// The certificates with their key.
pub(crate) fn load(files: &CertificateFiles) -> Result<CertifiedKey, CertificateError> {
    let chain = certificates(&files.certificate)?;
    let key = ring::default_provider().key_provider.load_private_key(private_key(&files.key)?);
    let key = key.map_err(|_| at(&files.key, PemFault::KeyKind))?;
    let with_key =
        |chain: &[CertificateDer<'static>]| CertifiedKey::new(chain.to_vec(), key.clone());
    match with_key(&chain).keys_match() {
        Ok(()) => Ok(with_key(&chain)),
        Err(_) if (1..chain.len()).any(|at| with_key(&chain[at..]).keys_match().is_ok()) => {
            Err(at(&files.certificate, PemFault::Order))
        }
        Err(error) => Err(error.into()),
    }
}

/// The certificates of a file, at least one.
pub(crate) fn certificates(path: &Path) -> Result<Vec<CertificateDer<'static>>, CertificateError> {
    let text = read(path)?;
    let tidy = tidy(&text).map_err(|fault| at(path, fault))?;
    let all: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(tidy.as_bytes()).collect();
    match all.map_err(|_| at(path, PemFault::Damaged))? {
        all if !all.is_empty() => Ok(all),
        _ if text.contains("CERTIFICATE REQUEST") => Err(at(path, PemFault::Request)),
        _ if text.contains("PRIVATE KEY") => Err(at(path, PemFault::Swapped)),
        _ => Err(CertificateError::Empty { path: path.to_owned() }),
    }
}

fn private_key(path: &Path) -> Result<PrivateKeyDer<'static>, CertificateError> {
    let text = read(path)?;
    let key = if text.contains("ENCRYPTED PRIVATE KEY") || text.contains(",ENCRYPTED") {
        Err(PemFault::Encrypted)
    } else {
        // The library's errors are not passed on: they may quote the key.
        tidy(&text).and_then(|tidy| match PrivateKeyDer::from_pem_slice(tidy.as_bytes()) {
            Ok(key) => Ok(key),
            Err(pem::Error::NoItemsFound) if text.contains("CERTIFICATE-") => {
                Err(PemFault::Swapped)
            }
            Err(pem::Error::NoItemsFound) => Err(PemFault::NoKey),
            Err(_) => Err(PemFault::Damaged),
        })
    };
    key.map_err(|fault| at(path, fault))
}

fn read(path: &Path) -> Result<String, CertificateError> {
    text_file::read(path).map_err(|error| match error.kind() {
        io::ErrorKind::InvalidData => at(path, PemFault::Binary),
        _ => CertificateError::Read { path: path.to_owned(), source: pem::Error::Io(error) },
    })
}

fn at(path: &Path, source: PemFault) -> CertificateError {
    CertificateError::Content { path: path.to_owned(), source }
}

/// A path for an error message. An operator may give the key itself in place of its file, so a path that could be an
/// encoded key is hidden. Nearly every long path has a dot, and no form of Base64 has one.
fn shown(path: &Path) -> String {
    let text = path.display().to_string();
    if text.len() >= ENCODED_KEY_BYTES && !text.contains('.') {
        return "a file whose name is hidden, because the name looks like a key in Base64"
            .to_owned();
    }
    text
}

/// Rewrites the PEM sections of `text` in their strict form. Drops white space, and line ends that are escaped as in
/// JSON (`\n`, `\r`).
fn tidy(text: &str) -> Result<String, PemFault> {
    let text = text.replace("\\r", " ").replace("\\n", " ");
    let mut tidy = String::new();
    for section in text.split("-----BEGIN").skip(1) {
        let (label, rest) = section.split_once("-----").ok_or(PemFault::Unended)?;
        let (body, _) = rest.split_once("-----END").ok_or(PemFault::Unended)?;
        let label = label.split_whitespace().collect::<Vec<_>>().join(" ");
        let body: String = body.split_whitespace().collect();
        tidy += &format!("-----BEGIN {label}-----\n{body}\n-----END {label}-----\n");
    }
    Ok(tidy)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A certificate and its key.
    fn pair() -> (String, String) {
        let made = rcgen::generate_simple_self_signed(["localhost".to_owned()]).unwrap();
        // On Windows they come with CRLF.
        (made.cert.pem().replace('\r', ""), made.signing_key.serialize_pem().replace('\r', ""))
    }

    /// How many certificates the files have.
    fn loaded(chain: impl AsRef<[u8]>, key: impl AsRef<[u8]>) -> Result<usize, CertificateError> {
        let folder = tempfile::tempdir().unwrap();
        let path = |name| folder.path().join(name);
        let files = CertificateFiles { certificate: path("chain"), key: path("key") };
        std::fs::write(&files.certificate, chain).unwrap();
        std::fs::write(&files.key, key).unwrap();
        load(&files).map(|loaded| loaded.cert.len())
    }

    #[test]
    fn files_are_read_as_they_are_saved_and_pasted() {
        let (own, key) = pair();
        let (authority, _) = pair();
        let chain = format!("{own}{authority}");
        let forms = text_file::saved_forms(&chain).into_iter().zip(text_file::saved_forms(&key));
        for ((form, chain), (_, key)) in forms {
            assert_eq!(loaded(chain, key).ok(), Some(2), "{form}");
        }
        for end in ["", " ", "\\n", "\u{a0}\n"] {
            let read = loaded(chain.replace('\n', end), key.replace('\n', end));
            assert_eq!(read.ok(), Some(2), "{end:?}");
        }
        let all = format!("subject=CN = localhost\n{key}\u{feff}{chain}");
        assert_eq!(loaded(&all, &all).ok(), Some(2));
    }

    #[test]
    fn an_error_names_its_cause() {
        let (own, key) = pair();
        let (other, other_key) = pair();
        let legacy = key.replacen("-----\n", "-----\nProc-Type: 4,ENCRYPTED\n", 1);
        let short = "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n".to_owned();
        let cases = [
            (format!("{other}{own}"), key.clone(), PemFault::Order),
            (key.clone(), own.clone(), PemFault::Swapped),
            (own.clone(), own.clone(), PemFault::Swapped),
            (own.clone(), key.replace("PRIVATE", "ENCRYPTED PRIVATE"), PemFault::Encrypted),
            (own.clone(), legacy, PemFault::Encrypted),
            (own.clone(), key.replace("PRIVATE", "PUBLIC"), PemFault::NoKey),
            (own.clone(), short, PemFault::KeyKind),
            (own.replace("CERTIFICATE", "CERTIFICATE REQUEST"), key.clone(), PemFault::Request),
            (own[..100].to_owned(), key.clone(), PemFault::Unended),
            (own.replacen("MII", "M?I", 1), key.clone(), PemFault::Damaged),
        ];
        for (chain, key, fault) in cases {
            let error = loaded(chain, key).unwrap_err();
            let is_named =
                matches!(error, CertificateError::Content { source, .. } if source == fault);
            assert!(is_named, "{error:?} in place of {fault:?}");
        }
        let der = loaded(b"0\x82\x01", key).unwrap_err();
        assert!(matches!(der, CertificateError::Content { source: PemFault::Binary, .. }));
        assert!(matches!(loaded(own, other_key), Err(CertificateError::Unusable(_))));
    }
}
