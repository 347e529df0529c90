//! The [`History`] of the stream. The stream is one run, and its last sequence number is that run's number of changes.
//! One message has the run's id, and the histories that restores have joined into the stream. The stream's time of
//! creation would be no id, because NATS can change it at a restart.
//!
//! A stream that is rolled back, as with a snapshot of its disk, keeps its id. Its history looks complete again once it
//! has taken as many messages as it has lost, so a backup needs its [receipt](crate::kept::receipts) too.

use serde::{Deserialize, Serialize};

use super::fault::Fault;
use super::reader::ATTEMPTS;
use super::stream::Stream;
use crate::kept::history::{History, RunId};

/// The payload of the message, in postcard's encoding.
#[derive(Serialize, Deserialize)]
struct Record {
    run: RunId,
    joined: History,
}

impl Record {
    fn new() -> Self {
        Self { run: RunId::random(), joined: History::default() }
    }

    /// Returns the record, unless it is missing or damaged, and the sequence number for replacing it.
    async fn read(stream: &Stream) -> Result<(Option<Self>, u64), Fault> {
        let Some((payload, sequence)) = stream.history().await? else { return Ok((None, 0)) };
        Ok((postcard::from_bytes(&payload).ok(), sequence))
    }

    /// Returns `false` if the record has changed since it was read.
    async fn write(&self, stream: &Stream, sequence: u64) -> Result<bool, Fault> {
        let payload = postcard::to_allocvec(self).expect("plain data is always encodable");
        stream.replace_history(sequence, payload).await
    }
}

/// The history of a stream that has reached `last_sequence`. It is empty until [`begin`] or [`join`] has succeeded.
pub(super) async fn read(stream: &Stream, last_sequence: u64) -> Result<History, Fault> {
    let (Some(Record { run, joined: mut history }), _) = Record::read(stream).await? else {
        return Ok(History::default());
    };
    history.raise(run, last_sequence);
    Ok(history)
}

/// The stream's own run, if it has one yet.
pub(super) async fn run(stream: &Stream) -> Result<Option<RunId>, Fault> {
    let (record, _) = Record::read(stream).await?;
    Ok(record.map(|record| record.run))
}

/// Gives the stream an id, unless it has one.
pub(super) async fn begin(stream: &Stream) -> Result<(), Fault> {
    if let (None, sequence) = Record::read(stream).await? {
        // After a conflict, the stream has the id that another node has chosen.
        Record::new().write(stream, sequence).await?;
    }
    Ok(())
}

/// Records that the stream has got all rooms of a store with the history `other`. `sequence_before` is the stream's last
/// sequence number before it got them.
pub(super) async fn join(
    stream: &Stream,
    other: &History,
    sequence_before: u64,
) -> Result<(), Fault> {
    for _ in 0..ATTEMPTS {
        let (record, sequence) = Record::read(stream).await?;
        let mut record = record.unwrap_or_else(Record::new);
        if other.changes(record.run) > sequence_before {
            // The stream was rolled back, so its next sequence numbers already stand for other changes.
            record.run = RunId::random();
        }
        record.joined.join(other);
        if record.write(stream, sequence).await? {
            return Ok(());
        }
    }
    Err(Fault::Restless)
}
