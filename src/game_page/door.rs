//! Connects a game page to the game's join code: the host holds the code and answers knocks, and the others show it.

use game::{Connection, Snapshot};
use protocol::join_code::JoinCode;
use protocol::name::Name;
use transport::door::{Keeper, Member, Policy, Situation};
use yew::Callback;

use crate::browser::{clock, random};
use crate::driver::DoorDriver;
use crate::memory::identity;
use crate::view_model::Page;

/// The door of a game, as one page sees it.
pub(super) struct Door {
    on_news: Callback<()>,
    /// `None` before the first snapshot, and after the end of the session.
    driver: Option<DoorDriver<Member>>,
    /// The host's choice to let in everybody who has the code. Without one, that holds while a display shows it.
    chosen: Option<bool>,
    policy: Policy,
}

impl Door {
    /// `on_news` must lead to [`Self::work`].
    pub(super) const fn new(on_news: Callback<()>) -> Self {
        Self { on_news, driver: None, chosen: None, policy: Policy::Ask }
    }

    /// Takes the part that a snapshot asks for. `is_display` is about this page, `has_display` about its guests.
    pub(super) fn follow(&mut self, snapshot: &Snapshot, is_display: bool, has_display: bool) {
        if matches!(snapshot.connection, Connection::Ended(_)) {
            self.driver = None;
            return;
        }
        self.driver.take_if(|driver| driver.side().invitation() != snapshot.invitation);
        let driver = self.driver.get_or_insert_with(|| {
            let member = Member::new(snapshot.invitation, identity::load_code());
            DoorDriver::start(member, self.on_news.clone())
        });
        let situation = Situation {
            host: snapshot.host,
            is_host: snapshot.is_host(),
            is_connected: snapshot.connection == (Connection::Connected { server: true }),
            is_in_round: Page::of(snapshot).heading_of() == Page::Playing,
        };
        self.policy = match self.chosen.unwrap_or(is_display || has_display) {
            _ if snapshot.door_closed => Policy::Closed,
            true => Policy::Open,
            false => Policy::Ask,
        };
        let before = driver.side().code();
        driver.tell(|member| {
            member.follow(clock::now(), situation, random::secret);
            if let Some(keeper) = member.keeper_mut() {
                keeper.set_policy(self.policy);
            }
        });
        self.save_code(before);
    }

    /// Handles what has happened at the door. Returns whether the page looks different.
    pub(super) fn work(&mut self) -> bool {
        let look =
            |door: &Self| (door.code(), door.knock().map(|(number, _, more)| (number, more)));
        let before = look(self);
        if let Some(driver) = &mut self.driver {
            driver.work();
        }
        self.save_code(before.0);
        before != look(self)
    }

    pub(super) fn code(&self) -> Option<JoinCode> {
        self.driver.as_ref()?.side().code()
    }

    /// The number and the name of the first who waits for this host's decision, and how many others do.
    pub(super) fn knock(&self) -> Option<(u32, &Name, usize)> {
        let mut waiting = self.keeper()?.waiting();
        let (number, name) = waiting.next()?;
        Some((number, name, waiting.count()))
    }

    /// Whether everybody who has the code is let in; `None` if this page has no say in it.
    pub(super) fn is_open(&self) -> Option<bool> {
        let has_say = self.keeper().is_some() && self.policy != Policy::Closed;
        has_say.then_some(self.policy == Policy::Open)
    }

    /// The choice holds from the next [`Self::follow`] on.
    pub(super) const fn choose(&mut self, is_open: bool) {
        self.chosen = Some(is_open);
    }

    pub(super) fn decide(&mut self, number: u32, admits: bool) {
        let Some(driver) = &mut self.driver else { return };
        driver.tell(|member| {
            if let Some(keeper) = member.keeper_mut() {
                keeper.decide(number, admits);
            }
        });
    }

    fn keeper(&self) -> Option<&Keeper> {
        self.driver.as_ref()?.side().keeper()
    }

    /// Keeps the code for a reload, if it has changed.
    fn save_code(&self, before: Option<JoinCode>) {
        if let Some(code) = self.code().filter(|&code| Some(code) != before) {
            identity::save_code(code);
        }
    }
}
