//! Reads and changes the files of an operator's life without the program.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use base64::Engine;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use redb::{Database, ReadOnlyDatabase, ReadableDatabase, ReadableTable, TableDefinition};
use seesaw_protocol::kept::{PIECES, PieceId};
use seesaw_protocol::time::Instant;
use world_counter::{Config, Incarnation, Node, stored_counters};

const NUMBERS: TableDefinition<&str, u64> = TableDefinition::new("seesaw kept rooms");
const ROOMS: TableDefinition<[u8; 32], &[u8]> = TableDefinition::new("rooms");
const CONTENTS: TableDefinition<([u8; 32], PieceId), &[u8]> = TableDefinition::new("pieces");

/// A room's format, its date, its pieces, and the store's running time at that date.
type Index = (u8, u64, Vec<(PieceId, usize, u64)>, u64);

/// P and N of each counter. Each bit is one count.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Counts(BTreeMap<String, [u64; 2]>);

impl Counts {
    /// The counts of a backup without the owner's corrections, or none if there is no backup.
    pub(super) fn of_backup(path: &Path) -> Self {
        let text = fs::read_to_string(path).unwrap_or_default();
        let decode = |text| STANDARD_NO_PAD.decode(text).expect("it is Base64");
        let rows = text.lines().skip(1).filter_map(|line| line.split_once(' '));
        let rows: Vec<_> = rows.map(|(key, value)| (decode(key), decode(value))).collect();
        let names = stored_counters(&rows).expect("it is a backup");
        let node =
            Node::new(Config::new(names.clone()), Incarnation(0), rows, Instant::from_micros(0));
        let node = node.expect("it is a backup");
        let mut counts = Self::default();
        for name in &names {
            for (id, value) in node.entries(name) {
                let is_correction = id.0.to_be_bytes().starts_with(b"seesaw: ");
                if !is_correction {
                    counts.add(name.as_str(), [value.p, value.n]);
                }
            }
        }
        counts
    }

    pub(super) fn add(&mut self, name: &str, [p, n]: [u64; 2]) {
        let bits = self.0.entry(name.to_owned()).or_default();
        *bits = [bits[0] | p, bits[1] | n];
    }

    pub(super) fn join(&mut self, other: &Self) {
        for (name, bits) in &other.0 {
            self.add(name, *bits);
        }
    }

    pub(super) fn includes(&self, other: &Self) -> bool {
        let mut both = self.clone();
        both.join(other);
        both == *self
    }
}

/// The pieces of all rooms in a backup, or none if there is no backup.
pub(super) fn pieces(backup: &Path) -> Result<BTreeSet<PieceId>, redb::Error> {
    if !backup.exists() {
        return Ok(BTreeSet::new());
    }
    let database = ReadOnlyDatabase::open(backup)?;
    let contents = database.begin_read()?.open_table(CONTENTS)?;
    contents.iter()?.map(|row| Ok(row?.0.value().1)).collect()
}

/// Dates all rooms of a store to 1970, and lets the store have run for ten days since.
pub(in crate::kept) fn age_rooms(store: &Path) -> Result<(), redb::Error> {
    change_rooms(store, usize::MAX, |(format, _, pieces, _)| (format, 0, pieces, 0))?;
    let database = Database::open(store)?;
    let transaction = database.begin_write()?;
    transaction.open_table(NUMBERS)?.insert("served", 10 * 86_400)?;
    Ok(transaction.commit()?)
}

/// Lets the first room of a backup list one of its pieces more often than a room has space for.
pub(super) fn inflate_a_room(backup: &Path) -> Result<(), redb::Error> {
    change_rooms(backup, 1, |(format, date, mut pieces, served)| {
        pieces.extend([pieces[0]; PIECES]);
        (format, date, pieces, served)
    })
}

fn change_rooms(file: &Path, count: usize, change: fn(Index) -> Index) -> Result<(), redb::Error> {
    let database = Database::open(file)?;
    let transaction = database.begin_write()?;
    let mut rooms = transaction.open_table(ROOMS)?;
    let mut changed = Vec::new();
    for row in rooms.iter()?.take(count) {
        let (key, index) = row?;
        let index = change(postcard::from_bytes(index.value()).expect("it is an index"));
        changed.push((key.value(), postcard::to_allocvec(&index).expect("it is plain data")));
    }
    for (key, index) in changed {
        rooms.insert(key, &*index)?;
    }
    drop(rooms);
    Ok(transaction.commit()?)
}
