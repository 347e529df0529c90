//! All tabs of a run, and questions about several of them.

use core::ops::{Index, IndexMut};

use game::Session;
use seesaw_protocol::id::PlayerId;

use crate::ids::TabId;
use crate::program::Program;
use crate::tab::Tab;

/// All tabs. Their number never changes.
#[derive(Debug)]
pub(crate) struct Tabs<P = Session>(Vec<Tab<P>>);

impl<P: Program> Tabs<P> {
    pub(crate) const fn new(tabs: Vec<Tab<P>>) -> Self {
        Self(tabs)
    }

    pub(crate) const fn len(&self) -> usize {
        self.0.len()
    }

    pub(crate) fn ids(&self) -> impl Iterator<Item = TabId> + use<P> {
        (0..self.0.len()).map(TabId::new)
    }

    pub(crate) fn iter(&self) -> core::slice::Iter<'_, Tab<P>> {
        self.0.iter()
    }

    /// The tab of a player.
    pub(crate) fn of_player(&self, player: PlayerId) -> Option<&Tab<P>> {
        self.iter().find(|tab| tab.player() == player)
    }

    /// Whether this is the player of a tab, and byzantine.
    pub(crate) fn is_byzantine(&self, player: PlayerId) -> bool {
        self.of_player(player).is_some_and(Tab::is_byzantine)
    }

    /// The tabs of honest players whose pages are to be open at the end.
    pub(crate) fn stayers(&self) -> impl Iterator<Item = &Tab<P>> {
        self.iter().filter(|tab| tab.stays())
    }

    /// The tab that hosts. If several do, the one with the highest term.
    pub(crate) fn host(&self) -> Option<TabId> {
        let hosts = self.iter().filter_map(|tab| {
            let session = tab.session()?;
            if !session.is_host() {
                return None;
            }
            let term = session.room_state().host_term()?;
            Some((term, tab.id()))
        });
        hosts.max().map(|(_, tab)| tab)
    }
}

impl<P> Index<TabId> for Tabs<P> {
    type Output = Tab<P>;

    fn index(&self, tab: TabId) -> &Tab<P> {
        &self.0[tab.index()]
    }
}

impl<P> IndexMut<TabId> for Tabs<P> {
    fn index_mut(&mut self, tab: TabId) -> &mut Tab<P> {
        &mut self.0[tab.index()]
    }
}
