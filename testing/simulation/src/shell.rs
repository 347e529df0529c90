//! The shell of each page. It connects the [engine](seesaw_room::engine) that real pages and bots run with the
//! simulated browser, and shows the world each transfer.

use core::time::Duration;

use game::Action;
use practice::IDEAL;
use seesaw_protocol::peer::Channel;
use seesaw_room::engine::{Driven, Queued, Task, Transfer};
use seesaw_room::transport::Incoming;
use seesaw_room::{Command, Input, SocketId};

use crate::describe;
use crate::environment::Environment;
use crate::event::{Delivery, Event};
use crate::ids::TabId;
use crate::observation::Change;
use crate::program::Program;
use crate::scene::Scene;
use crate::session_log;
use crate::tab::Kept;
use crate::violation::Violation;
use crate::workload::{Callback, Work, Workload};

/// The longest time that a browser takes to sign or to verify, in microseconds.
const SIGNATURE_US: u64 = 3_000;

/// The most by which a timer goes off late, in microseconds: the clock of a worker, and its message to the page.
const TIMER_LATE_US: u64 = 4_000;

/// What the sessions of a world have to show.
type EventOf<W> = <<W as Shell>::Program as Driven>::Event;

/// A world whose pages run one kind of session. The world steps the sessions and checks them. The provided methods are
/// the browser around each page.
pub(crate) trait Shell {
    type Program: Program;

    fn scene(&self) -> &Scene<Self::Program>;

    fn scene_mut(&mut self) -> &mut Scene<Self::Program>;

    /// Ends the run with this violation, unless one was found before.
    fn fail(&mut self, violation: Violation);

    /// Opens a page in a tab, unless one is open or the player has left.
    fn open_page(&mut self, tab: TabId);

    /// Closes the page of a tab. Its session gets no further input.
    fn close_page(&mut self, tab: TabId);

    /// The session in a tab handles an action of its user.
    fn handle_action(&mut self, tab: TabId, action: Action);

    /// The session in a tab handles what its transport has for it.
    fn handle_transfer(&mut self, tab: TabId, transfer: Transfer<EventOf<Self>>) -> Change;

    /// Checks a command on its way to the transport. A byzantine player may change the command.
    fn check_command(&mut self, tab: TabId, command: &mut Command);

    fn check_event(&mut self, tab: TabId, event: &EventOf<Self>);

    /// Checks a session that has given all the outputs of a change.
    fn check_session(&mut self, tab: TabId, change: Change);

    /// The page in a tab handles what has happened, even if it does not run.
    fn step(&mut self, tab: TabId, incoming: impl Into<Incoming>) {
        let now = self.scene().env.now();
        self.scene_mut().tabs[tab].handle_incoming(now, incoming.into());
        self.run_engine(tab, None);
    }

    /// Runs a callback of the page in a tab: at once, or on a slow page after those that already wait.
    #[inline]
    fn call_back(&mut self, tab: TabId, callback: Callback) {
        let Scene { env, tabs, .. } = self.scene_mut();
        let Some(workload) = tabs[tab].workload_mut() else {
            self.run_callback(tab, callback);
            return;
        };
        let is_first = workload.push(callback);
        if is_first {
            env.queue.after(Duration::ZERO, Event::Turn { tab });
        }
    }

    /// A slow page runs its oldest callback if it is free, and plans its next turn.
    fn take_turn(&mut self, tab: TabId) {
        let Scene { env, tabs, .. } = self.scene_mut();
        if let Some(callback) =
            tabs[tab].workload_mut().and_then(|workload| workload.pop(env.now()))
        {
            self.charge(tab, Work::Input);
            self.run_callback(tab, callback);
        }

        let Scene { env, tabs, .. } = self.scene_mut();
        if let Some(at) = tabs[tab].workload().and_then(Workload::next_turn) {
            env.queue.at(at, Event::Turn { tab });
        }
    }

    #[inline]
    fn run_callback(&mut self, tab: TabId, callback: Callback) {
        match callback {
            Callback::Incoming(incoming) => self.step(tab, incoming),
            Callback::Alarm { ticket } => self.wake(tab, ticket),
        }
    }

    /// Keeps the page in a tab busy, if it is a slow one.
    fn charge(&mut self, tab: TabId, work: Work) {
        let Scene { env, tabs, .. } = self.scene_mut();
        if let Some(workload) = tabs[tab].workload_mut() {
            workload.charge(env.now(), work);
        }
    }

    /// The page in a tab handles an action of its user, even if it does not run.
    fn act(&mut self, tab: TabId, action: Action) {
        if self.scene().tabs[tab].session().is_some() {
            self.count_step(tab, || format!("{tab} ← {action:?}"));
            self.handle_action(tab, action);
            self.run_engine(tab, Some(Change::Stepped));
        }
    }

    /// Runs the engine in a tab until it has nothing to do. `unchecked` is the last change of the session, as long as
    /// the world has not checked it.
    fn run_engine(&mut self, tab: TabId, mut unchecked: Option<Change>) {
        while let Some(transfer) = self.scene_mut().tabs[tab].poll_transfer() {
            self.note_session_log(tab);
            match transfer {
                Transfer::Command(mut command) => {
                    self.scene_mut().env.note(|| describe::command(tab, &command));
                    self.check_command(tab, &mut command);
                    self.transmit(tab, command);
                }
                Transfer::Task(Task::Command(command)) => self.carry_out_in_browser(tab, command),
                Transfer::Task(Task::Frame { socket, channel, bytes }) => {
                    self.send_frame(tab, socket, channel, bytes);
                }
                Transfer::Task(Task::Event(event)) => {
                    self.scene_mut().env.note(|| format!("{tab} shows {event:?}"));
                    self.check_event(tab, &event);
                }
                input => {
                    if let Some(change) = unchecked {
                        self.check_session(tab, change);
                    }
                    self.count_step(tab, || describe::input(tab, &input));
                    unchecked = Some(self.handle_transfer(tab, input));
                }
            }
        }
        self.note_session_log(tab);
        if let Some(change) = unchecked {
            self.check_session(tab, change);
        }
        self.set_alarm(tab);
    }

    /// In a replay, notes what the page in a tab has just logged.
    fn note_session_log(&mut self, tab: TabId) {
        let env = &mut self.scene_mut().env;
        if env.trace.is_verbose() {
            for line in session_log::take() {
                env.note(|| format!("{tab} logs {line}"));
            }
        }
    }

    fn count_step(&mut self, tab: TabId, describe: impl FnOnce() -> String) {
        let env = &mut self.scene_mut().env;
        env.tally.steps += 1;
        env.trace.mix(env.now().as_micros());
        env.trace.mix(tab.index() as u64);
        env.note(describe);
    }

    /// Hands a command to the transport in a tab.
    fn transmit(&mut self, tab: TabId, command: Command) {
        let now = self.scene().env.now();
        self.scene_mut().tabs[tab].complete(now, Transfer::Command(command));
    }

    fn send_frame(&mut self, tab: TabId, socket: SocketId, channel: Channel, bytes: Vec<u8>) {
        let Scene { env, tabs, signalling, .. } = self.scene_mut();
        env.note(|| format!("{tab} ⇒ {socket:?} {channel:?} frame of {}", bytes.len()));
        if channel == Channel::Live {
            env.tally.relayed += 1;
            tabs[tab].note_relayed(env.now());
        }
        signalling.send_frame(env, tab, socket, bytes);
        self.charge(tab, Work::Relay);
    }

    fn carry_out_in_browser(&mut self, tab: TabId, command: Command) {
        let Scene { env, tabs, connections, signalling, .. } = self.scene_mut();
        match command {
            Command::OpenSocket { socket, address, token } => {
                env.note(|| format!("{tab} ⇒ opens {socket:?}"));
                signalling.open(env, &tabs[tab], socket, address, token);
            }
            Command::CloseSocket { socket } => signalling.close(env, tab, socket),
            Command::Signal { socket, envelope } => signalling.send(env, tab, socket, envelope),
            Command::MakeOffer { link } => connections.make_offer(env, tab, link),
            Command::MakeAnswer { link, offer } => connections.make_answer(env, tab, link, &offer),
            Command::TakeAnswer { link, answer } => {
                connections.take_answer(env, tab, link, &answer);
            }
            Command::TakeCandidate { link, .. } => connections.take_candidate(env, tab, link),
            Command::Send { link, channel, bytes } => {
                connections.send(env, tab, link, channel, bytes.into_vec());
                self.charge(tab, Work::Send);
            }
            Command::Close { link } => connections.close(env, tab, link),
            Command::Save(bytes) => tabs[tab].save(bytes),
            command @ (Command::Sign { .. } | Command::Verify { .. }) => {
                let Some(answer) = IDEAL.answer(tabs[tab].key(), &command) else { return };
                let life = tabs[tab].lives();
                let input = Box::new(answer);
                let after = Duration::from_micros(env.rng.below(SIGNATURE_US));
                env.queue.after(after, Event::Signature { tab, life, input });
            }
        }
    }

    /// Gives an input to the session in a tab, if its page is still the one that was loaded as the
    /// `life`th.
    fn deliver_to_page(&mut self, tab: TabId, life: u16, input: Input) {
        if self.scene().tabs[tab].lives() == life {
            self.deliver(Delivery::new(tab, input));
        }
    }

    /// Gives an input to the session in a tab, now or once its page runs again.
    #[inline]
    fn deliver(&mut self, delivery: impl Into<Option<Delivery>>) {
        let Some(Delivery { tab, incoming }) = delivery.into() else { return };
        if self.scene().tabs[tab].running().is_some() {
            self.call_back(tab, Callback::Incoming(incoming));
        } else {
            self.keep(tab, Queued::Incoming(incoming));
        }
    }

    /// Keeps an input or an action until the page in a tab runs again.
    fn keep(&mut self, tab: TabId, queued: Queued<Action>) {
        let tabs = self.scene().tabs.len();
        match self.scene_mut().tabs[tab].keep(queued, tabs) {
            Kept::Waiting(count) => {
                let tally = &mut self.scene_mut().env.tally;
                tally.inbox = tally.inbox.max(count);
            }
            Kept::Overflow => self.fail(Violation::QueueOver { tab }),
            Kept::NoPage => {}
        }
    }

    /// The page of a tab runs again. With `resumed`, its session gets `Input::Resumed` first.
    fn run_again(&mut self, tab: TabId, resumed: bool) {
        let Some(inbox) = self.scene_mut().tabs[tab].run_again() else { return };
        if resumed {
            self.step(tab, Input::Resumed);
        }
        for queued in inbox {
            match queued {
                Queued::Incoming(incoming) => self.step(tab, incoming),
                Queued::Action(action) => self.act(tab, action),
            }
        }
        self.step(tab, Input::Tick);
    }

    fn set_alarm(&mut self, tab: TabId) {
        let Scene { env: Environment { queue, rng, .. }, tabs, .. } = self.scene_mut();
        let late = || Duration::from_micros(200 + rng.below(TIMER_LATE_US));
        if let Some(alarm) = tabs[tab].set_alarm(queue.now(), late) {
            queue.at(alarm.at, Event::Wake { tab, ticket: alarm.ticket });
        }
    }

    /// The alarm of a tab goes off. If its session now wants to be woken later, it is set again. A slow page gets the tick
    /// in any case, as in a browser, because the time at which it arrives shows the page its backlog.
    fn wake(&mut self, tab: TabId, ticket: u64) {
        let Scene { env, tabs, .. } = self.scene_mut();
        let page = &mut tabs[tab];
        if !page.take_alarm(ticket) {
            return;
        }
        if page.wakes_later(env.now()) && page.workload().is_none() {
            self.set_alarm(tab);
        } else {
            self.step(tab, Input::Tick);
        }
    }
}
