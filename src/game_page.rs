//! The component that runs a game in this tab: an online game, its display on a big screen, a practice or a duel.
//!
//! [`GamePage`] passes each view and event of the session to the view model, which returns [`Effect`]s such as
//! "draw" or "record the score", and carries these out. Each part of its state has an owner in a child module. For
//! example, `entry` gets the player into the game, `playing` holds the running session, and `reception` admits players
//! who have the join code. `view` chooses the page to show.

mod bots;
mod challenge;
mod confirmation;
mod controls;
mod copy_details;
mod display;
mod entry;
mod failed;
mod feedback;
mod hosted_lobby;
mod hush;
mod knock;
mod last_copy;
mod match_pages;
mod notices;
mod parking;
mod playing;
mod question;
mod reception;
mod records;
mod sharing;
mod statistics;
mod view;
mod way_back;
mod window_state;

use std::rc::Rc;

use game::{Control, GameEvent, GameProfile};
use gloo::timers::callback::Timeout;
use seesaw_protocol::id::RoomId;
use seesaw_protocol::profile::Profile;
use seesaw_room::{Connection, Ending};
use yew::prelude::*;

use self::confirmation::Confirmation;
use self::entry::JoinFlow;
use self::hush::Hush;
use self::notices::{Audience, Notices};
use self::playing::Playing;
use self::reception::Reception;
use self::window_state::WindowState;
use crate::browser::focus::PageFocus;
use crate::browser::{self, address};
use crate::components::Preference;
use crate::driver;
use crate::input::cooldown::Cooldown;
use crate::storage::{identity, solo_result};
use crate::text;
use crate::view_model::{self, Effect, GameView, Page};

pub(crate) use knock::{KnockPage, KnockPageProps};
pub(crate) use way_back::{WayBack, WayBackProps};

/// How long the DOM may lag behind the counts on the canvas, in milliseconds. Together with the longest throttle delay
/// between two frames, this keeps the DOM at most half a second old.
const MAX_RENDER_DELAY_MS: u32 = 280;

/// The lobby of a host who practises against bots while waiting for guests.
#[derive(Clone, PartialEq)]
pub(crate) enum WaitingLobby {
    Empty,
    /// A friend has arrived, so the practice ends with its round. The callback gets the host's score.
    HasGuest(Callback<u64>),
}

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct GamePageProps {
    /// The game; `None` for a practice and for a duel.
    pub(crate) game: Option<RoomId>,
    /// For a practice that a host plays while it waits in its lobby: the state of that lobby.
    pub(crate) lobby: Option<WaitingLobby>,
    /// Whether this is a big screen that shows the game to everybody in the room. It joins by itself, has no
    /// player, and nobody has to press anything on it.
    pub(crate) is_display: bool,
    /// The language of the page, which is drawn again when it changes.
    pub(crate) language: &'static text::Language,
    /// Whether the statistics are open.
    pub(crate) statistics: bool,
    /// The player has left the game, or wants a new one.
    pub(crate) on_leave: Callback<()>,
    /// This tab no longer has an identity in the game, so the person must be asked for a name.
    pub(crate) on_identity_lost: Callback<()>,
    /// The player ends a practice and starts a game with this profile, or a duel on a site without a server.
    pub(crate) on_start: Callback<Profile>,
    pub(crate) on_preference: Callback<Preference>,
}

/// The messages of a [`GamePage`]: from the driver, from the player, and for the owners of its state.
pub(crate) enum Msg {
    View(Rc<GameView>),
    /// The DOM has lagged behind the canvas for [`MAX_RENDER_DELAY_MS`], and must be rendered now.
    DeferredRenderDue,
    HushTimeout,
    Event(GameEvent),
    /// The player has used a control.
    Control(Control),
    /// A host who is alone in the lobby starts (`true`) or stops playing against bots.
    LobbyPractice(bool),
    /// The host's practice round has ended with this score, and a guest is waiting in the lobby.
    LobbyPracticeScored(u64),
    /// The player confirms (`true`) or cancels a control that can't be taken back.
    Confirm(bool),
    JoinFlow(entry::Msg),
    Reception(reception::Msg),
    Notices(notices::Msg),
    WindowState(window_state::Msg),
}

pub(crate) struct GamePage {
    /// How far the player has come into the game. Holds the running session, once there is one.
    join_flow: JoinFlow,
    reception: Reception,
    notices: Notices,
    hush: Hush,
    window_state: WindowState,
    /// This and `confirmation` are `None` on a display, which nobody touches.
    cooldown: Option<Cooldown>,
    confirmation: Option<Confirmation>,
    page_focus: PageFocus,
    /// The timer for [`Msg::DeferredRenderDue`]. Set while the DOM lags behind the canvas.
    deferred_render: Option<Timeout>,
    /// Whether a practice is drawn in place of the lobby, which stays open behind it.
    is_practising_in_lobby: bool,
}

impl Component for GamePage {
    type Message = Msg;
    type Properties = GamePageProps;

    fn create(ctx: &Context<Self>) -> Self {
        let &GamePageProps { game, is_display, .. } = ctx.props();
        let scope = ctx.link();
        let callbacks = entry::Callbacks {
            send: scope.callback(Msg::JoinFlow),
            on_identity_lost: ctx.props().on_identity_lost.clone(),
            playing: playing::Callbacks {
                driver: driver::Callbacks {
                    on_view: scope.callback(Msg::View),
                    on_event: scope.callback(Msg::Event),
                },
                on_player_requested: scope
                    .callback(|()| Msg::JoinFlow(entry::Msg::PlayerRequested)),
            },
        };
        let join_flow = JoinFlow::new(game, is_display, callbacks);

        // Nobody touches a display, so it needs no protection from accidental input.
        let on_back = scope.callback(|()| Msg::Control(Control::Leave));
        let confirmation = if is_display { None } else { Some(Confirmation::new(on_back)) };
        let cooldown = if is_display { None } else { Some(Cooldown::new()) };

        let mut page = Self {
            cooldown,
            window_state: WindowState::new(&scope.callback(Msg::WindowState)),
            join_flow,
            reception: Reception::new(is_display, &scope.callback(Msg::Reception)),
            notices: Notices::new(scope.callback(Msg::Notices)),
            hush: Hush::new(scope.callback(|()| Msg::HushTimeout)),
            confirmation,
            page_focus: PageFocus::default(),
            deferred_render: None,
            is_practising_in_lobby: false,
        };
        page.update_input_guards();
        page
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        self.page_focus.before_drawing();
        let must_draw = self.handle(ctx, msg);
        // The input guards are updated here and not in `rendered`, because on a slow device taps reach the new buttons
        // before Yew calls `rendered`. A practice in front of the lobby is a nested `GamePage`, which guards its own
        // buttons.
        if must_draw && !self.is_practising_in_lobby {
            self.update_input_guards();
            self.update_announcements();
        }
        must_draw
    }

    fn changed(&mut self, _ctx: &Context<Self>, _before: &GamePageProps) -> bool {
        self.page_focus.before_drawing();
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        self.draw(ctx)
    }

    fn rendered(&mut self, ctx: &Context<Self>, _first: bool) {
        let words = ctx.props().language.words();
        if self.is_practising_in_lobby {
            // The nested `GamePage` of the practice manages the focus and the title.
            self.page_focus = PageFocus::default();
            return;
        }

        let page = self.join_flow.page();
        if let Some(WaitingLobby::HasGuest(on_score)) = &ctx.props().lobby
            && page == Page::Result
            && let Some(playing) = self.join_flow.playing()
        {
            // This practice round is over and a friend is waiting, so the host returns to the lobby.
            on_score.emit(playing.records().progress().score);
            return;
        }

        let snapshot = self.join_flow.snapshot().map(Rc::as_ref);
        let knock = self.reception.knock_to_ask_about(page);
        let knocker_name = knock.as_ref().map(|knock| knock.name.as_str());
        self.page_focus.after_drawing(page);
        browser::set_title(&text::title(words, snapshot, knocker_name));
    }

    fn destroy(&mut self, ctx: &Context<Self>) {
        browser::set_title(ctx.props().language.words().title());
        // The stored result of a practice is only meant to survive a reload, which does not call `destroy`.
        solo_result::forget();
        if let Some(playing) = self.join_flow.playing() {
            playing.remember_as_last_game();
        }
    }
}

impl GamePage {
    /// Handles a message, or passes it to its owner. Returns whether the page must be drawn again.
    fn handle(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        let words = ctx.props().language.words();
        match msg {
            Msg::View(new_view) => {
                self.window_state.follow(new_view.snapshot.connection);
                let Some(playing) = self.join_flow.playing() else { return false };
                let mut must_draw = false;
                for effect in playing.shown().effects(&new_view) {
                    must_draw |= self.carry_out(ctx, effect, Some(&new_view));
                }
                return must_draw;
            }
            Msg::DeferredRenderDue => self.deferred_render = None,
            Msg::HushTimeout => self.hush.handle_timeout(),
            Msg::Event(event) => {
                let Some(playing) = self.join_flow.playing() else { return false };
                let Some(effect) = playing.shown().effect_of_event(&event) else { return false };
                return self.carry_out(ctx, effect, None);
            }
            Msg::Control(control) => {
                let Some(playing) = self.join_flow.playing_mut() else { return false };
                match &mut self.confirmation {
                    Some(confirmation) if view_model::must_confirm(playing.shown(), &control) => {
                        confirmation.ask_about(control);
                    }
                    _ => playing.control(control),
                }
            }
            Msg::LobbyPractice(is_practising) => self.is_practising_in_lobby = is_practising,
            Msg::LobbyPracticeScored(score) => {
                self.is_practising_in_lobby = false;
                self.notices.toast(text::fill_in(words.your_score(), &[], &[score]).into());
            }
            Msg::Confirm(is_confirmed) => {
                let control = self.confirmation.as_mut().and_then(Confirmation::end_question);
                if is_confirmed
                    && let Some(control) = control
                    && let Some(playing) = self.join_flow.playing_mut()
                {
                    playing.control(control);
                }
            }
            Msg::JoinFlow(msg) => {
                if matches!(msg, entry::Msg::PlayerRequested) {
                    // The player moves to another tab, so this tab gives up the join code.
                    self.reception.stop();
                }
                self.join_flow.update(msg);
            }
            Msg::Reception(msg) => return self.reception.update(msg, self.join_flow.playing()),
            Msg::Notices(msg) => self.notices.update(msg),
            // The network is back after the session gave up on reaching the server. Reload, as the "try again" button
            // of the failure page would.
            Msg::WindowState(window_state::Msg::Online(true))
                if self.has_ended_without_server() =>
            {
                address::reload();
            }
            Msg::WindowState(msg) => return self.window_state.update(msg),
        }
        true
    }

    /// Prepares the guards against accidental input for the page that is about to be drawn. A display has none.
    fn update_input_guards(&mut self) {
        let Some(confirmation) = &mut self.confirmation else { return };
        let Some(cooldown) = &mut self.cooldown else { return };

        let page = self.join_flow.page();
        let shown = self.join_flow.playing().map(Playing::shown);
        let knock = self.reception.knock_to_ask_about(page).map(|knock| knock.number);
        // The confirmation is updated first: it may withdraw an outdated question, and the cooldown must know whether a
        // question will be shown.
        confirmation.before_drawing(shown);
        cooldown.before_drawing(page, shown, knock, confirmation.unconfirmed().is_some());
    }

    /// Releases the announcements, unless a screen reader would cut them off.
    fn update_announcements(&mut self) {
        let rest_left_ms = self.cooldown.as_ref().and_then(Cooldown::quiet_left_ms);
        self.hush.follow(self.join_flow.page(), rest_left_ms);
        if self.hush.is_over()
            && let Some(snapshot) = self.join_flow.snapshot()
        {
            self.notices.release_announcements(snapshot);
        }
    }

    /// Whether the session has ended because it could not reach the server.
    fn has_ended_without_server(&self) -> bool {
        let Some(snapshot) = self.join_flow.snapshot() else { return false };
        snapshot.connection == Connection::Ended(Ending::ServerUnreachable)
    }

    /// Shows a new view. Returns whether the DOM must be rendered now. Changes that the canvas already shows, such as
    /// the counts in a round, are batched and rendered after [`MAX_RENDER_DELAY_MS`].
    fn show_view(&mut self, ctx: &Context<Self>, new_view: &Rc<GameView>) -> bool {
        let Some(playing) = self.join_flow.playing_mut() else { return false };
        let can_defer_render = playing.shown().view().is_some_and(|old| {
            old.eq_ignoring_snapshot(new_view)
                && view_model::can_defer_render(&old.snapshot, &new_view.snapshot)
        });
        playing.show(new_view);
        self.reception.follow(Some(playing));

        // A practice in front of the lobby must not hide a match or a failure.
        if self.is_practising_in_lobby
            && !matches!(Page::of(&new_view.snapshot), Page::Lobby | Page::Connecting)
        {
            self.is_practising_in_lobby = false;
        }

        if !can_defer_render {
            self.deferred_render = None;
            return true;
        }
        // A running timer is not restarted, or a stream of presses would postpone the render for ever.
        if self.deferred_render.is_none() {
            let scope = ctx.link().clone();
            let render = move || scope.send_message(Msg::DeferredRenderDue);
            self.deferred_render = Some(Timeout::new(MAX_RENDER_DELAY_MS, render));
        }
        false
    }

    /// Carries out an effect, and returns whether the page must be drawn again.
    ///
    /// An effect is caused either by a new view or by an event of the session. `new_view` is that view, or `None` for
    /// an event. Only [`Effect::Draw`] needs it.
    fn carry_out(
        &mut self,
        ctx: &Context<Self>,
        effect: Effect<'_>,
        new_view: Option<&Rc<GameView>>,
    ) -> bool {
        let words = ctx.props().language.words();
        let Some(playing) = self.join_flow.playing_mut() else { return false };
        // A practice in front of the lobby hides what the lobby shows.
        let is_redundant = !self.is_practising_in_lobby
            && playing.shown().view().is_some_and(|view| view_model::is_redundant(effect, view));
        let audience = if is_redundant { Audience::ScreenReader } else { Audience::Everybody };
        match effect {
            Effect::ChangeColour(colour) => playing.change_colour(colour),
            Effect::WithdrawTeamChoice => {
                let profile = playing.profile().clone().with_team(None);
                playing.control(Control::Profile(profile));
            }
            Effect::RestoreSettings => playing.restore_settings(),
            Effect::StartMatch => playing.control(Control::Start),
            Effect::Draw => {
                let Some(new_view) = new_view else { return false };
                return self.show_view(ctx, new_view);
            }
            Effect::RecordScore(score) => {
                playing.record(score);
                self.join_flow.store_solo_result();
            }
            Effect::AnnounceToScreenReader(news) => {
                self.notices.announce(news, playing);
                return true;
            }
            Effect::React(player, reaction) => feedback::show_reaction(player, reaction),
            Effect::ToastReconnected => {
                self.notices.toast_to(audience, words.connected_again().into());
                return true;
            }
            // A screen reader speaks the status, which says that the player is away.
            Effect::ToastDeparture(_) if is_redundant => {}
            Effect::ToastDeparture(name) => {
                let text = text::departure(words, name, playing.driver().has_said_goodbye(name));
                self.notices.toast(text.into());
                return true;
            }
            Effect::ToastEvent(event) => {
                let Some(snapshot) = playing.shown().snapshot() else { return false };
                let Some(text) = text::event(words, event, snapshot) else { return false };
                self.notices.toast_to(audience, text.into());
                return true;
            }
            Effect::ReplaceInvitation(invitation) => {
                address::replace(invitation, ctx.props().is_display);
                self.notices.toast(words.link_replaced().into());
                return true;
            }
            Effect::Leave(game) => {
                // The tab forgets its identity, but first parks a copy in the browser's shared storage. So a person who
                // left by mistake can open the invitation and continue as the same player.
                identity::release(game);
                identity::park(game);
                identity::forget(game);
                ctx.props().on_leave.emit(());
            }
            Effect::LogRefusal(reason) => browser::log(&format!("refused a message: {reason}")),
        }
        false
    }
}
