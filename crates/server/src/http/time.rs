//! The header from which a room's page reads the server's time.

use std::time::SystemTime;

use seesaw_protocol::signalling::TIME_HEADER;

/// The header's name, and the present time in milliseconds since 1970. No cache may keep a response that has it.
pub(crate) fn time_header() -> (&'static str, String) {
    let time = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default();
    (TIME_HEADER, time.as_millis().to_string())
}
