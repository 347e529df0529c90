//! What a player hears and feels of each new snapshot.

use std::rc::Rc;

use game::Snapshot;

use super::effect::GameMode;
use super::game_view::GameView;
use super::lobby::doorbell::Doorbell;
use super::round::news::{News, news_of_view};
use super::round::numbers::has_beat;
use super::round::rhythm::{Feedback, Rhythm};
use super::round::sounds::{DOORBELL, Note, abrupt_end, beat, notes};
use super::shared::player::is_draw;

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Cue {
    Play(&'static [Note]),
    /// The sound and the vibration for a press of this player.
    PressFeedback(Feedback),
}

/// What a new snapshot is compared with.
#[derive(Debug, Default)]
pub(crate) struct Cues {
    mode: GameMode,
    last: Option<GameView>,
    rhythm: Rhythm,
    /// Only an online game has one.
    doorbell: Option<Doorbell>,
}

impl Cues {
    #[must_use]
    pub(crate) fn new(mode: GameMode) -> Self {
        Self {
            mode,
            doorbell: (mode == GameMode::Online).then(Doorbell::default),
            ..Self::default()
        }
    }

    /// Lets the doorbell ring again, for a host who can no longer see who comes.
    pub(crate) fn handle_tab_hidden(&mut self) {
        if let Some(doorbell) = &mut self.doorbell {
            doorbell.reset();
        }
    }

    /// Whether the last view had this very snapshot.
    pub(crate) fn has_seen(&self, snapshot: &Rc<Snapshot>) -> bool {
        self.last.as_ref().is_some_and(|last| Rc::ptr_eq(&last.snapshot, snapshot))
    }

    /// Takes the next view, and returns its cues. Neither an undecided result nor a lone player's draw is cheered.
    pub(crate) fn follow(&mut self, view: &GameView) -> Vec<Cue> {
        let new = &view.snapshot;
        let last = self.last.replace(view.clone());
        let old = last.as_ref().map(|last| &*last.snapshot);
        self.rhythm = self.rhythm.after(old, new);
        let is_solo_draw = self.mode == GameMode::Practice && is_draw(new);
        let news = if is_solo_draw { None } else { news_of_view(last.as_ref(), view) };
        // The metronome counts a round with a beat in, and a tick from a frame would stumble after it.
        let news = news.filter(|news| !(matches!(news, News::Count(_)) && has_beat(new)));
        let tunes = [abrupt_end(old, new), news.map(notes), beat(old, new)];
        let mut cues: Vec<_> =
            tunes.into_iter().flatten().filter(|it| !it.is_empty()).map(Cue::Play).collect();
        let refusal =
            last.as_ref().and_then(|last| Feedback::of_refusal(last.penalty, view.penalty));
        cues.extend(refusal.or_else(|| self.rhythm.feedback(old, new)).map(Cue::PressFeedback));
        if let (Some(doorbell), Some(old)) = (&mut self.doorbell, old) {
            let rings = doorbell.follow(old, new);
            if rings {
                cues.push(Cue::Play(DOORBELL));
            }
        }
        cues
    }
}

#[cfg(test)]
mod tests {
    use core::time::Duration;

    use game::Phase;
    use game::settings::Twist;

    use super::*;
    use crate::view_model::Penalty;
    use crate::view_model::round::rhythm::tests::playing;

    fn first_cues(phase: Phase, is_undecided: bool) -> Vec<Cue> {
        let snapshot = Snapshot { phase, ..playing(0, 1, 0) };
        Cues::default().follow(&GameView { is_undecided, ..snapshot.into() })
    }

    #[test]
    fn the_countdown_is_played() {
        let phase = Phase::Countdown { left: Duration::from_millis(2_900) };
        assert_eq!(first_cues(phase, false), [Cue::Play(notes(News::Count(3)))]);
    }

    #[test]
    fn only_a_win_that_is_decided_is_cheered() {
        let won = Phase::Result { winners: vec![playing(0, 1, 0).me], last: false };
        assert_eq!(
            first_cues(won.clone(), false),
            [Cue::Play(notes(News::RoundOver { won: true }))]
        );
        assert_eq!(first_cues(won, true), []);
        assert_eq!(first_cues(Phase::Result { winners: Vec::new(), last: false }, false), []);
    }

    #[test]
    fn the_end_of_a_round_sounds_once_with_or_without_a_tally() {
        let tally = Phase::Tally { waiting_for: Vec::new() };
        let lost = Phase::Result { winners: Vec::new(), last: false };
        for phases in [vec![tally, lost.clone()], vec![lost], vec![Phase::Lobby]] {
            let mut cues = Cues::default();
            cues.follow(&playing(10, 1, 0).into());

            let mut heard = Vec::new();
            for phase in phases.clone() {
                heard.extend(cues.follow(&Snapshot { phase, ..playing(0, 1, 0) }.into()));
            }

            assert_eq!(heard, [Cue::Play(notes(News::TimeUp))], "{phases:?}");
        }
    }

    #[test]
    fn under_an_arrow_a_press_that_counts_and_one_that_does_not_are_answered_differently() {
        let view = |positive, refused| {
            let mut snapshot = Snapshot { round: 1, ..playing(900, 0, 0) };
            snapshot.settings = snapshot.settings.with_twist(Some(Twist::Arrow));
            snapshot.players[0].positive = positive;
            GameView { penalty: Penalty { refused, ..Penalty::default() }, ..snapshot.into() }
        };
        let mut cues = Cues::default();

        let [_, counted, refused] = [view(0, 0), view(1, 0), view(1, 1)].map(|it| cues.follow(&it));

        let ([Cue::PressFeedback(counted)], [Cue::PressFeedback(refused)]) = (&*counted, &*refused)
        else {
            panic!("{counted:?}, {refused:?}");
        };
        assert_ne!(counted.notes, refused.notes);
        assert_ne!(counted.vibration_ms, refused.vibration_ms);
    }

    #[test]
    fn a_balanced_press_is_answered_once() {
        let mut cues = Cues::default();
        let [_, pressed, later] = [playing(900, 1, 0), playing(800, 2, 0), playing(700, 2, 0)]
            .map(|it| cues.follow(&it.into()));
        assert!(matches!(&*pressed, [Cue::PressFeedback(_)]), "{pressed:?}");
        assert!(later.is_empty(), "{later:?}");
    }
}
