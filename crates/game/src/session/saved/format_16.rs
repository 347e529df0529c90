//! Reads the game's part of a saved session of format 16. Its stage and its rounds have the present encoding. They are
//! followed by the hash of the final scores, and by the counts that are complete without a seal.

use alloc::vec::Vec;

use crate::commitment::SealHash;
use crate::delta::RoundDelta;
use crate::message::Verdict;
use crate::session::rounds::Labels;
use crate::stage::StageRecord;

pub(super) fn decode(data: &[u8]) -> Option<(Option<StageRecord>, Vec<RoundDelta>, Labels)> {
    let (stage, rounds, hash, complete): (_, _, Option<SealHash>, _) =
        postcard::from_bytes(data).ok()?;
    // The next host finds the missing counts again, as those that are neither sealed nor complete.
    let verdict = hash.map(|scores| Verdict { scores, missing: Vec::new(), complete });
    Some((stage, rounds, verdict.into()))
}
