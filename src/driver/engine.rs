//! Connects the session to its backend and its alarm.

use game::{Caveats, Command, Connection, Direction, Event, Input, Output, Session, Snapshot};
use protocol::delta::Profile;
use protocol::time::Instant;
use room::transport::{Incoming, Transport, WebRtc};
use seesaw_yew::shell::online::Online;
use seesaw_yew::shell::queue::Queued;

use crate::browser::alarm::Alarm;
use crate::browser::{address, clock};
use crate::driver::backend::Backend;
use crate::view_model::{Obstacle, Penalty, Reach, Statistics, Traffic};

/// A session with its backend and its alarm.
pub(super) struct Engine {
    session: Session,
    backend: Backend,
    traffic: Traffic,
    alarm: Alarm,
}

impl Engine {
    pub(super) fn new(session: Session, backend: Backend, alarm: Alarm) -> Self {
        Self { session, backend, traffic: Traffic::default(), alarm }
    }

    pub(super) const fn backend(&self) -> &Backend {
        &self.backend
    }

    /// Passes an event from the browser through the backend to the session.
    pub(super) fn handle(&mut self, incoming: Queued<Input>) {
        if matches!(incoming, Queued::Incoming(Incoming::Input(room::Input::Tick))) {
            self.alarm.rang();
        }
        if let Some(input) = self.backend.handle(clock::now(), incoming) {
            self.handle_input(input);
        }
    }

    /// Carries out all commands of the session and collects its events, until the backend has no input for it.
    pub(super) fn settle(&mut self, events: &mut Vec<Event>) {
        loop {
            while let Some(output) = self.session.poll_output() {
                match output {
                    Output::Event(event) => events.push(event),
                    Output::Command(command) => self.carry_out(command),
                }
            }
            let Some(input) = self.backend.poll_input(clock::now()) else { return };
            self.handle_input(input);
        }
    }

    /// Takes a press of the second person of a duel.
    pub(super) fn press_for_partner(&mut self, direction: Direction, at: Instant) {
        if let Backend::Practice(duel) = &mut self.backend {
            duel.press_for_partner(direction, at);
        }
    }

    pub(super) const fn set_busy(&mut self, is_busy: bool) {
        self.session.set_busy(is_busy);
    }

    pub(super) fn set_alarm(&mut self) {
        let wakes = [self.session.next_wake(), self.backend.next_wake()];
        self.alarm.set(wakes.into_iter().flatten().min(), clock::now());
    }

    pub(super) fn online_mut(&mut self) -> Option<&mut Online> {
        if let Backend::Online(online) = &mut self.backend { Some(online) } else { None }
    }

    /// The snapshot and the `Reach` to show. The transport notices a dead socket some seconds before the session does,
    /// so the snapshot's connection state is corrected from the transport.
    pub(super) fn look(&self, now: Instant) -> (Snapshot, Reach) {
        let mut snapshot = self.session.snapshot(now);
        let penalty = self.session.fouls().map_or_else(Penalty::default, |fouls| Penalty {
            fouls: fouls.presses(),
            is_held: snapshot.since_start().and_then(|time| fouls.held_for(time)).is_some(),
        });
        let Some(online) = self.backend.online() else {
            return (snapshot, Reach { penalty, ..Reach::default() });
        };
        let (transport, state) = (online.transport(), self.session.state());
        if let Connection::Connected { server } = &mut snapshot.connection {
            *server &= !transport.is_server_silent();
        }
        let is_undecided = self.session.is_result_provisional();
        let Caveats { missing, corrected, .. } = self.session.caveats();
        let with_name = |player| Some((player, state.profile(player)?.name.clone()));
        let missing = missing.into_iter().filter_map(with_name).collect();
        let mut linked =
            transport.links().filter_map(|(link, _)| self.session.linked_replica(link));
        let has_display =
            linked.any(|peer| state.profile(peer.player).is_some_and(Profile::is_display));
        let obstacle = if self.session.met_other_application() {
            Some(Obstacle::OtherApplication)
        } else {
            obstacle(transport)
        };
        (snapshot, Reach { obstacle, is_undecided, missing, corrected, has_display, penalty })
    }

    pub(super) fn statistics(&self, at: Instant, frames: u64) -> Statistics {
        let session = self.session.statistics(at);
        let is_relayed =
            |&link: &_| self.backend.online().is_some_and(|it| it.is_relayed(at, link));
        let relayed = session.links.iter().map(|link| link.link).filter(is_relayed).collect();
        Statistics { at, traffic: self.traffic, frames, relayed, session }
    }

    fn handle_input(&mut self, input: Input) {
        if let Input::Received { channel, bytes, .. } = &input {
            self.traffic.receives(*channel, bytes.len());
        }
        self.session.handle_input(clock::now(), input);
    }

    fn carry_out(&mut self, command: Command) {
        if let Command::Send { channel, bytes, .. } = &command {
            self.traffic.sends(*channel, bytes.len());
        }
        self.backend.carry_out(command);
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
