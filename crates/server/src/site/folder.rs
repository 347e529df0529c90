//! The files of a folder on the disk. tower-http's [`ServeDir`] streams them, whole or in ranges.

use std::fs::Metadata;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use axum::body::Body;
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderValue, Request, header};
use axum::response::Response;
use httpdate::HttpDate;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use tower_http::services::ServeDir;

use crate::site::disk;

/// The size of the pieces in which a file is read, in bytes. A download holds about three of them.
const PIECE_BYTES: usize = 32 * 1024;

/// How much older than its original a compressed copy may be. Copying a folder writes its files in any order.
const COPYING_TIME: Duration = Duration::from_secs(2);

/// Tells the versions of a file apart, without reading it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Version {
    length: u64,
    modified: Option<SystemTime>,
    /// On Unix, the inode and the time of its last change. Reproducible builds give each version the same `modified`.
    inode: (u64, i64, i64),
}

impl Version {
    pub(crate) fn of(file: &Metadata) -> Self {
        #[cfg(unix)]
        let inode = {
            use std::os::unix::fs::MetadataExt;
            (file.ino(), file.ctime(), file.ctime_nsec())
        };
        #[cfg(not(unix))]
        let inode = Default::default();
        Self { length: file.len(), modified: file.modified().ok(), inode }
    }
}

/// A regular file in a folder, as it was when it was found.
#[derive(Clone, Debug)]
pub(crate) struct DiskFile {
    folder: PathBuf,
    name: String,
    pub(crate) version: Version,
}

impl DiskFile {
    /// The file of this name, which must not lead out of the folder; `None` if there is none.
    pub(crate) async fn find(folder: &Path, name: &str) -> io::Result<Option<Self>> {
        use ErrorKind::{InvalidFilename, NotADirectory, NotFound};
        let found = match disk::access(tokio::fs::metadata(folder.join(name))).await {
            Err(error) if matches!(error.kind(), NotFound | NotADirectory | InvalidFilename) => {
                return Ok(None);
            }
            found => found?,
        };
        if !found.is_file() {
            return Ok(None);
        }
        Ok(Some(Self {
            folder: folder.to_owned(),
            name: name.to_owned(),
            version: Version::of(&found),
        }))
    }

    pub(crate) fn path(&self) -> PathBuf {
        self.folder.join(&self.name)
    }

    pub(crate) const fn length(&self) -> u64 {
        self.version.length
    }

    /// Whether this file is a copy of an earlier version of `original`.
    pub(crate) fn is_outdated_by(&self, original: &Self) -> bool {
        let times = original.version.modified.zip(self.version.modified);
        times.is_some_and(|(its, own)| its.duration_since(own).is_ok_and(|by| by > COPYING_TIME))
    }

    /// Responds with the file, or with the requested range of it. The caller must have checked that `If-None-Match`
    /// does not match `etag`.
    pub(crate) async fn send(&self, request: &Parts, etag: Option<&str>) -> io::Result<Response> {
        let uri = format!("/{}", utf8_percent_encode(&self.name, NON_ALPHANUMERIC));
        let mut inner = Request::new(Body::empty());
        *inner.uri_mut() = uri.parse().map_err(io::Error::other)?;
        *inner.method_mut() = request.method.clone();
        *inner.headers_mut() = self.conditions(request.headers.clone(), etag);
        let files = ServeDir::new(&self.folder).with_buf_chunk_size(PIECE_BYTES);
        let mut files = files.ignore_multi_range_requests(true);
        let mut response = disk::access(async move { files.try_call(inner).await }).await?;
        // Drop the ETag of `ServeDir`, which would not change with a new version of the same length and date.
        response.headers_mut().remove(header::ETAG);
        let response = response.map(Body::new);
        let reads_file = response.status().is_success();
        Ok(if reads_file { response.map(disk::limit_reads) } else { response })
    }

    /// Evaluates the conditions that concern our entity tag, and leaves the others to [`ServeDir`] (RFC 9110 section
    /// 13.2.2).
    fn conditions(&self, mut headers: HeaderMap, etag: Option<&str>) -> HeaderMap {
        if headers.remove(header::IF_NONE_MATCH).is_some() {
            headers.remove(header::IF_MODIFIED_SINCE);
        }
        let expected = headers.get(header::IF_MATCH).and_then(|tags| tags.to_str().ok());
        if expected.is_some_and(|tags| tags.split(',').any(|tag| Some(tag.trim()) == etag)) {
            headers.insert(header::IF_MATCH, HeaderValue::from_static("*"));
        }
        // Ignore the range if `If-Range` names another version, so that a resumed download never mixes two versions.
        let date = || self.version.modified.map(|time| HttpDate::from(time).to_string());
        let names_this_version = |known: &HeaderValue| {
            etag.is_some_and(|etag| known == etag) || date().is_some_and(|date| *known == date)
        };
        let may_resume = headers.get(header::IF_RANGE).is_none_or(names_this_version);
        let requested = headers.remove(header::RANGE);
        if may_resume && let Some(range) = requested.and_then(|range| self.range(range)) {
            headers.insert(header::RANGE, range);
        }
        headers
    }

    /// Adapts the valid ranges that [`ServeDir`] would refuse: an unknown unit is ignored, and a suffix may be longer
    /// than the file (RFC 9110 section 14).
    fn range(&self, range: HeaderValue) -> Option<HeaderValue> {
        let bytes = range.to_str().ok()?.strip_prefix("bytes=")?;
        let suffix = bytes.strip_prefix('-').and_then(|length| length.parse::<u64>().ok());
        let is_whole = suffix.is_some_and(|suffix| suffix > self.length());
        Some(if is_whole { HeaderValue::from_static("bytes=0-") } else { range })
    }
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use std::fs;

    use rustix::fs::{CWD, Mode, mkfifoat};
    use tokio::runtime::Builder;
    use tokio::task::spawn_blocking;
    use tokio::time::timeout;

    use super::*;

    /// A pipe without a writer stands for the disk, because opening it blocks.
    #[test]
    fn downloads_from_a_stalled_disk_leave_threads_for_other_work() {
        let runtime =
            Builder::new_current_thread().max_blocking_threads(16).enable_time().build().unwrap();
        let folder = tempfile::tempdir().unwrap();
        fs::write(folder.path().join("video"), "content").unwrap();
        let file = runtime.block_on(DiskFile::find(folder.path(), "video")).unwrap().unwrap();
        fs::remove_file(file.path()).unwrap();
        mkfifoat(CWD, file.path(), Mode::RWXU).unwrap();
        let (request, ()) = Request::new(()).into_parts();

        let other_work = async || {
            for _ in 0..10 {
                spawn_blocking(|| {}).await.unwrap();
            }
        };
        let abandon_downloads = async {
            for _ in 0..100 {
                tokio::select! {
                    sent = file.send(&request, None) => panic!("the disk has not stalled: {sent:?}"),
                    () = other_work() => {}
                }
            }
        };
        let outcome =
            runtime.block_on(async { timeout(Duration::from_secs(20), abandon_downloads).await });
        let _writer = fs::File::options().read(true).write(true).open(file.path()).unwrap();
        drop(runtime);

        assert!(outcome.is_ok(), "the other work got no thread");
    }
}
