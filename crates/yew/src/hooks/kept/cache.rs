//! Copies of the server's pieces on the device, so that a page downloads only the pieces that are new.
//!
//! The cache is invisible to the session. The cached pieces are added to the server's first response, if the server
//! confirms that it still has them. So a cache that fails or is out of date costs only a download.

use core::mem::take;

use protocol::id::RoomId;
use protocol::kept::{PIECES, Piece, PieceId, Request, Response};
use room::shared::Store;

use super::database;

/// A smaller piece, such as that of one tick, is not worth a transaction. A room has about 32 of them at most.
const MIN_PIECE_BYTES: usize = 160;

pub(super) struct Cache {
    room: RoomId,
    /// The copies that the session has not got yet.
    unconfirmed: Vec<Piece>,
    /// The ids of all cached pieces.
    stored: Vec<PieceId>,
}

impl Cache {
    /// Reads a room's cached pieces. If the database fails, the cache is empty.
    pub(super) async fn load(room: RoomId) -> Self {
        let read = database::exchange((room, Store::Server), &Request::default()).await;
        let mut unconfirmed = read.map_or_else(|_| Vec::new(), |response| response.pieces);
        unconfirmed.truncate(PIECES);
        Self { room, stored: unconfirmed.iter().map(|piece| piece.id).collect(), unconfirmed }
    }

    /// Lists the cached pieces as known, so that the server omits them. The session itself knows no piece before its
    /// first response.
    pub(super) fn add_known(&self, request: &mut Request) {
        request.known.extend(self.unconfirmed.iter().map(|piece| piece.id));
    }

    /// Updates the cache after an exchange: removes the pieces that the server no longer has, and adds the new ones.
    pub(super) fn store(&mut self, request: &Request, response: &Response) {
        let is_accepted = response.refusal.is_none();
        let is_gone =
            |id: &mut _| response.gone.contains(id) || (is_accepted && request.delete.contains(id));
        let mut delete: Vec<_> = self.stored.extract_if(.., is_gone).collect();
        let write = |add, delete| {
            let request = Request { add, delete, ..Request::default() };
            // If the storage fails, the requests for the device's own pieces report that.
            let _ = database::write_at_once((self.room, Store::Server), &request);
        };

        let uploaded = if is_accepted { request.add.as_ref() } else { None };
        for piece in response.pieces.iter().chain(uploaded) {
            if piece.bytes.len() >= MIN_PIECE_BYTES && self.stored.len() < PIECES {
                self.stored.push(piece.id);
                // The deletions share the transaction of the first write.
                write(Some(piece.clone()), take(&mut delete));
            }
        }
        if !delete.is_empty() {
            write(None, delete);
        }
    }

    /// Adds the pieces that the server has omitted because of [`add_known`](Self::add_known).
    pub(super) fn complete(&mut self, response: &mut Response) {
        if response.refusal.is_none() {
            let copies = take(&mut self.unconfirmed).into_iter();
            response.pieces.extend(copies.filter(|piece| !response.gone.contains(&piece.id)));
        }
    }
}
