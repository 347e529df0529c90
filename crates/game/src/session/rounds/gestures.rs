//! Signals between players while no round runs: warm-up presses in the lobby, and reactions. The host forwards them.
//! Gestures travel on the lossy live channel and are not part of the replicated state, so a lost one is never sent
//! again.

use alloc::vec::Vec;

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::limits::PLAYERS;
use seesaw_protocol::time::Instant;

use super::{Context, Event, Rounds};
use crate::action::Direction;
use crate::gesture::{Gesture, Reaction};
use crate::limits;
use crate::message::Message;
use crate::stage::{RoundId, Stage};
use seesaw_room::LinkId;
use seesaw_room::Outbox;
use seesaw_room::TokenBucket;

/// The warm-up counts of the lobby, and the gestures that wait to be sent.
#[derive(Clone, Debug)]
pub(super) struct Gestures {
    /// The presses of → and ← of every player who has pressed a key in this lobby.
    warm_ups: Vec<(PlayerId, (u32, u32))>,
    /// The round of the last stage that this page has seen. Each lobby has its own.
    round: Option<RoundId>,
    send_queue: Vec<(PlayerId, Gesture)>,
    sent_at: Option<Instant>,
    /// How many reactions this player may still show.
    reaction_rate_limit: TokenBucket,
}

impl Gestures {
    pub(super) const fn new(now: Instant) -> Self {
        let reaction_rate_limit = TokenBucket::new(limits::OWN_REACTIONS, now);
        Self {
            warm_ups: Vec::new(),
            round: None,
            send_queue: Vec::new(),
            sent_at: None,
            reaction_rate_limit,
        }
    }

    /// Records a warm-up, or returns the event of a reaction.
    fn show(&mut self, player: PlayerId, gesture: Gesture) -> Option<Event> {
        match gesture {
            Gesture::WarmUp { positive, negative } => {
                self.set_warm_up(player, (positive, negative));
                None
            }
            Gesture::React(reaction) => Some(Event::Reacted(player, reaction)),
        }
    }

    fn set_warm_up(&mut self, player: PlayerId, presses: (u32, u32)) {
        match self.warm_ups.iter_mut().find(|(other, _)| *other == player) {
            Some((_, totals)) => *totals = presses,
            None => self.warm_ups.push((player, presses)),
        }
    }

    /// Queues a gesture for sending. A warm-up replaces the player's previous one. A full queue drops the gesture.
    fn enqueue(&mut self, player: PlayerId, gesture: Gesture) {
        if matches!(gesture, Gesture::WarmUp { .. }) {
            self.send_queue.retain(|&(other, queued)| {
                other != player || !matches!(queued, Gesture::WarmUp { .. })
            });
        }
        if self.send_queue.len() < 2 * PLAYERS {
            self.send_queue.push((player, gesture));
        }
    }
}

impl Rounds {
    /// A player's → and ← presses in this lobby.
    pub(crate) fn warm_ups(&self, player: PlayerId) -> (u32, u32) {
        let entry = self.gestures.warm_ups.iter().find(|(other, _)| *other == player);
        entry.map_or((0, 0), |&(_, presses)| presses)
    }

    /// Counts a warm-up press, and queues the new totals for the other players. Has no effect outside the lobby.
    pub(super) fn warm_up(&mut self, key: Direction, context: &Context) {
        let (mut positive, mut negative) = self.warm_ups(context.me());
        match key {
            Direction::Right => positive = positive.saturating_add(1),
            Direction::Left => negative = negative.saturating_add(1),
        }
        self.show_and_enqueue(context.me(), Gesture::WarmUp { positive, negative }, context);
    }

    /// Shows this player's reaction and queues it for the other players, unless it exceeds the rate limit.
    pub(super) fn react(&mut self, reaction: Reaction, context: &Context) -> Option<Event> {
        let is_within_limit = self.gestures.reaction_rate_limit.take(context.now, 1);
        if !is_within_limit {
            return None;
        }
        self.show_and_enqueue(context.me(), Gesture::React(reaction), context)
    }

    /// As the host: shows a guest's gesture, and queues it for the other players.
    pub(crate) fn receive_gesture(
        &mut self,
        link: LinkId,
        gesture: Gesture,
        context: &Context,
    ) -> Option<Event> {
        let guest = context.peers.get(link)?;
        self.show_and_enqueue(guest.player(), gesture, context)
    }

    /// As a guest: shows the gestures that the host has forwarded. Returns an event for each reaction.
    pub(crate) fn receive_gestures(
        &mut self,
        gestures: &[(PlayerId, Gesture)],
        context: &Context,
    ) -> Vec<Event> {
        let mut events = Vec::new();
        for &(player, gesture) in gestures.iter().take(limits::GESTURES_PER_MESSAGE) {
            // This player's own gestures were shown when it made them.
            if player == context.me() || !is_allowed(player, gesture, context) {
                continue;
            }
            if let Some(event) = self.gestures.show(player, gesture) {
                events.push(event);
            }
        }
        events
    }

    /// Shows a gesture of this player or of one of its guests, and queues it for the other players. Drops a gesture
    /// that is [not allowed](is_allowed). Returns an event only for a reaction.
    fn show_and_enqueue(
        &mut self,
        player: PlayerId,
        gesture: Gesture,
        context: &Context,
    ) -> Option<Event> {
        if !is_allowed(player, gesture, context) {
            return None;
        }
        self.gestures.enqueue(player, gesture);
        self.gestures.show(player, gesture)
    }

    /// Sends a batch of the waiting gestures, at most once per [`limits::GESTURE_INTERVAL`]. A guest sends them to the
    /// host, and the host to all guests. Also resets the warm-up counts when the round changes.
    pub(crate) fn advance_gestures(&mut self, context: &Context, out: &mut Outbox) {
        let now = context.now;
        let round = context.state().stage().map(|record| record.round);
        if self.gestures.round != round {
            self.gestures.round = round;
            self.gestures.warm_ups.clear();
        }

        if self.gestures.send_queue.is_empty() {
            return;
        }
        let interval = limits::GESTURE_INTERVAL + out.queueing_delay();
        let due = self.gestures.sent_at.map_or(now, |at| at + interval);
        if due > now {
            out.wake_at(due);
            return;
        }

        self.gestures.sent_at = Some(now);
        let batch_size = self.gestures.send_queue.len().min(limits::GESTURES_PER_MESSAGE);
        let gestures: Vec<_> = self.gestures.send_queue.drain(..batch_size).collect();
        if !self.gestures.send_queue.is_empty() {
            out.wake_at(now + interval);
        }

        if let Some(host_link) = context.role.host_link() {
            // If this player hosted until recently, the queue may hold other players' gestures. They are dropped,
            // because the new host would attribute them to this player.
            for (_, gesture) in gestures.into_iter().filter(|&(player, _)| player == context.me()) {
                Message::Gesture(gesture).send(host_link, out);
            }
        } else if context.role.is_host() {
            let message = Message::Gestures(gestures);
            for link in context.peers.links() {
                out.send_data(link, message.channel(), &message);
            }
        }
    }
}

/// Whether a player may make this gesture now. The player must be connected, and must not be a display such as a TV.
/// Warm-ups are allowed in the lobby, and reactions in any pause.
fn is_allowed(player: PlayerId, gesture: Gesture, context: &Context) -> bool {
    let state = context.state();
    let fits_stage = state.stage().is_some_and(|record| match gesture {
        Gesture::WarmUp { .. } => record.stage == Stage::Lobby,
        Gesture::React(_) => record.stage.is_pause(),
    });
    fits_stage && context.presence().contains(player) && !state.room().is_display(player)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_last_warm_up_of_a_player_waits_to_be_sent() {
        let warm_up = |positive| Gesture::WarmUp { positive, negative: 0 };
        let react = Gesture::React(Reaction::try_from(0).expect("the first of six"));
        let [ana, ben] = [1, 2].map(PlayerId::from_random);
        let mut gestures = Gestures::new(Instant::from_micros(0));

        for (player, gesture) in
            [(ana, warm_up(1)), (ben, warm_up(1)), (ana, react), (ana, react), (ana, warm_up(2))]
        {
            gestures.enqueue(player, gesture);
        }
        let send_queue = [(ben, warm_up(1)), (ana, react), (ana, react), (ana, warm_up(2))];
        assert_eq!(gestures.send_queue, send_queue);

        for _ in 0..3 * PLAYERS {
            gestures.enqueue(ben, react);
        }
        assert_eq!(gestures.send_queue.len(), 2 * PLAYERS);
    }
}
