//! Polls for a condition that raises no event, such as another program opening a port.

use std::{thread, time::Duration};

use anyhow::Result;

/// Short enough that nobody notices the wait.
const INTERVAL: Duration = Duration::from_millis(200);

/// Calls `poll` until it returns a value.
///
/// # Errors
/// The first error of `poll`.
pub(crate) fn until<T>(mut poll: impl FnMut() -> Result<Option<T>>) -> Result<T> {
    loop {
        if let Some(value) = poll()? {
            return Ok(value);
        }
        #[expect(
            clippy::disallowed_methods,
            reason = "the pause between two looks at a condition"
        )]
        thread::sleep(INTERVAL);
    }
}
