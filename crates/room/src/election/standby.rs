//! A guest keeps a second, idle link to the successor, so that a change of host needs no new negotiation.

use alloc::vec::Vec;
use core::time::Duration;

use seesaw_protocol::id::{Address, PlayerId};
use seesaw_protocol::time::Instant;

use super::context::Context;
use crate::input::LinkId;
use crate::limits;
use crate::outbox::Outbox;
use crate::peers::Peer;

/// A guest's state for its standby link: the backoff between dials to the successor.
#[derive(Clone, Debug, Default)]
pub(super) struct Standby {
    /// `None` before the first dial, and once the successor has accepted a link.
    last_dial: Option<Dial>,
}

#[derive(Clone, Copy, Debug)]
struct Dial {
    player: PlayerId,
    backoff: Duration,
    retry_at: Instant,
}

impl Standby {
    /// Keeps this guest linked to the successor that its host names. Returns the links to close, such as the link to a
    /// former successor, and the successor's address if it should be dialled now.
    pub(super) fn advance(
        &mut self,
        host_link: LinkId,
        context: &Context,
        out: &mut Outbox,
    ) -> (Vec<LinkId>, Option<Address>) {
        let has_standby_link = || {
            let mut links = context.connections.iter();
            links.any(|(id, link)| id != host_link && link.is_offerer() && !link.is_pending())
        };
        // A host counts as a liar once this guest has refused one of its messages, such as a forged count.
        let host_has_lied = context.peers.has_refused_messages_from(host_link);
        if host_has_lied && context.conditions.is_urgent && has_standby_link() {
            // A successor that gets such messages too closes its link to the host, and claims the next term. The host
            // then names a new successor. Ignore that choice and keep the current standby link, so that this guest can
            // follow the claim and is not left with the lying host.
            return (Vec::new(), None);
        }

        let host = context.peers.get(host_link).map(Peer::player);
        // `None` if this guest is the successor itself, and so needs no standby link.
        let successor = host
            .and_then(|host| context.presence().successor(host))
            .filter(|&player| player != context.me.player);
        let mut has_link_to_successor = false;
        let mut links_to_close = Vec::new();
        for (id, link) in context.connections.iter() {
            let peer = context.peers.get(id);
            // Until the handshake is over, only the address says who is at the other end.
            let player = peer.map(Peer::player).or(link.address().player());
            if player == host {
                // Links to the host stay open here. If there are two, `Peers::choose_link` picks one.
                continue;
            }
            if player.is_some() && player == successor {
                has_link_to_successor = true;
                // Reset the backoff only once the successor has accepted the link. Otherwise a successor that refuses
                // each link after the handshake would be dialled again and again without a delay.
                if peer.is_some_and(Peer::has_accepted_link) {
                    self.last_dial = None;
                }
            } else if link.is_offerer() && link.is_older_than_link_timeout(context.now) {
                // The side that dialled a link closes it. A new link is spared, because the other player may have
                // dialled at the same time, and the two must first agree on which link to keep.
                links_to_close.push(id);
            }
        }

        let Some(player) = successor else { return (links_to_close, None) };
        if has_link_to_successor || !context.connections.has_server() {
            return (links_to_close, None);
        }
        let may_dial = self.reserve_dial(player, context.now, out);
        (links_to_close, may_dial.then_some(Address::Player { room: context.room, player }))
    }

    /// Returns `true` if `player` may be dialled now, and starts the next backoff. Otherwise schedules a wake-up for
    /// the end of the current backoff. The backoff doubles with each dial to the same player, because there may be no
    /// path to that player.
    fn reserve_dial(&mut self, player: PlayerId, now: Instant, out: &mut Outbox) -> bool {
        let last = self.last_dial.filter(|dial| dial.player == player);
        if let Some(last) = last
            && last.retry_at > now
        {
            out.wake_at(last.retry_at);
            return false;
        }

        let (min_backoff, max_backoff) = limits::STANDBY_RETRY;
        let backoff = last.map_or(min_backoff, |last| (last.backoff * 2).min(max_backoff));
        self.last_dial = Some(Dial { player, backoff, retry_at: now + backoff });
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_player_to_whom_there_is_no_path_is_dialled_less_and_less_often() {
        let mut standby = Standby::default();
        let mut now = Instant::default();
        let [one, other] = [1, 2].map(PlayerId::from_random);
        let mut pause_of = |player| {
            let mut out = Outbox::default();
            assert!(standby.reserve_dial(player, now, &mut out));
            assert!(!standby.reserve_dial(player, now, &mut out));
            let before = core::mem::replace(&mut now, out.next_wake().unwrap());
            now.saturating_since(before).as_secs()
        };

        assert_eq!([(); 7].map(|()| pause_of(one)), [2, 4, 8, 16, 32, 60, 60]);
        assert_eq!(pause_of(other), 2);
    }
}
