//! What the simulated browsers need to know of the session in a page.

use core::fmt::Debug;

use game::Session;
use seesaw_protocol::id::Replica;
use seesaw_protocol::time::Instant;
use seesaw_room::engine::Driven;
use seesaw_room::{Config, RoomState};

use crate::counts::{Entry, counts_of};
use crate::ledger::Ledger;

/// A session that runs in a tab: that of the game, or one with a [shared state](crate::shared).
pub(crate) trait Program: Driven<Event: Debug> + Debug {
    /// The record of what the users have really done.
    type Ledger: Debug + Default;

    fn start(config: Config, now: Instant) -> Self;

    fn is_host(&self) -> bool;

    fn room_state(&self) -> &RoomState;

    /// From now on, those changes of a replica and of its earlier incarnations may be lost that no other page has.
    fn destroy(ledger: &mut Self::Ledger, last: Replica);

    /// The page's own counts that a save at this moment brings back, if it plays the game.
    fn saved_counts(&self) -> Vec<Entry> {
        Vec::new()
    }
}

impl Program for Session {
    type Ledger = Ledger;

    fn start(config: Config, now: Instant) -> Self {
        Self::new(config, now)
    }

    fn is_host(&self) -> bool {
        self.is_host()
    }

    fn room_state(&self) -> &RoomState {
        self.state().room()
    }

    fn destroy(ledger: &mut Ledger, last: Replica) {
        ledger.destroy(last);
    }

    fn saved_counts(&self) -> Vec<Entry> {
        counts_of(self, self.replica()).collect()
    }
}
