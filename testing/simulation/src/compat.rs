//! The names that earlier releases used, so that programs written against them still compile.

pub use crate::host_losses::run_with_stalled_page as run_with_deaf_page;
