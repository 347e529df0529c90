//! The controller of a game, of its display on a big screen, of a practice or of a duel: a component that draws the
//! page that the session's snapshot asks for.
//!
//! It hands snapshots and events to the view model, which decides what they bring about, and
//! carries out the [`Effect`]s; it hands what the player wants to the [`Driver`](driver::Driver). `entry` has the
//! ways into a game, from the identity that this tab stored to the running session; `view` draws the
//! page.

mod awaiting_host;
mod bots;
mod challenge;
mod display_sound;
mod door;
mod entry;
mod guards;
mod knock;
mod records;
mod sharing;
mod statistics;
mod toasts;
mod view;
mod way_back;

use std::rc::Rc;

use game::{Control, Event, Snapshot};
use gloo::events::EventListener;
use gloo::timers::callback::{Interval, Timeout};
use protocol::delta::{Colour, Profile};
use protocol::id::GameId;
use yew::prelude::*;

use crate::browser;
use crate::browser::address;
use crate::browser::clipboard::{self, Copied};
use crate::browser::focus::{self, PageFocus};
use crate::browser::keys::KeyPair;
use crate::browser::online;
use crate::browser::page_lifecycle;
use crate::browser::reachable_origin;
use crate::browser::reactions;
use crate::browser::sound;
use crate::browser::vibration;
use crate::browser::wake_lock::AlwaysAwake;
use crate::components;
use crate::driver;
use crate::game_page::door::Door;
use crate::game_page::entry::State;
use crate::game_page::guards::Guards;
use crate::game_page::records::Records;
use crate::game_page::statistics::OpenStatistics;
use crate::game_page::toasts::Toasts;
use crate::memory::identity::{self, Identity};
use crate::memory::last_game;
use crate::memory::other_tabs;
use crate::memory::person;
use crate::memory::preferences;
use crate::text::{self, Language, Remedy, words};
use crate::view_model::{Effect, News, Page, Press, Reach, Seat};

pub(crate) use knock::{KnockPage, KnockPageProps};
pub(crate) use way_back::{WayBack, WayBackProps};

/// The interval at which a display that has failed tries again, in milliseconds. Somebody may start the game,
/// or the server, in the meantime.
const RETRY_MS: u32 = 10_000;

/// The lobby of a host who plays against bots meanwhile.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum WaitingLobby {
    Empty,
    /// A friend has arrived, so the practice ends with its round.
    HasGuest,
}

/// The properties of [`GamePage`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct GamePageProps {
    /// The game; `None` for a practice and for a duel.
    pub(crate) game: Option<GameId>,
    /// For a practice that a host plays while it waits in its lobby: the state of that lobby.
    #[prop_or_default]
    pub(crate) lobby: Option<WaitingLobby>,
    /// Whether this is a big screen that shows the game to everybody in the room. It joins by itself, has no
    /// player, and nobody has to press anything on it.
    pub(crate) is_display: bool,
    /// The language of the page, which is drawn again when it changes.
    pub(crate) language: &'static Language,
    /// Whether the statistics are open.
    pub(crate) statistics: bool,
    /// The player has left the game, or wants a new one.
    pub(crate) on_leave: Callback<()>,
    /// This tab has no identity in the game any more, and its person must be asked for a name.
    pub(crate) on_identity_lost: Callback<()>,
    /// The player ends a practice and starts a game with this profile.
    pub(crate) on_start: Callback<Profile>,
    /// The player closes the statistics, or turns the sounds or the reactions on or off.
    pub(crate) on_preference: Callback<components::Preference>,
}

/// The messages of a [`GamePage`].
pub(crate) enum Msg {
    /// Whether another tab uses the identity that this tab stored.
    TabChecked((GameId, Identity, bool)),
    /// The player's key is there; none if the script that keeps the keys could not be loaded.
    KeyOpened((GameId, Identity, Option<KeyPair>)),
    /// Another tab wants to go on as this tab's player.
    PlayerRequested,
    /// Other machines reach the page at this origin.
    OriginFound(String),
    Snapshot(Rc<Snapshot>),
    Reach(Reach),
    Event(Event),
    ToastExpired(u32),
    /// The player wants something of the game.
    Control(Control),
    /// The player wants the statistics in the clipboard.
    CopyStatistics,
    Copied(Copied),
    /// A paddle was touched; in a duel, one of this seat.
    Pressed(Option<Seat>, Press),
    /// The player wants another round against bots, or against the ghost of its challenge.
    Again,
    /// A host who is alone in its lobby begins to play against bots, or ends.
    Meanwhile(bool),
    RemedyChosen(Remedy),
    /// The window has the keyboard focus, or has lost it.
    FocusChanged(bool),
    /// The device has a network, or has lost it.
    OnlineChanged(bool),
    StatisticsDue,
    /// The first minute is over, in which an absent host is no failure.
    PatienceEnded,
    /// The person starts the round of a challenge with this profile.
    ChallengeAccepted(Profile),
    /// Something has happened at the door.
    DoorNews,
    /// Whether the host lets in everybody who has the code.
    DoorChosen(bool),
    /// Whether the host lets in the knock with this number.
    KnockAnswered(u32, bool),
    /// The player has gone back in a match.
    WentBack,
    /// Whether it meant to leave.
    LeavingAnswered(bool),
}

/// The component that draws a game or a practice.
pub(crate) struct GamePage {
    /// The callbacks of this component for the ways into a game.
    callbacks: entry::Callbacks,
    state: State,
    /// The origin at which other machines reach the page, if it is not that of the address.
    origin: Option<AttrValue>,
    records: Records,
    /// Whether a practice is drawn in place of the lobby, which stays open behind it.
    plays_meanwhile: bool,
    door: Door,
    /// `None` on a display, which nobody touches.
    guards: Option<Guards>,
    /// These stay the same, so that the parts that get them are not drawn again.
    on_press: Callback<Press>,
    on_door: Callback<bool>,
    page_focus: PageFocus,
    window_has_focus: bool,
    is_online: bool,
    /// The content of the live region.
    announcement: AttrValue,
    toasts: Toasts,
    statistics: Option<OpenStatistics>,
    _focus: [EventListener; 2],
    _online: [EventListener; 2],
    _visibility: Option<EventListener>,
    /// Keeps a display's screen on.
    _awake: Option<AlwaysAwake>,
    /// Loads a display's page again after a failure.
    retry: Option<Interval>,
    _patience: Timeout,
}

impl Component for GamePage {
    type Message = Msg;
    type Properties = GamePageProps;

    fn create(ctx: &Context<Self>) -> Self {
        let callbacks = entry::Callbacks {
            on_tab_checked: ctx.link().callback(Msg::TabChecked),
            on_key_opened: ctx.link().callback(Msg::KeyOpened),
            on_identity_lost: ctx.props().on_identity_lost.clone(),
            on_requested: ctx.link().callback(|()| Msg::PlayerRequested),
            driver: driver::Callbacks {
                on_snapshot: ctx.link().callback(Msg::Snapshot),
                on_reach: ctx.link().callback(Msg::Reach),
                on_event: ctx.link().callback(Msg::Event),
            },
        };
        let &GamePageProps { game, is_display, .. } = ctx.props();
        let state = match game {
            None => entry::play_at_this_device(&callbacks),
            Some(game) => {
                let on_origin = ctx.link().callback(Msg::OriginFound);
                reachable_origin::ask(move |origin| on_origin.emit(origin));
                let enter = if is_display { entry::display } else { entry::enter };
                enter(game, &callbacks)
            }
        };
        let on_focus = ctx.link().callback(Msg::FocusChanged);
        let on_online = ctx.link().callback(Msg::OnlineChanged);
        if is_display {
            preferences::unlock_sounds();
        }
        Self {
            callbacks,
            state,
            origin: None,
            records: Records::default(),
            plays_meanwhile: false,
            door: Door::new(ctx.link().callback(|()| Msg::DoorNews)),
            guards: (!is_display).then(|| Guards::new(ctx.link().callback(|()| Msg::WentBack))),
            on_press: ctx.link().callback(|press| Msg::Pressed(None, press)),
            on_door: ctx.link().callback(Msg::DoorChosen),
            page_focus: PageFocus::default(),
            window_has_focus: focus::window_has_focus(),
            is_online: online::is_online(),
            announcement: AttrValue::default(),
            toasts: Toasts::default(),
            statistics: ctx.props().statistics.then(|| open_statistics(ctx)),
            _focus: focus::listen(move |focused| on_focus.emit(focused)),
            _online: online::listen(move |is_online| on_online.emit(is_online)),
            // A display must not take the place of the person's parked player.
            _visibility: if is_display { None } else { game.map(park_while_hidden) },
            _awake: is_display.then(AlwaysAwake::new),
            retry: None,
            _patience: end_patience_later(ctx),
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        self.page_focus.before_drawing();
        match msg {
            Msg::TabChecked((game, identity, in_use)) => {
                self.state = entry::tab_checked(game, identity, in_use, &self.callbacks);
            }
            Msg::KeyOpened((game, identity, keys)) => {
                self.state = entry::key_opened(game, identity, keys, &self.callbacks);
            }
            Msg::PlayerRequested => self.hand_over(ctx),
            Msg::OriginFound(origin) => self.origin = Some(origin.into()),
            Msg::Snapshot(new) => {
                let State::Playing { shown, .. } = &self.state else { return false };
                let mut draw = false;
                for effect in shown.effects(&new) {
                    draw |= self.carry_out(ctx, effect, Some(&new));
                }
                return draw;
            }
            Msg::Reach(reach) => {
                let State::Playing { shown, .. } = &mut self.state else { return false };
                if let Some(effect) = shown.set_reach(reach) {
                    self.carry_out(ctx, effect, None);
                }
                self.follow_door(ctx);
            }
            Msg::Event(event) => {
                let State::Playing { shown, .. } = &self.state else { return false };
                let effect = shown.effect_of_event(&event);
                return effect.is_some_and(|effect| self.carry_out(ctx, effect, None));
            }
            Msg::ToastExpired(id) => self.toasts.remove(id),
            Msg::Control(control) => self.control(ctx, control),
            Msg::CopyStatistics => {
                let copied = ctx.link().callback(Msg::Copied);
                clipboard::copy_field(components::STATISTICS_FIELD, move |it| copied.emit(it));
                return false;
            }
            Msg::Copied(Copied::Yes) => self.toast(ctx, words().copied().into()),
            Msg::Copied(Copied::OnlySelected) => self.toast(ctx, words().selected().into()),
            Msg::Again => self.play_again(),
            Msg::Meanwhile(plays) => self.plays_meanwhile = plays,
            Msg::Pressed(seat, press) => {
                self.press(seat, press);
                // The next snapshot shows it.
                return false;
            }
            Msg::RemedyChosen(remedy) => carry_out_remedy(ctx, remedy),
            Msg::FocusChanged(focused) => {
                return core::mem::replace(&mut self.window_has_focus, focused) != focused;
            }
            Msg::OnlineChanged(is_online) => self.is_online = is_online,
            Msg::PatienceEnded => self.state.end_patience(),
            Msg::StatisticsDue => return self.measure(),
            Msg::ChallengeAccepted(profile) => self.accept_challenge(&profile),
            Msg::DoorNews => return self.door.work(),
            Msg::DoorChosen(is_open) => {
                self.door.choose(is_open);
                self.follow_door(ctx);
            }
            Msg::KnockAnswered(number, admits) => self.door.decide(number, admits),
            Msg::WentBack => self.ask_to_leave(true),
            Msg::LeavingAnswered(true) => self.control(ctx, Control::Leave),
            Msg::LeavingAnswered(false) => self.ask_to_leave(false),
        }
        true
    }

    fn changed(&mut self, ctx: &Context<Self>, _before: &GamePageProps) -> bool {
        self.page_focus.before_drawing();
        if ctx.props().statistics != self.statistics.is_some() {
            self.statistics = ctx.props().statistics.then(|| open_statistics(ctx));
            self.measure();
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        self.draw(ctx)
    }

    fn rendered(&mut self, ctx: &Context<Self>, _first: bool) {
        if self.plays_meanwhile {
            // The practice has the focus, the title and the guards.
            self.page_focus = PageFocus::default();
            return;
        }
        if ctx.props().lobby == Some(WaitingLobby::HasGuest) && self.state.page() == Page::Result {
            return ctx.props().on_leave.emit(());
        }
        let (page, knock) = (self.state.page(), self.knock());
        let snapshot = self.state.snapshot().map(Rc::as_ref);
        self.page_focus.after_drawing(page);
        browser::set_title(&text::title(
            snapshot,
            knock.as_ref().map(|(_, name, _)| name.as_str()),
        ));
        if let Some(guards) = &mut self.guards {
            guards.page_drawn(page, snapshot, knock.map(|(number, ..)| number));
        }
        if ctx.props().is_display && self.retry.is_none() && self.state.has_failed() {
            self.retry = Some(Interval::new(RETRY_MS, address::reload_if_served));
        }
    }

    fn destroy(&mut self, _ctx: &Context<Self>) {
        browser::set_title(words().title());
    }
}

impl GamePage {
    /// Carries out an effect of a new snapshot or of an event. Returns whether the page must be
    /// drawn again.
    fn carry_out(
        &mut self,
        ctx: &Context<Self>,
        effect: Effect<'_>,
        new: Option<&Rc<Snapshot>>,
    ) -> bool {
        match effect {
            Effect::TakeColour(colour) => self.take_colour(ctx, colour),
            Effect::StartMatch => self.control(ctx, Control::Start),
            Effect::Draw => {
                if let (State::Playing { shown, .. }, Some(new)) = (&mut self.state, new) {
                    self.records.observe(new);
                    self.plays_meanwhile &= matches!(Page::of(new), Page::Lobby | Page::Connecting);
                    if shown.page() == Page::Lobby && Page::of(new) == Page::Countdown {
                        preferences::close_sound_offer();
                    }
                    shown.show(Rc::clone(new));
                }
                self.follow_door(ctx);
                return true;
            }
            Effect::RecordScore(score) => {
                if let State::Playing { identity, .. } = &self.state {
                    self.records.record(score, &identity.profile);
                }
            }
            Effect::Announce(news) => self.announce(news),
            Effect::Play(notes) => {
                if preferences::wants_sounds() {
                    sound::play(notes);
                }
            }
            Effect::Answer(feedback) => {
                if preferences::wants_sounds() {
                    sound::play(feedback.notes);
                    vibration::start(feedback.vibration_ms);
                }
            }
            Effect::React(player, reaction) => {
                if preferences::wants_reactions() {
                    reactions::show(player, components::picture_of(reaction));
                }
            }
            Effect::SayConnectedAgain => {
                self.toast(ctx, words().connected_again().into());
                return true;
            }
            Effect::SayEvent(event) => {
                let snapshot = self.state.snapshot();
                let text = snapshot.and_then(|snapshot| text::event(event, snapshot));
                let Some(text) = text else { return false };
                self.toast(ctx, text.into());
                return true;
            }
            Effect::ReplaceLink(invitation) => {
                address::replace(invitation, ctx.props().is_display);
                self.toast(ctx, words().link_replaced().into());
                return true;
            }
            Effect::Leave(game) => {
                // A player who left by mistake comes back by the link.
                identity::park(game);
                identity::forget(game);
                ctx.props().on_leave.emit(());
            }
            Effect::LogRefusal(reason) => browser::log(&format!("refused a message: {reason}")),
        }
        false
    }

    fn follow_door(&mut self, ctx: &Context<Self>) {
        if let (State::Playing { shown, .. }, Some(_)) = (&self.state, ctx.props().game)
            && let Some(snapshot) = shown.snapshot()
        {
            self.door.follow(snapshot, ctx.props().is_display, shown.reach().has_display);
        }
    }

    fn ask_to_leave(&mut self, asks: bool) {
        if let Some(guards) = &mut self.guards {
            guards.set_asks_to_leave(asks);
        }
    }

    fn accept_challenge(&mut self, profile: &Profile) {
        if let State::Challenged(ghost) = &self.state {
            person::remember(profile);
            self.state = entry::practise(Some(ghost.clone()), &self.callbacks);
        }
    }

    /// Begins a new practice, in which the ghost is that of the person's best round so far.
    fn play_again(&mut self) {
        self.records = Records::default();
        self.state = entry::practise(challenge::in_address().and_then(Result::ok), &self.callbacks);
    }

    fn press(&self, seat: Option<Seat>, press: Press) {
        let State::Playing { driver, .. } = &self.state else { return };
        match seat {
            Some(seat) => driver.press_in_seat(seat, press),
            None => driver.press(press),
        }
    }

    /// Takes a colour in this game, and keeps it for a reload.
    fn take_colour(&mut self, ctx: &Context<Self>, colour: Colour) {
        let State::Playing { identity, driver, .. } = &mut self.state else { return };
        identity.profile.colour = colour;
        if let Some(game) = ctx.props().game {
            identity.save(game);
        }
        driver.control(Control::Profile(identity.profile.clone()));
    }

    /// Hands a wish of the player to the session. A changed profile is kept for a reload, and for
    /// other games.
    fn control(&mut self, ctx: &Context<Self>, control: Control) {
        let State::Playing { identity, driver, .. } = &mut self.state else { return };
        if let (Control::Profile(profile), Some(game)) = (&control, ctx.props().game) {
            person::remember_change(&identity.profile, profile);
            identity.profile = profile.clone();
            identity.save(game);
        }
        driver.control(control);
    }

    /// Gives this tab's player to the tab that asked for it.
    fn hand_over(&mut self, ctx: &Context<Self>) {
        self.door = Door::new(Callback::noop());
        // The session saves itself when its driver is dropped.
        let before = core::mem::replace(&mut self.state, State::Elsewhere);
        let State::Playing { identity, driver, .. } = before else { return };
        drop(driver);
        if let Some(game) = ctx.props().game {
            other_tabs::hand_over(game, &identity.token);
        }
    }

    fn announce(&mut self, news: News) {
        let Some(snapshot) = self.state.snapshot() else { return };
        let mut text = text::news(news, snapshot);
        if matches!(news, News::RoundOver { .. }) {
            text.push_str(&text::new_best(self.records.best()));
        }
        self.announcement = text.into();
    }

    fn toast(&mut self, ctx: &Context<Self>, text: AttrValue) {
        self.toasts.add(text, ctx.link().callback(Msg::ToastExpired));
    }

    /// Measures the statistics, if they are open and there is a game. Returns whether they were.
    fn measure(&mut self) -> bool {
        let State::Playing { driver, shown, .. } = &self.state else { return false };
        let (Some(statistics), Some(snapshot)) = (&mut self.statistics, shown.snapshot()) else {
            return false;
        };
        statistics.measure(driver, snapshot);
        true
    }
}

/// Lets another tab go on as this tab's player while this one is hidden, or after it is closed.
fn park_while_hidden(game: GameId) -> EventListener {
    page_lifecycle::when_seen_or_hidden(move |is_visible| {
        if is_visible {
            return identity::unpark(game);
        }
        identity::park(game);
        if let Some(invitation) = address::invitation() {
            last_game::remember(invitation);
        }
    })
}

fn end_patience_later(ctx: &Context<GamePage>) -> Timeout {
    let link = ctx.link().clone();
    Timeout::new(awaiting_host::PATIENCE_MS, move || link.send_message(Msg::PatienceEnded))
}

fn open_statistics(ctx: &Context<GamePage>) -> OpenStatistics {
    OpenStatistics::new(ctx.link().callback(|()| Msg::StatisticsDue))
}

fn carry_out_remedy(ctx: &Context<GamePage>, remedy: Remedy) {
    match remedy {
        // After a reload the tab enters the game again, as the same player.
        Remedy::TryAgain | Remedy::Reload => address::reload(),
        Remedy::StartNew | Remedy::OtherCode => ctx.props().on_leave.emit(()),
        // This remedy is a link.
        Remedy::Practise => {}
    }
}
