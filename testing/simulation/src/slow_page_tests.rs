//! Whole matches of many players, in which the host or its successor is a slow page. They lose no player and no press, and
//! keep their host.

use core::time::Duration;
use std::collections::BTreeSet;

use practice::random::Rng;
use seesaw_protocol::settings::Settings;
use seesaw_protocol::stage::Stage;

use crate::ids::TabId;
use crate::network::{AccessLink, Quality};
use crate::observation::Observation;
use crate::paths::Reach;
use crate::plan::{Plan, Player};
use crate::simulation::play;
use crate::time::Moment;

const HOST: usize = 0;
const SUCCESSOR: usize = 1;

/// A class on one Wi-Fi, which arrives within ten seconds and plays two rounds at eight presses a second.
#[derive(Clone, Copy, Debug)]
struct Class {
    players: usize,
    reach: Reach,
    slow_page: usize,
    slowdown: u32,
}

impl Class {
    fn plan(self, rng: &mut Rng) -> Plan {
        let plan = Plan::with_only_bad_links(rng);
        let player = |index: usize| Player {
            opens_at: Moment::default() + self.arrival(index),
            access_link: AccessLink { up_us: 3_000, down_us: 3_000 },
            reach: self.reach,
            pace: Duration::from_millis(125),
            spectates: false,
            slowdown: (index == self.slow_page).then_some(self.slowdown),
            ..plan.players[index % plan.players.len()]
        };
        Plan {
            players: (0..self.players).map(player).collect(),
            quality: Quality { jitter_us: 2_000, loss_ppm: 1_000, double_ppm: 0 },
            settings: Settings::default()
                .with_rounds(2)
                .with_round_secs(10)
                .with_pause_secs(Some(3)),
            faults: Vec::new(),
            is_played_out: true,
            keeps_host: true,
            waits_until: Moment::default() + Duration::from_secs(15),
            ..plan
        }
    }

    /// The host and the successor come first.
    fn arrival(self, index: usize) -> Duration {
        match index {
            HOST => Duration::ZERO,
            SUCCESSOR => Duration::from_secs(1),
            _ => Duration::from_millis(2_000 + (10_000 * index / self.players) as u64),
        }
    }

    /// Plays a match. The usual checks find any lost press.
    fn assert_stays_together(self, seed: u64) {
        let mut hosts = BTreeSet::new();
        let mut rosters = BTreeSet::new();
        let mut most_present = 0;
        let mut has_lost_player = false;
        let mut observer = |observation: &Observation<'_>| {
            let (changed, _) = observation.changed();
            let tab = &observation.scene().tabs[TabId::new(changed)];
            let Some(session) = tab.session().filter(|session| session.is_host()) else { return };
            hosts.insert(changed);
            let present = session.leadership().presence.len();
            has_lost_player |= present < most_present;
            most_present = most_present.max(present);
            if let Some(record) = session.state().stage()
                && let Stage::Round { roster, .. } = &record.stage
            {
                rosters.insert((record.round.round_no, roster.len()));
            }
        };

        let (report, _) = play(seed, false, Some(&mut observer), |rng| self.plan(rng));

        let case = format!("{self:?}, seed {seed}");
        assert_eq!(report.failure, None, "{case}");
        assert_eq!(hosts, [HOST].into(), "{case}");
        assert!(!has_lost_player, "{case}");
        assert_eq!(rosters, [(1, self.players), (2, self.players)].into(), "{case}");
    }
}

/// Plays a match on direct paths, and one in which everybody is relayed.
fn assert_survives(players: usize, slow_page: usize, slowdown: u32) {
    for (seed, reach) in [(0, Reach::Open), (1, Reach::Firewalled)] {
        Class { players, reach, slow_page, slowdown }.assert_stays_together(seed);
    }
}

#[test]
fn thirty_players_stay_with_a_slow_host() {
    assert_survives(30, HOST, 40);
}

#[test]
fn thirty_players_stay_with_a_slow_successor() {
    assert_survives(30, SUCCESSOR, 40);
}

mod slow {
    use super::*;

    #[test]
    fn a_hundred_players_stay_with_a_slow_host() {
        assert_survives(100, HOST, 8);
    }

    #[test]
    fn a_hundred_players_stay_with_a_slow_successor() {
        assert_survives(100, SUCCESSOR, 16);
    }
}
