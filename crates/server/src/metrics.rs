//! `/metrics`: what an operator watches, in the text format of OpenMetrics or in the classic one of
//! Prometheus, as the request asks.
//!
//! It has a port of its own (`--metrics`), so that a proxy in front of the server does not publish
//! it by accident. Everything is read at the moment of the request; nothing is sampled.

use std::collections::BTreeSet;
use std::fs;
use std::sync::Arc;
use std::time::{Duration, Instant};

use axum::Router;
use axum::extract::State;
use axum::http::{HeaderMap, header};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use prometheus_client::encoding::text::encode;
use prometheus_client::metrics::counter::{ConstCounter, Counter};
use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::gauge::ConstGauge;
use prometheus_client::metrics::info::Info;
use prometheus_client::registry::{Registry, Unit};

use crate::counter::{Status, WorldCounter};
use crate::net::tally::{Refusal, Tally};
use crate::signalling::realm::{NodeStatistics, Realm, RealmStatus, RelayStatistics};
use crate::{kept, logs};

/// The media type of the format.
const OPENMETRICS: &str = "application/openmetrics-text; version=1.0.0; charset=utf-8";

/// The media type of the classic format.
const CLASSIC: &str = "text/plain; version=0.0.4; charset=utf-8";

/// Where the values come from.
#[derive(Clone, Debug)]
pub(crate) struct Sources {
    pub(crate) realm: Arc<Realm>,
    pub(crate) tally: Arc<Tally>,
    pub(crate) counter: Option<WorldCounter>,
    pub(crate) kept: Option<Arc<kept::Statistics>>,
}

/// The route.
pub(crate) fn routes(sources: Sources) -> Router {
    Router::new().route("/metrics", get(serve)).with_state(sources)
}

async fn serve(
    State(Sources { realm, tally, counter, kept }): State<Sources>,
    headers: HeaderMap,
) -> Response {
    let asked = Instant::now();
    let status = realm.status();
    let lag = asked.elapsed();
    let mut registry = Registry::default();
    let version = Info::new([("version", env!("CARGO_PKG_VERSION"))]);
    registry.register("seesaw_build", "The server's version", version);
    describe_realm(&mut registry, &status, lag);
    describe_tally(&mut registry, &tally);
    if let Some(relay) = realm.relay_statistics() {
        describe_relay(&mut registry, &relay);
    }
    if let Some(nodes) = realm.node_statistics() {
        describe_nodes(&mut registry, &nodes);
    }
    if let Some(counter) = counter {
        let status = counter.status().clone();
        describe_counter(&mut registry, &status, &counter);
    }
    if let Some(kept) = kept {
        kept.describe(&mut registry);
    }
    let dropped = "Lines of the log that were dropped because standard error did not take them";
    counters(&mut registry, [("seesaw_log_dropped", dropped, logs::dropped_lines())]);
    describe_process(&mut registry);
    let mut text = String::new();
    encode(&mut text, &registry).expect("a string can always be written to");
    let accepted = headers.get(header::ACCEPT).and_then(|accepted| accepted.to_str().ok());
    if accepted.is_none_or(|accepted| accepted.contains("openmetrics")) {
        ([(header::CONTENT_TYPE, OPENMETRICS)], text).into_response()
    } else {
        ([(header::CONTENT_TYPE, CLASSIC)], classic(&text)).into_response()
    }
}

/// Converts OpenMetrics text to the classic format. That format has no units, no `# EOF` and no type `info`, and its
/// `HELP` and `TYPE` lines use a sample's full name, including the suffix.
fn classic(open_metrics: &str) -> String {
    let mut text = String::new();
    let mut help = "";
    for line in open_metrics.lines() {
        let comment = |kind| line.strip_prefix(kind).and_then(|rest: &str| rest.split_once(' '));
        if let Some((_, said)) = comment("# HELP ") {
            help = said;
        } else if let Some((name, kind)) = comment("# TYPE ") {
            let (end, kind) = match kind {
                "counter" => ("_total", kind),
                "info" => ("_info", "gauge"),
                _ => ("", kind),
            };
            text += &format!("# HELP {name}{end} {help}\n# TYPE {name}{end} {kind}\n");
        } else if !line.starts_with('#') {
            text.extend([line, "\n"]);
        }
    }
    text
}

/// Adds values that rise and fall, each with its name and a description.
fn gauges<const N: usize>(registry: &mut Registry, gauges: [(&str, &str, usize); N]) {
    for (name, help, value) in gauges {
        registry.register(name, help, ConstGauge::new(i64::try_from(value).unwrap_or(i64::MAX)));
    }
}

/// Adds values that only grow, each with its name and a description.
fn counters<const N: usize>(registry: &mut Registry, counters: [(&str, &str, u64); N]) {
    for (name, help, value) in counters {
        registry.register(name, help, ConstCounter::new(value));
    }
}

fn describe_realm(registry: &mut Registry, status: &RealmStatus, lag: Duration) {
    let rooms = "Registered ids that are the address of a game of Seesaw";
    let unwritten = "Bytes of messages that slow clients have not read";
    gauges(
        registry,
        [
            ("seesaw_sockets", "Open signalling sockets", status.sockets),
            ("seesaw_ids", "Registered peer ids", status.ids),
            ("seesaw_rooms", rooms, status.rooms),
            ("seesaw_queued_bytes", "Bytes of messages that wait for absent peers", status.queued),
            ("seesaw_unwritten_bytes", unwritten, status.unwritten),
        ],
    );
    let help = "How long the realm took to handle the request for these metrics";
    let lag = ConstGauge::new(lag.as_secs_f64());
    registry.register_with_unit("seesaw_lag", help, Unit::Seconds, lag);
}

fn describe_tally(registry: &mut Registry, tally: &Tally) {
    let relayed = "Messages relayed to a connected client";
    counters(registry, [("seesaw_relayed", relayed, tally.relayed())]);
    let refused = Family::<[(&str, &str); 1], Counter>::default();
    for refusal in Refusal::ALL {
        refused.get_or_create(&[("reason", refusal.label())]).inc_by(tally.refused(refusal));
    }
    registry.register("seesaw_refused", "What was refused or dropped, by reason", refused);
}

fn describe_relay(registry: &mut Registry, relay: &RelayStatistics) {
    let links = "Pairs of players whose messages have passed the relay in the last ten seconds";
    gauges(registry, [("seesaw_relay_links", links, relay.links)]);
    counters(
        registry,
        [
            ("seesaw_relay_frames", "Frames that the relay passed to its clients", relay.frames),
            ("seesaw_relay_bytes", "Bytes that the relay passed to its clients", relay.bytes),
        ],
    );
    let dropped = Family::<[(&str, &str); 1], Counter>::default();
    for (reason, count) in
        [("over_limit", relay.over_limit), ("absent", relay.absent), ("late", relay.late)]
    {
        dropped.get_or_create(&[("reason", reason)]).inc_by(count);
    }
    registry.register("seesaw_relay_dropped", "Frames that the relay dropped, by reason", dropped);
}

fn describe_nodes(registry: &mut Registry, nodes: &NodeStatistics) {
    gauges(
        registry,
        [
            ("seesaw_nats_connected", "Whether NATS responds", nodes.connected.into()),
            ("seesaw_nodes", "Other nodes of the realm", nodes.nodes),
            ("seesaw_remote_ids", "Ids that other nodes hold", nodes.remote_ids),
        ],
    );
    counters(
        registry,
        [
            ("seesaw_forwarded", "Clients' messages sent to other nodes", nodes.forwarded),
            ("seesaw_delivered", "Clients' messages that came from other nodes", nodes.delivered),
            ("seesaw_nats_dropped", "Messages to nodes that found no room", nodes.dropped),
        ],
    );
}

fn describe_counter(registry: &mut Registry, status: &Status, counter: &WorldCounter) {
    let numbers = status.numbers;
    gauges(
        registry,
        [
            ("seesaw_counters", "Counters that this node keeps", status.counters),
            ("seesaw_counter_ready", "Whether the world counter can count", status.is_ready.into()),
            ("seesaw_counter_nodes", "Other nodes of the world counter", status.nodes.len()),
            ("seesaw_counter_entries", "Counts of nodes, for each counter", numbers.entries),
            ("seesaw_counter_keys", "Idempotency keys that are remembered", numbers.keys),
            ("seesaw_counter_slots", "Hand-offs under way or broken off", numbers.slots),
        ],
    );
    let ignored = "Messages and counts of other nodes that were ignored";
    counters(registry, [("seesaw_gossip_ignored", ignored, numbers.ignored)]);
    let counted = Family::<[(&str, String); 2], Counter>::default();
    // Counters that are made on demand are omitted: each would be a time series.
    for name in counter.names().iter().collect::<BTreeSet<_>>() {
        let value = counter.value(name);
        for (direction, count) in [("up", value.p), ("down", value.n)] {
            let labels = [("counter", name.to_string()), ("direction", direction.to_owned())];
            counted.get_or_create(&labels).inc_by(count);
        }
    }
    registry.register("seesaw_counted", "What the world has counted", counted);
}

/// Adds the process metrics, under the names that Prometheus' client libraries use. They are read from `/proc`, so only
/// Linux has them.
fn describe_process(registry: &mut Registry) {
    let status = fs::read_to_string("/proc/self/status").unwrap_or_default();
    if let Some(bytes) = resident_bytes(&status) {
        let name = "process_resident_memory";
        let help = "Resident memory of the process";
        registry.register_with_unit(name, help, Unit::Bytes, ConstGauge::new(bytes));
    }
    if let Ok(open) = fs::read_dir("/proc/self/fd") {
        gauges(registry, [("process_open_fds", "Open files and sockets", open.count())]);
    }
}

/// Parses the resident memory from `/proc/self/status`. Other files in `/proc` give it in pages, whose size differs
/// between machines.
fn resident_bytes(status: &str) -> Option<i64> {
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"))?;
    let kibibytes: i64 = line.trim().strip_suffix(" kB")?.parse().ok()?;
    kibibytes.checked_mul(1_024)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn resident_memory_does_not_depend_on_the_size_of_a_page() {
        let status =
            "Name:\tseesaw-server\nVmHWM:\t   12000 kB\nVmRSS:\t   10240 kB\nThreads:\t4\n";
        assert_eq!(resident_bytes(status), Some(10_485_760));
        assert_eq!(resident_bytes("Name:\tkthreadd\n"), None);
    }

    #[test]
    fn the_classic_format_has_the_same_samples() {
        let mut registry = Registry::default();
        registry.register("build", "A", Info::new([("version", "1")]));
        counters(&mut registry, [("sent", "B", 7)]);
        registry.register_with_unit("lag", "C", Unit::Seconds, ConstGauge::new(2_i64));
        let mut text = String::new();
        encode(&mut text, &registry).expect("a string can always be written to");
        let expected = "# HELP build_info A.\n# TYPE build_info gauge\nbuild_info{version=\"1\"} 1\n\
                        # HELP sent_total B.\n# TYPE sent_total counter\nsent_total 7\n\
                        # HELP lag_seconds C.\n# TYPE lag_seconds gauge\nlag_seconds 2\n";
        assert_eq!(classic(&text), expected);
    }
}
