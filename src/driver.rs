//! Runs a [`Session`] in the browser. The session does no I/O, so the [`Driver`] feeds it with the time, key presses
//! and network messages, and carries out its commands. The game page starts the driver, and receives each [`GameView`]
//! and each event through [`Callbacks`].
//!
//! The driver runs on events and on a timer. It does not depend on animation frames, which stop in a hidden tab, so a
//! host who switches tabs does not stall the game. `screen` decides when the page gets a new view.

mod awake;
mod backend;
mod reception;
mod screen;
mod slow_connections;
mod view;

use core::cell::{Cell, RefCell};
use std::rc::{Rc, Weak};

use game::{Action, Control, GameEvent, Session};
use gloo::events::EventListener;
use seesaw_protocol::join_code::JoinCode;
use seesaw_protocol::name::Name;
use seesaw_room::engine::{Engine, Queued, Transfer};
use seesaw_room::transport::Incoming;
use seesaw_room::{Config, Input};
use seesaw_yew::shell::platform::{self, Platform};
use seesaw_yew::shell::queue::InputQueue;
use yew::Callback;

use self::awake::Awake;
use self::backend::Backend;
use self::screen::Screen;
use self::slow_connections::SlowConnections;
use crate::browser::alarm::Alarm;
use crate::browser::canvas::Canvas;
use crate::browser::{clock, online, page_lifecycle};
use crate::input::presses::PressListeners;
use crate::report;
use crate::view_model::{self, Contact, GameView, Press, RunningRule, Seat, Statistics, Traffic};

pub(crate) use backend::{BackendChoice, prepare, warm_up};
pub(crate) use reception::ReceptionDriver;

/// The functions that the driver calls.
#[derive(Clone)]
pub(crate) struct Callbacks {
    /// Receives the newest view whenever it changes what the page shows, at most once a frame.
    pub(crate) on_view: Callback<Rc<GameView>>,
    /// Receives each event of the session, when it happens.
    pub(crate) on_event: Callback<GameEvent>,
}

/// A running session. Dropping the driver tells the linked players that this player leaves, and closes all connections.
/// The browser's callbacks hold weak references, so that they do not keep the driver alive.
pub(crate) struct Driver {
    engine: RefCell<Engine<Session>>,
    backend: RefCell<Backend>,
    alarm: RefCell<Alarm>,
    queue: RefCell<InputQueue<Action>>,
    /// Whether [`Self::process_queue`] is running. Inputs that arrive meanwhile wait in the queue.
    is_processing: Cell<bool>,
    traffic: RefCell<Traffic>,
    contact: Cell<Contact>,
    slow_connections: RefCell<SlowConnections>,
    is_duel: bool,
    press_listeners: PressListeners,
    screen: Rc<Screen>,
    awake: Awake,
    callbacks: Callbacks,
    /// The last view that the page got.
    last_view: RefCell<Option<Rc<GameView>>>,
    _lifecycle: [EventListener; 4],
    _network_loss: [EventListener; 1],
}

impl Driver {
    /// Starts a session with this backend.
    #[must_use]
    pub(crate) fn start(config: Config, choice: BackendChoice, callbacks: Callbacks) -> Rc<Self> {
        let driver = Rc::new_cyclic(|this: &Weak<Self>| {
            let is_duel = matches!(choice, BackendChoice::Duel(_));
            let enqueue =
                weak_callback(this, |driver, incoming| driver.enqueue(Queued::Incoming(incoming)));
            let backend = Backend::new(choice, &config, enqueue);
            let alarm = Alarm::new(weak_closure(this, |driver| driver.enqueue(Input::Tick.into())));
            // A practice or a duel has no network, and so needs no transport.
            let transport = backend.online().map(|_| platform::transport(&config));
            let mut session = log_if(transport.is_some(), || Session::new(config, clock::now()));
            session.require_start();
            Self {
                engine: RefCell::new(Engine::new(session, transport)),
                backend: RefCell::new(backend),
                alarm: RefCell::new(alarm),
                queue: RefCell::default(),
                is_processing: Cell::new(false),
                traffic: RefCell::default(),
                contact: Cell::default(),
                slow_connections: RefCell::default(),
                is_duel,
                press_listeners: PressListeners::new(
                    is_duel,
                    &weak_callback(this, Self::press).into(),
                ),
                screen: Screen::new(weak_closure(this, Self::publish)),
                awake: Awake::new(),
                callbacks,
                last_view: RefCell::default(),
                _lifecycle: page_lifecycle::listen(
                    weak_closure(this, Self::handle_page_hide),
                    weak_closure(this, Self::handle_page_restore),
                    weak_closure(this, Self::handle_page_wake),
                ),
                _network_loss: online::when_lost(weak_closure(this, Self::handle_network_loss)),
            }
        });

        // Carry out the commands with which the new session starts.
        driver.process_queue();
        driver
    }

    /// Passes a player's control to the session.
    pub(crate) fn control(&self, control: Control) {
        // iPhones grant a wake lock only just after a touch.
        self.awake.renew();

        let is_form_change = matches!(control, Control::Settings(_) | Control::Profile(_));
        self.act(Action::Control(control));
        // The settings and profile forms build each change from the values that they show. On a slow device a second
        // change may come before the next frame, and would undo the first. So the page gets the new view now.
        if is_form_change {
            self.publish();
        }
    }

    /// Tells the session whether somebody waits for this host's answer to a knock.
    pub(crate) fn set_newcomer_waits(&self, waits: bool) {
        self.act(Action::NewcomerWaits(waits));
    }

    /// Tells the session which join code this host holds.
    pub(crate) fn hold_code(&self, code: JoinCode) {
        self.act(Action::HoldsCode(code));
    }

    /// Tells the session whether this player has the menu or a question open.
    pub(crate) fn set_deciding(&self, is_deciding: bool) {
        self.act(Action::Deciding(is_deciding));
    }

    /// Passes an action to the session.
    fn act(&self, action: Action) {
        self.enqueue(Queued::Action(action));
    }

    /// A function that returns the statistics up to the time of its call, or `None` once the driver is dropped.
    pub(crate) fn statistics_reader(self: &Rc<Self>) -> Callback<(), Option<Statistics>> {
        let driver = Rc::downgrade(self);
        Callback::from(move |()| Some(driver.upgrade()?.statistics()))
    }

    /// Whether a player of this name has told this page that they are leaving.
    pub(crate) fn has_said_goodbye(&self, name: &Name) -> bool {
        self.engine.borrow().session().has_said_goodbye(name)
    }

    /// The person for whom a display waits while it hosts; `None` once all have left.
    pub(crate) fn expected_person(&self) -> Option<Name> {
        self.engine.borrow().session().expected_person().cloned()
    }

    /// The canvas, which gets each snapshot before the page does.
    pub(crate) fn canvas(&self) -> Canvas {
        self.screen.canvas().clone()
    }

    /// The callback for the presses of this session's player, who has the second seat even outside a duel. The callback
    /// never changes, so the paddles are rendered only once.
    pub(crate) const fn on_press(&self) -> &Callback<Press> {
        &self.press_listeners.paddle_callbacks()[Seat::Second as usize]
    }

    /// The press callback of each player of a duel, in the order of [`Seat::ALL`].
    pub(crate) fn on_press_in_seats(&self) -> [Callback<Press>; 2] {
        self.press_listeners.paddle_callbacks().clone()
    }
}

/// From the browser to the session.
impl Driver {
    /// Handles a press. The second seat is this session's player. The first seat is the partner in a duel, whose
    /// presses go to the backend.
    fn press(&self, (seat, (direction, time_stamp_ms)): (Seat, Press)) {
        let at = clock::of_event(time_stamp_ms, clock::now());
        self.screen.draw_urgently();
        match seat {
            Seat::Second => self.act(Action::Press { direction, at }),
            Seat::First => {
                report::without_logging(|| {
                    self.backend.borrow_mut().press_for_partner(direction, at);
                });
                self.process_queue();
            }
        }
    }

    /// Queues an input or an action, and processes the queue unless [`Self::process_queue`] is already doing so.
    fn enqueue(&self, queued: Queued<Action>) {
        self.queue.borrow_mut().push(queued);
        self.process_queue();
    }

    /// Handles inputs and carries out commands until there are none left. Then sets the alarm, emits the session's
    /// events, and schedules a frame.
    fn process_queue(&self) {
        if self.is_processing.get() {
            // This call is re-entrant. The outer call will find the new input in the queue.
            return;
        }
        self.is_processing.set(true);

        let is_online = self.backend.borrow().online().is_some();
        let events = log_if(is_online, || self.drain_queue());

        let wakes = [self.engine.borrow().next_wake(), self.backend.borrow().next_wake()];
        let next_wake = wakes.into_iter().flatten().min();
        self.alarm.borrow_mut().set(next_wake, clock::now());
        self.is_processing.set(false);

        // Events are emitted while nothing is borrowed, because the page may call back into the driver.
        for event in events {
            self.callbacks.on_event.emit(event);
        }
        self.screen.draw_soon();
    }

    /// Runs the engine until the queue is empty, and returns the session's events.
    fn drain_queue(&self) -> Vec<GameEvent> {
        let mut events = Vec::new();
        loop {
            self.carry_out_tasks(&mut events);
            let Some(queued) = self.queue.borrow_mut().pop() else { return events };
            self.handle(queued);
        }
    }

    /// Passes one action or input to the engine.
    fn handle(&self, queued: Queued<Action>) {
        let mut engine = self.engine.borrow_mut();
        let now = clock::now();
        match queued {
            Queued::Action(action) => engine.act(now, |session| session.act(now, action)),
            Queued::Incoming(incoming) => {
                if matches!(incoming, Incoming::Input(Input::Tick)) {
                    self.alarm.borrow_mut().rang();
                }
                self.contact.set(self.contact.get().after(&incoming));
                self.backend.borrow_mut().before_input(now, &incoming);
                engine.handle_input(now, incoming);
            }
        }
    }

    /// Runs the engine until neither it nor the backend has anything to do, and appends the session's events to
    /// `events`.
    fn carry_out_tasks(&self, events: &mut Vec<GameEvent>) {
        let mut engine = self.engine.borrow_mut();
        let mut backend = self.backend.borrow_mut();
        loop {
            // A transfer is an input or an output on its way between the session, the transport and the backend. The
            // engine's transfers go first, so that one input from the backend is fully handled before the next.
            let transfer = if let Some(transfer) = engine.poll_transfer() {
                transfer
            } else if let Some(input) = backend.poll_input() {
                Transfer::Input(input)
            } else {
                break;
            };
            self.traffic.borrow_mut().count(&transfer);

            // The engine either handles the transfer itself, or returns it as a task for the backend.
            let Some(task) = engine.complete(clock::now(), transfer) else { continue };
            if let Some(event) = backend.carry_out(task) {
                events.push(event);
            }
        }
    }

    /// Handles `pagehide`: the page is unloaded or enters the back/forward cache. The other players must be told at
    /// once. Connections must be closed, or the browser could not cache the page.
    fn handle_page_hide(&self) {
        if self.backend.borrow().online().is_none() {
            return;
        }
        // The session handles the unload before the connections close, because it needs them to tell the other players.
        self.enqueue(Input::Unloading.into());
        if let Some(online) = self.backend.borrow_mut().online_mut() {
            online.page_hides();
        }
    }

    /// Handles the page's return from the back/forward cache.
    fn handle_page_restore(&self) {
        // The engine must learn which connections were closed before the session resumes.
        let lost_connections = self.backend.borrow_mut().online_mut().map(Platform::page_returns);
        for input in lost_connections.unwrap_or_default() {
            self.queue.borrow_mut().push(input.into());
        }
        self.enqueue(Input::Resumed.into());
    }

    /// Resumes the session when the tab becomes visible, or the network comes back.
    fn handle_page_wake(&self) {
        self.awake.renew();
        self.enqueue(Input::Resumed.into());
    }

    /// Has the session test its connections when the browser reports that the network is gone. They may not need it.
    fn handle_network_loss(&self) {
        self.contact.set(Contact::InDoubt);
        self.enqueue(Input::Resumed.into());
    }
}

/// From the session to the page.
impl Driver {
    /// Hands a new view to the canvas and the page, unless it looks the same as the last one.
    fn publish(&self) {
        let now = clock::now();
        let mut view = view::read(&self.engine.borrow(), self.contact.get(), now);
        let snapshot = Rc::make_mut(&mut view.snapshot);
        if self.is_duel {
            view_model::adapt_for_shared_screen(snapshot);
        }

        if self.engine.borrow().transport().is_some() {
            self.slow_connections.borrow_mut().log_changes(snapshot, now);
        }

        // The listeners, the metronome, the wake lock and the timer follow every snapshot, published or not.
        self.press_listeners.follow(snapshot);
        self.screen.canvas().follow_twist(RunningRule::of(snapshot, now), view.penalty);
        self.awake.follow(view_model::Wakefulness::of(snapshot));
        self.screen.draw_at(view_model::next_change(snapshot).map(|wait| now + wait));

        let published = self.last_view.borrow().clone();
        if let Some(published) = &published {
            view_model::keep_row_order(snapshot, &published.snapshot);
        }
        match published.filter(|old| view_model::look_alike(&old.snapshot, snapshot)) {
            // Nothing visible has changed.
            Some(published) if published.eq_ignoring_snapshot(&view) => return,
            // Only the view's other fields have changed, so the page and the canvas keep their snapshot.
            Some(published) => view.snapshot = Rc::clone(&published.snapshot),
            None => self.screen.canvas().advance(Rc::clone(&view.snapshot)),
        }

        let view = Rc::new(view);
        self.last_view.replace(Some(Rc::clone(&view)));
        self.callbacks.on_view.emit(view);
    }

    /// The current numbers for the statistics panel.
    fn statistics(&self) -> Statistics {
        let engine = self.engine.borrow();
        let backend = self.backend.borrow();
        let at = clock::now();
        let session = engine.session().statistics(at);

        let relayed = backend.online().zip(engine.transport()).map(|(platform, transport)| {
            let links = session.links.iter().map(|link| link.link);
            links.filter(|&link| platform.is_relayed(transport, at, link)).collect()
        });
        Statistics {
            at,
            traffic: *self.traffic.borrow(),
            frames: self.screen.frames(),
            relayed,
            session,
        }
    }
}

impl Drop for Driver {
    fn drop(&mut self) {
        // Leaving the game takes the same steps as closing the tab.
        self.handle_page_hide();
    }
}

/// Runs `act`, which may log only in an online game.
fn log_if<T>(is_online: bool, act: impl FnOnce() -> T) -> T {
    if is_online { act() } else { report::without_logging(act) }
}

/// Wraps `act` in a callback that does nothing once the driver is dropped.
fn weak_callback<T: 'static>(driver: &Weak<Driver>, act: fn(&Driver, T)) -> impl Fn(T) + use<T> {
    let driver = driver.clone();
    move |value| {
        if let Some(driver) = driver.upgrade() {
            act(&driver, value);
        }
    }
}

/// Like `weak_callback`, for a function without an argument.
fn weak_closure(driver: &Weak<Driver>, act: fn(&Driver)) -> impl Fn() + Clone + 'static {
    let driver = driver.clone();
    move || {
        if let Some(driver) = driver.upgrade() {
            act(&driver);
        }
    }
}
