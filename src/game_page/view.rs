//! Draws a game or a practice in each state of its controller.

use game::{Ending, Snapshot};
use yew::prelude::*;

use super::entry::State;
use super::sharing::{self, Field};
use super::{GamePage, GamePageProps, Msg, challenge};
use crate::browser::address;
use crate::components::{
    Preference, SharedLink, focus_warning, live_region, nodes, offline_notice, practice_bar,
    reaction_switch, sound_switch, with_relayed,
};
use crate::memory::{person, preferences};
use crate::pages;
use crate::text::{self, Failure, Remedy, words};
use crate::view_model::{self, Page, Shown};

impl GamePage {
    /// The whole page: the bars around it, its content, and what lies above it. A display has the content alone.
    pub(super) fn draw(&self, ctx: &Context<Self>) -> Html {
        if ctx.props().is_display {
            return self.content(ctx);
        }
        let statistics = self.statistics.as_ref().map(|statistics| {
            let on_copy = ctx.link().callback(|_| Msg::Copy(Field::Statistics));
            let on_close = |_| Preference::Statistics(false);
            statistics.draw(on_copy, ctx.props().on_preference.reform(on_close))
        });
        let presses_are_lost = !self.window_has_focus
            && self.state.snapshot().is_some_and(|snapshot| view_model::takes_presses(snapshot));
        nodes(vec![
            practice(ctx),
            offline_notice(!self.is_online && ctx.props().game.is_some()),
            self.content(ctx),
            focus_warning(presses_are_lost),
            live_region(&self.announcement),
            statistics.unwrap_or_default(),
            self.toasts.draw(),
        ])
    }

    fn content(&self, ctx: &Context<Self>) -> Html {
        let failure = match &self.state {
            State::CheckingTab(_) | State::Stranger => {
                return pages::connecting(words().checking_tab());
            }
            State::OpeningKey => return pages::connecting(words().reaching_server()),
            State::Playing { shown, .. } => {
                return match shown.snapshot() {
                    None => pages::connecting(words().reaching_server()),
                    Some(snapshot) => self.page(ctx, snapshot, shown),
                };
            }
            State::Keyless => text::failure(Ending::ServerUnreachable, self.is_online),
            State::Elsewhere => text::failure(Ending::Replaced, self.is_online),
            State::Unreadable => text::unreadable_challenge(),
        };
        page_of_failure(ctx, failure)
    }

    /// The page of a running session.
    fn page(&self, ctx: &Context<Self>, snapshot: &Snapshot, shown: &Shown) -> Html {
        let reach = shown.reach();
        let on_control = ctx.link().callback(Msg::Control);
        let on_press = ctx.link().callback(Msg::Pressed);
        let on_preference = &ctx.props().on_preference;
        let reactions = || reaction_switch(preferences::wants_reactions(), on_preference);
        match shown.page() {
            // The player has left, and the landing page follows.
            Page::Landing | Page::Join => Html::default(),
            Page::Connecting if !self.is_online => pages::connecting(words().no_network()),
            Page::Connecting => pages::connecting(text::waiting_for(snapshot.connection)),
            Page::Failure if reach.lacks_web_rtc(snapshot) => {
                page_of_failure(ctx, text::no_web_rtc())
            }
            Page::Failure => page_of_failure(
                ctx,
                text::failure_of(snapshot.connection, self.is_online, reach.obstacle),
            ),
            _ if reach.is_undecided && ctx.props().is_display => pages::undecided_on_tv(snapshot),
            Page::Result | Page::Podium if reach.is_undecided => {
                pages::undecided(snapshot, reactions(), &on_control)
            }
            _ if ctx.props().is_display => pages::tv(snapshot, &self.game_link(ctx, snapshot)),
            Page::Lobby => {
                let link = self.game_link(ctx, snapshot);
                let sounds = sound_switch(preferences::wants_sounds(), on_preference);
                let lobby =
                    pages::lobby(snapshot, &link, sounds, reactions(), &on_control, &on_press);
                with_relayed(&reach.relayed, lobby)
            }
            Page::Countdown | Page::Playing | Page::Tally => {
                pages::round(snapshot, shown.emphasis(), &on_press)
            }
            Page::Result => {
                // In a practice many players leave here.
                let is_practice = ctx.props().game.is_none();
                let more =
                    if is_practice { self.ways_to_share(ctx, None) } else { Html::default() };
                pages::result(snapshot, &self.recording, self.best, more, reactions(), &on_control)
            }
            Page::Podium => {
                let link = ctx.props().game.map(|_| {
                    // To a game of the reader's own: when the link is read, this one may be over.
                    let url = address::link_to_landing(self.origin.as_deref());
                    sharing::shared_link(url, ctx.link().callback(|_| Msg::Copy(Field::Result)))
                });
                let on_picture = ctx.link().callback(|_| Msg::PictureWanted);
                let more = self.ways_to_share(ctx, Some(on_picture));
                pages::podium(snapshot, link.as_ref(), more, reactions(), &on_control)
            }
        }
    }

    /// A challenge, if a round of this player is known, and the podium as a picture.
    fn ways_to_share(&self, ctx: &Context<Self>, on_picture: Option<Callback<MouseEvent>>) -> Html {
        let State::Playing { identity, .. } = &self.state else { return Html::default() };
        let best = self.presses.best();
        let packed = best.and_then(|round| challenge::packed(round, &identity.profile));
        let challenge = packed.map(|packed| {
            let url = address::link_to_challenge(&packed, self.origin.as_deref());
            sharing::shared_link(url, ctx.link().callback(|_| Msg::Copy(Field::Challenge)))
        });
        pages::ways_to_share(challenge.as_ref(), on_picture)
    }

    fn game_link(&self, ctx: &Context<Self>, snapshot: &Snapshot) -> SharedLink {
        let origin = self.origin.as_deref();
        let local = origin.is_none() && address::is_local();
        let on_copy = ctx.link().callback(|_| Msg::Copy(Field::Link));
        let url = address::link_to(snapshot.invitation, origin);
        SharedLink { local, ..sharing::shared_link(url, on_copy) }
    }
}

fn page_of_failure(ctx: &Context<GamePage>, mut failure: Failure) -> Html {
    if ctx.props().is_display {
        // Nobody plays at a display, so all that it offers is to try again.
        failure.remedies = &[Remedy::TryAgain];
    }
    pages::failure(failure, &ctx.link().callback(Msg::RemedyChosen))
}

/// The bar of a practice; nothing in a game with people.
fn practice(ctx: &Context<GamePage>) -> Html {
    let GamePageProps { game: None, on_leave, on_start, .. } = ctx.props() else {
        return Html::default();
    };
    practice_bar(on_start.reform(|_| person::suggestion()), on_leave.reform(|_| ()))
}
