//! The result of a round against bots or a ghost, which a tab keeps while it shows that result. A practice has no saved
//! session, so without this a reload would start a round that nobody has asked for.

use crate::browser::address;
use crate::browser::storage::Memory;
use crate::view_model::{FinishedRound, Route};

/// The value is the fragment of the page's address, a line break, and the text form of the round.
const KEY: &str = "seesaw.solo-result";

/// Keeps a result. A host's practice in front of a lobby is not kept, because a reload leads back to that lobby.
pub(crate) fn keep(round: &FinishedRound) {
    if let route @ (Route::Practice | Route::Challenge(_)) = address::route() {
        Memory::Tab.save(KEY, &format!("{}\n{}", route.to_fragment(), round.encode()));
    }
}

/// The result that was kept at the page's address.
pub(crate) fn kept() -> Option<FinishedRound> {
    let text = Memory::Tab.load(KEY)?;
    let (fragment, round) = text.split_once('\n')?;
    if fragment != address::route().to_fragment() {
        return None;
    }
    FinishedRound::decode(round)
}

pub(crate) fn forget() {
    Memory::Tab.forget(KEY);
}
