//! The loop between a session and its [`Transport`]. Pages, bots and the simulation all run their sessions with it.

use alloc::vec::Vec;

use seesaw_protocol::peer::Channel;
use seesaw_protocol::time::Instant;

use crate::input::{Input, SocketId};
use crate::output::{Command, Event, Output};
use crate::room::Application;
use crate::session::Session;
use crate::transport::{self, Incoming, Transport};

/// A session as an [`Engine`] drives it. The methods are those of [`Session`], but the events may be of any type.
pub trait Driven {
    /// What the session has to show.
    type Event;

    /// See [`Session::handle_input`].
    fn handle_input(&mut self, now: Instant, input: Input);

    /// See [`Session::poll_output`].
    fn poll_task(&mut self) -> Option<Task<Self::Event>>;

    /// See [`Session::next_wake`].
    #[doc(alias = "poll_timeout")]
    fn next_wake(&self) -> Option<Instant>;

    /// See [`Room::is_behind`](crate::Room::is_behind).
    fn is_behind(&self) -> bool;
}

/// Something that has happened, and waits for an [`Engine`].
#[derive(Clone, Debug, PartialEq)]
#[allow(clippy::large_enum_variant, reason = "it is moved into the queue, and out of it")]
pub enum Queued<A> {
    /// An input for the transport.
    Incoming(Incoming),
    /// The page's user has done something that only the application understands.
    Action(A),
}

impl<A> From<Input> for Queued<A> {
    fn from(input: Input) -> Self {
        Self::Incoming(input.into())
    }
}

/// Something for the shell to do.
#[derive(Clone, Debug, PartialEq)]
#[allow(clippy::large_enum_variant, reason = "it is moved once, to the shell that asked for it")]
pub enum Task<E> {
    /// Carry this out.
    Command(Command),
    /// Send a binary message on a signalling socket, as for [`transport::Output::Frame`].
    Frame {
        /// The socket, which is open.
        socket: SocketId,
        /// The channel whose message the frame carries.
        channel: Channel,
        /// The message.
        bytes: Vec<u8>,
    },
    /// Show this, if there is somewhere to show it.
    Event(E),
}

/// Something on its way between a session, its transport and the shell.
#[derive(Debug)]
pub enum Transfer<E> {
    /// From the transport to the session.
    Input(Input),
    /// From the session to the transport.
    Command(Command),
    /// From the session or the transport to the shell.
    Task(Task<E>),
}

/// A session with its transport.
///
/// After [`new`](Self::new), [`handle_input`](Self::handle_input) and [`act`](Self::act), the shell calls
/// [`poll_task`](Self::poll_task) until it gets `None`. It sends an [`Input::Tick`] at [`next_wake`](Self::next_wake).
#[derive(Debug)]
pub struct Engine<S> {
    session: S,
    transport: Option<Transport>,
}

impl<S: Driven> Engine<S> {
    /// Without a transport, inputs and commands pass through unchanged. That is for peers in the same process.
    pub const fn new(session: S, transport: Option<Transport>) -> Self {
        Self { session, transport }
    }

    /// Handles an input from the shell: for example a network event, a signature or a timer tick.
    pub fn handle_input(&mut self, now: Instant, incoming: Incoming) {
        match (&mut self.transport, incoming) {
            (Some(transport), incoming) => {
                transport.set_behind(self.session.is_behind());
                transport.handle_input(now, incoming);
            }
            (None, Incoming::Input(input)) => self.session.handle_input(now, input),
            // Only a transport uses the relay's frames.
            (None, Incoming::Frame { .. }) => {}
        }
    }

    /// Lets the page's user act on the session at `now`.
    pub fn act<T>(&mut self, now: Instant, act: impl FnOnce(&mut S) -> T) -> T {
        if let Some(transport) = &mut self.transport {
            // An overloaded page still gets its user's actions while its timers are delayed. The transport needs the
            // time of each action to detect such a stall, although it never sees the action itself.
            transport.record_action(now);
        }
        act(&mut self.session)
    }

    /// Passes commands and inputs between the session and the transport, until either has a task for the shell.
    pub fn poll_task(&mut self, now: Instant) -> Option<Task<S::Event>> {
        loop {
            let transfer = self.poll_transfer()?;
            if let Some(task) = self.complete(now, transfer) {
                return Some(task);
            }
        }
    }

    /// Takes the next input, command or task that waits in the session or the transport. The caller must pass it to
    /// [`complete`](Self::complete). A shell uses this pair of methods instead of [`poll_task`](Self::poll_task) in
    /// order to count or check each transfer.
    ///
    /// The session is drained first, so it gets its next input only after the transport has all the commands that
    /// resulted from the previous input.
    #[inline]
    pub fn poll_transfer(&mut self) -> Option<Transfer<S::Event>> {
        match self.session.poll_task() {
            Some(Task::Command(command)) => Some(Transfer::Command(command)),
            Some(task) => Some(Transfer::Task(task)),
            None => {
                let transport = self.transport.as_mut()?;
                transport.poll_output().map(Transfer::from)
            }
        }
    }

    /// Delivers a transfer from [`poll_transfer`](Self::poll_transfer) to the session or the transport. If the transfer
    /// is meant for the shell, returns it as a task. Without a transport, that includes every command.
    #[inline]
    pub fn complete(
        &mut self,
        now: Instant,
        transfer: Transfer<S::Event>,
    ) -> Option<Task<S::Event>> {
        match transfer {
            Transfer::Input(input) => self.session.handle_input(now, input),
            Transfer::Command(command) => match &mut self.transport {
                Some(transport) => transport.carry_out(now, command),
                None => return Some(Task::Command(command)),
            },
            Transfer::Task(task) => return Some(task),
        }
        None
    }

    /// When the session or the transport next wants an [`Input::Tick`].
    #[must_use]
    #[doc(alias = "poll_timeout")]
    pub fn next_wake(&self) -> Option<Instant> {
        let transport = self.transport.as_ref().and_then(Transport::next_wake);
        self.session.next_wake().into_iter().chain(transport).min()
    }

    /// Whether the server does not answer. The transport notices that some seconds before the session does.
    #[must_use]
    pub fn is_server_silent(&self) -> bool {
        self.transport.as_ref().is_some_and(Transport::is_server_silent)
    }

    /// The session.
    pub const fn session(&self) -> &S {
        &self.session
    }

    /// The session, for a change that causes no command. Anything else goes through [`act`](Self::act).
    pub const fn session_mut(&mut self) -> &mut S {
        &mut self.session
    }

    /// The transport, if there is one.
    pub const fn transport(&self) -> Option<&Transport> {
        self.transport.as_ref()
    }
}

impl<E> From<transport::Output> for Transfer<E> {
    #[inline]
    fn from(output: transport::Output) -> Self {
        match output {
            transport::Output::Input(input) => Self::Input(input),
            transport::Output::Command(command) => Self::Task(Task::Command(command)),
            transport::Output::Frame { socket, channel, bytes } => {
                Self::Task(Task::Frame { socket, channel, bytes })
            }
        }
    }
}

impl<A: Application> Driven for Session<A> {
    type Event = Event;

    fn handle_input(&mut self, now: Instant, input: Input) {
        self.handle_input(now, input);
    }

    fn poll_task(&mut self) -> Option<Task<Event>> {
        Some(match self.poll_output()? {
            Output::Command(command) => Task::Command(command),
            Output::Event(event) => Task::Event(event),
        })
    }

    fn next_wake(&self) -> Option<Instant> {
        self.next_wake()
    }

    fn is_behind(&self) -> bool {
        self.room().is_behind()
    }
}

#[cfg(test)]
mod tests {
    use delta_crdt::Max;

    use super::*;
    use crate::shared::Shared;
    use crate::testing::{SECOND, config};
    use crate::transport::WebRtc;
    use crate::{Connection, Opening};

    type Page = Engine<Session<Shared<Max<u8>>>>;

    /// Runs a page whose sockets all fail. Returns how many it has opened, and what it has saved last.
    fn run_without_server(page: &mut Page, until: Instant) -> (usize, Option<Vec<u8>>) {
        let mut now = Instant::default();
        let mut sockets = 0;
        let mut saved = None;
        loop {
            while let Some(task) = page.poll_task(now) {
                match task {
                    Task::Command(Command::OpenSocket { socket, .. }) => {
                        sockets += 1;
                        page.handle_input(now, Input::SocketClosed { socket }.into());
                    }
                    Task::Command(Command::Save(bytes)) => saved = Some(bytes),
                    _ => {}
                }
            }
            let Some(wake) = page.next_wake().filter(|&at| at < until) else {
                return (sockets, saved);
            };
            now = wake;
            page.handle_input(now, Input::Tick.into());
        }
    }

    #[test]
    fn a_newcomer_without_a_server_goes_on_trying_and_keeps_its_changes_over_a_reload() {
        for has_transport in [true, false] {
            let config = config(1, Opening::Join);
            let now = Instant::default();
            let transport = has_transport.then(|| Transport::new(&config, WebRtc::Available));
            let mut page = Page::new(Session::shared(config.clone(), "test", now), transport);

            page.act(now, |session| session.merge(now, &Max::new(5))).unwrap();
            let (sockets, saved) = run_without_server(&mut page, now + 60 * SECOND);
            assert_eq!(page.session().connection(), Connection::ReachingServer);
            assert!((15..40).contains(&sockets), "{sockets}");

            let config = crate::Config { incarnation: 1, saved, ..config };
            let reloaded = Page::new(Session::shared(config, "test", now), None);
            assert_eq!(reloaded.session().state(), &Max::new(5));
            assert_eq!(reloaded.session().connection(), Connection::ReachingServer);
        }
    }
}
