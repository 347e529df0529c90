//! Players, as the views show them: rows, places, winners and colours.

use game::team::Team;
use game::{Phase, PlayerSnapshot, Snapshot, StartGate};
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::profile::{COLOURS, Colour, Participation};
use seesaw_room::Connection;

/// The winners of the round or the match that has just ended. Other phases have none.
#[must_use]
pub(crate) fn winners(snapshot: &Snapshot) -> &[PlayerId] {
    match &snapshot.phase {
        Phase::Result { winners, .. } | Phase::Podium { winners } => winners,
        _ => &[],
    }
}

/// Whether a player is among the winners: in a match with teams, whether its team is.
#[must_use]
pub(crate) fn has_won(snapshot: &Snapshot, winners: &[PlayerId], player: PlayerId) -> bool {
    let team = snapshot.player(player).and_then(|player| player.team);
    match (snapshot.teams, team) {
        (Some(teams), team) => team.is_some_and(|team| teams[team as usize].won),
        (None, _) => winners.contains(&player),
    }
}

/// Whether this player shares the first place. A lone player has no pot to take, and so wins nothing by that.
#[must_use]
pub(crate) fn is_draw(snapshot: &Snapshot) -> bool {
    let winners = winners(snapshot);
    winners.len() > 1 && winners.contains(&snapshot.me)
}

/// Keeps players with equal balanced counts in the row order of `shown` while a round runs. Their ranks change with
/// almost every press, because the smaller difference between P and N breaks the tie, but that is not overtaking.
pub(crate) fn keep_row_order(snapshot: &mut Snapshot, shown: &Snapshot) {
    if !matches!(snapshot.phase, Phase::Playing { .. }) {
        return;
    }
    let row = |player: &PlayerSnapshot| {
        shown.players.iter().position(|shown| shown.id == player.id).unwrap_or(usize::MAX)
    };
    let players = &mut snapshot.players;
    let mut rows: Vec<usize> = players.iter().map(row).collect();
    for end in 1..players.len() {
        for at in (1..=end).rev() {
            let above = &players[at - 1];
            let below = &players[at];
            let is_level = above.balanced == below.balanced && above.plays == below.plays;
            if !is_level || rows[at - 1] <= rows[at] {
                break;
            }
            players.swap(at - 1, at);
            rows.swap(at - 1, at);
        }
    }
}

/// The players on the three steps of the podium. A player who never scored is not on it.
pub(crate) fn on_podium(snapshot: &Snapshot) -> impl Iterator<Item = &PlayerSnapshot> {
    let has_step =
        |player: &&PlayerSnapshot| (1..=3).contains(&player.rank) && player.total_balanced > 0;
    snapshot.players.iter().filter(has_step)
}

/// The players for whom a pause waits: those who are there and want to play.
pub(crate) fn waited_for(snapshot: &Snapshot) -> impl Iterator<Item = &PlayerSnapshot> {
    let wants_to_play = |player: &&PlayerSnapshot| player.participation == Participation::Player;
    snapshot.players.iter().filter(|player| player.connected).filter(wants_to_play)
}

/// Whether the main button of this player's page starts a match.
#[must_use]
pub(crate) fn can_start_match(snapshot: &Snapshot) -> bool {
    match snapshot.phase {
        Phase::Podium { .. } => snapshot.is_host() && !is_reconnecting_on_podium(snapshot),
        _ => snapshot.start == StartGate::Ready,
    }
}

/// Whether the podium is shown while the page does not know who hosts the next match, or who is there.
#[must_use]
pub(crate) const fn is_reconnecting_on_podium(snapshot: &Snapshot) -> bool {
    matches!(
        (&snapshot.phase, snapshot.connection),
        (Phase::Podium { .. }, Connection::Reconnecting)
    )
}

/// Who is missing from a match that waits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Lack {
    /// Everybody but this player.
    Others,
    /// All players of this team.
    Team(Team),
}

/// Whether too few players are there for another round: fewer than two, or none of one team.
#[must_use]
pub(crate) fn lacks_opponent(snapshot: &Snapshot) -> bool {
    waited_for(snapshot).count() < 2 || empty_team(snapshot).is_some()
}

/// The team that has nobody for the next round of the match. A newcomer has no team yet, and would fill it.
fn empty_team(snapshot: &Snapshot) -> Option<Team> {
    let is_empty =
        |&team: &Team| waited_for(snapshot).all(|it| it.team.is_some_and(|own| own != team));
    let in_match = matches!(snapshot.phase, Phase::Result { last: false, .. });
    if in_match { Team::ALL.into_iter().find(is_empty) } else { None }
}

/// Who has left, if nobody remains to play the rest of a match against.
#[must_use]
pub(crate) fn lack(snapshot: &Snapshot) -> Option<Lack> {
    let in_match = matches!(snapshot.phase, Phase::Result { last: false, .. });
    let connected = matches!(snapshot.connection, Connection::Connected { .. });
    if !in_match || !connected || crate::view_model::is_cut_off(snapshot) {
        return None;
    }
    let is_alone = waited_for(snapshot).all(|player| player.id == snapshot.me);
    if is_alone { Some(Lack::Others) } else { empty_team(snapshot).map(Lack::Team) }
}

/// The other players' colours, as a bit set. Empty if all colours are taken, because players then share colours.
#[must_use]
pub(crate) fn taken_colours(snapshot: &Snapshot) -> u16 {
    let others = snapshot.players.iter().filter(|player| player.id != snapshot.me);
    let taken = others.fold(0, |taken, player| taken | 1 << u8::from(player.colour));
    if taken == (1 << COLOURS) - 1 { 0 } else { taken }
}

/// The colour that this player must take because a player who came earlier has the same one: the
/// next free colour. `None` if it can keep its own, or if no colour is free.
///
/// In the lobby and in a countdown, the players are listed in order of arrival. In other phases, a player who watches
/// counts as having arrived after those who play.
#[must_use]
pub(crate) fn colour_to_take(snapshot: &Snapshot) -> Option<Colour> {
    let in_lobby = matches!(snapshot.phase, Phase::Lobby | Phase::Countdown { .. });
    let me = snapshot.player(snapshot.me)?;
    let mine = me.colour;
    let mut before =
        snapshot.players.iter().take_while(|player| !in_lobby || player.id != snapshot.me);
    if !before.any(|player| player.colour == mine && (in_lobby || player.plays && !me.plays)) {
        return None;
    }
    let taken = |colour| snapshot.players.iter().any(|player| player.colour == colour);
    (1..COLOURS).map(|step| Colour::from(u8::from(mine) + step)).find(|&colour| !taken(colour))
}

/// Whether this player is the only one who is connected.
pub(crate) fn is_alone(snapshot: &Snapshot) -> bool {
    snapshot.players.iter().all(|player| player.id == snapshot.me || !player.connected)
}

#[cfg(test)]
pub(crate) mod tests {
    use core::cmp::Reverse;
    use core::time::Duration;

    use super::*;
    use game::StartGate;
    use game::rules::Tally;
    use game::settings::Settings;
    use seesaw_protocol::id::RoomId;
    use seesaw_protocol::invitation::Invitation;
    use seesaw_protocol::name::Name;
    use seesaw_room::Connection;

    /// A snapshot in which these players have this many balanced presses. The first one is this player
    /// and the host.
    pub(crate) fn snapshot(players: &[(&str, u64)]) -> Snapshot {
        let player = |(bits, &(name, balanced)): (u64, &(&str, u64))| PlayerSnapshot {
            id: PlayerId::from_random(bits),
            name: Name::clean(name).unwrap(),
            colour: Colour::from(0),
            host: bits == 0,
            connected: true,
            round_trip: None,
            participation: Participation::Player,
            plays: true,
            team: None,
            chosen_team: None,
            ready: false,
            warm_up: (0, 0),
            positive: balanced,
            negative: balanced,
            balanced,
            is_proved: true,
            is_mechanical: false,
            is_removed: false,
            value: 0,
            points: 0,
            total_balanced: balanced,
            total_presses: balanced.saturating_mul(2),
            rank: 1,
        };
        Snapshot {
            invitation: Invitation::public(RoomId::from_random(1)),
            me: PlayerId::from_random(0),
            connection: Connection::Connected { server: true },
            host: Some(PlayerId::from_random(0)),
            phase: Phase::Lobby,
            settings: Settings::default(),
            match_no: 1,
            round: 1,
            result: game::result::MatchResult::default(),
            players: (0..).zip(players).map(player).collect(),
            away: game::Away::default(),
            contradicted: Vec::new(),
            late: 0,
            pot: 0,
            pressed: Tally::default(),
            start: StartGate::Ready,
            next_in: None,
            awaits_host: false,
            deals_anew: false,
            is_cut_short: false,
            starts_late: false,
            wins: Vec::new(),
            admission: None,
            teams: None,
        }
    }

    #[test]
    fn a_match_is_over_for_a_player_when_nobody_else_is_there() {
        let mut snapshot = snapshot(&[("Ana", 1), ("Ben", 2), ("Cid", 0)]);
        snapshot.phase = Phase::Result { winners: Vec::new(), last: false };
        snapshot.players[2].participation = Participation::Spectator;
        assert_eq!(lack(&snapshot), None, "Ben is there");
        snapshot.players[1].connected = false;
        assert_eq!(lack(&snapshot), Some(Lack::Others), "Cid only watches");
        let lost = Snapshot { connection: Connection::Reconnecting, ..snapshot.clone() };
        assert_eq!(lack(&lost), None, "it is this player who is away");
        snapshot.phase = Phase::Lobby;
        assert_eq!(lack(&snapshot), None);
    }

    #[test]
    fn a_match_waits_when_a_whole_team_has_left_and_goes_on_with_a_newcomer() {
        let mut snapshot = snapshot(&[("Ana", 1), ("Ben", 2), ("Cid", 0)]);
        snapshot.phase = Phase::Result { winners: Vec::new(), last: false };
        for (player, team) in snapshot.players.iter_mut().zip([Team::Left, Team::Right, Team::Left])
        {
            player.team = Some(team);
        }
        assert_eq!(lack(&snapshot), None);
        assert!(!lacks_opponent(&snapshot));
        snapshot.players[1].connected = false;
        assert_eq!(lack(&snapshot), Some(Lack::Team(Team::Right)));
        assert!(lacks_opponent(&snapshot));
        snapshot.players[2].team = None;
        assert_eq!(lack(&snapshot), None);
        assert!(!lacks_opponent(&snapshot));
    }

    #[test]
    fn the_later_of_two_players_with_one_colour_takes_another() {
        let mut snapshot = snapshot(&[("Ana", 0), ("Ben", 0), ("Cid", 0)]);
        snapshot.players[1].colour = Colour::from(1);
        assert_eq!(colour_to_take(&snapshot), None, "Ana came first");
        snapshot.me = PlayerId::from_random(1);
        assert_eq!(colour_to_take(&snapshot), None, "no other player has Ben's");
        snapshot.me = PlayerId::from_random(2);
        assert_eq!(colour_to_take(&snapshot), Some(Colour::from(2)));
        snapshot.phase = Phase::Countdown { left: Duration::ZERO };
        assert_eq!(colour_to_take(&snapshot), Some(Colour::from(2)), "it came just now, and plays");
        snapshot.phase = Phase::Podium { winners: Vec::new() };
        assert_eq!(colour_to_take(&snapshot), None, "it has played with this colour");
        snapshot.players[2].plays = false;
        assert_eq!(colour_to_take(&snapshot), Some(Colour::from(2)), "it came late, and watches");
        snapshot.players.rotate_right(1);
        assert_eq!(colour_to_take(&snapshot), Some(Colour::from(2)), "in any order");
        snapshot.players[1].plays = false;
        assert_eq!(colour_to_take(&snapshot), None, "of two who watch neither came first");
    }

    #[test]
    fn with_more_players_than_colours_a_colour_is_shared() {
        let mut snapshot = snapshot(&[("Ana", 0); 13]);
        for (player, colour) in snapshot.players.iter_mut().zip(0_u8..) {
            player.colour = Colour::from(colour);
        }
        snapshot.me = PlayerId::from_random(12);
        assert_eq!(colour_to_take(&snapshot), None);
        assert_eq!(taken_colours(&snapshot), 0, "it can choose any");
    }

    #[test]
    fn a_row_moves_up_when_its_player_is_ahead() {
        let playing = |players: &[(&str, u64)]| {
            let left = Duration::from_secs(5);
            Snapshot { phase: Phase::Playing { left }, ..snapshot(players) }
        };
        let names = |shown: &Snapshot, mut new: Snapshot| -> String {
            new.players.sort_by_key(|player| Reverse(player.balanced));
            keep_row_order(&mut new, shown);
            new.players.iter().map(|player| player.name.as_str()).collect()
        };
        let mut shown = playing(&[("Ana", 3), ("Ben", 2), ("Cid", 2)]);
        assert_eq!(names(&shown, playing(&[("Ana", 3), ("Ben", 3), ("Cid", 3)])), "AnaBenCid");
        assert_eq!(names(&shown, playing(&[("Ana", 3), ("Ben", 3), ("Cid", 4)])), "CidAnaBen");
        shown.players.rotate_left(1);
        assert_eq!(names(&shown, playing(&[("Ana", 3), ("Ben", 3), ("Cid", 3)])), "BenCidAna");
        assert_eq!(names(&shown, playing(&[("Ana", 4), ("Ben", 3), ("Cid", 3)])), "AnaBenCid");
        let result = Phase::Result { winners: Vec::new(), last: false };
        let ended = Snapshot { phase: result, ..snapshot(&[("Ana", 3), ("Ben", 3), ("Cid", 3)]) };
        assert_eq!(names(&shown, ended), "AnaBenCid", "a result is sorted by rank");
    }

    #[test]
    fn the_own_colour_is_not_taken() {
        let mut snapshot = snapshot(&[("Ana", 0), ("Ben", 0), ("Cid", 0)]);
        snapshot.players[1].colour = Colour::from(1);
        snapshot.players[2].colour = Colour::from(11);
        assert_eq!(taken_colours(&snapshot), 1 << 1 | 1 << 11);
    }

    #[test]
    fn in_a_match_of_teams_a_player_wins_with_its_team() {
        let mut snapshot = snapshot(&[("Ana", 9), ("Ben", 1)]);
        let ana = snapshot.players[0].id;
        let ben = snapshot.players[1].id;
        let have_won = |snapshot: &Snapshot| [ana, ben].map(|it| has_won(snapshot, &[ana], it));
        assert_eq!(have_won(&snapshot), [true, false]);
        snapshot.players[0].team = Some(Team::Left);
        snapshot.players[1].team = Some(Team::Right);
        let team = |won| game::TeamSnapshot { won, ..Default::default() };
        snapshot.teams = Some([team(false), team(true)]);
        assert_eq!(have_won(&snapshot), [false, true]);
    }
}
