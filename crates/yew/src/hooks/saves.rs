//! The saved sessions of one room in this tab.
//!
//! A page never saves over a session that it can't read, because the deployment may be rolled back. So the tab has a
//! list of slots. A page merges every slot that it can read, and writes to the first of them or else to a new one.

use seesaw_protocol::id::{PlayerId, RoomId};
use seesaw_room::shared::Error;

use super::storage_failure::Failure;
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
pub(super) struct SavedSessions {
    /// The session in this page's slot.
    pub(super) own: Option<Vec<u8>>,
    /// The sessions in all other slots, readable or not.
    pub(super) others: Vec<Vec<u8>>,
}

impl Slot {
    /// Chooses the slot of `sessionStorage` to which this page saves: the first whose session `is_readable`, or else a
    /// new one. An unreadable session may be from another version of the application, and must not be overwritten. Also
    /// returns the contents of all slots.
    pub(super) fn choose(
        room: RoomId,
        is_readable: &dyn Fn(&[u8]) -> bool,
    ) -> (Self, SavedSessions) {
        let first_key = identity::saved_key(room);
        let key =
            |index| if index == 0 { first_key.clone() } else { format!("{first_key}.{index}") };

        let mut saved = SavedSessions::default();
        let mut chosen = None;
        let mut index = 0;
        while let Some(text) = Memory::Tab.load(&key(index)) {
            let bytes = Memory::Tab.load_bytes(&key(index)).unwrap_or_else(|| text.into_bytes());
            if chosen.is_none() && is_readable(&bytes) {
                chosen = Some(index);
                saved.own = Some(bytes);
            } else {
                saved.others.push(bytes);
            }
            index += 1;
        }

        // `index` is now that of the first unused slot.
        let slot = Self { room, key: key(chosen.unwrap_or(index)), is_failing: false };
        (slot, saved)
    }

    /// Saves a session. If the browser refuses it, the session from before stays.
    ///
    /// # Errors
    ///
    /// [`Error::Storage`] if this save fails and the previous one did not, so that a lasting failure is reported once.
    pub(super) fn save(&mut self, bytes: &[u8]) -> Result<(), Error> {
        let saved = Memory::Tab.try_save_bytes(&self.key, bytes);
        let was_failing = self.is_failing;
        self.is_failing = saved.is_err();
        match saved {
            Ok(()) => {
                Memory::Tab
                    .save(&identity::saved_at_key(self.room), &clock::wall_millis().to_string());
                Ok(())
            }
            Err(_) if was_failing => Ok(()),
            Err(exception) => {
                log::warn!(
                    "the room is not saved in this tab: {}",
                    Failure::named_after(&exception)
                );
                Err(Error::Storage)
            }
        }
    }
}

/// Saves the pairs of a member and its person. Nobody else may be left to tell them after a reload.
pub(super) fn save_people(room: RoomId, pairs: &[(PlayerId, PlayerId)]) {
    let lines = pairs.iter().map(|(member, person)| format!("{member} {person}\n"));
    Memory::Tab.save(&people_key(room), &String::from_iter(lines));
}

pub(super) fn load_people(room: RoomId) -> Vec<(PlayerId, PlayerId)> {
    let parse = |line: &str| {
        let (member, person) = line.split_once(' ')?;
        Some((member.parse().ok()?, person.parse().ok()?))
    };
    let text = Memory::Tab.load(&people_key(room)).unwrap_or_default();
    text.lines().filter_map(parse).collect()
}

fn people_key(room: RoomId) -> String {
    format!("seesaw.{room}.people")
}

/// Removes all slots, and the tab's identity in the room.
pub(super) fn forget(room: RoomId) {
    let first_key = identity::saved_key(room);
    for index in 1.. {
        let key = format!("{first_key}.{index}");
        if Memory::Tab.load(&key).is_none() {
            break;
        }
        Memory::Tab.forget(&key);
    }
    Memory::Tab.forget(&people_key(room));
    // This includes the first slot.
    identity::forget(room);
}
