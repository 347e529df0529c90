//! Why a link was closed. Only the log reads this.

use core::fmt;
use core::time::Duration;

use log::Level;
use seesaw_protocol::peer::Refusal;

use crate::limits::LINK_TIMEOUT;
use crate::logging::seconds;
use crate::output::RefusalReason;

/// The cause of a link's end. Its `Display` completes the sentence "link 3 closed: …".
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CloseCause {
    // Before the link was established.
    NobodyAtAddress,
    OfferLost,
    OfferReplaced,
    OfferUnanswered,
    NoPath,
    TooManyCandidates,
    TooManyLinks,
    HandshakeTimeout,
    SearchOver,

    // The peer or the network has ended it.
    Goodbye,
    /// The transport has reported the link as down, and has logged the details.
    Down,
    Silent(Duration),
    RefusedByPeer(Refusal),

    // This page has ended it.
    Refused(RefusalReason),
    Stranger,
    NotHost,
    HostLost,
    SilentAtTakeover,
    Duplicate,
    FormerStandby,
    Application,
}

impl CloseCause {
    pub(crate) const fn level(self) -> Level {
        match self {
            // Every search for the host dials several addresses in vain. The election logs the search's outcome.
            Self::NobodyAtAddress | Self::SearchOver => Level::Debug,
            Self::OfferReplaced
            | Self::Goodbye
            | Self::NotHost
            | Self::Duplicate
            | Self::FormerStandby => Level::Info,
            _ => Level::Warn,
        }
    }
}

impl fmt::Display for CloseCause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let timeout = seconds(LINK_TIMEOUT);
        match self {
            Self::NobodyAtAddress => f.write_str("the server knows nobody at the dialled address"),
            Self::OfferLost => f.write_str("its offer was lost with the signalling socket"),
            Self::OfferReplaced => f.write_str("the other page has sent a new offer"),
            Self::OfferUnanswered => write!(f, "the offer got no answer within {timeout}"),
            Self::NoPath => {
                write!(f, "the other page is there, but no path opened within {timeout}")
            }
            Self::TooManyCandidates => f.write_str("the other page sent too many ICE candidates"),
            Self::TooManyLinks => f.write_str("this page has too many links"),
            Self::HandshakeTimeout => f.write_str("the handshake timed out"),
            Self::SearchOver => f.write_str("the search for the host is over"),
            Self::Goodbye => f.write_str("the player left, or closed or reloaded the page"),
            Self::Down => f.write_str("its connection has ended"),
            Self::Silent(span) => write!(f, "no message for {}", seconds(*span)),
            Self::RefusedByPeer(Refusal::Uninvited)
            | Self::Refused(RefusalReason::Uninvited)
            | Self::Stranger => f.write_str("the two pages have different invitations"),
            Self::RefusedByPeer(refusal) => write!(f, "the other page refused it ({refusal})"),
            Self::Refused(reason) => write!(f, "this page refused it ({reason})"),
            Self::NotHost => f.write_str("the other page took this one for the host"),
            Self::HostLost => f.write_str("the host was declared lost"),
            Self::SilentAtTakeover => f.write_str("it was silent when this page became the host"),
            Self::Duplicate => f.write_str("another link leads to the same player"),
            Self::FormerStandby => f.write_str("that player is neither the host nor the successor"),
            Self::Application => f.write_str("the application closed it"),
        }
    }
}
