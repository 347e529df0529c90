//! Copies of the server's pieces on the device, so that a page downloads only the pieces that are new.
//!
//! The session does not know of them. It gets the copies as a part of the server's first answer, once the server has
//! confirmed that it still has those pieces. So a cache that fails or is out of date costs only a download.

use core::mem::take;

use protocol::id::RoomId;
use protocol::kept::{PIECES, Piece, PieceId, Request, Response};
use room::shared::Store;

use super::database;

/// A smaller piece, such as that of one tick, is not worth a transaction. A room has about 32 of them at most.
const LEAST_BYTES: usize = 160;

pub(super) struct Cache {
    room: RoomId,
    /// The copies that the session has not got yet.
    unconfirmed: Vec<Piece>,
    stored: Vec<PieceId>,
}

impl Cache {
    pub(super) async fn load(room: RoomId) -> Self {
        let read = database::exchange((room, Store::Server), &Request::default()).await;
        let mut unconfirmed = read.map_or_else(|_| Vec::new(), |it| it.pieces);
        unconfirmed.truncate(PIECES);
        Self { room, stored: unconfirmed.iter().map(|it| it.id).collect(), unconfirmed }
    }

    /// Until its first answer, the session itself knows no piece.
    pub(super) fn add_known(&self, request: &mut Request) {
        request.known.extend(self.unconfirmed.iter().map(|it| it.id));
    }

    /// Makes the copies follow an exchange.
    pub(super) fn store(&mut self, request: &Request, response: &Response) {
        let is_done = response.refusal.is_none();
        let is_gone =
            |id: &mut _| response.gone.contains(id) || is_done && request.delete.contains(id);
        let mut delete: Vec<_> = self.stored.extract_if(.., is_gone).collect();
        let write = |add, delete| {
            let request = Request { add, delete, ..Request::default() };
            // The device's own pieces report a storage that fails.
            let _ = database::write_at_once((self.room, Store::Server), &request);
        };
        for piece in response.pieces.iter().chain(request.add.iter().filter(|_| is_done)) {
            if piece.bytes.len() >= LEAST_BYTES && self.stored.len() < PIECES {
                self.stored.push(piece.id);
                write(Some(piece.clone()), take(&mut delete));
            }
        }
        if !delete.is_empty() {
            write(None, delete);
        }
    }

    /// Adds the pieces that the server has left out because of [`add_known`](Self::add_known).
    pub(super) fn complete(&mut self, response: &mut Response) {
        if response.refusal.is_none() {
            let copies = take(&mut self.unconfirmed).into_iter();
            response.pieces.extend(copies.filter(|it| !response.gone.contains(&it.id)));
        }
    }
}
