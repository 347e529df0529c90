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

/// The backoff between a guest's attempts at a standby link.
#[derive(Clone, Debug, Default)]
pub(super) struct Standby {
    /// `None` before the first attempt, and once the successor has accepted a link.
    last_attempt: Option<Attempt>,
}

#[derive(Clone, Copy, Debug)]
struct Attempt {
    player: PlayerId,
    backoff: Duration,
    retry_at: Instant,
}

impl Standby {
    /// Maintains the standby link. Returns the links to close, which this guest has dialled and no longer needs, and
    /// the successor's address if it should be dialled now.
    pub(super) fn advance(
        &mut self,
        host_link: LinkId,
        context: &Context,
        out: &mut Outbox,
    ) -> (Vec<LinkId>, Option<Address>) {
        let has_standby_link = || {
            let mut links = context.connections.iter();
            links.any(|(id, link)| id != host_link && link.is_offerer() && !link.is_attempt())
        };
        let host_has_lied = context.peers.has_refusals(host_link);
        if host_has_lied && context.conditions.is_urgent && has_standby_link() {
            // Keep the existing link. The host would name another successor as soon as the current one leaves it.
            return (Vec::new(), None);
        }

        let host = context.peers.get(host_link).map(Peer::player);
        let successor = host
            .and_then(|host| context.presence().successor(host))
            .filter(|&player| player != context.me.player);
        let mut is_linked = false;
        let mut unused = Vec::new();
        for (id, link) in context.connections.iter() {
            let peer = context.peers.get(id);
            let player = peer.map(Peer::player).or(link.address().player());
            if player == host {
                // A second link to the host is left to `Peers::choose_link`.
                continue;
            }
            if player.is_some() && player == successor {
                is_linked = true;
                // Until it answers, the successor may still refuse the link, so the backoff must not be reset earlier.
                if peer.is_some_and(Peer::has_answered) {
                    self.last_attempt = None;
                }
            } else if link.is_offerer() && link.is_older_than_an_attempt(context.now) {
                unused.push(id);
            }
        }

        let Some(player) = successor else { return (unused, None) };
        if is_linked || !context.connections.has_server() {
            return (unused, None);
        }
        let may_dial = self.try_attempt(player, context.now, out);
        (unused, may_dial.then_some(Address::Player { game: context.room, player }))
    }

    /// Records an attempt to dial `player`, or returns `false` if the backoff is not over yet. The backoff doubles with
    /// each attempt at the same player, because there may be no path to it.
    fn try_attempt(&mut self, player: PlayerId, now: Instant, out: &mut Outbox) -> bool {
        let last = self.last_attempt.filter(|attempt| attempt.player == player);
        if let Some(last) = last
            && last.retry_at > now
        {
            out.wake_at(last.retry_at);
            return false;
        }

        let (min_backoff, max_backoff) = limits::STANDBY_RETRY;
        let backoff = last.map_or(min_backoff, |last| (last.backoff * 2).min(max_backoff));
        self.last_attempt = Some(Attempt { player, backoff, retry_at: now + backoff });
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
                standby.try_attempt(player, now, &mut out)
                    && !standby.try_attempt(player, now, &mut out)
            );
            let before = core::mem::replace(&mut now, out.next_wake().unwrap());
            now.saturating_since(before).as_secs()
        };
        assert_eq!([(); 7].map(|()| pause_of(one)), [2, 4, 8, 16, 32, 60, 60]);
        assert_eq!(pause_of(other), 2);
    }
}
