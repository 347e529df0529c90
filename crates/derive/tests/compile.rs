//! What the compiler says about a field that can't be shared, and how the derive finds `delta-crdt`.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{fs, io};

use serde_json::Value;

/// The notes below the error of each wrong field.
const NOTES: [&str; 3] = [
    "a field is a `Register`, `Counter`, `Set`, `Map` or `List`, or a struct with `#[derive(Shared)]`",
    "a value in a `Register` needs `Default`, `Serialize` and `Deserialize`",
    "a value in a `Set` and a key of a `Map` need `Ord`, `Serialize` and `Deserialize`",
];

/// Only our own texts and their places are compared, because the compiler's wording and layout change with its version.
#[test]
fn each_wrong_field_gets_one_error_with_its_name_and_the_type_to_use() -> io::Result<()> {
    let folder = scratch("derive-mistakes");
    let tables = format!("delta-crdt = {{ {} }}\n[workspace]", crdt_dependency());
    write_package(&folder, "mistakes", &tables, include_str!("mistakes/fields.rs"))?;

    let output = cargo_check(&folder)?.arg("--message-format=json").output()?;

    let errors = errors_in(&output.stdout)?;
    let summaries: Vec<_> = errors.iter().map(summary).collect();
    let expected: Vec<_> = include_str!("mistakes/fields.txt").lines().collect();
    assert_eq!(summaries, expected, "{}", String::from_utf8_lossy(&output.stderr));
    // The first error is about an enum.
    for error in &errors[1..] {
        let text = error["rendered"].as_str().expect("it is text");
        assert!(text.contains("replicas can't merge this type"), "{text}");
        for note in NOTES {
            assert!(text.contains(note), "{text}");
        }
    }
    Ok(())
}

#[test]
fn each_wrong_attribute_gets_one_error() -> io::Result<()> {
    let folder = scratch("derive-attributes");
    let serde = "serde = { version = '1', default-features = false, features = ['derive'] }";
    let tables = format!("delta-crdt = {{ {} }}\n{serde}\n[workspace]", crdt_dependency());
    write_package(&folder, "attributes", &tables, include_str!("mistakes/attributes.rs"))?;

    let output = cargo_check(&folder)?.arg("--message-format=json").output()?;

    let summaries: Vec<_> = errors_in(&output.stdout)?.iter().map(summary).collect();
    let expected = [
        "9:5-10 two fields are stored under the name `likes`",
        "14:14-19 a field takes one `#[shared(rename = \"stored_name\")]`",
        "19:1-28 `#[shared]` belongs on a field: the name of a struct is not stored",
        "26:5-10 earlier exports would import with `stars` empty: add `#[serde(alias = \"likes\")]`",
    ];
    assert_eq!(summaries, expected, "{}", String::from_utf8_lossy(&output.stderr));
    Ok(())
}

#[test]
fn the_derive_ignores_dependencies_that_are_off() -> io::Result<()> {
    let model = scratch("derive-model");
    let crdt = crdt_dependency();
    let with_crdt = format!("delta-crdt = {{ {crdt} }}");
    let with_room = "room = { package = 'seesaw-room', path = 'room' }";
    write_package(&model.join("room"), "seesaw-room", &with_crdt, "pub use delta_crdt as crdt;")?;

    for (library, tables) in [
        ("delta_crdt", format!("{with_crdt}\nseesaw-room = {{ path = 'room', optional = true }}")),
        ("room::crdt", format!("{with_room}\ndelta-crdt = {{ {crdt}, optional = true }}")),
        ("room::crdt", format!("{with_room}\n[dev-dependencies]\n{with_crdt}")),
        ("room::crdt", format!("{with_room}\n[target.wasm32v1-none.dependencies]\n{with_crdt}")),
    ] {
        let source = format!("#[derive({library}::Shared)] pub struct Item;");
        write_package(&model, "model", &format!("{tables}\n[workspace]"), &source)?;

        let output = cargo_check(&model)?.output()?;

        assert!(output.status.success(), "{tables}\n{}", String::from_utf8_lossy(&output.stderr));
    }
    Ok(())
}

fn in_repository(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(path)
}

fn scratch(name: &str) -> PathBuf {
    Path::new(env!("CARGO_TARGET_TMPDIR")).join(name)
}

/// The keys with which a manifest depends on `delta-crdt`.
fn crdt_dependency() -> String {
    format!("path = {:?}, features = ['shared']", in_repository("crates/crdt").to_string_lossy())
}

fn write_package(folder: &Path, name: &str, tables: &str, source: &str) -> io::Result<()> {
    let head = format!("[package]\nname = '{name}'\nedition = '2024'\n[lib]\npath = 'lib.rs'");
    fs::create_dir_all(folder)?;
    fs::write(folder.join("Cargo.toml"), format!("{head}\n[dependencies]\n{tables}"))?;
    fs::write(folder.join("lib.rs"), source)
}

/// Gives the package in `folder` the repository's lock file, and returns the command that checks the package.
fn cargo_check(folder: &Path) -> io::Result<Command> {
    fs::copy(in_repository("Cargo.lock"), folder.join("Cargo.lock"))?;
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["check", "--offline", "--target=host-tuple"]).env("CARGO_INCREMENTAL", "0");
    // sccache stops after the errors of macros, and would hide those of types.
    cargo.env("RUSTC_WRAPPER", "");
    // The tests share this folder, so that the macro is compiled only once.
    cargo.arg("--target-dir").arg(scratch("derive-target"));
    cargo.current_dir(folder);
    Ok(cargo)
}

/// The compiler's errors among cargo's JSON messages, in the order of their lines.
fn errors_in(messages: &[u8]) -> io::Result<Vec<Value>> {
    let mut errors = Vec::new();
    for message in serde_json::Deserializer::from_slice(messages).into_iter::<Value>() {
        let diagnostic = message?["message"].take();
        if diagnostic["level"] == "error" {
            errors.push(diagnostic);
        }
    }
    errors.sort_by_key(|error| primary_span(error)["line_start"].as_u64());
    Ok(errors)
}

/// An error as `fields.txt` lists it: the line, the underlined columns and the message.
fn summary(error: &Value) -> String {
    let span = primary_span(error);
    let message = error["message"].as_str().expect("it is text");
    format!("{}:{}-{} {message}", span["line_start"], span["column_start"], span["column_end"])
}

fn primary_span(error: &Value) -> &Value {
    let spans = error["spans"].as_array().expect("it is a list");
    spans.iter().find(|span| span["is_primary"] == true).unwrap_or(&Value::Null)
}
