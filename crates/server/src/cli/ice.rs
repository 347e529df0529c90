//! The options that tell players' browsers how to connect to each other.

use std::net::SocketAddr;
use std::time::Duration;

use broker::relay::RelayConfig;
use clap::builder::BoolishValueParser;
use clap::{ArgGroup, Args};

use crate::ice::servers::IceConfig;
use crate::ice::stun::StunListen;
use crate::ice::turn_secret::TurnSecret;
use crate::ice::url::{StunUrl, TurnUrl};

/// The relay, STUN and the ICE servers.
#[derive(Args, Clone, Debug)]
#[command(group(ArgGroup::new("secret").args(["turn_secret", "turn_secret_file"])))]
pub(super) struct IceOptions {
    /// Do not carry the messages of players who can't connect directly
    #[arg(long, env = "SEESAW_NO_RELAY", value_parser = BoolishValueParser::new())]
    no_relay: bool,

    /// Answer STUN on this UDP address and port, by which players in different networks connect directly
    /// [default: the address and the port number of the game]
    #[arg(long, value_name = "ADDR:PORT", env = "SEESAW_STUN_LISTEN")]
    stun_listen: Option<SocketAddr>,

    /// Do not answer STUN
    #[arg(long, env = "SEESAW_NO_STUN", value_parser = BoolishValueParser::new())]
    no_stun: bool,

    /// STUN servers that players' browsers ask in place of this one, such as `stun:stun.example:3478`;
    /// separated by commas
    #[arg(long, value_name = "URL", env = "SEESAW_STUN", value_delimiter = ',')]
    stun: Vec<StunUrl>,

    /// TURN servers, which relay between players that can't connect directly, such as
    /// `turn:turn.example:3478`, `turn:turn.example:443?transport=tcp` or
    /// `turns:turn.example:5349`; separated by commas
    #[arg(
        long,
        value_name = "URL",
        env = "SEESAW_TURN",
        value_delimiter = ',',
        requires = "secret"
    )]
    turn: Vec<TurnUrl>,

    /// The secret of the TURN servers (coturn's `static-auth-secret`); other users of this machine
    /// can see it here, so prefer the environment variable or the file
    #[arg(long, value_name = "SECRET", env = "SEESAW_TURN_SECRET", hide_env_values = true)]
    turn_secret: Option<TurnSecret>,

    /// A file that contains the secret of the TURN servers
    #[arg(
        long,
        value_name = "FILE",
        env = "SEESAW_TURN_SECRET_FILE",
        hide_env_values = true,
        value_parser = |file: &str| TurnSecret::read(file)
    )]
    turn_secret_file: Option<TurnSecret>,

    /// Seconds for which a player's credentials for the TURN servers are valid
    #[arg(
        long,
        value_name = "SECONDS",
        env = "SEESAW_TURN_LIFETIME",
        default_value_t = IceConfig::TURN_LIFETIME.as_secs(),
        value_parser = clap::value_parser!(u64).range(5..=31_536_000),
    )]
    turn_lifetime: u64,

    /// Let players connect through the relay or the TURN servers only, so that none of them learns another's
    /// address
    #[arg(long, env = "SEESAW_RELAY_ONLY", value_parser = BoolishValueParser::new())]
    relay_only: bool,
}

impl IceOptions {
    pub(super) fn relay(&self) -> Option<RelayConfig> {
        (!self.no_relay).then(RelayConfig::default)
    }

    pub(super) fn stun(&self) -> StunListen {
        match self.stun_listen {
            _ if self.no_stun => StunListen::Off,
            Some(address) => StunListen::At(address),
            None => StunListen::BesideHttp,
        }
    }

    pub(super) fn config(&self) -> IceConfig {
        IceConfig {
            stun: self.stun.clone(),
            turn: self.turn.clone(),
            turn_secret: self.turn_secret.clone().or_else(|| self.turn_secret_file.clone()),
            turn_lifetime: Duration::from_secs(self.turn_lifetime),
            relay_only: self.relay_only,
        }
    }
}
