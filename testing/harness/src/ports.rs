//! The ports of this machine.

use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream};

/// An address of this machine at which nobody listens. A closed connection lingers at its port for a minute, in the
/// state `TIME-WAIT`. A server can bind the port meanwhile, but the system gives it to nobody who asks for any port.
///
/// # Panics
/// No port is free.
pub fn free_address() -> SocketAddr {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("a free port");
    let address = listener.local_addr().expect("it is bound");
    let _client = TcpStream::connect(address).expect("it listens");
    // The end that closes first is the one that lingers.
    drop(listener.accept().expect("the client waits"));
    address
}

/// Whether a program listens on a port.
pub fn is_open(port: u16) -> bool {
    TcpStream::connect((Ipv4Addr::LOCALHOST, port)).is_ok()
}
