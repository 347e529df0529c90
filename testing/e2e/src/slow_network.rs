//! A TCP proxy in front of a server, with the delay and the bandwidth of a network. It also counts what the
//! browser loads. Chromium's own emulation does not apply to what a service worker loads.

use std::{
    net::{Ipv4Addr, SocketAddr},
    sync::{
        Arc, Mutex,
        atomic::{AtomicUsize, Ordering},
    },
    time::Duration,
};

use anyhow::Result;
use tokio::{
    io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _},
    net::{TcpListener, TcpStream},
    sync::mpsc,
    task::JoinHandle,
    time::{Instant, sleep, sleep_until},
};

use crate::server::Server;

/// How many bytes pass at once, so that connections share the bandwidth.
const CHUNK: usize = 4_096;

/// A running proxy. It stops when this is dropped.
#[derive(Debug)]
pub struct SlowNetwork {
    address: SocketAddr,
    down: Arc<Direction>,
    running: JoinHandle<()>,
}

/// The delay and the bandwidth of a network.
#[derive(Clone, Copy, Debug)]
pub struct Network {
    /// The time to the server and back.
    pub round_trip: Duration,
    /// The most that the browser can load, in bytes a second.
    pub down: f64,
    /// The most that the browser can send, in bytes a second.
    pub up: f64,
}

/// The way from the browser to the server, or back, which all connections share.
#[derive(Debug)]
struct Direction {
    delay: Duration,
    bandwidth: f64,
    /// When everything before has gone through.
    free_at: Mutex<Instant>,
    /// How many bytes have passed.
    bytes: AtomicUsize,
}

impl SlowNetwork {
    /// Starts a proxy to a server.
    ///
    /// # Errors
    /// If no port is free.
    pub async fn start(server: &Server, network: Network) -> Result<Self> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await?;
        let address = listener.local_addr()?;
        let direction = |bandwidth| {
            Arc::new(Direction {
                delay: network.round_trip / 2,
                bandwidth,
                free_at: Mutex::new(Instant::now()),
                bytes: AtomicUsize::new(0),
            })
        };
        let server =
            server.address().trim_start_matches("http://").trim_end_matches('/').to_owned();
        let up = direction(network.up);
        let down = direction(network.down);
        let to_browser = Arc::clone(&down);
        let running = tokio::spawn(async move {
            while let Ok((browser, _)) = listener.accept().await {
                let up = Arc::clone(&up);
                let down = Arc::clone(&to_browser);
                let server = server.clone();
                tokio::spawn(async move {
                    // The system has accepted the connection without the delay of its handshake.
                    sleep(network.round_trip).await;
                    let Ok(server) = TcpStream::connect(server).await else { return };
                    let (browser_reader, browser_writer) = browser.into_split();
                    let (server_reader, server_writer) = server.into_split();
                    tokio::join!(
                        up.carry(browser_reader, server_writer),
                        down.carry(server_reader, browser_writer)
                    );
                });
            }
        });
        Ok(Self { address, down, running })
    }

    /// The URL of the server's landing page behind the proxy.
    #[must_use]
    pub fn home(&self) -> String {
        format!("http://{}/", self.address)
    }

    /// How many bytes the browser has loaded.
    #[must_use]
    pub fn loaded(&self) -> usize {
        self.down.bytes.load(Ordering::Relaxed)
    }
}

impl Drop for SlowNetwork {
    fn drop(&mut self) {
        self.running.abort();
    }
}

impl Direction {
    /// Carries bytes until one side closes.
    async fn carry(&self, mut from: impl AsyncRead + Unpin, mut to: impl AsyncWrite + Unpin) {
        let (sender, mut on_the_way) = mpsc::unbounded_channel::<(Instant, Vec<u8>)>();
        let send = async move {
            let mut chunk = [0; CHUNK];
            while let Ok(length @ 1..) = from.read(&mut chunk).await {
                if sender.send((self.pass(length), chunk[..length].to_vec())).is_err() {
                    return;
                }
            }
        };
        let receive = async move {
            while let Some((arrival, bytes)) = on_the_way.recv().await {
                sleep_until(arrival).await;
                if to.write_all(&bytes).await.is_err() {
                    return;
                }
            }
        };
        tokio::join!(send, receive);
    }

    /// Lets some bytes pass, and returns when they arrive.
    fn pass(&self, bytes: usize) -> Instant {
        self.bytes.fetch_add(bytes, Ordering::Relaxed);
        let mut free_at = self.free_at.lock().expect("nothing panics while it holds the lock");
        let duration = Duration::from_secs_f64(bytes as f64 / self.bandwidth);
        *free_at = free_at.max(Instant::now()) + duration;
        *free_at + self.delay
    }
}
