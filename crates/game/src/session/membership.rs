//! The owner of who is in the game: this player's profile and invite codes, whom a host lets in or removes, who is
//! connected, and since when others are away. It changes the replicated state only by returning deltas.

mod absences;
mod arrivals;
mod awaited;
mod presence;
mod profile;
mod removals;
#[cfg(test)]
mod tests;

use alloc::vec::Vec;
use core::time::Duration;

use crdt::GSet;
use proof::key::SignedBy;
use protocol::delta::{Delta, Profile, StampedProfile};
use protocol::id::{GameId, PlayerId, Replica};
use protocol::invitation::{InviteCode, InviteCodes};
use protocol::membership::Member;
use protocol::settings::Settings;
use protocol::stage::{Claim, RoundId, Stage, StageRecord, Term};
use protocol::time::Instant;

use super::identity::Identity;
use super::outbox::Outbox;
use super::part::Part;
use super::peers::Peers;
use super::persistence::{FORMAT, Saved};
use crate::clock::Clock;
use crate::config::Opening;
use crate::output::Command;
use crate::state::{GameState, Span};
use absences::Absences;
pub(super) use arrivals::{Arrival, Reception, outdated_guests};
use awaited::Awaited;
pub(super) use presence::{Presence, repeats_report};
pub(super) use removals::OwnRemoval;

/// What the membership reads of the rest of the session.
pub(super) struct Facts<'a> {
    pub(super) now: Instant,
    pub(super) part: Part,
    pub(super) clock: &'a Clock,
    pub(super) state: &'a GameState,
    pub(super) peers: &'a Peers,
}

/// The players of the game, as this one knows them.
#[derive(Clone, Debug)]
pub(super) struct Membership {
    me: PlayerId,
    /// This player's profile. The state may lose it if a host fills the state with others.
    profile: StampedProfile,
    /// This player's request to join, once the shell has signed it.
    request: Option<SignedBy>,
    /// The code that new players must know, and former ones: that of the invitation with which this page was
    /// opened, or those of the latest stage that changed them.
    codes: InviteCodes,
    /// Whether this player was in the game with another version of the page, whose state this one can't read.
    has_old_state: bool,
    presence: Presence,
    absences: Absences,
    awaited: Awaited,
    /// As the host: the removals that wait for their signatures, each with the term in which it was ordered.
    removals: Vec<(PlayerId, Term)>,
    /// The hosts that this session or the saved one has followed. Any of them may have removed this player.
    followed: GSet<PlayerId>,
}

impl Membership {
    pub(super) fn new(
        me: PlayerId,
        profile: Profile,
        code: InviteCode,
        has_old_state: bool,
    ) -> Self {
        Self {
            me,
            profile: StampedProfile { stamp: 0, profile, signed_by: None },
            request: None,
            codes: InviteCodes::new(code),
            has_old_state,
            presence: Presence::default(),
            absences: Absences::new(),
            awaited: Awaited::default(),
            removals: Vec::new(),
            followed: GSet::new(),
        }
    }

    /// Goes on with the state of an earlier page, the players who were connected then, and the hosts it had followed.
    pub(super) fn restore(
        &mut self,
        state: &GameState,
        connected: Vec<PlayerId>,
        followed: Vec<PlayerId>,
    ) {
        self.presence = Presence::new(connected);
        let last = state.host_term().map(|term| term.host.player);
        last.into_iter().chain(followed).for_each(|host| self.record_host(host));
        // The invitation with which the page was opened may be older than the state, or newer.
        let invited_with = self.codes.present();
        self.codes = self.known_codes(state);
        self.codes.learn(invited_with);
    }

    /// Saves the session if a save is due, and otherwise schedules a wake-up for it. A newcomer has nothing to save.
    pub(super) fn save_if_due(&self, game: GameId, facts: &Facts, out: &mut Outbox) {
        let Some(due) = out.saving.next_save(facts.now) else { return };
        if !facts.state.is_member(self.me) {
            return;
        } else if due > facts.now {
            return out.wake_at(due);
        }
        let saved = Saved {
            format: FORMAT,
            game,
            player: self.me,
            now: facts.clock.game(facts.now),
            state: facts.state.whole(),
            presence: self.presence.players().to_vec(),
            followed: self.followed.iter().copied().collect(),
        };
        out.command(Command::Save(saved.encode()));
        out.saving.record_save(facts.now);
    }

    /// Whether a new session hosts without looking for a host: its player makes the game, or returns to a
    /// game in which it was alone.
    pub(super) fn is_alone_at_start(&self, opening: Opening, state: &GameState) -> bool {
        // A player is not returning if it never got into the game, or was reloaded before it learned the members.
        let knows_host = state.host_term().is_some_and(|term| state.remembers(term.host.player));
        let is_returning = state.is_member(self.me) && knows_host;
        // The others may have gone on with the new version of the page.
        let is_founder = opening == Opening::Create && !self.has_old_state;
        // The player who replaced the invitation may be there.
        let has_new_invitation = self.codes != self.known_codes(state);
        (is_founder || is_returning) && self.presence.is_alone(self.me) && !has_new_invitation
    }

    pub(super) const fn has_old_state(&self) -> bool {
        self.has_old_state
    }

    pub(super) const fn presence(&self) -> &Presence {
        &self.presence
    }

    /// For how long a player was away before a round began here.
    pub(super) fn away(&self, player: PlayerId, span: Span) -> Duration {
        self.absences.away(player, span)
    }
}

/// Invite codes.
impl Membership {
    pub(super) const fn codes(&self) -> &InviteCodes {
        &self.codes
    }

    /// The codes according to the latest stage.
    pub(super) fn known_codes(&self, state: &GameState) -> InviteCodes {
        state.stage().map_or(self.codes, |record| record.invite_codes)
    }

    /// Adopts the stage's invite codes if they differ from `before`, the codes of the previous stage.
    pub(super) fn follow_codes(&mut self, before: Option<InviteCodes>, state: &GameState) {
        if let Some(record) = state.stage().filter(|it| Some(it.invite_codes) != before) {
            self.codes = record.invite_codes;
        }
    }

    /// As the host: new players must know another code from now on.
    pub(super) fn replace_invitation(&mut self, identity: &Identity, part: Part, out: &mut Outbox) {
        if !part.is_host() {
            return;
        }
        protocol::join_code::replace_link(&mut self.codes, identity.game, &identity.secret);
        // A host that came back with the former code would refuse everybody.
        out.saving.save_at_once();
    }
}

/// The host's part.
impl Membership {
    /// This player claims a term. Returns its first delta: the term, its own membership if it has none yet, and the
    /// lobby if the game has just been made.
    pub(super) fn begin_hosting(&mut self, now: Instant, term: Term, state: &GameState) -> Delta {
        let former = state.host_term().map(|term| term.host.player);
        let connected = self.presence.players().iter().copied().filter(|&it| Some(it) != former);
        self.awaited = Awaited::new(connected.collect(), now);
        self.removals.clear();
        // A host that returns by an old invitation does not make it valid again.
        self.codes = self.known_codes(state);
        let mut delta = Delta { claim: Some(Claim { term, signed_by: None }), ..Delta::default() };
        if !state.is_member(self.me) {
            delta.members.push(Member {
                player: self.me,
                seat: state.next_seat(),
                request: self.request,
            });
        }
        if state.stage().is_none() {
            let round = RoundId { match_no: 1, round_no: 0 };
            let record = StageRecord::new(round, term, 0, Settings::default(), Stage::Lobby);
            delta.stage = Some(StageRecord { invite_codes: self.codes, ..record });
        }
        delta
    }

    /// Records a lost link. `peer` is the replica at its other end, if any, and whether that replica said goodbye.
    pub(super) fn record_lost_link(&mut self, peer: Option<(Replica, bool)>, part: Part) {
        if let (Some((guest, false)), Part::Host) = (peer, part) {
            self.record_loss(guest.player);
        }
    }

    /// A player was lost without a goodbye.
    pub(super) fn record_loss(&mut self, player: PlayerId) {
        self.awaited.record_loss(player);
    }

    /// Extends the wait for lost players by a span in which this page was deaf.
    pub(super) fn excuse(&mut self, span: Duration) {
        self.awaited.excuse(span);
    }

    /// The players for whom this host waits before it calls a stage by itself, and until when.
    pub(super) fn awaited(&self, now: Instant) -> Option<(&[PlayerId], Instant)> {
        self.awaited.awaited(now)
    }
}
