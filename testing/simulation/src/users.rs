//! The simulated users: each presses keys while a round runs, says in the pauses that it is ready, and
//! reacts. Where its tab hosts, a user also chooses the settings and, unless it is idle, goes on by
//! hand.

use core::time::Duration;

use game::gesture::{REACTIONS, Reaction};
use game::stage::{RoundId, Stage};
use game::team::Team;
use game::{
    Action, Admission, Control, Direction, Phase as Shown, PlayerSnapshot, Session, Snapshot,
};
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::profile::Participation;
use seesaw_protocol::time::RoomTime;
use seesaw_room::{Connection, Ending};

use crate::ids::TabId;
use crate::plan::Player;
use crate::scene::Scene;
use crate::tab::{self, Tab};
use crate::time::Moment;
use practice::Attention;
use practice::random::Rng;

/// How long a host waits for the other players before it starts without them.
const START_TIMEOUT: Duration = Duration::from_secs(4);

/// Users also press keys this long before the start and after the end of a round.
const EAGER: Duration = Duration::from_millis(250);

/// How long a host looks at a result or a podium before it goes on by hand.
const RESULT: Duration = Duration::from_millis(1_500);

/// How long an idle host leaves everything to the others. It is longer than they wait for it.
const IDLE: Duration = Duration::from_secs(15);

/// All users, one for each tab.
#[derive(Debug)]
pub(crate) struct Users {
    rng: Rng,
    users: Vec<User>,
}

#[derive(Debug)]
struct User {
    /// The mean time between two presses.
    pace: Duration,
    attention: Attention,
    spectates: bool,
    /// How many rounds the user has begun. Planned presses of earlier ones are dropped.
    run: u32,
    /// The round that the user plays, and when it starts.
    round: Option<(RoundId, RoomTime)>,
    /// When the user stops pressing keys.
    until: Moment,
    presses: u32,
    /// Since when the user waits for a pause to end.
    waits_since: Option<Moment>,
    /// Whether the user leaves it to the others to go on.
    is_idle: bool,
    /// Whether the user has held a pause. Each does so at most once.
    has_held: bool,
    /// Whether the user was ready and then not any more. Each changes its mind at most once, or a pause
    /// with an idle host might not end.
    has_changed_its_mind: bool,
}

/// A press that is to be planned.
#[derive(Debug)]
pub(crate) struct NextPress {
    pub(crate) after: Duration,
    pub(crate) run: u32,
}

/// The reaction of a user to what the screen shows.
#[derive(Debug)]
pub(crate) enum Decision {
    /// Uses a control of the page.
    Control(Control),
    /// Closes the page and opens it again after this span.
    Reload { after: Duration },
}

impl Users {
    pub(crate) fn new(plans: &[Player], mut rng: Rng) -> Self {
        let user = |plan: &Player| User {
            pace: plan.pace,
            attention: Attention::new(rng.clone().bits()),
            spectates: plan.spectates,
            run: 0,
            round: None,
            until: Moment::default(),
            presses: 0,
            waits_since: None,
            is_idle: rng.percent(20),
            has_held: false,
            has_changed_its_mind: false,
        };
        let users = plans.iter().map(user).collect();
        Self { rng, users }
    }

    /// Draws how long after the page is opened a user first looks at it.
    pub(crate) fn first_look(&mut self) -> Duration {
        self.rng.millis(200, 900)
    }

    /// Draws the time until a user looks at the screen again.
    pub(crate) fn next_look(&mut self) -> Duration {
        self.rng.millis(250, 700)
    }

    pub(crate) fn spectates(&self, tab: TabId) -> bool {
        self.users[tab.index()].spectates
    }

    /// A page was opened: its user has not waited for anything on it yet.
    pub(crate) fn page_opened(&mut self, tab: TabId) {
        self.users[tab.index()].waits_since = None;
    }
}

/// Pressing keys.
impl Users {
    /// When a page shows a new round, its user begins to play it. Returns the first press.
    pub(crate) fn begin_round(&mut self, tab: &Tab, now: Moment) -> Option<NextPress> {
        let session = tab.session()?;
        let record = session.state().stage()?;
        let Stage::Round { starts_at, .. } = record.stage else { return None };
        let user = &mut self.users[tab.id().index()];
        if user.round == Some((record.round, starts_at)) {
            return None;
        }
        let game = session.room_time(tab.local(now));
        let ends_at = starts_at + record.settings.round_length() + EAGER;
        user.round = Some((record.round, starts_at));
        user.run += 1;
        user.until = now + ends_at.saturating_since(game);
        let after = starts_at.saturating_since(game).saturating_sub(EAGER);
        Some(NextPress { after, run: user.run })
    }

    /// A user presses a key, unless it has stopped playing that round. Returns the press and the
    /// next one.
    pub(crate) fn press(
        &mut self,
        tab: &Tab,
        run: u32,
        now: Moment,
    ) -> Option<(Action, NextPress)> {
        let user = &mut self.users[tab.id().index()];
        if user.run != run || now > user.until || tab.has_left() {
            return None;
        }
        user.presses += 1;
        // Mostly left and right in turn.
        let deviates = self.rng.percent(12);
        let right = user.presses.is_multiple_of(2) != deviates;
        let mut direction = if right { Direction::Right } else { Direction::Left };
        let pace = u64::try_from(user.pace.as_micros()).unwrap_or(u64::MAX);
        let mut after = Duration::from_micros(self.rng.between(pace / 2, pace * 3 / 2));
        if let (Some(session), Some((_, starts_at))) = (tab.session(), user.round) {
            let since_start = session.room_time(tab.local(now)).saturating_since(starts_at);
            let rule = session.rule();
            (direction, after) = user.attention.adapt(rule, since_start, (direction, after));
            after += user.attention.wait(rule, since_start + after).unwrap_or_default();
        }
        Some((Action::Press { direction, at: tab.local(now) }, NextPress { after, run }))
    }
}

/// Looking at the screen.
impl Users {
    /// A user looks at its page and decides what to do.
    pub(crate) fn look(&mut self, scene: &Scene, tab: TabId) -> Option<Decision> {
        let now = scene.env.now();
        let page = &scene.tabs[tab];
        let session = page.running()?;
        let snapshot = || session.snapshot(page.local(now));
        if session.next_wake().is_none() {
            return self.try_again(page, snapshot().connection);
        }
        let control = self.decide(scene, tab, session, &snapshot())?;
        Some(Decision::Control(control))
    }

    /// The session has ended. Some users reload the page: those who could not join, and some of
    /// those who were removed.
    fn try_again(&mut self, page: &Tab, connection: Connection) -> Option<Decision> {
        let Connection::Ended(ending) = connection else { return None };
        let reloads = match ending {
            // A byzantine player that was refused goes on with its lies on a new page.
            _ if page.is_byzantine() => ending == Ending::Refused,
            Ending::ServerUnreachable
            | Ending::NoRoute
            | Ending::Closed
            | Ending::Uninvited
            | Ending::Refused => true,
            Ending::Removed => self.rng.percent(20),
            _ => false,
        };
        if !reloads {
            return None;
        }
        Some(Decision::Reload { after: self.rng.millis(500, 2_000) })
    }

    /// The control that a user uses, if any.
    fn decide(
        &mut self,
        scene: &Scene,
        tab: TabId,
        session: &Session,
        snapshot: &Snapshot,
    ) -> Option<Control> {
        let now = scene.env.now();
        if now < scene.plan.waits_until {
            return None;
        }
        let is_host = session.is_host() && !scene.tabs[tab].is_byzantine();
        if is_host && snapshot.is_door_closed() && self.rng.percent(40) {
            return Some(Control::Admit(Admission::Ask));
        }
        let user = &mut self.users[tab.index()];
        let next = match &snapshot.phase {
            Shown::Lobby => Control::Start,
            // A round needs two players.
            Shown::Result { .. } if snapshot.next_in.is_none() && is_left_alone(snapshot) => {
                Control::EndMatch
            }
            Shown::Result { .. } => Control::Next,
            Shown::Podium { .. } if snapshot.match_no >= scene.plan.matches => return self.react(),
            Shown::Podium { .. } if self.rng.percent(30) => Control::ToLobby,
            Shown::Podium { .. } => Control::Rematch(snapshot.settings),
            _ => {
                user.waits_since = None;
                // The counts that are on their way when a match ends are refused. In a run without faults
                // nothing is.
                let may_end = is_host && !scene.plan.faults.is_empty() && !scene.plan.is_played_out;
                return if may_end { self.host_a_round() } else { None };
            }
        };
        let waited = now.since(*user.waits_since.get_or_insert(now));
        if is_host && next == Control::Start && snapshot.settings != scene.plan.settings {
            return Some(Control::Settings(scene.plan.settings));
        }
        let connected = snapshot.players.iter().filter(|player| player.connected).count();
        let are_all_here = scene.tabs.stayers().count() <= connected || waited > START_TIMEOUT;
        if next == Control::Start && !are_all_here {
            return None;
        }
        let plays = |player: &&PlayerSnapshot| {
            player.connected && player.participation == Participation::Player
        };
        if user.spectates && snapshot.players.iter().filter(plays).count() < 2 {
            if waited <= START_TIMEOUT {
                return None;
            }
            user.spectates = false;
            return Some(Control::Profile(tab::profile(tab)));
        }
        let timeout = if user.is_idle { IDLE } else { RESULT };
        // A byzantine host may have left a long pause behind.
        let is_short = |left: Duration| left <= IDLE;
        if is_host && waited > timeout && !snapshot.next_in.is_some_and(is_short) {
            user.waits_since = None;
            return Some(next);
        }
        if scene.plan.keeps_host {
            return self.take_part(tab, snapshot);
        }
        // Players who never met and have different invitations are in different games. So a host replaces
        // the invitation only when all have heard of each other.
        let knows_all = |tab: &Tab| {
            let state = tab.session().map(Session::state);
            state.is_some_and(|state| scene.tabs.stayers().all(|tab| state.remembers(tab.player())))
        };
        let met_all = scene.tabs.stayers().all(knows_all);
        self.take_part(tab, snapshot).or_else(|| self.host_a_pause(snapshot, is_host, met_all))
    }

    /// Votes or reacts in a pause.
    fn take_part(&mut self, tab: TabId, snapshot: &Snapshot) -> Option<Control> {
        let is_ready = snapshot.player(snapshot.me).is_some_and(|me| me.ready);
        let user = &mut self.users[tab.index()];
        match self.rng.below(100) {
            0..3 if !user.has_held => {
                user.has_held = true;
                Some(Control::Hold)
            }
            3..6 if is_ready && !user.has_changed_its_mind => {
                user.has_changed_its_mind = true;
                Some(Control::Ready(false))
            }
            6..50 if !is_ready && !user.is_idle => Some(Control::Ready(true)),
            50..60 => self.react(),
            _ => None,
        }
    }

    fn react(&mut self) -> Option<Control> {
        let reaction = u8::try_from(self.rng.below(REACTIONS.into())).ok()?;
        Reaction::try_from(reaction).ok().map(Control::React)
    }

    /// In a pause a host sometimes closes the door for a while, hands over, or replaces the invitation.
    fn host_a_pause(
        &mut self,
        snapshot: &Snapshot,
        is_host: bool,
        met_all: bool,
    ) -> Option<Control> {
        let others = snapshot.players.iter().filter(|player| player.connected && !player.host);
        let others: Vec<PlayerId> = others.map(|player| player.id).collect();
        match self.rng.below(100) {
            _ if !is_host => None,
            0..2 if !others.is_empty() => Some(Control::Admit(Admission::Closed)),
            2..4 if !others.is_empty() => Some(Control::HandOver(self.rng.pick(&others))),
            4..6 if met_all => Some(Control::ReplaceInvitation),
            _ => None,
        }
    }

    /// While a round runs, a host sometimes ends the match.
    fn host_a_round(&mut self) -> Option<Control> {
        let ends_match = self.rng.below(1_000) < 3;
        ends_match.then_some(Control::EndMatch)
    }
}

/// Whether nobody else is there who plays, or nobody of the other team.
fn is_left_alone(snapshot: &Snapshot) -> bool {
    let connected = || snapshot.players.iter().filter(|player| player.connected);
    let wanting = || connected().filter(|player| player.participation == Participation::Player);
    let has_all = |team| wanting().all(|player| player.team == Some(team));
    connected().filter(|player| player.plays).count() < 2 || Team::ALL.into_iter().any(has_all)
}
