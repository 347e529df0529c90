//! What a game page knows about its window and its device's network.

use gloo::events::EventListener;
use seesaw_room::Connection;
use yew::prelude::*;

use crate::browser::{self, focus, online, reachable_origin};

pub(crate) enum Msg {
    LacksFocus(bool),
    Online(bool),
    ShareableOrigin(Option<String>),
}

pub(super) struct WindowState {
    /// Whether the page is visible while key presses go to another window.
    pub(super) lacks_focus: bool,
    /// The browser's hint. It chooses the words for a failure, and is no failure by itself.
    pub(super) is_online: bool,
    /// The URL origin for invitations and challenges, if the page's own origin is a local one such as `localhost`. It
    /// is the server's public address, or its address in the local network.
    pub(super) shareable_origin: Option<AttrValue>,
    /// Whether a round needs the elements that lead Orca out of its browse mode.
    pub(super) may_have_orca: bool,
    on_origin: Callback<Option<String>>,
    has_lost_server: bool,
    _listeners: ([EventListener; 3], [EventListener; 2]),
}

impl WindowState {
    /// `send` must forward its messages to [`Self::update`].
    pub(super) fn new(send: &Callback<Msg>) -> Self {
        let on_focus = send.reform(Msg::LacksFocus);
        let on_online = send.reform(Msg::Online);
        let state = Self {
            lacks_focus: focus::is_elsewhere(),
            is_online: online::is_online(),
            shareable_origin: None,
            may_have_orca: browser::may_have_orca(),
            on_origin: send.reform(Msg::ShareableOrigin),
            has_lost_server: false,
            _listeners: (
                focus::listen(move |lacks_focus| on_focus.emit(lacks_focus)),
                online::listen(move |is_online| on_online.emit(is_online)),
            ),
        };
        state.fetch_shareable_origin();
        state
    }

    /// Tracks the connection to the server, and fetches the shareable origin again whenever the server becomes
    /// reachable. The server may have restarted with another address.
    pub(super) fn follow(&mut self, connection: Connection) {
        let has_server = connection == Connection::Connected { server: true };
        if has_server && self.has_lost_server {
            self.fetch_shareable_origin();
        }
        self.has_lost_server = !has_server;
    }

    /// Asks at which origin other machines reach the page. The result arrives as [`Msg::ShareableOrigin`].
    fn fetch_shareable_origin(&self) {
        let on_origin = self.on_origin.clone();
        reachable_origin::ask(move |shareable_origin| on_origin.emit(shareable_origin));
    }

    /// Returns whether the page must be drawn again.
    pub(super) fn update(&mut self, msg: Msg) -> bool {
        match msg {
            Msg::LacksFocus(lacks_focus) if lacks_focus == self.lacks_focus => return false,
            Msg::LacksFocus(lacks_focus) => self.lacks_focus = lacks_focus,
            Msg::Online(is_online) => self.is_online = is_online,
            Msg::ShareableOrigin(shareable_origin)
                if shareable_origin.as_deref() == self.shareable_origin.as_deref() =>
            {
                return false;
            }
            Msg::ShareableOrigin(shareable_origin) => {
                self.shareable_origin = shareable_origin.map(Into::into);
            }
        }
        true
    }
}
