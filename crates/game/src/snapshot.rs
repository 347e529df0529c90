//! The data to show, as [`Session::snapshot`](crate::Session::snapshot) gives it. Views are pure
//! functions of a [`Snapshot`].

use alloc::vec::Vec;
use core::time::Duration;

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::name::Name;
use seesaw_protocol::profile::{Colour, Participation};
use seesaw_room::Connection;

use crate::admission::Admission;
use crate::result::{MatchResult, RoundResult};
use crate::rules::{Outcome, Tally};
use crate::settings::Settings;
use crate::stage::RoundId;
use crate::team::Team;

mod party;
mod twist;

pub use party::LateStart;

/// A snapshot of a session at one instant.
#[derive(Clone, Debug, PartialEq)]
pub struct Snapshot {
    /// The game, and the code that new players must know now.
    pub invitation: Invitation,
    /// This player.
    pub me: PlayerId,
    /// How this player is connected.
    pub connection: Connection,
    /// The host, if it is known.
    pub host: Option<PlayerId>,
    /// The phase of the match.
    pub phase: Phase,
    /// The match's settings.
    pub settings: Settings,
    /// The number of the match in the game, from 1; 0 while nothing is known.
    pub match_no: u16,
    /// The round that is played or shown, from 1; 0 in the lobby.
    pub round: u8,
    /// The result of the match so far. The scores, ranks and winners in the other fields are copied from it. While a
    /// round runs, they are those that the round would have if it ended now.
    pub result: MatchResult,
    /// The players to show: those who are connected or away, and those who have counts or points
    /// in the match, without displays. They are in order of arrival in the lobby, and in order of rank in a
    /// round, at its result and on the podium; those without a rank come last.
    pub players: Vec<PlayerSnapshot>,
    /// Those among the players who have lost their connection, and may come back.
    pub away: Away,
    /// The round's global balanced count so far, `min(ΣP, ΣN)`. In a twisted round it is at least the
    /// [largest earlier pot](crate::party::pot), and in a final it is doubled.
    pub pot: u64,
    /// The players whose presses in this round are excluded, because their pages have contradicted themselves. On the
    /// podium, such players of the whole match.
    pub contradicted: Vec<PlayerId>,
    /// The number of late presses: at a result those that no earlier result had, and on the podium those of the whole
    /// match. A press is late if it arrived after the host called the result, or after the reveal without matching a
    /// hash that was sent before.
    pub late: u64,
    /// On the podium, this player's presses in all rounds of the match; else zero.
    pub pressed: Tally,
    /// Whether this player may start, or why not.
    pub start: StartGate,
    /// In a pause (the lobby, a result, the podium), the time until it ends by itself, in
    /// whole seconds. `None` if it waits for somebody.
    pub next_in: Option<Duration>,
    /// Whether a result waits for a decision of the host, who has the menu or a question open.
    pub awaits_host: bool,
    /// Whether this player's presses do not count yet, or will not when the countdown ends, because it
    /// [starts late](Self::late_start).
    pub starts_late: bool,
    /// How many matches of the game each player has won, in descending order. On the podium this includes the finished
    /// match.
    pub wins: Vec<(PlayerId, u8)>,
    /// On the podium, whether another match with the same settings would move a player to the other team.
    pub deals_anew: bool,
    /// On the podium, whether a host has ended the match before its last round had a result. [`Self::result`] can't
    /// tell, because it lacks the rounds whose counts have not reached this page yet.
    pub is_cut_short: bool,
    /// Which newcomers get in; `None` until a host has chosen.
    pub admission: Option<Admission>,
    /// The teams, in the order of [`Team::ALL`]; `None` in a match without teams. They are those of
    /// the round, and on the podium those of the match.
    pub teams: Option<[TeamSnapshot; 2]>,
}

/// The players who are away from the lobby or the podium. Unlike those who have left, they may come back.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Away {
    /// The players, in order of arrival.
    pub players: Vec<PlayerId>,
    /// The one among them who hosts again on returning.
    pub host: Option<PlayerId>,
}

impl Snapshot {
    /// Whether this player is the host.
    #[must_use]
    pub fn is_host(&self) -> bool {
        self.host == Some(self.me)
    }

    /// Whether the host lets nobody new in.
    #[must_use]
    pub fn is_door_closed(&self) -> bool {
        self.admission == Some(Admission::Closed)
    }

    /// The id of the round that is played or shown.
    #[must_use]
    pub fn round_id(&self) -> RoundId {
        RoundId { match_no: self.match_no, round_no: self.round }
    }

    /// The result of the round that is shown, once it has one.
    #[must_use]
    pub fn round_result(&self) -> Option<&RoundResult> {
        self.result.round(self.round_id())
    }

    /// The length of the round that is played or shown.
    #[must_use]
    pub fn round_length(&self) -> Duration {
        self.settings.round_length()
    }

    /// The players who are [away](Self::away).
    #[must_use]
    pub fn away_players(&self) -> Vec<&PlayerSnapshot> {
        self.away.players.iter().filter_map(|&id| self.player(id)).collect()
    }

    /// A player of the snapshot.
    #[must_use]
    pub fn player(&self, id: PlayerId) -> Option<&PlayerSnapshot> {
        self.players.iter().find(|player| player.id == id)
    }
}

/// What a page should say beside a final result or podium; see [`Session::caveats`](crate::Session::caveats).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Caveats {
    /// The players whose last presses have not arrived: those of the round, or on the podium of any round.
    pub missing: Vec<PlayerId>,
    /// The rounds whose results have changed since this page showed them as final, with their new outcomes. They are
    /// listed until the next round begins.
    pub corrected: Vec<(RoundId, Outcome)>,
}

/// The phase of a match, by the game's clock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Phase {
    /// Nothing is known yet.
    Unknown,
    /// Players arrive, until the host starts the match.
    Lobby,
    /// The countdown before a round.
    Countdown {
        /// The time until presses count.
        left: Duration,
    },
    /// Presses count.
    Playing {
        /// The time until presses no longer count.
        left: Duration,
    },
    /// The round is over, and the last counts arrive.
    Tally {
        /// The connected players whose count is not final yet.
        waiting_for: Vec<PlayerId>,
    },
    /// The round's result.
    Result {
        /// The winners of the round: none if nobody scored, several if tied or in a team.
        winners: Vec<PlayerId>,
        /// Whether it was the last round of the match.
        last: bool,
    },
    /// The match is over.
    Podium {
        /// The winners of the match: none if nobody has points, several if tied or in a team.
        winners: Vec<PlayerId>,
    },
}

/// One player at the instant of the snapshot.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PlayerSnapshot {
    /// The player.
    pub id: PlayerId,
    /// The player's name.
    pub name: Name,
    /// The player's colour, which also stands for a symbol.
    pub colour: Colour,
    /// Whether the player hosts.
    pub host: bool,
    /// Whether the player is connected to the host, or is the host.
    pub connected: bool,
    /// Whether the host has removed the player. Only the podium of a match that was over by then lists such a player.
    pub is_removed: bool,
    /// The last round trip between the player and the host, as this session has measured it or the
    /// host has reported it; `None` for the host itself.
    pub round_trip: Option<Duration>,
    /// The part that the player chose to take.
    pub participation: Participation,
    /// Whether the player plays this round; in the lobby, whether it will play, and on the podium,
    /// whether it has played in the match.
    pub plays: bool,
    /// The player's team in a match with teams. In the lobby it may still change.
    pub team: Option<Team>,
    /// The team that the player asked for. One is dealt to a player who did not choose.
    pub chosen_team: Option<Team>,
    /// In a pause, whether the player is ready to go on.
    pub ready: bool,
    /// The player's → and ← presses in the lobby, which score nothing.
    pub warm_up: (u32, u32),
    /// The number of → presses in this round, P.
    pub positive: u64,
    /// The number of ← presses in this round, N.
    pub negative: u64,
    /// The score, `min(P, N)`.
    pub balanced: u64,
    /// Whether the counts of this round are proved. In a round of many players, the counts of others are shown
    /// some seconds before their proofs arrive.
    pub is_proved: bool,
    /// Whether the player's own page found the presses of this round as regular as an auto-clicker's.
    pub is_mechanical: bool,
    /// The value of the counter, `P − N`.
    pub value: i64,
    /// The points in this match.
    pub points: u64,
    /// The sum of the player's scores in all rounds of this match that have a result.
    pub total_balanced: u64,
    /// The sum of the player's presses in these rounds.
    pub total_presses: u64,
    /// The rank from 1, shared by equal players: by the round's counts in a round and at its result,
    /// by the match's [standing](crate::rules::Standing) on the podium. 0 for a player who does not
    /// play.
    pub rank: u32,
}

/// A team at the instant of the snapshot.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TeamSnapshot {
    /// How many players it has.
    pub members: usize,
    /// The sum of its players' scores; on the podium, of all rounds.
    pub balanced: u64,
    /// The team's score: its players' balanced counts per head, in millionths. On the podium, the sum over all rounds.
    pub per_head: u64,
    /// The sum of its scores of all rounds that have a result.
    pub match_per_head: u64,
    /// Whether the team wins, or would at this instant: no team has more per head. Both teams win a tie, and a team
    /// without a score never wins.
    pub won: bool,
}

/// Whether this player may start the match.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StartGate {
    /// The player may start it.
    Ready,
    /// Nobody is there to play against.
    Alone,
    /// Only the host may start it.
    NotHost,
    /// A match is running already.
    Running,
}
