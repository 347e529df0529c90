//! Counters that are made on demand, and how nodes keep many of them equal.

use std::collections::BTreeMap;
use std::time::Duration;

use world_counter::bulk::{self, Bulk};
use world_counter::limits::{COUNTERS, KEYS, MESSAGE_BYTES, MIN_AGE, SHARED_SLOTS};
use world_counter::{
    Answer, ClientId, ClientView, Direction, Incarnation, Input, Refusal, Value, wire,
};

use crate::support::{Rows, Shell, carry, choices, exchange};

const SECOND: Duration = Duration::from_secs(1);

fn pages(id: u128, rows: Rows) -> Shell {
    let mut shell = Shell::on_demand(id, "page-*", usize::MAX, rows);
    shell.handle(Input::BusConnected);
    shell
}

fn count(shell: &mut Shell, page: usize) {
    shell.add_to(&format!("page-{page}"), 1, Direction::Up, None);
}

fn value(shell: &Shell, name: &str) -> Option<u64> {
    shell.node.value(&name.parse().expect("a name")).map(|value| value.p)
}

fn values(shell: &Shell) -> BTreeMap<String, u64> {
    shell.node.values("page-", "").map(|(name, value)| (name.to_string(), value.p)).collect()
}

/// Time passes, and all messages arrive. Returns them.
fn pass(shells: &mut [Shell], time: Duration) -> Vec<Vec<u8>> {
    shells.iter_mut().for_each(|shell| shell.tick(time));
    carry(shells, |_, _| 1)
}

/// Three nodes that agree on this many counters.
fn realm(counters: usize) -> Vec<Shell> {
    let mut shells: Vec<_> = (1..=3).map(|id| pages(id, Rows::new())).collect();
    (0..counters).for_each(|page| count(&mut shells[page % 3], page));
    exchange(&mut shells);
    pass(&mut shells, SECOND);
    shells
}

/// How many counters these messages carry.
fn carried(messages: &[Vec<u8>]) -> usize {
    let counters = |bytes: &Vec<u8>| match bulk::decode(bytes) {
        Ok((_, Bulk::Counts(counts))) => counts.len(),
        _ => 0,
    };
    messages.iter().map(counters).sum()
}

#[test]
fn a_counter_comes_into_being_with_its_first_increment() {
    let mut shell = Shell::on_demand(1, "page-*", 3, Rows::new());
    assert_eq!(value(&shell, "page-1"), Some(0));
    assert_eq!(value(&shell, "moon"), None);
    let requests = ["page-2", "page-1", "page-3", "page-1", "moon"];
    let requests = requests.map(|name| shell.add_to(name, 1, Direction::Up, None));
    let answers: BTreeMap<_, _> = shell.work().answers.into_iter().collect();
    assert_eq!(answers[&requests[2]], Err(Refusal::TooManyCounters { max: 3 }));
    assert_eq!(answers[&requests[3]], Ok(Answer::Counted(Value { p: 2, n: 0 })));
    assert_eq!(answers[&requests[4]], Err(Refusal::UnknownCounter));

    let shell = Shell::on_demand(2, "page-*", 3, shell.rows);
    let list = |prefix, after| {
        shell
            .node
            .values(prefix, after)
            .map(|(name, value)| format!("{name}={}", value.p))
            .collect::<Vec<_>>()
    };
    assert_eq!(list("", ""), ["page-1=2", "page-2=1", "world=0"]);
    assert_eq!(list("page-", "page-1"), ["page-2=1"]);
    assert_eq!(list("page-1", "a"), ["page-1=2"]);
    assert_eq!(shell.restart().node.values("", "").count(), 1, "without the pattern none is shown");
}

#[test]
fn every_configured_name_is_a_counter_at_all_nodes() {
    let names = || (0..=COUNTERS).map(|page| format!("page-{page}"));
    let mut shells = [Shell::named(1, names()), Shell::named(2, names())];
    count(&mut shells[0], COUNTERS);
    shells[0].work();
    shells.iter_mut().for_each(|shell| shell.handle(Input::BusConnected));
    pass(&mut shells, SECOND);
    assert_eq!(value(&shells[1], &format!("page-{COUNTERS}")), Some(1));
}

#[test]
fn idle_traffic_does_not_grow_with_the_counters_and_a_change_spreads_at_once() {
    let idle = [3, 20_000].map(|counters| {
        let mut shells = realm(counters);
        let idle = pass(&mut shells, SECOND);
        assert!(shells[0].node.nodes().all(|node| node.lag.is_zero()));
        count(&mut shells[0], 1);
        assert_eq!(carried(&pass(&mut shells, Duration::ZERO)), 1);
        assert!(shells.iter().all(|shell| value(shell, "page-1") == Some(2)));
        (idle.len(), idle.concat().len())
    });
    // A digest takes up to ten bytes.
    assert_eq!(idle[0].0, idle[1].0, "{idle:?}");
    assert!(idle[0].1.abs_diff(idle[1].1) < 10, "{idle:?}");
}

#[test]
fn a_node_that_was_away_fetches_only_what_differs() {
    let mut shells = realm(20_000);
    let away = shells.pop().expect("there are three");
    (0..40).for_each(|number| count(&mut shells[number % 2], number * 1_000));
    exchange(&mut shells);
    pass(&mut shells, SECOND);
    shells.push(pages(9, away.rows));
    let messages = pass(&mut shells, SECOND);
    assert_eq!(values(&shells[2]), values(&shells[0]));
    // Each of the three nodes asks about the 40 counters, and may get a neighbour with each.
    assert!((40..=240).contains(&carried(&messages)), "{}", carried(&messages));
}

#[test]
fn a_new_node_fetches_everything_once() {
    let mut shells = realm(20_000);
    shells.push(pages(9, Rows::new()));
    let messages = pass(&mut shells, SECOND);
    assert_eq!(values(&shells[3]), values(&shells[0]));
    assert!(messages.iter().all(|message| message.len() <= MESSAGE_BYTES));
    assert!((20_000..21_000).contains(&carried(&messages)), "{}", carried(&messages));
}

/// Each commit of counters from all over the names makes the store rewrite most of its pages.
#[test]
fn the_commits_of_a_new_node_do_not_grow_with_the_time_that_it_fetches() {
    let mut shells = [pages(1, Rows::new()), pages(2, Rows::new())];
    (0..40_000).for_each(|page| count(&mut shells[0], page));
    shells[0].work();
    shells[0].pass(SECOND);
    let mut seconds = 0;
    // A question and its answer take a second.
    while shells[1].rows.len() <= 40_000 {
        for turn in [0, 1] {
            for bytes in shells[turn].pass(SECOND).published {
                shells[1 - turn].handle(Input::Message { bytes });
            }
        }
        seconds += 1;
        assert!(seconds < 100, "it has stored {} rows", shells[1].rows.len());
    }
    assert!(seconds > 10, "{seconds}");
    assert!(shells[1].commits <= 4, "{} commits in {seconds} s", shells[1].commits);
}

#[test]
fn nodes_agree_after_lost_and_repeated_messages_failed_commits_and_crashes() {
    for seed in 0..40 {
        let mut choose = choices(seed);
        let mut shells = realm(0);
        let mut expected = BTreeMap::new();
        for _ in 0..30 {
            let at = choose(3);
            shells[at].work();
            let batch: Vec<_> = (0..=choose(20)).map(|_| choose(300)).collect();
            batch.iter().for_each(|page| count(&mut shells[at], *page));
            if choose(5) == 0 {
                shells[at].commit();
                shells[at].handle(Input::CommitFailed);
            } else {
                batch
                    .iter()
                    .for_each(|page| *expected.entry(format!("page-{page}")).or_default() += 1);
            }
            shells.iter_mut().for_each(|shell| shell.tick(SECOND / 4));
            carry(&mut shells, |_, _| choose(3));
            if choose(8) == 0 {
                shells[at] = pages(9, shells[at].rows.clone());
            }
        }
        (0..4).for_each(|_| drop(pass(&mut shells, SECOND)));
        assert!(shells.iter().all(|shell| values(shell) == expected), "seed {seed}");
        assert_eq!(
            pass(&mut shells, SECOND).len(),
            6,
            "seed {seed}: heartbeats and summaries alone"
        );
    }
}

#[test]
fn nodes_with_other_patterns_fall_silent_too() {
    let mut shells = [pages(1, Rows::new()), Shell::on_demand(2, "item-*", 9, Rows::new())];
    shells[1].handle(Input::BusConnected);
    count(&mut shells[0], 1);
    exchange(&mut shells);
    assert_eq!(pass(&mut shells, SECOND).len(), 4);
    assert_eq!(value(&shells[1], "page-1"), None);
}

/// A node without patterns sends the bytes of version 0.1.0 (`formats.rs`). That version reads no
/// others.
#[test]
fn a_node_that_knows_only_heartbeats_agrees_on_the_counters_that_both_have() {
    let mut shells =
        [pages(1, Rows::new()), Shell::named(2, ["page-1", "page-2"].map(String::from))];
    for (at, page) in [(0, 1), (0, 3), (1, 2)] {
        count(&mut shells[at], page);
        shells[at].work();
    }
    shells[1].handle(Input::BusConnected);
    shells.iter_mut().for_each(|shell| shell.tick(SECOND));
    let readable = |to: usize, bytes: &[u8]| {
        assert!(to == 1 || wire::decode(bytes).is_ok());
        usize::from(wire::decode(bytes).is_ok())
    };
    carry(&mut shells, readable);
    assert_eq!(value(&shells[1], "page-1"), Some(1));
    assert_eq!(value(&shells[0], "page-2"), Some(1));
    shells[0].tick(SECOND / 5);
    count(&mut shells[0], 1);
    shells[0].tick(SECOND / 5);
    carry(&mut shells, readable);
    assert_eq!(value(&shells[1], "page-1"), Some(2), "it need not wait for a heartbeat");
}

#[test]
fn an_old_copy_that_lacks_a_counter_is_discovered() {
    let mut shells = realm(3);
    let copy = shells[0].rows.clone();
    count(&mut shells[0], 7);
    exchange(&mut shells);
    pass(&mut shells, SECOND);
    shells[0] = pages(9, copy);
    pass(&mut shells, SECOND);
    assert!(!shells[0].node.is_ready());
    shells[0].handle(Input::Renew { incarnation: Incarnation(8) });
    count(&mut shells[0], 7);
    (0..2).for_each(|_| drop(pass(&mut shells, SECOND)));
    assert!(shells.iter().all(|shell| value(shell, "page-7") == Some(2)));
    assert_eq!(values(&pages(9, shells[0].rows.clone())), values(&shells[1]));
}

#[test]
fn counters_on_demand_have_keys_of_their_own_within_one_bound() {
    let mut shell = pages(1, Rows::new());
    let add = |shell: &mut Shell, page: usize, key: usize| {
        shell.add_to(&format!("page-{page}"), 1, Direction::Up, Some(&key.to_string()))
    };
    for number in (0..KEYS).chain([0]) {
        add(&mut shell, number % 100, number / 100);
    }
    shell.work();
    assert_eq!(value(&shell, "page-0"), Some(KEYS as u64 / 100));
    let refused = add(&mut shell, 100, 0);
    assert_eq!(shell.work().answers, [(refused, Err(Refusal::Busy))]);
    assert_eq!(shell.node.counter_count(), 101, "a refusal makes no counter");
    shell.add(1, Some("a"));
    assert!(shell.work().answers[0].1.is_ok(), "a named counter has space of its own");
}

#[test]
fn the_slots_of_counters_on_demand_have_one_bound() {
    let mut shell = pages(1, Rows::new());
    let gets_slot = |shell: &mut Shell, name: &str, p: u64| {
        let amount = Value { p, n: 0 };
        let view = ClientView { client: ClientId(7), clock: 0, amount, tokens: Vec::new() };
        matches!(shell.hand_off_to(name, view), Ok(Answer::HandOff(view)) if view.slot.is_some())
    };
    assert!(!gets_slot(&mut shell, "page-a", 0));
    assert_eq!(shell.node.counter_count(), 1, "a client without an amount makes no counter");
    assert!((0..SHARED_SLOTS).all(|page| gets_slot(&mut shell, &format!("page-{page}"), 1)));
    assert!(!gets_slot(&mut shell, "page-a", 1));
    assert!(gets_slot(&mut shell, "world", 1));
    (0..2).for_each(|_| drop(shell.pass(MIN_AGE)));
    assert!(gets_slot(&mut shell, "page-a", 1));
    assert_eq!(shell.node.numbers().slots, 2);
}
