//! One player's session in a game, as the host or as a guest.
//!
//! A [`Session`] is a [`Room`] whose application is the [`Game`]. The room knows the links, the members, the
//! host and the clock. The game divides its own state among three *owners*, which may read the room:
//!
//! 1. [`replication`] has the replicated state, and knows what each peer lacks of it.
//! 2. [`rounds`] handles presses, seals and pauses, and announces the stages if this player hosts. It may read
//!    `replication`.
//! 3. [`attendance`] knows who is away while the group waits for a match.
//!
//! An owner puts its messages into the room's outbox, and returns whatever concerns another owner. [`game`] routes
//! what the player does and what the owners return, [`application`] answers the room, and [`messages`] routes the
//! messages of peers.

mod application;
mod attendance;
mod game;
mod messages;
mod rate_limits;
mod replication;
mod rounds;
mod saved;
mod snapshot;
#[cfg(test)]
mod tests;

use seesaw_protocol::application::ApplicationId;
use seesaw_protocol::id::Replica;
use seesaw_protocol::join_code::JoinCode;
use seesaw_protocol::name::Name;
use seesaw_protocol::time::{Instant, RoomTime};
use seesaw_room::engine::{Driven, Task};
use seesaw_room::{
    Config, Connection, Echoes, Input, Leadership, LinkId, Peer, Room, SessionStatistics,
};

use self::game::Game;
use crate::action::Action;
use crate::event::GameEvent;
use crate::snapshot::{Away, Caveats, Snapshot};
use crate::stage::RoundId;
use crate::state::GameState;
use crate::twist::{Referee, Rule};
use crate::writer::Writer;

/// The id by which the game's pages recognise each other.
#[must_use]
pub fn application_id() -> ApplicationId {
    ApplicationId::named("seesaw")
}

/// A player's session in a game: a [`seesaw_room::Session`] whose application is the game. See the [crate]'s example.
#[derive(Clone, Debug)]
pub struct Session(seesaw_room::Session<Game>);

impl Session {
    /// A session that begins at `now`: it opens its address at the signalling server, and then
    /// hosts the game or looks for its host.
    #[must_use]
    pub fn new(mut config: Config, now: Instant) -> Self {
        let me = config.player();
        config.saved = config.saved.map(saved::upgrade);
        let mut session = seesaw_room::Session::new(config, application_id(), now, |saved| {
            Game::new(me, saved.map(saved::decode), now)
        });
        let (game, room) = session.parts_mut();
        game.sign_saved_commitments(room);
        Self(session)
    }

    /// Handles what the player did at `now`. A session that has ended ignores it.
    pub fn act(&mut self, now: Instant, action: Action) {
        self.0.act(now, |game, room| game.act(room, action));
    }

    /// From now on, a match that this player hosts begins only with [`Control::Start`](crate::Control::Start) or
    /// [`Control::Rematch`](crate::Control::Rematch). Otherwise the players' votes begin it too, which suits a host
    /// without a person, such as a bot.
    pub const fn require_start(&mut self) {
        let (game, _) = self.0.parts_mut();
        game.rounds.require_start();
    }

    /// When the session next wants an [`Input::Tick`] if nothing else happens; `None` once it has
    /// ended. It is later than the last input.
    #[doc(alias = "poll_timeout")]
    #[must_use]
    pub fn next_wake(&self) -> Option<Instant> {
        self.0.next_wake()
    }

    const fn room(&self) -> &Room {
        self.0.room()
    }

    const fn game(&self) -> &Game {
        self.0.application()
    }
}

impl Driven for Session {
    type Event = GameEvent;

    #[inline]
    fn handle_input(&mut self, now: Instant, input: Input) {
        self.0.handle_input(now, input);
    }

    #[inline]
    fn poll_task(&mut self) -> Option<Task<GameEvent>> {
        let (game, room) = self.0.parts_mut();
        game.poll_task(room)
    }

    fn next_wake(&self) -> Option<Instant> {
        self.next_wake()
    }

    #[inline]
    fn is_behind(&self) -> bool {
        self.room().is_behind()
    }
}

/// Looking at a session.
impl Session {
    /// The data to show at `now`.
    #[must_use]
    pub fn snapshot(&self, now: Instant) -> Snapshot {
        let Game { replication, rounds, .. } = self.game();
        let room = seesaw_room::View { now, ..self.room().view() };
        // A returning host would otherwise see an empty lobby, until it has its place and its guests back.
        let is_returning = self.room().is_returning_host() && self.room().ending().is_none();
        let connection = if is_returning { Connection::Reconnecting } else { self.0.connection() };
        let players = self.game().away_players(self.room());
        let host = self.game().away_host(self.room(), &players);
        let away = Away { players, host };
        snapshot::View { room, connection, replication, rounds, away: &away }.snapshot()
    }

    /// The person for whom a display waits while it hosts: one who is connected or away. `None` once all have left.
    #[must_use]
    pub fn expected_person(&self) -> Option<&Name> {
        let person = self.game().expected_person(self.room())?;
        Some(&self.state().profile(person)?.name)
    }

    /// The join code that the host has last said it holds. It may belong to an earlier invitation.
    #[must_use]
    pub const fn join_code(&self) -> Option<JoinCode> {
        self.game().join_code
    }

    /// Whether the signalling server returns a page's messages to itself.
    #[must_use]
    pub const fn echoes(&self) -> Echoes {
        self.room().echoes()
    }

    /// The replicated state.
    #[must_use]
    pub fn state(&self) -> &GameState {
        self.game().replication.state()
    }

    /// This replica: the player and its incarnation.
    #[must_use]
    pub fn replica(&self) -> Replica {
        self.room().view().identity.me
    }

    /// This replica's own entries of a round, if it plays or has played that round. The entries may include presses
    /// that the state still lacks ([`crate::limits::HIDDEN_FINISH`]).
    #[must_use]
    pub fn writer(&self, round: RoundId) -> Option<&Writer> {
        self.game().rounds.writer(round)
    }

    /// The start and end of the running round for this player; `None` if the player only watches. They differ from the
    /// stage's times only after two partitioned groups have met that began the same round at different times.
    #[must_use]
    pub fn playing_time(&self) -> Option<core::ops::Range<RoomTime>> {
        self.game().replication.own_span().map(|span| span.starts_at..span.ends_at)
    }

    /// The room's time, as this session estimates it.
    #[must_use]
    pub fn room_time(&self, now: Instant) -> RoomTime {
        self.room().view().clock.shared(now)
    }

    /// When the [game's time](Self::room_time) is `room_time`, on this page's clock.
    #[must_use]
    pub fn local_time(&self, room_time: RoomTime) -> Instant {
        self.room().view().clock.local(room_time)
    }

    /// Whether this player hosts.
    #[must_use]
    pub fn is_host(&self) -> bool {
        self.room().view().role.is_host()
    }

    /// Whether the result or the podium of the [snapshot](Self::snapshot) may differ from what other pages show,
    /// because this page has not heard that these scores are final. A page should name no winner meanwhile.
    #[must_use]
    pub fn is_result_provisional(&self) -> bool {
        self.game().rounds.finality().is_provisional()
    }

    /// The missing presses and the corrections to show beside a final result or podium. Empty at other times.
    #[must_use]
    pub fn caveats(&self) -> Caveats {
        self.game().rounds.finality().caveats(self.state())
    }

    /// The rule of the round that is played or shown, if that round is twisted.
    #[must_use]
    pub fn rule(&self) -> Option<Rule> {
        let record = self.state().stage()?;
        Rule::of(self.room().view().identity.room, record.settings, record.round)
    }

    /// What the twist has made of this player's presses, if the player plays or has played the round that is shown.
    #[must_use]
    pub fn referee(&self) -> Option<&Referee> {
        self.game().rounds.referee(self.state().stage()?.round)
    }

    /// This session's knowledge of who hosts.
    #[must_use]
    pub fn leadership(&self) -> Leadership<'_> {
        self.room().leadership()
    }

    /// Whether a player of this name has told this page that they are leaving, and has not come back.
    #[must_use]
    pub fn has_said_goodbye(&self, name: &Name) -> bool {
        let state = self.state();
        let presence = self.room().view().membership.presence();
        let has_name = |player| state.profile(player).is_some_and(|profile| profile.name == *name);
        state.members().into_iter().any(|player| presence.has_left(player) && has_name(player))
    }

    /// Whether there is an established link with a replica.
    #[must_use]
    pub fn is_linked_with(&self, replica: Replica) -> bool {
        self.room().view().peers.iter().any(|(_, peer)| peer.replica() == replica)
    }

    /// The replica at the other end of an established link.
    #[must_use]
    pub fn linked_replica(&self, link: LinkId) -> Option<Replica> {
        self.room().view().peers.get(link).map(Peer::replica)
    }

    /// The statistics at `now`.
    #[must_use]
    pub fn statistics(&self, now: Instant) -> SessionStatistics {
        let is_congested = |link| self.game().replication.is_congested(link);
        self.room().statistics(now, self.state().room(), &is_congested)
    }
}
