//! TLS with the operator's certificate, or with a self-signed one.
//!
//! Browsers offer some features only in a secure context, which means over TLS or at `localhost`. With a self-signed
//! certificate, a phone on the local network gets these features after its owner has accepted the certificate once.

pub(crate) mod pem_file;
pub(crate) mod renewal;
mod successor;
pub(crate) mod validity;

use std::io;
use std::net::IpAddr;
use std::path::Path;
use std::sync::{Arc, PoisonError, RwLock};
use std::time::{Duration, SystemTime};

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsAcceptor;
use tokio_rustls::rustls::crypto::ring;
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio_rustls::rustls::server::{ClientHello, ResolvesServerCert};
use tokio_rustls::rustls::sign::CertifiedKey;
use tokio_rustls::rustls::{self, ServerConfig};
use tokio_rustls::server::TlsStream;
use tracing::warn;

use self::pem_file::load;
pub use self::pem_file::{CertificateError, CertificateFiles, PemFault};
pub use self::successor::Unfit;
use self::validity::ValidityWatch;
use crate::system::sandbox::{self, Access};
use crate::system::whole_file;

/// How long a client may take for the TLS handshake.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);

/// Where the certificate comes from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CertificateSource {
    /// From files of the operator.
    Files(CertificateFiles),
    /// Generated and signed by the server. If files are given, the certificate is stored in them, so that users need
    /// not accept a new certificate after each start.
    SelfSigned(Option<CertificateFiles>),
}

/// Accepts TLS connections. Clones share the certificate.
#[derive(Clone)]
pub(crate) struct Tls {
    acceptor: TlsAcceptor,
    certificate: Arc<Certificate>,
}

/// The certificate for new connections. A reload replaces it; connections that are open keep theirs.
#[derive(Debug)]
struct Certificate {
    /// `None` if the certificate is obtained by ACME.
    source: Option<CertificateSource>,
    current: RwLock<Option<Arc<CertifiedKey>>>,
    validity: ValidityWatch,
}

impl ResolvesServerCert for Certificate {
    fn resolve(&self, _: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        // The certificate may have expired since it was loaded.
        self.validity.check();
        self.current.read().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

impl Tls {
    /// Loads or generates the certificate. A generated certificate is valid for `addresses` and `localhost`.
    pub(crate) fn new(
        source: CertificateSource,
        addresses: &[IpAddr],
    ) -> Result<Self, CertificateError> {
        if let CertificateSource::SelfSigned(Some(files)) = &source
            && !files.certificate.exists()
            && !files.key.exists()
        {
            let (certificate, key) = self_sign(addresses)?;
            write(&files.key, &key)?;
            if let Err(error) = write(&files.certificate, &certificate) {
                // Remove the key, or the next start would mistake it for the operator's.
                let _ = std::fs::remove_file(&files.key);
                return Err(error);
            }
        }
        let validity = ValidityWatch::default();
        let current = match &source {
            CertificateSource::Files(files) | CertificateSource::SelfSigned(Some(files)) => {
                let loaded = load(files)?;
                validity.watch(&loaded.cert[0]);
                loaded
            }
            CertificateSource::SelfSigned(None) => {
                let (certificate, key) = self_sign(addresses)?;
                parse(&certificate, &key)?
            }
        };
        let current = RwLock::new(Some(Arc::new(current)));
        Ok(Self::serving(Certificate { source: Some(source), current, validity })?)
    }

    /// Handshakes fail until [`Tls::set_certificate`].
    pub(crate) fn without_certificate() -> Result<Self, rustls::Error> {
        Self::serving(Certificate {
            source: None,
            current: RwLock::default(),
            validity: ValidityWatch::default(),
        })
    }

    /// Serves new connections with this certificate.
    pub(crate) fn set_certificate(&self, certificate: CertifiedKey) {
        let certificate = Some(Arc::new(certificate));
        *self.certificate.current.write().unwrap_or_else(PoisonError::into_inner) = certificate;
    }

    pub(crate) fn has_certificate(&self) -> bool {
        self.certificate.current.read().unwrap_or_else(PoisonError::into_inner).is_some()
    }

    fn serving(certificate: Certificate) -> Result<Self, rustls::Error> {
        let certificate = Arc::new(certificate);
        let mut config = ServerConfig::builder_with_provider(ring::default_provider().into())
            .with_safe_default_protocol_versions()?
            .with_no_client_auth()
            .with_cert_resolver(Arc::<Certificate>::clone(&certificate));
        config.alpn_protocols = vec![b"http/1.1".to_vec()];
        Ok(Self { acceptor: TlsAcceptor::from(Arc::new(config)), certificate })
    }

    /// Reloads the certificate from its files. Returns `false` if it does not come from files. After an error the
    /// current certificate stays in use.
    pub(crate) fn reload(&self) -> Result<bool, CertificateError> {
        let Some(files) = self.files() else { return Ok(false) };
        self.set_loaded_certificate(load(files)?)?;
        Ok(true)
    }

    /// The files that the certificate comes from, if any.
    fn files(&self) -> Option<&CertificateFiles> {
        match self.certificate.source.as_ref()? {
            CertificateSource::Files(files) => Some(files),
            CertificateSource::SelfSigned(files) => files.as_ref(),
        }
    }

    /// Serves a certificate from the files, unless clients would refuse it and accept the present one.
    fn set_loaded_certificate(&self, loaded: CertifiedKey) -> Result<(), CertificateError> {
        let served =
            self.certificate.current.read().unwrap_or_else(PoisonError::into_inner).clone();
        if let Some(served) = served {
            successor::check(&served.cert[0], &loaded.cert[0], SystemTime::now())?;
            // A root may have signed the new certificate itself, so a shorter chain is no reason to refuse it.
            if served.cert.len() > 1 && loaded.cert.len() == 1 {
                warn!(
                    "the new certificate has no intermediate certificate, so many clients may refuse it; give \
                     `--tls-cert` the full chain, such as certbot's `fullchain.pem`"
                );
            }
        }
        self.certificate.validity.watch(&loaded.cert[0]);
        self.set_certificate(loaded);
        Ok(())
    }

    /// Whether new connections get this certificate, with the same intermediate certificates.
    fn serves(&self, certificate: &CertifiedKey) -> bool {
        let current = self.certificate.current.read().unwrap_or_else(PoisonError::into_inner);
        current.as_ref().is_some_and(|current| current.cert == certificate.cert)
    }

    /// Performs the handshake on a new connection. A client that speaks plain HTTP is sent to the same address over
    /// TLS, and the connection ends. Browsers use plain HTTP when somebody types an address without a scheme.
    pub(crate) async fn accept(&self, mut stream: TcpStream) -> io::Result<TlsStream<TcpStream>> {
        let accepted = async {
            let mut first = [0];
            stream.peek(&mut first).await?;
            // A TLS connection begins with a control character, and a method of HTTP with a letter.
            if first[0].is_ascii_uppercase() {
                lead_to_tls(&mut stream).await?;
                return Err(io::ErrorKind::InvalidData.into());
            }
            self.acceptor.accept(stream).await
        };
        timeout(HANDSHAKE_TIMEOUT, accepted).await?
    }
}

/// Answers a request over plain HTTP with a page that loads itself over TLS.
async fn lead_to_tls(stream: &mut TcpStream) -> io::Result<()> {
    // Read the request first: closing a connection with unread bytes may lose the response.
    let mut request = [0; 4_096];
    let _ = stream.read(&mut request).await?;
    let page = "<script>location.protocol = \"https:\"</script>This server needs https.";
    let head = "HTTP/1.1 400 Bad Request\r\nContent-Type: text/html\r\nConnection: close\r\n";
    let response = format!("{head}Content-Length: {}\r\n\r\n{page}", page.len());
    stream.write_all(response.as_bytes()).await?;
    stream.shutdown().await
}

fn parse(certificate: &str, key: &str) -> Result<CertifiedKey, CertificateError> {
    let made = "the PEM was made here";
    let chain = vec![CertificateDer::from_pem_slice(certificate.as_bytes()).expect(made)];
    let key = PrivateKeyDer::from_pem_slice(key.as_bytes()).expect(made);
    Ok(CertifiedKey::from_der(chain, key, &ring::default_provider())?)
}

/// A new certificate and its key, in PEM.
fn self_sign(addresses: &[IpAddr]) -> Result<(String, String), rcgen::Error> {
    let names: Vec<_> = std::iter::once("localhost".to_owned())
        .chain(addresses.iter().map(ToString::to_string))
        .collect();
    let mut params = rcgen::CertificateParams::new(names)?;
    params.distinguished_name.push(rcgen::DnType::CommonName, "Seesaw");
    // Safari refuses certificates that are valid for more than 825 days, or that do not name this purpose.
    params.extended_key_usages = vec![rcgen::ExtendedKeyUsagePurpose::ServerAuth];
    let now = SystemTime::now();
    // A phone's clock may be behind.
    params.not_before = (now - Duration::from_secs(86_400)).into();
    params.not_after = (now + Duration::from_secs(800 * 86_400)).into();
    let key = rcgen::KeyPair::generate()?;
    Ok((params.self_signed(&key)?.pem(), key.serialize_pem()))
}

/// Writes a file that only its owner may read.
fn write(path: &Path, text: &str) -> Result<(), CertificateError> {
    whole_file::write(path, text.as_bytes()).map_err(|error| CertificateError::Write {
        path: path.to_owned(),
        source: sandbox::explain(error, path, Access::Write),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn files(folder: &Path) -> CertificateFiles {
        CertificateFiles { certificate: folder.join("cert.pem"), key: folder.join("key.pem") }
    }

    fn certificate(tls: &Tls) -> Vec<u8> {
        let current = tls.certificate.current.read().expect("no test panics with the lock");
        current.as_ref().expect("it has one").cert[0].to_vec()
    }

    #[test]
    fn a_certificate_of_its_own_is_kept_in_the_files() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let source = CertificateSource::SelfSigned(Some(files(folder.path())));
        let first = Tls::new(source.clone(), &[]).expect("the certificate is made");
        let second = Tls::new(source, &[]).expect("the certificate is read");
        assert_eq!(certificate(&first), certificate(&second));
        let unkept = Tls::new(CertificateSource::SelfSigned(None), &[]).expect("it is made");
        assert_ne!(certificate(&first), certificate(&unkept));
    }

    #[test]
    fn a_key_whose_certificate_is_missing_is_not_replaced() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let files = files(folder.path());
        std::fs::write(&files.key, "the operator's").expect("the folder is writable");
        let error = Tls::new(CertificateSource::SelfSigned(Some(files.clone())), &[]);
        assert!(matches!(error, Err(CertificateError::Read { .. })));
        assert_eq!(std::fs::read(&files.key).expect("it is there"), b"the operator's");
    }

    #[test]
    fn a_reload_takes_the_new_files_and_keeps_the_old_certificate_if_they_are_bad() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let files = files(folder.path());
        let write_new = || {
            let (certificate, key) = self_sign(&[]).expect("a certificate");
            write(&files.certificate, &certificate).expect("the folder is writable");
            write(&files.key, &key).expect("the folder is writable");
        };
        write_new();
        let tls = Tls::new(CertificateSource::Files(files.clone()), &[]).expect("it is read");
        let first = certificate(&tls);

        write_new();
        tls.reload().expect("the files are good");
        let second = certificate(&tls);
        assert_ne!(first, second);

        let (_, other_key) = self_sign(&[]).expect("a certificate");
        write(&files.key, &other_key).expect("the folder is writable");
        assert!(matches!(tls.reload(), Err(CertificateError::Unusable(_))));
        std::fs::write(&files.certificate, "nothing").expect("the folder is writable");
        assert!(matches!(tls.reload(), Err(CertificateError::Empty { .. })));
        std::fs::remove_file(&files.certificate).expect("the folder is writable");
        assert!(matches!(tls.reload(), Err(CertificateError::Read { .. })));
        assert_eq!(certificate(&tls), second);
    }
}
