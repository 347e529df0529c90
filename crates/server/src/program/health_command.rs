//! The command `seesaw-server health`, which is the `HEALTHCHECK` of the container images, and the socket on which the
//! server answers it.
//!
//! The command can't request `/healthz`, because it does not see the server's command line, and so knows neither the
//! port nor whether that port speaks TLS. It connects to an abstract Unix socket instead, which depends on no option and
//! needs no writable disk. Only Linux has such sockets.

use std::io::{self, ErrorKind, Read};
use std::os::linux::net::SocketAddrExt;
use std::os::unix::fs::MetadataExt;
use std::os::unix::net::{SocketAddr, UnixListener, UnixStream};
use std::time::Duration;
use std::{env, fs};

use anstream::println;
use tokio::io::AsyncWriteExt;
use tracing::{debug, warn};

/// What the server writes to each connection. It reads nothing.
const ANSWER: &[u8] = b"ok";

/// How long the command waits for the answer. It is shorter than the timeout of the images' `HEALTHCHECK`, so that
/// Docker records the command's own error.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(3);

/// How long to wait after an error such as too many open files before accepting again.
const ACCEPT_RETRY_DELAY: Duration = Duration::from_secs(1);

/// Why the server is not known to be healthy.
#[derive(Debug, thiserror::Error)]
pub(crate) enum HealthError {
    #[error("no server listens for health checks here; outside a container, request /healthz")]
    NoServer,
    #[error("the server has not answered within {0:?}")]
    Timeout(Duration),
    #[error("the server can't be asked")]
    Io(#[from] io::Error),
}

/// Asks the running server.
pub(crate) fn run() -> Result<(), HealthError> {
    ask(&address()?, ANSWER_TIMEOUT)?;
    println!("healthy");
    Ok(())
}

/// Answers the command from now on. The answers come from the runtime that serves the clients, so they stop if that
/// runtime hangs.
pub(crate) fn start_answering() {
    match address().and_then(|address| listen(&address)) {
        Ok(listener) => {
            tokio::spawn(answer(listener));
        }
        // Our images set this variable.
        Err(error) if env::var_os("container").is_some() => {
            warn!(%error, "can't listen for `seesaw-server health`");
        }
        // Elsewhere this is normal: another server may have the socket, or a sandbox may forbid Unix sockets.
        Err(error) => debug!(%error, "can't listen for `seesaw-server health`"),
    }
}

/// The socket's address. Containers that share a network, as in a pod or with `--network host`, also share their
/// abstract sockets. Each has its own root directory, though, so the name includes that directory's identity.
fn address() -> io::Result<SocketAddr> {
    let root = fs::metadata("/")?;
    SocketAddr::from_abstract_name(format!("seesaw-server/health/{}/{}", root.dev(), root.ino()))
}

fn listen(address: &SocketAddr) -> io::Result<tokio::net::UnixListener> {
    let listener = UnixListener::bind_addr(address)?;
    listener.set_nonblocking(true)?;
    tokio::net::UnixListener::from_std(listener)
}

async fn answer(listener: tokio::net::UnixListener) {
    loop {
        match listener.accept().await {
            Ok((mut stream, _)) => {
                // This does not wait, because a new socket has space. It fails only if the command has given up.
                let _ = stream.write_all(ANSWER).await;
            }
            Err(error) => {
                warn!(%error, "can't accept a health check");
                tokio::time::sleep(ACCEPT_RETRY_DELAY).await;
            }
        }
    }
}

fn ask(address: &SocketAddr, timeout: Duration) -> Result<(), HealthError> {
    let mut stream = match UnixStream::connect_addr(address) {
        Ok(stream) => stream,
        Err(error) if error.kind() == ErrorKind::ConnectionRefused => {
            return Err(HealthError::NoServer);
        }
        Err(error) => return Err(error.into()),
    };
    // The kernel accepts connections for a frozen server too, so only the answer proves anything.
    stream.set_read_timeout(Some(timeout))?;
    match stream.read_exact(&mut [0; ANSWER.len()]) {
        Ok(()) => Ok(()),
        Err(error) if error.kind() == ErrorKind::WouldBlock => Err(HealthError::Timeout(timeout)),
        Err(error) => Err(error.into()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_server_that_listens_but_does_not_run_is_unhealthy() {
        let name = uuid::Uuid::new_v4();
        let address = SocketAddr::from_abstract_name(name.as_bytes()).expect("the name is short");
        let _listener = UnixListener::bind_addr(&address).expect("the name is new");
        let outcome = ask(&address, Duration::from_millis(1));
        assert!(matches!(outcome, Err(HealthError::Timeout(_))), "{outcome:?}");
    }
}
