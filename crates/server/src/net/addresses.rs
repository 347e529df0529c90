//! The origins (RFC 6454) at which browsers can open the server, such as
//! `http://192.168.1.20:8080`: on this machine ([`local_origin`]) and from other machines on the
//! local network ([`lan_origins`]).

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket};

/// Name prefixes of network interfaces that lead to virtual machines and containers only.
const VIRTUAL_PREFIXES: [&str; 5] = ["docker", "br-", "veth", "virbr", "vmnet"];

/// Name prefixes of the interfaces of VPNs, in lower case. Not all of them are marked as point-to-point.
const VPN_PREFIXES: [&str; 14] = [
    "cloudflarewarp",
    "feth",
    "ham",
    "ipsec",
    "mullvad",
    "nordlynx",
    "ppp",
    "tailscale",
    "tap",
    "tun",
    "utun",
    "wg",
    "zerotier",
    "zt",
];

/// Name prefixes of bridges, which mostly lead to virtual machines, but may hold the machine's own network.
const BRIDGE_PREFIXES: [&str; 10] =
    ["br", "cni", "incus", "lxc", "lxd", "podman", "vboxnet", "vethernet", "virtualbox", "vmware"];

/// Name prefixes of Wi-Fi and Ethernet on Linux, macOS and Windows.
const HARDWARE_PREFIXES: [&str; 6] = ["bond", "en", "eth", "wi-fi", "wifi", "wl"];

/// What an interface leads to. Friends in the room most likely reach the first kind.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Network {
    Local,
    /// On Windows, the interface of a VPN can have any name.
    Unknown,
    Vpn,
    Machines,
}

impl Network {
    fn of(interface: &str, is_point_to_point: bool, has_default_route: bool) -> Self {
        let name = interface.to_lowercase();
        let is_among = |prefixes: &[&str]| prefixes.iter().any(|prefix| name.starts_with(prefix));
        if is_point_to_point || is_among(&VPN_PREFIXES) || name.contains("vpn") {
            Self::Vpn
        } else if is_among(&BRIDGE_PREFIXES) {
            if has_default_route { Self::Local } else { Self::Machines }
        } else if is_among(&HARDWARE_PREFIXES) {
            Self::Local
        } else {
            Self::Unknown
        }
    }
}

/// The scheme of the server's origins.
pub(crate) const fn scheme(tls: bool) -> &'static str {
    if tls { "https" } else { "http" }
}

/// The origin for browsers on this machine.
pub(crate) fn local_origin(scheme: &str, listening: SocketAddr) -> String {
    let ip = match listening.ip() {
        ip if ip.is_unspecified() => Ipv4Addr::LOCALHOST.into(),
        ip => ip,
    };
    origin(scheme, ip, listening.port())
}

/// The origins for browsers on other machines, the most likely first; none if the server listens on
/// a loopback address. The interfaces are read at each call, since a laptop may change its network
/// while the server runs.
pub(crate) fn lan_origins(scheme: &str, listening: SocketAddr) -> Vec<String> {
    lan_origins_of(scheme, listening, &lan_addresses())
}

/// The addresses that browsers may use to open the server, loopback addresses included.
pub(crate) fn own_addresses(listening: SocketAddr) -> Vec<IpAddr> {
    let loopback = [Ipv4Addr::LOCALHOST.into(), Ipv6Addr::LOCALHOST.into()];
    match listening.ip() {
        ip if ip.is_unspecified() => loopback.into_iter().chain(lan_addresses()).collect(),
        ip if ip.is_loopback() => loopback.to_vec(),
        ip => loopback.into_iter().chain([ip]).collect(),
    }
}

fn lan_origins_of(scheme: &str, listening: SocketAddr, lan: &[IpAddr]) -> Vec<String> {
    let port = listening.port();
    match listening.ip() {
        ip if ip.is_unspecified() => lan.iter().map(|ip| origin(scheme, *ip, port)).collect(),
        ip if ip.is_loopback() => Vec::new(),
        ip => vec![origin(scheme, ip, port)],
    }
}

fn origin(scheme: &str, ip: IpAddr, port: u16) -> String {
    format!("{scheme}://{}", SocketAddr::new(ip, port))
}

/// This machine's addresses on the local network. Only IPv4 addresses: they are short enough to be
/// typed, and every home network has them.
fn lan_addresses() -> Vec<IpAddr> {
    let interfaces = if_addrs::get_if_addrs().unwrap_or_default();
    let interfaces = interfaces.iter().map(|it| (it.name.as_str(), it.is_p2p(), it.ip()));
    most_likely_first(interfaces, default_route_address())
}

/// Selects and orders the addresses of `interfaces`: each has a name, may be point-to-point, and has an address.
fn most_likely_first<'a>(
    interfaces: impl Iterator<Item = (&'a str, bool, IpAddr)>,
    default_route: Option<IpAddr>,
) -> Vec<IpAddr> {
    let mut usable: Vec<_> = interfaces
        .filter(|(name, ..)| !VIRTUAL_PREFIXES.iter().any(|prefix| name.starts_with(prefix)))
        .filter(|(.., ip)| ip.is_ipv4() && !ip.is_loopback() && !is_link_local(ip))
        .collect();
    usable.sort_by_key(|&(name, is_point_to_point, ip)| {
        let has_default_route = Some(ip) == default_route;
        (Network::of(name, is_point_to_point, has_default_route), !has_default_route, ip)
    });
    usable.into_iter().map(|(.., ip)| ip).collect()
}

/// Whether an address was self-assigned because no network assigned one (RFC 3927).
fn is_link_local(ip: &IpAddr) -> bool {
    matches!(ip, IpAddr::V4(ip) if ip.is_link_local())
}

/// The address from which this machine would send packets to the internet. Nothing is sent:
/// connecting a UDP socket only consults the routing table. The destination is TEST-NET-3
/// (RFC 5737).
fn default_route_address() -> Option<IpAddr> {
    let socket = UdpSocket::bind((Ipv4Addr::UNSPECIFIED, 0)).ok()?;
    socket.connect((Ipv4Addr::new(203, 0, 113, 1), 9)).ok()?;
    socket.local_addr().ok().map(|address| address.ip())
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOME: IpAddr = IpAddr::V4(Ipv4Addr::new(192, 168, 1, 20));

    fn listening(text: &str) -> SocketAddr {
        text.parse().expect("a socket address")
    }

    const OTHER: IpAddr = IpAddr::V4(Ipv4Addr::new(10, 8, 0, 2));

    #[test]
    fn the_wifi_comes_before_a_vpn_that_has_the_default_route() {
        let named = ["wg0", "tun0", "tap0", "utun4", "Tailscale", "ProtonVPN", "office"];
        let vpns = named.map(|name| (name, false)).into_iter().chain([("england", true)]);
        for (vpn, is_point_to_point) in vpns {
            for wifi in ["wlan0", "wlp3s0", "en0", "Wi-Fi", "WLAN", "Ethernet 2"] {
                let interfaces = [(vpn, is_point_to_point, OTHER), (wifi, false, HOME)];
                let found = most_likely_first(interfaces.into_iter(), Some(OTHER));
                assert_eq!(found, [HOME, OTHER], "{vpn} and {wifi}");
            }
        }
    }

    #[test]
    fn a_bridge_comes_first_only_with_the_default_route() {
        for bridge in ["br0", "bridge100", "vboxnet0", "vEthernet (WSL)"] {
            let interfaces = [(bridge, false, OTHER), ("wlan0", false, HOME)];
            assert_eq!(most_likely_first(interfaces.into_iter(), None), [HOME, OTHER]);
            assert_eq!(most_likely_first(interfaces.into_iter(), Some(OTHER)), [OTHER, HOME]);
        }
    }

    #[test]
    fn a_server_on_all_addresses_has_an_origin_for_each() {
        for all in ["[::]:8080", "0.0.0.0:8080"] {
            assert_eq!(local_origin("http", listening(all)), "http://127.0.0.1:8080");
            assert_eq!(
                lan_origins_of("http", listening(all), &[HOME]),
                ["http://192.168.1.20:8080"]
            );
        }
    }

    #[test]
    fn a_server_on_one_address_has_one_origin() {
        assert_eq!(local_origin("https", listening("[::]:443")), "https://127.0.0.1:443");
        assert_eq!(local_origin("http", listening("192.168.1.20:80")), "http://192.168.1.20:80");
        let origins = lan_origins_of("http", listening("10.0.0.1:80"), &[HOME]);
        assert_eq!(origins, ["http://10.0.0.1:80"]);
        assert_eq!(lan_origins_of("http", listening("127.0.0.1:80"), &[HOME]), [""; 0]);
        assert_eq!(local_origin("http", listening("[::1]:80")), "http://[::1]:80");
    }
}
