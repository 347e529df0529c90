//! Whom a link reaches, as far as its address tells.

/// The endings of names that only a local network resolves.
const LOCAL_DOMAINS: [&str; 7] =
    [".fritz.box", ".home", ".home.arpa", ".internal", ".lan", ".local", ".localdomain"];

/// Where a link works.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Reach {
    Computer,
    Network,
    /// The address shows no limit.
    Public,
}

impl Reach {
    /// `url` is spelled as browsers do: in small letters, and an IP address in its shortest form.
    pub(crate) fn of(url: &str) -> Self {
        let site = url.split('/').nth(2).unwrap_or_default();
        if let Some(ipv6) = site.strip_prefix('[') {
            // Routers let no stranger reach even a global IPv6 address in their network.
            let is_loopback =
                matches!(ipv6.split(']').next(), Some("::" | "::1" | "::ffff:7f00:1"));
            return if is_loopback { Self::Computer } else { Self::Network };
        }
        let host = site.split(':').next().unwrap_or_default().trim_end_matches('.');
        let numbers: Result<Vec<u8>, _> = host.split('.').map(str::parse).collect();
        match numbers.as_deref() {
            Ok([0 | 127, ..]) => Self::Computer,
            // The private ranges, the link-local range, and the range of carriers and VPNs (RFC 1918, 3927 and 6598).
            Ok(
                [10, ..] | [172, 16..32, ..] | [192, 168, ..] | [169, 254, ..] | [100, 64..128, ..],
            ) => Self::Network,
            Ok(_) => Self::Public,
            Err(_) => Self::of_name(host),
        }
    }

    fn of_name(name: &str) -> Self {
        if matches!(name, "localhost" | "localhost.localdomain" | "ip6-localhost" | "ip6-loopback")
            || name.ends_with(".localhost")
        {
            Self::Computer
        } else if !name.contains('.') || LOCAL_DOMAINS.iter().any(|end| name.ends_with(end)) {
            Self::Network
        } else {
            Self::Public
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(reach: Reach, hosts: &str) {
        for host in hosts.split(' ') {
            for url in [format!("https://{host}"), format!("http://{host}:8080/a.lan/#game")] {
                assert_eq!(Reach::of(&url), reach, "{url}");
            }
        }
    }

    #[test]
    fn loopback_names_reach_this_computer() {
        check(Reach::Computer, "localhost localhost. a.localhost a.localhost. ip6-localhost.");
        check(Reach::Computer, "127.0.0.1 127.0.1.1 0.0.0.0 [::1] [::]");
    }

    #[test]
    fn private_addresses_and_local_names_reach_the_same_network() {
        check(Reach::Network, "192.168.1.20 10.0.0.7 172.16.0.1 172.31.9.9 169.254.1.1 100.64.0.1");
        check(Reach::Network, "[fd00::20] [2001:db8::1] laptop laptop.local laptop.fritz.box.");
    }

    #[test]
    fn no_limit_is_claimed_for_other_addresses() {
        check(Reach::Public, "203.0.113.7 172.32.0.1 100.128.0.1 192.169.0.1");
        check(Reach::Public, "a-b.trycloudflare.com localhost.example 127.example 10.plan");
    }
}
