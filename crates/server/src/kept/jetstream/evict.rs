//! Makes space in a full stream by deleting its oldest idle rooms. Every node does this, without a lock.

use std::time::Duration;

use tokio::time::sleep;
use tracing::warn;

use super::fault::Fault;
use super::{Node, RETRY_INTERVAL, sweep};
use crate::kept::rules::is_idle;
use crate::kept::time::Time;

/// The pause after a search that has found too little. A search reads the index of every room.
const PAUSE: Duration = Duration::from_hours(1);

/// Evicts whenever the stream is full, for ever.
pub(super) async fn repeat(node: &Node) {
    loop {
        sleep(RETRY_INTERVAL).await;
        let free = node.space(node.statistics.bytes.get());
        if !node.statistics.is_ready() || !node.rules.needs_eviction(free) {
            continue;
        }
        match evict(node, node.now()).await {
            Ok(true) => {}
            Ok(false) => sleep(PAUSE).await,
            Err(error) => {
                warn!(%error, "the search for idle rooms has failed");
                sleep(PAUSE).await;
            }
        }
    }
}

/// Evicts rooms if the stream is full. Returns `false` if there are too few idle rooms.
pub(super) async fn evict(node: &Node, now: Time) -> Result<bool, Fault> {
    let stream = &node.stream;
    let at_first = free_bytes(node).await?;
    let mut eviction = node.rules.begin_eviction(at_first);
    if !eviction.is_needed_at(at_first) {
        return Ok(true);
    }
    for shard in 0..=u8::MAX {
        for room in stream.list(shard).await?.into_keys() {
            let index = stream.index(&room).await?.index;
            if index.exists() && is_idle(&index, now) {
                eviction.offer(room, &index);
            }
        }
    }
    for room in eviction.rooms() {
        // Ask each time, because other nodes may be evicting too.
        if !eviction.is_needed_at(free_bytes(node).await?) {
            break;
        }
        let version = stream.index(&room).await?;
        if version.index.exists() && is_idle(&version.index, now) {
            sweep::delete(node, &room, version).await?;
        }
    }
    Ok(eviction.is_enough())
}

async fn free_bytes(node: &Node) -> Result<u64, Fault> {
    Ok(node.space(node.stream.info().await?.state.bytes))
}
