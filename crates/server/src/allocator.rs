//! The global allocator of the static Linux binary.
//!
//! musl's allocator is slow, and all threads share its lock. The allocators of other systems are fast enough, so their
//! builds don't have to compile this one.

use std::ffi::c_long;
use std::thread;
use std::time::Duration;

use mimalloc::{MiMalloc, sys};

#[global_allocator]
static ALLOCATOR: MiMalloc = MiMalloc;

/// Larger blocks come directly from the system, and return to it when they are freed. In mimalloc's pool they would
/// fragment the address space, until a few floods of large requests exceed a limit of 512 MiB on data (`RLIMIT_DATA`).
const LARGEST_POOLED_BLOCK_KIB: c_long = 1024;

/// How much address space mimalloc reserves at a time.
const RESERVATION_KIB: c_long = 32 * 1024;

/// How long freed memory stays resident. Without a delay, a thousand connections cause two page faults for every three
/// requests.
const PURGE_DELAY_MS: c_long = 100;

/// How often an idle server returns freed memory to the system.
const COLLECT_INTERVAL: Duration = Duration::from_secs(1);

/// Trades a little speed for less memory. Call it before the program allocates much. After changing an option or
/// updating mimalloc, run `cargo xtask bench soak`.
pub(crate) fn configure() {
    if reuses_addresses() {
        mimalloc::option_set(sys::mi_option_arena_max_object_size, LARGEST_POOLED_BLOCK_KIB);
    }
    mimalloc::option_set(sys::mi_option_arena_reserve, RESERVATION_KIB);
    // Otherwise a limit on data would count all of a reservation, and also the padding that aligns it.
    mimalloc::option_set(sys::mi_option_arena_eager_commit, 0);
    mimalloc::option_set(sys::mi_option_purge_delay, PURGE_DELAY_MS);
    let collector = thread::Builder::new().name("allocator".to_owned()).stack_size(256 * 1024);
    if collector.spawn(collect_regularly).is_err() {
        mimalloc::option_set(sys::mi_option_purge_delay, 0);
    }
}

/// mimalloc checks the delay only while the program allocates, so an idle server would keep its freed memory.
fn collect_regularly() {
    loop {
        #[expect(clippy::disallowed_methods, reason = "this thread is a timer")]
        thread::sleep(COLLECT_INTERVAL);
        mimalloc::collect(true);
    }
}

/// Whether mimalloc was compiled to let the system choose addresses.
///
/// By default, mimalloc asks for a new address for each block from the system, and never frees its map of those
/// addresses. That leaks 64 KiB a block. `.cargo/config.toml` turns it off, but `cargo install --git` ignores that file.
fn reuses_addresses() -> bool {
    option_env!("MIMALLOC_DEFINES").is_some_and(|defines| defines.contains("MI_NO_ALIGNED_HINT"))
}

#[cfg(test)]
mod tests {
    use std::hint::black_box;
    use std::time::Instant;

    use super::*;

    /// Reads the resident memory without allocating, which could itself return memory.
    fn resident_pages() -> usize {
        let mut text = [0; 128];
        let mut file = std::fs::File::open("/proc/self/statm").unwrap();
        let length = std::io::Read::read(&mut file, &mut text).unwrap();
        str::from_utf8(&text[..length]).unwrap().split(' ').nth(1).unwrap().parse().unwrap()
    }

    #[test]
    fn freed_memory_returns_while_nothing_is_allocated() {
        configure();
        let blocks: Vec<_> = (0..10_000).map(|_| black_box(vec![1_u8; 10_000])).collect();
        let busy = resident_pages();

        drop(blocks);

        let freed = Instant::now();
        while resident_pages() > busy / 4 {
            assert!(freed.elapsed() < 20 * COLLECT_INTERVAL, "{} of {busy}", resident_pages());
            thread::yield_now();
        }
    }
}
