//! A game page's part in the game's code: the host holds it and answers knocks, and others learn it in order to show it.

use game::{Connection, Snapshot};
use protocol::id::PlayerId;
use protocol::invitation::Invitation;
use protocol::join_code::JoinCode;
use protocol::name::Name;
use transport::door::{Finder, Keeper, Policy};
use yew::Callback;

use crate::browser::{clock, random};
use crate::driver::DoorDriver;
use crate::view_model::Page;

enum Part {
    Keeps(Box<DoorDriver<Keeper>>),
    Finds(Box<DoorDriver<Finder>>),
}

/// The door of a game, as one page sees it.
pub(super) struct Door {
    on_news: Callback<()>,
    /// This page's part, with the link and the host that it is for.
    part: Option<(Part, Invitation, Option<PlayerId>)>,
    /// The host's choice to let in everybody who has the code. Without one, that holds while a display shows it.
    chosen: Option<bool>,
    policy: Policy,
}

impl Door {
    /// `on_news` must lead to [`Self::work`].
    pub(super) const fn new(on_news: Callback<()>) -> Self {
        Self { on_news, part: None, chosen: None, policy: Policy::Ask }
    }

    /// Takes the part that a snapshot asks for. `is_display` is about this page, `has_display` about its guests.
    pub(super) fn follow(&mut self, snapshot: &Snapshot, is_display: bool, has_display: bool) {
        let (link, host) = (snapshot.invitation, snapshot.host);
        let page = Page::of(snapshot).heading_of();
        self.part.take_if(|(part, its_link, _)| {
            let keeps = matches!(part, Part::Keeps(_));
            *its_link != link
                || keeps != snapshot.is_host()
                || matches!(snapshot.connection, Connection::Ended(_))
        });
        let is_new = self.part.as_ref().is_none_or(|(_, _, its_host)| *its_host != host);
        // A round has better uses for the network, and only a lobby and a display show the code.
        let shows_code = page == Page::Lobby || (is_display && page != Page::Playing);
        if is_new && snapshot.connection == (Connection::Connected { server: true }) {
            let (now, on_news) = (clock::now(), self.on_news.clone());
            if snapshot.is_host() {
                let keeper = DoorDriver::start(Keeper::new(now, link, random::secret()), on_news);
                (self.part, self.policy) =
                    (Some((Part::Keeps(keeper.into()), link, host)), Policy::Ask);
            } else if shows_code {
                let finder = DoorDriver::start(Finder::new(now, link, random::secret()), on_news);
                self.part = Some((Part::Finds(finder.into()), link, host));
            }
        }
        let policy = match self.chosen.unwrap_or(is_display || has_display) {
            _ if snapshot.door_closed => Policy::Closed,
            true => Policy::Open,
            false => Policy::Ask,
        };
        if core::mem::replace(&mut self.policy, policy) != policy {
            self.tell(|keeper| keeper.set_policy(policy));
        }
    }

    /// Handles what has happened at the door. Returns whether the page looks different.
    pub(super) fn work(&mut self) -> bool {
        let look =
            |door: &Self| (door.code(), door.knock().map(|(number, _, more)| (number, more)));
        let before = look(self);
        match &mut self.part {
            Some((Part::Keeps(keeper), ..)) => keeper.work(),
            Some((Part::Finds(finder), ..)) => finder.work(),
            None => {}
        }
        before != look(self)
    }

    pub(super) fn code(&self) -> Option<JoinCode> {
        match &self.part.as_ref()?.0 {
            Part::Keeps(keeper) => keeper.side().code(),
            Part::Finds(finder) => finder.side().code(),
        }
    }

    /// The number and the name of the first who waits for this host's decision, and how many others do.
    pub(super) fn knock(&self) -> Option<(u32, &Name, usize)> {
        let Some((Part::Keeps(keeper), ..)) = &self.part else { return None };
        let mut waiting = keeper.side().waiting();
        let (number, name) = waiting.next()?;
        Some((number, name, waiting.count()))
    }

    /// Whether everybody who has the code is let in; `None` if this page has no say in it.
    pub(super) fn is_open(&self) -> Option<bool> {
        let has_say =
            matches!(self.part, Some((Part::Keeps(_), ..))) && self.policy != Policy::Closed;
        has_say.then_some(self.policy == Policy::Open)
    }

    /// The choice holds from the next [`Self::follow`] on.
    pub(super) const fn choose(&mut self, is_open: bool) {
        self.chosen = Some(is_open);
    }

    pub(super) fn decide(&mut self, number: u32, admits: bool) {
        self.tell(|keeper| keeper.decide(number, admits));
    }

    fn tell(&mut self, act: impl FnOnce(&mut Keeper)) {
        if let Some((Part::Keeps(keeper), ..)) = &mut self.part {
            keeper.tell(act);
        }
    }
}
