//! The nightly backups of an operator's life, and the rules that they must keep.

use std::collections::BTreeSet;
use std::fs;

use seesaw_protocol::kept::PieceId;

use super::Life;
use super::files::{self, Counts};
use crate::kept::death::{self, Death, Request};

/// The backups of the two jobs for rooms. The second job skips some nights.
pub(super) const JOBS: [&str; 2] = ["rooms", "second"];

/// What the operator does about a refused backup.
#[derive(Debug)]
enum Reaction {
    Restore,
    MoveAside,
    Ignore,
}

impl Life {
    pub(super) async fn night(&mut self) {
        self.story.push("night".to_owned());
        self.check_nothing_is_revived().await;
        self.back_up_left_stream().await;
        let [first, second] = JOBS;
        match self.throw(4) {
            0 => self.back_up_rooms_at_once().await,
            1 => {
                self.back_up_rooms(second).await;
                self.back_up_rooms(first).await;
            }
            _ => self.back_up_rooms(first).await,
        }
        self.back_up_counts().await;
    }

    /// One of the jobs is killed, unless it has ended by then.
    pub(super) async fn kill_a_backup(&mut self) {
        self.running().await;
        let job = JOBS[usize::from(self.throw(2))];
        let point = self.throw(24);
        let at = if self.throw(2) == 0 { Request::Receipt } else { Request::After(point.into()) };
        let death = Death { at, is_delivered: self.throw(3) > 0 };
        self.story.push(format!("{job} dies: {death:?}"));
        let before = self.pieces_of(job);

        let outcome = if let Some(bus) = self.bus_with_rooms() {
            death::back_up(&self.folder, bus, job, death).await
        } else {
            // The signal for an exceeded limit kills the program.
            let limit = format!("ulimit -c 0; ulimit -f {}", 1 << (point / 2));
            let script = format!("{limit}; seesaw-server {}", self.nightly(job));
            self.folder.shell(&script, []).await.ok().map(|_| Ok(()))
        };

        match outcome {
            Some(outcome) => self.judge(job, &before, outcome).await,
            None => self.check_nothing_is_lost(job, &before),
        }
    }

    async fn check_nothing_is_revived(&mut self) {
        let is_revived = !self.served_pieces().await.is_disjoint(&self.buried);
        assert!(!is_revived, "a deleted piece is served again: {:?}", self.story);
    }

    async fn back_up_rooms(&mut self, job: &'static str) {
        let before = self.pieces_of(job);
        let outcome = self.run(&self.nightly(job)).await;
        self.judge(job, &before, outcome.map(drop)).await;
    }

    async fn back_up_rooms_at_once(&mut self) {
        let before = JOBS.map(|job| self.pieces_of(job));
        let [first, second] = JOBS.map(|job| self.nightly(job));
        let (first, second) = tokio::join!(self.run(&first), self.run(&second));
        for ((job, before), outcome) in JOBS.into_iter().zip(before).zip([first, second]) {
            self.judge(job, &before, outcome.map(drop)).await;
        }
    }

    fn nightly(&self, job: &str) -> String {
        format!("rooms back-up {} --replace {job}", self.store())
    }

    /// Checks a backup of rooms that has ended by itself, and reacts to a refusal.
    async fn judge(
        &mut self,
        job: &'static str,
        before: &BTreeSet<PieceId>,
        outcome: Result<(), String>,
    ) {
        self.check_nothing_is_lost(job, before);
        let Err(error) = outcome else {
            self.unseen.remove(job);
            self.has_backup_since_move |= job == "rooms" && self.is_on_stream;
            return self.sometimes_keep(job);
        };
        assert!(self.unseen.contains(job), "a sound store is refused: {error}: {:?}", self.story);
        assert_eq!(self.pieces_of(job), *before);
        match self.react(job) {
            Reaction::Restore => self.restore_rooms(job).await,
            Reaction::MoveAside => self.move_aside(job),
            Reaction::Ignore => {}
        }
    }

    fn check_nothing_is_lost(&self, job: &str, before: &BTreeSet<PieceId>) {
        let lost = &(before - &self.pieces_of(job)) - &self.deleted;
        assert!(lost.is_empty(), "the backup {job} has lost rooms: {:?}", self.story);
        for ending in ["old", "unproven"] {
            let copy = self.folder.path(&format!("{job}.{ending}"));
            assert!(!copy.exists(), "the backup {job} could not be judged: {:?}", self.story);
        }
    }

    async fn back_up_counts(&mut self) {
        self.running().await;
        let backup = self.folder.path("counts");
        let before = Counts::of_backup(&backup);
        let outcome = self.run("counter export --store=data/counts counts").await;
        let after = Counts::of_backup(&backup);

        assert!(after.includes(&before), "the backup has lost counts: {:?}", self.story);
        let Err(error) = outcome else {
            assert_eq!(after, self.counts, "{:?}", self.story);
            self.unseen.remove("counts");
            return self.sometimes_keep("counts");
        };
        let is_sound = !self.unseen.contains("counts");
        assert!(!is_sound, "a sound store is refused: {error}: {:?}", self.story);
        assert_eq!(after, before);
        match self.react("counts") {
            Reaction::Restore => self.restore_counts().await,
            Reaction::MoveAside => self.move_aside("counts"),
            Reaction::Ignore => {}
        }
    }

    fn react(&mut self, backup: &str) -> Reaction {
        let reaction = match self.throw(4) {
            0 => Reaction::Restore,
            1 => Reaction::MoveAside,
            _ => Reaction::Ignore,
        };
        self.story.push(format!("{backup} refused, {reaction:?}"));
        reaction
    }

    fn move_aside(&mut self, backup: &str) {
        let older = self.folder.path(&format!("{backup}.older"));
        fs::rename(self.folder.path(backup), older).expect("it exists");
        self.unseen.remove(backup);
    }

    fn sometimes_keep(&mut self, backup: &str) {
        if self.throw(3) == 0 {
            let older = self.folder.path(&format!("{backup}.older"));
            fs::copy(self.folder.path(backup), older).expect("it exists");
        }
    }

    pub(super) fn pieces_of(&self, backup: &str) -> BTreeSet<PieceId> {
        files::pieces(&self.folder.path(backup)).expect("it is a backup")
    }
}
