//! When a host asks another player to take over, and when it sends its successor beacons to prevent a takeover.

use core::time::Duration;

use protocol::id::{PlayerId, Replica};
use protocol::peer::Message;
use protocol::time::Instant;

use super::contest::Contests;
use super::context::Context;
use crate::limits;
use crate::outbox::Outbox;

/// The players to whom a host would give its place.
#[derive(Clone, Debug)]
pub(super) struct Hosting {
    /// The former host, whose place this player took because it was lost.
    former: Option<FormerHost>,
    /// The player that this host has last asked to take its place.
    asked: Option<PlayerId>,
    /// When the player that should host is asked next.
    ask_at: Option<Instant>,
    /// When the next beacon is due.
    beacon_at: Option<Instant>,
    pub(super) contests: Contests,
}

impl Hosting {
    pub(super) fn new(former: Option<FormerHost>) -> Self {
        Self { former, asked: None, ask_at: None, beacon_at: None, contests: Contests::default() }
    }

    /// Whether `player` may take over: this host has asked it to, or it is the former host.
    pub(super) fn yields_to(&self, player: PlayerId) -> bool {
        [self.asked, self.former.map(|it| it.replica.player)].contains(&Some(player))
    }

    /// Asks a connected player to host.
    pub(super) fn ask(&mut self, player: PlayerId, context: &Context, out: &mut Outbox) {
        if let Some(link) = context.peers.with_player(player)
            && !context.state.is_display(player)
        {
            self.asked = Some(player);
            out.send(link, Message::HandOver);
        }
    }

    /// Returns the successor if it is relayed and a beacon is due. An only guest needs no beacons, because nobody could
    /// confirm its [suspicion](super::suspicion).
    pub(super) fn take_beacon(&mut self, context: &Context, out: &mut Outbox) -> Option<PlayerId> {
        let successor = context.presence().successor(context.me.player)?;
        let link = context.peers.with_player(successor)?;
        if !context.peers.is_relayed(link) || context.presence().players().len() <= 2 {
            return None;
        }
        let pending = self.beacon_at.filter(|&at| at > context.now);
        out.wake_at(
            *self.beacon_at.insert(pending.unwrap_or(context.now + limits::BEACON_INTERVAL)),
        );
        pending.is_none().then_some(successor)
    }

    /// Unless the application is urgent, asks a better host to take over: the former host if it was away only briefly,
    /// or any player if this host is a display, which has no buttons. The request is repeated, because a new arrival
    /// ignores it.
    pub(super) fn advance(&mut self, context: &Context, out: &mut Outbox) {
        let now = context.now;
        let returned = self
            .former
            .filter(|former| context.peers.iter().any(|(_, it)| former.is_back(it.replica(), now)));
        if context.conditions.is_urgent {
            // The former host gets its place back once the urgency is over, however long that takes.
            let until = now + limits::HAND_BACK_TIME;
            self.former = returned
                .map(|it| FormerHost { until, same_page_until: until, ..it })
                .or(self.former);
            return;
        }
        let is_display = |player| context.state.is_display(player);
        let mut players = context.presence().players().iter().copied();
        let anybody = players.find(|&player| is_display(context.me.player) && !is_display(player));
        let returned = returned.map(|it| it.replica.player).filter(|&player| !is_display(player));
        let Some(heir) = returned.or(anybody) else { return };
        let ask_at = self.ask_at.filter(|&at| at > now);
        out.wake_at(*self.ask_at.insert(ask_at.unwrap_or(now + limits::HAND_BACK_INTERVAL)));
        if ask_at.is_none() {
            self.ask(heir, context, out);
        }
    }
}

/// A host that was lost, and may only be away for a moment.
#[derive(Clone, Copy, Debug)]
pub(super) struct FormerHost {
    replica: Replica,
    /// The deadline for its return if its page was reloaded.
    until: Instant,
    /// The deadline for its return if its page was not reloaded.
    same_page_until: Instant,
}

impl FormerHost {
    /// Records a host that was just lost. If that host had only just taken over from this player, its network may fail
    /// again and again, so it gets its place back only after a reload.
    pub(super) fn new(
        replica: Replica,
        relieved_by: Option<(Replica, Instant)>,
        now: Instant,
    ) -> Self {
        let has_failed_before =
            relieved_by.is_some_and(|(it, at)| it == replica && at + limits::HAND_BACK_PAUSE > now);
        let absence = if has_failed_before { Duration::ZERO } else { limits::SHORT_ABSENCE };
        Self { replica, until: now + limits::HAND_BACK_TIME, same_page_until: now + absence }
    }

    /// Whether `it` is the former host, and has returned in time.
    pub(super) fn is_back(&self, it: Replica, now: Instant) -> bool {
        let is_later =
            it.player == self.replica.player && it.incarnation > self.replica.incarnation;
        (is_later && now < self.until) || (it == self.replica && now < self.same_page_until)
    }
}
