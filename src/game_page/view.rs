//! Draws a game or a practice in each state of its controller.

use game::{Ending, Snapshot};
use yew::prelude::*;

use super::entry::State;
use super::sharing::{self, Field};
use super::{GamePage, Msg, challenge};
use crate::browser::address;
use crate::components::{
    self, Opener, Preference, Room, SharedLink, Switches, button, focus_warning, in_room,
    live_region, notice, offline_notice, reaction_switch, share_challenge, sheet, sound_offer,
    sound_switch,
};
use crate::memory::{person, preferences};
use crate::pages::{self, Entrance, Occasion};
use crate::text::{self, Failure, Remedy, words};
use crate::view_model::{self, Page, Shown};

impl GamePage {
    /// The whole page: its content, and what lies above it. A display has only the switch of its sounds there.
    pub(super) fn draw(&self, ctx: &Context<Self>) -> Html {
        let on_preference = &ctx.props().on_preference;
        let content = in_room(self.room(), self.content(ctx));
        let reactions = html! { <span id="reactions" class="floating" aria-hidden="true" /> };
        if ctx.props().is_display {
            let sounds = sound_switch(preferences::wants_sounds(), on_preference);
            return html! { <>{ content }<nav class="menu on-tv">{ sounds }</nav>{ reactions }</> };
        }
        let statistics = self.statistics.as_ref().map(|statistics| {
            let on_copy = ctx.link().callback(|_| Msg::Copy(Field::Statistics));
            statistics.draw(on_copy, on_preference.reform(|_| Preference::Statistics(false)))
        });
        let presses_are_lost = !self.window_has_focus
            && self.state.snapshot().is_some_and(|snapshot| view_model::takes_presses(snapshot));
        html! {
            <>
                { offline_notice(!self.is_online && ctx.props().game.is_some()) }
                { self.question(ctx).unwrap_or_default() }
                { content }
                { self.menu(ctx) }
                { focus_warning(presses_are_lost) }
                { live_region(&self.announcement) }
                { statistics.unwrap_or_default() }
                { self.toasts.draw() }
                { reactions }
            </>
        }
    }

    fn room(&self) -> Room {
        let relayed = match &self.state {
            State::Playing { shown, .. } => shown.reach().relayed.clone(),
            _ => Vec::new(),
        };
        let door = self.door.is_open().map(|is_open| (is_open, self.on_door.clone()));
        Room { relayed, code: self.door.code(), door, notice: self.toasts.latest() }
    }

    /// The number and the name of the knock that the host is asked about, and how many wait behind it. A round is not
    /// interrupted.
    pub(super) fn knock(&self) -> Option<(u32, String, usize)> {
        let (number, name, more) = self.door.knock()?;
        (self.state.page().heading_of() != Page::Playing)
            .then(|| (number, text::isolated(name), more))
    }

    fn question(&self, ctx: &Context<Self>) -> Option<Html> {
        if self.guards.as_ref()?.asks_to_leave() {
            return Some(components::leaving(&ctx.link().callback(Msg::LeavingAnswered)));
        }
        let (number, name, more) = self.knock()?;
        let on_answer = ctx.link().callback(move |admits| Msg::KnockAnswered(number, admits));
        Some(components::knock(&name, more, &on_answer))
    }

    fn menu(&self, ctx: &Context<Self>) -> Html {
        let (props, page) = (ctx.props(), self.state.page().heading_of());
        let entries = match self.state.snapshot() {
            _ if matches!(page, Page::Connecting | Page::Failure) => Html::default(),
            Some(snapshot) if props.game.is_some() => {
                let reactions =
                    reaction_switch(preferences::wants_reactions(), &props.on_preference);
                pages::game_menu(snapshot, reactions, &ctx.link().callback(Msg::Control))
            }
            _ => pages::practice_menu(
                props.on_start.reform(|_| person::suggestion()),
                props.on_leave.reform(|_| ()),
            ),
        };
        let switches = Switches {
            sounds: preferences::wants_sounds(),
            extra_keys: preferences::wants_extra_keys(),
            statistics: Some(props.statistics),
        };
        components::menu(page.name(), entries, switches, &props.on_preference)
    }

    fn content(&self, ctx: &Context<Self>) -> Html {
        let failure = match &self.state {
            State::CheckingTab(_) | State::Stranger => {
                return pages::connecting(words().checking_tab());
            }
            State::OpeningKey => return pages::connecting(words().reaching_server()),
            State::Challenged(ghost) => {
                let entrance = Entrance {
                    suggestion: person::suggestion(),
                    on_choice: Callback::noop(),
                    on_enter: ctx.link().callback(Msg::ChallengeAccepted),
                    on_link: None,
                };
                let name = text::isolated(&ghost.profile().name);
                let (title, dare) = (
                    text::fill(words().challenges_you(), &[&name]),
                    text::challenged(&name, ghost.balanced()),
                );
                return pages::challenge(entrance, title, ghost.profile().colour, dare);
            }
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
        let on_preference = &ctx.props().on_preference;
        let reactions = || reaction_switch(preferences::wants_reactions(), on_preference);
        match shown.page() {
            // The player has left, and the landing page follows.
            Page::Landing | Page::Lab | Page::Join => Html::default(),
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
                pages::undecided(snapshot, &on_control)
            }
            _ if ctx.props().is_display => {
                pages::tv(snapshot, shown.emphasis().race, &self.game_link(ctx, snapshot))
            }
            Page::Lobby => {
                let link = self.game_link(ctx, snapshot);
                let sounds = preferences::is_sound_offer_due().then(|| sound_offer(on_preference));
                pages::lobby(
                    snapshot,
                    &link,
                    sounds.unwrap_or_default(),
                    reactions(),
                    &on_control,
                    &self.on_press,
                )
            }
            Page::Countdown | Page::Playing | Page::Tally => {
                pages::round(snapshot, shown.emphasis(), &self.on_press)
            }
            Page::Result => {
                // In a practice many players leave here.
                let is_practice = ctx.props().game.is_none();
                let more = self.challenge(ctx).filter(|_| is_practice).map(|challenge| {
                    sheet(
                        "",
                        Opener::Text("quiet"),
                        words().share_link(),
                        html! { <>{ challenge }{ notice() }</> },
                    )
                });
                let occasion = Occasion {
                    best: self.best,
                    fouls: reach.penalty.fouls,
                    more: more.unwrap_or_default(),
                    reactions: (!is_practice).then(reactions),
                };
                pages::result_of(snapshot, &self.recording, occasion, &on_control)
            }
            Page::Podium => {
                let link = ctx.props().game.map(|_| {
                    // To a game of the reader's own: when the link is read, this one may be over.
                    let url = address::link_to_landing(self.origin.as_deref());
                    sharing::shared_link(url, ctx.link().callback(|_| Msg::Copy(Field::Result)))
                });
                let picture =
                    button("", words().picture(), ctx.link().callback(|_| Msg::PictureWanted));
                let more = html! { <>{ picture }{ self.challenge(ctx) }</> };
                pages::podium(snapshot, link.as_ref(), more, reactions(), &on_control)
            }
        }
    }

    /// The link of a challenge, if a round of this player is known.
    fn challenge(&self, ctx: &Context<Self>) -> Option<Html> {
        let State::Playing { identity, .. } = &self.state else { return None };
        let packed = challenge::packed(self.presses.best()?, &identity.profile)?;
        let url = address::link_to_challenge(&packed, self.origin.as_deref());
        Some(share_challenge(&sharing::shared_link(
            url,
            ctx.link().callback(|_| Msg::Copy(Field::Challenge)),
        )))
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
