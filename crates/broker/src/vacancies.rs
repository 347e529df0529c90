//! Remembers the join codes that were in use within the last [`CODE_MEMORY`]. Asking for such a code does not count as
//! a wrong guess.

use core::time::Duration;
use std::collections::{BTreeMap, BTreeSet};

use seesaw_protocol::time::Instant;

use crate::ids::PeerId;
use crate::limits::{CODE_MEMORY, VACANT_CODES};

/// Invariant: `order` holds each code of `lost_at` once, with its time.
#[derive(Debug, Default)]
pub(crate) struct Vacancies {
    lost_at: BTreeMap<PeerId, Instant>,
    order: BTreeSet<(Instant, PeerId)>,
}

impl Vacancies {
    pub(crate) fn insert(&mut self, now: Instant, code: &PeerId) {
        if let Some(earlier) = self.lost_at.insert(code.clone(), now) {
            self.order.remove(&(earlier, code.clone()));
        }
        self.order.insert((now, code.clone()));
        while let Some((lost_at, oldest)) = self.order.first()
            && (*lost_at + CODE_MEMORY <= now || self.order.len() > VACANT_CODES)
        {
            self.lost_at.remove(oldest);
            self.order.pop_first();
        }
    }

    /// Whether a code has lost a holder less than `span` ago.
    pub(crate) fn began_within(&self, now: Instant, code: &str, span: Duration) -> bool {
        self.lost_at.get(code).is_some_and(|&lost_at| now < lost_at + span)
    }
}
