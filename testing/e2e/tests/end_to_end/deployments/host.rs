//! A file server whose files and faults a test changes while a browser visits it.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    net::Ipv4Addr,
    path::Path,
};

use anyhow::Result;
use axum::{
    Router,
    body::Bytes,
    extract::State,
    response::{Html, IntoResponse, Redirect, Response},
};
use http::{HeaderMap, StatusCode, Uri, header};
use tokio::{net::TcpListener, sync::watch, task::JoinHandle};

/// The name of the site's first page.
pub(super) const HOME: &str = "";

/// The wildcard name. Its response is served for every name that the site lacks.
pub(super) const ANY: &str = "*";

/// The response to each name.
pub(super) type Site = BTreeMap<String, MockResponse>;

#[derive(Clone)]
pub(super) enum MockResponse {
    File(Bytes),
    /// A status with HTML.
    Page(StatusCode, String),
    Redirect(&'static str),
    /// The request waits until the site has another response.
    Held,
}

impl MockResponse {
    pub(super) fn page(status: StatusCode, title: &str) -> Self {
        Self::Page(status, format!("<html><title>{title}</title><p>{title}</p></html>"))
    }

    /// This response as an unfinished upload leaves it: only the first `halves` halves of its body.
    pub(super) fn cut(&self, halves: usize) -> Self {
        match self {
            Self::File(bytes) => Self::File(bytes.slice(..bytes.len() * halves / 2)),
            Self::Page(status, html) => {
                Self::Page(*status, html.chars().take(html.len() * halves / 2).collect())
            }
            other => other.clone(),
        }
    }
}

/// The paths that browsers have asked for, with their queries.
type Asked = watch::Sender<BTreeSet<String>>;

/// The server. It stops when this is dropped.
pub(super) struct Host {
    pub(super) address: String,
    site: watch::Sender<Site>,
    asked: Asked,
    running: JoinHandle<std::io::Result<()>>,
}

impl Host {
    pub(super) async fn start() -> Result<Self> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await?;
        let address = format!("http://{}/", listener.local_addr()?);
        let (site, served) = watch::channel(Site::new());
        let asked = Asked::default();
        let router = Router::new().fallback(respond).with_state((served, asked.clone()));
        let running = tokio::spawn(axum::serve(listener, router).into_future());
        Ok(Self { address, site, asked, running })
    }

    pub(super) async fn wait_for_request(&self, path: &str) -> Result<()> {
        self.asked.subscribe().wait_for(|asked| asked.contains(path)).await?;
        Ok(())
    }

    /// From now on, serves this site with these changes.
    pub(super) fn serve(&self, site: &Site, changes: &[(&str, MockResponse)]) {
        let changes = changes.iter().map(|(name, response)| ((*name).to_owned(), response.clone()));
        self.site.send_replace(site.clone().into_iter().chain(changes).collect());
    }
}

impl Drop for Host {
    fn drop(&mut self) {
        self.running.abort();
    }
}

/// The files below a folder, each with `prefix` before its path.
pub(super) fn read_folder(folder: &Path, prefix: &str) -> Result<Site> {
    let mut site = Site::new();
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        let name = format!("{prefix}{}", entry.file_name().display());
        if entry.file_type()?.is_dir() {
            site.extend(read_folder(&entry.path(), &format!("{name}/"))?);
        } else {
            site.insert(name, MockResponse::File(fs::read(entry.path())?.into()));
        }
    }
    Ok(site)
}

async fn respond(
    State((mut site, asked)): State<(watch::Receiver<Site>, Asked)>,
    uri: Uri,
    request: HeaderMap,
) -> Response {
    asked.send_if_modified(|asked| asked.insert(uri.to_string()));
    let name = &uri.path()[1..];
    let find = |site: &Site| site.get(name).or(site.get(ANY)).cloned();
    let ready = site.wait_for(|site| !matches!(find(site), Some(MockResponse::Held))).await;
    match ready.ok().and_then(|site| find(&site)) {
        Some(MockResponse::File(bytes)) => file(name, bytes, &request),
        Some(MockResponse::Page(status, html)) => (status, Html(html)).into_response(),
        Some(MockResponse::Redirect(to)) => Redirect::temporary(to).into_response(),
        Some(MockResponse::Held) | None => StatusCode::NOT_FOUND.into_response(),
    }
}

/// The worst case for a part of a file: browsers may cache it for a year, and it has the date of the whole file.
fn file(name: &str, bytes: Bytes, request: &HeaderMap) -> Response {
    // Snippets and workers have the same names in each release, so each upload gives them a new date.
    let has_new_date = name.starts_with("snippets/") || ["sw.js", "offline.js"].contains(&name);
    if request.contains_key(header::IF_MODIFIED_SINCE) && !has_new_date {
        return StatusCode::NOT_MODIFIED.into_response();
    }
    let kind = match name.rsplit('.').next() {
        Some("css") => "text/css",
        Some("js") => "text/javascript",
        Some("svg") => "image/svg+xml",
        Some("wasm") => "application/wasm",
        _ => "application/octet-stream",
    };
    let headers = [
        (header::CONTENT_TYPE, kind),
        (header::CACHE_CONTROL, "max-age=31536000, immutable"),
        (header::LAST_MODIFIED, "Sat, 01 Jan 2000 00:00:00 GMT"),
    ];
    (headers, bytes).into_response()
}
