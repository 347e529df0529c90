//! The [`Receipts`] of the stream. They have a message of their own, because a node of version 0.1.16 would drop them
//! from the message of the history.

use async_nats::jetstream::stream::DiscardPolicy;

use super::fault::Fault;
use super::history;
use super::reader::ATTEMPTS;
use super::stream::Stream;
use crate::kept::history::History;
use crate::kept::receipts::{Proof, Receipt, Receipts};

/// Returns the receipts, and the sequence number for replacing them. A damaged message counts as no receipts.
pub(super) async fn read(stream: &Stream) -> Result<(Receipts, u64), Fault> {
    let Some((payload, sequence)) = stream.receipts().await? else {
        return Ok((Receipts::default(), 0));
    };
    Ok((Receipts::decode(&payload).unwrap_or_default(), sequence))
}

/// Records that the stream has got all rooms of a store with the receipts `other`.
pub(super) async fn join(stream: &Stream, other: &Receipts) -> Result<(), Fault> {
    for _ in 0..ATTEMPTS {
        let (held, sequence) = read(stream).await?;
        let mut joined = held.clone();
        joined.join(other);
        if joined == held || stream.replace_receipts(sequence, joined.encode()).await? {
            return Ok(());
        }
    }
    Err(Fault::Restless)
}

/// Leaves a backup's receipt. `history` and `receipts` are what the stream had when the copy began. Fails with
/// [`Fault::RolledBack`] if the stream has lost any of that since.
pub(super) async fn leave(
    stream: &Stream,
    history: &History,
    receipts: &Receipts,
) -> Result<Receipt, Fault> {
    for _ in 0..ATTEMPTS {
        let (mut held, sequence) = read(stream).await?;
        let info = stream.info().await?;
        let seen = history::read(stream, info.state.last_sequence).await?;
        if !seen.has_seen(history) || held.prove(receipts) == Proof::Unseen {
            return Err(Fault::RolledBack);
        }
        if info.config.discard != DiscardPolicy::New {
            // At its limit, the stream would discard a room to make space for the receipt.
            return Err(Fault::DiscardsOld);
        }
        let receipt = held.issue();
        held.insert(receipt);
        if stream.replace_receipts(sequence, held.encode()).await? {
            return Ok(receipt);
        }
    }
    Err(Fault::Restless)
}
