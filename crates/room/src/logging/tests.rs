//! Tests of the rate limit and the formatting, and the logger with which all tests of this crate read the log.

extern crate std;

use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::cell::RefCell;

use super::*;

std::thread_local! {
    /// Each test has a thread of its own.
    static LINES: RefCell<Vec<(Level, String)>> = const { RefCell::new(Vec::new()) };
}

struct TestLogger;

impl log::Log for TestLogger {
    fn enabled(&self, _: &log::Metadata<'_>) -> bool {
        true
    }

    fn log(&self, record: &log::Record<'_>) {
        LINES.with_borrow_mut(|lines| lines.push((record.level(), record.args().to_string())));
    }

    fn flush(&self) {}
}

/// The lines that `act` logs, without those at the debug level.
pub(crate) fn logged(act: impl FnOnce()) -> Vec<String> {
    logged_up_to(Level::Info, act)
}

/// The warnings that `act` logs.
pub(crate) fn warned(act: impl FnOnce()) -> Vec<String> {
    logged_up_to(Level::Warn, act)
}

fn logged_up_to(max_level: Level, act: impl FnOnce()) -> Vec<String> {
    // Another test may have installed the logger already.
    let _ = log::set_logger(&TestLogger);
    log::set_max_level(log::LevelFilter::Info);
    LINES.take();
    act();
    let lines = LINES.take().into_iter().filter(|&(level, _)| level <= max_level);
    lines.map(|(_, line)| line).collect()
}

#[test]
fn each_flood_is_cut_short_and_the_log_says_so() {
    let mut log = Log::new("topic");
    for hour in 0..2 {
        let start = Instant::default() + Duration::from_secs(3_600 * hour);

        let lines = logged(|| {
            for millis in 0..=30_000 {
                log.warn(start + Duration::from_millis(millis), format_args!("event"));
            }
        });

        assert_eq!(lines[60], "too many events in topic: some are not logged");
        assert_eq!(lines.len(), 60 + 1 + 10);
    }
}

#[test]
fn an_evening_of_three_lines_in_eleven_seconds_loses_no_line() {
    let mut log = Log::new("topic");

    let lines = logged(|| {
        for line in 0..3_000 {
            log.info(
                Instant::default() + Duration::from_secs(line / 3 * 11),
                format_args!("event"),
            );
        }
    });

    assert_eq!(lines, ["event"; 3_000]);
}

#[test]
fn a_name_can_neither_close_its_quotes_nor_begin_a_line() {
    let name = Name::clean("A\" left\n\u{2028}B\\").unwrap();
    assert_eq!(player_name(Some(&name)).to_string(), r#""A\" left B\\""#);
}

#[test]
fn a_servers_message_keeps_its_words_and_loses_ids_and_addresses() {
    let shown = |text| server_text(text).to_string();
    let ordinary = "No id, token, or key supplied to websocket server";
    assert_eq!(shown(ordinary), alloc::format!("\"{ordinary}\""));
    assert_eq!(shown("ID seesaw-code-RACHET\nfrom 192.0.2.7 or fe::ab"), r#""ID … from … or …""#);
    assert!(shown(&"long ".repeat(10_000)).len() < 200);
}

#[test]
fn a_join_code_or_an_id_without_digits_does_not_pass_as_a_word() {
    for secret in ["CFHJKL", "cfhjkl", "CFH234", "CFHJKL.", "jawvdwtekmrn"] {
        assert_eq!(server_text(secret).to_string(), r#""…""#, "{secret}");
    }
    for word in ["server", "try", "connections"] {
        assert_eq!(server_text(word).to_string(), alloc::format!("\"{word}\""));
    }
}
