//! The options of the signalling realm, and the limits for its clients.

use std::time::Duration;

use broker::{Rate, limits};
use clap::builder::BoolishValueParser;
use clap::{ArgAction, Args};
use seesaw_protocol::limits::SIGNAL_HEARTBEAT;
use seesaw_protocol::signalling::KEY;

use super::{duration, limit};
use crate::http::origins::{AllowedOrigins, Origin, OriginError};
use crate::http::public_url::PublicUrl;
use crate::site::signalling_url::{SignallingUrl, SignallingUrlError};

/// The realm's rules.
#[derive(Args, Clone, Debug)]
#[command(next_help_heading = "Signalling")]
pub(super) struct RealmOptions {
    /// Let anybody list the connected peer ids (GET /peerjs/peers)
    #[arg(long, alias = "allow_discovery", env = "SEESAW_ALLOW_DISCOVERY",
          value_parser = BoolishValueParser::new())]
    pub(super) allow_discovery: bool,

    /// The key that clients must present
    #[arg(long, short, default_value = KEY, value_parser = key, env = "SEESAW_KEY")]
    key: String,

    /// The maximum number of clients at once
    #[arg(long, short, alias = "concurrent_limit", value_name = "CLIENTS",
          default_value_t = limits::SIGNAL_CLIENTS, value_parser = limit, env = "SEESAW_CONCURRENT_LIMIT")]
    concurrent_limit: usize,

    /// How long a message waits for a peer that is not connected, in milliseconds or as `5s`
    #[arg(long, short = 't', alias = "expire_timeout", value_name = "TIME",
          default_value = "5000", value_parser = duration, env = "SEESAW_EXPIRE_TIMEOUT")]
    expire_timeout: Duration,

    /// How long a client may be silent before it loses its id, in milliseconds or as `60s`; clients
    /// send a heartbeat every 5 seconds, pages in the background once a minute [default: 90s]
    #[arg(long, alias = "alive_timeout", value_name = "TIME", value_parser = alive_timeout,
          env = "SEESAW_ALIVE_TIMEOUT")]
    alive_timeout: Option<Duration>,

    /// An origin whose pages may use the signalling and the counter, such as
    /// `https://seesaw.example`; may be given several times, or with commas [default: any origin]
    #[arg(long, alias = "cors", value_name = "ORIGIN", value_delimiter = ',', num_args = 1..,
          action = ArgAction::Append, value_parser = origin, env = "SEESAW_CORS_ORIGIN")]
    cors_origin: Vec<Option<Origin>>,
}

/// The limits for one client, and for one address with all of its clients. An address is an IPv4
/// address, or an IPv6 network of 64 bits.
#[derive(Args, Clone, Debug)]
#[command(next_help_heading = "Limits")]
pub(super) struct LimitOptions {
    /// The maximum number of connections at once [default: what the limit of open files allows]
    #[arg(long, value_name = "CONNECTIONS", value_parser = limit, env = "SEESAW_MAX_CONNECTIONS")]
    pub(super) max_connections: Option<usize>,

    /// The maximum number of connections at once from one address
    #[arg(long, value_name = "CONNECTIONS", default_value_t = limits::CONNECTIONS_PER_SOURCE,
          value_parser = limit, env = "SEESAW_ADDRESS_CONNECTIONS")]
    pub(super) address_connections: usize,

    /// The maximum number of clients at once from one address
    #[arg(long, value_name = "CLIENTS", default_value_t = limits::SIGNAL_CLIENTS_PER_SOURCE,
          value_parser = limit, env = "SEESAW_ADDRESS_CLIENTS")]
    address_clients: usize,

    /// How many bytes the clients of one address may send at once; a message counts 256 more
    #[arg(long, value_name = "BYTES", default_value_t = limits::SIGNAL_SOURCE_BURST_BYTES,
          value_parser = limit, env = "SEESAW_ADDRESS_BURST")]
    address_burst: usize,

    /// How many bytes a second the clients of one address may send beyond `--address-burst`
    #[arg(long, value_name = "BYTES", default_value_t = limits::SIGNAL_SOURCE_BYTES_PER_SECOND,
          value_parser = limit, env = "SEESAW_ADDRESS_RATE")]
    address_rate: usize,

    /// How many bytes one client may send at once; a message counts 256 more
    #[arg(long, value_name = "BYTES", default_value_t = limits::SIGNAL_BURST_BYTES,
          value_parser = limit, env = "SEESAW_CLIENT_BURST")]
    client_burst: usize,

    /// How many bytes a second one client may send beyond `--client-burst`
    #[arg(long, value_name = "BYTES", default_value_t = limits::SIGNAL_BYTES_PER_SECOND,
          value_parser = limit, env = "SEESAW_CLIENT_RATE")]
    client_rate: usize,
}

impl RealmOptions {
    /// The origins whose pages are allowed. The server's own page is one of them, also behind a proxy
    /// that does not pass on the `Host` header.
    pub(super) fn origins(&self, public_url: Option<&PublicUrl>) -> AllowedOrigins {
        if self.cors_origin.is_empty() || self.cors_origin.contains(&None) {
            return AllowedOrigins::default();
        }
        let own = public_url.and_then(PublicUrl::origin);
        AllowedOrigins::only(self.cors_origin.iter().flatten().cloned().chain(own).collect())
    }

    /// The signalling URL that passes a custom `--key` to pages. `None` with the default key.
    pub(super) fn signalling(&self) -> Option<SignallingUrl> {
        if self.key == KEY {
            return None;
        }
        Some(address_with(&self.key).expect("the key was parsed"))
    }

    /// The realm's configuration.
    pub(super) fn config(&self, limits: &LimitOptions) -> broker::Config {
        let defaults = broker::Config::default();
        broker::Config {
            key: self.key.clone(),
            max_clients: self.concurrent_limit,
            expire_timeout: self.expire_timeout,
            alive_timeout: self.alive_timeout.unwrap_or(defaults.alive_timeout),
            max_clients_per_source: limits.address_clients,
            client_rate: Rate {
                burst_bytes: limits.client_burst,
                bytes_per_second: limits.client_rate,
            },
            source_rate: Rate {
                burst_bytes: limits.address_burst,
                bytes_per_second: limits.address_rate,
            },
            ..defaults
        }
    }
}

/// Parses an origin; `*` is any.
fn origin(text: &str) -> Result<Option<Origin>, OriginError> {
    if text == "*" {
        return Ok(None);
    }
    text.parse().map(Some)
}

/// Parses a key, which must be valid in a signalling URL.
fn key(text: &str) -> Result<String, SignallingUrlError> {
    address_with(text).map(|_| text.to_owned())
}

/// The address of this server's signalling with a key.
fn address_with(key: &str) -> Result<SignallingUrl, SignallingUrlError> {
    format!("peerjs?key={key}").parse()
}

/// Parses `--alive-timeout`. A timeout below one heartbeat interval plus some slack would drop healthy clients.
fn alive_timeout(text: &str) -> Result<Duration, String> {
    let min = SIGNAL_HEARTBEAT + Duration::from_secs(1);
    match duration(text)? {
        parsed if parsed < min => Err(format!(
            "it is shorter than {} ms (a number without a unit is in milliseconds)",
            min.as_millis()
        )),
        parsed => Ok(parsed),
    }
}
