//! The election's log lines. The rule numbers in them refer to `docs/ELECTION.md`.

use log::Level;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::peer::Refusal;
use seesaw_protocol::term::Term;

use super::context::Context;
use super::discovery::Searcher;
use crate::input::LinkId;
use crate::logging::{Log, seconds};

/// Has a method for each decision of the election.
#[derive(Clone, Debug)]
pub(super) struct ElectionLog {
    decisions: Log,
    /// A lossy network causes many suspicions, which must not use up the rate limit of the decisions.
    suspicions: Log,
}

impl ElectionLog {
    pub(super) const fn new() -> Self {
        Self {
            decisions: Log::new("seesaw_room::election"),
            suspicions: Log::new("seesaw_room::election::suspicion"),
        }
    }

    pub(super) fn became_host(&mut self, term: u32, cause: &str, context: &Context) {
        self.decisions
            .info(context.now, format_args!("this page is the host in term {term}: {cause}"));
    }

    pub(super) fn became_guest(&mut self, link: LinkId, cause: &str, context: &Context) {
        let host = context.peer_name(link);
        self.decisions.info(
            context.now,
            format_args!("following the host {host} on link {}: {cause}", link.0),
        );
    }

    pub(super) fn began_search(&mut self, cause: &str, context: &Context) {
        self.decisions.info(context.now, format_args!("looking for the host: {cause}"));
    }

    pub(super) fn found_nobody(&mut self, context: &Context) {
        // Anybody but a newcomer hosts the room itself now.
        let is_stuck = matches!(context.searcher(), Searcher::Newcomer);
        let level = if is_stuck { Level::Warn } else { Level::Info };
        self.decisions.write(
            context.now,
            level,
            format_args!("no host of this room answers at the server"),
        );
    }

    pub(super) fn stepped_down(&mut self, winner: Term, context: &Context) {
        let host = context.name(winner.host.player);
        let term = winner.number;
        self.decisions.info(
            context.now,
            format_args!("this page no longer hosts: {host} has claimed term {term}"),
        );
    }

    pub(super) fn outbid(&mut self, rival: Term, context: &Context) {
        let host = context.name(rival.host.player);
        let term = rival.number;
        self.decisions.info(
            context.now,
            format_args!("this page stays the host, and outbids term {term} of {host} (rule 5)"),
        );
    }

    pub(super) fn asked_to_host(&mut self, player: PlayerId, cause: &str, context: &Context) {
        let player = context.name(player);
        self.decisions.info(context.now, format_args!("asking {player} to host: {cause} (rule 6)"));
    }

    pub(super) fn turned_away(&mut self, link: LinkId, refusal: Refusal, context: &Context) {
        let peer = context.peer_name(link);
        self.decisions.warn(context.now, format_args!("{peer} refused this page ({refusal})"));
    }

    pub(super) fn suspected_host(&mut self, host_link: LinkId, context: &Context) {
        let Some(peer) = context.peers.get(host_link) else { return };
        let host = context.peer_name(host_link);
        let silence = seconds(context.now.saturating_since(peer.liveness().heard_at()));
        self.suspicions.info(
            context.now,
            format_args!("suspecting the host {host}: no message for {silence} (rule 3)"),
        );
    }

    pub(super) fn declared_host_lost(
        &mut self,
        host_link: LinkId,
        witness: LinkId,
        context: &Context,
    ) {
        let host = context.peer_name(host_link);
        let witness = context.peer_name(witness);
        self.decisions.warn(
            context.now,
            format_args!(
                "the host {host} is lost: neither this page nor {witness} hears it (rule 3)"
            ),
        );
    }
}
