//! The rounds by themselves.

use alloc::vec::Vec;

use super::*;
use crate::Control;
use crate::admission::Admission;
use crate::session::tests::{Owners, ROUND, SECOND, calling};
use crate::stage::Stage;

impl Rounds {
    pub(crate) fn may_call_automatically(
        _: &mut Self,
        context: &Context,
        out: &mut Outbox,
    ) -> bool {
        calls::may_call_automatically(context, out)
    }
}

/// Carries out all events that are due, and returns them.
fn settle(rounds: &mut Rounds, owners: &mut Owners) -> Vec<Event> {
    let mut events = Vec::new();
    while let Some(event) = rounds.poll(&owners.rounds_context(), &mut Outbox::default()) {
        match &event {
            Event::Call(record) => owners.merge(&calling(*record.clone())),
            Event::Wrote(round) | Event::Revealed(round) => {
                owners.merge(&rounds.writer(*round).unwrap().entries());
            }
            Event::AutoClickerSuspected(_)
            | Event::Voted
            | Event::VotedInCrowd
            | Event::Declared
            | Event::Reacted(..) => {}
        }
        events.push(event);
    }
    events
}

/// The host of two players, who has just called the first round.
fn counting_down() -> (Rounds, Owners) {
    let mut owners = Owners::new(0, 2);
    let mut rounds = Rounds::new(owners.room.now, Labels::default());
    let Some(Event::Call(record)) =
        rounds.call_requested(&Control::Start, &owners.rounds_context())
    else {
        panic!("no call")
    };
    owners.merge(&calling(*record));
    (rounds, owners)
}

#[test]
fn a_round_goes_from_a_commitment_over_presses_and_a_seal_to_its_result() {
    let (mut rounds, mut owners) = counting_down();
    assert_eq!(settle(&mut rounds, &mut owners), [Event::Wrote(ROUND)]);

    let mut press_after = |time| {
        owners.room.now = owners.room.now + time;
        rounds.press(Direction::Left, owners.room.now, &owners.rounds_context())
    };
    assert_eq!(
        [3, 1, 15].map(|secs| press_after(secs * SECOND)),
        [None, Some(Event::Wrote(ROUND)), None]
    );
    assert_eq!(
        settle(&mut rounds, &mut owners),
        [Event::Wrote(ROUND)],
        "the guest's hash is missing"
    );

    owners.room.now = owners.room.now + limits::TALLY;
    let events = settle(&mut rounds, &mut owners);
    assert!(
        matches!(&events[..], [Event::Revealed(ROUND), Event::Call(it)] if it.stage == Stage::Result)
    );
}

#[test]
fn entries_that_the_state_does_not_take_are_offered_once_in_each_turn() {
    let (mut rounds, owners) = counting_down();
    let polls =
        [(); 4].map(|()| rounds.poll(&owners.rounds_context(), &mut Outbox::default()).is_some());
    assert_eq!(polls, [true, false, true, false]);
}

#[test]
fn a_closed_door_is_not_closed_again_and_a_new_host_counts_its_steps_again() {
    let (mut rounds, mut owners) = counting_down();
    let close = Control::Admit(Admission::Closed);
    let Some(Event::Call(record)) = rounds.call_requested(&close, &owners.rounds_context()) else {
        panic!("no call")
    };
    owners.merge(&calling(*record));
    assert_eq!(rounds.call_requested(&close, &owners.rounds_context()), None);
    assert_eq!(rounds.step, 2);

    rounds.begin_hosting();

    assert_eq!(rounds.step, 0);
}

#[test]
fn a_vote_is_reported_at_once_only_in_a_small_game() {
    for (more, event) in [(0, Event::Voted), (1, Event::VotedInCrowd)] {
        let owners = Owners::new(0, limits::PROMPT_REPORTS as u64 + more);
        let context = owners.rounds_context();
        let out = &mut Outbox::default();
        let events = Rounds::new(owners.room.now, Labels::default()).handle_control(
            &Control::Ready(true),
            &context,
            out,
        );
        assert_eq!(events, [event]);
    }
}
