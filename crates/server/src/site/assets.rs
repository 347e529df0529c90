//! Loads the app's files, from the binary itself or from a folder.

use std::borrow::Cow;
use std::path::{Component, Path, PathBuf};
use std::time::Duration;

use axum::body::Bytes;
use rust_embed::RustEmbed;
use sha2::{Digest, Sha256};
use tokio::time::timeout;

/// How long reading a file may take, for a folder on a network drive that does not respond.
const READ_TIMEOUT: Duration = Duration::from_secs(10);

/// The folder of the app, which development builds read at run time.
const BUILT_APP: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../dist");

/// The app, which `build.rs` provides for a release build. The folder may be missing, because a development
/// build must compile before the app is built.
#[derive(RustEmbed)]
#[folder = "../../dist"]
#[allow_missing = true]
#[cfg_attr(feature = "packed", exclude = "*.wasm")]
struct EmbeddedApp;

/// The source of the app's files.
#[derive(Clone, Debug)]
pub(crate) enum Assets {
    /// The files in the binary.
    Embedded,
    /// The files of a folder, read again for each request.
    Folder(PathBuf),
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
    pub(crate) const fn are_left_out(&self) -> bool {
        cfg!(without_game) && matches!(self, Self::Embedded)
    }

    /// The file at a requested path (without its leading slash); `None` if there is no such file,
    /// or if the path may lead out of the folder.
    pub(crate) async fn load(&self, path: &str) -> Option<Asset> {
        if !is_inside(path) {
            return None;
        }
        match self {
            Self::Embedded if cfg!(without_game) => None,
            Self::Embedded if cfg!(debug_assertions) => read(Path::new(BUILT_APP), path).await,
            Self::Embedded => embedded(path),
            Self::Folder(folder) => read(folder, path).await,
        }
    }
}

/// A file in a folder.
async fn read(folder: &Path, path: &str) -> Option<Asset> {
    let bytes = timeout(READ_TIMEOUT, tokio::fs::read(folder.join(path))).await.ok()?.ok()?;
    Some(Bytes::from(bytes).into())
}

/// A file in the binary.
fn embedded(path: &str) -> Option<Asset> {
    let file = EmbeddedApp::get(path)?;
    let bytes = match file.data {
        Cow::Borrowed(bytes) => Bytes::from_static(bytes),
        Cow::Owned(bytes) => bytes.into(),
    };
    Some(Asset { bytes, sha256: file.metadata.sha256_hash() })
}

/// Whether a path stays within the folder. Percent-encoding (`%2e`) is not decoded: no file of the
/// app needs it.
fn is_inside(path: &str) -> bool {
    let mut components = Path::new(path).components();
    components.all(|component| matches!(component, Component::Normal(_)))
        && !path.contains(['\\', ':', '\0'])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_that_leave_the_folder_are_recognised() {
        for path in ["index.html", "snippets/a-1/inline0.js"] {
            assert!(is_inside(path), "{path}");
        }
        for path in ["../secret", "a/../../secret", "/etc/passwd", "c:\\x", "..\\x", "\0"] {
            assert!(!is_inside(path), "{path}");
        }
    }
}
