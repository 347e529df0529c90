//! A browser tab on a machine of its own: its page with the session, the data that pages save for
//! the next page, and whether its player is still in the game.

use core::time::Duration;

use game::{Action, Session};
use seesaw_proof::hash::{Purpose, hash};
use seesaw_proof::key::{PublicKey, Secret};
use seesaw_protocol::id::{PlayerId, Replica, RoomId};
use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::profile::Participation;
use seesaw_protocol::time::Instant;
use seesaw_room::engine::{Engine, Queued, Transfer};
use seesaw_room::transport::{Incoming, Transport, WebRtc};
use seesaw_room::{Config, Opening};

use crate::counts::Entry;
use crate::ids::TabId;
use crate::paths::Reach;
use crate::plan::Player;
use crate::program::Program;
use crate::time::{Clock, Moment};
use crate::workload::{Callback, Slowness, Workload};

/// How many inputs may wait for a page that does not run. A browser keeps any number, so this bound only exposes peers
/// that send far more than they need to.
const WAITING: usize = 4_096;

/// The same for each tab of a large run. A host that is stalled for 8 s keeps its links, and each guest meanwhile sends
/// it about 25 packets a second: pings, changes on both paths, and repeats of what it has not acknowledged.
const WAITING_PER_TAB: usize = 256;

/// A tab.
#[derive(Debug)]
pub(crate) struct Tab<P = Session> {
    id: TabId,
    key: PublicKey,
    player: PlayerId,
    is_byzantine: bool,
    reach: Reach,
    clock: Clock,
    page: Option<Box<Page<P>>>,
    /// How many pages have been loaded.
    lives: u16,
    secret: Secret,
    saved: Option<Saved>,
    /// How many alarms have been set.
    alarms: u64,
    /// Whether no page will be opened in it again.
    has_left: bool,
    removal: Removal,
    /// When it last sent a live message through the relay.
    relayed_at: Option<Moment>,
    /// `None` if its pages have never been slow.
    workload: Option<Workload>,
}

/// A page that is loaded.
#[derive(Debug)]
struct Page<P> {
    engine: Engine<P>,
    /// When it was loaded, by its own clock.
    loaded_at: Instant,
    activity: Activity,
    /// Inputs that arrived while the page did not run.
    inbox: Vec<Queued<Action>>,
    alarm: Option<Alarm>,
    /// Since when its own state has its player as a member of the game.
    joined_at: Option<Moment>,
}

/// The data that the last page saved for the next.
#[derive(Debug)]
struct Saved {
    bytes: Vec<u8>,
    /// The page's own counts at that time.
    counts: Vec<Entry>,
}

/// When a session is going to be woken.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Alarm {
    pub(crate) at: Moment,
    /// Tells this alarm from others of the same tab.
    pub(crate) ticket: u64,
}

/// Whether a page runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Activity {
    Running,
    /// It handles presses at once, and everything else waits.
    Stalled,
    /// Its main thread is blocked: presses wait too, until it is free.
    Blocked,
    /// It is hidden, or its machine sleeps: it gets no presses.
    Suspended,
}

/// Whether the tab's player was removed from the game.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Removal {
    None,
    /// A host removed the player, but no other tab has that in its state now.
    Ordered,
    /// The state of another tab has the player as removed.
    Known,
}

/// The result of keeping an input for a page that does not run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kept {
    /// The input waits. With it, this many inputs wait.
    Waiting(usize),
    /// Too many inputs wait already.
    Overflow,
    /// No page is open.
    NoPage,
}

impl<P: Program> Tab<P> {
    pub(crate) fn new(id: TabId, plan: &Player, game: RoomId, key: PublicKey) -> Self {
        Self {
            id,
            key,
            player: PlayerId::of(game, key),
            is_byzantine: plan.is_byzantine,
            reach: plan.reach,
            clock: plan.clock,
            page: None,
            lives: 0,
            secret: secret(key, 0),
            saved: None,
            alarms: 0,
            has_left: false,
            removal: Removal::None,
            relayed_at: None,
            workload: None,
        }
    }

    pub(crate) const fn id(&self) -> TabId {
        self.id
    }

    pub(crate) const fn player(&self) -> PlayerId {
        self.player
    }

    /// The public key of its player, one of [`seesaw_proof::ideal`].
    pub(crate) const fn key(&self) -> PublicKey {
        self.key
    }

    /// The secret of the last page's session.
    pub(crate) const fn secret(&self) -> &Secret {
        &self.secret
    }

    pub(crate) const fn is_byzantine(&self) -> bool {
        self.is_byzantine
    }

    pub(crate) const fn reach(&self) -> Reach {
        self.reach
    }

    /// How many pages have been loaded.
    pub(crate) const fn lives(&self) -> u16 {
        self.lives
    }

    /// The replica of the last page.
    pub(crate) fn replica(&self) -> Replica {
        Replica { player: self.player, incarnation: self.lives.saturating_sub(1) }
    }

    /// The reading of its machine's clock.
    pub(crate) fn local(&self, now: Moment) -> Instant {
        self.clock.local(now)
    }

    pub(crate) const fn workload(&self) -> Option<&Workload> {
        self.workload.as_ref()
    }

    pub(crate) const fn workload_mut(&mut self) -> Option<&mut Workload> {
        self.workload.as_mut()
    }

    pub(crate) fn set_slowness(&mut self, slowness: Slowness) {
        self.workload.get_or_insert_default().set_slowness(slowness);
    }

    /// The clock of its machine stood still for this long.
    pub(crate) fn hold_clock(&mut self, span: Duration) {
        self.clock.stood_still += span;
    }
}

/// The page.
impl<P: Program> Tab<P> {
    /// The configuration of the next page's session.
    pub(crate) fn next_config(
        &mut self,
        invitation: Invitation,
        seed: u64,
        spectates: bool,
    ) -> Config {
        let tab = self.id;
        let incarnation = self.lives;
        self.lives += 1;
        let mut profile = profile(tab);
        if spectates {
            profile.participation = Participation::Spectator;
        }
        self.secret = secret(self.key, seed);
        let first = tab.index() == 0 && incarnation == 0;
        Config {
            invitation,
            key: self.key,
            incarnation,
            token: format!("secret of {tab}"),
            profile,
            opening: if first { Opening::Create } else { Opening::Join },
            saved: self.saved.as_ref().map(|saved| saved.bytes.clone()),
            saved_age: Duration::ZERO,
            seed,
            secret: self.secret.clone(),
        }
    }

    pub(crate) fn open(&mut self, config: Config, now: Moment) {
        self.open_with(config, now, P::start);
    }

    pub(crate) fn open_with(
        &mut self,
        config: Config,
        now: Moment,
        start: impl FnOnce(Config, Instant) -> P,
    ) {
        let webrtc =
            if self.reach == Reach::WithoutWebRtc { WebRtc::Missing } else { WebRtc::Available };
        let transport = Transport::new(&config, webrtc);
        self.page = Some(Box::new(Page {
            engine: Engine::new(start(config, self.local(now)), Some(transport)),
            loaded_at: self.local(now),
            activity: Activity::Running,
            inbox: Vec::new(),
            alarm: None,
            joined_at: None,
        }));
    }

    /// Drops the page. Returns whether there was one.
    pub(crate) fn close(&mut self) -> bool {
        if let Some(workload) = &mut self.workload {
            workload.take_backlog();
        }
        self.page.take().is_some()
    }

    /// The session of the page, whether the page runs or not.
    pub(crate) fn session(&self) -> Option<&P> {
        self.page.as_ref().map(|page| page.engine.session())
    }

    #[inline]
    pub(crate) fn session_mut(&mut self) -> Option<&mut P> {
        self.page.as_mut().map(|page| page.engine.session_mut())
    }

    /// The session, if its page runs.
    pub(crate) fn running(&self) -> Option<&P> {
        let running = self.page.as_ref().filter(|page| page.activity == Activity::Running);
        running.map(|page| page.engine.session())
    }

    pub(crate) fn transport(&self) -> Option<&Transport> {
        self.page.as_ref()?.engine.transport()
    }

    /// Hands the engine what has happened.
    pub(crate) fn handle_incoming(&mut self, now: Moment, incoming: Incoming) {
        let local = self.local(now);
        let is_lost =
            matches!(&incoming, Incoming::Input(input) if !self.reach.lets_through(input));
        if !is_lost && let Some(page) = &mut self.page {
            page.engine.handle_input(local, incoming);
        }
    }

    /// Lets the user act on the session, at the time of the tab's machine.
    pub(crate) fn act<T>(
        &mut self,
        now: Moment,
        act: impl FnOnce(&mut P, Instant) -> T,
    ) -> Option<T> {
        let local = self.local(now);
        Some(self.page.as_mut()?.engine.act(local, |session| act(session, local)))
    }

    #[inline]
    pub(crate) fn poll_transfer(&mut self) -> Option<Transfer<P::Event>> {
        self.page.as_mut()?.engine.poll_transfer()
    }

    /// Completes a transfer between the session and its transport.
    #[inline]
    pub(crate) fn complete(&mut self, now: Moment, transfer: Transfer<P::Event>) {
        let local = self.local(now);
        let task = self.page.as_mut().and_then(|page| page.engine.complete(local, transfer));
        assert!(task.is_none(), "the shell keeps its own tasks");
    }

    pub(crate) const fn note_relayed(&mut self, now: Moment) {
        self.relayed_at = Some(now);
    }

    pub(crate) const fn relayed_at(&self) -> Option<Moment> {
        self.relayed_at
    }

    /// Keeps the bytes that the page saved, together with the counts that it held then.
    pub(crate) fn save(&mut self, bytes: Vec<u8>) {
        let Some(page) = &self.page else { return };
        self.saved = Some(Saved { bytes, counts: page.engine.session().saved_counts() });
    }

    /// The counts that the last page saved, its own only.
    pub(crate) fn saved_counts(&self) -> &[Entry] {
        self.saved.as_ref().map_or(&[], |saved| &saved.counts)
    }

    /// Notes the time at which the page's own state first has the player as a member.
    pub(crate) fn note_membership(&mut self, now: Moment) {
        let Some(page) = &mut self.page else { return };
        if page.joined_at.is_none() && page.engine.session().room_state().is_member(self.player) {
            page.joined_at = Some(now);
        }
    }

    /// Since when the page's own state has the player as a member.
    pub(crate) fn joined_at(&self) -> Option<Moment> {
        self.page.as_ref()?.joined_at
    }

    /// When the open page was loaded, by its own clock.
    pub(crate) fn loaded_at(&self) -> Option<Instant> {
        Some(self.page.as_ref()?.loaded_at)
    }
}

/// Pages that do not run for a while.
impl<P: Program> Tab<P> {
    /// Keeps an input until the page runs again, as its browser does. The run has so many `tabs`.
    pub(crate) fn keep(&mut self, input: Queued<Action>, tabs: usize) -> Kept {
        let Some(page) = &mut self.page else { return Kept::NoPage };
        if page.inbox.len() >= WAITING.max(WAITING_PER_TAB * tabs) {
            return Kept::Overflow;
        }
        page.inbox.push(input);
        Kept::Waiting(page.inbox.len())
    }

    /// Whether the page gets key presses, now or once it runs again.
    pub(crate) fn gets_keys(&self) -> bool {
        self.page.as_ref().is_some_and(|page| page.activity != Activity::Suspended)
    }

    pub(crate) fn is_stalled(&self) -> bool {
        self.page.as_ref().is_some_and(|page| page.activity == Activity::Stalled)
    }

    /// The page stops running. The backlog of a slow page waits with the inputs that arrive from now on.
    pub(crate) fn stop_running(&mut self, activity: Activity) {
        let Some(page) = &mut self.page else { return };
        page.activity = activity;
        let Some(workload) = &mut self.workload else { return };
        for callback in workload.take_backlog() {
            match callback {
                Callback::Incoming(incoming) => page.inbox.push(Queued::Incoming(incoming)),
                // The page gets a tick when it runs again.
                Callback::Alarm { .. } => page.alarm = None,
            }
        }
    }

    /// The page runs again. Returns the inputs that arrived meanwhile, with key
    /// presses first, as in browsers.
    pub(crate) fn run_again(&mut self) -> Option<Vec<Queued<Action>>> {
        let page = self.page.as_mut()?;
        page.activity = Activity::Running;
        let mut inbox = core::mem::take(&mut page.inbox);
        inbox.sort_by_key(|input| !matches!(input, Queued::Action(Action::Press { .. })));
        Some(inbox)
    }

    /// Sets the alarm for when the session wants to be woken. An earlier alarm stays: when it goes
    /// off too early, the alarm is set again. Returns the alarm, if it is new.
    pub(crate) fn set_alarm(
        &mut self,
        now: Moment,
        late: impl FnOnce() -> Duration,
    ) -> Option<Alarm> {
        let page = self.page.as_mut()?;
        let Some(due) = page.engine.next_wake() else {
            page.alarm = None;
            return None;
        };
        let due = self.clock.moment(due).max(now);
        if page.alarm.is_some_and(|alarm| alarm.at <= due) {
            return None;
        }
        self.alarms += 1;
        page.alarm = Some(Alarm { at: due + late(), ticket: self.alarms });
        page.alarm
    }

    /// Takes out the alarm with this ticket. Returns whether it was set and the page runs.
    pub(crate) fn take_alarm(&mut self, ticket: u64) -> bool {
        let Some(page) = &mut self.page else { return false };
        if page.alarm.is_none_or(|alarm| alarm.ticket != ticket) {
            return false;
        }
        page.alarm = None;
        page.activity == Activity::Running
    }

    /// Whether the session wants to be woken later than now.
    pub(crate) fn wakes_later(&self, now: Moment) -> bool {
        let due = self.page.as_ref().and_then(|page| page.engine.next_wake());
        due.is_some_and(|due| self.clock.moment(due) > now)
    }
}

/// Players who are no longer in the game.
impl<P: Program> Tab<P> {
    /// No page will be opened in this tab again, unless its user [comes back](Self::come_back).
    pub(crate) fn leave(&mut self) {
        self.has_left = true;
    }

    /// The user comes back on another day.
    pub(crate) const fn come_back(&mut self) {
        self.has_left = false;
    }

    /// The next page has this key, and no saved session. Another key makes it another player.
    pub(crate) fn start_afresh(&mut self, game: RoomId, key: PublicKey) {
        self.key = key;
        self.player = PlayerId::of(game, key);
        self.saved = None;
    }

    pub(crate) const fn has_left(&self) -> bool {
        self.has_left
    }

    /// A host removes the player.
    pub(crate) fn order_removal(&mut self) {
        self.removal = Removal::Ordered;
    }

    /// Whether a host has ever removed the player.
    pub(crate) fn removal_was_ordered(&self) -> bool {
        self.removal != Removal::None
    }

    /// Notes whether the state of another tab has the player as removed.
    pub(crate) fn set_removal_known(&mut self, known: bool) {
        self.removal = if known { Removal::Known } else { Removal::Ordered };
    }

    /// Whether the state of another tab has the player as removed.
    pub(crate) fn is_removed(&self) -> bool {
        self.removal == Removal::Known
    }

    /// Whether its player is honest and is to be in the game at the end.
    pub(crate) fn stays(&self) -> bool {
        !self.has_left && !self.is_removed() && !self.is_byzantine
    }
}

/// The name and colour of the player in a tab.
pub(crate) fn profile(tab: TabId) -> seesaw_protocol::profile::Profile {
    let colour = u8::try_from(tab.index()).unwrap_or(0);
    seesaw_room::profile(&format!("player {tab}"), colour).expect("a visible name")
}

/// The random bytes of one page.
fn secret(key: PublicKey, seed: u64) -> Secret {
    Secret(hash(Purpose::Ideal, &[b"secret", key.as_bytes(), &seed.to_be_bytes()]))
}
