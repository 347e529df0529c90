//! Plans the last write of a page that may be about to close.
//!
//! A browser completes only a small request after its page has gone. That request gets, in this order:
//!
//! 1. the page's own changes, whatever their size;
//! 2. the purge of the pieces that hold what the page removed last;
//! 3. the changes of friends, who may have crashed;
//! 4. the other purges that are this page's work.

use alloc::vec::Vec;

use seesaw_protocol::kept::PieceId;

use super::index::Merged;
use super::new_piece::NewPiece;
use super::piece;
use super::plan::{Facts, Write};
use crate::shared::limits::CLOSING_REQUEST_BYTES;
use crate::shared::value::Value;

/// The most that a request has besides its lists of ids and its piece's plaintext: the access token, the piece's id,
/// the nonce, the tag and some lengths.
const ENVELOPE_BYTES: usize = 100;

/// `own` has all changes of this page that the store has not confirmed. Returns `None` if there is nothing to write.
pub(super) fn last_write<V: Value>(
    facts: &Facts<'_, V>,
    own: Option<&V::Delta>,
    last_removal: Option<&V::Delta>,
) -> Option<Write<V::Delta>> {
    let friends = facts.unsent.friends();
    let may_have_waste = own.is_some() || facts.tidying_at().is_some();
    if !may_have_waste && friends.is_none() {
        return None;
    }

    let changes = own.cloned().unwrap_or_default();
    let state = facts.stored_with(&changes);
    let mut new = NewPiece::<V>::new(&state, changes);
    let mut has_changes = own.is_some();

    if let Some(last_removal) = last_removal {
        take_what_fits(facts, &mut new, facts.outdated(last_removal));
    }

    if let Some(friends) = &friends {
        let mut larger = new.clone();
        larger.add(friends);
        if fits(facts, larger.delta(), larger.replaces()) {
            new = larger;
            has_changes = true;
        }
    }

    if may_have_waste && V::CAN_SPLIT {
        let mut outdated = Vec::from_iter(facts.outdated(&state));
        facts.keep_own_work(&mut outdated);
        take_what_fits(facts, &mut new, outdated);
    } else if may_have_waste
        && let Some(whole) = facts.replace_all(has_changes.then(|| new.delta()))
        && fits(facts, &whole.delta, &whole.replaces)
    {
        return Some(whole);
    }

    let is_purge = !new.replaces().is_empty();
    (has_changes || is_purge).then(|| Write { has_changes, is_purge, ..facts.write_piece(new) })
}

fn take_what_fits<'a, V: Value<Delta: 'a>>(
    facts: &Facts<'_, V>,
    new: &mut NewPiece<'_, V>,
    pieces: impl IntoIterator<Item = &'a Merged<V::Delta>>,
) {
    if !fits(facts, new.delta(), new.replaces()) {
        return;
    }
    for piece in pieces {
        // The estimated size of tiny values is up to three times that of their encoding.
        let mut larger = new.clone();
        let is_taken = larger.take(piece, 3 * CLOSING_REQUEST_BYTES);
        if is_taken && fits(facts, larger.delta(), larger.replaces()) {
            *new = larger;
        }
    }
}

/// Whether the request with this piece is small enough to outlive its page.
fn fits<V: Value>(facts: &Facts<'_, V>, delta: &V::Delta, replaces: &[PieceId]) -> bool {
    let ids = facts.index.len() + replaces.len() + facts.index.forged().count();
    let bytes = piece::max_len(delta) + ids * size_of::<PieceId>() + ENVELOPE_BYTES;
    bytes <= CLOSING_REQUEST_BYTES
}
