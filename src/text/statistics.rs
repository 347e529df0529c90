//! The statistics as text, for the screen and for bug reports.

use core::fmt::Display;
use core::time::Duration;

use game::Snapshot;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::peer::Channel;
use seesaw_room::{Connection, SessionStatistics};

use super::{Words, failure, fill};
use crate::view_model::{Flow, Statistics, is_blind};

/// The round's counter, and one line each for the connection, the host, the clock, the frames, the channels
/// and the links. Rates are averages over the time between `before` and `now`, and are left out without `before`.
#[must_use]
pub(crate) fn statistics(
    words: &Words,
    before: Option<&Statistics>,
    now: &Statistics,
    snapshot: &Snapshot,
) -> String {
    let SessionStatistics { me, term, clock_samples, links, .. } = &now.session;
    let mut lines = counter(words, snapshot);
    lines.extend([
        connection(words, snapshot.connection).into(),
        line(words.me_line(), &[&name(words, snapshot, me.player), &me.incarnation]),
    ]);
    if let Some(term) = term {
        lines.push(line(
            words.host_line(),
            &[&name(words, snapshot, term.host.player), &term.number],
        ));
    }
    // The first host's clock is the game's own. The offset is left out, because each page's timer starts elsewhere.
    if *clock_samples > 0 {
        lines.push(line(words.clock_line(), &[clock_samples]));
    }
    if let Some(before) = before {
        let frames = now.per_second(before, |statistics| statistics.frames);
        lines.push(line(words.frames_line(), &[&frames]));
        lines.extend(Channel::ALL.map(|channel| flows(words, before, now, channel)));
    }
    for link in links {
        let peer = link.peer.map_or_else(|| "?".into(), |peer| name(words, snapshot, peer.player));
        let millis = link.round_trip.map_or_else(|| "?".into(), tenths);
        let template = match &now.relayed {
            None => words.link_line(),
            Some(relayed) if relayed.contains(&link.link) => words.relayed_line(),
            Some(_) => words.direct_line(),
        };
        lines.push(line(template, &[&peer, &millis]));
    }
    lines.join("\n")
}

/// The round's counter as this page has it: the sums, and P and N by player. Nothing in the lobby, and in a blind
/// finish, which hides the counts.
fn counter(words: &Words, snapshot: &Snapshot) -> Vec<String> {
    if snapshot.round == 0 || is_blind(snapshot) {
        return Vec::new();
    }
    let mut lines = vec![String::new()];
    let mut positive = 0_u64;
    let mut negative = 0_u64;
    for player in snapshot.players.iter().filter(|player| player.plays) {
        positive = positive.saturating_add(player.positive);
        negative = negative.saturating_add(player.negative);
        let name = name(words, snapshot, player.id);
        lines.push(line("  {0}: P {1}, N {2}", &[&name, &player.positive, &player.negative]));
    }
    lines[0] = line(words.counter_line(), &[&snapshot.round, &positive, &negative]);
    lines
}

/// The line of one channel: messages and bytes a second in each direction.
fn flows(words: &Words, before: &Statistics, now: &Statistics, channel: Channel) -> String {
    let rate = |way: usize, of: fn(&Flow) -> u64| {
        now.per_second(before, |statistics| of(&statistics.traffic.on(channel)[way]))
    };
    let [(sent_messages, sent_bytes), (received_messages, received_bytes)] =
        [0, 1].map(|way| (rate(way, |flow| flow.messages), rate(way, |flow| flow.bytes)));
    let values: [&dyn Display; 5] =
        [&channel.label(), &sent_messages, &sent_bytes, &received_messages, &received_bytes];
    line(words.channel_line(), &values)
}

/// Fills values of any type into a template.
fn line(template: &str, values: &[&dyn Display]) -> String {
    let values: Vec<String> = values.iter().map(ToString::to_string).collect();
    fill(template, &values.iter().map(String::as_str).collect::<Vec<_>>())
}

fn connection(words: &Words, connection: Connection) -> &'static str {
    match connection {
        Connection::Connected { server: true } => words.connected(),
        Connection::Connected { server: false } => words.no_new_players(),
        Connection::Ended(ending) => failure(words, ending, true).problem.heading,
        waiting => super::waiting_for(words, waiting),
    }
}

/// A player's name, or its id if it is not shown.
fn name(words: &Words, snapshot: &Snapshot, id: PlayerId) -> String {
    snapshot
        .player(id)
        .map_or_else(|| id.to_string(), |player| super::name(words, snapshot, player))
}

/// A time in milliseconds with a tenth.
fn tenths(time: Duration) -> String {
    let micros = time.subsec_micros();
    let millis = time.as_secs() * 1_000 + u64::from(micros / 1_000);
    format!("{millis}.{}", micros % 1_000 / 100)
}

#[cfg(test)]
mod tests {
    use game::Phase;
    use game::settings::Twist;

    use super::*;
    use crate::view_model::tests::{snapshot, statistics_at};

    #[test]
    fn statistics_have_a_line_for_each_part() {
        let words = &Words::english();
        let snapshot = Snapshot { round: 0, ..snapshot(&[("Ana", 0), ("Ben", 0)]) };
        let before = statistics_at(0);
        let mut now = statistics_at(1_000);
        now.traffic.sends(Channel::Live, 20);
        now.frames = 60;
        now.relayed = Some(vec![seesaw_room::LinkId(2)]);
        let lines = [
            "Connected",
            "You: Ben, incarnation 0",
            "Host: Ana, term 2",
            "Clock: synchronised (samples: 8)",
            "Frames drawn: 60/s",
            "control: 0/s, 0 B/s out; 0/s, 0 B/s in",
            "live: 1/s, 20 B/s out; 0/s, 0 B/s in",
            "Ana: 12.3 ms, WebRTC",
            "?: ? ms, relayed",
        ];
        assert_eq!(statistics(words, Some(&before), &now, &snapshot), lines.join("\n"));
    }

    #[test]
    fn in_a_round_statistics_begin_with_its_counter_unless_the_finish_is_blind() {
        let words = &Words::english();
        let mut snapshot = Snapshot { round: 2, ..snapshot(&[("Ana", 4), ("Ben", 4), ("Mei", 0)]) };
        snapshot.players[0].positive = 2;
        snapshot.players[1].positive = 5;
        snapshot.players[2].plays = false;
        let text = |snapshot: &Snapshot| statistics(words, None, &statistics_at(1), snapshot);
        let counter =
            "PN-Counter of round 2: P 7, N 8\n  Ana: P 2, N 4\n  Ben: P 5, N 4\nConnected";
        assert!(text(&snapshot).starts_with(counter), "{}", text(&snapshot));

        snapshot.settings = snapshot.settings.with_twist(Some(Twist::Blind));
        snapshot.phase = Phase::Playing { left: Duration::from_secs(1) };
        assert!(text(&snapshot).starts_with("Connected"), "{}", text(&snapshot));
    }
}
