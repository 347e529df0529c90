//! One player's session in a game, as the host or as a guest.
//!
//! A [`Session`] is a [`room::Session`] whose application is the [`Game`]. The room knows the links, the members, the
//! host and the clock. The game divides its own state between two *owners*, which may read the room:
//!
//! 1. [`replication`] has the replicated state, and knows what each peer lacks of it.
//! 2. [`rounds`] handles presses, seals and pauses, and announces the stages if this player hosts. It may read
//!    `replication`.
//!
//! An owner puts its messages into the room's outbox, and returns whatever concerns the other owner. [`game`] routes
//! what the player does and what the owners return, [`application`] answers the room, and [`messages`] routes the
//! messages of peers.

mod application;
mod game;
mod messages;
mod replication;
mod rounds;
mod snapshot;
#[cfg(test)]
mod tests;

use protocol::application::ApplicationId;
use protocol::id::Replica;
use protocol::stage::RoundId;
use protocol::time::{GameTime, Instant};
use room::{Config, Leadership, LinkId, Peer, SessionStatistics};

use self::game::Game;
use crate::input::Input;
use crate::output::Output;
use crate::party::{Fouls, Lights};
use crate::snapshot::{Caveats, Snapshot};
use crate::state::GameState;
use crate::writer::Writer;

/// A player's session in a game. See the [crate]'s example.
#[derive(Clone, Debug)]
pub struct Session(room::Session<Game>);

impl Session {
    /// A session that begins at `now`: it opens its address at the signalling server, and then
    /// hosts the game or looks for its host.
    #[must_use]
    pub fn new(config: Config, now: Instant) -> Self {
        let me = config.player();
        Self(room::Session::new(config, ApplicationId::SEESAW, now, |saved| {
            Game::new(me, saved.map(|it| &it.state), now)
        }))
    }

    /// Takes in what happened at `now`. Times must not fall from one call to the next.
    pub fn handle_input(&mut self, now: Instant, input: Input) {
        match room::Input::try_from(input) {
            Ok(input) => self.0.handle_input(now, input),
            Err(action) => _ = self.0.act(now, |game, room| game.act(room, action)),
        }
    }

    /// Says whether this player is in the middle of something else. When all others are ready, they wait for a busy
    /// host without [a deadline](crate::limits::HOST_PATIENCE). It takes effect with the next input.
    pub const fn set_busy(&mut self, is_busy: bool) {
        self.0.parts_mut().0.rounds.set_busy(is_busy);
    }

    /// The next output: a command that the shell must carry out, or an event that it may show.
    /// `None` once there are no more. The shell calls it until then after [`Session::new`] and
    /// after every input.
    #[inline]
    pub fn poll_output(&mut self) -> Option<Output> {
        let (game, room) = self.0.parts_mut();
        game.poll_output(room)
    }

    /// When the session next wants an [`Input::Tick`] if nothing else happens; `None` once it has
    /// ended. It is later than the last input.
    #[must_use]
    pub fn next_wake(&self) -> Option<Instant> {
        self.0.next_wake()
    }
}

/// Looking at a session.
impl Session {
    /// The data to show at `now`.
    #[must_use]
    pub fn snapshot(&self, now: Instant) -> Snapshot {
        let Game { replication, rounds, .. } = self.game();
        let room = room::View { now, ..self.room() };
        snapshot::View { room, connection: self.0.connection().into(), replication, rounds }
            .snapshot()
    }

    /// The replicated state.
    #[must_use]
    pub fn state(&self) -> &GameState {
        self.game().replication.state()
    }

    /// This replica: the player and its incarnation.
    #[must_use]
    pub fn replica(&self) -> Replica {
        self.room().identity.me
    }

    /// This replica's own entries of a round, if it plays or has played that round. The entries may include presses
    /// that the state still lacks ([`crate::limits::HIDDEN_FINISH`]).
    #[must_use]
    pub fn writer(&self, round: RoundId) -> Option<&Writer> {
        self.game().rounds.writer(round)
    }

    /// The times at which this player plays the round that runs; `None` if it does not play. They differ from those of
    /// the stage only if its group has met a parted group that began the same round at another time.
    #[must_use]
    pub fn playing_time(&self) -> Option<core::ops::Range<GameTime>> {
        self.game().replication.own_span().map(|span| span.starts_at..span.ends_at)
    }

    /// The game's time, as this session estimates it.
    #[must_use]
    pub fn game_time(&self, now: Instant) -> GameTime {
        self.room().clock.shared(now)
    }

    /// Whether this player hosts.
    #[must_use]
    pub fn is_host(&self) -> bool {
        self.room().role.is_host()
    }

    /// Whether the session has ended because its invitation leads to a room of another application. The snapshot then
    /// shows [`Ending::Refused`](crate::Ending::Refused).
    #[must_use]
    pub fn met_other_application(&self) -> bool {
        self.0.room().ending() == Some(room::Ending::OtherApplication)
    }

    /// Whether the result or the podium of the [snapshot](Self::snapshot) may differ from what other pages show,
    /// because this page has not heard that these scores are final. A page should name no winner meanwhile.
    #[must_use]
    pub fn is_result_provisional(&self) -> bool {
        self.game().rounds.finality().is_provisional()
    }

    /// What the result or the podium lacks although it is final, and what has been corrected. Empty at other times.
    #[must_use]
    pub fn caveats(&self) -> Caveats {
        let finality = self.game().rounds.finality();
        self.state().stage().map(|record| finality.caveats(record)).unwrap_or_default()
    }

    /// The traffic light of the round that is played or shown, if it is a final.
    #[must_use]
    pub fn lights(&self) -> Option<Lights> {
        let record = self.state().stage()?;
        Lights::of(self.room().identity.room, record.settings, record.round)
    }

    /// This player's presses on red, if it plays or has played the final that is shown.
    #[must_use]
    pub fn fouls(&self) -> Option<&Fouls> {
        self.lights().and(self.game().rounds.fouls(self.state().stage()?.round))
    }

    /// This session's knowledge of who hosts.
    #[must_use]
    pub fn leadership(&self) -> Leadership<'_> {
        self.0.room().leadership()
    }

    /// Whether there is an established link with a replica.
    #[must_use]
    pub fn is_linked_with(&self, replica: Replica) -> bool {
        self.room().peers.iter().any(|(_, peer)| peer.replica() == replica)
    }

    /// The replica at the other end of an established link.
    #[must_use]
    pub fn linked_replica(&self, link: LinkId) -> Option<Replica> {
        self.room().peers.get(link).map(Peer::replica)
    }

    /// The statistics at `now`.
    #[must_use]
    pub fn statistics(&self, now: Instant) -> SessionStatistics {
        let is_congested = |link| self.game().replication.is_congested(link);
        self.0.room().statistics(now, self.state().room(), &is_congested)
    }

    const fn game(&self) -> &Game {
        self.0.application()
    }

    const fn room(&self) -> room::View<'_> {
        self.0.room().view()
    }
}
