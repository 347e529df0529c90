//! A plain file server: the app on static hosting, below a path of its own.

use std::{
    env,
    fs::{self, File},
    net::Ipv4Addr,
    path::{Path, PathBuf},
};

use anstream::eprintln;
use anyhow::{Context, Result, ensure};
use axum::Router;
use tokio::{net::TcpListener, task::JoinHandle};
use tower_http::services::{ServeDir, ServeFile};
use zip::ZipArchive;

/// The environment variable with the path of the zip that `cargo xtask zip` makes.
const ZIP_VARIABLE: &str = "SEESAW_ZIP";

/// The zip's path if the variable is not set.
const DEFAULT_ZIP: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../target/seesaw.zip");

/// The path of the page.
const PATH: &str = "/games/seesaw";

/// The part of the page that an operator replaces: the address of the signalling server beside it.
const SIGNALLING: &str = r#"content="peerjs?key=peerjs""#;

/// A running file server. It stops when this is dropped.
#[derive(Debug)]
pub struct StaticSite {
    address: String,
    running: JoinHandle<()>,
}

impl StaticSite {
    /// Unpacks the zip into `folder`, which must not exist yet, writes the address of the signalling
    /// server into its page, and serves it.
    ///
    /// # Errors
    /// If there is no zip, or its page has no place for the address.
    pub async fn start(folder: &Path, signalling: &str) -> Result<Self> {
        let zip = env::var_os(ZIP_VARIABLE).map_or_else(|| DEFAULT_ZIP.into(), PathBuf::from);
        let file = File::open(&zip).with_context(|| {
            format!("can't read {}, which `cargo xtask zip` makes", zip.display())
        })?;
        ZipArchive::new(file)?.extract(folder)?;
        let page = folder.join("index.html");
        let html = fs::read_to_string(&page)?;
        ensure!(html.contains(SIGNALLING), "the page has no place for the signalling server");
        fs::write(&page, html.replace(SIGNALLING, &format!(r#"content="{signalling}""#)))?;
        Self::serve(folder).await
    }

    /// Serves the files of a folder.
    pub async fn serve(folder: &Path) -> Result<Self> {
        // As hosts of static files do.
        let not_found = ServeFile::new(folder.join("404.html"));
        let files = ServeDir::new(folder).not_found_service(not_found);
        Self::listen(Router::new().nest_service(PATH, files)).await
    }

    /// Serves the files of a folder, and `index.html` with status 200 at every other path, as hosts of single-page
    /// applications do.
    pub async fn serve_page_at_every_path(folder: &Path) -> Result<Self> {
        let files = ServeDir::new(folder).fallback(ServeFile::new(folder.join("index.html")));
        Self::listen(Router::new().nest_service(PATH, files)).await
    }

    async fn listen(router: Router) -> Result<Self> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await?;
        let address = format!("http://{}{PATH}/", listener.local_addr()?);
        let running = tokio::spawn(async move {
            if let Err(error) = axum::serve(listener, router).await {
                eprintln!("the file server ended: {error}");
            }
        });
        Ok(Self { address, running })
    }

    /// The URL of the landing page.
    #[must_use]
    pub fn address(&self) -> &str {
        &self.address
    }
}

impl Drop for StaticSite {
    fn drop(&mut self) {
        self.running.abort();
    }
}
