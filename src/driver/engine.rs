//! Connects the session to its backend and its alarm.

use game::{
    Caveats, Command, Config, Connection, Direction, Event, Input, Output, Session, Snapshot,
};
use protocol::delta::Profile;
use protocol::time::Instant;
use room::engine::{self, Driven, Task};
use room::transport::{Incoming, Transport, WebRtc};
use seesaw_yew::shell::platform::{self, Platform};
use seesaw_yew::shell::queue::Queued;

use crate::browser::alarm::Alarm;
use crate::browser::{address, clock};
use crate::driver::backend::Backend;
use crate::view_model::{Obstacle, Penalty, Reach, Scorecard, Statistics, Traffic};

/// A session with its backend and its alarm.
pub(super) struct Engine {
    inner: engine::Engine<Metered>,
    backend: Backend,
    alarm: Alarm,
}

impl Engine {
    pub(super) fn new(config: Config, backend: Backend, alarm: Alarm) -> Self {
        let transport = backend.online().map(|_| platform::transport(&config));
        let metered =
            Metered { session: Session::new(config, clock::now()), traffic: Traffic::default() };
        Self { inner: engine::Engine::new(metered, transport), backend, alarm }
    }

    pub(super) const fn backend(&self) -> &Backend {
        &self.backend
    }

    /// Handles an event from the browser, or an action of the player.
    pub(super) fn handle(&mut self, queued: Queued<Input>) {
        let now = clock::now();
        match queued {
            Queued::Incoming(incoming) => {
                if matches!(incoming, Incoming::Input(room::Input::Tick)) {
                    self.alarm.rang();
                }
                self.backend.before_input(now, &incoming);
                self.inner.handle_input(now, incoming);
            }
            Queued::Action(action) => self.inner.act(now, |it| it.handle(now, action)),
        }
    }

    /// Carries out all tasks of the session and collects its events, until the bots have no input for it.
    pub(super) fn settle(&mut self, events: &mut Vec<Event>) {
        loop {
            while let Some(task) = self.inner.poll_task(clock::now()) {
                events.extend(self.backend.carry_out(task));
            }
            let now = clock::now();
            let Some(input) = self.backend.poll_input(now) else { return };
            self.inner.act(now, |it| it.handle(now, input));
        }
    }

    /// Takes a press of the second person of a duel.
    pub(super) fn press_for_partner(&mut self, direction: Direction, at: Instant) {
        if let Backend::Practice(duel) = &mut self.backend {
            duel.press_for_partner(direction, at);
        }
    }

    pub(super) const fn set_busy(&mut self, is_busy: bool) {
        self.inner.session_mut().session.set_busy(is_busy);
    }

    pub(super) fn set_alarm(&mut self) {
        let wakes = [self.inner.next_wake(), self.backend.next_wake()];
        self.alarm.set(wakes.into_iter().flatten().min(), clock::now());
    }

    pub(super) fn online_mut(&mut self) -> Option<&mut Platform> {
        if let Backend::Online(online) = &mut self.backend { Some(online) } else { None }
    }

    /// The snapshot and the `Reach` to show. The transport notices a dead socket some seconds before the session does,
    /// so the snapshot's connection state is corrected from the transport.
    pub(super) fn look(&self, now: Instant) -> (Snapshot, Reach) {
        let session = &self.inner.session().session;
        let mut snapshot = session.snapshot(now);
        let penalty = session.fouls().map_or_else(Penalty::default, |fouls| Penalty {
            fouls: fouls.presses(),
            is_held: snapshot.since_start().and_then(|time| fouls.held_for(time)).is_some(),
        });
        let state = session.state();
        let scorecard = Scorecard::of(state, &snapshot);
        let Some(transport) = self.inner.transport() else {
            return (snapshot, Reach { penalty, scorecard, ..Reach::default() });
        };
        if let Connection::Connected { server } = &mut snapshot.connection {
            *server &= !transport.is_server_silent();
        }
        let is_undecided = session.is_result_provisional();
        let Caveats { missing, corrected, .. } = session.caveats();
        let with_name = |player| Some((player, state.profile(player)?.name.clone()));
        let missing = missing.into_iter().filter_map(with_name).collect();
        let mut linked = transport.links().filter_map(|(link, _)| session.linked_replica(link));
        let has_display =
            linked.any(|peer| state.profile(peer.player).is_some_and(Profile::is_display));
        let obstacle = if session.met_other_application() {
            Some(Obstacle::OtherApplication)
        } else {
            obstacle(transport)
        };
        (
            snapshot,
            Reach { obstacle, is_undecided, missing, corrected, has_display, penalty, scorecard },
        )
    }

    pub(super) fn statistics(&self, at: Instant, frames: u64) -> Statistics {
        let Metered { session, traffic } = self.inner.session();
        let session = session.statistics(at);
        let online = self.backend.online().zip(self.inner.transport());
        let is_relayed =
            |&link: &_| online.is_some_and(|(it, transport)| it.is_relayed(transport, at, link));
        let relayed = session.links.iter().map(|link| link.link).filter(is_relayed).collect();
        Statistics { at, traffic: *traffic, frames, relayed, session }
    }
}

/// A session, and the count of what it has sent and received.
struct Metered {
    session: Session,
    traffic: Traffic,
}

impl Metered {
    fn handle(&mut self, now: Instant, input: Input) {
        if let Input::Received { channel, bytes, .. } = &input {
            self.traffic.receives(*channel, bytes.len());
        }
        self.session.handle_input(now, input);
    }
}

impl Driven for Metered {
    type Event = Event;

    fn handle_input(&mut self, now: Instant, input: room::Input) {
        self.handle(now, input.into());
    }

    fn poll_task(&mut self) -> Option<Task<Event>> {
        Some(match self.session.poll_output()? {
            Output::Event(event) => Task::Event(event),
            Output::Command(command) => {
                if let Command::Send { channel, bytes, .. } = &command {
                    self.traffic.sends(*channel, bytes.len());
                }
                Task::Command(command)
            }
        })
    }

    fn next_wake(&self) -> Option<Instant> {
        self.session.next_wake()
    }
}

/// The known reason why this page may fail to reach others, if any.
fn obstacle(transport: &Transport) -> Option<Obstacle> {
    match (transport.has_relay()?, transport.webrtc()) {
        (true, _) => None,
        (false, WebRtc::Silent | WebRtc::Missing) => Some(Obstacle::NoWebRtc),
        (false, WebRtc::Available) if address::wants_relay() => Some(Obstacle::RelayWanted),
        (false, WebRtc::Available) => Some(Obstacle::NoRelay),
    }
}
