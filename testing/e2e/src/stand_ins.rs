//! Stand-ins for the public servers that the game offers on static hosting. The page uses their real URLs, and Chromium
//! resolves their names to this machine.

use std::{
    io::ErrorKind,
    net::{Ipv4Addr, UdpSocket},
};

use anyhow::Result;

use crate::{
    flaky_proxy::FlakyProxy,
    public_server::{PEERJS, PublicServer},
};

/// The pattern for the name of Cloudflare's STUN server. WebRTC appends a dot to a name before it is resolved.
pub(crate) const STUN: &str = "stun.cloudflare.com*";

/// Chromium's rules for names do not change the port of a STUN server.
const STUN_PORT: u16 = 3478;

/// A server with the rules of PeerJS's public one, and a socket that receives STUN requests without answering.
#[derive(Debug)]
pub struct StandIns {
    server: PublicServer,
    proxy: FlakyProxy,
    stun: UdpSocket,
}

impl StandIns {
    /// Starts the stand-ins. Returns `None` on a machine with a single loopback address.
    pub(crate) async fn start() -> Result<Option<Self>> {
        let server = PublicServer::start().await?;
        let proxy = FlakyProxy::start(server.port()).await?;

        // The port is fixed, so each test needs an address of its own. No other test has the proxy's port.
        let [high, low] = proxy.address().port().to_be_bytes();
        let stun = match UdpSocket::bind((Ipv4Addr::new(127, high, low, 1), STUN_PORT)) {
            Ok(stun) => stun,
            Err(error) if error.kind() == ErrorKind::AddrNotAvailable => return Ok(None),
            Err(error) => return Err(error.into()),
        };
        stun.set_nonblocking(true)?;
        Ok(Some(Self { server, proxy, stun }))
    }

    /// Chromium's rules that lead the public names to the stand-ins.
    pub(crate) fn host_rules(&self) -> Result<String> {
        let signalling = self.proxy.address();
        let stun = self.stun.local_addr()?.ip();
        Ok(format!("MAP {PEERJS} {signalling}, MAP {STUN} {stun}"))
    }

    /// The signalling server.
    #[must_use]
    pub fn server(&self) -> &PublicServer {
        &self.server
    }

    /// The proxy in front of the signalling server, which counts its connections and can block them.
    #[must_use]
    pub fn signalling(&self) -> &FlakyProxy {
        &self.proxy
    }

    /// Whether any STUN request has arrived.
    pub fn has_stun_request(&self) -> Result<bool> {
        match self.stun.peek(&mut [0; 1500]) {
            Ok(_) => Ok(true),
            Err(error) if error.kind() == ErrorKind::WouldBlock => Ok(false),
            Err(error) => Err(error.into()),
        }
    }
}
