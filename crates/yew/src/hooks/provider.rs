//! The component that enters a room, and provides it to the hooks below.

use core::cell::RefCell;
use std::rc::Rc;

use protocol::invitation::Invitation;
use room::shared::{Error, PassingMessage, State};
use room::{Connection, Ending};
use yew::prelude::*;

use super::address::Destination;
use super::handle::RoomHandle;
use super::members::Member;
use super::messages::Mailbox;
use super::page::Visit;
use super::tab;
use crate::shell::web;

/// The properties of a [`RoomProvider`].
#[derive(Debug, PartialEq, Properties)]
pub struct RoomProviderProps {
    /// The name of the application. Pages with another name are refused. Choose a new name whenever the type of the
    /// state or of the messages changes, so that an old page gets a clear reason.
    pub application: AttrValue,
    /// The room to enter, for a page that needs the fragment of its address for something else. The provider then
    /// leaves the address alone. [`new_invitation`](super::new_invitation) makes one.
    #[prop_or_default]
    pub invitation: Option<Invitation>,
    /// The name with which a new member enters. The default is one such as "Visitor 472".
    #[prop_or_default]
    pub member_name: AttrValue,
    /// Takes the errors of [callbacks](RoomHandle::callback) and of passing messages. By default they go to the console.
    #[prop_or_default]
    pub on_error: Option<Callback<Error>>,
    /// They appear as soon as the tab has its key, and do not wait for a connection.
    #[prop_or_default]
    pub children: Html,
}

/// Enters a room that shares a state of the type `T`, and passing messages of the type `M`.
///
/// The invitation is the fragment of the page's address. If there is none, this creates a room and sets the fragment.
///
/// The page must be served by `seesaw-server`, or by a proxy in front of one. Otherwise it names the server in an
/// element such as `<meta name="seesaw-signalling" content="wss://example.org/peerjs?key=peerjs">`.
#[component]
pub fn RoomProvider<T, M = ()>(props: &RoomProviderProps) -> Html
where
    T: State + 'static,
    M: PassingMessage + 'static,
{
    let destination = use_destination(props.invitation);
    let visit = use_visit::<T, M>(props, destination);
    let Some(page) = visit.borrow().as_ref().map(|visit| Rc::clone(&visit.page)) else {
        return Html::default();
    };
    let (members, connection) = page.status();
    html! {
        <ContextProvider<RoomHandle<T>> context={RoomHandle(page.clone())}>
            <ContextProvider<Mailbox<M>> context={Mailbox(page)}>
                <ContextProvider<Rc<[Member]>> context={members}>
                    <ContextProvider<Connection> context={connection}>
                        { props.children.clone() }
                    </ContextProvider<Connection>>
                </ContextProvider<Rc<[Member]>>>
            </ContextProvider<Mailbox<M>>>
        </ContextProvider<RoomHandle<T>>>
    }
}

/// The room of the `given` invitation, or else that of the page's address.
#[hook]
fn use_destination(given: Option<Invitation>) -> Destination {
    let first = use_memo(given, |given| {
        RefCell::new(given.map_or_else(Destination::of_address, Destination::joining))
    });
    let (destination, component) = (*first.borrow(), use_force_update());
    use_effect_with((given, destination), move |_| {
        let go = move |next| {
            first.replace(next);
            component.force_update();
        };
        let listener = given.is_none().then(|| destination.watch_address(go));
        move || drop(listener)
    });
    destination
}

/// The visit to a room, once it has begun. It ends with the component, or when the room or the application changes.
#[hook]
fn use_visit<T, M>(props: &RoomProviderProps, to: Destination) -> Rc<RefCell<Option<Visit<T, M>>>>
where
    T: State + 'static,
    M: PassingMessage + 'static,
{
    let (component, on_error) = (use_force_update(), use_mut_ref(|| None::<Callback<Error>>));
    on_error.replace(props.on_error.clone());
    let (application, name) = (props.application.clone(), props.member_name.clone());
    let visit = use_memo((application.clone(), to), |_| RefCell::new(None));
    let slot = Rc::downgrade(&visit);
    use_effect_with((application.clone(), to), move |_| {
        web::spawn(async move {
            let Some(entry) = tab::enter(&application, to, &name).await else {
                return web::log(
                    "This browser can't make the key pair with which a page joins a room.",
                );
            };
            let Some(slot) = slot.upgrade() else { return };
            let render = Callback::from(move |()| component.force_update());
            let report = Callback::from(move |error: Error| match on_error.borrow().clone() {
                Some(on_error) => on_error.emit(error),
                None => web::log(&format!("The room refused a change or a message: {error}")),
            });
            let visit = Visit::start(&application, entry, render.clone(), report);
            if to.is_damaged {
                visit.page.end(Ending::Uninvited);
            }
            slot.replace(Some(visit));
            render.emit(());
        });
    });
    visit
}
