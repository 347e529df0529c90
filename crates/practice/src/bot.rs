//! A bot: a session like any other, whose keys an [`Opponent`] presses while a round runs.

use core::time::Duration;

use game::{Config, Input, Opening, Output, Session};
use proof::hash::{Purpose, hash};
use proof::ideal;
use proof::key::{PublicKey, Secret};
use protocol::id::GameId;
use protocol::invitation::Invitation;
use protocol::stage::{RoundId, Stage, StageRecord};
use protocol::time::Instant;

use crate::attention::Attention;
use crate::opponent::{Hands, Opponent};
use crate::random::Rng;

/// A session and the hands at its keys. It is driven as a [`Session`] is: [`Bot::handle_input`],
/// [`Bot::poll_output`], [`Bot::next_wake`].
#[derive(Debug)]
pub struct Bot {
    session: Session,
    key: PublicKey,
    hands: Hands,
    attention: Attention,
    /// The latest round that the hands know of.
    round: Option<RoundId>,
    press_at: Option<Instant>,
}

impl Bot {
    /// A bot that joins the game as a new player, with an id made from the seed.
    #[must_use]
    pub fn new(game: GameId, opponent: Opponent, seed: u64, now: Instant) -> Self {
        let mut rng = Rng::new(seed);
        let (key, session_seed) = (ideal::key(rng.bits()), rng.bits());
        let (profile, hands) = opponent.into_parts(rng.bits());
        let config = Config {
            invitation: Invitation::public(game),
            key,
            incarnation: 0,
            // Only a reloaded page needs a token, and a bot is never reloaded.
            token: String::new(),
            profile,
            opening: Opening::Join,
            saved: None,
            saved_age: Duration::ZERO,
            seed: session_seed,
            secret: Secret(hash(Purpose::Ideal, &[key.as_bytes()])),
        };
        let attention = Attention::new(rng.bits());
        Self {
            session: Session::new(config, now),
            key,
            hands,
            attention,
            round: None,
            press_at: None,
        }
    }

    /// The public key of the bot, one of [`proof::ideal`].
    pub(crate) fn key(&self) -> PublicKey {
        self.key
    }

    /// Passes the input on to the session, and presses a key if one is due.
    pub fn handle_input(&mut self, now: Instant, input: Input) {
        self.session.handle_input(now, input);
        self.play(now);
    }

    /// The session's next output, as [`Session::poll_output`].
    pub fn poll_output(&mut self) -> Option<Output> {
        self.session.poll_output()
    }

    /// When the bot next wants an [`Input::Tick`].
    #[must_use]
    pub fn next_wake(&self) -> Option<Instant> {
        [self.session.next_wake(), self.press_at].into_iter().flatten().min()
    }

    fn play(&mut self, now: Instant) {
        let record = self.session.state().stage();
        let Some(StageRecord { round, settings, stage: Stage::Round { starts_at, .. }, .. }) =
            record
        else {
            self.press_at = None;
            return;
        };
        let (round, starts_at, ends_at) =
            (*round, *starts_at, *starts_at + settings.round_length());
        if self.round.replace(round) != Some(round) {
            let starts = now + starts_at.saturating_since(self.session.game_time(now));
            self.press_at = self.hands.start_round().map(|wait| starts + wait);
        }
        // The presses are due at their own times: a shell that wakes the bot late does not slow it down.
        while let Some(at) = self.press_at.filter(|&at| at <= now) {
            let since_start = self.session.game_time(at).saturating_since(starts_at);
            if let Some(wait) =
                self.session.lights().and_then(|it| self.attention.wait(it, since_start))
            {
                self.press_at = Some(at + wait);
                continue;
            }
            let press = self.hands.press().filter(|_| self.session.game_time(at) < ends_at);
            self.press_at = press.and_then(|(_, pause)| Some(at + pause?));
            if let Some((direction, _)) = press {
                self.session.handle_input(now, Input::Press { direction, at });
            }
        }
    }
}
