//! The server as a whole: its routes, start-up and shutdown.

// To add a route:
//
// 1. Write the handler in the matching folder of `crates/server/src`. Limit the work and the memory that a request can
//    cause.
// 2. Add the route here, and test it with `TestServer` in `crates/server/tests/server/`.
// 3. If the app uses the route, add a `[[proxy]]` for it to `Trunk.toml`. The app must also work without the route,
//    because it can run on static hosting.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::handler::Handler;
use axum::http::StatusCode;
use axum::routing::{MethodFilter, get, post_service};
use tokio::net::TcpListener;
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use tower_http::catch_panic::CatchPanic;
use tracing::{error, info, warn};

use crate::acme::{Acme, AcmeError};
use crate::config::Config;
use crate::counter::{self, CounterConfig, CounterError, Counting, Opened, WorldCounter};
use crate::http::base_path::BasePath;
use crate::http::health::Readiness;
use crate::http::port::Port;
use crate::http::public_url::PublicUrl;
use crate::http::{headers, health};
use crate::ice::servers::{self, Servers};
use crate::ice::stun::Stun;
use crate::kept::{self, RoomsError, StoreHandle};
use crate::metrics::Sources;
use crate::net::addresses;
use crate::net::listener::{BindError, listen};
use crate::net::permits::Permits;
use crate::net::tally::Tally;
use crate::signalling::realm::Realm;
use crate::site::csp::Policy;
use crate::site::files::Site;
use crate::site::invite::Invitation;
use crate::site::page::Settings;
use crate::site::private::PrivateFiles;
use crate::site::{files, invite, qr};
use crate::system::file_limit;
use crate::tls::renewal::RenewalWatch;
use crate::tls::{CertificateError, CertificateSource, Tls};
use crate::{metrics, signalling};

/// How long the server waits for open connections at shutdown before it drops them.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_millis(900);

/// A server that is bound to its port.
pub struct Server {
    config: Config,
    listener: TcpListener,
    address: SocketAddr,
    metrics: Option<(TcpListener, SocketAddr)>,
    stun: Option<Stun>,
    tls: Option<Tls>,
    acme: Option<Acme>,
    tally: Arc<Tally>,
    counter: Option<Opened>,
    kept: Option<kept::Opened>,
}

/// Why the server can't start.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum StartError {
    /// It can't listen on its address and port.
    #[error(transparent)]
    Listen(#[from] BindError),
    /// It can't listen on the address and port of the metrics.
    #[error("the metrics can't be served")]
    Metrics(#[source] BindError),
    /// Players may connect through relays only, and there is none.
    #[error("`--relay-only` with `--no-relay` needs a TURN server, named with `--turn`")]
    NoRelay,
    /// It has no certificate to serve with.
    #[error(transparent)]
    Certificate(#[from] CertificateError),
    /// It can't serve its domain.
    #[error(transparent)]
    Acme(#[from] AcmeError),
    /// It can't use the store of the world counter.
    #[error("the world counter can't start (an empty `SEESAW_STORE` opens the game without it)")]
    Counter(#[from] CounterError),
    /// It can't use the store of kept rooms.
    #[error(transparent)]
    Rooms(#[from] RoomsError),
}

/// The error of [`Server::run`]: the task that holds the realm failed, so the server stopped by
/// itself. The log tells the reason.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the signalling failed; a service manager should start the server again")]
pub struct RealmFailed;

/// Reloads the certificate of a running server at once. The server also notices new files by itself, within a minute.
#[derive(Clone)]
pub(crate) struct Reload(Option<Tls>);

impl Reload {
    /// Reads the certificate's files again. After an error the present certificate stays in use;
    /// the log tells the reason. Without TLS there is nothing to do.
    pub(crate) fn reload(&self) {
        match self.0.as_ref().map(Tls::reload) {
            Some(Ok(true)) => info!("the certificate is reloaded"),
            Some(Err(error)) => {
                let cause = std::error::Error::source(&error).map(ToString::to_string);
                error!(%error, cause, "the certificate stays as it was");
            }
            // The certificate does not come from files, or there is no TLS.
            Some(Ok(false)) | None => {}
        }
    }
}

impl Server {
    /// Opens the ports. Connections are accepted in [`Server::run`]; until then the operating system
    /// queues them.
    ///
    /// # Errors
    ///
    /// If the server can't listen on a configured address and port, or has no usable certificate or
    /// store.
    ///
    /// # Panics
    ///
    /// If it is called outside of a tokio runtime.
    pub fn bind(mut config: Config) -> Result<Self, StartError> {
        if config.ice.relay_only && config.relay.is_none() && config.ice.turn.is_empty() {
            return Err(StartError::NoRelay);
        }
        let (listener, address) = listen(config.listen, config.port, ["--listen", "--port"])?;
        let metrics = config.metrics.map(|at| listen(Some(at.ip()), at.port(), ["--metrics"; 2]));
        let metrics = metrics.transpose().map_err(StartError::Metrics)?;
        let (tls, acme) = open_tls(&mut config, address)?;
        let tally = Arc::default();
        let counter =
            config.counter.as_ref().map(|it| Opened::new(it, &config.on_demand)).transpose()?;
        let stun = Stun::bind(config.stun, address);
        let kept = match config.kept_rooms.clone() {
            Some(rooms) => {
                Some(kept::Opened::new(rooms, config.nats.clone(), config.nats_login.clone())?)
            }
            None => None,
        };
        Ok(Self { config, listener, address, metrics, stun, tls, acme, tally, counter, kept })
    }

    /// The address that the server listens on, with the actual port.
    #[must_use]
    pub const fn local_addr(&self) -> SocketAddr {
        self.address
    }

    /// The address that the metrics are served on, with the actual port.
    #[must_use]
    pub fn metrics_addr(&self) -> Option<SocketAddr> {
        self.metrics.as_ref().map(|(_, address)| *address)
    }

    /// Whether the server speaks TLS.
    pub(crate) const fn uses_tls(&self) -> bool {
        self.tls.is_some()
    }

    /// The numbers of refused and relayed messages.
    #[must_use]
    pub fn tally(&self) -> Arc<Tally> {
        Arc::clone(&self.tally)
    }

    /// The address that players open, if it is configured.
    pub(crate) const fn public_url(&self) -> Option<&PublicUrl> {
        self.config.public_url.as_ref()
    }

    /// The port that answers the certificate authority, if the server has a domain.
    pub(crate) fn challenge_port(&self) -> Option<u16> {
        self.acme.as_ref().map(|acme| acme.port)
    }

    /// The path below which everything is served.
    pub(crate) const fn path(&self) -> &BasePath {
        &self.config.path
    }

    /// Returns a handle that reloads the certificate while the server runs.
    pub(crate) fn reload(&self) -> Reload {
        Reload(self.tls.clone())
    }

    /// Serves until `stop` completes. Then, after [`Config::drain_delay`], it closes the signalling
    /// sockets with code 1012 (service restart) and returns within a second.
    ///
    /// # Errors
    ///
    /// If the signalling fails. The server has stopped then.
    pub async fn run(mut self, stop: impl Future<Output = ()>) -> Result<(), RealmFailed> {
        let stopping = CancellationToken::new();
        // All tasks that must end before the server has stopped: the realm's, connections, sockets.
        let tasks = TaskTracker::new();
        let readiness = Readiness::default();
        let Config { outbox_bytes, ref realm, .. } = self.config;
        let realm = Realm::new(realm.clone(), outbox_bytes, self.tally());
        let realm = Arc::new(realm.with_relay(self.config.relay));
        let running = Arc::clone(&realm);
        let stop_realm = stopping.clone();
        let mut realm_task = tasks.spawn(async move { running.run(stop_realm).await });
        let bus = self.config.nats.clone().map(|nats| (nats, self.config.nats_login.clone()));
        let start = |it: Opened| it.start(bus.clone(), readiness.clone(), stopping.clone(), &tasks);
        let counter = self.counter.take().map(start);
        let rooms =
            self.kept.take().map(|it| it.start(readiness.clone(), stopping.clone(), &tasks));
        if let Some((nats, login)) = bus {
            tasks.spawn(signalling::bus::serve(nats, login, Arc::clone(&realm), readiness.clone()));
        }
        if let Some((listener, _)) = self.metrics.take() {
            let router = metrics::routes(Sources {
                realm: Arc::clone(&realm),
                tally: self.tally(),
                counter: counter.clone(),
                kept: rooms.as_ref().map(StoreHandle::statistics),
            });
            let router = router.merge(health::routes(readiness.clone()));
            // This port has its own permits, so that probes succeed while the public port is flooded.
            tasks.spawn(self.port(router, &stopping, &tasks).serve(listener));
        }
        self.start_acme(&stopping, &tasks);
        if let Some(watch) = self.tls.as_ref().and_then(RenewalWatch::new) {
            tasks.spawn(stopping.clone().run_until_cancelled_owned(watch.run()));
        }
        let counting = counter.map(|counter| self.counting(counter, Arc::clone(&realm)));
        let router = self.router(Arc::clone(&realm), counting, rooms, &readiness, tasks.clone());
        let port = Port {
            tls: self.tls.clone(),
            headers: headers::Defaults::secure(self.wants_hsts()),
            charge: Box::new(move |source, bytes| realm.charge(source, bytes)),
            ..self.port(router, &stopping, &tasks)
        };
        tasks.spawn(port.serve(self.listener));
        if let Some(stun) = self.stun {
            tasks.spawn(stun.serve(stopping.clone()));
        }

        let outcome = tokio::select! {
            () = stop => Ok(()),
            // The realm's task ends by itself only after a panic.
            _ = &mut realm_task => Err(RealmFailed),
        };
        readiness.stop();
        if outcome.is_ok() && !self.config.drain_delay.is_zero() {
            info!(delay = ?self.config.drain_delay, "not ready any more");
            sleep(self.config.drain_delay).await;
        }
        info!("stopping");
        stopping.cancel();
        tasks.close();
        if timeout(SHUTDOWN_TIMEOUT, tasks.wait()).await.is_err() {
            warn!("some connections did not end in time");
        }
        outcome
    }

    /// Serves the port for plain HTTP and keeps the certificate valid, if the server has a domain.
    fn start_acme(&mut self, stop: &CancellationToken, tasks: &TaskTracker) {
        if let Some(Acme { listener, routes, keeper, .. }) = self.acme.take() {
            tasks.spawn(self.port(routes, stop, tasks).serve(listener));
            tasks.spawn(stop.clone().run_until_cancelled_owned(keeper.run()));
        }
    }

    /// A port without TLS and without a rate limit on requests. A panic in a handler fails only that request, with a
    /// 500.
    fn port(&self, router: Router, stop: &CancellationToken, tasks: &TaskTracker) -> Port {
        let config = &self.config;
        let max_connections = config.max_connections.unwrap_or_else(file_limit::max_connections);
        let refused = Router::new().fallback(async || StatusCode::TOO_MANY_REQUESTS);
        Port {
            // Without `with_state`, axum builds the layers of a stateless handler again for each request.
            router: CatchPanic::new(router.with_state(())),
            headers: headers::Defaults::default(),
            tls: None,
            permits: Permits::new(max_connections, config.max_connections_per_address),
            proxies: config.proxies.clone(),
            charge: Box::new(|_, _| Ok(())),
            refused: config.origins.guard(refused),
            head_timeout: config.head_timeout,
            lifetime: config.connection_lifetime,
            write_timeout: config.write_timeout,
            tally: self.tally(),
            stop: stop.clone(),
            tasks: tasks.clone(),
        }
    }

    fn counting(&self, counter: WorldCounter, realm: Arc<Realm>) -> Counting {
        let Config { max_connections_per_address, new_counters_per_address, .. } = self.config;
        let access = self.config.counter_access.clone();
        Counting::new(counter, realm, access, max_connections_per_address, new_counters_per_address)
    }

    /// All routes of the public port.
    fn router(
        &self,
        realm: Arc<Realm>,
        counting: Option<Counting>,
        rooms: Option<StoreHandle>,
        readiness: &Readiness,
        tasks: TaskTracker,
    ) -> Router {
        let config = &self.config;
        let scheme = addresses::scheme(self.uses_tls());
        let invitation =
            Invitation::new(self.public_url(), &config.path, config.lan, scheme, self.address);
        let mut guarded =
            signalling::routes::routes(Arc::clone(&realm), tasks.clone(), config.allow_discovery);
        if let Some(counting) = counting {
            let timeout = config.head_timeout;
            let lifetime = config.connection_lifetime;
            guarded = guarded.merge(counter::routes(counting, tasks, timeout, lifetime));
        }
        let ice = Servers::new(
            config.ice.clone(),
            self.public_url(),
            self.stun.as_ref().map(Stun::address),
            config.lan,
        );
        let probe = health::for_any_path(readiness.clone());
        let kept = config.origins.guard(kept::routes(rooms));
        let routes = Router::new()
            .route("/health", health::as_json())
            .route("/invite.json", get(invite::serve).with_state(invitation))
            .route("/ice", get(servers::serve).with_state(Arc::new(ice)))
            .route("/qr.svg", get(qr::serve).with_state(realm))
            .merge(config.origins.guard(guarded));
        let site = self
            .site(routes.clone().route(seesaw_protocol::kept::ROUTE, post_service(kept.clone())));
        let files = get(files::serve).with_state(Arc::clone(&site));
        // `GET` requests still go to the site, which may have a file of this name.
        let kept = files.clone().on_service(MethodFilter::POST.or(MethodFilter::OPTIONS), kept);
        let others =
            files.merge(probe.clone()).fallback_service(files::other_method.with_state(site));
        let app = routes.route(seesaw_protocol::kept::ROUTE, kept).fallback_service(others);
        // The health checks are at the root too, where a balancer looks for them.
        config.path.mount(app, probe).merge(health::routes(readiness.clone()))
    }

    /// The site, beside the server's own `routes`.
    fn site(&self, routes: Router) -> Arc<Site> {
        let config = &self.config;
        let settings = Settings {
            path: config.path.clone(),
            public_url: config.public_url.clone(),
            signalling: config.signalling.clone(),
            is_relay_only: config.ice.relay_only,
            has_counter: config.counter.as_ref().is_some_and(CounterConfig::has_world),
        };
        let ancestors = config.frame_ancestors.clone();
        let allowances = config.page_allowances.clone();
        let private = PrivateFiles(config.all_private_files());
        Site::new(
            config.dist.as_deref(),
            private,
            settings,
            Policy { ancestors, allowances },
            routes,
        )
    }

    /// Whether visitors of port 443 get the HSTS header. A self-signed certificate gets none: it is for a local
    /// network, where other services under the same host name may have no TLS.
    const fn wants_hsts(&self) -> bool {
        self.config.acme.is_some() || matches!(self.config.tls, Some(CertificateSource::Files(_)))
    }
}

/// Sets up TLS for the server at `address`. The ACME domain becomes the public URL if none is configured.
fn open_tls(
    config: &mut Config,
    address: SocketAddr,
) -> Result<(Option<Tls>, Option<Acme>), StartError> {
    let Some(acme) = &config.acme else {
        let tls = config.tls.clone();
        let tls = tls.map(|source| Tls::new(source, &addresses::own_addresses(address)));
        return Ok((tls.transpose()?, None));
    };
    let url =
        config.public_url.get_or_insert_with(|| acme.domain.url(address.port(), &config.path));
    let (acme, tls) = Acme::open(acme, config.listen, url)?;
    Ok((Some(tls), Some(acme)))
}

#[cfg(test)]
mod tests {
    use axum::body::Body;
    use axum::http::Request;
    use tower::ServiceExt;

    use super::*;

    #[tokio::test]
    async fn a_panic_ends_its_request_with_a_500() {
        let server = Server::bind(Config { port: 0, ..Config::default() });
        let router = Router::new().route("/", get(async || panic!("a fault") as ()));
        let port = server.expect("some port is free").port(
            router,
            &CancellationToken::new(),
            &TaskTracker::new(),
        );
        let Ok(response) = port.router.oneshot(Request::new(Body::empty())).await;
        assert_eq!(response.status(), StatusCode::INTERNAL_SERVER_ERROR);
    }
}
