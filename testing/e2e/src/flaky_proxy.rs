//! A TCP proxy between browsers and a server that can drop connections silently, as a network does. Each side believes
//! that its connection is open until its own timeout.

use std::{
    net::{Ipv4Addr, SocketAddr},
    ops::Range,
    sync::{
        Arc, Mutex, MutexGuard,
        atomic::{AtomicBool, Ordering},
    },
};

use anyhow::{Context, Result};
use tokio::{
    io::copy_bidirectional,
    net::{TcpListener, TcpStream},
    sync::Notify,
    task::JoinHandle,
};

/// A running proxy. It stops when this is dropped.
#[derive(Debug)]
pub struct FlakyProxy {
    address: SocketAddr,
    shared: Arc<Shared>,
    running: JoinHandle<()>,
}

#[derive(Debug, Default)]
struct Shared {
    /// A signal for each connection that cuts it, in the order in which they were opened.
    cuts: Mutex<Vec<Arc<Notify>>>,
    /// Both ends of connections that were cut.
    half_open: Mutex<Vec<[TcpStream; 2]>>,
    is_blocked: AtomicBool,
}

impl FlakyProxy {
    /// Starts a proxy to a server on this port of this machine.
    ///
    /// # Errors
    /// If no port is free.
    pub async fn start(server_port: u16) -> Result<Self> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await?;
        let address = listener.local_addr()?;
        let shared = Arc::new(Shared::default());
        let accepting = Arc::clone(&shared);
        let running = tokio::spawn(async move {
            while let Ok((client, _)) = listener.accept().await {
                if accepting.is_blocked.load(Ordering::Relaxed) {
                    continue;
                }
                let cut = Arc::new(Notify::new());
                locked(&accepting.cuts).push(Arc::clone(&cut));
                tokio::spawn(forward(client, server_port, cut, Arc::clone(&accepting)));
            }
        });
        Ok(Self { address, shared, running })
    }

    /// Its address.
    #[must_use]
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// How many connections were opened so far.
    #[must_use]
    pub fn opened(&self) -> usize {
        locked(&self.shared.cuts).len()
    }

    /// Cuts all connections and closes each new one at once, or lets new ones through again.
    pub fn set_blocked(&self, is_blocked: bool) -> Result<()> {
        self.shared.is_blocked.store(is_blocked, Ordering::Relaxed);
        self.cut(0..if is_blocked { self.opened() } else { 0 })
    }

    /// Cuts a range of connections, which are numbered in the order in which they were opened. No more data passes
    /// in either direction, and neither side is told.
    ///
    /// # Errors
    /// If there are fewer connections.
    pub fn cut(&self, connections: Range<usize>) -> Result<()> {
        let cuts = locked(&self.shared.cuts);
        let chosen = cuts.get(connections).context("there are fewer connections")?;
        for cut in chosen {
            cut.notify_one();
        }
        Ok(())
    }
}

impl Drop for FlakyProxy {
    fn drop(&mut self) {
        self.running.abort();
    }
}

/// Forwards bytes until both sides close, or the connection is cut.
async fn forward(mut client: TcpStream, port: u16, cut: Arc<Notify>, shared: Arc<Shared>) {
    let Ok(mut server) = TcpStream::connect((Ipv4Addr::LOCALHOST, port)).await else { return };
    tokio::select! {
        _ = copy_bidirectional(&mut client, &mut server) => return,
        () = cut.notified() => {}
    }
    locked(&shared.half_open).push([client, server]);
}

fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().expect("nothing panics while it holds the lock")
}
