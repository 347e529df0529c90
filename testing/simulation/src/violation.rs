//! The promises that the checkers hold a run to: one variant for each way to break one.

use core::fmt;
use core::time::Duration;

use game::stage::RoundId;
use seesaw_protocol::id::{PlayerId, Replica};
use seesaw_protocol::term::Term;
use seesaw_room::RefusalReason;

use crate::ids::TabId;
use crate::time::Moment;

/// A violation and its time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failure {
    /// When it was found, in simulated time.
    pub at: Moment,
    /// The promise that was broken.
    pub violation: Violation,
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "at {}: {}", self.at, self.violation)
    }
}

/// A promise that was broken. Pairs of counts are presses of the right and of the left key.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Violation {
    /// A page with a shared state has broken a promise.
    #[error("tab {tab} {what}")]
    Shared {
        /// The tab with the page.
        tab: TabId,
        /// What it has done.
        what: String,
    },
    /// A press that the rules accept did not count, or one that they reject did.
    #[error("tab {tab}'s count rose by {counted} on a press that must count {due}")]
    Misjudged {
        /// The tab with the press.
        tab: TabId,
        /// By how much its count rose.
        counted: u32,
        /// By how much its count had to rise: 0 or 1.
        due: u32,
    },
    /// A page sealed its own count while the round ran.
    #[error("tab {tab} sealed its count of {round:?} while the round ran")]
    SealedEarly {
        /// The tab with the seal.
        tab: TabId,
        /// The round that ran.
        round: RoundId,
    },
    /// A count is higher than the presses of its user.
    #[error(
        "tab {tab} holds {held:?} for {replica:?} in {round:?}, whose user pressed {pressed:?}"
    )]
    Invented {
        /// The tab that holds the count.
        tab: TabId,
        /// The replica that is counted.
        replica: Replica,
        /// The round that is counted.
        round: RoundId,
        /// The count.
        held: (u32, u32),
        /// The user's presses.
        pressed: (u32, u32),
    },
    /// A count fell.
    #[error("at tab {tab} the count of {replica:?} in {round:?} fell from {from:?} to {to:?}")]
    Fell {
        /// The tab that holds the count.
        tab: TabId,
        /// The replica that is counted.
        replica: Replica,
        /// The round that is counted.
        round: RoundId,
        /// The count before.
        from: (u32, u32),
        /// The count after.
        to: (u32, u32),
    },
    /// A page was opened again and holds less than the page before it had saved.
    #[error("tab {tab} was opened again with lower counts of {round:?} than it had saved")]
    Forgot {
        /// The tab of both pages.
        tab: TabId,
        /// A round with a lower count.
        round: RoundId,
    },
    /// The stage or the host's term of a session went back.
    #[error("the stage or the host's term of tab {tab} went back")]
    Backwards {
        /// The tab of the session.
        tab: TabId,
    },
    /// Two sessions hosted in the same term.
    #[error("tabs {} and {} both hosted in {term:?}", .tabs[0], .tabs[1])]
    TwoHosts {
        /// The two tabs, the earlier host first.
        tabs: [TabId; 2],
        /// The term.
        term: Term,
    },
    /// More players became the host than hosts went away.
    #[error("{terms} terms had a host, though {gone} pages went away and {back} came back")]
    Usurped {
        /// How many terms had a host.
        terms: u64,
        /// How many pages went away. Nothing else went wrong.
        gone: u64,
        /// How many of them came back.
        back: u64,
    },
    /// A guest's clock differs from its host's by more than their path explains.
    #[error("the clock of tab {tab} is {by:?} off, with {allowed:?} allowed")]
    ClockOff {
        /// The guest's tab.
        tab: TabId,
        /// The difference.
        by: Duration,
        /// The largest difference that the path explains.
        allowed: Duration,
    },
    /// The session of an honest player ended without a valid reason.
    #[error("the session of tab {tab} ended: {ending:?}")]
    Ended {
        /// The tab of the session.
        tab: TabId,
        /// The reason that the session gave.
        ending: seesaw_room::Ending,
    },
    /// A message of an honest player was refused with a consequence for that player.
    #[error("tab {by} refused a message of tab {tab}: {reason}")]
    Refused {
        /// The tab that sent the message.
        tab: TabId,
        /// The tab that refused it.
        by: TabId,
        /// The reason that it gave.
        reason: RefusalReason,
    },
    /// A session got a control message of an honest peer twice, or after a gap.
    #[error("tab {tab} got a control message of tab {from} out of order")]
    OutOfOrder {
        /// The tab of the session.
        tab: TabId,
        /// The sender's tab.
        from: TabId,
    },
    /// The session of an honest player sent more than an honest peer accepts.
    #[error("tab {tab} sent tab {to} more {what} than it may")]
    Flooded {
        /// The tab of the session.
        tab: TabId,
        /// The peer's tab.
        to: TabId,
        /// The kind of messages.
        what: &'static str,
    },
    /// A queue exceeded its bound: links, sockets, outputs, or inputs of a suspended page.
    #[error("a queue of tab {tab} exceeded its bound")]
    QueueOver {
        /// The tab with the queue.
        tab: TabId,
    },
    /// The session of an honest player holds something that cannot be.
    #[error("tab {tab} believes a forgery: {what}")]
    Forged {
        /// The tab of the session.
        tab: TabId,
        /// The impossible entry.
        what: Forgery,
    },
    /// Players do not agree although no fault has been active for long enough.
    #[error("no agreement: {0}")]
    Disagree(Disagreement),
    /// An agreement broke although no fault was active.
    #[error("an agreement broke: {0}")]
    Relapsed(Disagreement),
    /// A run took more steps than any match needs.
    #[error("more steps than any match needs")]
    RunsAway,
    /// A guest shows a result as final that no host has shown as final.
    #[error("tab {tab} shows a result of {round:?} as final that no host has declared")]
    Undeclared {
        /// The guest's tab.
        tab: TabId,
        /// The last round with a result.
        round: RoundId,
    },
    /// A host shows a result as final that lacks presses of one of its guests.
    #[error("tab {tab} shows the result of {round:?} as final without all presses of tab {lacks}")]
    Premature {
        /// The host's tab.
        tab: TabId,
        /// The last round with a result.
        round: RoundId,
        /// The guest's tab.
        lacks: TabId,
    },
    /// A final result changed, although no presses came late and nobody was removed before the podium.
    #[error("the final result that tab {tab} shows after {round:?} has changed without a reason")]
    Overturned {
        /// The tab that shows the result.
        tab: TabId,
        /// The round of its stage.
        round: RoundId,
    },
    /// A final result changed, and the page does not say so.
    #[error("the final result that tab {tab} shows after {round:?} has changed in silence")]
    Unannounced {
        /// The tab that shows the result.
        tab: TabId,
        /// The round of its stage.
        round: RoundId,
    },
    /// A result was final, and is provisional after a reload.
    #[error("tab {tab} was opened again, and its final result is no longer decided")]
    Undecided {
        /// The tab of both pages.
        tab: TabId,
    },
}

/// Something that no honest session may hold, whatever it was told.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Forgery {
    /// An entry of a player that has no tab.
    #[error("an entry of {0:?}, who is nobody")]
    Nobody(PlayerId),
    /// The removal of an honest player that no host has ordered.
    #[error("the removal of tab {0}")]
    Removed(TabId),
    /// A name of an honest player that it did not choose.
    #[error("another name of tab {0}")]
    Renamed(TabId),
    /// A seal of an honest player that it did not set.
    #[error("a seal of tab {0}")]
    Sealed(TabId),
    /// An honest player whose count is excluded.
    #[error("tab {0} contradicts itself")]
    Contradicted(TabId),
    /// More presses in a round than hands can make, or more incarnations than the bound.
    #[error("{1} presses of tab {0}")]
    Presses(TabId, u64),
    /// A stage that no host has called, or that none can call.
    #[error("a stage of {0:?}")]
    Stage(RoundId),
    /// A term in which its honest host has never hosted.
    #[error("{0:?}, which nobody has claimed")]
    Term(Term),
    /// More entries than the bounds, or a number out of reach.
    #[error("more than the bounds allow")]
    Bounds,
}

/// The first thing on which the honest players do not agree at the end.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Disagreement {
    /// A tab is not connected.
    #[error("tab {0} is not connected")]
    Absent(TabId),
    /// A tab is not at the podium of the last match.
    #[error("tab {0} is not at the podium of the last match")]
    Unfinished(TabId),
    /// The number of hosts is not one.
    #[error("not one tab hosts, but these: {0:?}")]
    Hosts(Vec<TabId>),
    /// Two tabs hold different states.
    #[error("tabs {0} and {1} hold different states")]
    States(TabId, TabId),
    /// The second tab shows other players as connected than those whose pages are open.
    #[error("tabs {0} and {1} show different players as connected")]
    Presence(TabId, TabId),
    /// A count in the state is not that of the user's presses.
    #[error("{replica:?} pressed {pressed:?} in {round:?}, but the state holds {held:?}")]
    Count {
        /// The replica that is counted.
        replica: Replica,
        /// The round that is counted.
        round: RoundId,
        /// The user's presses; of a destroyed page, those that other pages received.
        pressed: (u32, u32),
        /// The count in the state.
        held: (u32, u32),
    },
    /// A tab shows other winners or points than the presses give.
    #[error("tab {0} shows other winners or points than the presses give")]
    Winners(TabId),
}
