//! Connects to NATS and publishes there. The connection is made again whenever it is lost.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use async_nats::{Client, ConnectOptions, Event, ServerAddr};
use tokio::time::timeout;
use tracing::{debug, info, warn};

use super::login::{NatsLogin, without_login};

/// How long NATS may take to accept a connection, and the time between two pings.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(2);

/// How long one message may take to be handed to the client, which waits while it reconnects.
const PUBLISH_TIMEOUT: Duration = Duration::from_millis(500);

/// The longest pause between two attempts to reconnect.
const RECONNECT_DELAY: Duration = Duration::from_millis(500);

/// How to reach the other nodes.
#[derive(Clone)]
pub struct NatsConfig {
    /// The NATS servers, such as `nats://localhost:4222`; one of them is used.
    pub servers: Vec<ServerAddr>,
    /// The realm's name, with which its subjects begin. Nodes with the same name form one realm.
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

/// Connects, and goes on trying for ever. `on_event` learns each event of the connection. `None`, with
/// the reason in the log, if the configuration can't be used.
pub(crate) async fn connect(
    config: &NatsConfig,
    login: &NatsLogin,
    options: ConnectOptions,
    on_event: impl Fn(&Event) + Send + Sync + 'static,
) -> Option<Client> {
    let problems = Mutex::default();
    let name = |server: &ServerAddr| format!("{}:{}", server.host(), server.port());
    let names = config.servers.iter().map(name).collect::<Vec<_>>().join(", ");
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
        .event_callback(move |event| {
            log(&event, &names, &problems);
            on_event(&event);
            async {}
        });
    let connected =
        options.connect(config.servers.iter().map(without_login).collect::<Vec<_>>()).await;
    connected.inspect_err(|error| warn!(%error, "NATS can't be used; this node stays alone")).ok()
}

/// Logs an event. The client tries to connect twice a second, and a message without permission is an
/// error each time. So a problem is logged once for each connection; `problems` are those that are
/// logged. `servers` names the addresses that are tried.
fn log(event: &Event, servers: &str, problems: &Mutex<BTreeSet<String>>) {
    // Nothing panics while it is locked.
    let mut problems = problems.lock().unwrap_or_else(PoisonError::into_inner);
    match event {
        Event::Connected => {
            problems.clear();
            info!("connected to NATS");
        }
        Event::Disconnected => warn!("NATS is lost"),
        Event::ClientError(error) => {
            if problems.insert(error.to_string()) {
                warn!(%error, servers, "can't connect to NATS; trying again");
            }
        }
        Event::ServerError(error) => {
            if problems.insert(error.to_string()) {
                warn!(%error, "NATS reports an error");
            }
        }
        other => debug!(event = %other, "NATS"),
    }
}

/// Publishes a message, unless the client does not take it in time.
pub(crate) async fn publish(client: &Client, subject: String, payload: Vec<u8>) {
    let published = timeout(PUBLISH_TIMEOUT, client.publish(subject, payload.into())).await;
    if !matches!(published, Ok(Ok(()))) {
        debug!("a message was not published");
    }
}
