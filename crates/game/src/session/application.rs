//! The game as the application of a room: its answers to the room's questions, and its reactions to what happens there.

use alloc::vec::Vec;
use core::mem::take;

use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::limits::PLAYERS;
use seesaw_protocol::peer::{self, Channel, Present};
use seesaw_protocol::term::Term;
use seesaw_protocol::time::Instant;
use seesaw_room::{
    Application, Change, Checks, Conditions, LinkId, LobbyId, RefusalReason, Room, RoomState, Step,
};

use super::game::Game;
use super::rounds::Rounds;
use super::saved;
use crate::action::Control;
use crate::admission::Admission;
use crate::delta::Delta;
use crate::event::GameEvent;
use crate::limits;
use crate::message::{Entries, Message, Report};
use crate::settings::Settings;
use crate::stage::{RoundId, Stage, StageRecord};

impl Application for Game {
    fn state(&self) -> &RoomState {
        self.replication.state().room()
    }

    /// Tells the room what the current stage requires of it. During a round the game is urgent, which means that a lost
    /// host must be replaced quickly.
    fn conditions(&self) -> Conditions {
        let Some(record) = self.replication.state().stage() else { return Conditions::default() };
        Conditions {
            is_urgent: !record.stage.is_pause(),
            is_closed: record.is_door_closed(),
            needs_newcomers: matches!(record.stage, Stage::Lobby),
            newcomer_may_host: false,
            invite_codes: Some(record.invite_codes),
        }
    }

    fn lobby(&self) -> Option<LobbyId> {
        self.awaited_lobby().map(|lobby| LobbyId(lobby.match_no))
    }

    fn merge(&mut self, room: &mut Room, delta: &RoomDelta) {
        let (view, out) = room.split();
        self.replication.merge(&delta.clone().into(), None, &view, out);
    }

    fn receive(
        &mut self,
        room: &mut Room,
        link: LinkId,
        channel: Channel,
        message: &mut peer::Message,
    ) -> Result<(), RefusalReason> {
        match message {
            peer::Message::Data(data) => {
                self.receive_message(room, link, channel, &mut Message::from_data(data)?)
            }
            peer::Message::Delta(of_room, _) => {
                let entries = self.unverified.remove(&link).ok_or(RefusalReason::OutOfPlace)?;
                self.receive_message(room, link, channel, &mut entries.into_message(take(of_room)))
            }
            // The room has handled its other messages.
            _ => Ok(()),
        }
    }

    /// Passes a change in the room, such as a new link or a new role, to the owner that it concerns.
    fn handle_change(&mut self, room: &mut Room, change: Change<'_>) {
        let (view, out) = room.split();
        let replication = &mut self.replication;
        match change {
            Change::Linked(link) => {
                replication.add_link(link, &view);
                self.rate_limits.add_link(link, view.now);
            }
            Change::Unlinked(link) => {
                replication.remove_link(link);
                self.rate_limits.remove_link(link);
                self.unverified.remove(&link);
            }
            Change::Congestion { link, is_congested } => {
                replication.set_congested(link, is_congested);
            }
            Change::BecameHost(term) => self.begin_hosting(room, term),
            Change::BecameGuest(link) => replication.follow_host(view.now, link, out),
            Change::SteppedDown => replication.end_hosting(view.role, out),
            Change::Enrolled(link) => {
                replication.welcome_member(link, &view);
                if let Some(peer) = view.peers.get(link) {
                    self.attendance.record_newcomer(peer.player());
                }
            }
            Change::GuestArrived { link, was_member } => {
                self.handle_guest_arrival(room, link, was_member);
            }
            Change::GuestInherited { link, was_member } => {
                replication.set_catching_up(link, was_member);
                replication.send_digest(view.now, link, out);
            }
            Change::GuestWasRival(link) => replication.set_catching_up(link, true),
            Change::Presence { came, left } => {
                replication.record_presence(came, left, &view);
                if view.role.is_host() {
                    self.attendance.record_presence(came, left, replication.state(), &view);
                }
                if view.role.is_host() && !view.presence().is_report_postponed() {
                    // The room is about to report who is connected. The guests must have the profiles of the new
                    // arrivals before that report names them.
                    replication.flush_all_control(&view, out);
                }
            }
            Change::WasStalled(stalled_for) => {
                self.rate_limits.allow_backlog(view.now, stalled_for);
                self.with_rounds(room, |rounds, context, _| {
                    rounds.extend_deadlines(stalled_for, context);
                });
            }
            Change::Signed(statement, signed_by) => {
                self.attach_signature(room, statement, signed_by);
            }
            Change::Stopping => self.reveal_hidden_presses(room, None),
            Change::Leaving(link) => {
                replication.flush_reliably(link, view.role, out);
                self.send_going_away(room, link);
            }
        }
    }

    /// Does the game's part of one of the steps that the room runs after an input.
    fn advance(&mut self, room: &mut Room, step: Step) {
        match step {
            Step::Link(_) => {}
            Step::Decide => {
                self.compare_if_due(room);
                self.adopt_lobby(room);
                self.replace_invitation_after_removal(room);
                self.advance_rounds(room);
            }
            Step::Announce => self.with_rounds(room, Rounds::advance_gestures),
            Step::Flush => {
                let (view, out) = room.split();
                self.replication.flush(&view, out);
            }
        }
    }

    fn save(&mut self, _: Instant) -> (RoomDelta, Vec<u8>) {
        let state = self.replication.state().to_save();
        let data = saved::encode(&state, self.rounds.finality().labels());
        (state.room, data)
    }

    /// Lists the signatures of a delta's new commitments for the room to verify. Also reports the work of checking the
    /// delta's seals, in units of one signature check.
    fn read_entries(
        &mut self,
        link: LinkId,
        data: &[u8],
        checks: &mut Checks,
    ) -> Result<(), RefusalReason> {
        let delta = Entries::decode(data)?;
        let state = self.replication.state();
        let mut hash_count = 0_u32;
        for entries in &delta.rounds {
            let round = entries.round;
            for commitment in &entries.commitments {
                if !state.commitments(round, commitment.replica).contains(commitment) {
                    checks.add(
                        commitment.replica.player,
                        commitment.statement(round),
                        commitment.signed_by,
                    )?;
                }
            }
            for seal in &entries.seals {
                // Checking a seal takes one hash for each press that it newly declares unused.
                let newly_unused =
                    seal.unused.saturating_sub(state.unused_presses(round, seal.replica));
                hash_count = hash_count.saturating_add(newly_unused);
            }
        }

        let cost_in_signatures =
            usize::try_from(hash_count).unwrap_or(usize::MAX) / limits::HASHES_PER_SIGNATURE;
        checks.add_work(cost_in_signatures);
        self.unverified.insert(link, delta);
        Ok(())
    }

    /// Sends the presence report with who is ready and who is away, and then whether the scores are final.
    fn send_presence(&self, room: &mut Room, link: LinkId, players: Vec<Present>) {
        let state = self.replication.state();
        let report = Report {
            pause: state.stage().and_then(StageRecord::pause_id),
            ready: players
                .iter()
                .map(|present| self.rounds.is_ready(present.player, state))
                .collect(),
            away: self.away_report(room),
            awaits_host: self.rounds.awaits_host(state),
            join_code: self.join_code,
            players,
        };
        Message::Presence(report).send(link, room.outbox());
        self.send_verdict(room, link);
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

    /// Whether the room may postpone its steps after a live message until the next wake.
    fn can_wait(&self, room: &Room) -> bool {
        self.replication.awaits_broadcast(&room.view(), room.requested_wake())
    }
}

impl Game {
    /// Prepares the owners for hosting. A new game has no stage yet, so its first host opens the lobby.
    fn begin_hosting(&mut self, room: &mut Room, term: Term) {
        self.replication.begin_hosting();
        self.rounds.begin_hosting();
        self.stand_in_for_away_host(room);
        if self.replication.state().stage().is_none() {
            let round = RoundId { match_no: 1, round_no: 0 };
            let lobby = StageRecord::new(round, term, 0, Settings::default(), Stage::Lobby);
            let stage =
                Some(StageRecord { invite_codes: *room.view().membership.codes(), ..lobby });
            self.merge_delta(room, &Delta { stage, ..Delta::default() }, None);
        }
    }

    /// As the host: starts to compare states with a guest that has arrived.
    ///
    /// If the guest is a newcomer that makes the game crowded, this also closes the door. A game remembers a limited
    /// number of players, and somebody with the invitation could otherwise use them all up by joining repeatedly.
    fn handle_guest_arrival(&mut self, room: &mut Room, link: LinkId, was_member: bool) {
        self.with_rounds(room, |rounds, context, _| {
            rounds.begin_meeting_if_former_host(link, context);
        });
        let (view, out) = room.split();
        let is_pause_on_hold = self.rounds.is_pause_on_hold(self.replication.state());
        self.replication.allow_catch_up(link, was_member, is_pause_on_hold, &view);
        self.replication.send_digest(view.now, link, out);

        // The thresholds are `CROWDED` players, and each further `PLAYERS` in case the host reopens the door.
        let excess = self.state().remembered().checked_sub(limits::CROWDED);
        let is_at_threshold = excess.is_some_and(|excess| excess % PLAYERS == 0);
        if !was_member && is_at_threshold && !self.state().is_full() {
            self.queue_event(room, GameEvent::Crowded);
            self.handle_control(room, Control::Admit(Admission::Closed));
        }
    }

    /// Sends the checksums and digests that are due. A host first repeats its presence report, except during a round,
    /// when the report would only update the round-trip times.
    fn compare_if_due(&mut self, room: &mut Room) {
        loop {
            let (view, out) = room.split();
            let Some(link) = self.replication.poll_comparison_due(&view, out) else { return };
            // Otherwise the peer would pull the changes that still wait for their turn.
            self.replication.flush_control(link, out);
            let now = view.now;
            let repeats_presence = view.role.is_host()
                && !view.presence().is_report_postponed()
                && !self.replication.state().is_in_round();
            if repeats_presence {
                room.send_presence(self, link);
            }
            self.replication.send_summary(now, link, room.outbox());
        }
    }
}
