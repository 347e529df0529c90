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

use protocol::commitment::SealHash;
use protocol::delta::{Profile, Section};
use protocol::id::{PlayerId, Replica};
use protocol::peer::Message;
use protocol::stage::RoundId;
use protocol::time::{GameTime, Instant};

use super::links::Peer;
use super::role::Relation;
use super::{Session, stages};
use crate::input::LinkId;
use crate::limits;
use crate::state::{GameState, Span};

/// The hashes that this page has received at the end of a round, and whether it has revealed its count.
#[derive(Clone, Debug, Default)]
pub(super) struct Sealing {
    round: Option<RoundId>,
    /// The end of the round. Parted groups may play a round of one number at different times.
    ends_at: Option<GameTime>,
    /// The first hash of each player that arrived before this page revealed its count.
    hashes: Vec<(PlayerId, Option<SealHash>)>,
    /// As a guest: the link on which it has sent its hash.
    sent_on: Option<LinkId>,
    revealed: Option<Revealed>,
}

/// The counts and the host at the moment when this page revealed its count.
#[derive(Clone, Debug)]
struct Revealed {
    counts: Vec<(Replica, (u32, u32))>,
    /// The player who hosted, unless the page was looking for its host. A guest has the hash of nobody else.
    host: Option<PlayerId>,
}

impl Sealing {
    /// Begins anew, unless this is of the same round.
    fn of(&mut self, span: Span) -> &mut Self {
        let (round, ends_at) = (Some(span.round), Some(span.ends_at));
        if (self.round, self.ends_at) != (round, ends_at) {
            *self = Self { round, ends_at, ..Self::default() };
        }
        self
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

    /// How many presses of a round have arrived since this page revealed its count, and are not those of a hash.
    pub(super) fn late_presses(&self, state: &GameState, round: RoundId, me: PlayerId) -> u64 {
        let Some(revealed) = self.revealed.as_ref().filter(|_| self.round == Some(round)) else {
            return 0;
        };
        let sum = |(positive, negative): (u32, u32)| u64::from(positive) + u64::from(negative);
        let mut late = 0;
        for (replica, count) in state.counts(round) {
            let is_checked = [Some(me), Some(replica.player)].contains(&revealed.host);
            let is_bound = || {
                let hash = state.seal_hash(round, replica);
                hash.is_some() && self.hashes.contains(&(replica.player, hash))
            };
            if is_checked && !is_bound() && state.is_counted(round, replica) {
                let known = revealed.counts.iter().find(|(other, _)| *other == replica);
                late += sum(count).saturating_sub(known.map_or(0, |&(_, known)| sum(known)));
            }
        }
        late
    }
}

impl Session {
    /// The round is over: closes this player's count, and reveals it when it is time.
    pub(super) fn advance_sealing(&mut self, now: Instant, span: Span) {
        let (round, me) = (span.round, self.me.player);
        self.close_count(round);
        if self.sealing.of(span).revealed.is_none() {
            let hash = self.writer(round).and_then(crate::Writer::seal_hash);
            self.sealing.record(me, hash);
            let host_link = self.role.host_link().filter(|_| hash.is_some());
            if let Some(id) = host_link.filter(|&id| self.sealing.sent_on != Some(id)) {
                self.sealing.sent_on = host_link;
                self.outbox.send(id, Message::SealHash { round, hash });
            }
            let deadline = self.clock.local(span.ends_at + limits::REVEAL_AFTER);
            if deadline > now && !self.has_all_hashes() {
                return self.wake.wake_at(deadline);
            }
            self.record_reveal(round);
            for id in self.links.established().into_iter().filter(|_| self.role.is_host()) {
                self.outbox.send(id, Message::SealHash { round, hash });
            }
        }
        self.reveal_except(None);
    }

    /// A guest has closed its count, or the host has the hashes of all players.
    pub(super) fn receive_seal_hash(&mut self, id: LinkId, round: RoundId, hash: Option<SealHash>) {
        let span = self.state().round_span().filter(|span| span.round == round);
        let sender = self.links.peer(id).filter(|_| self.role.relation_to(id) != Relation::Other);
        if let (Some(span), Some(sender)) = (span, sender) {
            self.sealing.of(span).record(sender.player(), hash);
        }
    }

    /// Makes this player's count final.
    pub(super) fn close_count(&mut self, round: RoundId) {
        let me = self.me.player;
        let state = self.replicated.state();
        if state.roster().contains(&me)
            && !state.is_sealed(round, me)
            && let Some(writer) = self.writers.get_mut(round).filter(|writer| !writer.is_closed())
        {
            writer.close();
            if self.rhythm.is_mechanical() {
                let mechanical_in = Some(round);
                self.set_profile(Profile { mechanical_in, ..self.profile.profile.clone() });
            }
        }
    }

    /// The player who hosts, if it is this one or is connected with it.
    fn connected_host(&self) -> Option<PlayerId> {
        let host = self.role.host_link().and_then(|id| self.links.peer(id));
        host.map(Peer::player).or(self.is_host().then_some(self.me.player))
    }

    /// Whether the host has the hash or the seal of every connected player. A guest knows that from the host's hash.
    fn has_all_hashes(&self) -> bool {
        if !self.is_host() {
            return self.connected_host().is_some_and(|host| self.sealing.has_heard(host));
        }
        let unsealed = stages::unsealed(self.state(), &self.presence);
        unsealed.into_iter().all(|player| self.sealing.has_heard(player))
    }

    /// Notes what is known before this page reveals anything of a round.
    fn record_reveal(&mut self, round: RoundId) {
        if self.sealing.round != Some(round) {
            self.sealing = Sealing { round: Some(round), ..Sealing::default() };
        }
        if self.sealing.revealed.is_none() {
            let (counts, host) = (self.state().counts(round).collect(), self.connected_host());
            self.sealing.revealed = Some(Revealed { counts, host });
        }
    }

    /// Puts what this replica has hidden into its state, except in this round.
    pub(super) fn reveal_except(&mut self, except: Option<RoundId>) {
        while let Some(round) = self.writers.reveal_one(|round| {
            // A state that has started over may lack the round, and its host may never play it.
            Some(round) != except && !self.replicated.state().commitments(round, self.me).is_empty()
        }) {
            if self.state().stage().is_some_and(|record| record.round == round) {
                self.record_reveal(round);
            }
            self.merge_own(round);
            // The live message with the presses before may have been lost.
            let own = self.state().section(Section::Counts(round)).of(self.me.player);
            self.queue_changes(own, None);
        }
    }
}
