//! One page's part in a room.
//!
//! [`Room`] routes inputs, and orders the steps that concern several parts of its state, such as admitting a guest.
//! That state is divided among four *owners*. Each may read those before it in this list, and none sees the room:
//!
//! 1. [`connections`] has the sockets, and each link until its channels are open.
//! 2. [`peers`](crate::peers) knows who is at the other end of a link, and whether that player is still there.
//! 3. [`membership`] knows who is in the room, and who is connected.
//! 4. [`election`] decides who hosts.
//!
//! An owner puts commands for the shell into the [`Outbox`], and returns whatever concerns other owners. This file
//! routes inputs and the passing of time. [`messages`] routes the messages of peers, and [`events`] routes what owners
//! return. [`application`] has the contract with an application, [`actions`] what one can do, and [`view`] what it can
//! read.

mod actions;
mod application;
mod events;
mod link_log;
mod messages;
mod view;

use alloc::collections::VecDeque;
use core::time::Duration;

use seesaw_proof::key::Secret;
use seesaw_protocol::application::ApplicationId;
use seesaw_protocol::id::Replica;
use seesaw_protocol::peer::Channel;
use seesaw_protocol::time::Instant;

use crate::clock::Clock;
use crate::conditions::Conditions;
use crate::config::Config;
use crate::connections::{self, Connections};
use crate::election::{self, Election, Lost};
use crate::identity::Identity;
use crate::input::Input;
use crate::logging::player_name;
use crate::membership::{self, Membership};
use crate::outbox::Outbox;
use crate::output::Command;
use crate::page_lifecycle::PageLifecycle;
use crate::peers::Peers;
use crate::persistence::{FORMAT, Saved, Start};
use crate::state::RoomState;
use crate::status::Ending;
use crate::terms::{self, Terms};
pub use application::{Application, Change, Step};
use link_log::LinkLog;
pub use view::View;

/// One page's connections, its knowledge of who is there and who hosts, and its estimate of the room's clock. A room
/// and its [`Application`] together are a session.
#[derive(Clone, Debug)]
pub struct Room {
    identity: Identity,
    /// The time of the present input.
    now: Instant,
    clock: Clock,
    page: PageLifecycle,
    pub(crate) connections: Connections,
    pub(crate) peers: Peers,
    pub(crate) membership: Membership,
    pub(crate) election: Election,
    terms: Terms,
    /// The closed links that have not been reported to the election yet.
    lost_links: VecDeque<Lost>,
    link_log: LinkLog,
    outbox: Outbox,
}

impl Room {
    /// Creates the two parts of a session; see [`Session::new`](crate::Session::new).
    pub(crate) fn open<A: Application>(
        config: Config,
        id: ApplicationId,
        now: Instant,
        make: impl FnOnce(Option<&Saved>) -> A,
    ) -> (Self, A) {
        let start = Start::new(&config);
        let mut app = make(start.saved.as_ref());
        let room = Self::new(&mut app, config, id, start, now);
        (room, app)
    }

    /// Creates the room, restores what an earlier page has saved, and starts to host or to search for the host.
    fn new(
        app: &mut dyn Application,
        config: Config,
        application: ApplicationId,
        start: Start,
        now: Instant,
    ) -> Self {
        let id = config.invitation.room;
        let player = config.player();
        let me = Replica { player, incarnation: config.incarnation };
        let Start { saved, time, has_old_state } = start;
        let term_rate = terms::rate(&app.conditions());
        let origin =
            if saved.is_some() { "from a saved session" } else { "without a saved session" };
        log::info!("starting as {}, {origin}", player_name(Some(&config.profile.name)));

        let mut room = Self {
            identity: Identity {
                room: id,
                application,
                me,
                key: config.key,
                secret: config.secret,
                link_secret: None,
            },
            now,
            clock: Clock::set(now, time),
            page: PageLifecycle::new(now),
            connections: Connections::new(id, me, config.token, config.seed, now),
            peers: Peers::default(),
            membership: Membership::new(
                player,
                config.profile.clone(),
                config.invitation.code,
                has_old_state,
            ),
            election: Election::new(term_rate, now),
            terms: Terms::new(term_rate, now),
            lost_links: VecDeque::new(),
            link_log: LinkLog::new(),
            outbox: Outbox::default(),
        };

        if let Some(saved) = saved {
            let codes = app.conditions().invite_codes;
            room.membership.restore(app.state(), codes, saved.presence, saved.followed);
            room.membership.restore_rejoined(saved.rejoined);
        }
        room.sign_own_claim(app.state());
        room.membership.sign_request(&mut room.outbox);
        room.set_profile(app, config.profile);

        let is_alone = room.with_membership(app, |membership, context, _| {
            membership.is_alone_at_start(config.opening, context)
        });
        if is_alone {
            room.elect(app, election::Input::Alone);
        }
        room.settle(app);
        room
    }

    /// Sets the secret that both ends of every link must know. Call this before the first input.
    pub(crate) fn set_link_secret(&mut self, secret: Option<Secret>) {
        self.identity.link_secret = secret;
    }

    /// Handles an input that happened at `now`. The time must not decrease from one call to the next.
    pub(crate) fn handle_input(&mut self, app: &mut dyn Application, now: Instant, input: Input) {
        if self.ending().is_some() {
            return;
        }

        self.handle_time(app, now, Some(&input));
        let is_live = matches!(
            input,
            Input::Received { channel: Channel::Live, .. } | Input::PathChanged { .. }
        );
        self.route_input(app, input);

        // Live messages are frequent, so the application may put off the work that follows them until the next wake-up.
        let can_wait = is_live && self.lost_links.is_empty() && app.can_wait(self);
        if !can_wait {
            self.settle(app);
        }
    }

    /// Lets the page's user act; see [`Session::act`](crate::Session::act).
    pub(crate) fn act<A: Application, T>(
        &mut self,
        app: &mut A,
        now: Instant,
        act: impl FnOnce(&mut A, &mut Self) -> T,
    ) -> Option<T> {
        if self.ending().is_some() {
            return None;
        }
        self.handle_time(app, now, None);
        let result = act(app, self);
        self.settle(app);
        Some(result)
    }

    /// Passes an input to the owner that handles it.
    fn route_input(&mut self, app: &mut dyn Application, input: Input) {
        let now = self.now;
        let out = &mut self.outbox;
        match input {
            Input::Tick => {}
            Input::Signalled { socket, envelope } => {
                match self.connections.handle_signal(now, socket, envelope, app.state(), out) {
                    Some(connections::Event::Replaced) => self.end(app, Ending::Replaced),
                    // After an ICE restart the peer may be about to time the link out, so ping it now.
                    Some(connections::Event::Answered(link)) => self.peers.probe(link),
                    Some(connections::Event::Beacon) => self.elect(app, election::Input::Beacon),
                    Some(connections::Event::Echo) => self.elect(app, election::Input::Echo),
                    None => {}
                }
            }
            Input::SocketClosed { socket } => self.connections.handle_socket_closed(now, socket),
            Input::ForeignServer => self.connections.record_foreign_server(),
            Input::NetworkChanged { socket } => self.connections.handle_new_network(now, socket),
            Input::Described { link, description } => {
                self.connections.handle_described(link, description, out);
            }
            Input::Gathered { link, candidate } => {
                self.connections.handle_gathered(link, candidate, out);
            }
            Input::LinkUp { link } => self.handle_link_up(app, link),
            Input::LinkDown { link } => self.handle_link_down(link),
            Input::PathChanged { link, is_relayed } => {
                // A peer can cause changes at will, so they count against its rate limit.
                match self.peers.charge_message(now, link, &self.connections) {
                    Ok(()) => self.peers.set_relayed(now, link, is_relayed),
                    Err(reason) => self.refuse(app, link, reason),
                }
            }
            Input::Received { link, channel, bytes } => {
                self.handle_received(app, link, channel, &bytes);
            }
            Input::Signed { statement, signature } => self.handle_signed(app, statement, signature),
            Input::Verified { link, are_valid } => self.handle_verified(app, link, are_valid),
            Input::Congested { link } | Input::Drained { link } => {
                let is_congested = matches!(input, Input::Congested { .. });
                app.handle_change(self, Change::Congestion { link, is_congested });
            }
            Input::Unloading => {
                out.mark_unsaved();
                self.stop(app, None);
            }
            Input::Resumed => {
                self.connections.retry(now);
                self.elect(app, election::Input::Resumed);
            }
        }
    }

    /// Advances the time to `now`, and corrects for a stall or a sleep since the last call: the silence of peers in
    /// that time proves nothing. `input` is `None` for an action of the user.
    fn handle_time(&mut self, app: &mut dyn Application, now: Instant, input: Option<&Input>) {
        self.now = now;
        self.advance_throttle(input);
        let timing = self.page.record_call(now, self.outbox.next_wake(), input);
        if !timing.stalled_for.is_zero() {
            self.extend_deadlines(app, timing.stalled_for);
        }
        if timing.may_have_missed_messages {
            self.peers.reset_silence(now);
            // The local clock may have stood still, which invalidates the earlier samples.
            self.clock.resample();
        }
        if timing.has_slept {
            self.connections.handle_sleep(now, self.page.was_last_sleep_brief());
            self.elect(app, election::Input::Slept);
        }
        if timing.was_away {
            self.elect(app, election::Input::Woke);
        }
    }

    /// Shows the [throttle](crate::throttle) an input, and from time to time the round trips of the links.
    fn advance_throttle(&mut self, input: Option<&Input>) {
        let role = self.election.role();
        let is_crowd = self.membership.presence().is_crowd();
        let wake = if role.is_host() && is_crowd { self.outbox.next_wake() } else { None };
        let throttle = &mut self.outbox.throttle;
        throttle.record_input(self.now, wake, matches!(input, Some(Input::Tick)));
        if !throttle.is_update_due() {
            return;
        }

        if role.is_host() {
            throttle
                .update_as_host(&mut self.peers.iter().map(|(_, peer)| peer.liveness().delays()));
        } else {
            let host = role.host_link().and_then(|link| self.peers.get(link));
            throttle.update_as_guest(host.map(|host| host.liveness().delays()), is_crowd);
        }
    }

    /// Extends every wait for a peer or the server by a span in which this page was stalled.
    fn extend_deadlines(&mut self, app: &mut dyn Application, span: Duration) {
        self.connections.extend_deadlines(span);
        self.peers.compensate_stall(self.now, span);
        self.membership.extend_deadlines(span);
        self.election.extend_deadlines(span);
        app.handle_change(self, Change::WasStalled(span));
    }

    /// Finishes the handling of an input: does all work that is due, and computes the next wake-up.
    ///
    /// The input and each step may close links. Only this function handles the consequences, and it does so before the
    /// next step reads who hosts and who is connected. Losing the host can make this player the host, which closes
    /// further links, so lost links go through a queue.
    pub(crate) fn settle(&mut self, app: &mut dyn Application) {
        const STEPS: [fn(&mut Room, &mut dyn Application); 5] = [
            Room::begin_settling,
            Room::close_overdue,
            Room::advance_election,
            Room::advance_application,
            Room::advance_announcements,
        ];
        for step in STEPS {
            self.collect_lost(app);
            while let Some(lost) = self.lost_links.pop_front() {
                self.route_lost(app, lost);
            }
            step(self, app);
            if self.election.is_stopped() {
                break;
            }
        }

        // Even a session that has stopped must save its last changes, and close its sockets.
        app.advance(self, Step::Flush);
        self.save_if_due(app);
        self.connections.advance_sockets(self.now, &mut self.outbox);
    }

    /// The first step of `settle`: resets the wake-up, ends the session if this player was removed, and abandons the
    /// offers whose socket is gone.
    fn begin_settling(&mut self, app: &mut dyn Application) {
        // The following steps request the wake-ups that are still needed.
        self.outbox.clear_wake();
        self.stop_if_removed(app);
        self.connections.close_lost_offers(&mut self.outbox);
    }

    /// Closes the links that have timed out.
    fn close_overdue(&mut self, app: &mut dyn Application) {
        for link in self.peers.overdue(self.now, &self.connections) {
            let cause = self.peers.timeout_cause(self.now, link, &self.connections);
            self.close_because(app, link, cause);
        }
    }

    /// Does the periodic work of each link, judges the postponed claims that are due, and gives the election its tick.
    fn advance_election(&mut self, app: &mut dyn Application) {
        let conditions = app.conditions();
        self.advance_links(app, &conditions);
        for claim in self.with_election(app.state(), &conditions, Election::due_claims) {
            self.elect(app, claim);
        }
        self.elect(app, election::Input::Tick);
    }

    /// Lets the application make its due changes.
    fn advance_application(&mut self, app: &mut dyn Application) {
        app.advance(self, Step::Decide);
    }

    /// Lets the application send its unreplicated messages, and announces the players who have come or left.
    fn advance_announcements(&mut self, app: &mut dyn Application) {
        self.send_postponed_presence(app);
        app.advance(self, Step::Announce);
        self.membership.advance(self.now, app.state(), &mut self.outbox);
    }

    /// Sends the pings that are due, gives the application its turn on each link, and restarts ICE on silent links.
    fn advance_links(&mut self, app: &mut dyn Application, conditions: &Conditions) {
        if let Some(host) = self.role().host_link() {
            self.peers.set_hosts_crowd(host, self.membership.presence().is_crowd());
        }

        // The loop uses an index, because it needs `&mut self` and must not allocate.
        let mut position = 0;
        while let Some(link) = self.peers.id_at(position) {
            let pace = self.with_election(app.state(), conditions, |election, context, _| {
                election.pace(link, context)
            });
            self.peers.advance(self.now, link, pace, &mut self.outbox);
            app.advance(self, Step::Link(link));
            position += 1;
        }

        let silence_of = |link| self.peers.silence(link);
        self.connections.advance_links(self.now, &silence_of, &mut self.outbox);
    }

    /// Saves the session if a save is due, and otherwise schedules a wake-up for it. A newcomer that depends on a host
    /// has nothing to save.
    fn save_if_due(&mut self, app: &mut dyn Application) {
        let Some(due) = self.outbox.saving.next_save(self.now) else { return };
        let player = self.identity.me.player;
        if !app.state().is_member(player) && !app.conditions().newcomer_may_host {
            return;
        }
        if due > self.now {
            self.outbox.wake_at(due);
            return;
        }

        let (state, data) = app.save(self.now);
        let saved = Saved {
            format: FORMAT,
            room: self.identity.room,
            player,
            now: self.clock.shared(self.now),
            state,
            presence: self.membership.presence().players().to_vec(),
            followed: self.membership.followed(),
            rejoined: self.membership.rejoined().to_vec(),
            data,
        };
        self.outbox.command(Command::Save(saved.encode()));
        self.outbox.saving.record_save(self.now);
    }
}

/// Helpers that call an owner with the context that it may read, and with the outbox.
impl Room {
    fn with_membership<T>(
        &mut self,
        app: &dyn Application,
        act: impl FnOnce(&mut Membership, &membership::Context, &mut Outbox) -> T,
    ) -> T {
        let context = membership::Context {
            now: self.now,
            role: self.election.role(),
            conditions: &app.conditions(),
            state: app.state(),
            peers: &self.peers,
        };
        act(&mut self.membership, &context, &mut self.outbox)
    }

    pub(crate) fn with_election<T>(
        &mut self,
        state: &RoomState,
        conditions: &Conditions,
        act: impl FnOnce(&mut Election, &election::Context, &mut Outbox) -> T,
    ) -> T {
        let context = election::Context {
            now: self.now,
            room: self.identity.room,
            me: self.identity.me,
            is_waking: self.page.is_waking(self.now),
            is_behind: self.is_behind(),
            clock: &self.clock,
            state,
            conditions,
            terms: &self.terms,
            connections: &self.connections,
            peers: &self.peers,
            membership: &self.membership,
        };
        act(&mut self.election, &context, &mut self.outbox)
    }
}
