//! Proves that a stream has all that a backup has.
//!
//! The [`History`](super::history::History) counts a stream's changes by their sequence numbers. A stream that is rolled
//! back, as with a snapshot of its disk, uses those numbers again for other changes. So after a backup has copied the
//! stream, it leaves a random *receipt* in the stream, and records that receipt too. Any state of the stream with the
//! receipt is later than the copy. Backups carry their store's receipts, and a complete restore joins them into its
//! target.
//!
//! - A receipt is written after the copy and before the backup gets its name. So a backup that dies at any point leaves
//!   at most a receipt that nobody asks for.
//! - No backup removes the receipt that another backup needs, so any number of jobs can share a stream. Only age
//!   removes a receipt, and a backup of that age is [unproven](Proof::Unknown) rather than refused.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// How many receipts a store remembers, in 45 kB. That is half a year of hourly backups.
const RECEIPTS: usize = 4_096;

/// The mark of one backup of a stream. Receipts are ordered by age.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) struct Receipt {
    /// Greater than the numbers of all receipts that the stream had.
    number: u64,
    random: [u8; 8],
    /// Whether the stream has confirmed the receipt. If not, even a sound stream lacks it.
    is_written: bool,
}

impl Receipt {
    /// This receipt for a backup that could not write it.
    pub(super) const fn unwritten(self) -> Self {
        Self { is_written: false, ..self }
    }
}

/// What the receipts say about a store and a backup. The variants go from the best to the worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Proof {
    /// The store has seen the backup.
    Seen,
    /// The backup's receipt was never written, or is too old.
    Unknown,
    /// The store lacks a receipt that it would have if it had seen the backup.
    Unseen,
}

/// The newest [`RECEIPTS`] receipts that a store or a backup has seen.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Receipts(BTreeSet<Receipt>);

impl Receipts {
    pub(super) fn decode(bytes: &[u8]) -> Option<Self> {
        postcard::from_bytes(bytes).ok()
    }

    pub(super) fn encode(&self) -> Vec<u8> {
        postcard::to_allocvec(self).expect("plain data is always encodable")
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// A new receipt, which is newer than all of these.
    pub(super) fn issue(&self) -> Receipt {
        let number = self.0.last().map_or(0, |newest| newest.number.saturating_add(1));
        let (high, low) = Uuid::new_v4().as_u64_pair();
        // Each half of a UUID has some fixed bits.
        Receipt { number, random: (high ^ low).to_le_bytes(), is_written: true }
    }

    pub(super) fn insert(&mut self, receipt: Receipt) {
        self.0.insert(receipt);
        if self.0.len() > RECEIPTS {
            self.0.pop_first();
        }
    }

    pub(super) fn join(&mut self, other: &Self) {
        for receipt in &other.0 {
            self.insert(*receipt);
        }
    }

    /// Whether a store with these receipts has seen a backup with the receipts `backup`.
    pub(super) fn prove(&self, backup: &Self) -> Proof {
        let proof = |receipt: &Receipt| {
            if self.0.contains(receipt) {
                Proof::Seen
            } else if self.has_forgotten(receipt) {
                // The newest receipt vouches for the older ones.
                if backup.0.last() == Some(receipt) { Proof::Unknown } else { Proof::Seen }
            } else if receipt.is_written {
                Proof::Unseen
            } else {
                Proof::Unknown
            }
        };
        backup.0.iter().map(proof).max().unwrap_or(Proof::Seen)
    }

    /// Whether a receipt is too old to be among these.
    fn has_forgotten(&self, receipt: &Receipt) -> bool {
        self.0.len() >= RECEIPTS && self.0.first().is_some_and(|oldest| receipt < oldest)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Leaves the receipts of `count` backups in a stream.
    fn back_up(stream: &mut Receipts, count: usize) {
        for _ in 0..count {
            stream.insert(stream.issue());
        }
    }

    #[test]
    fn a_rolled_back_stream_is_unseen_after_other_backups_until_it_is_restored() {
        for before in [0, 3, RECEIPTS - 1, 2 * RECEIPTS] {
            let mut stream = Receipts::default();
            back_up(&mut stream, before);
            let mut rolled_back = stream.clone();
            back_up(&mut stream, 2);
            let backup = stream.clone();

            for _ in 0..5 {
                assert_eq!(stream.prove(&backup), Proof::Seen, "{before}");
                assert_eq!(rolled_back.prove(&backup), Proof::Unseen, "{before}");
                back_up(&mut stream, 1);
                back_up(&mut rolled_back, 1);
            }

            rolled_back.join(&backup);
            assert_eq!(rolled_back.prove(&backup), Proof::Seen, "{before}");
        }
    }

    #[test]
    fn the_receipts_are_bounded_and_a_backup_beyond_the_bound_is_not_refused() {
        let mut stream = Receipts::default();
        back_up(&mut stream, 10);
        let yearly = stream.clone();

        back_up(&mut stream, RECEIPTS - 1);
        assert_eq!(stream.prove(&yearly), Proof::Seen);
        back_up(&mut stream, 1);
        assert_eq!(stream.prove(&yearly), Proof::Unknown);

        assert!(stream.encode().len() < 46_000);
    }

    #[test]
    fn only_a_store_that_has_restored_a_backup_proves_its_unwritten_receipt() {
        let mut stream = Receipts::default();
        back_up(&mut stream, 1);
        let mut backup = stream.clone();
        backup.insert(stream.issue().unwritten());

        assert_eq!(stream.prove(&backup), Proof::Unknown);
        assert_eq!(Receipts::default().prove(&backup), Proof::Unseen);
        stream.join(&backup);
        assert_eq!(stream.prove(&backup), Proof::Seen);
    }

    #[test]
    fn receipts_keep_their_bytes() {
        let receipts = Receipts([Receipt { number: 300, random: [7; 8], is_written: true }].into());
        let bytes = [&[1, 0xac, 2][..], &[7; 8], &[1]].concat();
        assert_eq!(receipts.encode(), bytes);
        assert_eq!(Receipts::decode(&bytes), Some(receipts));
    }
}
