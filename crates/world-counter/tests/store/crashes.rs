//! A store whose power fails between any two steps, and whose disk fails in other ways.

use redb::StorageBackend;
use world_counter::Row;
use world_counter::store::{Disk, Files, Pair, Part, Store, StoreError, Trouble, snapshot};

/// Three commits fill the log, so that the database takes rows over again and again.
const LOG_BYTES: usize = 600;

/// How many commits a run tries.
const COMMITS: u8 = 6;

/// The key of the row that only the commit with the number 0 would have.
const OWN: u8 = 100;

/// The rows of the commit with this number: some that each commit replaces, and one of its own.
fn rows(number: u8) -> Vec<Row> {
    let odd = (number % 2 == 1).then(|| vec![number; 40]);
    let shared =
        [(vec![1], Some(vec![number; 40])), (vec![2], odd), (vec![3], Some(vec![number; 40]))];
    shared.into_iter().chain([(vec![OWN + number], Some(Vec::new()))]).collect()
}

/// The number of the commit whose rows are stored, zero for none.
///
/// # Panics
/// They are not those of one commit.
fn stored(pairs: &[Pair]) -> u8 {
    let number = pairs.last().map_or(0, |(key, _)| key[0] - OWN);
    let expected = if number == 0 { Vec::new() } else { rows(number) };
    let expected = expected.into_iter().filter_map(|(key, value)| Some((key, value?)));
    let is_of_another = |key: &[u8]| (OWN..OWN + number).contains(&key[0]);
    let found = pairs.iter().filter(|(key, _)| !is_of_another(key)).cloned();
    assert!(expected.eq(found), "a part of a commit is stored: {pairs:?}");
    number
}

/// Random choices for a disk.
fn choices(seed: u64) -> impl FnMut(u64) -> u64 {
    let mut random = fastrand::Rng::with_seed(seed);
    move |bound| random.u64(..bound)
}

/// Opens the store and commits. Returns the last commit that was acknowledged, and the last that was
/// tried.
fn run(disk: &Disk) -> (u8, u8) {
    let Ok((mut store, pairs)) = Store::open(disk.clone(), 1, LOG_BYTES) else { return (0, 0) };
    assert_eq!(pairs, []);
    let mut acknowledged = 0;
    for number in 1..=COMMITS {
        match store.commit(rows(number)) {
            Ok(()) => acknowledged = number,
            Err(_) if disk.trouble() == Trouble::None => return (acknowledged, number),
            Err(_) => {}
        }
        // If these fail, so does the next commit, or it makes up for them.
        let _ = match number {
            1 => store.rest(),
            2 => store.checkpoint(),
            _ => Ok(()),
        };
    }
    (acknowledged, COMMITS)
}

/// Restarts the disk, and checks which commit is stored.
fn check(disk: &Disk, (acknowledged, tried): (u8, u8), seed: u64, case: &str) {
    let mut choose = choices(seed);
    disk.restart(&mut choose);
    // The power fails again while the store is opened or closed.
    disk.cut_power_after(choose(40));
    drop(Store::open(disk.clone(), 2, LOG_BYTES));
    disk.restart(&mut choose);
    let (mut store, pairs) = Store::open(disk.clone(), 3, LOG_BYTES).expect(case);
    let number = stored(&pairs);
    assert!((acknowledged..=tried).contains(&number), "{case}: {number} is stored");
    store.commit(rows(COMMITS + 1)).expect(case);
    drop(store);
    let (_, pairs) = Store::open(disk.clone(), 4, LOG_BYTES).expect(case);
    assert_eq!(stored(&pairs), COMMITS + 1, "{case}");
}

#[test]
fn a_crash_between_any_two_steps_loses_no_commit_and_tears_none() {
    let uncut = Disk::default();
    assert_eq!(run(&uncut), (COMMITS, COMMITS));
    let steps = uncut.steps();
    assert!(steps > 50, "{steps}");
    for step in 0..=steps {
        for seed in 0..5 {
            let disk = Disk::default();
            disk.cut_power_after(step);
            let commits = run(&disk);
            let case = format!("step {step}, seed {seed}, {commits:?}");
            check(&disk, commits, seed, &case);
        }
    }
}

#[test]
fn a_disk_with_errors_loses_no_commit_that_was_acknowledged() {
    let mut acknowledged = 0;
    for every in 2..40 {
        for seed in 0..2 {
            let disk = Disk::default();
            disk.set_trouble(Trouble::Errors(every));
            let commits = run(&disk);
            disk.set_trouble(Trouble::None);
            acknowledged += u32::from(commits.0);
            check(&disk, commits, seed, &format!("each {every}th step, seed {seed}, {commits:?}"));
        }
    }
    assert!(acknowledged > 0, "some commits succeed");
}

#[test]
fn a_full_disk_refuses_commits_until_there_is_space() {
    let disk = Disk::default();
    let (mut store, _) = Store::open(disk.clone(), 1, LOG_BYTES).expect("there is space");
    store.commit(rows(1)).expect("there is space");
    disk.set_trouble(Trouble::Full);
    for number in 2..5 {
        assert!(store.commit(rows(number)).is_err());
    }
    let (_, pairs) = Store::open(disk.synced_copy(), 2, LOG_BYTES).expect("the copy has space");
    assert_eq!(stored(&pairs), 1);
    disk.set_trouble(Trouble::None);
    store.commit(rows(5)).expect("there is space again");
    let (_, pairs) = Store::open(disk.synced_copy(), 2, LOG_BYTES).expect("there is space");
    assert_eq!(stored(&pairs), 5);
}

#[test]
fn a_store_can_be_opened_on_a_full_disk() {
    let disk = Disk::default();
    let (mut store, _) = Store::open(disk.clone(), 1, 1 << 20).expect("there is space");
    // The database must grow to take these over from the log.
    let many = |value: u8| (0..200_u8).map(|key| (vec![key], Some(vec![value; 1_000]))).collect();
    store.commit(many(1)).expect("there is space");
    let copy = disk.synced_copy();
    copy.set_trouble(Trouble::FullInPlace);
    let (mut store, pairs) = Store::open(copy.clone(), 2, 1 << 20).expect("it can be read");
    assert_eq!(pairs.len(), 200);
    assert!(store.commit(many(2)).is_err());
    copy.set_trouble(Trouble::None);
    store.commit(many(3)).expect("there is space again");
    let (_, pairs) = Store::open(copy.synced_copy(), 3, 1 << 20).expect("there is space");
    assert!(pairs.iter().all(|(_, value)| *value == [3; 1_000]));
}

#[test]
fn a_new_store_on_a_full_disk_is_made_when_there_is_space() {
    for trouble in [Trouble::Full, Trouble::FullInPlace] {
        let disk = Disk::default();
        disk.set_trouble(trouble);
        let (mut store, pairs) = Store::open(disk.clone(), 1, LOG_BYTES).expect("it can wait");
        assert_eq!(pairs, []);
        assert!(store.commit(rows(1)).is_err());
        disk.set_trouble(Trouble::None);
        store.commit(rows(2)).expect("there is space");
        let (_, pairs) = Store::open(disk.synced_copy(), 2, LOG_BYTES).expect("it is whole");
        assert_eq!(stored(&pairs), 2);
        // A store that somebody deletes meanwhile is not made again without its rows.
        disk.remove(Part::Database).expect("it exists");
        disk.set_trouble(Trouble::Full);
        (3..5).for_each(|number| assert!(store.commit(rows(number)).is_err()));
        disk.set_trouble(Trouble::None);
        assert!(store.commit(rows(5)).is_err());
    }
}

#[test]
fn a_store_that_another_program_has_written_to_meanwhile_is_left_alone() {
    let disk = Disk::default();
    let (mut store, _) = Store::open(disk.clone(), 1, LOG_BYTES).expect("a new store");
    store.commit(rows(1)).expect("there is space");
    disk.set_trouble(Trouble::Full);
    (2..4).for_each(|number| assert!(store.commit(rows(number)).is_err()));
    disk.set_trouble(Trouble::None);
    let (mut other, pairs) = Store::open(disk.clone(), 2, LOG_BYTES).expect("nobody has it open");
    assert_eq!(stored(&pairs), 1);
    other.commit(rows(4)).expect("there is space");
    drop(other);
    assert!(matches!(store.commit(rows(5)), Err(StoreError::Replaced)));
    drop(store);
    assert_eq!(stored(&snapshot(&disk).expect("it is whole").pairs), 4);
}

#[test]
fn a_log_that_was_left_beside_a_deleted_store_is_ignored() {
    let disk = Disk::default();
    let (mut store, _) = Store::open(disk.clone(), 1, LOG_BYTES).expect("a new store");
    store.commit(rows(1)).expect("there is space");
    let copy = disk.synced_copy();
    copy.remove(Part::Database).expect("it exists");
    let (mut store, pairs) = Store::open(copy.clone(), 2, LOG_BYTES).expect("a new store");
    assert_eq!(pairs, []);
    // The new database has a name that a crash does not lose.
    store.commit(rows(2)).expect("there is space");
    let (_, pairs) = Store::open(copy.synced_copy(), 3, LOG_BYTES).expect("it is whole");
    assert_eq!(stored(&pairs), 2);
}

#[test]
fn damage_before_the_end_of_the_log_is_no_crash() {
    let disk = Disk::default();
    let (mut store, _) = Store::open(disk.clone(), 1, LOG_BYTES).expect("a new store");
    (1..4).for_each(|number| store.commit(rows(number)).expect("there is space"));
    // The bytes from 200 on are those of the second record.
    for (at, left, is_crash) in [(0, 0, false), (200, 1, false), (450, 2, true)] {
        let copy = disk.synced_copy();
        let log = copy.open(Part::Log).expect("it works").expect("there is a log");
        log.write(at, &[0xff; 8]).expect("it works");
        match (snapshot(&copy).and(Store::open(copy.clone(), 2, LOG_BYTES)), is_crash) {
            (Ok((_, pairs)), true) | (Err(StoreError::DamagedLog(pairs)), false) => {
                assert_eq!(stored(&pairs), left);
            }
            (other, _) => panic!("{other:?} with damage at {at}"),
        }
    }
}

/// The ways in which a log gets lost.
const LOSSES: [fn(&Disk); 4] = [
    |disk| disk.remove(Part::Log).expect("it exists"),
    |disk| log(disk).set_len(0).expect("it works"),
    |disk| log(disk).set_len(100).expect("it works"),
    |disk| log(disk).write(0, &[0; 2 * LOG_BYTES]).expect("it works"),
];

fn log(disk: &Disk) -> impl StorageBackend {
    disk.open(Part::Log).expect("it works").expect("there is a log")
}

#[test]
fn a_lost_log_is_an_error_unless_the_store_was_at_rest() {
    let disk = Disk::default();
    let (mut store, _) = Store::open(disk.clone(), 1, LOG_BYTES).expect("a new store");
    store.commit(rows(1)).expect("there is space");
    store.checkpoint().expect("there is space");
    store.commit(rows(2)).expect("there is space");
    let busy = disk.synced_copy();
    store.rest().expect("there is space");
    for lose in LOSSES {
        let busy = busy.synced_copy();
        let resting = disk.synced_copy();
        lose(&busy);
        lose(&resting);
        for found in [
            snapshot(&busy).map(|it| it.pairs),
            Store::open(busy.clone(), 2, LOG_BYTES).map(|(_, pairs)| pairs),
        ] {
            assert!(matches!(found, Err(StoreError::LostLog(pairs)) if stored(&pairs) == 1));
        }
        assert_eq!(stored(&Store::open(resting, 2, LOG_BYTES).expect("it is whole").1), 2);
    }
}

#[test]
fn a_log_that_is_lost_while_the_store_is_open_is_made_again() {
    for lose in &LOSSES[..3] {
        let disk = Disk::default();
        let (mut store, _) = Store::open(disk.clone(), 1, LOG_BYTES).expect("a new store");
        store.commit(rows(1)).expect("there is space");
        lose(&disk);
        store.checkpoint().expect("there is space");
        store.commit(rows(2)).expect("there is space");
        assert_eq!(stored(&snapshot(&disk.synced_copy()).expect("it is whole").pairs), 2);
    }
}

#[test]
fn reading_takes_no_step_on_the_disk() {
    let disk = Disk::default();
    let (mut store, _) = Store::open(disk.clone(), 1, LOG_BYTES).expect("a new store");
    store.commit(rows(1)).expect("there is space");
    let crashed = disk.synced_copy();
    let steps = crashed.steps();
    assert_eq!(stored(&snapshot(&crashed).expect("it is whole").pairs), 1);
    assert_eq!(crashed.steps(), steps);
}

#[test]
fn a_newer_format_is_refused_by_name() {
    let disk = Disk::default();
    let (store, _) = Store::open(disk.clone(), 1, LOG_BYTES).expect("a new store");
    let refusal =
        |disk: Disk| Store::open(disk, 2, LOG_BYTES).expect_err("it is newer").to_string();
    let copy = disk.synced_copy();
    log(&copy).write(log(&copy).len().expect("it works") - 1, &[2]).expect("it works");
    assert!(refusal(copy).contains("log has format 2"));

    drop(store);
    let file = disk.open(Part::Database).expect("it works").expect("it exists");
    let database = redb::Database::builder().create_with_backend(file).expect("it is whole");
    let transaction = database.begin_write().expect("it works");
    let format = redb::TableDefinition::<(), u8>::new("format");
    transaction.open_table(format).expect("it exists").insert((), 3).expect("there is space");
    transaction.commit().expect("there is space");
    drop(database);
    assert!(refusal(disk).contains("database has format 3"));
}

#[test]
fn a_damaged_log_gives_the_records_before_the_damage() {
    for seed in 0..500 {
        let mut choose = choices(seed);
        let mut byte = || u8::try_from(choose(256)).expect("it is small");
        let values: Vec<_> = (0..byte() % 16).map(|_| vec![byte(); byte().into()]).collect();
        let damage = (0..byte() % 4).map(|_| (u16::from_le_bytes([byte(), byte()]), byte()));
        world_counter::store::check_damaged_log(&values, &damage.collect::<Vec<_>>());
    }
}
