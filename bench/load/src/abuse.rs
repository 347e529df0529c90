//! Runs every attack against a server of its own, with well-behaved clients throughout.

use std::path::PathBuf;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use serde_json::json;

use crate::attacks::{ADDRESS_CLIENTS, ADDRESS_CONNECTIONS, Attack, EXPIRY, Target};
use crate::honest::{Experience, Watch};
use crate::report::{percentile_ms, print_table};
use crate::server::Program;

/// How long each attack lasts.
const TIME: Duration = Duration::from_millis(1_500);

/// The longest 99th percentile of the pair's messages, in milliseconds. It is long because the machine may be busy.
const BOUND_MS: f64 = 2_000.0;

/// Runs the attacks, and prints the table.
///
/// # Errors
/// The server can't be started, or it did not hold what it promises.
pub(crate) async fn run(ours: PathBuf) -> Result<()> {
    let options = vec![
        format!("--expire-timeout={}", EXPIRY.as_millis()),
        format!("--address-clients={ADDRESS_CLIENTS}"),
        format!("--address-connections={ADDRESS_CONNECTIONS}"),
    ];
    let program = Program::Ours { path: ours, options };
    let mut rows = Vec::new();
    let mut failures = Vec::new();
    for attack in Attack::ALL {
        let (got, load, experience) = run_one(&program, attack).await?;
        let got = got.unwrap_or_else(|error| {
            failures.push(format!("{}: {error:#}", attack.name()));
            format!("{error:#}")
        });
        let complaints = complaints(&experience);
        failures.extend(complaints.into_iter().map(|it| format!("{}: {it}", attack.name())));
        let newcomers = experience.newcomers.len();
        rows.push(json!([
            attack.name(),
            got,
            load * 100.0,
            percentile_ms(&experience.messages, 99),
            experience.lost,
            format!("{newcomers} of {}", newcomers + experience.refused),
        ]));
    }
    let columns = [
        "attack",
        "what it got",
        "server's processor, in %",
        "delay of the pair's messages: 99 %, in ms",
        "messages lost",
        "newcomers served",
    ];
    print_table(&columns, &rows);
    ensure!(failures.is_empty(), failures.join("\n"));
    Ok(())
}

/// Runs one attack, and returns its yield, the server's use of the processor and the others'
/// delays.
async fn run_one(program: &Program, attack: Attack) -> Result<(Result<String>, f64, Experience)> {
    let server = program.start()?;
    let watch = Watch::start(server.address).await?;
    let target = Target { address: server.address, time: TIME };
    let started = Instant::now();
    let used = server.cpu_time()?;
    let got = attack.run(target).await;
    let used = server.cpu_time()? - used;
    let load = used.as_secs_f64() / started.elapsed().as_secs_f64();
    let experience = watch.stop()?;
    drop(server);
    Ok((got, load, experience))
}

fn complaints(experience: &Experience) -> Vec<String> {
    let mut complaints = Vec::new();
    let p99_ms = percentile_ms(&experience.messages, 99);
    if p99_ms > BOUND_MS {
        complaints.push(format!("the pair's p99 is {p99_ms:.1} ms, more than {BOUND_MS} ms"));
    }
    if experience.lost > 0 {
        complaints.push(format!("{} messages of the pair were lost", experience.lost));
    }
    if experience.refused > 0 {
        complaints.push(format!("{} newcomers were not served", experience.refused));
    }
    complaints
}
