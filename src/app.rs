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
use seesaw_protocol::id::RoomId;
use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::join_code::{self, JoinCode};
use seesaw_protocol::profile::Profile;
use seesaw_room::Opening;
use yew::prelude::*;

use self::content::Content;
use self::newcomer::Newcomer;
use self::second_part::SecondPart;
use crate::browser::focus::PageFocus;
use crate::browser::{address, random};
use crate::components::Preference;
use crate::input::shortcuts;
use crate::storage::identity::{self, Identity};
use crate::storage::{person, preferences, scores};
use crate::view_model::{Page, Pasted, Route, Shortcut};

pub use mount::mount;

/// The delay between showing the landing page and loading the second part, in milliseconds. It is long enough to paint
/// the page, and shorter than anybody needs to start a game.
const PAINT_FIRST_MS: u32 = 100;

/// The wait before a failed download is tried again grows by this many milliseconds with each failure.
const RETRY_STEP_MS: u32 = 500;

/// The page tells of a failed download after this many attempts, which take five seconds. It goes on trying.
const QUIET_ATTEMPTS: u32 = 5;

enum Msg {
    /// The address has changed, or the identity that this tab stores for the game in the address.
    AddressChanged,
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
    /// The person has entered a link or a code: after a name (`true`), or in the name field (`false`).
    LinkEntered(Pasted, bool),
    /// The person joins the game in the address with this profile, or knocks if the address has a code.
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
    /// Whether the person has already given a name with which to knock at the code in the address.
    is_named: bool,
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
        let content = Content::of_page(false);
        let delay_ms = if content == Content::Landing { PAINT_FIRST_MS } else { 0 };
        let suggestion = person::suggestion();
        scores::assign_old_scores(&suggestion.name);
        // Store the random colour, so that every form suggests the same character.
        person::remember(&suggestion);
        Self {
            content,
            key: address::route().key(),
            visit: 0,
            newcomer: newcomer(ctx, content),
            second_part: SecondPart::Coming,
            suggestion,
            is_named: false,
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
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        self.page_focus.before_drawing();
        match msg {
            Msg::AddressChanged => return self.follow_address(ctx),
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
                address::go(&Route::Game(invitation));
                self.follow_address(ctx);
                self.resume();
            }
            Msg::GameStarted(profile) => return self.go(ctx, &create_game(profile)),
            Msg::ProfileChosen(profile) => self.choose_profile(profile),
            Msg::LinkEntered(link, is_named) => {
                return address::follow(&link) && self.arrive(ctx, is_named);
            }
            Msg::Named(profile) => {
                let Some(newcomer) = &self.newcomer else {
                    person::remember(&profile);
                    return self.arrive(ctx, true);
                };
                newcomer.join(profile);
                return self.follow_address(ctx);
            }
            Msg::Admitted(invitation) => self.enter_after_knock(ctx, invitation),
            Msg::CorrectCode(entered) => {
                self.go(ctx, &Route::Landing);
                self.code_to_correct = Some(entered);
            }
            Msg::Newcomer(msg) => {
                let Some(newcomer) = &mut self.newcomer else { return false };
                newcomer.update(msg);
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

impl App {
    /// Goes to another address, and shows its content.
    fn go(&mut self, ctx: &Context<Self>, route: &Route) -> bool {
        address::go(route);
        self.follow_address(ctx)
    }

    /// Shows the content for the page's current address. Returns whether the content has changed.
    fn follow_address(&mut self, ctx: &Context<Self>) -> bool {
        if address::route().key() != self.key {
            address::skip_played_practice();
        }
        let content = Content::of_page(self.is_named);
        self.is_named &= matches!(content, Content::Knock { .. });
        if content.is_game() && matches!(self.second_part, SecondPart::Missing) {
            self.second_part = SecondPart::Coming;
            self.failures = 0;
            self._download = load_second_part(ctx, 0);
        }
        let key = address::route().key();
        let is_new = (self.content, &self.key) != (content, &key);
        if is_new {
            // The player may have changed its name in the game.
            self.suggestion = person::suggestion();
            self.newcomer = newcomer(ctx, content);
            self.content = content;
            self.key = key;
            self.visit += 1;
            self.code_to_correct = None;
            self.prepare();
        }
        is_new
    }

    /// Follows an address that the person has entered. If `is_named`, the join form is skipped, unless the person
    /// may want to continue as the player of another tab.
    fn arrive(&mut self, ctx: &Context<Self>, is_named: bool) -> bool {
        self.is_named = is_named;
        if is_named && let Some(invitation) = address::invitation() {
            forget_unused_identity(invitation.room);
        }
        if let Content::Join(game) = Content::of_page(is_named)
            && is_named
            && !newcomer::must_choose(game, &person::suggestion().name)
        {
            enter_game(game, &Identity::fresh(Opening::Join, person::suggestion()));
        }
        let has_changed = self.follow_address(ctx);
        if is_named && let Some(newcomer) = &mut self.newcomer {
            newcomer.give_profile(person::suggestion());
        }
        has_changed
    }

    /// Enters the game whose host has answered a knock with `invitation`.
    fn enter_after_knock(&mut self, ctx: &Context<Self>, invitation: Invitation) {
        let game = invitation.room;
        address::replace(invitation, address::is_display());
        self.arrive(ctx, true);
        // A host who types the code of their own lobby wants a second player.
        if newcomer::host_of_lobby(game).is_none() {
            self.resume();
        }
    }

    /// Remembers a choice in a form for the device, unless the choice is a second player's.
    fn choose_profile(&mut self, profile: Profile) {
        if let Some(newcomer) = self.newcomer.as_mut().filter(|it| it.second_player().is_some()) {
            return newcomer.choose(profile.colour);
        }
        person::remember(&profile);
        self.suggestion = profile;
    }

    fn resume(&mut self) {
        if let Some(newcomer) = &mut self.newcomer {
            newcomer.resume();
        }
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

fn newcomer(ctx: &Context<App>, content: Content) -> Option<Newcomer> {
    let Content::Join(game) = content else { return None };
    let link = ctx.link();
    Some(Newcomer::new(game, link.callback(Msg::Newcomer), link.callback(|()| Msg::AddressChanged)))
}

/// Creates a game with a new invitation, and enters it. Returns the route at which this tab shows the game.
fn create_game(profile: Profile) -> Route {
    let invitation = join_code::draw_invitation(random::bits);
    let route = if profile.is_display() { Route::Display } else { Route::Game };
    enter_game(invitation.room, &Identity::fresh(Opening::Create, profile));
    route(invitation)
}

/// Stores this tab's identity for a game. The game page loads it from there, as it does after a reload.
fn enter_game(game: RoomId, identity: &Identity) {
    person::remember(&identity.profile);
    identity.save(game);
}

/// Forgets this tab's identity if it has never played. It is then left over from a knock, which may have had another
/// name than the one that the person gives now.
fn forget_unused_identity(game: RoomId) {
    if Identity::load(game).is_some_and(|it| it.incarnation == 0) {
        identity::forget(game);
    }
}
