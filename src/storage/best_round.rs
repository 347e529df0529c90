//! This tab's best round of its online match, which the podium offers as a challenge. The saved session lacks the times
//! of the presses, so without this a reload would lose the challenge.

use game::Snapshot;

use crate::browser::storage::Memory;

/// The value is a line that names the player and the match, followed by the encoded round.
const KEY: &str = "seesaw.round-of-match";

pub(crate) fn keep(snapshot: &Snapshot, encoded_round: &str) {
    Memory::Tab.save(KEY, &(first_line(snapshot) + encoded_round));
}

/// The encoded round that was kept in the snapshot's match.
pub(crate) fn kept(snapshot: &Snapshot) -> Option<String> {
    Memory::Tab.load(KEY)?.strip_prefix(&first_line(snapshot)).map(String::from)
}

/// A player has a different id in each game, so the id names the game too.
fn first_line(snapshot: &Snapshot) -> String {
    format!("{} {}\n", snapshot.me, snapshot.match_no)
}
