//! A player's session in a practice, in virtual time.

use std::time::Duration;

use game::settings::Settings;
use game::{Action, Control, Direction, Phase, Session, Snapshot, StartGate};
use practice::{Ghost, Opponent, Practice};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use seesaw_proof::ideal::key;
use seesaw_proof::key::Secret;
use seesaw_protocol::id::RoomId;
use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::time::Instant;
use seesaw_room::engine::{Driven, Task};
use seesaw_room::{Config, Input, Opening};

const COUNTDOWN: Duration = Duration::from_millis(3_400);

const GAME: RoomId = RoomId::from_random(77);

/// The configuration of the player, who creates the game.
fn config() -> Config {
    Config {
        invitation: Invitation::public(GAME),
        key: key(0),
        incarnation: 0,
        token: String::new(),
        profile: seesaw_room::profile("P0", 0).expect("a letter and a digit are a name"),
        opening: Opening::Create,
        saved: None,
        saved_age: Duration::ZERO,
        seed: 1,
        secret: Secret([4; 32]),
    }
}

/// A player's tab: a session in a practice, driven as the app's driver does it.
struct Tab {
    session: Session,
    practice: Practice,
    now: Instant,
    /// The times that the next inputs take, in microseconds. They make the bots' clocks differ from the player's.
    work: Vec<u64>,
}

impl Tab {
    fn new(bots: u8) -> Self {
        Self::against(simulated(bots))
    }

    fn against(opponents: impl IntoIterator<Item = Opponent>) -> Self {
        Self::of(|now| Practice::new(GAME, key(0), opponents, 5, now))
    }

    fn of(practice: impl FnOnce(Instant) -> Practice) -> Self {
        let now = Instant::from_micros(1_000_000);
        let practice = practice(now);
        let mut tab =
            Self { session: Session::new(config(), now), practice, now, work: Vec::new() };
        tab.settle();
        tab
    }

    fn settle(&mut self) {
        loop {
            while let Some(task) = self.session.poll_task() {
                if let Task::Command(command) = task {
                    self.practice.carry_out(command);
                }
            }
            self.now = self.now + Duration::from_micros(self.work.pop().unwrap_or(0));
            let Some(input) = self.practice.poll_input(self.now) else { return };
            self.session.handle_input(self.now, input);
        }
    }

    fn input(&mut self, input: Input) {
        self.session.handle_input(self.now, input);
        self.settle();
    }

    fn act(&mut self, action: Action) {
        self.session.act(self.now, action);
        self.settle();
    }

    fn control(&mut self, control: Control) {
        self.act(Action::Control(control));
    }

    fn pass(&mut self, span: Duration) {
        let end = self.now + span;
        let is_slow = !self.work.is_empty();
        let next_wake = |tab: &Self| {
            let wakes = [tab.session.next_wake(), tab.practice.next_wake()];
            wakes.into_iter().flatten().min()
        };
        while let Some(at) = next_wake(self).filter(|&at| at <= end) {
            assert!(at >= self.now || is_slow, "a wake-up in the past");
            self.now = self.now.max(at);
            self.practice.tick(self.now);
            self.input(Input::Tick);
        }
        self.now = self.now.max(end);
    }

    /// Lets time pass in which the tab does nothing.
    fn stall(&mut self, span: Duration) {
        self.now = self.now + span;
        self.practice.tick(self.now);
        self.input(Input::Tick);
    }

    /// Starts a match of one round of five seconds. The round begins after [`COUNTDOWN`].
    fn start_short_round(&mut self) {
        let settings = Settings::default().with_rounds(1).with_round_secs(5).with_pause_secs(None);
        self.control(Control::Settings(settings));
        self.control(Control::Start);
    }

    fn snapshot(&self) -> Snapshot {
        self.session.snapshot(self.now)
    }
}

fn simulated(bots: u8) -> impl Iterator<Item = Opponent> {
    let profile = |index| seesaw_room::profile(&format!("Bot {index}"), index).expect("a name");
    (0..bots).map(profile).map(Opponent::Simulated)
}

#[test]
fn adaptive_bots_make_a_close_round_for_a_child_and_for_a_fast_player() {
    const ROUNDS: u64 = 40;
    for presses_a_second in [2, 6, 16] {
        let mut wins = 0;
        for seed in 0..ROUNDS {
            let mut tab = Tab::of(|now| Practice::adaptive(GAME, key(0), simulated(3), seed, now));
            tab.control(Control::Start);
            tab.pass(Duration::from_millis(3_600));
            let keys = [Direction::Left, Direction::Right].into_iter().cycle();
            for direction in keys.take(15 * presses_a_second) {
                tab.act(Action::Press { direction, at: tab.now });
                tab.pass(Duration::from_millis(1_000 / presses_a_second as u64));
            }
            tab.pass(Duration::from_secs(3));
            let snapshot = tab.snapshot();
            let me = snapshot.player(snapshot.me).unwrap();
            let rival = snapshot.players.iter().find(|player| player.id != me.id).unwrap();
            let gap = rival.balanced.abs_diff(me.balanced);
            assert!(gap <= 1 + me.balanced / 8, "{} to {}", me.balanced, rival.balanced);
            wins += u64::from(me.rank == 1);
        }
        assert!((10..=ROUNDS - 10).contains(&wins), "{wins} wins at {presses_a_second} a second");
    }
}

#[test]
fn the_partner_of_a_duel_counts_in_a_replica_of_its_own() {
    let ben = seesaw_room::profile("Ben", 1).expect("a name");
    let mut tab = Tab::of(|now| Practice::duel(GAME, key(0), ben, 5, now));
    tab.control(Control::Start);
    tab.pass(Duration::from_secs(4));
    // The worked example of the rules.
    for (direction, own, partners) in [(Direction::Right, 2, 5), (Direction::Left, 4, 4)] {
        for press in 0..partners {
            tab.pass(Duration::from_millis(100));
            tab.practice.press_for_partner(tab.now, direction, tab.now);
            tab.settle();
            if press < own {
                tab.act(Action::Press { direction, at: tab.now });
            }
        }
    }
    tab.pass(Duration::from_secs(16));
    let players = tab.snapshot().players;
    let rows: Vec<_> = players.iter().map(|it| (it.positive, it.negative, it.points)).collect();
    assert_eq!(players[0].name.as_str(), "Ben");
    assert_eq!(rows, [(5, 4, 7), (2, 4, 0)]);
}

#[test]
fn all_bots_are_in_the_lobby_at_once() {
    for bots in [1, 3, 40] {
        let snapshot = Tab::new(bots).snapshot();
        assert_eq!(snapshot.phase, Phase::Lobby);
        assert_eq!(snapshot.start, StartGate::Ready);
        assert!(snapshot.is_host());
        assert_eq!(snapshot.players.len(), usize::from(bots) + 1);
    }
}

#[test]
fn a_player_plays_a_whole_match_against_bots() {
    let mut tab = Tab::new(3);
    for round in 1..=3 {
        tab.control(if round == 1 { Control::Start } else { Control::Next });
        tab.pass(Duration::from_secs(4));
        assert!(matches!(tab.snapshot().phase, Phase::Playing { .. }));
        // Ten balanced presses in a second. For the rest of the round only the bots press.
        for direction in [Direction::Left, Direction::Right].into_iter().cycle().take(20) {
            tab.pass(Duration::from_millis(50));
            tab.act(Action::Press { direction, at: tab.now });
        }
        tab.pass(Duration::from_secs(15));

        let snapshot = tab.snapshot();
        let Phase::Result { winners, last } = &snapshot.phase else {
            panic!("{:?}", snapshot.phase)
        };
        assert_eq!(snapshot.round, round);
        assert_eq!(*last, round == 3);
        let me = snapshot.player(snapshot.me).unwrap();
        assert_eq!(me.balanced, 10);
        assert_eq!(me.rank, 4);
        for bot in snapshot.players.iter().filter(|player| player.id != snapshot.me) {
            let presses = bot.positive + bot.negative;
            assert!((42..=135).contains(&presses), "{bot:?}");
        }
        assert_eq!(winners, &[snapshot.players[0].id]);
    }
    tab.control(Control::Next);
    assert!(matches!(tab.snapshot().phase, Phase::Podium { .. }));
    tab.control(Control::ToLobby);
    assert_eq!(tab.snapshot().phase, Phase::Lobby);
    assert_eq!(tab.snapshot().start, StartGate::Ready, "the same players can play again");
}

#[test]
fn bots_press_only_while_the_round_runs() {
    let mut tab = Tab::new(5);
    let presses = |tab: &Tab| -> u64 {
        tab.snapshot().players.iter().map(|player| player.positive + player.negative).sum()
    };
    let is_running = |tab: &Tab| matches!(tab.snapshot().phase, Phase::Playing { .. });
    tab.control(Control::Settings(Settings::default().with_pause_secs(None)));
    tab.control(Control::Start);
    tab.pass(Duration::from_millis(3_399));
    assert!(!is_running(&tab));
    assert_eq!(presses(&tab), 0);
    tab.pass(Duration::from_millis(600));
    assert!(is_running(&tab));
    assert!(presses(&tab) > 0);
    tab.pass(Duration::from_secs(20));
    let ended = tab.snapshot();
    tab.pass(Duration::from_secs(20));
    assert_eq!(tab.snapshot(), ended);
}

#[test]
fn the_same_seed_plays_the_same_round() {
    let round = || {
        let mut tab = Tab::new(8);
        tab.control(Control::Start);
        tab.pass(Duration::from_secs(20));
        tab.snapshot()
    };
    assert_eq!(round(), round());
}

#[test]
fn a_ghost_presses_in_every_round_as_the_person_did() {
    let presses = (0..60).map(|n| {
        let direction = if n % 3 == 0 { Direction::Left } else { Direction::Right };
        (Duration::from_millis(n * 249), direction)
    });
    let profile = seesaw_room::profile("Ana", 1).expect("a name");
    let ghost = Ghost::new(profile, 15, presses).expect("a possible round");
    let mut tab = Tab::against([Opponent::Recorded(ghost)]);
    for control in [Control::Start, Control::Next] {
        tab.control(control);
        // The countdown, and the first second of the round: presses at 0, 249, 498, 747 and 996 ms.
        tab.pass(Duration::from_millis(4_400));
        let count = |tab: &Tab| {
            let snapshot = tab.snapshot();
            let ana = snapshot.players.iter().find(|player| player.name.as_str() == "Ana");
            ana.map(|ana| (ana.negative, ana.positive))
        };
        assert_eq!(count(&tab), Some((2, 3)));
        tab.pass(Duration::from_secs(16));
        assert_eq!(count(&tab), Some((20, 40)));
    }
}

/// The ghost of a round of five seconds, in which a person presses at these times in microseconds. It has the presses
/// that her page has counted.
fn record(presses: &[(u64, Direction)]) -> Ghost {
    let mut tab = Tab::new(1);
    tab.start_short_round();
    let start = tab.now + COUNTDOWN;
    let mut counted = Vec::new();
    for &(micros, direction) in presses {
        let since_start = Duration::from_micros(micros);
        tab.pass((start + since_start).saturating_since(tab.now));
        tab.act(Action::Press { direction, at: tab.now });
        let snapshot = tab.snapshot();
        let me = snapshot.player(snapshot.me).expect("she plays");
        if me.positive + me.negative > counted.len() as u64 {
            counted.push((since_start, direction));
        }
    }
    Ghost::new(seesaw_room::profile("Ana", 1).expect("a name"), 5, counted).expect("she played it")
}

/// The ghost's counts in a replay, during which the friend's tab stalls `after` the countdown began.
fn replay(ghost: &Ghost, work: Vec<u64>, after: Duration, stall: Duration) -> game::rules::Tally {
    let mut tab = Tab::against([Opponent::Recorded(ghost.clone())]);
    tab.work = work;
    tab.start_short_round();
    tab.pass(after);
    tab.stall(stall);
    tab.pass(Duration::from_secs(10));

    let snapshot = tab.snapshot();
    let round = snapshot.round_result().expect("the round is over");
    round.players.iter().find(|it| it.id != snapshot.me).map(|it| it.tally).unwrap_or_default()
}

#[test]
fn a_stall_across_the_end_of_a_round_costs_a_ghost_no_press() {
    let sides = [Direction::Left, Direction::Right].into_iter().cycle();
    let ghost = record(&(0..5_000_000).step_by(50_000).zip(sides).collect::<Vec<_>>());
    let before_the_end = COUNTDOWN + Duration::from_millis(4_870);

    let tally = replay(&ghost, Vec::new(), before_the_end, Duration::from_millis(250));

    assert_eq!((tally.negative, tally.positive), (50, 50));
}

/// Presses of a round of five seconds, often in its first and last 8 ms, and up to twice as many as count.
fn presses() -> impl Strategy<Value = Vec<(u64, Direction)>> {
    let time =
        prop_oneof![1 => 0..8_000_u64, 1 => 4_992_000..5_000_000_u64, 30 => 0..5_000_000_u64];
    let side = prop::sample::select(vec![Direction::Left, Direction::Right]);
    vec((time, side), 0..550).prop_map(|mut presses| {
        presses.sort_by_key(|&(time, _)| time);
        presses
    })
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 64, rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    #[test]
    fn a_replay_gives_the_recorded_counts(
        presses in presses(),
        work in vec(0..3_000_u64, 0..400),
        stall_after_ms in 0..8_500_u64,
        stall_ms in prop_oneof![0..1_000_u64, 0..60_000_u64],
    ) {
        let ghost = record(&presses);
        let [after, stall] = [stall_after_ms, stall_ms].map(Duration::from_millis);

        prop_assert_eq!(replay(&ghost, work, after, stall), ghost.tally());
    }
}
