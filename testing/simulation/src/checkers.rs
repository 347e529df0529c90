//! The checkers read the [`Scene`] and return the first violation that they find. Each checker has private state, in
//! which it remembers what it saw at earlier steps.

mod agreement;
mod announcements;
mod clocks;
mod forgeries;
mod input;
mod messages;
mod order;
mod refusals;
mod results;
mod stages;
mod step;
mod succession;
mod twists;

pub(crate) use agreement::Convergence;
pub(crate) use input::BeforeInput;
pub(crate) use twists::TwistedPresses;

use game::{GameEvent, Session};
use seesaw_proof::key::Statement;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::peer::Channel;
use seesaw_room::{Connection, Ending, LinkId};

use crate::ids::TabId;
use crate::report::Tally;
use crate::scene::Scene;
use crate::time::Moment;
use crate::violation::Violation;

use agreement::AgreementChecker;
use announcements::AnnouncementChecker;
use clocks::ClockChecker;
use forgeries::ForgeryChecker;
use messages::MessageChecker;
use order::OrderChecker;
use refusals::RefusalChecker;
use results::ResultChecker;
use stages::StageChecker;
use step::StepChecker;
use succession::SuccessionChecker;

/// All checkers of a run.
#[derive(Debug)]
pub(crate) struct Checkers {
    steps: StepChecker,
    succession: SuccessionChecker,
    stages: StageChecker,
    results: ResultChecker,
    announcements: AnnouncementChecker,
    messages: MessageChecker,
    order: OrderChecker,
    refusals: RefusalChecker,
    clocks: ClockChecker,
    forgeries: ForgeryChecker,
    agreement: AgreementChecker,
}

impl Checkers {
    pub(crate) fn new(tabs: usize) -> Self {
        Self {
            steps: StepChecker::new(tabs),
            succession: SuccessionChecker::default(),
            stages: StageChecker::new(tabs),
            results: ResultChecker::default(),
            announcements: AnnouncementChecker::default(),
            messages: MessageChecker::new(tabs),
            order: OrderChecker::default(),
            refusals: RefusalChecker::default(),
            clocks: ClockChecker::new(tabs),
            forgeries: ForgeryChecker::default(),
            agreement: AgreementChecker::default(),
        }
    }

    /// A page was opened: its session must hold what the tab's last page had saved.
    pub(crate) fn page_opened(&mut self, scene: &Scene, tab: TabId) -> Result<(), Violation> {
        self.stages.forget(tab);
        self.messages.page_opened(tab);
        self.succession.page_opened(scene, tab);
        self.announcements.page_opened(scene, tab)?;
        self.steps.page_opened(scene, tab)
    }

    /// The session in `tab` holds nothing of what it held before.
    pub(crate) fn forget(&mut self, tab: TabId) {
        self.steps.forget(tab);
        self.announcements.forget(tab);
        self.stages.forget(tab);
    }

    /// A session has handled an input.
    pub(crate) fn step(&mut self, scene: &Scene, tab: TabId) -> Result<(), Violation> {
        self.forgeries.note_seal(&scene.tabs[tab], scene.env.now());
        self.steps.check(scene, tab)?;
        self.stages.check(scene, tab)?;
        if shows_own_removal(scene, tab) {
            self.announcements.note_end(tab);
            return Ok(());
        }
        self.results.check(scene, tab)?;
        self.announcements.check(scene, tab)
    }

    /// The user of a session orders the removal of a player.
    pub(crate) fn removes(&mut self, session: &Session, player: PlayerId) {
        self.announcements.note_removal(session, player);
    }

    /// The session in `tab` sends a message.
    pub(crate) fn sends(
        &mut self,
        scene: &Scene,
        tab: TabId,
        link: LinkId,
        channel: Channel,
        bytes: &[u8],
    ) -> Result<(), Violation> {
        if channel == Channel::Live {
            self.clocks.note_sent(scene.env.now(), tab, bytes);
        } else if !scene.tabs[tab].is_byzantine() {
            self.order.note_sent(&scene.tabs[tab], link, bytes);
            self.results.note_sent(&scene.tabs[tab], bytes);
        }
        self.stages.note_sent(scene.tabs[tab].replica(), bytes);
        self.messages.check(scene, tab, link, bytes)
    }

    /// The session in `tab` gets a message.
    pub(crate) fn receives(
        &mut self,
        scene: &Scene,
        tab: TabId,
        link: LinkId,
        channel: Channel,
        bytes: &[u8],
    ) -> Result<(), Violation> {
        if channel == Channel::Control {
            self.stages.note_received(&scene.tabs[tab], link, bytes);
            self.steps.note_received(scene, tab, link, bytes);
            self.results.note_received(tab, bytes);
            self.agreement.note_received(scene.env.now(), &scene.tabs[tab], bytes);
            return self.order.check(&scene.tabs[tab], link, bytes);
        }
        self.clocks.note_received(scene, tab, link, bytes);
        Ok(())
    }

    /// A player's session asks for its signature of a statement.
    pub(crate) fn signs(&mut self, player: PlayerId, statement: Statement) {
        self.steps.note_signed(player, statement);
    }

    /// The session in `tab` reported an event.
    pub(crate) fn event(
        &mut self,
        scene: &Scene,
        tab: TabId,
        event: &GameEvent,
    ) -> Result<(), Violation> {
        self.refusals.check(scene, tab, event)
    }

    /// Counts the terms, and compares all clocks. To be called ten times a second.
    pub(crate) fn terms_and_clocks(&mut self, scene: &Scene) -> Result<(), Violation> {
        self.succession.check(scene, self.steps.terms())?;
        self.clocks.check(scene, |tab| self.steps.host_known_since(tab))
    }

    /// Checks that no honest session holds what cannot be. To be called once a second.
    pub(crate) fn forgeries(&self, scene: &Scene) -> Result<(), Violation> {
        self.forgeries.check(scene)
    }

    /// Whether it is time for the byzantine players to disappear: no fault is active, and all
    /// honest players are at the podium of the last match.
    pub(crate) fn all_finished(&self, scene: &Scene, healed_at: Moment) -> bool {
        AgreementChecker::all_finished(scene, healed_at)
    }

    /// A host gave its place to another player.
    pub(crate) fn host_handed_over(&mut self, now: Moment) {
        self.agreement.host_handed_over(now);
    }

    /// A byzantine player has disappeared. Honest players need some time to notice, after its last message has arrived.
    pub(crate) fn byzantine_player_left(&mut self, last_message_at: Moment) {
        self.agreement.byzantine_player_left(last_message_at);
    }

    /// Whether all honest players agree. To be called ten times a second; no fault has been active
    /// since `healed_at`. It is a violation if they do not agree in time.
    pub(crate) fn agreement(
        &mut self,
        scene: &Scene,
        healed_at: Moment,
    ) -> Result<Convergence, Violation> {
        self.agreement.check(scene, healed_at, &self.clocks)
    }

    /// The checkers' share of the tally.
    pub(crate) fn tally(&self) -> Tally {
        Tally {
            terms: self.steps.terms(),
            links: self.steps.max_links(),
            refused: self.refusals.count(),
            agreement_ms: self.agreement.agreement_ms(),
            destroyed: self.agreement.destroyed(),
            contradicted: self.agreement.contradicted(),
            ..Tally::default()
        }
    }
}

/// Whether the page in `tab` shows that its player was removed, and so no result, whatever its last step has merged.
fn shows_own_removal(scene: &Scene, tab: TabId) -> bool {
    let page = &scene.tabs[tab];
    let Some(session) = page.session() else { return false };
    // Only a session that has stopped is worth the cost of a snapshot.
    session.next_wake().is_none()
        && session.snapshot(page.local(scene.env.now())).connection
            == Connection::Ended(Ending::Removed)
}
