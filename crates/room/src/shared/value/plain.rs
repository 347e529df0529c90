//! A state that is any lattice, with its encoding and a bound on its size.

use alloc::borrow::Cow;
use alloc::sync::Arc;
use core::hash::Hasher;

use fnv::FnvHasher;
use seesaw_protocol::peer::DecodeError;

use super::{Author, Edit, State, UndoStep, Value};
use crate::shared::error::Error;
use crate::shared::{frame, limits};

/// A lattice can't say what another one lacks, so two pages exchange their whole states unless the hashes are equal.
#[derive(Debug)]
pub struct Plain<T> {
    state: T,
    /// The cached encoding of the present state, shared by the links that send it.
    encoded: Option<Arc<[u8]>>,
    /// An upper bound of the encoded size: the length of the last encoding plus that of all deltas since. A join is no
    /// larger than its parts together.
    size_bound: usize,
}

impl<T: State> Default for Plain<T> {
    fn default() -> Self {
        let mut value = Self { state: T::default(), encoded: None, size_bound: 0 };
        // Encoding the empty state initialises `size_bound`.
        value.encoded();
        value
    }
}

impl<T> Plain<T> {
    pub(in crate::shared) const fn lattice(&self) -> &T {
        &self.state
    }
}

impl<T: State> Value for Plain<T> {
    type State = T;
    type Delta = T;

    const HAS_SUMMARIES: bool = false;

    fn state(&self) -> &T {
        &self.state
    }

    fn copy(&self) -> Self {
        Self { state: self.state.clone(), encoded: None, size_bound: self.size_bound }
    }

    fn encoded(&mut self) -> Arc<[u8]> {
        let encoded = self.encoded.get_or_insert_with(|| frame::encode(&self.state).into());
        self.size_bound = encoded.len();
        Arc::clone(encoded)
    }

    fn size(&self) -> usize {
        self.size_bound
    }

    fn as_delta(&self) -> &T {
        &self.state
    }

    fn size_of(delta: &T) -> usize {
        frame::encode(delta).len()
    }

    /// The whole delta, if any part of it is new.
    fn missing(known: &T, delta: &T) -> Option<T> {
        let is_new = known.clone().merge(delta);
        is_new.then(|| delta.clone())
    }

    fn hash(&mut self) -> u64 {
        let mut hasher = FnvHasher::default();
        hasher.write(&self.encoded());
        hasher.finish()
    }

    /// The first payload for a peer: the whole state, or an empty delta if the peer's hash shows the same state.
    fn opening(&mut self, peers_hash: u64) -> Arc<[u8]> {
        if peers_hash == self.hash() { frame::encode(&T::default()).into() } else { self.encoded() }
    }

    /// The whole state, because an arbitrary lattice can't work out which part a peer is missing.
    fn lacking(&self, _: &[u8]) -> Result<T, DecodeError> {
        Ok(self.state.clone())
    }

    fn merge<'a>(
        &mut self,
        delta: &'a T,
        delta_bytes: usize,
        limit: usize,
    ) -> Result<Option<Cow<'a, T>>, Error> {
        if self.size_bound + delta_bytes <= limit {
            // The result is certain to fit, so merge in place.
            let has_changed = self.state.merge(delta);
            if !has_changed {
                return Ok(None);
            }
            self.encoded = None;
            self.size_bound += delta_bytes;
        } else {
            // The result may be too large, so merge into a copy and measure that.
            let mut state = self.state.clone();
            let has_changed = state.merge(delta);
            if !has_changed {
                return Ok(None);
            }
            let encoded = frame::encode(&state);
            // A state that is over the limit already may still change, as long as it does not grow.
            let allowed_bytes = limit.max(self.encoded().len());
            if encoded.len() > allowed_bytes {
                return Err(Error::StateTooLarge);
            }
            self.state = state;
            self.size_bound = encoded.len();
            self.encoded = Some(encoded.into());
        }
        Ok(Some(Cow::Borrowed(delta)))
    }

    /// Lets `edit` fill in an empty delta, and merges that. Returns the delta if it has changed the state.
    fn edit(&mut self, _: Author, _: UndoStep, edit: Edit<'_, T>) -> Result<Option<T>, Error> {
        let mut delta = T::default();
        edit(&mut delta)?;
        let delta_bytes = frame::encode_checked(&delta).ok_or(Error::Encoding)?.len();
        let has_changed = self.merge(&delta, delta_bytes, limits::STATE_BYTES)?.is_some();
        Ok(has_changed.then_some(delta))
    }
}
