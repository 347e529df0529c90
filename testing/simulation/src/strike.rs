//! The effects of faults on the world, and how they end.

use core::time::Duration;

use game::{Action, Control};
use seesaw_room::Input;

use crate::event::Delivery;
use crate::fault::{Fault, FaultKind, Repair, Victim};
use crate::faults::Faults;
use crate::ids::{MachineId, TabId};
use crate::network::{Path, Quality};
use crate::program::Program;
use crate::scene::Scene;
use crate::shell::Shell;
use crate::tab::{Activity, Tab};
use crate::workload::Slowness;

/// The time after joining by which a page has saved the game.
const SAVED_AFTER: Duration = Duration::from_millis(1_500);

/// The time after which a page comes back that may not stay away.
const BACK_AFTER: Duration = Duration::from_secs(2);

/// The time by which a session has noticed its dead sockets: two heartbeats.
const DEAD_SOCKETS_NOTICED: Duration = Duration::from_secs(10);

/// A planned fault strikes.
pub(crate) fn strike(world: &mut impl Shell, faults: &mut Faults, index: usize) {
    let Fault { victim, kind, .. } = faults.take(index, world.scene().env.now());
    let Some(tab) = tab_of(world.scene(), victim) else { return };
    let mut strike = Strike { world, faults };
    if strike.apply(tab, kind) {
        let env = &mut world.scene_mut().env;
        env.note(|| format!("FAULT {tab}: {kind:?}"));
        env.tally.fault(kind.name());
    }
}

/// The effect of a fault ends.
pub(crate) fn repair(world: &mut impl Shell, faults: &mut Faults, repair: &Repair) {
    let env = &mut world.scene_mut().env;
    env.note(|| format!("REPAIR {repair:?}"));
    faults.repaired(env.now());
    match *repair {
        Repair::Reopen(tab) => world.open_page(tab),
        Repair::Thaw { tab, life, resumed } => {
            if world.scene().tabs[tab].lives() == life {
                world.run_again(tab, resumed);
            }
        }
        Repair::Wake { tab, life, stood_still, ref cuts } => {
            world.scene_mut().heal(cuts);
            let page = &mut world.scene_mut().tabs[tab];
            if page.lives() == life {
                page.hold_clock(stood_still);
                world.run_again(tab, true);
            }
        }
        Repair::Heal { ref cuts, notified } => {
            world.scene_mut().heal(cuts);
            if let Some(tab) = notified {
                report_new_network(world, tab);
            }
        }
        Repair::Server => world.scene_mut().signalling.start_server(),
        Repair::Drain(tab) => {
            world.scene_mut().env.network.set_queueing(tab, 0);
            for link in world.scene().connections.links(tab) {
                world.deliver(Delivery::new(tab, Input::Drained { link }));
            }
        }
        Repair::Widen(tab) => {
            faults.wait_for_arrivals(world.scene().last_arrival());
            let env = &mut world.scene_mut().env;
            let now = env.now();
            if let Some(uplink) = env.network.uplink(tab) {
                faults.wait_for_arrivals(now + uplink.backlog(now));
            }
            env.network.set_line(tab, None);
        }
        Repair::SpeedUp(tab) => world.scene_mut().tabs[tab].set_slowness(Slowness::NONE),
        Repair::Loss => {
            let Scene { env, plan, .. } = world.scene_mut();
            env.network.set_quality(plan.quality);
            faults.wait_for_arrivals(world.scene().last_arrival());
        }
    }
}

fn tab_of(scene: &Scene<impl Program>, victim: Victim) -> Option<TabId> {
    match victim {
        Victim::Host => scene.tabs.host(),
        Victim::Successor => {
            let host = scene.tabs.host()?;
            let members = scene.tabs[host].session()?.room_state().members();
            let tabs = members.into_iter().filter_map(|player| scene.tabs.of_player(player));
            tabs.filter(|tab| tab.id() != host && tab.session().is_some()).map(Tab::id).next()
        }
        Victim::Tab(tab) => Some(tab),
    }
}

/// Whether a tab may stay away permanently. It may if an honest player is left whose page has had
/// time to save the game since it joined.
fn may_leave(scene: &Scene<impl Program>, tab: TabId) -> bool {
    let now = scene.env.now();
    let has_saved = |other: &Tab<_>| {
        let joined = other.joined_at();
        other.id() != tab && joined.is_some_and(|at| now.since(at) > SAVED_AFTER)
    };
    scene.tabs[tab].is_byzantine() || scene.tabs.stayers().any(has_saved)
}

/// A fault that strikes.
struct Strike<'a, W> {
    world: &'a mut W,
    faults: &'a mut Faults,
}

impl<W: Shell> Strike<'_, W> {
    /// Lets a fault strike a tab. Returns whether it could.
    fn apply(&mut self, tab: TabId, kind: FaultKind) -> bool {
        match kind {
            FaultKind::Crash { power, back_after } => self.crash(tab, power, back_after),
            FaultKind::Close { back_after } => self.close(tab, back_after),
            FaultKind::Cache { span } => self.cache(tab, span),
            FaultKind::Sleep { span, stands_still } => self.sleep(tab, span, stands_still),
            FaultKind::Block { span } => self.suspend(tab, span, Activity::Blocked),
            FaultKind::Stall { span } => self.suspend(tab, span, Activity::Stalled),
            FaultKind::Freeze { span } => self.suspend(tab, span, Activity::Suspended),
            FaultKind::Offline { span } => self.disconnect_machine(tab, span),
            FaultKind::OneWay { to, span } => self.cut_one_way(tab, to, span),
            FaultKind::Partition { groups, server, span } => {
                let paths = self.world.scene().env.network.paths_between(groups, server);
                !paths.is_empty() && self.cut(paths, None, span)
            }
            FaultKind::DirectPathsDie { span } => {
                let paths = self.world.scene().env.network.direct_paths_of(tab);
                self.cut(paths, None, span)
            }
            FaultKind::Move { is_noticed } => self.change_network(tab, is_noticed),
            FaultKind::ServerDown { span } => self.stop_server(span),
            FaultKind::Congestion { span, delay } => self.congest(tab, span, delay),
            FaultKind::NarrowLine { span, line } => {
                self.world.scene_mut().env.network.set_line(tab, Some(line));
                self.repair_after(span, Repair::Widen(tab))
            }
            FaultKind::SlowPage { span, slowness } => {
                self.world.scene_mut().tabs[tab].set_slowness(slowness);
                self.repair_after(span, Repair::SpeedUp(tab))
            }
            FaultKind::Loss { span, percent } => self.lose_packets(span, percent),
            FaultKind::Remove => self.remove(tab),
            FaultKind::Leave => self.leave(tab),
        }
    }

    /// The effect of the fault ends after `span`. Returns that it struck.
    fn repair_after(&mut self, span: Duration, repair: Repair) -> bool {
        self.faults.repair_after(&mut self.world.scene_mut().env.queue, span, repair);
        true
    }

    fn runs(&self, tab: TabId) -> bool {
        self.world.scene().tabs[tab].running().is_some()
    }

    /// From now on, presses in this tab may be lost that no other page has received.
    fn destroy(&mut self, tab: TabId) {
        let Scene { tabs, ledger, .. } = self.world.scene_mut();
        W::Program::destroy(ledger, tabs[tab].replica());
    }
}

/// Pages and players that go away.
impl<W: Shell> Strike<'_, W> {
    fn crash(&mut self, tab: TabId, power: bool, back_after: Option<Duration>) -> bool {
        if self.world.scene().tabs[tab].session().is_none() {
            return false;
        }
        self.destroy(tab);
        self.world.scene_mut().disconnect(tab, power);
        self.go(tab, back_after)
    }

    fn close(&mut self, tab: TabId, back_after: Option<Duration>) -> bool {
        if !self.runs(tab) {
            return false;
        }
        if back_after.is_none() {
            self.destroy(tab);
        }
        self.world.step(tab, Input::Unloading);
        self.go(tab, back_after)
    }

    fn go(&mut self, tab: TabId, back_after: Option<Duration>) -> bool {
        self.world.close_page(tab);
        if back_after.is_none() && may_leave(self.world.scene(), tab) {
            self.world.scene_mut().tabs[tab].leave();
            return true;
        }
        self.repair_after(back_after.unwrap_or(BACK_AFTER), Repair::Reopen(tab))
    }

    fn leave(&mut self, tab: TabId) -> bool {
        if !self.runs(tab) || !may_leave(self.world.scene(), tab) {
            return false;
        }
        self.destroy(tab);
        self.world.scene_mut().tabs[tab].leave();
        self.world.act(tab, Action::Control(Control::Leave));
        self.world.close_page(tab);
        true
    }

    /// The host removes the player in `tab`, unless only the host would be left. Two hosts of
    /// separated groups that remove each other could not meet again, so all honest players must
    /// know the same host.
    fn remove(&mut self, tab: TabId) -> bool {
        let Scene { tabs, .. } = self.world.scene();
        let Some(host) = tabs.host().filter(|&host| host != tab) else { return false };
        let Some(session) = tabs[host].running() else { return false };
        let player = tabs[tab].player();
        let host_term = session.room_state().host_term();
        let knows_host = |tab: &Tab<W::Program>| {
            tab.session().is_some_and(|session| session.room_state().host_term() == host_term)
        };
        let is_alone = !tabs.stayers().any(|other| other.id() != tab && other.id() != host);
        if !tabs.stayers().all(knows_host)
            || !session.room_state().is_member(player)
            || (is_alone && !tabs[tab].is_byzantine())
        {
            return false;
        }
        self.world.scene_mut().tabs[tab].order_removal();
        self.world.act(host, Action::Control(Control::Remove(player)));
        self.destroy(tab);
        true
    }
}

/// Pages and machines that stand still.
impl<W: Shell> Strike<'_, W> {
    fn cache(&mut self, tab: TabId, span: Duration) -> bool {
        if !self.runs(tab) {
            return false;
        }
        self.world.step(tab, Input::Unloading);
        self.suspend(tab, span, Activity::Suspended)
    }

    fn suspend(&mut self, tab: TabId, span: Duration, activity: Activity) -> bool {
        if !self.runs(tab) {
            return false;
        }
        let page = &mut self.world.scene_mut().tabs[tab];
        page.stop_running(activity);
        let life = page.lives();
        self.repair_after(
            span,
            Repair::Thaw { tab, life, resumed: activity == Activity::Suspended },
        )
    }

    fn sleep(&mut self, tab: TabId, span: Duration, stands_still: bool) -> bool {
        if !self.runs(tab) {
            return false;
        }
        let Scene { env, tabs, .. } = self.world.scene_mut();
        tabs[tab].stop_running(Activity::Suspended);
        let life = tabs[tab].lives();
        let cuts = env.network.paths_of(tab);
        self.world.scene_mut().cut(&cuts);
        let stood_still = if stands_still { span } else { Duration::ZERO };
        self.repair_after(span, Repair::Wake { tab, life, stood_still, cuts })
    }
}

/// Faults of the network and of the server.
impl<W: Shell> Strike<'_, W> {
    fn cut(&mut self, cuts: Vec<Path>, notified: Option<TabId>, span: Duration) -> bool {
        self.world.scene_mut().cut(&cuts);
        self.repair_after(span, Repair::Heal { cuts, notified })
    }

    fn disconnect_machine(&mut self, tab: TabId, span: Duration) -> bool {
        let env = &mut self.world.scene_mut().env;
        let cuts = env.network.paths_of(tab);
        let notified = env.rng.percent(80).then_some(tab);
        self.cut(cuts, notified, span)
    }

    fn change_network(&mut self, tab: TabId, is_noticed: bool) -> bool {
        let Scene { env, connections, signalling, .. } = self.world.scene_mut();
        connections.sever(env, tab);
        signalling.sever(tab);
        let mut noticed_after = DEAD_SOCKETS_NOTICED;
        if is_noticed {
            report_new_network(self.world, tab);
        } else {
            noticed_after = noticed_after.max(signalling.time_out_unprobed(env, tab));
        }
        self.repair_after(noticed_after, Repair::Heal { cuts: Vec::new(), notified: None })
    }

    fn cut_one_way(&mut self, tab: TabId, to: usize, span: Duration) -> bool {
        let machines = self.world.scene().env.network.server().index() + 1;
        let from = MachineId::from(tab);
        let to = MachineId::new(to % machines);
        from != to && self.cut(vec![(from, to)], None, span)
    }

    fn stop_server(&mut self, span: Duration) -> bool {
        let Scene { env, signalling, plan, .. } = self.world.scene_mut();
        signalling.stop_server(env, plan.broker.clone());
        self.repair_after(span, Repair::Server)
    }

    fn congest(&mut self, tab: TabId, span: Duration, delay: Duration) -> bool {
        let micros = u64::try_from(delay.as_micros()).unwrap_or(u64::MAX);
        self.world.scene_mut().env.network.set_queueing(tab, micros);
        for link in self.world.scene().connections.links(tab) {
            self.world.deliver(Delivery::new(tab, Input::Congested { link }));
        }
        self.repair_after(span, Repair::Drain(tab))
    }

    fn lose_packets(&mut self, span: Duration, percent: u64) -> bool {
        let Scene { env, plan, .. } = self.world.scene_mut();
        env.network.set_quality(Quality { loss_ppm: percent * 10_000, ..plan.quality });
        self.repair_after(span, Repair::Loss)
    }
}

/// The browser tells a page and each of its sockets that it is online in a new network.
fn report_new_network(world: &mut impl Shell, tab: TabId) {
    let sockets: Vec<_> = world.scene().signalling.sockets(tab).collect();
    world.deliver(Delivery::new(tab, Input::Resumed));
    for socket in sockets {
        world.deliver(Delivery::new(tab, Input::NetworkChanged { socket }));
    }
}
