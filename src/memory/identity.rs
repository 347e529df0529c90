//! The identity of this tab in a game, and the state of its session. The tab keeps both over a
//! reload, so that a player who comes back is the same player. A duplicate of the tab begins with a
//! copy of them; [`other_tabs`](super::other_tabs) lets the two tabs notice that.

use core::time::Duration;

use game::Opening;
use protocol::delta::{Colour, Participation, Profile, Team};
use protocol::id::GameId;
use protocol::join_code::JoinCode;
use protocol::name::Name;

use crate::browser::clock;
use crate::browser::random;
use crate::browser::storage::Memory;

/// The identity of this tab in a game.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Identity {
    /// How often the page was loaded again with this identity.
    pub(crate) incarnation: u16,
    /// The secret that proves to the signalling server that a reloaded page is the same client. It is also the name
    /// under which the browser stores the player's key pair.
    pub(crate) token: String,
    /// How the player came to the game.
    pub(crate) opening: Opening,
    /// The player's name and colour, and whether it only watches.
    pub(crate) profile: Profile,
}

impl Identity {
    /// A new player.
    #[must_use]
    pub(crate) fn fresh(opening: Opening, profile: Profile) -> Self {
        Self { incarnation: 0, token: random::token(), opening, profile }
    }

    /// The same player in its next incarnation; `None` if the number would overflow.
    #[must_use]
    pub(crate) fn next_incarnation(self) -> Option<Self> {
        Some(Self { incarnation: self.incarnation.checked_add(1)?, ..self })
    }

    /// Stores it for this tab.
    pub(crate) fn save(&self, game: GameId) {
        Memory::Tab.save(&identity_key(game), &self.to_text());
    }

    /// The identity that this tab stored.
    #[must_use]
    pub(crate) fn load(game: GameId) -> Option<Self> {
        Self::from_text(&Memory::Tab.load(&identity_key(game))?)
    }

    /// One line. The name comes last, because it can contain spaces.
    fn to_text(&self) -> String {
        let Self { incarnation, token, opening, profile } = self;
        let opening = match opening {
            Opening::Create => "create",
            Opening::Join => "join",
        };
        let colour = u8::from(profile.colour);
        let part = match (profile.participation, profile.team) {
            (Participation::Spectator, _) => "watch",
            (Participation::Display, _) => "show",
            (Participation::Player, None) => "play",
            (Participation::Player, Some(Team::Left)) => "left",
            (Participation::Player, Some(Team::Right)) => "right",
        };
        format!("{incarnation} {token} {opening} {colour} {part} {}", profile.name)
    }

    /// `None` if the line has another form: an older version of the app may have stored it.
    fn from_text(text: &str) -> Option<Self> {
        let mut fields = text.splitn(6, ' ');
        let incarnation = fields.next()?.parse().ok()?;
        let token = fields.next()?.into();
        let opening = match fields.next()? {
            "create" => Opening::Create,
            "join" => Opening::Join,
            _ => return None,
        };
        let colour = Colour::from(fields.next()?.parse::<u8>().ok()?);
        let (participation, team) = match fields.next()? {
            "watch" => (Participation::Spectator, None),
            "show" => (Participation::Display, None),
            "play" => (Participation::Player, None),
            "left" => (Participation::Player, Some(Team::Left)),
            "right" => (Participation::Player, Some(Team::Right)),
            _ => return None,
        };
        let name = Name::clean(fields.next()?).ok()?;
        let profile = Profile { participation, team, ..Profile::new(name, colour) };
        Some(Self { incarnation, token, opening, profile })
    }
}

fn identity_key(game: GameId) -> String {
    format!("seesaw.{game}")
}

fn saved_key(game: GameId) -> String {
    format!("seesaw.{game}.saved")
}

fn saved_at_key(game: GameId) -> String {
    format!("seesaw.{game}.saved-at")
}

fn held_key(game: GameId) -> String {
    format!("seesaw.{game}.held")
}

/// Stores what a session needs after a reload.
pub(crate) fn save_session(game: GameId, bytes: &[u8]) {
    Memory::Tab.save_bytes(&saved_key(game), bytes);
    Memory::Tab.save(&saved_at_key(game), &clock::wall_millis().to_string());
}

/// The bytes that [`save_session`] stored.
#[must_use]
pub(crate) fn load_session(game: GameId) -> Option<Vec<u8>> {
    Memory::Tab.load_bytes(&saved_key(game))
}

/// The time since the last [`save_session`], by the wall clock; zero if the clock was set back.
#[must_use]
pub(crate) fn session_age(game: GameId) -> Duration {
    let saved_at = Memory::Tab.load(&saved_at_key(game)).and_then(|text| text.parse().ok());
    Duration::from_millis(clock::wall_millis().saturating_sub(saved_at.unwrap_or(u64::MAX)))
}

/// The key of the join code that this tab has shown last.
const CODE: &str = "seesaw.code";

/// Stores the join code of this tab's game, so that a host keeps it over a reload.
pub(crate) fn save_code(code: JoinCode) {
    Memory::Tab.save(CODE, &code.to_string());
}

/// The code that [`save_code`] stored. It may belong to an earlier game.
#[must_use]
pub(crate) fn load_code() -> Option<JoinCode> {
    Memory::Tab.load(CODE)?.parse().ok()
}

/// Removes everything that this tab stored about a game.
pub(crate) fn forget(game: GameId) {
    for key in [identity_key(game), saved_key(game), saved_at_key(game), held_key(game)] {
        Memory::Tab.forget(&key);
    }
}

/// Marks this tab's identity as in use. If a page finds the mark when it loads, the tab was duplicated or the previous
/// page crashed.
pub(crate) fn hold(game: GameId) {
    Memory::Tab.save(&held_key(game), "");
}

/// Removes the mark, when the page is unloaded.
pub(crate) fn release(game: GameId) {
    Memory::Tab.forget(&held_key(game));
}

/// Whether the identity is marked as in use.
#[must_use]
pub(crate) fn is_held(game: GameId) -> bool {
    Memory::Tab.load(&held_key(game)).is_some()
}

/// Serialises this tab's player for [`move_in`] in another tab.
fn packed(game: GameId) -> String {
    // The saved session comes last, because it can contain line breaks.
    let mut text = String::new();
    for key in [identity_key(game), saved_at_key(game), saved_key(game)] {
        text += &Memory::Tab.load(&key).unwrap_or_default();
        text.push('\n');
    }
    text
}

/// Removes the player from this tab, and returns it serialised for [`move_in`] in another tab.
#[must_use]
pub(crate) fn move_out(game: GameId) -> String {
    let text = packed(game);
    forget(game);
    text
}

/// The key of the player whose tab was hidden last. All tabs can read it.
const PARKED: &str = "seesaw.parked";

/// How long a parked player can be taken, in milliseconds: eight days, so that a group can meet every week at the
/// same link.
const PARKED_MS: u64 = 8 * 24 * 3_600_000;

/// Stores a copy of this tab's player for other tabs, when this tab is hidden or leaves the game. Phones suspend a
/// hidden tab, which then can't answer, and may close it.
pub(crate) fn park(game: GameId) {
    // If the player has moved to another tab, that tab parks it.
    if Identity::load(game).is_some() {
        Memory::Person.save(PARKED, &format!("{game} {} {}", clock::wall_millis(), packed(game)));
    }
}

/// Whether the parked player is this tab's player, and no other tab has taken it over.
#[must_use]
pub(crate) fn is_parked(game: GameId) -> bool {
    let key = |player: Identity| (player.token, player.incarnation);
    let parked = parked(game).map(|(player, _)| key(player));
    parked.is_some() && parked == Identity::load(game).map(key)
}

/// Removes the copy of this tab's player.
pub(crate) fn unpark(game: GameId) {
    if is_parked(game) {
        Memory::Person.forget(PARKED);
    }
}

/// The player of this game that is parked, and the text for [`move_in`].
#[must_use]
pub(crate) fn parked(game: GameId) -> Option<(Identity, String)> {
    let text = Memory::Person.load(PARKED)?;
    let (at, player) = text.strip_prefix(&format!("{game} "))?.split_once(' ')?;
    let is_recent = clock::wall_millis() < at.parse::<u64>().ok()?.saturating_add(PARKED_MS);
    let identity = Identity::from_text(player.lines().next()?)?;
    is_recent.then(|| (identity, player.to_owned()))
}

/// Stores a player that came from another tab, as if this tab were loaded again.
pub(crate) fn move_in(game: GameId, text: &str) {
    let mut rest = text;
    for key in [identity_key(game), saved_at_key(game)] {
        let Some((part, after)) = rest.split_once('\n') else { return };
        Memory::Tab.save(&key, part);
        rest = after;
    }
    Memory::Tab.save(&saved_key(game), rest.strip_suffix('\n').unwrap_or(rest));
}

#[cfg(test)]
mod tests {
    use super::*;

    fn identity() -> Identity {
        Identity {
            incarnation: 3,
            token: "0123456789abcdefghjkmnpqrs".into(),
            opening: Opening::Join,
            profile: game::profile("Ada of the Arrows", 7).unwrap(),
        }
    }

    #[test]
    fn an_identity_survives_a_round_trip_through_text() {
        let created = Identity { opening: Opening::Create, ..identity() };
        assert_eq!(Identity::from_text(&created.to_text()), Some(created));
        for (participation, team) in [
            (Participation::Player, None),
            (Participation::Player, Some(Team::Left)),
            (Participation::Player, Some(Team::Right)),
            (Participation::Spectator, None),
            (Participation::Display, None),
        ] {
            let mut identity = identity();
            (identity.profile.participation, identity.profile.team) = (participation, team);
            assert_eq!(Identity::from_text(&identity.to_text()), Some(identity));
        }
    }

    #[test]
    fn other_text_is_not_an_identity() {
        let line = identity().to_text();
        for text in [
            "",
            "null",
            "{}",
            &line[2..],
            &line.replace("join", "look"),
            &line.replace(" play", ""),
        ] {
            assert_eq!(Identity::from_text(text), None, "{text:?}");
        }
    }

    #[test]
    fn each_incarnation_has_its_own_number_and_the_last_has_no_successor() {
        assert_eq!(identity().next_incarnation().map(|identity| identity.incarnation), Some(4));
        let last = Identity { incarnation: u16::MAX, ..identity() };
        assert_eq!(last.next_incarnation(), None);
    }
}

#[cfg(test)]
#[cfg(target_arch = "wasm32")]
mod browser_tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);

    #[wasm_bindgen_test]
    fn a_parked_player_can_be_taken_for_eight_days() {
        let game = GameId::from_random(11);
        let player = Identity::fresh(Opening::Join, game::profile("Ana", 3).unwrap());
        player.save(game);
        save_session(game, b"two\nlines\n");
        park(game);
        // Now this is like another tab.
        forget(game);
        assert_eq!(parked(GameId::from_random(12)), None, "it is of another game");
        let (found, text) = parked(game).unwrap();
        assert_eq!(found, player);
        move_in(game, &text);
        assert!(is_parked(game));
        assert_eq!(load_session(game).as_deref(), Some(&b"two\nlines\n"[..]));

        let long_ago = clock::wall_millis() - PARKED_MS;
        Memory::Person.save(PARKED, &format!("{game} {long_ago} {}", packed(game)));
        assert_eq!(parked(game), None);
        forget(game);
        Memory::Person.forget(PARKED);
    }
}
