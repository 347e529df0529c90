//! The write-ahead log beside the database. Each commit appends one record.
//!
//! Each record begins with a hash of its content and of the previous hash. The first record follows the *start*, a
//! unique hash that is stored in the database. The database gets a new start at each checkpoint. So a log is valid for
//! only one state of one store, and old records never have to be erased.
//!
//! Each record ends with the *mark* of its log. A record is written only after the previous one is durable, so a crash
//! can damage only the last record. If two marks follow the last intact record, or if a whole record continues the
//! damaged one, something other than a crash has damaged the log. A damaged last record is ignored. Only its mark or
//! its hash tells it apart from the old records that the file still holds.
//!
//! The file ends with an *ending* that is written once. It holds the version of the format and a *seal*, by which the
//! database recognises its log. A file without an ending has the first version.

use std::io;

use crate::Row;
use redb::StorageBackend;
use redb::backends::InMemoryBackend;
use sha2::{Digest, Sha256};

/// The default space for records, in bytes. One checkpoint then covers about ten thousand small commits.
pub const LOG_BYTES: usize = 1024 * 1024;

/// The file is filled page by page. After one long write, Linux would cache it in large pieces, and each sync would
/// work through a whole piece.
const PAGE_BYTES: usize = 4_096;

/// The version of the format, which is the last byte of the file.
pub(super) const VERSION: u8 = 1;

/// The magic bytes that precede the version.
const NAME: &[u8] = b"seesaw counter log ";

/// The size of the field that precedes a record's hash and holds the length of its body.
const LENGTH_BYTES: usize = 4;

/// The length of a mark. A mark is a prefix of the start, so the records of no other log contain it.
const MARK_BYTES: usize = 8;

/// The hash of a record, or a start.
pub(super) type Hash = [u8; 32];

/// A log to which records are added.
#[derive(Debug)]
pub(super) struct Log<F> {
    file: F,
    /// The space for records, in bytes.
    capacity: usize,
    seal: Hash,
    /// The total length of the records, in bytes.
    length: usize,
    start: Hash,
    /// The hash of the last record, or the start.
    last: Hash,
}

impl<F: StorageBackend> Log<F> {
    /// Begins an empty log after `start`, with a `seal` that no other file has. The file's old content becomes invalid.
    /// The file is preallocated, because a sync is slower when a file grows.
    pub(super) fn begin(file: F, capacity: usize, start: Hash, seal: Hash) -> io::Result<Self> {
        let ending = ending(&seal);
        let length = (capacity + ending.len()) as u64;
        let prepare = || {
            if file.len()? != length {
                file.set_len(length)?;
                for offset in (0..capacity).step_by(PAGE_BYTES) {
                    file.write(
                        offset as u64,
                        &[0; PAGE_BYTES][..PAGE_BYTES.min(capacity - offset)],
                    )?;
                }
            }
            file.write(capacity as u64, &ending)?;
            file.sync_data()
        };
        // On failure, truncate the file: the database may need the space that a partial log takes.
        prepare().inspect_err(|_| drop(file.set_len(0)))?;
        Ok(Self { file, capacity, seal, length: 0, start, last: start })
    }

    /// Begins again after `start`.
    pub(super) fn restarted(self, start: Hash) -> Self {
        Self { length: 0, start, last: start, ..self }
    }

    pub(super) const fn seal(&self) -> Hash {
        self.seal
    }

    /// Whether `file` still holds this log. Log rotation tools delete or truncate files named `*.log`.
    pub(super) fn is_in(&self, file: &F) -> bool {
        let expected = ending(&self.seal);
        let mut found = vec![0; expected.len()];
        file.read(self.capacity as u64, &mut found).is_ok() && found == expected
    }

    /// Adds a record, and waits until it is durable. Returns false if there is no space for it. After an
    /// error the log must not be used any more.
    pub(super) fn append(&mut self, rows: &[Row]) -> io::Result<bool> {
        // Skip the encoding if the keys alone don't fit, because the rows of an import take tens of megabytes.
        if rows.iter().map(|(key, _)| key.len()).sum::<usize>() > self.capacity {
            return Ok(false);
        }
        let mut body =
            postcard::to_allocvec(rows).expect("encoding plain data into a vector can't fail");
        body.extend_from_slice(mark(&self.start));
        let length = self.length + LENGTH_BYTES + size_of::<Hash>() + body.len();
        if length > self.capacity {
            return Ok(false);
        }
        let Ok(body_length) = u32::try_from(body.len()) else { return Ok(false) };
        let hash = following(&self.last, &body);
        let record = [&body_length.to_le_bytes(), &hash[..], &body].concat();
        self.file.write(self.length as u64, &record)?;
        self.file.sync_data()?;
        self.length = length;
        self.last = hash;
        Ok(true)
    }
}

/// The rows of a log, in the order in which they were written.
#[derive(Debug, Default, PartialEq)]
pub(super) struct Logged {
    pub(super) rows: Vec<Row>,
    /// Whether any record that was once durable is missing.
    pub(super) is_damaged: bool,
    /// Whether any remains of a further record follow the intact records.
    pub(super) has_ignored_record: bool,
}

/// Reads all intact records that follow `start`. `log` is the content of the file, which may look damaged if it was
/// read during a write.
pub(super) fn read(mut log: &[u8], start: Hash) -> Logged {
    let mut rows = Vec::new();
    let mut last = start;
    while let Some((body, hash, rest)) = split_record(log)
        && hash == following(&last, body)
        && let Ok(written) = postcard::from_bytes::<Vec<Row>>(body)
    {
        rows.extend(written);
        log = rest;
        last = hash;
    }
    let marks = log.windows(MARK_BYTES).filter(|bytes| *bytes == mark(&start)).count();
    let has_ignored_record = marks > 0 || lacks_only_its_mark(log, &last, &start);
    let is_damaged = marks > 1 || is_continued(log, &start);
    Logged { rows, is_damaged, has_ignored_record }
}

/// Whether a whole record with the mark of `start` follows the hash of the first record of `log`.
fn is_continued(log: &[u8], start: &Hash) -> bool {
    let Some((_, first_hash, rest)) = split_record(log) else { return false };
    let Some((body, hash, _)) = split_record(rest) else { return false };
    body.ends_with(mark(start)) && hash == following(&first_hash, body)
}

/// Whether the first record of `log` would follow `last` if it ended with the mark of `start`.
fn lacks_only_its_mark(log: &[u8], last: &Hash, start: &Hash) -> bool {
    let Some((body, hash, _)) = split_record(log) else { return false };
    let Some((rows, _)) = body.split_last_chunk::<MARK_BYTES>() else { return false };
    hash == following(last, &[rows, mark(start)].concat())
}

/// The last bytes of the file with this seal.
pub(super) fn ending(seal: &Hash) -> Vec<u8> {
    [seal, NAME, &[VERSION]].concat()
}

/// Whether a file of `file_bytes` can be a log with this `capacity`. A log gets its whole length before anything is
/// written to it, so this holds after a crash too. The logs of version 0.1.0 have no ending.
#[must_use]
pub fn has_log_length(file_bytes: u64, capacity: usize) -> bool {
    let with_ending = capacity + ending(&Hash::default()).len();
    file_bytes == with_ending as u64 || file_bytes == capacity as u64
}

/// The version of the format that a file has.
pub(super) fn version(log: &[u8]) -> u8 {
    log.split_last()
        .filter(|(_, rest)| rest.ends_with(NAME))
        .map_or(VERSION, |(version, _)| *version)
}

/// For fuzzers: writes a record for each of `values`, overwrites the bytes that `damage` names, and
/// reads the log.
///
/// # Panics
/// The records that are read are not exactly those before the first damaged record.
pub fn check_damaged_log(values: &[Vec<u8>], damage: &[(u16, u8)]) {
    const CAPACITY: usize = 2_048;
    let mut starts = Starts::new(1);
    let start = starts.next();
    let log = Log::begin(InMemoryBackend::new(), CAPACITY, start, starts.next());
    let mut log = log.expect("memory has no errors");
    let mut written = Vec::new();
    for value in values {
        let row = (vec![0], Some(value.clone()));
        if log.append(core::slice::from_ref(&row)).expect("memory has no errors") {
            written.push((row, log.length));
        }
    }
    let mut whole = vec![0; CAPACITY];
    log.file.read(0, &mut whole).expect("the file has this length");
    let mut damaged = whole.clone();
    for (at, byte) in damage {
        damaged[usize::from(*at) % (log.length + 1).min(CAPACITY)] = *byte;
    }
    let intact = written.into_iter().take_while(|(_, end)| damaged[..*end] == whole[..*end]);
    assert_eq!(read(&damaged, start).rows, intact.map(|(row, _)| row).collect::<Vec<_>>());
}

fn mark(start: &Hash) -> &[u8] {
    &start[..MARK_BYTES]
}

/// The body and the hash of the first record, and what comes after it.
fn split_record(log: &[u8]) -> Option<(&[u8], Hash, &[u8])> {
    let (length, rest) = log.split_first_chunk::<LENGTH_BYTES>()?;
    let (hash, rest) = rest.split_first_chunk()?;
    let length = usize::try_from(u32::from_le_bytes(*length)).ok()?;
    let (body, rest) = rest.split_at_checked(length)?;
    Some((body, *hash, rest))
}

fn following(last: &Hash, body: &[u8]) -> Hash {
    Sha256::new().chain_update(last).chain_update(body).finalize().into()
}

/// Generates unique start hashes for the logs of one run of a store.
#[derive(Debug)]
pub(super) struct Starts {
    /// A number that no other run has.
    run: u128,
    next: u64,
}

impl Starts {
    pub(super) const fn new(run: u128) -> Self {
        Self { run, next: 0 }
    }

    /// A start that no log ever had.
    pub(super) fn next(&mut self) -> Hash {
        let number = self.next;
        self.next += 1;
        let hash = Sha256::new().chain_update(self.run.to_le_bytes());
        hash.chain_update(number.to_le_bytes()).finalize().into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const CAPACITY: usize = 4_096;

    fn row(key: u8) -> Row {
        (vec![key], Some(vec![key; 20]))
    }

    /// Adds a record for each of these keys to a log that begins in the file.
    fn write(file: InMemoryBackend, start: Hash, keys: &[u8]) -> InMemoryBackend {
        let mut log = Log::begin(file, CAPACITY, start, [7; 32]).unwrap();
        for key in keys {
            assert!(log.append(&[row(*key)]).unwrap());
        }
        log.file
    }

    fn content(file: &InMemoryBackend) -> Vec<u8> {
        let mut bytes = vec![0; CAPACITY];
        file.read(0, &mut bytes).unwrap();
        bytes
    }

    /// The state of a log in which no damage shows.
    fn whole(rows: impl Into<Vec<Row>>) -> Logged {
        Logged { rows: rows.into(), is_damaged: false, has_ignored_record: false }
    }

    #[test]
    fn a_crash_damages_the_last_record_only() {
        let start = Starts::new(1).next();
        let log = content(&write(InMemoryBackend::new(), start, &[1, 2, 3]));
        assert_eq!(read(&log, start), whole([row(1), row(2), row(3)]));
        let end = log.iter().rposition(|byte| *byte != 0).unwrap() + 1;
        let record = end / 3;
        for at in 0..end {
            let mut flipped = log.clone();
            flipped[at] ^= 1;
            let found = read(&flipped, start);
            assert!(found.has_ignored_record, "another byte {at}");
            if at < record {
                assert_eq!(found.rows, [], "another byte {at}");
                assert!(found.is_damaged, "another byte {at}");
            } else if at < 2 * record {
                assert_eq!(found.rows, [row(1)]);
                assert!(found.is_damaged, "another byte {at}");
            } else {
                assert_eq!(found.rows, [row(1), row(2)], "another byte {at}");
                assert!(!found.is_damaged, "another byte {at}");
                assert_eq!(read(&log[..at], start), whole([row(1), row(2)]), "{at} bytes");
            }
        }
    }

    #[test]
    fn records_of_an_earlier_log_are_not_read() {
        let mut starts = Starts::new(1);
        let old = starts.next();
        let new = starts.next();
        let file = write(InMemoryBackend::new(), old, &[1, 2, 3, 4]);
        assert_eq!(read(&content(&file), new), whole([]));
        let log = content(&write(file, new, &[5]));
        assert_eq!(read(&log, new), whole([row(5)]));
    }

    /// Earlier versions wrote records without a mark.
    #[test]
    fn records_without_a_mark_are_read() {
        let mut log = Vec::new();
        let start = Starts::new(1).next();
        let mut last = start;
        for key in [1, 2] {
            let body = postcard::to_allocvec(&[row(key)][..]).unwrap();
            last = following(&last, &body);
            log.extend([&[u8::try_from(body.len()).unwrap(), 0, 0, 0], &last[..], &body].concat());
        }
        assert_eq!(read(&log, start), whole([row(1), row(2)]));
    }

    #[test]
    fn a_full_log_refuses_a_record_and_keeps_the_others() {
        let start = Starts::new(1).next();
        let mut log = Log::begin(InMemoryBackend::new(), CAPACITY, start, [7; 32]).unwrap();
        let large = (vec![1], Some(vec![7; CAPACITY / 2]));
        assert!(log.append(std::slice::from_ref(&large)).unwrap());
        assert!(!log.append(std::slice::from_ref(&large)).unwrap());
        assert!(log.append(&[row(2)]).unwrap());
        assert_eq!(read(&content(&log.file), start), whole([large, row(2)]));
    }
}
