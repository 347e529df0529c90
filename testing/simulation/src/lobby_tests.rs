//! Who hosts a lobby after its host was away. Ana creates the game, and Ben, Cy and Dan join in this order.

use core::time::Duration;

use game::StartGate;
use practice::random::Rng;
use seesaw_room::Connection;

use crate::fault::{Fault, FaultKind, Victim, When};
use crate::ids::TabId;
use crate::observation::Observation;
use crate::paths::Reach;
use crate::plan::Plan;
use crate::simulation::play;
use crate::time::Moment;

const ANA: usize = 0;
const BEN: usize = 1;
const CY: usize = 2;
const DAN: usize = 3;

const fn secs(secs: u64) -> Duration {
    Duration::from_secs(secs)
}

fn fault(at_secs: u64, player: usize, kind: FaultKind) -> Fault {
    let when = When::At(Moment::default() + secs(at_secs));
    Fault { when, victim: Victim::Tab(TabId::new(player)), kind }
}

const fn frozen_for(span_secs: u64) -> FaultKind {
    FaultKind::Freeze { span: secs(span_secs) }
}

/// Lets the players wait in the lobby for `wait_secs`, and checks that `host` then hosts all four. The match that
/// follows must pass the usual checks.
#[track_caller]
fn assert_hosts(host: usize, wait_secs: u64, faults: &[Fault], adjust: fn(&mut Plan)) {
    assert_hosts_and_watch(host, wait_secs, faults, adjust, |_| {});
}

/// As [`assert_hosts`], and calls `watch` at each step of the wait.
#[track_caller]
fn assert_hosts_and_watch(
    host: usize,
    wait_secs: u64,
    faults: &[Fault],
    adjust: fn(&mut Plan),
    watch: impl Fn(&Observation<'_>),
) {
    let waits_until = Moment::default() + secs(wait_secs);
    let plan = |rng: &mut Rng| {
        let mut plan = Plan::with_only_bad_links(rng).without_faults();
        plan.players.resize(4, plan.players[1]);
        for (index, player) in (0..).zip(&mut plan.players) {
            player.opens_at = Moment::default() + secs(2 * index);
        }
        adjust(&mut plan);
        Plan { waits_until, faults: faults.to_vec(), ..plan }
    };

    for seed in 0..6 {
        let mut hosts = Vec::new();
        let mut observer = |observation: &Observation<'_>| {
            if observation.now() >= waits_until {
                return;
            }
            watch(observation);
            hosts.clear();
            for tab in observation.scene().tabs.iter() {
                if let Some(session) = tab.session().filter(|session| session.is_host()) {
                    hosts.push((tab.id().index(), session.leadership().presence.len()));
                }
            }
        };

        let (report, _) = play(seed, false, Some(&mut observer), plan);

        assert_eq!(hosts, [(host, 4)], "seed {seed}, {faults:?}");
        assert_eq!(report.failure, None, "seed {seed}, {faults:?}");
    }
}

#[test]
fn a_host_who_shares_the_link_hosts_again_whatever_the_phone_does_to_the_page() {
    for span in [secs(25), secs(280)] {
        for kind in [
            FaultKind::Freeze { span },
            FaultKind::Sleep { span, stands_still: true },
            FaultKind::Offline { span },
            FaultKind::Cache { span },
            FaultKind::Close { back_after: Some(span) },
            FaultKind::Crash { power: false, back_after: Some(span) },
        ] {
            assert_hosts(ANA, span.as_secs() + 40, &[fault(15, ANA, kind)], |_| {});
        }
    }
}

#[test]
fn a_returning_host_sees_neither_an_empty_lobby_nor_that_of_a_guest() {
    let span = secs(25);
    for kind in [
        FaultKind::Freeze { span },
        FaultKind::Cache { span },
        FaultKind::Close { back_after: Some(span) },
        FaultKind::Crash { power: false, back_after: Some(span) },
    ] {
        let watch = |observation: &Observation<'_>| {
            let now = observation.now();
            let tab = observation.scene().tabs.iter().nth(ANA).unwrap();
            let Some(session) = tab.running() else { return };
            let page = session.snapshot(tab.local(now));
            let shows_lobby = matches!(page.connection, Connection::Connected { .. });
            if shows_lobby && now > Moment::default() + secs(15) {
                assert_eq!(page.start, StartGate::Ready, "{kind:?} at {now:?}");
            }
        };

        assert_hosts_and_watch(ANA, 65, &[fault(15, ANA, kind)], |_| {}, watch);
    }
}

#[test]
fn a_host_who_returns_after_five_minutes_is_a_guest() {
    assert_hosts(BEN, 350, &[fault(15, ANA, frozen_for(315))], |_| {});
}

#[test]
fn a_host_can_share_the_link_twice_within_a_minute() {
    let faults = [fault(15, ANA, frozen_for(25)), fault(55, ANA, frozen_for(25))];

    assert_hosts(ANA, 100, &faults, |_| {});
}

#[test]
fn a_friend_who_joins_while_the_host_is_away_follows_her_too() {
    assert_hosts(ANA, 95, &[fault(15, ANA, frozen_for(60))], |plan| {
        plan.players[DAN].opens_at = Moment::default() + secs(30);
    });
}

#[test]
fn the_first_host_has_priority_over_her_stand_in_whoever_returns_first() {
    for bens_absence in [25, 70] {
        let faults = [fault(15, ANA, frozen_for(65)), fault(30, BEN, frozen_for(bens_absence))];

        assert_hosts(ANA, 115, &faults, |_| {});
    }
}

#[test]
fn a_host_who_returns_without_direct_paths_is_followed_through_the_relay() {
    let new_network = FaultKind::DirectPathsDie { span: secs(100) };
    let faults = [fault(15, ANA, frozen_for(25)), fault(16, ANA, new_network)];

    assert_hosts(ANA, 65, &faults, |_| {});
}

#[test]
fn nothing_changes_hands_unless_everybody_can_use_the_relay() {
    let faults = [fault(15, ANA, frozen_for(40))];

    assert_hosts(BEN, 75, &faults, |plan| plan.has_relay = false);
    assert_hosts(BEN, 75, &faults, |plan| plan.players[CY].reach = Reach::WithoutRelay);
}
