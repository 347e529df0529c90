//! Chooses the page of a game or a practice, and its overlays.

use std::rc::Rc;

use game::{Control, Snapshot};
use seesaw_room::{Connection, Ending};
use yew::prelude::*;

use super::controls::{reactions, sound_offer};
use super::copy_details::{CopyDetails, CopyDetailsAfterWait};
use super::display::Unattended;
use super::entry::{self, State};
use super::failed::Failed;
use super::layers::Layer;
use super::playing::Playing;
use super::reception;
use super::sharing::Invite;
use super::statistics::StatisticsPanel;
use super::{GamePage, Msg, match_pages, question};
use crate::browser::{self, address};
use crate::components::{
    ArrowKeys, DelayedWarning, NameForm, Preference, Preferences, ReactionPictures, Room, menu,
    sound_switch,
};
use crate::pages::{Connecting, GameMenu, Join, Lobby};
use crate::storage::scores::Scores;
use crate::storage::{person, preferences};
use crate::text::{self, Failure, Remedy, Words};
use crate::view_model::{self, GameMode, GameView, Page, Recording, Shown};

impl GamePage {
    /// The whole page. A display has no menu, and its only overlaid message is the warning about a lost network.
    pub(super) fn draw(&self, ctx: &Context<Self>) -> Html {
        let words = ctx.props().language.words();
        let props = ctx.props();
        let snapshot = self.layers.front().snapshot();
        let view = self.layers.front().playing().and_then(|playing| playing.shown().view());
        let is_offline = view.is_some_and(|view| view.is_offline(self.window_state.is_online));
        let room = Rc::new(self.room_context(words));
        let shown = self.layers.front().playing().map(Playing::shown);
        let takes_arrow_keys =
            self.hush.is_resting() || shown.is_some_and(Shown::is_played_with_keys);
        html! {
            <>
                // While this warning is shown, the style sheet hides what the page says about the host.
                <p class={classes!("offline", props.mode.is_display().then_some("on-tv"))} aria-live="polite" aria-atomic="true">
                    <DelayedWarning warning={is_offline.then(|| words.no_network())} />
                </p>
                { self.question(ctx).unwrap_or_default() }
                if takes_arrow_keys {
                    <ArrowKeys has_detour={self.window_state.may_have_orca} />
                }
                <ContextProvider<Rc<Room>> context={room}>
                    { self.content(ctx) }
                    if !props.mode.is_display() {
                        { self.menu(ctx) }
                    }
                </ContextProvider<Rc<Room>>>
                if props.mode.is_display() {
                    <Unattended has_failed={self.layers.front().has_failed()} wants_sounds={preferences::wants_sounds()}
                        on_choice={&props.on_preference} />
                } else {
                    { self.notices.view_announcement() }
                    if props.statistics {
                        <StatisticsPanel language={props.language} snapshot={snapshot.cloned()}
                            statistics_reader={self.layers.front().playing().map(|playing| playing.driver().statistics_reader())}
                            on_close={props.on_preference.reform(|_| Preference::Statistics(false))} />
                    }
                    { self.notices.view_toasts() }
                }
                <ReactionPictures />
                <span id="reactions" class="floating" aria-hidden="true" />
            </>
        }
    }

    /// Builds the Yew context that gives components the page state that is not in the snapshot, such as the join code.
    fn room_context(&self, words: &Words) -> Room {
        let snapshot = self.layers.front().snapshot();
        let shown = self.layers.front().playing().map(Playing::shown);
        let is_round_running = snapshot.is_some_and(|snapshot| view_model::is_running(snapshot));
        let early_end = match (snapshot, shown.and_then(Shown::ended_by)) {
            _ if self.notices.has_early_end_expired() => None,
            (Some(snapshot), Some(host)) => Some(text::ended_by(words, snapshot, host)),
            _ => None,
        };
        Room {
            code: self.reception.code(),
            waiting_newcomer: self.reception.line_for_display(words),
            has_display: shown.and_then(Shown::view).is_some_and(|view| view.has_display),
            notice: self.notices.latest_toast(),
            caveats: shown.and_then(Shown::view).and_then(|view| text::caveats(words, view)),
            early_end,
            presses_are_lost: self.window_state.lacks_focus && is_round_running,
        }
    }

    /// The question that overlays the page, if any. Confirming a control takes priority over admitting a newcomer.
    fn question(&self, ctx: &Context<Self>) -> Option<Html> {
        let words = ctx.props().language.words();
        let link = ctx.link();
        let Some(confirmation) = &self.confirmation else {
            // This is a display, at which nobody could answer.
            return None;
        };
        if let Some(control) = confirmation.unconfirmed() {
            let on_answer = link.callback(Msg::Confirm);
            return Some(question::confirm(
                words,
                self.layers.front().snapshot()?,
                control,
                &on_answer,
            ));
        }

        let knock = self.knock_to_ask_about()?;
        let number = knock.number;
        let answer = move |admits| Msg::Reception(reception::Msg::Answer { number, admits });
        Some(question::admit(words, &knock, &link.callback(answer)))
    }

    /// The menu: the preferences, and the controls of the online game or the exits of a practice or a duel.
    fn menu(&self, ctx: &Context<Self>) -> Html {
        let words = ctx.props().language.words();
        let props = ctx.props();
        let page = self.layers.front().page().section();
        // Searching the storage at every render would be too slow during a round.
        let has_scores = |name: &_| page != Page::Playing && Scores::of(name).exist();
        let wants_sounds = preferences::wants_sounds();
        // `sounds` is the state of the sound switch, or `None` to omit that switch.
        let preferences = |sounds: Option<bool>| {
            html! {
                <Preferences {sounds} extra_keys={preferences::wants_extra_keys()}
                    one_key={preferences::wants_one_key()} statistics={props.statistics} on_choice={&props.on_preference}
                    settings={self.layers.front().snapshot().map(|it| it.settings)}
                    scores_of={self.layers.front().name_for_scores().filter(has_scores)}
                    on_forget={self.to_front(ctx).reform(|()| entry::Msg::ForgetScores)} />
            }
        };

        let entries = match self.layers.front().snapshot() {
            _ if matches!(page, Page::Connecting | Page::Failure) => {
                preferences(Some(wants_sounds))
            }
            Some(snapshot) if self.is_online(ctx) => {
                let on_control = ctx.link().callback(Msg::Control);
                let invitation = self.invite(snapshot);
                let reaction_switch = reactions(ctx);
                // This menu is long, so the sound switch comes first: a phone can be muted without scrolling.
                html! {
                    <>
                        { sound_switch(words, wants_sounds, &props.on_preference) }
                        <GameMenu {snapshot} {invitation} {reaction_switch} {on_control}>
                            { preferences(None) }
                            <CopyDetails summary={self.summary_for_report(words, snapshot)} />
                        </GameMenu>
                    </>
                }
            }
            _ => {
                html! { <>{ preferences(Some(wants_sounds)) }{ self.local_game_exits(ctx) }</> }
            }
        };
        menu(words, page.name(), entries)
    }

    /// A function that describes the running session, as the statistics do.
    fn summary_for_report(
        &self,
        words: &'static Words,
        snapshot: &Rc<Snapshot>,
    ) -> Callback<(), String> {
        let reader =
            self.layers.front().playing().map(|playing| playing.driver().statistics_reader());
        let snapshot = Rc::clone(snapshot);
        Callback::from(move |()| match reader.as_ref().and_then(|reader| reader.emit(())) {
            Some(now) => text::statistics(words, None, &now, &snapshot),
            None => String::new(),
        })
    }

    /// The menu's buttons that end a practice or a duel: "play with friends" and "leave". During a duel's match only
    /// "leave" is offered, and it asks for confirmation. A practice in front of a lobby only leads back to the lobby.
    fn local_game_exits(&self, ctx: &Context<Self>) -> Html {
        let props = ctx.props();
        let words = props.language.words();
        let shown = self.layers.front().playing().map(Playing::shown);
        let is_duel = shown.is_some_and(|shown| shown.mode() == GameMode::Duel);
        let must_confirm = shown.is_some_and(view_model::is_needed_by_others);
        let on_leave = if must_confirm {
            ctx.link().callback(|_| Msg::Control(Control::Leave))
        } else {
            props.on_leave.reform(|_| ())
        };
        // If leaving needs confirmation, the button submits the form, which closes the menu. Otherwise the click
        // removes the whole page. The button must not submit then, because browsers warn about submitting a removed
        // form.
        let leave_type = if must_confirm { "submit" } else { "button" };
        // On a site without a server, the "friends" button starts a duel, so it is pointless during a duel.
        let offers_friends = !must_confirm && (browser::has_signalling() || !is_duel);
        html! {
            <form class="exits" method="dialog">
                if offers_friends {
                    <button type="button" onclick={self.on_friends(ctx)}>
                        { self.friends_label(words) }
                    </button>
                }
                if self.layers.front_layer() == Layer::Game {
                    <button type={leave_type} class="alarm" onclick={on_leave}>{ words.leave() }</button>
                }
            </form>
        }
    }

    /// The page beneath the overlays, which depends on how far the player has come into the game.
    fn content(&self, ctx: &Context<Self>) -> Html {
        let words = ctx.props().language.words();
        let failure = match self.layers.front().state() {
            State::CheckingTab(_) | State::NoIdentity => {
                return connecting(words.checking_tab());
            }
            State::OpeningKey => return connecting(words.reaching_server()),
            State::Challenged(ghost) => {
                let name = text::isolated(&ghost.profile().name);
                return html! {
                    <Join title={text::fill(words.challenges_you(), &[&name])} colour={ghost.profile().colour}
                        dare={text::challenged(words, &name, ghost.balanced())}>
                        <NameForm suggestion={person::suggestion()} label={words.start_challenge()}
                            on_submit={self.to_front(ctx).reform(entry::Msg::ChallengeAccepted)} />
                    </Join>
                };
            }
            // A practice or a duel contacts nobody while it starts.
            State::Playing(playing)
                if playing.shown().mode() != GameMode::Online
                    && playing.shown().page() == Page::Connecting =>
            {
                return html! { <Connecting status={words.loading_game()} /> };
            }
            State::Playing(playing) => {
                return match playing.shown().view() {
                    None => connecting(words.reaching_server()),
                    Some(view) => self.session_page(ctx, view, playing),
                };
            }
            State::Finished(round) => {
                return match_pages::solo_result(self, ctx, round, Recording::default());
            }
            // The key script comes from the site's server, so a failure to load it is reported as an unreachable server.
            // It says nothing about the signalling server, which may be another one.
            State::KeyScriptFailed => Failure {
                is_server_unreachable: false,
                ..text::failure(words, Ending::ServerUnreachable, self.window_state.is_online)
            },
            &State::Refused(ending) => text::failure(words, ending, self.window_state.is_online),
            State::MovedToOtherTab => {
                text::failure(words, Ending::Replaced, self.window_state.is_online)
            }
            State::UnreadableChallenge => text::unreadable_challenge(words),
        };
        failure_page(ctx, failure)
    }

    /// The page of a running session.
    fn session_page(&self, ctx: &Context<Self>, view: &GameView, playing: &Playing) -> Html {
        let words = ctx.props().language.words();
        let snapshot = &view.snapshot;
        let is_shared_screen =
            ctx.props().mode.is_display() || playing.shown().mode() == GameMode::Duel;
        let is_offline = view.is_offline(self.window_state.is_online);
        match playing.shown().page() {
            Page::Lobby if !is_shared_screen => html! {
                <Lobby {snapshot} invitation={self.invite(snapshot)} sound_offer={sound_offer(ctx)}
                    reaction_switch={reactions(ctx)} on_control={ctx.link().callback(Msg::Control)}
                    on_press={playing.driver().on_press()}
                    on_bots={ctx.link().callback(|_| Msg::LobbyPractice(true))} />
            },
            Page::Connecting if is_offline => connecting(words.no_network()),
            Page::Connecting if snapshot.connection == Connection::HostAbsent => {
                let on_cancel = ctx.props().on_leave.reform(|_| ());
                let status = words.awaiting_host();
                html! { <Connecting {status} {on_cancel}><CopyDetailsAfterWait {status} /></Connecting> }
            }
            Page::Connecting => {
                let status = text::waiting_for(words, snapshot.connection);
                let awaits_server = snapshot.connection == Connection::ReachingServer;
                html! { <Connecting {status}><CopyDetailsAfterWait {status} {awaits_server} /></Connecting> }
            }
            Page::Failure if view.lacks_web_rtc() => failure_page(ctx, text::no_web_rtc(words)),
            Page::Failure => {
                let failure =
                    text::failure_of(words, snapshot.connection, !is_offline, view.obstacle);
                failure_page(ctx, failure)
            }
            // The player has left, and the landing page follows.
            Page::Landing => Html::default(),
            _ => match_pages::draw(self, ctx, view, playing),
        }
    }

    fn invite(&self, snapshot: &Snapshot) -> Html {
        let shareable_origin = self.window_state.shareable_origin.clone();
        html! { <Invite invitation={snapshot.invitation} {shareable_origin} is_closed={snapshot.is_door_closed()} /> }
    }
}

fn connecting(status: &'static str) -> Html {
    html! { <Connecting {status}><CopyDetailsAfterWait {status} /></Connecting> }
}

fn failure_page(ctx: &Context<GamePage>, failure: Failure) -> Html {
    let on_leave = ctx.props().on_leave.clone();
    let on_ask = ctx.link().callback(|()| Msg::JoinFlow(Layer::Game, entry::Msg::AskAfterRemoval));
    let on_remedy = move |remedy| match remedy {
        // After a reload the tab enters the game again, as the same player.
        Remedy::TryAgain | Remedy::Reload => address::reload(),
        Remedy::AskHost => on_ask.emit(()),
        Remedy::StartNew | Remedy::Back | Remedy::OtherCode => on_leave.emit(()),
        // These remedies are rendered as hyperlinks, which the browser follows by itself.
        Remedy::Practise | Remedy::Duel => {}
    };
    html! { <Failed {failure} is_display={ctx.props().mode.is_display()} {on_remedy} /> }
}
