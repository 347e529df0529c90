//! Connects to NATS and publishes there. The connection is made again whenever it is lost.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use async_nats::{
    Client, ClientError, ConnectErrorKind, ConnectOptions, Event, Server, ServerAddr,
};
use tokio::time::timeout;
use tracing::{debug, info, warn};

use super::login::{NatsLogin, without_login};

/// How long NATS may take to accept a connection, and the time between two pings.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(2);

/// The timeout for handing a message to the NATS client, which blocks while it reconnects.
const PUBLISH_TIMEOUT: Duration = Duration::from_millis(500);

/// The longest pause between two attempts to reconnect.
const RECONNECT_DELAY: Duration = Duration::from_millis(500);

/// How to reach the other nodes.
#[derive(Clone)]
pub struct NatsConfig {
    /// The NATS servers, such as `nats://localhost:4222`; one of them is used.
    pub servers: Vec<ServerAddr>,
    /// The realm's name, which is the prefix of its NATS subjects. Nodes with the same name form one realm.
    pub realm: String,
}

impl fmt::Debug for NatsConfig {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let servers: Vec<_> = self.servers.iter().map(without_login).collect();
        out.debug_struct("NatsConfig")
            .field("servers", &servers)
            .field("realm", &self.realm)
            .finish()
    }
}

/// Connects to NATS, and retries for ever. `on_event` is called for each event of the connection. Logs the reason and
/// returns `None` if the configuration is unusable.
pub(crate) async fn connect(
    config: &NatsConfig,
    login: &NatsLogin,
    options: ConnectOptions,
    on_event: impl Fn(&Event) + Send + Sync + 'static,
) -> Option<Client> {
    let names = config.servers.iter().map(name).collect::<Vec<_>>().join(", ");
    let problems = Arc::new(Problems::default());
    let failures = Arc::clone(&problems);
    let options = login
        .apply(options, &config.servers)
        .retry_on_initial_connect()
        .max_reconnects(None)
        .ping_interval(RESPONSE_TIMEOUT)
        .connection_timeout(RESPONSE_TIMEOUT)
        .reconnect_delay_callback(|attempt| {
            let attempt = u32::try_from(attempt).unwrap_or(u32::MAX);
            RECONNECT_DELAY.min(Duration::from_millis(20).saturating_mul(attempt))
        })
        // Only this callback learns why an attempt failed. Returning `None` leaves the choice of server to the client.
        .reconnect_to_server_callback(move |servers, _| {
            log_failures(&servers, &failures);
            async { None }
        })
        .event_callback(move |event| {
            log(&event, &names, &problems);
            on_event(&event);
            async {}
        });
    let connected =
        options.connect(config.servers.iter().map(without_login).collect::<Vec<_>>()).await;
    connected.inspect_err(|error| warn!(%error, "NATS can't be used; this node stays alone")).ok()
}

/// The problems logged since the last successful connection, kept so that each is logged once. The client retries twice
/// a second, and every message that lacks permission causes an error.
#[derive(Default)]
struct Problems(Mutex<BTreeSet<String>>);

impl Problems {
    /// Records a problem and returns whether it is new. Digits are ignored, because the error for an expired
    /// certificate contains the current time.
    fn is_new(&self, server: &str, error: &str) -> bool {
        let error = error.replace(|letter: char| letter.is_ascii_digit(), "");
        self.0.lock().unwrap_or_else(PoisonError::into_inner).insert(format!("{server} {error}"))
    }

    fn clear(&self) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).clear();
    }
}

fn name(server: &ServerAddr) -> String {
    format!("{}:{}", server.host(), server.port())
}

/// Logs why the last attempt at each server has failed.
fn log_failures(servers: &[Server], problems: &Problems) {
    for server in servers {
        if let Some(error) = &server.last_error {
            log_failure(&name(&server.addr), error, problems);
        }
    }
}

fn log_failure(servers: &str, error: &str, problems: &Problems) {
    if problems.is_new(servers, error) {
        warn!(%error, servers, "can't connect to NATS; trying again");
    }
}

/// Logs an event. `servers` names the addresses that are tried.
fn log(event: &Event, servers: &str, problems: &Problems) {
    match event {
        Event::Connected => {
            problems.clear();
            info!("connected to NATS");
        }
        Event::Disconnected => warn!("NATS is lost"),
        // This event has only the kind of error. `log_failures` logs all kinds except DNS errors, with their cause.
        Event::ClientError(ClientError::Other(kind))
            if *kind == ConnectErrorKind::Dns.to_string() =>
        {
            log_failure(servers, kind, problems);
        }
        Event::ServerError(error) => {
            if problems.is_new("", &error.to_string()) {
                warn!(%error, "NATS reports an error");
            }
        }
        other => debug!(event = %other, "NATS"),
    }
}

/// Publishes a message, or drops it if the client does not accept it within `PUBLISH_TIMEOUT`.
pub(crate) async fn publish(client: &Client, subject: String, payload: Vec<u8>) {
    let published = timeout(PUBLISH_TIMEOUT, client.publish(subject, payload.into())).await;
    if !matches!(published, Ok(Ok(()))) {
        debug!("a message was not published");
    }
}
