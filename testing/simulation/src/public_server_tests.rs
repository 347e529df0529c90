//! A lobby of six at a server that behaves like PeerJS's public one.

use core::time::Duration;

use practice::random::Rng;
use seesaw_room::Connection;

use crate::fault::{Fault, FaultKind, Victim, When};
use crate::observation::Observation;
use crate::plan::{OwnMessages, Plan};
use crate::simulation::play;
use crate::time::Moment;

const PLAYERS: usize = 6;

fn at(secs: u64) -> Moment {
    Moment::default() + Duration::from_secs(secs)
}

/// Lets the players wait in the lobby, and calls `watch` at each step between the two times. The match that follows
/// must pass the usual checks.
fn watch_lobby(
    (seed, own_messages): (u64, OwnMessages),
    faults: &[Fault],
    (from, until): (Moment, Moment),
    mut watch: impl FnMut(&Observation<'_>),
) {
    let plan = |rng: &mut Rng| {
        let mut plan = Plan::with_only_bad_links(rng).without_faults();
        plan.players.resize(PLAYERS, plan.players[1]);
        Plan { waits_until: until, faults: faults.to_vec(), ..plan.at_public_server(own_messages) }
    };
    let mut observer = |observation: &Observation<'_>| {
        if (from..until).contains(&observation.now()) {
            watch(observation);
        }
    };

    let (report, _) = play(seed, false, Some(&mut observer), plan);

    assert_eq!(report.failure, None, "seed {seed}, {own_messages:?}");
}

fn cases() -> impl Iterator<Item = (u64, OwnMessages)> {
    (0..3).flat_map(|seed| OwnMessages::ALL.map(|own_messages| (seed, own_messages)))
}

#[test]
fn an_idle_lobby_keeps_the_server_and_opens_no_socket() {
    for case in cases() {
        let mut opened = None;

        watch_lobby(case, &[], (at(15), at(75)), |observation| {
            let scene = observation.scene();
            let opened = *opened.get_or_insert(scene.signalling.opened());
            assert_eq!(scene.signalling.opened(), opened, "{case:?}");

            let tab = scene.tabs.iter().nth(observation.changed().0).unwrap();
            let page = tab.session().unwrap().snapshot(tab.local(observation.now()));
            assert_eq!(page.connection, Connection::Connected { server: true }, "{case:?}");
        });

        assert!(opened.is_some_and(|opened| opened <= 2 * (PLAYERS + 1)), "{case:?}: {opened:?}");
    }
}

#[test]
fn pages_that_the_server_refuses_ask_less_and_less_often() {
    let kind = FaultKind::ServerDown { span: Duration::from_secs(150) };
    let faults = [Fault { when: When::At(at(15)), victim: Victim::Host, kind }];
    for case in cases() {
        let mut counts = Vec::new();

        watch_lobby(case, &faults, (at(100), at(160)), |observation| {
            counts.push(observation.scene().signalling.opened());
        });

        // Each page has one socket, and the host a second. A pause lasts at least 15 s by now.
        let in_a_minute = counts.last().unwrap() - counts[0];
        assert!((1..=4 * (PLAYERS + 1)).contains(&in_a_minute), "{case:?}: {in_a_minute}");
    }
}
