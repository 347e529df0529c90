//! Reads the system's clock and the files that options name, writes and watches files, prints reports, recognises a
//! container or a systemd service, and raises the limit of open files.

pub(crate) mod clock;
pub(crate) mod container;
pub(crate) mod file_limit;
pub(crate) mod permission;
pub(crate) mod report;
pub(crate) mod sandbox;
pub(crate) mod systemd;
pub(crate) mod text_file;
pub(crate) mod unexpanded;
pub(crate) mod volume;
pub(crate) mod watched_file;
pub(crate) mod whole_file;
