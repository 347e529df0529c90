//! The origins (RFC 6454) at which browsers can open the server, such as
//! `http://192.168.1.20:8080`: on this machine ([`local_origin`]) and from other machines on the
//! local network ([`lan_origins`]).

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket};

use if_addrs::{IfAddr, Interface};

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

/// The kind of network behind an interface. The kinds that nearby friends are most likely to reach come first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Network {
    Local,
    /// Windows calls each further adapter `Ethernet` with a number, whether it is a dock or a VPN.
    Numbered,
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
        } else if name.strip_prefix("ethernet ").is_some_and(|rest| rest.parse::<u32>().is_ok()) {
            Self::Numbered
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
        all if all.is_unspecified() => {
            // A socket on `::` takes both families, and one on `0.0.0.0` only IPv4.
            let served = lan.iter().filter(|ip| all.is_ipv6() || ip.is_ipv4());
            served.map(|ip| origin(scheme, *ip, port)).collect()
        }
        ip if ip.is_loopback() => Vec::new(),
        ip => vec![origin(scheme, ip, port)],
    }
}

fn origin(scheme: &str, ip: IpAddr, port: u16) -> String {
    format!("{scheme}://{}", SocketAddr::new(ip, port))
}

/// This machine's addresses on the local network.
fn lan_addresses() -> Vec<IpAddr> {
    let interfaces = if_addrs::get_if_addrs().unwrap_or_default();
    let interfaces = interfaces.iter().map(|it| (it.name.as_str(), is_point_to_point(it), it.ip()));
    most_likely_first(interfaces, &default_route_addresses())
}

/// Whether an interface is point-to-point, as VPNs usually are. On Windows many VPNs pose as Ethernet, but can be
/// recognized by their /32 address.
fn is_point_to_point(interface: &Interface) -> bool {
    let is_alone = matches!(&interface.addr, IfAddr::V4(address) if address.prefixlen == 32);
    interface.is_p2p() || (cfg!(windows) && is_alone)
}

/// Returns the addresses that other machines could open, the most likely first. Each item of `interfaces` is
/// `(name, is_point_to_point, address)`. IPv6 addresses are too long to type, so they are taken only from an interface
/// without an IPv4 address.
fn most_likely_first<'a>(
    interfaces: impl Iterator<Item = (&'a str, bool, IpAddr)>,
    default_routes: &[IpAddr],
) -> Vec<IpAddr> {
    let mut usable: Vec<_> = interfaces
        .filter(|(name, ..)| !VIRTUAL_PREFIXES.iter().any(|prefix| name.starts_with(prefix)))
        .filter(|(.., ip)| is_for_others(*ip))
        .collect();
    let with_ipv4: Vec<_> = usable.iter().filter(|it| it.2.is_ipv4()).map(|it| it.0).collect();
    usable.retain(|(name, _, ip)| ip.is_ipv4() || !with_ipv4.contains(name));
    usable.sort_by_key(|&(name, is_point_to_point, ip)| {
        let has_default_route = default_routes.contains(&ip);
        let network = Network::of(name, is_point_to_point, has_default_route);
        (network, !has_default_route, ip)
    });
    usable.into_iter().map(|(.., ip)| ip).collect()
}

/// Whether a browser on another machine could open this address.
fn is_for_others(ip: IpAddr) -> bool {
    match ip {
        // A machine gives itself a link-local address if no network has assigned one (RFC 3927). In a network that has
        // only IPv6, it may give itself an address of 192.0.0.0/29 for its own programs (RFC 7335).
        IpAddr::V4(ip) => {
            !ip.is_loopback() && !ip.is_link_local() && !matches!(ip.octets(), [192, 0, 0, 0..8])
        }
        // A link-local address needs the name of an interface, which browsers do not take in a URL.
        IpAddr::V6(ip) => !ip.is_loopback() && !ip.is_unicast_link_local(),
    }
}

/// The addresses from which this machine would send packets to the internet, one of each family. Nothing is sent:
/// connecting a UDP socket only consults the routing table. The destinations are reserved for documentation
/// (RFC 5737, RFC 3849).
fn default_route_addresses() -> Vec<IpAddr> {
    let source = |any: IpAddr, destination: IpAddr| {
        let socket = UdpSocket::bind((any, 0)).ok()?;
        socket.connect((destination, 9)).ok()?;
        socket.local_addr().ok().map(|address| address.ip())
    };
    let ipv4 = source(Ipv4Addr::UNSPECIFIED.into(), [203, 0, 113, 1].into());
    let ipv6 = source(Ipv6Addr::UNSPECIFIED.into(), [0x2001, 0xdb8, 0, 0, 0, 0, 0, 1].into());
    ipv4.into_iter().chain(ipv6).collect()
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
                let found = most_likely_first(interfaces.into_iter(), &[OTHER]);
                assert_eq!(found, [HOME, OTHER], "{vpn} and {wifi}");
            }
        }
    }

    #[test]
    fn a_vpn_that_windows_calls_ethernet_with_a_number_comes_after_the_wifi() {
        for hardware in ["Wi-Fi", "Wi-Fi 2", "WLAN", "Ethernet"] {
            let interfaces = [("Ethernet 5", false, OTHER), (hardware, false, HOME)];
            assert_eq!(most_likely_first(interfaces.into_iter(), &[OTHER]), [HOME, OTHER]);
        }
    }

    #[test]
    fn an_interface_without_ipv4_gives_its_ipv6_address() {
        let ip = |text: &str| text.parse::<IpAddr>().expect("an address");
        let ipv6 = ip("fd00::20");
        for useless in ["fe80::1", "::1", "169.254.3.4", "192.0.0.2"] {
            let interfaces =
                [("lxdbr0", false, OTHER), ("wlan0", false, ip(useless)), ("wlan0", false, ipv6)];
            assert_eq!(most_likely_first(interfaces.into_iter(), &[]), [ipv6, OTHER], "{useless}");
        }
        let both = [("wlan0", false, ipv6), ("wlan0", false, HOME)];
        assert_eq!(most_likely_first(both.into_iter(), &[ipv6]), [HOME]);
        assert_eq!(lan_origins_of("http", listening("[::]:80"), &[ipv6]), ["http://[fd00::20]:80"]);
        assert_eq!(lan_origins_of("http", listening("0.0.0.0:80"), &[ipv6]), [""; 0]);
    }

    #[test]
    fn a_bridge_comes_first_only_with_the_default_route() {
        for bridge in ["br0", "bridge100", "vboxnet0", "vEthernet (WSL)"] {
            let interfaces = [(bridge, false, OTHER), ("wlan0", false, HOME)];
            assert_eq!(most_likely_first(interfaces.into_iter(), &[]), [HOME, OTHER]);
            assert_eq!(most_likely_first(interfaces.into_iter(), &[OTHER]), [OTHER, HOME]);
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
