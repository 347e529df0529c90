//! Draws a game or a practice in each state of its controller.

use std::rc::Rc;

use game::{Connection, Ending, Snapshot, StartGate};
use yew::prelude::*;

use super::awaiting_host::AwaitingHost;
use super::display_sound::DisplaySound;
use super::entry::State;
use super::sharing::{self, Challenge, Invite};
use super::{GamePage, GamePageProps, Msg, WaitingLobby};
use crate::browser::address;
use crate::components::{
    self, NameForm, Preference, Room, Switches, focus_warning, in_room, live_region,
    offline_notice, reaction_switch, sound_offer,
};
use crate::memory::{person, preferences};
use crate::pages::{self, Duel, GameMenu, Join, Lobby, Podium, RoundResult, SoloResult};
use crate::text::{self, Failure, Remedy, words};
use crate::view_model::{self, Company, Page, Seat, Shown};

impl GamePage {
    /// The whole page: its content, and what lies above it. A display has only its sound and its network there.
    pub(super) fn draw(&self, ctx: &Context<Self>) -> Html {
        if self.plays_meanwhile {
            return self.practice_meanwhile(ctx);
        }
        let on_preference = &ctx.props().on_preference;
        let content = self.content(ctx);
        let reactions = html! { <span id="reactions" class="floating" aria-hidden="true" /> };
        if ctx.props().is_display {
            return html! {
                <>
                    { offline_notice(!self.is_online) }
                    { in_room(self.room(), content) }
                    <DisplaySound is_wanted={preferences::wants_sounds()} {on_preference} />
                    { reactions }
                </>
            };
        }
        let statistics = self.statistics.as_ref().map(|statistics| {
            let on_copy = ctx.link().callback(|_| Msg::CopyStatistics);
            statistics.draw(on_copy, on_preference.reform(|_| Preference::Statistics(false)))
        });
        let presses_are_lost = !self.window_has_focus
            && self.state.snapshot().is_some_and(|snapshot| view_model::takes_presses(snapshot));
        html! {
            <>
                { offline_notice(!self.is_online && ctx.props().game.is_some()) }
                { self.question(ctx).unwrap_or_default() }
                { in_room(self.room(), html! { <>{ content }{ self.menu(ctx) }</> }) }
                { focus_warning(presses_are_lost) }
                { live_region(&self.announcement) }
                { statistics.unwrap_or_default() }
                { self.toasts.draw() }
                { reactions }
            </>
        }
    }

    /// A practice in place of the lobby. Whoever knocks or joins is announced above it.
    fn practice_meanwhile(&self, ctx: &Context<Self>) -> Html {
        let has_guest = self.state.snapshot().is_some_and(|it| it.start != StartGate::Alone);
        let props = GamePageProps {
            game: None,
            lobby: Some(if has_guest { WaitingLobby::HasGuest } else { WaitingLobby::Empty }),
            on_leave: ctx.link().callback(|()| Msg::Meanwhile(false)),
            on_start: ctx.link().callback(|_| Msg::Meanwhile(false)),
            ..ctx.props().clone()
        };
        html! { <>{ self.question(ctx).unwrap_or_default() }<GamePage ..props />{ self.toasts.draw() }</> }
    }

    fn room(&self) -> Room {
        let door = self.door.is_open().map(|is_open| (is_open, self.on_door.clone()));
        Room { code: self.door.code(), door, notice: self.toasts.latest() }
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
                let on_control = ctx.link().callback(Msg::Control);
                let (invitation, reaction_switch) = (self.invite(ctx, snapshot), reactions(ctx));
                html! { <GameMenu {snapshot} {invitation} {reaction_switch} {on_control} /> }
            }
            _ => html! {
                <div class="entries">
                    <button onclick={props.on_start.reform(|_| person::suggestion())}>{ friends_label(props) }</button>
                    if props.lobby.is_none() {
                        <button class="alarm" onclick={props.on_leave.reform(|_| ())}>{ words().leave() }</button>
                    }
                </div>
            },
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
                let name = text::isolated(&ghost.profile().name);
                return html! {
                    <Join title={text::fill(words().challenges_you(), &[&name])} colour={ghost.profile().colour}
                        dare={text::challenged(&name, ghost.balanced())}>
                        <NameForm suggestion={person::suggestion()} label={words().start_challenge()}
                            on_submit={ctx.link().callback(Msg::ChallengeAccepted)} />
                    </Join>
                };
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
    fn page(&self, ctx: &Context<Self>, snapshot: &Rc<Snapshot>, shown: &Shown) -> Html {
        let reach = shown.reach();
        let on_control = ctx.link().callback(Msg::Control);
        match shown.page() {
            // The player has left, and the landing page follows.
            Page::Landing | Page::Lab | Page::Join => Html::default(),
            Page::Connecting if !self.is_online => pages::connecting(words().no_network()),
            Page::Connecting if snapshot.connection == Connection::HostAbsent => {
                html! { <AwaitingHost on_leave={&ctx.props().on_leave} /> }
            }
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
                let link = sharing::game_link(snapshot.invitation, self.origin.as_deref());
                pages::tv(snapshot, shown.emphasis().race, &link)
            }
            Page::Lobby | Page::Countdown | Page::Playing | Page::Tally
                if shown.company() == Company::Partner =>
            {
                let of_seat =
                    |seat| ctx.link().callback(move |press| Msg::Pressed(Some(seat), press));
                html! { <Duel {snapshot} on_press={Seat::ALL.map(of_seat)} /> }
            }
            Page::Lobby => self.lobby(ctx, snapshot),
            Page::Countdown | Page::Playing | Page::Tally => {
                pages::round(snapshot, shown.emphasis(), &self.on_press)
            }
            Page::Result if shown.company() == Company::Bots => html! {
                <SoloResult {snapshot} recording={self.records.recording().clone()} best={self.records.best()}
                    challenge={self.challenge()} on_again={ctx.link().callback(|_| Msg::Again)}
                    friends_label={friends_label(ctx.props())}
                    on_friends={ctx.props().on_start.reform(|_| person::suggestion())} />
            },
            Page::Result => html! {
                <RoundResult {snapshot} recording={self.records.recording().clone()} best={self.records.best()}
                    fouls={reach.penalty.fouls} reaction_switch={ctx.props().game.map(|_| reactions(ctx))}
                    {on_control} />
            },
            Page::Podium => html! {
                <Podium {snapshot} reaction_switch={ctx.props().game.map(|_| reactions(ctx))}
                    challenge={self.challenge()} {on_control} />
            },
        }
    }

    fn lobby(&self, ctx: &Context<Self>, snapshot: &Rc<Snapshot>) -> Html {
        let on_preference = &ctx.props().on_preference;
        let sound_offer = preferences::is_sound_offer_due().then(|| sound_offer(on_preference));
        html! {
            <Lobby {snapshot} invitation={self.invite(ctx, snapshot)} {sound_offer} reaction_switch={reactions(ctx)}
                on_control={ctx.link().callback(Msg::Control)} on_press={&self.on_press}
                on_bots={ctx.link().callback(|_| Msg::Meanwhile(true))} />
        }
    }

    fn invite(&self, ctx: &Context<Self>, snapshot: &Snapshot) -> Html {
        html! {
            <Invite invitation={snapshot.invitation} origin={self.origin.clone()} is_closed={snapshot.door_closed}
                language={ctx.props().language} />
        }
    }

    /// The way to challenge a friend, if a round of this player is known.
    fn challenge(&self) -> Html {
        let State::Playing { identity, .. } = &self.state else { return Html::default() };
        html! {
            if let Some(packed) = self.records.challenge(&identity.profile) {
                <Challenge url={address::link_to_challenge(&packed, self.origin.as_deref())} />
            }
        }
    }
}

/// The switch for the reactions of others.
fn reactions(ctx: &Context<GamePage>) -> Html {
    reaction_switch(preferences::wants_reactions(), &ctx.props().on_preference)
}

/// The label of the way from a practice to a game with people.
fn friends_label(props: &GamePageProps) -> &'static str {
    if props.lobby.is_some() { words().back_to_lobby() } else { words().play_with_friends() }
}

fn page_of_failure(ctx: &Context<GamePage>, mut failure: Failure) -> Html {
    if ctx.props().is_display {
        // Nobody plays at a display, so all that it offers is to try again.
        failure.remedies = &[Remedy::TryAgain];
    }
    pages::failure(failure, &ctx.link().callback(Msg::RemedyChosen))
}
