//! Runs a [`Session`] in the browser. The session does no I/O, so the [`Driver`] feeds it with the time, key presses
//! and network messages, and carries out its commands. The game page starts the driver, and receives each [`GameView`]
//! and each event through [`Callbacks`].
//!
//! The driver runs on events and on a timer. It does not depend on animation frames, which stop in a hidden tab, so a
//! host who switches tabs does not stall the game. `screen` decides when the page gets a new view.

mod backend;
mod reception;
mod screen;
mod view;

use core::cell::{Cell, RefCell};
use std::rc::{Rc, Weak};

use game::{Action, Config, Connection, Control, GameEvent, Session};
use gloo::events::EventListener;
use room::Input;
use room::engine::{Engine, Queued, Transfer};
use room::transport::Incoming;
use seesaw_yew::shell::platform::{self, Platform};
use seesaw_yew::shell::queue::InputQueue;
use yew::Callback;

use self::backend::Backend;
use self::screen::Screen;
use crate::browser::alarm::Alarm;
use crate::browser::canvas::Canvas;
use crate::browser::wake_lock::WakeLock;
use crate::browser::{clock, page_lifecycle};
use crate::input::presses::PressListeners;
use crate::view_model::{self, GameView, Press, Seat, Statistics, Traffic};

pub(crate) use backend::{BackendChoice, prepare, warm_up};
pub(crate) use reception::ReceptionDriver;

/// The functions that the driver calls.
#[derive(Clone)]
pub(crate) struct Callbacks {
    /// Receives the newest view whenever it changes what the page shows, at most once a frame.
    pub(crate) on_view: Callback<Rc<GameView>>,
    /// Takes each event of the session, when it happens.
    pub(crate) on_event: Callback<GameEvent>,
}

/// A running session. Dropping it tells the linked players that this one leaves, and closes everything. So the
/// browser's callbacks hold the driver only weakly.
pub(crate) struct Driver {
    engine: RefCell<Engine<Session>>,
    backend: RefCell<Backend>,
    alarm: RefCell<Alarm>,
    queue: RefCell<InputQueue<Action>>,
    /// Whether [`Self::work`] runs. Inputs that come meanwhile wait in the queue.
    is_working: Cell<bool>,
    traffic: RefCell<Traffic>,
    is_duel: bool,
    presses: PressListeners,
    screen: Rc<Screen>,
    wake_lock: WakeLock,
    callbacks: Callbacks,
    /// The last view that the page got.
    published: RefCell<Option<Rc<GameView>>>,
    _lifecycle: [EventListener; 4],
}

impl Driver {
    /// Starts a session with this backend.
    #[must_use]
    pub(crate) fn start(config: Config, choice: BackendChoice, callbacks: Callbacks) -> Rc<Self> {
        let driver = Rc::new_cyclic(|this: &Weak<Self>| {
            let is_duel = matches!(choice, BackendChoice::Duel(_));
            let feed = weak_callback(this, |driver, it| driver.feed(Queued::Incoming(it)));
            let backend = Backend::new(choice, &config, feed);
            let alarm = Alarm::new(weak_task(this, |driver| driver.feed(Input::Tick.into())));
            let transport = backend.online().map(|_| platform::transport(&config));
            Self {
                engine: RefCell::new(Engine::new(Session::new(config, clock::now()), transport)),
                backend: RefCell::new(backend),
                alarm: RefCell::new(alarm),
                queue: RefCell::default(),
                is_working: Cell::new(false),
                traffic: RefCell::default(),
                is_duel,
                presses: PressListeners::new(is_duel, &weak_callback(this, Self::press).into()),
                screen: Screen::new(weak_task(this, Self::publish)),
                wake_lock: WakeLock::default(),
                callbacks,
                published: RefCell::default(),
                _lifecycle: page_lifecycle::listen(
                    weak_task(this, Self::page_hides),
                    weak_task(this, Self::page_returns),
                    weak_task(this, Self::page_wakes),
                ),
            }
        });
        driver.work();
        driver
    }

    /// Passes a player's control to the session.
    pub(crate) fn control(&self, control: Control) {
        // iPhones grant a wake lock only just after a touch.
        self.wake_lock.renew();
        let is_a_choice = matches!(control, Control::Settings(_) | Control::Profile(_));
        self.act(Action::Control(control));
        // The next choice builds on the view that is shown, and may come before a slow device's next frame.
        if is_a_choice {
            self.publish();
        }
    }

    pub(crate) fn act(&self, action: Action) {
        self.feed(Queued::Action(action));
    }

    /// A function that returns the statistics up to the time of its call, or `None` once the driver is dropped.
    pub(crate) fn meter(self: &Rc<Self>) -> Callback<(), Option<Statistics>> {
        let driver = Rc::downgrade(self);
        Callback::from(move |()| Some(driver.upgrade()?.statistics()))
    }

    /// The canvas, which gets each snapshot before the page does.
    pub(crate) fn canvas(&self) -> Canvas {
        self.screen.canvas().clone()
    }

    /// The callback for this player's presses. It never changes, so the paddles are rendered only once.
    pub(crate) const fn on_press(&self) -> &Callback<Press> {
        &self.presses.paddles()[Seat::Second as usize]
    }

    /// The press callback of each player of a duel, in the order of [`Seat::ALL`].
    pub(crate) fn on_press_in_seats(&self) -> [Callback<Press>; 2] {
        self.presses.paddles().clone()
    }
}

/// From the browser to the session.
impl Driver {
    /// This page's own player has the second seat. Only a duel has somebody in the first seat.
    fn press(&self, (seat, (direction, time_stamp_ms)): (Seat, Press)) {
        let at = clock::of_event(time_stamp_ms, clock::now());
        self.screen.draw_next();
        match seat {
            Seat::Second => self.act(Action::Press { direction, at }),
            Seat::First => {
                self.backend.borrow_mut().press_for_partner(direction, at);
                self.work();
            }
        }
    }

    /// Takes an input or an action. It is handled at once, or after the current one if [`Self::work`] runs.
    fn feed(&self, queued: Queued<Action>) {
        self.queue.borrow_mut().push(queued);
        self.work();
    }

    /// Handles inputs and carries out commands until there are none left.
    fn work(&self) {
        if self.is_working.replace(true) {
            return;
        }
        let mut events = Vec::new();
        loop {
            self.carry_out_tasks(&mut events);
            let Some(queued) = self.queue.borrow_mut().pop() else { break };
            self.handle(queued);
        }
        let wakes = [self.engine.borrow().next_wake(), self.backend.borrow().next_wake()];
        self.alarm.borrow_mut().set(wakes.into_iter().flatten().min(), clock::now());
        self.is_working.set(false);

        for event in events {
            self.callbacks.on_event.emit(event);
        }
        self.screen.draw_soon();
    }

    fn handle(&self, queued: Queued<Action>) {
        let mut engine = self.engine.borrow_mut();
        let now = clock::now();
        match queued {
            Queued::Action(action) => engine.act(now, |session| session.act(now, action)),
            Queued::Incoming(incoming) => {
                if matches!(incoming, Incoming::Input(Input::Tick)) {
                    self.alarm.borrow_mut().rang();
                }
                self.backend.borrow_mut().before_input(now, &incoming);
                engine.handle_input(now, incoming);
            }
        }
    }

    /// Runs the engine until neither it nor the bots have anything to do, and collects the session's events.
    fn carry_out_tasks(&self, events: &mut Vec<GameEvent>) {
        let mut engine = self.engine.borrow_mut();
        let mut backend = self.backend.borrow_mut();
        while let Some(transfer) =
            engine.poll_transfer().or_else(|| backend.poll_input().map(Transfer::Input))
        {
            self.traffic.borrow_mut().count(&transfer);
            if let Some(task) = engine.complete(clock::now(), transfer) {
                events.extend(backend.carry_out(task));
            }
        }
    }

    /// Handles `pagehide`: the page is unloaded or enters the back/forward cache. The other players must be told at
    /// once. Connections must be closed, or the browser could not cache the page.
    fn page_hides(&self) {
        if self.backend.borrow().online().is_none() {
            return;
        }
        self.feed(Input::Unloading.into());
        if let Some(online) = self.backend.borrow_mut().online_mut() {
            online.page_hides();
        }
    }

    /// The page is restored from the back/forward cache.
    fn page_returns(&self) {
        let lost = self.backend.borrow_mut().online_mut().map(Platform::page_returns);
        for input in lost.unwrap_or_default() {
            self.queue.borrow_mut().push(input.into());
        }
        self.feed(Input::Resumed.into());
    }

    /// The tab became visible, or the network came back.
    fn page_wakes(&self) {
        self.wake_lock.renew();
        self.feed(Input::Resumed.into());
    }
}

/// From the session to the page.
impl Driver {
    /// Hands a new view to the canvas and the page, if they look different with it.
    fn publish(&self) {
        let now = clock::now();
        let mut view = view::of(&self.engine.borrow(), now);
        let snapshot = Rc::make_mut(&mut view.snapshot);
        if self.is_duel {
            view_model::share_screen(snapshot);
        }
        self.presses.follow(snapshot);
        // A sleeping phone leaves the game. The wait for an absent host has its own, time-limited wake lock.
        let may_sleep =
            matches!(snapshot.connection, Connection::Ended(_) | Connection::HostAbsent);
        self.wake_lock.set_wanted(!may_sleep);
        self.screen.draw_at(view_model::next_change(snapshot).map(|wait| now + wait));

        let published = self.published.borrow().clone();
        if let Some(published) = &published {
            view_model::keep_rows(snapshot, &published.snapshot);
        }
        match published.filter(|it| view_model::look_alike(&it.snapshot, snapshot)) {
            Some(published) if published.has_details_of(&view) => return,
            Some(published) => view.snapshot = Rc::clone(&published.snapshot),
            None => self.screen.canvas().advance(Rc::clone(&view.snapshot)),
        }
        let view = Rc::new(view);
        self.published.replace(Some(Rc::clone(&view)));
        self.callbacks.on_view.emit(view);
    }

    fn statistics(&self) -> Statistics {
        let engine = self.engine.borrow();
        let backend = self.backend.borrow();
        let at = clock::now();
        let session = engine.session().statistics(at);
        let online = backend.online().zip(engine.transport());
        let is_relayed =
            |&link: &_| online.is_some_and(|(it, transport)| it.is_relayed(transport, at, link));
        let relayed = session.links.iter().map(|link| link.link).filter(is_relayed).collect();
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
        self.page_hides();
    }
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
fn weak_task(driver: &Weak<Driver>, act: fn(&Driver)) -> impl Fn() + Clone + 'static {
    let driver = driver.clone();
    move || {
        if let Some(driver) = driver.upgrade() {
            act(&driver);
        }
    }
}
