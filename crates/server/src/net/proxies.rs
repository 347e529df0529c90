//! Finds a client's address behind a proxy: it knows the proxies that the operator trusts, and the
//! header in which they name the client.

use std::net::{IpAddr, SocketAddr};
use std::sync::Once;

use axum::http::{HeaderMap, HeaderName, HeaderValue};
use broker::Source;
use ipnet::IpNet;
use tracing::warn;

/// The header in which most proxies name the client: a list to which each proxy appends the address
/// that it received the request from.
pub const FORWARDED_FOR: HeaderName = HeaderName::from_static("x-forwarded-for");

/// Headers that proxies add. A request with one of them did not come from the client directly,
/// whether the proxy is trusted or not.
const ADDED_BY_PROXIES: [&str; 6] =
    ["forwarded", "via", "x-forwarded-for", "x-forwarded-host", "x-forwarded-proto", "x-real-ip"];

/// The proxies in front of the server. The default is none: a client's address is then that of its
/// TCP connection, whatever its headers say.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TrustedProxies {
    networks: Vec<IpNet>,
    header: HeaderName,
}

impl Default for TrustedProxies {
    fn default() -> Self {
        Self::new(Vec::new(), FORWARDED_FOR)
    }
}

impl TrustedProxies {
    /// Proxies whose addresses are in `networks` and which name the client in `header`.
    #[must_use]
    pub const fn new(networks: Vec<IpNet>, header: HeaderName) -> Self {
        Self { networks, header }
    }

    /// The client's address, given the address of the TCP connection and the request's headers.
    ///
    /// The header is read from right to left, because each proxy appends. The first address that is not a trusted proxy
    /// is the client's. Entries further left are only the client's own claims. An entry that is not an address ends the
    /// search, and the last trusted proxy's address is returned.
    #[must_use]
    pub fn client_address(&self, connection: IpAddr, headers: &HeaderMap) -> IpAddr {
        // A dual-stack socket reports IPv4 addresses as IPv4-mapped IPv6 addresses.
        let mut address = connection.to_canonical();
        if !self.trusts(address) {
            return address;
        }
        let values = headers.get_all(&self.header);
        let mut entries: Vec<&str> =
            values.iter().flat_map(|value| value.to_str().unwrap_or("?").split(',')).collect();
        while let Some(next) = entries.pop().and_then(parse_address) {
            address = next;
            if !self.trusts(address) {
                break;
            }
        }
        address
    }

    /// The source that a request is charged to. Logs a warning, once, if an untrusted peer sends the client address
    /// header: that peer may be a proxy that the operator should trust.
    pub(crate) fn source(&self, connection: SocketAddr, headers: &HeaderMap) -> Source {
        static UNTRUSTED: Once = Once::new();
        if headers.contains_key(&self.header) && !self.trusts(connection.ip()) {
            let address = connection.ip().to_canonical();
            UNTRUSTED.call_once(|| {
                warn!("{address} names its clients; if it is your proxy, use `--trust-proxy {address}`");
            });
        }
        self.client_address(connection.ip(), headers).into()
    }

    /// Whether the address is a trusted proxy's.
    pub(crate) fn trusts(&self, address: IpAddr) -> bool {
        let address = address.to_canonical();
        self.networks.iter().any(|network| network.contains(&address))
    }
}

/// Whether a request has any header that proxies add.
pub(crate) fn is_proxied(headers: &HeaderMap<HeaderValue>) -> bool {
    ADDED_BY_PROXIES.iter().any(|name| headers.contains_key(*name))
}

/// Parses an entry of the header: an address, with or without a port, alone or as the `for` of a
/// `Forwarded` header (RFC 7239).
fn parse_address(entry: &str) -> Option<IpAddr> {
    let mut pairs = entry.split(';').filter_map(|pair| pair.trim().split_once('='));
    let named = pairs.find(|(name, _)| name.eq_ignore_ascii_case("for"));
    let entry = named.map_or(entry.trim(), |(_, value)| value.trim_matches('"'));
    let without_port = || entry.parse::<SocketAddr>().ok().map(|address| address.ip());
    let bare = entry.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')).unwrap_or(entry);
    bare.parse().ok().or_else(without_port).map(|address: IpAddr| address.to_canonical())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ip(text: &str) -> IpAddr {
        text.parse().expect("an address")
    }

    fn forwarded(values: &[&'static str]) -> HeaderMap {
        values.iter().map(|v| (FORWARDED_FOR, HeaderValue::from_static(v))).collect()
    }

    fn proxies() -> TrustedProxies {
        let networks = ["127.0.0.0/8", "10.0.0.0/8", "fd00::/8"];
        let networks = networks.map(|network| network.parse().expect("a network")).to_vec();
        TrustedProxies::new(networks, FORWARDED_FOR)
    }

    #[test]
    fn a_client_that_is_no_trusted_proxy_can_not_name_another_address() {
        let lie = forwarded(&["198.51.100.7"]);
        assert_eq!(proxies().client_address(ip("203.0.113.9"), &lie), ip("203.0.113.9"));
        let nobody = TrustedProxies::default();
        assert_eq!(nobody.client_address(ip("127.0.0.1"), &lie), ip("127.0.0.1"));
    }

    #[test]
    fn the_address_that_the_outermost_trusted_proxy_appended_counts() {
        let cases: [(&[&str], &str); 11] = [
            (&["for=1.1.1.1, proto=https;For=198.51.100.7"], "198.51.100.7"),
            (&[r#"for="[2001:db8::7]:4711";by=10.0.0.3"#], "2001:db8::7"),
            (&["198.51.100.7"], "198.51.100.7"),
            (&["1.1.1.1, 198.51.100.7"], "198.51.100.7"),
            (&["1.1.1.1, 198.51.100.7, 10.0.0.3"], "198.51.100.7"),
            (&["1.1.1.1", "198.51.100.7"], "198.51.100.7"),
            (&["198.51.100.7:4711"], "198.51.100.7"),
            (&["[2001:db8::7]:4711"], "2001:db8::7"),
            (&["2001:db8::7"], "2001:db8::7"),
            (&["198.51.100.7, unknown"], "127.0.0.1"),
            (&[], "127.0.0.1"),
        ];
        for (values, expected) in cases {
            let headers: HeaderMap = values
                .iter()
                .map(|v| (FORWARDED_FOR, HeaderValue::from_str(v).expect("a header")))
                .collect();
            let found = proxies().client_address(ip("::ffff:127.0.0.1"), &headers);
            assert_eq!(found, ip(expected), "{values:?}");
        }
    }

    #[test]
    fn only_the_configured_header_is_read() {
        let networks = vec!["127.0.0.1/32".parse().expect("a network")];
        let real_ip = TrustedProxies::new(networks, HeaderName::from_static("x-real-ip"));
        let mut headers = forwarded(&["1.1.1.1"]);
        assert_eq!(real_ip.client_address(ip("127.0.0.1"), &headers), ip("127.0.0.1"));
        headers.insert("x-real-ip", HeaderValue::from_static("198.51.100.7"));
        assert_eq!(real_ip.client_address(ip("127.0.0.1"), &headers), ip("198.51.100.7"));
    }

    #[test]
    fn any_mark_of_a_proxy_is_noticed() {
        assert!(!is_proxied(&HeaderMap::new()));
        assert!(is_proxied(&forwarded(&["1.1.1.1"])));
    }
}
