//! Notices a renewed certificate in the operator's files.
//!
//! The files are read again and again by their paths. File notifications and modification times would miss some ways of
//! replacing a file, such as swapping a link to one of its folders.

use std::error::Error;
use std::time::Duration;

use tokio::task::spawn_blocking;
use tokio::time::sleep;
use tokio_rustls::rustls::sign::CertifiedKey;
use tracing::{info, warn};

use super::Tls;
use super::pem_file::{CertificateError, CertificateFiles, load};

/// How often the files are read. An operator who tries a renewal sees the result within a minute.
const INTERVAL: Duration = Duration::from_secs(30);

/// The task that reads the files, and serves the certificate in them.
pub(crate) struct RenewalWatch {
    tls: Tls,
    files: CertificateFiles,
    /// Why the files were unusable when they were last read. `None` if they were usable.
    failure: Option<String>,
}

/// What the operator must be told after the files were read.
#[derive(Debug, PartialEq, Eq)]
enum News {
    Renewed,
    /// The files are unusable, for this reason.
    Unusable(String),
}

impl RenewalWatch {
    /// Returns `None` if there are no files to watch.
    pub(crate) fn new(tls: &Tls) -> Option<Self> {
        let files = tls.files()?.clone();
        if !files.certificate.is_file() || !files.key.is_file() {
            // Reading a pipe again would block, or find it empty.
            info!("`--tls-cert` or `--tls-key` is not a regular file, so renewals are not noticed");
            return None;
        }
        Some(Self { tls: tls.clone(), files, failure: None })
    }

    /// Runs until it is cancelled.
    pub(crate) async fn run(mut self) {
        loop {
            sleep(INTERVAL).await;
            let files = self.files.clone();
            let Ok(loaded) = spawn_blocking(move || load(&files)).await else {
                // The runtime is shutting down, or the panic hook has logged the cause.
                continue;
            };
            match self.handle_files(loaded) {
                Some(News::Renewed) => {
                    info!("the files have a new certificate, which is now served");
                }
                Some(News::Unusable(cause)) => {
                    warn!(cause, "the certificate stays as it was until its files are usable");
                }
                None => {}
            }
        }
    }

    /// Serves the loaded certificate if it is new. A failure is news only once, until its cause changes.
    fn handle_files(&mut self, loaded: Result<CertifiedKey, CertificateError>) -> Option<News> {
        let certificate = match loaded {
            Ok(certificate) => certificate,
            Err(error) => return self.handle_failure(&error),
        };
        if self.tls.serves(&certificate) {
            self.failure = None;
            return None;
        }
        if let Err(error) = self.tls.set_loaded_certificate(certificate) {
            return self.handle_failure(&error);
        }
        self.failure = None;
        Some(News::Renewed)
    }

    fn handle_failure(&mut self, error: &CertificateError) -> Option<News> {
        let failure = match error.source() {
            Some(cause) => format!("{error}: {cause}"),
            None => error.to_string(),
        };
        if self.failure.as_ref() == Some(&failure) {
            return None;
        }
        self.failure = Some(failure.clone());
        Some(News::Unusable(failure))
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use tempfile::TempDir;

    use super::*;
    use crate::tls::{CertificateSource, self_sign};

    /// A watch of two files in a new folder.
    fn watch() -> (RenewalWatch, TempDir) {
        let folder = tempfile::tempdir().unwrap();
        let path = |name| folder.path().join(name);
        let files = CertificateFiles { certificate: path("chain"), key: path("key") };
        let tls = Tls::new(CertificateSource::SelfSigned(Some(files)), &[]).unwrap();
        (RenewalWatch::new(&tls).unwrap(), folder)
    }

    fn read(watch: &mut RenewalWatch) -> Option<News> {
        watch.handle_files(load(&watch.files))
    }

    fn is_failure(news: Option<News>, text: &str) -> bool {
        matches!(news, Some(News::Unusable(cause)) if cause.contains(text))
    }

    #[test]
    fn the_old_certificate_is_served_with_one_warning_until_the_new_key_arrives() {
        let (mut watch, _folder) = watch();
        assert_eq!(read(&mut watch), None);

        for _renewal in 0..2 {
            let old = load(&watch.files).unwrap();
            let (certificate, key) = self_sign(&[]).unwrap();

            fs::write(&watch.files.certificate, certificate).unwrap();
            assert!(is_failure(read(&mut watch), "does not match"));
            assert_eq!(read(&mut watch), None);
            assert!(watch.tls.serves(&old));

            fs::write(&watch.files.key, key).unwrap();
            assert_eq!(read(&mut watch), Some(News::Renewed));
            assert_eq!(read(&mut watch), None);
            assert!(!watch.tls.serves(&old));
        }
    }

    #[test]
    fn an_expired_certificate_does_not_replace_the_valid_one() {
        let (mut watch, _folder) = watch();
        let valid = load(&watch.files).unwrap();
        let key = rcgen::KeyPair::generate().unwrap();
        let mut params = rcgen::CertificateParams::new(["localhost".to_owned()]).unwrap();
        params.not_after = rcgen::date_time_ymd(2020, 1, 1);

        fs::write(&watch.files.certificate, params.self_signed(&key).unwrap().pem()).unwrap();
        fs::write(&watch.files.key, key.serialize_pem()).unwrap();

        assert!(is_failure(read(&mut watch), "expired on Wed, 01 Jan 2020"));
        assert_eq!(read(&mut watch), None);
        assert!(watch.tls.serves(&valid));
    }

    #[test]
    fn another_cause_gets_its_own_warning() {
        let (mut watch, _folder) = watch();

        fs::remove_file(&watch.files.key).unwrap();
        assert!(is_failure(read(&mut watch), "can't read"));
        assert_eq!(read(&mut watch), None);

        fs::write(&watch.files.key, "").unwrap();
        assert!(is_failure(read(&mut watch), "no private key"));
    }

    #[test]
    fn an_intermediate_certificate_that_is_added_later_is_served() {
        let (mut watch, _folder) = watch();
        let own = fs::read_to_string(&watch.files.certificate).unwrap();
        let (intermediate, _) = self_sign(&[]).unwrap();

        fs::write(&watch.files.certificate, own + &intermediate).unwrap();

        assert_eq!(read(&mut watch), Some(News::Renewed));
    }

    #[cfg(unix)]
    #[test]
    fn a_link_is_watched_and_a_device_is_not() {
        let (watch, folder) = watch();
        let moved = folder.path().join("moved");
        fs::rename(&watch.files.key, &moved).unwrap();

        for (target, is_watched) in [(moved, true), ("/dev/null".into(), false)] {
            std::os::unix::fs::symlink(target, &watch.files.key).unwrap();
            assert_eq!(RenewalWatch::new(&watch.tls).is_some(), is_watched);
            fs::remove_file(&watch.files.key).unwrap();
        }
    }
}
