//! The global allocator of the static Linux binary.
//!
//! musl's allocator is slow, and all threads share its lock. The allocators of other systems are fast enough, so their
//! builds don't have to compile this one.

use std::ffi::c_long;

use mimalloc::{MiMalloc, sys};

#[global_allocator]
static ALLOCATOR: MiMalloc = MiMalloc;

/// Larger blocks come directly from the system, and return to it when they are freed. In mimalloc's pool they would
/// fragment the address space, until a few floods of large requests exceed a limit of 512 MiB on data (`RLIMIT_DATA`).
const LARGEST_POOLED_BLOCK_KIB: c_long = 1024;

/// How much address space mimalloc reserves at a time.
const RESERVATION_KIB: c_long = 32 * 1024;

/// Trades a little speed for less memory. Call it before the program allocates much. After changing an option or
/// updating mimalloc, run `cargo xtask bench soak`.
pub(crate) fn configure() {
    if reuses_addresses() {
        mimalloc::option_set(sys::mi_option_arena_max_object_size, LARGEST_POOLED_BLOCK_KIB);
    }
    mimalloc::option_set(sys::mi_option_arena_reserve, RESERVATION_KIB);
    // Otherwise a limit on data would count all of a reservation, and also the padding that aligns it.
    mimalloc::option_set(sys::mi_option_arena_eager_commit, 0);
    // Otherwise freed memory would stay resident for as long as the server is idle.
    mimalloc::option_set(sys::mi_option_purge_delay, 0);
}

/// Whether mimalloc was compiled to let the system choose addresses.
///
/// By default, mimalloc asks for a new address for each block from the system, and never frees its map of those
/// addresses. That leaks 64 KiB a block. `.cargo/config.toml` turns it off, but `cargo install --git` ignores that file.
fn reuses_addresses() -> bool {
    option_env!("MIMALLOC_DEFINES").is_some_and(|defines| defines.contains("MI_NO_ALIGNED_HINT"))
}
