//! One bot: it drives a session of the game, as the app's driver does, and presses keys.

use std::cell::RefCell;
use std::mem::replace;
use std::rc::Rc;

use game::stage::RoundId;
use game::{Action, Control, Phase, Session, Snapshot, StartGate, Writer};
use seesaw_protocol::profile::{COLOURS, Colour, Profile};
use seesaw_protocol::time::Instant;
use seesaw_room::engine::{Engine, Queued, Task};
use seesaw_room::{Connection, Ending, Input, LeadershipRole};
use tokio::sync::mpsc::{Receiver, UnboundedSender};
use tokio::time::sleep_until;

use crate::clock::Clock;
use crate::hands::Hands;
use crate::keys::KeyPair;
use crate::network::Network;
use crate::recorder::{Recorder, is_settled};
use crate::traffic::Meter;

/// How many inputs a player handles before it takes a snapshot and lets other tasks run.
const BATCH: usize = 64;

/// News of a player for its crowd.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum PlayerNews {
    /// It is in the game.
    Joined,
    /// A round has begun.
    Started { round: u8, rounds: u8 },
    /// It knows a round's result, or more of it than before.
    Result,
    /// The match is over. Unless it `is_settled`, presses may still arrive.
    Podium { is_settled: bool },
    /// Nobody hosts the game.
    HostAbsent,
    /// Its session is over.
    Ended(Ending),
}

/// A player.
pub(crate) struct Player {
    /// Its number among the bots of this process.
    pub(crate) number: usize,
    pub(crate) engine: Engine<Session>,
    pub(crate) meter: Meter,
    pub(crate) keys: KeyPair,
    pub(crate) network: Network,
    pub(crate) inputs: Receiver<Queued<Action>>,
    pub(crate) hands: Hands,
    pub(crate) clock: Clock,
    pub(crate) recorder: Rc<RefCell<Recorder>>,
    pub(crate) news: UnboundedSender<(usize, PlayerNews)>,
    /// If this bot hosts: the number of players at which it starts a match. With `None` it waits until people are
    /// ready.
    pub(crate) start_with: Option<usize>,
    /// Whether a person was ready to go on when the bot last looked.
    pub(crate) is_ready: bool,
    /// The latest news that the bot has sent to its crowd.
    pub(crate) told: Option<PlayerNews>,
}

impl Player {
    /// Plays until the session is over, and everything is closed.
    pub(crate) async fn run(mut self) {
        loop {
            self.carry_out();
            let now = self.clock.now();
            self.meter.follow_host(self.engine.session(), now);
            if !self.needs_snapshot(now) {
                self.wait().await;
                continue;
            }
            let snapshot = self.session().snapshot(now);
            self.look(now, &snapshot);
            if let Connection::Ended(ending) = snapshot.connection {
                // The tasks of the network must not wait for room in the queue.
                self.inputs.close();
                drop(self.inputs);
                self.network.close().await;
                let _ = self.news.send((self.number, PlayerNews::Ended(ending)));
                return;
            }
            if let Some(control) = self.wish(&snapshot) {
                self.handle(Queued::Action(Action::Control(control)));
                continue;
            }
            self.wait().await;
        }
    }

    /// Whether a snapshot could tell the bot anything of use. Snapshots would be most of a large crowd's work, and in the
    /// middle of a round they only serve to measure delays.
    fn needs_snapshot(&self, now: Instant) -> bool {
        let Some(round) = running_round(self.session(), now) else { return true };
        self.recorder.borrow().wants_snapshot(self.number, round)
    }

    /// Waits for something to happen, and handles it with everything else that has happened.
    async fn wait(&mut self) {
        let wakes = [self.engine.next_wake(), self.hands.next_wake()];
        // A session without a next wake has ended, which the next snapshot shows.
        let wake = wakes.into_iter().flatten().min().unwrap_or_else(|| self.clock.now());
        tokio::select! {
            Some(input) = self.inputs.recv() => {
                self.handle(input);
                for _ in 1..BATCH {
                    let Ok(input) = self.inputs.try_recv() else { break };
                    self.handle(input);
                }
            }
            () = sleep_until(self.clock.timer(wake)) => self.handle(Input::Tick.into()),
        }
        self.press();
    }

    fn handle(&mut self, queued: Queued<Action>) {
        let now = self.clock.now();
        match queued {
            Queued::Incoming(incoming) => {
                self.network.before_input(&incoming);
                self.engine.handle_input(now, incoming);
            }
            Queued::Action(action) => self.engine.act(now, |session| session.act(now, action)),
        }
        self.carry_out();
    }

    fn press(&mut self) {
        // The time goes on between two presses, and the round may be over.
        while let Some((round, direction, at)) =
            self.hands.press(self.engine.session(), self.clock.now())
        {
            // A busy process handles a press after it was due. That wait is no part of the game's delay.
            let made_at = self.clock.now();
            let before = self.session().writer(round).map(Writer::presses);
            self.handle(Queued::Action(Action::Press { direction, at }));
            // The report is about presses that get lost, not about those that Party or a twist excludes.
            let is_party = self.session().state().stage().is_some_and(|it| it.settings.party());
            let is_plain = !is_party && self.session().rule().is_none();
            if is_plain || self.session().writer(round).map(Writer::presses) != before {
                self.recorder.borrow_mut().record_press(self.number, round, made_at);
            }
        }
    }

    /// Carries out the engine's tasks, until it has none.
    fn carry_out(&mut self) {
        while let Some(transfer) = self.engine.poll_transfer() {
            self.meter.count(&transfer);
            match self.engine.complete(self.clock.now(), transfer) {
                Some(Task::Command(command)) => match self.keys.answer(&command) {
                    Some(answer) => self.engine.handle_input(self.clock.now(), answer.into()),
                    None => self.network.carry_out(command),
                },
                Some(Task::Frame { socket, channel, bytes }) => {
                    self.network.send_frame(socket, channel, bytes);
                }
                // The snapshot has everything that a bot wants to know.
                Some(Task::Event(_)) | None => {}
            }
        }
    }

    const fn session(&self) -> &Session {
        self.engine.session()
    }

    /// Records the snapshot, and sends any news to the crowd.
    fn look(&mut self, now: Instant, snapshot: &Snapshot) {
        let traffic = self.meter.traffic();
        self.recorder.borrow_mut().look(self.number, now, snapshot, traffic);
        let has_result =
            self.recorder.borrow_mut().look_at_results(self.number, self.session(), snapshot);
        let news = match &snapshot.phase {
            _ if snapshot.connection == Connection::HostAbsent => {
                return self.tell(PlayerNews::HostAbsent);
            }
            _ if !matches!(snapshot.connection, Connection::Connected { .. }) => return,
            Phase::Countdown { .. } | Phase::Playing { .. } => {
                PlayerNews::Started { round: snapshot.round, rounds: snapshot.settings.rounds() }
            }
            Phase::Result { .. } if has_result => PlayerNews::Result,
            Phase::Podium { .. } => PlayerNews::Podium { is_settled: is_settled(self.session()) },
            _ if self.told.is_none() => PlayerNews::Joined,
            _ => return,
        };
        // A result is sent repeatedly until the round is reported, because counts may still arrive.
        if self.told.as_ref() != Some(&news) || news == PlayerNews::Result {
            if self.told.is_none() && news != PlayerNews::Joined {
                self.tell(PlayerNews::Joined);
            }
            self.tell(news.clone());
            self.told = Some(news);
        }
    }

    fn tell(&self, news: PlayerNews) {
        // A crowd that is gone needs no news.
        let _ = self.news.send((self.number, news));
    }

    /// The bot's next action, if any: switching to a free character, starting the match as the host, or getting ready
    /// in a pause as soon as a person is ready.
    fn wish(&mut self, snapshot: &Snapshot) -> Option<Control> {
        if let Some(profile) = with_free_character(snapshot) {
            return Some(Control::Profile(profile));
        }
        let players = snapshot.players.iter().filter(|player| player.connected && player.plays);
        if snapshot.phase == Phase::Lobby
            && snapshot.start == StartGate::Ready
            && self.start_with.is_some_and(|wanted| players.clone().count() >= wanted)
        {
            return Some(Control::Start);
        }
        let recorder = self.recorder.borrow();
        let mut people = players.filter(|player| !recorder.has(player.id));
        let is_pause =
            matches!(snapshot.phase, Phase::Lobby | Phase::Result { .. } | Phase::Podium { .. });
        let is_ready = is_pause && people.any(|person| person.ready);
        let was_ready = replace(&mut self.is_ready, is_ready);
        (is_ready && !was_ready).then_some(Control::Ready(true))
    }
}

/// The round that the session plays at `now`; `None` outside of a round, and once the session has ended.
fn running_round(session: &Session, now: Instant) -> Option<RoundId> {
    let has_ended = session.leadership().role == LeadershipRole::Ended;
    if has_ended || !session.playing_time()?.contains(&session.room_time(now)) {
        return None;
    }
    Some(session.state().stage()?.round)
}

/// The bot's profile with another character, if a player who came earlier has the same one and another is free. The
/// lobby and the countdown list the players in order of arrival.
fn with_free_character(snapshot: &Snapshot) -> Option<Profile> {
    let is_listed_by_arrival = matches!(snapshot.phase, Phase::Lobby | Phase::Countdown { .. });
    let is_connected = matches!(snapshot.connection, Connection::Connected { .. });
    let me = snapshot.player(snapshot.me)?;
    let holder = |colour| snapshot.players.iter().find(|player| player.colour == colour);
    if !is_listed_by_arrival || !is_connected || holder(me.colour)?.id == me.id {
        return None;
    }
    let mut colours = (1..COLOURS).map(|step| Colour::from(u8::from(me.colour) + step));
    Some(Profile::new(me.name.clone(), colours.find(|&colour| holder(colour).is_none())?))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::time::Duration;

    use seesaw_protocol::name::Name;
    use sessions::Clients;

    use super::*;

    #[test]
    fn a_round_runs_from_the_countdown_until_its_end_or_until_the_bot_leaves() {
        let mut clients = Clients::connected(3);
        let running =
            |clients: &Clients, bot| running_round(clients.session(bot), clients.local(bot));
        clients.control(0, Control::Start);
        clients.pass(Duration::from_secs(1));
        assert_eq!(running(&clients, 1), None, "in the countdown");

        clients.pass(Duration::from_secs(5));
        assert_eq!(running(&clients, 1), Some(clients.snapshot(1).round_id()));

        clients.control(2, Control::Leave);
        assert_eq!(running(&clients, 2), None, "after leaving");

        clients.pass(Duration::from_secs(13));
        assert_eq!(running(&clients, 1), None, "after the round");
    }

    #[test]
    fn bots_with_the_same_character_all_get_their_own() {
        let mut clients = Clients::connected(6);
        for client in 0..6 {
            let name = Name::clean("Twin").unwrap();
            clients.control(client, Control::Profile(Profile::new(name, Colour::from(3))));
        }
        clients.pass(Duration::from_secs(1));
        for client in 0..6 {
            let wish = with_free_character(&clients.snapshot(client));
            assert_eq!(wish.is_some(), client > 0, "the first to come keeps its character");
            if let Some(profile) = wish {
                clients.control(client, Control::Profile(profile));
                clients.pass(Duration::from_secs(1));
            }
        }
        let players = clients.snapshot(0).players;
        let colours: BTreeSet<u8> = players.iter().map(|player| player.colour.into()).collect();
        assert_eq!(colours.len(), 6);
    }
}
