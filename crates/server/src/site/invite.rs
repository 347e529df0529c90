//! `/invite.json`: the origins at which other machines reach this server. A page that was opened at
//! `localhost` needs them to show a link that works on other machines.
//!
//! If a public URL is configured, such as a tunnel's, the response holds only that. Addresses on the local network are
//! private: the server reveals them only with `--lan`, and only to pages on this machine. Pages elsewhere already know
//! an address that works. The option is needed because the server can't tell whether a request came through a proxy: a
//! proxy on this machine has a loopback address, may send a loopback `Host`, and need not add any header.

use std::net::{IpAddr, SocketAddr};

use axum::extract::{ConnectInfo, State};
use axum::http::{HeaderMap, header};
use axum::response::{IntoResponse, Response};
use serde_json::json;

use crate::http::base_path::BasePath;
use crate::http::public_url::PublicUrl;
use crate::net::addresses;
use crate::net::proxies::is_proxied;

/// The facts about the server that the handler needs.
#[derive(Clone, Debug)]
pub(crate) struct Invitation {
    /// The public URL without the base path. The page appends its own path to it.
    public: Option<String>,
    /// Whether the origins on the local network may be revealed at all.
    lan: bool,
    /// `http` or `https`.
    scheme: &'static str,
    /// The socket address that the server listens on.
    listening: SocketAddr,
}

impl Invitation {
    pub(crate) fn new(
        public_url: Option<&PublicUrl>,
        path: &BasePath,
        lan: bool,
        scheme: &'static str,
        listening: SocketAddr,
    ) -> Self {
        let public = public_url.map(ToString::to_string);
        let public = public.and_then(|url| url.strip_suffix(path.as_str()).map(Into::into));
        Self { public, lan, scheme, listening }
    }
}

/// Responds with the origins that the client may know. The most likely one comes first.
pub(crate) async fn serve(
    State(Invitation { public, lan, scheme, listening }): State<Invitation>,
    ConnectInfo(client): ConnectInfo<SocketAddr>,
    headers: HeaderMap,
) -> Response {
    let host = headers.get(header::HOST).and_then(|host| host.to_str().ok()).unwrap_or_default();
    let tell = lan && !is_proxied(&headers) && is_this_machine(client.ip(), host);
    let origins = match public {
        Some(public) => vec![public],
        None if tell => addresses::lan_origins(scheme, listening),
        None => Vec::new(),
    };
    let headers = [(header::CONTENT_TYPE, "application/json"), (header::CACHE_CONTROL, "no-store")];
    (headers, json!({ "origins": origins }).to_string()).into_response()
}

/// Whether a request comes from a page that was opened on this machine, under a loopback name. The
/// client's address alone is not enough: a proxy on this machine has a loopback address too, and
/// another site may let its host name resolve to this machine (DNS rebinding).
fn is_this_machine(client: IpAddr, host: &str) -> bool {
    let name = match host.rsplit_once(':') {
        Some((name, port)) if !port.ends_with(']') => name,
        _ => host,
    };
    // A dual-stack socket reports IPv4 addresses as IPv4-mapped IPv6 addresses.
    client.to_canonical().is_loopback() && is_loopback_name(name)
}

/// Whether a host name always refers to the local machine. No other site can register such a name.
fn is_loopback_name(name: &str) -> bool {
    let name = name.strip_suffix('.').unwrap_or(name).to_ascii_lowercase();
    let address = name.trim_matches(['[', ']']).parse().map(|ip: IpAddr| ip.to_canonical());
    matches!(&*name, "localhost" | "localhost.localdomain" | "ip6-localhost" | "ip6-loopback")
        || name.ends_with(".localhost")
        || address.is_ok_and(|ip| ip.is_loopback() || ip.is_unspecified())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_loopback_clients_with_a_loopback_host_are_this_machine() {
        let ip = |text: &str| text.parse::<IpAddr>().expect("an address");
        let own =
            ["localhost:8080", "localhost", "127.0.0.1:80", "[::1]:80", "[::1]", "a.localhost"];
        let rarer = ["localhost.:8080", "LocalHost", "ip6-localhost.", "0.0.0.0:80", "[::]:80"];
        for host in own.into_iter().chain(rarer) {
            for client in ["127.0.0.1", "::1", "::ffff:127.0.0.1"] {
                assert!(is_this_machine(ip(client), host), "{client} {host}");
            }
            assert!(!is_this_machine(ip("192.168.1.7"), host), "{host}");
        }
        for host in ["seesaw.example", "192.168.1.20:8080", "localhost.example:80", ""] {
            assert!(!is_this_machine(ip("127.0.0.1"), host), "{host}");
        }
    }
}
