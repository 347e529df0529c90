//! The options for connections: TLS, and the proxies in front of the server.

use std::net::IpAddr;
use std::path::PathBuf;

use axum::http::HeaderName;
use clap::Args;
use clap::builder::{BoolishValueParser, PathBufValueParser, TypedValueParser};
use ipnet::IpNet;

use super::words::has_private_key;
use crate::net::proxies::{FORWARDED_FOR, TrustedProxies};
use crate::tls::{CertificateFiles, CertificateSource};

/// The proxies that `--proxied` trusts if `--trust-proxy` names none: those on this machine.
const THIS_MACHINE: [&str; 2] = ["127.0.0.0/8", "::1/128"];

/// The prefix length of IPv4-mapped IPv6 addresses (`::ffff:0:0/96`).
const MAPPED_BITS: u8 = 96;

/// TLS.
#[derive(Args, Clone, Debug)]
#[command(next_help_heading = "TLS")]
pub(super) struct TlsOptions {
    /// The certificate, with those of its authorities, in PEM; new files are noticed within a minute, or at
    /// once after SIGHUP
    #[arg(
        long,
        alias = "sslcert",
        value_name = "FILE",
        requires = "tls_key",
        env = "SEESAW_TLS_CERT",
        // One file may hold both the certificate and its key.
        hide_env_values = true,
        value_parser = PathBufValueParser::new().try_map(pem_path)
    )]
    tls_cert: Option<PathBuf>,

    /// The certificate's private key, in PEM
    #[arg(
        long,
        alias = "sslkey",
        value_name = "FILE",
        requires = "tls_cert",
        env = "SEESAW_TLS_KEY",
        hide_env_values = true,
        value_parser = PathBufValueParser::new().try_map(pem_path)
    )]
    tls_key: Option<PathBuf>,

    /// Make a certificate, for a local network; kept in the files of `--tls-cert` and `--tls-key` if
    /// they are given
    #[arg(long, env = "SEESAW_SELF_SIGNED", value_parser = BoolishValueParser::new())]
    self_signed: bool,
}

/// The proxies in front of the server.
#[derive(Args, Clone, Debug)]
#[command(next_help_heading = "Proxies")]
pub(super) struct ProxyOptions {
    /// Take the client's address from a header of trusted proxies; without `--trust-proxy` those
    /// on this machine
    #[arg(long, env = "SEESAW_PROXIED", value_parser = BoolishValueParser::new())]
    proxied: bool,

    /// An address or network of proxies that may name the client, such as `10.0.0.0/8`; may be
    /// given several times, or with commas
    #[arg(long, value_name = "CIDR", value_delimiter = ',', value_parser = network,
          env = "SEESAW_TRUST_PROXY")]
    trust_proxy: Vec<IpNet>,

    /// The header in which a trusted proxy names the client
    #[arg(long, value_name = "NAME", default_value_t = FORWARDED_FOR,
          env = "SEESAW_CLIENT_ADDRESS_HEADER")]
    client_address_header: HeaderName,
}

impl TlsOptions {
    pub(super) fn source(&self) -> Option<CertificateSource> {
        let files = self.tls_cert.clone().zip(self.tls_key.clone());
        let files = files.map(|(certificate, key)| CertificateFiles { certificate, key });
        if self.self_signed {
            Some(CertificateSource::SelfSigned(files))
        } else {
            files.map(CertificateSource::Files)
        }
    }
}

impl ProxyOptions {
    pub(super) fn trusted(&self) -> TrustedProxies {
        let networks = match self.trust_proxy.as_slice() {
            [] if self.proxied => {
                THIS_MACHINE.map(|text| text.parse().expect("a constant network")).to_vec()
            }
            networks => networks.to_vec(),
        };
        TrustedProxies::new(networks, self.client_address_header.clone())
    }
}

/// Parses a network in CIDR notation. A bare address becomes a network of one address.
fn network(text: &str) -> Result<IpNet, String> {
    let alone = || text.parse::<IpAddr>().map(IpNet::from);
    let network = text.parse::<IpNet>().or_else(|_| alone());
    let network = network.map_err(|_| "it is no IP address and no network such as 10.0.0.0/8")?;
    // IPv4 clients are matched by their plain addresses, so an IPv4-mapped network is converted to IPv4.
    let address = network.addr().to_canonical();
    match network.prefix_len().checked_sub(MAPPED_BITS) {
        Some(bits) if address.is_ipv4() => Ok(IpNet::new_assert(address, bits)),
        _ => Ok(network),
    }
}

/// Refuses a key that was given in place of its file, because a later error would quote it as a path.
fn pem_path(path: PathBuf) -> Result<PathBuf, &'static str> {
    if has_private_key(&path.to_string_lossy()) {
        return Err("this is a private key, and not the name of a file");
    }
    Ok(path)
}
