//! The schedule of a run's faults: which are still to come, which are active, and when the last one ended.

use core::time::Duration;

use crate::event::Event;
use crate::fault::{Fault, Repair, When};
use crate::phase::Phase;
use crate::queue::Queue;
use crate::time::Moment;

/// The faults of a run.
#[derive(Debug)]
pub(crate) struct Faults {
    planned: Vec<Fault>,
    /// Indices into `planned` of the faults that have not struck yet.
    pending: Vec<usize>,
    /// The number of faults whose effect has not ended.
    active: usize,
    /// Since when no fault is active or about to strike at a known time.
    healed_at: Moment,
    /// When the last message arrives that heavy losses or a narrow line had delayed.
    caught_up_at: Moment,
}

impl Faults {
    /// The planned faults, of a run whose last page opens at `opened_at`.
    pub(crate) fn new(planned: Vec<Fault>, opened_at: Moment) -> Self {
        let pending = (0..planned.len()).collect();
        Self { planned, pending, active: 0, healed_at: opened_at, caught_up_at: Moment::default() }
    }

    /// Plans the events of all faults whose time is known.
    pub(crate) fn schedule(&self, queue: &mut Queue<Event>) {
        for (index, fault) in self.planned.iter().enumerate() {
            if let When::At(at) = fault.when {
                queue.at(at, Event::Strike { fault: index });
            }
        }
    }

    /// Plans the faults of a phase, which the host has reached in `round`.
    pub(crate) fn schedule_phase(&mut self, seen: Phase, seen_round: u8, queue: &mut Queue<Event>) {
        for &index in &self.pending {
            let fault = &mut self.planned[index];
            let When::During { phase, round, after } = fault.when else { continue };
            if phase == seen && (phase == Phase::Lobby || round == seen_round) {
                let at = queue.now() + after;
                fault.when = When::At(at);
                queue.at(at, Event::Strike { fault: index });
            }
        }
    }

    /// Takes out a fault that strikes now.
    pub(crate) fn take(&mut self, index: usize, now: Moment) -> Fault {
        self.pending.retain(|&pending| pending != index);
        self.healed_at = now;
        self.planned[index]
    }

    /// A fault has an effect, which `repair` ends after `span`.
    pub(crate) fn repair_after(
        &mut self,
        queue: &mut Queue<Event>,
        span: Duration,
        repair: Repair,
    ) {
        self.active += 1;
        queue.after(span, Event::Repair { repair: Box::new(repair) });
    }

    /// The effect of a fault has ended.
    pub(crate) fn repaired(&mut self, now: Moment) {
        self.active -= 1;
        self.healed_at = now;
    }

    /// Delayed messages keep arriving until then, as an effect of losses or of a narrow line.
    pub(crate) fn wait_for_arrivals(&mut self, until: Moment) {
        self.caught_up_at = self.caught_up_at.max(until);
    }

    /// Since when no fault is active or about to strike at a known time; `now` if one is.
    pub(crate) fn healed_at(&mut self, now: Moment) -> Moment {
        let has_time = |&index: &usize| matches!(self.planned[index].when, When::At(_));
        if self.active > 0 || self.pending.iter().any(has_time) || now < self.caught_up_at {
            self.healed_at = now;
        }
        self.healed_at
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fault::{FaultKind, Victim};

    fn fault(when: When) -> Fault {
        Fault { when, victim: Victim::Host, kind: FaultKind::Leave }
    }

    #[test]
    fn a_fault_of_a_phase_gets_its_time_when_the_phase_is_reached() {
        let mut queue = Queue::default();
        let after = Duration::from_secs(1);
        let when = When::During { phase: Phase::Playing, round: 2, after };
        let mut faults = Faults::new(vec![fault(when)], Moment::default());
        faults.schedule_phase(Phase::Playing, 1, &mut queue);
        faults.schedule_phase(Phase::Result, 2, &mut queue);
        assert!(queue.pop().is_none());
        faults.schedule_phase(Phase::Playing, 2, &mut queue);
        assert!(matches!(queue.pop(), Some(Event::Strike { fault: 0 })));
    }

    #[test]
    fn the_world_is_healed_once_no_fault_is_active_or_about_to_strike() {
        let mut queue = Queue::default();
        let second = |number| Moment::default() + Duration::from_secs(number);
        let mut faults = Faults::new(vec![fault(When::At(second(2)))], Moment::default());
        assert_eq!(faults.healed_at(second(1)), second(1));
        faults.take(0, second(2));
        faults.repair_after(&mut queue, Duration::from_secs(3), Repair::Server);
        assert_eq!(faults.healed_at(second(4)), second(4));
        faults.repaired(second(5));
        assert_eq!(faults.healed_at(second(9)), second(5));
    }
}
