//! The changes that one store may lack.

use crate::shared::value::State;

#[derive(Debug, Default)]
pub(super) struct Unsent<D> {
    /// The join of the changes.
    delta: Option<D>,
    /// Whether this page is responsible for storing some of the changes, because no other page can be expected to.
    is_own: bool,
    /// The changes of other pages that have waited longest. While a friend types, the store always lacks her last
    /// letters, so only these show whether she stores her changes.
    oldest: Option<D>,
}

impl<D: State> Unsent<D> {
    pub(super) const fn delta(&self) -> Option<&D> {
        self.delta.as_ref()
    }

    pub(super) const fn is_own(&self) -> bool {
        self.is_own
    }

    /// Whether the store still lacks the changes of other pages that have waited longest.
    pub(super) const fn has_oldest(&self) -> bool {
        self.oldest.is_some()
    }

    pub(super) fn add(&mut self, delta: &D, is_own: bool) {
        self.is_own |= is_own;
        if let Some(unsent) = &mut self.delta {
            unsent.merge(delta);
        } else {
            self.delta = Some(delta.clone());
            self.renew_oldest();
        }
    }

    /// Keeps only what the store lacks. `absorb` returns that part of a delta, and counts it as stored from then on.
    pub(super) fn keep_lacking(&mut self, mut absorb: impl FnMut(D) -> Option<D>) {
        self.oldest = self.oldest.take().and_then(&mut absorb);
        self.delta = self.delta.take().and_then(&mut absorb);
        if let Some(oldest) = &self.oldest {
            self.delta.get_or_insert_default().merge(oldest);
        }
        if self.delta.is_none() {
            self.is_own = false;
        }
    }

    /// Once the oldest changes are stored, the remaining ones take their place.
    pub(super) fn renew_oldest(&mut self) {
        if self.oldest.is_none() && !self.is_own {
            self.oldest.clone_from(&self.delta);
        }
    }
}
