//! Runs a session with a shared state in the browser, and tells the components what has changed.
//!
//! The session runs on events and on an alarm. Only the components wait for a frame, so a host in a hidden tab goes on
//! forwarding.

use core::cell::{Cell, Ref, RefCell};
use core::time::Duration;
use std::rc::{Rc, Weak};

use gloo::events::EventListener;
use gloo::render::{AnimationFrame, request_animation_frame};
use gloo::timers::callback::Timeout;
use protocol::delta::{Colour, Profile};
use protocol::id::{PlayerId, Replica, RoomId};
use protocol::invitation::Invitation;
use protocol::name::Name;
use room::engine::Engine;
use room::shared::{Error, PassingMessage, Shared, State};
use room::transport::Incoming;
use room::{Application, Connection, Ending, Event, Input, Session};
use yew::{AttrValue, Callback};

use super::handle::Access;
use super::listeners::Listeners;
use super::members::{Member, members_of, name_of};
use super::messages::Post;
use super::tab::Entry;
use crate::shell::alarm::Alarm;
use crate::shell::identity::{self, Identity};
use crate::shell::other_tabs::TabResponder;
use crate::shell::platform::{self, Platform};
use crate::shell::queue::{InputQueue, Queued};
use crate::shell::{clock, page_lifecycle, web};

/// A hidden tab gets no frames. Its components are told after this time, so that it can still change its title.
const HIDDEN_FRAME_MS: u32 = 250;

/// The members and the connection.
pub(super) type Status = (Rc<[Member]>, Connection);

/// Keeps a page in its room. Dropping it says goodbye.
pub(super) struct Visit<T: State + 'static, M: PassingMessage + 'static> {
    pub(super) page: Rc<Page<T, M>>,
    _lifecycle: [EventListener; 4],
    _responder: TabResponder,
}

impl<T: State + 'static, M: PassingMessage + 'static> Visit<T, M> {
    /// `on_status` is called at most once a frame, when the status has changed.
    pub(super) fn start(
        application: &str,
        entry: Entry,
        on_status: Callback<()>,
        on_error: Callback<Error>,
    ) -> Self {
        let Entry { config, keys, stored_as } = entry;
        let responder = TabResponder::of(stored_as, config.token.clone(), || ());
        let page = Rc::new_cyclic(|this: &Weak<Page<T, M>>| {
            let page = this.clone();
            let feed = move |incoming| {
                if let Some(page) = page.upgrade() {
                    page.feed(incoming);
                }
            };
            let platform = Platform::new(stored_as, keys, Rc::new(feed));
            let transport = Some(platform::transport(&config));
            let alarm = Alarm::new(task(this, |page| page.feed(Input::Tick.into())));
            let invitation = config.invitation;
            let session = Session::shared(config, application, clock::now());
            Page {
                this: this.clone(),
                stored_as,
                invitation,
                engine: RefCell::new(Engine::new(session, transport)),
                platform: RefCell::new(platform),
                alarm: RefCell::new(alarm),
                queue: RefCell::default(),
                frame: RefCell::default(),
                shown_version: Cell::default(),
                shown_status: RefCell::default(),
                watchers: Listeners::default(),
                receivers: Listeners::default(),
                on_status,
                on_error,
            }
        });
        page.work();
        let lifecycle = page_lifecycle::listen(
            task(&page.this, Page::hide),
            task(&page.this, Page::come_back),
            task(&page.this, |page| page.feed(Input::Resumed.into())),
        );
        Self { page, _lifecycle: lifecycle, _responder: responder }
    }
}

impl<T: State + 'static, M: PassingMessage + 'static> Drop for Visit<T, M> {
    fn drop(&mut self) {
        self.page.hide();
    }
}

/// The state that the browser's callbacks and the hooks share.
pub(super) struct Page<T, M> {
    this: Weak<Self>,
    stored_as: RoomId,
    invitation: Invitation,
    /// It is never borrowed mutably while code of the application runs.
    engine: RefCell<Engine<Session<Shared<T, M>>>>,
    platform: RefCell<Platform>,
    alarm: RefCell<Alarm>,
    queue: RefCell<InputQueue<()>>,
    /// The request for the next frame, once something may have changed.
    frame: RefCell<Option<(Timeout, AnimationFrame)>>,
    shown_version: Cell<u64>,
    shown_status: RefCell<Option<Status>>,
    watchers: Listeners<()>,
    receivers: Listeners<(PlayerId, M)>,
    on_status: Callback<()>,
    on_error: Callback<Error>,
}

impl<T: State + 'static, M: PassingMessage + 'static> Page<T, M> {
    /// The transport notices a dead socket some seconds before the session does.
    pub(super) fn status(&self) -> Status {
        let engine = self.engine.borrow();
        let session = engine.session();
        let mut connection = session.connection();
        if let Connection::Connected { server } = &mut connection {
            *server &= !engine.is_server_silent();
        }
        (members_of(session.room(), session.application().state()), connection)
    }

    pub(super) fn end(&self, ending: Ending) {
        self.act(|session| session.act(clock::now(), |shared, room| room.end(shared, ending)));
    }

    /// Lets the page's user act on the session, and carries out what follows.
    fn act<R>(&self, act: impl FnOnce(&mut Session<Shared<T, M>>) -> R) -> R {
        let result = self.engine.borrow_mut().act(clock::now(), act);
        self.work();
        result
    }

    fn feed(&self, incoming: Incoming) {
        self.queue.borrow_mut().push(Queued::Incoming(incoming));
        self.work();
    }

    /// Handles inputs and carries out commands until there are none left. A command can cause an input at once. That
    /// input waits in the queue for the call that is already running.
    fn work(&self) {
        let Ok(mut engine) = self.engine.try_borrow_mut() else { return };
        loop {
            while let Some(task) = engine.poll_task(clock::now()) {
                if let Some(Event::Refused { reason, .. }) =
                    self.platform.borrow_mut().carry_out(task)
                {
                    web::log(&format!("A message of another page was refused: {reason}"));
                }
            }
            let Some(Queued::Incoming(incoming)) = self.queue.borrow_mut().pop() else { break };
            if matches!(incoming, Incoming::Input(Input::Tick)) {
                self.alarm.borrow_mut().rang();
            }
            self.platform.borrow_mut().before_input(&incoming);
            engine.handle_input(clock::now(), incoming);
        }
        self.alarm.borrow_mut().set(engine.next_wake(), clock::now());
        let messages: Vec<_> =
            core::iter::from_fn(|| engine.session_mut().poll_message()).collect();
        drop(engine);
        messages.iter().for_each(|message| self.receivers.tell(message));
        self.frame.borrow_mut().get_or_insert_with(|| {
            let draw = task(&self.this, Self::draw);
            (Timeout::new(HIDDEN_FRAME_MS, draw.clone()), request_animation_frame(move |_| draw()))
        });
    }

    fn draw(&self) {
        self.frame.take();
        let version = self.engine.borrow().session().version();
        if self.shown_version.replace(version) != version {
            self.watchers.tell(&());
        }
        let status = self.status();
        if status.1 == Connection::Ended(Ending::Replaced) {
            // After a reload, this tab would write under the same replica as the other one.
            identity::forget(self.stored_as);
        }
        if self.shown_status.replace(Some(status.clone())) != Some(status) {
            self.on_status.emit(());
        }
    }

    /// The page is unloaded or enters the back/forward cache, or the provider is removed.
    fn hide(&self) {
        self.feed(Input::Unloading.into());
        self.platform.borrow_mut().page_hides();
    }

    /// The page is restored from the back/forward cache.
    fn come_back(&self) {
        for input in self.platform.borrow_mut().page_returns() {
            self.queue.borrow_mut().push(input.into());
        }
        self.feed(Input::Resumed.into());
    }
}

impl<T: State + 'static, M: PassingMessage + 'static> Access<T> for Page<T, M> {
    fn state(&self) -> Ref<'_, T> {
        Ref::map(self.engine.borrow(), |engine| engine.session().state())
    }

    fn watchers(&self) -> &Listeners<()> {
        &self.watchers
    }

    fn merge(&self, delta: &T) -> Result<(), Error> {
        self.act(|session| session.merge(clock::now(), delta))
    }

    fn report(&self, error: Error) {
        self.on_error.emit(error);
    }

    fn me(&self) -> Replica {
        self.engine.borrow().session().room().view().identity.me
    }

    fn now(&self) -> Duration {
        let time = self.engine.borrow().session().room().view().clock.shared(clock::now());
        Duration::from_micros(time.as_micros())
    }

    fn invitation(&self) -> Invitation {
        self.invitation
    }

    fn name_of(&self, member: PlayerId) -> Option<AttrValue> {
        name_of(self.engine.borrow().session().application().state(), member)
    }

    fn set_name(&self, name: Name) {
        let profile = Profile::new(name, Colour::default());
        if let Some(player) = Identity::load(self.stored_as) {
            Identity { profile: profile.clone(), ..player }.save(self.stored_as);
        }
        self.act(|session| {
            session.act(clock::now(), |shared, room| room.set_profile(shared, profile))
        });
    }

    fn leave(&self) {
        self.end(Ending::Left);
    }
}

impl<T: State + 'static, M: PassingMessage + 'static> Post<M> for Page<T, M> {
    fn send(&self, message: &M) {
        if let Err(error) = self.act(|session| session.send(clock::now(), message)) {
            self.report(error);
        }
    }

    fn receivers(&self) -> &Listeners<(PlayerId, M)> {
        &self.receivers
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
