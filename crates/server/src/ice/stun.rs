//! A STUN server (RFC 8489) that answers binding requests over UDP, and nothing else. A browser learns its public
//! address from it, so that two homes connect directly without a third party.
//!
//! Anybody can forge the sender of a UDP packet. So a response holds only the address, and responses are rate-limited.
//!
//! A response must come from the address that received the request (section 6.3.1.2), or the client's router drops it.
//! On a machine with several addresses that needs a control message, which `quinn-udp` writes for each platform.

use std::io::{self, IoSliceMut};
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use broker::{Budgets, Rate, Source};
use quinn_udp::{RecvMeta, Transmit, UdpSocketState};
use socket2::{Domain, Protocol, Socket, Type};
use stun_types::attribute::XorMappedAddress;
use stun_types::message::{BINDING, Message, MessageClass, MessageWriteVec};
use stun_types::prelude::{MessageWrite, MessageWriteExt};
use tokio::io::Interest;
use tokio::net::UdpSocket;
use tokio_util::sync::CancellationToken;
use tracing::warn;

use crate::system::clock::Clock;

/// The rate limit of one source, counted in responses rather than bytes. A hundred players behind one address make
/// three hundred connections, and each connection repeats its request every ten seconds.
const ANSWERS: Rate = Rate { burst_bytes: 1_000, bytes_per_second: 100 };

/// Longer than any browser's binding request. A longer packet is truncated, and then fails to parse.
const REQUEST_BYTES: usize = 548;

/// How often the sources whose token buckets have refilled are forgotten.
const SWEEP_INTERVAL: Duration = Duration::from_secs(1);

/// Where the server answers STUN.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum StunListen {
    /// On the address and the port number that it serves the game on.
    #[default]
    BesideHttp,
    /// On this address and port.
    At(SocketAddr),
    /// Nowhere.
    Off,
}

/// A bound socket for STUN.
#[derive(Debug)]
pub(crate) struct Stun {
    socket: UdpSocket,
    state: UdpSocketState,
    address: SocketAddr,
}

impl Stun {
    /// Binds the socket; `http` is the HTTP address. An error is only logged, because the game works without STUN.
    pub(crate) fn bind(listen: StunListen, http: SocketAddr) -> Option<Self> {
        let address = match listen {
            StunListen::BesideHttp => http,
            StunListen::At(address) => address,
            StunListen::Off => return None,
        };
        let consequence = "there is no STUN, so players in different networks are relayed; \
                           `--stun-listen` names another UDP port";
        Self::open(address).inspect_err(|error| warn!(%address, %error, "{consequence}")).ok()
    }

    fn open(address: SocketAddr) -> io::Result<Self> {
        let socket = Socket::new(Domain::for_address(address), Type::DGRAM, Some(Protocol::UDP))?;
        if address.is_ipv6() {
            socket.set_only_v6(!address.ip().is_unspecified())?;
        }
        socket.set_nonblocking(true)?;
        socket.bind(&address.into())?;
        let socket = UdpSocket::from_std(socket.into())?;
        let state = UdpSocketState::new((&socket).into())?;
        Ok(Self { address: socket.local_addr()?, socket, state })
    }

    pub(crate) const fn address(&self) -> SocketAddr {
        self.address
    }

    /// Answers until `stop` is cancelled.
    pub(crate) async fn serve(self, stop: CancellationToken) {
        let clock = Clock::start();
        let mut budgets = Budgets::new(ANSWERS);
        let mut buffer = [0; REQUEST_BYTES];
        let mut swept_at = clock.now();
        while let Some(received) = stop.run_until_cancelled(self.receive(&mut buffer)).await {
            // Some systems report here that an earlier answer was not delivered.
            let Ok(RecvMeta { addr: sender, dst_ip: asked, len, stride, .. }) = received else {
                continue;
            };
            let now = clock.now();
            if now >= swept_at + SWEEP_INTERVAL {
                budgets.sweep(now);
                swept_at = now;
            }
            // The system may join several packets of one sender.
            for request in buffer[..len.min(REQUEST_BYTES)].chunks(stride.max(1)) {
                if let Some(answer) = answer(request, sender)
                    && budgets.spend(now, Source::from(sender.ip()), 1)
                {
                    self.send(&answer, asked, sender);
                }
            }
        }
    }

    async fn receive(&self, buffer: &mut [u8]) -> io::Result<RecvMeta> {
        let mut meta = [RecvMeta::default()];
        let read =
            || self.state.recv((&self.socket).into(), &mut [IoSliceMut::new(buffer)], &mut meta);
        self.socket.async_io(Interest::READABLE, read).await?;
        Ok(meta[0])
    }

    fn send(&self, contents: &[u8], src_ip: Option<IpAddr>, destination: SocketAddr) {
        let packet = Transmit { destination, ecn: None, contents, segment_size: None, src_ip };
        // If the response is lost, the client retries.
        let _ = self.state.try_send((&self.socket).into(), &packet);
    }
}

/// The URL by which a page at `host` reaches our STUN server, which is bound to `bound`. `None` if the server listens
/// only on loopback and the page is on another machine.
pub(crate) fn url(bound: SocketAddr, host: &str) -> Option<String> {
    let address = host.trim_matches(['[', ']']).parse::<IpAddr>();
    let is_local = host == "localhost" || address.is_ok_and(|address| address.is_loopback());
    if bound.ip().is_loopback() && !is_local {
        return None;
    }
    Some(format!("stun:{host}:{}", bound.port()))
}

/// The answer to a packet, if that is a binding request.
fn answer(packet: &[u8], sender: SocketAddr) -> Option<Vec<u8>> {
    let request = Message::from_bytes(packet).ok()?;
    if !request.has_class(MessageClass::Request) || !request.has_method(BINDING) {
        return None;
    }
    // A dual-stack socket reports IPv4 addresses as IPv4-mapped IPv6 addresses.
    let sender = SocketAddr::new(sender.ip().to_canonical(), sender.port());
    let mut answer = Message::builder_success(&request, MessageWriteVec::new());
    answer.add_attribute(&XorMappedAddress::new(sender, request.transaction_id())).ok()?;
    Some(answer.finish())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    /// The header of a binding request with the transaction id of RFC 5769 section 2.2.
    const REQUEST: &[u8; 20] =
        b"\x00\x01\x00\x00\x21\x12\xa4\x42\xb7\xe7\xa7\x01\xbc\x34\xd6\x86\xfa\x87\xdf\xae";

    #[test]
    fn a_request_gets_its_senders_address_and_nothing_else() {
        let mapped = b"\x00\x20\x00\x08\x00\x01\xa1\x47\xe1\x12\xa6\x43";
        let expected = [b"\x01\x01\x00\x0c", &REQUEST[4..], mapped].concat();
        for sender in ["192.0.2.1:32853", "[::ffff:192.0.2.1]:32853"] {
            assert_eq!(
                answer(REQUEST, sender.parse().unwrap()),
                Some(expected.clone()),
                "{sender}"
            );
        }
        // Two servers would answer each other for ever.
        assert_eq!(answer(&expected, "192.0.2.1:9".parse().unwrap()), None);
    }

    #[test]
    fn a_socket_on_the_loopback_is_named_to_pages_of_this_machine_only() {
        let url = |bound: &str, host| url(bound.parse().unwrap(), host);
        assert_eq!(url("[::]:8080", "games.example").unwrap(), "stun:games.example:8080");
        assert_eq!(url("[::1]:8080", "[::1]").unwrap(), "stun:[::1]:8080");
        assert_eq!(url("127.0.0.1:8080", "games.example"), None);
    }

    proptest! {
        #[test]
        fn no_answer_is_longer_than_44_bytes(length: u8, attributes: Vec<u8>) {
            let packet = [&REQUEST[..3], &[length], &REQUEST[4..], &attributes].concat();
            let answer = answer(&packet, "[2001:db8::1]:9".parse().unwrap());
            prop_assert!(answer.is_none_or(|answer| answer.len() == 44));
        }
    }
}
