//! What a game page knows about its window and its device's network.

use game::Connection;
use gloo::events::EventListener;
use yew::prelude::*;

use crate::browser::{focus, online, reachable_origin};

pub(crate) enum Msg {
    LacksFocus(bool),
    Online(bool),
    Origin(Option<String>),
}

pub(super) struct WindowState {
    /// Whether the page is visible while key presses go to another window.
    pub(super) lacks_focus: bool,
    pub(super) is_online: bool,
    /// The origin at which other machines reach the page, if it differs from the page's own origin.
    pub(super) origin: Option<AttrValue>,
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
            origin: None,
            on_origin: send.reform(Msg::Origin),
            has_lost_server: false,
            _listeners: (
                focus::listen(move |lacks_focus| on_focus.emit(lacks_focus)),
                online::listen(move |is_online| on_online.emit(is_online)),
            ),
        };
        state.ask_for_origin();
        state
    }

    /// Asks for the origin again when the server is back, because it may have restarted with another address.
    pub(super) fn follow(&mut self, connection: Connection) {
        let has_server = connection == Connection::Connected { server: true };
        if has_server && self.has_lost_server {
            self.ask_for_origin();
        }
        self.has_lost_server = !has_server;
    }

    /// Asks at which origin other machines reach the page. The result arrives as [`Msg::Origin`].
    fn ask_for_origin(&self) {
        let on_origin = self.on_origin.clone();
        reachable_origin::ask(move |origin| on_origin.emit(origin));
    }

    /// Returns whether the page must be drawn again.
    pub(super) fn update(&mut self, msg: Msg) -> bool {
        match msg {
            Msg::LacksFocus(lacks_focus) if lacks_focus == self.lacks_focus => return false,
            Msg::LacksFocus(lacks_focus) => self.lacks_focus = lacks_focus,
            Msg::Online(is_online) => self.is_online = is_online,
            Msg::Origin(origin) if origin.as_deref() == self.origin.as_deref() => return false,
            Msg::Origin(origin) => self.origin = origin.map(Into::into),
        }
        true
    }
}
