//! The shell of each page: it stands between the session, its transport and the simulated browser.

use core::time::Duration;
use std::collections::VecDeque;

use game::{Command, Input};
use practice::IDEAL;
use protocol::peer::Channel;
use transport::{Incoming, Output};

use crate::environment::Environment;
use crate::event::{Delivery, Event};
use crate::ids::TabId;
use crate::program::Program;
use crate::scene::Scene;
use crate::tab::Kept;
use crate::violation::Violation;

/// The longest time that a browser takes to sign or to verify, in microseconds.
const SIGNATURE_US: u64 = 3_000;

/// The most by which a timer goes off late, in microseconds: the clock of a worker, and its message to the page.
const TIMER_LATE_US: u64 = 4_000;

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

    /// The session in a tab handles an input. What its transport has for it next goes to `inputs`.
    fn step_session(&mut self, tab: TabId, input: Input, inputs: &mut VecDeque<Input>);

    /// The page in a tab handles what has happened, even if it does not run.
    fn step(&mut self, tab: TabId, incoming: impl Into<Incoming>) {
        let now = self.scene().env.now();
        self.scene_mut().tabs[tab].handle_incoming(now, incoming.into());
        let mut inputs = VecDeque::new();
        self.drain_transport(tab, &mut inputs);
        self.step_all(tab, inputs);
    }

    /// The session in a tab handles these inputs, and all that its transport has for it after that.
    fn step_all(&mut self, tab: TabId, mut inputs: VecDeque<Input>) {
        while let Some(input) = inputs.pop_front() {
            self.step_session(tab, input, &mut inputs);
        }
        self.set_alarm(tab);
    }

    /// Hands a command to the transport in a tab.
    fn transmit(&mut self, tab: TabId, command: Command, inputs: &mut VecDeque<Input>) {
        let now = self.scene().env.now();
        self.scene_mut().tabs[tab].transmit(now, command);
        self.drain_transport(tab, inputs);
    }

    fn drain_transport(&mut self, tab: TabId, inputs: &mut VecDeque<Input>) {
        while let Some(output) = self.scene_mut().tabs[tab].poll_transport() {
            match output {
                Output::Input(input) => inputs.push_back(input),
                Output::Command(command) => self.carry_out_in_browser(tab, command),
                Output::Frame { socket, channel, bytes } => {
                    let Scene { env, tabs, signalling, .. } = self.scene_mut();
                    env.note(|| format!("{tab} ⇒ {socket:?} {channel:?} frame of {}", bytes.len()));
                    if channel == Channel::Live {
                        env.tally.relayed += 1;
                        tabs[tab].note_relayed(env.now());
                    }
                    signalling.send_frame(env, tab, socket, bytes);
                }
            }
        }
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
            }
            Command::Close { link } => connections.close(env, tab, link),
            Command::Save(bytes) => tabs[tab].save(bytes),
            command @ (Command::Sign { .. } | Command::Verify { .. }) => {
                let Some(answer) = IDEAL.answer(tabs[tab].key(), &command) else { return };
                let (life, input) = (tabs[tab].lives(), Box::new(answer));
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
            return self.step(tab, incoming);
        }
        let tabs = self.scene().tabs.len();
        match self.scene_mut().tabs[tab].keep(incoming, tabs) {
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
        for input in inbox {
            self.step(tab, input);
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

    /// The alarm of a tab goes off. If its session now wants to be woken later, it is set again.
    fn wake(&mut self, tab: TabId, ticket: u64) {
        let Scene { env, tabs, .. } = self.scene_mut();
        let page = &mut tabs[tab];
        if !page.take_alarm(ticket) {
            return;
        }
        if page.wakes_later(env.now()) {
            self.set_alarm(tab);
        } else {
            self.step(tab, Input::Tick);
        }
    }
}
