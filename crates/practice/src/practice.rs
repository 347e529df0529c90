//! A practice game: the bots around a player's session, and the network that connects them.

use game::Direction;
use seesaw_proof::key::PublicKey;
use seesaw_protocol::id::{PlayerId, RoomId};
use seesaw_protocol::profile::Profile;
use seesaw_protocol::time::Instant;
use seesaw_room::engine::Task;
use seesaw_room::{Command, Input};

use crate::bot::Bot;
use crate::loopback::Loopback;
use crate::opponent::{Hands, Opponent};
use crate::pacer::{AIMS, Pacer};
use crate::random::Rng;
use crate::signatures::IDEAL;

/// The client number of the player's session. The bots have the numbers after it.
const PLAYER: usize = 0;

/// Bots that play with one session, which its owner drives. See the [crate]'s example.
///
/// The bots keep no time of their own: [`Self::next_wake`] says when they want a [`Self::tick`].
#[derive(Debug)]
pub struct Practice {
    loopback: Loopback,
    /// The public key of the player.
    key: PublicKey,
    bots: Vec<Bot>,
}

impl Practice {
    /// Creates a bot for each opponent, and lets the bots start to join. The player's session must host the game and
    /// use `key`, a key of [`seesaw_proof::ideal`]: sessions in one tab need no protection from each other.
    #[must_use]
    pub fn new(
        game: RoomId,
        key: PublicKey,
        opponents: impl IntoIterator<Item = Opponent>,
        seed: u64,
        now: Instant,
    ) -> Self {
        let mut rng = Rng::new(seed);
        let bot = |opponent| Bot::new(game, opponent, rng.bits(), now);
        Self::with_bots(key, opponents.into_iter().map(bot).collect())
    }

    /// Like [`Self::new`], but the first three opponents follow the player's pace, so that each round is close.
    /// Ghosts and further opponents keep their own pace.
    #[must_use]
    pub fn adaptive(
        game: RoomId,
        key: PublicKey,
        opponents: impl IntoIterator<Item = Opponent>,
        seed: u64,
        now: Instant,
    ) -> Self {
        let mut rng = Rng::new(seed);
        let mut practice = Self::new(game, key, opponents, rng.bits(), now);
        for (bot, aim) in practice.bots.iter_mut().zip(AIMS) {
            bot.follow(Pacer::new(PlayerId::of(game, key), aim, rng.bits()));
        }
        practice
    }

    /// A game against a second person at the same device. That person has a session of its own, as a bot has, and
    /// [`Self::press_for_partner`] takes its presses.
    #[must_use]
    pub fn duel(game: RoomId, key: PublicKey, partner: Profile, seed: u64, now: Instant) -> Self {
        Self::with_bots(key, vec![Bot::with_hands(game, |_| (partner, Hands::Person), seed, now)])
    }

    /// Handles a press that the second person of a [duel](Self::duel) made at `at`. The player's session hears of it in
    /// the next [`Self::poll_input`].
    pub fn press_for_partner(&mut self, now: Instant, direction: Direction, at: Instant) {
        if let Some(partner) = self.bots.first_mut() {
            partner.press(now, direction, at);
            self.carry_out_for(0);
        }
    }

    fn with_bots(key: PublicKey, bots: Vec<Bot>) -> Self {
        let mut practice = Self { loopback: Loopback::default(), key, bots };
        for index in 0..practice.bots.len() {
            practice.carry_out_for(index);
        }
        practice
    }

    /// Carries out what the player's session asks of the network.
    #[doc(alias = "execute")]
    pub fn carry_out(&mut self, command: Command) {
        carry_out(&mut self.loopback, PLAYER, self.key, command);
    }

    /// The next input for the player's session at `now`. `None` if there will be no input before [`Self::next_wake`] or
    /// the session's next command.
    pub fn poll_input(&mut self, now: Instant) -> Option<Input> {
        while let Some((client, input)) = self.loopback.poll_input() {
            let Some(index) = client.checked_sub(PLAYER + 1) else { return Some(input) };
            self.bots[index].handle_input(now, input);
            self.carry_out_for(index);
        }
        None
    }

    /// When the bots next want a [`Self::tick`].
    #[must_use]
    #[doc(alias = "poll_timeout")]
    pub fn next_wake(&self) -> Option<Instant> {
        self.bots.iter().filter_map(Bot::next_wake).min()
    }

    /// Wakes the bots that wanted to be woken at `now` or before. What they do then happens in the
    /// next [`Self::poll_input`].
    pub fn tick(&mut self, now: Instant) {
        for (index, bot) in self.bots.iter().enumerate() {
            if bot.next_wake().is_some_and(|at| at <= now) {
                self.loopback.post(PLAYER + 1 + index, Input::Tick);
            }
        }
    }

    fn carry_out_for(&mut self, index: usize) {
        let bot = &mut self.bots[index];
        while let Some(task) = bot.poll_task() {
            if let Task::Command(command) = task {
                carry_out(&mut self.loopback, PLAYER + 1 + index, bot.key(), command);
            }
        }
    }
}

fn carry_out(loopback: &mut Loopback, client: usize, key: PublicKey, command: Command) {
    match IDEAL.answer(key, &command) {
        Some(input) => loopback.post(client, input),
        None => loopback.carry_out(client, command),
    }
}
