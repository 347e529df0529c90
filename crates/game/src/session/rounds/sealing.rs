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

use protocol::commitment::SealHash;
use protocol::extension::Notice;
use protocol::id::{PlayerId, Replica};
use protocol::stage::RoundId;
use protocol::time::GameTime;

use super::{Context, Event, Rounds, stages};
use crate::limits;
use crate::state::{GameState, Span};
use crate::writer::Writer;
use room::LinkId;
use room::Outbox;
use room::Peer;

/// The hashes that this page has received at the end of a round, and whether it has revealed its count.
#[derive(Clone, Debug, Default)]
pub(super) struct Sealing {
    round: Option<RoundId>,
    /// The end of the round. Partitioned groups may play the same round number at different times.
    ends_at: Option<GameTime>,
    /// The first hash of each player that arrived before this page revealed its count.
    hashes: Vec<(PlayerId, Option<SealHash>)>,
    /// As a guest: the link on which it has sent its hash.
    sent_on: Option<LinkId>,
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
    /// Resets the state, unless it already belongs to this round.
    fn for_round(&mut self, span: Span) -> &mut Self {
        let round = Some(span.round);
        let ends_at = Some(span.ends_at);
        if (self.round, self.ends_at) != (round, ends_at) {
            *self = Self { round, ends_at, ..Self::default() };
        }
        self
    }

    /// A host that was stalled waits longer for hashes and seals. A guest does not, because the others wait for its count.
    pub(super) fn extend_deadlines(&mut self, stalled_for: Duration, context: &Context) {
        if let Some(span) = context.state().round_span().filter(|_| context.role.is_host()) {
            self.for_round(span).stalled_for +=
                stalled_for.min(context.game_time().saturating_since(span.ends_at));
        }
    }

    /// When this page will have listened for `wait` after the end of a round.
    pub(super) fn deadline(&self, span: Span, wait: Duration) -> GameTime {
        span.ends_at + self.stalled_for + wait
    }

    fn has_heard(&self, player: PlayerId) -> bool {
        self.hashes.iter().any(|&(other, _)| other == player)
    }

    fn record(&mut self, player: PlayerId, hash: Option<SealHash>) {
        if self.revealed.is_none() && !self.has_heard(player) && self.hashes.len() < limits::MEMBERS
        {
            self.hashes.push((player, hash));
        }
    }
}

impl Rounds {
    /// How many presses of a round arrived after this page revealed its count, and match no hash sent before.
    pub(crate) fn late_presses(&self, state: &GameState, round: RoundId, me: PlayerId) -> u64 {
        let (Some(revealed), true) = (&self.sealing.revealed, self.sealing.round == Some(round))
        else {
            return 0;
        };
        let sum = |(positive, negative): (u32, u32)| u64::from(positive) + u64::from(negative);
        let mut late = 0;
        for (replica, count) in state.counts(round) {
            let is_checked = [Some(me), Some(replica.player)].contains(&revealed.host);
            let is_bound = || {
                let hash = state.seal_hash(round, replica);
                hash.is_some() && self.sealing.hashes.contains(&(replica.player, hash))
            };
            if is_checked && !is_bound() && state.is_counted(round, replica) {
                let known = revealed.counts.iter().find(|(other, _)| *other == replica);
                late += sum(count).saturating_sub(known.map_or(0, |&(_, known)| sum(known)));
            }
        }
        late
    }

    /// The round is over: closes this player's count, and reveals it when it is time.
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
        if self.sealing.for_round(span).revealed.is_none() {
            let hash = self.writer(round).and_then(Writer::seal_hash);
            self.sealing.record(context.me(), hash);
            let host_link = hash.and(context.role.host_link());
            if let Some(link) = host_link.filter(|&link| self.sealing.sent_on != Some(link)) {
                self.sealing.sent_on = host_link;
                context.peers.notify(link, &Notice::CountClosed { round, hash }, out);
            }
            let deadline = context.clock.local(self.sealing.deadline(span, limits::REVEAL_AFTER));
            if deadline > context.now && !self.has_all_hashes(context) {
                out.wake_at(deadline);
                return None;
            }
            self.record_reveal(round, context);
            if context.role.is_host() {
                for link in context.peers.links() {
                    context.peers.notify(link, &Notice::Reveal { round, hash }, out);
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
        let span = context.state().round_span().filter(|span| span.round == round);
        if let (Some(span), Some(sender)) = (span, context.peers.get(link)) {
            self.sealing.for_round(span).record(sender.player(), hash);
        }
    }

    /// Reveals this replica's hidden entries of one round other than `except`.
    pub(crate) fn reveal(&mut self, except: Option<RoundId>, context: &Context) -> Option<Event> {
        // A state that has started over may lack the round, and its host may never play it.
        let is_held = |round| !context.state().commitments(round, context.identity.me).is_empty();
        let round = self.writers.reveal_one(|round| Some(round) != except && is_held(round))?;
        if context.state().stage().is_some_and(|record| record.round == round) {
            self.record_reveal(round, context);
        }
        Some(Event::Revealed(round))
    }

    /// Makes this player's count final.
    pub(super) fn close_count(&mut self, round: RoundId, context: &Context) -> Option<Event> {
        let state = context.state();
        let me = context.me();
        let is_open = state.roster().contains(&me) && !state.is_sealed(round, me);
        let own = self.writers.get_mut(round).filter(|own| is_open && !own.writer.is_closed())?;
        own.writer.close();
        own.rhythm.is_mechanical().then_some(Event::Mechanical(round))
    }

    /// Whether the host has the hash or the seal of every connected player. A guest knows that from the host's hash.
    fn has_all_hashes(&self, context: &Context) -> bool {
        if !context.role.is_host() {
            return connected_host(context).is_some_and(|host| self.sealing.has_heard(host));
        }
        stages::unsealed(context.state(), context.presence())
            .into_iter()
            .all(|it| self.sealing.has_heard(it))
    }

    /// Notes what is known before this page reveals anything of a round.
    fn record_reveal(&mut self, round: RoundId, context: &Context) {
        if self.sealing.round != Some(round) {
            self.sealing = Sealing { round: Some(round), ..Sealing::default() };
        }
        let known = || Revealed {
            counts: context.state().counts(round).collect(),
            host: connected_host(context),
        };
        self.sealing.revealed.get_or_insert_with(known);
    }
}

/// The player who hosts, if it is this one or is connected with it.
fn connected_host(context: &Context) -> Option<PlayerId> {
    let host = context.role.host_link().and_then(|link| context.peers.get(link));
    host.map(Peer::player).or(context.role.is_host().then_some(context.me()))
}
