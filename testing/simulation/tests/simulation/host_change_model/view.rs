//! The abstraction by which the model and the code are compared: one tab's view of who hosts, and
//! how one input changes it. [`reach`](super::reach) projects the model's states to it, and
//! [`sessions`](super::sessions) those of real sessions.

use std::fmt;

/// A tab's knowledge of who hosts, in which other players are not told apart.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(crate) struct View {
    pub(crate) relation: Relation,
    pub(crate) holder: Holder,
    /// The first of the players who are connected with the host, except for the term's holder.
    pub(crate) successor: Who,
    /// Whether the host is connected with no other player than this one, as far as the tab knows.
    pub(crate) is_alone: bool,
}

/// How this player relates to the host: it hosts, follows a host, or looks for one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(crate) enum Relation {
    Host,
    /// The host link leads to the holder of the term that this tab knows.
    GuestOfHolder,
    /// The host link leads to somebody else.
    GuestOfAnother,
    /// Looks for the host. `first` is the first in the line of succession.
    Discovering {
        first: Who,
    },
    /// The page is hidden, and may come back.
    Hidden,
}

/// The replica that holds the term that a tab knows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(crate) enum Holder {
    Me,
    /// This player, before a reload.
    FormerMe,
    /// Another replica, with which there is an established link.
    Linked,
    /// Another replica, with which there is none.
    Unlinked,
}

/// The first player of a list.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(crate) enum Who {
    Nobody,
    Me,
    Other,
}

impl Who {
    pub(crate) fn of<T: PartialEq>(player: Option<T>, me: &T) -> Self {
        match player {
            None => Self::Nobody,
            Some(player) if player == *me => Self::Me,
            Some(_) => Self::Other,
        }
    }
}

/// How the term that a tab knows changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(crate) enum TermChange {
    Unchanged,
    /// This replica claimed the next number.
    ClaimedNext,
    /// This replica claimed a higher number: it first learned of a term that is over.
    ClaimedHigher,
    /// The tab learned of another replica's higher term.
    Raised,
    /// The tab took a term that is not higher, or one of its own without a higher number.
    Lowered,
}

impl TermChange {
    /// From a term to another one. `number` and `is_mine` are those of the latter.
    pub(crate) fn new(known: u32, number: u32, is_mine: bool, is_higher: bool) -> Self {
        match (is_mine, number.checked_sub(known)) {
            (true, Some(1)) => Self::ClaimedNext,
            (true, Some(2..)) => Self::ClaimedHigher,
            (false, _) if is_higher => Self::Raised,
            _ => Self::Lowered,
        }
    }
}

impl TermChange {
    /// This change, and then another one.
    pub(crate) fn then(self, next: Self) -> Self {
        match (self, next) {
            (Self::Unchanged, change) | (change, Self::Unchanged) => change,
            (Self::Lowered, _) | (_, Self::Lowered) => Self::Lowered,
            (_, Self::Raised) => Self::Raised,
            (_, Self::ClaimedNext | Self::ClaimedHigher) => Self::ClaimedHigher,
        }
    }
}

/// The change of a tab's view by one step of the model or one input of a session.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(crate) struct Transition {
    pub(crate) before: View,
    pub(crate) term: TermChange,
    pub(crate) after: View,
}

impl Transition {
    /// Whether nothing that the comparison looks at changed.
    pub(crate) fn is_idle(&self) -> bool {
        self.before == self.after && self.term == TermChange::Unchanged
    }
}

impl fmt::Display for Transition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { before, term, after } = self;
        write!(f, "before {before:?}\nterm   {term:?}\nafter  {after:?}")
    }
}
