//! The event loop of a run: it takes the next event out of the queue and handles it, until the
//! checkers find that the run is over or has failed.

use core::time::Duration;

use crate::dispatch::dispatch;
use crate::event::Event;
use crate::faults::Faults;
use crate::observation::Observer;
use crate::phase::Phase;
use crate::plan::Plan;
use crate::report::Report;
use crate::scene::Scene;
use crate::shell::Shell;
use crate::violation::Violation;
use crate::world::World;
use practice::random::Rng;

/// The interval of the periodic checks.
const CHECK_INTERVAL: Duration = Duration::from_millis(100);

/// Far more steps than any seed needs. A run that takes more would never end.
const STEPS: u64 = 4_000_000;

/// Runs a seed with the plan that is drawn from its random numbers. Returns the report and, with `verbose`, the log.
pub(crate) fn play(
    seed: u64,
    verbose: bool,
    observer: Option<Observer<'_>>,
    plan: impl FnOnce(&mut Rng) -> Plan,
) -> (Report, Vec<String>) {
    let mut rng = Rng::new(seed);
    let mut simulation = Simulation::new(plan(&mut rng), rng, verbose, observer);
    simulation.run();
    let scene = simulation.world.scene();
    let players = scene.tabs.len();
    let ended_at = scene.env.now();
    let (tally, trace, failure, lines) = simulation.world.into_results();
    (Report { seed, players, ended_at, trace, tally, failure }, lines)
}

/// A run of one seed.
struct Simulation<'o> {
    world: World<'o>,
    faults: Faults,
    is_over: bool,
}

impl<'o> Simulation<'o> {
    fn new(plan: Plan, rng: Rng, verbose: bool, observer: Option<Observer<'o>>) -> Self {
        let last_opening = plan.players.iter().map(|player| player.opens_at).max();
        let faults = Faults::new(plan.faults.clone(), last_opening.unwrap_or_default());
        let mut world = World::new(plan, rng, verbose, observer);
        world.plan_openings();
        let queue = &mut world.scene_mut().env.queue;
        faults.schedule(queue);
        queue.after(CHECK_INTERVAL, Event::Check);
        Self { world, faults, is_over: false }
    }

    /// Runs until all honest players agree at the podium, or a violation is found.
    fn run(&mut self) {
        while !self.is_over && !self.world.has_failed() {
            let Some(event) = self.world.scene_mut().env.queue.pop() else { break };
            self.handle(event);
            if self.world.scene().env.tally.steps > STEPS {
                self.world.fail(Violation::RunsAway);
            }
        }
    }

    fn handle(&mut self, event: Event) {
        match event {
            Event::Press { tab, run } => self.world.press(tab, run),
            Event::Look { tab } => self.world.look(tab),
            Event::Misbehave { tab } => self.world.misbehave(tab),
            Event::Check => self.check(),
            event => dispatch(&mut self.world, &mut self.faults, event),
        }
    }

    /// The periodic checks.
    fn check(&mut self) {
        self.schedule_faults_of_phase();
        self.world.scene_mut().note_removals();
        self.world.check_terms_and_clocks();
        let now = self.world.scene().env.now();
        if now.as_micros().is_multiple_of(1_000_000) {
            self.world.check_forgeries();
        }
        // The time for the match does not run while the users choose to wait.
        let waited_until = self.world.scene().plan.waits_until.min(now);
        let healed_at = self.faults.healed_at(now).max(waited_until);
        self.is_over = self.world.check_agreement(healed_at);
        self.world.scene_mut().env.queue.after(CHECK_INTERVAL, Event::Check);
    }

    /// Once the host reaches a phase, the faults that are planned for it get their time.
    fn schedule_faults_of_phase(&mut self) {
        let Scene { env, tabs, .. } = self.world.scene_mut();
        let Some(host) = tabs.host().map(|host| &tabs[host]) else { return };
        let Some(session) = host.running() else { return };
        let Some(phase) = Phase::of(session, host.local(env.now())) else { return };
        let round = session.state().stage().map_or(0, |record| record.round.round_no);
        self.faults.schedule_phase(phase, round, &mut env.queue);
    }
}

#[cfg(test)]
mod slow {
    use std::collections::BTreeSet;

    use game::settings::Settings;
    use game::stage::RoundId;

    use super::*;
    use crate::fault::{Fault, FaultKind, Victim, When};
    use crate::ids::TabId;
    use crate::observation::Observation;
    use crate::time::Moment;

    /// Six players on bad links, whom the network splits into two and four during the first of four rounds.
    fn partitioned_groups(rng: &mut Rng) -> Plan {
        let mut plan = Plan::with_only_bad_links(rng);
        plan.players.resize(6, plan.players[1]);
        for (index, player) in (0..).zip(&mut plan.players) {
            // The host and its successor part, so that each group soon has a host.
            player.opens_at = Moment::default() + Duration::from_millis(500 * index);
            player.spectates = false;
        }
        let when = When::During { phase: Phase::Playing, round: 1, after: rng.millis(0, 4_000) };
        let span = rng.millis(12_000, 25_000);
        let kind = FaultKind::Partition { groups: 0b101, server: rng.below(2), span };
        let settings = Settings::default().with_rounds(4).with_round_secs(8);
        let faults = vec![Fault { when, victim: Victim::Host, kind }];
        Plan { settings, is_played_out: true, faults, ..plan }
    }

    /// The rounds that a page has seen run and end without a press of its own. A lone player may miss some.
    fn missed_rounds(seed: u64) -> Vec<(TabId, RoundId)> {
        let mut alone = BTreeSet::new();
        let mut running = BTreeSet::new();
        let mut ended = BTreeSet::new();
        let mut played = BTreeSet::new();
        let mut observer = |observation: &Observation<'_>| {
            let page = &observation.scene().tabs[TabId::new(observation.changed().0)];
            let Some(session) = page.session() else { return };
            let Some(record) = session.state().stage() else { return };
            let key = (page.id(), record.round);
            let now = page.local(observation.now());
            match Phase::of(session, now) {
                Some(Phase::Countdown | Phase::Playing) => _ = running.insert(key),
                Some(Phase::Result) => _ = ended.insert(key),
                _ => {}
            }
            if session.writer(record.round).is_some_and(|writer| writer.presses() != (0, 0)) {
                played.insert(key);
            }
            let has_peer = || session.statistics(now).links.iter().any(|it| it.peer.is_some());
            if record.round.round_no > 0 && session.is_host() && !has_peer() {
                alone.insert(page.id());
            }
        };
        let (report, _) = play(seed, false, Some(&mut observer), partitioned_groups);
        assert_eq!(report.failure, None, "{report}");
        let seen = running.intersection(&ended).copied();
        seen.filter(|key| !played.contains(key) && !alone.contains(&key.0)).collect()
    }

    #[test]
    fn both_partitioned_groups_play_the_round_in_which_they_meet() {
        for seed in 0..30 {
            assert_eq!(missed_rounds(seed), [], "seed {seed}");
        }
    }
}
