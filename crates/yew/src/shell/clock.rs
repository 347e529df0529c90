//! Reads the browser's clocks and converts them to the session's time types.

use core::time::Duration;

use seesaw_protocol::time::Instant;
use web_sys::Performance;

/// The maximum age at which an event's time stamp is trusted. The main thread is hardly ever busy for longer, and a
/// time stamp from another clock (the wall clock, in old browsers) is off by decades.
const MAX_EVENT_AGE: Duration = Duration::from_secs(5);

/// The current time by `performance.now()`: it is never stepped, and has the same origin as the
/// time stamps of events.
///
/// # Panics
///
/// Outside a browser's window.
#[must_use]
pub fn now() -> Instant {
    from_millis(time_stamp())
}

/// The time stamp, in milliseconds, of an event that happens now.
///
/// # Panics
///
/// Outside a browser's window.
#[must_use]
pub fn time_stamp() -> f64 {
    thread_local! {
        // Cached, because the lookup takes longer than reading the time, and a page may read it many times a frame.
        static CLOCK: Performance = crate::shell::web::window().performance().expect("every window has a clock");
    }
    CLOCK.with(Performance::now)
}

/// The wall clock, in milliseconds since 1970. It may be stepped. It is used only for times that
/// must survive a reload, at which [`now`] starts from zero.
#[must_use]
#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "whole milliseconds since 1970, of which an f64 holds 285,000 years exactly"
)]
pub fn wall_millis() -> u64 {
    js_sys::Date::now() as u64
}

/// When the page was loaded, by the [wall clock](wall_millis). [`now`] may stand still while the device sleeps, and
/// some browsers then move their `timeOrigin` forward. Both make the load seem later than it was, so this uses the
/// earlier of two estimates, and caches the result.
#[cfg(feature = "hooks")]
pub(crate) fn loaded_millis() -> u64 {
    thread_local! {
        static LOADED: u64 = {
            let performance = crate::shell::web::window().performance();
            let reported = performance.map_or(f64::MAX, |clock| clock.time_origin());
            let computed = js_sys::Date::now() - time_stamp();
            from_millis(reported.min(computed)).as_micros() / 1_000
        };
    }
    LOADED.with(|millis| *millis)
}

/// When an event happened, by its time stamp in milliseconds; `now` if that stamp lies in the future
/// or too far in the past.
#[must_use]
pub fn of_event(time_stamp_ms: f64, now: Instant) -> Instant {
    let at = from_millis(time_stamp_ms);
    if at <= now && at >= now - MAX_EVENT_AGE { at } else { now }
}

/// The whole milliseconds from `now` until `then`, rounded up, so that a timer does not end too
/// early.
#[must_use]
pub fn millis_until(then: Instant, now: Instant) -> u32 {
    let micros = then.as_micros().saturating_sub(now.as_micros());
    u32::try_from(micros.div_ceil(1_000)).unwrap_or(u32::MAX)
}

#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "a float becomes an integer; the cast saturates, and not-a-number becomes zero"
)]
pub(crate) fn from_millis(millis: f64) -> Instant {
    Instant::from_micros((millis * 1_000.0) as u64)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_event_happened_when_it_says_if_it_can_have() {
        let now = Instant::from_micros(10_000_000);
        assert_eq!(of_event(9_999.5, now), Instant::from_micros(9_999_500));
        assert_eq!(of_event(10_001.0, now), now, "not in the future");
        assert_eq!(of_event(1_700_000_000_000.0, now), now, "not on the calendar's clock");
        assert_eq!(of_event(0.0, now), now, "not at the beginning of the page");
        assert_eq!(of_event(f64::NAN, now), now);
    }

    #[test]
    fn a_timer_never_rings_too_early() {
        let now = Instant::from_micros(1_000);
        assert_eq!(millis_until(Instant::from_micros(1_001), now), 1);
        assert_eq!(millis_until(Instant::from_micros(3_000), now), 2);
        assert_eq!(millis_until(Instant::from_micros(0), now), 0, "what is past is due");
        assert_eq!(millis_until(Instant::from_micros(u64::MAX), now), u32::MAX);
    }
}
