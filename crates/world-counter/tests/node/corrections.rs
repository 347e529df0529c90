//! How the owner sets and retires counters, and names that are free text.

use std::time::Duration;

use world_counter::bulk::{self, Bulk};
use world_counter::{Correction, CounterName, Direction, Input, Refusal, RequestId};

use crate::support::{Rows, Shell, carry};

const SECOND: Duration = Duration::from_secs(1);

/// A node with space for `world` and two more counters.
fn node(id: u128, rows: Rows) -> Shell {
    let mut shell = Shell::on_demand(id, "page-*", 3, rows);
    shell.handle(Input::BusConnected);
    shell
}

fn ask(shell: &mut Shell, all: &[(&str, Correction)]) {
    let named = |(name, it): &(&str, _)| (CounterName::from_text(name).expect("a name"), *it);
    shell.node.correct(shell.now, RequestId(0), all.iter().map(named).collect());
}

fn correct(shell: &mut Shell, all: &[(&str, Correction)]) -> Result<(), Refusal> {
    ask(shell, all);
    shell.work().answers.pop().expect("an answer").1.map(drop)
}

fn count(shell: &mut Shell, name: &str) -> Result<(), Refusal> {
    shell.add_to(name, 1, Direction::Up, None);
    shell.work().answers.pop().expect("an answer").1.map(drop)
}

fn list(shell: &Shell) -> String {
    shell
        .node
        .values("page-", "")
        .map(|(name, it)| format!("{name}={} ", it.difference()))
        .collect()
}

/// A second passes, and all messages arrive. Returns them.
fn meet(shells: &mut [Shell]) -> Vec<Vec<u8>> {
    shells.iter_mut().for_each(|shell| shell.tick(SECOND));
    carry(shells, |_, _| 1)
}

#[test]
fn a_set_counter_has_its_value_everywhere_even_if_it_is_set_at_two_partitioned_nodes() {
    let mut shells = [node(1, Rows::new()), node(2, Rows::new())];
    for target in [500, 20, -3, 7] {
        // This count is not committed when the owner's request arrives.
        shells[0].add_to("page-a", 9, Direction::Up, None);
        assert_eq!(correct(&mut shells[0], &[("page-a", Correction::Set(target))]), Ok(()));
        meet(&mut shells);
        assert_eq!(list(&shells[1]), format!("page-a={target} "));
    }
    for shell in &mut shells {
        assert_eq!(correct(shell, &[("page-a", Correction::Set(100))]), Ok(()));
        assert_eq!(count(shell, "page-a"), Ok(()));
    }
    meet(&mut shells);
    assert_eq!(shells.each_ref().map(list), ["page-a=102 "; 2]);
}

#[test]
fn a_retired_counter_leaves_space_at_all_nodes_until_somebody_counts_on_it() {
    let mut shells = [node(1, Rows::new()), node(2, Rows::new())];
    assert_eq!(count(&mut shells[0], "page-a").and(count(&mut shells[1], "page-junk")), Ok(()));
    meet(&mut shells);
    meet(&mut shells);
    let away = shells[1].rows.clone();
    let full = Err(Refusal::TooManyCounters { max: 3 });
    assert_eq!(count(&mut shells[0], "page-b"), full);
    let retire = [("page-junk", Correction::Retire), ("page-never", Correction::Retire)];
    assert_eq!(correct(&mut shells[0], &retire), Ok(()));

    // One node restarts, and the other comes back without having heard of it.
    let mut shells = [node(8, shells[0].rows.clone()), node(9, away)];
    meet(&mut shells);
    assert_eq!(shells.each_ref().map(list), ["page-a=1 "; 2]);
    assert_eq!(count(&mut shells[1], "page-b"), Ok(()));
    assert_eq!(count(&mut shells[1], "page-junk"), full);
    assert_eq!(correct(&mut shells[1], &[("page-a", Correction::Retire)]), Ok(()));
    assert_eq!(count(&mut shells[1], "page-junk"), Ok(()));
    meet(&mut shells);
    assert_eq!(shells.each_ref().map(list), ["page-b=1 page-junk=1 "; 2]);
}

#[test]
fn corrections_that_are_refused_or_not_stored_change_nothing() {
    let mut shell = node(1, Rows::new());
    let five = Correction::Set(5);
    let too_many = ["page-a", "page-b", "page-c"].map(|name| (name, five));
    assert_eq!(correct(&mut shell, &too_many), Err(Refusal::TooManyCounters { max: 3 }));
    assert_eq!(correct(&mut shell, &[("page-a", five), ("x", five)]), Err(Refusal::UnknownCounter));
    ask(&mut shell, &[("page-a", five)]);
    // The store keeps the commit although it reports a failure.
    let writes = shell.commit();
    shell.write(writes);
    assert_eq!(list(&shell), "", "nobody sees what is not durable");
    shell.handle(Input::CommitFailed);
    assert_eq!(shell.pass(SECOND).answers, [(RequestId(0), Err(Refusal::NotStored))]);
    assert_eq!([list(&shell), list(&node(2, shell.rows))], ["", ""]);
}

#[test]
fn names_of_free_text_spread_in_messages_that_older_nodes_need_not_read() {
    let mut shells = [node(1, Rows::new()), node(2, Rows::new())];
    // The announcements of these two are lost.
    assert_eq!(count(&mut shells[0], "page-a").and(count(&mut shells[0], "page-/茶")), Ok(()));
    shells[0].pass(SECOND);
    let mut messages = meet(&mut shells);
    shells[1].add_to("page-/茶", 1, Direction::Up, None);
    messages.extend((0..3).flat_map(|_| meet(&mut shells)));
    assert_eq!(list(&node(3, shells[0].rows.clone())), "page-/茶=2 page-a=1 ");

    messages.retain(|bytes| bytes[0] <= bulk::VERSION);
    assert!(messages.iter().all(|bytes| !String::from_utf8_lossy(bytes).contains('茶')));
    let mut older = node(4, Rows::new());
    assert_eq!(count(&mut older, "page-b"), Ok(()));
    let summary = |shell: &mut Shell| {
        let all = shell.pass(SECOND).published.into_iter().filter_map(|it| bulk::decode(&it).ok());
        all.map(|(_, it)| it).find(|it| matches!(it, Bulk::Summary { .. })).expect("a summary")
    };
    let before = summary(&mut older);
    assert_eq!(count(&mut older, "page-/茶"), Ok(()));
    older.pass(SECOND);
    assert_eq!(summary(&mut older), before, "the digest of plain names is theirs alone");
}

#[test]
fn a_failed_commit_of_many_counters_is_not_prepared_again_every_second() {
    let mut shell = Shell::on_demand(1, "page-*", usize::MAX, Rows::new());
    for page in 0..30_000 {
        shell.add_to(&format!("page-{page}"), 1, Direction::Up, None);
    }
    shell.commit();
    shell.handle(Input::CommitFailed);
    let commits = [(); 3].map(|()| {
        shell.pass(SECOND);
        shell.commits
    });
    assert_eq!(commits, [0, 0, 1]);
    assert!(shell.node.is_ready());
}
