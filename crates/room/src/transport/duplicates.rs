//! Drops the second copy of a live message that was sent on both paths. A session that got both copies would handle the
//! message twice, and count it twice against the peer's rate limit.

use alloc::collections::VecDeque;
use core::hash::Hasher;

use super::limits;

/// The path on which a message arrived.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Path {
    Direct,
    Relay,
}

/// The hashes of the latest live messages that have come by one path only.
#[derive(Debug, Default)]
pub(super) struct Duplicates(VecDeque<(u64, Path)>);

impl Duplicates {
    /// Records an arrival, and returns whether the same message has already arrived by the other path. Each arrival
    /// cancels at most one copy, so a message that the peer really sends twice is delivered twice.
    pub(super) fn check_duplicate(&mut self, path: Path, message: &[u8]) -> bool {
        let mut hasher = fnv::FnvHasher::default();
        hasher.write(message);
        let hash = hasher.finish();

        let first_copy = self.0.iter().position(|&(seen, seen_on)| seen == hash && seen_on != path);
        if let Some(index) = first_copy {
            self.0.remove(index);
            return true;
        }

        if self.0.len() == limits::AWAITED_DUPLICATES {
            self.0.pop_front();
        }
        self.0.push_back((hash, path));
        false
    }
}

#[cfg(test)]
mod tests {
    use super::Path::{Direct, Relay};
    use super::*;

    #[test]
    fn a_message_that_is_sent_twice_on_both_paths_arrives_twice() {
        let mut duplicates = Duplicates::default();
        let found = [Direct, Direct, Relay, Relay, Relay]
            .map(|path| duplicates.check_duplicate(path, b"wave"));
        assert_eq!(found, [false, false, true, true, false]);
        assert!(!duplicates.check_duplicate(Direct, b"another"));
    }

    #[test]
    fn only_the_latest_messages_are_remembered() {
        let mut duplicates = Duplicates::default();
        for number in 0..=limits::AWAITED_DUPLICATES {
            duplicates.check_duplicate(Direct, &number.to_be_bytes());
        }
        assert!(duplicates.check_duplicate(Relay, &1_usize.to_be_bytes()));
        assert!(!duplicates.check_duplicate(Relay, &0_usize.to_be_bytes()));
    }
}
