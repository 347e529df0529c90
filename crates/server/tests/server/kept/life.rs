//! An operator's life, as a seeded model test against the program. Counts and rooms come, expire and are deleted. The
//! stores are lost, refilled, rolled back, moved and restored, and both backups run every night.
//!
//! No backup may lose what nobody has deleted, and no backup of a *sound* store may be refused. A store is sound unless
//! it was lost or rolled back after the last backup, and has not got that whole backup since.
//!
//! The model leaves out the two cases that `docs/OPERATING.md` names as missed. It rolls no stream back, and after a
//! rollback it counts on other counters than before.

mod files;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use seesaw_protocol::kept::{PieceId, Request};
use sha2::{Digest, Sha256};

use self::files::Counts;
use super::file::Folder;
use super::jetstream::{Bus, STREAM};
use super::{Node, piece};
use crate::support::request;

const DAYS: usize = 12;
const ROOMS: u8 = 4;

/// Each count on a counter has its own bit as its amount, so a sum shows which counts it has. This many bits fit into
/// the largest amount.
const BITS: u32 = 16;

const SECRET: &str = "0123456789abcdef";

#[derive(Clone, Copy, Debug)]
enum Event {
    Visit,
    Delete,
    Expire,
    Snapshot,
    Lose,
    RollBack,
    Move,
    Restore,
    RestoreOlder,
    RestoreHalf,
}

/// What can happen. An event that is listed twice happens twice as often.
const EVENTS: [Event; 16] = {
    use Event::{
        Delete, Expire, Lose, Move, Restore, RestoreHalf, RestoreOlder, RollBack, Snapshot, Visit,
    };
    [
        Visit,
        Visit,
        Visit,
        Visit,
        Visit,
        Delete,
        Delete,
        Expire,
        Snapshot,
        Snapshot,
        Lose,
        RollBack,
        Move,
        Restore,
        RestoreOlder,
        RestoreHalf,
    ]
};

/// The folder has the stores in `data`, a snapshot of them in `snapshot`, the backups `rooms` and `counts`, and older
/// backups with the ending `.older`.
struct Life {
    seed: u64,
    throws: u64,
    /// What has happened, for the message of a failure.
    story: Vec<String>,
    folder: Folder,
    bus: Option<Bus>,
    node: Option<Node>,
    is_on_stream: bool,
    pieces: u8,
    deleted: BTreeSet<PieceId>,
    are_rooms_sound: bool,
    /// The number of bits that each counter has used.
    bits: BTreeMap<String, u32>,
    rollbacks: u32,
    /// The counts that the store must have.
    counts: Counts,
    snapshot: Option<Counts>,
    are_counts_sound: bool,
}

impl Life {
    fn new(seed: u64) -> Self {
        let folder = Folder::new();
        fs::create_dir(folder.path("data")).expect("it is writable");
        Self {
            seed,
            throws: 0,
            story: vec![format!("seed {seed}")],
            folder,
            bus: Bus::start("", ""),
            node: None,
            is_on_stream: false,
            pieces: 0,
            deleted: BTreeSet::new(),
            are_rooms_sound: true,
            bits: BTreeMap::new(),
            rollbacks: 0,
            counts: Counts::default(),
            snapshot: None,
            are_counts_sound: true,
        }
    }

    async fn live(mut self) {
        for _ in 0..DAYS {
            for _ in 0..=self.throw(4) {
                let event = EVENTS[usize::from(self.throw(16))];
                self.story.push(format!("{event:?}"));
                self.happen(event).await;
            }
            self.story.push("night".to_owned());
            self.running().await;
            self.back_up_rooms().await;
            self.back_up_counts().await;
        }
    }

    async fn happen(&mut self, event: Event) {
        match event {
            Event::Visit => {
                for _ in 0..=self.throw(3) {
                    self.write_room().await;
                    self.count().await;
                }
            }
            Event::Delete => self.delete().await,
            Event::Expire if !self.is_on_stream => self.expire().await,
            Event::Snapshot if !self.is_on_stream => {
                self.stop().await;
                files::copy_folder(&self.folder.path("data"), &self.folder.path("snapshot"));
                self.snapshot = Some(self.counts.clone());
            }
            Event::Expire | Event::Snapshot => {}
            Event::Lose => self.lose().await,
            Event::RollBack => self.roll_back().await,
            Event::Move => self.move_rooms().await,
            Event::Restore => {
                self.restore_rooms().await;
                self.restore_counts().await;
            }
            Event::RestoreOlder => {
                self.add_rooms_of("rooms.older").await;
                self.add_counts_of("counts.older").await;
            }
            Event::RestoreHalf => self.restore_half().await,
        }
    }

    /// Adds a piece to a room, and sometimes compacts the room into that piece.
    async fn write_room(&mut self) {
        let room = self.throw(ROOMS);
        let delete = if self.throw(3) == 0 { self.doom(room).await } else { Vec::new() };
        self.pieces += 1;
        let change = Request { add: Some(piece(self.pieces, 5)), delete, known: Vec::new() };
        assert_eq!(self.running().await.ask(room, &change).await.refusal, None);
    }

    /// Returns the pieces of a room, which count as deleted from now on.
    async fn doom(&mut self, room: u8) -> Vec<PieceId> {
        let pieces = self.running().await.read(room).await;
        let ids: Vec<_> = pieces.iter().map(|piece| piece.id).collect();
        self.deleted.extend(&ids);
        ids
    }

    async fn count(&mut self) {
        let name = self.some_counter();
        let is_up = self.throw(4) > 0;
        let bits = self.bits.entry(name.clone()).or_default();
        if *bits == BITS {
            return;
        }
        let amount = 1 << *bits;
        *bits += 1;
        let verb = if is_up { "increment" } else { "decrement" };
        let path = format!("/counters/{name}/{verb}?amount={amount}");
        assert_eq!(request(self.running().await.address, "POST", &path, &[]).await.status, 200);
        self.counts.add(&name, if is_up { [amount, 0] } else { [0, amount] });
    }

    fn some_counter(&mut self) -> String {
        let page = self.throw(3);
        format!("page-{}-{page}", self.rollbacks)
    }

    /// The holders empty most rooms, and the owner retires a counter.
    async fn delete(&mut self) {
        let spared = self.throw(ROOMS);
        for room in (0..ROOMS).filter(|room| *room != spared) {
            let change = Request { delete: self.doom(room).await, ..Request::default() };
            assert_eq!(self.running().await.ask(room, &change).await.refusal, None);
        }
        let path = format!("/counters/{}", self.some_counter());
        let owner = [("Authorization", &*format!("Bearer {SECRET}"))];
        assert_eq!(
            request(self.running().await.address, "DELETE", &path, &owner).await.status,
            200
        );
    }

    /// All rooms expire together.
    async fn expire(&mut self) {
        for room in 0..ROOMS {
            self.doom(room).await;
        }
        self.stop().await;
        files::age_rooms(&self.folder.path("data/rooms")).expect("it is a store");
        for room in 0..ROOMS {
            assert_eq!(self.running().await.read(room).await, []);
        }
    }

    async fn lose(&mut self) {
        self.stop().await;
        self.delete_stream().await;
        fs::remove_dir_all(self.folder.path("data")).expect("it exists");
        fs::create_dir(self.folder.path("data")).expect("it is writable");
        self.counts = Counts::default();
        self.are_rooms_sound = false;
        self.are_counts_sound = false;
    }

    async fn roll_back(&mut self) {
        let Some(counts) = self.snapshot.clone() else { return };
        self.lose().await;
        files::copy_folder(&self.folder.path("snapshot"), &self.folder.path("data"));
        self.is_on_stream = false;
        self.counts = counts;
        self.rollbacks += 1;
    }

    /// Moves the rooms to NATS or back, as the manual says.
    async fn move_rooms(&mut self) {
        self.running().await;
        self.stop().await;
        if self.is_on_stream {
            self.succeed(&format!("rooms back-up {} moving", self.store())).await;
            self.succeed("rooms restore --keep-rooms=data/rooms moving").await;
            fs::remove_file(self.folder.path("moving")).expect("it exists");
            self.delete_stream().await;
        }
        self.is_on_stream = !self.is_on_stream && self.bus.is_some();
        self.running().await;
    }

    async fn restore_rooms(&mut self) {
        self.add_rooms_of("rooms").await;
        self.are_rooms_sound = true;
    }

    async fn restore_counts(&mut self) {
        self.add_counts_of("counts").await;
        self.are_counts_sound = true;
    }

    async fn add_rooms_of(&mut self, backup: &str) {
        if self.folder.path(backup).exists() {
            self.stop().await;
            self.succeed(&format!("rooms restore {} {backup}", self.store())).await;
        }
    }

    async fn add_counts_of(&mut self, backup: &str) {
        if self.folder.path(backup).exists() {
            self.stop().await;
            self.succeed(&format!("counter import --store=data/counts < {backup}")).await;
            self.counts.join(&Counts::of_backup(&self.folder.path(backup)));
        }
    }

    /// Restores a copy of the backup in which one room is too large, so that the command fails after adding the others.
    async fn restore_half(&mut self) {
        if fs::copy(self.folder.path("rooms"), self.folder.path("half")).is_err() {
            return;
        }
        self.running().await;
        self.stop().await;
        files::inflate_a_room(&self.folder.path("half")).expect("it is a backup");
        // The command succeeds if the store already has the piece that makes the room too large.
        if let Err(error) = self.run(&format!("rooms restore {} half", self.store())).await {
            assert!(error.contains("left out"), "{error}: {:?}", self.story);
        }
    }

    async fn back_up_rooms(&mut self) {
        let backup = self.folder.path("rooms");
        let before = files::pieces(&backup).expect("it is a backup");
        let outcome = self.run(&format!("rooms back-up {} --replace rooms", self.store())).await;
        let after = files::pieces(&backup).expect("it is a backup");

        let lost = &(&before - &after) - &self.deleted;
        assert!(lost.is_empty(), "the backup has lost rooms: {:?}", self.story);
        let Err(error) = outcome else {
            self.are_rooms_sound = true;
            return self.sometimes_keep("rooms");
        };
        assert!(!self.are_rooms_sound, "a sound store is refused: {error}: {:?}", self.story);
        assert_eq!(after, before);
        match self.react() {
            Reaction::Restore => self.restore_rooms().await,
            Reaction::MoveAside => {
                fs::rename(&backup, self.folder.path("rooms.older")).expect("it exists");
                self.are_rooms_sound = true;
            }
            Reaction::Ignore => {}
        }
    }

    async fn back_up_counts(&mut self) {
        let backup = self.folder.path("counts");
        let before = Counts::of_backup(&backup);
        let outcome = self.run("counter export --store=data/counts counts").await;
        let after = Counts::of_backup(&backup);

        assert!(after.includes(&before), "the backup has lost counts: {:?}", self.story);
        let Err(error) = outcome else {
            assert_eq!(after, self.counts, "{:?}", self.story);
            self.are_counts_sound = true;
            return self.sometimes_keep("counts");
        };
        assert!(!self.are_counts_sound, "a sound store is refused: {error}: {:?}", self.story);
        assert_eq!(after, before);
        match self.react() {
            Reaction::Restore => self.restore_counts().await,
            Reaction::MoveAside => {
                fs::rename(&backup, self.folder.path("counts.older")).expect("it exists");
                self.are_counts_sound = true;
            }
            Reaction::Ignore => {}
        }
    }

    fn react(&mut self) -> Reaction {
        let reaction = match self.throw(4) {
            0 => Reaction::Restore,
            1 => Reaction::MoveAside,
            _ => Reaction::Ignore,
        };
        self.story.push(format!("refused, {reaction:?}"));
        reaction
    }

    fn sometimes_keep(&mut self, backup: &str) {
        if self.throw(3) == 0 {
            let older = self.folder.path(&format!("{backup}.older"));
            fs::copy(self.folder.path(backup), older).expect("it exists");
        }
    }

    /// The server, which is started if necessary.
    async fn running(&mut self) -> &Node {
        if self.node.is_none() {
            let counts = format!("--store={}", self.folder.path("data/counts").display());
            let rooms = format!("--keep-rooms={}", self.folder.path("data/rooms").display());
            let secret = format!("--counter-secret={SECRET}");
            let nats = self.nats();
            let mut options = vec![&*counts, &rooms, &secret, "--counters=page-*", "--keep-days=1"];
            options.extend(nats.as_deref());
            self.node = Some(Node::start(&options).await);
        }
        self.node.as_ref().expect("it has just been started")
    }

    async fn stop(&mut self) {
        if let Some(node) = self.node.take() {
            node.kill().await;
        }
    }

    async fn delete_stream(&self) {
        let Some(bus) = &self.bus else { return };
        let context = bus.context().await;
        if context.get_stream(STREAM).await.is_ok() {
            context.delete_stream(STREAM).await.expect("it exists");
        }
    }

    fn nats(&self) -> Option<String> {
        let bus = self.bus.as_ref().filter(|_| self.is_on_stream)?;
        Some(format!("--nats={}", bus.nats.address))
    }

    /// The option that names the present store of rooms.
    fn store(&self) -> String {
        self.nats().unwrap_or_else(|| "--keep-rooms=data/rooms".to_owned())
    }

    async fn run(&self, words: &str) -> Result<String, String> {
        self.folder.shell(&format!("seesaw-server {words}"), []).await
    }

    async fn succeed(&self, words: &str) {
        if let Err(error) = self.run(words).await {
            panic!("{words}: {error}: {:?}", self.story);
        }
    }

    /// The seed's next number below `sides`.
    fn throw(&mut self, sides: u8) -> u8 {
        self.throws += 1;
        Sha256::digest([self.seed, self.throws].map(u64::to_le_bytes).as_flattened())[0] % sides
    }
}

/// What the operator does about a refused backup.
#[derive(Debug)]
enum Reaction {
    Restore,
    MoveAside,
    Ignore,
}

mod slow {
    use super::*;

    /// `LIFE_SEEDS=7..8` runs other seeds.
    #[tokio::test]
    async fn no_backup_loses_what_nobody_deleted_and_none_of_a_sound_store_is_refused() {
        let seeds = std::env::var("LIFE_SEEDS").unwrap_or_else(|_| "0..8".to_owned());
        let (first, end) = seeds.split_once("..").expect("it is a range");
        for seed in first.parse().expect("a number")..end.parse().expect("a number") {
            Life::new(seed).live().await;
        }
    }
}
