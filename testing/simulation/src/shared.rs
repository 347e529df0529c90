//! Rooms with a [shared state](seesaw_room::shared), on the same network and under the same faults as games.
//!
//! Users change the state and send ephemeral messages, whether they are connected or not. A ledger records what they did.
//! No page may ever hold more than that. Once the faults are over, all pages must follow one host and hold the same
//! state. A change that returned `Ok` shows on its own page, and in the end on all, unless a later change has replaced
//! it or a crash can have destroyed it.
//!
//! Half of the small rooms share a struct that is edited in place, and all others a plain lattice. A third of the small
//! rooms are kept, and their server must hold every change that it has confirmed. No page may rewrite more than a
//! small piece at once.
//!
//! The devices' wall clocks are wrong by up to a year. A page that has asked the server must show its time, and in the end
//! all pages must show the same time.
//!
//! Most rooms live for one sitting. One in 250 lives for months, and must come to agree on each of its days.
//!
//! ```
//! let report = simulation::shared::run(7);
//! assert_eq!(report.failure, None, "{report}");
//! ```

mod board;
mod desk;
mod ledger;
mod months;
mod stores;
mod traffic;
mod world;

use core::time::Duration;

use practice::random::Rng;

use crate::dispatch::dispatch;
use crate::event::Event;
use crate::fault::{FaultKind, When};
use crate::faults::Faults;
use crate::plan::Plan;
use crate::report::Report;
use crate::scene::Scene;
use crate::shell::Shell;
use crate::time::Moment;
use board::Board;
use desk::Desk;
use ledger::Modelled;
use months::{Day, Kept};
use stores::Stores;
pub use traffic::{Traffic, traffic};
use world::World;

/// For how long the users change the state.
const BUSY: Duration = Duration::from_secs(30);

/// The time after the last fault and the last change within which all pages must agree. A server without leases holds
/// the address of a dead host for up to 90 s.
const AGREEMENT: Duration = Duration::from_secs(120);

const CHECK_INTERVAL: Duration = Duration::from_millis(250);

/// One seed in so many is a room that lasts for months. Such a run takes as long as hundreds of others.
const LASTING: u64 = 250;

/// Only rooms of up to so many members are edited in place or kept. The models of larger ones take seconds to check.
const SMALL_ROOM: usize = 6;

const NIGHT: Duration = Duration::from_secs(24 * 3_600);

/// Runs a seed.
#[must_use]
pub fn run(seed: u64) -> Report {
    play(seed, false).0
}

/// As [`run`], and also returns a log with a line for everything that happened.
#[must_use]
pub fn replay(seed: u64) -> (Report, Vec<String>) {
    play(seed, true)
}

/// The plan of a game with this seed, without byzantine players and removals. Every fault gets a time of its own.
fn plan(rng: &mut Rng, seed: u64) -> Plan {
    let mut plan = Plan::with_everything(rng, seed);
    for player in &mut plan.players {
        player.is_byzantine = false;
    }
    plan.faults.retain(|fault| !matches!(fault.kind, FaultKind::Remove));
    for fault in &mut plan.faults {
        if let When::During { after, .. } = fault.when {
            fault.when = When::At(Moment::default() + rng.millis(0, 20_000) + after);
        }
    }
    plan
}

fn play(seed: u64, verbose: bool) -> (Report, Vec<String>) {
    let mut rng = Rng::new(seed);
    let plan = plan(&mut rng, seed);
    if seed.is_multiple_of(2) && plan.players.len() <= SMALL_ROOM {
        play_with::<Desk>(seed, (plan, rng), verbose)
    } else {
        play_with::<Board>(seed, (plan, rng), verbose)
    }
}

fn play_with<T: Modelled>(
    seed: u64,
    (plan, mut rng): (Plan, Rng),
    verbose: bool,
) -> (Report, Vec<String>) {
    let is_lasting = seed % LASTING == LASTING - 1;
    let plan = if is_lasting { months::with_ten_people(plan) } else { plan };
    let is_kept = seed.is_multiple_of(3) && plan.players.len() <= SMALL_ROOM;
    let max_blob_bytes = match (is_lasting, is_kept) {
        (true, _) => 2_000,
        (false, true) => stores::MAX_KEPT_BLOB_BYTES,
        (false, false) => 100_000,
    };
    let stores = if is_kept { Some(Stores::new(&mut rng, Moment::default() + BUSY)) } else { None };
    let mut world = World::<T>::new(Scene::new(plan, rng, verbose), max_blob_bytes, stores);

    if is_lasting {
        live_for_months(&mut world);
    } else {
        let Scene { tabs, plan, .. } = world.scene();
        let visits = tabs
            .ids()
            .zip(&plan.players)
            .map(|(tab, player)| (tab, player.opens_at, Kept::Session));
        let day = Day {
            visits: visits.collect(),
            busy_until: Moment::default() + BUSY,
            faults: plan.faults.clone(),
        };
        pass_day(&mut world, day);
    }

    let Scene { env, tabs, failure, .. } = world.into_scene();
    let report = Report {
        seed,
        players: tabs.len(),
        ended_at: env.now(),
        trace: env.trace.hash(),
        tally: env.tally,
        failure,
    };
    (report, env.trace.into_lines())
}

fn live_for_months(world: &mut World<impl Modelled>) {
    for index in 0..months::DAYS {
        world.close_for(NIGHT);
        world.scene_mut().env.queue.after(NIGHT, Event::Check);
        run_until_check(world, &mut Faults::new(Vec::new(), Moment::default()), Moment::default());
        let Scene { env, ledger, failure: None, .. } = world.scene_mut() else { return };
        // Earlier changes may be only in the tabs of people who stay at home today. On the last day everybody comes.
        ledger.exempt_earlier_changes(index < months::DAYS - 1);
        let dawn = env.now();
        let day = months::day(&mut env.rng, index, dawn);
        pass_day(world, day);
    }
}

/// Runs until the faults are over and all pages agree, or until a violation.
fn pass_day(world: &mut World<impl Modelled>, Day { visits, busy_until, faults }: Day) {
    for (tab, at, kept) in visits {
        world.plan_visit(tab, at, kept);
    }
    let mut faults = Faults::new(faults, busy_until);
    let queue = &mut world.scene_mut().env.queue;
    faults.schedule(queue);
    queue.at(busy_until + CHECK_INTERVAL, Event::Check);

    while run_until_check(world, &mut faults, busy_until) {
        let now = world.scene().env.now();
        let waited = now.since(faults.healed_at(now).max(busy_until));
        match world.agreement() {
            Ok(()) if !waited.is_zero() => {
                let ms = u64::try_from(waited.as_millis()).unwrap_or(u64::MAX);
                let longest = &mut world.scene_mut().env.tally.agreement_ms;
                *longest = ms.max(*longest);
                return;
            }
            Err(violation) if waited > AGREEMENT => world.fail(violation),
            _ => world.scene_mut().env.queue.after(CHECK_INTERVAL, Event::Check),
        }
    }
}

/// Handles the events before the next [`Event::Check`]. Returns `false` if a violation ends the run first.
fn run_until_check(
    world: &mut World<impl Modelled>,
    faults: &mut Faults,
    busy_until: Moment,
) -> bool {
    while world.scene().failure.is_none()
        && let Some(event) = world.scene_mut().env.queue.pop()
    {
        match event {
            Event::Look { tab } => world.look(tab, world.scene().env.now() < busy_until),
            Event::StoreRequest { trip } => world.continue_trip(*trip),
            Event::ServerTime { tab, life, answer } => world.tell_time(tab, life, *answer),
            Event::Check => return true,
            event => dispatch(world, faults, event),
        }
    }
    false
}
