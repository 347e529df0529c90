//! Whole matches in which a slow page or a narrow uplink limits the host. They lose no player and no press, keep their
//! host, and stay responsive.

use core::time::Duration;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

use game::Session;
use game::settings::Settings;
use game::stage::Stage;
use practice::random::Rng;
use seesaw_protocol::id::PlayerId;

use crate::fault::{Fault, FaultKind, Victim, When};
use crate::ids::TabId;
use crate::network::{AccessLink, Quality};
use crate::observation::Observation;
use crate::paths::Reach;
use crate::plan::{Plan, Player};
use crate::simulation::play;
use crate::time::Moment;
use crate::uplink::Line;
use crate::workload::Slowness;

const HOST: usize = 0;
const SUCCESSOR: usize = 1;
/// The guest whose presses are timed until [`WITNESS`] shows them.
const PRESSER: usize = 2;
const WITNESS: usize = 3;

const SECOND: Duration = Duration::from_secs(1);

/// By this time everybody is in the lobby.
const ARRIVED: Duration = Duration::from_secs(20);

/// Longer than the match.
const WHOLE_MATCH: Duration = Duration::from_secs(70);

/// Players who arrive within ten seconds, and play two rounds at eight presses a second.
#[derive(Clone, Copy, Debug)]
struct Group {
    players: usize,
    reach: Reach,
    /// The delay between the host and the internet, in each direction.
    host_delay_ms: u64,
    bottleneck: Fault,
}

impl Group {
    /// The host's line has a round trip of 150 ms. It narrows once everybody is in.
    fn behind_narrow_line(players: usize, kbit_per_second: u64, queue_ms: u64) -> Self {
        let line = Line { kbit_per_second, queue: Duration::from_millis(queue_ms) };
        let bottleneck = Fault {
            when: When::At(Moment::default() + ARRIVED),
            victim: Victim::Tab(TabId::new(HOST)),
            kind: FaultKind::NarrowLine { span: WHOLE_MATCH - ARRIVED, line },
        };
        Self { players, reach: Reach::Open, host_delay_ms: 72, bottleneck }
    }

    /// A class on one Wi-Fi.
    fn with_slow_page(players: usize, page: usize, factor: u32, long_frame_ms: u64) -> Self {
        let slowness = Slowness { factor, long_frame: Duration::from_millis(long_frame_ms) };
        let bottleneck = Fault {
            when: When::At(Moment::default()),
            victim: Victim::Tab(TabId::new(page)),
            kind: FaultKind::SlowPage { span: WHOLE_MATCH, slowness },
        };
        Self { players, reach: Reach::Open, host_delay_ms: 3, bottleneck }
    }

    const fn relayed(self) -> Self {
        Self { reach: Reach::Firewalled, ..self }
    }

    fn plan(self, rng: &mut Rng) -> Plan {
        let plan = Plan::with_only_bad_links(rng);
        let player = |index: usize| {
            let delay_us = if index == HOST { 1_000 * self.host_delay_ms } else { 3_000 };
            Player {
                opens_at: Moment::default() + self.arrival(index),
                access_link: AccessLink { up_us: delay_us, down_us: delay_us },
                reach: self.reach,
                pace: Duration::from_millis(125),
                spectates: false,
                ..plan.players[index % plan.players.len()]
            }
        };
        Plan {
            players: (0..self.players).map(player).collect(),
            quality: Quality { jitter_us: 2_000, loss_ppm: 1_000, double_ppm: 0 },
            settings: Settings::default().with_rounds(2).with_pause_secs(Some(3)),
            faults: vec![self.bottleneck],
            is_played_out: true,
            keeps_host: true,
            waits_until: Moment::default() + ARRIVED + SECOND,
            ..plan
        }
    }

    /// The host and the successor come first.
    fn arrival(self, index: usize) -> Duration {
        match index {
            HOST => Duration::ZERO,
            SUCCESSOR => SECOND,
            _ => Duration::from_millis(2_000 + (10_000 * index / self.players) as u64),
        }
    }

    /// Plays a match, in which the group must stay together. The usual checks find any lost press.
    fn play(self, seed: u64) -> Delays {
        let mut attendance = Attendance::default();
        let mut stopwatch = Stopwatch::default();
        let mut observer = |observation: &Observation<'_>| {
            let (changed, _) = observation.changed();
            let Some(session) = observation.scene().tabs[TabId::new(changed)].session() else {
                return;
            };
            attendance.observe(changed, session);
            stopwatch.observe(observation, session);
        };

        let (report, _) = play(seed, false, Some(&mut observer), |rng| self.plan(rng));

        let case = format!("{self:?}, seed {seed}");
        assert_eq!(report.failure, None, "{case}");
        assert_eq!(attendance.hosts, [HOST].into(), "{case}");
        assert!(!attendance.has_lost_player, "{case}");
        assert_eq!(attendance.rosters, [(1, self.players), (2, self.players)].into(), "{case}");
        stopwatch.delays()
    }

    /// As [`Self::play`], and a press must take at most half a second, and the result at most two.
    fn assert_keeps_up(self) {
        let runs = [0, 1, 2].map(|seed| self.play(seed));
        let press = median(runs.iter().map(|delays| delays.press).collect());
        let result = median(runs.iter().map(|delays| delays.result).collect());
        assert!(press <= SECOND / 2, "{runs:?} in {self:?}");
        assert!(result <= 2 * SECOND, "{runs:?} in {self:?}");
    }
}

fn median(mut spans: Vec<Duration>) -> Duration {
    spans.sort_unstable();
    spans[spans.len() / 2]
}

/// Who has hosted, and with how many players.
#[derive(Default)]
struct Attendance {
    hosts: BTreeSet<usize>,
    /// The number of each round, and the number of its players.
    rosters: BTreeSet<(u8, usize)>,
    most_present: usize,
    has_lost_player: bool,
}

impl Attendance {
    fn observe(&mut self, tab: usize, session: &Session) {
        if !session.is_host() {
            return;
        }
        self.hosts.insert(tab);
        let present = session.leadership().presence.len();
        self.has_lost_player |= present < self.most_present;
        self.most_present = self.most_present.max(present);
        if let Some(record) = session.state().stage()
            && let Stage::Round { roster, .. } = &record.stage
        {
            self.rosters.insert((record.round.round_no, roster.len()));
        }
    }
}

/// How long the players wait in the first round, and how full the host's line gets.
#[derive(Debug)]
struct Delays {
    /// From a press until another guest shows it, as a median.
    press: Duration,
    /// From the end of the round until the last page has its result.
    result: Duration,
    /// The longest time that the host's line needs for all that waits for it, in the whole match. In a browser, a pong
    /// can wait that long.
    backlog: Duration,
}

/// Measures the [`Delays`].
#[derive(Default)]
struct Stopwatch {
    presser: Option<PlayerId>,
    pressed: u64,
    /// The presses that the witness does not show yet, each with its number and its time.
    unseen: VecDeque<(u64, Moment)>,
    press_delays: Vec<Duration>,
    ends_at: Moment,
    result_at: BTreeMap<usize, Moment>,
    backlog: Duration,
}

impl Stopwatch {
    fn observe(&mut self, observation: &Observation<'_>, session: &Session) {
        let (tab, _) = observation.changed();
        let now = observation.now();
        let local = observation.scene().tabs[TabId::new(tab)].local(now);
        if let Some(uplink) = observation.scene().env.network.uplink(TabId::new(HOST)) {
            self.backlog = self.backlog.max(uplink.backlog(now));
        }
        let Some(record) = session.state().stage() else { return };
        if record.round.round_no != 1 {
            return;
        }
        let Stage::Round { starts_at, .. } = record.stage else {
            self.result_at.entry(tab).or_insert(now);
            return;
        };

        let ends_at = starts_at + record.settings.round_length();
        let time_left = ends_at.saturating_since(session.room_time(local));
        if tab == HOST && !time_left.is_zero() {
            self.ends_at = now + time_left;
        } else if tab == PRESSER
            && let Some(writer) = session.writer(record.round)
        {
            self.presser = Some(session.replica().player);
            let (positive, negative) = writer.presses();
            while self.pressed < u64::from(positive + negative) {
                self.pressed += 1;
                self.unseen.push_back((self.pressed, now));
            }
        } else if tab == WITNESS
            && !self.unseen.is_empty()
            && let Some(presser) = self.presser
        {
            let snapshot = session.snapshot(local);
            let shown = snapshot.player(presser).map_or(0, |it| it.positive + it.negative);
            while let Some((_, at)) = self.unseen.pop_front_if(|(number, _)| *number <= shown) {
                self.press_delays.push(now.since(at));
            }
        }
    }

    fn delays(self) -> Delays {
        let last_result_at = self.result_at.into_values().max().expect("the round has a result");
        Delays {
            press: median(self.press_delays),
            result: last_result_at.since(self.ends_at),
            backlog: self.backlog,
        }
    }
}

#[test]
fn eight_players_keep_up_behind_250_kbit() {
    Group::behind_narrow_line(8, 250, 1_000).assert_keeps_up();
}

#[test]
fn sixteen_players_keep_up_behind_750_kbit() {
    Group::behind_narrow_line(16, 750, 1_000).assert_keeps_up();
}

#[test]
fn thirty_players_keep_up_behind_750_kbit() {
    Group::behind_narrow_line(30, 750, 300).assert_keeps_up();
}

#[test]
fn thirty_players_stay_with_a_slow_host() {
    let group = Group::with_slow_page(30, HOST, 40, 0);
    group.play(0);
    group.relayed().play(1);
}

mod slow {
    use seesaw_room::limits::PING_TIMEOUT;

    use super::*;

    #[test]
    fn thirty_relayed_players_keep_up_behind_750_kbit() {
        Group::behind_narrow_line(30, 750, 300).relayed().assert_keeps_up();
    }

    #[test]
    fn thirty_players_keep_up_with_a_host_that_has_long_frames() {
        Group::with_slow_page(30, HOST, 10, 700).assert_keeps_up();
    }

    #[test]
    fn thirty_players_stay_with_a_slow_successor() {
        let group = Group::with_slow_page(30, SUCCESSOR, 40, 0);
        group.play(0);
        group.relayed().play(1);
    }

    #[test]
    fn sixty_players_stay_together_behind_a_megabit() {
        for seed in 0..3 {
            Group::behind_narrow_line(60, 1_000, 300).play(seed);
        }
    }

    #[test]
    fn the_final_counts_of_a_hundred_players_hold_no_pong_back_behind_two_megabits() {
        for (seed, queue_ms) in [(0, 300), (1, 1_000)] {
            let delays = Group::behind_narrow_line(100, 2_000, queue_ms).play(seed);
            assert!(delays.backlog < PING_TIMEOUT, "{delays:?}");
            assert!(delays.result < 10 * SECOND, "{delays:?}");
        }
    }

    /// The narrowest lines that RELIABILITY.md names.
    #[test]
    fn no_pong_waits_for_its_timeout_on_the_narrowest_lines() {
        for (players, kbit_per_second) in [(8, 250), (16, 400), (30, 500), (60, 1_000)] {
            let delays = Group::behind_narrow_line(players, kbit_per_second, 300).play(0);
            assert!(delays.backlog < PING_TIMEOUT, "{delays:?} with {players} players");
        }
    }

    #[test]
    fn a_hundred_players_stay_with_a_slow_host() {
        let group = Group::with_slow_page(100, HOST, 8, 0);
        group.play(0);
        group.relayed().play(1);
    }

    #[test]
    fn a_hundred_players_stay_with_a_slow_successor() {
        let group = Group::with_slow_page(100, SUCCESSOR, 16, 0);
        group.play(0);
        group.relayed().play(1);
    }
}
