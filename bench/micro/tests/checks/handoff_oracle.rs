//! The handoff counter beside that of its authors, crate `handoff_counter` 0.8.5: after each step of
//! any schedule, the nodes of both have the same value.
//!
//! The authors' clients of one tier must not merge with each other (see
//! `a_stale_state_of_another_client_is_refused` in the crate's tests), so these don't.

use delta_crdt::{HandoffCounter, HandoffView};
use handoff_counter::Counter;
use proptest::collection::vec;
use proptest::prelude::{ProptestConfig, Strategy, any, prop_assert_eq, prop_oneof, proptest};
use proptest::sample::Index;

/// Three nodes and three clients.
const TIERS: [u32; 6] = [0, 0, 0, 1, 1, 1];

#[derive(Clone, Debug)]
enum Event {
    Increment(usize),
    Send { from: usize, to: usize },
    Receive(Index),
}

fn events() -> impl Strategy<Value = Vec<Event>> {
    let place = || 0..TIERS.len();
    let event = prop_oneof![
        2 => place().prop_map(Event::Increment),
        4 => (place(), place()).prop_map(|(from, to)| Event::Send { from, to }),
        5 => any::<Index>().prop_map(Event::Receive),
    ];
    vec(event, 0..200)
}

/// A counter of this project and one of the authors, which get the same messages.
struct Pair {
    ours: HandoffCounter<usize, u64>,
    theirs: Counter<usize>,
}

struct Message {
    to: usize,
    ours: HandoffView<usize, u64>,
    theirs: Counter<usize>,
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 1_000, ..ProptestConfig::default() })]

    #[test]
    fn nodes_have_the_values_of_the_authors_implementation(events in events()) {
        let pair = |(id, tier): (usize, &u32)| Pair {
            ours: HandoffCounter::new(id, *tier),
            theirs: Counter::new(id, usize::try_from(*tier).expect("a tier is small")),
        };
        let mut pairs: Vec<_> = TIERS.iter().enumerate().map(pair).collect();
        let mut messages: Vec<Message> = Vec::new();
        for event in events {
            match event {
                Event::Increment(at) => {
                    pairs[at].ours.add(&1)?;
                    pairs[at].theirs.incr();
                }
                Event::Send { from, to } => {
                    if from != to && (TIERS[from] == 0 || TIERS[to] == 0) {
                        let ours = pairs[from].ours.view(&to, TIERS[to]);
                        messages.push(Message { to, ours, theirs: pairs[from].theirs.clone() });
                    }
                }
                // Mostly one of the last messages, or else hardly any hand-off is completed.
                Event::Receive(index) if !messages.is_empty() => {
                    let among = if index.index(4) == 0 { messages.len() } else { messages.len().min(8) };
                    let message = &messages[messages.len() - 1 - index.index(among)];
                    pairs[message.to].ours.merge(&message.ours)?;
                    pairs[message.to].theirs.merge(&message.theirs);
                }
                Event::Receive(_) => {}
            }
            for Pair { ours, theirs } in &pairs {
                if ours.tier() == 0 {
                    prop_assert_eq!(*ours.value(), theirs.value());
                    prop_assert_eq!(ours.slots().len(), theirs.slots().len());
                } else {
                    prop_assert_eq!(ours.needs_handoff(), theirs.needs_to_handoff());
                }
            }
        }
    }
}
