//! What the rules make of histories.

use proptest::prelude::*;

use super::*;
use crate::model::history::tests::{any_history, history};
use crate::model::{Assessment, History, Payload};

/// The world after these actions, among three replicas.
fn after(rule: Rule, payload: Payload, actions: &str) -> World {
    history(Setup { replicas: 3, rule, payload }, actions).replay()
}

fn values(world: &World) -> Vec<i64> {
    world.replicas().iter().map(Replica::value).collect()
}

/// Repairs all cables, releases all messages, and lets the network run until it has nothing to do.
fn healed(mut world: World) -> World {
    for (one, other) in world.cut.clone() {
        assert!(world.apply(Action::Cable(one, other)));
    }
    world.messages.iter_mut().for_each(|message| message.is_held = false);
    for _ in 0..1_000 {
        let step = world.step();
        if step.is_empty() {
            return world;
        }
        assert!(step.into_iter().all(|action| world.apply(action)));
    }
    panic!("the network does not come to rest");
}

fn assert_converges(history: &History) {
    let mut world = World::new(history.setup());
    let mut made = 0;
    let mut value = 0;
    for &action in history.actions() {
        assert!(world.apply(action));
        assert!(!Assessment::of(&world).is_wrong(), "after {action}");
        if let Action::Press(_, side) = action {
            made += 1;
            value += if side == Side::Right { 1 } else { -1 };
        }
    }
    let world = healed(world);
    let expected = Assessment { agree: true, made, counted: (made, made), lost: 0, surplus: 0 };
    assert_eq!(Assessment::of(&world), expected);
    assert_eq!(values(&world), vec![value; history.setup().replicas]);
}

proptest! {
    #[test]
    fn the_maximum_converges_for_every_history(history in any_history(Rule::Maximum)) {
        assert_converges(&history);
    }

    #[test]
    fn an_observed_remove_set_loses_no_press(history in any_history(Rule::ObservedRemove)) {
        prop_assert!(!Assessment::of(&history.replay()).is_wrong());
    }

    #[test]
    fn a_handoff_counter_converges_and_its_node_keeps_no_client(history in any_history(Rule::Handoff)) {
        assert_converges(&history);
        prop_assert_eq!(healed(history.replay()).replicas()[NODE].table().rows.len(), 1);
    }

    #[test]
    fn deltas_give_what_whole_states_give_in_no_more_bytes(history in any_history(Rule::Maximum)) {
        let [whole, delta] =
            Payload::ALL.map(|payload| history.under(Setup { payload, ..history.setup() }).replay());
        prop_assert_eq!(whole.replicas(), delta.replicas());
        prop_assert!(delta.bytes_sent() <= whole.bytes_sent());
    }

    #[test]
    fn every_rival_replays_the_same_history(
        history in prop::sample::select(&Rule::ALL[..]).prop_flat_map(any_history),
    ) {
        let made = Assessment::of(&history.replay()).made;
        for &rule in history.setup().rule.rivals() {
            let rival = history.under(Setup { rule, ..history.setup() });
            prop_assert_eq!(rival.actions(), history.actions());
            prop_assert_eq!(Assessment::of(&healed(rival.replay())).made, made);
        }
    }
}

#[test]
fn the_wrong_rules_lose_or_double_presses_of_one_history() {
    let assessment = |rule| {
        let assessment = Assessment::of(&after(rule, Payload::Whole, "r0 r1 s01 m0 s10 m0"));
        (assessment.lost, assessment.surplus)
    };
    let rules = [Rule::Maximum, Rule::Overwrite, Rule::LastWriter, Rule::Add];
    assert_eq!(rules.map(assessment), [(0, 0), (1, 0), (1, 0), (0, 1)]);
}

#[test]
fn overwriting_with_deltas_fails_only_if_the_order_changes() {
    let received = |end| values(&after(Rule::Overwrite, Payload::Delta, end))[1];
    assert_eq!(received("r1 r0 s01 r0 s01 m0 m0"), 3);
    assert_eq!(received("r1 r0 s01 r0 s01 m1 m0"), 2);
}

#[test]
fn adding_stops_before_it_overflows() {
    let world = after(Rule::Add, Payload::Whole, &format!("r0{}", "s01 m0 s10 m0".repeat(99)));
    assert_eq!(values(&world), [9_999, 9_999, 0]);
}

#[test]
fn a_cut_loses_the_messages_on_its_cable_and_news_takes_another_way() {
    let mut world = after(Rule::Maximum, Payload::Whole, "r0 s01 s02 k01");
    assert_eq!(world.ended().iter().map(|(it, fate)| (it.to, *fate)).next(), Some((1, Fate::Lost)));
    assert!(!world.allows(Action::Send(1, 0)));
    assert!(world.apply(Action::Deliver(0)));
    assert_eq!(world.step(), [Action::Send(2, 1)]);
}

#[test]
fn a_step_passes_a_held_message_and_repeats_a_dropped_one() {
    let step = |actions| after(Rule::Maximum, Payload::Whole, actions).step();
    assert_eq!(step("r0 s01 s02 h0"), [Action::Deliver(1)]);
    assert_eq!(step("r0 s01 h0"), [Action::Send(0, 2)]);
    assert_eq!(step("r0 s01 x0"), [Action::Send(0, 1), Action::Send(0, 2)]);
}

#[test]
fn a_message_has_three_bytes_for_an_entry_and_one_for_their_number() {
    let last = |payload| after(Rule::Maximum, payload, "r1 s10 m0 r0 s01").messages()[0].bytes;
    assert_eq!(Payload::ALL.map(last), [7, 4]);
}

#[test]
fn the_cables_carry_a_bounded_number_of_messages() {
    let world = after(Rule::Maximum, Payload::Whole, &"s01".repeat(MAX_MESSAGES));
    assert!(!world.allows(Action::Send(1, 2)));
    assert!(!world.allows(Action::Double(0)));
}
