//! `seesaw-server counter export`, `import` and `verify`: what an operator does with the store of the
//! world counter.
//!
//! A backup is a text: a heading, a line for each row of the store, and a line with the hash of all
//! lines before it.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};

use anstream::eprintln;
use base64::Engine;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use clap::{Args, Subcommand};
use seesaw_protocol::time::Instant;
use sha2::{Digest, Sha256};
use world_counter::store::{LOG_BYTES, Pair, StoreError};
use world_counter::{
    Config, Conflict, Import, Node, RestoreError, StoredCounts, import, stored_counters,
};

use super::store::{self, UnusableStore, store_paths};
use super::worker::random_incarnation;
use crate::system::volume::VolumeOption;
use crate::system::whole_file::{self, Readers, Unfinished};
use crate::system::{report, text_file};

/// The first line of a backup, before its version.
const HEADING: &str = "seesaw counter ";

/// The version of the format.
const VERSION: u32 = 1;

/// How much of an input is read before its heading is checked.
const FIRST_BYTES: u64 = 4_096;

/// The commands for the store.
#[derive(Clone, Debug, Subcommand)]
pub(crate) enum CounterCommand {
    /// Write a backup; the server may run meanwhile
    Export {
        #[command(flatten)]
        store: StoreOption,
        /// The file, which only you can read; an earlier backup is replaced only if the store has all its counts
        /// [default: standard output]
        backup: Option<PathBuf>,
    },
    /// Add the counts of a backup on standard input to the store, which is created if there is none; stop its server
    /// first
    Import {
        #[command(flatten)]
        store: StoreOption,
        #[command(flatten)]
        choice: Choice,
        #[command(flatten)]
        volume: VolumeOption,
    },
    /// Print what the store has counted, after a check of the whole file
    Verify(StoreOption),
}

/// The choice of the store.
#[derive(Args, Clone, Debug)]
pub(crate) struct StoreOption {
    /// The file with the counts
    #[arg(long, value_name = "FILE", env = "SEESAW_STORE")]
    pub(crate) store: PathBuf,
}

/// What an import does with a [`Conflict`].
#[derive(Args, Clone, Copy, Debug)]
pub(crate) struct Choice {
    /// Let a counter keep its value if you have set or retired it since the loss
    #[arg(long, conflicts_with = "add_counts")]
    keep_set_values: bool,
    /// Add the backup's counts to such a counter too; this is right after a table was imported again
    #[arg(long)]
    add_counts: bool,
}

/// Why a command on the store failed.
#[derive(Debug, thiserror::Error)]
pub(crate) enum BackupError {
    /// The store can't be used.
    #[error(transparent)]
    Store(#[from] UnusableStore),
    /// The rows are not those of a node.
    #[error("the counts can't be read")]
    Rows(#[from] RestoreError),
    /// The standard input is not a whole backup.
    #[error("the input is not a backup, or a part of it is missing or changed")]
    NoBackup,
    /// The standard input does not begin as a backup does.
    #[error("the input is not a backup: its first line is not `{HEADING}{VERSION}`")]
    NoHeading,
    /// A later version of the program has written the backup, in this format.
    #[error(
        "the backup has format {0}, which is newer than this program's format {VERSION}; use a newer version"
    )]
    Newer(u32),
    /// There is no store, but a file with the name of one of its parts. An import never overwrites that file.
    #[error("{} exists already: import into a new file, or move that file away", .0.display())]
    NotNew(PathBuf),
    /// The file that an export would replace is not a backup.
    #[error("{} exists and is not a backup of the counter; name another file", .0.display())]
    Foreign(PathBuf),
    /// The backup that an export would replace has counts that the store lacks.
    #[error(
        "the store lacks counts that {} has, as after a loss or a rollback, so that backup stays; add the backup to the \
         store with `counter import`, or move the backup aside", .0.display()
    )]
    Unseen(PathBuf),
    /// An export would replace a backup with what is left of a damaged store.
    #[error("the backup {} stays; to save what is left of the store, export to a new file", .0.display())]
    Partial(PathBuf, #[source] Box<UnusableStore>),
    /// An import has found this many conflicts, and has no [`Choice`].
    #[error(
        "nothing is imported, because counters were set or retired since the loss ({0}, listed above); give \
         `--keep-set-values` if the values that you set include the backup's counts, or `--add-counts` if they don't; \
         adding is right after a table was imported again, because the table's other counters get the backup's counts \
         with either option"
    )]
    Undecided(usize),
    /// The work is done, and only its report has failed.
    #[error("the command has succeeded, but its report can't be written")]
    Report(#[source] io::Error),
    /// The backup can't be read or written.
    #[error("can't read or write the backup")]
    Io(#[from] io::Error),
}

impl CounterCommand {
    /// Carries the command out.
    pub(crate) fn run(&self, input: impl Read, output: &mut impl Write) -> Result<(), BackupError> {
        match self {
            Self::Export { store: StoreOption { store }, backup } => {
                if let Some(backup) = backup.as_deref().filter(|backup| *backup != "-") {
                    return export_to_file(store, backup);
                }
                output.write_all(export(&salvage(store)?)?.as_bytes())?;
                Ok(output.flush()?)
            }
            Self::Import { store: StoreOption { store }, choice, .. } => {
                let backup = read_backup(input)?;
                let corrected = if store.exists() {
                    merge(store, backup, *choice)?
                } else {
                    create(store, backup)?;
                    Vec::new()
                };
                let corrected = corrected.iter().map(|Conflict { name, kept, added, .. }| {
                    format!("{name} keeps its value: it is corrected by {:+}", kept - added)
                });
                let lines = values(read(store)?)?.into_iter().chain(corrected);
                report::print(output, lines).map_err(BackupError::Report)
            }
            Self::Verify(StoreOption { store }) => {
                report::print(output, values(read(store)?)?).map_err(BackupError::Report)
            }
        }
    }
}

/// Encodes a backup, unless it could not be imported.
fn export(pairs: &[Pair]) -> Result<String, RestoreError> {
    stored_counters(pairs)?;
    Ok(encode(pairs))
}

/// Writes a backup to a file. An existing file is replaced only if that loses no good backup.
fn export_to_file(store: &Path, backup: &Path) -> Result<(), BackupError> {
    let earlier = earlier_backup(backup)?;
    let pairs = match &earlier {
        Earlier::None | Earlier::Damaged => salvage(store)?,
        Earlier::Whole(earlier) => {
            let keep = |error| BackupError::Partial(backup.to_owned(), Box::new(error));
            let pairs = read(store).map_err(|error| match error.source {
                StoreError::DamagedLog(_) | StoreError::LostLog(_) => keep(error),
                _ => error.into(),
            })?;
            if !StoredCounts::read(pairs.iter().cloned())?.includes(earlier) {
                return Err(BackupError::Unseen(backup.to_owned()));
            }
            pairs
        }
    };
    let text = export(&pairs)?;
    let unfinished = Unfinished::begin(backup, Readers::Owner)?;
    unfinished.fill(text.as_bytes())?;
    unfinished.inherit_access();
    if matches!(earlier, Earlier::Damaged) {
        let kept = whole_file::move_aside(backup)?;
        eprintln!(
            "the earlier backup is damaged and can't be compared with the store, so it is kept as {}; delete it once \
             you know that the store has lost nothing",
            kept.display()
        );
    }
    Ok(unfinished.replace()?)
}

/// What an export would replace.
enum Earlier {
    /// There is no file, or an empty one.
    None,
    /// Nobody can know whether the store has the counts of this backup.
    Damaged,
    Whole(StoredCounts),
}

fn earlier_backup(path: &Path) -> Result<Earlier, BackupError> {
    let Ok(file) = path.metadata() else { return Ok(Earlier::None) };
    if !file.is_file() {
        return Err(BackupError::Foreign(path.to_owned()));
    }
    if file.len() == 0 {
        return Ok(Earlier::None);
    }
    match read_backup(File::open(path)?) {
        Err(BackupError::NoBackup) => Ok(Earlier::Damaged),
        Err(BackupError::NoHeading) => Err(BackupError::Foreign(path.to_owned())),
        read => Ok(Earlier::Whole(StoredCounts::read(read?)?)),
    }
}

/// Like [`read`], but returns what is left if the store's log is damaged or lost, and says so.
fn salvage(store: &Path) -> Result<Vec<Pair>, UnusableStore> {
    match read(store) {
        Err(UnusableStore { source: StoreError::DamagedLog(pairs), .. }) => {
            eprintln!("the store's log is damaged; what was counted later is missing");
            Ok(pairs)
        }
        Err(UnusableStore { source: StoreError::LostLog(pairs), .. }) => {
            eprintln!("the store's log is lost; the counts of its last seconds are missing");
            Ok(pairs)
        }
        read => read,
    }
}

/// The rows of an existing store. Prints a warning if a record is ignored.
fn read(path: &Path) -> Result<Vec<Pair>, UnusableStore> {
    let snapshot = store::read(path)?;
    if snapshot.has_ignored_record {
        eprintln!("{}", store::IGNORED_RECORD);
    }
    Ok(snapshot.pairs)
}

/// Creates a store from the rows of a backup.
fn create(path: &Path, backup: Vec<Pair>) -> Result<(), BackupError> {
    if let Some(taken) = store_paths(path).into_iter().find(|file| file.exists()) {
        return Err(BackupError::NotNew(taken));
    }
    let rows = import(Vec::new(), backup, random_incarnation())?.writes;
    let unusable = |error: io::Error| UnusableStore::at(path)(error.into());
    let unfinished = Unfinished::begin(path, Readers::Usual).map_err(unusable)?;
    let (mut store, _) = store::open(unfinished.path(), LOG_BYTES)?;
    store.commit(rows).map_err(UnusableStore::at(path))?;
    // Only the database gets the name, so it must not need its log.
    store.rest().map_err(UnusableStore::at(path))?;
    drop(store);
    Ok(unfinished.finish().map_err(unusable)?)
}

/// Adds the counts of a backup to a stopped store, in one commit. Returns the counters that it has corrected back.
fn merge(path: &Path, backup: Vec<Pair>, choice: Choice) -> Result<Vec<Conflict>, BackupError> {
    // Opening a file changes it, so a wrong file and an open question are found by reading it first.
    if path.metadata()?.len() > 0 {
        plan(store::read(path)?.pairs, backup.clone(), choice)?;
    }
    let (mut store, pairs) = store::open(path, LOG_BYTES)?;
    let Import { writes, conflicts } = plan(pairs, backup, choice)?;
    store.commit(writes).map_err(UnusableStore::at(path))?;
    store.rest().map_err(UnusableStore::at(path))?;
    Ok(conflicts)
}

/// Returns the writes that carry out `choice`, and the conflicts that they correct back. Without a choice, it prints any
/// conflicts and fails.
fn plan(store: Vec<Pair>, backup: Vec<Pair>, choice: Choice) -> Result<Import, BackupError> {
    let Import { mut writes, mut conflicts } = import(store, backup, random_incarnation())?;
    if choice.keep_set_values {
        writes.extend(conflicts.iter().map(|conflict| conflict.correction.clone()));
    } else if choice.add_counts {
        conflicts.clear();
    } else if !conflicts.is_empty() {
        for Conflict { name, kept, added, .. } in &conflicts {
            eprintln!("{name}: {kept} with --keep-set-values, {added} with --add-counts");
        }
        return Err(BackupError::Undecided(conflicts.len()));
    }
    Ok(Import { writes, conflicts })
}

/// Returns the values in a store, a line for each counter.
fn values(pairs: Vec<Pair>) -> Result<Vec<String>, RestoreError> {
    let counts = StoredCounts::read(pairs)?;
    let lines = counts.values().map(|(name, value, nodes)| {
        format!("{name}: {} = {value}, from {nodes} nodes", value.difference())
    });
    Ok(lines.collect())
}

fn encode(pairs: &[Pair]) -> String {
    let mut text = format!("{HEADING}{VERSION}\n");
    for (key, value) in pairs {
        STANDARD_NO_PAD.encode_string(key, &mut text);
        text.push(' ');
        STANDARD_NO_PAD.encode_string(value, &mut text);
        text.push('\n');
    }
    let hash = STANDARD_NO_PAD.encode(Sha256::digest(&text));
    text + &hash + "\n"
}

/// Reads a backup. Any other input is refused after its first bytes, however long it is.
fn read_backup(mut input: impl Read) -> Result<Vec<Pair>, BackupError> {
    let mut bytes = Vec::new();
    input.by_ref().take(FIRST_BYTES).read_to_end(&mut bytes)?;
    let beginning = text_file::decode(&bytes).ok_or(BackupError::NoHeading)?;
    check_heading(lines(&beginning).next())?;
    input.read_to_end(&mut bytes)?;
    decode(&bytes)
}

/// The trimmed lines that are not empty.
fn lines(text: &str) -> impl DoubleEndedIterator<Item = &str> {
    text.split(['\r', '\n']).map(str::trim).filter(|line| !line.is_empty())
}

fn check_heading(line: Option<&str>) -> Result<(), BackupError> {
    match line.and_then(|heading| heading.strip_prefix(HEADING)?.parse().ok()) {
        Some(VERSION) => Ok(()),
        Some(found) if found > VERSION => Err(BackupError::Newer(found)),
        _ => Err(BackupError::NoHeading),
    }
}

/// Parses a backup into rows. The hash is checked against the re-encoded rows, so changes to line endings, text
/// encoding and white space in transit do no harm.
fn decode(bytes: &[u8]) -> Result<Vec<Pair>, BackupError> {
    let text = text_file::decode(bytes).ok_or(BackupError::NoBackup)?;
    let mut lines = lines(&text);
    check_heading(lines.next())?;
    let hash = lines.next_back().ok_or(BackupError::NoBackup)?;
    let row = |line: &str| {
        let (key, value) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
        Some((STANDARD_NO_PAD.decode(key).ok()?, STANDARD_NO_PAD.decode(value.trim()).ok()?))
    };
    let pairs: Vec<_> = lines.map(row).collect::<Option<_>>().ok_or(BackupError::NoBackup)?;
    let is_whole = encode(&pairs).lines().next_back() == Some(hash);
    if is_whole { Ok(pairs) } else { Err(BackupError::NoBackup) }
}

/// For fuzzers: encodes `pairs` as a backup, overwrites the bytes given by `damage`, and decodes the result. Also
/// imports `pairs`, and restores a node from the result.
///
/// # Panics
///
/// If the decoded rows differ from the encoded rows.
pub fn check_import(pairs: &[Pair], damage: &[(u16, u8)]) {
    // No row has an empty key.
    let pairs: Vec<_> = pairs.iter().filter(|(key, _)| !key.is_empty()).cloned().collect();
    let mut bytes = encode(&pairs).into_bytes();
    let length = bytes.len();
    for (at, byte) in damage {
        bytes[usize::from(*at) % length] = *byte;
    }
    match decode(&bytes) {
        Ok(read) => assert_eq!(read, pairs),
        Err(error) => assert!(!damage.is_empty(), "{error}"),
    }
    if let Ok(Import { writes, .. }) = import(Vec::new(), pairs, random_incarnation()) {
        let latest: BTreeMap<_, _> = writes.into_iter().collect();
        let pairs = latest.into_iter().filter_map(|(key, value)| Some((key, value?)));
        let pairs: Vec<_> = pairs.collect();
        let config = Config::new(stored_counters(&pairs).expect("what is imported can be read"));
        Node::new(config, random_incarnation(), pairs.clone(), Instant::from_micros(0))
            .expect("a node starts with it");
        values(pairs).expect("it can be reported");
    }
}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    const RELEASED: &str = include_str!("../../tests/released/killed/export.txt");

    fn pairs() -> Vec<Pair> {
        vec![(vec![0], vec![1, 2, 3]), (b"a\0b".to_vec(), Vec::new())]
    }

    #[test]
    fn a_backup_is_whole_or_refused() {
        let text = encode(&pairs());
        assert_eq!(decode(encode(&[]).as_bytes()).ok(), Some(Vec::new()));
        for end in 0..text.len() - 1 {
            assert!(decode(&text.as_bytes()[..end]).is_err(), "{end}");
        }
        assert!(decode(text.replacen("AQID", "AQIE", 1).as_bytes()).is_err());
    }

    #[test]
    fn a_backup_is_read_in_every_form_in_which_it_is_saved() {
        for (form, bytes) in text_file::saved_forms(&encode(&pairs())) {
            assert_eq!(read_backup(&bytes[..]).ok(), Some(pairs()), "{form}");
        }
    }

    #[test]
    fn an_endless_input_is_refused_after_its_first_bytes() {
        assert!(matches!(read_backup(io::repeat(b',')), Err(BackupError::NoHeading)));
    }

    #[test]
    fn a_newer_backup_is_refused_by_name() {
        for version in [2, 10] {
            let text = RELEASED.replacen("counter 1", &format!("counter {version}"), 1);
            let error = decode(text.as_bytes()).expect_err("it is newer").to_string();
            assert!(error.contains(&format!("format {version}, which is newer")), "{error}");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn an_import_is_exact_or_refused(
            changes in vec((any::<usize>(), any::<(u64, u64)>()), 0..3),
            damage in vec(any::<(u16, u8)>(), 0..3),
        ) {
            let mut pairs = decode(RELEASED.as_bytes()).expect("it is whole");
            for (row, (p, n)) in changes {
                // The greatest numbers are the interesting ones.
                let numbers = [u64::MAX - p % 2, n].map(varint).concat();
                let row = row % pairs.len();
                pairs[row].1 = if pairs[row].0[0] == 4 { [numbers, vec![0]].concat() } else { numbers };
            }
            check_import(&pairs, &damage);
        }
    }

    /// A number as rows have it.
    fn varint(number: u64) -> Vec<u8> {
        let low = (number & 0x7f) as u8;
        if number < 0x80 { vec![low] } else { [vec![low | 0x80], varint(number >> 7)].concat() }
    }
}
