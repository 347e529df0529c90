//! Serves the app's files, in the encoding that the browser prefers and with headers for its cache.
//! This is the fallback for all paths that no route matches.

use std::io::{self, Write};
use std::ops::RangeInclusive;
use std::path::Path;
use std::sync::Arc;

use axum::body::Bytes;
use axum::extract::State;
use axum::http::{HeaderMap, HeaderValue, StatusCode, Uri, header};
use axum::response::{Html, IntoResponse, Response};
use flate2::Compression;
use flate2::write::GzEncoder;
use tracing::warn;

use crate::http::base_path::BasePath;
use crate::http::etag::is_known;
use crate::http::public_url::PublicUrl;
use crate::site::assets::{Asset, Assets};
use crate::site::counter_script::with_counter;
use crate::site::csp::{self, Eval};
use crate::site::encoding::{Encoding, by_preference};
use crate::site::frame_ancestor::FrameAncestor;
use crate::site::signalling_url::{SignallingUrl, with_relay_only};

/// The app's only page.
const PAGE: &str = "index.html";

/// The page for addresses at which there is nothing.
const NO_SUCH_PAGE: &str = "404.html";

/// The link to the game in [`NO_SUCH_PAGE`]. It is replaced when served, because it would break at a nested path.
const RELATIVE_HOME: &str = r#"href="./""#;

/// The picture in link previews, which pages of other sites show.
const PREVIEW: &str = "preview.png";

/// The response to `/` if there is no app to serve.
const NOT_BUILT: &str = "The game is not built yet: run `cargo xtask play`, which builds and \
                         serves it, or pass the folder of the built app with `--dist`.\n";

/// What a server without the game says at its start and at `/`, unless it has a folder to serve.
const WITHOUT_GAME: &str = "This server has no game: it was built with the feature `without-game`. It connects \
                            the pages of your own application. To serve their files too, pass their folder with \
                            `--dist`.";

/// `Cache-Control` for a file whose name contains the hash of its contents: never revalidate.
const IMMUTABLE: &str = "public, max-age=31536000, immutable";

/// `Cache-Control` for all other files: keep them, but revalidate at each use.
const REVALIDATE: &str = "no-cache";

/// How many hexadecimal digits a hash in a file name has. A shorter sequence may be a word, such as
/// `facade`.
const HASH_DIGITS: RangeInclusive<usize> = 8..=16;

/// The state of the handler: where the files are, and what to write into the page.
#[derive(Clone, Debug)]
pub(crate) struct Site {
    pub(crate) assets: Assets,
    pub(crate) path: BasePath,
    pub(crate) public_url: Option<PublicUrl>,
    pub(crate) signalling: Option<SignallingUrl>,
    pub(crate) has_counter: bool,
    pub(crate) is_relay_only: bool,
    pub(crate) frame_ancestors: Arc<[FrameAncestor]>,
}

impl Site {
    /// Whether the page is served as it was built.
    const fn serves_page_as_built(&self) -> bool {
        self.public_url.is_none()
            && self.signalling.is_none()
            && !self.has_counter
            && !self.is_relay_only
    }

    /// The content security policy of a page, for the browser that has sent these headers.
    fn policy(&self, html: &str, request: &HeaderMap) -> HeaderValue {
        let user_agent = request.get(header::USER_AGENT).and_then(|agent| agent.to_str().ok());
        let eval = Eval::for_user_agent(user_agent.unwrap_or_default());
        let policy = csp::policy(html, &self.frame_ancestors, eval);
        HeaderValue::try_from(policy).expect("a policy is ASCII")
    }

    /// The text of a page; empty if there is none at this path.
    async fn html(&self, path: &str) -> String {
        if path == PAGE {
            return self.page().await.unwrap_or_default();
        }
        let bytes = self.assets.load(path).await.map(|asset| asset.bytes).unwrap_or_default();
        String::from_utf8_lossy(&bytes).into_owned()
    }

    /// The page with the server's settings written into it; `None` if there is no page.
    async fn page(&self) -> Option<String> {
        let built = self.assets.load(PAGE).await?;
        let mut page = String::from_utf8_lossy(&built.bytes).into_owned();
        if let Some(url) = &self.public_url {
            page = url.in_page(&page);
        }
        if let Some(url) = &self.signalling {
            page = url.in_page(&page);
        }
        if self.is_relay_only {
            page = with_relay_only(&page);
        }
        if self.has_counter {
            page = with_counter(&page);
        }
        Some(page)
    }
}

/// The files of the folder `dist`, or without one those in the binary.
pub(crate) fn assets(dist: Option<&Path>) -> Assets {
    let Some(folder) = dist else {
        if Assets::Embedded.are_left_out() {
            warn!("{WITHOUT_GAME}");
        }
        return Assets::Embedded;
    };
    if !folder.join(PAGE).exists() {
        warn!("there is no game to serve in {}: it has no {PAGE}", folder.display());
    }
    Assets::Folder(folder.to_owned())
}

/// Responds with the file at the requested path, or with 304, 404 or 503.
pub(crate) async fn serve(State(site): State<Site>, uri: Uri, headers: HeaderMap) -> Response {
    let path = match uri.path().trim_start_matches('/') {
        "" => PAGE,
        path => path,
    };
    let Some((encoding, asset)) = load_encoded(&site, path, &headers).await else {
        return not_found(&site, path, &headers).await;
    };
    let etag = etag(&asset);
    let mut response = if is_known(&headers, &etag) {
        StatusCode::NOT_MODIFIED.into_response()
    } else {
        full_response(path, encoding, &asset)
    };
    let cache = if is_hashed(path) { IMMUTABLE } else { REVALIDATE };
    let (request, headers) = (&headers, response.headers_mut());
    headers.insert(header::CACHE_CONTROL, HeaderValue::from_static(cache));
    headers
        .insert(header::ETAG, HeaderValue::try_from(etag).expect("hexadecimal digits in quotes"));
    headers.insert(header::VARY, HeaderValue::from_static("accept-encoding"));
    // These are in a 304 too: its headers replace those that the browser has stored.
    if content_type(path) == HTML {
        headers
            .insert(header::CONTENT_SECURITY_POLICY, site.policy(&site.html(path).await, request));
        headers.insert(header::VARY, HeaderValue::from_static("accept-encoding, user-agent"));
    }
    if path == PREVIEW {
        let any = HeaderValue::from_static("cross-origin");
        headers.insert("cross-origin-resource-policy", any);
    }
    response
}

/// Loads a file in the browser's preferred encoding. Files are served as they are stored; only a page that the server
/// has modified is compressed on the fly.
async fn load_encoded(site: &Site, path: &str, headers: &HeaderMap) -> Option<(Encoding, Asset)> {
    let accept: Vec<_> = headers
        .get_all(header::ACCEPT_ENCODING)
        .iter()
        .filter_map(|value| value.to_str().ok())
        .collect();
    let preferred = by_preference(&accept.join(","));
    if path == PAGE && !site.serves_page_as_built() {
        return Some(encode(site.page().await?, &preferred));
    }
    // With the feature `packed`, the WebAssembly is embedded only in compressed form, so fall back to gzip. All
    // browsers accept gzip, even if a proxy has removed `Accept-Encoding`.
    for encoding in preferred.into_iter().chain([Encoding::Gzip]) {
        if let Some(asset) = site.assets.load(&format!("{path}{}", encoding.suffix())).await {
            return Some((encoding, asset));
        }
    }
    None
}

/// Encodes a text in gzip if the browser accepts it. Brotli would save another 300 bytes of
/// the page's 3 kB, which is not worth a dependency.
fn encode(text: String, preferred: &[Encoding]) -> (Encoding, Asset) {
    if preferred.contains(&Encoding::Gzip)
        && let Ok(bytes) = gzip(text.as_bytes())
    {
        return (Encoding::Gzip, Bytes::from(bytes).into());
    }
    (Encoding::Identity, Bytes::from(text).into())
}

fn gzip(bytes: &[u8]) -> io::Result<Vec<u8>> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::best());
    encoder.write_all(bytes)?;
    encoder.finish()
}

/// A response with the file as its body.
fn full_response(path: &str, encoding: Encoding, asset: &Asset) -> Response {
    let mut response = asset.bytes.clone().into_response();
    let headers = response.headers_mut();
    let content_type = HeaderValue::try_from(content_type(path)).expect("a media type is ASCII");
    headers.insert(header::CONTENT_TYPE, content_type);
    if encoding != Encoding::Identity {
        headers.insert(header::CONTENT_ENCODING, HeaderValue::from_static(encoding.name()));
    }
    response
}

/// The response to a path without a file: a page with a link to the game if the client accepts HTML, or else one line
/// of text.
async fn not_found(site: &Site, path: &str, headers: &HeaderMap) -> Response {
    if path == PAGE && site.assets.are_left_out() {
        return (StatusCode::NOT_FOUND, format!("{WITHOUT_GAME}\n")).into_response();
    }
    if path == PAGE {
        return (StatusCode::SERVICE_UNAVAILABLE, NOT_BUILT).into_response();
    }
    let accept = headers.get(header::ACCEPT).and_then(|accept| accept.to_str().ok());
    let is_person = accept.is_some_and(|accept| accept.contains("text/html"));
    if !is_person || site.assets.load(NO_SUCH_PAGE).await.is_none() {
        return (StatusCode::NOT_FOUND, "There is no such page here.\n").into_response();
    }
    let page = site.html(NO_SUCH_PAGE).await;
    // A proxy may have removed a part of the path.
    let home = site.public_url.as_ref().map_or(site.path.as_str().into(), PublicUrl::to_string);
    let page = page.replace(RELATIVE_HOME, &format!(r#"href="{home}""#));
    // This page runs no WebAssembly, so all browsers get the same policy.
    let headers = [(header::CONTENT_SECURITY_POLICY, site.policy(&page, &HeaderMap::new()))];
    (StatusCode::NOT_FOUND, headers, Html(page)).into_response()
}

/// The entity tag: the first 128 bits of the hash of the encoded bytes, so each encoding has its
/// own.
fn etag(asset: &Asset) -> String {
    let hash = u128::from_be_bytes(
        *asset.sha256.first_chunk().expect("a SHA-256 has 32 bytes, a u128 has 16"),
    );
    format!("\"{hash:032x}\"")
}

const HTML: &str = "text/html; charset=utf-8";

fn content_type(path: &str) -> String {
    let kind = mime_guess::from_path(path).first_or_octet_stream();
    match (kind.type_().as_str(), kind.subtype().as_str()) {
        ("text", subtype) => format!("text/{subtype}; charset=utf-8"),
        _ => kind.to_string(),
    }
}

/// Whether a file's name contains the hash of its contents, in trunk's form: `name-<hexadecimal
/// digits>.ext` or `name-<…>_bg.wasm`. The hash is a 64-bit number without leading zeros, so it
/// almost never has fewer than [`HASH_DIGITS`].
fn is_hashed(path: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or(path);
    let Some((stem, _extension)) = name.split_once('.') else {
        return false;
    };
    let stem = stem.strip_suffix("_bg").unwrap_or(stem);
    stem.rsplit_once('-').is_some_and(|(_, hash)| {
        HASH_DIGITS.contains(&hash.len()) && hash.bytes().all(|byte| byte.is_ascii_hexdigit())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_with_a_hash_are_recognised() {
        for path in [
            "seesaw-0123456789abcdef.js",
            "seesaw-app-0123456789abcdef_bg.wasm",
            "assets/style-fedcba9876543210.css",
            "style-744c34e79866a51.css",
        ] {
            assert!(is_hashed(path), "{path}");
        }
        for path in [
            "index.html",
            "seesaw-facade.js",
            "seesaw-0123456789abcdeg.js",
            "seesaw-00123456789abcdef.js",
            "0123456789abcdef.js",
            "seesaw-0123456789abcdef",
            "app-0123456789abcdef/inline0.js",
        ] {
            assert!(!is_hashed(path), "{path}");
        }
    }

    #[test]
    fn content_types_follow_from_file_names() {
        let cases = [
            ("index.html", HTML),
            ("a.js", "text/javascript; charset=utf-8"),
            ("a.css", "text/css; charset=utf-8"),
            ("a_bg.wasm", "application/wasm"),
            ("a.webmanifest", "application/manifest+json"),
            ("a.svg", "image/svg+xml"),
            ("a", "application/octet-stream"),
        ];
        for (path, expected) in cases {
            assert_eq!(content_type(path), expected, "{path}");
        }
    }
}
