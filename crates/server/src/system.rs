//! What the operating system provides besides the network: the time, files, and their limit.

pub(crate) mod clock;
pub(crate) mod file_limit;
pub(crate) mod text_file;
