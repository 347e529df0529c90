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
use super::kept::{StoreAdapter, StoreEvent};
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
    /// Whether the kept state is still being read from the device.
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
    /// Starts the session, and connects it to the events of the page's lifecycle.
    pub(super) fn start(plan: &Plan, entry: Entry, callbacks: Callbacks) -> Self {
        // Tell other tabs that this member is in use, but ignore their requests to take it over.
        let responder = TabResponder::of(entry.stored_as, entry.config.token.clone(), || ());
        let page = Rc::new_cyclic(|this| Page::new(this, plan, entry, callbacks));
        page.drive();

        let lifecycle = page_lifecycle::listen(
            weak_callback(&page.this, Page::hide),
            weak_callback(&page.this, Page::restore),
            weak_callback(&page.this, Page::wake),
        );
        // The browser may end a hidden tab without warning.
        let store_at_once = weak_callback(&page.this, |page| {
            page.act(|session| session.store_at_once(clock::now()));
        });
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
    /// Never borrowed mutably while the application's code runs, because that code may use the room.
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
    /// Opens the session from what the tab has saved, and sets up its I/O. Call [`Self::drive`] next.
    fn new(this: &Weak<Self>, plan: &Plan, entry: Entry, callbacks: Callbacks) -> Self {
        let Entry { mut config, keys, stored_as, record, is_kept_member, person } = entry;
        let is_readable =
            |saved: &[u8]| room::shared::is_readable::<V::Delta>(saved, config.invitation.game);
        let (slot, earlier) = Slot::choose(stored_as, &is_readable);
        config.saved = earlier.own;

        let server_keys = plan.key.server_keys(&plan.application);
        let access = server_keys.as_ref().map(|keys| keys.access);
        let keep = match server_keys {
            _ if !plan.is_kept => Keep::No,
            Some(keys) => Keep::Everywhere(keys.cipher),
            None => Keep::Device,
        };
        let setup = Setup {
            loaded_ms: clock::loaded_millis(),
            was_creator: record.as_ref().is_some_and(|record| record.is_creator),
            keep,
            also_saved: earlier.others,
        };
        let warnings = Warnings::new(callbacks.on_error, callbacks.on_recovery);
        if matches!(setup.keep, Keep::Device) {
            // The application wants the room kept, but the key is too short to use the server.
            warnings.queue(Error::ShortKey);
        }
        let adapter = if plan.is_kept {
            let on_event = weak_handler(this, Self::handle_store_event);
            Some(StoreAdapter::new(stored_as, record, is_kept_member, access, on_event))
        } else {
            None
        };

        let transport = Some(platform::transport(&config));
        let mut extras = Extras::default();
        extras.version = plan.version;
        extras.person = Some(person);
        extras.link_secret = plan.key.link_secret(&plan.application);
        let session =
            Session::open_with(config, &plan.application, (&setup, &extras), clock::now());

        let on_incoming = weak_handler(this, Self::feed);
        let on_alarm = weak_callback(this, |page| page.feed(Input::Tick.into()));
        Self {
            this: this.clone(),
            key: plan.key,
            stored_as,
            engine: RefCell::new(Engine::new(session, transport)),
            is_editing: Cell::new(false),
            platform: RefCell::new(Platform::new(stored_as, keys, on_incoming)),
            storage: RefCell::new(Some(Storage { slot, adapter })),
            alarm: RefCell::new(Alarm::new(on_alarm)),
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

    /// The status as of the last frame, which the provider must render. Changes are detected against this status, so a
    /// provider that rendered a newer one would miss a change back.
    pub(super) fn shown_status(&self) -> Status {
        self.shown_status.borrow_mut().get_or_insert_with(|| self.status()).clone()
    }

    /// Computes the current status.
    pub(super) fn status(&self) -> Status {
        let engine = self.engine.borrow();
        let session = engine.session();
        let mut connection = session.connection();
        // The transport notices a dead socket some seconds before the session does.
        if let Connection::Connected { server } = &mut connection
            && engine.is_server_silent()
        {
            *server = false;
        }
        let origin = match (session.origin(), connection) {
            // A page with a wrong or damaged key will never find the room.
            (Origin::Searching, Connection::Ended(Ending::Uninvited)) => Origin::Missing,
            (origin, _) => origin,
        };
        let person_of = |member| session.person_of(member);
        Status {
            members: members_of(session.room(), session.application().state(), &person_of),
            connection,
            kept: session.kept(),
            origin,
            is_loading: session.is_loading(),
        }
    }

    /// Adds the first content if this page has just created the room.
    pub(super) fn add_first_content(&self, content: &FirstContent) {
        if self.status().origin != Origin::Created {
            return;
        }
        let edited = self.edit(&mut |state| {
            content.fill(state);
            Ok(())
        });
        if let Err(error) = edited {
            self.warnings.queue(error);
        }
        // The first content must not be undoable.
        self.act(Session::clear_history);
    }

    pub(super) fn end(&self, ending: Ending) {
        self.act(|session| session.act(clock::now(), |shared, room| room.end(shared, ending)));
    }

    /// Lets the page's user act on the session, and carries out what follows.
    fn act<R>(&self, act: impl FnOnce(&mut Session<V, M>) -> R) -> R {
        let result = self.engine.borrow_mut().act(clock::now(), act);
        self.drive();
        result
    }

    /// Queues an input from the browser, and runs the session.
    fn feed(&self, incoming: Incoming) {
        self.queue.borrow_mut().push(Queued::Incoming(incoming));
        self.drive();
    }

    fn handle_store_event(&self, event: StoreEvent) {
        match event {
            StoreEvent::Response(store, response) => {
                self.act(|session| {
                    session.set_wall_clock(clock::now(), clock::wall_millis());
                    session.handle_response(clock::now(), store, response);
                });
                // The first rendering does not wait for a frame.
                if self.shown_status.borrow().as_ref().is_none_or(|shown| shown.is_loading) {
                    self.show_status();
                }
            }
            StoreEvent::Written => self.act(|session| session.look_at(clock::now(), Store::Device)),
            StoreEvent::Forgotten => {
                self.key.disown();
                // Drop the storage first, so that ending the session saves nothing.
                self.storage.take();
                self.end(Ending::Left);
                saves::forget(self.stored_as);
            }
            StoreEvent::Failure(error) => self.warnings.report(error),
        }
    }

    /// Handles inputs and carries out commands until there are none left. A command can cause an input at once. That
    /// input waits in the queue for the call that is already running.
    fn drive(&self) {
        if self.is_editing.get() {
            // The session has lent out its state. It is driven again when the edit ends.
            return;
        }
        let Ok(mut engine) = self.engine.try_borrow_mut() else {
            // This is a re-entrant call, so the inputs stay queued.
            return;
        };

        loop {
            while let Some(task) = engine.poll_task(clock::now()) {
                self.carry_out(task);
            }
            let Some(Queued::Incoming(incoming)) = self.queue.borrow_mut().pop() else { break };
            self.handle_input(&mut engine, incoming);
        }
        self.alarm.borrow_mut().set(engine.next_wake(), clock::now());

        let session = engine.session_mut();
        while let Some(request) = session.poll_request() {
            self.with_adapter(|adapter| adapter.run(request));
        }
        while let Some(error) = session.poll_error() {
            self.warnings.queue(error);
        }
        while let Some(error) = session.poll_recovery() {
            self.warnings.queue_recovery(error);
        }
        let messages: Vec<_> = core::iter::from_fn(|| session.poll_message()).collect();

        // The receivers are the application's code, which may use the room.
        drop(engine);
        for message in &messages {
            self.receivers.notify(message);
        }

        // A frame costs the browser more than an input does, and most inputs change nothing that is shown. Ephemeral
        // messages skip the check: they come in streams, so checking once a frame is cheaper than once a message.
        if self.frame.borrow().is_none() && (!messages.is_empty() || self.needs_frame()) {
            let on_frame = weak_callback(&self.this, Self::on_frame);
            let timeout = Timeout::new(HIDDEN_FRAME_MS, on_frame.clone());
            self.frame.replace(Some((timeout, request_animation_frame(move |_| on_frame()))));
        }
    }

    /// Passes one input to the engine, and checks the server's store if that input has brought the server back.
    fn handle_input(&self, engine: &mut Engine<Session<V, M>>, incoming: Incoming) {
        if matches!(incoming, Incoming::Input(Input::Tick)) {
            self.alarm.borrow_mut().rang();
        }
        self.platform.borrow_mut().before_input(&incoming);
        let now = clock::now();
        engine.session_mut().set_wall_clock(now, clock::wall_millis());
        engine.handle_input(now, incoming);

        // The browser fires no `online` event after a gap in reception, so watch the socket instead.
        let has_server = engine.session().room().has_server() && !engine.is_server_silent();
        let had_server = self.has_server.replace(has_server);
        if has_server && !had_server {
            self.with_adapter(|adapter| adapter.shorten_request_timeout());
            engine.act(now, |session| session.look_at(now, Store::Server));
        }
    }

    /// Whether the next frame has anything to tell the components.
    fn needs_frame(&self) -> bool {
        self.engine.borrow().session().version() != self.shown_version.get()
            || self.warnings.are_waiting()
            || self.shown_status.borrow().as_ref() != Some(&self.status())
    }

    /// Carries out a task of the engine. Saves go to this page's slot, and the other commands to the platform.
    fn carry_out(&self, task: Task<Event>) {
        match task {
            Task::Command(Command::Save(bytes)) => {
                let mut storage = self.storage.borrow_mut();
                let Some(storage) = storage.as_mut() else { return };
                if let Err(error) = storage.slot.save(&bytes) {
                    self.warnings.queue(error);
                }
            }
            Task::Event(Event::Refused { reason, .. }) => {
                web::log(&format!("A message of another page was refused: {reason}"));
            }
            // Other events are dropped, because the components follow the status instead.
            task => _ = self.platform.borrow_mut().carry_out(task),
        }
    }

    /// Calls `act` if the room is kept and this page may still store it.
    fn with_adapter(&self, act: impl FnOnce(&Rc<StoreAdapter>)) {
        if let Some(Storage { adapter: Some(adapter), .. }) = &*self.storage.borrow() {
            act(adapter);
        }
    }

    /// Notifies the components of all that has changed since the last frame.
    fn on_frame(&self) {
        self.frame.take();
        let version = self.engine.borrow().session().version();
        let previous = self.shown_version.replace(version);
        if previous != version {
            self.watchers.notify(&());
        }
        self.warnings.flush();
        self.show_status();
    }

    /// Notifies the provider if the status has changed.
    fn show_status(&self) {
        let status = self.status();
        let previous = self.shown_status.replace(Some(status.clone()));
        if previous.as_ref() == Some(&status) {
            return;
        }
        if status.connection == Connection::Ended(Ending::Replaced) {
            // Another tab has taken this member. If this tab remembered it, both would be one replica after a reload.
            tab::forget_member(self.stored_as);
            self.storage.take();
        }
        self.on_status.emit(status.connection);
    }

    /// Says goodbye when the page is unloaded or enters the back/forward cache.
    fn hide(&self) {
        self.feed(Input::Unloading.into());
        self.release();
    }

    /// Closes all connections, and marks the member as free for another page.
    fn release(&self) {
        self.platform.borrow_mut().page_hides();
        self.with_adapter(|adapter| adapter.release());
    }

    /// Resumes when the page is restored from the back/forward cache.
    fn restore(&self) {
        // Only queue the inputs: `feed` would borrow the platform, which this loop still holds.
        for input in self.platform.borrow_mut().page_returns() {
            self.queue.borrow_mut().push(input.into());
        }
        self.with_adapter(|adapter| adapter.hold());
        self.wake();
    }

    /// Checks the connections and the stores when the tab is visible again or the network is back.
    fn wake(&self) {
        self.feed(Input::Resumed.into());
        self.with_adapter(|adapter| adapter.shorten_request_timeout());
        for store in [Store::Device, Store::Server] {
            self.act(|session| session.look_at(clock::now(), store));
        }
    }
}

/// Makes a callback that calls `act` on the page, and does nothing once the page is dropped.
fn weak_callback<P: 'static>(page: &Weak<P>, act: fn(&P)) -> impl Fn() + Clone + 'static {
    let page = page.clone();
    move || {
        if let Some(page) = page.upgrade() {
            act(&page);
        }
    }
}

/// As [`weak_callback`], for a function with an argument.
fn weak_handler<P: 'static, A: 'static>(page: &Weak<P>, act: fn(&P, A)) -> Rc<dyn Fn(A)> {
    let page = page.clone();
    Rc::new(move |argument| {
        if let Some(page) = page.upgrade() {
            act(&page, argument);
        }
    })
}
