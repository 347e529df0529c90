//! Who is in the room, and the status of this page.

use std::rc::Rc;

use seesaw_protocol::id::PlayerId;
use seesaw_room::shared::{Kept, Origin};
use seesaw_room::{Connection, Role, Room, RoomState};
use yew::prelude::*;

use super::use_provided;

/// A browser tab that is connected to the room.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Member {
    /// The id of the tab. A reload can change it.
    pub id: PlayerId,
    /// The [person](super::RoomHandle::person), whom all tabs of a browser have in common.
    pub person: PlayerId,
    /// The name that the member has chosen. Two members can have the same.
    pub name: AttrValue,
    /// Whether the member is this page.
    pub is_me: bool,
    /// Whether the member is the host. That role can move at any time, and nobody has it while this page looks for
    /// the host.
    pub is_host: bool,
}

fn name_of(state: &RoomState, member: PlayerId) -> Option<AttrValue> {
    state.profile(member).map(|profile| profile.name.to_string().into())
}

/// Lists the connected members. This page is always among them, even before it has joined or after it has left.
pub(super) fn members_of(
    room: &Room,
    state: &RoomState,
    person_of: &dyn Fn(PlayerId) -> PlayerId,
) -> Rc<[Member]> {
    let view = room.view();
    let me = view.identity.me.player;
    let host = match view.role {
        Role::Host => Some(me),
        Role::Guest(link) => view.peers.get(link).map(seesaw_room::Peer::player),
        Role::Neither => None,
    };
    let connected = if room.ending().is_some() { &[] } else { view.presence().players() };
    let me_if_missing = (!connected.contains(&me)).then_some(me);
    let ids = connected.iter().copied().chain(me_if_missing);

    let member = |id| {
        let name = name_of(state, id).unwrap_or_default();
        Member { id, person: person_of(id), name, is_me: id == me, is_host: Some(id) == host }
    };
    ids.map(member).collect()
}

/// The connected members in the order of their arrival, this page among them. While the connection is lost, they are
/// the last that were known. The component renders again when the list changes.
///
/// # Panics
///
/// If there is no [`Room`](super::Room) above the component.
#[hook]
pub fn use_members() -> Rc<[Member]> {
    use_provided::<Rc<[Member]>, Member>()
}

/// As [`use_members`], with one member for each person. That is the person's first tab, or this page for its own
/// person.
///
/// # Panics
///
/// If there is no [`Room`](super::Room) above the component.
#[hook]
pub fn use_people() -> Rc<[Member]> {
    let members = use_members();
    let mut people = Vec::<Member>::new();
    for member in members.iter() {
        match people.iter_mut().find(|listed| listed.person == member.person) {
            Some(first) if member.is_me => first.clone_from(member),
            Some(_) => {}
            None => people.push(member.clone()),
        }
    }
    people.into()
}

/// How this page is connected to the room. Its `Display` is a short English phrase, with the reason of a failure. The
/// component renders again when it changes.
///
/// # Panics
///
/// If there is no [`Room`](super::Room) above the component.
#[hook]
pub fn use_connection() -> Connection {
    use_provided::<Connection, Connection>()
}

/// The context of [`use_loaded`]. A plain `bool` would hide the application's own context of that type.
#[derive(Clone, PartialEq)]
pub(super) struct Loaded(pub(super) bool);

/// Whether this page has loaded the room. Wait for this before you [restore](super::RoomHandle::restore) a backup, or act
/// on a [deadline](super::RoomHandle::now). The component renders again when it becomes `true`, and it then stays so.
///
/// A page has loaded when all of this has happened:
///
/// - Each store of the room has been read, or has refused for a lasting reason. The server's refusal counts only if the
///   page was connected to the server throughout the request, because a proxy also refuses while the server restarts.
/// - If the server does not keep the room, the page has its host's state, or is the host.
/// - The request for the server's time has ended.
///
/// A page that opens offline has not loaded. It still shows its stored room, and can edit it.
///
/// # Panics
///
/// If there is no [`Room`](super::Room) above the component.
#[hook]
#[doc(alias = "use_synced")]
pub fn use_loaded() -> bool {
    use_provided::<Loaded, Loaded>().0
}

/// Which store has all that this page shows, in a room that is [kept](super::RoomProps::keep). The component renders
/// again when that changes.
///
/// # Panics
///
/// If there is no [`Room`](super::Room) above the component.
#[hook]
#[doc(alias = "use_persisted")]
pub fn use_kept() -> Kept {
    use_provided::<Kept, Kept>()
}

/// Whether this page has created the room, has found its state, or has found nobody. The component renders again when
/// that changes.
///
/// # Panics
///
/// If there is no [`Room`](super::Room) above the component.
#[hook]
pub fn use_origin() -> Origin {
    use_provided::<Origin, Origin>()
}
