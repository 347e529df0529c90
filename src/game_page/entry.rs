//! The ways into a game: with the identity that this tab stored, into a practice with bots, or into a duel.

use std::rc::Rc;

use game::{Config, Connection, Control, Ending, Opening, Snapshot};
use practice::{Ghost, Practice};
use proof::ideal;
use proof::key::PublicKey;
use protocol::delta::{Colour, Participation, Profile};
use protocol::id::GameId;
use protocol::invitation::Invitation;
use protocol::name::Name;
use yew::Callback;

use super::challenge::{self, Opposition};
use crate::browser::keys::KeyPair;
use crate::browser::random;
use crate::browser::{address, clock};
use crate::driver::{self, BackendChoice, Driver};
use crate::memory::identity::{self, Identity};
use crate::memory::other_tabs::{self, Probe, TabResponder};
use crate::memory::person;
use crate::text::words;
use crate::view_model::{Company, Page, Route, Seat, Shown};

/// How far the player has come into the game.
#[allow(clippy::large_enum_variant, reason = "a page has one")]
pub(super) enum State {
    /// Another tab may use the identity that this tab stored, and is asked.
    CheckingTab(
        #[expect(dead_code, reason = "the question is withdrawn when it is dropped")] Probe,
    ),
    /// This tab has no identity in the game, and the page is about to ask its person for a name.
    Stranger,
    /// The browser looks for the player's key, or makes one.
    OpeningKey,
    /// The script that keeps the keys could not be loaded.
    Keyless,
    /// The address holds this challenge, which the person has not accepted yet.
    Challenged(Ghost),
    /// The address holds a challenge that can't be read.
    Unreadable,
    /// The player went on in another tab.
    Elsewhere,
    /// The session runs. There is no responder for a display, which has no player, and none for a
    /// practice, which exists in this tab only.
    Playing {
        identity: Identity,
        driver: Box<Driver>,
        shown: Shown,
        #[expect(dead_code, reason = "it answers until it is dropped")]
        responder: Option<TabResponder>,
    },
}

impl State {
    /// The snapshot that is shown; `None` before the first.
    pub(super) fn snapshot(&self) -> Option<&Rc<Snapshot>> {
        let Self::Playing { shown, .. } = self else { return None };
        shown.snapshot()
    }

    /// The page that is shown.
    pub(super) fn page(&self) -> Page {
        match self {
            Self::CheckingTab(_) | Self::Stranger | Self::OpeningKey => Page::Connecting,
            Self::Challenged(_) => Page::Join,
            Self::Keyless | Self::Unreadable | Self::Elsewhere => Page::Failure,
            Self::Playing { shown, .. } => shown.page(),
        }
    }

    /// From now on an absent host is a failure.
    pub(super) const fn end_patience(&mut self) {
        if let Self::Playing { shown, .. } = self {
            shown.end_patience();
        }
    }

    /// Whether the game could not be entered, or has ended by a failure. A removal is none.
    pub(super) fn has_failed(&self) -> bool {
        let connection = self.snapshot().map(|snapshot| snapshot.connection);
        matches!(self, Self::Keyless)
            || matches!(connection, Some(Connection::Ended(ending)) if ending != Ending::Removed)
    }
}

/// The functions that are called after the player began to enter a game.
pub(super) struct Callbacks {
    /// Takes an identity that this tab stored, and whether another tab uses it.
    pub(super) on_tab_checked: Callback<(GameId, Identity, bool)>,
    /// Takes an identity, and its key; none if the script that keeps the keys could not be loaded.
    pub(super) on_key_opened: Callback<(GameId, Identity, Option<KeyPair>)>,
    /// Called when this tab turns out to have no identity in the game.
    pub(super) on_identity_lost: Callback<()>,
    /// Called when another tab wants to go on as this tab's player.
    pub(super) on_requested: Callback<()>,
    pub(super) driver: driver::Callbacks,
}

/// Enters a game with the identity that this tab stored.
pub(super) fn enter(game: GameId, callbacks: &Callbacks) -> State {
    // The tab may have been the game's display before.
    let stored = Identity::load(game).filter(|identity| !identity.profile.is_display());
    let Some(identity) = stored else { return be_a_stranger(game, callbacks) };
    if let Route::Display(invitation) = address::route() {
        address::replace(invitation, false);
    }
    // An unloaded page has parked its player. If that copy is gone, another tab may have taken it.
    let is_unused = identity.incarnation == 0 || identity::is_parked(game);
    if !identity::is_held(game) && is_unused {
        return come_back(game, identity, callbacks);
    }
    let (token, on_tab_checked) = (identity.token.clone(), callbacks.on_tab_checked.clone());
    let done =
        move |holder: Option<String>| on_tab_checked.emit((game, identity, holder.is_some()));
    State::CheckingTab(Probe::ask(&token, other_tabs::ANSWER_MS, done))
}

/// Goes on after the other tabs were asked for the identity that this tab stored.
pub(super) fn tab_checked(
    game: GameId,
    identity: Identity,
    in_use: bool,
    callbacks: &Callbacks,
) -> State {
    if in_use {
        // This tab is a duplicate, and its user is another player.
        return be_a_stranger(game, callbacks);
    }
    come_back(game, identity, callbacks)
}

/// Comes back as the same player in its next incarnation.
fn come_back(game: GameId, identity: Identity, callbacks: &Callbacks) -> State {
    match identity.next_incarnation() {
        Some(identity) => open_key(game, identity, callbacks),
        None => be_a_stranger(game, callbacks),
    }
}

/// Forgets who this tab was in the game, so that its person can join as a new player.
fn be_a_stranger(game: GameId, callbacks: &Callbacks) -> State {
    identity::forget(game);
    callbacks.on_identity_lost.emit(());
    State::Stranger
}

/// Enters a game as a display: as the one that this tab was before a reload, or as a new one.
pub(super) fn display(game: GameId, callbacks: &Callbacks) -> State {
    let stored = Identity::load(game).filter(|identity| identity.profile.is_display());
    // A duplicate of the tab is another display.
    let stored =
        if identity::is_held(game) { None } else { stored.and_then(Identity::next_incarnation) };
    let name = Name::clean(words().tv()).expect("the word is visible");
    let participation = Participation::Display;
    let profile = Profile { participation, ..Profile::new(name, Colour::default()) };
    let identity = if let Some(identity) = stored {
        Identity { profile, ..identity }
    } else {
        identity::forget(game);
        Identity::fresh(Opening::Join, profile)
    };
    open_key(game, identity, callbacks)
}

/// Stores an identity for a reload, and looks for its key.
fn open_key(game: GameId, identity: Identity, callbacks: &Callbacks) -> State {
    identity::unpark(game);
    identity.save(game);
    let on_key_opened = callbacks.on_key_opened.clone();
    let name = identity.token.clone();
    KeyPair::open(&name, move |keys| on_key_opened.emit((game, identity, keys)));
    State::OpeningKey
}

/// Enters the game with a key, if there is one.
pub(super) fn key_opened(
    game: GameId,
    identity: Identity,
    keys: Option<KeyPair>,
    callbacks: &Callbacks,
) -> State {
    let Some(keys) = keys else { return State::Keyless };
    play(game, keys.public(), identity, BackendChoice::Browser(keys), callbacks)
}

/// Begins the duel or the practice that the page's address asks for, or introduces the challenge in it.
pub(super) fn play_at_this_device(callbacks: &Callbacks) -> State {
    match challenge::in_address() {
        None if address::route() == Route::Duel => duel(callbacks),
        None => practise(None, callbacks),
        Some(Ok(ghost)) => State::Challenged(ghost),
        Some(Err(_)) => State::Unreadable,
    }
}

/// Makes a game with the ghost of a challenge, or else with bots. It exists in this tab only.
pub(super) fn practise(ghost: Option<Ghost>, callbacks: &Callbacks) -> State {
    let game = GameId::from_random(random::bits());
    let profile = person::suggestion();
    let seed = random::bits();
    let Opposition { opponents, settings } = match ghost {
        Some(ghost) => challenge::challenge(ghost, profile.colour),
        None => challenge::practice(&profile, seed),
    };
    let identity = Identity::fresh(Opening::Create, profile);
    let key = ideal::key(seed);
    let practice = Practice::adaptive(game, key, opponents, seed, clock::now());
    let state = play(game, key, identity, BackendChoice::Practice(practice), callbacks);
    if let State::Playing { driver, .. } = &state {
        driver.control(Control::Settings(settings));
    }
    state
}

/// Makes a game of two people at this device. Each is named after its character.
fn duel(callbacks: &Callbacks) -> State {
    let [partner, host] = Seat::ALL.map(|seat| {
        let symbol = words().symbols()[usize::from(u8::from(seat.colour()))];
        Profile::new(Name::clean(symbol).expect("the word is visible"), seat.colour())
    });
    let (game, seed) = (GameId::from_random(random::bits()), random::bits());
    let key = ideal::key(seed);
    let backend = BackendChoice::Duel(Practice::duel(game, key, partner, seed, clock::now()));
    play(game, key, Identity::fresh(Opening::Create, host), backend, callbacks)
}

fn play(
    game: GameId,
    key: PublicKey,
    identity: Identity,
    backend: BackendChoice,
    callbacks: &Callbacks,
) -> State {
    let company = match backend {
        BackendChoice::Browser(_) => Company::Online,
        BackendChoice::Practice(_) => Company::Bots,
        BackendChoice::Duel(_) => Company::Partner,
    };
    let responder = (company == Company::Online && !identity.profile.is_display()).then(|| {
        let on_requested = callbacks.on_requested.clone();
        TabResponder::of(game, identity.token.clone(), move || on_requested.emit(()))
    });
    // A practice has no link. The address may hold that of a lobby which waits meanwhile.
    let invitation = match address::invitation() {
        Some(invitation) if company == Company::Online => invitation,
        _ => Invitation::public(game),
    };
    let config = Config {
        invitation: Invitation { game, ..invitation },
        key,
        incarnation: identity.incarnation,
        token: identity.token.clone(),
        profile: identity.profile.clone(),
        opening: identity.opening,
        saved: identity::load_session(game),
        saved_age: identity::session_age(game),
        seed: random::bits(),
        secret: random::secret(),
    };
    let driver = Box::new(Driver::start(config, backend, callbacks.driver.clone()));
    State::Playing { identity, driver, shown: Shown::new(company), responder }
}
