//! What a large state costs when links are made again: a list of 10,000 rows in a room of 20.

use core::time::Duration;

use practice::random::Rng;

use super::desk::{Desk, Row};
use super::months::{Day, Kept};
use super::world::World;
use super::{pass_day, plan};
use crate::fault::{Fault, FaultKind, Victim, When};
use crate::ids::TabId;
use crate::plan::Plan;
use crate::scene::Scene;
use crate::shell::Shell;
use crate::time::Moment;

const MEMBERS: usize = 20;
const ROWS: usize = 10_000;

/// The most bytes that any page has sent over the reliable channel of one link, including its handshake.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Traffic {
    /// While the members first got the state.
    pub joining: usize,
    /// While a guest came back with one change that it had made offline.
    pub return_of_a_guest: usize,
    /// While the host crashed and was replaced, and a guest made changes.
    pub change_of_host: usize,
}

/// Runs the room.
///
/// # Panics
///
/// If the pages don't come to agree.
#[must_use]
pub fn traffic() -> Traffic {
    let mut rng = Rng::new(1);
    let plan = plan(&mut rng, 1).without_faults().with_relay();
    let plan = Plan { players: vec![plan.players[0]; MEMBERS], ..plan };
    let mut world = World::<Desk>::new(Scene::new(plan, rng, false), 0, None);
    let host = TabId::new(0);
    let guest = TabId::new(MEMBERS - 1);
    let second = Duration::from_secs(1);
    world.open_page(host);
    // A third of the rows are removed again and replaced, so that the ids in the state have many gaps.
    let row = |_| Row { text: "x".repeat(60).into(), ..Row::default() };
    let mut draws = Rng::new(2);
    world.edit(host, &mut |desk| desk.rows.extend((0..ROWS).map(row)));
    world.edit(host, &mut |desk| {
        desk.rows.retain(|_| draws.percent(67));
        desk.rows.extend((desk.rows.len()..ROWS).map(row));
    });
    let visits =
        world.scene().tabs.ids().map(|tab| (tab, Moment::default(), Kept::Session)).collect();
    let joining = settle(&mut world, visits, None);

    let leave = FaultKind::Close { back_after: None };
    settle(&mut world, Vec::new(), Some((Victim::Tab(guest), leave)));
    let later = world.scene().env.now() + second;
    world.plan_visit(guest, later, Kept::Session);
    world.open_page(guest);
    world.edit(guest, &mut change_a_row);
    let return_of_a_guest = settle(&mut world, Vec::new(), None);

    world.edit(guest, &mut change_a_row);
    let crash = FaultKind::Crash { power: true, back_after: None };
    let change_of_host = settle(&mut world, Vec::new(), Some((Victim::Host, crash)));
    Traffic { joining, return_of_a_guest, change_of_host }
}

fn change_a_row(desk: &mut Desk) {
    let mut ids = desk.rows.ids().skip(ROWS / 2);
    let (changed, removed) = ids.next().zip(ids.next()).expect("there are many rows");
    drop(ids);
    desk.rows[changed].text.set("changed".into());
    desk.rows.remove(removed);
}

/// Runs until the pages agree. Returns the most bytes on one link since the last call.
fn settle(
    world: &mut World<Desk>,
    visits: Vec<(TabId, Moment, Kept)>,
    fault: Option<(Victim, FaultKind)>,
) -> usize {
    let now = world.scene().env.now();
    let faults =
        Vec::from_iter(fault.map(|(victim, kind)| Fault { when: When::At(now), victim, kind }));
    pass_day(world, Day { visits, busy_until: now, faults });
    assert_eq!(world.scene().failure, None);
    world.take_busiest_link()
}
