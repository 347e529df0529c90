//! The game as the application of a room: its answers to the room's questions, and its reactions to what happens there.

use alloc::vec::Vec;

use protocol::delta::Delta;
use protocol::extension::Feature;
use protocol::id::PlayerId;
use protocol::limits::PLAYERS;
use protocol::peer::{DecodeError, Message, Present};
use protocol::settings::Settings;
use protocol::stage::{RoundId, Stage, StageRecord, Term};
use room::{
    Application, Change, Checks, Conditions, LinkId, Received, RefusalReason, Room, RoomState, Step,
};

use super::game::Game;
use super::rounds::Rounds;
use crate::action::Control;
use crate::event::GameEvent;
use crate::limits;

impl Application for Game {
    fn state(&self) -> &RoomState {
        self.replication.state().room()
    }

    fn conditions(&self) -> Conditions {
        let Some(record) = self.replication.state().stage() else { return Conditions::default() };
        Conditions {
            is_urgent: !record.stage.is_pause(),
            is_closed: record.door_closed,
            needs_newcomers: matches!(record.stage, Stage::Lobby),
            newcomer_may_host: false,
            required_feature: record.settings.party().then_some(Feature::Party),
            invite_codes: Some(record.invite_codes),
        }
    }

    fn merge(
        &mut self,
        room: &mut Room,
        delta: &Delta,
        from: Option<LinkId>,
    ) -> Result<(), RefusalReason> {
        let (view, out) = room.split();
        let is_refuted = self.replication.merge(delta, from, &view, out);
        if is_refuted { Err(RefusalReason::FalseProof) } else { Ok(()) }
    }

    fn receive(
        &mut self,
        room: &mut Room,
        link: LinkId,
        received: Received<'_>,
    ) -> Result<(), RefusalReason> {
        match received {
            Received::Message(message) => self.route_message(room, link, message),
            Received::Notice(notice) => {
                self.route_notice(room, link, notice);
                Ok(())
            }
            // Everything that the game sends has a message of its own.
            Received::Data(..) => Err(DecodeError::Malformed.into()),
        }
    }

    fn handle_change(&mut self, room: &mut Room, change: Change<'_>) {
        let (view, out) = room.split();
        let replication = &mut self.replication;
        match change {
            Change::Linked(link) => replication.add(link, &view),
            Change::Unlinked(link) => replication.remove(link),
            Change::Congestion { link, is_congested } => {
                replication.set_congested(link, is_congested);
            }
            Change::BecameHost(term) => self.begin_hosting(room, term),
            Change::BecameGuest(link) => replication.follow(view.now, link, out),
            Change::SteppedDown => replication.end_hosting(view.role, out),
            Change::Enrolled(link) => replication.welcome(link, &view),
            Change::GuestArrived { link, was_member } => self.admit(room, link, was_member),
            Change::GuestInherited { link, was_member } => {
                replication.set_catching_up(link, was_member);
                replication.send_digest(view.now, link, out);
            }
            Change::GuestWasRival(link) => replication.set_catching_up(link, true),
            Change::Presence { came, left } => {
                replication.record_presence(came, left, &view);
                if view.role.is_host() {
                    // The profiles of those who came must arrive before the report that names them.
                    replication.flush_at_once(&view, out);
                }
            }
            Change::WasDeaf(stalled_for) => {
                self.with_rounds(room, |rounds, context, _| {
                    rounds.extend_deadlines(stalled_for, context);
                });
            }
            Change::Signed(statement, signed_by) => {
                self.run_rounds(room, |rounds, _, _| rounds.sign(statement, signed_by));
            }
            Change::Stopping => self.reveal(room, None),
            Change::Leaving(link) => replication.flush_reliably(link, view.role, out),
        }
    }

    fn advance(&mut self, room: &mut Room, step: Step) {
        match step {
            Step::Link(link) => self.compare_if_due(room, link),
            Step::Decide => self.advance_rounds(room),
            Step::Announce => self.with_rounds(room, Rounds::advance_gestures),
            Step::Flush => {
                let (view, out) = room.split();
                self.replication.flush(&view, out);
            }
        }
    }

    fn save(&mut self) -> (Delta, Vec<u8>) {
        (self.replication.state().whole(), Vec::new())
    }

    /// Lists the signatures of a delta's new commitments for the room to verify, and adds the cost of checking its
    /// seals.
    fn add_checks(&self, delta: &Delta, checks: &mut Checks<'_>) -> Result<(), RefusalReason> {
        let held = self.replication.state();
        let mut hashes = 0_u32;
        for entries in &delta.rounds {
            let round = entries.round;
            for commitment in &entries.commitments {
                if !held.commitments(round, commitment.replica).contains(commitment) {
                    checks.add(
                        commitment.replica.player,
                        commitment.statement(round),
                        commitment.signed_by,
                    )?;
                }
            }
            for seal in &entries.seals {
                // Checking a seal takes one hash for each press that it newly declares unused.
                let newly_unused = seal.unused.saturating_sub(held.unused(round, seal.replica));
                hashes = hashes.saturating_add(newly_unused);
            }
        }

        let cost_in_signatures =
            usize::try_from(hashes).unwrap_or(usize::MAX) / limits::HASHES_PER_SIGNATURE;
        checks.add_work(cost_in_signatures);
        Ok(())
    }

    /// Sends the room's presence report with the players' votes filled in, and then whether the scores are final.
    fn send_presence(&self, room: &mut Room, link: LinkId, mut players: Vec<Present>) {
        let state = self.replication.state();
        for present in &mut players {
            present.ready = self.rounds.is_ready(present.player, state);
        }
        let pause = state.stage().and_then(StageRecord::pause_id);
        room.outbox().send(link, Message::Presence { pause, players });
        self.send_declaration(room, link);
    }

    /// The player's highest incarnation that has a count in the running round, or 0 if there is none.
    fn last_incarnation(&self, player: PlayerId) -> u16 {
        let state = self.replication.state();
        let Some(span) = state.round_span() else { return 0 };
        state
            .counts(span.round)
            .filter(|(replica, _)| replica.player == player)
            .map(|(replica, _)| replica.incarnation)
            .max()
            .unwrap_or(0)
    }

    fn can_wait(&self, room: &Room) -> bool {
        self.replication.awaits_broadcast(&room.view(), room.requested_wake())
    }
}

impl Game {
    /// Prepares the owners for hosting. A new game has no stage yet, so its first host opens the lobby.
    fn begin_hosting(&mut self, room: &mut Room, term: Term) {
        self.replication.begin_hosting();
        self.rounds.begin_hosting();
        if self.replication.state().stage().is_none() {
            let round = RoundId { match_no: 1, round_no: 0 };
            let lobby = StageRecord::new(round, term, 0, Settings::default(), Stage::Lobby);
            let stage =
                Some(StageRecord { invite_codes: *room.view().membership.codes(), ..lobby });
            room.merge(self, &Delta { stage, ..Delta::default() });
        }
    }

    /// As the host: compares states with a guest that has arrived. If a newcomer makes the game crowded, closes the
    /// door. That keeps places free for the players who get a new invitation.
    fn admit(&mut self, room: &mut Room, link: LinkId, was_member: bool) {
        self.with_rounds(room, |rounds, context, _| rounds.record_arrival(link, context));
        let (view, out) = room.split();
        let holds_pause = self.rounds.holds_pause(self.replication.state());
        self.replication.expect_news(link, was_member, holds_pause, &view);
        self.replication.send_digest(view.now, link, out);

        // The thresholds are `CROWDED` players, and each further `PLAYERS` in case the host reopens the door.
        let excess = self.state().remembered().checked_sub(limits::CROWDED);
        let is_at_threshold = excess.is_some_and(|excess| excess % PLAYERS == 0);
        if !was_member && is_at_threshold && !self.state().is_full() {
            self.report(room, GameEvent::Crowded);
            self.handle_control(room, Control::CloseDoor(true));
        }
    }

    /// Sends a checksum or a digest on a link, if one is due. A host repeats its presence report with it, except during
    /// a round: only the round-trip times would be new, and they can wait.
    fn compare_if_due(&mut self, room: &mut Room, link: LinkId) {
        let (view, out) = room.split();
        if !self.replication.is_comparison_due(link, &view, out) {
            return;
        }
        let now = view.now;
        if view.role.is_host() && !self.replication.state().is_in_round() {
            room.send_presence(self, link);
        }
        self.replication.compare(now, link, room.outbox());
    }
}
