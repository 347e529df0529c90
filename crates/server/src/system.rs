//! Reads the system's clock and the files that options name, and raises the limit of open files.

pub(crate) mod clock;
pub(crate) mod file_limit;
pub(crate) mod text_file;
