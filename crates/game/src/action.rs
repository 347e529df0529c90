//! What a player can do. Everything else that happens to a session is an [input of the room](seesaw_room::Input).

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::join_code::JoinCode;
use seesaw_protocol::profile::Profile;
use seesaw_protocol::time::Instant;

use crate::admission::Admission;
use crate::gesture::Reaction;
use crate::settings::Settings;

/// Something that the player does, for [`Session::act`](crate::Session::act).
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    /// The player pressed a key. In the lobby that is a warm-up, which all see and which scores nothing.
    Press {
        /// The key.
        direction: Direction,
        /// The time stamp of the key event. It decides whether the press was in time.
        at: Instant,
    },
    /// The player used a control of the interface.
    Control(Control),
    /// A newcomer has begun to wait for this host's answer (`true`), or nobody waits any more. The next round waits
    /// [a while](crate::limits::ANSWER_TIME) for the answer.
    NewcomerWaits(bool),
    /// This player has opened the menu or a question (`true`), or has none open any more. The result that such a player
    /// hosts waits [a while](crate::limits::DECISION_TIME) for the decision, also after the last round.
    Deciding(bool),
    /// This host's [reception](crate::reception) holds this join code, which the guests should show too.
    HoldsCode(JoinCode),
}

/// One of the two keys that count.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Direction {
    /// The ← key, a decrement.
    Left,
    /// The → key, an increment.
    Right,
}

impl Direction {
    /// The other key.
    #[must_use]
    pub const fn opposite(self) -> Self {
        match self {
            Self::Left => Self::Right,
            Self::Right => Self::Left,
        }
    }
}

/// An intention of the player.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Control {
    /// As the host: start the match. This needs another player who plays.
    Start,
    /// As the host: continue after a result, with the next round or the podium.
    Next,
    /// As the host, on the podium: play another match with these settings at once. If nobody is there to play
    /// against, this leads to the lobby.
    Rematch(Settings),
    /// As the host: return to the lobby for a new match with the same players. Of the rounds that run, only a
    /// match's first can be left so.
    ToLobby,
    /// As the host: end the match now, with the podium. A round that runs does not count.
    EndMatch,
    /// In a pause (the lobby, a result, the podium): set whether this player is ready to go on. The pause ends when all
    /// players are ready.
    Ready(bool),
    /// In a pause: keep the pause from ending by itself. Players who were ready have to vote again.
    Hold,
    /// As the host: another player hosts from now on.
    HandOver(PlayerId),
    /// As the host: choose which newcomers get in.
    #[doc(alias = "lock")]
    Admit(Admission),
    /// As the host: the game's invitation gets another invite code, and old invitations admit nobody new.
    ReplaceInvitation,
    /// Show a reaction to all. It is dropped during a round, and if there are too many.
    React(Reaction),
    /// As the host, in the lobby: change the settings of the match.
    Settings(Settings),
    /// As the host: remove a player, who cannot return. Unless the match is over, it is scored without that player.
    Remove(PlayerId),
    /// As the host: [remove](Self::Remove) a player, and then [replace the invitation](Self::ReplaceInvitation), so that
    /// the player does not learn the new one.
    RemoveAndReplaceInvitation(PlayerId),
    /// Change the player's own profile.
    Profile(Profile),
    /// Leave the game.
    Leave,
}
