//! What a page knows beyond the session's snapshot, mostly about its way to the others.

use game::{Connection, Phase, Snapshot};
use protocol::id::PlayerId;
use protocol::stage::RoundId;

use super::page::Page;

/// The paths of a page, and what is wrong with them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Reach {
    pub(crate) obstacle: Option<Obstacle>,
    /// Whether the result that is shown is not final, because others may have played on without this page.
    pub(crate) is_undecided: bool,
    /// Whether a display is linked with this page.
    pub(crate) has_display: bool,
    pub(crate) penalty: Penalty,
}

/// What this player's presses on red have cost it in a final.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Penalty {
    /// The number of such presses.
    pub(crate) fouls: u32,
    /// Whether its presses count for nothing now, although the light is not red.
    pub(crate) is_held: bool,
}

/// Why a page may find no way to the others. All are of a server without a relay.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Obstacle {
    /// Only a direct path will do.
    NoRelay,
    /// The page's address forbids a direct path.
    RelayWanted,
    /// The browser makes no peer connections.
    NoWebRtc,
}

impl Reach {
    /// Whether the player waits in vain, because its browser can reach nobody.
    pub(crate) fn lacks_web_rtc(&self, snapshot: &Snapshot) -> bool {
        self.obstacle == Some(Obstacle::NoWebRtc)
            && matches!(Page::of(snapshot), Page::Connecting | Page::Lobby | Page::Failure)
            && is_alone(snapshot)
    }
}

/// Whether this player is the only one who is connected.
fn is_alone(snapshot: &Snapshot) -> bool {
    snapshot.players.iter().all(|player| player.id == snapshot.me || !player.connected)
}

/// Whether this page has reached neither the server nor any player since its match began.
pub(crate) fn is_cut_off(snapshot: &Snapshot) -> bool {
    snapshot.connection == Connection::Connected { server: false }
        && snapshot.phase != Phase::Lobby
        && is_alone(snapshot)
}

/// The players of the latest round who have not said goodbye.
#[derive(Debug, Default)]
pub(crate) struct Rivals {
    round: Option<RoundId>,
    players: Vec<PlayerId>,
}

impl Rivals {
    /// To be called with the roster whenever a round runs.
    pub(crate) fn observe(&mut self, round: RoundId, roster: &[PlayerId]) {
        if self.round != Some(round) {
            *self = Self { round: Some(round), players: roster.to_vec() };
        }
    }

    /// A player leaves on purpose, and so does not play on.
    pub(crate) fn record_goodbye(&mut self, player: PlayerId) {
        self.players.retain(|&it| it != player);
    }

    /// Whether a result may still change: a rival is away whose count `is_open`, and this page can't tell who of the
    /// two is cut off. A group that has the server takes a missing player for gone.
    pub(crate) fn may_play_on(
        &self,
        snapshot: &Snapshot,
        is_open: impl Fn(RoundId, PlayerId) -> bool,
    ) -> bool {
        let is_shown = |round: &RoundId| match snapshot.phase {
            Phase::Result { .. } => *round == snapshot.round_id(),
            Phase::Podium { .. } => snapshot.outcomes.iter().any(|(it, _)| it == round),
            _ => false,
        };
        let Some(round) = self.round.filter(is_shown) else { return false };
        let has_server = snapshot.connection == Connection::Connected { server: true };
        let is_away = |id| id != snapshot.me && snapshot.player(id).is_none_or(|it| !it.connected);
        (is_alone(snapshot) || !has_server)
            && self.players.iter().any(|&id| is_away(id) && is_open(round, id))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view_model::tests::snapshot;

    /// The result of a round of three as Ana sees it, in which these many others are connected.
    fn result(connected: usize, server: bool) -> (Snapshot, Rivals) {
        let mut snapshot = snapshot(&[("Ana", 0), ("Ben", 0), ("Cy", 0)]);
        snapshot.me = snapshot.players[0].id;
        snapshot.phase = Phase::Result { winners: vec![snapshot.me], last: false };
        snapshot.connection = Connection::Connected { server };
        snapshot.players.iter_mut().skip(1 + connected).for_each(|it| it.connected = false);
        let mut rivals = Rivals::default();
        let roster: Vec<_> = snapshot.players.iter().map(|player| player.id).collect();
        rivals.observe(snapshot.round_id(), &roster);
        (snapshot, rivals)
    }

    #[test]
    fn a_result_is_undecided_for_a_page_that_is_alone_or_without_the_server() {
        for (connected, server, is_undecided) in [
            (0, true, true),
            (0, false, true),
            (1, false, true),
            (1, true, false),
            (2, false, false),
        ] {
            let (snapshot, rivals) = result(connected, server);
            assert_eq!(
                rivals.may_play_on(&snapshot, |_, _| true),
                is_undecided,
                "{connected} {server}"
            );
            assert!(!rivals.may_play_on(&snapshot, |_, _| false), "all counts are final");
            assert_eq!(is_cut_off(&snapshot), connected == 0 && !server);
        }
    }

    #[test]
    fn players_who_said_goodbye_do_not_play_on() {
        let (snapshot, mut rivals) = result(0, true);
        rivals.record_goodbye(snapshot.players[1].id);
        assert!(rivals.may_play_on(&snapshot, |_, _| true));
        rivals.record_goodbye(snapshot.players[2].id);
        assert!(!rivals.may_play_on(&snapshot, |_, _| true));
    }
}
