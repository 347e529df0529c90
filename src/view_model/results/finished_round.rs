//! What the result of a round against bots or a ghost shows, and the text form in which it survives a reload.
//!
//! The text has a line for each of these: the length of the round with the score and the best score before it, the last
//! scores, the paces, the paces of the best round, and the packed challenge. A line for each player follows.

use std::rc::Rc;

use game::result::MatchResult;
use game::rules::Tally;
use game::settings::Settings;
use game::{Phase, PlayerSnapshot, Snapshot, StartGate};
use seesaw_protocol::id::{PlayerId, RoomId};
use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::name::Name;
use seesaw_protocol::profile::{Colour, Participation};
use seesaw_room::Connection;

use super::progress::Progress;
use crate::view_model::shared::player::winners;

/// The content of a lone player's result.
#[derive(Debug, PartialEq)]
pub(crate) struct FinishedRound {
    /// After [`Self::decode`], only the counts, ranks and winners are those of the real game.
    pub(crate) snapshot: Rc<Snapshot>,
    pub(crate) progress: Progress,
    /// The player's round, packed for the link of a challenge.
    pub(crate) challenge: Option<String>,
}

impl FinishedRound {
    pub(crate) fn own_name(&self) -> Option<Name> {
        self.snapshot.player(self.snapshot.me).map(|me| me.name.clone())
    }

    pub(crate) fn encode(&self) -> String {
        let Self { snapshot, progress, challenge } = self;
        let mut lines = vec![
            join(&[snapshot.round_length().as_secs(), progress.score, progress.best_before]),
            join(&progress.recent),
            join(&progress.paces),
            join(progress.best_paces.as_deref().unwrap_or_default()),
            challenge.clone().unwrap_or_default(),
        ];
        lines.extend(snapshot.players.iter().map(|player| {
            let flags = [
                player.id == snapshot.me,
                winners(snapshot).contains(&player.id),
                player.is_mechanical,
            ];
            let [is_me, has_won, is_mechanical] = flags.map(u64::from);
            let colour = u8::from(player.colour).into();
            let rank = player.rank.into();
            let numbers =
                [is_me, has_won, is_mechanical, colour, rank, player.negative, player.positive];
            format!("{}:{}", join(&numbers), player.name)
        }));
        lines.join("\n")
    }

    /// Reads what [`Self::encode`] has written; `None` for any other text.
    pub(crate) fn decode(text: &str) -> Option<Self> {
        let mut lines = text.split('\n');
        let [secs, score, best_before] = numbers(lines.next()?)?.try_into().ok()?;
        let recent = numbers(lines.next()?)?;
        let paces = numbers(lines.next()?)?;
        let best_paces = Some(numbers(lines.next()?)?).filter(|paces| !paces.is_empty());
        let challenge = Some(lines.next()?.to_owned()).filter(|packed| !packed.is_empty());
        let mut me = None;
        let mut winners = Vec::new();
        let mut players = Vec::new();
        for (id, line) in (0..).map(PlayerId::from_random).zip(lines) {
            let (player, is_me, has_won) = decode_player(id, line)?;
            if is_me && me.is_none() {
                me = Some(id);
            }
            if has_won {
                winners.push(id);
            }
            players.push(player);
        }
        let settings = Settings::default().with_rounds(1).with_round_secs(secs.try_into().ok()?);
        Some(Self {
            snapshot: Rc::new(result(me?, settings, players, winners)),
            progress: Progress { score, best_before, recent, paces, best_paces },
            challenge,
        })
    }
}

fn join(numbers: &[u64]) -> String {
    numbers.iter().map(u64::to_string).collect::<Vec<_>>().join(" ")
}

/// Reads numbers, each of at most 32 bits so that no sum of them overflows.
fn numbers(line: &str) -> Option<Vec<u64>> {
    line.split_terminator(' ').map(|number| number.parse::<u32>().ok().map(u64::from)).collect()
}

/// Returns a player, whether it is this page's own, and whether it has won.
fn decode_player(id: PlayerId, line: &str) -> Option<(PlayerSnapshot, bool, bool)> {
    let (fields, name) = line.split_once(':')?;
    let [is_me, has_won, is_mechanical, colour, rank, negative, positive] =
        numbers(fields)?.try_into().ok()?;
    let player = PlayerSnapshot {
        id,
        name: Name::clean(name).ok()?,
        colour: Colour::from(u8::try_from(colour).ok()?),
        host: is_me == 1,
        connected: true,
        round_trip: None,
        participation: Participation::Player,
        plays: true,
        team: None,
        chosen_team: None,
        ready: false,
        warm_up: (0, 0),
        positive,
        negative,
        balanced: positive.min(negative),
        value: positive.cast_signed() - negative.cast_signed(),
        points: 0,
        total_balanced: positive.min(negative),
        is_proved: true,
        is_mechanical: is_mechanical == 1,
        is_removed: false,
        total_presses: positive + negative,
        rank: rank.try_into().ok()?,
    };
    Some((player, is_me == 1, has_won == 1))
}

/// The snapshot of the result of a match of one round, which has no pot.
fn result(
    me: PlayerId,
    settings: Settings,
    players: Vec<PlayerSnapshot>,
    winners: Vec<PlayerId>,
) -> Snapshot {
    Snapshot {
        invitation: Invitation::public(RoomId::from_random(0)),
        me,
        connection: Connection::Connected { server: true },
        host: Some(me),
        phase: Phase::Result { winners, last: true },
        settings,
        match_no: 1,
        round: 1,
        result: MatchResult::default(),
        players,
        pot: 0,
        away: game::Away::default(),
        contradicted: Vec::new(),
        late: 0,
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

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str =
        "5 4 3\n3 4\n2 2 3 1 2\n\nghost\n0 1 0 2 1 6 7:Bot Otter\n1 0 1 9 2 6 4:Ana: 1";

    #[test]
    fn a_result_is_read_as_it_was_written() {
        let round = FinishedRound::decode(TEXT).unwrap();
        let me = round.snapshot.player(round.snapshot.me).unwrap();
        assert_eq!(me.name.as_str(), "Ana: 1");
        assert_eq!(me.balanced, 4);
        assert_eq!(me.value, -2);
        assert_eq!(me.rank, 2);
        assert_eq!(winners(&round.snapshot), [round.snapshot.players[0].id]);
        assert_eq!(round.progress.recent, [3, 4]);
        assert_eq!(round.progress.best_paces, None);
        assert_eq!(round.encode(), TEXT);
    }

    #[test]
    fn a_damaged_result_is_no_result() {
        let without_me = TEXT.rsplit_once('\n').unwrap().0;
        for text in ["", "5 4 3", without_me, &TEXT.replace("6 4", "6 99999999999")] {
            assert_eq!(FinishedRound::decode(text), None, "{text}");
        }
    }
}
