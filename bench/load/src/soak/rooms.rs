//! The soak test's use of kept rooms.

use anyhow::{Result, ensure};
use seesaw_protocol::kept::{Piece, PieceId, ROUTE, Request, Response};

use super::target::Target;
use crate::rooms::spread;

/// Their number is a multiple of the number of clients, so no two clients edit one room.
pub(super) const SMALL: Rooms = Rooms { count: 200, bytes: 10_000 };

pub(super) const LARGE: Rooms = Rooms { count: 1, bytes: 1_200_000 };

/// Some rooms, each with one piece of the same size. Visitors open them in turn.
#[derive(Clone, Copy)]
pub(super) struct Rooms {
    count: u32,
    bytes: usize,
}

impl Rooms {
    pub(super) async fn create(self, target: &Target) -> Result<()> {
        for visitor in 0..self.count {
            let request = Request { add: Some(self.piece(u32::MAX)), ..Request::default() };
            self.ask(target, visitor, &request).await?;
        }
        Ok(())
    }

    /// Downloads a room as a new visitor does, and returns the id of its piece.
    pub(super) async fn visit(self, target: &Target, visitor: u32) -> Result<PieceId> {
        let pieces = self.ask(target, visitor, &Request::default()).await?;
        let lengths: Vec<_> = pieces.iter().map(|piece| piece.bytes.len()).collect();
        ensure!(lengths == [self.bytes], "the room has pieces of {lengths:?} bytes");
        Ok(pieces[0].id)
    }

    /// Replaces a room's piece, as a page does when it compacts the room.
    pub(super) async fn edit(self, target: &Target, visitor: u32) -> Result<()> {
        let old = self.visit(target, visitor).await?;
        let request =
            Request { known: vec![old], add: Some(self.piece(visitor)), delete: vec![old] };
        self.ask(target, visitor, &request).await?;
        Ok(())
    }

    fn piece(self, number: u32) -> Piece {
        Piece { id: spread(number), bytes: vec![7; self.bytes] }
    }

    async fn ask(self, target: &Target, visitor: u32, request: &Request) -> Result<Vec<Piece>> {
        let body = request.encode(&spread(visitor % self.count));
        let response = target.send(visitor, target.request("POST", ROUTE), &body).await?;
        let Response { pieces, refusal, .. } = Response::decode(&response.body)?;
        ensure!(refusal.is_none(), "the server refuses: {refusal:?}");
        Ok(pieces)
    }
}
