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

use protocol::peer::{Channel, Message, ProvedCounts};
use protocol::time::Instant;

use super::live_counts::{live_count, running_stage};
use super::{Replication, live_interval};
use crate::changes::{Changes, EntryKey};
use crate::state::GameState;
use room::Command;
use room::Keys;
use room::Outbox;
use room::View;

/// Each message proves the counts of one in this many players.
const TURNS: u8 = 10;

/// A game has a group for every so many players, and one for the rest.
const GROUP_SIZE: usize = 25;

/// The counts that wait to be sent.
#[derive(Clone, Debug, Default)]
pub(super) struct Broadcast {
    groups: Vec<Group>,
    /// The index of the group that got the last message.
    last: usize,
}

/// The counts that the next message to a group of guests brings.
#[derive(Clone, Debug, Default)]
struct Group {
    risen: Keys<EntryKey>,
    sent_at: Option<Instant>,
    /// A message proves the counts of the players whose place in the roster, modulo `TURNS`, equals this value.
    turn: u8,
}

impl Broadcast {
    /// Moves the counts of the round that runs out of `changes` into the next messages.
    pub(super) fn take_counts(&mut self, state: &GameState, changes: &mut Changes) {
        let Some(span) = state.round_span() else { return };
        self.groups.resize_with(state.roster().len().div_ceil(GROUP_SIZE), Group::default);
        changes.counts.retain(&mut |&key| {
            let is_running = key.0 == span.round;
            if is_running {
                self.groups.iter_mut().for_each(|group| group.risen.insert(key));
            }
            !is_running
        });
    }

    /// The index of the group that gets the next message, and when that is due. `None` if no counts wait.
    fn next(&self, now: Instant, interval: Duration) -> Option<(usize, Instant)> {
        let index = (self.last + 1).checked_rem(self.groups.len())?;
        let after = |index: usize, wait| Some(self.groups.get(index)?.sent_at? + wait);
        // The gaps add up to half of the interval, so that late timers do not lengthen it.
        let gap = interval / u32::try_from(2 * self.groups.len()).ok()?;
        let due = after(index, interval).max(after(self.last, gap)).unwrap_or(now);
        (!self.groups[index].risen.is_empty()).then_some((index, due))
    }
}

impl Group {
    /// Takes the counts out, as a message. `None` if their round is over.
    fn take_message(&mut self, now: Instant, state: &GameState) -> Option<Message> {
        self.sent_at = Some(now);
        self.turn = (self.turn + 1) % TURNS;
        let mut proved = ProvedCounts::new();
        let mut unproved = Vec::new();
        for (count, elements) in self.risen.drain().filter_map(|key| live_count(state, key)) {
            if count.replica.place() % TURNS == self.turn {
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
    pub(crate) fn awaits_broadcast(&self, view: &View, wake: Option<Instant>) -> bool {
        let next = self.broadcast.next(view.now, live_interval(view.presence().players().len()));
        view.role.is_host()
            && next.zip(wake).is_some_and(|((_, due), wake)| view.now < wake && wake <= due)
    }

    /// As the host: sends the counts that rose to the next group of guests, if they are due.
    pub(super) fn broadcast_counts(&mut self, now: Instant, interval: Duration, out: &mut Outbox) {
        let broadcast = &mut self.broadcast;
        while let Some((index, due)) = broadcast.next(now, interval) {
            if due > now {
                return out.wake_at(due);
            }
            broadcast.last = index;
            let message = broadcast.groups[index].take_message(now, self.replicated.state());
            let Some(bytes) = message.and_then(|message| out.encode(&message)) else {
                continue;
            };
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
