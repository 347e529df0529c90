//! The stages that may follow on the present one, as functions of the state and of who is connected. They
//! return the record of a stage, which [`Rounds::call`](super::Rounds::call) stamps with the host's term.
//!
//! When partitioned groups meet, the match continues at the stage of the group that got further. But suppose that Ben
//! was cut off alone and moved the match on by himself, and that Ana stays the host when the two meet. The match stays
//! at Ana's stage if she has other guests, or if somebody has asked her to wait before she starts the next stage.
//! [`meeting`](super::meeting) says who plays a round that runs when the groups meet.

use alloc::vec::Vec;
use core::cmp::Reverse;

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::limits::PLAYERS;
use seesaw_protocol::profile::Profile;
use seesaw_protocol::time::RoomTime;

use super::lobby_teams::{self, chosen_team};
use crate::result::MatchResult;
use crate::settings::Settings;
use crate::snapshot::StartGate;
use crate::stage::{RoundId, Stage, StageRecord};
use crate::state::{GameState, following_round};
use crate::team::Team;
use crate::twist;
use crate::{limits, order, rules};
use seesaw_room::Presence;

/// The players for whose count the host still waits: those who are connected and have not sealed.
pub(crate) fn unsealed_players(state: &GameState, presence: &Presence) -> Vec<PlayerId> {
    let Some(span) = state.round_span() else { return Vec::new() };
    let is_awaited =
        |player: &&PlayerId| presence.contains(**player) && !state.is_sealed(span.round, **player);
    state.roster().iter().filter(is_awaited).copied().collect()
}

/// The players of the running round. After two groups have met, the roster may lack those who have already finished. A
/// player can appear more than once.
pub(crate) fn running_players(state: &GameState) -> impl Iterator<Item = PlayerId> {
    let sealed = state.stage().into_iter().flat_map(|record| state.sealed(record.round));
    state.roster().iter().copied().chain(sealed)
}

/// The connected players who would play a round that began now. Spectators are excluded, and the list is cut off at
/// [`PLAYERS`]. More than that can be connected if newcomers took the places of members who then came back.
pub(crate) fn present_players(state: &GameState, presence: &Presence) -> Vec<PlayerId> {
    let plays = |player: &&PlayerId| state.profile(**player).is_some_and(Profile::plays);
    presence.players().iter().filter(plays).take(PLAYERS).copied().collect()
}

/// Whether enough players are present to play the next round. That takes two players. Between the rounds of a match
/// with teams, they must also not all be in the same team.
pub(crate) fn has_opponents(state: &GameState, presence: &Presence, record: &StageRecord) -> bool {
    let players = present_players(state, presence);
    let is_between_rounds =
        record.stage == Stage::Result && record.round.round_no < record.settings.rounds();
    let has_all_players =
        |team| players.iter().all(|&player| record.teams.contains(&(player, team)));
    let lacks_other_team = is_between_rounds && Team::ALL.into_iter().any(has_all_players);
    players.len() > 1 && !lacks_other_team
}

/// Whether this player may start the match.
pub(crate) fn start_gate(state: &GameState, presence: &Presence, is_host: bool) -> StartGate {
    if !is_host {
        return StartGate::NotHost;
    }
    match state.stage().map(|record| &record.stage) {
        Some(Stage::Lobby) if present_players(state, presence).len() > 1 => StartGate::Ready,
        Some(Stage::Lobby) => StartGate::Alone,
        _ => StartGate::Running,
    }
}

/// The stage that follows on a pause, if one can: the first round after the lobby, the next round or
/// the podium after a result, and the first round of a new match after the podium.
pub(super) fn after_pause(
    state: &GameState,
    presence: &Presence,
    now: RoomTime,
) -> Option<StageRecord> {
    let record = state.stage()?;
    match record.stage {
        Stage::Result if record.round.round_no >= record.settings.rounds() => {
            Some(podium(state, record, record.round.round_no))
        }
        Stage::Lobby | Stage::Result => next_round(state, presence, record, now),
        Stage::Podium { .. } => rematch(state, presence, record.settings, now),
        Stage::Round { .. } => None,
    }
}

/// The next round of the match; `None` without [opponents](has_opponents). A player or a team that is left alone waits
/// for the others, or ends the match.
fn next_round(
    state: &GameState,
    presence: &Presence,
    record: &StageRecord,
    now: RoomTime,
) -> Option<StageRecord> {
    if !has_opponents(state, presence, record) {
        return None;
    }
    let roster = present_players(state, presence);
    let teams = assign_teams(state, record, &roster);
    let round = following_round(record);
    let starts_at = next_start(now) + twist::reading_time(record.settings, round.round_no);
    let stage = Stage::Round { starts_at, roster };
    Some(StageRecord { round, teams, next_at: None, stage, ..record.clone() })
}

/// The start of a round whose countdown is called now.
pub(super) fn next_start(now: RoomTime) -> RoomTime {
    now + limits::COUNTDOWN_LEAD + limits::COUNTDOWN
}

/// The round in its countdown, with the players added who have come since it was called. `None` if there are none, or
/// if the start is too close.
pub(super) fn with_latecomers(
    state: &GameState,
    presence: &Presence,
    now: RoomTime,
) -> Option<StageRecord> {
    let record = state.stage()?;
    let Stage::Round { starts_at, .. } = &record.stage else { return None };
    if now + limits::LAST_ENTRY > *starts_at {
        return None;
    }
    with_players(state, record, &present_players(state, presence), *starts_at)
}

/// Adds `players` to the roster of the round `record`, and delays its start to `not_before` if that is later. Returns
/// `None` in a pause, or if nobody was added.
pub(super) fn with_players(
    state: &GameState,
    record: &StageRecord,
    players: &[PlayerId],
    not_before: RoomTime,
) -> Option<StageRecord> {
    let Stage::Round { starts_at, roster: old_roster } = &record.stage else { return None };
    let mut roster = old_roster.clone();
    for &player in players {
        if !roster.contains(&player)
            && may_play(state, record.round, player)
            && roster.len() < PLAYERS
        {
            roster.push(player);
        }
    }
    if roster.len() == old_roster.len() {
        // The start moves only for a new player, so that a guest can't delay a round again and again.
        return None;
    }

    let teams = assign_teams(state, record, &roster);
    let stage = Stage::Round { starts_at: not_before.max(*starts_at), roster };
    Some(StageRecord { teams, stage, ..record.clone() })
}

/// Whether a player is a member, and has not sealed its count of this round yet.
pub(super) fn may_play(state: &GameState, round: RoundId, player: PlayerId) -> bool {
    state.is_member(player) && !state.is_sealed(round, player)
}

/// The teams for the next round with this roster. Players who have played in the match keep their team. The others get
/// the team that they chose, unless the other team would be empty, or are dealt one. If the match has had more players
/// than can be connected at once, the teams of some who left are forgotten.
pub(crate) fn assign_teams(
    state: &GameState,
    record: &StageRecord,
    roster: &[PlayerId],
) -> Vec<(PlayerId, Team)> {
    if !record.settings.teams() {
        return Vec::new();
    }
    if record.stage == Stage::Lobby {
        return lobby_teams::of_roster(state, &record.teams, roster);
    }

    let scores = MatchResult::of(state);
    let current_team = |player| lobby_teams::team_of(&record.teams, player);
    let deal_entry = |&player: &PlayerId| {
        let wanted_team = current_team(player).or(chosen_team(state, player));
        (player, wanted_team, scores.standing(player).balanced)
    };
    let mut players: Vec<_> = roster.iter().map(deal_entry).collect();
    if all_want_one_team(&players) {
        // One team would be empty, so the choices of the players who have no team yet are ignored.
        for (player, wanted_team, _) in &mut players {
            *wanted_team = current_team(*player);
        }
    }

    let mut teams = rules::deal(&players);
    // Absent players keep their teams. They come last, so the limit drops them first.
    teams.extend(record.teams.iter().filter(|(player, _)| !roster.contains(player)));
    teams.truncate(PLAYERS);
    teams
}

/// Whether the wishes of several players would leave a team without a player.
fn all_want_one_team(players: &[(PlayerId, Option<Team>, u64)]) -> bool {
    let all_want = |team| players.iter().all(|&(_, wanted_team, _)| wanted_team == Some(team));
    players.len() > 1 && Team::ALL.into_iter().any(all_want)
}

/// Proposes evenly matched teams for the next match from the scores of this one. The strongest player is listed first.
fn proposed_teams<'a>(
    state: &GameState,
    scores: &MatchResult,
    players: impl Iterator<Item = &'a PlayerId>,
) -> Vec<(PlayerId, Team)> {
    let deal_entry =
        |&player: &PlayerId| (player, chosen_team(state, player), scores.standing(player).balanced);
    let mut teams = rules::deal(&players.map(deal_entry).collect::<Vec<_>>());
    order::sort_by_key(&mut teams, |&(player, _)| Reverse(scores.standing(player).balanced));
    teams.truncate(PLAYERS);
    teams
}

/// The result of the round of `record`, called at `now`.
pub(super) fn result(state: &GameState, record: &StageRecord, now: RoomTime) -> StageRecord {
    let next_at = record.settings.pause().map(|pause| now + pause);
    let mut result = StageRecord { next_at, stage: Stage::Result, ..record.clone() };
    // A result has no roster, so only their counts would show who has played.
    let tallies = state.tallies(record.round);
    for &player in state.roster() {
        if !tallies.contains_key(&player) {
            result.mark_idle(player, record.round.round_no);
        }
    }
    result
}

/// The podium of the match of `record`, in which the rounds up to number `last` count.
fn podium(state: &GameState, record: &StageRecord, last: u8) -> StageRecord {
    let excluded = state.removed_players();
    StageRecord { excluded, next_at: None, stage: Stage::Podium { last }, ..record.clone() }
}

/// The podium that ends the match now. A running round does not count. `None` if no match is under way.
pub(super) fn end_of_match(state: &GameState) -> Option<StageRecord> {
    let record = state.stage()?;
    match record.stage {
        Stage::Round { .. } => Some(podium(state, record, record.round.round_no.saturating_sub(1))),
        Stage::Result => Some(podium(state, record, record.round.round_no)),
        Stage::Lobby | Stage::Podium { .. } => None,
    }
}

/// The lobby of a new match with the same players. `None` in a lobby, and while a round other than the first runs,
/// because a match that has results ends with its podium.
pub(super) fn next_match(state: &GameState, presence: &Presence) -> Option<StageRecord> {
    let record = state.stage()?;
    let can_end = match record.stage {
        Stage::Lobby => false,
        Stage::Round { .. } => record.round.round_no == 1,
        Stage::Result | Stage::Podium { .. } => true,
    };
    if !can_end {
        return None;
    }
    let round = RoundId { match_no: record.round.match_no.checked_add(1)?, round_no: 0 };
    let scores = MatchResult::of(state);
    Some(StageRecord {
        round,
        teams: proposed_teams(state, &scores, present_players(state, presence).iter()),
        idle: Vec::new(),
        excluded: Vec::new(),
        wins: wins(record, &scores),
        next_at: None,
        stage: Stage::Lobby,
        ..record.clone()
    })
}

/// The first round of a new match with the present players, who need not meet in its lobby again.
pub(super) fn rematch(
    state: &GameState,
    presence: &Presence,
    settings: Settings,
    now: RoomTime,
) -> Option<StageRecord> {
    let lobby = StageRecord { settings, ..next_match(state, presence)? };
    next_round(state, presence, &lobby, now)
}

/// Whether a [`rematch`] with the same settings would put a player of the podium `record` into the other team.
pub(crate) fn deals_anew(state: &GameState, presence: &Presence, record: &StageRecord) -> bool {
    if !record.settings.teams() || !matches!(record.stage, Stage::Podium { .. }) {
        return false;
    }
    let Some(lobby) = next_match(state, presence) else { return false };
    let teams = assign_teams(state, &lobby, &present_players(state, presence));
    let has_moved = |&(player, team): &(PlayerId, Team)| {
        lobby_teams::team_of(&record.teams, player).is_some_and(|before| before != team)
    };
    teams.iter().any(has_moved)
}

/// How many matches each player has won, in descending order. On the podium, includes the finished match.
pub(crate) fn wins(record: &StageRecord, scores: &MatchResult) -> Vec<(PlayerId, u8)> {
    let mut wins = record.wins.clone();
    if !matches!(record.stage, Stage::Podium { .. }) {
        return wins;
    }
    for &winner in &scores.winners {
        match wins.iter_mut().find(|(player, _)| *player == winner) {
            Some((_, win_count)) => *win_count = win_count.saturating_add(1),
            None => wins.push((winner, 1)),
        }
    }
    order::sort_by_key(&mut wins, |&(_, win_count)| Reverse(win_count));
    wins.truncate(PLAYERS);
    wins
}

/// The lobby with these settings and no deadline. `None` outside the lobby, or if the settings are unchanged.
pub(super) fn lobby_with(
    state: &GameState,
    presence: &Presence,
    settings: Settings,
) -> Option<StageRecord> {
    let record = state.stage()?;
    if record.stage != Stage::Lobby || record.settings == settings {
        return None;
    }
    let mut lobby = StageRecord { settings, next_at: None, ..record.clone() };
    if settings.teams() && !record.settings.teams() {
        lobby.teams =
            lobby_teams::deal_anew(state, &record.teams, &present_players(state, presence));
    }
    Some(lobby)
}

/// The lobby with the teams of the present players. `None` outside a lobby with teams, or if the stage has these teams.
pub(super) fn lobby_with_present_teams(
    state: &GameState,
    presence: &Presence,
) -> Option<StageRecord> {
    let record = state.stage()?;
    if record.stage != Stage::Lobby || !record.settings.teams() {
        return None;
    }
    let teams = lobby_teams::to_record(state, &record.teams, &present_players(state, presence))?;
    Some(StageRecord { teams, ..record.clone() })
}
