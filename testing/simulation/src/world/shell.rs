//! The shell of each page: it stands between the session, its transport and the simulated browser.

use core::time::Duration;
use std::collections::VecDeque;

use game::{Command, Input};
use practice::IDEAL;
use protocol::peer::Channel;
use transport::{Incoming, Output};

use super::World;
use crate::describe;
use crate::event::Event;
use crate::ids::TabId;
use crate::scene::Scene;

/// The longest time that a browser takes to sign or to verify, in microseconds.
const SIGNATURE_US: u64 = 3_000;

impl World<'_> {
    /// The page in a tab handles what has happened, even if it does not run.
    pub(crate) fn step(&mut self, tab: TabId, incoming: impl Into<Incoming>) {
        let now = self.scene.env.now();
        self.scene.tabs[tab].handle_incoming(now, incoming.into());
        let mut inputs = VecDeque::new();
        self.drain_transport(tab, &mut inputs);
        self.step_all(tab, inputs);
    }

    /// The session in a tab handles these inputs, and all that its transport has for it after that.
    pub(super) fn step_all(&mut self, tab: TabId, mut inputs: VecDeque<Input>) {
        while let Some(input) = inputs.pop_front() {
            self.step_session(tab, input, &mut inputs);
        }
        self.set_alarm(tab);
    }

    /// Checks a command of a session, and hands it on. What its transport has for the session goes to `inputs`.
    pub(super) fn carry_out(&mut self, tab: TabId, command: Command, inputs: &mut VecDeque<Input>) {
        self.scene.env.note(|| describe::command(tab, &command));
        let command = match command {
            Command::Send { link, channel, bytes } => {
                let checked = self.checkers.sends(&self.scene, tab, link, channel, &bytes);
                self.fail_on(checked);
                let bytes = self.byzantine.damage(&mut self.scene, tab, bytes.into_vec());
                Command::Send { link, channel, bytes: bytes.into() }
            }
            command => command,
        };
        self.transmit(tab, command, inputs);
    }

    /// Hands a command to the transport in a tab.
    pub(super) fn transmit(&mut self, tab: TabId, command: Command, inputs: &mut VecDeque<Input>) {
        let now = self.scene.env.now();
        self.scene.tabs[tab].transmit(now, command);
        self.drain_transport(tab, inputs);
    }

    fn drain_transport(&mut self, tab: TabId, inputs: &mut VecDeque<Input>) {
        while let Some(output) = self.scene.tabs[tab].poll_transport() {
            match output {
                Output::Input(input) => inputs.push_back(input),
                Output::Command(command) => self.carry_out_in_browser(tab, command),
                Output::Frame { socket, channel, bytes } => {
                    let Scene { env, tabs, signalling, .. } = &mut self.scene;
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
        let Scene { env, tabs, connections, signalling, .. } = &mut self.scene;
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
                if let Command::Sign { statement } = command {
                    self.checkers.signs(tabs[tab].player(), statement);
                }
                let Some(answer) = IDEAL.answer(tabs[tab].key(), &command) else { return };
                let (life, input) = (tabs[tab].lives(), Box::new(answer));
                let after = Duration::from_micros(env.rng.below(SIGNATURE_US));
                env.queue.after(after, Event::Signature { tab, life, input });
            }
        }
    }
}
