//! What a page stores: its session and its people in the tab, and a kept room on the device and the server.

use core::cell::RefCell;
use std::rc::Rc;

use seesaw_protocol::id::{PlayerId, RoomId};
use seesaw_room::shared::Error;

use crate::hooks::kept::StoreAdapter;
use crate::hooks::saves::{self, Slot};

/// A page's storage. Once it is [closed](Self::close), its methods do nothing.
pub(super) struct Storage(RefCell<Option<Open>>);

struct Open {
    room: RoomId,
    slot: Slot,
    /// The pairs of a member and its person that this page has last saved.
    saved_people: Vec<(PlayerId, PlayerId)>,
    /// Only a kept room has one.
    adapter: Option<Rc<StoreAdapter>>,
}

impl Storage {
    pub(super) fn new(
        room: RoomId,
        slot: Slot,
        saved_people: Vec<(PlayerId, PlayerId)>,
        adapter: Option<Rc<StoreAdapter>>,
    ) -> Self {
        Self(RefCell::new(Some(Open { room, slot, saved_people, adapter })))
    }

    /// Saves the session in this page's slot.
    ///
    /// # Errors
    ///
    /// As [`Slot::save`].
    pub(super) fn save_session(&self, bytes: &[u8]) -> Result<(), Error> {
        match &mut *self.0.borrow_mut() {
            Some(open) => open.slot.save(bytes),
            None => Ok(()),
        }
    }

    /// Saves who the members are, unless that is saved already. The status changes twice with every edit, and writing to
    /// the browser's storage takes longer than the edit.
    pub(super) fn save_people(&self, people: &[(PlayerId, PlayerId)]) {
        if let Some(open) = &mut *self.0.borrow_mut()
            && open.saved_people != people
        {
            saves::save_people(open.room, people);
            open.saved_people = people.to_vec();
        }
    }

    /// Calls `act` if the room is kept.
    pub(super) fn with_adapter(&self, act: impl FnOnce(&Rc<StoreAdapter>)) {
        if let Some(Open { adapter: Some(adapter), .. }) = &*self.0.borrow() {
            act(adapter);
        }
    }

    /// Stops storing for good.
    pub(super) fn close(&self) {
        self.0.take();
    }
}
