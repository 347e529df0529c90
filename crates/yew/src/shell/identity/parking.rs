//! Copies of the tabs' players in the storage that all tabs share. From such a *parked* copy, another tab can go on as a
//! player whose own tab is closed, or is suspended and can't answer.
//!
//! Each player has a key of its own, so that two tabs never overwrite each other. The key is `seesaw.parked.TOKEN`, and
//! its value is `STATE ROOM TIME PLAYER`. Versions up to 0.1.7 write one player to `seesaw.parked`, without a state.

use seesaw_protocol::id::RoomId;

use super::{Identity, is_held, serialise_player};
use crate::shell::storage::Memory;
use crate::shell::{clock, page_lifecycle};

/// The beginning of each key.
const KEY_PREFIX: &str = "seesaw.parked";

/// How long a parked player can be taken, in milliseconds: eight days, so that a group can meet every week at the
/// same link.
const MAX_AGE_MS: u64 = 8 * 24 * 3_600_000;

/// The maximum number of parked players across all rooms; one more replaces the oldest. Eight sessions of the largest
/// room take a third of the storage that browsers grant.
const MAX_PARKED: usize = 8;

/// The state of a tab when it parked its player. A tab that is killed has no time to say that it is closed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum TabState {
    /// The player's session runs in a visible tab.
    Shown,
    /// The player's session runs in a hidden tab.
    Hidden,
    /// The tab was closed, or has left the room.
    Closed,
}

/// A player that a tab has parked.
pub struct ParkedPlayer {
    /// Who the player is.
    pub identity: Identity,
    /// The last known state of the player's tab.
    pub tab: TabState,
    /// The text for [`move_in`](super::move_in).
    pub(crate) serialised: String,
    key: String,
    room: RoomId,
    parked_at_ms: u64,
}

/// Stores a copy of this tab's player in `localStorage`, so that another tab can continue as that player. Call this at
/// least when the tab is hidden or leaves the room: phones suspend or close hidden tabs, and such a tab can't hand its
/// player over on request.
pub fn park(room: RoomId) {
    // A tab that has handed its player over to another tab has no identity, and so nothing to park.
    let Some(Identity { token, incarnation, .. }) = Identity::load(room) else { return };
    let key = format!("{KEY_PREFIX}.{token}");

    // Remove the copies that are superseded, expired or over the limit. The newest copies come first, so the limit
    // drops the oldest. The count starts at 1 for the copy that is saved below.
    let mut retained = 1;
    for other in load_all() {
        let is_same_player = other.identity.token == token;
        if is_same_player && other.identity.incarnation > incarnation {
            // Another tab has taken the player over, and its copy is newer.
            return;
        }
        if !is_same_player && other.is_unexpired() && retained < MAX_PARKED {
            retained += 1;
        } else if other.key != key {
            Memory::Person.forget(&other.key);
        }
    }

    let state = match (is_held(room), page_lifecycle::is_visible()) {
        (true, true) => "shown",
        (true, false) => "hidden",
        (false, _) => "closed",
    };
    Memory::Person
        .save(&key, &format!("{state} {room} {} {}", clock::wall_millis(), serialise_player(room)));
}

/// Removes the parked copy of this tab's player, so that no other tab can continue as that player.
pub fn unpark(room: RoomId) {
    if let Some(copy) = own_copy(room) {
        Memory::Person.forget(&copy.key);
    }
}

/// Whether this tab's player is parked, and no other tab has taken it over.
#[must_use]
pub fn is_parked(room: RoomId) -> bool {
    own_copy(room).is_some()
}

/// The parked players of this room, beginning with the one that was parked last.
pub fn all_parked(room: RoomId) -> impl Iterator<Item = ParkedPlayer> {
    load_all().into_iter().filter(move |player| player.room == room && player.is_unexpired())
}

/// The parked copy of this tab's player in its current incarnation.
fn own_copy(room: RoomId) -> Option<ParkedPlayer> {
    let Identity { token, incarnation, .. } = Identity::load(room)?;
    all_parked(room)
        .find(|copy| copy.identity.token == token && copy.identity.incarnation == incarnation)
}

/// The parked players of all rooms, the newest first.
fn load_all() -> Vec<ParkedPlayer> {
    let mut players: Vec<ParkedPlayer> = Vec::new();
    for player in Memory::Person.keys(KEY_PREFIX).into_iter().filter_map(ParkedPlayer::load) {
        let index = players.partition_point(|other| other.parked_at_ms > player.parked_at_ms);
        players.insert(index, player);
    }
    players
}

impl ParkedPlayer {
    /// Reads the player that is stored under `key`. Returns `None` if the entry is missing or malformed.
    fn load(key: String) -> Option<Self> {
        let text = Memory::Person.load(&key)?;
        let (tab, rest) = match text.split_once(' ')? {
            ("shown", rest) => (TabState::Shown, rest),
            ("hidden", rest) => (TabState::Hidden, rest),
            ("closed", rest) => (TabState::Closed, rest),
            // Versions up to 0.1.7 write no state.
            _ => (TabState::Hidden, text.as_str()),
        };
        let (room, rest) = rest.split_once(' ')?;
        let (parked_at_ms, serialised) = rest.split_once(' ')?;
        let room = room.parse().ok()?;
        let parked_at_ms = parked_at_ms.parse().ok()?;
        let identity = Identity::from_text(serialised.lines().next()?)?;
        Some(Self { identity, tab, serialised: serialised.to_owned(), key, room, parked_at_ms })
    }

    fn is_unexpired(&self) -> bool {
        clock::wall_millis() < self.parked_at_ms.saturating_add(MAX_AGE_MS)
    }
}

#[cfg(test)]
#[cfg(target_arch = "wasm32")]
mod tests {
    use seesaw_room::Opening;
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::super::{forget, hold, load_session, move_in, save_session};
    use super::*;

    wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);

    fn empty_room() -> RoomId {
        let room = RoomId::from_random(11);
        forget(room);
        for key in Memory::Person.keys(KEY_PREFIX) {
            Memory::Person.forget(&key);
        }
        room
    }

    fn enter(room: RoomId) -> Identity {
        let player = Identity::fresh(Opening::Join, seesaw_room::profile("Ana", 3).unwrap());
        player.save(room);
        player
    }

    /// Parks this tab's player in the past, in the form of version 0.1.7.
    fn park_earlier(key: &str, room: RoomId, age_ms: u64) {
        let parked_at_ms = clock::wall_millis() - age_ms;
        Memory::Person.save(key, &format!("{room} {parked_at_ms} {}", serialise_player(room)));
    }

    #[wasm_bindgen_test]
    fn a_parked_player_can_be_taken_for_eight_days() {
        let room = empty_room();
        let player = enter(room);
        save_session(room, b"two\nlines\n");
        park(room);
        // Now this is like another tab.
        forget(room);
        assert_eq!(all_parked(RoomId::from_random(12)).count(), 0, "it is of another room");
        let found = all_parked(room).next().unwrap();
        assert_eq!(found.identity, player);
        move_in(room, &found.serialised);
        assert!(is_parked(room));
        assert_eq!(load_session(room).as_deref(), Some(&b"two\nlines\n"[..]));

        Memory::Person.forget(&found.key);
        park_earlier(KEY_PREFIX, room, MAX_AGE_MS);
        assert_eq!(all_parked(room).count(), 0);
    }

    #[wasm_bindgen_test]
    fn a_player_has_one_copy_with_the_state_of_its_tab() {
        let room = empty_room();
        let states = || Vec::from_iter(all_parked(room).map(|it| it.tab));
        enter(room);
        park_earlier(KEY_PREFIX, room, 1_000);
        assert_eq!(states(), [TabState::Hidden]);
        park(room);
        assert_eq!(states(), [TabState::Closed]);
        hold(room);
        park(room);
        assert_eq!(states(), [TabState::Shown]);
    }

    #[wasm_bindgen_test]
    fn a_further_player_replaces_only_the_oldest() {
        let room = empty_room();
        let mut players = Vec::new();
        for minutes in (1..).take(MAX_PARKED) {
            players.push(enter(room));
            park_earlier(&format!("{KEY_PREFIX}.{minutes}"), room, minutes * 60_000);
        }
        players.insert(0, enter(room));
        park(room);
        assert_eq!(Vec::from_iter(all_parked(room).map(|it| it.identity)), players[..MAX_PARKED]);
    }

    #[wasm_bindgen_test]
    fn a_tab_that_wakes_up_leaves_the_copy_of_its_successor_alone() {
        let room = empty_room();
        let before = enter(room);
        let after = before.clone().next_incarnation().unwrap();
        for identity in [&after, &before] {
            identity.save(room);
            park(room);
        }
        assert!(!is_parked(room));
        assert_eq!(all_parked(room).next().unwrap().identity, after);
    }
}
