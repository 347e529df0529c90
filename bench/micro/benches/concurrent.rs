//! Counters for many writers in one process, side by side in one run: the CPU time that one
//! increment takes when 1 to 8 threads increment at once, and that of a read beside one writer.
//!
//! The time is that of all threads together, so that it does not contain those in which the machine
//! did something else. A thread that sleeps until a mutex is free takes none meanwhile.

use std::collections::HashMap;
use std::hint::black_box;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::thread;
use std::time::Duration;

use arc_swap::ArcSwap;
use cpu_time::ThreadTime;
use criterion::{Criterion, criterion_group, criterion_main};
use delta_crdt::{ConcurrentCounter, ConcurrentWriter};

/// The increments of one iteration: so many that starting the threads takes no part of it.
const INCREMENTS: u32 = 100_000;

/// A counter that each thread increments through a handle of its own.
trait Subject: Sync {
    const NAME: &str;
    type Writer<'a>: Send
    where
        Self: 'a;

    fn new(writers: usize) -> Self;
    fn writer(&self, index: usize) -> Self::Writer<'_>;
    fn increment(writer: &mut Self::Writer<'_>);
    fn read(&self) -> (u128, u128);
}

impl Subject for ConcurrentCounter {
    const NAME: &str = "delta-crdt";
    type Writer<'a> = ConcurrentWriter;

    fn new(writers: usize) -> Self {
        Self::new(writers)
    }

    fn writer(&self, _: usize) -> ConcurrentWriter {
        self.writer().expect("there is a shard for each thread")
    }

    fn increment(writer: &mut ConcurrentWriter) {
        let count = writer.increment(1);
        debug_assert!(count.is_ok(), "no measurement counts that far");
    }

    fn read(&self) -> (u128, u128) {
        self.snapshot()
    }
}

/// Both counts behind one lock.
struct Locked(Mutex<(u64, u64)>);

impl Subject for Locked {
    const NAME: &str = "Mutex";
    type Writer<'a> = &'a Self;

    fn new(_: usize) -> Self {
        Self(Mutex::new((0, 0)))
    }

    fn writer(&self, _: usize) -> &Self {
        self
    }

    fn increment(writer: &mut &Self) {
        writer.0.lock().expect("no thread panics").0 += 1;
    }

    fn read(&self) -> (u128, u128) {
        let (positive, negative) = *self.0.lock().expect("no thread panics");
        (positive.into(), negative.into())
    }
}

/// Two atomics that all writers share. A read may be torn.
struct Atomics(AtomicU64, AtomicU64);

impl Subject for Atomics {
    const NAME: &str = "two atomics";
    type Writer<'a> = &'a Self;

    fn new(_: usize) -> Self {
        Self(AtomicU64::new(0), AtomicU64::new(0))
    }

    fn writer(&self, _: usize) -> &Self {
        self
    }

    fn increment(writer: &mut &Self) {
        writer.0.fetch_add(1, Ordering::Relaxed);
    }

    fn read(&self) -> (u128, u128) {
        (self.0.load(Ordering::Relaxed).into(), self.1.load(Ordering::Relaxed).into())
    }
}

/// A map from writers to counts, which each write replaces by a changed copy.
struct CopyOnWrite(ArcSwap<HashMap<usize, (u64, u64)>>);

impl Subject for CopyOnWrite {
    const NAME: &str = "arc-swap";
    type Writer<'a> = (&'a Self, usize);

    fn new(writers: usize) -> Self {
        Self(ArcSwap::from_pointee((0..writers).map(|index| (index, (0, 0))).collect()))
    }

    fn writer(&self, index: usize) -> (&Self, usize) {
        (self, index)
    }

    fn increment((shared, index): &mut (&Self, usize)) {
        shared.0.rcu(|counts| {
            let mut counts = HashMap::clone(counts);
            counts.entry(*index).or_default().0 += 1;
            counts
        });
    }

    fn read(&self) -> (u128, u128) {
        let counts = self.0.load();
        counts
            .values()
            .fold((0, 0), |(p, n), counts| (p + u128::from(counts.0), n + u128::from(counts.1)))
    }
}

fn concurrent(criterion: &mut Criterion) {
    for writers in [1, 2, 4, 8] {
        measure_writes::<ConcurrentCounter>(criterion, writers);
        measure_writes::<Locked>(criterion, writers);
        measure_writes::<CopyOnWrite>(criterion, writers);
        measure_writes::<Atomics>(criterion, writers);
    }
    measure_reads::<ConcurrentCounter>(criterion);
    measure_reads::<Locked>(criterion);
    measure_reads::<CopyOnWrite>(criterion);
    measure_reads::<Atomics>(criterion);
}

fn measure_writes<S: Subject>(criterion: &mut Criterion, writers: u32) {
    let mut group = criterion.benchmark_group(format!("{writers}"));
    group.warm_up_time(Duration::from_millis(200)).measurement_time(Duration::from_secs(1));
    group.sample_size(10).bench_function(format!("concurrent increment/{}", S::NAME), |bencher| {
        bencher.iter_custom(|iterations| {
            let subject = S::new(writers as usize);
            let count = iterations * u64::from(INCREMENTS);
            let share = count / u64::from(writers);
            thread::scope(|scope| {
                let threads: Vec<_> = (0..writers as usize)
                    .map(|index| {
                        let mut writer = subject.writer(index);
                        scope.spawn(move || {
                            let started = ThreadTime::now();
                            for _ in 0..share {
                                S::increment(&mut writer);
                            }
                            started.elapsed()
                        })
                    })
                    .collect();
                let times = threads.into_iter().map(|thread| thread.join().unwrap_or_default());
                times.sum::<Duration>() / INCREMENTS
            })
        });
    });
    group.finish();
}

/// A read of eight writers' counts, while one of them writes as fast as it can.
fn measure_reads<S: Subject>(criterion: &mut Criterion) {
    let subject = S::new(8);
    let is_done = AtomicBool::new(false);
    let mut group = criterion.benchmark_group("8");
    group.warm_up_time(Duration::from_millis(200)).measurement_time(Duration::from_secs(1));
    thread::scope(|scope| {
        let mut writer = subject.writer(0);
        let is_done = &is_done;
        scope.spawn(move || {
            while !is_done.load(Ordering::Relaxed) {
                S::increment(&mut writer);
            }
        });
        group.sample_size(20).bench_function(
            format!("read beside a writer/{}", S::NAME),
            |bencher| {
                bencher.iter(|| black_box(subject.read()));
            },
        );
        is_done.store(true, Ordering::Relaxed);
    });
    group.finish();
}

criterion_group!(benches, concurrent);
criterion_main!(benches);
