//! The parts of the world that checkers, users and byzantine players can look at: the tabs, their
//! connections, the server, and the ledger. They get a shared reference to it.

use game::Session;
use practice::random::Rng;
use seesaw_proof::ideal;
use seesaw_protocol::id::{Replica, RoomId};
use seesaw_protocol::invitation::Invitation;
use seesaw_room::LinkId;

use crate::connections::Connections;
use crate::environment::Environment;
use crate::ids::TabId;
use crate::network::{AccessLink, Network, Path};
use crate::paths::Reach;
use crate::plan::Plan;
use crate::program::Program;
use crate::signalling::Signalling;
use crate::tab::Tab;
use crate::tabs::Tabs;
use crate::time::Moment;
use crate::violation::Failure;

/// The server's connection to the internet.
const SERVER_ACCESS_LINK: AccessLink = AccessLink { up_us: 1_000, down_us: 1_000 };

/// The observable parts of the simulated world.
#[derive(Debug)]
pub(crate) struct Scene<P: Program = Session> {
    pub(crate) plan: Plan,
    pub(crate) game: RoomId,
    pub(crate) env: Environment,
    pub(crate) tabs: Tabs<P>,
    pub(crate) connections: Connections,
    pub(crate) signalling: Signalling,
    pub(crate) ledger: P::Ledger,
    /// The first violation, which ends the run.
    pub(crate) failure: Option<Failure>,
}

impl<P: Program> Scene<P> {
    /// The machines of a plan, on which no page is open yet.
    pub(crate) fn new(plan: Plan, mut rng: Rng, verbose: bool) -> Self {
        let mut access_links: Vec<AccessLink> =
            plan.players.iter().map(|player| player.access_link).collect();
        access_links.push(SERVER_ACCESS_LINK);
        let mut network = Network::new(access_links, plan.quality, rng.fork());
        for (index, player) in plan.players.iter().enumerate() {
            if player.reach == Reach::Firewalled {
                for path in network.direct_paths_of(TabId::new(index)) {
                    network.cut(path);
                }
            }
        }

        let game = RoomId::from_random(rng.bits());
        let tabs = plan.players.iter().enumerate().map(|(index, player)| {
            Tab::new(TabId::new(index), player, game, ideal::key(rng.bits()))
        });
        let tabs = Tabs::new(tabs.collect());
        Self {
            game,
            env: Environment::new(network, rng, verbose),
            connections: Connections::new(tabs.len()),
            signalling: Signalling::new(&plan),
            ledger: P::Ledger::default(),
            failure: None,
            tabs,
            plan,
        }
    }
}

/// Changes that concern several parts at once.
impl<P: Program> Scene<P> {
    /// A page disappears without closing its connections. Its operating system closes its sockets,
    /// unless the machine lost `power`.
    pub(crate) fn disconnect(&mut self, tab: TabId, power: bool) {
        self.connections.vanish(&mut self.env, tab);
        self.signalling.abandon(&mut self.env, tab, power);
    }

    /// Whether two tabs have a path, directly or through the relay.
    pub(crate) fn connects(&self, one: TabId, other: TabId) -> bool {
        let pages = [&self.tabs[one], &self.tabs[other]];
        let has_webrtc =
            |page: &Tab<P>| !matches!(page.reach(), Reach::WithoutWebRtc | Reach::SilentWebRtc);
        (pages.into_iter().all(has_webrtc) && self.env.network.connects(one, other))
            || pages.into_iter().all(|page| self.signalling.relays_for(&self.env, page))
    }

    /// When the last message that is on its way arrives, directly or through the server.
    pub(crate) fn last_arrival(&self) -> Moment {
        self.connections.last_arrival().max(self.signalling.last_arrival())
    }

    /// The tab at the other end of a session's link, once that is known.
    pub(crate) fn peer(&self, tab: TabId, link: LinkId) -> Option<TabId> {
        let (_, player) = self.tabs[tab].transport()?.links().find(|&(it, _)| it == link)?;
        match player {
            Some(player) => self.tabs.of_player(player).map(Tab::id),
            None => self.connections.states(tab).find(|&(it, ..)| it == link)?.1,
        }
    }

    /// Cuts paths. Connections and sockets on them fail after a while, unless the paths are healed
    /// in time.
    pub(crate) fn cut(&mut self, paths: &[Path]) {
        for &path in paths {
            self.env.network.cut(path);
        }
        self.connections.watch_consent(&mut self.env);
        self.signalling.watch(&mut self.env);
    }

    /// Heals paths. Messages that could not arrive on them arrive soon.
    pub(crate) fn heal(&mut self, paths: &[Path]) {
        for &path in paths {
            self.env.network.heal(path);
        }
        self.connections.resend_missed(&mut self.env);
        self.signalling.resend_missed(&mut self.env);
    }
}

/// Questions about a game.
impl Scene {
    /// The invitation that the users know: that of the latest stage on a page of an honest player.
    pub(crate) fn invitation(&self) -> Invitation {
        let honest = self.tabs.iter().filter(|tab| !tab.is_byzantine());
        let stages = honest.filter_map(|tab| tab.session()?.state().stage());
        let latest = stages.max_by_key(|record| (record.term, record.step));
        latest.map_or(Invitation::public(self.game), |record| Invitation {
            room: self.game,
            code: record.invite_codes.present(),
        })
    }

    /// Whether the page of a replica runs, hosts, and can be reached from a tab.
    pub(crate) fn can_reach_host(&self, tab: TabId, host: Replica) -> bool {
        self.tabs.of_player(host.player).is_some_and(|page| {
            page.running().is_some_and(|session| session.replica() == host && session.is_host())
                && self.connects(tab, page.id())
        })
    }

    /// Notes which removals are known to a page other than the removed player's. A host may
    /// disappear before any message about a removal has arrived.
    pub(crate) fn note_removals(&mut self) {
        for tab in self.tabs.ids() {
            if !self.tabs[tab].removal_was_ordered() {
                continue;
            }
            let player = self.tabs[tab].player();
            let others = self.tabs.iter().filter(|other| other.id() != tab);
            let mut sessions = others.filter_map(Tab::session);
            let known = sessions.any(|session| session.state().is_removed(player));
            self.tabs[tab].set_removal_known(known);
            self.ledger.destroy(self.tabs[tab].replica());
        }
    }
}

#[cfg(test)]
mod tests {
    use seesaw_protocol::id::Address;
    use seesaw_room::SocketId;

    use super::*;

    /// The hello of a page that is gone may still wait there, and make that page look connected once more.
    #[test]
    fn the_aftermath_of_a_fault_lasts_while_a_frame_waits_on_a_socket() {
        let mut rng = Rng::new(0);
        let mut scene: Scene = Scene::new(Plan::with_only_bad_links(&mut rng), rng, false);
        let Scene { env, tabs, signalling, game, .. } = &mut scene;
        let page = &tabs[TabId::new(0)];
        let address = Address::Player { room: *game, player: page.player() };
        signalling.open(env, page, SocketId(1), address, String::new());

        signalling.send_frame(env, page.id(), SocketId(1), vec![0]);

        assert!(scene.last_arrival() > scene.env.now());
    }
}
