//! One player's session in a game, as the host or as a guest.
//!
//! [`Session`] routes inputs, and orders the steps that concern several parts of its state, such as admitting a guest.
//! That state is divided among six *owners*. Each may read those before it in this list, and none sees the session:
//!
//! 1. [`connections`] has the sockets, and each link until its channels are open.
//! 2. [`peers`] knows who is at the other end of a link, and whether that player is still there.
//! 3. [`membership`] knows who is in the game, and who is connected.
//! 4. [`election`] decides who hosts.
//! 5. [`replication`] has the replicated state, and knows what each peer lacks of it.
//! 6. [`rounds`] handles presses, seals and pauses, and announces the stages if this player hosts.
//!
//! An owner puts commands for the shell into the [`outbox`], and returns whatever concerns other owners. This file
//! routes inputs and the passing of time. [`messages`] routes the messages of peers, and [`events`] routes what owners
//! return.

mod connections;
mod election;
mod events;
mod identity;
mod membership;
mod messages;
mod outbox;
mod page_lifecycle;
mod part;
mod peers;
mod persistence;
mod replication;
mod rounds;
mod snapshot;
mod statistics;
#[cfg(test)]
mod tests;

use alloc::collections::VecDeque;
use core::time::Duration;

use protocol::id::Replica;
use protocol::peer::Channel;
use protocol::stage::RoundId;
use protocol::time::{GameTime, Instant};

use crate::clock::Clock;
use crate::config::Config;
use crate::input::{Control, Input, LinkId};
use crate::output::Output;
use crate::party::{Fouls, Lights};
use crate::snapshot::{Caveats, Ending, Snapshot};
use crate::state::GameState;
use crate::writer::Writer;
use connections::Connections;
use election::{Election, Lost};
use identity::Identity;
use membership::Membership;
use outbox::Outbox;
use page_lifecycle::PageLifecycle;
use peers::{Peer, Peers};
use persistence::Start;
use replication::Replication;
use rounds::Rounds;
pub use statistics::{Leadership, LeadershipRole, LinkStatistics, SessionStatistics};

/// The election's rules for a claim, for the model check.
pub mod claims {
    pub use super::election::{Case, Position, Verdict, Via, judge};
}

/// A player's session in a game. See the [crate]'s example.
#[derive(Clone, Debug)]
pub struct Session {
    identity: Identity,
    /// The time of the present input.
    now: Instant,
    clock: Clock,
    page: PageLifecycle,
    connections: Connections,
    peers: Peers,
    membership: Membership,
    election: Election,
    replication: Replication,
    rounds: Rounds,
    /// The closed links that have not been reported to the election yet.
    lost: VecDeque<Lost>,
    outbox: Outbox,
}

impl Session {
    /// A session that begins at `now`: it opens its address at the signalling server, and then
    /// hosts the game or looks for its host.
    #[must_use]
    pub fn new(config: Config, now: Instant) -> Self {
        let (game, player) = (config.invitation.game, config.player());
        let me = Replica { player, incarnation: config.incarnation };
        let Start { saved, time, has_old_state } = Start::new(&config);
        let mut session = Self {
            identity: Identity { game, me, key: config.key, secret: config.secret },
            now,
            clock: Clock::set(now, time),
            page: PageLifecycle::new(now),
            connections: Connections::new(game, me, config.token, config.seed, now),
            peers: Peers::default(),
            membership: Membership::new(
                player,
                config.profile.clone(),
                config.invitation.code,
                has_old_state,
            ),
            election: Election::new(now),
            replication: Replication::new(player, saved.as_ref().map(|it| &it.state), now),
            rounds: Rounds::new(now),
            lost: VecDeque::new(),
            outbox: Outbox::default(),
        };
        if let Some(saved) = saved {
            session.membership.restore(session.replication.state(), saved.presence, saved.followed);
        }
        session.replication.sign_own_claim(&mut session.outbox);
        session.membership.sign_request(&mut session.outbox);
        session.set_profile(config.profile);
        if session.membership.is_alone_at_start(config.opening, session.state()) {
            session.elect(election::Input::Alone);
        }
        session.settle();
        session
    }

    /// Takes in what happened at `now`. Times must not fall from one call to the next.
    pub fn handle_input(&mut self, now: Instant, input: Input) {
        if self.election.ending().is_some() {
            return;
        }
        self.handle_time(now, &input);
        let is_live = matches!(input, Input::Received { channel: Channel::Live, .. });
        self.route_input(input);
        let may_wait = is_live
            && self.lost.is_empty()
            && self.with_replication(|it, facts, out| it.awaits_broadcast(facts, out.next_wake()));
        if !may_wait {
            self.settle();
        }
    }

    /// Says whether this player is in the middle of something else. When all others are ready, they wait for a busy
    /// host without [a deadline](crate::limits::HOST_PATIENCE). It takes effect with the next input.
    pub const fn set_busy(&mut self, is_busy: bool) {
        self.rounds.set_busy(is_busy);
    }

    /// The next output: a command that the shell must carry out, or an event that it may show.
    /// `None` once there are no more. The shell calls it until then after [`Session::new`] and
    /// after every input.
    pub fn poll_output(&mut self) -> Option<Output> {
        self.outbox.poll()
    }

    /// When the session next wants an [`Input::Tick`] if nothing else happens; `None` once it has
    /// ended. It is later than the last input.
    #[must_use]
    pub fn next_wake(&self) -> Option<Instant> {
        self.election.ending().map_or(self.page.next_wake(self.outbox.next_wake()), |_| None)
    }

    fn route_input(&mut self, input: Input) {
        let (now, state, out) = (self.now, self.replication.state(), &mut self.outbox);
        match input {
            Input::Tick => {}
            Input::Press { direction, at } => {
                self.play(|it, facts, out| it.press(direction, at, facts, out));
            }
            Input::Control(control) => self.handle_control(control),
            Input::Signalled { socket, envelope } => {
                match self.connections.handle_signal(now, socket, envelope, state, out) {
                    Some(connections::Event::Replaced) => self.stop(Some(Ending::Replaced)),
                    // After an ICE restart the peer may be about to time the link out, so ping it now.
                    Some(connections::Event::Answered(link)) => self.peers.probe(link),
                    Some(connections::Event::Beacon) => self.elect(election::Input::Beacon),
                    Some(connections::Event::Echo) => self.elect(election::Input::Echo),
                    None => {}
                }
            }
            Input::SocketClosed { socket } => self.connections.handle_socket_closed(now, socket),
            Input::Described { link, description } => {
                self.connections.handle_described(link, description, out);
            }
            Input::Gathered { link, candidate } => {
                self.connections.handle_gathered(link, candidate, out);
            }
            Input::LinkUp { link } => self.handle_link_up(link),
            Input::LinkDown { link } => self.handle_link_down(link),
            Input::Received { link, channel, bytes } => self.handle_received(link, channel, &bytes),
            Input::Signed { statement, signature } => self.handle_signed(statement, signature),
            Input::Verified { link, are_valid } => self.handle_verified(link, are_valid),
            Input::Congested { link } => self.replication.set_congested(link, true),
            Input::Drained { link } => self.replication.set_congested(link, false),
            Input::Unloading => {
                out.saving.mark_unsaved();
                self.stop(None);
            }
            Input::Resumed => {
                self.connections.retry(now);
                self.elect(election::Input::Resumed);
            }
        }
    }

    /// If the page was deaf or has slept, the silence of its peers proves nothing. In a sleep its clock may have stood
    /// still too.
    fn handle_time(&mut self, now: Instant, input: &Input) {
        self.now = now;
        let waking = self.page.record_call(now, self.outbox.next_wake(), input);
        if !waking.deaf_for.is_zero() {
            self.excuse(waking.deaf_for);
        }
        if waking.was_stopped {
            self.peers.forgive_silence(now);
            self.clock.resample();
        }
        if waking.is_late {
            self.connections.handle_sleep(now);
        }
        if waking.was_away {
            self.elect(election::Input::Woke);
        }
    }

    /// Extends every wait for a peer or the server by a span in which this page could not listen.
    fn excuse(&mut self, span: Duration) {
        self.connections.excuse(span);
        self.peers.excuse(self.now, span);
        self.membership.excuse(span);
        self.election.excuse(span);
        self.with_rounds(|it, facts, _| it.excuse(span, facts));
    }

    fn handle_control(&mut self, control: Control) {
        match control {
            Control::HandOver(player) => self.elect(election::Input::HandOver(player)),
            Control::ReplaceLink => {
                self.membership.replace_invitation(
                    &self.identity,
                    self.election.part(),
                    &mut self.outbox,
                );
                self.call_again();
            }
            Control::Remove(player) => {
                self.with_membership(|it, facts, out| it.order_removal(player, facts, out));
            }
            Control::Profile(chosen) => self.set_profile(self.membership.with_choice(chosen)),
            Control::Leave => self.stop(Some(Ending::Left)),
            Control::Ready(_)
            | Control::Hold
            | Control::React(_)
            | Control::Start
            | Control::Next
            | Control::Rematch(_)
            | Control::ToLobby
            | Control::EndMatch
            | Control::CloseDoor(_)
            | Control::Settings(_) => {
                self.play(|it, facts, out| it.handle_control(&control, facts, out));
            }
        }
    }

    /// Finishes the handling of an input: does all work that is due, and computes the next wake-up.
    ///
    /// The input and each step may close links. Only this function handles the consequences, and it does so before the
    /// next step reads who hosts and who is connected. Losing the host can make this player the host, which closes
    /// further links, so lost links go through a queue.
    fn settle(&mut self) {
        const STEPS: [fn(&mut Session); 5] = [
            Session::begin_settling,
            Session::close_overdue,
            Session::advance_election,
            Session::advance_rounds,
            Session::advance_announcements,
        ];
        for step in STEPS {
            self.collect_lost();
            while let Some(lost) = self.lost.pop_front() {
                self.route_lost(lost);
            }
            step(self);
            if self.election.is_stopped() {
                break;
            }
        }
        self.flush();
    }

    fn begin_settling(&mut self) {
        self.outbox.clear_wake();
        self.stop_if_removed();
        self.connections.close_lost_offers(&mut self.outbox);
    }

    fn close_overdue(&mut self) {
        self.peers
            .overdue(self.now, &self.connections)
            .into_iter()
            .for_each(|link| self.close(link));
    }

    fn advance_election(&mut self) {
        self.advance_links();
        for claim in self.with_election(|it, facts, out| it.due_claims(facts, out)) {
            self.elect(claim);
        }
        self.elect(election::Input::Tick);
    }

    fn advance_rounds(&mut self) {
        self.with_rounds(|it, facts, _| it.expire(facts));
        while let Some(event) = self.with_rounds(Rounds::poll) {
            self.route_rounds(event);
        }
        self.refuse_outdated();
    }

    fn advance_announcements(&mut self) {
        self.with_rounds(Rounds::advance_gestures);
        self.membership.advance(self.now, self.replication.state(), &mut self.outbox);
    }

    /// Emits the pending output: deltas, the saved session, and the commands for the sockets.
    fn flush(&mut self) {
        let game = self.identity.game;
        self.with_replication(Replication::flush);
        self.with_membership(|it, facts, out| it.save_if_due(game, facts, out));
        self.connections.advance_sockets(self.now, &mut self.outbox);
    }

    /// Sends the pings and checksums that are due.
    fn advance_links(&mut self) {
        let mut position = 0;
        while let Some(link) = self.peers.id_at(position) {
            let pace = self.with_election(|it, facts, _| it.pace(link, facts));
            self.peers.advance(self.now, link, pace, &mut self.outbox);
            if self.with_replication(|it, facts, out| it.is_comparison_due(link, facts, out)) {
                if self.with_membership(|_, facts, _| membership::repeats_report(facts)) {
                    self.send_presence(link);
                }
                self.replication.compare(self.now, link, &mut self.outbox);
            }
            position += 1;
        }
        let silent = |link| self.peers.silence(link);
        self.connections.advance_links(self.now, &silent, &mut self.outbox);
    }
}

/// Looking at a session.
impl Session {
    /// The data to show at `now`.
    #[must_use]
    pub fn snapshot(&self, now: Instant) -> Snapshot {
        self.view(now).snapshot()
    }

    /// The replicated state.
    #[must_use]
    pub fn state(&self) -> &GameState {
        self.replication.state()
    }

    /// This replica: the player and its incarnation.
    #[must_use]
    pub fn replica(&self) -> Replica {
        self.identity.me
    }

    /// This replica's own entries of a round, if it plays or has played that round. The entries may include presses
    /// that the state still lacks ([`crate::limits::HIDDEN_FINISH`]).
    #[must_use]
    pub fn writer(&self, round: RoundId) -> Option<&Writer> {
        self.rounds.writer(round)
    }

    /// The game's time, as this session estimates it.
    #[must_use]
    pub fn game_time(&self, now: Instant) -> GameTime {
        self.clock.game(now)
    }

    /// Whether this player hosts.
    #[must_use]
    pub fn is_host(&self) -> bool {
        self.election.part().is_host()
    }

    /// Whether the result or the podium of the [snapshot](Self::snapshot) may differ from what other pages show, because
    /// this page has not heard that these scores are final. A page should name no winner meanwhile.
    #[must_use]
    pub fn is_result_provisional(&self) -> bool {
        self.rounds.finality().is_provisional()
    }

    /// What the result or the podium lacks although it is final, and what has been corrected. Empty at other times.
    #[must_use]
    pub fn caveats(&self) -> Caveats {
        self.state()
            .stage()
            .map(|record| self.rounds.finality().caveats(record))
            .unwrap_or_default()
    }

    /// The traffic light of the round that is played or shown, if it is a final.
    #[must_use]
    pub fn lights(&self) -> Option<Lights> {
        let record = self.state().stage()?;
        Lights::of(self.identity.game, record.settings, record.round)
    }

    /// This player's presses on red, if it plays or has played the final that is shown.
    #[must_use]
    pub fn fouls(&self) -> Option<&Fouls> {
        self.lights().and(self.rounds.fouls(self.state().stage()?.round))
    }

    /// This session's knowledge of who hosts.
    #[must_use]
    pub fn leadership(&self) -> Leadership<'_> {
        self.view(self.now).leadership()
    }

    /// Whether there is an established link with a replica.
    #[must_use]
    pub fn is_linked_with(&self, replica: Replica) -> bool {
        self.peers.iter().any(|(_, peer)| peer.replica() == replica)
    }

    /// The replica at the other end of an established link.
    #[must_use]
    pub fn linked_replica(&self, link: LinkId) -> Option<Replica> {
        self.peers.get(link).map(Peer::replica)
    }

    /// The statistics at `now`.
    #[must_use]
    pub fn statistics(&self, now: Instant) -> SessionStatistics {
        self.view(now).statistics()
    }

    fn view(&self, now: Instant) -> snapshot::View<'_> {
        let Self { identity, connections, membership, election, replication, rounds, .. } = self;
        let facts = self.membership_facts(now);
        snapshot::View { facts, identity, connections, membership, election, replication, rounds }
    }
}

/// Helpers that call an owner with the facts that it may read, and with the outbox.
impl Session {
    fn membership_facts(&self, now: Instant) -> membership::Facts<'_> {
        let Self { clock, peers, .. } = self;
        membership::Facts { now, part: self.election.part(), clock, state: self.state(), peers }
    }

    fn with_membership<T>(
        &mut self,
        act: impl FnOnce(&mut Membership, &membership::Facts, &mut Outbox) -> T,
    ) -> T {
        let (part, state) = (self.election.part(), self.replication.state());
        let facts = membership::Facts {
            now: self.now,
            part,
            clock: &self.clock,
            state,
            peers: &self.peers,
        };
        act(&mut self.membership, &facts, &mut self.outbox)
    }

    fn with_election<T>(
        &mut self,
        act: impl FnOnce(&mut Election, &election::Facts, &mut Outbox) -> T,
    ) -> T {
        let facts = election::Facts {
            now: self.now,
            game: self.identity.game,
            me: self.identity.me,
            is_waking: self.page.is_waking(self.now),
            clock: &self.clock,
            state: self.replication.state(),
            numbers: self.replication.numbers(),
            connections: &self.connections,
            peers: &self.peers,
            membership: &self.membership,
        };
        act(&mut self.election, &facts, &mut self.outbox)
    }

    fn with_replication<T>(
        &mut self,
        act: impl FnOnce(&mut Replication, &replication::Facts, &mut Outbox) -> T,
    ) -> T {
        let Self { clock, peers, membership, .. } = self;
        let facts = replication::Facts {
            now: self.now,
            part: self.election.part(),
            clock,
            peers,
            membership,
        };
        act(&mut self.replication, &facts, &mut self.outbox)
    }

    fn with_rounds<T>(
        &mut self,
        act: impl FnOnce(&mut Rounds, &rounds::Facts, &mut Outbox) -> T,
    ) -> T {
        let (now, part, is_waking) =
            (self.now, self.election.part(), self.page.is_waking(self.now));
        let Self { identity, clock, peers, membership, replication, .. } = self;
        let has_server = self.connections.has_server();
        let facts = rounds::Facts {
            now,
            identity,
            part,
            is_waking,
            has_server,
            clock,
            peers,
            membership,
            replication,
        };
        act(&mut self.rounds, &facts, &mut self.outbox)
    }
}
