//! Clients that count by themselves and hand it over.

use std::time::Duration;

use world_counter::{
    Answer, ClientId, ClientView, HandOffCounter, Incarnation, Input, NodeView, Numbers, Refusal,
    Value, limits,
};

use crate::support::{Shell, exchange};

fn client(id: u128, presses: (u64, u64)) -> HandOffCounter {
    let mut client = HandOffCounter::new(id, 1);
    client.add(&presses).expect("no overflow");
    client
}

fn receive(client: &mut HandOffCounter, answer: Result<Answer, Refusal>) -> NodeView {
    let Ok(Answer::HandOff(view)) = answer else { panic!("{answer:?}") };
    client.merge(&view.for_client(ClientId(*client.id()))).expect("a node may answer");
    view
}

/// One request and its answer.
fn visit(client: &mut HandOffCounter, shell: &mut Shell) {
    let answer = shell.hand_off(ClientView::of(client));
    receive(client, answer);
}

#[test]
fn a_hand_off_takes_two_requests_and_leaves_no_trace() {
    let mut shell = Shell::new(1);
    let mut client = client(7, (5, 2));
    visit(&mut client, &mut shell);
    assert_eq!(shell.value(), Value::default());
    assert_eq!(shell.node.numbers().slots, 1);
    visit(&mut client, &mut shell);
    assert_eq!(shell.value(), Value { p: 5, n: 2 });
    assert_eq!(shell.node.numbers().slots, 0);
    assert!(!client.needs_handoff());
    shell.pass(Duration::from_secs(1));
    assert_eq!(shell.node.numbers().hands, 0);
    let mut shell = shell.restart();
    visit(&mut client, &mut shell);
    assert_eq!(shell.value(), Value { p: 5, n: 2 });
}

#[test]
fn the_state_does_not_grow_with_the_clients() {
    const CLIENTS: u64 = 20_000;
    let mut shell = Shell::new(1);
    for number in 0..CLIENTS {
        let mut client = client(u128::from(number) + 2, (5, 2));
        visit(&mut client, &mut shell);
        visit(&mut client, &mut shell);
        assert!(!client.needs_handoff());
    }
    assert_eq!(shell.value(), Value { p: 5 * CLIENTS, n: 2 * CLIENTS });
    shell.pass(Duration::from_secs(1));
    let bytes: usize = shell.rows.iter().map(|(key, value)| key.len() + value.len()).sum();
    assert!(bytes < 100, "{bytes} bytes");
    assert_eq!(shell.node.numbers(), Numbers { entries: 1, ..Numbers::default() });
}

#[test]
fn a_crash_of_the_node_between_any_two_requests_costs_nothing() {
    let mut shell = Shell::new(1);
    let mut client = client(7, (5, 2));
    let first = ClientView::of(&client);
    visit(&mut client, &mut shell);
    shell = shell.restart();
    let second = ClientView::of(&client);
    shell.hand_off(second.clone()).unwrap();
    shell = shell.restart();
    for late in [&second, &first, &second] {
        shell.hand_off(late.clone()).unwrap();
    }
    visit(&mut client, &mut shell);
    assert_eq!(shell.value(), Value { p: 5, n: 2 });
}

#[test]
fn a_token_reaches_its_node_through_another_one() {
    let mut shells = [Shell::new(1), Shell::new(2)];
    shells.iter_mut().for_each(|shell| shell.handle(Input::BusConnected));
    exchange(&mut shells);
    let mut client = client(7, (5, 2));
    visit(&mut client, &mut shells[0]);
    let view = ClientView::of(&client);
    assert_eq!(view.tokens[0].node, Incarnation(1));
    shells[1].handle(Input::HandOff {
        request: world_counter::RequestId(99),
        counter: crate::support::world(),
        view,
    });
    exchange(&mut shells);
    assert!(shells.iter().all(|shell| shell.value() == Value { p: 5, n: 2 }));
    visit(&mut client, &mut shells[0]);
    assert!(!client.needs_handoff());
    assert_eq!(shells[0].value(), Value { p: 5, n: 2 });
}

#[test]
fn hands_can_not_bring_more_than_they_can_press() {
    let mut shell = Shell::new(1);
    let max = limits::HAND_OFF;
    let answer = shell.hand_off(ClientView::of(&client(7, (max, 1))));
    assert_eq!(answer, Err(Refusal::TooMuch { max }));

    let mut client = client(8, (max, 0));
    visit(&mut client, &mut shell);
    visit(&mut client, &mut shell);
    client.add(&(50, 50)).unwrap();
    let retry_after = Duration::from_secs(2);
    let answer = shell.hand_off(ClientView::of(&client));
    assert_eq!(answer, Err(Refusal::TooFast { retry_after }));
    shell.pass(retry_after);
    visit(&mut client, &mut shell);
    visit(&mut client, &mut shell);
    assert_eq!(shell.value(), Value { p: max + 50, n: 50 });
}

#[test]
fn slots_are_bounded_by_number_and_by_age() {
    let mut shell = Shell::new(1);
    for id in 0..limits::SLOTS as u128 {
        shell.hand_off(ClientView::of(&client(100 + id, (1, 0)))).unwrap();
    }
    let mut late = client(7, (5, 2));
    let answer = shell.hand_off(ClientView::of(&late));
    assert_eq!(receive(&mut late, answer).slot, None, "it must come again");
    assert_eq!(*late.own(), (5, 2));

    shell.pass(limits::MIN_AGE);
    shell.pass(limits::MIN_AGE);
    visit(&mut late, &mut shell);
    assert_eq!(shell.node.numbers().slots, 1, "the others have had their time");
    visit(&mut late, &mut shell);
    assert_eq!(shell.value(), Value { p: 5, n: 2 });

    shell.hand_off(ClientView::of(&client(8, (1, 0)))).unwrap();
    shell.pass(limits::MIN_AGE);
    shell.pass(limits::SLOT_AGE);
    assert_eq!(shell.node.numbers().slots, 0);
}

/// It has pressed again since it has made its token.
#[test]
fn a_token_for_an_old_slot_counts_although_all_slots_are_taken() {
    let mut shell = Shell::new(1);
    let mut client = client(7, (5, 2));
    visit(&mut client, &mut shell);
    client.add(&(1, 0)).unwrap();
    for id in 1..limits::SLOTS as u128 {
        shell.hand_off(ClientView::of(&self::client(100 + id, (1, 0)))).unwrap();
    }
    shell.pass(limits::MIN_AGE);
    shell.pass(limits::MIN_AGE);
    visit(&mut client, &mut shell);
    assert_eq!(shell.value(), Value { p: 5, n: 2 });
}

#[test]
fn a_forged_view_is_refused() {
    let mut shell = Shell::new(1);
    let mut view = ClientView::of(&client(1, (5, 2)));
    assert_eq!(shell.hand_off(view.clone()), Err(Refusal::InvalidClient));
    view.client = ClientId(7);
    let slot = world_counter::Slot { clock: 0, number: 0 };
    let amount = Value { p: 9, n: 9 };
    view.tokens =
        vec![world_counter::Token { node: Incarnation(1), slot, amount }; limits::TOKENS + 1];
    assert_eq!(shell.hand_off(view.clone()), Err(Refusal::TooManyTokens { max: limits::TOKENS }));
    view.tokens.truncate(1);
    shell.hand_off(view).unwrap();
    assert_eq!(shell.value(), Value::default(), "no slot was waiting for the token");
}
