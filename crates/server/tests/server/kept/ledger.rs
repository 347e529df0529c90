//! Keeps a ledger of the changes that a real cluster has confirmed, while the stream's leader is killed again and
//! again.
//!
//! # Method
//!
//! Two nodes use three real NATS servers. Eight writers add and compact changes in four rooms, and never resend a lost
//! change. The stream's leader is killed six times.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures_util::future::join_all;
use seesaw_protocol::kept::{Piece, PieceId, Request};
use tokio::time::{MissedTickBehavior, interval, timeout};
use uuid::Uuid;

use super::Node;
use super::jetstream::{Bus, STREAM};
use crate::nodes::{newest_nats, version_of};

const ROOMS: u8 = 4;
const KILLS: usize = 6;

/// How many changes are confirmed between two steps of the test.
const CHANGES: usize = 80;

/// How long the cluster may take to recover. NATS can hold on to a lost message's id for two minutes.
const RECOVERY: Duration = Duration::from_mins(3);

/// How long a restarted NATS server may take to catch up. It usually needs a few seconds.
const REJOINING: Duration = Duration::from_secs(30);

/// Each change is a random id.
type Changes = BTreeSet<PieceId>;

#[derive(Default)]
struct Ledger {
    confirmed: RefCell<[Changes; ROOMS as usize]>,
    /// The confirmed changes that a room has lacked at any later change.
    lost: RefCell<Changes>,
}

impl Ledger {
    fn count(&self) -> usize {
        self.confirmed.borrow().iter().map(Changes::len).sum()
    }

    async fn until_more_are_confirmed(&self) {
        let goal = self.count() + CHANGES;
        until(async || (self.count() >= goal).then_some(())).await;
    }
}

/// The result is of interest even if the cluster does not recover.
impl Drop for Ledger {
    fn drop(&mut self) {
        println!("{} of {} confirmed changes are lost", self.lost.borrow().len(), self.count());
    }
}

/// Unlike a page, a writer never writes again what the server has lost.
struct Writer<'a> {
    node: &'a Node,
    room: u8,
    pieces: BTreeMap<PieceId, Vec<u8>>,
}

impl Writer<'_> {
    fn changes(&self) -> Changes {
        self.pieces.values().flat_map(|bytes| bytes.as_chunks().0).copied().collect()
    }

    /// Adds a new change, and compacts a room of several pieces. Returns `None` after a refusal.
    async fn write(&mut self, ledger: &Ledger) -> Option<()> {
        let room = usize::from(self.room);
        let id = Uuid::new_v4().into_bytes();
        let expected = ledger.confirmed.borrow()[room].clone();
        let known: Vec<_> = self.pieces.keys().copied().collect();
        let (delete, joined) =
            if known.len() > 4 { (known.clone(), self.changes()) } else { Default::default() };
        let bytes = joined.into_iter().chain([id]).flatten().collect();
        let request = Request { known, add: Some(Piece { id, bytes }), delete };
        let response = self.node.ask(self.room, &request).await;
        if response.refusal.is_some() {
            self.pieces.clear();
            return None;
        }
        self.pieces.retain(|id, _| !response.gone.contains(id));
        let new = response.pieces.into_iter().chain(request.add);
        self.pieces.extend(new.map(|piece| (piece.id, piece.bytes)));
        ledger.confirmed.borrow_mut()[room].insert(id);
        ledger.lost.borrow_mut().extend(expected.difference(&self.changes()));
        Some(())
    }
}

/// Asks until there is an answer.
pub(super) async fn until<T>(mut ask: impl AsyncFnMut() -> Option<T>) -> T {
    let mut pace = interval(Duration::from_millis(50));
    pace.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let asking = async {
        loop {
            pace.tick().await;
            if let Some(answer) = ask().await {
                return answer;
            }
        }
    };
    timeout(RECOVERY, asking).await.expect("the cluster recovers")
}

async fn kill_leaders(cluster: &mut [Bus; 3], ledger: &Ledger) {
    let context = cluster[0].context().await;
    let leader_of_all = async || {
        let stream = context.get_stream(STREAM).await.ok()?;
        let group = stream.cached_info().cluster.as_ref()?;
        // Two servers confirm changes while the third is still rejoining. A kill at that time is a second failure, after
        // which NATS may elect no leader.
        if group.replicas.iter().filter(|replica| replica.current).count() < 2 {
            return None;
        }
        group.leader.as_ref()?.strip_prefix('n')?.parse().ok()
    };
    for _ in 0..KILLS {
        ledger.until_more_are_confirmed().await;
        let leader: usize = until(leader_of_all).await;
        cluster[leader].nats.process.kill().expect("it runs");
        ledger.until_more_are_confirmed().await;
        cluster[leader].nats.restart().expect("it starts");
        // After a kill, NATS 2.10.27 occasionally starts without ever rejoining the stream.
        if timeout(REJOINING, until(leader_of_all)).await.is_err() {
            println!("n{leader} has not rejoined, and is restarted once more");
            cluster[leader].nats.process.kill().expect("it runs");
            cluster[leader].nats.restart().expect("it starts");
        }
    }
}

mod slow {
    use super::*;

    #[tokio::test]
    async fn no_confirmed_change_is_lost_when_leaders_are_killed() {
        let program = newest_nats();
        if version_of(program) < vec![2, 10, 27] {
            return harness::skip::because("there is no nats-server 2.10.27 or newer on PATH");
        }
        let mut cluster = Bus::cluster(program).await.expect("the program exists");
        let nodes = join_all(cluster[..2].iter().map(|bus| bus.node(&[]))).await;
        let ledger = Ledger::default();
        let writers = || {
            let at = |node| (0..ROOMS).map(move |room| Writer { node, room, pieces: [].into() });
            nodes.iter().flat_map(at)
        };
        let write_for_ever = async |mut writer: Writer<'_>| loop {
            until(async || writer.write(&ledger).await).await;
        };
        tokio::select! {
            () = kill_leaders(&mut cluster, &ledger) => {}
            _ = join_all(writers().map(write_for_ever)) => {}
        }
        for mut newcomer in writers() {
            until(async || newcomer.write(&ledger).await).await;
        }
        assert_eq!(ledger.lost.borrow().len(), 0);
    }
}
