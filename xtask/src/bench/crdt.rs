//! Measures `delta-crdt` beside crate `crdts` and a pair of hash maps, and its concurrent counter
//! beside a mutex, atomics and copies on write: times with criterion, and instructions with callgrind.

use std::collections::BTreeMap;

use anyhow::{Context, Result};
use fs_err as fs;
use serde::Deserialize;
use serde_json::{Value, json};
use xtask_play::{
    files::files_below,
    process::run_openly,
    program::{Build, build},
    progress,
    workspace::Workspace,
};

use super::callgrind;
use crate::{report, table::Table};

/// Our counter, which is the baseline of all ratios.
pub(super) const OURS: &str = "delta-crdt";

/// The counters of one thread.
const COUNTERS: [&str; 3] = [OURS, "HashMap", "crdts"];

/// The counters of many threads.
const CONCURRENT: [&str; 4] = [OURS, "Mutex", "arc-swap", "two atomics"];

/// The numbers of replicas for which instructions are counted.
const SIZES: [u64; 2] = [3, 10_000];

/// Measurements by operation and by the number of replicas or writers: the result of each subject.
type Results<N = f64> = BTreeMap<(String, u64), BTreeMap<String, N>>;

/// The part of criterion's `benchmark.json` that names a measurement.
#[derive(Deserialize)]
struct Benchmark {
    group_id: String,
    function_id: String,
}

/// Criterion's `estimates.json`, in nanoseconds.
#[derive(Deserialize)]
struct Estimates {
    median: Estimate,
}

#[derive(Deserialize)]
struct Estimate {
    point_estimate: f64,
}

/// Measures everything, and prints the tables. Returns those of the times, because `counts.json` records the
/// instructions.
///
/// # Errors
/// The measurements can't be built, or they fail.
pub(super) fn measure(workspace: &Workspace) -> Result<Vec<Table>> {
    progress::step("valgrind", callgrind::obtain)?;
    let (counters, concurrent): (Results, Results) = measure_times(workspace)?
        .into_iter()
        .partition(|(_, row)| row.keys().all(|name| COUNTERS.contains(&&**name)));
    let instructions = count_instructions(workspace, &COUNTERS, Build::Release)?;
    let tables = vec![
        table("replicas", "ns", &COUNTERS, &counters),
        table("threads", "ns", &CONCURRENT, &concurrent),
    ];
    report::print(&tables);
    report::print(&[table("replicas", "instructions", &COUNTERS, &instructions)]);
    Ok(tables)
}

/// Runs criterion, and reads what it wrote.
fn measure_times(workspace: &Workspace) -> Result<Results> {
    let folder = workspace.scratch().join("criterion");
    if folder.exists() {
        fs::remove_dir_all(&folder)?;
    }
    let mut bench = workspace.cargo("bench --package micro --bench counters --bench concurrent");
    bench.env("CRITERION_HOME", &folder);
    run_openly(bench)?;
    let mut results = Results::new();
    for file in files_below(&folder)?.iter().filter(|file| file.ends_with("new/benchmark.json")) {
        let benchmark: Benchmark = serde_json::from_str(&fs::read_to_string(file)?)?;
        let estimates = fs::read_to_string(file.with_file_name("estimates.json"))?;
        let estimates: Estimates = serde_json::from_str(&estimates)?;
        let name = benchmark.function_id.rsplit_once('/');
        let (operation, subject) = name.context("a measurement is `operation/subject`")?;
        let key = (operation.to_owned(), benchmark.group_id.parse()?);
        results.entry(key).or_default().insert(subject.to_owned(), estimates.median.point_estimate);
    }
    Ok(results)
}

/// Runs each operation of these counters once in callgrind.
pub(super) fn count_instructions(
    workspace: &Workspace,
    counters: &[&str],
    kind: Build,
) -> Result<Results<u64>> {
    let program = build(workspace, ("micro", "crdt"), kind)?;
    let mut results = Results::default();
    for operation in callgrind::operations(&program)? {
        for size in SIZES {
            let row = results.entry((operation.clone(), size)).or_default();
            for counter in counters {
                let (count, _) =
                    callgrind::count(&program, &[&operation, counter, &size.to_string()])?;
                row.insert((*counter).to_owned(), count);
            }
        }
    }
    Ok(results)
}

/// A table of the subjects' results, each with its ratio to ours. Our counter must be the first subject.
fn table<N: Copy + Into<Value>>(
    sizes: &str,
    unit: &str,
    subjects: &[&str],
    results: &Results<N>,
) -> Table {
    let mut columns = vec!["operation".to_owned(), sizes.to_owned(), format!("{OURS}, {unit}")];
    for other in &subjects[1..] {
        columns.extend([format!("{other}, {unit}"), "ratio".to_owned()]);
    }
    let rows = results.iter().map(|((operation, size), row)| {
        let cell = |name: &str| row.get(name).map_or(Value::Null, |&number| number.into());
        let mut cells = vec![json!(operation), json!(size), cell(OURS)];
        for other in subjects[1..].iter().map(|name| cell(name)) {
            let ratio = other.as_f64().zip(cell(OURS).as_f64()).map(|(other, ours)| other / ours);
            cells.extend([other, json!(ratio)]);
        }
        cells
    });
    Table { columns, rows: rows.collect() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_table_shows_each_subject_and_its_ratio() {
        let row = BTreeMap::from([(OURS.to_owned(), 1_500.0), ("x".to_owned(), 4_500.0)]);
        let results = Results::from([(("merge".to_owned(), 10_000), row)]);
        let table = table("replicas", "ns", &[OURS, "x", "y"], &results);
        let columns =
            ["operation", "replicas", "delta-crdt, ns", "x, ns", "ratio", "y, ns", "ratio"];
        assert_eq!(table.columns, columns);
        let expected = json!([["merge", 10_000, 1_500.0, 4_500.0, 3.0, null, null]]);
        assert_eq!(json!(table.rows), expected);
    }
}
