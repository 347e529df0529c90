//! One binary that serves the Seesaw app and its signalling server on one port.
//!
//! | path | response |
//! | --- | --- |
//! | `/peerjs` | the signalling WebSocket, with `PeerServer`'s protocol, and the relay |
//! | `/peerjs/id` | a new random peer id, and the server's time |
//! | `/peerjs/peers` | the registered peer ids, if the configuration allows it |
//! | `/ice` | the ICE servers, with credentials for those that relay |
//! | `/invite.json` | the addresses at which other machines on the local network can open the app |
//! | `/qr.svg` | a link as a QR code |
//! | `/counters/…`, `/live`, `/embed.js` and what else `/openapi.json` names | the world counter, if there is a store |
//! | `/kept-rooms` | with `POST`, the encrypted pieces of a kept room |
//! | `/health`, `/healthz`, `/readyz` | whether the server runs, and whether everything works |
//! | `/readyz?local` | for balancers: whether new clients should come here |
//! | other paths | the game's files, which release builds embed, or those of [`Config::dist`] |
//!
//! It answers STUN on the UDP port with the same number. The rules of the signalling protocol and of the relay are in
//! [`broker`]; this crate does the I/O.
//!
//! `service.rs` puts the parts together, and gives each its own settings of the [`Config`]. A folder imports only from
//! the rows below it:
//!
//! | folder | what it is for |
//! | --- | --- |
//! | `program` | the commands, signals and exit status |
//! | `cli` | options and variables |
//! | `site`, `counter`, `kept` | the app's files; the world counter; kept rooms |
//! | `signalling`, `ice`, `acme` | the realm and its relay; ICE servers and STUN; certificates of an authority |
//! | `http`, `nats` | ports, headers and WebSockets; the connection to other nodes |
//! | `net`, `tls` | sockets, clients' addresses and their limits; certificates |
//! | `system` | the clock and files |
//!
//! The crate is a library, so that tests can run the server in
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
mod cli;
mod config;
mod counter;
mod http;
mod ice;
mod kept;
mod logs;
mod metrics;
mod nats;
mod net;
mod program;
mod service;
mod signalling;
mod site;
mod system;
mod tls;

/// The checks of the server's parsers that the fuzz targets call.
pub mod fuzzing {
    pub use crate::counter::{check_import, check_plain_request};
    pub use crate::http::websocket::check_frames;
}

pub use acme::{AcmeConfig, AcmeError, Domain, DomainError};
pub use broker::relay::RelayConfig;
pub use cli::Cli;
pub use config::Config;
pub use counter::{CounterAccess, CounterConfig, CounterError, UnusableStore};
pub use http::base_path::{BasePath, BasePathError};
pub use http::origins::{AllowedOrigins, Origin, OriginError};
pub use http::public_url::{PublicUrl, PublicUrlError};
pub use ice::servers::IceConfig;
pub use ice::stun::StunListen;
pub use ice::turn_secret::{TurnSecret, TurnSecretError};
pub use ice::url::{IceUrlError, StunUrl, TurnUrl};
pub use kept::{KeptRooms, RoomsError};
pub use nats::client::NatsConfig;
pub use nats::login::{NatsLogin, NatsSecret, NatsSecretError};
pub use net::listener::BindError;
pub use net::proxies::{FORWARDED_FOR, TrustedProxies};
pub use net::tally::{Refusal, Tally};
pub use program::run_program;
pub use service::{RealmFailed, Server, StartError};
pub use site::allowance::{PageAllowance, PageAllowanceError};
pub use site::frame_ancestor::{FrameAncestor, FrameAncestorError};
pub use site::signalling_url::{SignallingUrl, SignallingUrlError};
pub use system::file_limit::raise_file_limit;
pub use system::unexpanded::Unexpanded;
pub use tls::{CertificateError, CertificateFiles, CertificateSource, PemFault, Unfit};
