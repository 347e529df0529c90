//! The changes that one store lacks, as far as this page knows.
//!
//! A friend's change waits, because the friend will probably store it. If the store still lacks it after the wait, it
//! becomes this page's own.

use core::time::Duration;

use seesaw_protocol::time::Instant;

use crate::shared::value::{State, Value};

#[derive(Debug)]
pub(super) struct Unsent<D> {
    /// The changes that this page must store, because no other page can be expected to.
    own: Option<D>,
    /// The friends' changes that have waited longest, and the end of their wait. While a friend types, the store always
    /// lacks her last letters, so only these show whether she stores her changes.
    oldest: Option<(D, Instant)>,
    /// The friends' changes that have come after the `oldest`.
    later: Option<D>,
    /// How long friends' changes wait.
    wait: Duration,
}

impl<D: State> Unsent<D> {
    pub(super) const fn new(wait: Duration) -> Self {
        Self { own: None, oldest: None, later: None, wait }
    }

    pub(super) const fn own(&self) -> Option<&D> {
        self.own.as_ref()
    }

    pub(super) const fn has_friends(&self) -> bool {
        self.oldest.is_some()
    }

    /// The join of the friends' changes.
    pub(super) fn friends(&self) -> Option<D> {
        let mut friends = self.later.clone();
        join(&mut friends, &self.oldest.as_ref()?.0);
        friends
    }

    /// From when on the changes need a request. `None` if the store lacks nothing.
    pub(super) fn due(&self) -> Option<Instant> {
        if self.own.is_some() {
            return Some(Instant::default());
        }
        self.oldest.as_ref().map(|(_, due)| *due)
    }

    pub(super) fn add_own(&mut self, delta: &D) {
        join(&mut self.own, delta);
    }

    pub(super) fn add_friends(&mut self, now: Instant, delta: &D) {
        if self.wait.is_zero() {
            self.add_own(delta);
        } else if self.oldest.is_some() {
            join(&mut self.later, delta);
        } else {
            self.oldest = Some((delta.clone(), now + self.wait));
        }
    }

    pub(super) const fn take_own(&mut self) -> Option<D> {
        self.own.take()
    }

    /// Keeps only what is missing from the `stored` state, which a request that began at `asked_at` has shown.
    pub(super) fn keep_missing<V: Value<Delta = D>>(
        &mut self,
        stored: &D,
        asked_at: Instant,
        now: Instant,
    ) {
        self.own = self.own.take().and_then(|own| V::missing(stored, &own));
        let Some((oldest, due)) = self.oldest.take() else { return };
        let later = self.later.take().and_then(|later| V::missing(stored, &later));

        match V::missing(stored, &oldest) {
            None => self.oldest = later.map(|later| (later, now + self.wait)),
            Some(oldest) if asked_at < due => {
                self.oldest = Some((oldest, due));
                self.later = later;
            }
            Some(oldest) => {
                log::debug!("this page stores changes of others, which the server still lacks");
                for delta in [Some(oldest), later].iter().flatten() {
                    self.add_own(delta);
                }
            }
        }
    }
}

/// Joins `delta` into `sum`.
pub(super) fn join<D: State>(sum: &mut Option<D>, delta: &D) {
    match sum {
        Some(sum) => _ = sum.merge(delta),
        None => *sum = Some(delta.clone()),
    }
}
