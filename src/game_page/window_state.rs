//! What a game page knows about its window and its device's network.

use gloo::events::EventListener;
use yew::prelude::*;

use crate::browser::{focus, online, reachable_origin};

pub(crate) enum Msg {
    LacksFocus(bool),
    Online(bool),
    Origin(String),
}

pub(super) struct WindowState {
    /// Whether the page is visible while key presses go to another window.
    pub(super) lacks_focus: bool,
    pub(super) is_online: bool,
    /// The origin at which other machines reach the page, if it differs from the page's own origin.
    pub(super) origin: Option<AttrValue>,
    _listeners: ([EventListener; 3], [EventListener; 2]),
}

impl WindowState {
    /// `send` must forward its messages to [`Self::update`]. Only a page that invites others needs the origin.
    pub(super) fn new(needs_origin: bool, send: Callback<Msg>) -> Self {
        let (on_focus, on_online) = (send.reform(Msg::LacksFocus), send.reform(Msg::Online));
        if needs_origin {
            reachable_origin::ask(move |origin| send.emit(Msg::Origin(origin)));
        }
        Self {
            lacks_focus: focus::is_elsewhere(),
            is_online: online::is_online(),
            origin: None,
            _listeners: (
                focus::listen(move |it| on_focus.emit(it)),
                online::listen(move |it| on_online.emit(it)),
            ),
        }
    }

    /// Returns whether the page must be drawn again.
    pub(super) fn update(&mut self, msg: Msg) -> bool {
        match msg {
            Msg::LacksFocus(lacks_focus) if lacks_focus == self.lacks_focus => return false,
            Msg::LacksFocus(lacks_focus) => self.lacks_focus = lacks_focus,
            Msg::Online(is_online) => self.is_online = is_online,
            Msg::Origin(origin) => self.origin = Some(origin.into()),
        }
        true
    }
}
