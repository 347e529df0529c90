//! Finds the address at which other players reach this machine.

use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

use tokio::net::{UdpSocket, lookup_host};

use crate::address::GameAddress;

/// An address reserved for documentation (RFC 5737). The route to it is the route to the internet.
const OUTSIDE: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::new(192, 0, 2, 1)), 9);

/// The local address of the route to the server. If the server runs on this machine, uses the route to the internet
/// instead, since other players may be on other machines. Without a network, returns the loopback address.
///
/// # Errors
///
/// The server's name can't be resolved.
pub(crate) async fn local_ip(address: &GameAddress) -> io::Result<IpAddr> {
    let server = address.server().ok_or(io::ErrorKind::NotFound)?;
    let server = lookup_host(server).await?.next().ok_or(io::ErrorKind::NotFound)?;
    let ip = towards(server).await?;
    Ok(if ip.is_loopback() { towards(OUTSIDE).await.unwrap_or(ip) } else { ip })
}

/// The local address of the route to `other`. Connecting a UDP socket sends nothing.
async fn towards(other: SocketAddr) -> io::Result<IpAddr> {
    let any: IpAddr = match other {
        SocketAddr::V4(_) => Ipv4Addr::UNSPECIFIED.into(),
        SocketAddr::V6(_) => Ipv6Addr::UNSPECIFIED.into(),
    };
    let socket = UdpSocket::bind((any, 0)).await?;
    socket.connect(other).await?;
    Ok(socket.local_addr()?.ip())
}
