//! A bot is an ordinary session whose keys are pressed by an [`Opponent`] while a round runs.

use core::time::Duration;

use game::stage::{RoundId, Stage, StageRecord};
use game::{Action, Direction, GameEvent, Session};
use seesaw_proof::hash::{Purpose, hash};
use seesaw_proof::ideal;
use seesaw_proof::key::{PublicKey, Secret};
use seesaw_protocol::id::RoomId;
use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::profile::Profile;
use seesaw_protocol::time::Instant;
use seesaw_room::engine::{Driven, Task};
use seesaw_room::{Config, Input, Opening};

use crate::attention::Attention;
use crate::opponent::{Hands, Opponent};
use crate::pacer::Pacer;
use crate::random::Rng;

/// A session and the hands at its keys. It is driven as a [`Session`] is.
#[derive(Debug)]
pub(crate) struct Bot {
    session: Session,
    key: PublicKey,
    hands: Hands,
    /// If the bot follows a player's pace, this times the presses instead of `hands`.
    pacer: Option<Pacer>,
    attention: Attention,
    /// The latest round that `hands` was started for.
    round: Option<RoundId>,
    press_at: Option<Instant>,
}

impl Bot {
    /// A bot that joins the game as a new player, with an id made from the seed.
    #[must_use]
    pub(crate) fn new(game: RoomId, opponent: Opponent, seed: u64, now: Instant) -> Self {
        Self::with_hands(game, |seed| opponent.into_parts(seed), seed, now)
    }

    /// Like `new`, but `parts` builds the profile and the hands from a seed.
    pub(crate) fn with_hands(
        game: RoomId,
        parts: impl FnOnce(u64) -> (Profile, Hands),
        seed: u64,
        now: Instant,
    ) -> Self {
        let mut rng = Rng::new(seed);
        let key = ideal::key(rng.bits());
        let session_seed = rng.bits();
        let (profile, hands) = parts(rng.bits());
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
            pacer: None,
            attention,
            round: None,
            press_at: None,
        }
    }

    /// Lets the pacer time the presses. A ghost keeps the times that were recorded.
    pub(crate) fn follow(&mut self, pacer: Pacer) {
        if matches!(self.hands, Hands::Simulated(_)) {
            self.pacer = Some(pacer);
        }
    }

    /// The public key of the bot, one of [`seesaw_proof::ideal`].
    pub(crate) fn key(&self) -> PublicKey {
        self.key
    }

    /// Passes the input on to the session, and presses a key if one is due.
    pub(crate) fn handle_input(&mut self, now: Instant, input: Input) {
        self.session.handle_input(now, input);
        self.play(now);
    }

    /// Passes on a press of the person at the bot's keys.
    pub(crate) fn press(&mut self, now: Instant, direction: Direction, at: Instant) {
        self.session.act(now, Action::Press { direction, at });
    }

    /// The session's next task.
    pub(crate) fn poll_task(&mut self) -> Option<Task<GameEvent>> {
        self.session.poll_task()
    }

    /// When the bot next wants an [`Input::Tick`].
    #[must_use]
    pub(crate) fn next_wake(&self) -> Option<Instant> {
        [self.session.next_wake(), self.press_at].into_iter().flatten().min()
    }

    /// Makes all presses that are due at `now`, and schedules the next one.
    fn play(&mut self, now: Instant) {
        let record = self.session.state().stage();
        let Some(&StageRecord { round, settings, stage: Stage::Round { starts_at, .. }, .. }) =
            record
        else {
            self.press_at = None;
            return;
        };
        let ends_at = starts_at + settings.round_length();
        if self.round != Some(round) {
            self.round = Some(round);
            let starts = now + starts_at.saturating_since(self.session.room_time(now));
            self.press_at = self.hands.start_round().map(|wait| starts + wait);
            if let Some(pacer) = &mut self.pacer {
                pacer.start_round();
            }
        }

        // Each press keeps its scheduled time, so a shell that wakes the bot late does not slow it down.
        while let Some(at) = self.press_at.filter(|&at| at <= now) {
            let since_start = self.session.room_time(at).saturating_since(starts_at);
            if let Some(wait) = self.attention.wait(self.session.rule(), since_start) {
                self.press_at = Some(at + wait);
                continue;
            }
            if self.session.room_time(at) >= ends_at {
                self.press_at = None;
                return;
            }
            let Some((direction, pause)) = self.hands.press() else {
                self.press_at = None;
                return;
            };
            self.press(now, direction, at);
            self.press_at = self.paced(round, since_start).or(pause).map(|pause| at + pause);
        }
    }

    /// The pause until the next press, if the bot follows a player.
    fn paced(&mut self, round: RoundId, since_start: Duration) -> Option<Duration> {
        let pacer = self.pacer.as_mut()?;
        let tallies = self.session.state().tallies(round);
        let score_of = |player| tallies.get(&player).map_or(0, |tally| tally.balanced());
        let own_score = score_of(self.session.replica().player);
        let players_score = score_of(pacer.player());
        Some(pacer.pause(since_start, own_score, players_score))
    }
}
