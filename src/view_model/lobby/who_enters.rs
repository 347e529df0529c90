//! Decides which player a person becomes on the way into a game.
//!
//! Every way in calls [`who_enters`]: a link, a pasted link, a code, Back and a reload. If the answer is a question,
//! the function is called again once the person or the host has answered.

use seesaw_protocol::name::Name;
use seesaw_protocol::profile::Profile;

/// What the page knows when a person arrives at a game.
#[derive(Clone, Debug, Default)]
pub(crate) struct Arrival {
    pub(crate) typed: Option<Typed>,
    pub(crate) choice: Option<Choice>,
    /// The player who has played in this tab, before a reload or before the person went Back.
    pub(crate) tab_player: Option<Player>,
    /// This browser's other players in the game, without the removed ones.
    pub(crate) other_players: Vec<Player>,
    /// Whether this browser has shown that one of its players was removed from the game.
    pub(crate) knows_of_removal: bool,
}

/// The name and the character that the person has entered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Typed {
    pub(crate) profile: Profile,
    /// Whether the host was asked about this name, and has said yes.
    pub(crate) is_approved: bool,
}

/// The button that the person has pressed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Choice {
    /// "Continue here", for the player with this token.
    Player(String),
    /// "Join" or "Ask to join again", as a new player with the typed name.
    NewPlayer,
    /// "Back to your game", which names no player.
    WayBack,
}

/// A player whom this browser has in the game.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Player {
    pub(crate) token: String,
    pub(crate) profile: Profile,
    /// Whether another window shows the player, so that somebody may be playing there.
    pub(crate) is_shown: bool,
    pub(crate) status: Status,
}

/// What has become of a player.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Status {
    Current,
    /// The person has gone on as another player.
    GivenUp,
    /// The person has gone on as another player, whom the host has then removed. Returning as the earlier player would
    /// undo that removal, so the host is asked.
    GivenUpForRemoved,
    Removed,
}

/// What the page does next.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Decision {
    /// Continue as the player with this token.
    Continue(String),
    /// Enter as a new player.
    New(Profile),
    /// Let the person choose between this browser's players and a new player. The new player has the profile `kept`.
    /// If that is `None`, the page shows the form for a name.
    AskPerson { kept: Option<Profile> },
    /// Ask the host whether this person may come in.
    AskHost(Profile),
}

/// Decides who enters. The player whom the person has chosen comes first, then the typed name, and then the player of
/// this tab. "Back to your game" continues as this browser's only player. In all other cases the person is asked.
pub(crate) fn who_enters(arrival: &Arrival) -> Decision {
    if let Some(Choice::Player(token)) = &arrival.choice {
        let Some(player) = arrival.players().find(|player| player.token == *token) else {
            // An open tab has offered this player, but could not store it.
            return Decision::Continue(token.clone());
        };
        return continue_as(player, arrival);
    }
    if let Some(typed) = &arrival.typed {
        return enter_by_name(typed, arrival);
    }
    if let Some(player) = &arrival.tab_player {
        // This may be a removed player, whose page then shows the removal again.
        return continue_as(player, arrival);
    }
    if arrival.choice == Some(Choice::WayBack)
        && let [only] = arrival.other_players.as_slice()
        && !only.is_shown
    {
        return continue_as(only, arrival);
    }
    Decision::AskPerson { kept: None }
}

/// A typed name continues as the free player of that name. Otherwise it makes a new player, but the person is asked
/// first if that may be a mistake.
fn enter_by_name(typed: &Typed, arrival: &Arrival) -> Decision {
    let has_typed_name = |player: &Player| player.has_name(&typed.profile.name);
    if let Some(player) = arrival.free_players().find(|player| has_typed_name(player)) {
        return continue_as(player, arrival);
    }

    if arrival.choice != Some(Choice::NewPlayer) {
        // No free player has the name, so a player who has it is shown in another window.
        let is_name_taken = arrival.other_players.iter().any(has_typed_name);
        if is_name_taken && !typed.is_approved {
            // The form suggests another name. An approved name must stay, because the host was asked about it.
            return Decision::AskPerson { kept: None };
        }
        let has_free_player = arrival.free_players().next().is_some();
        if is_name_taken || has_free_player {
            return Decision::AskPerson { kept: Some(typed.profile.clone()) };
        }
    }

    if arrival.knows_of_removal && !typed.is_approved {
        return Decision::AskHost(typed.profile.clone());
    }
    Decision::New(typed.profile.clone())
}

/// A player returns unasked, unless the person gave that player up for one who was then removed.
fn continue_as(player: &Player, arrival: &Arrival) -> Decision {
    let is_approved = match &arrival.typed {
        Some(typed) => typed.is_approved && player.has_name(&typed.profile.name),
        None => false,
    };
    if player.status == Status::GivenUpForRemoved && !is_approved {
        return Decision::AskHost(player.profile.clone());
    }
    Decision::Continue(player.token.clone())
}

impl Arrival {
    /// All players, beginning with that of this tab.
    fn players(&self) -> impl Iterator<Item = &Player> {
        self.tab_player.iter().chain(&self.other_players)
    }

    /// The players whom no window shows, and who are not removed.
    fn free_players(&self) -> impl Iterator<Item = &Player> {
        self.players().filter(|player| !player.is_shown && player.status != Status::Removed)
    }
}

impl Player {
    /// Only the case of ASCII letters is ignored, because Unicode's tables would enlarge the first download.
    fn has_name(&self, name: &Name) -> bool {
        self.profile.name.as_str().eq_ignore_ascii_case(name.as_str())
    }
}

#[cfg(test)]
mod tests;
