//! The landing page's way back into a game whose tab was closed.

use game::reception::Finder;
use seesaw_protocol::invitation::Invitation;
use yew::prelude::*;

use crate::browser::{clock, random};
use crate::driver::ReceptionDriver;
use crate::storage::last_game;
use crate::text::Language;

#[derive(PartialEq, Properties)]
pub(crate) struct WayBackProps {
    /// The component is drawn again when the language changes.
    pub(crate) language: &'static Language,
    pub(crate) on_resume: Callback<Invitation>,
}

/// A button that leads back into the last game. It appears once that game's host has proved that the game still runs.
/// If this browser was the host, it appears at once: friends who have only opened the invitation may be waiting, and
/// they can't give that proof.
pub(crate) struct WayBack {
    /// The game that this browser has played in last, and the search for its host.
    last_game: Option<(Invitation, ReceptionDriver<Finder>)>,
}

impl Component for WayBack {
    /// Something has happened at the game's reception.
    type Message = ();
    type Properties = WayBackProps;

    fn create(ctx: &Context<Self>) -> Self {
        let search = |invitation| {
            let finder = Finder::new(clock::now(), invitation, random::secret());
            (invitation, ReceptionDriver::start(finder, ctx.link().callback(|()| ())))
        };
        Self { last_game: last_game::recent().map(search) }
    }

    fn update(&mut self, _ctx: &Context<Self>, (): ()) -> bool {
        if let Some((_, finder)) = &mut self.last_game {
            finder.process_events();
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let words = ctx.props().language.words();
        let Some((invitation, ref finder)) = self.last_game else { return Html::default() };
        let onclick = ctx.props().on_resume.reform(move |_| invitation);
        let has_found_host = finder.side().has_found_host();
        html! {
            if has_found_host || last_game::was_hosted_here(invitation.room) {
                <button class="yes" {onclick}>{ words.back_to_game() }</button>
            }
        }
    }
}
