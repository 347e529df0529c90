//! The [`JoinFlow`] enters a game: an online game with the identity that this tab stored, a practice or a duel.

use std::rc::Rc;

use game::{Control, Snapshot};
use gloo::timers::callback::Timeout;
use practice::{Ghost, Practice};
use seesaw_proof::ideal;
use seesaw_protocol::id::RoomId;
use seesaw_protocol::name::Name;
use seesaw_protocol::profile::{Colour, Participation, Profile};
use seesaw_room::{Connection, Ending, Opening};
use yew::Callback;

use super::Mode;
use super::challenge::{self, Opposition};
use super::playing::{self, Playing};
use crate::browser::keys::KeyPair;
use crate::browser::{self, address, clock, random};
use crate::driver::BackendChoice;
use crate::report;
use crate::storage::identity::{self, Identity};
use crate::storage::other_tabs::{self, Probe};
use crate::storage::scores::Scores;
use crate::storage::{person, solo_result, typed};
use crate::text;
use crate::view_model::{Choice, FinishedRound, GameMode, Page, Route, Seat};

/// How long the page waits for an absent host before it says that the invitation may be wrong, in milliseconds. A
/// host's phone often still shows the messenger when the first friend opens the invitation.
const HOST_TIMEOUT_MS: u32 = 60_000;

pub(crate) enum Msg {
    /// The other tabs have said whether one of them uses the identity that this tab stored.
    TabChecked { game: RoomId, identity: Identity, in_use: bool },
    /// The player's key pair has been opened. `keys` is `None` if the key script could not be loaded.
    KeyOpened { game: RoomId, identity: Identity, keys: Option<KeyPair> },
    /// The person whose player was removed asks the host to be let in again.
    AskAfterRemoval,
    /// Another tab wants to continue as this tab's player.
    PlayerRequested,
    /// The person starts the round of a challenge with this profile.
    ChallengeAccepted(Profile),
    /// The player wants another round against bots, or against the ghost of its challenge.
    PractiseAgain,
    /// The player wants the scores of its name to be forgotten.
    ForgetScores,
    /// [`HOST_TIMEOUT_MS`] have passed since the page began to enter the game.
    HostTimedOut,
}

/// How far the player has come into the game.
pub(super) enum State {
    /// Waiting for the other tabs to say whether one of them uses this tab's stored identity.
    CheckingTab(
        #[expect(dead_code, reason = "the question is withdrawn when it is dropped")] Probe,
    ),
    /// This tab has no identity in the game, and the app is about to decide again who enters.
    NoIdentity,
    /// The game has refused a new player, who is forgotten.
    Refused(Ending),
    /// The browser looks for the player's key, or makes one.
    OpeningKey,
    /// The script that keeps the keys could not be loaded.
    KeyScriptFailed,
    /// The address holds this challenge, which the person has not accepted yet.
    Challenged(Ghost),
    /// The address holds a challenge that can't be read.
    UnreadableChallenge,
    /// The player has continued in another tab.
    MovedToOtherTab,
    Playing(Box<Playing>),
    /// The page was reloaded while it showed the result of this round against bots or a ghost.
    Finished(Box<FinishedRound>),
}

pub(super) struct Callbacks {
    /// Must forward its messages to [`JoinFlow::update`].
    pub(super) send: Callback<Msg>,
    /// Called when this tab turns out to have no identity in the game.
    pub(super) on_identity_lost: Callback<Option<Choice>>,
    pub(super) playing: playing::Callbacks,
}

/// Gets the player into a game, one [`State`] after another, and then holds the running session.
pub(super) struct JoinFlow {
    state: State,
    callbacks: Callbacks,
    _host_timeout: Timeout,
}

impl JoinFlow {
    /// Starts to enter the game of `mode`.
    pub(super) fn new(mode: Mode, callbacks: Callbacks) -> Self {
        let state = match mode {
            Mode::Player(game) => enter_as_player(game, &callbacks),
            Mode::Display(game) => enter_as_display(game, &callbacks),
            Mode::Local => start_local_game(&callbacks),
        };
        let send = callbacks.send.clone();
        let _host_timeout = Timeout::new(HOST_TIMEOUT_MS, move || send.emit(Msg::HostTimedOut));
        Self { state, callbacks, _host_timeout }
    }

    /// Handles a message. Most messages lead to another [`State`].
    pub(super) fn update(&mut self, msg: Msg) {
        let Self { state, callbacks, .. } = self;
        match msg {
            // Another tab is playing with this identity, for example because this tab was duplicated from it. Two tabs
            // must not be the same player.
            Msg::TabChecked { game, in_use: true, .. } => {
                *state = discard_identity(game, callbacks);
            }
            Msg::TabChecked { game, identity, .. } => {
                *state = resume_identity(game, identity, callbacks);
            }
            Msg::KeyOpened { keys: None, .. } => {
                log::warn!("could not load or run the script that keeps the player's keys");
                *state = State::KeyScriptFailed;
            }
            Msg::KeyOpened { game, identity, keys: Some(keys) } => {
                let key = keys.public();
                let backend = BackendChoice::Browser(keys);
                let playing = Playing::start(game, key, identity, backend, &callbacks.playing);
                *state = State::Playing(playing);
            }
            Msg::AskAfterRemoval => self.knock_after_removal(),
            Msg::PlayerRequested => {
                log::info!("the player continues in another tab");
                let previous = core::mem::replace(state, State::MovedToOtherTab);
                if let State::Playing(playing) = previous {
                    playing.hand_over();
                }
            }
            Msg::ChallengeAccepted(profile) => {
                let State::Challenged(ghost) = state else { return };
                person::remember(&profile);
                *state = start_practice(Some(ghost.clone()), callbacks);
            }
            Msg::PractiseAgain => {
                let ghost = challenge::in_address().and_then(Result::ok);
                *state = start_practice(ghost, callbacks);
            }
            Msg::ForgetScores => self.forget_scores(),
            Msg::HostTimedOut => {
                let State::Playing(playing) = state else { return };
                playing.expire_host_timeout();
            }
        }
    }

    /// Lets go of a player whom the game has just turned away.
    pub(super) fn follow_ending(&mut self) {
        let Some(playing) = self.playing().filter(|it| it.is_online_player()) else { return };
        let Some(snapshot) = playing.shown().snapshot() else { return };
        let Connection::Ended(ending) = snapshot.connection else { return };
        let game = snapshot.invitation.room;
        // A returning player may have been accepted in an earlier session, even if this session knows nothing of it.
        let was_never_accepted = !playing.is_returning() && snapshot.player(snapshot.me).is_none();
        match ending {
            Ending::Closed | Ending::Full | Ending::Uninvited if was_never_accepted => {
                // The name stays for another attempt.
                if typed::kept(Some(game)).is_none() {
                    typed::keep(Some(game), playing.profile());
                }
                // The session saves and parks itself when it is dropped, so it must be gone before the tab forgets it.
                self.state = State::Refused(ending);
                identity::unpark(game);
                identity::forget(game);
            }
            // The typed name has led to a player who was removed while away.
            Ending::Removed if playing.is_returning() && typed::kept(Some(game)).is_some() => {
                self.start_over(game, None);
            }
            Ending::Removed => typed::forget(),
            _ => {}
        }
    }

    /// Starts over with the name and the character of the removed player, about which the host is then asked.
    fn knock_after_removal(&mut self) {
        let Some(playing) = self.playing() else { return };
        let Some(invitation) = address::invitation() else { return };
        typed::keep(Some(invitation.room), playing.profile());
        self.start_over(invitation.room, Some(Choice::NewPlayer));
    }

    /// Ends the session of a removed player, and lets the app decide again who enters.
    fn start_over(&mut self, game: RoomId, choice: Option<Choice>) {
        // As for a refused player, the session must be gone first.
        self.state = State::NoIdentity;
        identity::forget(game);
        self.callbacks.on_identity_lost.emit(choice);
    }

    /// The name under which this page's scores are stored; `None` in a duel, which stores none.
    pub(super) fn name_for_scores(&self) -> Option<Name> {
        match &self.state {
            State::Playing(playing) if playing.shown().mode() == GameMode::Duel => None,
            State::Playing(playing) => Some(playing.profile().name.clone()),
            State::Finished(round) => round.own_name(),
            _ => Some(person::suggestion().name),
        }
    }

    /// Deletes the person's stored scores, and removes the comparison with them from the result that is shown.
    fn forget_scores(&mut self) {
        if let Some(name) = self.name_for_scores() {
            Scores::of(&name).forget();
        }
        match &mut self.state {
            State::Playing(playing) => playing.records_mut().forget_earlier(),
            State::Finished(round) => round.progress.forget_earlier(),
            _ => {}
        }
        // Overwrite the stored result too, or a reload would bring the old scores back.
        self.store_solo_result();
    }

    /// Stores the result of a round against bots or a ghost, if the page shows one, so that it survives a reload.
    pub(super) fn store_solo_result(&self) {
        match &self.state {
            State::Playing(playing) => {
                if let Some(round) = playing.finished_round() {
                    solo_result::keep(&round);
                }
            }
            State::Finished(round) => solo_result::keep(round),
            _ => {}
        }
    }

    pub(super) const fn state(&self) -> &State {
        &self.state
    }

    pub(super) fn playing(&self) -> Option<&Playing> {
        let State::Playing(playing) = &self.state else { return None };
        Some(playing)
    }

    pub(super) fn playing_mut(&mut self) -> Option<&mut Playing> {
        let State::Playing(playing) = &mut self.state else { return None };
        Some(playing)
    }

    /// The snapshot that is shown; `None` before the first.
    pub(super) fn snapshot(&self) -> Option<&Rc<Snapshot>> {
        self.playing()?.shown().snapshot()
    }

    /// The page that is shown.
    pub(super) fn page(&self) -> Page {
        match &self.state {
            State::CheckingTab(_) | State::NoIdentity | State::OpeningKey => Page::Connecting,
            State::Challenged(_) => Page::Join,
            State::Finished(_) => Page::Result,
            State::KeyScriptFailed
            | State::Refused(_)
            | State::UnreadableChallenge
            | State::MovedToOtherTab => Page::Failure,
            State::Playing(playing) => playing.shown().page(),
        }
    }

    /// Whether the game could not be entered, or has ended in a failure. Being removed does not count as a failure.
    pub(super) fn has_failed(&self) -> bool {
        let connection = self.snapshot().map(|snapshot| snapshot.connection);
        matches!(self.state, State::KeyScriptFailed)
            || matches!(connection, Some(Connection::Ended(ending)) if ending != Ending::Removed)
    }
}

/// Enters a game with the identity that this tab stored. If another tab may be using it, asks the other tabs first.
fn enter_as_player(game: RoomId, callbacks: &Callbacks) -> State {
    let Some(identity) = Identity::load(game) else { return discard_identity(game, callbacks) };

    // Another tab may be using this identity in two cases. First, this tab may be a duplicate: a page marks its
    // identity as held until it unloads, and a duplicate inherits the mark. Second, another tab may have taken over the
    // copy of the player that this tab parked in the shared storage. A new identity has no parked copy.
    let is_new_or_still_parked = identity.incarnation == 0 || identity::is_parked(game);
    if !identity::is_held(game) && is_new_or_still_parked {
        return resume_identity(game, identity, callbacks);
    }

    let token = identity.token.clone();
    let send = callbacks.send.clone();
    let on_answer = move |holder: Option<String>| {
        send.emit(Msg::TabChecked { game, identity, in_use: holder.is_some() });
    };
    State::CheckingTab(Probe::ask(&token, other_tabs::ANSWER_MS, on_answer))
}

/// Enters the game as the same player in its next incarnation. Discards the identity if the incarnation would overflow.
fn resume_identity(game: RoomId, identity: Identity, callbacks: &Callbacks) -> State {
    match identity.next_incarnation() {
        Some(identity) => open_key(game, identity, callbacks),
        None => discard_identity(game, callbacks),
    }
}

/// Forgets this tab's identity in the game, and the typed name that may have led to it. The person is then asked.
fn discard_identity(game: RoomId, callbacks: &Callbacks) -> State {
    identity::forget(game);
    typed::forget();
    callbacks.on_identity_lost.emit(None);
    State::NoIdentity
}

/// Enters a game as a display. Reuses the display identity from before a reload if possible.
fn enter_as_display(game: RoomId, callbacks: &Callbacks) -> State {
    let words = text::current_language().words();
    let stored = Identity::load(game).filter(|identity| identity.profile.is_display());
    // A held identity is in use by the tab that this one duplicates, so this tab becomes another display.
    let reusable =
        if identity::is_held(game) { None } else { stored.and_then(Identity::next_incarnation) };

    let name = Name::clean(words.tv()).expect("the word is visible");
    let participation = Participation::Display;
    let profile = Profile { participation, ..Profile::new(name, Colour::default()) };
    let identity = if let Some(identity) = reusable {
        Identity { profile, ..identity }
    } else {
        identity::forget(game);
        Identity::fresh(Opening::Join, profile)
    };
    open_key(game, identity, callbacks)
}

/// Stores an identity for a reload and for other tabs, and starts to load or create its key pair.
fn open_key(game: RoomId, identity: Identity, callbacks: &Callbacks) -> State {
    identity.save(game);
    if !identity.profile.is_display() {
        identity::park(game);
    }

    let key_name = identity.token.clone();
    let send = callbacks.send.clone();
    browser::open_keys(&key_name, move |keys| send.emit(Msg::KeyOpened { game, identity, keys }));
    State::OpeningKey
}

/// Begins the duel or the practice that the page's address asks for, or introduces the challenge in it. After a reload,
/// shows the result that the page showed before.
fn start_local_game(callbacks: &Callbacks) -> State {
    if let Some(round) = solo_result::kept() {
        return State::Finished(Box::new(round));
    }
    match challenge::in_address() {
        None if address::route() == Route::Duel => start_duel(callbacks),
        None => start_practice(None, callbacks),
        Some(Ok(ghost)) => State::Challenged(ghost),
        Some(Err(_)) => State::UnreadableChallenge,
    }
}

/// Makes a game with the ghost of a challenge, or else with bots. It exists in this tab only.
fn start_practice(ghost: Option<Ghost>, callbacks: &Callbacks) -> State {
    solo_result::forget();
    let game = RoomId::from_random(random::bits());
    let profile = person::suggestion();
    let seed = random::bits();
    let Opposition { opponents, settings } = match ghost {
        Some(ghost) => challenge::challenge(ghost, profile.colour),
        None => challenge::practice(&profile, seed),
    };

    let identity = Identity::fresh(Opening::Create, profile);
    // Nothing leaves this tab, so a stand-in replaces the browser's key pair.
    let key = ideal::key(seed);
    let practice =
        report::without_logging(|| Practice::adaptive(game, key, opponents, seed, clock::now()));
    let playing =
        Playing::start(game, key, identity, BackendChoice::Practice(practice), &callbacks.playing);
    playing.driver().control(Control::Settings(settings));
    State::Playing(playing)
}

/// Makes a game of two people at this device. Each is named after its character.
fn start_duel(callbacks: &Callbacks) -> State {
    let words = text::current_language().words();
    let [partner, host] = Seat::ALL.map(|seat| {
        let symbol = words.symbol_name(seat.colour());
        Profile::new(Name::clean(symbol).expect("the word is visible"), seat.colour())
    });

    let game = RoomId::from_random(random::bits());
    let seed = random::bits();
    // Nothing leaves this tab, so a stand-in replaces the browser's key pair.
    let key = ideal::key(seed);
    let duel = report::without_logging(|| Practice::duel(game, key, partner, seed, clock::now()));
    let backend = BackendChoice::Duel(duel);
    let identity = Identity::fresh(Opening::Create, host);
    State::Playing(Playing::start(game, key, identity, backend, &callbacks.playing))
}
