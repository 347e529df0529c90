//! What the compiler says about a field that can't be shared, and how the derive finds `delta-crdt`.

use std::path::Path;
use std::process::Command;
use std::{fs, io};

/// If a new compiler words its notes differently, run this with `TRYBUILD=overwrite`.
#[test]
fn each_wrong_field_gets_one_error_with_its_name_and_the_type_to_use() {
    trybuild::TestCases::new().compile_fail("tests/mistakes/fields.rs");
}

fn write_package(folder: &Path, name: &str, tables: &str, source: &str) -> io::Result<()> {
    let head = format!("[package]\nname = '{name}'\nedition = '2024'\n[lib]\npath = 'lib.rs'");
    fs::create_dir_all(folder)?;
    fs::write(folder.join("Cargo.toml"), format!("{head}\n[dependencies]\n{tables}"))?;
    fs::write(folder.join("lib.rs"), source)
}

/// This needs several manifests, which trybuild does not offer.
#[test]
fn the_derive_ignores_dependencies_that_are_off() -> io::Result<()> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let scratch = Path::new(env!("CARGO_TARGET_TMPDIR"));
    let model = scratch.join("derive-model");
    let crdt =
        format!("path = {:?}, features = ['shared']", root.join("crates/crdt").to_string_lossy());
    let with_crdt = format!("delta-crdt = {{ {crdt} }}");
    let with_room = "room = { package = 'seesaw-room', path = 'room' }";
    write_package(&model.join("room"), "seesaw-room", &with_crdt, "pub use delta_crdt as crdt;")?;
    fs::copy(root.join("Cargo.lock"), model.join("Cargo.lock"))?;

    for (library, tables) in [
        ("delta_crdt", format!("{with_crdt}\nseesaw-room = {{ path = 'room', optional = true }}")),
        ("room::crdt", format!("{with_room}\ndelta-crdt = {{ {crdt}, optional = true }}")),
        ("room::crdt", format!("{with_room}\n[dev-dependencies]\n{with_crdt}")),
        ("room::crdt", format!("{with_room}\n[target.wasm32v1-none.dependencies]\n{with_crdt}")),
    ] {
        let source = format!("#[derive({library}::Shared)] pub struct Item;");
        write_package(&model, "model", &format!("{tables}\n[workspace]"), &source)?;

        // With trybuild's settings, the macro is compiled only once for both tests.
        let mut cargo = Command::new(env!("CARGO"));
        cargo.args(["check", "--offline", "--target=host-tuple"]).env("CARGO_INCREMENTAL", "0");
        cargo.arg("--target-dir").arg(scratch.join("../tests/trybuild"));
        let output = cargo.current_dir(&model).output()?;

        assert!(output.status.success(), "{tables}\n{}", String::from_utf8_lossy(&output.stderr));
    }
    Ok(())
}
