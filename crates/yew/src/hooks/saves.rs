//! The saved sessions of one room in this tab.
//!
//! A page never saves over a session that it can't read, because the deployment may be rolled back. So the tab has a
//! list of slots. A page merges every slot that it can read, and writes to the first of them or else to a new one.

use protocol::id::RoomId;
use room::shared::Error;

use crate::shell::storage::Memory;
use crate::shell::{clock, identity};

/// The slot to which this page saves.
pub(super) struct Slot {
    room: RoomId,
    key: String,
    /// Whether the last save has failed.
    is_failing: bool,
}

/// What earlier pages of the tab have saved.
#[derive(Default)]
pub(super) struct Earlier {
    /// The session in this page's slot.
    pub(super) own: Option<Vec<u8>>,
    /// The sessions in all other slots, readable or not.
    pub(super) others: Vec<Vec<u8>>,
}

impl Slot {
    /// Chooses the first slot whose session `is_readable`, or else a new slot. Also returns the contents of all slots.
    pub(super) fn choose(room: RoomId, is_readable: &dyn Fn(&[u8]) -> bool) -> (Self, Earlier) {
        let first = identity::saved_key(room);
        let key = |index| if index == 0 { first.clone() } else { format!("{first}.{index}") };

        let mut earlier = Earlier::default();
        let mut chosen = None;
        let mut index = 0;
        while let Some(text) = Memory::Tab.load(&key(index)) {
            let bytes = Memory::Tab.load_bytes(&key(index)).unwrap_or_else(|| text.into_bytes());
            if chosen.is_none() && is_readable(&bytes) {
                chosen = Some(index);
                earlier.own = Some(bytes);
            } else {
                earlier.others.push(bytes);
            }
            index += 1;
        }

        // `index` is now that of the first unused slot.
        let slot = Self { room, key: key(chosen.unwrap_or(index)), is_failing: false };
        (slot, earlier)
    }

    /// Saves a session. If the browser refuses it, the session from before stays.
    ///
    /// # Errors
    ///
    /// [`Error::Storage`] for the first of a series of refusals.
    pub(super) fn save(&mut self, bytes: &[u8]) -> Result<(), Error> {
        Memory::Tab.save_bytes(&self.key, bytes);
        let was_failing = self.is_failing;
        self.is_failing = Memory::Tab.has_refused(&self.key);
        if !self.is_failing {
            Memory::Tab.save(&identity::saved_at_key(self.room), &clock::wall_millis().to_string());
        }
        if self.is_failing && !was_failing { Err(Error::Storage) } else { Ok(()) }
    }
}

/// Removes all slots, and the tab's identity in the room.
pub(super) fn forget(room: RoomId) {
    let first = identity::saved_key(room);
    for index in 1.. {
        let key = format!("{first}.{index}");
        if Memory::Tab.load(&key).is_none() {
            break;
        }
        Memory::Tab.forget(&key);
    }
    // This includes the first slot.
    identity::forget(room);
}
