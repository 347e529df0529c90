//! How nodes become equal.

use std::time::Duration;

use world_counter::{Input, Refusal, Value};

use crate::support::{Shell, exchange};

#[test]
fn a_change_is_told_to_all() {
    let mut shells: Vec<_> = (1..=3).map(Shell::new).collect();
    for shell in &mut shells {
        shell.handle(Input::BusConnected);
    }
    exchange(&mut shells);
    shells[0].add(3, None);
    exchange(&mut shells);
    assert!(shells.iter().all(|shell| shell.value() == Value { p: 3, n: 0 }));
    assert_eq!(shells[2].node.nodes().count(), 2);
    // News from other nodes is in a node's store within a second.
    shells[2].pass(Duration::from_secs(1));
    assert_eq!(shells[2].restart().value(), Value { p: 3, n: 0 });
}

#[test]
fn nodes_that_were_partitioned_are_equal_after_one_heartbeat() {
    let mut shells: Vec<_> = (1..=4).map(Shell::new).collect();
    for (amount, shell) in (1..).zip(&mut shells) {
        shell.add(amount, None);
        shell.handle(Input::BusConnected);
        // Nobody hears this.
        shell.work();
    }
    shells.iter_mut().for_each(|shell| shell.tick(Duration::from_secs(1)));
    exchange(&mut shells);
    assert!(shells.iter().all(|shell| shell.value() == Value { p: 10, n: 0 }));
    for status in shells[0].node.nodes() {
        assert_eq!(status.lag, Duration::ZERO, "{status:?}");
    }
}

#[test]
fn a_bus_that_drops_messages_all_the_time_gets_ten_heartbeats_a_second_at_most() {
    let mut shell = Shell::new(1);
    let mut heartbeats = 0;
    for _ in 0..1_000 {
        shell.handle(Input::BusConnected);
        heartbeats += shell.pass(Duration::from_millis(1)).published.len();
    }
    assert!((9..=11).contains(&heartbeats), "{heartbeats}");
}

#[test]
fn a_node_without_a_bus_publishes_nothing() {
    let mut shell = Shell::new(1);
    shell.add(3, None);
    assert!(shell.work().published.is_empty());
    assert!(shell.pass(Duration::from_secs(9)).published.is_empty());
}

#[test]
fn a_node_that_lost_its_disk_lowers_nothing() {
    let mut shells: Vec<_> = (1..=2).map(Shell::new).collect();
    for shell in &mut shells {
        shell.handle(Input::BusConnected);
        shell.add(5, None);
    }
    exchange(&mut shells);
    shells[0] = Shell::new(9);
    shells[0].handle(Input::BusConnected);
    shells[0].add(1, None);
    exchange(&mut shells);
    assert!(shells.iter().all(|shell| shell.value() == Value { p: 11, n: 0 }));
}

#[test]
fn an_old_copy_of_a_store_is_discovered_and_counts_under_a_new_id() {
    let mut shells: Vec<_> = (1..=2).map(Shell::new).collect();
    shells[0].add(5, None);
    shells[0].work();
    let old_copy = shells[0].restart();
    shells[0].add(2, None);
    shells.iter_mut().for_each(|shell| shell.handle(Input::BusConnected));
    exchange(&mut shells);

    shells[0] = old_copy;
    shells[0].handle(Input::BusConnected);
    let heartbeat = shells[0].work().published.remove(0);
    shells[1].handle(Input::Message { bytes: heartbeat });
    let answer = shells[1].work().published;
    let waiting = shells[0].add(1, None);
    for bytes in answer {
        shells[0].handle(Input::Message { bytes });
    }
    let wanted = shells[0].work();
    assert!(wanted.is_store_old);
    assert!(!shells[0].node.is_ready());
    assert_eq!(wanted.answers, [(waiting, Err(Refusal::NotStored))]);
    let refused = shells[0].add(1, None);
    assert_eq!(shells[0].work().answers, [(refused, Err(Refusal::OldStore))]);

    shells[0].handle(Input::Renew { incarnation: world_counter::Incarnation(9) });
    shells[0].add(1, None);
    shells[0].work();
    shells.iter_mut().for_each(|shell| shell.tick(Duration::from_secs(1)));
    exchange(&mut shells);
    assert!(shells.iter().all(|shell| shell.value() == Value { p: 8, n: 0 }));
    let restarted = shells[0].restart();
    assert_eq!(restarted.value(), Value { p: 8, n: 0 });
    assert_eq!(restarted.node.incarnation(), world_counter::Incarnation(9));
}

#[test]
fn bytes_that_are_no_message_are_counted_and_ignored() {
    let mut shell = Shell::new(1);
    for bytes in [vec![], vec![2, 0], vec![1, 7], vec![0; 100_000]] {
        shell.handle(Input::Message { bytes });
    }
    assert_eq!(shell.node.numbers().ignored, 4);
}
