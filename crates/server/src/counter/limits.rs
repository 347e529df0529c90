//! The bounds of one request to the counter.

/// The longest body, in bytes. A hand-off request holds up to eight tokens of about 200 bytes each.
pub(super) const BODY_BYTES: usize = 4_096;

/// The maximum number of counters that one request names. They fit into a request head of 16 kB.
pub(super) const NAMES: usize = 100;

/// The default and the maximum number of counters on one page of a list. The largest page is about 100 kB.
pub(super) const DEFAULT_PAGE: usize = 100;
pub(super) const MAX_PAGE: usize = 1_000;

/// The longest table that the owner imports, in bytes: 250,000 rows of 128 bytes.
pub(super) const TABLE_BYTES: usize = 32_000_000;

/// The longest row of a table, in bytes. While a row is split, it can take sixteen times as much memory.
pub(super) const ROW_BYTES: usize = 1_000_000;

/// The maximum number of cells in a row, not counting empty cells at its end. No spreadsheet has more columns.
pub(super) const ROW_CELLS: usize = 16_384;

/// The largest value that the owner sets. Spreadsheets keep 15 digits.
pub(super) const LARGEST_VALUE: i64 = 999_999_999_999_999;
