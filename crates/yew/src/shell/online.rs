//! Carries out the commands of a session: with the transport, the browser's network beneath it, and the player's keys.

use std::rc::Rc;

use seesaw_protocol::id::RoomId;
use seesaw_protocol::time::Instant;
use seesaw_room::engine::Task;
use seesaw_room::transport::{Incoming, Output, Transport};
use seesaw_room::{Command, Config, Input, LinkId};

use super::clock;
use super::keys::KeyPair;
use super::platform::{self, Platform};

/// Everything that a session needs to reach other browsers. The session is saved for as long as the tab is open.
pub struct Online {
    transport: Transport,
    platform: Platform,
}

impl Online {
    /// Sets up the I/O, which passes each of its events to `on_incoming`. Marks this tab's identity as in use.
    pub fn new(
        config: &Config,
        storage_id: RoomId,
        keys: KeyPair,
        on_incoming: Rc<dyn Fn(Incoming)>,
    ) -> Self {
        Self {
            transport: platform::transport(config),
            platform: Platform::new(storage_id, keys, on_incoming),
        }
    }

    /// Carries out a command of the session.
    #[doc(alias = "execute")]
    pub fn carry_out(&mut self, command: Command) {
        if matches!(command, Command::Save(_) | Command::Sign { .. } | Command::Verify { .. }) {
            self.platform.carry_out::<()>(Task::Command(command));
        } else {
            self.transport.carry_out(clock::now(), command);
        }
    }

    /// Passes an event from the browser to the transport, and drops a link or socket that has closed.
    pub fn handle(&mut self, now: Instant, incoming: Incoming) {
        self.platform.before_input(&incoming);
        self.transport.handle_input(now, incoming);
    }

    /// Forwards the transport's outputs to the network until the transport yields an input for the session.
    pub fn poll_input(&mut self) -> Option<Input> {
        loop {
            let task = match self.transport.poll_output()? {
                Output::Input(input) => return Some(input),
                Output::Command(command) => Task::Command(command),
                Output::Frame { socket, channel, bytes } => Task::Frame { socket, channel, bytes },
            };
            self.platform.carry_out::<()>(task);
        }
    }

    /// Records that the page's user has acted. See [`Transport::record_action`].
    pub fn record_action(&mut self, now: Instant) {
        self.transport.record_action(now);
    }

    /// The transport.
    #[must_use]
    pub const fn transport(&self) -> &Transport {
        &self.transport
    }

    /// Whether a link goes through the server's relay or a TURN server. TURN is detected asynchronously, so that part
    /// of the result comes from a query that an earlier call has started.
    pub fn is_relayed(&self, now: Instant, link: LinkId) -> bool {
        self.platform.is_relayed(&self.transport, now, link)
    }

    /// Closes the network on `pagehide`, after the session has said goodbye.
    pub fn page_hides(&mut self) {
        self.platform.page_hides();
    }

    /// Call this when the page is restored from the back/forward cache. Returns the inputs that report the links and
    /// sockets that [`Self::page_hides`] has closed. Handle these inputs before any others.
    pub fn page_returns(&mut self) -> Vec<Input> {
        self.platform.page_returns()
    }
}
