//! One binary that serves the Seesaw app and its signalling server on one port.
//!
//! | path | response |
//! | --- | --- |
//! | `/peerjs` | the signalling WebSocket, with `PeerServer`'s protocol, and the relay |
//! | `/peerjs/id` | a new random peer id |
//! | `/peerjs/peers` | the registered peer ids, if the configuration allows it |
//! | `/ice` | the ICE servers, with credentials for those that relay |
//! | `/invite.json` | the addresses at which other machines on the local network can open the app |
//! | `/qr.svg` | a link as a QR code |
//! | `/counters/…`, `/live`, `/embed.js` and what else `/openapi.json` names | the world counter, if there is a store |
//! | `/health`, `/healthz`, `/readyz` | whether the server runs, and whether everything works |
//! | `/readyz?local` | for balancers: whether new clients should come here |
//! | other paths | the app's files, which release builds embed |
//!
//! It answers STUN on the UDP port with the same number. The rules of the signalling protocol and of the relay are in
//! [`broker`]; this crate does the I/O.
//!
//! The program is `src/main.rs`. The crate is a library too, so that tests can run the server in
//! their own process, on any free port:
//!
//! ```
//! # #[tokio::main(flavor = "current_thread")]
//! # async fn main() -> Result<(), Box<dyn std::error::Error>> {
//! use server::{Config, Server};
//!
//! let config = Config { listen: Some([127, 0, 0, 1].into()), port: 0, ..Config::default() };
//! let server = Server::bind(config)?;
//! println!("listening on port {}", server.local_addr().port());
//! server.run(async { /* the server stops when this future completes */ }).await?;
//! # Ok(())
//! # }
//! ```

mod acme;
mod addresses;
pub mod announce;
mod assets;
mod base_path;
pub mod cli;
mod client_stream;
mod clock;
mod config;
mod connections;
mod counter;
mod csp;
mod encoding;
mod etag;
mod fast_path;
mod file_limit;
mod files;
mod headers;
mod health;
mod ice;
mod ice_url;
mod invite;
mod listener;
pub mod logs;
mod metrics;
mod nats;
mod nats_login;
mod origins;
mod outbox;
mod pem_file;
mod permits;
mod proxies;
mod public_url;
mod qr;
mod query;
mod realm;
mod service;
mod signalling;
mod signalling_url;
mod socket;
mod stun;
mod tally;
mod text_file;
mod tls;
mod turn_secret;
mod upgrade;
mod websocket;

/// The checks of the server's parsers that the fuzz targets call.
#[doc(hidden)]
pub mod fuzzing {
    pub use crate::counter::check_import;
    pub use crate::fast_path::check_plain_request;
    pub use crate::websocket::check_frames;
}

pub use acme::{AcmeConfig, AcmeError, Domain, DomainError};
pub use base_path::{BasePath, BasePathError};
pub use broker::relay::RelayConfig;
pub use config::Config;
pub use counter::{BackupError, CounterCommand, CounterConfig, CounterError, UnusableStore};
pub use counter_store::StoreError;
pub use file_limit::raise_file_limit;
pub use ice::IceConfig;
pub use ice_url::{IceUrlError, StunUrl, TurnUrl};
pub use listener::BindError;
pub use nats::NatsConfig;
pub use nats_login::{NatsLogin, NatsSecret, NatsSecretError};
pub use origins::{AllowedOrigins, Origin, OriginError};
pub use pem_file::PemFault;
pub use proxies::{FORWARDED_FOR, TrustedProxies};
pub use public_url::{PublicUrl, PublicUrlError};
pub use service::{RealmFailed, Reload, Server, StartError};
pub use signalling_url::{SignallingUrl, SignallingUrlError};
pub use stun::StunListen;
pub use tally::{Refusal, Tally};
pub use tls::{CertificateError, CertificateFiles, CertificateSource};
pub use turn_secret::{TurnSecret, TurnSecretError};
