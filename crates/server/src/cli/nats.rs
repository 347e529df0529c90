//! The options that join this node to others over NATS.

use std::fmt;

use async_nats::ServerAddr;
use clap::{ArgGroup, Args};

use super::ValueError;
use crate::nats::client::NatsConfig;
use crate::nats::login::{Authorities, NatsLogin, NatsSecret, without_login};
use crate::tls::CertificateError;

/// NATS.
#[derive(Args, Clone, Debug)]
#[command(next_help_heading = "Several nodes")]
#[command(group(ArgGroup::new("login").args(["nats_token", "nats_creds", "nats_nkey"])))]
pub(super) struct NatsOptions {
    /// A NATS server that joins this node to the others of its realm, such as
    /// `nats://localhost:4222`, `tls://USER:PASSWORD@nats.example` or `nats://TOKEN@nats.example`;
    /// may be given several times, or with commas
    #[arg(long, value_name = "URL", value_delimiter = ',', value_parser = server,
          env = "SEESAW_NATS", hide_env_values = true)]
    nats: Vec<Server>,

    /// The realm's name on NATS; nodes with the same name form one realm
    #[arg(long, value_name = "NAME", default_value = "seesaw", value_parser = realm_name,
          env = "SEESAW_NATS_REALM")]
    nats_realm: String,

    /// The token for NATS; other users of this machine can see it here, so prefer the variable
    #[arg(long, value_name = "SECRET", env = "SEESAW_NATS_TOKEN", hide_env_values = true,
          value_parser = token)]
    nats_token: Option<NatsSecret>,

    /// A credentials file for NATS, with a user's JWT and seed
    #[arg(long, value_name = "FILE", env = "SEESAW_NATS_CREDS",
          hide_env_values = true, value_parser = |file: &str| NatsSecret::read_credentials(file))]
    nats_creds: Option<NatsSecret>,

    /// A file with the seed of a user's nkey for NATS
    #[arg(long, value_name = "FILE", env = "SEESAW_NATS_NKEY", hide_env_values = true,
          value_parser = |file: &str| NatsSecret::read_nkey(file))]
    nats_nkey: Option<NatsSecret>,

    /// The authorities of NATS's certificate, in PEM; requires TLS [default: those of the system]
    #[arg(long, value_name = "FILE", env = "SEESAW_NATS_CA", value_parser = authorities)]
    nats_ca: Option<Authorities>,
}

/// An address whose login does not show in debug output.
#[derive(Clone)]
struct Server(ServerAddr);

impl fmt::Debug for Server {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(without_login(&self.0).as_url_str())
    }
}

impl NatsOptions {
    pub(super) fn config(&self) -> Option<NatsConfig> {
        let servers: Vec<_> = self.nats.iter().map(|server| server.0.clone()).collect();
        if servers.is_empty() {
            return None;
        }
        Some(NatsConfig { servers, realm: self.nats_realm.clone() })
    }

    pub(super) fn login(&self) -> NatsLogin {
        let mut secret =
            [&self.nats_token, &self.nats_creds, &self.nats_nkey].into_iter().flatten();
        NatsLogin { secret: secret.next().cloned(), authorities: self.nats_ca.clone() }
    }

    /// A warning if these options have an effect that the operator may not expect.
    pub(super) fn warning(&self) -> Option<&'static str> {
        let is_unused = self.nats.is_empty() && self.login().secret.is_some();
        is_unused.then_some("a login for NATS is given, but no `--nats`; this node stays alone")
    }

    /// Fails if the logins differ. All servers get one login, so a wrong one would show only at a failover.
    pub(super) fn check_logins(&self) -> Result<(), &'static str> {
        let in_addresses = self.nats.iter().filter_map(|server| NatsSecret::of(&server.0));
        let logins: Vec<_> = self.login().secret.into_iter().chain(in_addresses).collect();
        if logins.iter().any(|login| *login != logins[0]) {
            return Err(
                "several logins for NATS are given, but all servers get the same; keep one, in `--nats` \
                 (SEESAW_NATS) or in an option of its own",
            );
        }
        Ok(())
    }
}

/// Parses the address of a NATS server. No error quotes it, because it may have a password.
fn server(text: &str) -> Result<Server, ValueError> {
    const INVALID: &str = "it is not nats://HOST:PORT or tls://HOST:PORT; in a user, password or \
                           token, write / ? # , @ as %2F %3F %23 %2C %40";
    let server: ServerAddr = text.parse().map_err(|_| INVALID)?;
    if server.is_websocket() {
        return Err("NATS over a WebSocket is not supported; use nats:// or tls://".into());
    }
    // A slash in a password can make the user look like the host.
    let url = server.clone().into_inner();
    if server.host().is_empty() || url[url::Position::BeforePath..].contains('@') {
        return Err(INVALID.into());
    }
    if let Some(secret) = NatsSecret::of(&server) {
        secret.check_expanded()?;
    }
    Ok(Server(server))
}

fn token(text: &str) -> Result<NatsSecret, ValueError> {
    let secret = NatsSecret::token(text);
    secret.check_expanded()?;
    Ok(secret)
}

/// Parses a realm name. Only a few characters are allowed, because others have a meaning in NATS subjects.
fn realm_name(text: &str) -> Result<String, &'static str> {
    let allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"-_".contains(&byte);
    match text {
        "" => Err("it is empty"),
        _ if !text.bytes().all(allowed) => Err("only ASCII letters, digits, - and _ are allowed"),
        _ => Ok(text.to_owned()),
    }
}

fn authorities(file: &str) -> Result<Authorities, ValueError> {
    let explain = |error: CertificateError| -> ValueError {
        let cause = std::error::Error::source(&error).unwrap_or(&error).to_string();
        match error {
            CertificateError::Read { .. } => std::io::Error::other(cause).into(),
            _ => cause.into(),
        }
    };
    Authorities::read(file.as_ref()).map_err(explain)
}
