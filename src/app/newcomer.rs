//! The state of a person who has opened a game's link and is asked for a name. If another tab of the browser already
//! has a player in that game, the person can continue as that player.

use game::Opening;
use protocol::delta::Profile;
use protocol::id::GameId;
use yew::Callback;

use super::second_part::SecondPart;
use crate::browser::random;
use crate::driver::warm_up;
use crate::memory::identity::{self, Identity};
use crate::memory::other_tabs::{self, Probe, Takeover};

/// What is known of a player in another tab.
#[derive(Clone, Copy)]
pub(super) enum OtherTab {
    /// The other tab has a player, and the person can continue as that player.
    HasPlayer,
    /// The other tab has been asked to hand over its player.
    HandsOver,
    /// The other tab was asked for its player and did not answer.
    Closed,
}

pub(super) struct Newcomer {
    game: GameId,
    on_answer: Callback<Option<String>>,
    /// The question to the other tabs whether they are in the game.
    probe: Option<Probe>,
    /// The token of another tab's player, from that tab's answer or from the parked copy.
    other_player: Option<String>,
    /// The request for that player, if the person has made one.
    takeover: Option<Takeover>,
    /// The token of the new player whose connection is prepared.
    token: String,
}

impl Newcomer {
    /// Asks the other tabs whether they are in the game. `on_answer` must forward its value to [`Self::hear`].
    pub(super) fn new(game: GameId, on_answer: Callback<Option<String>>) -> Self {
        let answer = on_answer.clone();
        let done = move |player| answer.emit(player);
        let probe = Some(Probe::ask(&game.to_string(), other_tabs::LATE_ANSWER_MS, done));
        let other_player = identity::parked(game).map(|(player, _)| player.token);
        let token = random::token();
        warm_up(&token);
        Self { game, on_answer, probe, other_player, takeover: None, token }
    }

    pub(super) const fn other_tab(&self) -> Option<OtherTab> {
        match (&self.other_player, &self.takeover) {
            (None, None) => None,
            (Some(_), None) => Some(OtherTab::HasPlayer),
            (Some(_), Some(_)) => Some(OtherTab::HandsOver),
            (None, Some(_)) => Some(OtherTab::Closed),
        }
    }

    /// Records the token of another tab's player, or `None` if no tab answered. Returns whether the state changed.
    pub(super) fn hear(&mut self, player: Option<String>) -> bool {
        // A parked player can be taken without an answer.
        let is_news = player != self.other_player && (player.is_some() || self.takeover.is_some());
        if is_news {
            self.other_player = player;
        }
        is_news
    }

    /// Asks for the player of the other tab. Calls `on_arrival` once this tab has stored it.
    pub(super) fn take_over(&mut self, on_arrival: Callback<()>) {
        self.probe = None;
        let on_answer = self.on_answer.clone();
        let (done, on_silence) = (move || on_arrival.emit(()), move || on_answer.emit(None));
        let ask = |token| Takeover::ask(self.game, token, done, on_silence);
        self.takeover = self.other_player.as_deref().map(ask);
    }

    /// Prepares the connection of the new player while the person types, if the code for that is loaded.
    pub(super) fn prepare(&self, second_part: SecondPart) {
        if let SecondPart::Loaded(code) = second_part {
            (code.prepare)(self.game, self.token.clone());
        }
    }

    /// Enters the game as a new player, with whatever has been prepared for that player.
    pub(super) fn join(&self, profile: Profile) {
        let fresh = Identity::fresh(Opening::Join, profile);
        super::enter_game(self.game, &Identity { token: self.token.clone(), ..fresh });
    }
}
