//! The root component: shows the landing page, the question for a new player's name, a game or a
//! failure, by the page's address, [`mount`] starts it.
//!
//! The code of a game is in a part of its own, which [`second_part`] loads.

mod content;
mod home;
mod second_part;

use core::cell::RefCell;
use std::rc::Rc;

use game::Opening;
use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use protocol::delta::{Participation, Profile};
use protocol::id::GameId;
use protocol::invitation::Invitation;
use protocol::join_code;
use protocol::name::Name;
use yew::html::Scope;
use yew::prelude::*;

use self::content::Content;
use self::home::Home;
use self::second_part::{GameCode, SecondPart};

use crate::browser;
use crate::browser::address;
use crate::browser::crash;
use crate::browser::focus::PageFocus;
use crate::browser::lab;
use crate::browser::random;
use crate::browser::service_worker::UpdateWatch;
use crate::browser::shortcuts;
use crate::components::{self, NameForm, Preference, StartForm, Switches};
use crate::game_page::{GamePageProps, KnockPageProps, WayBackProps};
use crate::memory::identity::{self, Identity};
use crate::memory::last_game;
use crate::memory::other_tabs::{self, Probe, Takeover};
use crate::memory::person;
use crate::memory::preferences;
use crate::pages::{self, Join};
use crate::text::{self, Remedy, words};
use crate::view_model::{Page, Pasted, Route, Shortcut};

/// How long the first page waits for the texts of its language, in milliseconds.
const TEXTS_TIMEOUT_MS: u32 = 2_000;

/// How long the landing page has the device to itself before the second part is loaded, in milliseconds: enough to
/// be painted, and less than anybody needs to start a game.
const PAINT_FIRST_MS: u32 = 100;

/// Draws the app in place of the static shell, in English if the texts of the language are late. Draws it
/// again when they arrive.
///
/// # Panics
///
/// If the page has no element with the id `app`.
pub fn mount() {
    address::mend();
    let shell = browser::shell();
    let broken = shell.clone();
    crash::on_trap(move || {
        // It throws only for an attribute name that is not allowed.
        let _ = broken.set_attribute("role", "alert");
        broken.set_text_content(Some(words().broken()));
    });
    let app = RefCell::new(None);
    let draw = Rc::new(move || {
        let mut app = app.borrow_mut();
        match &*app {
            None => *app = Some(yew::Renderer::<App>::with_root(shell.clone()).render()),
            Some(app) => app.send_message(Msg::LanguageSet),
        }
    });
    let draw_late = Rc::clone(&draw);
    let timeout = Timeout::new(TEXTS_TIMEOUT_MS, move || draw_late());
    preferences::apply_language(move || {
        drop(timeout);
        draw();
    });
}

/// The messages of an [`App`].
enum Msg {
    AddressChanged,
    /// The second part of the code is loaded, or can't be loaded now.
    SecondPart(SecondPart),
    /// The lab's module can't be loaded.
    LabMissing,
    /// The visitor has pressed both sides of the landing page's seesaw.
    PracticeStarted,
    /// The person goes back into the game whose tab it has closed.
    GameResumed(Invitation),
    /// The person starts a game with this profile.
    GameStarted(Profile),
    /// The person starts a game that this screen only shows.
    ScreenStarted,
    /// The person has changed its name or its character.
    ProfileChosen(Profile),
    /// The person has entered a link or a code, after its name (`true`) or in place of it.
    LinkEntered(Pasted, bool),
    /// The person knocks with this profile at the game whose code is in the address.
    Knocked(Profile),
    /// The host has answered a knock with the link.
    Admitted(Invitation),
    /// A new player joins a game with this profile.
    GameJoined(GameId, Profile),
    /// The token of a player whose tab is in the game that a new player is about to join; `None` if no
    /// tab answers.
    OtherTab(Option<String>),
    /// The person goes on as the player of the other tab.
    ContinueHere(GameId),
    /// This tab has no identity in its game any more, so its person is a new player.
    IdentityLost,
    /// The player has left the game, or wants a new one.
    GameLeft,
    /// The person wants the page to be loaded again.
    Reload,
    PreferenceChosen(Preference),
    /// The texts of the chosen language are loaded.
    LanguageSet,
    Shortcut(Shortcut),
    /// A newer version of the app is ready.
    UpdateReady,
}

struct App {
    content: Content,
    /// A text that differs between two links to games, and between two challenges.
    key: String,
    /// The question to the other tabs whether they are in the game that a new player is about to join.
    probe: Option<Probe>,
    /// The token of the player of another tab, which has answered or is parked.
    other_player: Option<String>,
    /// The wish to go on as that player, if there was one.
    takeover: Option<Takeover>,
    second_part: SecondPart,
    /// The token of the new player whose connection is prepared.
    prepared: Option<String>,
    /// The profile that the forms start with.
    suggestion: Profile,
    /// Whether the person has given its name for the code in the address.
    is_named: bool,
    page_focus: PageFocus,
    is_lab_shown: bool,
    /// Whether the statistics are open. They are shown in a game only.
    statistics: bool,
    update_ready: bool,
    update_watch: Option<UpdateWatch>,
    _second_part_due: Option<Timeout>,
    _address: [EventListener; 2],
    _shortcuts: [EventListener; 2],
}

impl Component for App {
    type Message = Msg;
    type Properties = ();

    fn create(ctx: &Context<Self>) -> Self {
        let on_address = ctx.link().callback(|()| Msg::AddressChanged);
        let on_shortcut = ctx.link().callback(Msg::Shortcut);
        let content = Content::of_page(false);
        let link = ctx.link().clone();
        let second_part_due = if content == Content::Landing {
            Some(Timeout::new(PAINT_FIRST_MS, move || load_second_part(&link)))
        } else {
            load_second_part(&link);
            None
        };
        // A suggested name is kept, so that the person has the same one everywhere.
        let suggestion = person::suggestion();
        person::remember(&suggestion);
        Self {
            content,
            key: address::route().key(),
            probe: ask_other_tabs(ctx, content),
            other_player: parked_player(content),
            takeover: None,
            second_part: SecondPart::Coming,
            prepared: None,
            suggestion,
            is_named: false,
            page_focus: PageFocus::default(),
            is_lab_shown: false,
            statistics: false,
            update_ready: false,
            update_watch: None,
            _second_part_due: second_part_due,
            _address: address::listen(move || on_address.emit(())),
            _shortcuts: shortcuts::listen(
                move |shortcut| on_shortcut.emit(shortcut),
                preferences::unlock_sounds,
            ),
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        self.page_focus.before_drawing();
        match msg {
            Msg::AddressChanged | Msg::IdentityLost => self.follow_address(ctx),
            Msg::PracticeStarted => self.go(ctx, &Route::Practice),
            Msg::GameResumed(invitation) => {
                address::go(&Route::Game(invitation));
                self.resume(ctx)
            }
            Msg::GameStarted(profile) => self.go(ctx, &Route::Game(create_game(profile))),
            Msg::ScreenStarted => self.go(ctx, &Route::Display(create_game(display_profile()))),
            Msg::ProfileChosen(profile) => {
                person::remember(&profile);
                self.suggestion = profile;
                true
            }
            Msg::LinkEntered(link, is_named) => {
                address::follow(&link) && self.arrive(ctx, is_named)
            }
            Msg::Knocked(profile) => {
                person::remember(&profile);
                self.arrive(ctx, true)
            }
            Msg::Admitted(invitation) => {
                address::replace(invitation, address::is_display());
                self.resume(ctx)
            }
            Msg::GameJoined(game, profile) => self.join_as(ctx, game, profile),
            Msg::GameLeft => self.go(ctx, &Route::Landing),
            Msg::Reload => {
                address::reload();
                false
            }
            Msg::SecondPart(part) => self.take_second_part(ctx, part),
            // A parked player can be taken without an answer.
            Msg::OtherTab(None) if self.takeover.is_none() => false,
            Msg::OtherTab(player) => {
                let is_news = player != self.other_player;
                self.other_player = player;
                is_news
            }
            Msg::ContinueHere(game) => {
                self.take_over(ctx, game);
                false
            }
            Msg::PreferenceChosen(preference) => {
                self.choose(ctx, preference);
                true
            }
            Msg::LabMissing if self.content != Content::Lab => false,
            Msg::LabMissing => {
                self.content = Content::MissingLab;
                true
            }
            Msg::LanguageSet => true,
            Msg::Shortcut(shortcut) => {
                let open = shortcut == Shortcut::Statistics && !self.statistics;
                core::mem::replace(&mut self.statistics, open) != open
            }
            // Nobody is at a display to press a button. It loads itself again if the game has a newer version.
            Msg::UpdateReady if matches!(self.content, Content::Game { is_display: true, .. }) => {
                false
            }
            Msg::UpdateReady => !core::mem::replace(&mut self.update_ready, true),
        }
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let on_choice = ctx.link().callback(Msg::PreferenceChosen);
        let (sounds, extra_keys) = (preferences::wants_sounds(), preferences::wants_extra_keys());
        let switches = Switches { sounds, extra_keys, statistics: None };
        // A game has a menu of its own.
        let is_drawn = matches!(
            (self.content, self.second_part),
            (Content::Game { .. }, SecondPart::Loaded(_))
        );
        html! {
            <>
                { self.page(ctx) }
                { (!is_drawn).then(|| components::menu("", Html::default(), switches, &on_choice)) }
                { components::update_notice(self.update_ready, ctx.link().callback(|_| Msg::Reload)) }
            </>
        }
    }

    fn rendered(&mut self, ctx: &Context<Self>, _first: bool) {
        let is_lab = self.content == Content::Lab;
        if core::mem::replace(&mut self.is_lab_shown, is_lab) || is_lab {
            let link = ctx.link().clone();
            lab::show(is_lab, move || link.send_message(Msg::LabMissing));
        }
        let page = match (self.content, self.second_part) {
            (Content::Lab, _) => Page::Lab,
            (Content::Landing, _) => Page::Landing,
            (Content::Join(_) | Content::Code(_), _) => Page::Join,
            (content, SecondPart::Coming) if content.is_game() => Page::Connecting,
            (content, SecondPart::Loaded(_)) if content.is_game() => {
                // The second part's pages have a focus of their own.
                self.page_focus = PageFocus::default();
                return;
            }
            _ => Page::Failure,
        };
        self.page_focus.after_drawing(page);
    }
}

fn load_second_part(link: &Scope<App>) {
    let on_end = link.callback(Msg::SecondPart);
    browser::spawn(async move { on_end.emit(second_part::load().await) });
}

/// Asks the other tabs whether they are in the game that a new player is about to join.
fn ask_other_tabs(ctx: &Context<App>, content: Content) -> Option<Probe> {
    let Content::Join(game) = content else { return None };
    let on_answer = ctx.link().callback(Msg::OtherTab);
    let done = move |player| on_answer.emit(player);
    Some(Probe::ask(&game.to_string(), other_tabs::LATE_ANSWER_MS, done))
}

/// The token of the player with whom this browser was last in the game that a new player is about to join.
fn parked_player(content: Content) -> Option<String> {
    let Content::Join(game) = content else { return None };
    identity::parked(game).map(|(player, _)| player.token)
}

impl App {
    /// Goes to another address, and shows its content.
    fn go(&mut self, ctx: &Context<Self>, route: &Route) -> bool {
        address::go(route);
        self.follow_address(ctx)
    }

    /// Takes the outcome of loading the second part. Returns whether the page looks different with it.
    fn take_second_part(&mut self, ctx: &Context<Self>, part: SecondPart) -> bool {
        self.second_part = part;
        self.prepare();
        // The service worker loads files of its own, which would have shared the line with the second part.
        if self.update_watch.is_none() {
            let on_update = ctx.link().callback(|()| Msg::UpdateReady);
            self.update_watch = UpdateWatch::start(move || on_update.emit(()));
        }
        self.content.is_game() || self.content == Content::Landing
    }

    /// Asks for the player that another tab has in this game.
    fn take_over(&mut self, ctx: &Context<Self>, game: GameId) {
        self.probe = None;
        let on_arrival = ctx.link().callback(|()| Msg::AddressChanged);
        let on_silence = ctx.link().callback(|()| Msg::OtherTab(None));
        let (done, on_silence) = (move || on_arrival.emit(()), move || on_silence.emit(()));
        let ask = |token| Takeover::ask(game, token, done, on_silence);
        self.takeover = self.other_player.as_deref().map(ask);
    }

    /// Shows the content at the page's present address. Returns whether it is another one than before.
    fn follow_address(&mut self, ctx: &Context<Self>) -> bool {
        let content = Content::of_page(self.is_named);
        self.is_named &= matches!(content, Content::Knock { .. });
        if content.is_game() && matches!(self.second_part, SecondPart::Missing) {
            self.second_part = SecondPart::Coming;
            load_second_part(ctx.link());
        }
        let key = address::route().key();
        let is_new = (self.content, &self.key) != (content, &key);
        if is_new {
            // The player may have changed its name in the game.
            self.suggestion = person::suggestion();
            self.probe = ask_other_tabs(ctx, content);
            (self.other_player, self.takeover) = (parked_player(content), None);
            (self.content, self.key) = (content, key);
            self.prepare();
        }
        is_new
    }

    /// Follows an address that the person has entered. Who has given its name is not asked for it again, unless it may
    /// want to go on as an earlier player.
    fn arrive(&mut self, ctx: &Context<Self>, is_named: bool) -> bool {
        self.is_named = is_named;
        if let content @ Content::Join(game) = Content::of_page(is_named)
            && is_named
            && parked_player(content).is_none()
        {
            enter_game(game, &Identity::fresh(Opening::Join, person::suggestion()));
        }
        self.follow_address(ctx)
    }

    /// Enters a game as a new player, on the connection that was prepared for it if there is one.
    fn join_as(&mut self, ctx: &Context<Self>, game: GameId, profile: Profile) -> bool {
        let fresh = Identity::fresh(Opening::Join, profile);
        let token = self.prepared.take().unwrap_or(fresh.token);
        enter_game(game, &Identity { token, ..fresh });
        self.follow_address(ctx)
    }

    /// Enters the game in the address, as the player who was in it before if there is one.
    fn resume(&mut self, ctx: &Context<Self>) -> bool {
        self.arrive(ctx, true);
        if let Content::Join(game) = self.content {
            self.take_over(ctx, game);
        }
        true
    }

    /// Prepares the connection of a new player, while it is asked for its name.
    fn prepare(&mut self) {
        self.prepared = None;
        if let (Content::Join(game), SecondPart::Loaded(code)) = (self.content, self.second_part) {
            (code.prepare)(game, self.prepared.insert(random::token()).clone());
        }
    }

    fn choose(&mut self, ctx: &Context<Self>, preference: Preference) {
        match preference {
            Preference::Language(language) => {
                let done = ctx.link().callback(|()| Msg::LanguageSet);
                preferences::choose_language(language, move || done.emit(()));
            }
            Preference::Sounds(wanted) => preferences::choose_sounds(wanted),
            Preference::Reactions(wanted) => preferences::choose_reactions(wanted),
            Preference::ExtraKeys(wanted) => preferences::choose_extra_keys(wanted),
            Preference::Statistics(open) => self.statistics = open,
        }
    }

    fn landing(&self, ctx: &Context<Self>) -> Html {
        let link = ctx.link();
        let on_join = link.callback(|link| Msg::LinkEntered(link, true));
        let form = html! {
            <StartForm suggestion={self.suggestion.clone()} on_change={link.callback(Msg::ProfileChosen)}
                on_start={link.callback(Msg::GameStarted)} on_join={&on_join}
                on_link={link.callback(|link| Msg::LinkEntered(link, false))} />
        };
        let way_back = match (self.second_part, last_game::recent()) {
            (SecondPart::Loaded(code), Some(invitation)) => (code.way_back)(WayBackProps {
                invitation,
                language: text::current_language(),
                onclick: link.callback(move |_| Msg::GameResumed(invitation)),
            }),
            _ => Html::default(),
        };
        html! {
            <Home colour={self.suggestion.colour} {way_back} {form} on_display={on_join}
                on_screen={link.callback(|_| Msg::ScreenStarted)} on_play={link.callback(|()| Msg::PracticeStarted)} />
        }
    }

    /// The question for a name, before the game in the address or before a knock.
    fn join(&self, ctx: &Context<Self>, game: Option<GameId>) -> Html {
        let link = ctx.link();
        let (hint, on_continue) = match (game, &self.other_player, &self.takeover) {
            (_, Some(_), Some(_)) => return pages::connecting(words().loading_game()),
            (Some(game), Some(_), None) => (
                Some(words().in_another_tab()),
                Some(link.callback(move |_| Msg::ContinueHere(game))),
            ),
            (_, None, Some(_)) => (Some(words().other_tab_closed()), None),
            _ => (None, None),
        };
        let on_submit = link.callback(move |profile| match game {
            Some(game) => Msg::GameJoined(game, profile),
            None => Msg::Knocked(profile),
        });
        // A player who opens the link a second time mostly wants to go on.
        let is_secondary = on_continue.is_some();
        html! {
            <Join title={words().join_the_game()} colour={self.suggestion.colour} {hint} {on_continue}>
                <NameForm suggestion={self.suggestion.clone()} label={words().join()} {is_secondary} {on_submit}
                    on_change={link.callback(Msg::ProfileChosen)}
                    on_link={link.callback(|link| Msg::LinkEntered(link, false))} />
            </Join>
        }
    }

    fn page(&self, ctx: &Context<Self>) -> Html {
        let failure = |failure| {
            let on_remedy = |remedy| match remedy {
                Remedy::Reload => Msg::Reload,
                _ => Msg::GameLeft,
            };
            pages::failure(failure, &ctx.link().callback(on_remedy))
        };
        match (self.content, self.second_part) {
            (Content::Landing, _) => self.landing(ctx),
            (Content::Code(_), _) => self.join(ctx, None),
            (Content::Join(game), _) => self.join(ctx, Some(game)),
            (Content::WrongLink, _) => failure(text::wrong_link()),
            (Content::Lab, _) => pages::before_lab(),
            (Content::MissingLab, _) | (_, SecondPart::Missing) => failure(text::not_loaded()),
            (_, SecondPart::Coming) => pages::connecting(words().loading_game()),
            (Content::Knock { code, is_display }, SecondPart::Loaded(GameCode { knock, .. })) => {
                let name = if is_display { Name::clean(words().tv()).ok() } else { None };
                let name = name.unwrap_or_else(|| self.suggestion.name.clone());
                let props = KnockPageProps {
                    code,
                    profile: Profile::new(name, self.suggestion.colour),
                    on_admitted: ctx.link().callback(Msg::Admitted),
                    on_leave: ctx.link().callback(|()| Msg::GameLeft),
                };
                knock(self.key.as_str().into(), props)
            }
            (Content::Game { game, is_display }, SecondPart::Loaded(GameCode { draw, .. })) => {
                let props = GamePageProps {
                    game,
                    lobby: None,
                    is_display,
                    language: text::current_language(),
                    statistics: self.statistics && !is_display,
                    on_leave: ctx.link().callback(|()| Msg::GameLeft),
                    on_identity_lost: ctx.link().callback(|()| Msg::IdentityLost),
                    on_start: ctx.link().callback(Msg::GameStarted),
                    on_preference: ctx.link().callback(Msg::PreferenceChosen),
                };
                // Another game is a new component, and so is its display.
                draw(format!("{}{is_display}", self.key).into(), props)
            }
        }
    }
}

/// The profile of a screen that only shows a game.
fn display_profile() -> Profile {
    Profile { participation: Participation::Display, ..person::suggestion() }
}

/// Makes a game with a link of its own, and enters it.
fn create_game(profile: Profile) -> Invitation {
    let invitation = join_code::draw_invitation(random::bits);
    enter_game(invitation.game, &Identity::fresh(Opening::Create, profile));
    invitation
}

/// Stores for this tab who the player is in a game. The game page finds that, as it does after a
/// reload.
fn enter_game(game: GameId, identity: &Identity) {
    person::remember(&identity.profile);
    identity.save(game);
}
