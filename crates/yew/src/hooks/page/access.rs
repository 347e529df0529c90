//! What the hooks do with a page.

use core::cell::Ref;
use core::time::Duration;

use seesaw_protocol::id::{PlayerId, Replica};
use seesaw_protocol::name::Name;
use seesaw_protocol::profile::{Colour, Profile};
use seesaw_room::Ending;
use seesaw_room::shared::{
    Direction, Edit, EncodedPresence, EphemeralMessage, Error, UndoStep, Value,
};
use yew::AttrValue;

use super::{Page, Session};
use crate::hooks::handle::Access;
use crate::hooks::key::RoomKey;
use crate::hooks::listeners::Listeners;
use crate::hooks::messages::MessageAccess;
use crate::hooks::presence::{PresenceAccess, Watchers};
use crate::shell::identity::Identity;
use crate::shell::{clock, web};

impl<V: Value + 'static, M: EphemeralMessage + 'static> Page<V, M> {
    /// Calls `act` at once, unless the application is in the middle of editing or reading the state. The session must
    /// not run then, so `act` is deferred.
    fn run_or_defer(&self, act: impl FnOnce(&Self) + 'static) {
        let is_reading = self.engine.try_borrow_mut().is_err();
        if (self.is_editing.get() || is_reading)
            && let Some(page) = self.this.upgrade()
        {
            web::spawn(async move { act(&page) });
        } else {
            act(self);
        }
    }

    /// Changes this member's name in the room, and stores it for later page loads.
    fn rename(&self, name: Name) {
        let profile = Profile::new(name.clone(), Colour::default());
        let renamed = self.act(|session| {
            session.act(clock::now(), |shared, room| room.set_profile(shared, profile.clone()))
        });
        if renamed.is_none() {
            // The session has ended.
            return;
        }

        if let Some(member) = Identity::load(self.storage_id) {
            Identity { profile, ..member }.save(self.storage_id);
        }
        self.storage.with_adapter(|adapter| adapter.store_record(Some(name)));
    }
}

impl<V: Value + 'static, M: EphemeralMessage + 'static> Access<V::State> for Page<V, M> {
    fn state(&self) -> Ref<'_, V::State> {
        assert!(!self.is_editing.get(), "an edit of a room must use the state that it was given");
        Ref::map(self.engine.borrow(), |engine| engine.session().value())
    }

    fn state_listeners(&self) -> &Listeners<()> {
        &self.state_listeners
    }

    fn edit(&self, step: UndoStep, edit: Edit<'_, V::State>) -> Result<(), Error> {
        assert!(!self.is_editing.get(), "an edit of a room can't start another edit of that room");
        // Move the state out of the session, so that the engine is not borrowed while the application's code runs.
        let mut draft = self.engine.borrow_mut().session_mut().lend();
        self.is_editing.set(true);
        let delta = draft.edit(step, edit);
        self.is_editing.set(false);
        self.act(|session| session.take_back(clock::now(), draft, delta))
    }

    fn revert(&self, direction: Direction) -> Result<bool, Error> {
        assert!(!self.is_editing.get(), "an edit of a room can't undo or redo in that room");
        self.act(|session| session.revert(clock::now(), direction))
    }

    fn can_revert(&self, direction: Direction) -> bool {
        self.engine.borrow().session().can_revert(direction)
    }

    fn clear_history(&self) {
        assert!(!self.is_editing.get(), "an edit of a room can't clear the history of that room");
        self.act(Session::clear_history);
    }

    fn backup(&self) -> Vec<u8> {
        assert!(!self.is_editing.get(), "an edit of a room can't make a backup of that room");
        self.engine.borrow().session().backup()
    }

    fn restore(&self, backup: &[u8]) -> Result<(), Error> {
        assert!(!self.is_editing.get(), "an edit of a room can't restore a backup in that room");
        self.act(|session| session.restore(clock::now(), backup))
    }

    fn report(&self, error: Error) {
        self.warnings.report(error);
    }

    fn me(&self) -> Replica {
        self.engine.borrow().session().room().view().identity.me
    }

    fn person(&self) -> PlayerId {
        self.engine.borrow().session().person_of(self.me().player)
    }

    fn now(&self) -> Duration {
        self.engine.borrow().session().now(clock::now())
    }

    fn stamp(&self) -> Duration {
        self.engine.borrow().session().stamp(clock::now())
    }

    fn key(&self) -> RoomKey {
        self.key
    }

    fn name_of(&self, member: PlayerId) -> Option<AttrValue> {
        let engine = self.engine.borrow();
        engine.session().name_of(member).map(|name| name.to_string().into())
    }

    fn set_name(&self, name: Name) {
        self.run_or_defer(|page| page.rename(name));
    }

    fn leave(&self) {
        self.run_or_defer(|page| page.end(Ending::Left));
    }
}

impl<V: Value + 'static, M: EphemeralMessage + 'static> MessageAccess<M> for Page<V, M> {
    fn send(&self, message: M) {
        self.run_or_defer(move |page| {
            if let Err(error) = page.act(|session| session.send(clock::now(), &message)) {
                page.report(error);
            }
        });
    }

    fn message_listeners(&self) -> &Listeners<(PlayerId, M)> {
        &self.message_listeners
    }
}

impl<V: Value + 'static, M: EphemeralMessage + 'static> PresenceAccess for Page<V, M> {
    fn presence_of(&self, member: PlayerId) -> Option<EncodedPresence> {
        self.engine.borrow().session().presence_of(member)
    }

    fn set_presence(&self, value: Result<EncodedPresence, Error>) {
        self.run_or_defer(move |page| {
            let set = |value| page.act(|session| session.set_presence(clock::now(), value));
            if let Err(error) = value.and_then(set) {
                page.report(error);
            }
        });
    }

    fn presence_watchers(&self) -> &Watchers {
        &self.presence_watchers
    }
}
