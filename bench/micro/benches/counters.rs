//! The counters side by side in one run: merges, increments and construction, from 3 to 1,000,000
//! replicas. `cargo xtask bench crdt` runs this and prints a table.
//!
//! The times are those that the thread spent on a processor, so that they do not contain those in
//! which the machine did something else.

use std::hint::black_box;
use std::time::Duration;

use cpu_time::ThreadTime;
use crdts::PNCounter;
use criterion::measurement::{Measurement, ValueFormatter, WallTime};
use criterion::{BatchSize, BenchmarkGroup, Criterion, criterion_group, criterion_main};
use delta_crdt::PnCounter;
use micro::{Entry, HashMaps, Subject, entries};

const SIZES: [u64; 5] = [3, 100, 10_000, 100_000, 1_000_000];

type Measure<'a> = BenchmarkGroup<'a, CpuTime>;

/// The time that the thread spends on a processor.
struct CpuTime;

impl Measurement for CpuTime {
    type Intermediate = ThreadTime;
    type Value = Duration;

    fn start(&self) -> ThreadTime {
        ThreadTime::now()
    }

    fn end(&self, started: ThreadTime) -> Duration {
        started.elapsed()
    }

    fn add(&self, one: &Duration, other: &Duration) -> Duration {
        *one + *other
    }

    fn zero(&self) -> Duration {
        Duration::ZERO
    }

    fn to_f64(&self, time: &Duration) -> f64 {
        WallTime.to_f64(time)
    }

    fn formatter(&self) -> &dyn ValueFormatter {
        WallTime.formatter()
    }
}

fn counters(criterion: &mut Criterion<CpuTime>) {
    for size in SIZES {
        measure::<PnCounter<u64>>(criterion, size);
        // A single construction of it takes longer there than everything else together.
        if size < 1_000_000 {
            measure::<PNCounter<u64>>(criterion, size);
        }
        measure::<HashMaps>(criterion, size);
    }
}

fn measure<S: Subject>(criterion: &mut Criterion<CpuTime>, size: u64) {
    let ours = entries(1, size);
    let theirs = entries(2, size);
    let mut group = criterion.benchmark_group(format!("{size}"));
    let time = Duration::from_millis(if size > 10_000 { 1_500 } else { 700 });
    let samples = if size > 10_000 { 10 } else { 20 };
    group.warm_up_time(Duration::from_millis(200)).measurement_time(time).sample_size(samples);
    build::<S>(&mut group, &ours);
    merge::<S>(&mut group, "merge of disjoint states", &ours, &theirs);
    merge::<S>(&mut group, "merge without news", &ours, &ours);
    merge::<S>(&mut group, "merge of one known entry", &ours, &ours[..1]);
    merge::<S>(&mut group, "merge of one new entry", &ours, &theirs[..1]);
    increment::<S>(&mut group, &ours);
    group.finish();
}

fn name<S: Subject>(what: &str) -> String {
    format!("{what}/{}", S::NAME)
}

fn build<S: Subject>(group: &mut Measure<'_>, entries: &[Entry]) {
    group.bench_function(name::<S>("build in random order"), |bencher| {
        bencher.iter_with_large_drop(|| S::build(black_box(entries)));
    });
}

fn merge<S: Subject>(group: &mut Measure<'_>, what: &str, ours: &[Entry], theirs: &[Entry]) {
    let entries = ours.len();
    let ours = S::build(ours);
    let theirs = S::build(theirs);
    // Large states one at a time: the clones of many would leave the caches before they are merged.
    let batch = if entries > 1_000 { BatchSize::PerIteration } else { BatchSize::SmallInput };
    group.bench_function(name::<S>(what), |bencher| {
        bencher.iter_batched(
            || (ours.clone(), theirs.clone()),
            |(mut state, message)| {
                let rest = state.join(message);
                (state, rest)
            },
            batch,
        );
    });
}

/// A replica increments its own entry again and again; or, as a node does that counts for many,
/// those of all replicas in random order.
fn increment<S: Subject>(group: &mut Measure<'_>, entries: &[Entry]) {
    let mut state = S::build(entries);
    let own = entries[entries.len() / 2].0;
    group.bench_function(name::<S>("increment of the own replica"), |bencher| {
        bencher.iter(|| state.increment(black_box(own)));
    });
    let mut replicas = entries.iter().map(|(replica, ..)| *replica).cycle();
    group.bench_function(name::<S>("increment of any known replica"), |bencher| {
        bencher.iter(|| state.increment(replicas.next().unwrap_or_default()));
    });
}

criterion_group!(
    name = benches;
    config = Criterion::default().with_measurement(CpuTime);
    targets = counters
);
criterion_main!(benches);
