//! Decides when a bot presses. It presses ← and → in turns at a pace that varies like a person's, and it plays the
//! twists with a person's mistakes.

use core::ops::Range;
use core::time::Duration;

use game::stage::{RoundId, StageRecord};
use game::{Direction, Session};
use practice::Attention;
use practice::random::Rng;
use seesaw_protocol::time::Instant;

/// How far a pause between two presses differs from the mean at most, in percent.
const UNEVENNESS: u64 = 25;

/// No key is pressed in the last moments of a round: the round may end before the press is handled, and
/// every press that a bot has made must count.
const MARGIN: Duration = Duration::from_millis(50);

/// The hands at one player's keys.
pub(crate) struct Hands {
    pause: Duration,
    rng: Rng,
    attention: Attention,
    last: Direction,
    /// The round that the hands play.
    round: Option<RoundId>,
    press_at: Option<Instant>,
}

impl Hands {
    /// Hands with this mean time between two presses.
    pub(crate) fn new(pause: Duration, rng: Rng) -> Self {
        let attention = Attention::new(rng.clone().bits());
        Self { pause, rng, attention, last: Direction::Left, round: None, press_at: None }
    }

    /// When the next press is due.
    pub(crate) fn next_wake(&self) -> Option<Instant> {
        self.press_at
    }

    /// Returns a press that is due at `now`, with its round and the time at which it was due. Call this until it
    /// returns `None`: a process that runs late catches up on the missed presses.
    pub(crate) fn press(
        &mut self,
        session: &Session,
        now: Instant,
    ) -> Option<(RoundId, Direction, Instant)> {
        let Some((StageRecord { round, .. }, Range { start: starts_at, end: ends_at })) =
            session.state().stage().zip(session.playing_time())
        else {
            // The same round may come back, after a moment in which another group's result was shown.
            self.round = None;
            self.press_at = None;
            return None;
        };
        if self.round.replace(*round) != Some(*round) {
            let starts = now + starts_at.saturating_since(session.room_time(now));
            let micros = u64::try_from(self.pause.as_micros()).unwrap_or(u64::MAX);
            self.press_at = Some(starts + MARGIN + Duration::from_micros(self.rng.below(micros)));
        }
        // A bot that has only just joined learns of the round before it has read the host's clock.
        let countdown = starts_at.saturating_since(session.room_time(now));
        if !countdown.is_zero() {
            self.press_at = self.press_at.map(|at| at.min(now + countdown + MARGIN + self.pause));
        }
        while let Some(at) = self.press_at.filter(|&at| at <= now) {
            if session.room_time(now) + MARGIN >= ends_at {
                self.press_at = None;
                break;
            }
            let since_start = session.room_time(at).saturating_since(starts_at);
            if let Some(wait) = self.attention.wait(session.rule(), since_start) {
                self.press_at = Some(at + wait);
                continue;
            }
            let percent = self.rng.between(100 - UNEVENNESS, 100 + UNEVENNESS);
            let percent = u32::try_from(percent).expect("it is about a hundred");
            let plain = (self.last.opposite(), self.pause * percent / 100);
            let (direction, pause) = self.attention.adapt(session.rule(), since_start, plain);
            self.press_at = Some(at + pause);
            // The session may have learned only now that the round begins later.
            if session.room_time(at) >= starts_at {
                self.last = direction;
                return Some((*round, direction, at));
            }
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use game::settings::Settings;
    use game::{Action, Control, limits};
    use sessions::Clients;
    use sessions::clients::player;

    use super::*;

    #[test]
    fn bots_press_for_their_whole_round_when_they_meet_a_group_that_began_later() {
        let second = Duration::from_secs(1);
        let pause = Duration::from_millis(125);
        for (earlier, later) in [([0, 1], [2, 3]), ([2, 3], [0, 1])] {
            let mut clients = Clients::connected(4);
            let settings = Settings::default().with_round_secs(60).with_pause_secs(None);
            clients.control(0, Control::Settings(settings));
            clients.control(0, Control::Start);
            clients.pass(65 * second);
            clients.part(&[2, 3]);
            clients.pass(60 * second);
            // The groups meet at the next dial of a host, which is then made to fall into the later countdown.
            let mut trial = clients.clone();
            trial.pass(10 * second);
            trial.part(&[]);
            let is_whole =
                |it: &Clients| it.snapshot(0).players.iter().filter(|it| it.connected).count() == 4;
            trial.pass_until("the groups meet", 50 * second, is_whole);
            let meeting =
                trial.now().saturating_since(clients.now()).as_millis() / pause.as_millis();

            let mut hands = [0; 4].map(|_| Hands::new(pause, Rng::new(1)));
            let mut made = [0; 4];
            for step in 0..meeting + 8 * 70 {
                for (group, _) in
                    [(earlier, 0), (later, meeting - 4)].iter().filter(|it| it.1 == step)
                {
                    group.iter().for_each(|&bot| clients.control(bot, Control::Next));
                }
                if step == 8 * 10 {
                    clients.part(&[]);
                }
                clients.pass(pause);
                for (bot, hands) in hands.iter_mut().enumerate() {
                    while let Some((_, direction, at)) =
                        hands.press(clients.session(bot), clients.local(bot))
                    {
                        clients.act(bot, Action::Press { direction, at });
                        made[bot] += 1;
                    }
                }
            }
            let snapshot = clients.snapshot(0);
            let counted =
                [0, 1, 2, 3].map(|bot| snapshot.player(player(bot)).unwrap().total_presses);
            assert_eq!(counted, made);
            assert!(made.iter().all(|presses| presses.abs_diff(8 * 60) < 10), "{made:?}");
        }
    }

    #[test]
    fn a_bot_whose_clock_was_behind_does_not_start_late() {
        let mut clients = Clients::connected(2);
        clients.control(0, Control::Start);
        let session = clients.session(1);
        let now = clients.local(1);
        let pause = Duration::from_millis(100);
        let mut hands = Hands::new(pause, Rng::new(1));
        hands.press(session, now);
        hands.press_at = hands.press_at.map(|at| at + Duration::from_secs(2));
        hands.press(session, now);
        let start = now + limits::COUNTDOWN_LEAD + limits::COUNTDOWN;
        assert_eq!(hands.next_wake(), Some(start + MARGIN + pause));
    }
}
