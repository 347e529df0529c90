//! Gives the devices wrong wall clocks, lets their pages ask the server for the time, and checks the time that they show.

use core::time::Duration;

use practice::random::Rng;
use seesaw_room::shared::{ServerTime, Setup};

use super::World;
use crate::event::Event;
use crate::ids::TabId;
use crate::shared::ledger::Modelled;
use crate::time::Moment;

/// The true time since 1970 when a run begins.
const START: Duration = Duration::from_hours(500_000);

/// How far a wall clock can be off, in milliseconds: not at all, a little, an hour or a year.
const ERRORS_MS: [i64; 7] = [0, 0, 300, -4_000, 3_600_000, -3_600_000, 31_536_000_000];

/// How many requests the browser's shell sends for one measurement, each after the answer to the one before.
const REQUESTS: u8 = 2;

/// The most that a request for the time, or its answer, takes.
const MAX_LEG_MS: u64 = 400;

/// How far off a page may be that has measured. It may follow a host whose clock is off by a round trip, which lasts as
/// long as a page is frozen.
const MAX_ERROR: Duration = Duration::from_secs(60);

/// The same once the faults are over: a `Date`'s second, the request for it, and a round trip to the host.
const MAX_FINAL_ERROR: Duration = Duration::from_secs(3);

const MAX_DISAGREEMENT: Duration = Duration::from_millis(100);

/// The error of the room's clock, and a change of the host's time that is too small to be announced.
const MAX_AVOIDABLE_DISAGREEMENT: Duration = Duration::from_millis(30);

/// What one device knows of the time.
#[derive(Debug)]
pub(super) struct Device {
    error_ms: i64,
    /// How exactly the server tells this device the time, if at all.
    precision: Option<Duration>,
    remembered_offset_ms: Option<i64>,
    has_server: bool,
    requests_left: u8,
}

impl Device {
    pub(super) fn new(rng: &mut Rng) -> Self {
        let [exact, coarse] = [1, 1_000].map(|ms| Some(Duration::from_millis(ms)));
        Self {
            error_ms: rng.pick(&ERRORS_MS),
            precision: rng.pick(&[exact, exact, coarse, coarse, None]),
            remembered_offset_ms: None,
            has_server: false,
            requests_left: 0,
        }
    }

    /// The setup of a page that opens at this moment.
    pub(super) fn open(&mut self, at: Moment, setup: Setup) -> Setup {
        self.has_server = false;
        Setup { now_ms: self.wall_ms(at), time_offset_ms: self.remembered_offset_ms, ..setup }
    }

    fn wall_ms(&self, at: Moment) -> u64 {
        let true_ms = u64::try_from(true_time(at).as_millis()).expect("it is in this century");
        true_ms.saturating_add_signed(self.error_ms)
    }
}

fn true_time(at: Moment) -> Duration {
    START + at.since(Moment::default())
}

impl<T: Modelled> World<T> {
    /// Does what the browser's shell does around each input: sets the wall clock, and asks for the time after a sleep
    /// and whenever the server is back.
    pub(super) fn keep_time(&mut self, tab: TabId) {
        let now = self.scene.env.now();
        let device = &mut self.devices[tab.index()];
        let page = &mut self.scene.tabs[tab];
        let local = page.local(now);
        let Some(session) = page.session_mut() else { return };
        let has_jumped = session.set_wall_clock(local, device.wall_ms(now));
        let had_server = device.has_server;
        device.has_server = session.room().has_server();
        if device.has_server && (has_jumped || !had_server) {
            device.requests_left = REQUESTS;
            self.ask_for_time(tab);
        }
    }

    fn ask_for_time(&mut self, tab: TabId) {
        let device = &mut self.devices[tab.index()];
        let Some(precision) = device.precision else { return };
        let Some(requests_left) = device.requests_left.checked_sub(1) else { return };
        device.requests_left = requests_left;

        let now = self.scene.env.now();
        let asked_at = self.scene.tabs[tab].local(now);
        let life = self.scene.tabs[tab].lives();
        let env = &mut self.scene.env;
        let read_at = now + env.rng.millis(1, MAX_LEG_MS);
        let time = true_time(read_at);
        let fraction = time.as_nanos() % precision.as_nanos();
        let time = time.saturating_sub(Duration::from_nanos_u128(fraction));
        let answer = Box::new(ServerTime { asked_at, time, precision });
        let arrives_at = read_at + env.rng.millis(1, MAX_LEG_MS);
        env.queue.at(arrives_at, Event::ServerTime { tab, life, answer });
    }

    pub(in crate::shared) fn tell_time(&mut self, tab: TabId, life: u16, answer: ServerTime) {
        if self.scene.tabs[tab].lives() != life || self.scene.tabs[tab].session().is_none() {
            return;
        }
        if self.scene.tabs[tab].running().is_none() {
            // The answer waits until the page runs again.
            let event = Event::ServerTime { tab, life, answer: Box::new(answer) };
            return self.scene.env.queue.after(Duration::from_millis(MAX_LEG_MS), event);
        }

        self.keep_time(tab);
        let offset_ms = self.scene.tabs[tab].act(self.scene.env.now(), |session, now| {
            session.handle_server_time(now, answer);
            session.time_offset_ms()
        });
        if let Some(offset_ms) = offset_ms.flatten() {
            self.devices[tab.index()].remembered_offset_ms = Some(offset_ms);
        }
        self.ask_for_time(tab);
        self.resume(tab);
    }

    /// A device that has measured never shows the hour of another device.
    pub(super) fn check_time(&self, tab: TabId) -> Result<(), String> {
        self.check_error(tab, MAX_ERROR)
    }

    /// Once the faults are over, a guest shows the time of its host.
    pub(super) fn check_final_time(&self, tab: TabId, host: TabId) -> Result<(), String> {
        self.check_error(tab, MAX_FINAL_ERROR)?;
        let Some((own, hosts)) = self.time_of(tab).zip(self.time_of(host)) else { return Ok(()) };
        let apart = own.abs_diff(hosts);
        // No exchange of messages reveals that a path is slower in one direction.
        let undetectable = self.scene.env.network.asymmetry(tab, host) / 2;
        if apart > MAX_DISAGREEMENT.max(undetectable + MAX_AVOIDABLE_DISAGREEMENT) {
            return Err(format!("shows a time that is {apart:?} from its host's"));
        }
        Ok(())
    }

    fn check_error(&self, tab: TabId, limit: Duration) -> Result<(), String> {
        let Some(time) = self.time_of(tab) else { return Ok(()) };
        let error = time.abs_diff(true_time(self.scene.env.now()));
        if self.devices[tab.index()].remembered_offset_ms.is_some() && error > limit {
            return Err(format!("has measured the time, and is off by {error:?}"));
        }
        Ok(())
    }

    fn time_of(&self, tab: TabId) -> Option<Duration> {
        let page = &self.scene.tabs[tab];
        Some(page.running()?.now(page.local(self.scene.env.now())))
    }
}
