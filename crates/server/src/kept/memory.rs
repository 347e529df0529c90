//! Bounds the bytes of the requests and responses that the server holds at once, in total and for each address.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};

use broker::Source;
use seesaw_protocol::kept::Refusal;

/// The bound for all addresses. Decoding and encoding copy a message, so the peak can be twice as high.
const TOTAL_BYTES: usize = 128 << 20;

/// The bound for one address: a class of thirty that opens rooms of a megabyte at the same moment, or two of the
/// largest exchanges. A few slow readers then leave enough for everybody else.
const SOURCE_BYTES: usize = 36 << 20;

/// The bytes of each request that are exempt from the bounds, which is about what its connection needs anyway. So small
/// edits still succeed while large rooms use up the bounds.
const FREE_BYTES: usize = 32 << 10;

/// The bytes that are reserved.
#[derive(Debug, Default)]
pub(super) struct Memory(Mutex<Reserved>);

#[derive(Debug, Default)]
struct Reserved {
    total: usize,
    by_source: HashMap<Source, usize>,
}

/// The memory of one request and its response. It is released when this value is dropped.
#[derive(Debug)]
pub(super) struct Reservation {
    memory: Arc<Memory>,
    source: Source,
    counted: usize,
}

impl Reservation {
    pub(super) fn new(memory: &Arc<Memory>, source: Source) -> Self {
        Self { memory: Arc::clone(memory), source, counted: 0 }
    }

    pub(super) const fn source(&self) -> Source {
        self.source
    }

    /// Makes the reservation cover `bytes` in all. A reservation can always shrink.
    pub(super) fn resize(&mut self, bytes: usize) -> Result<(), Refusal> {
        let counted = bytes.saturating_sub(FREE_BYTES);
        if counted == self.counted {
            return Ok(());
        }
        let mut reserved = self.memory.0.lock().unwrap_or_else(PoisonError::into_inner);
        let own =
            reserved.by_source.get(&self.source).map_or(0, |own| own - self.counted) + counted;
        let total = reserved.total - self.counted + counted;
        if own > SOURCE_BYTES || total > TOTAL_BYTES {
            return Err(Refusal::Busy);
        }
        match own {
            0 => reserved.by_source.remove(&self.source),
            _ => reserved.by_source.insert(self.source, own),
        };
        reserved.total = total;
        self.counted = counted;
        Ok(())
    }
}

impl Drop for Reservation {
    fn drop(&mut self) {
        let released = self.resize(0);
        debug_assert!(released.is_ok(), "a reservation can always shrink");
    }
}

#[cfg(test)]
mod tests {
    use std::net::IpAddr;

    use seesaw_protocol::kept::{REQUEST_BYTES, ROOM_BYTES};

    use super::*;

    fn reserve(memory: &Arc<Memory>, host: u8, bytes: usize) -> Result<Reservation, Refusal> {
        let mut reservation = Reservation::new(memory, IpAddr::from([192, 0, 2, host]).into());
        reservation.resize(bytes).map(|()| reservation)
    }

    #[test]
    fn a_class_opens_its_rooms_at_once_and_the_largest_exchange_fits() {
        let memory = Arc::default();
        let class: Result<Vec<_>, _> = (0..30).map(|_| reserve(&memory, 1, 1_000_000)).collect();
        assert!(class.is_ok());
        assert!(reserve(&memory, 2, REQUEST_BYTES + ROOM_BYTES).is_ok());
    }

    #[test]
    fn slow_readers_shut_out_neither_other_addresses_nor_small_edits() {
        let memory = Arc::default();
        let fill = |host| std::iter::from_fn(|| reserve(&memory, host, ROOM_BYTES).ok()).collect();
        let mut held: Vec<Vec<_>> = vec![fill(1)];
        assert_eq!(held[0].len(), 3);
        held.extend((2..9).map(fill));
        assert_eq!(held.iter().map(Vec::len).collect::<Vec<_>>(), [3, 3, 3, 1, 0, 0, 0, 0]);
        assert!(reserve(&memory, 1, 10_000).is_ok());
        drop(held);
        let reserved = memory.0.lock().unwrap();
        assert_eq!(reserved.total, 0);
        assert_eq!(reserved.by_source.len(), 0);
    }
}
