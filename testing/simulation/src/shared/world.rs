//! Drives sessions with a shared state, plays their users, and checks them.

use core::time::Duration;
use std::collections::VecDeque;

use crdt::Max;
use game::{Config, Control, Input};
use proof::ideal;
use protocol::id::{PlayerId, Replica};
use protocol::invitation::Invitation;
use protocol::time::Instant;
use room::shared::Shared;
use room::{Application, Connection, Ending, Output, RefusalReason, RoomState};

use super::ledger::{Board, Ledger};
use super::months::Kept;
use crate::describe;
use crate::event::Event;
use crate::ids::TabId;
use crate::program::Program;
use crate::scene::Scene;
use crate::shell::Shell;
use crate::time::Moment;
use crate::violation::{Failure, Violation};

/// A passing message is the id of its sender.
type Session = room::Session<Shared<Board, PlayerId>>;

/// How long a user takes to load a page again that could not join.
const RELOAD_AFTER: Duration = Duration::from_secs(1);

impl Program for Session {
    type Ledger = Ledger;

    fn start(config: Config, now: Instant) -> Self {
        Self::shared(config, "simulation", now)
    }

    fn next_wake(&self) -> Option<Instant> {
        self.next_wake()
    }

    fn is_host(&self) -> bool {
        self.room().role().is_host()
    }

    fn room_state(&self) -> &RoomState {
        self.application().state()
    }

    fn destroy(ledger: &mut Ledger, last: Replica) {
        ledger.destroy(last);
    }
}

pub(super) struct World {
    scene: Scene<Session>,
    /// For each tab, the state of its last page if that was closed in good order. The next page must have all of it.
    left_behind: Vec<Option<Board>>,
    /// For each tab, the version of its page's state that was last compared with the ledger.
    checked: Vec<Option<u64>>,
    longest_blob: usize,
}

impl World {
    pub(super) fn new(scene: Scene<Session>, longest_blob: usize) -> Self {
        let tabs = scene.tabs.len();
        Self { left_behind: vec![None; tabs], checked: vec![None; tabs], longest_blob, scene }
    }

    /// A user will open the room. The last tab that holds a change keeps its session, whatever the plan says.
    pub(super) fn plan_visit(&mut self, tab: TabId, at: Moment, kept: Kept) {
        let Scene { env, tabs, game, .. } = &mut self.scene;
        let is_dispensable = self.left_behind[tab.index()].as_ref().is_some_and(|own| {
            let others = tabs.ids().filter(|&other| other != tab);
            others.filter_map(|it| self.left_behind[it.index()].as_ref()).any(|it| it.includes(own))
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

    pub(super) fn into_scene(self) -> Scene<Session> {
        self.scene
    }

    /// The user of a tab reloads a page that could not join. Otherwise, while it `is_busy`, it does something.
    pub(super) fn look(&mut self, tab: TabId, is_busy: bool) {
        let Scene { env, tabs, plan, ledger, .. } = &mut self.scene;
        if tabs[tab].has_left() {
            return;
        }
        env.queue.after(plan.players[tab.index()].pace, Event::Look { tab });
        let page = &mut tabs[tab];
        let (now, me) = (page.local(env.now()), page.replica());
        let takes_clicks = page.running().is_some() || page.is_deaf();
        let Some(session) = page.session_mut().filter(|_| takes_clicks) else { return };
        match session.room().ending() {
            Some(Ending::NoRoute) => {
                self.left_behind[tab.index()] = Some(session.state().clone());
                env.queue.after(RELOAD_AFTER, Event::OpenPage { tab });
                return self.close_page(tab);
            }
            Some(ending) => return self.blame(tab, format!("has ended: {ending}")),
            None if !is_busy => return,
            None => {}
        }
        let done = match env.rng.below(100) {
            0 if !session.state().blobs.contains_key(&me) && session.state().blobs.len() < 4 => {
                let blob = "x".repeat(env.rng.index(self.longest_blob));
                ledger.record_blob(me, blob.len());
                session
                    .merge(now, &Board { blobs: [(me, Max::new(blob))].into(), ..Board::default() })
            }
            0..20 => session.send(now, &me.player),
            draw => {
                let is_up = draw < 70;
                ledger.record_count(me, is_up);
                env.tally.presses += 1;
                session.change(now, |Board { counter, .. }, me| {
                    let delta = if is_up {
                        counter.increment_delta(me, 1)
                    } else {
                        counter.decrement_delta(me, 1)
                    };
                    delta.map(|counter| Board { counter, ..Board::default() })
                })
            }
        };
        if let Err(error) = done {
            self.blame(tab, format!("refused its user: {error}"));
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
            } else if session.state() != host.state() {
                return fail("holds another state than the host");
            } else if let Some(replica) = ledger.lost(session.state()) {
                return fail(&format!("lacks changes of {replica:?}"));
            }
        }
        Ok(())
    }

    fn blame(&mut self, tab: TabId, what: String) {
        self.fail(Violation::Shared { tab, what });
    }

    /// Carries out what a session wants after something other than an input.
    fn resume(&mut self, tab: TabId) {
        let mut inputs = VecDeque::new();
        self.settle(tab, &mut inputs);
        self.step_all(tab, inputs);
    }

    /// Carries out the commands of a session, and checks its events, its messages and its state.
    fn settle(&mut self, tab: TabId, inputs: &mut VecDeque<Input>) {
        while let Some(output) = self.scene.tabs[tab].session_mut().and_then(Session::poll_output) {
            match output {
                Output::Command(command) => {
                    self.scene.env.note(|| describe::command(tab, &command));
                    self.transmit(tab, command, inputs);
                }
                Output::Event(event) => self.check_event(tab, &event),
            }
        }
        self.scene.tabs[tab].note_membership(self.scene.env.now());
        let me = self.scene.tabs[tab].player();
        while let Some((sender, written)) =
            self.scene.tabs[tab].session_mut().and_then(Session::poll_message)
        {
            if sender != written || sender == me {
                self.blame(tab, format!("got a message of {written} as one of {sender}"));
            }
        }
        let Scene { tabs, ledger, .. } = &self.scene;
        if let Some(session) = tabs[tab].session()
            && self.checked[tab.index()].replace(session.version()) != Some(session.version())
            && let Some(replica) = ledger.invented(session.state())
        {
            self.blame(tab, format!("counts more for {replica:?} than its user did"));
        }
    }

    fn check_event(&mut self, tab: TabId, event: &room::Event) {
        self.scene.env.note(|| format!("{tab} shows {event:?}"));
        match event {
            room::Event::HostChanged { .. } => self.scene.env.tally.host_changes += 1,
            // A host that has slept, or two hosts that meet, cause these.
            room::Event::Refused {
                reason: RefusalReason::ClockJump | RefusalReason::HostOnly,
                ..
            } => self.scene.env.tally.refused += 1,
            room::Event::Refused { reason, .. } => {
                self.blame(tab, format!("refused an honest page: {reason}"));
            }
            _ => {}
        }
    }
}

impl Shell for World {
    type Program = Session;

    fn scene(&self) -> &Scene<Session> {
        &self.scene
    }

    fn scene_mut(&mut self) -> &mut Scene<Session> {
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
        page.open(config, env.now());
        self.checked[tab.index()] = None;
        let before = self.left_behind[tab.index()].take();
        if page.session().zip(before).is_some_and(|(it, before)| !it.state().includes(&before)) {
            self.blame(tab, "has lost changes in a reload".into());
        }
        self.resume(tab);
    }

    fn close_page(&mut self, tab: TabId) {
        self.scene.tabs[tab].close();
    }

    fn step_session(&mut self, tab: TabId, input: Input, inputs: &mut VecDeque<Input>) {
        let Scene { env, tabs, .. } = &mut self.scene;
        let now = tabs[tab].local(env.now());
        let Some(session) = tabs[tab].session_mut() else { return };
        env.tally.steps += 1;
        env.trace.mix(env.now().as_micros());
        env.note(|| describe::input(tab, &input));
        if input == Input::Unloading {
            self.left_behind[tab.index()] = Some(session.state().clone());
        }
        match room::Input::try_from(input) {
            Ok(input) => session.handle_input(now, input),
            Err(Input::Control(Control::Leave)) => {
                session.act(now, |shared, room| room.end(shared, Ending::Left));
            }
            Err(input) => unreachable!("no fault and no user of a shared state makes {input:?}"),
        }
        self.settle(tab, inputs);
    }
}
