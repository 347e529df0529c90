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
use seesaw_protocol::time::{Instant, RoomTime};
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
    /// When the next press is due. This is on the room's clock, as the round's start and end are, because the session
    /// keeps correcting its estimate of that clock.
    press_at: Option<RoomTime>,
    /// The latest time that the session was given.
    now: Instant,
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
            now,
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

    /// Makes the presses that are due, and passes the input on to the session.
    pub(crate) fn handle_input(&mut self, now: Instant, input: Input) {
        // The presses come first, because a session that is woken after the round's end closes its count.
        self.play(now);
        self.now = now;
        self.session.handle_input(now, input);
        self.play(now);
    }

    /// Passes on a press of the person at the bot's keys.
    pub(crate) fn press(&mut self, now: Instant, direction: Direction, at: Instant) {
        self.now = now;
        self.session.act(now, Action::Press { direction, at });
    }

    /// The session's next task.
    pub(crate) fn poll_task(&mut self) -> Option<Task<GameEvent>> {
        self.session.poll_task()
    }

    /// When the bot next wants an [`Input::Tick`].
    #[must_use]
    pub(crate) fn next_wake(&self) -> Option<Instant> {
        let press_at = self.press_at.map(|at| self.session.local_time(at));
        [self.session.next_wake(), press_at].into_iter().flatten().min()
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
            self.press_at = self.hands.start_round().map(|wait| starts_at + wait);
            if let Some(pacer) = &mut self.pacer {
                pacer.start_round();
            }
        }

        // Each press keeps its scheduled time, so a shell that wakes the bot late does not slow it down.
        while let Some(at) = self.press_at.filter(|&at| at <= self.session.room_time(now)) {
            let since_start = at.saturating_since(starts_at);
            if let Some(wait) = self.attention.wait(self.session.rule(), since_start) {
                self.press_at = Some(at + wait);
                continue;
            }
            if at >= ends_at {
                self.press_at = None;
                return;
            }
            let Some((direction, pause)) = self.hands.press() else {
                self.press_at = None;
                return;
            };
            let plain = (direction, pause.unwrap_or_default());
            let (direction, adapted_pause) =
                self.attention.adapt(self.session.rule(), since_start, plain);
            let pause = pause.and(Some(adapted_pause));
            // Until the last press is made, the session must not learn that the round is over.
            let session_time = now.min(self.session.local_time(ends_at)).max(self.now);
            self.press(session_time, direction, self.session.local_time(at));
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
