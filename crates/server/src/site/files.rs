//! Serves the site's files, in the encoding that the browser prefers and with headers for its cache.
//! This is the fallback for all paths that no route matches.

use std::io::{self, ErrorKind};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::body::Body;
use axum::extract::{Request, State};
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderValue, Method, StatusCode, Uri, header};
use axum::response::{Html, IntoResponse, Redirect, Response};
use tokio::time::timeout;
use tower::ServiceExt;
use tracing::warn;

use crate::http::etag::is_known;
use crate::site::assets::{Assets, File};
use crate::site::copies::Copies;
use crate::site::csp::Policy;
use crate::site::encoding::{Encoding, by_preference};
use crate::site::memo::Memo;
use crate::site::names::{INDEX, NO_SUCH_PAGE, content_type, is_hashed, is_page, may_shrink};
use crate::site::page::{PREVIEW, Page, Role, Settings};
use crate::site::private::PrivateFiles;
use crate::site::tags::Tags;
use crate::site::target::{Target, asks_for_page};
use crate::system::sandbox::{self, Access};

/// The response to `/` if there is no app to serve.
const NOT_BUILT: &str = "The game is not built yet: run `cargo xtask play`, which builds and \
                         serves it, or pass the folder of the built app with `--dist`.\n";

/// The response to `/` if the folder to serve has no page.
const NO_INDEX: &str = "The folder that `--dist` names has no index.html. Pass the folder of a built application. \
                        For the game, run `cargo xtask play`, which builds and serves it.\n";

/// What a server without the game says at its start and at `/`, unless it has a folder to serve.
const WITHOUT_GAME: &str = "This server has no game: it was built with the feature `without-game`. It connects \
                            the pages of your own application. To serve their files too, pass their folder with \
                            `--dist`.";

/// `Cache-Control` for a file whose name contains the hash of its contents: never revalidate.
const IMMUTABLE: &str = "public, max-age=31536000, immutable";

/// `Cache-Control` for all other files: cache them, but revalidate at each use.
const REVALIDATE: &str = "no-cache";

/// The timeout for starting a response, in case the folder is on a network drive that hangs.
const READ_TIMEOUT: Duration = Duration::from_secs(20);

/// The longest page that is prepared, in bytes. A longer one is sent as it is, and its inline scripts don't run.
const PAGE_BYTES: u64 = 32 << 20;

/// The memory for prepared pages, in bytes. A page without changes takes about a kilobyte, and the longest changed
/// page fits. Further pages are prepared for each request.
const ALL_PAGES_BYTES: usize = 96 << 20;

/// The routes that pages request by relative URL, and that are therefore served below every folder.
const BESIDE_PAGE: [&str; 3] = ["/ice", "/peerjs", "/peerjs/id"];

/// The state of the handler.
#[derive(Debug)]
pub(crate) struct Site {
    assets: Assets,
    settings: Settings,
    policy: Policy,
    /// The server's own routes.
    routes: Router,
    pages: Arc<Memo<Arc<Page>>>,
    copies: Copies,
    tags: Tags,
}

/// Responds with the file at the requested path, or with a fallback such as `index.html` or the 404 page.
pub(crate) async fn serve(State(site): State<Arc<Site>>, request: Request) -> Response {
    let (request, _) = request.into_parts();
    let uri = request.uri.clone();
    let response = timeout(READ_TIMEOUT, Box::pin(site.respond(request))).await;
    response.unwrap_or_else(|late| Err(late.into())).unwrap_or_else(|error| {
        warn!(%error, path = uri.path(), "a file of the site can't be read");
        let is_denied = error.kind() == ErrorKind::PermissionDenied;
        let status =
            if is_denied { StatusCode::FORBIDDEN } else { StatusCode::SERVICE_UNAVAILABLE };
        (status, "The server can't read this file.\n").into_response()
    })
}

/// Responds to methods other than `GET`. Only a `POST` for kept rooms is allowed. It may arrive below any folder,
/// because pages use a relative URL for it.
pub(crate) async fn other_method(State(site): State<Arc<Site>>, request: Request) -> Response {
    if request.method() == Method::POST
        && request.uri().path().ends_with(seesaw_protocol::kept::ROUTE)
    {
        return site.at_root(seesaw_protocol::kept::ROUTE, request).await;
    }
    StatusCode::METHOD_NOT_ALLOWED.into_response()
}

impl Site {
    /// Creates a site that serves the folder `dist`, or the embedded game if `dist` is `None`. `routes` are the
    /// server's own routes.
    pub(crate) fn new(
        dist: Option<&Path>,
        private: PrivateFiles,
        settings: Settings,
        policy: Policy,
        routes: Router,
    ) -> Arc<Self> {
        if let Some(folder) = dist
            && let Err(error) = check_index(folder)
        {
            let error = sandbox::explain(error, &folder.join(INDEX), Access::Read);
            warn!("there is no page to serve in {}: {error}", folder.display());
        }
        let assets = dist
            .map_or(Assets::Embedded, |folder| Assets::Folder(folder.to_owned(), private.into()));
        if assets.are_omitted() {
            warn!("{WITHOUT_GAME}");
        }
        Arc::new(Self {
            assets,
            settings,
            policy,
            routes,
            pages: Memo::new(ALL_PAGES_BYTES),
            copies: Copies::default(),
            tags: Tags::default(),
        })
    }

    async fn respond(&self, request: Parts) -> io::Result<Response> {
        let Some(target) = Target::parse(request.uri.path()) else {
            return self.not_found(&request.headers).await;
        };
        let name = target.file();
        let role = if name == INDEX { Role::Home } else { Role::Other };
        if let Some(response) = self.file(&name, role, &request).await? {
            return Ok(response);
        }
        if name == INDEX && self.assets.are_omitted() {
            return Ok((StatusCode::NOT_FOUND, format!("{WITHOUT_GAME}\n")).into_response());
        }
        if name == INDEX {
            let text = if matches!(self.assets, Assets::Folder(..)) { NO_INDEX } else { NOT_BUILT };
            return Ok((StatusCode::SERVICE_UNAVAILABLE, text).into_response());
        }
        if self.assets.find(&target.index()).await?.is_some() {
            return Ok(to_folder(&request.uri));
        }
        if matches!(self.assets, Assets::Folder(..)) {
            let own_route = BESIDE_PAGE.into_iter().find(|it| request.uri.path().ends_with(it));
            if let Some(route) = own_route
                && !asks_for_page(&request.headers)
            {
                return Ok(self.at_root(route, Request::from_parts(request, Body::empty())).await);
            }
            if let Some(response) = self.route(&target, &request).await? {
                return Ok(response);
            }
        }
        self.not_found(&request.headers).await
    }

    /// Serves `index.html` for a client-side route such as `/poll/7`. Returns `None` if the request looks like one for
    /// a missing file, or if the site has its own `404.html`.
    async fn route(&self, target: &Target, request: &Parts) -> io::Result<Option<Response>> {
        if !target.may_be_route(&request.headers) || self.assets.find(NO_SUCH_PAGE).await?.is_some()
        {
            return Ok(None);
        }
        let role = if target.is_nested() { Role::NestedRoute } else { Role::Other };
        let mut response = self.file(INDEX, role, request).await?;
        if let Some(response) = &mut response {
            response.headers_mut().append(header::VARY, HeaderValue::from_static("accept"));
        }
        Ok(response)
    }

    /// Passes a request to the server's own routes, with its path reduced to `route`.
    async fn at_root(&self, route: &str, mut request: Request) -> Response {
        let query = request.uri().query();
        let uri = format!("{route}?{}", query.unwrap_or_default()).parse();
        *request.uri_mut() = uri.expect("its parts come from a valid URI");
        let Ok(response) = self.routes.clone().oneshot(request).await;
        response
    }

    /// The response with a file; `None` if there is no such file.
    async fn file(&self, name: &str, role: Role, request: &Parts) -> io::Result<Option<Response>> {
        let plain = self.assets.find(name).await?;
        let page = match &plain {
            Some(file) if is_page(name) => self.page(file, role).await?,
            _ => Arc::default(),
        };
        let preferred = self.preferred(&request.headers);
        let chosen = match &page.changed {
            Some(page) if preferred.contains(&Encoding::Gzip) => {
                Some((Encoding::Gzip, File::Memory(page.gzip.clone())))
            }
            Some(page) => Some((Encoding::Identity, File::Memory(page.plain.clone()))),
            None => self.encoded(name, plain, &preferred).await?,
        };
        let Some((encoding, file)) = chosen else { return Ok(None) };
        let etag = self.tags.of(&file).await?;
        let mut response = send(name, encoding, file, etag.as_deref(), request).await?;
        // A 304 needs these headers too, because its headers replace those that the browser has cached.
        let headers = response.headers_mut();
        if is_page(name) {
            self.policy.add_to(headers, &page.needs, &request.headers);
            headers.insert(header::VARY, HeaderValue::from_static("accept-encoding, user-agent"));
        }
        if name == PREVIEW {
            let any = HeaderValue::from_static("cross-origin");
            headers.insert("cross-origin-resource-policy", any);
        }
        Ok(Some(response))
    }

    /// The encodings to try, the preferred first. A range request for a folder's file gets no compression, because its
    /// offsets refer to the plain file.
    fn preferred(&self, request: &HeaderMap) -> Vec<Encoding> {
        if request.contains_key(header::RANGE) && matches!(self.assets, Assets::Folder(..)) {
            return vec![Encoding::Identity];
        }
        let accept = request.get_all(header::ACCEPT_ENCODING).iter();
        by_preference(&accept.filter_map(|it| it.to_str().ok()).collect::<Vec<_>>().join(","))
    }

    /// Finds the best available encoding of a file. Tries a compressed copy that is stored beside the file, then a copy
    /// that the server compresses itself, and finally the plain file.
    async fn encoded(
        &self,
        name: &str,
        plain: Option<File>,
        preferred: &[Encoding],
    ) -> io::Result<Option<(Encoding, File)>> {
        // With the feature `packed`, the WebAssembly is embedded only in compressed form, so fall back to gzip. All
        // browsers accept gzip, even if a proxy has removed `Accept-Encoding`.
        let last = plain.is_none().then_some(Encoding::Gzip);
        let compressed = preferred.iter().copied().filter(|it| *it != Encoding::Identity);
        for encoding in compressed.chain(last) {
            if let Some(copy) = self.assets.find(&format!("{name}{}", encoding.suffix())).await?
                && !plain.as_ref().is_some_and(|plain| copy.is_outdated_by(plain))
            {
                return Ok(Some((encoding, copy)));
            }
        }
        if let Some(File::Disk(file)) = &plain
            && may_shrink(name)
            && let Some((encoding, copy)) = self.copies.best(file, preferred).await
        {
            return Ok(Some((encoding, File::Memory(copy))));
        }
        Ok(plain.map(|plain| (Encoding::Identity, plain)))
    }

    async fn page(&self, file: &File, role: Role) -> io::Result<Arc<Page>> {
        let file = match file {
            File::Memory(asset) => return Ok(Page::new(&asset.bytes, &self.settings, role).into()),
            File::Disk(file) => file,
        };
        let path = file.path();
        let length = file.length();
        let settings = self.settings.clone();
        let prepare = move |_| {
            if length > PAGE_BYTES {
                warn!(page = %path.display(), "a page over 32 MiB gets no settings and runs no inline script");
                return Ok((Arc::default(), 0));
            }
            let page = Page::new(&std::fs::read(path)?, &settings, role);
            let bytes = page.bytes();
            Ok((Arc::new(page), bytes))
        };
        self.pages.value(file, role as u8, prepare).wait().await
    }

    /// The 404 response: the site's `404.html` if it exists and the client accepts HTML, or else one line of text.
    async fn not_found(&self, request: &HeaderMap) -> io::Result<Response> {
        if asks_for_page(request)
            && let Some(file) = self.assets.find(NO_SUCH_PAGE).await?
            && let page = self.page(&file, Role::NotFound).await?
            && let Some(changed) = &page.changed
        {
            let mut headers = HeaderMap::new();
            // The response does not vary, so all browsers get the same policy.
            self.policy.add_to(&mut headers, &page.needs, &HeaderMap::new());
            let html = Html(changed.plain.bytes.clone());
            return Ok((StatusCode::NOT_FOUND, headers, html).into_response());
        }
        Ok((StatusCode::NOT_FOUND, "There is no such page here.\n").into_response())
    }
}

/// Checks that a folder has a readable `index.html`.
fn check_index(folder: &Path) -> io::Result<()> {
    let index = folder.join(INDEX);
    match index.metadata() {
        Ok(found) if found.is_file() => std::fs::File::open(index).map(drop),
        Ok(_) => Err(io::Error::other(format!("its {INDEX} is not a file"))),
        Err(error) if error.kind() == ErrorKind::NotFound && folder.is_dir() => {
            Err(io::Error::other(format!("it has no {INDEX}")))
        }
        Err(error) => Err(error),
    }
}

/// The response with `file`, which holds the file `name` in an encoding.
async fn send(
    name: &str,
    encoding: Encoding,
    file: File,
    etag: Option<&str>,
    request: &Parts,
) -> io::Result<Response> {
    let mut response = match file {
        _ if etag.is_some_and(|etag| is_known(&request.headers, etag)) => {
            StatusCode::NOT_MODIFIED.into_response()
        }
        File::Memory(asset) => asset.bytes.into_response(),
        File::Disk(file) => file.send(request, etag).await?,
    };
    let status = response.status();
    let headers = response.headers_mut();
    if status.is_success() {
        let kind = HeaderValue::try_from(content_type(name)).expect("a media type is ASCII");
        headers.insert(header::CONTENT_TYPE, kind);
        if encoding != Encoding::Identity {
            headers.insert(header::CONTENT_ENCODING, HeaderValue::from_static(encoding.name()));
        }
    }
    let cache = if is_hashed(name) && !status.is_client_error() { IMMUTABLE } else { REVALIDATE };
    headers.insert(header::CACHE_CONTROL, HeaderValue::from_static(cache));
    if let Some(etag) = etag {
        headers.insert(header::ETAG, etag.try_into().expect("hexadecimal digits in quotes"));
    }
    headers.insert(header::VARY, HeaderValue::from_static("accept-encoding"));
    Ok(response)
}

/// Redirects a folder's path to the same path with a trailing slash, which the relative links of its page need. The
/// location is relative, because a proxy may have removed a part of the path.
fn to_folder(uri: &Uri) -> Response {
    let query = uri.query().map(|query| format!("?{query}")).unwrap_or_default();
    Redirect::temporary(&format!("./{}/{query}", last_segment(uri))).into_response()
}

fn last_segment(uri: &Uri) -> &str {
    uri.path().rsplit('/').next().unwrap_or_default()
}
