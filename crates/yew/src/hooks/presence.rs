//! The value that each member shows to the others while it is connected.

use core::any::{TypeId, type_name};
use core::cell::Cell;
use std::rc::Rc;

use seesaw_protocol::id::PlayerId;
use seesaw_room::shared::{EncodedPresence, EphemeralMessage, Error};
use yew::prelude::*;

use super::listeners::{Listeners, use_listener};
use super::members::{Member, use_members};
use super::use_provided;

/// What [`use_presence`] needs from a page. The trait erases the types of the page's state and messages.
pub(super) trait PresenceAccess {
    fn presence_of(&self, member: PlayerId) -> Option<EncodedPresence>;
    fn set_presence(&self, value: Result<EncodedPresence, Error>);
    fn presence_watchers(&self) -> &Watchers;
}

/// The components that use the presence of one page.
#[derive(Default)]
pub(super) struct Watchers {
    /// The type of the values, which the first component decides.
    value_type: Cell<Option<TypeId>>,
    /// The version of the values of which the components were last notified.
    shown_version: Cell<u64>,
    listeners: Listeners<()>,
}

impl Watchers {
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
/// Each member has one value, such as a pointer's position or "is typing". Newcomers get it, it is not stored, and it
/// goes when its member leaves or reloads. Others always get the latest value, but may miss earlier ones. To take a
/// value back, make `P` an `Option`.
///
/// A value has the format and the size limit of an [ephemeral message](super::use_messages). A value that is not a `P`
/// is left out. An error goes to the provider's [`on_error`](super::RoomProps::on_error).
///
/// # Panics
///
/// If there is no [`Room`](super::Room) above the component, or if another component of that room uses another `P`.
#[hook]
pub fn use_presence<P>() -> (Vec<(Member, P)>, Callback<P>)
where
    P: EphemeralMessage + 'static,
{
    let context = use_provided::<PresenceContext, P>();
    let watchers = context.0.presence_watchers();
    let other_type = watchers.value_type.replace(Some(TypeId::of::<P>()));
    assert!(
        other_type.is_none_or(|other| other == TypeId::of::<P>()),
        "a room has one type of presence, and this room's is not {}",
        type_name::<P>()
    );
    let component = use_force_update();
    use_listener(&watchers.listeners, Rc::new(move |()| component.force_update()));

    let members = use_members();
    let with_value = |member: &Member| {
        let value = context.0.presence_of(member.id)?.decode()?;
        Some((member.clone(), value))
    };
    let values = members.iter().filter_map(with_value).collect();
    let set = use_callback(context.clone(), |value: P, context| {
        context.0.set_presence(EncodedPresence::new(&value));
    });
    (values, set)
}
