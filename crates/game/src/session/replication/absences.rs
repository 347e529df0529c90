//! Since when players are away, and for how long they were.
//!
//! A player that was away may have played with another group, even the same round. Those presses come on top of the
//! presses that it can make here. So the pace check allows extra presses for the time that the player was seen to be
//! away before the round began here, never for a time that it only claims. A player that returns during a pause may
//! bring presses of the next round.

use core::time::Duration;

use litemap::LiteMap;
use protocol::id::PlayerId;
use protocol::stage::RoundId;
use protocol::time::GameTime;

use crate::limits;
use crate::state::Span;

/// The attendance of one player.
#[derive(Clone, Copy, Debug)]
enum Attendance {
    /// The player is connected. Holds a round, and how long the player was away before that round.
    Here(Option<(RoundId, Duration)>),
    /// It has been away since then.
    AwaySince(GameTime),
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

    /// Sets the attendance of a player, unless that of [`limits::MEMBERS`] others is known already.
    fn set(&mut self, player: PlayerId, attendance: Attendance) {
        if self.0.len() < limits::MEMBERS || self.knows(player) {
            self.0.insert(player, attendance);
        }
    }

    /// Records that a player has joined for the first time, and so has never been away.
    pub(super) fn record_newcomer(&mut self, player: PlayerId) {
        self.set(player, Attendance::Here(None));
    }

    /// Records that a player is connected, and how long it was away before `round`. The absence ends at `until`, which
    /// is the round's start, or the present time if the round has not been called yet.
    pub(super) fn record_arrival(
        &mut self,
        player: PlayerId,
        round: Option<RoundId>,
        until: GameTime,
    ) {
        let away = match self.0.get(&player) {
            Some(Attendance::Here(_)) => return,
            Some(&Attendance::AwaySince(since)) => until.saturating_since(since),
            // An unknown player counts as having always been away.
            None => Duration::MAX,
        };
        self.set(player, Attendance::Here(round.map(|round| (round, away))));
    }

    /// Records that a player is away from `now` on.
    pub(super) fn record_departure(&mut self, player: PlayerId, now: GameTime) {
        self.set(player, Attendance::AwaySince(now));
    }

    /// How long a player was away before a round began here. An unknown player counts as having always been away.
    pub(super) fn away(&self, player: PlayerId, span: Span) -> Duration {
        match self.0.get(&player) {
            Some(&Attendance::Here(Some((round, away)))) if round == span.round => away,
            Some(Attendance::Here(_)) => Duration::ZERO,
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
        let second = |second: u64| GameTime::from_micros(second * 1_000_000);
        let span = |round, starts_at| Span {
            round: RoundId { match_no: 1, round_no: round },
            starts_at: second(starts_at),
            ends_at: second(starts_at + 15),
        };
        let first = span(1, 20);
        let next = span(2, 60);
        let [known, stranger] = [1, 2].map(PlayerId::from_random);
        let mut absences = Absences::new();
        assert_eq!(absences.away(stranger, first), Duration::MAX);
        absences.record_newcomer(known);
        assert!(absences.knows(known) && !absences.knows(stranger));
        assert_eq!(absences.away(known, first), Duration::ZERO);
        absences.record_departure(known, second(14));
        assert_eq!(absences.away(known, first), Duration::from_secs(6));
        // It comes back while the round runs, and nobody notices that twice.
        absences.record_arrival(known, Some(first.round), first.starts_at);
        absences.record_arrival(known, Some(next.round), next.starts_at);
        assert_eq!(absences.away(known, first), Duration::from_secs(6));
        assert_eq!(absences.away(known, next), Duration::ZERO);
    }

    #[test]
    fn no_more_players_are_kept_than_a_game_remembers() {
        let mut absences = Absences::new();
        for player in (0..2_000).map(PlayerId::from_random) {
            absences.record_departure(player, GameTime::from_micros(0));
        }
        assert_eq!(absences.0.len(), limits::MEMBERS);
    }
}
