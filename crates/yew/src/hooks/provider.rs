//! The component that enters a room, and provides it to the hooks below.

use core::cell::{Cell, RefCell};
use std::rc::Rc;

use seesaw_room::shared::{EphemeralMessage, Error, Kept, Origin, Shareable, Value};
use seesaw_room::{Connection, Ending};
use yew::prelude::*;

use super::address::Destination;
use super::first_content::FirstContent;
use super::handle::RoomHandle;
use super::kept::last_room;
use super::key::RoomKey;
use super::members::{Loaded, Member};
use super::messages::Mailbox;
use super::page::{Callbacks, Page, PageGuard, Status};
use super::presence::PresenceContext;
use super::tab::{self, RoomOptions};
use crate::shell::web;

/// The properties of a [`Room`].
#[derive(Debug, PartialEq, Properties)]
#[non_exhaustive]
pub struct RoomProps {
    /// The name of the application. Under one key, each application has a room of its own.
    pub application: AttrValue,
    /// Whether the room outlives its pages, which is the default. The browser then keeps the state and this member,
    /// and a server with `--keep-rooms` keeps the state in encrypted form. With `false`, the state lasts only as long
    /// as one of the room's tabs.
    #[prop_or(true)]
    pub keep: bool,
    /// Whether an address without a key leads to the kept room that this browser has opened last, if there is one.
    /// A link that has never led to any state does not count.
    #[prop_or_default]
    pub reopen: bool,
    /// The room to enter, for a page that has the key somewhere else than in its address. The provider then leaves the
    /// address alone. [`RoomKey::strong`] makes the key of a new room.
    #[prop_or_default]
    pub room_key: Option<RoomKey>,
    /// The version of your code. A page gets [`Error::Outdated`] once a page with a higher number has opened the room's
    /// state, so never lower the number. Without a version, an edit that could drop a field which this code does not
    /// know fails with [`Error::Unversioned`]. Only a state with `#[derive(Shared)]` has versions.
    #[prop_or_default]
    pub version: u32,
    /// What a new room begins with. The page that creates the room adds it, once, before the children appear. It can't
    /// be undone.
    #[prop_or_default]
    pub first_content: Option<FirstContent>,
    /// The name with which a new member enters. The default is one such as "Visitor 472".
    #[prop_or_default]
    pub member_name: AttrValue,
    /// Receives every error that no call can return. By default they go to the console. That a server keeps no rooms is
    /// no error of the visitor's, and always goes to the console.
    #[prop_or_default]
    pub on_error: Option<Callback<Error>>,
    /// Receives an earlier [`Error::Storage`] or [`Error::NotKept`] of a kept room once its cause has gone, so that you
    /// can remove the warning. When the provider goes to another room, this receives all errors of the former room.
    #[prop_or_default]
    pub on_recovery: Callback<Error>,
    /// The children appear as soon as the browser's storage is read, and do not wait for a connection.
    #[prop_or_default]
    pub children: Html,
}

/// Enters a room that shares a state of the type `T`, and ephemeral messages of the type `M`.
///
/// The room's key is in the fragment of the page's address. If there is none, this creates a room and adds its key.
///
/// The page must be served by `seesaw-server`, or by a proxy in front of one. Otherwise it names the server in an
/// element such as `<meta name="seesaw-signalling" content="wss://example.org/peerjs?key=peerjs">`.
#[component]
pub fn Room<T, M = ()>(props: &RoomProps) -> Html
where
    T: Shareable + 'static,
    T::Value: 'static,
    M: EphemeralMessage + 'static,
{
    let destination = use_destination(props);
    let page = use_page::<T::Value, M>(props, destination);
    let Some(page) = page else { return Html::default() };
    let Status { members, connection, kept, origin, awaits_device, has_loaded } =
        page.shown_status();
    if awaits_device {
        return Html::default();
    }

    // Each value has its own context, so that a component renders again only for what it uses.
    let mut html = props.children.clone();
    html = provide(Loaded(has_loaded), html);
    html = provide::<Origin>(origin, html);
    html = provide::<Kept>(kept, html);
    html = provide::<Connection>(connection, html);
    html = provide::<Rc<[Member]>>(members, html);
    html = provide(PresenceContext(page.clone()), html);
    html = provide(Mailbox::<M>(page.clone()), html);
    provide(RoomHandle::<T>(page), html)
}

fn provide<C: Clone + PartialEq + 'static>(context: C, children: Html) -> Html {
    html! { <ContextProvider<C> {context}>{ children }</ContextProvider<C>> }
}

/// The room to enter: that of the `room_key` property, or else that of the page's URL, whose changes are followed.
/// Returns `None` while the most recently opened room is looked up for `reopen`.
#[hook]
fn use_destination(props: &RoomProps) -> Option<Destination> {
    let key_from_props = props.room_key;
    let application = props.application.clone();
    let current = use_memo(key_from_props, |_| Cell::new(initial_destination(props)));
    let destination = current.get();
    let component = use_force_update();

    use_effect_with((key_from_props, destination), move |_| {
        let switch_room = Rc::new(move |next| {
            current.set(Some(next));
            component.force_update();
        });
        if destination.is_none() {
            // Reopen the last room. The weak reference discards the result if this effect is cleaned up first.
            let switch_room = Rc::downgrade(&switch_room);
            web::spawn(async move {
                let last = last_room(&application).await;
                let Some(switch_room) = switch_room.upgrade() else { return };
                // Another provider on this page may have written a key into the URL meanwhile.
                match Destination::from_address() {
                    Some(from_address) => switch_room(from_address),
                    None => {
                        switch_room(Destination::write_to_address(
                            last.unwrap_or_else(RoomKey::strong),
                        ));
                    }
                }
            });
        }

        // A provider that is given its key leaves the address alone.
        let address_watcher = match destination {
            Some(destination) if key_from_props.is_none() => {
                let switch_room = Rc::clone(&switch_room);
                Some(destination.watch_address(move |next| switch_room(next)))
            }
            _ => None,
        };
        move || drop((address_watcher, switch_room))
    });
    destination
}

/// Chooses the room of the given key, that of the address, or a new room, in this order. Returns `None` if the last
/// room must be looked up instead of creating one.
fn initial_destination(props: &RoomProps) -> Option<Destination> {
    if let Some(key) = props.room_key {
        return Some(Destination::from_key(key));
    }
    if let Some(destination) = Destination::from_address() {
        return Some(destination);
    }
    if props.reopen {
        return None;
    }
    Some(Destination::write_to_address(RoomKey::strong()))
}

/// Starts a page in the room, and returns it once it has entered. The page leaves when the component is removed, and
/// is replaced when its [`RoomOptions`] change.
#[hook]
fn use_page<V, M>(props: &RoomProps, destination: Option<Destination>) -> Option<Rc<Page<V, M>>>
where
    V: Value + 'static,
    M: EphemeralMessage + 'static,
{
    let component = use_force_update();
    // The page outlives this rendering, and finds the latest callbacks in these cells.
    let on_error = use_mut_ref(|| None::<Callback<Error>>);
    on_error.replace(props.on_error.clone());
    let on_recovery = use_mut_ref(Callback::noop);
    on_recovery.replace(props.on_recovery.clone());

    let times_replaced = use_memo(destination, |_| RefCell::new(0));
    let options = destination.map(|destination| RoomOptions {
        application: props.application.to_string(),
        key: destination.key,
        is_kept: props.keep && !destination.is_damaged,
        version: props.version,
        times_replaced: *times_replaced.borrow(),
    });
    // A change of the options drops the old guard, whose page then leaves its room.
    let guard = use_memo(options.clone(), |_| RefCell::new(None::<PageGuard<V, M>>));
    let guard_cell = Rc::downgrade(&guard);
    let name = props.member_name.clone();
    let first_content = props.first_content.clone();

    use_effect_with(options, move |options| {
        let Some(options) = options.clone() else { return };
        let Some(destination) = destination else { return };
        let is_kept = options.is_kept;
        let on_status = Callback::from(move |connection| {
            // Another tab has connected as this member, which has ended this session. The state of a kept room is still
            // in IndexedDB, so enter again as a separate member. The counter is a part of the options, so raising it
            // starts a new page.
            if is_kept && connection == Connection::Ended(Ending::Replaced) {
                *times_replaced.borrow_mut() += 1;
            }
            component.force_update();
        });
        let on_error = Callback::from(move |error: Error| {
            // End the borrow before the call, which may render this component again.
            let on_error = on_error.borrow().clone();
            match on_error {
                Some(on_error) => on_error.emit(error),
                None => web::log(&format!("Room: {error}")),
            }
        });
        let on_recovery = Callback::from(move |error| {
            let on_recovery = on_recovery.borrow().clone();
            on_recovery.emit(error);
        });

        web::spawn(async move {
            let inputs = tab::enter(&options, &name).await;
            let Some(guard_cell) = guard_cell.upgrade() else {
                // The component was removed or the options have changed meanwhile.
                return;
            };
            let callbacks = Callbacks { on_status: on_status.clone(), on_error, on_recovery };
            let guard = PageGuard::start(&options, inputs, callbacks);
            if destination.is_damaged {
                guard.page.end(Ending::Uninvited);
            } else if let Some(content) = &first_content {
                guard.page.add_first_content(content);
            }
            let connection = guard.page.status().connection;
            guard_cell.replace(Some(guard));
            on_status.emit(connection);
        });
    });

    let guard = guard.borrow();
    guard.as_ref().map(|guard| Rc::clone(&guard.page))
}
