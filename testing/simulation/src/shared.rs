//! Rooms with a [shared state](room::shared), on the same network and under the same faults as games.
//!
//! Users count, add blobs that need several frames, and send passing messages, whether they are connected or not. A
//! ledger records what they did. No page may ever hold more than that. Once the faults are over, all pages must follow
//! one host and hold the same state, with every change that no crash can have destroyed.
//!
//! ```
//! let report = simulation::shared::run(7);
//! assert_eq!(report.failure, None, "{report}");
//! ```

mod ledger;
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
use world::World;

/// For how long the users change the state.
const BUSY: Duration = Duration::from_secs(30);

/// The time after the last fault and the last change within which all pages must agree. A server without leases holds
/// the address of a dead host for up to 90 s.
const AGREEMENT: Duration = Duration::from_secs(120);

const CHECK_INTERVAL: Duration = Duration::from_millis(250);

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
    plan.players.iter_mut().for_each(|player| player.is_byzantine = false);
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
    let mut faults = Faults::new(plan.faults.clone(), Moment::default() + BUSY);
    let mut world = World::new(Scene::new(plan, rng, verbose));
    let queue = &mut world.scene_mut().env.queue;
    faults.schedule(queue);
    queue.at(Moment::default() + BUSY + CHECK_INTERVAL, Event::Check);
    while world.scene().failure.is_none()
        && let Some(event) = world.scene_mut().env.queue.pop()
    {
        let now = world.scene().env.now();
        match event {
            Event::Look { tab } => world.look(tab, now < Moment::default() + BUSY),
            Event::Check => {
                let waited = now.since(faults.healed_at(now).max(Moment::default() + BUSY));
                match world.agreement() {
                    Ok(()) if !waited.is_zero() => {
                        let ms = u64::try_from(waited.as_millis()).unwrap_or(u64::MAX);
                        world.scene_mut().env.tally.agreement_ms = ms;
                        break;
                    }
                    Err(violation) if waited > AGREEMENT => world.fail(violation),
                    _ => world.scene_mut().env.queue.after(CHECK_INTERVAL, Event::Check),
                }
            }
            event => dispatch(&mut world, &mut faults, event),
        }
    }
    let Scene { env, tabs, failure, .. } = world.into_scene();
    let (players, ended_at, trace) = (tabs.len(), env.now(), env.trace.hash());
    (Report { seed, players, ended_at, trace, tally: env.tally, failure }, env.trace.into_lines())
}
