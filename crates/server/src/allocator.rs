//! The global allocator of the static Linux binary.
//!
//! musl's allocator is slow, and all threads share its lock. The allocators of other systems are fast enough, so their
//! builds don't have to compile this one.

use std::ffi::c_long;

use mimalloc::{MiMalloc, sys};

#[global_allocator]
static ALLOCATOR: MiMalloc = MiMalloc;

/// Larger blocks come directly from the system, and return to it when they are freed. mimalloc would otherwise keep the
/// memory of a flood of large requests.
const LARGEST_POOLED_BLOCK_KIB: c_long = 1024;

/// How much address space mimalloc reserves at a time. A limit on data (`RLIMIT_DATA`) counts unused reservations too.
const RESERVATION_KIB: c_long = 32 * 1024;

/// Trades a little speed for less memory. Call it before the program allocates much.
pub(crate) fn configure() {
    mimalloc::option_set(sys::mi_option_arena_max_object_size, LARGEST_POOLED_BLOCK_KIB);
    mimalloc::option_set(sys::mi_option_arena_reserve, RESERVATION_KIB);
}
