//! The simulated world: it drives the session in each tab, carries out the session's commands, and
//! runs the checkers after each step. [`simulation`](crate::simulation) and
//! [`strike`](crate::strike) call its methods.

use core::mem::take;

use game::message::{self, Message};
use game::{Action, Control, GameEvent, Session};
use seesaw_protocol::peer::Message as RoomMessage;
use seesaw_protocol::term::Term;
use seesaw_room::engine::{Queued, Transfer};
use seesaw_room::{Command, Input, RefusalReason};

use crate::byzantine::{Act, ByzantinePlayers};
use crate::checkers::{BeforeInput, Checkers, Convergence, TwistedPresses};
use crate::describe;
use crate::environment::Environment;
use crate::event::Event;
use crate::ids::TabId;
use crate::observation::{Change, Observation, Observer};
use crate::plan::Plan;
use crate::report::Tally;
use crate::scene::Scene;
use crate::shell::Shell;
use crate::tab::Tab;
use crate::time::Moment;
use crate::users::{Decision, NextPress, Users};
use crate::violation::{Failure, Violation};
use practice::random::Rng;

/// The most outputs that one input may bring about: a host of 40 players sends each a few messages.
const OUTPUTS: usize = 4_096;

/// The simulated world.
pub(crate) struct World<'o> {
    scene: Scene,
    users: Users,
    byzantine: ByzantinePlayers,
    checkers: Checkers,
    twisted_presses: TwistedPresses,
    /// For each tab, the last term in which it was asked to take over.
    handed_over_in: Vec<Option<Term>>,
    /// The outputs of the session's change that has not been checked yet.
    outputs: usize,
    observer: Option<Observer<'o>>,
}

impl<'o> World<'o> {
    pub(crate) fn new(plan: Plan, rng: Rng, verbose: bool, observer: Option<Observer<'o>>) -> Self {
        let mut scene = Scene::new(plan, rng, verbose);
        let users = Users::new(&scene.plan.players, scene.env.rng.fork());
        let byzantine = ByzantinePlayers::new(scene.env.rng.fork());
        let checkers = Checkers::new(scene.tabs.len());
        let handed_over_in = vec![None; scene.tabs.len()];
        Self {
            scene,
            users,
            byzantine,
            checkers,
            twisted_presses: TwistedPresses::default(),
            handed_over_in,
            outputs: 0,
            observer,
        }
    }

    /// Plans when each page is opened and each user first looks at it.
    pub(crate) fn plan_openings(&mut self) {
        let Scene { plan, env, .. } = &mut self.scene;
        for (index, player) in plan.players.iter().enumerate() {
            let tab = TabId::new(index);
            let at = player.opens_at;
            env.queue.at(at, Event::OpenPage { tab });
            let look = at + self.users.first_look();
            env.queue.at(look, Event::Look { tab });
            if player.is_byzantine {
                env.queue.at(look, Event::Misbehave { tab });
            }
        }
    }

    pub(crate) const fn has_failed(&self) -> bool {
        self.scene.failure.is_some()
    }

    fn fail_on(&mut self, checked: Result<(), Violation>) {
        if let Err(violation) = checked {
            self.fail(violation);
        }
    }

    fn observe(&mut self, changed: TabId, change: Change) {
        if let Some(observer) = &mut self.observer {
            observer(&Observation::new(&self.scene, changed, change));
        }
    }

    /// The tally, the trace's hash, the first violation and the log of a run that is over.
    pub(crate) fn into_results(self) -> (Tally, u64, Option<Failure>, Vec<String>) {
        let Environment { mut tally, trace, .. } = self.scene.env;
        tally.add(&self.checkers.tally());
        (tally, trace.hash(), self.scene.failure, trace.into_lines())
    }
}

impl Shell for World<'_> {
    type Program = Session;

    fn scene(&self) -> &Scene {
        &self.scene
    }

    fn scene_mut(&mut self) -> &mut Scene {
        &mut self.scene
    }

    fn fail(&mut self, violation: Violation) {
        if self.scene.failure.is_some() {
            return;
        }
        let env = &mut self.scene.env;
        env.note(|| format!("VIOLATION: {violation}"));
        if env.trace.is_verbose() {
            for line in describe::scene(&self.scene) {
                self.scene.env.note(|| line);
            }
        }
        self.scene.failure = Some(Failure { at: self.scene.env.now(), violation });
    }

    fn open_page(&mut self, tab: TabId) {
        let invitation = self.scene.invitation();
        let Scene { env, tabs, ledger, .. } = &mut self.scene;
        let page = &mut tabs[tab];
        if page.session().is_some() || page.has_left() {
            return;
        }
        let seed = env.rng.bits();
        let config = page.next_config(invitation, seed, self.users.spectates(tab));
        let life = config.incarnation;
        let restored = config.saved.is_some();
        env.note(|| format!("{tab} opens, life {life}, saved {restored}"));
        env.tally.pages += 1;
        page.open(config, env.now());
        ledger.forget_received(tab);
        self.users.page_opened(tab);
        let checked = self.checkers.page_opened(&self.scene, tab);
        self.fail_on(checked);
        self.run_engine(tab, Some(Change::Opened));
    }

    fn close_page(&mut self, tab: TabId) {
        if self.scene.tabs[tab].close() {
            self.observe(tab, Change::Closed);
        }
    }

    fn handle_action(&mut self, tab: TabId, action: Action) {
        let Scene { env, tabs, ledger, .. } = &mut self.scene;
        let Some((session, loaded_at)) = tabs[tab].session().zip(tabs[tab].loaded_at()) else {
            return;
        };
        let now = tabs[tab].local(env.now());
        let before =
            BeforeInput::of_action(session, &action, loaded_at, now, &mut self.twisted_presses);
        if let Some((round, direction)) = before.due() {
            ledger.record(round, session.replica(), direction);
            env.tally.presses += 1;
        }
        if let Action::Control(Control::Remove(player)) = action {
            self.checkers.removes(session, player);
        }
        let former = followed_term(session);
        tabs[tab].act(env.now(), |session, now| session.act(now, action));
        self.compare(tab, &before);
        self.note_take_over(tab, former, false);
    }

    fn handle_transfer(&mut self, tab: TabId, transfer: Transfer<GameEvent>) -> Change {
        let session = self.scene.tabs[tab].session().expect("only an open page has transfers");
        let before = BeforeInput::of_transfer(session, &transfer);
        let former = followed_term(session);
        let is_release = matches!(transfer, Transfer::Input(Input::Verified { .. }));
        let is_hand_over = matches!(&transfer, Transfer::Input(input) if is_hand_over(input));
        if is_hand_over {
            self.handed_over_in[tab.index()] = former;
        }
        // The host's request may have waited behind a message whose signatures were verified.
        let was_asked = (is_hand_over || is_release) && self.handed_over_in[tab.index()] == former;
        if let Transfer::Input(input) = &transfer {
            self.note_received(tab, input);
        }
        self.scene.tabs[tab].complete(self.scene.env.now(), transfer);
        self.compare(tab, &before);
        self.note_take_over(tab, former, was_asked);
        if is_release { Change::Released } else { Change::Stepped }
    }

    fn check_command(&mut self, tab: TabId, command: &mut Command) {
        self.outputs += 1;
        self.scene.env.trace.mix_command(command);
        match command {
            Command::Send { link, channel, bytes } => {
                let checked = self.checkers.sends(&self.scene, tab, *link, *channel, bytes);
                self.fail_on(checked);
                *bytes = self.byzantine.damage(&mut self.scene, tab, take(bytes).into_vec()).into();
            }
            Command::Sign { statement } => {
                self.checkers.signs(self.scene.tabs[tab].player(), *statement);
            }
            _ => {}
        }
    }

    fn check_event(&mut self, tab: TabId, event: &GameEvent) {
        self.outputs += 1;
        self.scene.env.trace.mix_text(event);
        match event {
            GameEvent::StartedOver => self.note_start_over(tab),
            GameEvent::Room(seesaw_room::Event::HostChanged { .. }) => {
                self.scene.env.tally.host_changes += 1;
            }
            &GameEvent::Room(seesaw_room::Event::Refused {
                player: Some(player),
                reason: RefusalReason::TooFast,
                ..
            }) => {
                if let Some(session) = self.scene.tabs[tab].session() {
                    self.scene.ledger.refuse(tab, player, session.state());
                }
            }
            _ => {}
        }
        let checked = self.checkers.event(&self.scene, tab, event);
        self.fail_on(checked);
    }

    fn check_session(&mut self, tab: TabId, change: Change) {
        let wake = self.scene.tabs[tab].session().and_then(Session::next_wake);
        self.scene.env.trace.mix(wake.unwrap_or_default().as_micros());
        let tally = &mut self.scene.env.tally;
        let outputs = take(&mut self.outputs);
        tally.outputs = tally.outputs.max(outputs);
        if outputs > OUTPUTS {
            self.fail(Violation::QueueOver { tab });
        }
        let now = self.scene.env.now();
        self.scene.tabs[tab].note_membership(now);
        let checked = self.checkers.step(&self.scene, tab);
        self.fail_on(checked);
        if let Some(press) = self.users.begin_round(&self.scene.tabs[tab], now) {
            self.plan_press(tab, &press);
        }
        self.observe(tab, change);
    }
}

/// Steps of sessions.
impl World<'_> {
    /// Compares a session with what it was before its last input.
    fn compare(&mut self, tab: TabId, before: &BeforeInput) {
        let page = &self.scene.tabs[tab];
        // A byzantine player's own lies can close its count.
        if !page.is_byzantine()
            && let Some(session) = page.session()
        {
            self.fail_on(before.compare(session, tab, page.local(self.scene.env.now())));
        }
    }

    /// Counts a change of host if the session in `tab` hosts now, but followed the `former` term before its last input.
    fn note_take_over(&mut self, tab: TabId, former: Option<Term>, was_asked: bool) {
        let Some(former) = former else { return };
        let is_host = self.scene.tabs[tab].session().is_some_and(Session::is_host);
        if !is_host {
            return;
        }
        if was_asked {
            self.scene.env.tally.handed_over += 1;
            self.checkers.host_handed_over(self.scene.env.now());
        } else if self.scene.can_reach_host(tab, former.host) {
            self.scene.env.tally.replaced += 1;
        }
    }

    /// Checks the order of a message, and records its counts if an honest player sent it.
    fn note_received(&mut self, tab: TabId, input: &Input) {
        let Input::Received { link, channel, bytes } = input else { return };
        let checked = self.checkers.receives(&self.scene, tab, *link, *channel, bytes);
        self.fail_on(checked);
        let Scene { tabs, ledger, .. } = &mut self.scene;
        if let Some(session) = tabs[tab].session()
            && session.linked_replica(*link).is_some_and(|it| !tabs.is_byzantine(it.player))
        {
            ledger.receive(tab, session, *link, bytes);
        }
    }

    /// A guest has given up its state for its host's. What only its group knew may be lost.
    fn note_start_over(&mut self, tab: TabId) {
        let Scene { env, tabs, ledger, .. } = &mut self.scene;
        env.tally.started_over += 1;
        ledger.forsake(tabs[tab].replica());
        ledger.forget_received(tab);
        self.checkers.forget(tab);
    }
}

/// Users and byzantine players.
impl World<'_> {
    fn plan_press(&mut self, tab: TabId, press: &NextPress) {
        self.scene.env.queue.after(press.after, Event::Press { tab, run: press.run });
    }

    /// The user of a tab presses a key.
    pub(crate) fn press(&mut self, tab: TabId, run: u32) {
        let page = &self.scene.tabs[tab];
        let is_at_once = page.is_stalled() || page.running().is_some();
        let gets_keys = page.gets_keys();
        let Some((press, next)) = self.users.press(page, run, self.scene.env.now()) else { return };
        self.plan_press(tab, &next);
        if is_at_once {
            self.act(tab, press);
        } else if gets_keys {
            self.keep(tab, Queued::Action(press));
        }
    }

    /// The user of a tab looks at the screen.
    pub(crate) fn look(&mut self, tab: TabId) {
        let again = self.users.next_look();
        self.scene.env.queue.after(again, Event::Look { tab });
        match self.users.look(&self.scene, tab) {
            Some(Decision::Control(control)) => self.act(tab, Action::Control(control)),
            Some(Decision::Reload { after }) => {
                self.scene.env.queue.after(after, Event::OpenPage { tab });
                self.close_page(tab);
            }
            None => {}
        }
    }

    /// The byzantine player in a tab acts.
    pub(crate) fn misbehave(&mut self, tab: TabId) {
        if self.scene.tabs[tab].has_left() {
            return;
        }
        let again = self.byzantine.pause();
        self.scene.env.queue.after(again, Event::Misbehave { tab });
        match self.byzantine.act(&self.scene, tab) {
            Some(Act::Disappear) => self.disappear(tab),
            Some(Act::Send(forgery)) => {
                let env = &mut self.scene.env;
                env.tally.fault(forgery.kind);
                env.note(|| format!("BYZANTINE {tab}: {forgery:?}"));
                let link = forgery.link;
                let channel = forgery.channel;
                for _ in 0..forgery.times {
                    let bytes = forgery.bytes.clone().into();
                    self.transmit(tab, Command::Send { link, channel, bytes });
                }
                self.run_engine(tab, None);
            }
            Some(Act::Signal(delivery)) => {
                let env = &mut self.scene.env;
                env.tally.fault("byzantine: lie of the signalling server");
                env.note(|| format!("BYZANTINE server: {delivery:?}"));
                self.deliver(*delivery);
            }
            None => {}
        }
    }

    fn disappear(&mut self, tab: TabId) {
        self.scene.disconnect(tab, false);
        self.close_page(tab);
        self.scene.tabs[tab].leave();
        let last_message_at = self.scene.last_arrival().max(self.scene.env.now());
        self.checkers.byzantine_player_left(last_message_at);
    }

    /// Lets all byzantine players disappear, so that only the effects of what they did are left.
    fn dismiss_byzantine_players(&mut self) {
        let present = self.scene.tabs.iter().filter(|tab| tab.is_byzantine() && !tab.has_left());
        let present: Vec<TabId> = present.map(Tab::id).collect();
        for tab in present {
            self.disappear(tab);
        }
    }
}

/// Periodic checks.
impl World<'_> {
    pub(crate) fn check_terms_and_clocks(&mut self) {
        let checked = self.checkers.terms_and_clocks(&self.scene);
        self.fail_on(checked);
    }

    /// Looks for forged entries. They do not go away, so this is enough once a second.
    pub(crate) fn check_forgeries(&mut self) {
        let checked = self.checkers.forgeries(&self.scene);
        self.fail_on(checked);
    }

    /// Whether the run is over: no fault has been active since `healed_at`, and all agree.
    pub(crate) fn check_agreement(&mut self, healed_at: Moment) -> bool {
        if self.checkers.all_finished(&self.scene, healed_at) {
            self.dismiss_byzantine_players();
        }
        match self.checkers.agreement(&self.scene, healed_at) {
            Ok(verdict) => verdict == Convergence::Over,
            Err(violation) => {
                self.fail(violation);
                true
            }
        }
    }
}

/// The term of the host that a guest knows.
fn followed_term(session: &Session) -> Option<Term> {
    if session.is_host() { None } else { session.state().host_term() }
}

/// Whether a host asks for its place to be taken.
fn is_hand_over(input: &Input) -> bool {
    let Input::Received { bytes, .. } = input else { return false };
    // The message has no content, so it is one byte long.
    bytes.len() == 1 && matches!(message::decode(bytes), Ok(Message::Room(RoomMessage::HandOver)))
}
