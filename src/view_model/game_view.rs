//! All that the driver publishes of a game at one instant.

use std::rc::Rc;

use game::rules::Outcome;
use game::stage::RoundId;
use game::twist::Foul;
use game::{Phase, Snapshot};
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::join_code::JoinCode;
use seesaw_protocol::name::Name;
use seesaw_room::{Connection, Echoes};

use super::round::numbers::can_defer_render;
use super::shared::page::Page;
use super::shared::player::is_alone;

/// The session's snapshot, and the details that only this app shows.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct GameView {
    pub(crate) snapshot: Rc<Snapshot>,
    pub(crate) obstacle: Option<Obstacle>,
    /// Whether this page hears neither its server nor another player.
    pub(crate) is_out_of_touch: bool,
    /// Whether the result that is shown is not final, because some presses may still be on their way.
    pub(crate) is_undecided: bool,
    /// The players whose last presses a final result lacks. One of whom no press has arrived is not in the snapshot.
    pub(crate) missing: Vec<(PlayerId, Name)>,
    /// The rounds whose results have changed since they were shown as final.
    pub(crate) corrected: Vec<(RoundId, Outcome)>,
    /// Whether a display is linked with this page.
    pub(crate) has_display: bool,
    /// The join code that the host has last said it holds.
    pub(crate) reported_code: Option<JoinCode>,
    pub(crate) echoes: Echoes,
    pub(crate) penalty: Penalty,
}

/// What the twist of a round has made of this player's presses.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Penalty {
    /// The number of presses that broke the rule.
    pub(crate) fouls: u32,
    /// The number of presses that did not count.
    pub(crate) refused: u32,
    /// The latest foul, unless a press has counted since.
    pub(crate) last_foul: Option<Foul>,
    /// Whether the player must wait because of a foul.
    pub(crate) is_held: bool,
}

/// Why a page may fail to reach the others. The first three cases apply only when the server has no relay.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Obstacle {
    /// Only a direct path will do.
    NoRelay,
    /// The page's address forbids a direct path.
    RelayWanted,
    /// The browser makes no peer connections.
    NoWebRtc,
}

impl From<Snapshot> for GameView {
    fn from(snapshot: Snapshot) -> Self {
        Self {
            snapshot: Rc::new(snapshot),
            obstacle: None,
            is_out_of_touch: false,
            is_undecided: false,
            missing: Vec::new(),
            corrected: Vec::new(),
            has_display: false,
            reported_code: None,
            echoes: Echoes::Unknown,
            penalty: Penalty::default(),
        }
    }
}

impl GameView {
    /// Whether the two views differ in their snapshots at most.
    pub(crate) fn eq_ignoring_snapshot(&self, other: &Self) -> bool {
        self.penalty == other.penalty && self.eq_ignoring_presses(other)
    }

    /// Whether the document may show the `new` view a little later than the canvas does. A press that is refused can wait
    /// like one that counts, unless it begins a wait.
    pub(crate) fn can_defer(&self, new: &Self) -> bool {
        self.eq_ignoring_presses(new)
            && self.penalty.is_held == new.penalty.is_held
            && can_defer_render(&self.snapshot, &new.snapshot)
    }

    /// Whether the two views differ in their snapshots and their penalties at most.
    fn eq_ignoring_presses(&self, other: &Self) -> bool {
        let Self {
            snapshot: _,
            obstacle,
            is_out_of_touch,
            is_undecided,
            missing,
            corrected,
            has_display,
            reported_code,
            echoes,
            penalty: _,
        } = other;
        (self.obstacle, self.is_undecided) == (*obstacle, *is_undecided)
            && self.has_display == *has_display
            && self.reported_code == *reported_code
            && self.echoes == *echoes
            && (&self.missing, &self.corrected) == (missing, corrected)
            && self.is_out_of_touch == *is_out_of_touch
    }

    /// Whether to tell the player that the device is offline. `has_network` is the browser's hint, which only explains
    /// why the page hears nobody.
    pub(crate) const fn is_offline(&self, has_network: bool) -> bool {
        self.is_out_of_touch && !has_network
    }

    /// Whether the player waits in vain, because its browser can reach nobody.
    pub(crate) fn lacks_web_rtc(&self) -> bool {
        self.obstacle == Some(Obstacle::NoWebRtc)
            && matches!(Page::of(&self.snapshot), Page::Connecting | Page::Lobby | Page::Failure)
            && is_alone(&self.snapshot)
    }
}

/// Whether this page has reached neither the server nor any player since its match began.
pub(crate) fn is_cut_off(snapshot: &Snapshot) -> bool {
    snapshot.connection == Connection::Connected { server: false }
        && snapshot.phase != Phase::Lobby
        && is_alone(snapshot)
}

#[cfg(test)]
mod tests {
    use game::settings::Twist;

    use super::*;
    use crate::view_model::round::rhythm::tests::playing;
    use crate::view_model::tests::snapshot;

    #[test]
    fn neither_a_refused_press_nor_a_beat_renders_the_round_but_a_wait_does() {
        let view = |left_ms, penalty| {
            let mut snapshot = Snapshot { round: 1, ..playing(left_ms, 3, 0) };
            snapshot.settings = snapshot.settings.with_twist(Some(Twist::Beat));
            GameView { penalty, ..snapshot.into() }
        };
        let refused =
            Penalty { fouls: 1, refused: 1, last_foul: Some(Foul::TooLate), is_held: false };
        let before = view(2_990, Penalty::default());

        assert!(before.can_defer(&view(2_990, refused)));
        assert!(before.can_defer(&view(2_010, Penalty::default())));
        assert!(!before.can_defer(&view(2_990, Penalty { is_held: true, ..refused })));
    }

    #[test]
    fn a_page_is_cut_off_in_a_match_without_the_server_and_without_anybody() {
        let mut snapshot = snapshot(&[("Ana", 3), ("Ben", 2)]);
        snapshot.phase = Phase::Result { winners: Vec::new(), last: false };
        snapshot.connection = Connection::Connected { server: false };
        assert!(!is_cut_off(&snapshot), "Ben is there");
        snapshot.players[1].connected = false;
        assert!(is_cut_off(&snapshot));
        snapshot.connection = Connection::Connected { server: true };
        assert!(!is_cut_off(&snapshot), "Ben has left");
    }
}
