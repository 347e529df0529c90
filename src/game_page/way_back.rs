//! The landing page's way back into a game whose tab was closed.

use protocol::invitation::Invitation;
use transport::door::Finder;
use yew::prelude::*;

use crate::browser::{clock, random};
use crate::driver::DoorDriver;
use crate::text::{Language, words};

#[derive(PartialEq, Properties)]
pub(crate) struct WayBackProps {
    /// The game that this browser has played in last.
    pub(crate) invitation: Invitation,
    /// The component is drawn again when the language changes.
    pub(crate) language: &'static Language,
    pub(crate) onclick: Callback<MouseEvent>,
}

/// A button that appears once a host has proved that the game goes on.
pub(crate) struct WayBack {
    finder: DoorDriver<Finder>,
}

impl Component for WayBack {
    /// Something has happened at the game's door.
    type Message = ();
    type Properties = WayBackProps;

    fn create(ctx: &Context<Self>) -> Self {
        let finder = Finder::glance(clock::now(), ctx.props().invitation, random::secret());
        Self { finder: DoorDriver::start(finder, ctx.link().callback(|()| ())) }
    }

    fn update(&mut self, _ctx: &Context<Self>, (): ()) -> bool {
        self.finder.work();
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        html! {
            if self.finder.side().code().is_some() {
                <button class="yes" onclick={&ctx.props().onclick}>{ words().back_to_game() }</button>
            }
        }
    }
}
