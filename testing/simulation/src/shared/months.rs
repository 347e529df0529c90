//! The life of a room that ten people use for months. Each day some of them come, most in a new tab. At night the room
//! is empty. One person comes only on the first and the last day, and so misses hundreds of reloads of the host.

use core::time::Duration;

use practice::random::Rng;

use crate::fault::{Fault, FaultKind, Victim, When};
use crate::ids::TabId;
use crate::plan::Plan;
use crate::time::Moment;

const PEOPLE: usize = 10;

/// Enough days for more tabs than a room remembers.
pub(super) const DAYS: usize = 150;

/// The day on which the host's page is reloaded [`RELOADS`] times.
const RESTLESS_DAY: usize = DAYS / 2;

const RELOADS: u32 = 300;

/// For how long the users change the state each day. Everybody comes within the first three seconds.
const BUSY: Duration = Duration::from_secs(10);

/// When the host is first reloaded. A newcomer has begun the empty room again by then.
const FIRST_RELOAD: Duration = Duration::from_secs(8);

/// What a person has kept since the last visit.
#[derive(Clone, Copy, Debug)]
pub(super) enum Kept {
    /// The tab, with its key and its saved session.
    Session,
    /// Only the key, so the same member returns without a state.
    Key,
    /// Nothing: a new tab is a new member.
    Nothing,
}

/// The time during which a room is used without a break.
#[derive(Debug)]
pub(super) struct Day {
    pub(super) visits: Vec<(TabId, Moment, Kept)>,
    /// Until when the users change the state.
    pub(super) busy_until: Moment,
    pub(super) faults: Vec<Fault>,
}

/// The machines of a plan, as many as there are people.
pub(super) fn with_ten_people(plan: Plan) -> Plan {
    Plan { players: plan.players.iter().copied().cycle().take(PEOPLE).collect(), ..plan }
}

/// Plans the day with this index, which begins at `dawn`.
pub(super) fn day(rng: &mut Rng, index: usize, dawn: Moment) -> Day {
    let is_for_all = index == 0 || index == DAYS - 1;
    let first = rng.index(PEOPLE - 1);
    let mut visits = Vec::new();
    for person in 0..PEOPLE {
        let is_regular = person < PEOPLE - 1;
        let share = if index == RESTLESS_DAY { 20 } else { 75 };
        if is_for_all || person == first || (is_regular && rng.percent(share)) {
            let kept = match rng.below(10) {
                _ if !is_regular => Kept::Session,
                0..2 => Kept::Session,
                2 => Kept::Key,
                _ => Kept::Nothing,
            };
            visits.push((TabId::new(person), dawn + rng.millis(0, 3_000), kept));
        }
    }
    let reloads = if index == RESTLESS_DAY { RELOADS } else { rng.pick(&[0, 0, 1, 2]) };
    let reload = |number| Fault {
        when: When::At(dawn + FIRST_RELOAD + Duration::from_secs(3) * number),
        victim: Victim::Host,
        kind: FaultKind::Close { back_after: Some(rng.millis(200, 1_500)) },
    };
    let mut faults: Vec<_> = (0..reloads).map(reload).collect();
    if rng.percent(10) {
        faults.extend(transient_faults(rng, dawn));
    }
    Day { visits, busy_until: dawn + BUSY, faults }
}

/// The faults of some short run, without those after which a person stays away.
fn transient_faults(rng: &mut Rng, dawn: Moment) -> Vec<Fault> {
    let seed = rng.bits();
    let mut faults = super::plan(rng, seed).faults;
    faults.retain(|fault| {
        !matches!(
            fault.kind,
            FaultKind::Leave
                | FaultKind::Close { back_after: None }
                | FaultKind::Crash { back_after: None, .. }
        )
    });
    for fault in &mut faults {
        fault.when = When::At(dawn + rng.millis(0, 12_000));
        if let Victim::Tab(tab) = &mut fault.victim {
            *tab = TabId::new(tab.index() % PEOPLE);
        }
    }
    faults
}
