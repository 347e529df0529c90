//! Routes each message that the room passes on to the owner that handles it. An owner that refuses a message returns
//! the reason, and the functions here pass it up to the room.

use seesaw_proof::chain::Element;
use seesaw_protocol::peer::Channel;
use seesaw_room::{Application as _, LinkId, Peer, RefusalReason, Relation, Room};

use super::game::Game;
use super::replication::{Origin, Screened, StartedOver, leads_to_host};
use crate::delta::{Delta, LiveCount, Section};
use crate::event::GameEvent;
use crate::guard::Delivery;
use crate::message::Message;
use crate::stage::StageTag;

/// `Err` has the reason for which an owner refuses a message.
type RoutingResult = Result<(), RefusalReason>;

impl Game {
    /// Checks a peer's message against its rate limit, its channel and the sender's role, and then handles it.
    pub(super) fn receive_message(
        &mut self,
        room: &mut Room,
        link: LinkId,
        channel: Channel,
        message: &mut Message,
    ) -> RoutingResult {
        if matches!(message, Message::Unknown) {
            return Ok(());
        }
        if !self.rate_limits.charge(link, message, &room.view()) {
            return Err(RefusalReason::Flood);
        }
        if message.channel() != channel {
            return Err(RefusalReason::OutOfPlace);
        }
        if !message.may_come_from(room.role().relation_to(link)) {
            return Ok(());
        }
        self.route_message(room, link, message)
    }

    /// Passes a peer's message to the owner that handles it.
    fn route_message(
        &mut self,
        room: &mut Room,
        link: LinkId,
        message: &mut Message,
    ) -> RoutingResult {
        let (view, out) = room.split();
        match message {
            Message::Delta(delta) => {
                self.receive_delta(room, Origin::unasked(link, Delivery::Control), delta)?;
            }
            Message::Counts { stage, counts } => {
                self.receive_counts(room, link, *stage, counts, &[])?;
            }
            Message::Broadcast { stage, proved, unproved } => {
                self.receive_counts(room, link, *stage, proved, unproved)?;
            }
            Message::Checksum(checksum) => {
                let started_over = self.replication.receive_checksum(link, *checksum, &view, out);
                self.resync_if_started_over(room, link, started_over);
            }
            Message::Digest(digest) => {
                let started_over = self.replication.receive_digest(link, digest, &view, out);
                self.resync_if_started_over(room, link, started_over);
            }
            Message::Pull { sections, everything } => {
                self.answer_pull(room, link, sections, *everything)?;
            }
            Message::Push { delta, last } => {
                let is_incumbent = room.is_incumbent_against(self, link);
                let origin =
                    self.replication.receive_push(link, *last, is_incumbent, &room.view())?;
                self.receive_delta(room, origin, delta)?;
            }
            Message::Presence(report) => {
                let now = view.now;
                room.receive_presence(self, &mut report.players);
                self.rounds.receive_votes(report);
                self.attendance.receive_report(report, now);
                self.join_code = report.join_code;
            }
            Message::Vote { pause, vote } => {
                self.run_rounds(room, |rounds, context, _| {
                    rounds.receive_vote(link, *pause, *vote, context)
                });
            }
            Message::Gesture(gesture) => {
                self.run_rounds(room, |rounds, context, _| {
                    rounds.receive_gesture(link, *gesture, context)
                });
            }
            Message::Gestures(gestures) => {
                self.run_rounds(room, |rounds, context, _| {
                    rounds.receive_gestures(gestures, context)
                });
            }
            Message::CountClosed { round, hash } | Message::Reveal { round, hash } => {
                self.with_rounds(room, |rounds, context, _| {
                    rounds.receive_seal_hash(link, *round, *hash, context);
                });
            }
            Message::Verdict(verdict) => self.rounds.finality_mut().receive_verdict(verdict, out),
            Message::GoingAway => self.receive_going_away(room, link),
            Message::Room(_) | Message::Unknown => {}
        }
        Ok(())
    }

    /// If a comparison has discarded this guest's state, pulls the host's state and merges this player's profile again.
    fn resync_if_started_over(
        &mut self,
        room: &mut Room,
        host_link: LinkId,
        started_over: Option<StartedOver>,
    ) {
        if let Some(started_over) = started_over {
            self.rounds.log.started_over(room.view().now);
            self.queue_event(room, GameEvent::StartedOver);
            started_over.pull().send(host_link, room.outbox());
            room.restore_profile(self);
        }
    }

    /// Answers a pull, or closes the link if the peer may not read the state.
    fn answer_pull(
        &mut self,
        room: &mut Room,
        link: LinkId,
        sections: &[Section],
        everything: bool,
    ) -> RoutingResult {
        let Some(parts) = self.replication.answer_pull(link, sections, everything, &room.view())
        else {
            room.close(self, link);
            return Ok(());
        };
        room.send_answer(link, parts.into_iter().map(Message::wrap).collect())
    }

    /// Handles counts from the live channel. The proved ones are checked and merged like any other delta.
    fn receive_counts(
        &mut self,
        room: &mut Room,
        link: LinkId,
        stage: StageTag,
        proved: &[(LiveCount, [Element; 2])],
        unproved: &[LiveCount],
    ) -> RoutingResult {
        let delta = self.replication.receive_counts(stage, proved, unproved, &room.view())?;
        let Some(mut delta) = delta else { return Ok(()) };
        let result = self.receive_delta(room, Origin::unasked(link, Delivery::Live), &mut delta);
        // The buffer is reused, even if the delta was refused.
        self.replication.give_back_delta(delta);
        result
    }

    /// Checks and merges a peer's delta, according to the peer's role. False proofs are charged to the peer.
    fn receive_delta(
        &mut self,
        room: &mut Room,
        origin: Origin,
        delta: &mut Delta,
    ) -> RoutingResult {
        let link = origin.link;
        match room.role().relation_to(link) {
            Relation::Guest => self.merge_from_guest(room, origin, delta),
            Relation::Host => self.merge_from_host(room, link, delta),
            Relation::Other if leads_to_host(link, &room.view()) => {
                // The host may leave before it can be asked again, so its presses count on a spare link too. Nothing
                // else does, because the room acts on a new term or a removal only if it comes on the followed link.
                delta.retain_rounds();
                self.merge_from_host(room, link, delta)
            }
            Relation::Other => self.merge_from_other(room, link, delta),
        }
    }

    /// Merges the counts of a peer on a standby link, or of one that has begun to host before this page knows it. That
    /// peer may be about to leave, with presses that no other page has.
    fn merge_from_other(
        &mut self,
        room: &mut Room,
        link: LinkId,
        delta: &mut Delta,
    ) -> RoutingResult {
        self.replication.screen_from_other(link, delta, &room.view());
        let has_false_proof = self.merge_delta(room, delta, Some(link));
        if has_false_proof {
            // The peer may hold other commitments than this page.
            room.charge_false_proofs(link)?;
        }
        Ok(())
    }

    /// As the host: merges the entries that the guest may write.
    fn merge_from_guest(
        &mut self,
        room: &mut Room,
        origin: Origin,
        delta: &mut Delta,
    ) -> RoutingResult {
        let is_waking = room.is_waking();
        let Screened { must_call_again, verdict } =
            self.replication.screen_from_guest(origin, delta, is_waking, &room.view());

        // A returning guest may report the stage of a partitioned group. The merge keeps only the greater of the two
        // groups' stages. The other one is saved first, because its players may have to be added to the round.
        let is_catch_up = origin.delivery == Delivery::CatchUp;
        let losing_stage = if is_catch_up {
            delta.stage.as_ref().min(self.replication.state().stage()).cloned()
        } else {
            None
        };
        let has_false_proof = self.merge_delta(room, delta, Some(origin.link));

        if is_catch_up {
            self.run_rounds(room, |rounds, context, _| {
                rounds.join_groups(losing_stage.as_ref(), context)
            });
        }
        if must_call_again {
            self.call_again(room);
        }

        if has_false_proof {
            room.charge_false_proofs(origin.link)?;
            // An answer and a rival host's delta include other players' entries, with which an honest peer may have been
            // deceived.
            let is_rival = room.view().peers.get(origin.link).is_some_and(Peer::claims_to_host);
            if !origin.delivery.answers_pull() && !is_rival {
                return Err(RefusalReason::FalseProof);
            }
        }
        verdict
    }

    /// As a guest: merges every entry of the host that can be true. Impossible entries are dropped and reported to the
    /// shell, but the link stays open. A false proof is refused.
    fn merge_from_host(
        &mut self,
        room: &mut Room,
        link: LinkId,
        delta: &mut Delta,
    ) -> RoutingResult {
        let has_lied_about_room = room.screen_from_host(self.state(), &mut delta.room);
        let (view, out) = room.split();
        let has_lied_about_game = self.replication.screen_from_host(delta, &view);
        if has_lied_about_room || has_lied_about_game {
            view.peers.report(link, RefusalReason::Impossible, out);
        }

        let has_false_proof = self.merge_delta(room, delta, Some(link));
        if delta.stage.is_some() {
            // The new stage may have ended a round in which this player still hides its last presses, so they are
            // revealed at once. If this guest compared states with the host first, the host would see equal states, and
            // would take the count without those presses as complete.
            let running_round = self.replication.state().round_span().map(|span| span.round);
            self.reveal_hidden_presses(room, running_round);
        }
        if has_false_proof { Err(RefusalReason::FalseProof) } else { Ok(()) }
    }
}
