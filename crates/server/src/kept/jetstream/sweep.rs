//! Removes expired rooms from the stream, and chunks that no index lists. Every node does so, and needs no lock.

use std::collections::BTreeSet;
use std::time::Duration;

use tokio::time::sleep;
use tracing::warn;

use super::stream::{Fault, Version};
use super::{Node, RETRY_INTERVAL};
use crate::kept::index::{Index, RoomKey, now_s};

/// The time between two sweeps. A sweep lists the whole stream.
const INTERVAL: Duration = Duration::from_hours(12);

/// How old an unlisted chunk must be before it is removed, because it may belong to an upload that is under way. An
/// upload takes seconds. The rest allows for clocks of NATS and of a node that are set to different time zones.
const UNLISTED_S: u64 = 2 * 86_400;

/// Sweeps at the start and then regularly, for ever.
pub(super) async fn repeat(node: &Node) {
    loop {
        while !node.statistics.is_ready() {
            sleep(RETRY_INTERVAL).await;
        }
        if let Err(error) = sweep(node, now_s()).await {
            warn!(%error, "the search for expired rooms has failed");
        }
        sleep(INTERVAL).await;
    }
}

async fn sweep(node: &Node, now_s: u64) -> Result<(), Fault> {
    for shard in 0..=u8::MAX {
        for (room, chunks) in node.stream.list(shard).await? {
            match sweep_room(node, &room, chunks, now_s).await {
                Err(error @ Fault::Index(_)) => warn!(%error, "a kept room is left as it is"),
                swept => swept?,
            }
        }
    }
    Ok(())
}

/// `chunks` are the subjects that the room had before its index is read here.
async fn sweep_room(
    node: &Node,
    room: &RoomKey,
    chunks: Vec<String>,
    now_s: u64,
) -> Result<(), Fault> {
    let stream = &node.stream;
    let Version { index, sequence } = stream.index(room).await?;
    let listed: BTreeSet<_> =
        index.pieces.iter().flat_map(|entry| stream.chunk_subjects(room, entry)).collect();
    for chunk in chunks.iter().filter(|chunk| !listed.contains(*chunk)) {
        stream.remove_older(chunk, now_s.saturating_sub(UNLISTED_S)).await?;
    }
    if sequence == 0 || !node.rules.is_expired(&index, now_s) {
        return Ok(());
    }
    // Emptying the room is a change like any other, so it fails if a page opens the room meanwhile.
    if let Some(emptied) = stream.replace_index(room, sequence, &Index::default()).await? {
        node.statistics.expired.inc_by(index.exists().into());
        for entry in &index.pieces {
            stream.remove_piece(room, entry).await?;
        }
        stream.remove(emptied).await?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::process::Stdio;
    use std::sync::Arc;

    use tokio::io::{AsyncBufReadExt, BufReader};
    use tokio::process::Command;

    use super::*;
    use crate::http::health::Readiness;
    use crate::kept::Statistics;
    use crate::kept::index::Entry;
    use crate::kept::jetstream::stream::Stream;
    use crate::kept::rules::Rules;
    use crate::kept::rules::tests::{DAY_S, LIMITS};

    #[tokio::test]
    async fn what_a_crash_left_is_removed_and_an_upload_under_way_is_not() {
        let folder = tempfile::tempdir().unwrap();
        let mut command = Command::new("nats-server");
        command
            .args(["--addr=127.0.0.1", "--port=-1", "--jetstream", "--store_dir"])
            .arg(folder.path());
        let Ok(mut nats) = command.stderr(Stdio::piped()).kill_on_drop(true).spawn() else {
            return left_out::because("there is no nats-server on PATH");
        };
        let mut log = BufReader::new(nats.stderr.take().unwrap()).lines();
        let client = loop {
            let line = log.next_line().await.unwrap().unwrap();
            if let Some((_, address)) = line.split_once("client connections on ") {
                break async_nats::connect(address).await.unwrap();
            }
        };
        let statistics = Arc::new(Statistics::new(0, false, Readiness::default()));
        let node = Node::new(Stream::new(client, "test").await, Rules::new(LIMITS), statistics);
        node.stream.prepare(None, true).await.unwrap();

        let (room, now_s) = ([200; 32], now_s());
        let [listed, unlisted] = [1, 2].map(|upload| Entry { id: [0; 16], bytes: 1, upload });
        for entry in [listed, unlisted] {
            node.stream.upload(&room, &entry, &[7]).await.unwrap();
        }
        let index = Index { renewed_s: now_s, pieces: vec![listed] };
        assert!(node.stream.replace_index(&room, 0, &index).await.unwrap().is_some());
        for (days, expected) in [(0, [true, true]), (3, [true, false]), (12, [false, false])] {
            sweep(&node, now_s + days * DAY_S).await.unwrap();
            let has = async |entry| node.stream.piece(&room, &entry).await.unwrap().is_some();
            assert_eq!([has(listed).await, has(unlisted).await], expected, "{days}");
        }
        assert_eq!(node.stream.list(200).await.unwrap().len(), 0);
    }
}
