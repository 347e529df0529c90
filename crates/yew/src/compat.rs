//! Former names, for programs that were written against an earlier release.

pub use seesaw_room::shared::PassingMessage;
