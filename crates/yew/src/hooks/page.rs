//! Runs a session with a shared state in the browser, and tells the components what has changed.
//!
//! The session runs on events and on an alarm. Only the components wait for a frame, so a host in a hidden tab goes on
//! forwarding.

mod access;
mod storage;

use core::cell::{Cell, RefCell};
use core::time::Duration;
use std::rc::{Rc, Weak};

use gloo::events::EventListener;
use gloo::render::{AnimationFrame, request_animation_frame};
use gloo::timers::callback::Timeout;
use seesaw_protocol::id::{PlayerId, RoomId};
use seesaw_protocol::time::Instant;
use seesaw_room::engine::{Engine, Task};
use seesaw_room::shared::{
    EphemeralMessage, Error, Keep, Kept, Origin, ServerTime, Setup, Shared, Store, UndoStep, Value,
};
use seesaw_room::transport::Incoming;
use seesaw_room::{Application, Command, Connection, Ending, Event, Input};
use yew::Callback;

use self::storage::Storage;
use super::first_content::FirstContent;
use super::handle::Access;
use super::kept::{self, StoreAdapter, StoreEvent};
use super::key::RoomKey;
use super::listeners::Listeners;
use super::members::{Member, members_of};
use super::presence::Watchers;
use super::saves::{self, Slot};
use super::server_time;
use super::tab::{self, RoomOptions, SessionInputs};
use super::warnings::Warnings;
use crate::shell::alarm::Alarm;
use crate::shell::other_tabs::TabResponder;
use crate::shell::platform::{self, Platform};
use crate::shell::queue::{InputQueue, Queued};
use crate::shell::{clock, page_lifecycle, web};

/// A hidden tab gets no animation frames. A timer notifies its components after this time instead, so that they can
/// still change the tab's title.
const FRAME_FALLBACK_MS: u32 = 250;

/// The shortest time between two attempts to upload the application's other rooms. An idle page hears from the server
/// once a minute, and then makes an attempt.
const UPLOAD_INTERVAL: Duration = Duration::from_secs(30);

type Session<V, M> = seesaw_room::Session<Shared<<V as Value>::Delta, M, V>>;

/// What the provider passes down, besides the state.
#[derive(Clone, PartialEq)]
pub(super) struct Status {
    pub(super) members: Rc<[Member]>,
    pub(super) connection: Connection,
    pub(super) kept: Kept,
    pub(super) origin: Origin,
    /// Whether the kept state is still being read from the device.
    pub(super) awaits_device: bool,
    pub(super) has_loaded: bool,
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
    pub(super) fn start(
        options: &RoomOptions,
        inputs: SessionInputs,
        callbacks: Callbacks,
    ) -> Self {
        // Tell other tabs that this member is in use, but ignore their requests to take it over.
        let responder = TabResponder::of(inputs.storage_id, inputs.config.token.clone(), || ());
        let page = Rc::new_cyclic(|this| Page::new(this, options, inputs, callbacks));
        page.drive();

        let lifecycle = page_lifecycle::listen(
            weak_callback(&page.this, Page::on_page_hide),
            weak_callback(&page.this, Page::on_page_restore),
            weak_callback(&page.this, Page::on_wake),
        );
        // The browser may kill a hidden tab without warning, so store all pending changes when the tab is hidden.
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
        // Handles may keep the page alive, but it must not store anything from now on.
        self.page.storage.close();
        self.page.warnings.withdraw_all();
    }
}

/// The state that the browser's callbacks and the hooks share.
pub(super) struct Page<V: Value, M> {
    this: Weak<Self>,
    application: String,
    key: RoomKey,
    storage_id: RoomId,
    /// Never borrowed mutably while the application's code runs, because that code may use the room.
    engine: RefCell<Engine<Session<V, M>>>,
    /// Whether the session has lent its state to an edit, and must not run.
    is_editing: Cell<bool>,
    platform: RefCell<Platform>,
    storage: Storage,
    alarm: RefCell<Alarm>,
    queue: RefCell<InputQueue<()>>,
    /// The requested animation frame and its fallback timer. Whichever fires first calls [`Self::on_frame`].
    pending_frame: RefCell<Option<(Timeout, AnimationFrame)>>,
    /// The version of the state of which the components were last notified.
    shown_version: Cell<u64>,
    shown_status: RefCell<Option<Status>>,
    /// Whether the server's socket was working after the last input.
    is_server_reachable: Cell<bool>,
    has_asked_for_time: Cell<bool>,
    /// When the other rooms may be uploaded again. `None` while an upload is under way.
    next_upload_at: Cell<Option<Instant>>,
    warnings: Warnings,
    state_listeners: Listeners<()>,
    message_listeners: Listeners<(PlayerId, M)>,
    presence_watchers: Watchers,
    on_status: Callback<Connection>,
}

impl<V: Value + 'static, M: EphemeralMessage + 'static> Page<V, M> {
    /// Opens the session from what the tab has saved, and sets up its I/O. Call [`Self::drive`] next.
    fn new(
        this: &Weak<Self>,
        options: &RoomOptions,
        inputs: SessionInputs,
        callbacks: Callbacks,
    ) -> Self {
        let SessionInputs { mut config, keys, storage_id, record, is_kept_member, person } = inputs;
        let is_readable = |saved: &[u8]| {
            seesaw_room::shared::is_readable::<V::Delta>(saved, config.invitation.room)
        };
        let (save_slot, saved_sessions) = Slot::choose(storage_id, &is_readable);
        config.saved = saved_sessions.own;

        let server_keys = options.key.server_keys(&options.application);
        let access_token = server_keys.as_ref().map(|keys| keys.access_token);
        let keep = match server_keys {
            _ if !options.is_kept => Keep::No,
            Some(keys) => Keep::Everywhere(keys.cipher),
            None => Keep::Device,
        };
        let setup = Setup {
            loaded_ms: clock::loaded_millis(),
            now_ms: clock::wall_millis(),
            time_offset_ms: server_time::remembered_offset_ms(),
            was_creator: record.as_ref().is_some_and(|record| record.is_creator),
            keep,
            also_saved: saved_sessions.others,
            version: options.version,
            person: Some(person),
            people: saves::load_people(storage_id),
            link_secret: options.key.link_secret(&options.application),
        };
        let warnings = Warnings::new(callbacks.on_error, callbacks.on_recovery);
        if matches!(setup.keep, Keep::Device) {
            // The application wants the room kept, but the key is too short to use the server.
            warnings.queue(Error::ShortKey);
        }
        let adapter = if options.is_kept {
            let on_event = weak_handler(this, Self::handle_store_event);
            Some(StoreAdapter::new(storage_id, record, is_kept_member, access_token, on_event))
        } else {
            None
        };

        let transport = Some(platform::transport(&config));
        let session = Session::open(config, &options.application, &setup, clock::now());

        let on_incoming = weak_handler(this, Self::enqueue_and_drive);
        let on_alarm = weak_callback(this, |page| page.enqueue_and_drive(Input::Tick.into()));
        Self {
            this: this.clone(),
            application: options.application.clone(),
            key: options.key,
            storage_id,
            engine: RefCell::new(Engine::new(session, transport)),
            is_editing: Cell::new(false),
            platform: RefCell::new(Platform::new(storage_id, keys, on_incoming)),
            storage: Storage::new(storage_id, save_slot, setup.people, adapter),
            alarm: RefCell::new(Alarm::new(on_alarm)),
            queue: RefCell::default(),
            pending_frame: RefCell::default(),
            shown_version: Cell::default(),
            shown_status: RefCell::default(),
            is_server_reachable: Cell::new(false),
            has_asked_for_time: Cell::new(false),
            next_upload_at: Cell::new(Some(clock::now())),
            warnings,
            state_listeners: Listeners::default(),
            message_listeners: Listeners::default(),
            presence_watchers: Watchers::default(),
            on_status: callbacks.on_status,
        }
    }

    /// The status that was last published, which is the one that the provider must render. Suppose that the status goes
    /// from A to B and back to A between two frames. [`Self::publish_status`] sees no change, so a provider that had
    /// rendered B would go on showing B.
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
        // The search for a host needs the server, so the page can tell its user which of the two is missing.
        if connection == Connection::Reconnecting && !Self::is_server_reachable(&engine) {
            connection = Connection::ReachingServer;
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
            awaits_device: session.is_loading(),
            has_loaded: session.has_loaded(),
        }
    }

    /// Adds the first content if this page has just created the room.
    pub(super) fn add_first_content(&self, content: &FirstContent) {
        if self.status().origin != Origin::Created {
            return;
        }
        let edited = self.edit(UndoStep::New, &mut |state| {
            content.fill(state);
            Ok(())
        });
        if let Err(error) = edited {
            self.warnings.queue(error);
        }
        // The first content must not be undoable.
        self.clear_history();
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
    fn enqueue_and_drive(&self, incoming: Incoming) {
        self.queue.borrow_mut().push(Queued::Incoming(incoming));
        self.drive();
    }

    fn handle_store_event(&self, event: StoreEvent) {
        match event {
            StoreEvent::Response(store, response) => {
                if store == Store::Server
                    && response.as_ref().is_some_and(|it| it.refusal.is_none())
                {
                    self.upload_other_rooms();
                }
                if store == Store::Server && response.is_some() && !self.has_asked_for_time.get() {
                    // The socket is not open yet, and on some networks it never opens.
                    self.measure_time();
                }
                self.act(|session| {
                    self.update_wall_clock(session);
                    session.handle_response(clock::now(), store, response);
                });
                // The provider renders nothing while the kept state is loading. This response may have ended the
                // loading, so publish the status without waiting for a frame.
                if self.shown_status.borrow().as_ref().is_none_or(|shown| shown.awaits_device) {
                    self.publish_status();
                }
            }
            StoreEvent::Time(answer) => {
                // Later measurements are left to `measure_time`, whose requests are quicker and far fewer.
                let has_measured = self.engine.borrow().session().time_offset_ms().is_some();
                if !has_measured {
                    self.handle_server_time(answer);
                }
            }
            StoreEvent::DeviceRefused => self.act(Session::handle_device_refusal),
            StoreEvent::Written => self.act(|session| session.look_at(clock::now(), Store::Device)),
            StoreEvent::Forgotten => {
                self.key.forbid_creation();
                // Close the storage first, so that ending the session saves nothing.
                self.storage.close();
                self.end(Ending::Left);
                saves::forget(self.storage_id);
            }
            StoreEvent::Failure(error) => self.warnings.report(error),
        }
    }

    /// Sends the server what it lacks of the application's other rooms, unless the last attempt was too recent.
    fn upload_other_rooms(&self) {
        if self.next_upload_at.get().is_none_or(|next| clock::now() < next) {
            return;
        }
        self.next_upload_at.set(None);

        let page = self.this.clone();
        let application = self.application.clone();
        let key = self.key;
        web::spawn(async move {
            kept::upload_other_rooms::<V>(&application, key).await;
            if let Some(page) = page.upgrade() {
                page.next_upload_at.set(Some(clock::now() + UPLOAD_INTERVAL));
            }
        });
    }

    /// Runs the session until no inputs or tasks are left. Then sets the alarm, passes on the session's storage
    /// requests, errors and ephemeral messages, and requests a frame if the components need an update.
    fn drive(&self) {
        if self.is_editing.get() {
            // The session has lent out its state. It is driven again when the edit ends.
            return;
        }
        let Ok(mut engine) = self.engine.try_borrow_mut() else {
            // This call is re-entrant, as when a command fails at once and reports that as an input. The input stays
            // queued for the outer call's loop.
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
        self.storage.with_adapter(|adapter| adapter.record_sent(session.kept() == Kept::OnServer));
        while let Some(request) = session.poll_request() {
            self.storage.with_adapter(|adapter| adapter.start_request(request));
        }
        while let Some(error) = session.poll_error() {
            self.warnings.queue(error);
        }
        while let Some(error) = session.poll_recovery() {
            self.warnings.queue_recovery(error);
        }
        let messages: Vec<_> = core::iter::from_fn(|| session.poll_message()).collect();

        // End the borrow first: the listeners are the application's code, which may use the room.
        drop(engine);
        for message in &messages {
            self.message_listeners.notify(message);
        }

        // A frame costs the browser more than an input does, and most inputs change nothing that is shown. Ephemeral
        // messages skip the check: they come in streams, so checking once a frame is cheaper than once a message.
        if self.pending_frame.borrow().is_none() && (!messages.is_empty() || self.needs_frame()) {
            let on_frame = weak_callback(&self.this, Self::on_frame);
            let timeout = Timeout::new(FRAME_FALLBACK_MS, on_frame.clone());
            self.pending_frame
                .replace(Some((timeout, request_animation_frame(move |_| on_frame()))));
        }
    }

    /// Passes one input to the engine. If the server has become reachable again, also synchronises the kept room and
    /// the time with it.
    fn handle_input(&self, engine: &mut Engine<Session<V, M>>, incoming: Incoming) {
        if matches!(incoming, Incoming::Input(Input::Tick)) {
            self.alarm.borrow_mut().rang();
        }
        self.platform.borrow_mut().before_input(&incoming);
        self.update_wall_clock(engine.session_mut());
        let now = clock::now();
        engine.handle_input(now, incoming);

        // The browser fires no `online` event after a gap in mobile reception, so watch the signalling socket instead.
        let is_server_reachable = Self::is_server_reachable(engine);
        let was_server_reachable = self.is_server_reachable.replace(is_server_reachable);
        if is_server_reachable && !was_server_reachable {
            self.storage.with_adapter(|adapter| adapter.shorten_request_timeout());
            engine.act(now, |session| session.look_at(now, Store::Server));
            self.measure_time();
        }
    }

    /// Only the server can tell whether a wall clock that has jumped was set, or has counted a sleep.
    fn update_wall_clock(&self, session: &mut Session<V, M>) {
        let has_jumped = session.set_wall_clock(clock::now(), clock::wall_millis());
        if has_jumped && self.is_server_reachable.get() {
            self.measure_time();
        }
    }

    fn measure_time(&self) {
        self.has_asked_for_time.set(true);
        let on_answer = weak_handler(&self.this, Self::handle_server_time);
        let on_end =
            weak_callback(&self.this, |page| page.act(Session::handle_end_of_time_request));
        web::spawn(async move {
            server_time::measure(|answer| on_answer(answer)).await;
            on_end();
        });
    }

    fn handle_server_time(&self, answer: ServerTime) {
        let offset_ms = self.act(|session| {
            self.update_wall_clock(session);
            session.handle_server_time(clock::now(), answer);
            session.time_offset_ms()
        });
        if let Some(offset_ms) = offset_ms {
            server_time::remember_offset(offset_ms);
        }
    }

    fn is_server_reachable(engine: &Engine<Session<V, M>>) -> bool {
        engine.session().room().has_server() && !engine.is_server_silent()
    }

    /// Whether the next frame has anything to tell the components.
    fn needs_frame(&self) -> bool {
        self.engine.borrow().session().version() != self.shown_version.get()
            || !self.presence_watchers.have_seen(self.engine.borrow().session().presence_version())
            || self.warnings.has_queued()
            || self.shown_status.borrow().as_ref() != Some(&self.status())
    }

    /// Carries out a task of the engine. Saves go to this page's slot, and the other commands to the platform.
    fn carry_out(&self, task: Task<Event>) {
        match task {
            Task::Command(Command::Save(bytes)) => {
                if let Err(error) = self.storage.save_session(&bytes) {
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

    /// Notifies the components of all that has changed since the last frame.
    fn on_frame(&self) {
        // Cancel whichever of the animation frame and the timer has not fired, and let `drive` request a new frame.
        self.pending_frame.take();
        let version = self.engine.borrow().session().version();
        let previous = self.shown_version.replace(version);
        if previous != version {
            self.state_listeners.notify(&());
        }
        let presence_version = self.engine.borrow().session().presence_version();
        self.presence_watchers.notify(presence_version);
        self.warnings.flush();
        self.publish_status();
    }

    /// Notifies the provider if the status has changed, and saves who its members are. If another tab has replaced this
    /// page, also stops storing.
    fn publish_status(&self) {
        let status = self.status();
        let previous = self.shown_status.replace(Some(status.clone()));
        if previous.as_ref() == Some(&status) {
            return;
        }
        if status.connection == Connection::Ended(Ending::Replaced) {
            // Another tab has connected as this member. If this tab kept the identity, a reload could give it the same
            // incarnation as that tab, and two pages would write as one replica.
            tab::forget_member(self.storage_id);
            self.storage.close();
        }
        self.storage.save_people(self.engine.borrow().session().people());
        self.on_status.emit(status.connection);
    }

    /// Says goodbye when the page is unloaded or enters the back/forward cache.
    fn on_page_hide(&self) {
        self.enqueue_and_drive(Input::Unloading.into());
        self.release();
    }

    /// Closes all connections, and marks the member as free for another page.
    fn release(&self) {
        self.platform.borrow_mut().page_hides();
        self.storage.with_adapter(|adapter| adapter.release());
    }

    /// Resumes when the page is restored from the back/forward cache.
    fn on_page_restore(&self) {
        // These inputs report the links and sockets that were closed on `pagehide`. Only queue them: driving the
        // session would borrow the platform, which this loop still holds.
        for input in self.platform.borrow_mut().page_returns() {
            self.queue.borrow_mut().push(input.into());
        }
        self.storage.with_adapter(|adapter| adapter.mark_member_in_use());
        self.on_wake();
    }

    /// Checks the connections and the stores when the tab is visible again or the network is back.
    fn on_wake(&self) {
        self.enqueue_and_drive(Input::Resumed.into());
        self.storage.with_adapter(|adapter| adapter.shorten_request_timeout());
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
