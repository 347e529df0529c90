//! A bounded list of the latest log events, as lines of text.

use std::collections::VecDeque;

/// How many lines are kept: about an hour of undisturbed play.
const MAX_LINES: usize = 400;

/// A longer message is cut off. The longest of the library's messages have half as many characters.
const MAX_MESSAGE_CHARS: usize = 400;

/// The latest events, from the oldest.
#[derive(Default)]
pub(super) struct Events {
    lines: VecDeque<Line>,
    /// The event in the last line, unless an earlier page has written that line.
    last: Option<LastEvent>,
}

struct Line {
    /// The target of the log record; empty for the lines of an earlier page.
    topic: String,
    text: String,
}

struct LastEvent {
    message: String,
    first_at_ms: u64,
    count: u64,
}

impl Events {
    /// Reads the result of [`Self::text`].
    pub(super) fn from_text(text: &str) -> Self {
        let line = |text: &str| Line { topic: String::new(), text: text.into() };
        Self { lines: text.lines().take(MAX_LINES).map(line).collect(), last: None }
    }

    /// Adds an event at a time of the wall clock. Repetitions of an event share one line, so that the retries of a long
    /// outage don't push out the events that show how the outage began.
    pub(super) fn push(&mut self, at_ms: u64, topic: &str, message: &str) {
        let message: String =
            message.chars().filter(|c| !c.is_control()).take(MAX_MESSAGE_CHARS).collect();
        let time = time_of_day(at_ms);

        if let Some(last) = &mut self.last
            && last.message == message
            && let Some(line) = self.lines.back_mut()
        {
            last.count += 1;
            let first_time = time_of_day(last.first_at_ms);
            line.text = format!("{first_time} {message} ({} times, until {time})", last.count);
            return;
        }

        if self.lines.len() == MAX_LINES {
            self.make_space();
        }
        self.lines.push_back(Line { topic: topic.into(), text: format!("{time} {message}") });
        self.last = Some(LastEvent { message, first_at_ms: at_ms, count: 1 });
    }

    pub(super) fn text(&self) -> String {
        self.lines.iter().flat_map(|line| [&line.text, "\n"]).collect()
    }

    /// Drops the oldest line of the topic that has the most lines. A remote that keeps causing one kind of event thus
    /// can't push the other kinds out.
    fn make_space(&mut self) {
        let mut counts: Vec<(&str, usize)> = Vec::new();
        for line in &self.lines {
            match counts.iter_mut().find(|(topic, _)| *topic == line.topic) {
                Some((_, count)) => *count += 1,
                None => counts.push((&line.topic, 1)),
            }
        }
        if let Some((largest, _)) = counts.into_iter().max_by_key(|&(_, count)| count)
            && let Some(oldest) = self.lines.iter().position(|line| line.topic == largest)
        {
            self.lines.remove(oldest);
        }
    }
}

/// Formats milliseconds since 1970 as a time of day in UTC, like the times in the server's log.
fn time_of_day(millis: u64) -> String {
    let seconds = millis / 1_000;
    let minutes = seconds / 60;
    let hours = minutes / 60;
    format!("{:02}:{:02}:{:02}.{:03}", hours % 24, minutes % 60, seconds % 60, millis % 1_000)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_outage_takes_one_line() {
        let mut events = Events::default();
        events.push(86_399_999, "topic", "lost");
        for second in 0..3_600 {
            events.push(86_400_000 + second * 1_000, "topic", "retry");
        }
        assert_eq!(
            events.text(),
            "23:59:59.999 lost\n00:00:00.000 retry (3600 times, until 00:59:59.000)\n"
        );
    }

    #[test]
    fn the_newest_events_are_kept_across_reloads() {
        let mut events = Events::default();
        for number in 0..500 {
            events.push(0, "topic", &number.to_string());
            events = Events::from_text(&events.text());
        }
        assert_eq!(events.text().lines().count(), MAX_LINES);
        assert!(events.text().starts_with("00:00:00.000 100\n"));
    }

    #[test]
    fn a_flood_of_one_topic_leaves_the_other_events() {
        let mut events = Events::default();
        events.push(0, "election", "new host");
        for number in 0..1_000 {
            events.push(0, "links", &number.to_string());
        }
        assert!(events.text().starts_with("00:00:00.000 new host\n00:00:00.000 601\n"));
    }

    #[test]
    fn an_event_is_one_line_of_bounded_length() {
        let mut events = Events::default();
        events.push(0, "topic", &"forged\r\n".repeat(1_000));
        assert_eq!(events.text().lines().count(), 1);
        assert!(events.text().len() < 2 * MAX_MESSAGE_CHARS);
    }
}
