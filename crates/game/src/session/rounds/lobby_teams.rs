//! The teams in a lobby. The host records them in the stage whenever they change, so that one player's arrival, absence
//! or choice moves nobody else, unless a team would be empty.

use alloc::vec::Vec;

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::limits::PLAYERS;

use crate::profile::GameProfile;
use crate::rules;
use crate::state::GameState;
use crate::team::Team;

/// The teams that a host must record in place of the `recorded` ones. `None` if each player of `roster` already has the
/// right team there.
pub(super) fn to_record(
    state: &GameState,
    recorded: &[(PlayerId, Team)],
    roster: &[PlayerId],
) -> Option<Vec<(PlayerId, Team)>> {
    let mut teams = of_roster(state, recorded, roster);
    if teams.iter().all(|entry| recorded.contains(entry)) {
        return None;
    }

    // An absent player keeps its team for its return. The absent come last, so the limit drops them first.
    let mut absent = recorded.to_vec();
    absent.retain(|&(player, _)| team_of(&teams, player).is_none());
    teams.append(&mut absent);
    teams.truncate(PLAYERS);
    Some(teams)
}

/// The teams of the players in `roster`. Each has the team that it chose, or else its `recorded` one. A newcomer goes to
/// the smaller team.
pub(super) fn of_roster(
    state: &GameState,
    recorded: &[(PlayerId, Team)],
    roster: &[PlayerId],
) -> Vec<(PlayerId, Team)> {
    let entry =
        |&player: &PlayerId| (player, chosen_team(state, player).or(team_of(recorded, player)), 0);
    let mut teams = rules::deal(&roster.iter().map(entry).collect::<Vec<_>>());

    for empty in Team::ALL {
        if teams.len() < 2 || teams.iter().any(|&(_, team)| team == empty) {
            continue;
        }
        // A player who wants to leave that team must stay in it. If all have gone, somebody without a wish moves.
        let leaver =
            teams.iter().rposition(|&(player, _)| team_of(recorded, player) == Some(empty));
        let indifferent =
            teams.iter().rposition(|&(player, _)| chosen_team(state, player).is_none());
        let mover = leaver.or(indifferent).unwrap_or(teams.len() - 1);
        teams[mover].1 = empty;
    }
    teams
}

/// Deals evenly matched teams for a lobby whose host has just turned teams on. The last match's counts are gone by
/// then, but `proposed` lists the strongest player first.
pub(super) fn deal_anew(
    state: &GameState,
    proposed: &[(PlayerId, Team)],
    roster: &[PlayerId],
) -> Vec<(PlayerId, Team)> {
    let strength = |player| {
        let place = proposed.iter().position(|&(other, _)| other == player);
        place.map_or(0, |place| (proposed.len() - place) as u64)
    };
    let entry = |&player: &PlayerId| (player, chosen_team(state, player), strength(player));
    rules::deal(&roster.iter().map(entry).collect::<Vec<_>>())
}

pub(super) fn team_of(teams: &[(PlayerId, Team)], player: PlayerId) -> Option<Team> {
    teams.iter().find(|&&(other, _)| other == player).map(|&(_, team)| team)
}

pub(super) fn chosen_team(state: &GameState, player: PlayerId) -> Option<Team> {
    state.profile(player)?.team()
}
