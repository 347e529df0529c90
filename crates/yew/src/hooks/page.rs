//! Runs a session with a shared state in the browser, and tells the components what has changed.
//!
//! The session runs on events and on an alarm. Only the components wait for a frame, so a host in a hidden tab goes on
//! forwarding.

mod access;

use core::cell::{Cell, RefCell};
use std::rc::{Rc, Weak};

use gloo::events::EventListener;
use gloo::render::{AnimationFrame, request_animation_frame};
use gloo::timers::callback::Timeout;
use protocol::id::{PlayerId, RoomId};
use room::engine::{Engine, Task};
use room::shared::{
    EphemeralMessage, Error, Extras, Keep, Kept, Origin, Setup, Shared, Store, Value,
};
use room::transport::Incoming;
use room::{Application, Command, Connection, Ending, Event, Input};
use yew::Callback;

use super::first_content::FirstContent;
use super::handle::Access;
use super::kept::{News, StoreAdapter};
use super::key::RoomKey;
use super::listeners::Listeners;
use super::members::{Member, members_of};
use super::saves::{self, Slot};
use super::tab::{self, Entry, Plan};
use super::warnings::Warnings;
use crate::shell::alarm::Alarm;
use crate::shell::other_tabs::TabResponder;
use crate::shell::platform::{self, Platform};
use crate::shell::queue::{InputQueue, Queued};
use crate::shell::{clock, page_lifecycle, web};

/// A hidden tab gets no frames. Its components are told after this time, so that it can still change its title.
const HIDDEN_FRAME_MS: u32 = 250;

type Session<V, M> = room::Session<Shared<<V as Value>::Delta, M, V>>;

/// What the provider passes down, besides the state.
#[derive(Clone, PartialEq)]
pub(super) struct Status {
    pub(super) members: Rc<[Member]>,
    pub(super) connection: Connection,
    pub(super) kept: Kept,
    pub(super) origin: Origin,
    /// Whether the state that the device keeps is still to come.
    pub(super) is_loading: bool,
}

/// How a page calls its provider, at most once a frame.
pub(super) struct Callbacks {
    pub(super) on_status: Callback<Connection>,
    pub(super) on_error: Callback<Error>,
    pub(super) on_recovery: Callback<Error>,
}

/// Keeps a page in its room. Dropping it says goodbye, and ends the session for all handles that are left.
pub(super) struct PageGuard<V: Value + 'static, M: EphemeralMessage + 'static> {
    pub(super) page: Rc<Page<V, M>>,
    _listeners: ([EventListener; 4], EventListener, TabResponder),
}

impl<V: Value + 'static, M: EphemeralMessage + 'static> PageGuard<V, M> {
    pub(super) fn start(plan: &Plan, entry: Entry, callbacks: Callbacks) -> Self {
        let responder = TabResponder::of(entry.stored_as, entry.config.token.clone(), || ());
        let page = Rc::new_cyclic(|this| Page::new(this, plan, entry, callbacks));
        page.work();
        let lifecycle = page_lifecycle::listen(
            task(&page.this, Page::hide),
            task(&page.this, Page::come_back),
            task(&page.this, Page::wake),
        );
        let store_at_once = task(&page.this, |page| page.act(|it| it.store_at_once(clock::now())));
        let visibility = page_lifecycle::when_seen_or_hidden(move |is_visible| {
            if !is_visible {
                store_at_once();
            }
        });
        Self { page, _listeners: (lifecycle, visibility, responder) }
    }
}

impl<V: Value + 'static, M: EphemeralMessage + 'static> Drop for PageGuard<V, M> {
    fn drop(&mut self) {
        self.page.end(Ending::Left);
        self.page.release();
        self.page.storage.take();
        self.page.warnings.withdraw_all();
    }
}

/// The state that the browser's callbacks and the hooks share.
pub(super) struct Page<V: Value, M> {
    this: Weak<Self>,
    key: RoomKey,
    stored_as: RoomId,
    /// It is never borrowed mutably while code of the application runs.
    engine: RefCell<Engine<Session<V, M>>>,
    /// Whether the session has lent its state to an edit, and must not run.
    is_editing: Cell<bool>,
    platform: RefCell<Platform>,
    /// `None` once nothing may be stored any more.
    storage: RefCell<Option<Storage>>,
    alarm: RefCell<Alarm>,
    queue: RefCell<InputQueue<()>>,
    /// The request for the next frame, once something has changed.
    frame: RefCell<Option<(Timeout, AnimationFrame)>>,
    shown_version: Cell<u64>,
    shown_status: RefCell<Option<Status>>,
    /// Whether the server's socket was working after the last input.
    has_server: Cell<bool>,
    warnings: Warnings,
    watchers: Listeners<()>,
    receivers: Listeners<(PlayerId, M)>,
    on_status: Callback<Connection>,
}

struct Storage {
    slot: Slot,
    /// Only a kept room has one.
    adapter: Option<Rc<StoreAdapter>>,
}

impl<V: Value + 'static, M: EphemeralMessage + 'static> Page<V, M> {
    fn new(this: &Weak<Self>, plan: &Plan, entry: Entry, callbacks: Callbacks) -> Self {
        let Entry { mut config, keys, stored_as, record, is_kept_member, person } = entry;
        let is_readable =
            |saved: &[u8]| room::shared::is_readable::<V::Delta>(saved, config.invitation.game);
        let (slot, earlier) = Slot::choose(stored_as, &is_readable);
        config.saved = earlier.own;
        let server = plan.key.server_keys(&plan.application);
        let (access, cipher) = server.map(|keys| (keys.access, keys.cipher)).unzip();
        let keep = cipher.map_or(Keep::Device, Keep::Everywhere);
        let setup = Setup {
            loaded_ms: clock::loaded_millis(),
            was_creator: record.as_ref().is_some_and(|record| record.is_creator),
            keep: if plan.is_kept { keep } else { Keep::No },
            also_saved: earlier.others,
        };
        let warnings = Warnings::new(callbacks.on_error, callbacks.on_recovery);
        warnings.queue(matches!(setup.keep, Keep::Device).then_some(Error::ShortKey));
        let member = (record, is_kept_member);
        let hear = handler(this, Self::hear);
        let adapter = plan.is_kept.then(|| StoreAdapter::new(stored_as, member, access, hear));
        let transport = Some(platform::transport(&config));
        let mut extras = Extras::default();
        extras.version = plan.version;
        extras.person = Some(person);
        extras.link_secret = plan.key.link_secret(&plan.application);
        let session =
            Session::open_with(config, &plan.application, (&setup, &extras), clock::now());
        Self {
            this: this.clone(),
            key: plan.key,
            stored_as,
            engine: RefCell::new(Engine::new(session, transport)),
            is_editing: Cell::new(false),
            platform: RefCell::new(Platform::new(stored_as, keys, handler(this, Self::feed))),
            storage: RefCell::new(Some(Storage { slot, adapter })),
            alarm: RefCell::new(Alarm::new(task(this, |page| page.feed(Input::Tick.into())))),
            queue: RefCell::default(),
            frame: RefCell::default(),
            shown_version: Cell::default(),
            shown_status: RefCell::default(),
            has_server: Cell::new(false),
            warnings,
            watchers: Listeners::default(),
            receivers: Listeners::default(),
            on_status: callbacks.on_status,
        }
    }

    /// The status as of the last frame. If the provider rendered a later one, it would miss a change back to this one.
    pub(super) fn shown_status(&self) -> Status {
        self.shown_status.borrow_mut().get_or_insert_with(|| self.status()).clone()
    }

    /// The transport notices a dead socket some seconds before the session does.
    pub(super) fn status(&self) -> Status {
        let engine = self.engine.borrow();
        let session = engine.session();
        let mut connection = session.connection();
        if let Connection::Connected { server } = &mut connection {
            *server &= !engine.is_server_silent();
        }
        let origin = match (session.origin(), connection) {
            (Origin::Searching, Connection::Ended(Ending::Uninvited)) => Origin::Missing,
            (origin, _) => origin,
        };
        Status {
            members: members_of(session.room(), session.application().state(), &|it| {
                session.person_of(it)
            }),
            connection,
            kept: session.kept(),
            origin,
            is_loading: session.is_loading(),
        }
    }

    /// Adds the first content if this page has just created the room.
    pub(super) fn furnish(&self, content: &FirstContent) {
        if self.status().origin != Origin::Created {
            return;
        }
        let edited = self.edit(&mut |state| {
            content.fill(state);
            Ok(())
        });
        self.warnings.queue(edited.err());
        self.act(Session::clear_history);
    }

    pub(super) fn end(&self, ending: Ending) {
        self.act(|session| session.act(clock::now(), |shared, room| room.end(shared, ending)));
    }

    /// Lets the page's user act on the session, and carries out what follows.
    fn act<R>(&self, act: impl FnOnce(&mut Session<V, M>) -> R) -> R {
        let result = self.engine.borrow_mut().act(clock::now(), act);
        self.work();
        result
    }

    fn feed(&self, incoming: Incoming) {
        self.queue.borrow_mut().push(Queued::Incoming(incoming));
        self.work();
    }

    fn hear(&self, news: News) {
        match news {
            News::Answer(store, response) => {
                self.act(|session| {
                    session.set_wall_clock(clock::now(), clock::wall_millis());
                    session.handle_response(clock::now(), store, response);
                });
                // The first rendering does not wait for a frame.
                if self.shown_status.borrow().as_ref().is_none_or(|it| it.is_loading) {
                    self.show_status();
                }
            }
            News::Written => self.act(|session| session.look_at(clock::now(), Store::Device)),
            News::Forgotten => {
                self.key.disown();
                self.storage.take();
                self.end(Ending::Left);
                saves::forget(self.stored_as);
            }
            News::Failure(error) => self.warnings.report(error),
        }
    }

    /// Handles inputs and carries out commands until there are none left. A command can cause an input at once. That
    /// input waits in the queue for the call that is already running.
    fn work(&self) {
        let (false, Ok(mut engine)) = (self.is_editing.get(), self.engine.try_borrow_mut()) else {
            return;
        };
        loop {
            while let Some(task) = engine.poll_task(clock::now()) {
                self.carry_out(task);
            }
            let Some(Queued::Incoming(incoming)) = self.queue.borrow_mut().pop() else { break };
            if matches!(incoming, Incoming::Input(Input::Tick)) {
                self.alarm.borrow_mut().rang();
            }
            self.platform.borrow_mut().before_input(&incoming);
            let now = clock::now();
            engine.session_mut().set_wall_clock(now, clock::wall_millis());
            engine.handle_input(now, incoming);
            let has_server = engine.session().room().has_server() && !engine.is_server_silent();
            if !self.has_server.replace(has_server) && has_server {
                // A dead spot ends without an `online` event.
                self.with_adapter(|adapter| adapter.doubt_request());
                engine.act(now, |session| session.look_at(now, Store::Server));
            }
        }
        self.alarm.borrow_mut().set(engine.next_wake(), clock::now());
        let session = engine.session_mut();
        while let Some(request) = session.poll_request() {
            self.with_adapter(|adapter| adapter.run(request));
        }
        self.warnings.queue(core::iter::from_fn(|| session.poll_error()));
        self.warnings.queue_recoveries(core::iter::from_fn(|| session.poll_recovery()));
        let messages: Vec<_> = core::iter::from_fn(|| session.poll_message()).collect();
        drop(engine);
        messages.iter().for_each(|message| self.receivers.tell(message));
        // A frame costs the browser more than an input does, and most inputs change nothing that is shown. During a
        // stream of ephemeral messages, one comparison a frame is cheaper than one for each message.
        if self.frame.borrow().is_none() && (!messages.is_empty() || self.has_news()) {
            let draw = task(&self.this, Self::draw);
            let timeout = Timeout::new(HIDDEN_FRAME_MS, draw.clone());
            self.frame.replace(Some((timeout, request_animation_frame(move |_| draw()))));
        }
    }

    /// Whether the next frame has anything to tell the components.
    fn has_news(&self) -> bool {
        self.engine.borrow().session().version() != self.shown_version.get()
            || self.warnings.are_waiting()
            || self.shown_status.borrow().as_ref() != Some(&self.status())
    }

    fn carry_out(&self, task: Task<Event>) {
        match task {
            Task::Command(Command::Save(bytes)) => {
                let saved = self.storage.borrow_mut().as_mut().map(|it| it.slot.save(&bytes));
                self.warnings.queue(saved.and_then(Result::err));
            }
            Task::Event(Event::Refused { reason, .. }) => {
                web::log(&format!("A message of another page was refused: {reason}"));
            }
            task => _ = self.platform.borrow_mut().carry_out(task),
        }
    }

    fn with_adapter(&self, act: impl FnOnce(&Rc<StoreAdapter>)) {
        if let Some(Storage { adapter: Some(adapter), .. }) = &*self.storage.borrow() {
            act(adapter);
        }
    }

    fn draw(&self) {
        self.frame.take();
        let version = self.engine.borrow().session().version();
        if self.shown_version.replace(version) != version {
            self.watchers.tell(&());
        }
        self.warnings.flush();
        self.show_status();
    }

    fn show_status(&self) {
        let status = self.status();
        if self.shown_status.replace(Some(status.clone())).as_ref() == Some(&status) {
            return;
        }
        if status.connection == Connection::Ended(Ending::Replaced) {
            // After a reload, this tab would write under the same replica as the other one.
            tab::forget_member(self.stored_as);
            self.storage.take();
        }
        self.on_status.emit(status.connection);
    }

    /// The page is unloaded, or enters the back/forward cache.
    fn hide(&self) {
        self.feed(Input::Unloading.into());
        self.release();
    }

    fn release(&self) {
        self.platform.borrow_mut().page_hides();
        self.with_adapter(|adapter| adapter.release());
    }

    /// The page is restored from the back/forward cache.
    fn come_back(&self) {
        for input in self.platform.borrow_mut().page_returns() {
            self.queue.borrow_mut().push(input.into());
        }
        self.with_adapter(|adapter| adapter.hold());
        self.wake();
    }

    /// The tab is visible again, or the network is back.
    fn wake(&self) {
        self.feed(Input::Resumed.into());
        self.with_adapter(|adapter| adapter.doubt_request());
        for store in [Store::Device, Store::Server] {
            self.act(|session| session.look_at(clock::now(), store));
        }
    }
}

/// A function that does nothing once the page is dropped.
fn task<P: 'static>(page: &Weak<P>, act: fn(&P)) -> impl Fn() + Clone + 'static {
    let page = page.clone();
    move || {
        if let Some(page) = page.upgrade() {
            act(&page);
        }
    }
}

/// As [`task`], for a function with an argument.
fn handler<P: 'static, A: 'static>(page: &Weak<P>, act: fn(&P, A)) -> Rc<dyn Fn(A)> {
    let page = page.clone();
    Rc::new(move |argument| {
        if let Some(page) = page.upgrade() {
            act(&page, argument);
        }
    })
}
