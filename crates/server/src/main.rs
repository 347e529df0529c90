//! The program `seesaw-server`. It only chooses the allocator, which a library must not do.

#[cfg(target_env = "musl")]
mod allocator;

use std::process::ExitCode;

#[cfg(not(panic = "unwind"))]
compile_error!("a panic in a handler must not end the server");

fn main() -> ExitCode {
    #[cfg(target_env = "musl")]
    allocator::configure();
    server::run_program()
}
