//! Permits that limit a resource both in total and per source. They are used for connections, and for the subscriptions
//! and hand-offs of the world counter.

use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use broker::Source;

use crate::net::tally::Refusal;

/// Gives out permits, up to a limit for all sources together and one for each of them.
#[derive(Debug)]
pub(crate) struct Permits {
    max_total: usize,
    max_per_source: usize,
    held: Mutex<Held>,
}

/// The permits that are held now.
#[derive(Debug, Default)]
struct Held {
    total: usize,
    /// Sources without a permit have no entry.
    by_source: HashMap<Source, usize>,
}

/// The right to one connection or other limited resource. Dropping the permit releases it.
#[derive(Debug)]
pub(crate) struct Permit {
    permits: Arc<Permits>,
    source: Option<Source>,
}

impl Permits {
    pub(crate) fn new(max_total: usize, max_per_source: usize) -> Arc<Self> {
        Arc::new(Self { max_total, max_per_source, held: Mutex::default() })
    }

    /// Acquires a permit. Pass `None` for a proxy: it serves many clients, so only the total limit applies.
    pub(crate) fn acquire(self: &Arc<Self>, source: Option<Source>) -> Result<Permit, Refusal> {
        let mut held = self.lock();
        if held.total >= self.max_total {
            return Err(Refusal::Connections);
        }
        if let Some(source) = source {
            let of_source = held.by_source.get(&source).copied().unwrap_or_default();
            if of_source >= self.max_per_source {
                return Err(Refusal::ConnectionsOfAddress);
            }
            held.by_source.insert(source, of_source + 1);
        }
        held.total += 1;
        Ok(Permit { permits: Arc::clone(self), source })
    }

    /// Ignores poisoning, because nothing panics while the lock is held.
    fn lock(&self) -> MutexGuard<'_, Held> {
        self.held.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Drop for Permit {
    fn drop(&mut self) {
        let mut held = self.permits.lock();
        held.total -= 1;
        if let Some(source) = self.source
            && let Entry::Occupied(mut of_source) = held.by_source.entry(source)
        {
            *of_source.get_mut() -= 1;
            if *of_source.get() == 0 {
                of_source.remove();
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::net::{IpAddr, Ipv4Addr};

    use super::*;

    fn source(number: u8) -> Option<Source> {
        Some(Source::from(IpAddr::from(Ipv4Addr::new(192, 0, 2, number))))
    }

    #[test]
    fn one_source_can_not_take_all_connections() {
        let permits = Permits::new(3, 2);
        let first = permits.acquire(source(1)).expect("the first");
        let _second = permits.acquire(source(1)).expect("the second");
        assert_eq!(permits.acquire(source(1)).map(drop), Err(Refusal::ConnectionsOfAddress));
        let other = permits.acquire(source(2)).expect("another source has none yet");
        assert_eq!(permits.acquire(source(3)).map(drop), Err(Refusal::Connections));
        drop((first, other));
        let _third = permits.acquire(source(1)).expect("a connection was closed");
        let _proxied = permits.acquire(None).expect("a proxy has no limit of its own");
        assert_eq!(permits.lock().by_source.len(), 1);
    }
}
