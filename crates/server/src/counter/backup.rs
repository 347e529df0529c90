//! `seesaw-server counter export`, `import` and `verify`: what an operator does with the store of the
//! world counter.
//!
//! A backup is a text: a heading, a line for each row of the store, and a line with the hash of all
//! lines before it.

use std::collections::BTreeMap;
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};

use anstream::eprintln;
use base64::Engine;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use clap::{Args, Subcommand};
use sha2::{Digest, Sha256};
use world_counter::store::{LOG_BYTES, Pair, StoreError};
use world_counter::{Config, CounterName, Input, Node, Output, RestoreError, Row, stored_counters};

use super::store::{self, UnusableStore};
use super::worker::random_incarnation;
use crate::system::clock::Clock;
use crate::system::text_file;

/// The first line of a backup, before its version.
const HEADING: &str = "seesaw counter ";

/// The version of the format.
const VERSION: u32 = 1;

/// The commands for the store.
#[derive(Clone, Debug, Subcommand)]
pub(crate) enum CounterCommand {
    /// Write a backup to standard output; the server may run meanwhile
    Export(StoreOption),
    /// Make a new store from a backup on standard input
    Import(StoreOption),
    /// Print what the store has counted, after a check of the whole file
    Verify(StoreOption),
}

/// The choice of the store.
#[derive(Args, Clone, Debug)]
pub(crate) struct StoreOption {
    /// The file with the counts
    #[arg(long, value_name = "FILE", env = "SEESAW_STORE")]
    store: PathBuf,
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
    /// The store already exists. An import never overwrites a file.
    #[error("{} exists already: import into a new file", .0.display())]
    NotNew(PathBuf),
    /// Standard input or output failed.
    #[error("can't read or write the backup")]
    Io(#[from] io::Error),
}

impl CounterCommand {
    /// Carries the command out.
    pub(crate) fn run(
        &self,
        mut input: impl Read,
        output: &mut impl Write,
    ) -> Result<(), BackupError> {
        let (Self::Export(option) | Self::Import(option) | Self::Verify(option)) = self;
        if let Some(doubt) = store::doubt(&option.store) {
            eprintln!("{doubt}");
        }
        match self {
            Self::Export(StoreOption { store }) => {
                let pairs = match read(store) {
                    Err(UnusableStore { source: StoreError::DamagedLog(pairs), .. }) => {
                        eprintln!("the store's log is damaged; what was counted later is missing");
                        pairs
                    }
                    Err(UnusableStore { source: StoreError::LostLog(pairs), .. }) => {
                        eprintln!(
                            "the store's log is lost; the counts of its last seconds are missing"
                        );
                        pairs
                    }
                    other => other?,
                };
                // Refuse to write a backup that could not be imported.
                stored_counters(&pairs)?;
                output.write_all(encode(&pairs).as_bytes())?;
            }
            Self::Import(StoreOption { store }) => {
                let mut bytes = Vec::new();
                input.read_to_end(&mut bytes)?;
                import(store, decode(&bytes)?)?;
                output.write_all(report(read(store)?)?.as_bytes())?;
            }
            Self::Verify(StoreOption { store }) => {
                output.write_all(report(read(store)?)?.as_bytes())?;
            }
        }
        Ok(output.flush()?)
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

/// Creates a store from the rows of a backup. The node gets a new incarnation, because the original node may still be
/// running, and other nodes may know counts that it made after the backup.
fn import(path: &Path, pairs: Vec<Pair>) -> Result<(), BackupError> {
    if path.exists() {
        return Err(BackupError::NotNew(path.to_owned()));
    }
    let rows = renewed(pairs)?;
    let (mut store, _) = store::open(path, LOG_BYTES)?;
    Ok(store.commit(rows).map_err(UnusableStore::at(path))?)
}

/// Returns the rows, followed by the writes that give their node a new incarnation.
fn renewed(pairs: Vec<Pair>) -> Result<Vec<Row>, RestoreError> {
    let mut rows: Vec<Row> =
        pairs.iter().map(|(key, value)| (key.clone(), Some(value.clone()))).collect();
    let mut node = restore(pairs)?;
    let now = Clock::start().now();
    node.handle_input(now, Input::Renew { incarnation: random_incarnation() });
    node.handle_input(now, Input::Tick);
    while let Some(output) = node.poll_output() {
        if let Output::Commit { writes } = output {
            rows.extend(writes);
            node.handle_input(now, Input::Committed);
        }
    }
    Ok(rows)
}

/// A node with all counters of a store.
fn restore(pairs: Vec<Pair>) -> Result<Node, RestoreError> {
    let names = stored_counters(&pairs)?;
    Node::new(Config::new(names), random_incarnation(), pairs, Clock::start().now())
}

/// Returns the values in a store, a line for each counter.
fn report(pairs: Vec<Pair>) -> Result<String, RestoreError> {
    let names = stored_counters(&pairs)?;
    let node = restore(pairs)?;
    let line = |name: &CounterName| {
        let value = node.value(name).unwrap_or_default();
        format!(
            "{name}: {} = {value}, from {} nodes\n",
            value.difference(),
            node.entries(name).count()
        )
    };
    Ok(names.iter().map(line).collect())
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

/// Parses a backup into rows. The hash is checked against the re-encoded rows, so changes to line endings, text
/// encoding and white space in transit do no harm.
fn decode(bytes: &[u8]) -> Result<Vec<Pair>, BackupError> {
    let text = text_file::decode(bytes).ok_or(BackupError::NoHeading)?;
    let mut lines = text.split(['\r', '\n']).map(str::trim).filter(|line| !line.is_empty());
    let version = lines.next().and_then(|heading| heading.strip_prefix(HEADING)?.parse().ok());
    match version {
        Some(VERSION) => {}
        Some(found) if found > VERSION => return Err(BackupError::Newer(found)),
        _ => return Err(BackupError::NoHeading),
    }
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
/// restores a node from `pairs`.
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
    if let Ok(rows) = renewed(pairs) {
        let latest: BTreeMap<_, _> = rows.into_iter().collect();
        let pairs = latest.into_iter().filter_map(|(key, value)| Some((key, value?)));
        report(pairs.collect()).expect("what is imported can be read");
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
            assert_eq!(decode(&bytes).ok(), Some(pairs()), "{form}");
        }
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
