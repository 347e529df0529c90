//! Everything that a seed decides before the first event: the players and their machines, the
//! network, the settings, and the faults with their times.

use core::time::Duration;

use game::settings::{Settings, Twist};

use crate::fault::{Fault, FaultKind, Victim, When};
use crate::ids::TabId;
use crate::network::{AccessLink, Quality};
use crate::paths::Reach;
use crate::phase::Phase;
use crate::time::{Clock, Moment};
use crate::uplink::Line;
use crate::workload::Slowness;
use practice::random::Rng;

/// The plan of a run.
#[derive(Debug)]
pub(crate) struct Plan {
    pub(crate) players: Vec<Player>,
    pub(crate) quality: Quality,
    pub(crate) settings: Settings,
    /// How many matches are played.
    pub(crate) matches: u16,
    pub(crate) broker: broker::Config,
    pub(crate) has_relay: bool,
    /// `Some` if the server behaves like PeerJS's public one, which has no relay.
    pub(crate) public_server: Option<OwnMessages>,
    /// Whether no host ends the match early.
    pub(crate) is_played_out: bool,
    /// Whether the host never hands over, closes the door or replaces the invitation.
    pub(crate) keeps_host: bool,
    /// Until then, the users wait in the lobby for a friend, and use no control.
    pub(crate) waits_until: Moment,
    pub(crate) faults: Vec<Fault>,
}

/// What PeerJS's public server does with a page's message to itself. Nobody has measured it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum OwnMessages {
    Delivered,
    Dropped,
    CloseSocket,
}

impl OwnMessages {
    pub(crate) const ALL: [Self; 3] = [Self::Delivered, Self::Dropped, Self::CloseSocket];
}

/// A player with a machine and a user.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Player {
    pub(crate) opens_at: Moment,
    pub(crate) access_link: AccessLink,
    pub(crate) reach: Reach,
    pub(crate) clock: Clock,
    /// The mean time between two presses.
    pub(crate) pace: Duration,
    pub(crate) spectates: bool,
    pub(crate) is_byzantine: bool,
}

impl Plan {
    pub(crate) fn new(rng: &mut Rng) -> Self {
        let count = player_count(rng);
        let reach_us = rng.pick(&[2_000, 20_000, 60_000, 120_000]);
        let with_byzantine = rng.percent(20);
        let players: Vec<Player> =
            (0..count).map(|index| player(rng, index, reach_us, with_byzantine)).collect();
        let quality = quality(rng);
        let rounds = rng.pick(&[1, 1, 1, 1, 1, 2, 2, 2, 3]);
        let settings = settings(rng, rounds);
        let matches = if rng.percent(6) { 2 } else { 1 };
        let broker = broker(rng);
        let faults = faults(rng, count);
        Self {
            players,
            quality,
            settings,
            matches,
            broker,
            has_relay: false,
            public_server: None,
            is_played_out: false,
            keeps_host: false,
            waits_until: Moment::default(),
            faults,
        }
    }

    /// The plan of a seed with every kind of path and fault.
    pub(crate) fn with_everything(rng: &mut Rng, seed: u64) -> Self {
        let plan = Self::new(rng).with_paths(seed).with_any_server(seed).with_fast_players(seed);
        let plan = plan.with_late_outages(seed).with_stalled_pages(seed);
        plan.with_sharing_host(seed).with_bottlenecks(seed).with_threats_to_results(seed)
    }

    /// One round in which everybody presses twelve times a second, and one page is stalled for up to 8 s. Nothing else
    /// goes wrong.
    pub(crate) fn with_one_stalled_page(rng: &mut Rng, seed: u64) -> Self {
        let mut plan = Self::with_only_bad_links(rng).with_paths(seed).without_faults();
        for player in &mut plan.players {
            player.pace = Duration::from_millis(83);
            player.spectates = false;
        }
        let when = When::During { phase: Phase::Playing, round: 1, after: rng.millis(0, 4_000) };
        let kind = FaultKind::Stall { span: rng.millis(1_000, 8_000) };
        let faults = vec![Fault { when, victim: victim(rng, plan.players.len()), kind }];
        Self { settings: plan.settings.with_round_secs(15), is_played_out: true, faults, ..plan }
    }

    /// The same players and delays, but no faults, losses or byzantine players.
    pub(crate) fn without_faults(mut self) -> Self {
        self.quality = Quality { loss_ppm: 0, double_ppm: 0, ..self.quality };
        self.faults.clear();
        for player in &mut self.players {
            player.is_byzantine = false;
        }
        self
    }

    /// One round of three to six honest players, on links with jitter and loss. Nothing else goes wrong.
    pub(crate) fn with_only_bad_links(rng: &mut Rng) -> Self {
        let mut plan = Self::new(rng).with_relay();
        plan.players.resize(plan.players.len().clamp(3, 6), plan.players[1]);
        for player in &mut plan.players {
            player.is_byzantine = false;
            player.opens_at = player.opens_at.min(Moment::default() + Duration::from_secs(2));
        }
        let settings = Settings::default().with_rounds(1).with_round_secs(5);
        Self { settings, matches: 1, faults: Vec::new(), ..plan }
    }

    /// The same players and links, but two longer rounds. In the first one the host's page and that of any
    /// player are blocked for a moment. In the second one the host's machine dies.
    pub(crate) fn with_silent_host(rng: &mut Rng) -> Self {
        let mut plan = Self::with_only_bad_links(rng);
        plan.settings = Settings::default().with_rounds(2).with_round_secs(10);
        let any = Victim::Tab(TabId::new(rng.index(plan.players.len())));
        let mut block = || FaultKind::Block { span: rng.millis(50, 900) };
        let faults = [
            (1, Victim::Host, block()),
            (1, any, block()),
            (2, Victim::Host, FaultKind::Crash { power: true, back_after: None }),
        ];
        let fault = |(round, victim, kind)| {
            let after = rng.millis(0, 9_000);
            Fault { when: When::During { phase: Phase::Playing, round, after }, victim, kind }
        };
        plan.faults = faults.map(fault).into();
        plan
    }

    /// Two rounds of honest players, all on the relay, on connections that lose a tenth of their packets.
    /// Early in the second one the host's page crashes, with `power` together with its machine.
    pub(crate) fn with_lossy_crowd(rng: &mut Rng, count: usize, power: bool) -> Self {
        let reach_us = rng.pick(&[2_000, 20_000, 60_000]);
        let relayed = |index| Player {
            reach: Reach::WithoutWebRtc,
            opens_at: Moment::default() + Duration::from_millis(100 * index as u64),
            ..player(rng, index, reach_us, false)
        };
        let players = (0..count).map(relayed).collect();
        let when = When::During { phase: Phase::Playing, round: 2, after: rng.millis(0, 4_000) };
        let kind = FaultKind::Crash { power, back_after: None };
        Self {
            players,
            quality: Quality { loss_ppm: 100_000, ..quality(rng) },
            settings: Settings::default().with_rounds(2).with_round_secs(10),
            matches: 1,
            broker: broker(rng),
            has_relay: true,
            public_server: None,
            is_played_out: true,
            keeps_host: false,
            waits_until: Moment::default(),
            faults: vec![Fault { when, victim: Victim::Host, kind }],
        }
    }
}

/// The paths between the players.
impl Plan {
    /// The same plan, in three of four runs with a relay. Any two players have a path while no fault is active.
    ///
    /// The draws have a stream of their own, so a seed has the same players and faults with and without them.
    pub(crate) fn with_paths(mut self, seed: u64) -> Self {
        let rng = &mut Rng::new(!seed);
        let reaches: &[Reach] = match rng.below(20) {
            0..5 => return self,
            5..9 => &[Reach::Open],
            9..11 => &[Reach::Open, Reach::WithoutRelay],
            11..14 => &[Reach::Firewalled],
            _ => &MIXED,
        };
        self.has_relay = true;
        for player in &mut self.players {
            player.reach = rng.pick(reaches);
        }
        for _ in 0..rng.pick(&[0, 0, 1, 1, 2, 3]) {
            let when = when(rng);
            let victim = victim(rng, self.players.len());
            self.faults.push(Fault { when, victim, kind: path_fault(rng) });
        }
        self
    }

    /// The same plan. Half of the runs without a relay are at the public server, and in a third of those a machine also
    /// changes its network. These draws have a stream of their own too.
    pub(crate) fn with_any_server(mut self, seed: u64) -> Self {
        let rng = &mut Rng::new(seed.rotate_left(56) ^ 1 << 57);
        if self.has_relay || rng.percent(50) {
            return self;
        }
        if rng.percent(33) {
            let kind = FaultKind::Move { is_noticed: rng.percent(50) };
            let victim = victim(rng, self.players.len());
            self.faults.push(Fault { when: when(rng), victim, kind });
        }
        self.at_public_server(rng.pick(&OwnMessages::ALL))
    }

    /// The same plan at a server that behaves like PeerJS's public one.
    pub(crate) fn at_public_server(mut self, own_messages: OwnMessages) -> Self {
        // That server grants no leases, and has been seen to keep a silent socket for this long.
        self.broker.alive_timeout = Duration::from_secs(75);
        self.broker.min_lease = self.broker.alive_timeout;
        Self { has_relay: false, public_server: Some(own_messages), ..self }
    }

    /// The same plan. In a fifth of the runs one or two pages also freeze for seconds just before the end of the first
    /// round, or lose their network. These draws have a stream of their own too.
    pub(crate) fn with_late_outages(mut self, seed: u64) -> Self {
        let rng = &mut Rng::new(seed.rotate_left(32) ^ 1 << 63);
        for _ in 0..rng.pick(&[0, 0, 0, 0, 0, 0, 0, 0, 1, 2]) {
            let when =
                When::During { phase: Phase::Playing, round: 1, after: rng.millis(4_000, 5_000) };
            let victim = victim(rng, self.players.len());
            let span = rng.millis(1_000, 8_000);
            let kind = rng.pick(&[FaultKind::Freeze { span }, FaultKind::Offline { span }]);
            self.faults.push(Fault { when, victim, kind });
        }
        self
    }

    /// The same plan. In a fifth of the runs one or two pages are also stalled for up to 8 s, from the first round on.
    /// These draws have a stream of their own too.
    pub(crate) fn with_stalled_pages(mut self, seed: u64) -> Self {
        let rng = &mut Rng::new(seed.rotate_left(16) ^ 1 << 62);
        for _ in 0..rng.pick(&[0, 0, 0, 0, 0, 0, 0, 0, 1, 2]) {
            let when =
                When::During { phase: Phase::Playing, round: 1, after: rng.millis(0, 5_000) };
            let victim = victim(rng, self.players.len());
            let kind = FaultKind::Stall { span: rng.millis(300, 8_000) };
            self.faults.push(Fault { when, victim, kind });
        }
        self
    }

    /// The same plan. In a fifth of the runs one or two users also press 55 to 250 times a second, as an auto-clicker
    /// does. These draws have a stream of their own too.
    pub(crate) fn with_fast_players(mut self, seed: u64) -> Self {
        let rng = &mut Rng::new(seed.rotate_left(8) ^ 1 << 61);
        for _ in 0..rng.pick(&[0, 0, 0, 0, 0, 0, 0, 0, 1, 2]) {
            let index = rng.index(self.players.len());
            self.players[index].pace = rng.millis(4, 18);
        }
        self
    }

    /// The same plan. In a tenth of the runs the host also leaves the lobby for a chat, and its phone suspends or
    /// discards the page. The others may start before it is back. These draws have a stream of their own too.
    pub(crate) fn with_sharing_host(mut self, seed: u64) -> Self {
        let rng = &mut Rng::new(seed.rotate_left(24) ^ 1 << 60);
        if !rng.percent(10) {
            return self;
        }
        let leaves_at = Moment::default() + rng.millis(2_000, 6_000);
        let span = rng.millis(12_000, 45_000);
        let kind = rng.pick(&[
            FaultKind::Freeze { span },
            FaultKind::Sleep { span, stands_still: true },
            FaultKind::Crash { power: false, back_after: Some(span) },
        ]);
        self.faults.push(Fault { when: When::At(leaves_at), victim: Victim::Host, kind });
        self.waits_until = leaves_at + (span + rng.millis(0, 12_000) - Duration::from_secs(6));
        self
    }

    /// The same plan. In a fifth of the runs one or two machines also have a narrow uplink or a slow page for a while.
    /// Both are scaled to the number of players, so that they often limit a host. These draws have a stream of their own
    /// too.
    pub(crate) fn with_bottlenecks(mut self, seed: u64) -> Self {
        let rng = &mut Rng::new(seed.rotate_left(40) ^ 1 << 59);
        let players = self.players.len() as u64;
        for _ in 0..rng.pick(&[0, 0, 0, 0, 0, 0, 0, 0, 1, 2]) {
            let when = When::At(Moment::default() + rng.millis(500, 12_000));
            let victim = victim(rng, self.players.len());
            let span = rng.millis(5_000, 25_000);
            let kind = if rng.percent(50) {
                // A relayed host's beacons alone take half of the first 60 kbit/s.
                let kbit_per_second = 60 + players * rng.between(5, 45);
                let line = Line { kbit_per_second, queue: rng.millis(50, 1_000) };
                FaultKind::NarrowLine { span, line }
            } else {
                let factor = u32::try_from(rng.between(200, 1_200) / players).expect("small");
                let slowness = Slowness { factor, long_frame: rng.millis(0, 600) };
                FaultKind::SlowPage { span, slowness }
            };
            self.faults.push(Fault { when, victim, kind });
        }
        self
    }

    /// The same plan. In a tenth of the runs each, a player of a team is also absent from a round and returns later, the
    /// host removes a player on the podium, or a page is reloaded there. These draws have a stream of their own too.
    pub(crate) fn with_threats_to_results(mut self, seed: u64) -> Self {
        let rng = &mut Rng::new(seed.rotate_left(48) ^ 1 << 58);
        let players = self.players.len();
        let round = self.settings.rounds();
        let during = |phase: Phase, rng: &mut Rng| When::During {
            phase,
            round,
            after: rng.millis(0, phase.length_ms()),
        };
        if rng.percent(10) {
            self.settings = self.settings.with_teams(true);
            let span = rng.millis(6_000, 16_000);
            let kind = rng.pick(&[
                FaultKind::Cache { span },
                FaultKind::Freeze { span },
                FaultKind::Close { back_after: Some(span) },
            ]);
            let when = during(Phase::Countdown, rng);
            self.faults.push(Fault { when, victim: victim(rng, players), kind });
        }
        if rng.percent(10) {
            let victim = Victim::Tab(TabId::new(rng.index(players)));
            self.faults.push(Fault {
                when: during(Phase::Podium, rng),
                victim,
                kind: FaultKind::Remove,
            });
        }
        if rng.percent(10) {
            let kind = FaultKind::Close { back_after: Some(rng.millis(200, 5_000)) };
            self.faults.push(Fault {
                when: during(Phase::Podium, rng),
                victim: victim(rng, players),
                kind,
            });
        }
        self
    }

    /// The same plan with a relay, which nobody needs.
    pub(crate) fn with_relay(self) -> Self {
        Self { has_relay: true, ..self }
    }
}

const MIXED: [Reach; 8] = [
    Reach::Open,
    Reach::Open,
    Reach::Open,
    Reach::Open,
    Reach::Firewalled,
    Reach::Firewalled,
    Reach::WithoutWebRtc,
    Reach::SilentWebRtc,
];

fn path_fault(rng: &mut Rng) -> FaultKind {
    match rng.below(5) {
        0 | 1 => FaultKind::DirectPathsDie { span: rng.millis(300, 30_000) },
        2 | 3 => FaultKind::Move { is_noticed: rng.percent(50) },
        _ => FaultKind::ServerDown { span: rng.millis(50, 3_000) },
    }
}

/// Short rounds, in most runs with teams, a twist or the Party rules.
fn settings(rng: &mut Rng, rounds: u8) -> Settings {
    let classic = Settings::default();
    let twisted = classic.with_twist(Some(rng.pick(&Twist::ALL)));
    let party = classic.with_party(true);
    rng.pick(&[classic, classic, party, twisted, twisted, twisted.with_party(true)])
        .with_rounds(rounds)
        .with_round_secs(5)
        .with_pause_secs(rng.pick(&[None, Some(3), Some(3), Some(8)]))
        .with_teams(rng.percent(25))
}

/// Mostly two to four players, sometimes up to 40.
fn player_count(rng: &mut Rng) -> usize {
    let count = match rng.below(100) {
        0..30 => 2,
        30..58 => 3,
        58..76 => 4,
        76..86 => 5,
        86..92 => 6,
        92..98 => rng.between(7, 12),
        _ => rng.between(13, 40),
    };
    usize::try_from(count).expect("at most 40")
}

fn player(rng: &mut Rng, index: usize, reach_us: u64, with_byzantine: bool) -> Player {
    let opens_at = match (index, rng.below(10)) {
        (0, _) => Duration::ZERO,
        (_, 0) => rng.millis(3_000, 20_000),
        _ => rng.millis(50, 2_500),
    };
    let access_link =
        AccessLink { up_us: rng.between(200, reach_us), down_us: rng.between(200, reach_us) };
    let clock = Clock {
        // The machine was switched on up to twelve hours ago.
        zero_us: rng.below(12 * 3_600 * 1_000_000),
        drift_ppm: i64::try_from(rng.below(201)).expect("small") - 100,
        stood_still: Duration::ZERO,
    };
    Player {
        opens_at: Moment::default() + opens_at,
        access_link,
        reach: Reach::Open,
        clock,
        pace: if rng.percent(10) { rng.millis(40, 80) } else { rng.millis(120, 500) },
        spectates: index > 1 && rng.percent(5),
        is_byzantine: with_byzantine && index > 0 && rng.percent(40),
    }
}

fn quality(rng: &mut Rng) -> Quality {
    Quality {
        jitter_us: rng.pick(&[200, 2_000, 10_000, 30_000]),
        loss_ppm: rng.pick(&[0, 0, 1_000, 10_000, 30_000, 100_000]),
        double_ppm: rng.pick(&[0, 0, 1_000, 20_000]),
    }
}

/// The configuration of our own server, or one with the long timeout of PeerServer, which grants no
/// shorter lease.
fn broker(rng: &mut Rng) -> broker::Config {
    let mut config = broker::Config::default();
    if rng.percent(25) {
        config.alive_timeout = rng.millis(60_000, 90_000);
        config.min_lease = config.alive_timeout;
    }
    config
}

fn faults(rng: &mut Rng, players: usize) -> Vec<Fault> {
    if rng.percent(12) {
        return Vec::new();
    }
    if rng.percent(20) {
        return successive_hosts(rng);
    }
    let count = 1 + rng.below(3) + rng.below(3);
    (0..count)
        .map(|_| Fault { when: when(rng), victim: victim(rng, players), kind: kind(rng) })
        .collect()
}

/// One host after another goes away.
fn successive_hosts(rng: &mut Rng) -> Vec<Fault> {
    let departures = 2 + rng.below(3);
    let departure = |rng: &mut Rng| Fault {
        when: during(rng),
        victim: Victim::Host,
        kind: match rng.below(3) {
            0 => FaultKind::Crash { power: rng.percent(50), back_after: back(rng, 30) },
            1 => FaultKind::Close { back_after: back(rng, 30) },
            _ => {
                FaultKind::Sleep { span: rng.millis(3_000, 20_000), stands_still: rng.percent(50) }
            }
        },
    };
    (0..departures).map(|_| departure(rng)).collect()
}

fn when(rng: &mut Rng) -> When {
    if rng.percent(50) {
        return during(rng);
    }
    When::At(Moment::default() + rng.millis(500, 25_000))
}

fn during(rng: &mut Rng) -> When {
    let phase = rng.pick(&Phase::ALL);
    let round = u8::try_from(rng.between(1, 2)).expect("small");
    When::During { phase, round, after: rng.millis(0, phase.length_ms()) }
}

fn victim(rng: &mut Rng, players: usize) -> Victim {
    match rng.below(10) {
        0..4 => Victim::Host,
        4 | 5 => Victim::Successor,
        _ => Victim::Tab(TabId::new(rng.index(players))),
    }
}

fn kind(rng: &mut Rng) -> FaultKind {
    match rng.below(32) {
        0..4 => FaultKind::Crash { power: rng.percent(50), back_after: back(rng, 50) },
        4..7 => FaultKind::Close { back_after: back(rng, 20) },
        7..11 => FaultKind::Close { back_after: Some(rng.millis(200, 1_500)) },
        11 => FaultKind::Cache { span: rng.millis(500, 12_000) },
        12 | 13 => {
            FaultKind::Sleep { span: rng.millis(1_000, 30_000), stands_still: rng.percent(50) }
        }
        14 | 15 => FaultKind::Block { span: rng.millis(50, 900) },
        16 => FaultKind::Freeze { span: rng.millis(1_000, 20_000) },
        17..20 => FaultKind::Offline { span: rng.millis(300, 30_000) },
        20 | 21 => FaultKind::OneWay { to: rng.index(64), span: rng.millis(500, 20_000) },
        22..25 => FaultKind::Partition {
            groups: rng.bits(),
            server: rng.below(3),
            span: rng.millis(2_000, 30_000),
        },
        25 | 26 => FaultKind::ServerDown { span: rng.millis(100, 20_000) },
        27 => FaultKind::Congestion { span: rng.millis(500, 5_000), delay: rng.millis(100, 900) },
        28 => FaultKind::Loss { span: rng.millis(1_000, 8_000), percent: rng.between(20, 60) },
        29 => FaultKind::Remove,
        _ => FaultKind::Leave,
    }
}

/// Draws the time after which a page that went away comes back. It comes back in `percent` of the cases.
fn back(rng: &mut Rng, percent: u64) -> Option<Duration> {
    if rng.percent(percent) { Some(rng.millis(500, 15_000)) } else { None }
}
