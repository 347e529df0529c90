//! The command line of `seesaw-server`, which becomes a [`Config`]. Each option can be set by an
//! environment variable too. The names of the official `PeerServer`'s options are accepted, with its
//! units.

mod acme;
mod connections;
mod counter;
mod ice;
mod kept;
mod nats;
pub(crate) mod rooms;
mod signalling;
mod words;

use std::error::Error;
use std::ffi::OsString;
use std::io;
use std::net::{IpAddr, Ipv4Addr, SocketAddr, ToSocketAddrs};
use std::path::PathBuf;
use std::time::Duration;

use clap::builder::{ArgPredicate, BoolishValueParser};
use clap::error::ErrorKind;
use clap::{CommandFactory, FromArgMatches, Parser, Subcommand};
use clap_complete::Shell;
use tracing_subscriber::filter::Targets;

use self::acme::AcmeOptions;
use self::connections::{ProxyOptions, TlsOptions};
use self::counter::CounterOptions;
use self::ice::IceOptions;
use self::kept::KeptOptions;
use self::nats::NatsOptions;
use self::rooms::RoomsCommand;
use self::signalling::{LimitOptions, RealmOptions};
use self::words::{Words, without_variables};
use crate::acme::key_folder;
use crate::config::{Config, PORT};
use crate::counter::CounterCommand;
use crate::http::base_path::BasePath;
use crate::http::public_url::PublicUrl;
use crate::logs::{LEVEL, filter};
use crate::site::allowance::PageAllowance;
use crate::site::frame_ancestor::FrameAncestor;
use crate::site::signalling_url::SignallingUrl;
use crate::system::sandbox;
use crate::system::volume::{Stored, VolumeOption};

/// The options that name files with secrets. These files are read during parsing, so the [`Config`] holds their content
/// but not their paths.
const SECRET_FILES: [&str; 4] =
    ["counter_secret_file", "nats_creds", "nats_nkey", "turn_secret_file"];

/// Why a value is rejected. An [`io::Error`] means that the value may work later, so a service retries its start.
type ValueError = Box<dyn Error + Send + Sync>;

/// Serves the Seesaw game, signalling for any page's rooms, and optional counters, all on one port.
#[derive(Clone, Debug, Parser)]
#[command(name = "seesaw-server", version, args_conflicts_with_subcommands = true)]
pub struct Cli {
    /// A command to run instead of serving.
    #[command(subcommand)]
    pub(crate) command: Option<Command>,

    /// The address to listen on [default: all addresses of this machine, so that friends on the
    /// same network can join]
    #[arg(long, short = 'H', alias = "host", value_name = "ADDR", value_parser = host, env = "SEESAW_LISTEN")]
    listen: Option<IpAddr>,

    /// The port to listen on; 0 for any free port; with `--domain` the default is 443; the variable
    /// `PORT` is read too
    #[arg(long, short, default_value_t = PORT, default_value_if("domain", ArgPredicate::IsPresent, "443"),
          env = "SEESAW_PORT")]
    port: u16,

    /// The path below which everything but the health checks is served, for a proxy that passes it on;
    /// the variable `PEERSERVER_PATH` is read too
    #[arg(long, default_value = "/", env = "SEESAW_PATH")]
    path: BasePath,

    /// Serve the site in this folder, such as trunk's `dist`, instead of the game; without a `404.html`
    /// in it, a route such as `/poll/7` gets its `index.html`; names that begin with a dot are not served
    #[arg(long, value_name = "DIR", env = "SEESAW_DIST")]
    dist: Option<PathBuf>,

    /// The URL that players open, such as `https://seesaw.example`; link previews of other sites
    /// need it to show the game's picture
    #[arg(long, value_name = "URL", env = "SEESAW_PUBLIC_URL")]
    public_url: Option<PublicUrl>,

    /// Tell a page that is opened on this machine the machine's addresses on the local network, so
    /// that it can invite others; not for a server behind a proxy
    #[arg(long, env = "SEESAW_LAN", value_parser = BoolishValueParser::new())]
    lan: bool,

    /// The signalling server that the page uses instead of this one: the address of a PeerServer's
    /// WebSocket with its key, such as `wss://peers.example/peerjs?key=peerjs`
    #[arg(long, value_name = "URL", env = "SEESAW_SIGNALLING")]
    signalling: Option<SignallingUrl>,

    /// A site that may show the game in a frame, such as `https://blog.example` or `https://*.example.org`, or
    /// `self`, or `*` for all; may be given several times, or with commas [default: none]
    #[arg(long, value_name = "ORIGIN", value_delimiter = ',', num_args = 1..,
          env = "SEESAW_FRAME_ANCESTORS")]
    frame_ancestors: Vec<FrameAncestor>,

    /// What pages may use beyond their own origin: an origin such as `https://cdn.example`, for all but
    /// scripts; an origin for one of image, font, media, style, connect, frame, form, script and worker, as in
    /// `script=https://cdn.example`; or a device such as `camera`, `microphone` or `geolocation`; may be given
    /// several times, or with commas [default: nothing]
    #[arg(long, value_name = "WHAT", value_delimiter = ',', num_args = 1.., env = "SEESAW_PAGE_ALLOW")]
    page_allow: Vec<PageAllowance>,

    #[command(flatten)]
    ice: IceOptions,

    /// Print the address as a QR code even if standard output is not a terminal
    #[arg(long, env = "SEESAW_QR", value_parser = BoolishValueParser::new())]
    pub(crate) qr: bool,

    /// The level of the log, and levels for single parts, for example `info,server=debug`
    #[arg(long, value_name = "FILTER", env = "RUST_LOG", default_value = LEVEL, value_parser = filter)]
    pub(crate) log: Targets,

    /// Serve `/metrics` for Prometheus on this address and port
    #[arg(long, value_name = "ADDR:PORT", value_parser = host_and_port, env = "SEESAW_METRICS")]
    metrics: Option<SocketAddr>,

    /// How long to go on after SIGTERM while `/readyz` says that the server stops, in milliseconds or as
    /// `5s`
    #[arg(long, value_name = "TIME", default_value = "0", value_parser = drain_delay,
          env = "SEESAW_DRAIN_DELAY")]
    drain_delay: Duration,

    /// Print the script by which a shell completes these options
    #[arg(long, value_name = "SHELL", help_heading = None)]
    pub(crate) completions: Option<Shell>,

    #[command(flatten)]
    nats: NatsOptions,

    #[command(flatten)]
    counter: CounterOptions,

    #[command(flatten)]
    kept: KeptOptions,

    #[command(flatten)]
    realm: RealmOptions,

    #[command(flatten)]
    limits: LimitOptions,

    #[command(flatten)]
    acme: AcmeOptions,

    #[command(flatten)]
    tls: TlsOptions,

    #[command(flatten)]
    proxies: ProxyOptions,

    #[command(flatten)]
    volume: VolumeOption,

    #[arg(skip)]
    private_files: Vec<PathBuf>,
}

/// The commands besides serving.
#[derive(Clone, Debug, Subcommand)]
pub(crate) enum Command {
    /// Back up, restore or check the store of the world counter
    #[command(subcommand)]
    Counter(CounterCommand),
    /// Back up, restore, list or remove kept rooms
    #[command(subcommand)]
    Rooms(Box<RoomsCommand>),
    /// Check that the server in this container responds; the exit status is 1 if it does not
    #[cfg(target_os = "linux")]
    Health,
}

impl From<&Cli> for Config {
    fn from(cli: &Cli) -> Self {
        Self {
            listen: cli.listen,
            port: cli.port,
            dist: cli.dist.clone(),
            public_url: cli.public_url.clone(),
            allow_discovery: cli.realm.allow_discovery,
            path: cli.path.clone(),
            tls: cli.tls.source(),
            acme: cli.acme.config(),
            proxies: cli.proxies.trusted(),
            origins: cli.realm.origins(cli.public_url.as_ref()),
            frame_ancestors: cli.frame_ancestors.clone(),
            page_allowances: cli.page_allow.clone(),
            private_files: cli.private_files.clone(),
            lan: cli.lan,
            metrics: cli.metrics,
            drain_delay: cli.drain_delay,
            nats: cli.nats.config(),
            nats_login: cli.nats.login(),
            counter: cli.counter.config(),
            counter_access: cli.counter.access(),
            kept_rooms: cli.kept.config(),
            on_demand: cli.counter.on_demand(),
            new_counters_per_address: cli.counter.address_counters,
            max_connections: cli.limits.max_connections,
            max_connections_per_address: cli.limits.address_connections,
            signalling: cli.signalling.clone().or_else(|| cli.realm.signalling()),
            ice: cli.ice.config(),
            relay: cli.ice.relay(),
            stun: cli.ice.stun(),
            realm: cli.realm.config(&cli.limits),
            ..Self::default()
        }
    }
}

impl Cli {
    /// Parses the command line, which begins with the program's name, and the environment variables. Unlike
    /// [`Parser::parse`], this accepts all equivalent spellings of a value, treats an empty variable as unset, and
    /// prints no secret. Also returns warnings to log.
    pub(crate) fn read(
        arguments: impl IntoIterator<Item = OsString>,
        variables: impl IntoIterator<Item = (OsString, OsString)>,
    ) -> Result<(Self, Vec<String>), clap::Error> {
        let command = &Self::command();
        let arguments: Vec<_> = arguments.into_iter().collect();
        let mut words = Words::new(command, &arguments, &variables.into_iter().collect());
        let matches = without_variables(command.clone()).try_get_matches_from(&words.words);
        let matches = match matches {
            // Parse again with the original command, so that the help lists the environment variables.
            Err(help) if help.kind() == ErrorKind::DisplayHelp => {
                return Err(command
                    .clone()
                    .try_get_matches_from(&words.words)
                    .err()
                    .unwrap_or(help));
            }
            Err(version) if version.kind() == ErrorKind::DisplayVersion => return Err(version),
            matches => matches,
        };
        // A comment may be why a value is invalid, so it is reported first.
        words
            .check_comments()
            .map_err(|cause| command.clone().error(ErrorKind::InvalidValue, cause))?;
        let matches = matches.map_err(|error| words.explain(error))?;
        let paths = |option| matches.get_raw(option).into_iter().flatten().map(PathBuf::from);
        let keys = paths("state").map(|state| key_folder(&state));
        let private_files = SECRET_FILES.into_iter().flat_map(paths).chain(keys).collect();
        let cli = Self { private_files, ..Self::from_arg_matches(&matches)? };
        let ancestors = || cli.frame_ancestors.iter().map(FrameAncestor::is_nobody);
        if ancestors().any(|is_nobody| is_nobody) && !ancestors().all(|is_nobody| is_nobody) {
            let cause = "`--frame-ancestors` (SEESAW_FRAME_ANCESTORS) has `none` beside a site";
            return Err(command.clone().error(ErrorKind::ArgumentConflict, cause));
        }
        cli.nats
            .check_logins()
            .map_err(|cause| command.clone().error(ErrorKind::ArgumentConflict, cause))?;
        let warnings = [cli.nats.warning(), cli.counter.warning()];
        words.warnings.extend(warnings.into_iter().flatten().map(str::to_owned));
        let refuse = |cause| command.clone().error(ErrorKind::InvalidValue, cause);
        if let Some(subcommand) = &cli.command {
            // The other warnings are about serving, and cron would mail them each night.
            let warning = subcommand.check(&words).map_err(refuse)?;
            return Ok((cli, Vec::from_iter(warning)));
        }
        let rooms = if cli.nats.config().is_some() { Stored::MovedFile } else { Stored::File };
        for (option, stored) in
            [("store", Stored::File), ("state", Stored::Folder), ("keep_rooms", rooms)]
        {
            for path in paths(option) {
                if stored != Stored::MovedFile {
                    sandbox::check_lasting(&path).map_err(refuse)?;
                }
                words.warnings.extend(cli.volume.check(&path, stored).map_err(refuse)?);
            }
        }
        Ok((cli, words.warnings))
    }
}

impl Command {
    /// Fails if the command would write to another store than the operator expects, or to one that gets deleted.
    /// Otherwise returns a warning, if there is one.
    fn check(&self, words: &Words) -> Result<Option<String>, String> {
        match self {
            Self::Counter(CounterCommand::Import { store, volume, .. }) => {
                volume.check(&store.store, Stored::File)
            }
            Self::Rooms(command) => command.check(words),
            _ => Ok(None),
        }
    }
}

/// Parses a time: a number of milliseconds, as for `PeerServer`, or a number with `ms`, `s` or `m`.
fn duration(text: &str) -> Result<Duration, String> {
    let digits = text.trim_end_matches(|c: char| c.is_ascii_alphabetic());
    let unit_ms = match &*text[digits.len()..].to_ascii_lowercase() {
        "" | "ms" => 1,
        "s" => 1_000,
        "m" => 60_000,
        unit => return Err(format!("{unit:?} is not one of ms, s and m")),
    };
    let number: u64 =
        digits.trim_end().parse().map_err(|_| "it is not a whole number".to_owned())?;
    let max = Duration::from_secs(3_600);
    match number.checked_mul(unit_ms).map(Duration::from_millis) {
        Some(duration) if duration <= max => Ok(duration),
        _ => Err("it is longer than an hour".to_owned()),
    }
}

/// Parses the drain delay: 0, or at least 100 ms. A shorter time was most likely meant in seconds.
fn drain_delay(text: &str) -> Result<Duration, String> {
    match duration(text)? {
        delay if (1..100).contains(&delay.as_millis()) => {
            Err("it is shorter than 100 ms (a number without a unit is in milliseconds)".to_owned())
        }
        delay => Ok(delay),
    }
}

/// Parses an IP address or resolves a host name. If the name has several addresses, IPv4 is preferred.
fn host(text: &str) -> Result<IpAddr, ValueError> {
    const UNKNOWN: &str = "it is no IP address, and no name that this machine can look up";
    let bare = text.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')).unwrap_or(text);
    if let Ok(address) = bare.parse() {
        return Ok(address);
    }
    if text.contains([':', '/']) {
        return Err("it is no address or name alone, without a scheme and a port".into());
    }
    // The system would read `8080` and `127.1` as addresses.
    let is_name = text.contains(|c: char| c.is_ascii_alphabetic());
    if !is_name {
        return Err(UNKNOWN.into());
    }
    let found = (text, 0).to_socket_addrs().ok();
    let found = found.and_then(|all| all.map(|address| address.ip()).min_by_key(IpAddr::is_ipv6));
    found.ok_or_else(|| io::Error::other(UNKNOWN).into())
}

/// Parses `ADDR:PORT`. `:PORT` alone means all IPv4 addresses.
fn host_and_port(text: &str) -> Result<SocketAddr, ValueError> {
    if let Ok(address) = text.parse() {
        return Ok(address);
    }
    let (name, port) = text.rsplit_once(':').ok_or("it needs both, such as 127.0.0.1:9464")?;
    let address = if name.is_empty() { Ipv4Addr::UNSPECIFIED.into() } else { host(name)? };
    Ok(SocketAddr::new(address, port.parse().map_err(|_| "the port is no number up to 65535")?))
}

/// Parses a limit. Rejects 0, which often means "unlimited" elsewhere but would refuse everybody here.
fn limit(text: &str) -> Result<usize, &'static str> {
    match text.parse() {
        Ok(0) => Err("0 would refuse everybody; for no limit give a large number"),
        Ok(limit) => Ok(limit),
        Err(_) => Err("it is no whole number in digits alone, or it is too large"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::http::origins::AllowedOrigins;
    use crate::net::proxies::{FORWARDED_FOR, TrustedProxies};
    use crate::tls::{CertificateFiles, CertificateSource};

    fn parse(words: &[&str]) -> Result<Config, clap::Error> {
        read(words, &[]).map(|(cli, _)| Config::from(&cli))
    }

    fn read(words: &[&str], variables: &[(&str, &str)]) -> Result<(Cli, Vec<String>), clap::Error> {
        let words = ["seesaw-server"].iter().chain(words).map(OsString::from);
        let variables = variables.iter().map(|(name, value)| (name.into(), value.into()));
        Cli::read(words, variables)
    }

    /// Everything that was read, as a text to compare.
    fn meaning(words: &str, variables: &[(&str, &str)]) -> String {
        let words: Vec<_> = words.split_whitespace().collect();
        format!("{:?}", read(&words, variables).unwrap_or_else(|error| panic!("{error}")))
    }

    fn parsed(words: &[&str]) -> Config {
        parse(words).expect("the words are options")
    }

    fn is_refused(words: &[&str]) -> bool {
        parse(words).is_err()
    }

    #[test]
    fn the_command_line_is_consistent_and_each_option_has_a_variable() {
        Cli::command().debug_assert();
        let command = Cli::command();
        for option in command.get_arguments().filter(|it| it.get_id() != "completions") {
            assert!(option.get_env().is_some(), "{}", option.get_id());
        }
    }

    #[test]
    fn each_file_of_an_option_is_known_to_be_public_or_private() {
        let public = ["acme_roots", "nats_ca", "tls_cert"];
        let opened_by_the_server = ["keep_rooms", "store", "tls_key"];
        let known = [&public[..], &opened_by_the_server, &SECRET_FILES].concat();
        for option in Cli::command().get_arguments() {
            let is_file = option.get_value_names().is_some_and(|names| names[0] == "FILE");
            assert_eq!(is_file, known.contains(&option.get_id().as_str()), "{}", option.get_id());
        }
    }

    #[test]
    fn without_options_the_config_has_its_defaults() {
        let config = parsed(&[]);
        assert_eq!(config.port, PORT);
        assert_eq!(config.realm, broker::Config::default());
        assert!(!config.allow_discovery);
        assert!(!config.lan);
        assert_eq!(config.tls, None);
        assert_eq!(config.metrics, None);
        assert_eq!(config.proxies, TrustedProxies::default());
        assert_eq!(config.origins, AllowedOrigins::default());
    }

    #[test]
    fn an_empty_filter_does_not_switch_the_log_off() {
        let log = |words: &[&str]| Cli::try_parse_from(words).map(|cli| cli.log);
        let usual = log(&["seesaw-server"]).expect("there is a default");
        assert_eq!(log(&["seesaw-server", "--log="]).expect("it is as good as none"), usual);
        let error =
            log(&["seesaw-server", "--log=server=loud"]).expect_err("it is no level").to_string();
        assert!(error.contains("--log"), "{error}");
        assert_eq!(error.matches("expected").count(), 1, "{error}");
    }

    #[test]
    fn options_reach_the_config() {
        let config = parsed(&["--port=0", "--alive-timeout=60s", "--public-url=https://a.example"]);
        assert_eq!(config.port, 0);
        assert_eq!(config.public_url, "https://a.example/".parse().ok());
        assert_eq!(config.realm.alive_timeout, Duration::from_secs(60));
        assert!(is_refused(&["--alive-timeout=5"]));
        assert!(is_refused(&["--drain-delay=5"]));
        assert_eq!(parsed(&["--drain-delay=5s"]).drain_delay, Duration::from_secs(5));
        assert!(is_refused(&["--public-url=a.example"]));
        assert!(is_refused(&["--tls-cert=a.pem"]), "a certificate needs its key");
    }

    /// The options of `peerjs --help` in the official server, version 1.0.2.
    #[test]
    fn the_official_servers_options_are_accepted_in_its_units() {
        let words = "-t 4000 -c 77 -k my-key --alive_timeout 90000 -p 9000 -H 127.0.0.1 --path /my \
                     --allow_discovery --proxied --cors https://a.example https://b.example \
                     --sslkey key.pem --sslcert cert.pem";
        let config = parsed(&words.split_whitespace().collect::<Vec<_>>());
        assert_eq!(config.realm.expire_timeout, Duration::from_secs(4));
        assert_eq!(config.realm.alive_timeout, Duration::from_secs(90));
        assert_eq!(config.realm.max_clients, 77);
        assert_eq!(&*config.realm.key, "my-key");
        assert_eq!(config.port, 9_000);
        assert_eq!(config.path.as_str(), "/my/");
        assert_eq!(config.listen, Some(IpAddr::from([127, 0, 0, 1])));
        assert!(config.allow_discovery);
        assert_ne!(config.proxies, TrustedProxies::default());
        let files = CertificateFiles { certificate: "cert.pem".into(), key: "key.pem".into() };
        assert_eq!(config.tls, Some(CertificateSource::Files(files)));
        let origins = ["https://a.example", "https://b.example"];
        let origins = origins.map(|origin| origin.parse().expect("an origin")).to_vec();
        assert_eq!(config.origins, AllowedOrigins::only(origins));
        assert_eq!(
            parsed(&["--expire-timeout=4000", "--concurrent-limit=77"]).realm,
            parsed(&["--expire_timeout=4s", "--concurrent_limit=77"]).realm
        );
    }

    #[test]
    fn the_page_at_the_public_url_is_allowed_besides_the_listed_origins() {
        let url = "--public-url=https://Games.example/seesaw";
        let allowed = ["https://a.example", "https://games.example"];
        let allowed = allowed.map(|origin| origin.parse().expect("an origin")).to_vec();
        let origins = parsed(&[url, "--cors-origin=https://a.example"]).origins;
        assert_eq!(origins, AllowedOrigins::only(allowed));
        assert_eq!(parsed(&[url]).origins, AllowedOrigins::default(), "any is allowed");
    }

    #[test]
    fn nodes_are_joined_by_nats_servers_and_the_realms_name() {
        let config = parsed(&["--nats=nats://a:4222,nats://b", "--nats-realm=games"]);
        let nats = config.nats.expect("servers are named");
        assert_eq!(nats.servers.len(), 2);
        assert_eq!(&*nats.realm, "games");
        assert!(is_refused(&["--nats=nats://a", "--nats-realm=a.b"]));
        assert!(is_refused(&["--nats-realm=*"]));
        assert!(is_refused(&["--nats="]));
    }

    #[test]
    fn a_domain_is_served_on_the_usual_ports_unless_others_are_named() {
        let config = parsed(&["--domain", "games.example"]);
        assert_eq!(config.port, 443);
        assert_eq!(config.acme.map(|acme| acme.http_port), Some(80));
        assert_eq!(parsed(&["--domain=games.example", "--port=8443"]).port, 8_443);
        assert!(is_refused(&["--acme-directory=http://127.0.0.1:1/dir"]));
    }

    #[test]
    fn times_have_units() {
        for (text, ms) in [("0", 0), ("250", 250), ("250ms", 250), ("5s", 5_000), ("2m", 120_000)] {
            assert_eq!(duration(text), Ok(Duration::from_millis(ms)), "{text}");
        }
        for text in ["", "s", "-1", "1.5s", "1h", "3601s", "99999999999999999999"] {
            assert!(duration(text).is_err(), "{text}");
        }
    }

    #[test]
    fn proxies_on_this_machine_are_trusted_only_if_no_others_are_named() {
        let trusted = |words: &[&str]| parsed(words).proxies;
        let headers = [(FORWARDED_FOR, axum::http::HeaderValue::from_static("192.0.2.1"))];
        let headers = headers.into_iter().collect();
        let client = |proxies: &TrustedProxies, from: &str| {
            proxies.client_address(from.parse().expect("an address"), &headers).to_string()
        };
        assert_eq!(client(&trusted(&["--proxied"]), "127.0.0.1"), "192.0.2.1");
        assert_eq!(client(&trusted(&["--proxied"]), "10.0.0.1"), "10.0.0.1");
        let named = trusted(&["--proxied", "--trust-proxy=10.0.0.0/8,172.17.0.1"]);
        assert_eq!(client(&named, "127.0.0.1"), "127.0.0.1");
        for proxy in ["10.1.2.3", "172.17.0.1"] {
            assert_eq!(client(&named, proxy), "192.0.2.1", "{proxy}");
        }
    }

    #[test]
    fn a_turn_server_needs_exactly_one_secret() {
        let turn = "--turn=turn:a.example,turns:a.example:443";
        let config = parsed(&[turn, "--turn-secret=north"]);
        assert_eq!(config.ice.turn.len(), 2);
        assert_eq!(config.ice.turn_secret, "north".parse().ok());
        assert!(is_refused(&[turn]), "no secret");
        assert!(parsed(&["--relay-only"]).ice.relay_only, "the server's own relay will do");
        assert!(is_refused(&["--turn=a.example", "--turn-secret=north"]), "not a URL");
        assert!(is_refused(&["--turn-secret-file=/no/such/file"]), "no file");
    }

    #[test]
    fn every_empty_variable_is_as_good_as_none() {
        let usual = meaning("", &[]);
        for name in Cli::command().get_arguments().filter_map(|it| it.get_env()?.to_str()) {
            for empty in ["", " \r", "\"\""] {
                assert_eq!(meaning("", &[(name, empty)]), usual, "{name}={empty}");
            }
        }
    }

    #[test]
    fn equal_spellings_of_a_variable_mean_the_same() {
        for (variable, words) in [
            (("PORT", "9000"), "--port=9000"),
            (("SEESAW_PORT", " 9000\r"), "--port=9000"),
            (("PEERSERVER_PATH", "/myapp"), "--path=myapp/"),
            (("SEESAW_LOG", "Warning"), "--log=warn"),
            (("SEESAW_LAN", " Yes "), "--lan"),
            (("SEESAW_LAN", "OFF"), ""),
            (("SEESAW_STORE", "\"/no/store\"\r"), "--store=/no/store"),
            (("SEESAW_STUN", "STUN:a, stun:b stun:c,"), "--stun=stun:a,stun:b,stun:c"),
            (("SEESAW_NATS", "'NATS://a, nats://b'"), "--nats=nats://a --nats nats://b"),
            (("SEESAW_PUBLIC_URL", "HTTPS://a.example"), "--public-url=https://a.example/"),
            (("SEESAW_DRAIN_DELAY", "5 S"), "--drain-delay=5000"),
            (("SEESAW_LISTEN", "[::1]"), "--listen=::1"),
            (("SEESAW_METRICS", "localhost:9464"), "--metrics=127.0.0.1:9464"),
            (("SEESAW_METRICS", ":9464"), "--metrics=0.0.0.0:9464"),
            (
                ("SEESAW_FRAME_ANCESTORS", "'self' HTTPS://A.example/"),
                "--frame_ancestors self https://a.example",
            ),
            (
                ("SEESAW_FRAME_ANCESTORS", "\"a.example, *\""),
                "--frame-ancestors=a.example --frame-ancestors *",
            ),
            (("SEESAW_TRUST_PROXY", "::ffff:10.0.0.0/104"), "--trust-proxy=10.0.0.0/8"),
        ] {
            assert_eq!(meaning("", &[variable]), meaning(words, &[]), "{variable:?}");
        }
    }

    #[test]
    fn equal_spellings_of_an_option_mean_the_same() {
        for (words, usual) in [
            ("--allow_discovery true --proxied TRUE", "--allow-discovery --proxied"),
            ("--allowDiscovery=1 --proxied false", "--allow-discovery"),
            ("--host localhost -p9000", "--listen=127.0.0.1 --port 9000"),
            ("--cors HTTPS://A.example:443/ -p 1", "--cors-origin=https://a.example -p=1"),
        ] {
            assert_eq!(meaning(words, &[]), meaning(usual, &[]), "{words}");
        }
        assert_eq!(parsed(&["--cors", "*"]).origins, AllowedOrigins::default());
        assert_ne!(parsed(&["--cors", "capacitor://localhost"]).origins, AllowedOrigins::default());
    }

    #[test]
    fn an_argument_wins_over_our_variable_and_that_over_another() {
        let variables = [("SEESAW_PORT", "2"), ("PORT", "3"), ("SEESAW_LAN", "1")];
        assert_eq!(meaning("-p 1 --lan=false", &variables), meaning("--port=1", &[]));
        assert_eq!(meaning("", &variables), meaning("--port=2 --lan", &[]));
        let variables = [("SEESAW_STORE", "a"), ("SEESAW_PORT", "x")];
        assert_eq!(meaning("counter verify", &variables), meaning("counter verify --store=a", &[]));
    }

    #[test]
    fn the_variables_of_kubernetes_are_ignored_and_other_unknown_ones_are_reported() {
        let injected = [
            ("SEESAW_PORT", "tcp://10.0.0.11:80"),
            ("SEESAW_PORT_80_TCP_ADDR", "10.0.0.11"),
            ("SEESAW_SERVICE_HOST", "10.0.0.11"),
            ("SEESAW_NATS_PORT", "tcp://10.0.0.12:4222"),
            ("PORT", "9000"),
        ];
        assert_eq!(meaning("", &injected), meaning("--port=9000", &[]));
        for name in ["SEESAW_PROT", "seesaw_port"] {
            let (_, warnings) = read(&[], &[(name, "1")]).expect("it is only a warning");
            assert!(warnings.concat().contains(name), "{warnings:?}");
        }
    }

    #[test]
    fn a_refusal_names_its_cause_and_its_variable() {
        for (name, value, cause) in [
            ("PORT", "http", "invalid digit"),
            ("SEESAW_LAN", "maybe", "true or false"),
            ("SEESAW_LISTEN", "127.0.0.1:80", "without a scheme and a port"),
            ("SEESAW_LISTEN", "8080", "no IP address"),
            ("SEESAW_MAX_CONNECTIONS", "0", "refuse everybody"),
            ("SEESAW_NATS", "wss://a", "WebSocket"),
            ("SEESAW_FRAME_ANCESTORS", "https://a.example/blog", "leave out the path"),
            ("SEESAW_FRAME_ANCESTORS", "'none' 'self'", "beside a site"),
            ("RUST_LOG", "inof", "no level"),
        ] {
            let error = read(&[], &[(name, value)]).expect_err(name).to_string();
            assert!(error.contains(cause), "{error}");
            assert!(error.contains(name), "{error}");
        }
        let help = read(&["--help"], &[]).expect_err("it is no server").to_string();
        assert!(help.contains("SEESAW_PORT"), "{help}");
    }

    #[test]
    fn no_error_and_no_debug_output_has_a_secret() {
        for words in [
            "--nats nats://u:s3cret/x@a",
            "--nats nats://u:12/s3cret@a",
            "--nats=wss://u:s3cret@a",
            "--nats=nats://u:s3cret,x@a",
            "nats://u:s3cret@a",
            "--nats-nkey s3cret",
            "--counter-secret s3cret",
            "--turn-secret north s3cret",
            "--turn turn:u:s3cret@a --turn-secret north",
            "--public-url https://u:s3cret@a",
        ] {
            let error = parse(&words.split(' ').collect::<Vec<_>>()).expect_err(words).to_string();
            assert!(!error.contains("s3cret"), "{error}");
        }
        for words in [
            ["--nats=tls://u:s3cret@a", "--turn-secret", "s3cret"],
            ["--nats=a", "--nats-token", "-s3cret"],
        ] {
            let (cli, _) = read(&words, &[]).expect("they are valid");
            assert!(!format!("{cli:?} {:?}", Config::from(&cli)).contains("s3cret"));
        }
    }

    #[test]
    fn the_servers_of_nats_share_one_login() {
        for servers in ["nats://u:one@a,nats://u:one@b", "nats://u:one@a,b"] {
            read(&["--nats", servers], &[]).expect(servers);
        }
        for words in [
            ["--nats=nats://u:s3cret@a", "--nats=nats://u:other@b"],
            ["--nats=nats://u:s3cret@a", "--nats-token=other"],
        ] {
            let error = read(&words, &[]).expect_err("the logins differ").to_string();
            assert!(error.contains("several logins"), "{error}");
            assert!(!error.contains("s3cret"), "{error}");
        }
    }

    #[test]
    fn the_advice_for_a_secret_with_a_comment_never_puts_it_on_the_command_line() {
        for (name, advice) in [
            ("SEESAW_COUNTER_SECRET", "name that file in SEESAW_COUNTER_SECRET_FILE"),
            ("SEESAW_TURN_SECRET", "name that file in SEESAW_TURN_SECRET_FILE"),
            ("SEESAW_NATS_TOKEN", "%23"),
            ("SEESAW_NATS", "%23"),
        ] {
            let error =
                read(&[], &[(name, "correct horse #7 battery")]).expect_err(name).to_string();
            assert!(error.contains(advice), "{error}");
            assert!(!error.contains("`--"), "{error}");
        }
        read(&[], &[("SEESAW_NATS", "nats://correct%20horse%20%237@host")]).expect("it is escaped");
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn only_our_image_refuses_a_store_in_its_folder_without_a_volume() {
        let image = ("SEESAW_VOLUME", "/unmounted");
        for option in ["SEESAW_STORE", "SEESAW_KEEP_ROOMS"] {
            let store = (option, "/unmounted/store");
            let error = read(&[], &[image, store]).expect_err(option).to_string();
            assert!(error.contains("--volume seesaw:/unmounted"), "{error}");
            read(&[], &[("container", "oci"), store]).expect("it is another image");
        }
        read(&[], &[image]).expect("it stores nothing");
        let rooms = ("SEESAW_KEEP_ROOMS", "/unmounted/rooms");
        read(&["--nats=host"], &[image, rooms]).expect("the rooms are in JetStream");
    }

    #[test]
    fn a_comment_behind_a_variable_is_refused_and_a_password_with_a_hash_is_not() {
        for (name, value) in [
            ("SEESAW_COUNTER_SECRET", "# use s3cret from the vault"),
            ("SEESAW_STORE", "counter # the likes"),
            ("SEESAW_PORT", "80\t#public"),
        ] {
            let error = read(&[], &[(name, value)]).expect_err(name).to_string();
            assert!(error.contains(&format!("{name} includes `#`")), "{error}");
            assert!(!error.contains("s3cret"), "{error}");
        }
        read(&[], &[("SEESAW_COUNTER_SECRET", "#e03978e40d#543e8")]).expect("it is no comment");
        read(&["--store=room #1"], &[("SEESAW_STORE", "room #1")]).expect("the option wins");
    }

    #[test]
    fn counters_are_names_and_patterns() {
        let read = |counters: &str| {
            let config = parsed(&["--store=a", "--counters", counters]);
            let names = config.counter.expect("there is a store").names;
            format!("{names:?} {}", config.on_demand.patterns.len()).replace("CounterName", "")
        };
        assert_eq!(read("page-*, visits,*.likes"), r#"[("visits")] 2"#);
        assert_eq!(read("*"), r#"[("world")] 1"#, "the game counts too");
        assert!(is_refused(&["--counters=page/*"]));
        assert!(is_refused(&["--max-counters=1000001"]));
        assert!(meaning("--counters=page-*", &[]).contains("no effect without `--store`"));
        let tallies = parsed(&["--store=a", "--public-tallies=page-*,likes"]);
        assert_eq!(tallies.counter.map(|it| it.names.len()), Some(2), "tallies are counters");
        assert!(meaning("--store=a --public-tallies=*", &[]).contains("the game's presses"));
    }
}
