//! A state that is a plain lattice, which its users change with deltas.

use core::time::Duration;
use std::collections::BTreeMap;

use delta_crdt::{LwwRegister, Max, PnCounter, lattice};
use practice::random::Rng;
use seesaw_protocol::id::Replica;
use seesaw_protocol::time::Instant;
use serde::{Deserialize, Serialize};

use super::ledger::{Modelled, Session};

lattice! {
    /// A counter, at most one blob for each page, and a register that is has the session's stamps.
    #[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
    pub(crate) struct Board {
        counter: PnCounter<Replica>,
        blobs: BTreeMap<Replica, Max<String>>,
        topic: LwwRegister<Duration, usize>,
    }
}

#[derive(Debug, Default)]
pub(crate) struct Record {
    /// The increments and the decrements of each replica.
    counts: BTreeMap<Replica, (u64, u64)>,
    /// The length of each replica's blob.
    blobs: BTreeMap<Replica, usize>,
    /// The author of each write to the register, and the value that its page showed before. The nth write writes n.
    writes: Vec<(Replica, usize)>,
}

impl Modelled for Board {
    type Record = Record;
    type Changes = Self;

    fn change(
        record: &mut Record,
        (session, now): (&mut Session<Self>, Instant),
        rng: &mut Rng,
        bytes: usize,
    ) -> Result<(), String> {
        let me = session.room().view().identity.me;
        let mut delta = Self::default();
        let Self { counter, blobs, topic } = session.state();
        let mut expected_topic = *topic.value();
        match rng.below(80) {
            0 if !blobs.contains_key(&me) && blobs.len() < 4 => {
                let blob = "x".repeat(rng.index(bytes));
                record.blobs.insert(me, blob.len());
                delta.blobs.insert(me, Max::new(blob));
            }
            0..8 => {
                record.writes.push((me, expected_topic));
                expected_topic = record.writes.len();
                delta.topic = LwwRegister::new(session.stamp(now), expected_topic);
            }
            draw => {
                let made = record.counts.entry(me).or_default();
                let shown = counter.counts(&me);
                let step = if draw < 55 { (1, 0) } else { (0, 1) };
                *made = (made.0 + step.0, made.1 + step.1);
                delta.counter.raise(me, shown.0 + step.0, shown.1 + step.1);
            }
        }
        session.merge(now, &delta).map_err(|error| format!("refused its user: {error}"))?;
        let is_shown = *session.state().topic.value() == expected_topic;
        if is_shown { Ok(()) } else { Err("ignores a write of its own user".into()) }
    }

    fn changes(&self, _: &Record, by: Option<Replica>) -> Self {
        let Some(by) = by else { return self.clone() };
        let (up, down) = self.counter.counts(&by);
        let blobs = self.blobs.get(&by).map(|blob| (by, blob.clone())).into_iter().collect();
        Self { counter: [(by, up, down)].into_iter().collect(), blobs, ..Self::default() }
    }

    fn check(&self, record: &Record) -> Result<(), String> {
        for (replica, up, down) in &self.counter {
            let made = record.counts.get(replica).copied().unwrap_or_default();
            if up > made.0 || down > made.1 {
                return Err(format!("counts more for {replica:?} than its user did"));
            }
        }
        Ok(())
    }

    fn check_end(&self, record: &Record, due: &dyn Fn(Replica) -> bool) -> Result<(), String> {
        let counts = record.counts.iter().filter(|(it, made)| self.counter.counts(it) != **made);
        let length = |replica| self.blobs.get(replica).map(|blob| blob.value().len());
        let blobs = record.blobs.iter().filter(|(it, made)| length(it) != Some(**made));
        let writes = record.writes.iter().filter(|(_, replaced)| replaced == self.topic.value());
        let lacking = counts.map(|it| *it.0).chain(blobs.map(|it| *it.0));
        match lacking.chain(writes.map(|it| it.0)).find(|&replica| due(replica)) {
            Some(replica) => Err(format!("lacks changes of {replica:?}")),
            None => Ok(()),
        }
    }
}
