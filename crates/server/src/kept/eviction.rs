//! Chooses the rooms that make space in a full store: the oldest of the idle rooms, and no more than are needed.

use std::collections::BTreeMap;

use super::index::{Index, RoomKey};

/// The choice so far, during a search through all rooms. It holds only as many rooms as cover the lacking bytes.
#[derive(Debug, Default)]
pub(super) struct Eviction {
    /// By how many bytes the store should be able to grow afterwards.
    goal_bytes: u64,
    lacking_bytes: u64,
    /// The size of each chosen room, by the two clocks of its last renewal and by its key.
    chosen: BTreeMap<(u64, u64, RoomKey), u64>,
    chosen_bytes: u64,
}

impl Eviction {
    pub(super) fn new(free_bytes: u64, goal_bytes: u64) -> Self {
        Self { goal_bytes, lacking_bytes: goal_bytes.saturating_sub(free_bytes), ..Self::default() }
    }

    /// Whether another room must go if the store may grow by `free_bytes`.
    pub(super) const fn is_needed_at(&self, free_bytes: u64) -> bool {
        free_bytes < self.goal_bytes
    }

    /// Considers an idle room.
    pub(super) fn offer(&mut self, key: RoomKey, room: &Index) {
        let place = (room.renewed.served_s, room.renewed.system_s, key);
        if self.chosen.insert(place, room.charge()).is_none() {
            self.chosen_bytes += room.charge();
        }
        while let Some(youngest) = self.chosen.last_entry()
            && self.chosen_bytes - youngest.get() >= self.lacking_bytes
        {
            self.chosen_bytes -= youngest.remove();
        }
    }

    /// Whether the chosen rooms free all the space that is wanted. If not, another search would find nothing soon.
    pub(super) const fn is_enough(&self) -> bool {
        self.chosen_bytes >= self.lacking_bytes
    }

    /// The chosen rooms, the oldest first. A page may have opened any of them since it was offered.
    pub(super) fn rooms(&self) -> impl Iterator<Item = RoomKey> {
        self.chosen.keys().map(|(_, _, key)| *key)
    }
}
