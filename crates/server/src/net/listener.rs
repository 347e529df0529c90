//! Opens the listening socket, with errors that tell the operator what to do.

use std::env;
use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, TcpStream};
use std::time::Duration;

use socket2::{Domain, Protocol, Socket, Type};
use tokio::net::TcpListener;

/// How many connections the operating system queues until they are accepted; a usual default.
const BACKLOG: i32 = 1024;

/// The timeout for probing whether a local port is in use. A listener on this machine accepts at once, but Windows
/// takes two seconds to report that there is none.
const PROBE_TIMEOUT: Duration = Duration::from_millis(200);

/// Ports below this number need an administrator's rights. Windows has no such ports.
const FIRST_UNPRIVILEGED_PORT: u16 = if cfg!(windows) { 1 } else { 1024 };

/// Why this system refuses a port that needs no privileges.
const RESERVED: &str = if cfg!(windows) {
    "is reserved by another program or by Windows, often for Hyper-V, WSL or Docker (`netsh interface ipv4 show \
     excludedportrange protocol=tcp` lists the reserved ports)"
} else {
    "is forbidden by a security policy of this system, such as SELinux or a sandbox"
};

/// Why the server can't listen. The error messages are for the operator.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum BindError {
    /// Another program listens on the port.
    #[error(
        "port {port} is taken by another program: stop that program, or choose another port \
         with `{option}` (0 for any free port)"
    )]
    PortTaken {
        /// The port.
        port: u16,
        /// The option that names the port.
        option: &'static str,
    },
    /// The port needs privileges; on many systems all ports below 1024 do.
    #[error("port {port} needs an administrator's rights: {}", low_port_advice(*port, option))]
    Forbidden {
        /// The port.
        port: u16,
        /// The option that names the port.
        option: &'static str,
    },
    /// The system refuses a port that needs no privileges. On Windows, Hyper-V reserves ranges of ports at each start.
    #[error("port {port} {RESERVED}: choose another port with `{option}` (0 for any free port)")]
    Reserved {
        /// The port.
        port: u16,
        /// The option that names the port.
        option: &'static str,
    },
    /// The address does not belong to this machine.
    #[error(
        "{address} is not an address of this machine: choose another one with `{option}`, or omit it"
    )]
    NotOurs {
        /// The address.
        address: IpAddr,
        /// The option that names the address.
        option: &'static str,
    },
    /// Any other error.
    #[error("can't listen on {address}")]
    Io {
        /// The address and port that were tried.
        address: SocketAddr,
        /// The operating system's error.
        #[source]
        source: io::Error,
    },
}

/// Listens on `address`, or on all addresses of this machine if it is `None`. Also returns the bound address.
/// `for_address` and `for_port` are the command-line options that an error tells the operator to change.
pub(crate) fn listen(
    address: Option<IpAddr>,
    port: u16,
    [for_address, for_port]: [&'static str; 2],
) -> Result<(TcpListener, SocketAddr), BindError> {
    // Only Linux refuses to listen on all addresses while another program has the port on one of them. Elsewhere
    // that program would get the requests for the address that we print.
    let is_for_all = address.is_none_or(|address| address.is_unspecified());
    if !cfg!(target_os = "linux") && is_for_all && port != 0 && is_answered_locally(port) {
        return Err(BindError::PortTaken { port, option: for_port });
    }
    let opened = match address {
        Some(address) => open(SocketAddr::new(address, port)),
        // A dual-stack socket, or an IPv4 socket on a machine without IPv6. The error for a missing
        // IPv6 differs between operating systems, so IPv4 is tried after any error.
        None => open((Ipv6Addr::UNSPECIFIED, port).into())
            .or_else(|_| open((Ipv4Addr::UNSPECIFIED, port).into())),
    };
    opened.map_err(|(address, source)| match source.kind() {
        io::ErrorKind::AddrInUse => BindError::PortTaken { port, option: for_port },
        io::ErrorKind::PermissionDenied => refused(port, for_port),
        io::ErrorKind::AddrNotAvailable => {
            BindError::NotOurs { address: address.ip(), option: for_address }
        }
        _ => BindError::Io { address, source },
    })
}

/// The error for a port that the system does not permit.
fn refused(port: u16, option: &'static str) -> BindError {
    if (1..FIRST_UNPRIVILEGED_PORT).contains(&port) {
        BindError::Forbidden { port, option }
    } else {
        BindError::Reserved { port, option }
    }
}

/// Advice for a port that needs privileges. For ports 80 and 443, it says how to get those privileges instead of
/// suggesting another port, because certificate authorities connect only to these two.
fn low_port_advice(port: u16, option: &str) -> String {
    if !matches!(port, 80 | 443) {
        return format!("choose one above 1023 with `{option}`");
    }
    // Give the full path, because `sudo` does not search the folder into which cargo installs.
    let program = env::current_exe().unwrap_or_else(|_| "seesaw-server".into());
    let program = program.display();
    let sudo = format!("start the server with `sudo '{program}'`");
    if !cfg!(target_os = "linux") {
        return sudo;
    }
    format!(
        "use the systemd unit `seesaw-server.service`, or run `sudo setcap cap_net_bind_service=+ep \
         '{program}'` once, or {sudo}"
    )
}

fn is_answered_locally(port: u16) -> bool {
    TcpStream::connect_timeout(&(Ipv4Addr::LOCALHOST, port).into(), PROBE_TIMEOUT).is_ok()
}

/// A listening socket and its address. The error holds the address that was tried.
fn open(address: SocketAddr) -> Result<(TcpListener, SocketAddr), (SocketAddr, io::Error)> {
    let open = || {
        let socket = Socket::new(Domain::for_address(address), Type::STREAM, Some(Protocol::TCP))?;
        if address.is_ipv6() {
            // Linux is dual-stack by default, Windows and the BSDs are not.
            socket.set_only_v6(!address.ip().is_unspecified())?;
        }
        // Allows a restart while connections of the previous server are in TIME_WAIT. On Windows
        // the option would let two programs share the port.
        if cfg!(unix) {
            socket.set_reuse_address(true)?;
        }
        socket.set_nonblocking(true)?;
        socket.bind(&address.into())?;
        socket.listen(BACKLOG)?;
        let listener = TcpListener::from_std(socket.into())?;
        let bound = listener.local_addr()?;
        Ok((listener, bound))
    };
    open().map_err(|error| (address, error))
}

#[cfg(test)]
mod tests {
    use super::*;

    const LOCALHOST: Option<IpAddr> = Some(IpAddr::V4(Ipv4Addr::LOCALHOST));

    const OPTIONS: [&str; 2] = ["--listen", "--port"];

    #[tokio::test]
    async fn a_taken_port_is_reported() {
        let (_first, bound) = listen(LOCALHOST, 0, OPTIONS).expect("some port is free");
        let port = bound.port();
        let error = listen(LOCALHOST, port, OPTIONS).expect_err("the port is taken");
        assert!(
            matches!(error, BindError::PortTaken { port: taken, .. } if taken == port),
            "{error}"
        );
    }

    #[tokio::test]
    async fn listening_on_all_addresses_fails_if_one_of_them_has_the_port_taken() {
        let (_first, bound) = listen(LOCALHOST, 0, OPTIONS).expect("some port is free");
        let port = bound.port();
        assert!(is_answered_locally(port));
        for all in [None, Some(Ipv4Addr::UNSPECIFIED.into())] {
            let error = listen(all, port, OPTIONS).expect_err("the port is taken");
            assert!(matches!(error, BindError::PortTaken { .. }), "{error}");
        }
    }

    #[test]
    fn only_a_low_port_is_said_to_need_an_administrator() {
        let advises_high_port = |port| refused(port, "--port").to_string().contains("above 1023");
        assert!(!advises_high_port(8080));
        assert!(!advises_high_port(1024));
        assert_eq!(advises_high_port(81), cfg!(unix));
    }

    #[test]
    #[cfg(target_os = "linux")]
    fn no_other_port_is_advised_in_place_of_those_of_a_domain() {
        for advice in [80, 443].map(|port| refused(port, "--port").to_string()) {
            assert!(["unit", "setcap", "sudo"].iter().all(|way| advice.contains(way)), "{advice}");
            assert!(!advice.contains("--port"), "{advice}");
        }
    }

    #[tokio::test]
    async fn an_address_of_another_machine_is_reported() {
        // TEST-NET-3 (RFC 5737), which no machine has.
        let foreign = IpAddr::from([203, 0, 113, 1]);
        let error =
            listen(Some(foreign), 0, OPTIONS).expect_err("the address is not this machine's");
        assert!(
            matches!(error, BindError::NotOurs { address, .. } if address == foreign),
            "{error}"
        );
    }
}
