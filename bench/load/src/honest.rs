//! Well-behaved clients during an attack: a pair that exchanges messages, and newcomers.

use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, anyhow};
use tokio::time::{interval, timeout};

use crate::client::{Client, text};

/// Where the well-behaved clients connect from; attackers have other addresses.
pub(crate) const ADDRESS: Ipv4Addr = Ipv4Addr::LOCALHOST;

/// The time between two messages of the pair, and between two newcomers.
const MESSAGE_INTERVAL: Duration = Duration::from_millis(100);
const NEWCOMER_INTERVAL: Duration = Duration::from_millis(300);

/// A message or a newcomer that takes longer counts as lost.
const TIMEOUT: Duration = Duration::from_secs(5);

/// The receiving client of the pair.
pub(crate) const VICTIM: &str = "victim";

/// The measurements of the well-behaved clients.
#[derive(Debug, Default)]
pub(crate) struct Experience {
    /// How long each message of the pair took.
    pub(crate) messages: Vec<Duration>,
    /// Messages of the pair that did not arrive.
    pub(crate) lost: usize,
    /// How long each newcomer took to be registered.
    pub(crate) newcomers: Vec<Duration>,
    /// Newcomers that were not registered.
    pub(crate) refused: usize,
}

/// Well-behaved clients on a thread of their own, so that the attackers do not delay them here.
pub(crate) struct Watch {
    stop: Arc<AtomicBool>,
    thread: JoinHandle<Result<Experience>>,
}

impl Watch {
    /// Starts a pair and newcomers.
    pub(crate) async fn start(server: SocketAddr) -> Result<Self> {
        let left = Client::register(ADDRESS, server, "well-behaved").await?;
        let right = Client::register(ADDRESS, server, VICTIM).await?;
        let left = left.into_std()?;
        let right = right.into_std()?;
        let stop = Arc::new(AtomicBool::new(false));
        let stopped = Arc::clone(&stop);
        let thread = std::thread::spawn(move || {
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
            runtime.block_on(async {
                let left = Client::from_std(left)?;
                let right = Client::from_std(right)?;
                let (messages, newcomers) =
                    tokio::join!(exchange(left, right, &stopped), newcomers(server, &stopped));
                let (messages, lost) = messages;
                let (newcomers, refused) = newcomers;
                Ok(Experience { messages, lost, newcomers, refused })
            })
        });
        Ok(Self { stop, thread })
    }

    /// Stops, and returns what happened.
    pub(crate) fn stop(self) -> Result<Experience> {
        self.stop.store(true, Ordering::Relaxed);
        let joined = self.thread.join().map_err(|_| anyhow!("the thread panicked"))?;
        joined.context("the well-behaved pair")
    }
}

async fn exchange(
    mut left: Client,
    mut right: Client,
    stopped: &AtomicBool,
) -> (Vec<Duration>, usize) {
    let mut delays = Vec::new();
    let mut lost = 0;
    let mut ticks = interval(MESSAGE_INTERVAL);
    for number in 0_u32.. {
        ticks.tick().await;
        if stopped.load(Ordering::Relaxed) {
            break;
        }
        let sent = Instant::now();
        match timeout(TIMEOUT, pass(&mut left, &mut right, number)).await {
            Ok(Ok(())) => delays.push(sent.elapsed()),
            Ok(Err(_)) | Err(_) => lost += 1,
        }
    }
    (delays, lost)
}

/// Sends a message from one to the other. Messages of attackers to the other are ignored.
async fn pass(left: &mut Client, right: &mut Client, number: u32) -> Result<()> {
    let payload = format!("number {number} of the well-behaved");
    let offer = format!(r#"{{"type":"OFFER","dst":"{VICTIM}","payload":"{payload}"}}"#);
    left.send(&text(&offer)).await?;
    right.send(&text(r#"{"type":"HEARTBEAT"}"#)).await?;
    while !right.next().await?.contains(&payload) {}
    Ok(())
}

async fn newcomers(server: SocketAddr, stopped: &AtomicBool) -> (Vec<Duration>, usize) {
    let mut delays = Vec::new();
    let mut refused = 0;
    let mut ticks = interval(NEWCOMER_INTERVAL);
    for number in 0_u32.. {
        ticks.tick().await;
        if stopped.load(Ordering::Relaxed) {
            break;
        }
        let started = Instant::now();
        let id = format!("newcomer-{number}");
        match timeout(TIMEOUT, Client::register(ADDRESS, server, &id)).await {
            Ok(Ok(_)) => delays.push(started.elapsed()),
            Ok(Err(_)) | Err(_) => refused += 1,
        }
    }
    (delays, refused)
}
