//! A state that is any lattice, with its encoding and a bound on its size.

use alloc::borrow::Cow;
use alloc::sync::Arc;
use core::hash::Hasher;

use fnv::FnvHasher;
use protocol::peer::DecodeError;

use super::{Author, Edit, State, Value};
use crate::shared::error::Error;
use crate::shared::{frame, limits};

/// A lattice can't say what another one lacks, so two pages exchange their whole states unless the hashes are equal.
#[derive(Debug)]
pub struct Plain<T> {
    state: T,
    /// The encoding of the present state, once somebody has needed it. The links that send it share it.
    encoded: Option<Arc<[u8]>>,
    /// The length of the last encoding plus that of all deltas since. A join is no larger than its parts together.
    most_bytes: usize,
}

impl<T: State> Default for Plain<T> {
    fn default() -> Self {
        let mut value = Self { state: T::default(), encoded: None, most_bytes: 0 };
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

    fn encoded(&mut self) -> Arc<[u8]> {
        let encoded = self.encoded.get_or_insert_with(|| frame::encode(&self.state).into());
        self.most_bytes = encoded.len();
        Arc::clone(encoded)
    }

    fn size(&self) -> usize {
        self.most_bytes
    }

    fn hash(&mut self) -> u64 {
        let mut hasher = FnvHasher::default();
        hasher.write(&self.encoded());
        hasher.finish()
    }

    fn opening(&mut self, peers_hash: u64) -> Arc<[u8]> {
        if peers_hash == self.hash() { frame::encode(&T::default()).into() } else { self.encoded() }
    }

    fn lacking(&self, _: &[u8]) -> Result<T, DecodeError> {
        Ok(self.state.clone())
    }

    /// Only near the limit does this need a copy and an encoding.
    fn merge<'a>(
        &mut self,
        delta: &'a T,
        bytes: usize,
        limit: usize,
    ) -> Result<Option<Cow<'a, T>>, Error> {
        if self.most_bytes + bytes <= limit {
            if !self.state.merge(delta) {
                return Ok(None);
            }
            (self.encoded, self.most_bytes) = (None, self.most_bytes + bytes);
        } else {
            let mut state = self.state.clone();
            if !state.merge(delta) {
                return Ok(None);
            }
            let encoded = frame::encode(&state);
            if encoded.len() > limit.max(self.encoded().len()) {
                return Err(Error::StateTooLarge);
            }
            self.state = state;
            self.most_bytes = encoded.len();
            self.encoded = Some(encoded.into());
        }
        Ok(Some(Cow::Borrowed(delta)))
    }

    fn absorb(known: &mut T, delta: T) -> Option<T> {
        known.merge(&delta).then_some(delta)
    }

    fn edit(&mut self, _: Author, edit: Edit<'_, T>) -> Result<Option<T>, Error> {
        let mut delta = T::default();
        edit(&mut delta)?;
        let bytes = frame::encode_checked(&delta).ok_or(Error::Encoding)?.len();
        let is_news = self.merge(&delta, bytes, limits::STATE_BYTES)?.is_some();
        Ok(is_news.then_some(delta))
    }
}
