//! Asks a server for the time, and remembers how far this device's clock is off.
//!
//! Our server names its time in milliseconds. Any other names only seconds, in the `Date` header, which a page may read
//! only from its own origin. The requests are `HEAD`s with a random query, which neither a cache nor a service worker's
//! copy can answer. The responses of the server's store of rooms name the time too.

use core::time::Duration;

use gloo::timers::callback::Timeout;
use js_sys::{Date, Function, Object, Reflect};
use seesaw_protocol::signalling::TIME_HEADER;
use seesaw_protocol::time::Instant;
use seesaw_room::shared::ServerTime;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::AbortController;

use crate::shell::storage::Memory;
use crate::shell::web::{property, window};
use crate::shell::{clock, net, random};

/// The key in `localStorage` of the server's time minus the wall clock, in milliseconds.
pub(super) const OFFSET_KEY: &str = "seesaw.time-offset";

/// A route that every `PeerServer` has, below its base path.
const ID_ROUTE: &str = "/peerjs/id";

/// One request may be slow and so inexact, because it opens a connection or because the page is frozen meanwhile.
const REQUESTS: usize = 2;

/// A page has not loaded until its request has ended, and a browser can wait minutes for a lost one.
const TIMEOUT_MS: u32 = 30_000;

/// A response that a cache has kept for longer is no measurement. Its time is only known to within its age, and a page
/// whose clock is a second slow would jump to the middle of that span.
const MAX_AGE: Duration = Duration::from_secs(60);

pub(super) fn remembered_offset_ms() -> Option<i64> {
    Memory::Person.load(OFFSET_KEY)?.parse().ok()
}

pub(super) fn remember_offset(offset_ms: i64) {
    Memory::Person.save(OFFSET_KEY, &offset_ms.to_string());
}

/// Asks the signalling server, or else the page's own, and calls `on_answer` as soon as each answer has arrived.
pub(super) async fn measure(on_answer: impl Fn(ServerTime)) {
    let location = window().location();
    let own_page = location.origin().and_then(|origin| Ok(origin + &location.pathname()?));
    for url in [net::server_route(ID_ROUTE), own_page].into_iter().flatten() {
        let mut is_answered = false;
        for _ in 0..REQUESTS {
            let Some(answer) = ask(&url).await else { break };
            is_answered = true;
            on_answer(answer);
        }
        if is_answered {
            return;
        }
    }
    log::warn!("no server has told its time, so the room's time rests on a device's clock");
}

/// Returns `None` if the request fails, or its response names no time.
async fn ask(url: &str) -> Option<ServerTime> {
    let options = Object::new();
    let abort = AbortController::new().ok()?;
    for (name, value) in [
        ("method", "HEAD".into()),
        ("cache", "no-store".into()),
        ("signal", JsValue::from(abort.signal())),
    ] {
        Reflect::set(&options, &name.into(), &value).ok()?;
    }
    let url = format!("{url}?ts={}", random::token());

    let asked_at = clock::now();
    let request = window().fetch_with_str_and_init(&url, options.unchecked_ref());
    let _timeout = Timeout::new(TIMEOUT_MS, move || abort.abort());
    let response = JsFuture::from(request).await.ok()?;
    named_by(&response, asked_at)
}

/// The time that the response to a `fetch` names, if any.
pub(super) fn named_by(response: &JsValue, asked_at: Instant) -> Option<ServerTime> {
    let headers = property(response, "headers");
    let get: Function = property(&headers, "get").dyn_into().ok()?;
    let (time, precision) = time_in(|name| get.call1(&headers, &name.into()).ok()?.as_string())?;
    Some(ServerTime { asked_at, time, precision })
}

/// The time that a response's headers name, and how much later it may have been.
fn time_in(header: impl Fn(&str) -> Option<String>) -> Option<(Duration, Duration)> {
    let number = |name| header(name)?.parse::<u64>().ok();
    // A proxy may have kept the response in spite of the query. Some then renew its date, and others don't.
    let age = Duration::from_secs(number("age").unwrap_or(0));
    if age > MAX_AGE {
        return None;
    }
    if let Some(millis) = number(TIME_HEADER) {
        return Some((Duration::from_millis(millis), age.saturating_add(Duration::from_millis(1))));
    }

    let date_ms = Date::parse(&header("date")?);
    if date_ms.is_nan() {
        return None;
    }
    let date = Duration::from_micros(clock::from_millis(date_ms).as_micros());
    Some((date, age.saturating_add(Duration::from_secs(1))))
}

#[cfg(test)]
#[cfg(target_arch = "wasm32")]
mod tests {
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    #[wasm_bindgen_test]
    fn the_time_is_that_of_our_header_or_else_the_date() {
        let millis = |headers: &[(&str, &str)]| {
            let header = |name: &str| headers.iter().find(|it| it.0 == name).map(|it| it.1.into());
            time_in(header).map(|(time, precision)| (time.as_millis(), precision.as_millis()))
        };
        let date = ("date", "Thu, 01 Jan 1970 00:01:00 GMT");

        assert_eq!(millis(&[date, (TIME_HEADER, "60123")]), Some((60_123, 1)));
        assert_eq!(millis(&[date]), Some((60_000, 1_000)));
        assert_eq!(millis(&[date, ("age", "60")]), Some((60_000, 61_000)));
        assert_eq!(millis(&[date, ("age", "61")]), None);
        assert_eq!(millis(&[date, (TIME_HEADER, "60123"), ("age", "1987200")]), None);
        assert_eq!(millis(&[("date", "soon")]), None);
        assert_eq!(millis(&[]), None);
    }
}
