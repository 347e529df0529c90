//! An operator's life, as a seeded model test against the program. Counts and rooms come, expire and are deleted. The
//! stores are lost, refilled, rolled back, moved and restored. The backups run every night, and some of them die.
//!
//! - No backup may lose what nobody has deleted.
//! - No backup of a *sound* store may be refused or kept aside. A store is sound unless it was lost or rolled back after
//!   that backup, and has not got that whole backup since.
//! - No store may serve a deleted piece, unless a rollback or a restore of a backup with that piece has brought it back.
//! - No backup may copy a stream that the rooms have left, unless the stream still has the present rooms.
//! - No move back may leave out rooms of the outdated file without a warning.
//! - No import may change a counter that the owner has set since the last loss or rollback.
//!
//! The model leaves out the case that `docs/OPERATING.md` names as missed: after a rollback, it counts on other
//! counters than before.

pub(super) mod files;
mod moving;
mod nights;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use seesaw_protocol::kept::{PieceId, Request};
use sha2::{Digest, Sha256};
use tempfile::TempDir;

use self::files::Counts;
use self::moving::LeftStream;
use self::nights::JOBS;
use super::file::{Folder, copy_folder};
use super::jetstream::{Bus, STREAM};
use super::{Node, piece};
use crate::program::program;
use crate::support::{request, try_request};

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
    /// The rooms move back to the file, but the stream stays, and so does a nightly job with `--nats`.
    LeaveStream,
    /// The rooms move back with the nightly backup, which may be older than their move to the stream.
    MoveBackLate,
    Restore,
    RestoreOlder,
    RestoreHalf,
    Correct,
    KillBackup,
    /// The operator does something that must leave the stream as it is.
    Slip,
    /// The clock of the stream uses up all sequence numbers that a rollback has lost.
    CatchUp,
}

/// What can happen, and how often.
const EVENTS: [(Event, usize); 15] = [
    (Event::Visit, 6),
    (Event::Delete, 2),
    (Event::Expire, 1),
    (Event::Snapshot, 2),
    (Event::Lose, 1),
    (Event::RollBack, 2),
    (Event::Move, 3),
    (Event::LeaveStream, 2),
    (Event::MoveBackLate, 1),
    (Event::Restore, 1),
    (Event::RestoreOlder, 1),
    (Event::RestoreHalf, 1),
    (Event::Correct, 1),
    (Event::KillBackup, 2),
    (Event::Slip, 2),
];

/// What the model knew when the snapshot of the machine was taken.
struct Snapshot {
    counts: Counts,
    buried: BTreeSet<PieceId>,
    /// The disk of NATS, if the rooms were there.
    stream: Option<TempDir>,
}

/// The folder has the stores in `data`, a snapshot of them in `snapshot`, the backups `counts` and [`JOBS`], and
/// older backups with the ending `.older`.
struct Life {
    seed: u64,
    throws: u64,
    /// What has happened, for the message of a failure.
    story: Vec<String>,
    folder: Folder,
    bus: Option<Bus>,
    node: Option<Node>,
    is_on_stream: bool,
    left: Option<LeftStream>,
    /// The pieces that the file had at the move which its present note is about.
    moved_pieces: BTreeSet<PieceId>,
    /// Whether the backup `rooms` is known to be newer than that move.
    has_backup_since_move: bool,
    /// The greatest sequence number of the streams that are gone.
    sequence: u64,
    pieces: u8,
    deleted: BTreeSet<PieceId>,
    /// The deleted pieces that nothing has brought back.
    buried: BTreeSet<PieceId>,
    /// The backups for which the store is not sound.
    unseen: BTreeSet<&'static str>,
    /// The number of bits that each counter has used.
    bits: BTreeMap<String, u32>,
    rollbacks: u32,
    /// The counts that the store must have.
    counts: Counts,
    corrections: u32,
    /// The counters that the owner has set since the last loss or rollback.
    corrected: BTreeSet<String>,
    snapshot: Option<Snapshot>,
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
            left: None,
            moved_pieces: BTreeSet::new(),
            has_backup_since_move: false,
            sequence: 0,
            pieces: 0,
            deleted: BTreeSet::new(),
            buried: BTreeSet::new(),
            unseen: BTreeSet::new(),
            bits: BTreeMap::new(),
            rollbacks: 0,
            counts: Counts::default(),
            corrections: 0,
            corrected: BTreeSet::new(),
            snapshot: None,
        }
    }

    async fn live(mut self) {
        let events = EVENTS.iter().flat_map(|(event, weight)| vec![*event; *weight]);
        let events: Vec<_> = events.collect();
        let sides = u8::try_from(events.len()).expect("there are few");
        self.is_on_stream = self.seed % 2 == 1 && self.bus.is_some();
        for _ in 0..DAYS {
            for _ in 0..=self.throw(4) {
                let event = events[usize::from(self.throw(sides))];
                self.happen(event).await;
            }
            self.night().await;
        }
    }

    /// Lives through these days instead of random ones.
    async fn follow(mut self, days: &[&[Event]]) {
        for day in days {
            for event in *day {
                self.happen(*event).await;
            }
            self.night().await;
        }
    }

    async fn happen(&mut self, event: Event) {
        self.story.push(format!("{event:?}"));
        match event {
            Event::Visit => {
                for _ in 0..=self.throw(3) {
                    self.write_room().await;
                    self.count().await;
                }
            }
            Event::Delete => self.delete().await,
            Event::Expire if !self.is_on_stream => self.expire().await,
            Event::Slip if self.is_on_stream => self.slip().await,
            Event::LeaveStream if self.is_on_stream => self.move_back().await,
            Event::MoveBackLate if self.is_on_stream => self.move_back_with_nightly_backup().await,
            Event::Expire | Event::Slip | Event::LeaveStream | Event::MoveBackLate => {}
            Event::Snapshot => self.take_snapshot().await,
            Event::Lose => self.lose().await,
            Event::RollBack => self.roll_back().await,
            Event::CatchUp => self.catch_up().await,
            Event::Move => self.move_rooms().await,
            Event::Restore => {
                self.restore_rooms("rooms").await;
                self.restore_counts().await;
            }
            Event::RestoreOlder => {
                self.add_rooms_of("rooms.older").await;
                self.add_counts_of("counts.older").await;
            }
            Event::RestoreHalf => self.restore_half().await,
            Event::Correct => self.correct().await,
            Event::KillBackup => self.kill_a_backup().await,
        }
    }

    /// Adds a piece to a room, and sometimes compacts the room into that piece.
    async fn write_room(&mut self) {
        let room = self.throw(ROOMS);
        let delete = if self.throw(3) == 0 { self.doom(room).await } else { Vec::new() };
        self.pieces += 1;
        self.note_change();
        let change = Request { add: Some(piece(self.pieces, 5)), delete, known: Vec::new() };
        assert_eq!(self.running().await.ask(room, &change).await.refusal, None);
    }

    /// Returns the pieces of a room, which count as deleted from now on.
    async fn doom(&mut self, room: u8) -> Vec<PieceId> {
        let pieces = self.running().await.read(room).await;
        let ids: Vec<_> = pieces.iter().map(|piece| piece.id).collect();
        self.deleted.extend(&ids);
        self.buried.extend(&ids);
        if !ids.is_empty() {
            self.note_change();
        }
        ids
    }

    /// Records that the store's rooms may have changed.
    const fn note_change(&mut self) {
        if let Some(left) = &mut self.left {
            left.may_be_outdated = true;
        }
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

    /// The owner sets a counter to a value that is far greater than all before, so that no backup has that correction.
    async fn correct(&mut self) {
        let name = self.some_counter();
        self.corrections += 1;
        let value = (1_u64 << (BITS + 2 * self.corrections)).to_string();
        let owner = [("Authorization", &*format!("Bearer {SECRET}"))];
        let address = self.running().await.address;
        let path = format!("/counters/{name}");
        let response = try_request(address, "PUT", &path, &owner, value.as_bytes()).await;
        assert_eq!(response.expect("the server responds").status, 200);
        self.corrected.insert(name);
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
        self.corrected.clear();
        self.moved_pieces.clear();
        self.has_backup_since_move = false;
        self.unseen.extend(JOBS);
        self.unseen.insert("counts");
    }

    async fn take_snapshot(&mut self) {
        self.running().await;
        self.stop().await;
        copy_folder(&self.folder.path("data"), &self.folder.path("snapshot"));
        let stream = if self.is_on_stream { self.bus.as_mut().map(Bus::snapshot) } else { None };
        self.snapshot =
            Some(Snapshot { counts: self.counts.clone(), buried: self.buried.clone(), stream });
    }

    /// Rolls the whole machine back. The clock of a stream usually uses up the lost sequence numbers before the night.
    async fn roll_back(&mut self) {
        let Some(snapshot) = self.snapshot.take() else { return };
        self.lose().await;
        copy_folder(&self.folder.path("snapshot"), &self.folder.path("data"));
        self.is_on_stream = snapshot.stream.is_some();
        if let (Some(bus), Some(disk)) = (&mut self.bus, &snapshot.stream) {
            bus.roll_back(disk);
        }
        if self.throw(4) > 0 {
            self.catch_up().await;
        }
        self.counts = snapshot.counts.clone();
        self.buried = snapshot.buried.clone();
        self.snapshot = Some(snapshot);
        self.rollbacks += 1;
    }

    async fn catch_up(&self) {
        if let Some(bus) = self.bus_with_rooms() {
            bus.tick_until(self.sequence).await;
        }
    }

    /// Removes the note, restores to the file instead of the stream, or tries to look at an old state.
    async fn slip(&mut self) {
        self.running().await;
        self.stop().await;
        let slip = self.throw(4);
        self.story.push(slip.to_string());
        let has_backup = self.folder.path("rooms").exists();
        let note = self.folder.path("data/rooms.unused");
        let renamed = self.folder.path("data/rooms.moved");
        match slip {
            0 if note.exists() => {
                fs::remove_file(note).expect("it exists");
                self.moved_pieces.clear();
            }
            // Version 0.1.16 has left the outdated file under its name.
            1 if note.exists() && renamed.exists() => {
                fs::rename(renamed, self.folder.path("data/rooms")).expect("it exists");
            }
            2 if has_backup && !self.unseen.contains("rooms") => {
                self.succeed("rooms restore --keep-rooms=data/rooms rooms").await;
                self.moved_pieces.clear();
                self.running().await;
            }
            3 if has_backup => {
                let nats = self.bus.as_ref().expect("it has the rooms").nats.address.to_string();
                let script = "seesaw-server rooms restore --keep-rooms=yesterday rooms";
                // The next night checks that the stream has got nothing.
                drop(self.folder.shell(script, [("SEESAW_NATS", nats)]).await);
            }
            _ => {}
        }
    }

    async fn restore_rooms(&mut self, backup: &str) {
        self.add_rooms_of(backup).await;
        self.unseen.remove(backup);
    }

    async fn restore_counts(&mut self) {
        self.add_counts_of("counts").await;
        self.unseen.remove("counts");
    }

    async fn add_rooms_of(&mut self, backup: &str) {
        if self.folder.path(backup).exists() {
            self.stop().await;
            self.succeed(&format!("rooms restore {} {backup}", self.store())).await;
            self.buried = &self.buried - &self.pieces_of(backup);
            self.note_change();
        }
    }

    async fn add_counts_of(&mut self, backup: &str) {
        if self.folder.path(backup).exists() {
            self.stop().await;
            let before = self.corrected_values().await;
            let import = format!("counter import --store=data/counts < {backup}");
            if let Err(error) = self.run(&import).await {
                assert!(error.contains("nothing is imported"), "{error}: {:?}", self.story);
                self.succeed(&format!("{import} --keep-set-values")).await;
            }
            let after = self.corrected_values().await;
            assert_eq!(after, before, "an import has changed a set counter: {:?}", self.story);
            self.counts.join(&Counts::of_backup(&self.folder.path(backup)));
        }
    }

    /// The names and values of the counters in `corrected`.
    async fn corrected_values(&self) -> Vec<String> {
        if self.corrected.is_empty() {
            return Vec::new();
        }
        let report = self.run("counter verify --store=data/counts").await.expect("it is whole");
        let values = report.lines().filter_map(|line| Some(line.split_once(" = ")?.0));
        let is_corrected = |value: &&str| {
            value.split_once(':').is_some_and(|(name, _)| self.corrected.contains(name))
        };
        values.filter(is_corrected).map(str::to_owned).collect()
    }

    /// Restores a copy of the backup in which one room is too large, so that the command fails after adding the others.
    async fn restore_half(&mut self) {
        if fs::copy(self.folder.path("rooms"), self.folder.path("half")).is_err() {
            return;
        }
        self.running().await;
        self.stop().await;
        self.buried = &self.buried - &self.pieces_of("half");
        self.note_change();
        files::inflate_a_room(&self.folder.path("half")).expect("it is a backup");
        // The command succeeds if the store already has the piece that makes the room too large.
        if let Err(error) = self.run(&format!("rooms restore {} half", self.store())).await {
            assert!(error.contains("left out"), "{error}: {:?}", self.story);
        }
    }

    /// The server, which is started if necessary.
    async fn running(&mut self) -> &Node {
        if self.node.is_none()
            && let Err(error) = self.try_start().await
        {
            panic!("the server does not start: {error}: {:?}", self.story);
        }
        self.node.as_ref().expect("it has just been started")
    }

    async fn try_start(&mut self) -> Result<(), String> {
        let counts = format!("--store={}", self.folder.path("data/counts").display());
        let rooms = format!("--keep-rooms={}", self.folder.path("data/rooms").display());
        let secret = format!("--counter-secret={SECRET}");
        let nats = self.nats();
        let mut options = vec![&*counts, &rooms, &secret, "--counters=page-*", "--keep-days=1"];
        options.extend(nats.as_deref());
        let node = Node::try_run(program(&[]), &options).await?;
        node.until_ready().await;
        self.node = Some(node);
        Ok(())
    }

    async fn stop(&mut self) {
        if let Some(node) = self.node.take() {
            node.kill().await;
        }
    }

    async fn delete_stream(&mut self) {
        self.left = None;
        let Some(bus) = &self.bus else { return };
        let context = bus.context().await;
        if let Ok(stream) = context.get_stream(STREAM).await {
            self.sequence = self.sequence.max(stream.cached_info().state.last_sequence);
            context.delete_stream(STREAM).await.expect("it exists");
        }
    }

    fn bus_with_rooms(&self) -> Option<&Bus> {
        if self.is_on_stream { self.bus.as_ref() } else { None }
    }

    fn nats(&self) -> Option<String> {
        let bus = self.bus_with_rooms()?;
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

mod slow {
    use super::Event::{
        CatchUp, Delete, KillBackup, LeaveStream, Move, MoveBackLate, Restore, RollBack, Snapshot,
        Visit,
    };
    use super::*;

    #[tokio::test]
    async fn a_move_back_revives_nothing() {
        Life::new(0).follow(&[&[Visit, Visit, Visit, Move], &[Delete, Move]]).await;
    }

    #[tokio::test]
    async fn a_move_to_a_stream_that_was_left_revives_nothing() {
        for seed in 0..3 {
            let days: [&[Event]; 2] = [&[Visit, Visit, Visit, Move], &[LeaveStream, Delete, Move]];
            Life::new(seed).follow(&days).await;
        }
    }

    #[tokio::test]
    async fn a_stream_that_was_left_is_backed_up_only_while_it_has_the_present_rooms() {
        Life::new(0).follow(&[&[Visit, Move], &[LeaveStream], &[Visit]]).await;
    }

    #[tokio::test]
    async fn a_move_back_leaves_out_no_room_in_silence() {
        let days: [&[Event]; 4] =
            [&[Visit], &[Visit, Move, MoveBackLate], &[Move], &[MoveBackLate]];
        Life::new(0).follow(&days).await;
    }

    #[tokio::test]
    async fn a_rolled_back_stream_replaces_no_backup() {
        let days: [&[Event]; 5] = [
            &[Move, Visit, Snapshot],
            &[Visit, Visit, KillBackup],
            &[RollBack, CatchUp, KillBackup],
            &[KillBackup, Restore],
            &[Visit],
        ];
        Life::new(0).follow(&days).await;
    }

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
