//! The root component. It follows the page's address, which decides whether the window shows the landing page, the
//! question for a new player's name, a game, the lab or a failure.
//!
//! The code that only a game needs is downloaded later, by [`second_part`].

mod content;
mod home;
mod lab_page;
mod mount;
mod newcomer;
mod own_players;
mod second_part;
mod update_notice;
mod view;

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::join_code::{self, JoinCode};
use seesaw_protocol::profile::Profile;
use seesaw_room::Opening;
use yew::prelude::*;

use self::content::Content;
use self::newcomer::{Newcomer, Step};
use self::second_part::SecondPart;
use crate::browser::focus::PageFocus;
use crate::browser::{address, random};
use crate::components::Preference;
use crate::game_page::Mode;
use crate::input::shortcuts;
use crate::storage::identity::Identity;
use crate::storage::{former_players, person, preferences, scores, typed};
use crate::view_model::{Choice, Page, Pasted, Route, Shortcut};

pub use mount::mount;

/// The delay between showing the landing page and loading the second part, in milliseconds. It is long enough to paint
/// the page, and shorter than anybody needs to start a game.
const PAINT_FIRST_MS: u32 = 100;

/// The wait before a failed download is tried again grows by this many milliseconds with each failure.
const RETRY_STEP_MS: u32 = 500;

/// The page tells of a failed download after this many attempts, which take five seconds. It goes on trying.
const QUIET_ATTEMPTS: u32 = 5;

enum Msg {
    AddressChanged,
    /// This tab no longer has a player in the game that is shown. The person may have chosen who enters next.
    IdentityLost(Option<Choice>),
    /// The game that is shown has put its new link into the address.
    LinkReplaced,
    /// The person goes to another address.
    Go(Route),
    /// The second part of the code is loaded, or can't be loaded now.
    SecondPart(SecondPart),
    /// The lab's module can't be loaded.
    LabMissing,
    /// The person returns to a game after closing its tab.
    GameResumed(Invitation),
    /// The person starts a game with this profile, which may be a display's.
    GameStarted(Profile),
    /// The person has changed their name or character.
    ProfileChosen(Profile),
    /// The person has entered a link or a code: after a name (`true`), or without one (`false`).
    LinkEntered(Pasted, bool),
    /// The person knocks with this profile at the code in the address.
    Named(Profile),
    /// The host has answered a knock with the link.
    Admitted(Invitation),
    /// The person returns to the landing page to correct the code of a knock.
    CorrectCode(EnteredCode),
    Newcomer(newcomer::Msg),
    PreferenceChosen(Preference),
    /// The person wants the scores of the present name to be forgotten.
    ForgetScores,
    /// The strings of the chosen language are loaded.
    LanguageSet,
    Shortcut(Shortcut),
}

/// A code, and the form in which it was entered.
#[derive(Clone, Copy)]
struct EnteredCode {
    code: JoinCode,
    is_for_display: bool,
}

struct App {
    content: Content,
    /// The key of the current route. It changes when the address names another game link or another challenge.
    key: String,
    /// The number of contents so far. It is the key of a game's component, which a new link must not recreate.
    visit: u32,
    /// `Some` while the content is [`Content::Join`].
    newcomer: Option<Newcomer>,
    second_part: SecondPart,
    /// The profile that the forms start with.
    suggestion: Profile,
    /// The code that the landing page offers for correction.
    code_to_correct: Option<EnteredCode>,
    /// Whether the statistics are open. They are shown in a game only.
    statistics: bool,
    page_focus: PageFocus,
    /// How often the download of the second part has failed.
    failures: u32,
    _download: Timeout,
    _address: [EventListener; 2],
    _shortcuts: [EventListener; 3],
}

impl Component for App {
    type Message = Msg;
    type Properties = ();

    fn create(ctx: &Context<Self>) -> Self {
        let on_address = ctx.link().callback(|()| Msg::AddressChanged);
        let on_shortcut = ctx.link().callback(Msg::Shortcut);
        let delay_ms = if address::route() == Route::Landing { PAINT_FIRST_MS } else { 0 };
        let suggestion = person::suggestion();
        scores::assign_old_scores(&suggestion.name);
        // Store the random colour, so that every form suggests the same character.
        person::remember(&suggestion);
        let mut app = Self {
            content: Content::Landing,
            key: String::new(),
            visit: 0,
            newcomer: None,
            second_part: SecondPart::Coming,
            suggestion,
            code_to_correct: None,
            statistics: false,
            page_focus: PageFocus::default(),
            failures: 0,
            _download: load_second_part(ctx, delay_ms),
            _address: address::listen(move || on_address.emit(())),
            _shortcuts: shortcuts::listen(
                move |shortcut| on_shortcut.emit(shortcut),
                preferences::unlock_sounds,
            ),
        };
        app.arrive(ctx, None);
        app
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        self.page_focus.before_drawing();
        match msg {
            Msg::AddressChanged => return self.follow_address(ctx),
            Msg::IdentityLost(choice) => self.arrive(ctx, choice),
            Msg::LinkReplaced => self.key = address::route().key(),
            Msg::Go(route) => return self.go(ctx, &route),
            Msg::SecondPart(SecondPart::Missing) => {
                self.failures += 1;
                self._download = load_second_part(ctx, self.failures * RETRY_STEP_MS);
                if self.failures == QUIET_ATTEMPTS {
                    self.second_part = SecondPart::Missing;
                }
            }
            Msg::SecondPart(part) => {
                self.second_part = part;
                self.prepare();
            }
            Msg::LabMissing if self.content != Content::Lab => return false,
            Msg::LabMissing => self.content = Content::MissingLab,
            Msg::GameResumed(invitation) => {
                typed::forget();
                address::go(&Route::Game(invitation));
                self.arrive(ctx, Some(Choice::WayBack));
            }
            Msg::GameStarted(profile) => return self.go(ctx, &create_game(profile)),
            Msg::ProfileChosen(profile) => self.choose_profile(profile),
            Msg::LinkEntered(link, is_named) => {
                if is_named {
                    typed::keep(None, &self.suggestion);
                } else {
                    typed::forget();
                }
                return address::follow(&link) && self.follow_address(ctx);
            }
            Msg::Named(profile) => {
                person::remember(&profile);
                typed::keep(None, &profile);
                self.arrive(ctx, None);
            }
            Msg::Admitted(invitation) => {
                address::replace(invitation, address::is_display());
                self.arrive(ctx, None);
            }
            Msg::CorrectCode(entered) => {
                self.go(ctx, &Route::Landing);
                self.code_to_correct = Some(entered);
            }
            Msg::Newcomer(msg) => {
                let Some(newcomer) = &mut self.newcomer else { return false };
                newcomer.update(msg);
                self.follow_newcomer();
            }
            Msg::PreferenceChosen(preference) => self.choose(ctx, preference),
            Msg::ForgetScores => scores::Scores::of(&self.suggestion.name).forget(),
            Msg::LanguageSet => {}
            Msg::Shortcut(shortcut) => {
                let open = shortcut == Shortcut::Statistics && !self.statistics;
                return core::mem::replace(&mut self.statistics, open) != open;
            }
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        self.draw(ctx)
    }

    fn rendered(&mut self, _ctx: &Context<Self>, _first: bool) {
        let needs_second_part = self.needs_second_part();
        let is_asking_person = matches!(self.step(), Some(Step::AskingPerson { .. }));
        let page = match (self.content, self.second_part) {
            (Content::Lab, _) => Page::Lab,
            (Content::Landing, _) => Page::Landing,
            (Content::Code(_), _) => Page::Join,
            (Content::Join(_), _) if is_asking_person => Page::Join,
            (Content::Join(_), _) if !needs_second_part => Page::Connecting,
            (_, SecondPart::Coming) if needs_second_part => Page::Connecting,
            (_, SecondPart::Loaded(_)) if needs_second_part => {
                // The second part's pages have a focus of their own.
                self.page_focus = PageFocus::default();
                return;
            }
            _ => Page::Failure,
        };
        self.page_focus.after_drawing(page);
    }
}

impl App {
    /// Goes to another address, and shows its content.
    fn go(&mut self, ctx: &Context<Self>, route: &Route) -> bool {
        address::go(route);
        self.follow_address(ctx)
    }

    /// Shows the content for the page's current address. Returns whether the content has changed.
    fn follow_address(&mut self, ctx: &Context<Self>) -> bool {
        let has_same_key = address::route().key() == self.key;
        if !has_same_key {
            address::skip_played_practice();
        }
        let is_shown = match (Content::of_page(), self.content) {
            (Content::Join(_), Content::Game(Mode::Player(_))) => true,
            (wanted, shown) => wanted == shown,
        };
        if has_same_key && is_shown {
            return false;
        }
        self.arrive(ctx, None);
        true
    }

    /// Begins anew at the page's current address. Every way into a game comes through here.
    fn arrive(&mut self, ctx: &Context<Self>, choice: Option<Choice>) {
        if let Route::Code { code, is_display: false } = address::route()
            && let Some(invitation) = former_players::invitation_with_code(code)
        {
            // The game is known, so the host can be told of the removal when she is asked.
            address::replace(invitation, false);
        }
        self.content = Content::of_page();
        self.newcomer = None;
        if let Content::Join(invitation) = self.content {
            if address::is_display() {
                // This tab plays, so its address must be the players' invitation and not the display's.
                address::replace(invitation, false);
            }
            let send = ctx.link().callback(Msg::Newcomer);
            self.newcomer = Some(Newcomer::new(invitation.room, choice, send));
        }
        if !self.content.is_way_in() {
            typed::forget();
        }
        self.key = address::route().key();
        self.visit += 1;
        self.code_to_correct = None;
        // The player may have changed its name in the game.
        self.suggestion = person::suggestion();
        self.follow_newcomer();
        self.prepare();

        if self.needs_second_part() && matches!(self.second_part, SecondPart::Missing) {
            self.second_part = SecondPart::Coming;
            self.failures = 0;
            self._download = load_second_part(ctx, 0);
        }
    }

    /// Shows the game once this tab has its player.
    fn follow_newcomer(&mut self) {
        if let (Content::Join(invitation), Some(Step::Entered)) = (self.content, self.step()) {
            self.content = Content::Game(Mode::Player(invitation.room));
            self.newcomer = None;
        }
    }

    fn step(&self) -> Option<&Step> {
        self.newcomer.as_ref().map(Newcomer::step)
    }

    fn needs_second_part(&self) -> bool {
        self.content.is_game() || matches!(self.step(), Some(Step::AskingHost(_)))
    }

    /// Remembers a choice in a form for the device, unless the choice is a second player's.
    fn choose_profile(&mut self, profile: Profile) {
        if let Some(newcomer) = self.newcomer.as_mut().filter(|it| it.second_player().is_some()) {
            return newcomer.choose_second_character(&profile);
        }
        if self.content == Content::Landing && profile.name != self.suggestion.name {
            // The name also counts if the person opens a link in the address bar next.
            typed::keep(None, &profile);
        }
        person::remember(&profile);
        self.suggestion = profile;
    }

    fn prepare(&self) {
        if let Some(newcomer) = &self.newcomer {
            newcomer.prepare(self.second_part);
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
            Preference::OneKey(wanted) => preferences::choose_one_key(wanted),
            Preference::Statistics(open) => self.statistics = open,
        }
    }
}

fn load_second_part(ctx: &Context<App>, delay_ms: u32) -> Timeout {
    let link = ctx.link().clone();
    Timeout::new(delay_ms, move || {
        link.send_future(async { Msg::SecondPart(second_part::load().await) });
    })
}

/// Creates a game with a new invitation, and enters it. Returns the route at which this tab shows the game.
fn create_game(profile: Profile) -> Route {
    let invitation = join_code::draw_invitation(random::bits);
    let route = if profile.is_display() { Route::Display } else { Route::Game };
    person::remember(&profile);
    typed::forget();
    Identity::fresh(Opening::Create, profile).save(invitation.room);
    route(invitation)
}
