//! The end of a round: commit, then reveal (ADR 0025).
//!
//! A player keeps the presses of the round's last moment ([`limits::HIDDEN_FINISH`]) to itself. At the end it closes
//! its count, and sends the host a hash of the count and its seal. When the host has everybody's hash, it sends its
//! own, and everybody reveals. After [`limits::REVEAL_AFTER`] they do so in any case.
//!
//! A player that has sent no hash by then may have been cut off, so its presses still count. But it may also have
//! chosen them after seeing the others', so the result shows them as late. The same holds for a count that does not
//! match its hash. The host checks that for all players, and each guest for its host.

use alloc::vec::Vec;
use core::time::Duration;

use seesaw_protocol::id::{PlayerId, Replica};
use seesaw_protocol::time::RoomTime;

use super::{Context, Event, Rounds, stages};
use crate::commitment::SealHash;
use crate::limits;
use crate::message::Message;
use crate::stage::RoundId;
use crate::state::{GameState, Span};
use crate::writer::Writer;
use seesaw_room::LinkId;
use seesaw_room::Outbox;
use seesaw_room::Peer;

/// The hashes that this page has received at the end of a round, and whether it has revealed its count.
#[derive(Clone, Debug, Default)]
pub(super) struct Sealing {
    round: Option<RoundId>,
    /// The end of the round. Partitioned groups may play the same round number at different times.
    ends_at: Option<RoomTime>,
    /// The first hash of each player that arrived before this page revealed its count.
    hashes: Vec<(PlayerId, Option<SealHash>)>,
    /// As a guest: the link on which it has sent its hash.
    hash_sent_on: Option<LinkId>,
    revealed: Option<Revealed>,
    /// As the host: for how long it was stalled since the round's end.
    stalled_for: Duration,
}

/// The counts and the host at the moment when this page revealed its count.
#[derive(Clone, Debug)]
struct Revealed {
    counts: Vec<(Replica, (u32, u32))>,
    /// The host at that moment; `None` if the page was searching. A guest receives no hash but its host's.
    host: Option<PlayerId>,
}

impl Sealing {
    /// Returns the sealing state of the round `span`. The state of any other round is discarded first.
    fn for_round(&mut self, span: Span) -> &mut Self {
        let round = Some(span.round);
        let ends_at = Some(span.ends_at);
        if (self.round, self.ends_at) != (round, ends_at) {
            *self = Self { round, ends_at, ..Self::default() };
        }
        self
    }

    /// Makes a host whose page was stalled wait longer for hashes and seals. A guest does not wait longer, because the
    /// others are waiting for its count.
    pub(super) fn extend_deadlines(&mut self, stalled_for: Duration, context: &Context) {
        if !context.role.is_host() {
            return;
        }
        let Some(span) = context.state().round_span() else { return };
        // Only the part of the stall after the round's end has shortened the wait.
        let since_end = context.room_time().saturating_since(span.ends_at);
        self.for_round(span).stalled_for += stalled_for.min(since_end);
    }

    /// The round's end plus `wait`, extended by the time for which this page has been stalled since that end.
    pub(super) fn deadline(&self, span: Span, wait: Duration) -> RoomTime {
        span.ends_at + self.stalled_for + wait
    }

    /// Whether a player has reported that its count is closed.
    fn has_closed_count(&self, player: PlayerId) -> bool {
        self.hashes.iter().any(|&(other, _)| other == player)
    }

    /// Stores a player's first hash. A hash that arrives after this page has revealed its count is ignored, because its
    /// sender may have seen that count.
    fn record(&mut self, player: PlayerId, hash: Option<SealHash>) {
        if self.revealed.is_none()
            && !self.has_closed_count(player)
            && self.hashes.len() < limits::MEMBERS
        {
            self.hashes.push((player, hash));
        }
    }
}

impl Rounds {
    /// How many presses of a round arrived after this page revealed its count, and match no hash sent before. Their
    /// players may have added them after seeing the others' scores, so the result shows them as late.
    pub(crate) fn late_presses(&self, state: &GameState, round: RoundId, me: PlayerId) -> u64 {
        let Some(revealed) = &self.sealing.revealed else { return 0 };
        if self.sealing.round != Some(round) {
            return 0;
        }

        let sum = |(positive, negative): (u32, u32)| u64::from(positive) + u64::from(negative);
        let mut late = 0;
        for (replica, count) in state.counts(round) {
            // The host receives everybody's hash, but a guest receives only its host's.
            let can_check = revealed.host == Some(me) || revealed.host == Some(replica.player);
            let matches_hash = || {
                let hash = state.seal_hash(round, replica);
                hash.is_some() && self.sealing.hashes.contains(&(replica.player, hash))
            };
            if can_check && !matches_hash() && state.is_counted(round, replica) {
                let count_at_reveal = revealed.counts.iter().find(|(other, _)| *other == replica);
                let presses_at_reveal = count_at_reveal.map_or(0, |&(_, count)| sum(count));
                late += sum(count).saturating_sub(presses_at_reveal);
            }
        }
        late
    }

    /// Runs the commit-then-reveal exchange after a round's end. Closes this player's count and sends its hash. Reveals
    /// the count once the host has all hashes, or [`limits::REVEAL_AFTER`] has passed.
    pub(super) fn poll_sealing(
        &mut self,
        span: Span,
        context: &Context,
        out: &mut Outbox,
    ) -> Option<Event> {
        let round = span.round;
        if let Some(event) = self.close_count(round, context) {
            return Some(event);
        }

        let sealing = self.sealing.for_round(span);
        if sealing.revealed.is_none() {
            let hash = self.writer(round).and_then(Writer::seal_hash);
            self.sealing.record(context.me(), hash);
            // A guest sends its hash once on each link, so that a new host gets it too.
            if hash.is_some()
                && let Some(link) = context.role.host_link()
                && self.sealing.hash_sent_on != Some(link)
            {
                self.sealing.hash_sent_on = Some(link);
                Message::CountClosed { round, hash }.send(link, out);
            }

            let deadline = context.clock.local(self.sealing.deadline(span, limits::REVEAL_AFTER));
            // Revealing now would let a player who has sent no hash yet see this count, and then beat it.
            if deadline > context.now && !self.has_all_hashes(context) {
                out.wake_at(deadline);
                return None;
            }

            self.record_reveal(round, context);
            if context.role.is_host() {
                for link in context.peers.links() {
                    Message::Reveal { round, hash }.send(link, out);
                }
            }
        }
        self.reveal(None, context)
    }

    /// Records the hash of the final count of a guest, or of this player's host.
    pub(crate) fn receive_seal_hash(
        &mut self,
        link: LinkId,
        round: RoundId,
        hash: Option<SealHash>,
        context: &Context,
    ) {
        let Some(span) = context.state().round_span() else { return };
        let Some(sender) = context.peers.get(link) else { return };
        if span.round == round {
            self.sealing.for_round(span).record(sender.player(), hash);
        }
    }

    /// Reveals this replica's hidden entries of one round other than `except`. `None` if there is nothing to reveal.
    pub(crate) fn reveal(&mut self, except: Option<RoundId>, context: &Context) -> Option<Event> {
        // A guest that has discarded its state may still have a writer for a round that its present host never plays.
        // Revealing would merge that round back in, so only rounds that the state still has are revealed.
        let has_own_commitment =
            |round| !context.state().commitments(round, context.identity.me).is_empty();
        let round =
            self.writers.reveal_one(|round| Some(round) != except && has_own_commitment(round))?;
        if context.state().stage().is_some_and(|record| record.round == round) {
            self.record_reveal(round, context);
        }
        Some(Event::Revealed(round))
    }

    /// Makes this player's count final, if it is still open. Returns an event only if the presses were as regular as an
    /// auto-clicker's.
    pub(super) fn close_count(&mut self, round: RoundId, context: &Context) -> Option<Event> {
        let state = context.state();
        let me = context.me();
        let is_open = state.roster().contains(&me) && !state.is_sealed(round, me);
        let own = self.writers.get_mut(round)?;
        if !is_open || own.writer.is_closed() {
            return None;
        }
        own.writer.close();
        own.rhythm.is_mechanical().then_some(Event::AutoClickerSuspected(round))
    }

    /// Whether the host has the hash or the seal of every connected player.
    fn has_all_hashes(&self, context: &Context) -> bool {
        if !context.role.is_host() {
            // The host sends its own hash last, as the signal to reveal.
            return connected_host(context).is_some_and(|host| self.sealing.has_closed_count(host));
        }
        stages::unsealed_players(context.state(), context.presence())
            .into_iter()
            .all(|player| self.sealing.has_closed_count(player))
    }

    /// Remembers the counts and the host at this page's first reveal of a round. [`late_presses`](Self::late_presses)
    /// compares later counts with these.
    fn record_reveal(&mut self, round: RoundId, context: &Context) {
        if self.sealing.round != Some(round) {
            self.sealing = Sealing { round: Some(round), ..Sealing::default() };
        }
        if self.sealing.revealed.is_none() {
            self.sealing.revealed = Some(Revealed {
                counts: context.state().counts(round).collect(),
                host: connected_host(context),
            });
        }
    }
}

/// The host, if this player is the host or has a link to it.
fn connected_host(context: &Context) -> Option<PlayerId> {
    if context.role.is_host() {
        return Some(context.me());
    }
    let link = context.role.host_link()?;
    context.peers.get(link).map(Peer::player)
}
