//! A room together with its application: all that a shell runs for one page.

use seesaw_protocol::application::ApplicationId;
use seesaw_protocol::time::Instant;

use crate::config::Config;
use crate::input::Input;
use crate::output::Output;
use crate::persistence::Saved;
use crate::room::{Application, Room};
use crate::status::Connection;

/// One page's session in a room, as the host or as a guest. See the [crate]'s example.
#[derive(Clone, Debug)]
pub struct Session<A> {
    room: Room,
    application: A,
}

impl<A: Application> Session<A> {
    /// A session that begins at `now`: it opens its address at the signalling server, and then hosts the room or looks
    /// for its host. `make` creates the application, from what an earlier page has saved if there is such a thing.
    pub fn new(
        config: Config,
        id: ApplicationId,
        now: Instant,
        make: impl FnOnce(Option<&Saved>) -> A,
    ) -> Self {
        let (room, application) = Room::open(config, id, now, make);
        Self { room, application }
    }

    /// Handles an input that happened at `now`. The time must not decrease from one call to the next.
    #[inline]
    pub fn handle_input(&mut self, now: Instant, input: Input) {
        self.room.handle_input(&mut self.application, now, input);
    }

    /// Lets the page's user act on the application or the room at `now`, and then does the work that follows from it.
    /// Returns `None` without calling `act` if the session has ended.
    pub fn act<T>(&mut self, now: Instant, act: impl FnOnce(&mut A, &mut Room) -> T) -> Option<T> {
        self.room.act(&mut self.application, now, act)
    }

    /// The next output: a command that the shell must carry out, or an event that it may show. The shell calls this
    /// until it gets `None`, after [`new`](Self::new), [`handle_input`](Self::handle_input) and [`act`](Self::act).
    #[inline]
    pub fn poll_output(&mut self) -> Option<Output> {
        self.room.outbox().poll()
    }

    /// When the session next wants an [`Input::Tick`] if nothing else happens; `None` once it has ended. It is later
    /// than the last input.
    #[must_use]
    #[doc(alias = "poll_timeout")]
    pub fn next_wake(&self) -> Option<Instant> {
        self.room.next_wake()
    }

    /// How this player is connected to the room.
    #[must_use]
    pub fn connection(&self) -> Connection {
        self.room.connection(&self.application)
    }

    /// The room.
    pub const fn room(&self) -> &Room {
        &self.room
    }

    /// The application.
    pub const fn application(&self) -> &A {
        &self.application
    }

    /// The application and the room, to be changed. Unlike [`act`](Self::act), this leaves all work that follows from
    /// the change to the next input.
    pub const fn parts_mut(&mut self) -> (&mut A, &mut Room) {
        (&mut self.application, &mut self.room)
    }
}
