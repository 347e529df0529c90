//! The rivals that a host has outbid, and that do not follow it yet. If such a rival claims again, it takes itself for
//! the incumbent too. Only one of the two can hold the first host address, and the other must step down.
//!
//! A host that loses the server assumes that it still holds the first host address, but a restart of the server frees
//! that address for another host. So if an outbid rival claims again, the host checks its socket for that address. If
//! the socket is closed, the host follows the rival. Otherwise it outbids the rival again, at most once in
//! `OUTBID_PAUSE`. Heartbeats reveal a dead socket within ten seconds, if the server returns
//! [echoes](crate::Echoes).

use alloc::vec::Vec;

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::term::Claim;
use seesaw_protocol::time::Instant;

use super::context::Context;
use crate::input::LinkId;
use crate::limits;
use crate::outbox::Outbox;

/// At most one contest for each linked player.
#[derive(Clone, Debug, Default)]
pub(super) struct Contests(Vec<Contest>);

#[derive(Clone, Debug)]
struct Contest {
    rival: PlayerId,
    /// The earliest time at which this host outbids the rival again.
    pause_until: Instant,
    /// The rival's last claim during the pause.
    postponed_claim: Option<(LinkId, Claim)>,
}

impl Contests {
    /// Records that this host has outbid a rival, and starts the pause before it may do so again.
    pub(super) fn record(&mut self, rival: PlayerId, now: Instant) {
        self.0.retain(|contest| contest.rival != rival);
        self.0.push(Contest {
            rival,
            pause_until: now + limits::OUTBID_PAUSE,
            postponed_claim: None,
        });
    }

    /// Whether this host has outbid `rival`, which does not follow it yet.
    pub(super) fn has_outbid(&self, rival: PlayerId) -> bool {
        self.0.iter().any(|contest| contest.rival == rival)
    }

    /// Postpones a claim if `rival` was outbid within [`limits::OUTBID_PAUSE`], replacing any claim postponed earlier.
    /// Returns whether the claim was postponed.
    pub(super) fn postpone_if_recently_outbid(
        &mut self,
        rival: PlayerId,
        claim: (LinkId, Claim),
        now: Instant,
    ) -> bool {
        let is_paused = |contest: &Contest| contest.rival == rival && contest.pause_until > now;
        let Some(contest) = self.0.iter_mut().find(|contest| is_paused(contest)) else {
            return false;
        };
        contest.postponed_claim = Some(claim);
        true
    }

    /// Ends the contests whose rivals follow this host or are gone, and takes the claims whose pause is over.
    pub(super) fn advance(&mut self, context: &Context, out: &mut Outbox) -> Vec<(LinkId, Claim)> {
        self.0.retain(|contest| {
            let mut peers = context.peers.iter();
            peers.any(|(_, peer)| peer.player() == contest.rival && !peer.follows(context.me))
        });

        let mut due = Vec::new();
        for contest in &mut self.0 {
            let Some(claim) = contest.postponed_claim else { continue };
            if contest.pause_until > context.now {
                out.wake_at(contest.pause_until);
            } else {
                contest.postponed_claim = None;
                due.push(claim);
            }
        }
        due
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Owners, claim, hello, player, term};

    #[test]
    fn a_held_claim_is_judged_once_and_not_after_its_rival_was_outbid_again() {
        for is_outbid_again in [false, true] {
            let mut owners = Owners::new(0, 1);
            let mut contests = Contests::default();
            let link = owners.connect(1, &hello(1, Some(term(2, 1))), true);
            contests.record(player(1), owners.now);
            assert!(contests.postpone_if_recently_outbid(
                player(1),
                (link, claim(term(4, 1))),
                owners.now
            ));

            owners.now = owners.now + limits::OUTBID_PAUSE;
            if is_outbid_again {
                contests.record(player(1), owners.now);
            }

            let context = owners.election_context();
            let out = &mut Outbox::default();
            assert_eq!(contests.advance(&context, out).len(), usize::from(!is_outbid_again));
            assert_eq!(contests.advance(&context, out).len(), 0);
        }
    }
}
