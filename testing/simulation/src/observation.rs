//! Observing a run from outside: after each change of a tab, [`run_observed`](crate::run_observed)
//! calls an observer with an [`Observation`], through which it can read every tab and its session.
//! The observer gets shared references only and cannot change the run: an observed run has the same
//! trace as one without an observer.

use game::Session;
use seesaw_protocol::id::PlayerId;

use crate::ids::TabId;
use crate::scene::Scene;
use crate::tab::Tab;
use crate::time::Moment;

/// A function that looks at each change of a run.
pub(crate) type Observer<'o> = &'o mut dyn FnMut(&Observation<'_>);

/// The kinds of changes of a tab.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    /// A page was opened in it: its session is new.
    Opened,
    /// Its session handled one input, and has given all resulting commands.
    Stepped,
    /// As [`Self::Stepped`], with an input that may have released messages which waited for a
    /// verification. The session has then handled all of them.
    Released,
    /// Its page was closed or crashed: it has no session until a page is opened again.
    Closed,
}

/// The simulated world right after one tab changed.
#[derive(Debug)]
pub struct Observation<'a> {
    scene: &'a Scene,
    changed: TabId,
    change: Change,
}

impl<'a> Observation<'a> {
    pub(crate) const fn new(scene: &'a Scene, changed: TabId, change: Change) -> Self {
        Self { scene, changed, change }
    }

    pub(crate) const fn scene(&self) -> &'a Scene {
        self.scene
    }

    /// The present, in simulated time.
    #[must_use]
    pub const fn now(&self) -> Moment {
        self.scene.env.now()
    }

    /// The index of the tab that changed, and what happened to it. No other tab has changed since
    /// the previous observation.
    #[must_use]
    pub const fn changed(&self) -> (usize, Change) {
        (self.changed.index(), self.change)
    }

    /// Every tab, by its index. The number of tabs never changes during a run.
    pub fn tabs(&self) -> impl ExactSizeIterator<Item = TabView<'a>> {
        self.scene.tabs.iter().map(|tab| TabView { tab })
    }
}

/// A tab as an observer sees it.
#[derive(Clone, Copy, Debug)]
pub struct TabView<'a> {
    tab: &'a Tab,
}

impl<'a> TabView<'a> {
    /// The player in this tab: the same for all pages that are opened in it one after another.
    #[must_use]
    pub const fn player(&self) -> PlayerId {
        self.tab.player()
    }

    /// The session of the page that is open, if one is. The session of a suspended page handles no
    /// input until the page runs again.
    #[must_use]
    pub fn session(&self) -> Option<&'a Session> {
        self.tab.session()
    }

    /// Whether a page is open and runs.
    #[must_use]
    pub fn is_running(&self) -> bool {
        self.tab.running().is_some()
    }

    /// Whether the player in this tab is byzantine, which means that it also sends messages that
    /// break the protocol. Its own session keeps the rules.
    #[must_use]
    pub const fn is_byzantine(&self) -> bool {
        self.tab.is_byzantine()
    }
}
