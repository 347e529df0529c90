//! The counts of a game with many players, which the host sends to many guests at once.
//!
//! A browser takes tens of milliseconds to send a hundred messages. The last guest would get old counts, and new
//! presses would wait. So the guests of a large game are in groups, which get their messages one after the other.
//!
//! The proofs of everybody's counts would be most of what such a host sends. So each message proves only a tenth of its
//! counts, in turns. Guests show the unproved counts but never merge them, so these never decide a result. The missing
//! proofs arrive by anti-entropy and with the seals.

use alloc::vec::Vec;
use core::time::Duration;

use seesaw_protocol::peer::Channel;
use seesaw_protocol::time::Instant;

use super::Replication;
use super::live_counts::{live_count, running_stage};
use crate::changes::{Changes, EntryKey};
use crate::message::{Message, ProvedCounts};
use crate::state::GameState;
use seesaw_room::Command;
use seesaw_room::Keys;
use seesaw_room::Outbox;
use seesaw_room::View;

/// Each message proves the counts of one in this many players.
const PROOF_TURNS: u8 = 10;

/// The number of groups is the number of players divided by this, rounded up.
const GROUP_SIZE: usize = 25;

/// The counts that wait to be sent.
#[derive(Clone, Debug, Default)]
pub(super) struct Broadcast {
    groups: Vec<Group>,
    /// The index of the group that got the last message.
    last_group: usize,
    /// The time between two messages to one group, as of the last flush.
    interval: Duration,
}

/// The counts that the next message to a group of guests brings.
#[derive(Clone, Debug, Default)]
struct Group {
    pending_counts: Keys<EntryKey>,
    sent_at: Option<Instant>,
    /// A message proves the counts of the players whose place in the roster, modulo `PROOF_TURNS`, equals this value.
    proof_turn: u8,
}

impl Broadcast {
    /// Removes the running round's counts from `changes`, and queues them for every group of guests. Also adjusts the
    /// number of groups to the size of the roster.
    pub(super) fn take_running_counts(&mut self, state: &GameState, changes: &mut Changes) {
        let Some(span) = state.round_span() else { return };
        self.groups.resize_with(state.roster().len().div_ceil(GROUP_SIZE), Group::default);
        changes.counts.retain(&mut |&(round, replica)| {
            let is_running = round == span.round;
            if is_running {
                for group in &mut self.groups {
                    group.pending_counts.insert((round, replica));
                }
            }
            !is_running
        });
    }

    /// The index of the group whose turn is next, and when its message is due. `None` if that group has no pending
    /// counts.
    fn next_due_group(&self, now: Instant) -> Option<(usize, Instant)> {
        let interval = self.interval;
        if self.groups.is_empty() {
            return None;
        }
        let index = (self.last_group + 1) % self.groups.len();
        // Each count is queued for every group, and this group has waited longest, so the others need no check.
        if self.groups[index].pending_counts.is_empty() {
            return None;
        }

        // A group waits for `interval` after its own last message, and for `gap` after the previous group's. All gaps
        // together take only half of the interval. That leaves slack, so that each group still gets one message per
        // interval when timers fire late.
        let gap = interval / u32::try_from(2 * self.groups.len()).ok()?;
        let after_message_to = |group: usize, wait| Some(self.groups.get(group)?.sent_at? + wait);
        let due = after_message_to(index, interval).max(after_message_to(self.last_group, gap));
        Some((index, due.unwrap_or(now)))
    }
}

impl Group {
    /// Drains the waiting counts into a message, with proofs for the players whose turn it is. `None` if their round is
    /// over.
    fn take_message(&mut self, now: Instant, state: &GameState) -> Option<Message> {
        self.sent_at = Some(now);
        self.proof_turn = (self.proof_turn + 1) % PROOF_TURNS;

        let mut proved = ProvedCounts::new();
        let mut unproved = Vec::new();
        for (count, elements) in
            self.pending_counts.drain().filter_map(|key| live_count(state, key))
        {
            if count.replica.place() % PROOF_TURNS == self.proof_turn {
                proved.push((count, elements));
            } else {
                unproved.push(count);
            }
        }

        let stage = running_stage(state)?.tag();
        let has_counts = !proved.is_empty() || !unproved.is_empty();
        has_counts.then_some(Message::Broadcast { stage, proved, unproved })
    }
}

impl Replication {
    /// Whether this player hosts a large game and will be woken in time for the next broadcast. If so, the work that a
    /// live message causes can wait until then. Such a host receives a thousand live messages a second, and checking
    /// all links after each would be most of its work.
    pub(crate) fn awaits_broadcast(&self, view: &View, next_wake: Option<Instant>) -> bool {
        if !view.role.is_host() {
            return false;
        }
        let Some((_, due)) = self.broadcast.next_due_group(view.now) else {
            return false;
        };
        next_wake.is_some_and(|next_wake| view.now < next_wake && next_wake <= due)
    }

    /// As the host: sends the counts that rose to the next group of guests, if they are due.
    pub(super) fn broadcast_counts(&mut self, now: Instant, interval: Duration, out: &mut Outbox) {
        let broadcast = &mut self.broadcast;
        broadcast.interval = interval;
        while let Some((index, due)) = broadcast.next_due_group(now) {
            if due > now {
                out.wake_at(due);
                return;
            }

            broadcast.last_group = index;
            let message = broadcast.groups[index].take_message(now, self.replicated.state());
            let Some(message) = message else { continue };
            let Some(bytes) = out.encode_data(&message) else { continue };

            for (&link, peer) in self.remotes.iter() {
                let is_in_group = link.0 as usize % broadcast.groups.len() == index;
                // Anti-entropy brings the counts to a peer whose link is congested.
                if is_in_group && !peer.deltas.is_congested() {
                    out.command(Command::Send {
                        link,
                        channel: Channel::Live,
                        bytes: bytes.clone(),
                    });
                }
            }
        }
    }
}
