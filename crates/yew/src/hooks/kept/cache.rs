//! Copies of the server's pieces on the device, so that a page downloads only the pieces that are new.
//!
//! The cache is invisible to the session. The cached pieces are added to the server's first response, if the server
//! confirms that it still has them. So a cache that fails or is out of date costs only a download.

use core::mem::take;

use seesaw_protocol::id::RoomId;
use seesaw_protocol::kept::{PIECES, Piece, PieceId, Request, Response};
use seesaw_room::shared::Store;

use super::database;

/// A smaller piece is not worth an IndexedDB transaction, and is not cached. A room has at most about 32 such pieces,
/// among them the one that each tick or typed letter replaces.
const MIN_PIECE_BYTES: usize = 600;

pub(super) struct Cache {
    room: RoomId,
    /// The cached pieces that are withheld from the session until the server confirms that it still has them.
    unconfirmed: Vec<Piece>,
    /// The ids of all cached pieces.
    cached_ids: Vec<PieceId>,
}

impl Cache {
    /// Reads a room's cached pieces. If the database fails, the cache is empty.
    pub(super) async fn load(room: RoomId) -> Self {
        let read = database::exchange((room, Store::Server), &Request::default()).await;
        let mut unconfirmed = read.map_or_else(|_| Vec::new(), |response| response.pieces);
        unconfirmed.truncate(PIECES);
        Self { room, cached_ids: unconfirmed.iter().map(|piece| piece.id).collect(), unconfirmed }
    }

    /// Lists the cached pieces as known, so that the server omits them. The session itself knows no piece before its
    /// first response.
    pub(super) fn add_ids_to_request(&self, request: &mut Request) {
        request.known.extend(self.unconfirmed.iter().map(|piece| piece.id));
    }

    /// Updates the cache after an exchange: removes the pieces that the server no longer has, and adds the new ones.
    pub(super) fn store(&mut self, request: &Request, response: &Response) {
        let is_accepted = response.refusal.is_none();
        let is_gone =
            |id: &mut _| response.gone.contains(id) || (is_accepted && request.delete.contains(id));
        let delete: Vec<_> = self.cached_ids.extract_if(.., is_gone).collect();

        let uploaded = if is_accepted { request.add.as_ref() } else { None };
        let new = response.pieces.iter().chain(uploaded);
        let worthwhile = new.filter(|piece| piece.bytes.len() >= MIN_PIECE_BYTES);
        let add = Vec::from_iter(worthwhile.take(PIECES.saturating_sub(self.cached_ids.len())));
        self.cached_ids.extend(add.iter().map(|piece| piece.id));
        if !add.is_empty() || !delete.is_empty() {
            // A failed write only costs a download later. The application learns of a broken database anyway, because
            // the session's own requests to it fail too.
            let _ = database::write_without_waiting((self.room, Store::Server), add, &delete);
        }
    }

    /// Adds the cached pieces that the server still has, but has omitted because of [`Self::add_ids_to_request`]. A
    /// refusal may say nothing about which pieces are gone, so the cached pieces then wait for the next response.
    pub(super) fn complete_response(&mut self, response: &mut Response) {
        if response.refusal.is_none() {
            let copies = take(&mut self.unconfirmed).into_iter();
            response.pieces.extend(copies.filter(|piece| !response.gone.contains(&piece.id)));
        }
    }
}
