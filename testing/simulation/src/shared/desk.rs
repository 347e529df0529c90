//! A state that is edited in place, with each of the five types, and a naive model of them.
//!
//! Each edit also adds its number to a journal in the state, so a state says which edits it has. The model keeps every
//! edit for ever, with the earlier edits of the same target that its page had. An edit shows unless such a later edit
//! has overruled it.

mod archive;
mod backups;
mod guests;

use std::collections::{BTreeMap, BTreeSet};

use delta_crdt::{Counter, GSet, List, Map, Register, RowId, Set, Shared};
use practice::random::Rng;
use seesaw_protocol::id::Replica;
use seesaw_protocol::time::Instant;

use super::ledger::{Modelled, Session};
use super::stores::MAX_KEPT_BLOB_BYTES;
use archive::Archive;
use backups::Backup;
use guests::{Guest, MAX_GUESTS};

/// How many values the set has, and how many keys the map has. With so few, edits often meet.
const KEYS: usize = 3;

/// An assignment sets the tally to this many times the number of its edit. The additions stay far below that, so the
/// tally says which assignment has won.
const ASSIGNED: i64 = 1_000_000;

/// A register holds the number of the edit that wrote it. Edits count from 1.
#[derive(Debug, PartialEq, Shared)]
pub(crate) struct Desk {
    journal: Set<usize>,
    title: Register<usize>,
    tags: Set<usize>,
    notes: Map<usize, Register<usize>>,
    pub(super) rows: List<Row>,
    tally: Counter,
    guests: List<Guest>,
    archive: Archive,
}

#[derive(Debug, Default, PartialEq, Shared)]
pub(super) struct Row {
    /// The edit that inserted the row.
    pub(super) origin: Register<usize>,
    pub(super) mark: Register<usize>,
    pub(super) text: Register<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Target {
    Title,
    Tag(usize),
    Note(usize),
    /// The row with this origin.
    Row(usize),
    Mark(usize),
    /// The order of the rows, on which pages only have to agree.
    Order,
    /// An addition of 1 to the tally.
    Addition,
    /// An assignment to the tally.
    Tally,
    /// The insertion of a guest, or else its removal together with its restoration.
    Guest(RowId),
}

#[derive(Debug)]
pub(crate) struct Edit {
    author: Replica,
    target: Target,
    is_removal: bool,
    overruled: Vec<usize>,
    /// For an assignment, the last addition of each replica that it replaces.
    observed: BTreeMap<Replica, usize>,
    /// The last edit of each replica that its page had.
    after: Vec<usize>,
    /// The backup that the user has made after the edit.
    backup: Option<Backup>,
}

impl Desk {
    /// Makes the edit with this number. Returns its target, and whether it is a removal.
    fn edit(
        &mut self,
        number: usize,
        rng: &mut Rng,
        bytes: usize,
    ) -> Result<(Target, bool), String> {
        let key = rng.index(KEYS);
        let is_removal = rng.percent(40);
        let rows = self.rows.len();
        let row = self.rows.iter().nth(rng.index(rows + 1)).map(|(id, it)| (id, *it.origin.get()));
        let target = match (rng.below(11), row) {
            (0, _) => {
                self.title.set(number);
                return Ok((Target::Title, false));
            }
            (1, _) => {
                _ = if is_removal { self.tags.remove(&key) } else { self.tags.insert(key) };
                Target::Tag(key)
            }
            (2, _) => {
                _ = if is_removal {
                    self.notes.remove(&key)
                } else {
                    self.notes.insert(key, number.into())
                };
                Target::Note(key)
            }
            (3, Some((id, origin))) => {
                self.rows[id].mark.set(number);
                return Ok((Target::Mark(origin), false));
            }
            (4, Some((id, _))) => {
                let index = rng.index(rows);
                self.rows.move_to(id, index);
                return self.is_at(id, index).map(|()| (Target::Order, true));
            }
            (5 | 6, Some((id, origin))) => {
                self.rows.remove(id);
                return Ok((Target::Row(origin), true));
            }
            (8, _) => {
                self.tally = (i64::try_from(number).expect("it is small") * ASSIGNED).into();
                return Ok((Target::Tally, false));
            }
            (9 | 10, _) if self.guests.len() < MAX_GUESTS => {
                return Ok((Target::Guest(guests::add(&mut self.guests)), false));
            }
            (9 | 10, _) => {
                self.tally.add(1);
                return Ok((Target::Addition, false));
            }
            _ => {
                let text = "x".repeat(if rng.percent(2) { rng.index(bytes) } else { 0 }).into();
                let row = Row { origin: number.into(), text, ..Row::default() };
                self.rows.insert(rng.index(rows + 1), row);
                return Ok((Target::Row(number), false));
            }
        };
        Ok((target, is_removal))
    }

    fn is_at(&self, id: RowId, index: usize) -> Result<(), String> {
        if self.rows.index_of(id) == Some(index) { Ok(()) } else { Err("misplaces a row".into()) }
    }

    /// The assignment that the tally shows, or 0.
    fn assignment(&self) -> usize {
        usize::try_from(self.tally.value() / ASSIGNED).unwrap_or(0)
    }

    /// The last addition of each replica that an assignment would replace now. A replica's addition includes its
    /// earlier ones, and an assignment also replaces what the shown one has replaced.
    fn observed(&self, record: &[Edit]) -> BTreeMap<Replica, usize> {
        let mut observed = self.replaced_additions(record);
        for &number in self.journal.iter().filter(|&it| record[it - 1].target == Target::Addition) {
            let last = observed.entry(record[number - 1].author).or_default();
            *last = number.max(*last);
        }
        observed
    }

    fn replaced_additions(&self, record: &[Edit]) -> BTreeMap<Replica, usize> {
        let assignment = self.assignment().checked_sub(1).and_then(|index| record.get(index));
        assignment.map(|edit| edit.observed.clone()).unwrap_or_default()
    }

    /// The tally must be the number of an assignment, plus the additions which that assignment has not replaced.
    fn compare_tally(&self, record: &[Edit]) -> Result<(), String> {
        let replaced = self.replaced_additions(record);
        let additions = self.journal.iter().filter(|&&number| {
            let Edit { author, target, .. } = &record[number - 1];
            *target == Target::Addition && replaced.get(author).is_none_or(|&last| last < number)
        });
        let expected = additions.count();
        if usize::try_from(self.tally.value() % ASSIGNED) == Ok(expected) {
            return Ok(());
        }
        Err(format!("shows the tally {:?}, and the model {expected} additions", self.tally))
    }

    /// What the state shows, with the edit that it has from, if it says so.
    fn shown(&self) -> Vec<(Target, Option<usize>)> {
        let written = |it: &Register<usize>| Some(*it.get()).filter(|&number| number > 0);
        let mut shown = Vec::from_iter(written(&self.title).map(|it| (Target::Title, Some(it))));
        if self.assignment() > 0 {
            shown.push((Target::Tally, Some(self.assignment())));
        }
        shown.extend(self.tags.iter().map(|&tag| (Target::Tag(tag), None)));
        shown.extend(self.notes.iter().map(|(&key, it)| (Target::Note(key), Some(*it.get()))));
        for (_, Row { origin, mark, .. }) in &self.rows {
            shown.push((Target::Row(*origin.get()), None));
            shown.extend(written(mark).map(|it| (Target::Mark(*origin.get()), Some(it))));
        }
        shown.sort_unstable();
        shown
    }

    /// For each target that should show, the edits that nothing in the journal has overruled.
    fn expected(&self, record: &[Edit]) -> BTreeMap<Target, Vec<usize>> {
        let edits = || self.journal.iter().map(|&number| (number, &record[number - 1]));
        let overruled: BTreeSet<_> = edits().flat_map(|(_, edit)| &edit.overruled).collect();
        let mut expected = BTreeMap::<_, Vec<_>>::new();
        for (number, edit) in edits().filter(|(n, it)| !it.is_removal && !overruled.contains(n)) {
            expected.entry(edit.target).or_default().push(number);
        }
        // These have checks of their own.
        expected.retain(|it, _| !matches!(it, Target::Addition | Target::Guest(_)));
        let rows: BTreeSet<_> = expected.keys().copied().collect();
        expected
            .retain(|it, _| !matches!(*it, Target::Mark(row) if !rows.contains(&Target::Row(row))));
        expected
    }

    /// A state that has an edit without those before it, as a store with lost pieces can, shows too much for a while.
    fn compare(&self, record: &[Edit]) -> Result<(), String> {
        let mut earlier = self.journal.iter().flat_map(|number| &record[number - 1].after);
        if record.is_empty() || !earlier.all(|number| self.journal.contains(number)) {
            return Ok(());
        }
        self.compare_tally(record)?;
        archive::check(&self.archive)?;
        guests::check(&self.guests, &BTreeSet::new())?;
        let shown = self.shown();
        let expected = self.expected(record);
        let is_right = shown.len() == expected.len()
            && shown.iter().zip(&expected).all(|((target, from), (due, edits))| {
                target == due && from.is_none_or(|it| edits.contains(&it))
            });
        if is_right { Ok(()) } else { Err(format!("shows {shown:?}, and the model {expected:?}")) }
    }
}

impl Modelled for Desk {
    type Record = Vec<Edit>;
    type Changes = GSet<usize>;

    fn change(
        record: &mut Vec<Edit>,
        (session, now): (&mut Session<Self>, Instant),
        rng: &mut Rng,
        bytes: usize,
    ) -> Result<(), String> {
        let author = session.room().view().identity.me;
        let number = record.len() + 1;
        let had = Vec::from_iter(session.value().journal.iter().map(|&it| (it, &record[it - 1])));
        let observed = session.value().observed(record);
        let guest = session.value().guests.ids().nth(rng.index(MAX_GUESTS));
        let restored = guest.filter(|_| rng.percent(15));
        if let Some(id) = restored {
            // An undo would take the journal's entry along, so that entry follows in an edit of its own.
            guests::remove_and_restore(session, now, id, rng)
                .map_err(|error| format!("refused its user: {error}"))?;
            guests::check(&session.value().guests, &[id].into())?;
        }

        let mut made = Err(String::new());
        let mut order = Vec::new();
        let edited = session.edit(now, &mut |desk| {
            desk.journal.insert(number);
            if bytes <= MAX_KEPT_BLOB_BYTES {
                // Only a kept room needs the archive, which makes a run slow.
                archive::edit(&mut desk.archive, number, rng);
            }
            made = match restored {
                Some(id) => Ok((Target::Guest(id), true)),
                None => desk.edit(number, rng, bytes),
            };
            order = desk.rows.ids().collect();
            Ok(())
        });
        edited.map_err(|error| format!("refused its user: {error}"))?;
        let (target, is_removal) = made?;
        let competes = !matches!(target, Target::Addition | Target::Guest(_));
        let overruled =
            had.iter().filter(|(_, it)| competes && it.target == target && !it.is_removal);
        let last: BTreeMap<_, _> =
            had.iter().map(|(number, edit)| (edit.author, *number)).collect();
        record.push(Edit {
            author,
            target,
            is_removal,
            overruled: overruled.map(|it| it.0).collect(),
            observed: if target == Target::Tally { observed } else { BTreeMap::new() },
            after: last.into_values().collect(),
            backup: rng.percent(10).then(|| Backup::of(session)),
        });
        if !session.value().rows.ids().eq(order) {
            return Err("shows its rows in another order than its user left them in".into());
        }
        if rng.percent(10) { session.value().compare(record) } else { Ok(()) }
    }

    fn restore(
        record: &Vec<Edit>,
        page: (&mut Session<Self>, Instant),
        rng: &mut Rng,
    ) -> Result<(), String> {
        backups::restore(record, page, rng)
    }

    fn changes(&self, record: &Vec<Edit>, by: Option<Replica>) -> GSet<usize> {
        let is_wanted = |number: &usize| by.is_none_or(|by| record[number - 1].author == by);
        self.journal.iter().copied().filter(is_wanted).collect()
    }

    fn check(&self, record: &Vec<Edit>) -> Result<(), String> {
        match self.journal.iter().next_back() {
            Some(&last) if last > record.len() => Err(format!("has invented the edit {last}")),
            _ => Ok(()),
        }
    }

    fn check_end(&self, record: &Vec<Edit>, due: &dyn Fn(Replica) -> bool) -> Result<(), String> {
        let mut edits = (1..).zip(record);
        if let Some((number, edit)) =
            edits.find(|(number, edit)| due(edit.author) && !self.journal.contains(number))
        {
            return Err(format!("lacks the edit {number} of {:?}", edit.author));
        }

        // A page that was lost may have sent a removal, and not the restoration.
        let guests_of = |is_due: bool| {
            let edits = record.iter().filter(|edit| due(edit.author) == is_due);
            let ids = edits.filter_map(|edit| match edit.target {
                Target::Guest(id) => Some(id),
                _ => None,
            });
            ids.collect::<BTreeSet<_>>()
        };
        guests::check(&self.guests, &(&guests_of(true) - &guests_of(false)))?;
        self.compare(record)
    }
}
