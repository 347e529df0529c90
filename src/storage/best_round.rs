//! This tab's best round of its online match, which the podium offers as a challenge. The saved session lacks the times
//! of the presses, so without this a reload would lose the challenge.

use seesaw_protocol::id::PlayerId;

use crate::browser::storage::Memory;

/// The value is a line that names the player and the match, followed by the encoded round.
const KEY: &str = "seesaw.round-of-match";

pub(crate) fn keep(player: PlayerId, match_no: u16, encoded_round: &str) {
    Memory::Tab.save(KEY, &(first_line(player, match_no) + encoded_round));
}

/// The encoded round that was kept for this player and match.
pub(crate) fn kept(player: PlayerId, match_no: u16) -> Option<String> {
    Memory::Tab.load(KEY)?.strip_prefix(&first_line(player, match_no)).map(String::from)
}

/// A player has a different id in each game, so the id names the game too.
fn first_line(player: PlayerId, match_no: u16) -> String {
    format!("{player} {match_no}\n")
}
