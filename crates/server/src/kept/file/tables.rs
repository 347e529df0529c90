//! The tables of the file, and what a transaction does with them.

use std::ops::Bound;

use redb::{
    Database, ReadTransaction, ReadableTable, ReadableTableMetadata, Table, TableDefinition,
    TableError, WriteTransaction,
};
use seesaw_protocol::kept::{Piece, PieceId, Refusal, Response};

use super::Fault;
use crate::kept::eviction::Eviction;
use crate::kept::history::{History, RunId};
use crate::kept::index::{Entry, FORMAT, Index, Removal, Room, RoomKey};
use crate::kept::listing::Listed;
use crate::kept::receipts::Receipts;
use crate::kept::rules::{RoomRequest, RoomUpdate, Rules, Space, is_idle};
use crate::kept::time::{TICK, Time, system_s};

/// The numbers under [`FORMAT_KEY`], [`BYTES_KEY`] and [`SERVED_KEY`].
const NUMBERS: TableDefinition<&str, u64> = TableDefinition::new("seesaw kept rooms");
/// Each room's [`Index`].
const ROOMS: TableDefinition<RoomKey, &[u8]> = TableDefinition::new("rooms");
/// Each piece's content.
const PIECES: TableDefinition<(RoomKey, PieceId), &[u8]> = TableDefinition::new("pieces");
/// The [`History`]. Versions up to 0.1.15 neither write nor read this table.
const HISTORY: TableDefinition<[u8; 16], u64> = TableDefinition::new("history");
/// The [`Receipts`], in one row. Every backup has that row, except those of the versions up to 0.1.16.
const RECEIPTS: TableDefinition<(), &[u8]> = TableDefinition::new("receipts");

const FORMAT_KEY: &str = "format";
/// The sum of all rooms' [`Index::charge`].
const BYTES_KEY: &str = "bytes";
/// The present [`Time::served_s`]; missing before the first tick.
const SERVED_KEY: &str = "served";

/// How many rooms one transaction checks for expiry. Requests are served between two transactions.
const SWEPT_ROOMS: usize = 64;

/// Checks that a database is a store of this format. Returns `false` if the database is still empty.
pub(super) fn check_format(transaction: &ReadTransaction) -> Result<bool, Fault> {
    let numbers = match transaction.open_table(NUMBERS) {
        Err(TableError::TableDoesNotExist(_)) => {
            let is_empty = transaction.list_tables()?.next().is_none()
                && transaction.list_multimap_tables()?.next().is_none();
            return if is_empty { Ok(false) } else { Err(Fault::Foreign) };
        }
        numbers => numbers?,
    };
    match numbers.get(FORMAT_KEY)?.map(|format| format.value()) {
        Some(format) if format == u64::from(FORMAT) => Ok(true),
        Some(format) => Err(Fault::Newer(format)),
        None => Err(Fault::Foreign),
    }
}

/// Creates the tables and the format marker in an empty database.
pub(super) fn initialize(database: &Database) -> Result<(), Fault> {
    let transaction = database.begin_write()?;
    Tables::open(&transaction)?.numbers.insert(FORMAT_KEY, u64::from(FORMAT))?;
    Ok(transaction.commit()?)
}

/// The date that a copied room gets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Dates {
    /// In a backup, a room keeps the date of its last use.
    Kept,
    /// A restored room counts as just opened.
    Renewed,
}

/// What a store holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Totals {
    pub(super) rooms: u64,
    pub(super) bytes: u64,
}

/// Runs `work` in one transaction. Its changes are durable when this function returns, and a transaction without
/// changes writes nothing.
pub(super) fn transact<T>(
    database: &Database,
    work: impl FnOnce(&mut Tables<'_>) -> Result<T, Fault>,
) -> Result<(T, Totals), Fault> {
    let transaction = begin(database)?;
    let mut tables = Tables::open(&transaction)?;
    let outcome = work(&mut tables)?;
    let totals = Totals { rooms: tables.rooms.len()?, bytes: tables.bytes };
    let is_changed = tables.is_changed;
    if is_changed {
        tables.numbers.insert(BYTES_KEY, totals.bytes)?;
    }
    drop(tables);
    if is_changed {
        transaction.commit()?;
    } else {
        transaction.abort()?;
    }
    Ok((outcome, totals))
}

/// The total size of all rooms, as it counts towards the store's limit.
pub(super) fn stored_bytes(transaction: &ReadTransaction) -> Result<u64, Fault> {
    Ok(transaction.open_table(NUMBERS)?.get(BYTES_KEY)?.map_or(0, |bytes| bytes.value()))
}

pub(super) fn has_rooms(transaction: &ReadTransaction) -> Result<bool, Fault> {
    Ok(!transaction.open_table(ROOMS)?.is_empty()?)
}

pub(super) fn read_history(transaction: &ReadTransaction) -> Result<History, Fault> {
    let mut history = History::default();
    let table = match transaction.open_table(HISTORY) {
        Err(TableError::TableDoesNotExist(_)) => return Ok(history),
        table => table?,
    };
    for row in table.iter()? {
        let (run, changes) = row?;
        history.raise(RunId(run.value()), changes.value());
    }
    Ok(history)
}

pub(super) fn read_receipts(transaction: &ReadTransaction) -> Result<Option<Receipts>, Fault> {
    match transaction.open_table(RECEIPTS) {
        Err(TableError::TableDoesNotExist(_)) => Ok(None),
        table => receipts(&table?),
    }
}

fn receipts(table: &impl ReadableTable<(), &'static [u8]>) -> Result<Option<Receipts>, Fault> {
    let Some(row) = table.get(())? else { return Ok(None) };
    Receipts::decode(row.value()).map(Some).ok_or(Fault::Damaged(None))
}

pub(super) fn read_rooms(
    transaction: &ReadTransaction,
) -> Result<impl Iterator<Item = Result<Room, Fault>>, Fault> {
    let rooms = transaction.open_table(ROOMS)?;
    let contents = transaction.open_table(PIECES)?;
    Ok(rooms.range::<RoomKey>(..)?.map(move |row| {
        let (key, index) = row?;
        let key = key.value();
        let index = Index::decode(index.value())?;
        let pieces = index.pieces.iter().map(|entry| piece(&contents, key, entry));
        let pieces = pieces.collect::<Result<_, _>>()?;
        Ok(Room { key, used_s: index.renewed.system_s, pieces })
    }))
}

pub(super) fn list_rooms(transaction: &ReadTransaction) -> Result<Vec<Listed>, Fault> {
    let mut listed = Vec::new();
    for row in transaction.open_table(ROOMS)?.iter()? {
        let (key, index) = row?;
        listed.push(Listed::new(key.value(), &Index::decode(index.value())?));
    }
    Ok(listed)
}

fn piece(
    contents: &impl ReadableTable<(RoomKey, PieceId), &'static [u8]>,
    room: RoomKey,
    entry: &Entry,
) -> Result<Piece, Fault> {
    let bytes = contents.get((room, entry.id))?.ok_or(Fault::Damaged(None))?;
    Ok(Piece { id: entry.id, bytes: bytes.value().to_vec() })
}

/// The number of bytes in use in the file. This is slow, because it reads them all.
pub(super) fn used_bytes(database: &Database) -> Result<u64, Fault> {
    // The pages that a commit has replaced are freed by the next commit.
    begin(database)?.commit()?;
    let statistics = begin(database)?.stats()?;
    Ok(statistics.allocated_pages() * statistics.page_size() as u64)
}

fn begin(database: &Database) -> Result<WriteTransaction, Fault> {
    let mut transaction = database.begin_write()?;
    // Without this, opening the file after a failed write would read all of it, and a commit would reuse pages that a
    // backup is still checking.
    transaction.set_quick_repair(true);
    Ok(transaction)
}

/// The tables within one transaction.
pub(super) struct Tables<'a> {
    /// For the table of the receipts, which serving a request never needs.
    transaction: &'a WriteTransaction,
    numbers: Table<'a, &'static str, u64>,
    rooms: Table<'a, RoomKey, &'static [u8]>,
    pieces: Table<'a, (RoomKey, PieceId), &'static [u8]>,
    history: Table<'a, [u8; 16], u64>,
    bytes: u64,
    served_s: u64,
    is_changed: bool,
    /// Whether pieces were added or deleted. A renewal or a tick is no change that a backup could lose.
    has_changed_pieces: bool,
}

impl<'a> Tables<'a> {
    fn open(transaction: &'a WriteTransaction) -> Result<Self, Fault> {
        let numbers = transaction.open_table(NUMBERS)?;
        let bytes = numbers.get(BYTES_KEY)?.map_or(0, |bytes| bytes.value());
        let served_s = numbers.get(SERVED_KEY)?.map_or(0, |served| served.value());
        Ok(Self {
            transaction,
            numbers,
            rooms: transaction.open_table(ROOMS)?,
            pieces: transaction.open_table(PIECES)?,
            history: transaction.open_table(HISTORY)?,
            bytes,
            served_s,
            is_changed: false,
            has_changed_pieces: false,
        })
    }

    /// The total size of all rooms, as it counts towards the store's limit.
    pub(super) const fn bytes(&self) -> u64 {
        self.bytes
    }

    /// Records that the store has been served for another [`TICK`].
    pub(super) fn tick(&mut self) -> Result<(), Fault> {
        self.served_s += TICK.as_secs();
        self.is_changed = true;
        self.numbers.insert(SERVED_KEY, self.served_s)?;
        Ok(())
    }

    /// Counts this transaction as a change of `run`, if it has added or deleted pieces.
    pub(super) fn record_changes(&mut self, run: RunId) -> Result<(), Fault> {
        if self.has_changed_pieces {
            let changes = self.changes(run)? + 1;
            self.history.insert(run.0, changes)?;
        }
        Ok(())
    }

    /// Lets the rooms of a store without a history count as a change of this transaction.
    pub(super) fn adopt_rooms(&mut self) -> Result<(), Fault> {
        if self.history.is_empty()? && !self.rooms.is_empty()? {
            self.has_changed_pieces = true;
            self.is_changed = true;
        }
        Ok(())
    }

    /// Records that the store has got all rooms of a store with this history and these receipts.
    pub(super) fn join(&mut self, history: &History, receipts: &Receipts) -> Result<(), Fault> {
        self.join_history(history)?;
        self.join_receipts(receipts)
    }

    fn join_receipts(&mut self, other: &Receipts) -> Result<(), Fault> {
        let mut table = self.transaction.open_table(RECEIPTS)?;
        let mut joined = receipts(&table)?.unwrap_or_default();
        joined.join(other);
        table.insert((), &*joined.encode())?;
        self.is_changed = true;
        Ok(())
    }

    fn join_history(&mut self, other: &History) -> Result<(), Fault> {
        for (run, changes) in other.runs() {
            if changes > self.changes(run)? {
                self.history.insert(run.0, changes)?;
                self.is_changed = true;
            }
        }
        Ok(())
    }

    fn changes(&self, run: RunId) -> Result<u64, Fault> {
        Ok(self.history.get(run.0)?.map_or(0, |changes| changes.value()))
    }

    /// Adds rooms. Returns how many are omitted as too large.
    pub(super) fn add_rooms(&mut self, rooms: &[Room], dates: Dates) -> Result<u64, Fault> {
        let mut omitted = 0;
        for room in rooms {
            let used_s = if dates == Dates::Kept { room.used_s } else { system_s() };
            let fits = self.add(room, used_s)?;
            omitted += u64::from(!fits);
        }
        Ok(omitted)
    }

    pub(super) fn remove_room(&mut self, room: RoomKey) -> Result<Removal, Fault> {
        let index = self.index(room)?;
        if !index.exists() {
            return Ok(Removal::Missing);
        }
        self.delete(room, &index)?;
        Ok(Removal::Freed(index.charge()))
    }

    /// Serves a request. The response is valid only once the transaction is committed.
    pub(super) fn serve(
        &mut self,
        request: &mut RoomRequest,
        rules: &Rules,
        space: Space,
        system_s: u64,
    ) -> Result<Result<Response, Refusal>, Fault> {
        let before = self.index(request.room)?;
        let plan = match rules.plan(request, &before, space, self.now(system_s)) {
            Ok(plan) => plan,
            Err(refusal) => return Ok(Err(refusal)),
        };
        if let Some(update) = &plan.update {
            if update.adds
                && let Some(piece) = &request.body.add
            {
                self.pieces.insert((request.room, piece.id), &*piece.bytes)?;
            }
            self.replace(request.room, &before, update)?;
        }
        let pieces = plan.unknown.iter().map(|entry| piece(&self.pieces, request.room, entry));
        let pieces = pieces.collect::<Result<_, _>>()?;
        Ok(Ok(plan.into_response(pieces)))
    }

    /// Checks the next few rooms from `start`, and deletes the expired ones. The last step also deletes the rooms that
    /// all steps have chosen in `eviction`. Returns the number of deleted rooms, and the `start` for the next call,
    /// which is `None` when no rooms are left.
    pub(super) fn sweep(
        &mut self,
        start: Bound<RoomKey>,
        eviction: &mut Eviction,
        rules: &Rules,
        system_s: u64,
    ) -> Result<(u64, Option<Bound<RoomKey>>), Fault> {
        if start == Bound::Unbounded {
            *eviction = rules.begin_eviction(rules.space(self.bytes));
        }
        let mut expired = Vec::new();
        let mut next = None;
        for row in self.rooms.range((start, Bound::Unbounded))?.take(SWEPT_ROOMS) {
            let (room, index) = row?;
            let room = room.value();
            let index = Index::decode(index.value())?;
            next = Some(Bound::Excluded(room));
            if rules.is_expired(&index, self.now(system_s)) {
                expired.push((room, index));
            } else if is_idle(&index, self.now(system_s)) {
                eviction.offer(room, &index);
            }
        }
        for (room, index) in &expired {
            self.delete(*room, index)?;
        }
        let evicted = if next.is_none() { self.evict(eviction, rules, system_s)? } else { 0 };
        Ok((expired.len() as u64 + evicted, next))
    }

    /// Deletes the chosen rooms that are still idle, until there is space. Returns their number.
    fn evict(&mut self, eviction: &Eviction, rules: &Rules, system_s: u64) -> Result<u64, Fault> {
        let mut evicted = 0;
        for room in eviction.rooms() {
            if !eviction.is_needed_at(rules.space(self.bytes)) {
                break;
            }
            let index = self.index(room)?;
            if index.exists() && is_idle(&index, self.now(system_s)) {
                self.delete(room, &index)?;
                evicted += 1;
            }
        }
        Ok(evicted)
    }

    const fn now(&self, system_s: u64) -> Time {
        Time { system_s, served_s: self.served_s }
    }

    fn index(&self, room: RoomKey) -> Result<Index, Fault> {
        let stored = self.rooms.get(room)?.map(|index| Index::decode(index.value()));
        Ok(stored.transpose()?.unwrap_or_default())
    }

    /// Adds the pieces that a room lacks, and dates the room to `used_s`. Returns `false` if the room would be too large.
    fn add(&mut self, room: &Room, used_s: u64) -> Result<bool, Fault> {
        let before = self.index(room.key)?;
        let Some(new) = before.lacking(&room.pieces) else { return Ok(false) };
        let mut after = Index { renewed: self.now(used_s), ..before.clone() };
        for Piece { id, bytes } in new {
            self.pieces.insert((room.key, *id), &**bytes)?;
            after.pieces.push(Entry { id: *id, bytes: bytes.len(), upload: 0 });
        }
        self.replace(room.key, &before, &RoomUpdate::between(&before, after))?;
        Ok(true)
    }

    fn delete(&mut self, room: RoomKey, index: &Index) -> Result<(), Fault> {
        self.replace(room, index, &RoomUpdate::between(index, Index::default()))
    }

    /// Writes a room's next index, and removes the pieces that the index no longer has.
    fn replace(&mut self, room: RoomKey, before: &Index, update: &RoomUpdate) -> Result<(), Fault> {
        for entry in &update.deleted {
            self.pieces.remove((room, entry.id))?;
        }
        if update.index.exists() {
            self.rooms.insert(room, &*update.index.encode())?;
        } else {
            self.rooms.remove(room)?;
        }
        self.bytes = (self.bytes + update.index.charge()).saturating_sub(before.charge());
        self.has_changed_pieces |= update.adds || !update.deleted.is_empty();
        self.is_changed = true;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use redb::ReadableDatabase;
    use redb::backends::InMemoryBackend;

    use super::*;
    use crate::kept::rules::Limits;
    use crate::kept::rules::tests::{DAY_S, LIMITS, request};

    fn database() -> Database {
        let database = Database::builder().create_with_backend(InMemoryBackend::new()).unwrap();
        initialize(&database).unwrap();
        database
    }

    /// Takes all steps of a search, and returns the number of deleted rooms.
    fn sweep_all(database: &Database, rules: &Rules, now_s: u64) -> u64 {
        let mut eviction = Eviction::default();
        let mut next = Some(Bound::Unbounded);
        let mut deleted = 0;
        while let Some(start) = next {
            let (step, _) =
                transact(database, |it| it.sweep(start, &mut eviction, rules, now_s)).unwrap();
            deleted += step.0;
            next = step.1;
        }
        deleted
    }

    #[test]
    fn rooms_that_nobody_opens_expire_and_leave_nothing() {
        let database = database();
        let rules = Rules::new(LIMITS);
        let serve = |requests: Vec<RoomRequest>, now_s| {
            let all = |tables: &mut Tables<'_>| {
                let serve = |mut it| tables.serve(&mut it, &rules, Space::Bytes(u64::MAX), now_s);
                requests.into_iter().map(serve).collect::<Result<Vec<_>, _>>()
            };
            transact(&database, all).unwrap()
        };
        let sweep = |now_s| sweep_all(&database, &rules, now_s);
        serve((0..200).map(|room| request(room, Some((1, 5)), &[])).collect(), 0);
        assert_eq!(sweep(365 * DAY_S), 0, "the system's clock alone deletes nothing");
        let run_until = |days| {
            let ticks = |it: &Tables<'_>| 0..(days * DAY_S - it.served_s) / TICK.as_secs();
            transact(&database, |it| ticks(it).try_for_each(|_| it.tick())).unwrap();
            days * DAY_S
        };
        serve(vec![request(7, None, &[])], run_until(5));
        assert_eq!([11, 12].map(|days| sweep(run_until(days))), [0, 199]);
        let (answers, totals) =
            serve(vec![request(7, None, &[]), request(8, None, &[])], 12 * DAY_S);
        let pieces: Vec<_> = answers.into_iter().map(|it| it.unwrap().pieces.len()).collect();
        assert_eq!(pieces, [1, 0]);
        assert_eq!(totals.rooms, 1);
        assert_eq!(sweep(run_until(24)), 1);
        assert_eq!(serve(Vec::new(), 0).1, Totals { rooms: 0, bytes: 0 });
        assert!(database.begin_read().unwrap().open_table(PIECES).unwrap().is_empty().unwrap());
    }

    #[test]
    fn by_default_idle_rooms_go_only_from_a_full_store_and_the_oldest_first() {
        let database = database();
        // A room counts as 1,000 bytes, and so does the headroom.
        let rules = Rules::new(Limits { lifetime: None, store_bytes: 16_000, ..LIMITS });
        let serve = |day: u64, mut request: RoomRequest| {
            let serve = |tables: &mut Tables<'_>| {
                tables.served_s = day * DAY_S;
                tables.numbers.insert(SERVED_KEY, tables.served_s)?;
                tables.is_changed = true;
                tables.serve(&mut request, &rules, Space::Bytes(u64::MAX), day * DAY_S)
            };
            transact(&database, serve).unwrap().0.unwrap()
        };
        let add = |day, room| serve(day, request(room, Some((1, 680)), &[]));
        for room in 0..14 {
            add(room.into(), room);
        }
        add(170, 14);
        add(170, 15);
        assert_eq!(sweep_all(&database, &rules, 170 * DAY_S), 0, "no room is idle");

        serve(900, request(15, None, &[1]));
        serve(900, request(0, None, &[]));
        assert_eq!(sweep_all(&database, &rules, 900 * DAY_S), 0, "there is space");

        add(900, 16);
        assert_eq!(sweep_all(&database, &rules, 900 * DAY_S), 2);
        let is_gone = |room: &u8| serve(900, request(*room, None, &[])).pieces.is_empty();
        assert_eq!((0..15).filter(is_gone).collect::<Vec<_>>(), [1, 2]);
    }

    #[test]
    fn a_newer_format_is_refused_by_name() {
        let database = database();
        let transaction = database.begin_write().unwrap();
        transaction.open_table(NUMBERS).unwrap().insert(FORMAT_KEY, 2).unwrap();
        transaction.commit().unwrap();
        let fault = check_format(&database.begin_read().unwrap()).unwrap_err();
        assert!(fault.to_string().contains("has format 2"), "{fault}");
    }
}
