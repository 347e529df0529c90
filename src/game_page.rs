//! The component that runs a game in this tab: an online game, its display on a big screen, a practice or a duel.
//!
//! [`GamePage`] passes each view and event of the session to the view model, which returns [`Effect`]s such as
//! "draw" or "record the score", and carries these out. Each part of its state has an owner in a child module. For
//! example, `entry` gets the player into the game, `playing` holds the running session, and `reception` admits players
//! who have the join code. `layers` lets a practice cover the lobby. `view` chooses the page to show.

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
mod layers;
mod match_pages;
mod notices;
mod parking;
mod playing;
mod question;
mod reception;
mod records;
mod server_check;
mod sharing;
mod statistics;
mod ticks;
mod view;
mod way_back;
mod window_state;

use std::rc::Rc;

use game::{Control, GameEvent, GameProfile};
use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use seesaw_protocol::id::RoomId;
use seesaw_protocol::profile::Profile;
use seesaw_room::{Connection, Ending};
use yew::prelude::*;

use self::confirmation::Confirmation;
use self::entry::JoinFlow;
use self::hush::Hush;
use self::layers::{Layer, Layers};
use self::notices::{Audience, Notices};
use self::playing::Playing;
use self::reception::{Knock, Reception};
use self::window_state::WindowState;
use crate::browser::focus::PageFocus;
use crate::browser::{self, address, sheets};
use crate::components::Preference;
use crate::driver;
use crate::input::cooldown::Cooldown;
use crate::storage::{identity, solo_result};
use crate::text;
use crate::view_model::{self, Choice, Effect, GameView, News, Page};

pub(crate) use knock::{KnockPage, KnockPageProps, KnockTarget};
pub(crate) use server_check::{checked_game, checked_knock, checked_way_back};
pub(crate) use way_back::{WayBack, WayBackProps};

/// How long the DOM may lag behind the counts on the canvas, in milliseconds. Together with the longest throttle delay
/// between two frames, this keeps the DOM at most half a second old.
const MAX_RENDER_DELAY_MS: u32 = 280;

/// What a [`GamePage`] is for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Mode {
    /// A person takes part in this online game.
    Player(RoomId),
    /// A big screen shows this game to everybody in the room. It joins by itself, has no player, and nobody has to
    /// press anything on it.
    Display(RoomId),
    /// The practice, challenge or duel in the page's address. It exists in this tab only.
    Local,
}

impl Mode {
    pub(crate) const fn is_display(self) -> bool {
        matches!(self, Self::Display(_))
    }
}

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct GamePageProps {
    pub(crate) mode: Mode,
    /// The language of the page, which is drawn again when it changes.
    pub(crate) language: &'static text::Language,
    /// Whether the statistics are open.
    pub(crate) statistics: bool,
    /// The player has left the game, or wants a new one.
    pub(crate) on_leave: Callback<()>,
    /// This tab no longer has an identity in the game, so the app must decide again who enters.
    pub(crate) on_identity_lost: Callback<Option<Choice>>,
    /// The page has put a new link to the same game into its address.
    pub(crate) on_link_replaced: Callback<()>,
    /// The player ends a practice and starts a game with this profile, or a duel on a site without a server.
    pub(crate) on_start: Callback<Profile>,
    pub(crate) on_preference: Callback<Preference>,
}

/// The messages of a [`GamePage`]: from the driver, from the player, and for the owners of its state.
pub(crate) enum Msg {
    View(Layer, Rc<GameView>),
    /// The DOM has lagged behind the canvas for [`MAX_RENDER_DELAY_MS`], and must be rendered now.
    DeferredRenderDue,
    HushTimeout,
    /// A sheet may have opened or closed.
    SheetsChanged,
    Event(Layer, GameEvent),
    /// The player has used a control.
    Control(Control),
    /// A host who is alone in the lobby starts (`true`) or stops playing against bots.
    LobbyPractice(bool),
    /// The player answers the question about a control that can't be taken back: with the control to carry out, or
    /// with `None` to cancel.
    Confirm(Option<Control>),
    JoinFlow(Layer, entry::Msg),
    Reception(reception::Msg),
    Notices(notices::Msg),
    WindowState(window_state::Msg),
}

pub(crate) struct GamePage {
    /// How far the player has come into the game, and the sessions that run.
    layers: Layers,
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
    _sheets: [EventListener; 2],
}

impl Component for GamePage {
    type Message = Msg;
    type Properties = GamePageProps;

    fn create(ctx: &Context<Self>) -> Self {
        let mode = ctx.props().mode;
        let is_display = mode.is_display();
        let scope = ctx.link();
        let layers = Layers::new(enter(ctx, Layer::Game, mode));

        // Nobody touches a display, so it needs no protection from accidental input.
        let on_back = scope.callback(|()| Msg::Control(Control::Leave));
        let confirmation = if is_display { None } else { Some(Confirmation::new(on_back)) };
        let cooldown = if is_display { None } else { Some(Cooldown::new()) };

        let on_sheets = scope.callback(|()| Msg::SheetsChanged);
        let mut page = Self {
            cooldown,
            window_state: WindowState::new(&scope.callback(Msg::WindowState)),
            layers,
            reception: Reception::new(is_display, &scope.callback(Msg::Reception)),
            notices: Notices::new(scope.callback(Msg::Notices)),
            hush: Hush::new(scope.callback(|()| Msg::HushTimeout)),
            confirmation,
            page_focus: PageFocus::default(),
            deferred_render: None,
            _sheets: sheets::listen(move || on_sheets.emit(())),
        };
        page.update_input_guards();
        page
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        self.page_focus.before_drawing();
        let must_draw = self.handle(ctx, msg);
        // The input guards are updated here and not in `rendered`, because on a slow device taps reach the new buttons
        // before Yew calls `rendered`.
        if must_draw {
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
        let page = self.layers.front().page();
        let snapshot = self.layers.front().snapshot().map(Rc::as_ref);
        let knock = self.knock_to_ask_about();
        let knocker_name = knock.as_ref().map(|knock| knock.name.as_str());
        self.page_focus.after_drawing(page);
        browser::set_title(&text::title(words, snapshot, knocker_name));
        // A menu that goes away with its page sends no event.
        self.report_deciding();
    }

    fn destroy(&mut self, ctx: &Context<Self>) {
        browser::set_title(ctx.props().language.words().title());
        // The stored result of a practice is only meant to survive a reload, which does not call `destroy`.
        solo_result::forget();
        if let Some(playing) = self.layers.game().playing() {
            playing.remember_as_last_game();
        }
    }
}

impl GamePage {
    /// Handles a message, or passes it to its owner. Returns whether the page must be drawn again.
    fn handle(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        let front = self.layers.front_layer();
        match msg {
            Msg::View(layer, new_view) => return self.handle_view(ctx, layer, &new_view),
            Msg::DeferredRenderDue => self.deferred_render = None,
            Msg::SheetsChanged => {
                self.report_deciding();
                return false;
            }
            Msg::HushTimeout => self.hush.handle_timeout(),
            Msg::Event(layer, event) => {
                let Some(playing) = self.layers.playing_mut(layer) else { return false };
                let Some(effect) = playing.shown().effect_of_event(&event) else { return false };
                return self.carry_out(ctx, layer, effect, None);
            }
            Msg::Control(control) => {
                let Some(playing) = self.layers.playing_mut(front) else { return false };
                match &mut self.confirmation {
                    Some(confirmation) if view_model::must_confirm(playing.shown(), &control) => {
                        confirmation.ask_about(control);
                    }
                    _ => playing.control(control),
                }
            }
            Msg::LobbyPractice(true) => {
                self.layers.begin_practice(enter(ctx, Layer::LobbyPractice, Mode::Local));
            }
            Msg::LobbyPractice(false) => self.layers.end_practice(),
            Msg::Confirm(control) => {
                let question = self.confirmation.as_mut().and_then(Confirmation::end_question);
                if question.is_some()
                    && let Some(control) = control
                    && let Some(playing) = self.layers.playing_mut(front)
                {
                    playing.control(control);
                }
            }
            Msg::JoinFlow(layer, msg) => {
                if matches!(msg, entry::Msg::PlayerRequested) {
                    // The player moves to another tab, so this tab gives up the join code.
                    self.reception.stop();
                }
                let Some(join_flow) = self.layers.get_mut(layer) else { return false };
                join_flow.update(msg);
            }
            Msg::Reception(msg) => return self.reception.update(msg, self.layers.game().playing()),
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

    /// Carries out the effects of a session's new view. Returns whether the page must be drawn again.
    fn handle_view(&mut self, ctx: &Context<Self>, layer: Layer, new_view: &Rc<GameView>) -> bool {
        if layer == Layer::Game {
            self.window_state.follow(new_view.snapshot.connection);
        }
        let Some(playing) = self.layers.playing_mut(layer) else { return false };
        let mut must_draw = false;
        for effect in playing.shown().effects(new_view) {
            must_draw |= self.carry_out(ctx, layer, effect, Some(new_view));
        }

        if layer == Layer::Game
            && let Some(join_flow) = self.layers.get_mut(layer)
        {
            join_flow.follow_ending();
        }
        if let Some(score) = self.layers.score_to_return_with() {
            let words = ctx.props().language.words();
            self.layers.end_practice();
            self.notices.toast(text::fill_in(words.your_score(), &[], &[score]).into());
            must_draw = true;
        }
        must_draw
    }

    fn report_deciding(&mut self) {
        let has_question = self.confirmation.as_ref().and_then(Confirmation::unconfirmed).is_some();
        if let Some(playing) = self.layers.playing_mut(Layer::Game) {
            playing.set_deciding(has_question || sheets::is_menu_open());
        }
    }

    /// The knock to ask the host about now. A practice in front of the lobby does not delay the question.
    fn knock_to_ask_about(&self) -> Option<Knock> {
        self.reception.knock_to_ask_about(self.layers.game().page())
    }

    /// Prepares the guards against accidental input for the page that is about to be drawn. A display has none.
    fn update_input_guards(&mut self) {
        let knock = self.knock_to_ask_about().map(|knock| knock.number);
        let Some(confirmation) = &mut self.confirmation else { return };
        let Some(cooldown) = &mut self.cooldown else { return };

        let page = self.layers.front().page();
        let shown = self.layers.front().playing().map(Playing::shown);
        // The confirmation is updated first: it may withdraw an outdated question, and the cooldown must know whether a
        // question will be shown.
        confirmation.before_drawing(shown);
        cooldown.before_drawing(page, shown, knock, confirmation.unconfirmed().is_some());
    }

    /// Releases the announcements, unless a screen reader would cut them off.
    fn update_announcements(&mut self) {
        let rest_left_ms = self.cooldown.as_ref().and_then(Cooldown::quiet_left_ms);
        self.hush.follow(self.layers.front().page(), rest_left_ms);
        if self.hush.is_over()
            && let Some(snapshot) = self.layers.front().snapshot()
        {
            self.notices.release_announcements(snapshot);
        }
    }

    /// Whether the session has ended because it could not reach the server.
    fn has_ended_without_server(&self) -> bool {
        let Some(snapshot) = self.layers.game().snapshot() else { return false };
        snapshot.connection == Connection::Ended(Ending::ServerUnreachable)
    }

    /// Shows a new view. Returns whether the DOM must be rendered now. Changes that the canvas already shows, such as
    /// the counts in a round, are batched and rendered after [`MAX_RENDER_DELAY_MS`].
    fn show_view(&mut self, ctx: &Context<Self>, layer: Layer, new_view: &Rc<GameView>) -> bool {
        let Some(playing) = self.layers.playing_mut(layer) else { return false };
        let can_defer_render = playing.shown().view().is_some_and(|old| old.can_defer(new_view));
        playing.show(new_view);
        if layer == Layer::Game {
            self.reception.follow(Some(playing));
            self.notices.follow_early_end(playing.shown());
            // A practice in front of the lobby must not hide a match or a failure.
            if !matches!(Page::of(&new_view.snapshot), Page::Lobby | Page::Connecting) {
                self.layers.end_practice();
            }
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
        layer: Layer,
        effect: Effect<'_>,
        new_view: Option<&Rc<GameView>>,
    ) -> bool {
        let words = ctx.props().language.words();
        let is_in_front = layer == self.layers.front_layer();
        let Some(join_flow) = self.layers.get_mut(layer) else { return false };
        let Some(playing) = join_flow.playing_mut() else { return false };
        // A practice in front of the lobby hides what the lobby shows.
        let is_redundant = is_in_front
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
                return self.show_view(ctx, layer, new_view);
            }
            Effect::RecordScore(score) => {
                playing.record(score);
                join_flow.store_solo_result();
            }
            Effect::AnnounceToScreenReader(news) => {
                self.notices.announce(news, playing);
                // A missed beat may come with every press, so it waits for the next render like the counts do.
                return !matches!(news, News::OffBeat(_));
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
                address::replace(invitation, ctx.props().mode.is_display());
                ctx.props().on_link_replaced.emit(());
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

/// Starts to enter the game of `mode`, whose messages are then marked with `layer`.
fn enter(ctx: &Context<GamePage>, layer: Layer, mode: Mode) -> JoinFlow {
    let scope = ctx.link();
    let send = scope.callback(move |msg| Msg::JoinFlow(layer, msg));
    let playing = playing::Callbacks {
        driver: driver::Callbacks {
            on_view: scope.callback(move |view| Msg::View(layer, view)),
            on_event: scope.callback(move |event| Msg::Event(layer, event)),
        },
        on_player_requested: send.reform(|()| entry::Msg::PlayerRequested),
    };
    let on_identity_lost = ctx.props().on_identity_lost.clone();
    JoinFlow::new(mode, entry::Callbacks { send, on_identity_lost, playing })
}
