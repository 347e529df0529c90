//! Answers plain increment and decrement requests directly. This skips the router, and the HTTP library's overhead for
//! features that such requests do not use.
//!
//! A request is plain if its whole head arrives at once, it has no body, and no header needs special handling. The same
//! [`Counting`] counts it as on the ordinary routes. Any other request goes to the ordinary routes, and so does the
//! rest of its connection.

use std::fmt::Write as _;
use std::net::SocketAddr;
use std::pin::pin;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, SystemTime};

use ::counter::Direction;
use axum::Router;
use axum::body::Body;
use axum::http::{HeaderMap, HeaderName, HeaderValue, Request, Uri, header};
use axum::response::Response;
use axum::routing::post;
use broker::Source;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::time::{Instant, sleep};
use tower::ServiceExt;

use super::change::Change;
use super::counting::Counting;
use super::problem::Problem;
use crate::http::base_path::BasePath;
use crate::http::json::JSON;
use crate::http::port::{Port, is_host};

/// The longest plain request, in bytes. An idle connection keeps a buffer of this size.
const REQUEST_BYTES: usize = 1_024;

/// The most headers of a plain request.
const HEADERS: usize = 32;

/// Headers that need special handling, each with the one value, if any, that the fast path accepts.
const ASKING: [(&str, Option<&str>); 6] = [
    ("connection", Some("keep-alive")),
    ("content-length", Some("0")),
    ("expect", None),
    // The response to a page of another site has more headers.
    ("origin", None),
    ("transfer-encoding", None),
    ("upgrade", None),
];

/// Headers that `Counting` never reads, so they are not copied. Most requests have no others.
const UNREAD: [&str; 5] =
    ["accept", "accept-encoding", "accept-language", "content-type", "user-agent"];

/// Serves connections that send plain requests.
#[derive(Debug)]
pub(crate) struct FastPath {
    counting: Counting,
    /// The path prefix of all counters.
    counters: String,
    /// The response headers that the ordinary routes would send, already formatted.
    headers: String,
    /// A cache of the `Date` header followed by `headers`, with the Unix second for which it is valid.
    head: Mutex<(u64, String)>,
}

/// A plain request.
#[derive(Debug)]
struct Plain<'a> {
    /// The length of the request in bytes.
    length: usize,
    name: &'a str,
    direction: Direction,
    query: Option<&'a str>,
    /// The headers that `Counting` may read.
    headers: HeaderMap,
}

impl FastPath {
    /// `layers` must apply the middleware of the ordinary routes. It is run once to record their response headers.
    pub(crate) async fn new(
        counting: Counting,
        path: &BasePath,
        layers: impl FnOnce(Router) -> Router,
    ) -> Self {
        let sample = layers(Router::new().route("/", post(async || JSON)));
        let request = Request::post("/").body(Body::empty()).expect("a valid request");
        let Ok(response) = sample.oneshot(request).await;
        let headers = lines(response);
        let counters = format!("{}counters/", path.as_str());
        Self { counting, counters, headers, head: Mutex::default() }
    }

    /// Answers requests until one needs the ordinary routes, and returns the bytes already read from that request on.
    /// Returns `None` if the connection has ended. The ordinary routes restart the connection's lifetime.
    pub(crate) async fn serve<S: AsyncRead + AsyncWrite + Unpin>(
        &self,
        mut stream: S,
        client: SocketAddr,
        port: &Port,
    ) -> Option<Vec<u8>> {
        let end = Instant::now() + port.lifetime;
        let head_timeout = port.head_timeout(client);
        // All requests share one timer. When it fires early, it is reset to the deadline of the current request.
        let mut timer = pin!(sleep(head_timeout));
        let mut stopped = pin!(port.stop.cancelled());
        let mut unread = Vec::with_capacity(REQUEST_BYTES);
        let mut response = String::new();
        loop {
            let began = Instant::now();
            let due = began + head_timeout;
            while unread.is_empty() {
                tokio::select! {
                    biased;
                    read = stream.read_buf(&mut unread) => if !matches!(read, Ok(1..)) {
                        return None;
                    },
                    () = &mut stopped => return None,
                    () = &mut timer => {
                        if Instant::now() >= due {
                            return None;
                        }
                        timer.as_mut().reset(due);
                    }
                }
            }
            let Some(plain) = Plain::parse(&unread, &self.counters) else { return Some(unread) };
            let source = port.proxies.source(client, &plain.headers);
            if let Err(wait) = port.charge(source) {
                let _ = stream.write_all(refusal(port, wait).await.as_bytes()).await;
                return None;
            }
            let counted = self.count(&plain, source).await;
            unread.drain(..plain.length);
            let is_last = began >= end || counted.as_ref().is_err_and(Problem::is_last);
            self.respond(&mut response, &counted, is_last);
            if stream.write_all(response.as_bytes()).await.is_err() || is_last {
                return None;
            }
        }
    }

    /// The body of the response, or why the request is refused.
    async fn count(&self, plain: &Plain<'_>, source: Source) -> Result<String, Problem> {
        let name = self.counting.name(plain.name)?;
        let change = Change::read(plain.query, &plain.headers, &[])?;
        self.counting.add(source, name, change, plain.direction, &plain.headers).await
    }

    /// Formats the response into `response`. `is_last` adds `Connection: close`.
    fn respond(&self, response: &mut String, counted: &Result<String, Problem>, is_last: bool) {
        response.clear();
        let refusal;
        let json = match counted {
            Ok(json) => {
                response.push_str("HTTP/1.1 200 OK\r\n");
                json
            }
            Err(problem) => {
                let _ = write!(response, "HTTP/1.1 {}\r\n", problem.status());
                if let Some(seconds) = problem.retry_after() {
                    let _ = write!(response, "{}: {seconds}\r\n", header::RETRY_AFTER);
                }
                refusal = problem.json();
                &refusal
            }
        };
        self.push_head(response);
        let close = if is_last { "connection: close\r\n" } else { "" };
        let _ = write!(response, "{close}content-length: {}\r\n\r\n{json}", json.len());
    }

    /// Adds the headers that all responses have.
    fn push_head(&self, response: &mut String) {
        let now = SystemTime::now();
        let second = now.duration_since(SystemTime::UNIX_EPOCH).map_or(0, |time| time.as_secs());
        // Nothing panics while it is locked.
        let mut head = self.head.lock().unwrap_or_else(PoisonError::into_inner);
        if head.0 != second || head.1.is_empty() {
            *head = (second, format!("date: {}\r\n{}", httpdate::fmt_http_date(now), self.headers));
        }
        response.push_str(&head.1);
    }
}

impl<'a> Plain<'a> {
    /// Parses the first request in `bytes`, if it is a plain increment or decrement. `counters` is the path prefix of
    /// all counters.
    fn parse(bytes: &'a [u8], counters: &str) -> Option<Self> {
        let mut parsed = [httparse::EMPTY_HEADER; HEADERS];
        let mut request = httparse::Request::new(&mut parsed);
        let httparse::Status::Complete(length) = request.parse(bytes).ok()? else { return None };
        if request.method != Some("POST") || request.version != Some(1) {
            return None;
        }
        let target = request.path?;
        let (path, query) =
            target.split_once('?').map_or((target, None), |(it, query)| (it, Some(query)));
        let (name, action) = path.strip_prefix(counters)?.split_once('/')?;
        let direction = match action {
            "increment" => Direction::Up,
            "decrement" => Direction::Down,
            _ => return None,
        };
        if name.is_empty() || !is_simple(name) || !query.is_none_or(is_simple) {
            return None;
        }
        Some(Self { length, name, direction, query, headers: plain_headers(request.headers)? })
    }
}

/// The headers that `Counting` may read. `None` if one needs special handling, or `Host` is not one valid value.
fn plain_headers(parsed: &[httparse::Header<'_>]) -> Option<HeaderMap> {
    let (mut headers, mut hosts) = (HeaderMap::new(), 0);
    for httparse::Header { name, value } in parsed {
        let is = |other: &str| name.eq_ignore_ascii_case(other);
        if is("host") {
            hosts += is_host(value).then_some(1)?;
        } else if let Some((_, not_asking)) = ASKING.iter().find(|(asking, _)| is(asking)) {
            not_asking.filter(|harmless| value.eq_ignore_ascii_case(harmless.as_bytes()))?;
        } else if !UNREAD.into_iter().any(is) {
            let name = HeaderName::from_bytes(name.as_bytes()).ok()?;
            headers.append(name, HeaderValue::from_bytes(value).ok()?);
        }
    }
    (hosts == 1).then_some(headers)
}

/// Whether a part of a URL has no escape, and no character that a URL can't contain.
fn is_simple(part: &str) -> bool {
    part.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"=&-_.".contains(&byte))
}

/// The response that the ordinary routes give to a rate-limited source. It has no body.
async fn refusal(port: &Port, wait: Duration) -> String {
    let request = Request::post("/").body(Body::empty()).expect("a valid request");
    let response = port.refuse(request, wait).await;
    let (status, date) = (response.status(), httpdate::fmt_http_date(SystemTime::now()));
    format!("HTTP/1.1 {status}\r\n{}date: {date}\r\ncontent-length: 0\r\n\r\n", lines(response))
}

/// Formats the headers of a response for the wire, without `Content-Length`.
fn lines(mut response: Response) -> String {
    response.headers_mut().remove(header::CONTENT_LENGTH);
    let mut lines = String::new();
    for (name, value) in response.headers() {
        let value = value.to_str().expect("the server's own headers are text");
        let _ = write!(lines, "{name}: {value}\r\n");
    }
    lines
}

/// For fuzzers: parses the first request in arbitrary bytes.
///
/// # Panics
///
/// If a request is accepted as plain although it is incomplete, may have a body, or has a target that the ordinary
/// routes would parse differently.
pub fn check_plain_request(bytes: &[u8]) {
    let Some(plain) = Plain::parse(bytes, "/counters/") else { return };
    assert!(Plain::parse(&bytes[..plain.length - 1], "/counters/").is_none());
    let head = String::from_utf8_lossy(&bytes[..plain.length]);
    let target = head.split(' ').nth(1).and_then(|target| target.parse::<Uri>().ok());
    let target = target.expect("the ordinary routes accept the target");
    assert_eq!((target.path().split('/').nth(2), target.query()), (Some(plain.name), plain.query));
    for (name, value) in head.to_lowercase().lines().filter_map(|line| line.split_once(':')) {
        assert!(name != "transfer-encoding" && (name != "content-length" || value.trim() == "0"));
    }
    let _ = Change::read(plain.query, &plain.headers, &bytes[plain.length..]);
}
