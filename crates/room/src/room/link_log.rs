//! Logs the opening and closing of links, and refused messages.

use alloc::vec::Vec;

use seesaw_protocol::name::Name;
use seesaw_protocol::time::Instant;

use crate::connections::CloseCause;
use crate::input::LinkId;
use crate::logging::{Log, link_label};
use crate::output::RefusalReason;

/// The log of a room's links. In its methods, `peer` is `None` if the link is not established.
#[derive(Clone, Debug)]
pub(super) struct LinkLog {
    links: Log,
    /// Strangers can cause these lines, so they don't share a rate limit with the established links.
    attempts: Log,
    /// The kinds of refused messages that were logged for each established link.
    logged_refusals: Vec<(LinkId, RefusalReason)>,
}

impl LinkLog {
    pub(super) const fn new() -> Self {
        Self {
            links: Log::new("seesaw_room::links"),
            attempts: Log::new("seesaw_room::links::attempts"),
            logged_refusals: Vec::new(),
        }
    }

    pub(super) fn opened(
        &mut self,
        now: Instant,
        link: LinkId,
        peer: Option<&Name>,
        is_relayed: bool,
    ) {
        let path = if is_relayed { "through the server's relay" } else { "over WebRTC" };
        self.links.info(now, format_args!("{} opened {path}", link_label(link, peer)));
    }

    pub(super) fn closed(
        &mut self,
        now: Instant,
        link: LinkId,
        peer: Option<&Name>,
        cause: CloseCause,
    ) {
        self.logged_refusals.retain(|&(other, _)| other != link);
        let label = link_label(link, peer);
        if peer.is_some() {
            self.links.write(now, cause.level(), format_args!("{label} closed: {cause}"));
        } else {
            self.attempts.write(now, cause.level(), format_args!("{label} did not open: {cause}"));
        }
    }

    /// Logs a refusal that leaves the link open. Each reason is logged once, because a peer that lags behind may send a
    /// refused message for every change.
    pub(super) fn refused(
        &mut self,
        now: Instant,
        link: LinkId,
        peer: Option<&Name>,
        reason: RefusalReason,
    ) {
        if peer.is_none() || self.logged_refusals.contains(&(link, reason)) {
            return;
        }
        self.logged_refusals.push((link, reason));
        self.links
            .warn(now, format_args!("{}: ignored a message ({reason})", link_label(link, peer)));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::logging::tests::logged;

    const NOW: Instant = Instant::from_micros(0);

    #[test]
    fn a_link_that_opens_names_its_path() {
        let opened =
            |is_relayed| logged(|| LinkLog::new().opened(NOW, LinkId(1), None, is_relayed));

        assert_eq!(opened(true), ["link 1 opened through the server's relay"]);
        assert_eq!(opened(false), ["link 1 opened over WebRTC"]);
    }

    #[test]
    fn the_unanswered_dials_of_an_ordinary_search_are_not_logged() {
        for cause in [CloseCause::NobodyAtAddress, CloseCause::SearchOver] {
            assert_eq!(logged(|| LinkLog::new().closed(NOW, LinkId(1), None, cause)), [""; 0]);
        }
    }

    #[test]
    fn only_the_refusals_of_a_closed_link_are_forgotten() {
        let name = Name::clean("Ben").unwrap();
        let mut log = LinkLog::new();
        for link in [LinkId(1), LinkId(2)] {
            log.refused(NOW, link, Some(&name), RefusalReason::Untimely);
        }

        log.closed(NOW, LinkId(1), Some(&name), CloseCause::Goodbye);

        assert_eq!(log.logged_refusals, [(LinkId(2), RefusalReason::Untimely)]);
    }
}
