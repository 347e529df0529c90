//! The shared state, with its encoding and a bound on its size.

use alloc::sync::Arc;
use core::hash::Hasher;

use fnv::FnvHasher;

use super::{State, frame};

/// The state would be too large.
#[derive(Debug)]
pub(super) struct TooLarge;

/// A state that only merges can change.
#[derive(Debug)]
pub(super) struct Value<T> {
    state: T,
    /// How many merges have raised the state.
    version: u64,
    /// The encoding of the present state, once somebody has needed it. The links that send it share it.
    encoded: Option<Arc<[u8]>>,
    /// The length of the last encoding plus that of all deltas since. A join is no larger than its parts together.
    most_bytes: usize,
}

impl<T: State> Value<T> {
    pub(super) fn new(state: T) -> Self {
        let mut value = Self { state, version: 0, encoded: None, most_bytes: 0 };
        value.encoded();
        value
    }

    pub(super) const fn state(&self) -> &T {
        &self.state
    }

    pub(super) const fn version(&self) -> u64 {
        self.version
    }

    pub(super) fn encoded(&mut self) -> Arc<[u8]> {
        let encoded = self.encoded.get_or_insert_with(|| frame::encode(&self.state).into());
        self.most_bytes = encoded.len();
        Arc::clone(encoded)
    }

    pub(super) fn hash(&mut self) -> u64 {
        let mut hasher = FnvHasher::default();
        hasher.write(&self.encoded());
        hasher.finish()
    }

    /// Merges a delta whose encoding has so many `bytes`, and returns whether that raised the state. The state stays
    /// as it is if it would grow beyond `limit`. Only near the limit does that need a copy and an encoding.
    pub(super) fn merge(
        &mut self,
        delta: &T,
        bytes: usize,
        limit: usize,
    ) -> Result<bool, TooLarge> {
        if self.most_bytes + bytes <= limit {
            if !self.state.merge(delta) {
                return Ok(false);
            }
            (self.encoded, self.most_bytes) = (None, self.most_bytes + bytes);
        } else {
            let mut state = self.state.clone();
            if !state.merge(delta) {
                return Ok(false);
            }
            let encoded = frame::encode(&state);
            if encoded.len() > limit.max(self.encoded().len()) {
                return Err(TooLarge);
            }
            (self.state, self.most_bytes) = (state, encoded.len());
            self.encoded = Some(encoded.into());
        }
        self.version += 1;
        Ok(true)
    }
}
