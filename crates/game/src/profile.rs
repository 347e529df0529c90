//! What the game knows about a player besides the room's fields of its profile.

use seesaw_protocol::peer::plain_bytes;
use seesaw_protocol::profile::{Profile, ProfileData};
use serde::{Deserialize, Serialize};

use crate::stage::RoundId;
use crate::team::Team;

/// Reads and writes the game's part of a [`Profile`].
pub trait GameProfile {
    /// The team that the player chose. If `None`, the host assigns one.
    fn team(&self) -> Option<Team>;

    /// The same profile with this choice of a team.
    #[must_use]
    fn with_team(self, team: Option<Team>) -> Self;

    /// The last round in which the player's own page suspected that a program was pressing the keys.
    fn mechanical_in(&self) -> Option<RoundId>;

    /// The same profile with this suspicion.
    #[must_use]
    fn with_mechanical_in(self, round: Option<RoundId>) -> Self;
}

impl GameProfile for Profile {
    fn team(&self) -> Option<Team> {
        Data::of(self).team
    }

    fn with_team(self, team: Option<Team>) -> Self {
        Self { data: Data { team, ..Data::of(&self) }.encode(), ..self }
    }

    fn mechanical_in(&self) -> Option<RoundId> {
        Data::of(self).mechanical_in
    }

    fn with_mechanical_in(self, mechanical_in: Option<RoundId>) -> Self {
        Self { data: Data { mechanical_in, ..Data::of(&self) }.encode(), ..self }
    }
}

/// The encoding of [`Profile::data`], which saved sessions and the browser's storage hold too.
#[derive(Default, PartialEq, Eq, Serialize, Deserialize)]
struct Data {
    team: Option<Team>,
    mechanical_in: Option<RoundId>,
}

impl Data {
    fn of(profile: &Profile) -> Self {
        postcard::from_bytes(profile.data.as_bytes()).unwrap_or_default()
    }

    fn encode(&self) -> ProfileData {
        if *self == Self::default() {
            // A new profile has no data, and must equal one whose choices were taken back.
            return ProfileData::EMPTY;
        }
        ProfileData::new(&plain_bytes(self)).expect("the two fields take seven bytes at most")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_team_and_a_suspicion_are_kept_apart_and_can_be_taken_back() {
        let new = seesaw_room::profile("Ana", 0).unwrap();
        let round = Some(RoundId { match_no: u16::MAX, round_no: u8::MAX });

        let full = new.clone().with_team(Some(Team::Right)).with_mechanical_in(round);

        assert_eq!(full.team(), Some(Team::Right));
        assert_eq!(full.mechanical_in(), round);
        assert_eq!(full.with_team(None).with_mechanical_in(None), new);
    }
}
