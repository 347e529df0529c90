//! The moves of rooms between the file and the stream in an operator's life, and the rules that they must keep.

use std::collections::BTreeSet;
use std::fs;

use seesaw_protocol::kept::PieceId;

use super::nights::JOBS;
use super::{Life, ROOMS};

/// A stream that the operator has kept after a move back to the file.
pub(super) struct LeftStream {
    pieces: BTreeSet<PieceId>,
    /// Whether anything has happened since that can change the file's rooms.
    pub(super) may_be_outdated: bool,
}

/// The ways out that a node offers when it refuses its file.
#[derive(Clone, Copy, Debug)]
enum Way {
    MoveAside,
    Merge,
    DeleteStream,
}

impl Life {
    /// Moves the rooms to NATS or back, as the manual says.
    pub(super) async fn move_rooms(&mut self) {
        if self.is_on_stream {
            self.move_back().await;
            self.delete_stream().await;
        } else if self.bus.is_some() {
            self.move_to_stream().await;
        }
    }

    /// Moves the rooms to the file, and keeps the stream.
    pub(super) async fn move_back(&mut self) {
        let pieces = self.served_pieces().await;
        self.stop().await;
        self.succeed(&format!("rooms back-up {} moving", self.store())).await;
        let said = self.restore_to_file("moving").await;
        assert!(!said.contains("warning"), "a new backup gets a warning: {:?}", self.story);
        fs::remove_file(self.folder.path("moving")).expect("it exists");
        self.is_on_stream = false;
        self.left = Some(LeftStream { pieces, may_be_outdated: false });
    }

    /// Moves back with the nightly backup, and afterwards adds a new backup of the stream.
    pub(super) async fn move_back_with_nightly_backup(&mut self) {
        if !self.folder.path("rooms").exists() {
            return;
        }
        self.running().await;
        self.stop().await;
        self.succeed(&format!("rooms back-up {} moving", self.store())).await;
        let restored = self.pieces_of("rooms");

        let said = self.restore_to_file("rooms").await;

        let missing = &(&self.moved_pieces - &restored) - &self.deleted;
        let warns = said.contains("older than the move");
        if !missing.is_empty() {
            let names_file = said.contains("restore data/rooms.moved");
            assert!(warns && names_file, "rooms are missing in silence: {said}: {:?}", self.story);
        }
        if self.has_backup_since_move {
            assert!(!warns, "a backup of the stream gets a warning: {:?}", self.story);
        }
        self.restore_to_file("moving").await;
        fs::remove_file(self.folder.path("moving")).expect("it exists");
        self.buried = &self.buried - &restored;
        self.unseen.remove("rooms");
        self.is_on_stream = false;
        self.delete_stream().await;
    }

    /// Runs a nightly job that still has `--nats` after a move back.
    pub(super) async fn back_up_left_stream(&mut self) {
        let Some(LeftStream { may_be_outdated, .. }) = self.left else { return };
        let nats = self.bus.as_ref().expect("it has the stream").nats.address;
        let job = format!("rooms back-up --nats={nats} --keep-rooms=data/rooms forgotten");

        if let Err(error) = self.run(&job).await {
            assert!(may_be_outdated, "a sound stream is refused: {error}: {:?}", self.story);
            assert!(error.contains("without `--nats`"), "{error}: {:?}", self.story);
            return;
        }

        let served = self.served_pieces().await;
        assert!(self.pieces_of("forgotten") == served, "a dead stream is copied: {:?}", self.story);
        fs::remove_file(self.folder.path("forgotten")).expect("it exists");
    }

    async fn move_to_stream(&mut self) {
        self.moved_pieces = self.served_pieces().await;
        self.has_backup_since_move = false;
        self.stop().await;
        self.is_on_stream = true;
        let left = self.left.take();
        let Err(error) = self.try_start().await else { return };

        let Some(left) = left.filter(|left| left.may_be_outdated) else {
            panic!("a sound file is refused: {error}: {:?}", self.story)
        };
        let way = [Way::MoveAside, Way::Merge, Way::DeleteStream][usize::from(self.throw(3))];
        self.story.push(format!("the file is refused, {way:?}"));
        match way {
            Way::MoveAside => {
                fs::remove_file(self.folder.path("data/rooms")).expect("it exists");
                self.moved_pieces.clear();
                self.unseen.extend(JOBS);
                self.buried = &self.buried - &left.pieces;
            }
            Way::Merge => {
                self.succeed(&format!("rooms restore {} data/rooms", self.store())).await;
                self.buried = &self.buried - &left.pieces;
            }
            Way::DeleteStream => self.delete_stream().await,
        }
        self.running().await;
    }

    /// Returns all that the command prints.
    async fn restore_to_file(&self, backup: &str) -> String {
        let words = format!("rooms restore --keep-rooms=data/rooms {backup} 2>&1");
        self.run(&words).await.unwrap_or_else(|_| panic!("{words}: {:?}", self.story))
    }

    pub(super) async fn served_pieces(&mut self) -> BTreeSet<PieceId> {
        let mut pieces = BTreeSet::new();
        for room in 0..ROOMS {
            pieces.extend(self.running().await.read(room).await.iter().map(|piece| piece.id));
        }
        pieces
    }
}
