//! The simulated world: machines, clients and the network between them. It carries out the outputs of nodes and
//! clients, and delivers their inputs.

use core::time::Duration;

use practice::random::Rng;
use seesaw_protocol::time::Instant;
use std::collections::BTreeMap;
use world_counter::store::Trouble;
use world_counter::{
    Answer, Direction, Incarnation, Input, Node, Output, Refusal, RequestId, Row, Value,
};

use super::clients::{Adder, Page};
use super::event::{Ask, DiskStep, Event, Repair, Who};
use super::ledger::Ledger;
use super::machine::{Machine, count_of, world};
use super::network::Network;
use super::plan::Plan;
use super::report::{Tally, Violation};
use super::trace::Trace;
use crate::queue::Queue;

/// After how long a node is started again that could not start.
const RESTART: Duration = Duration::from_millis(300);

#[derive(Debug)]
pub(crate) struct World {
    pub(crate) rng: Rng,
    pub(crate) queue: Queue<Event, Instant>,
    pub(crate) network: Network,
    pub(crate) machines: Vec<Machine>,
    pub(crate) adders: Vec<Adder>,
    pub(crate) pages: Vec<Page>,
    pub(crate) ledger: Ledger,
    /// The nodes whose disks were lost.
    pub(crate) lost: Vec<Incarnation>,
    /// The most that any subscriber was told.
    pub(crate) told: Value,
    /// When a node last counted something.
    pub(crate) changed: Instant,
    /// When a request last arrived at a node.
    pub(crate) asked: Instant,
    pub(crate) tally: Tally,
    pub(crate) trace: Trace,
    pub(crate) failure: Option<(Instant, Violation)>,
    /// Whether a node may have stored what it refused because a commit failed.
    may_keep_failed_commits: bool,
    is_healed: bool,
    /// The senders of the requests without an answer.
    requests: BTreeMap<RequestId, Who>,
    last_request: u64,
    last_id: u128,
}

impl World {
    pub(crate) fn new(plan: &Plan, mut rng: Rng, is_verbose: bool) -> Self {
        let mut last_id = 0;
        let mut id = || {
            last_id += 1;
            last_id
        };
        let pages = (0..plan.pages).map(|_| Page::new(id())).collect();
        let adders = (0..plan.adders).map(|_| Adder::new(id(), plan.machines, &mut rng)).collect();
        Self {
            queue: Queue::starting_at(Instant::from_micros(0)),
            network: Network::new(plan.quality),
            machines: (0..plan.machines).map(|_| Machine::new(plan.log_bytes)).collect(),
            adders,
            pages,
            ledger: Ledger::default(),
            lost: Vec::new(),
            told: Value::default(),
            changed: Instant::from_micros(0),
            asked: Instant::from_micros(0),
            tally: Tally::default(),
            trace: Trace::new(is_verbose),
            failure: None,
            may_keep_failed_commits: plan.may_keep_failed_commits(),
            is_healed: false,
            requests: BTreeMap::new(),
            last_request: 0,
            last_id,
            rng,
        }
    }

    pub(crate) fn now(&self) -> Instant {
        self.queue.now()
    }

    pub(crate) fn fail(&mut self, violation: Violation) {
        let now = self.now();
        self.failure.get_or_insert((now, violation));
    }

    /// An id that nobody had before.
    pub(crate) fn new_id(&mut self) -> u128 {
        self.last_id += 1;
        self.last_id
    }

    /// Starts a node, if it does not run.
    pub(crate) fn start(&mut self, machine: usize) {
        if self.machines[machine].node().is_some() {
            return;
        }
        let now = self.now();
        let fresh = self.new_id();
        match self.machines[machine].start(now, fresh, &mut self.rng) {
            Ok(()) => {
                self.check_own(machine);
                self.step(machine, Input::BusConnected);
            }
            // A service manager tries it again and again.
            Err(_) if self.machines[machine].has_trouble() => {
                self.queue.after(RESTART, Event::Repair(Repair::Start { machine }));
            }
            Err(reason) => self.fail(Violation::Unusable { machine, reason }),
        }
    }

    /// The power fails, and the disk with it. What is left of the counts of all lost disks is what the
    /// others have stored.
    pub(crate) fn lose_disk(&mut self, machine: usize) {
        self.lost.extend(self.machines[machine].lose_disk());
        let saved = (0..self.machines.len()).map(|machine| self.saved(machine));
        let Some(saved) = saved.collect::<Option<Vec<_>>>() else { return };
        for lost in &self.lost {
            let known = saved.iter().map(|(node, _)| count_of(node, *lost));
            self.ledger.lose(*lost, known.fold(Value::default(), Value::join));
        }
    }

    /// The node that a machine would have after a crash, and the number of its rows.
    pub(crate) fn saved(&mut self, machine: usize) -> Option<(Node, usize)> {
        let saved = self.machines[machine].saved();
        saved.map_err(|reason| self.fail(Violation::Unusable { machine, reason })).ok()
    }

    /// A page can't prove that its saved state is its last.
    pub(crate) fn start_over(&mut self, index: usize) {
        let id = self.new_id();
        self.pages[index].start_over(id);
    }

    pub(crate) fn heal(&mut self) {
        self.is_healed = true;
        self.network.heal();
        for machine in 0..self.machines.len() {
            self.machines[machine].set_trouble(Trouble::None);
            self.start(machine);
        }
    }

    /// Hands an input to a node, and carries out what it wants.
    pub(crate) fn step(&mut self, machine: usize, input: Input) {
        let now = self.now();
        self.trace.note(now, format_args!("node {machine} gets"), &input);
        for output in self.machines[machine].step(now, input) {
            self.trace.note(now, format_args!("node {machine} wants"), &output);
            self.carry_out(machine, output);
        }
        if let Some(span) = self.machines[machine].plan_wake(now) {
            self.queue.after(span, Event::Wake { machine });
        }
    }

    fn carry_out(&mut self, machine: usize, output: Output) {
        match output {
            Output::Commit { writes } => self.commit(machine, writes),
            Output::Answer { request, result } => self.answer(machine, request, result),
            Output::Publish { bytes } => self.publish(machine, &bytes),
            Output::Changed { value: told, .. } => {
                let max = self.ledger.max();
                self.told = self.told.join(told);
                if !told.is_within(max) {
                    self.fail(Violation::Invented { told, most: max });
                }
            }
            Output::StoreIsOld => {
                if let Some(node) = self.machines[machine].incarnation() {
                    self.fail(Violation::Mistaken(node));
                }
            }
        }
    }

    fn commit(&mut self, machine: usize, writes: Vec<Row>) {
        self.trace.mix(writes.len() as u64);
        self.machines[machine].begin_commit(writes);
        self.plan_disk(machine, DiskStep::Commit);
    }

    fn plan_disk(&mut self, machine: usize, step: DiskStep) {
        let run = self.machines[machine].run();
        let span = self.rng.millis(0, 10);
        self.queue.after(span, Event::Disk { machine, run, step });
    }

    /// The disk does the next step of a commit.
    pub(crate) fn disk(&mut self, machine: usize, step: DiskStep) {
        match step {
            DiskStep::Commit => {
                let is_durable = self.machines[machine].commit();
                self.tally.commits += u64::from(is_durable);
                self.plan_disk(machine, DiskStep::Report { is_durable });
            }
            DiskStep::Report { is_durable } => {
                let before = self.own_count(machine);
                self.step(machine, if is_durable { Input::Committed } else { Input::CommitFailed });
                if self.own_count(machine) != before {
                    self.changed = self.now();
                }
                self.check_own(machine);
            }
        }
    }

    fn own_count(&self, machine: usize) -> Option<Value> {
        self.machines[machine].node().map(|node| count_of(node, node.incarnation()))
    }

    /// A node has all that it acknowledged, and no more than was sent to it.
    fn check_own(&mut self, machine: usize) {
        let Some(node) = self.machines[machine].node() else { return };
        let of = node.incarnation();
        let held = count_of(node, of);
        let bounds = self.ledger.bounds(of);
        self.check(of, of, held, bounds);
    }

    fn publish(&mut self, from: usize, bytes: &[u8]) {
        self.trace.mix(bytes.len() as u64);
        for machine in 0..self.machines.len() {
            if machine != from && self.network.connects(from, machine) {
                for span in self.network.deliver(&mut self.rng, &mut self.tally) {
                    self.queue.after(span, Event::Message { machine, bytes: bytes.to_vec() });
                }
            }
        }
    }

    /// A client's request arrives at a node.
    pub(crate) fn request(&mut self, machine: usize, who: Who, ask: Ask) {
        let Some(node) = self.machines[machine].incarnation() else { return };
        self.asked = self.now();
        self.last_request += 1;
        let request = RequestId(self.last_request);
        let counter = world();
        self.requests.insert(request, who);
        let input = match (who, ask) {
            (_, Ask::HandOff(view)) => Input::HandOff { request, counter, view },
            (Who::Adder(index), Ask::Add) => {
                let adder = &self.adders[index];
                self.ledger.offer(adder.claim(node), adder.value());
                let key = format!("{}", adder.id).parse().expect("a valid key");
                let direction = if adder.is_up { Direction::Up } else { Direction::Down };
                Input::Add {
                    request,
                    counter,
                    amount: adder.amount,
                    direction,
                    key: adder.has_key.then_some(key),
                }
            }
            (Who::Page { .. }, Ask::Add) => return,
        };
        self.step(machine, input);
    }

    /// A node answers. From this moment on it is bound by what it says.
    fn answer(&mut self, machine: usize, request: RequestId, result: Result<Answer, Refusal>) {
        let Some(who) = self.requests.remove(&request) else { return };
        self.trace.mix(request.0);
        if let Err(refusal) = result
            && refusal != Refusal::NotStored
        {
            self.fail(Violation::Refused(refusal));
        }
        if let (Who::Adder(index), Some(node)) = (who, self.machines[machine].incarnation()) {
            let adder = &self.adders[index];
            if result.is_ok() {
                self.ledger.confirm(adder.claim(node));
                self.tally.increments += 1;
            } else if !adder.has_key && !self.may_keep_failed_commits {
                self.ledger.withdraw(adder.claim(node));
            }
        }
        for span in self.network.deliver(&mut self.rng, &mut self.tally) {
            self.queue.after(span, Event::Reply { who, result });
        }
    }

    /// The answer of a node arrives at a client.
    pub(crate) fn reply(&mut self, who: Who, result: Result<Answer, Refusal>) {
        match (who, result) {
            (Who::Adder(index), Ok(_)) => self.adders[index].is_done = true,
            (Who::Page { index, life, .. }, Ok(Answer::HandOff(view))) => {
                let page = &mut self.pages[index];
                if page.life() == life {
                    let (complete, is_changed) = page.receive(&view, &mut self.ledger);
                    self.tally.hand_offs += complete;
                    if is_changed && page.needs_handoff(&self.lost) {
                        self.send_page(index);
                    }
                }
            }
            // The client tries again when it has waited long enough.
            _ => {}
        }
    }

    /// A client does something, or has waited long enough for an answer.
    pub(crate) fn turn(&mut self, who: Who) {
        match who {
            Who::Adder(index) => self.send_adder(index),
            Who::Page { index, turn, .. } => {
                let page = &mut self.pages[index];
                if page.turn() != turn {
                    return;
                }
                if !self.is_healed && self.rng.percent(40) {
                    page.press(&mut self.rng);
                }
                if page.needs_handoff(&self.lost) {
                    self.send_page(index);
                } else if !self.is_healed {
                    self.wait(who);
                }
            }
        }
    }

    fn send_adder(&mut self, index: usize) {
        let adder = &mut self.adders[index];
        if adder.is_done {
            return;
        }
        // Without a key it must not ask twice.
        adder.is_done = !adder.has_key;
        let machine = adder.machine;
        let has_key = adder.has_key;
        let who = Who::Adder(index);
        for span in self.network.deliver(&mut self.rng, &mut self.tally) {
            self.queue.after(span, Event::Request { machine, who, ask: Ask::Add });
            if !has_key {
                break;
            }
        }
        self.wait(who);
    }

    /// A page saves its state and sends it to any node.
    fn send_page(&mut self, index: usize) {
        let view = self.pages[index].send(&mut self.ledger);
        let page = &self.pages[index];
        let who = Who::Page { index, life: page.life(), turn: page.turn() };
        let machine = self.rng.index(self.machines.len());
        for span in self.network.deliver(&mut self.rng, &mut self.tally) {
            let ask = Ask::HandOff(view.clone());
            self.queue.after(span, Event::Request { machine, who, ask });
        }
        self.wait(who);
    }

    fn wait(&mut self, who: Who) {
        let span = self.rng.millis(200, 1_200) + Duration::from_micros(1);
        self.queue.after(span, Event::Turn { who });
    }
}
