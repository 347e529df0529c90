//! Former names, for programs that were written against an earlier release.

pub use super::EphemeralMessage as PassingMessage;
