//! Tracks how long each player was disconnected.
//!
//! A disconnected player may have played the same round in a partitioned group, and those presses add to the ones that
//! it makes in this group. So the pace check allows extra presses for the time that the player was away before this
//! group began the round. Only absences that this page has observed count, never ones that the player claims. A player
//! that returns during a pause may bring presses of the next round.

use core::time::Duration;

use litemap::LiteMap;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::time::RoomTime;

use crate::limits;
use crate::stage::RoundId;
use crate::state::Span;

/// The attendance of one player.
#[derive(Clone, Copy, Debug)]
enum Attendance {
    /// The player is connected. Holds a round, and how long the player was away before that round.
    Connected(Option<(RoundId, Duration)>),
    /// The player has been disconnected since this time.
    AwaySince(RoomTime),
}

/// The absences of all players that this player has met. Any other player counts as having always been away.
#[derive(Clone, Debug)]
pub(super) struct Absences(LiteMap<PlayerId, Attendance>);

impl Absences {
    pub(super) const fn new() -> Self {
        Self(LiteMap::new())
    }

    /// Whether anything is known of a player.
    pub(super) fn knows(&self, player: PlayerId) -> bool {
        self.0.contains_key(&player)
    }

    /// Sets the attendance of a player. A new player is ignored if [`limits::MEMBERS`] players are tracked already.
    fn set(&mut self, player: PlayerId, attendance: Attendance) {
        if self.0.len() < limits::MEMBERS || self.knows(player) {
            self.0.insert(player, attendance);
        }
    }

    /// Records that a player has joined for the first time, and so has never been away.
    pub(super) fn record_newcomer(&mut self, player: PlayerId) {
        self.set(player, Attendance::Connected(None));
    }

    /// Records that a player is connected, and how long it was away before `round`. `absence_end` is the round's start,
    /// or the present time if the round has not been called yet.
    pub(super) fn record_arrival(
        &mut self,
        player: PlayerId,
        round: Option<RoundId>,
        absence_end: RoomTime,
    ) {
        let away = match self.0.get(&player) {
            Some(Attendance::Connected(_)) => return,
            Some(&Attendance::AwaySince(since)) => absence_end.saturating_since(since),
            // An unknown player counts as having always been away.
            None => Duration::MAX,
        };
        self.set(player, Attendance::Connected(round.map(|round| (round, away))));
    }

    /// Records that a player is away from `now` on.
    pub(super) fn record_departure(&mut self, player: PlayerId, now: RoomTime) {
        self.set(player, Attendance::AwaySince(now));
    }

    /// How long a player was disconnected before this page's group began the round `span`. An unknown player counts as
    /// having always been away.
    pub(super) fn time_away_before(&self, player: PlayerId, span: Span) -> Duration {
        match self.0.get(&player) {
            Some(&Attendance::Connected(Some((round, away)))) if round == span.round => away,
            Some(Attendance::Connected(_)) => Duration::ZERO,
            Some(&Attendance::AwaySince(since)) => span.starts_at.saturating_since(since),
            None => Duration::MAX,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn presses_made_elsewhere_are_allowed_for_the_time_away_before_the_round() {
        let second = |second: u64| RoomTime::from_micros(second * 1_000_000);
        let span = |round, starts_at| Span {
            round: RoundId { match_no: 1, round_no: round },
            starts_at: second(starts_at),
            ends_at: second(starts_at + 15),
        };
        let first = span(1, 20);
        let next = span(2, 60);
        let [known, stranger] = [1, 2].map(PlayerId::from_random);
        let mut absences = Absences::new();
        assert_eq!(absences.time_away_before(stranger, first), Duration::MAX);

        absences.record_newcomer(known);
        assert!(absences.knows(known));
        assert!(!absences.knows(stranger));
        assert_eq!(absences.time_away_before(known, first), Duration::ZERO);

        absences.record_departure(known, second(14));
        assert_eq!(absences.time_away_before(known, first), Duration::from_secs(6));

        // It comes back while the round runs, and nobody notices that twice.
        absences.record_arrival(known, Some(first.round), first.starts_at);
        absences.record_arrival(known, Some(next.round), next.starts_at);
        assert_eq!(absences.time_away_before(known, first), Duration::from_secs(6));
        assert_eq!(absences.time_away_before(known, next), Duration::ZERO);
    }

    #[test]
    fn no_more_players_are_kept_than_a_game_remembers() {
        let mut absences = Absences::new();
        for player in (0..2_000).map(PlayerId::from_random) {
            absences.record_departure(player, RoomTime::from_micros(0));
        }
        assert_eq!(absences.0.len(), limits::MEMBERS);
    }
}
