//! Increments and decrements, and the store.

use std::time::Duration;

use seesaw_protocol::time::Instant;
use world_counter::{
    Answer, Config, Direction, Incarnation, Input, Node, Output, Refusal, RestoreError, Value,
};

use crate::support::{Shell, world};

#[test]
fn requests_that_come_together_share_a_commit_and_are_answered_after_it() {
    let mut shell = Shell::new(1);
    let requests = [shell.add(3, None), shell.add(4, None)];
    let writes = shell.commit();
    let late = shell.add(5, None);
    assert_eq!(shell.node.poll_output(), None, "there is one commit at a time");
    assert_eq!(shell.value(), Value::default(), "nobody sees what is not durable");

    shell.write(writes);
    shell.handle(Input::Committed);
    let seven = Ok(Answer::Counted(Value { p: 7, n: 0 }));
    let answers: Vec<_> = [0, 1].map(|_| shell.node.poll_output()).into();
    let expected = requests.map(|request| Some(Output::Answer { request, result: seven }));
    assert_eq!(answers, expected);

    let answers = shell.work().answers;
    assert_eq!(answers, [(late, Ok(Answer::Counted(Value { p: 12, n: 0 })))]);
    assert_eq!(shell.commits, 2);
}

#[test]
fn a_name_that_is_configured_twice_keeps_its_count() {
    let mut shell = Shell::new(1);
    shell.add(3, None);
    shell.work();
    let config = Config::new(vec![world(), world()]);
    let node = Node::new(config, Incarnation(2), shell.rows, shell.now).expect("whole commits");
    assert_eq!(node.value(&world()), Some(Value { p: 3, n: 0 }));
}

#[test]
fn a_crash_before_the_commit_loses_only_what_was_not_answered() {
    let mut shell = Shell::new(1);
    shell.add(3, None);
    shell.work();
    shell.add_to("world", 4, Direction::Down, None);
    shell.commit();
    let restarted = shell.restart();
    assert_eq!(restarted.value(), Value { p: 3, n: 0 });
    assert_eq!(restarted.node.incarnation(), Incarnation(1));
}

#[test]
fn a_request_may_be_repeated_under_its_key() {
    let mut shell = Shell::new(1);
    shell.add(3, Some("a"));
    shell.add(3, Some("a"));
    assert_eq!(shell.work().answers.len(), 2);
    let mut shell = shell.restart();
    let again = shell.add(3, Some("a"));
    let answers = shell.work().answers;
    assert_eq!(answers, [(again, Ok(Answer::Counted(Value { p: 3, n: 0 })))]);
    assert_eq!(shell.commits, 0, "there was nothing to write");

    for (amount, direction) in [(4, Direction::Up), (3, Direction::Down)] {
        let reused = shell.add_to("world", amount, direction, Some("a"));
        assert_eq!(shell.work().answers, [(reused, Err(Refusal::KeyReused))]);
    }
    assert_eq!(shell.value(), Value { p: 3, n: 0 });
}

#[test]
fn what_the_store_refuses_is_not_counted_and_may_be_repeated() {
    let mut shell = Shell::new(1);
    shell.add(1, None);
    shell.work();
    let one = shell.add(3, Some("a"));
    let two = shell.add(4, None);
    let kept = shell.commit();
    let three = shell.add(5, None);
    shell.handle(Input::CommitFailed);
    let answers = shell.work().answers;
    assert_eq!(answers, [one, two, three].map(|request| (request, Err(Refusal::NotStored))));
    assert!(!shell.node.is_ready());
    assert_eq!(shell.value(), Value { p: 1, n: 0 });

    // The store has kept the commit after all; the next one corrects it.
    shell.write(kept);
    shell.pass(Duration::from_secs(1));
    assert!(shell.node.is_ready());
    assert_eq!(shell.restart().value(), Value { p: 1, n: 0 });
    shell.add(3, Some("a"));
    shell.work();
    assert_eq!(shell.restart().value(), Value { p: 4, n: 0 });
}

#[test]
fn refusals_say_why() {
    let mut shell = Shell::new(1);
    let unknown = shell.add_to("moon", 1, Direction::Up, None);
    let much = shell.add(1_000_001, None);
    let too_much = Refusal::TooMuch { max: 1_000_000 };
    let expected = [(unknown, Err(Refusal::UnknownCounter)), (much, Err(too_much))];
    assert_eq!(shell.work().answers, expected);
}

#[test]
fn a_count_ends_at_64_bits() {
    let mut config = Config::new(vec![world()]);
    config.largest_amount = u64::MAX;
    let now = Instant::from_micros(0);
    let node = Node::new(config, Incarnation(1), Vec::new(), now).unwrap();
    let mut shell = Shell::new(1);
    shell.node = node;
    shell.add(u64::MAX, None);
    shell.work();
    let further = shell.add(1, None);
    assert_eq!(shell.work().answers, [(further, Err(Refusal::Overflow))]);
}

#[test]
fn a_store_that_can_not_be_read_is_an_error() {
    let mut shell = Shell::new(1);
    shell.add(3, Some("a"));
    shell.work();
    let start = |rows| {
        let config = Config::new(vec![world()]);
        Node::new(config, Incarnation(2), rows, Instant::from_micros(0)).map(|_| ())
    };
    let rows: Vec<_> = shell.rows.into_iter().collect();
    assert_eq!(rows.len(), 3, "the owner, the count and the key");
    assert_eq!(start(rows.clone()), Ok(()));
    assert_eq!(start(rows[1..].to_vec()), Err(RestoreError::NoIncarnation));
    for row in 0..rows.len() {
        let mut damaged = rows.clone();
        let key = damaged[row].0.clone();
        damaged[row].1.pop();
        assert_eq!(start(damaged), Err(RestoreError::Damaged { key }));
    }
    let mut other = rows;
    other[0].1[0] = 9;
    assert_eq!(start(other), Err(RestoreError::Format { found: 9, expected: 1 }));
}

#[test]
fn subscribers_hear_of_changes_ten_times_a_second_at_most() {
    let mut shell = Shell::new(1);
    let mut changes = Vec::new();
    for _ in 0..1_000 {
        shell.add(1, None);
        changes.extend(shell.work().changes);
        changes.extend(shell.pass(Duration::from_millis(1)).changes);
    }
    changes.extend(shell.pass(Duration::from_millis(100)).changes);
    assert!((10..=11).contains(&changes.len()), "{} times", changes.len());
    assert_eq!(changes.last(), Some(&Value { p: 1_000, n: 0 }));
    assert!(shell.pass(Duration::from_secs(5)).changes.is_empty());
}
