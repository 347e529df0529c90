//! Runs the code in the release's documents as doc tests of a package that depends on today's crates.

use std::path::Path;

use anyhow::{Result, ensure};
use fs_err as fs;
use xtask_play::{process::run_quietly, progress::Step, workspace::Workspace};

/// The documents that show users of the library some code.
const DOCUMENTS: [&str; 2] = ["docs/ROOMS.md", "crates/crdt/README.md"];

/// The README of `seesaw-room` sends its reader to the example at the top of this file.
const ROOM: &str = "crates/room/src/lib.rs";

/// What the documents tell their readers to depend on. `ROOT` stands for this repository.
const MANIFEST: &str = r#"
[package]
name = "released-documents"
edition = "2024"

[lib]
path = "lib.rs"

[dependencies]
console_log = "1.0"
delta-crdt = { path = 'ROOT/crates/crdt', features = ["serde", "shared"] }
gloo = { version = "0.11", default-features = false, features = ["timers"] }
seesaw-room = { path = 'ROOT/crates/room' }
seesaw-yew = { path = 'ROOT/crates/yew' }
serde = { version = "1", features = ["derive"] }
serde_json = "1"
web-sys = { version = "0.3", features = ["HtmlInputElement"] }
yew = { version = "0.23", features = ["csr"] }

[workspace]
"#;

/// Checks the documents in the release's `sources`.
///
/// # Errors
/// Some code does not compile or fails, or a document has none.
pub(super) fn check(step: &Step, workspace: &Workspace, sources: &Path) -> Result<()> {
    let project = tempfile::tempdir()?;
    let manifest = MANIFEST.replace("ROOT", &workspace.root().display().to_string());
    fs::write(project.path().join("Cargo.toml"), manifest)?;
    fs::copy(workspace.root().join("Cargo.lock"), project.path().join("Cargo.lock"))?;

    let mut library = String::new();
    for (number, document) in DOCUMENTS.iter().enumerate() {
        let path = sources.join(document);
        library += &format!("#[doc = include_str!({path:?})]\npub mod document_{number} {{}}\n");
    }
    let room = fs::read_to_string(sources.join(ROOM))?;
    let introduction = Vec::from_iter(room.lines().take_while(|line| line.starts_with("//!")));
    library += &format!("pub mod room {{\n{}\n}}\n", introduction.join("\n"));
    fs::write(project.path().join("lib.rs"), library)?;

    let mut cargo = workspace.cargo("test --doc --target-dir");
    cargo.arg(workspace.scratch().join("projects")).current_dir(project.path());
    // As for the examples, whose compiled macros are in that folder.
    cargo.env("CARGO_PROFILE_DEV_DEBUG", "false").env("CARGO_INCREMENTAL", "0");
    let output = run_quietly(step, cargo)?;
    for module in ["document_0", "document_1", "room"] {
        ensure!(output.contains(&format!(" - {module} (line")), "{module} has no code:\n{output}");
    }
    Ok(())
}
