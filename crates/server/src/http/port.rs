//! Accepts TCP connections and serves HTTP/1.1 on them, over TLS if there is a certificate. Limits the number of open
//! connections (in total and per source), the size of a request head and the time to send it, and the time for which a
//! response may stay unread.
//!
//! Handlers find three extensions in each request: the connection's [`Permit`], its address
//! ([`ConnectInfo`]), and the [`Source`] of the client, which may be behind a proxy.

use std::convert::Infallible;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use axum::Router;
use axum::body::{Body, HttpBody};
use axum::extract::ConnectInfo;
use axum::http::uri::Authority;
use axum::http::{HeaderValue, Request, StatusCode, Version, header};
use axum::response::Response;
use broker::Source;
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::{TokioIo, TokioTimer};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::{Instant, sleep, sleep_until};
use tokio_rustls::server::TlsStream;
use tokio_util::either::Either;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use tower::ServiceExt;
use tower_http::catch_panic::{CatchPanic, DefaultResponseForPanic};
use tracing::{debug, warn};

use crate::http::refusal::{self, RATE_LIMITED, Reason};
use crate::http::{headers, upgrade};
use crate::net::client_stream::ClientStream;
use crate::net::permits::{Permit, Permits};
use crate::net::proxies::TrustedProxies;
use crate::net::tally::{Refusal, Tally};
use crate::tls::Tls;

/// How long to wait after an error such as too many open files before accepting again.
const ACCEPT_RETRY_DELAY: Duration = Duration::from_secs(1);

/// The grace period for a connection's last responses after its lifetime ends. The longest response is a stream of
/// events, which lasts one more lifetime.
const LAST_RESPONSES_TIMEOUT: Duration = Duration::from_secs(240);

/// The minimum download rate that is allowed to finish, in bytes a second. A long response extends the grace period by
/// the time that it takes at this rate.
const SLOWEST_DOWNLOAD: u64 = 4_000;

/// The limit on unsent bytes in a connection's kernel buffer. The default buffer holds megabytes, which a slow client
/// takes so long to drain that the next write would time out.
#[cfg(target_os = "linux")]
const UNSENT_BYTES: u32 = 128 * 1024;

/// The idle timeout for connections of a trusted proxy. The proxy must close first, because a request fails if it is
/// sent while the server closes the connection. Google's load balancers wait for 600 s, and others for less.
const PROXY_IDLE_TIMEOUT: Duration = Duration::from_secs(620);

/// The cost of a request for the rate limit, in bytes, chosen in proportion to its work.
const REQUEST_BYTES: usize = 1_000;

/// The cost of a TLS handshake for the rate limit, in bytes. One source's handshakes can then use a third of a core
/// with an RSA key, and less with other keys.
const HANDSHAKE_BYTES: usize = 5_000;

/// The longest head of a request, in bytes. A longer one is refused.
const HEAD_BYTES: usize = 16 * 1024;

/// Charges bytes to a source's rate limit. The error is how long a source over its limit has to wait.
pub(crate) type Charge = Box<dyn Fn(Source, usize) -> Result<(), Duration> + Send + Sync>;

/// The services and the limits of the connections to one port.
pub(crate) struct Port {
    /// Middleware for all routes wraps the router instead of being a layer in it, because on each request axum clones a
    /// layer once for every layer around it.
    pub(crate) router: CatchPanic<Router, DefaultResponseForPanic>,
    pub(crate) headers: headers::Defaults,
    pub(crate) tls: Option<Tls>,
    pub(crate) permits: Arc<Permits>,
    /// The trusted proxies, which are exempt from the per-source connection limit.
    pub(crate) proxies: TrustedProxies,
    /// Charges each request to its source's rate limit.
    pub(crate) charge: Charge,
    /// Responds to the requests of a rate-limited source, with CORS headers so that pages of other sites can read the
    /// response.
    pub(crate) refused: Router,
    /// The timeout for a request head, including the wait for its first byte.
    pub(crate) head_timeout: Duration,
    /// How long a connection is kept alive for further requests.
    pub(crate) lifetime: Duration,
    pub(crate) write_timeout: Duration,
    pub(crate) tally: Arc<Tally>,
    pub(crate) stop: CancellationToken,
    /// The tasks of the connections, which the server waits for when it stops.
    pub(crate) tasks: TaskTracker,
}

impl Port {
    /// Serves connections by the router until the server stops.
    pub(crate) async fn serve(self, listener: TcpListener) {
        let port = Arc::new(self);
        let accepting = async {
            loop {
                let (stream, client) = accept(&listener).await;
                let is_proxy = port.proxies.trusts(client.ip());
                // A proxy serves many clients, so only the total limit applies to it.
                let source = if is_proxy { None } else { Some(client.ip().into()) };
                match port.permits.acquire(source) {
                    Ok(permit) => {
                        if let Err(error) = tune(&stream) {
                            debug!(%error, "can't set the options of a socket");
                        }
                        port.tasks.spawn(Arc::clone(&port).serve_requests(stream, client, permit));
                    }
                    // The connection is closed by dropping it.
                    Err(limit) => port.record_refused_connection(limit),
                }
            }
        };
        port.stop.run_until_cancelled(accepting).await;
    }

    /// Counts and logs a connection that has got no permit.
    fn record_refused_connection(&self, limit: Refusal) {
        self.tally.count_refused(limit);
        let reason = if limit == Refusal::ConnectionsOfAddress {
            "its address has too many connections (--address-connections)"
        } else {
            "the server has too many connections (--max-connections)"
        };
        refusal::log_connection(reason);
    }

    /// Serves a connection's requests with the router.
    async fn serve_requests(
        self: Arc<Self>,
        stream: TcpStream,
        client: SocketAddr,
        permit: Permit,
    ) {
        let Some(stream) = self.handshake(stream, client).await else { return };
        let stream = ClientStream::new(stream, self.write_timeout);
        let permit = Arc::new(permit);
        let end = Instant::now() + self.lifetime;
        let download_secs = AtomicU64::new(0);
        let answer = service_fn(async |request: Request<Incoming>| {
            let wants_websocket = upgrade::is_wanted(request.headers());
            let mut response = self.respond(request.map(Body::new), client, &permit).await;
            refusal::log_response(wants_websocket, &response);
            download_secs.store(length(&response) / SLOWEST_DOWNLOAD, Ordering::Relaxed);
            if Instant::now() >= end {
                // Announce the close, so that the client does not send another request, which would be lost. The
                // response to an upgrade already has a `Connection` header.
                let close = HeaderValue::from_static("close");
                response.headers_mut().entry(header::CONNECTION).or_insert(close);
            }
            Ok::<_, Infallible>(response)
        });
        let head_timeout = self.head_timeout(client);
        let connection = http1::Builder::new()
            .timer(TokioTimer::new())
            .header_read_timeout(head_timeout)
            .max_buf_size(HEAD_BYTES)
            // A client that has closed its side still reads the response (RFC 9112 section 9.6).
            .half_close(true)
            .serve_connection(TokioIo::new(stream), answer)
            .with_upgrades();
        let mut connection = std::pin::pin!(connection);
        let overdue = async {
            sleep_until(end + LAST_RESPONSES_TIMEOUT + head_timeout).await;
            sleep(Duration::from_secs(download_secs.load(Ordering::Relaxed))).await;
        };
        let ended = tokio::select! {
            ended = connection.as_mut() => ended,
            () = self.stop.cancelled() => {
                connection.as_mut().graceful_shutdown();
                connection.await
            }
            () = overdue => return,
        };
        match ended {
            Ok(()) => {}
            // Browsers keep spare connections open, so this is how most of their connections end.
            Err(error) if error.is_timeout() => debug!("closed an idle HTTP connection"),
            Err(error) => debug!(%error, "a connection failed"),
        }
    }

    /// Performs the TLS handshake if the port uses TLS. `None` if the handshake fails, or if the client's source is
    /// rate-limited.
    async fn handshake(
        &self,
        stream: TcpStream,
        client: SocketAddr,
    ) -> Option<Either<TcpStream, Box<TlsStream<TcpStream>>>> {
        let Some(tls) = &self.tls else {
            return Some(Either::Left(stream));
        };
        if !self.proxies.trusts(client.ip()) {
            let charged = (self.charge)(client.ip().into(), HANDSHAKE_BYTES);
            if charged.is_err() {
                refusal::log_connection(RATE_LIMITED);
                return None;
            }
        }
        let accepted = self.stop.run_until_cancelled(tls.accept(stream)).await?;
        let accepted = accepted.inspect_err(|error| debug!(%error, "a TLS handshake failed"));
        Some(Either::Right(Box::new(accepted.ok()?)))
    }

    /// The router's response, unless the source of the request has sent too much.
    async fn respond(
        &self,
        mut request: Request<Body>,
        client: SocketAddr,
        permit: &Arc<Permit>,
    ) -> Response {
        let source = self.proxies.source(client, request.headers());
        if let Err(wait) = (self.charge)(source, REQUEST_BYTES) {
            return Box::pin(self.refuse(request, wait)).await;
        }
        if !has_one_host(&request) {
            let text = "A request of HTTP/1.1 needs exactly one valid `Host` header.\n";
            let reason = Reason::General("the request needs exactly one valid `Host` header");
            return reason.attach_to((StatusCode::BAD_REQUEST, text));
        }
        request.extensions_mut().insert(Arc::clone(permit));
        request.extensions_mut().insert(ConnectInfo(client));
        request.extensions_mut().insert(source);
        let hsts = self.headers.hsts_for(request.headers());
        let Ok(mut response) = self.router.clone().oneshot(request).await;
        self.headers.add_to(response.headers_mut());
        if let Some(hsts) = hsts {
            response.headers_mut().insert(header::STRICT_TRANSPORT_SECURITY, hsts);
        }
        response.map(Body::new)
    }

    /// The response to a rate-limited source. It has `Retry-After` and closes the connection.
    async fn refuse(&self, request: Request<Body>, wait: Duration) -> Response {
        let Ok(mut response) = self.refused.clone().oneshot(request).await;
        let headers = response.headers_mut();
        headers.insert(header::RETRY_AFTER, wait.as_secs().saturating_add(1).into());
        headers.insert(header::CONNECTION, HeaderValue::from_static("close"));
        Reason::General(RATE_LIMITED).attach_to(response)
    }

    /// The timeout for this client's request head, including the wait for its first byte.
    fn head_timeout(&self, client: SocketAddr) -> Duration {
        if self.proxies.trusts(client.ip()) { PROXY_IDLE_TIMEOUT } else { self.head_timeout }
    }
}

fn tune(stream: &TcpStream) -> io::Result<()> {
    // Signalling messages are small and latency matters more than packet count.
    stream.set_nodelay(true)?;
    #[cfg(target_os = "linux")]
    socket2::SockRef::from(stream).set_tcp_notsent_lowat(UNSENT_BYTES)?;
    Ok(())
}

/// The length of a response's body as far as it is known, in bytes.
fn length(response: &Response) -> u64 {
    let announced = response.headers().get(header::CONTENT_LENGTH);
    let announced = announced.and_then(|length| length.to_str().ok()?.parse().ok());
    announced.unwrap_or_else(|| response.body().size_hint().lower())
}

/// Whether a request names its host as RFC 9112 section 3.2 demands.
fn has_one_host(request: &Request<Body>) -> bool {
    let mut hosts = request.headers().get_all(header::HOST).iter();
    match (hosts.next(), hosts.next()) {
        (None, _) => request.version() == Version::HTTP_10,
        (Some(host), second) => second.is_none() && is_host(host.as_bytes()),
    }
}

/// Whether this may be the value of a `Host` header.
fn is_host(value: &[u8]) -> bool {
    let is_usual = |byte: &u8| byte.is_ascii_alphanumeric() || b"-.:".contains(byte);
    value.iter().all(is_usual) || (!value.contains(&b'@') && Authority::try_from(value).is_ok())
}

/// The next connection and its client's address.
async fn accept(listener: &TcpListener) -> (TcpStream, SocketAddr) {
    loop {
        match listener.accept().await {
            Ok(accepted) => return accepted,
            Err(error) if concerns_one_connection(&error) => {}
            Err(error) => {
                warn!(%error, "can't accept a connection");
                sleep(ACCEPT_RETRY_DELAY).await;
            }
        }
    }
}

/// Whether an error of `accept` concerns the accepted connection only, so that the next one can be
/// accepted at once.
fn concerns_one_connection(error: &io::Error) -> bool {
    use io::ErrorKind::{ConnectionAborted, ConnectionRefused, ConnectionReset};
    matches!(error.kind(), ConnectionAborted | ConnectionRefused | ConnectionReset)
}
