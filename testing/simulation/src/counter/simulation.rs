//! The event loop of a run. First, clients count while faults strike. Then all faults heal, the clients finish, and the
//! nodes must agree. Finally enough time passes for the nodes to forget all clients.

use core::time::Duration;

use practice::random::Rng;
use seesaw_protocol::time::Instant;
use world_counter::Input;
use world_counter::store::Trouble;

use super::event::{Event, Repair, Who};
use super::plan::{Fault, Plan};
use super::report::{Report, Violation};
use super::world::World;

/// The interval of the checks after everything has healed.
const CHECK_INTERVAL: Duration = Duration::from_millis(100);

/// After this time without news all nodes must be equal: the heartbeat comes after a second, and a
/// digest, a pull and a push take up to 0.4 s each.
const AGREEMENT: Duration = Duration::from_millis(2_300);

/// After this time every client must have been served. One that can't choose its node may need many
/// tries to meet the one that its token is for.
const SERVICE: Duration = Duration::from_secs(120);

/// Longer than anything of a client is kept.
const LONG: Duration = Duration::from_hours(31 * 24);

/// How often [`LONG`] passes: an age is counted from the first heartbeat after the thing was made.
const AGES: u32 = 3;

/// A run of one seed.
pub(crate) struct Simulation {
    seed: u64,
    healed: Duration,
    world: World,
    /// The change after which all nodes were found to be equal last.
    agreed: Option<Instant>,
    /// How often [`LONG`] has passed.
    ages: u32,
    is_over: bool,
}

impl Simulation {
    pub(crate) fn new(seed: u64, plan: &Plan, rng: Rng, is_verbose: bool) -> Self {
        let mut world = World::new(plan, rng, is_verbose);
        for machine in 0..plan.machines {
            world.start(machine);
        }
        let latest = u64::try_from(plan.healed.as_millis()).unwrap_or_default();
        let adders = (0..plan.adders).map(Who::Adder);
        let pages = (0..plan.pages).map(|index| Who::Page { index, life: 0, turn: 0 });
        for who in adders.chain(pages) {
            let span = world.rng.millis(0, latest);
            world.queue.after(span, Event::Turn { who });
        }
        for (at, fault) in &plan.faults {
            world.queue.after(*at, Event::Strike(*fault));
        }
        world.queue.after(plan.healed, Event::Heal);
        Self { seed, healed: plan.healed, world, agreed: None, ages: 0, is_over: false }
    }

    /// Runs until the clients are long gone, or a violation is found.
    pub(crate) fn run(mut self) -> (Report, Vec<String>) {
        while !self.is_over && self.world.failure.is_none() {
            let Some(event) = self.world.queue.pop() else { break };
            self.world.tally.steps += 1;
            self.world.trace.mix(self.world.now().as_micros());
            self.handle(event);
        }
        // The stores are not closed properly, which would take a while.
        for machine in &self.world.machines {
            machine.cut_power();
        }
        let World { machines, tally, trace, failure, .. } = self.world;
        let report = Report {
            seed: self.seed,
            machines: machines.len(),
            trace: trace.hash(),
            tally,
            failure,
        };
        (report, trace.into_lines())
    }

    fn handle(&mut self, event: Event) {
        let world = &mut self.world;
        let now = world.now();
        match event {
            Event::Wake { machine } => {
                if world.machines[machine].take_wake(now) {
                    world.step(machine, Input::Tick);
                }
            }
            Event::Message { machine, bytes } => world.step(machine, Input::Message { bytes }),
            Event::Request { machine, who, ask } => world.request(machine, who, ask),
            Event::Reply { who, result } => world.reply(who, result),
            Event::Disk { machine, run, step } => {
                if world.machines[machine].run() == run {
                    world.disk(machine, step);
                }
            }
            Event::Turn { who } => world.turn(who),
            Event::Strike(fault) => strike(world, fault),
            Event::Repair(repair) => apply_repair(world, repair),
            Event::Heal => {
                world.heal();
                world.queue.after(CHECK_INTERVAL, Event::Check);
            }
            Event::Check => self.check(),
        }
    }

    /// The periodic check after everything has healed.
    fn check(&mut self) {
        let world = &mut self.world;
        let now = world.now();
        let healed = Instant::from_micros(0) + self.healed;
        let quiet_for = now.saturating_since(world.changed.max(healed));
        let are_equal = world.are_equal();
        if are_equal && self.agreed != Some(world.changed) {
            self.agreed = Some(world.changed);
            let took = u64::try_from(quiet_for.as_millis()).unwrap_or(u64::MAX);
            world.tally.agreement_ms = world.tally.agreement_ms.max(took);
        }
        if !are_equal && quiet_for > AGREEMENT {
            let values = world.values();
            world.fail(Violation::Disagreement(values));
        }
        let unserved = world.unserved();
        if unserved > 0 && now > healed + SERVICE {
            world.fail(Violation::Unserved(unserved));
        }
        // Every message that is on its way arrives within this time.
        let is_quiet = now > world.asked.max(healed) + AGREEMENT && quiet_for > AGREEMENT;
        if unserved == 0 && are_equal && is_quiet {
            return self.pass_long_time();
        }
        world.queue.after(CHECK_INTERVAL, Event::Check);
    }

    fn pass_long_time(&mut self) {
        let world = &mut self.world;
        world.check_all();
        self.is_over = self.ages == AGES;
        if self.is_over {
            world.tally.unknown = world.ledger.unknown();
            return world.check_traces();
        }
        self.ages += 1;
        for machine in 0..world.machines.len() {
            world.machines[machine].jump(LONG, false);
            world.step(machine, Input::Tick);
        }
        world.queue.after(AGREEMENT, Event::Check);
    }
}

fn strike(world: &mut World, fault: Fault) {
    let now = world.now();
    world.trace.note(now, "fault:", &fault);
    *world.tally.faults.entry(fault.name()).or_default() += 1;
    let (span, repair) = match fault {
        Fault::Stop { machine, back_after } => {
            world.machines[machine].stop(&mut world.rng);
            (back_after, Repair::Start { machine })
        }
        Fault::Crash { machine, back_after } => {
            world.machines[machine].crash(&mut world.rng);
            (back_after, Repair::Start { machine })
        }
        Fault::LoseDisk { machine, back_after } => {
            world.lose_disk(machine);
            (back_after, Repair::Start { machine })
        }
        Fault::Partition { groups, span } => {
            world.network.part(groups);
            (span, Repair::Unite)
        }
        Fault::BusDown { span, is_noticed } => {
            world.network.set_bus_down(true);
            (span, Repair::Bus { is_noticed })
        }
        Fault::Disk { machine, trouble, span } => {
            world.machines[machine].set_trouble(trouble);
            (span, Repair::Disk { machine })
        }
        Fault::ClockJump { machine, by, is_back } => {
            world.machines[machine].jump(by, is_back);
            return world.step(machine, Input::Tick);
        }
        Fault::Reload { page } => return world.pages[page].reload(),
        Fault::OldSave { page } => return world.start_over(page),
    };
    world.queue.after(span, Event::Repair(repair));
}

fn apply_repair(world: &mut World, repair: Repair) {
    match repair {
        Repair::Start { machine } => world.start(machine),
        Repair::Unite => world.network.part(0),
        Repair::Bus { is_noticed } => {
            world.network.set_bus_down(false);
            if is_noticed {
                for machine in 0..world.machines.len() {
                    world.step(machine, Input::BusConnected);
                }
            }
        }
        Repair::Disk { machine } => world.machines[machine].set_trouble(Trouble::None),
    }
}
