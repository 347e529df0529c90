//! A guest keeps a second, idle link to the successor, so that a change of host needs no new negotiation.

use alloc::vec::Vec;
use core::time::Duration;

use protocol::id::{Address, PlayerId};
use protocol::time::Instant;

use super::context::Context;
use crate::input::LinkId;
use crate::limits;
use crate::outbox::Outbox;
use crate::peers::Peer;

/// The last attempt at a standby link: the dialled player, the backoff, and the time at which the backoff ends.
#[derive(Clone, Debug, Default)]
pub(super) struct Standby(Option<(PlayerId, Duration, Instant)>);

impl Standby {
    /// Returns the links that this side has offered and that serve no purpose any more, and the address to dial.
    pub(super) fn advance(
        &mut self,
        host_link: LinkId,
        context: &Context,
        out: &mut Outbox,
    ) -> (Vec<LinkId>, Option<Address>) {
        let mut unused = Vec::new();
        if context.peers.has_refusals(host_link)
            && context.conditions.is_urgent
            && context
                .connections
                .iter()
                .any(|(id, it)| id != host_link && it.is_offerer() && !it.is_attempt())
        {
            // The host has lied. It would name another successor as soon as the present one leaves it.
            return (unused, None);
        }
        let host = context.peers.get(host_link).map(Peer::player);
        let successor = host.and_then(|host| context.presence().successor(host));
        let successor = successor.filter(|&player| player != context.me.player);
        let mut is_linked = false;
        for (id, link) in context.connections.iter() {
            let peer = context.peers.get(id);
            let player = peer.map(Peer::player).or(link.address().player());
            if player == host {
                // A second link to the host is closed once both sides know which one stays.
            } else if player.is_some() && player == successor {
                is_linked = true;
                // Until it answers, the successor may refuse the link, and would be dialled again and again.
                self.0.take_if(|_| peer.is_some_and(Peer::has_answered));
            } else if link.is_offerer() && link.is_older_than_an_attempt(context.now) {
                unused.push(id);
            }
        }
        let may_dial = !is_linked && context.connections.has_server();
        let dialled =
            successor.filter(|&player| may_dial && self.take_dial(player, context.now, out));
        (unused, dialled.map(|player| Address::Player { game: context.room, player }))
    }

    /// Whether `player` may be dialled now; if so, records the attempt. The backoff grows, as there may be no path.
    fn take_dial(&mut self, player: PlayerId, now: Instant, out: &mut Outbox) -> bool {
        let last = self.0.filter(|&(dialled, ..)| dialled == player);
        if let Some((.., at)) = last.filter(|&(.., at)| at > now) {
            out.wake_at(at);
            return false;
        }
        let (shortest, longest) = limits::STANDBY_RETRY;
        let pause = last.map_or(shortest, |(_, pause, _)| (pause * 2).min(longest));
        self.0 = Some((player, pause, now + pause));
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
            assert!(
                standby.take_dial(player, now, &mut out)
                    && !standby.take_dial(player, now, &mut out)
            );
            let before = core::mem::replace(&mut now, out.next_wake().unwrap());
            now.saturating_since(before).as_secs()
        };
        assert_eq!([(); 7].map(|()| pause_of(one)), [2, 4, 8, 16, 32, 60, 60]);
        assert_eq!(pause_of(other), 2);
    }
}
