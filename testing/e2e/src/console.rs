//! The messages of a browser's console. A test fails if there is an error or a warning among them
//! at its end, except those that it ignores because it injects the fault that causes them.

use std::{cell::RefCell, fmt};

/// The severity of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Level {
    Error,
    Warning,
    Info,
}

/// One message.
#[derive(Clone, Debug)]
pub(crate) struct ConsoleMessage {
    pub(crate) level: Level,
    pub(crate) text: String,
}

impl fmt::Display for ConsoleMessage {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{:?}: {}", self.level, self.text)
    }
}

/// Chromium's warning about a socket that the page closes while it is being opened, as a page does that
/// was about to host and finds another host.
const CLOSED_EARLY: &str = "WebSocket is closed before the connection is established";

/// Firefox's error about such a socket. It follows [`NOT_ESTABLISHED`], which alone means a real failure.
const INTERRUPTED: &str = "was interrupted while the page was loading";

const NOT_ESTABLISHED: &str = "establish a connection to the server at ws";

/// Chromium's error on each page that is served over plain HTTP, as in a local network.
const INSECURE: &str = "Cross-Origin-Opener-Policy header has been ignored";

/// All messages since the browser started.
#[derive(Debug, Default)]
pub(crate) struct ConsoleLog {
    messages: RefCell<Vec<ConsoleMessage>>,
    /// Substrings of the messages to ignore.
    ignored: RefCell<Vec<&'static str>>,
}

impl ConsoleLog {
    /// Appends new messages. Each must be reported once.
    pub(crate) fn append(&self, new: Vec<ConsoleMessage>) {
        let mut messages = self.messages.borrow_mut();
        for mut message in new {
            if message.text.contains(INTERRUPTED)
                && let Some(last) = messages.last_mut()
                && last.text.contains(NOT_ESTABLISHED)
            {
                last.level = Level::Info;
                message.level = Level::Info;
            }
            messages.push(message);
        }
    }

    /// How many messages there are.
    pub(crate) fn count(&self) -> usize {
        self.messages.borrow().len()
    }

    /// Messages that contain `text`, earlier ones included, are no problems.
    pub(crate) fn ignore(&self, text: &'static str) {
        self.ignored.borrow_mut().push(text);
    }

    /// All messages, one a line.
    pub(crate) fn text(&self) -> String {
        self.messages.borrow().iter().map(|message| format!("{message}\n")).collect()
    }

    /// The errors and warnings that are not ignored.
    pub(crate) fn problems(&self) -> Vec<String> {
        let ignored = self.ignored.borrow();
        let is_problem = |message: &&ConsoleMessage| {
            let mut harmless = ignored.iter().chain([&CLOSED_EARLY, &INSECURE]);
            message.level != Level::Info && !harmless.any(|text| message.text.contains(text))
        };
        self.messages.borrow().iter().filter(is_problem).map(ToString::to_string).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn problems_are_errors_and_warnings_that_are_not_ignored() {
        let log = ConsoleLog::default();
        let message = |level, text: &str| ConsoleMessage { level, text: text.to_owned() };
        log.append(vec![
            message(Level::Info, "loaded"),
            message(Level::Warning, "slow"),
            message(Level::Error, "net::ERR_INTERNET_DISCONNECTED"),
        ]);
        assert_eq!(log.problems(), ["Warning: slow", "Error: net::ERR_INTERNET_DISCONNECTED"]);
        log.ignore("DISCONNECTED");
        assert_eq!(log.problems(), ["Warning: slow"]);
        assert_eq!(log.text().lines().count(), 3);
    }

    #[test]
    fn a_socket_that_firefox_closes_early_is_no_problem_but_one_that_fails_is() {
        let log = ConsoleLog::default();
        let error = |text: &str| ConsoleMessage { level: Level::Error, text: text.to_owned() };
        log.append(vec![error(NOT_ESTABLISHED), error(NOT_ESTABLISHED), error(INTERRUPTED)]);
        assert_eq!(log.problems().len(), 1);
    }
}
