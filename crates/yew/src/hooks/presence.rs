//! The values that each member shows to the others while it is connected.

use core::any::TypeId;
use core::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use seesaw_protocol::id::PlayerId;
use seesaw_room::shared::{EncodedPresence, EphemeralMessage, Error, PresenceKey};
use yew::prelude::*;

use super::listeners::{Listeners, use_listener};
use super::members::{Member, use_members};
use super::use_provided;

/// What [`use_presence`] needs from a page. The trait erases the types of the page's state and messages.
pub(super) trait PresenceAccess {
    fn presence_of(&self, member: PlayerId) -> Option<EncodedPresence>;
    /// Sets a value of this page, or reports the error.
    fn set_presence(&self, value: Result<EncodedPresence, Error>);
    fn presence_watchers(&self) -> &Watchers;
}

/// The components that use the presence of one page.
#[derive(Default)]
pub(super) struct Watchers {
    /// The type that has used each key first.
    types: RefCell<BTreeMap<PresenceKey, TypeId>>,
    /// The version of the values of which the components were last notified.
    shown_version: Cell<u64>,
    listeners: Listeners<()>,
}

impl Watchers {
    /// Reserves the key of `P`. Fails if another type has that key, because each would overwrite the other's value.
    fn reserve_key<P: EphemeralMessage + 'static>(&self) -> Result<(), Error> {
        let mut types = self.types.borrow_mut();
        let owner = *types.entry(PresenceKey::of::<P>()).or_insert(TypeId::of::<P>());
        if owner == TypeId::of::<P>() { Ok(()) } else { Err(Error::AmbiguousPresence) }
    }

    pub(super) fn have_seen(&self, version: u64) -> bool {
        self.shown_version.get() == version
    }

    pub(super) fn notify(&self, version: u64) {
        if !self.have_seen(version) {
            self.shown_version.set(version);
            self.listeners.notify(&());
        }
    }
}

/// The context through which components reach the presence.
#[derive(Clone)]
pub(super) struct PresenceContext(pub(super) Rc<dyn PresenceAccess>);

impl PartialEq for PresenceContext {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

/// Returns each [member](use_members) that has set a value, with that value, and a callback that sets the value of this
/// page. The component renders again when a value changes, at most once a frame.
///
/// Each member has one value of each type, such as a pointer's position or "is typing". For two values of one type, wrap
/// each in a struct of its own. Newcomers get the values. They are not stored, and they go when their member leaves or
/// reloads. Others always get the latest value, but may miss earlier ones. To take a value back, make `P` an `Option`.
///
/// Pages recognise a struct or an enum by its name, and any other type by its parts. A value that is not a `P` is left
/// out. A value has the format of an [ephemeral message](super::use_messages), and all values of a member share the size
/// limit of one message. An error goes to the provider's [`on_error`](super::RoomProps::on_error).
///
/// # Panics
///
/// If there is no [`Room`](super::Room) above the component.
#[hook]
pub fn use_presence<P>() -> (Vec<(Member, P)>, Callback<P>)
where
    P: EphemeralMessage + 'static,
{
    let context = use_provided::<PresenceContext, P>();
    let watchers = context.0.presence_watchers();
    let reserved = watchers.reserve_key::<P>();
    use_effect_with(context.clone(), move |context| {
        if let Err(error) = reserved {
            context.0.set_presence(Err(error));
        }
    });
    let component = use_force_update();
    use_listener(&watchers.listeners, Rc::new(move |()| component.force_update()));

    let members = use_members();
    let with_value = |member: &Member| {
        reserved.ok()?;
        let value = context.0.presence_of(member.id)?.decode()?;
        Some((member.clone(), value))
    };
    let values = members.iter().filter_map(with_value).collect();
    let set = use_callback(context.clone(), move |value: P, context| {
        context.0.set_presence(reserved.and_then(|()| EncodedPresence::new(&value)));
    });
    (values, set)
}
