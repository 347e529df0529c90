//! Drives sessions with a shared state, plays their users, and checks them.

mod keeping;
mod time;

use core::fmt::Debug;
use core::mem::take;
use core::time::Duration;
use std::collections::BTreeMap;

use game::{Action, Control};
use seesaw_proof::ideal;
use seesaw_protocol::id::{PlayerId, Replica};
use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::peer::Channel;
use seesaw_protocol::time::Instant;
use seesaw_room::engine::Transfer;
use seesaw_room::shared::{EncodedPresence, Error, Setup, Shared, State, Value};
use seesaw_room::{
    Application, Command, Config, Connection, Ending, Input, LinkId, RefusalReason, RoomState,
};

use super::ledger::{Ledger, Modelled, Session, includes};
use super::months::Kept;
use super::stores::Stores;
use crate::event::Event;
use crate::ids::TabId;
use crate::observation::Change;
use crate::program::Program;
use crate::scene::Scene;
use crate::shell::Shell;
use crate::time::Moment;
use crate::violation::{Failure, Violation};
use time::Device;

impl<D, V> Program for seesaw_room::Session<Shared<D, PlayerId, V>>
where
    D: State + Debug,
    V: Value<Delta = D, State: Modelled> + Debug,
{
    type Ledger = Ledger<<V::State as Modelled>::Record>;

    fn start(config: Config, now: Instant) -> Self {
        Self::open(config, "simulation", &Setup::default(), now)
    }

    fn is_host(&self) -> bool {
        self.room().role().is_host()
    }

    fn room_state(&self) -> &RoomState {
        self.application().state()
    }

    fn destroy(ledger: &mut Self::Ledger, last: Replica) {
        ledger.destroy(last);
    }
}

pub(super) struct World<T: Modelled> {
    scene: Scene<Session<T>>,
    /// For each tab, the changes of its last page if that was closed in good order. The next page must have them all.
    left_behind: Vec<Option<T::Changes>>,
    /// For each tab, the version of its page's state that was last compared with the ledger.
    checked: Vec<Option<u64>>,
    devices: Vec<Device>,
    max_blob_bytes: usize,
    /// Only a kept room has them.
    stores: Option<Stores>,
    /// The changes that the server has confirmed since it last lost its data.
    confirmed: T::Changes,
    /// The bytes that each page has sent over the reliable channel of each link.
    sent: BTreeMap<(TabId, LinkId), usize>,
}

impl<T: Modelled> World<T> {
    pub(super) fn new(
        mut scene: Scene<Session<T>>,
        max_blob_bytes: usize,
        stores: Option<Stores>,
    ) -> Self {
        let tabs = scene.tabs.len();
        Self {
            left_behind: vec![None; tabs],
            checked: vec![None; tabs],
            devices: (0..tabs).map(|_| Device::new(&mut scene.env.rng)).collect(),
            max_blob_bytes,
            stores,
            confirmed: T::Changes::default(),
            sent: BTreeMap::new(),
            scene,
        }
    }

    /// The user of a tab makes an edit that the ledger does not record.
    pub(super) fn edit(&mut self, tab: TabId, edit: &mut dyn FnMut(&mut T)) {
        let edited = self.scene.tabs[tab].act(self.scene.env.now(), |session, now| {
            session.edit(now, &mut |state| {
                edit(state);
                Ok(())
            })
        });
        assert_eq!(edited, Some(Ok(())));
        self.resume(tab);
    }

    /// The most bytes that a page has sent over one link since the last call.
    pub(super) fn take_busiest_link(&mut self) -> usize {
        take(&mut self.sent).into_values().max().unwrap_or_default()
    }

    /// A user will open the room. The last tab that holds a change keeps its session, whatever the plan says.
    pub(super) fn plan_visit(&mut self, tab: TabId, at: Moment, kept: Kept) {
        let Scene { env, tabs, game, .. } = &mut self.scene;
        let is_dispensable = self.left_behind[tab.index()].as_ref().is_some_and(|own| {
            let others = tabs.ids().filter(|&other| other != tab);
            others
                .filter_map(|it| self.left_behind[it.index()].as_ref())
                .any(|it| includes(it, own))
        });
        let key = match kept {
            Kept::Key if is_dispensable => Some(tabs[tab].key()),
            Kept::Nothing if is_dispensable => Some(ideal::key(env.rng.bits())),
            _ => None,
        };
        if let Some(key) = key {
            tabs[tab].start_afresh(*game, key);
            self.left_behind[tab.index()] = None;
        }
        tabs[tab].come_back();
        env.queue.at(at, Event::OpenPage { tab });
        env.queue.at(at, Event::Look { tab });
    }

    /// All users close their pages, and switch their machines off for so long.
    pub(super) fn close_for(&mut self, night: Duration) {
        for tab in self.scene.tabs.ids() {
            self.step(tab, Input::Unloading);
            self.close_page(tab);
            self.scene.tabs[tab].leave();
            self.scene.tabs[tab].hold_clock(night);
        }
    }

    pub(super) fn into_scene(self) -> Scene<Session<T>> {
        self.scene
    }

    /// The user of a tab looks at its page, and does something while it `is_busy`.
    pub(super) fn look(&mut self, tab: TabId, is_busy: bool) {
        let Scene { env, tabs, plan, ledger, .. } = &mut self.scene;
        if tabs[tab].has_left() {
            return;
        }
        env.queue.after(plan.players[tab.index()].pace, Event::Look { tab });

        let page = &mut tabs[tab];
        let me = page.replica();
        let takes_clicks = page.running().is_some() || page.is_stalled();
        if !takes_clicks {
            return;
        }
        let Some(session) = page.session() else { return };
        match session.room().ending() {
            Some(ending) => return self.blame(tab, format!("has ended: {ending}")),
            None if !is_busy || session.is_loading() => return,
            None => {}
        }

        // A store that has lost pieces can give a page a part of a change.
        let has_whole_changes = self.stores.is_none() || session.version() == 0;
        let done = page.act(env.now(), |session, now| {
            if has_whole_changes && env.rng.percent(30) {
                T::restore(&ledger.record, (session, now), &mut env.rng)?;
            }
            if env.rng.percent(20) {
                let shown = EncodedPresence::new(&env.rng.bits())
                    .and_then(|value| session.set_presence(now, value));
                let sent = session.send(now, &me.player);
                shown.and(sent).map_err(|error| format!("refused its user: {error}"))
            } else {
                env.tally.presses += 1;
                ledger.authors.insert(me);
                T::change(&mut ledger.record, (session, now), &mut env.rng, self.max_blob_bytes)
            }
        });
        if let Some(Err(what)) = done {
            self.blame(tab, what);
        }
        self.resume(tab);
    }

    /// Whether all who stay follow one host, see each other, and hold the same state with nothing lost.
    pub(super) fn agreement(&self) -> Result<(), Violation> {
        let Scene { tabs, ledger, .. } = &self.scene;
        let host = tabs.host().and_then(|host| tabs[host].session());
        for tab in tabs.stayers() {
            let fail = |what: &str| Err(Violation::Shared { tab: tab.id(), what: what.into() });
            let (Some(session), Some(host)) = (tab.running(), host) else {
                return fail("does not run, or nobody hosts");
            };
            let present = session.room().view().presence().players();
            if !matches!(session.connection(), Connection::Connected { .. })
                || session.room_state().host_term() != host.room_state().host_term()
            {
                return fail("does not follow the host");
            } else if present.len() != tabs.stayers().count() {
                return fail("does not see exactly those who stay");
            } else if present.iter().any(|&it| session.room_state().profile(it).is_none()) {
                return fail("lacks a name");
            } else if session.value() != host.value() {
                return fail("holds another state than the host");
            }
            if let Some(host) = tabs.host()
                && let Err(what) = self.check_final_time(tab.id(), host)
            {
                return fail(&what);
            }
            for other in tabs.stayers() {
                let own_value = other.session().and_then(|it| it.presence_of(other.player()));
                if session.presence_of(other.player()) != own_value {
                    return fail("shows another presence value than its member does");
                }
            }
        }
        let Some((tab, session)) = tabs.stayers().find_map(|it| Some((it.id(), it.running()?)))
        else {
            return Ok(());
        };
        let checked =
            ledger.check_end(session.value()).and_then(|()| self.check_server_has_all(session));
        checked.map_err(|what| Violation::Shared { tab, what })
    }

    fn blame(&mut self, tab: TabId, what: String) {
        self.fail(Violation::Shared { tab, what });
    }

    /// Carries out what a session wants after something other than an input.
    fn resume(&mut self, tab: TabId) {
        self.run_engine(tab, Some(Change::Stepped));
    }

    fn check_state(&mut self, tab: TabId) -> Result<(), String> {
        let Scene { tabs, ledger, .. } = &self.scene;
        let Some(session) = tabs[tab].session().filter(|it| !it.is_loading()) else {
            return Ok(());
        };
        let last_checked = self.checked[tab.index()].replace(session.version());
        if last_checked.is_none()
            && let Some(before) = self.left_behind[tab.index()].take()
            && !includes(&session.value().changes(&ledger.record, None), &before)
        {
            return Err("has lost changes in a reload".into());
        } else if last_checked != Some(session.version()) {
            session.value().check(&ledger.record)?;
        }
        Ok(())
    }
}

impl<T: Modelled> Shell for World<T> {
    type Program = Session<T>;

    fn scene(&self) -> &Scene<Session<T>> {
        &self.scene
    }

    fn scene_mut(&mut self) -> &mut Scene<Session<T>> {
        &mut self.scene
    }

    fn fail(&mut self, violation: Violation) {
        self.scene.env.note(|| format!("VIOLATION: {violation}"));
        self.scene.failure.get_or_insert(Failure { at: self.scene.env.now(), violation });
    }

    fn open_page(&mut self, tab: TabId) {
        let Scene { env, tabs, game, .. } = &mut self.scene;
        let page = &mut tabs[tab];
        if page.session().is_some() || page.has_left() {
            return;
        }
        let config = page.next_config(Invitation::public(*game), env.rng.bits(), false);
        env.note(|| format!("{tab} opens, life {}", config.incarnation));
        env.tally.pages += 1;
        let setup = self.stores.as_ref().map_or_else(Setup::default, |_| Stores::setup());
        let setup = self.devices[tab.index()].open(env.now(), setup);
        page.open_with(config, env.now(), |it, now| {
            Session::<T>::open(it, "simulation", &setup, now)
        });
        self.checked[tab.index()] = None;
        self.resume(tab);
    }

    fn close_page(&mut self, tab: TabId) {
        self.scene.tabs[tab].close();
    }

    fn handle_action(&mut self, tab: TabId, action: Action) {
        assert_eq!(
            action,
            Action::Control(Control::Leave),
            "no other fault strikes a shared state"
        );
        self.scene.tabs[tab].act(self.scene.env.now(), |session, now| {
            session.act(now, |shared, room| room.end(shared, Ending::Left));
        });
    }

    fn handle_transfer(&mut self, tab: TabId, transfer: Transfer<seesaw_room::Event>) -> Change {
        self.keep_time(tab);
        let Scene { env, tabs, ledger, .. } = &mut self.scene;
        if matches!(transfer, Transfer::Input(Input::Unloading))
            && let Some(session) = tabs[tab].session().filter(|it| !it.is_loading())
        {
            self.left_behind[tab.index()] = Some(session.value().changes(&ledger.record, None));
        }
        tabs[tab].complete(env.now(), transfer);
        Change::Stepped
    }

    fn check_command(&mut self, tab: TabId, command: &mut Command) {
        if let Command::Send { link, channel: Channel::Control, bytes } = command {
            *self.sent.entry((tab, *link)).or_default() += bytes.len();
        }
    }

    fn check_event(&mut self, tab: TabId, event: &seesaw_room::Event) {
        match event {
            seesaw_room::Event::HostChanged { .. } => self.scene.env.tally.host_changes += 1,
            // A host that has slept, or two hosts that meet, cause these.
            seesaw_room::Event::Refused {
                reason: RefusalReason::ClockJump | RefusalReason::HostOnly,
                ..
            } => self.scene.env.tally.refused += 1,
            seesaw_room::Event::Refused { reason, .. } => {
                self.blame(tab, format!("refused an honest page: {reason}"));
            }
            _ => {}
        }
    }

    fn check_session(&mut self, tab: TabId, _: Change) {
        self.scene.tabs[tab].note_membership(self.scene.env.now());
        let me = self.scene.tabs[tab].player();
        while let Some((sender, written)) =
            self.scene.tabs[tab].session_mut().and_then(seesaw_room::Session::poll_message)
        {
            if sender != written || sender == me {
                self.blame(tab, format!("got a message of {written} as one of {sender}"));
            }
        }
        self.send_requests(tab);
        while let Some(error) =
            self.scene.tabs[tab].session_mut().and_then(seesaw_room::Session::poll_error)
        {
            if self.stores.is_none() || !matches!(error, Error::Storage | Error::NotKept(_)) {
                self.blame(tab, format!("reports: {error}"));
            }
        }
        self.keep_time(tab);
        if let Err(what) = self.check_state(tab).and_then(|()| self.check_time(tab)) {
            self.blame(tab, what);
        }
    }
}
