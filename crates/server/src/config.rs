//! The server's configuration.

use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;
use std::time::Duration;

use broker::limits;
use broker::relay::RelayConfig;
use world_counter::OnDemand;

use crate::acme::{AcmeConfig, key_folder};
use crate::counter::{ADDRESS_COUNTERS, CounterAccess, CounterConfig, store_paths};
use crate::http::base_path::BasePath;
use crate::http::origins::AllowedOrigins;
use crate::http::public_url::PublicUrl;
use crate::ice::servers::IceConfig;
use crate::ice::stun::StunListen;
use crate::kept::{KeptRooms, renamed_files};
use crate::nats::client::NatsConfig;
use crate::nats::login::NatsLogin;
use crate::net::proxies::TrustedProxies;
use crate::site::allowance::PageAllowance;
use crate::site::frame_ancestor::FrameAncestor;
use crate::site::signalling_url::SignallingUrl;
use crate::tls::CertificateSource;

/// The default port: the usual one for a web server without root privileges.
pub(crate) const PORT: u16 = 8080;

/// The server's configuration. The program creates it from its command line
/// ([`Cli`](crate::Cli)); tests create their own, with shorter timeouts and lower limits.
#[derive(Clone, Debug)]
pub struct Config {
    /// The address to listen on; `None` for all addresses of this machine, IPv6 and IPv4.
    pub listen: Option<IpAddr>,
    /// The port to listen on; 0 for any free port.
    pub port: u16,
    /// The folder of a site to serve, instead of the game in the binary.
    pub dist: Option<PathBuf>,
    /// The URL at which players open the game, for link previews; `None` if it is not known.
    pub public_url: Option<PublicUrl>,
    /// The signalling URL for the page; `None` for this server with the default key.
    pub signalling: Option<SignallingUrl>,
    /// The ICE servers.
    pub ice: IceConfig,
    /// The limits of the relay; `None` for a server that relays nothing.
    pub relay: Option<RelayConfig>,
    /// Where the server answers STUN.
    pub stun: StunListen,
    /// Whether anybody may list the connected peer ids at `/peerjs/peers`.
    pub allow_discovery: bool,
    /// The path below which everything but the health checks is served.
    pub path: BasePath,
    /// The certificate for TLS; `None` to serve without TLS.
    pub tls: Option<CertificateSource>,
    /// The domain for which the server obtains its own certificate, in place of [`Config::tls`].
    pub acme: Option<AcmeConfig>,
    /// The proxies that may name the client's address.
    pub proxies: TrustedProxies,
    /// The origins whose pages may use the signalling and the counter.
    pub origins: AllowedOrigins,
    /// The pages that may show the game in a frame; empty for none.
    pub frame_ancestors: Vec<FrameAncestor>,
    /// What the site's pages may use beyond their own origin.
    pub page_allowances: Vec<PageAllowance>,
    /// Files and folders that are never served, even if they are in [`Config::dist`]. The keys and stores that the
    /// server opens itself are private without this.
    pub private_files: Vec<PathBuf>,
    /// Whether a page that is opened on this machine learns the machine's addresses on the local
    /// network, at `/invite.json`. Not behind a proxy: its clients may look like this machine.
    pub lan: bool,
    /// The separate address and port for the metrics; `None` to serve no metrics.
    pub metrics: Option<SocketAddr>,
    /// How to reach the other nodes of the realm; `None` if this is the only one.
    pub nats: Option<NatsConfig>,
    /// The NATS login settings, apart from any credentials in the servers' URLs.
    pub nats_login: NatsLogin,
    /// The world counter; `None` for a server without one.
    pub counter: Option<CounterConfig>,
    /// The world counter's public tallies and its owner's secret.
    pub counter_access: CounterAccess,
    /// Where rooms are kept; `None` for a server that keeps none.
    pub kept_rooms: Option<KeptRooms>,
    /// The counters that are created when they are first counted on.
    pub on_demand: OnDemand,
    /// How many on-demand counters one source address may create in an hour.
    pub new_counters_per_address: usize,
    /// How long the server keeps serving after it is told to stop. `/readyz` fails meanwhile, so that a load balancer
    /// notices.
    pub drain_delay: Duration,
    /// The limits and timeouts of the signalling realm.
    pub realm: broker::Config,
    /// The capacity of a signalling socket's outbox, in [charged bytes](broker::charged_bytes). When a client reads too
    /// slowly, the messages that don't fit are dropped.
    pub outbox_bytes: usize,
    /// The maximum number of connections that are open at once; `None` for what the operating system's limit of
    /// open files allows.
    pub max_connections: Option<usize>,
    /// The maximum number of connections that are open at once from one source address, or from one IPv6 network
    /// of 64 bits.
    pub max_connections_per_address: usize,
    /// How long a client may take to send the head of a request. This includes the wait for its
    /// first byte, so idle connections are closed; a browser opens a new one when it needs it. For trusted
    /// proxies it is 620 s.
    pub head_timeout: Duration,
    /// How long a connection is kept alive for further requests. After that, the next response has `Connection: close`.
    /// A stream of events ends after this time too.
    pub connection_lifetime: Duration,
    /// How long a write may block because the client does not read.
    pub write_timeout: Duration,
}

impl Config {
    /// [`Config::private_files`], and the keys and stores that this configuration names.
    pub(crate) fn all_private_files(&self) -> Vec<PathBuf> {
        let key = self.tls.as_ref().and_then(|source| match source {
            CertificateSource::Files(files) => Some(files),
            CertificateSource::SelfSigned(files) => files.as_ref(),
        });
        let stores = self.counter.iter().flat_map(|counter| store_paths(&counter.store));
        let keys = self.acme.iter().map(|acme| key_folder(&acme.state));
        // With NATS the file is unused, and its name may be any word. Don't hide a folder of the site with that name.
        let rooms = self.kept_rooms.iter().map(|it| it.file.clone()).filter(|it| !it.is_dir());
        let rooms = rooms.chain(self.kept_rooms.iter().flat_map(|it| renamed_files(&it.file)));
        let opened = stores.chain(rooms).chain(keys).chain(key.map(|files| files.key.clone()));
        opened.chain(self.private_files.iter().cloned()).collect()
    }
}

impl Default for Config {
    fn default() -> Self {
        Self {
            listen: None,
            port: PORT,
            dist: None,
            public_url: None,
            signalling: None,
            ice: IceConfig::default(),
            relay: Some(RelayConfig::default()),
            stun: StunListen::default(),
            allow_discovery: false,
            path: BasePath::default(),
            tls: None,
            acme: None,
            proxies: TrustedProxies::default(),
            origins: AllowedOrigins::default(),
            frame_ancestors: Vec::new(),
            page_allowances: Vec::new(),
            private_files: Vec::new(),
            lan: false,
            metrics: None,
            nats: None,
            nats_login: NatsLogin::default(),
            counter: None,
            counter_access: CounterAccess::default(),
            kept_rooms: None,
            on_demand: OnDemand::default(),
            new_counters_per_address: ADDRESS_COUNTERS,
            drain_delay: Duration::ZERO,
            realm: broker::Config::default(),
            outbox_bytes: limits::SIGNAL_OUTBOX_BYTES,
            max_connections: None,
            max_connections_per_address: limits::CONNECTIONS_PER_SOURCE,
            head_timeout: Duration::from_secs(10),
            connection_lifetime: Duration::from_secs(120),
            write_timeout: Duration::from_secs(20),
        }
    }
}
