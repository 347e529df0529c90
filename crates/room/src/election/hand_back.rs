//! When a host asks another player to take over, and when it sends its successor beacons to prevent a takeover.

use core::time::Duration;

use seesaw_protocol::id::{PlayerId, Replica};
use seesaw_protocol::peer::Message;
use seesaw_protocol::time::Instant;

use super::contest::Contests;
use super::context::Context;
use super::lobby::Lobby;
use super::log::ElectionLog;
use crate::limits;
use crate::outbox::Outbox;

/// The election's state while this player hosts.
#[derive(Clone, Debug)]
pub(super) struct Hosting {
    /// The former host, whose place this player took because it was lost.
    former: Option<FormerHost>,
    /// The player that this host has last asked to take its place.
    asked_to_host: Option<PlayerId>,
    /// When the player that should host is asked next.
    next_request_at: Option<Instant>,
    /// When the next beacon is due.
    next_beacon_at: Option<Instant>,
    pub(super) contests: Contests,
}

impl Hosting {
    pub(super) fn new(former: Option<FormerHost>) -> Self {
        Self {
            former,
            asked_to_host: None,
            next_request_at: None,
            next_beacon_at: None,
            contests: Contests::default(),
        }
    }

    /// Rule 5: whether `player` may take over even from an incumbent, because it was asked to or is the former host.
    pub(super) fn yields_to(&self, player: PlayerId) -> bool {
        self.has_asked(player) || self.former.is_some_and(|former| former.replica.player == player)
    }

    /// Whether `player` is the one that this host has last asked to take its place.
    pub(super) fn has_asked(&self, player: PlayerId) -> bool {
        self.asked_to_host == Some(player)
    }

    /// Rule 6: the former host gets its place back no longer, however soon it returns.
    pub(super) fn cancel_hand_back(&mut self) {
        if let Some(former) = &mut self.former {
            former.deadline_after_reload = Instant::default();
            former.deadline_without_reload = Instant::default();
        }
    }

    /// Rule 6: asks a player to host. Does nothing if the player is not connected, or is a display.
    pub(super) fn ask_to_host(
        &mut self,
        player: PlayerId,
        cause: &str,
        context: &Context,
        out: &mut Outbox,
        log: &mut ElectionLog,
    ) {
        if let Some(link) = context.peers.with_player(player)
            && !context.state.is_display(player)
        {
            if !self.has_asked(player) {
                log.asked_to_host(player, cause, context);
            }
            self.asked_to_host = Some(player);
            out.send(link, Message::HandOver);
        }
    }

    /// If a beacon is due, schedules the next one, and returns the successor to send it to.
    pub(super) fn poll_beacon(&mut self, context: &Context, out: &mut Outbox) -> Option<PlayerId> {
        let successor = context.presence().successor(context.me.player)?;
        let link = context.peers.with_player(successor)?;
        // Only a relayed successor needs beacons, and only if another guest could confirm its suspicion.
        if !context.peers.is_relayed(link) || !context.has_several_guests() {
            return None;
        }
        if let Some(at) = self.next_beacon_at
            && at > context.now
        {
            out.wake_at(at);
            return None;
        }

        let next_beacon = context.now + limits::BEACON_INTERVAL;
        self.next_beacon_at = Some(next_beacon);
        out.wake_at(next_beacon);
        Some(successor)
    }

    /// Rule 6: asks a [better host](better_host) to take over, unless the application is urgent.
    pub(super) fn advance(
        &mut self,
        lobby: &Lobby,
        context: &Context,
        out: &mut Outbox,
        log: &mut ElectionLog,
    ) {
        let now = context.now;
        let is_back_in_time = |former: &FormerHost| {
            context.peers.iter().any(|(_, peer)| former.is_back_in_time(peer.replica(), now))
        };
        let returned = self.former.filter(is_back_in_time);
        if context.conditions.is_urgent {
            // No hand-over happens now. Keep extending the deadlines of a former host that has returned in time, so
            // that it can still take over when the urgency ends.
            if let Some(former) = returned {
                let deadline = now + limits::HAND_BACK_TIME;
                self.former = Some(FormerHost {
                    deadline_after_reload: deadline,
                    deadline_without_reload: deadline,
                    ..former
                });
            }
            return;
        }

        let returned =
            lobby.returned_host(context).or(returned.map(|former| former.replica.player));
        let Some(next_host) = better_host(returned, context) else { return };
        if let Some(at) = self.next_request_at
            && at > now
        {
            out.wake_at(at);
            return;
        }

        // The request is repeated, because a guest ignores it until its clock is synchronised.
        let next_request = now + limits::HAND_BACK_INTERVAL;
        self.next_request_at = Some(next_request);
        out.wake_at(next_request);
        let is_former_host = returned == Some(next_host);
        let cause =
            if is_former_host { "the former host is back" } else { "this page is a display" };
        self.ask_to_host(next_host, cause, context, out, log);
    }
}

/// The player that should host instead of this one: the former host if it has `returned` in time, or the first in the
/// line of succession if this host is a display. A display has no buttons, so it is never the better host.
fn better_host(returned: Option<PlayerId>, context: &Context) -> Option<PlayerId> {
    let is_display = |player| context.state.is_display(player);
    if let Some(former) = returned
        && !is_display(former)
    {
        Some(former)
    } else if is_display(context.me.player) {
        context.presence().players().iter().copied().find(|&player| !is_display(player))
    } else {
        None
    }
}

/// A host that was lost, and may only be away for a moment.
#[derive(Clone, Copy, Debug)]
pub(super) struct FormerHost {
    replica: Replica,
    /// The deadline for its return if its page was reloaded.
    deadline_after_reload: Instant,
    /// The deadline for its return if its page was not reloaded.
    deadline_without_reload: Instant,
}

impl FormerHost {
    /// Records that the host `replica` was just lost. `replaced_by` says which host last took over from this player,
    /// and when. If `replica` did so within [`limits::HAND_BACK_PAUSE`], its network is unreliable, and handing back
    /// could change the host again and again. It then gets its place back only after a reload.
    pub(super) fn new(
        replica: Replica,
        replaced_by: Option<(Replica, Instant)>,
        now: Instant,
    ) -> Self {
        let has_failed_before = replaced_by
            .is_some_and(|(host, at)| host == replica && at + limits::HAND_BACK_PAUSE > now);
        let max_absence = if has_failed_before { Duration::ZERO } else { limits::SHORT_ABSENCE };
        Self {
            replica,
            deadline_after_reload: now + limits::HAND_BACK_TIME,
            deadline_without_reload: now + max_absence,
        }
    }

    /// Whether `peer` is the former host, and has returned in time.
    pub(super) fn is_back_in_time(&self, peer: Replica, now: Instant) -> bool {
        let is_reloaded =
            peer.player == self.replica.player && peer.incarnation > self.replica.incarnation;
        let is_same_page = peer == self.replica;
        (is_reloaded && now < self.deadline_after_reload)
            || (is_same_page && now < self.deadline_without_reload)
    }
}
