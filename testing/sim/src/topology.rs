//! Compares the game's star with a tree of relays on several networks. `simulation::topology` has the model.

use anstream::println;
use simulation::topology::{Conditions, run};

/// The number of relays in the tree. The host then has nine links, and each relay eleven.
const RELAYS: usize = 9;

/// How many seeds each row has. A seed decides the players' access links, so also the host's.
const SEEDS: u64 = 10;

const NETWORKS: [(&str, Conditions); 5] = [
    ("one room, wired", Conditions { delay_ms: 1, jitter_ms: 1, loss_ppm: 0, upload_mbit: 100 }),
    (
        "one room, Wi-Fi",
        Conditions { delay_ms: 5, jitter_ms: 30, loss_ppm: 10_000, upload_mbit: 50 },
    ),
    ("one country", Conditions { delay_ms: 20, jitter_ms: 10, loss_ppm: 5_000, upload_mbit: 10 }),
    ("slow uploads", Conditions { delay_ms: 20, jitter_ms: 10, loss_ppm: 5_000, upload_mbit: 2 }),
    ("phones", Conditions { delay_ms: 50, jitter_ms: 30, loss_ppm: 10_000, upload_mbit: 10 }),
];

/// Prints a table with a row for each network.
pub(crate) fn print_comparison() {
    println!(
        "| network | delay of a link | lost | upload | star: median, 99 % | its host sends | tree: median, 99 % | its busiest page sends |"
    );
    println!("| --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: |");
    for (name, conditions) in NETWORKS {
        let Conditions { delay_ms, jitter_ms, loss_ppm, upload_mbit } = conditions;
        let star = cells(0, conditions);
        let tree = cells(RELAYS, conditions);
        let lost = format!("{}.{} %", loss_ppm / 10_000, loss_ppm / 1_000 % 10);
        println!(
            "| {name} | {delay_ms} ms + up to {jitter_ms} | {lost} | {upload_mbit} Mbit/s | {star} | {tree} |"
        );
    }
}

/// The two cells of a row for one shape: its delays, and the most that one page sends.
fn cells(relays: usize, conditions: Conditions) -> String {
    let mut delays = Vec::new();
    let mut max_bytes = 0;
    for seed in 0..SEEDS {
        let delivery = run(relays, conditions, seed);
        delays.extend(delivery.delays);
        max_bytes = max_bytes.max(delivery.most_bytes);
    }
    let [median, p99] = [50, 99].map(|it| harness::percentile_ms(&delays, it).unwrap_or(f64::NAN));
    format!("{median:.0}, {p99:.0} ms | {} kB/s", max_bytes / 1_000)
}
