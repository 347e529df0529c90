//! The table that is printed after many seeds: the faults, and how often things happened.

use std::{collections::BTreeMap, time::Duration};

/// The table of simulated matches.
pub(crate) fn of_matches(seeds: u64, elapsed: Duration, tally: &simulation::Tally) -> String {
    let packets = [("live message lost", tally.lost), ("live message duplicated", tally.doubled)];
    let figures = [
        ("inputs handled by sessions", tally.steps),
        ("live messages sent through the relay", tally.relayed),
        ("pages opened", tally.pages),
        ("terms with a host", tally.terms),
        ("times that a player got another host", tally.host_changes),
        ("hosts replaced although they could be reached", tally.replaced),
        ("presses counted", tally.presses),
        ("presses lost with a page before any other page received them", tally.destroyed),
        ("counts excluded because their players contradicted themselves", tally.contradicted),
        ("messages of honest players refused without a consequence", tally.refused),
        ("guests that gave up their state for their host's", tally.started_over),
        ("most outputs of one input", tally.outputs as u64),
        ("most inputs waiting for a suspended page", tally.inbox as u64),
        ("most control messages on their way to one end", tally.control_waiting as u64),
        ("most links of one tab", tally.links as u64),
        ("longest time from the last fault to agreement, in ms", tally.agreement_ms),
    ];
    text(seeds, elapsed, &tally.faults, &packets, &figures)
}

/// The table of worlds of counters.
pub(crate) fn of_counters(
    seeds: u64,
    elapsed: Duration,
    tally: &simulation::counter::Tally,
) -> String {
    let packets = [("message lost", tally.lost), ("message duplicated", tally.doubled)];
    let figures = [
        ("events", tally.steps),
        ("durable commits", tally.commits),
        ("increments acknowledged", tally.increments),
        ("hand-offs completed", tally.hand_offs),
        ("longest time from the last count or fault to equal nodes, in ms", tally.agreement_ms),
    ];
    text(seeds, elapsed, &tally.faults, &packets, &figures)
}

/// The faults come first.
fn text(
    seeds: u64,
    elapsed: Duration,
    faults: &BTreeMap<&'static str, u64>,
    packets: &[(&str, u64)],
    figures: &[(&str, u64)],
) -> String {
    let seconds = elapsed.as_secs_f64();
    #[expect(clippy::cast_precision_loss, reason = "the rate is printed without decimals")]
    let rate = seeds as f64 / seconds.max(0.001);
    let faults = faults.iter().map(|(&kind, &count)| (kind, count)).chain(packets.iter().copied());
    let line = |(what, count): (&str, u64)| format!("{count:>12}  {what}");
    let mut lines = vec![format!("{seeds} seeds in {seconds:.1} s, {rate:.0} a second")];
    lines.push(String::from("faults:"));
    lines.extend(faults.map(line));
    lines.push(String::from("what happened:"));
    lines.extend(figures.iter().copied().map(line));
    lines.join("\n")
}
