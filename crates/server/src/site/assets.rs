//! Finds the site's files, in the binary itself or in a folder.

use std::borrow::Cow;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use axum::body::Bytes;
use rust_embed::RustEmbed;
use sha2::{Digest, Sha256};
use tokio::task::spawn_blocking;

use crate::site::disk;
use crate::site::folder::DiskFile;
use crate::site::private::PrivateFiles;

/// The folder of the app, which development builds read at run time.
const BUILT_APP: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../dist");

/// The app, which `build.rs` provides for a release build. The folder may be missing, because a development
/// build must compile before the app is built.
#[derive(RustEmbed)]
#[folder = "../../dist"]
#[allow_missing = true]
#[cfg_attr(feature = "packed", exclude = "*.wasm")]
struct EmbeddedApp;

/// The source of the site's files.
#[derive(Clone, Debug)]
pub(crate) enum Assets {
    /// The game in the binary.
    Embedded,
    /// The files of a folder, which may change while the server runs, except the private files.
    Folder(PathBuf, Arc<PrivateFiles>),
}

/// A file of the site, or what is sent in its place.
#[derive(Clone, Debug)]
pub(crate) enum File {
    Memory(Asset),
    Disk(DiskFile),
}

/// The contents of a file and their hash.
#[derive(Clone, Debug)]
pub(crate) struct Asset {
    pub(crate) bytes: Bytes,
    pub(crate) sha256: [u8; 32],
}

impl From<Bytes> for Asset {
    fn from(bytes: Bytes) -> Self {
        let sha256 = Sha256::digest(&bytes).into();
        Self { bytes, sha256 }
    }
}

impl Assets {
    /// Whether these are the files of a binary that was built without the game.
    pub(crate) const fn are_omitted(&self) -> bool {
        cfg!(without_game) && matches!(self, Self::Embedded)
    }

    /// The file of this name, which must not lead out of the site; `None` if there is no such file.
    pub(crate) async fn find(&self, name: &str) -> io::Result<Option<File>> {
        Ok(match self {
            Self::Embedded if cfg!(without_game) => None,
            Self::Embedded if cfg!(debug_assertions) => {
                DiskFile::find(Path::new(BUILT_APP), name).await?.map(File::Disk)
            }
            Self::Embedded => embedded(name).map(File::Memory),
            Self::Folder(folder, private) => {
                let Some(file) = DiskFile::find(folder, name).await? else { return Ok(None) };
                let private = Arc::clone(private);
                let path = file.path();
                let check = async { spawn_blocking(move || private.contain(&path)).await? };
                let is_private = disk::access(check).await?;
                if is_private { None } else { Some(File::Disk(file)) }
            }
        })
    }
}

impl File {
    /// Whether this file is a copy of an earlier version of `original`.
    pub(crate) fn is_outdated_by(&self, original: &Self) -> bool {
        matches!((self, original), (Self::Disk(own), Self::Disk(its)) if own.is_outdated_by(its))
    }
}

/// A file in the binary.
fn embedded(name: &str) -> Option<Asset> {
    let file = EmbeddedApp::get(name)?;
    let bytes = match file.data {
        Cow::Borrowed(bytes) => Bytes::from_static(bytes),
        Cow::Owned(bytes) => bytes.into(),
    };
    Some(Asset { bytes, sha256: file.metadata.sha256_hash() })
}
