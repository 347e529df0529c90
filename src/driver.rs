//! Runs a [`Session`](game::Session) in the browser. The session does no I/O, so the [`Driver`] feeds it with the time, key presses
//! and network messages, and carries out its commands. The game page starts the driver, and receives snapshots and
//! events through [`Callbacks`].
//!
//! The driver runs on events and on a timer. It does not depend on animation frames, which stop in a hidden tab, so a
//! host who switches tabs does not stall the game. `screen` decides when the page gets a new snapshot.

mod backend;
mod engine;
mod reception;
mod screen;
mod unseen;

use core::cell::{Cell, RefCell};
use std::rc::{Rc, Weak};

use game::{Config, Connection, Control, Event, Input, Opening, Phase, Snapshot};
use gloo::events::EventListener;
use practice::Practice;
use seesaw_yew::shell::net;
use seesaw_yew::shell::platform::Platform;
use seesaw_yew::shell::queue::{InputQueue, Queued};
use yew::Callback;

use crate::browser::alarm::Alarm;
use crate::browser::canvas::Canvas;
use crate::browser::clock;
use crate::browser::gamepad::Gamepads;
use crate::browser::key_sets;
use crate::browser::keyboard::Keyboard;
use crate::browser::keys::KeyPair;
use crate::browser::one_key::OneKey;
use crate::browser::page_lifecycle;
use crate::browser::wake_lock::WakeLock;
use crate::driver::backend::Backend;
use crate::driver::engine::Engine;
use crate::driver::screen::Screen;
use crate::driver::unseen::Unseen;
use crate::memory::preferences;
use crate::view_model::{self, Press, Reach, Seat, Seating, Statistics};

pub(crate) use backend::{prepare, warm_up};
pub(crate) use reception::ReceptionDriver;

/// The functions that the driver calls.
#[derive(Clone)]
pub(crate) struct Callbacks {
    /// Receives the newest snapshot whenever it changes what the page shows, at most once a frame.
    pub(crate) on_snapshot: Callback<Rc<Snapshot>>,
    /// Receives each change of `Reach`, before the snapshot of the same moment.
    pub(crate) on_reach: Callback<Reach>,
    /// Takes each event of the session, when it happens.
    pub(crate) on_event: Callback<Event>,
}

/// The backend that a session is to have: real peers, bots, or a second person.
pub(crate) enum BackendChoice {
    /// The network of browsers, in which the player has this key pair.
    Browser(KeyPair),
    /// Bots in this tab.
    Practice(Practice),
    /// A second person at this device, who has the [first seat](Seat::First).
    Duel(Practice),
}

/// A running session. Dropping it tells the linked players that this one leaves, and closes
/// everything.
pub(crate) struct Driver {
    core: Rc<Core>,
    /// For each seat, the callback of its paddles.
    paddles: [Callback<Press>; 2],
    _keyboards: Vec<Keyboard>,
    _one_key: OneKey,
    _lifecycle: [EventListener; 4],
}

impl Driver {
    /// Starts a session with this backend.
    #[must_use]
    pub(crate) fn start(config: Config, backend: BackendChoice, callbacks: Callbacks) -> Self {
        let core = Core::new(config, backend, callbacks);
        let keyboards = core.listen_to_keys();
        let (in_round, press) = (Rc::clone(&core.in_round), core.presses_of(Seat::Second));
        let _one_key = OneKey::listen(in_round, preferences::wants_one_key, press);
        core.work();
        let lifecycle = page_lifecycle::listen(
            core.task(Core::page_hides),
            core.task(Core::page_returns),
            core.task(Core::page_wakes),
        );
        let paddles = Seat::ALL.map(|seat| core.presses_of(seat).into());
        Self { core, paddles, _keyboards: keyboards, _one_key, _lifecycle: lifecycle }
    }

    /// Passes a player's control to the session.
    pub(crate) fn control(&self, control: Control) {
        // iPhones grant a wake lock only just after a touch.
        self.core.wake_lock.renew();
        let is_a_choice = matches!(control, Control::Settings(_) | Control::Profile(_));
        self.core.feed(Input::Control(control));
        // Draw at once. The next choice builds on the snapshot shown, and may come before a slow device's next frame.
        if is_a_choice {
            self.core.draw();
        }
    }

    /// See [`game::Session::set_busy`].
    pub(crate) fn set_busy(&self, is_busy: bool) {
        self.core.engine.borrow_mut().set_busy(is_busy);
        self.core.feed(Input::Tick);
    }

    /// A function that returns the statistics up to the time of its call, or `None` once the driver is dropped.
    pub(crate) fn meter(&self) -> Callback<(), Option<Statistics>> {
        let core = Rc::downgrade(&self.core);
        Callback::from(move |()| {
            let core = core.upgrade()?;
            Some(core.engine.borrow().statistics(clock::now(), core.screen.frames()))
        })
    }

    /// The canvas, which gets each snapshot before the page does.
    pub(crate) fn canvas(&self) -> Canvas {
        self.core.screen.canvas().clone()
    }

    /// The callback for this player's presses. It never changes, so the paddles are rendered only once.
    pub(crate) const fn on_press(&self) -> &Callback<Press> {
        &self.paddles[Seat::Second as usize]
    }

    /// The press callback of each player of a duel, in the order of [`Seat::ALL`].
    pub(crate) fn on_press_in_seats(&self) -> [Callback<Press>; 2] {
        self.paddles.clone()
    }
}

impl Drop for Driver {
    fn drop(&mut self) {
        self.core.page_hides();
    }
}

/// The state that the browser's callbacks share. They hold it weakly, so that it is dropped with its
/// [`Driver`].
struct Core {
    this: Weak<Self>,
    callbacks: Callbacks,
    is_duel: bool,
    queue: RefCell<InputQueue<Input>>,
    /// Whether [`Core::work`] runs. Inputs that come meanwhile wait in the queue.
    busy: Cell<bool>,
    engine: RefCell<Engine>,
    screen: Rc<Screen>,
    /// Schedules drawings instead of `screen` while the page is hidden. Created when the page is first hidden.
    unseen: RefCell<Option<Unseen>>,
    /// The last `Reach` that was sent to the page.
    reach: RefCell<Reach>,
    gamepads: Gamepads,
    seating: RefCell<Seating>,
    wake_lock: WakeLock,
    in_round: Rc<Cell<bool>>,
}

impl Core {
    fn new(config: Config, backend: BackendChoice, callbacks: Callbacks) -> Rc<Self> {
        Rc::new_cyclic(|this: &Weak<Self>| {
            let is_duel = matches!(backend, BackendChoice::Duel(_));
            let backend = match backend {
                BackendChoice::Practice(practice) | BackendChoice::Duel(practice) => {
                    Backend::Practice(practice)
                }
                BackendChoice::Browser(keys) => {
                    if config.opening == Opening::Create {
                        net::warm_up();
                    }
                    let feed =
                        Rc::new(weak_callback(this, |core, it| core.take(Queued::Incoming(it))));
                    Backend::Online(Box::new(Platform::new(config.invitation.game, keys, feed)))
                }
            };
            let alarm = Alarm::new(weak_task(this, |core| core.feed(Input::Tick)));
            Self {
                this: this.clone(),
                callbacks,
                is_duel,
                queue: RefCell::default(),
                busy: Cell::new(false),
                engine: RefCell::new(Engine::new(config, backend, alarm)),
                screen: Screen::new(weak_task(this, Self::draw)),
                unseen: RefCell::default(),
                reach: RefCell::default(),
                gamepads: Gamepads::new(weak_callback(this, Self::press_on_gamepad)),
                seating: RefCell::default(),
                wake_lock: WakeLock::default(),
                in_round: Rc::default(),
            }
        })
    }

    /// A function that does nothing once the core is dropped.
    fn task(&self, act: fn(&Self)) -> impl Fn() + Clone + 'static {
        weak_task(&self.this, act)
    }

    fn listen_to_keys(&self) -> Vec<Keyboard> {
        let in_round = || Rc::clone(&self.in_round);
        if !self.is_duel {
            let press = weak_callback(&self.this, Self::press);
            return vec![Keyboard::listen(in_round(), preferences::wants_extra_keys, press)];
        }
        Seat::ALL.map(|seat| key_sets::of_seat(seat, in_round(), self.presses_of(seat))).into()
    }

    fn presses_of(&self, seat: Seat) -> impl Fn(Press) + use<> {
        let press_by_hand = weak_callback(&self.this, Self::press_by_hand);
        move |press| press_by_hand((seat, press))
    }

    fn press(&self, (direction, time_stamp_ms): Press) {
        let at = clock::of_event(time_stamp_ms, clock::now());
        self.screen.draw_next();
        self.feed(Input::Press { direction, at });
    }

    /// Takes a press of a seat's keys or paddles.
    fn press_by_hand(&self, (seat, press): (Seat, Press)) {
        self.seating.borrow_mut().record_hands(seat);
        self.press_in_seat(seat, press);
    }

    fn press_in_seat(&self, seat: Seat, press: Press) {
        if seat == Seat::Second {
            return self.press(press);
        }
        let (direction, time_stamp_ms) = press;
        let at = clock::of_event(time_stamp_ms, clock::now());
        self.screen.draw_next();
        self.engine.borrow_mut().press_for_partner(direction, at);
        self.work();
    }

    fn press_on_gamepad(&self, (gamepad, press): (usize, Press)) {
        if self.is_duel {
            let seat = self.seating.borrow_mut().of_gamepad(gamepad);
            self.press_in_seat(seat, press);
        } else {
            self.press(press);
        }
    }

    fn feed(&self, input: Input) {
        self.take(room::Input::try_from(input).map_or_else(Queued::Action, Queued::from));
    }

    /// Takes an input. It is handled at once, or after the current one if [`Self::work`] runs.
    fn take(&self, input: Queued<Input>) {
        self.queue.borrow_mut().push(input);
        self.work();
    }

    /// Handles inputs and carries out commands until there are none left.
    fn work(&self) {
        if self.busy.replace(true) {
            return;
        }
        let mut events = Vec::new();
        loop {
            let mut engine = self.engine.borrow_mut();
            engine.settle(&mut events);
            let Some(incoming) = self.queue.borrow_mut().pop() else { break };
            engine.handle(incoming);
        }
        self.engine.borrow_mut().set_alarm();
        self.busy.set(false);

        for event in events {
            self.callbacks.on_event.emit(event);
        }
        self.publish();
    }

    /// Schedules a drawing with the newest snapshot, for when the screen is ready.
    fn publish(&self) {
        if page_lifecycle::is_visible() {
            return self.screen.draw_soon();
        }
        let mut unseen = self.unseen.borrow_mut();
        unseen.get_or_insert_with(|| Unseen::new(self.task(Self::draw))).change_comes();
    }

    /// Takes a snapshot, and hands it to the canvas and the page if they look different with it.
    fn draw(&self) {
        let now = clock::now();
        let (mut snapshot, reach) = self.engine.borrow().look(now);
        if self.is_duel {
            view_model::share_screen(&mut snapshot);
        }
        if *self.reach.borrow() != reach {
            self.reach.replace(reach.clone());
            self.callbacks.on_reach.emit(reach);
        }
        // Players often press on when the time is up; that must not scroll the page.
        let in_round = view_model::is_running(&snapshot);
        self.in_round.set(in_round || matches!(snapshot.phase, Phase::Tally { .. }));
        // A sleeping phone leaves the game. The wait for an absent host has its own, time-limited wake lock.
        let may_sleep =
            matches!(snapshot.connection, Connection::Ended(_) | Connection::HostAbsent);
        self.wake_lock.set_wanted(!may_sleep);
        self.gamepads.set_wanted(self.is_duel || preferences::wants_extra_keys());

        let change = view_model::next_change(&snapshot).map(|wait| now + wait);
        self.screen.draw_at(change);
        if let Some(unseen) = self.unseen.borrow_mut().as_mut() {
            unseen.drawn(if page_lifecycle::is_visible() { None } else { change });
        }
        let canvas = self.screen.canvas();
        if let Some(shown) = canvas.snapshot() {
            view_model::keep_rows(&mut snapshot, &shown);
            if view_model::look_alike(&shown, &mut snapshot) {
                return;
            }
        }
        let snapshot = Rc::new(snapshot);
        canvas.advance(Rc::clone(&snapshot));
        self.callbacks.on_snapshot.emit(snapshot);
    }

    /// Handles `pagehide`: the page is unloaded or enters the back/forward cache. The other players must be told at
    /// once. Connections must be closed, or the browser could not cache the page.
    fn page_hides(&self) {
        if self.engine.borrow().backend().online().is_none() {
            return;
        }
        self.feed(Input::Unloading);
        if let Some(online) = self.engine.borrow_mut().online_mut() {
            online.page_hides();
        }
    }

    /// The page is restored from the back/forward cache.
    fn page_returns(&self) {
        let lost = self.engine.borrow_mut().online_mut().map(Platform::page_returns);
        for input in lost.unwrap_or_default() {
            self.queue.borrow_mut().push(input.into());
        }
        self.feed(Input::Resumed);
    }

    /// The tab became visible, or the network came back.
    fn page_wakes(&self) {
        self.wake_lock.renew();
        self.feed(Input::Resumed);
    }
}

/// Wraps `act` in a callback that does nothing once the core is dropped.
fn weak_callback<T: 'static>(core: &Weak<Core>, act: fn(&Core, T)) -> impl Fn(T) + use<T> {
    let core = core.clone();
    move |value| {
        if let Some(core) = core.upgrade() {
            act(&core, value);
        }
    }
}

/// Like `weak_callback`, for a function without an argument.
fn weak_task(core: &Weak<Core>, act: fn(&Core)) -> impl Fn() + Clone + 'static {
    let core = core.clone();
    move || {
        if let Some(core) = core.upgrade() {
            act(&core);
        }
    }
}
