//! What the compiler says about a field that can't be shared, and how the derive finds this crate.

use std::collections::BTreeSet;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{env, fs};

/// The type of a field, and the advice for it.
const MISTAKES: [(&str, &str); 13] = [
    ("String", "use `Register<String>`"),
    ("bool", "use `Register<bool>`"),
    ("f64", "use `Register<f64>`"),
    ("u32", "use `Register<u32>`, or `Counter` for a number to which everybody adds"),
    ("(u8, [u8; 2])", "use `Register<(u8, [u8; 2])>`"),
    ("Option<String>", "use `Register<Option<String>>`"),
    ("Vec<Item>", "use `List<Item>`"),
    ("List<String>", "use `List<Register<String>>`"),
    ("std::collections::HashMap<String, Vec<u8>>", "use `Map<String, List<Register<u8>>>`"),
    ("std::collections::HashSet<u8>", "use `Set<u8>`"),
    (
        "PnCounter<u8>",
        "use `Counter`, or define the whole state with `lattice!` to read P and N apart",
    ),
    ("Plain", "use `Register<Plain>`, or put `#[derive(Shared)]` on `Plain`"),
    ("Register<Plain>", "a type inside `Register<Plain>` lacks a trait"),
];

const PRELUDE: &str = "use delta_crdt::*; struct Plain; #[derive(Shared)] struct Item;";

/// The errors in a library with this source.
fn errors(crdt: &Path, source: &str) -> io::Result<Vec<String>> {
    errors_in(Path::new(env!("CARGO_MANIFEST_DIR")), crdt, source)
}

/// As [`errors`], for a library whose manifest is in the folder `package`.
fn errors_in(package: &Path, crdt: &Path, source: &str) -> io::Result<Vec<String>> {
    let mut rustc = Command::new(env::var_os("RUSTC").unwrap_or_else(|| "rustc".into()));
    rustc.args("- --edition 2024 --crate-type lib --emit metadata --error-format short".split(' '));
    rustc.args(["--out-dir", env!("CARGO_TARGET_TMPDIR"), "--extern"]);
    rustc.arg(format!("delta_crdt={}", crdt.display())).arg("-L").args(crdt.parent());
    rustc.env("CARGO_MANIFEST_DIR", package).env("CARGO", env!("CARGO"));
    let mut rustc = rustc.stdin(Stdio::piped()).stderr(Stdio::piped()).spawn()?;
    rustc.stdin.take().expect("it is piped").write_all(source.as_bytes())?;
    let output = rustc.wait_with_output()?.stderr;
    let is_error = |line: &&str| line.contains("error: ") || line.contains("error[");
    let text = String::from_utf8_lossy(&output);
    let errors = text.lines().filter(is_error).filter(|line| !line.contains("aborting due to"));
    Ok(errors.map(str::to_owned).collect())
}

/// The latest build of this crate that has the derive. Using it saves a build of all dependencies.
fn library() -> io::Result<PathBuf> {
    let mut builds = BTreeSet::new();
    for file in fs::read_dir(env::current_exe()?.with_file_name(""))? {
        let file = file?;
        let name = file.file_name().to_string_lossy().into_owned();
        if name.starts_with("libdelta_crdt-") && name.ends_with(".rlib") {
            // The check of the last release builds into the same folder. A build names its sources.
            let bytes = fs::read(file.path())?;
            let is_own = String::from_utf8_lossy(&bytes).contains(env!("CARGO_MANIFEST_DIR"));
            builds.insert((is_own, file.metadata()?.modified()?, file.path()));
        }
    }
    for (_, _, build) in builds.into_iter().rev() {
        if errors(&build, PRELUDE)?.is_empty() {
            return Ok(build);
        }
    }
    Err(io::ErrorKind::NotFound.into())
}

#[test]
fn each_wrong_field_gets_one_error_with_its_name_and_the_type_to_use() {
    let fields = MISTAKES.iter().enumerate().map(|(index, (ty, _))| format!("f{index}: {ty},\n"));
    let source = format!(
        "{PRELUDE} #[derive(Shared)] enum Colour {{ Red }}
         #[derive(Shared)] struct Wrong {{ right: Counter, {} }}
         #[derive(Shared)] struct Outer {{ rows: List<Wrong> }}
         fn open() -> document::Document<Outer> {{ Default::default() }}",
        fields.collect::<String>()
    );

    let errors = errors(&library().unwrap(), &source).unwrap();

    assert_eq!(errors.len(), 1 + MISTAKES.len(), "{errors:#?}");
    assert!(errors[0].contains("use `Register<Colour>`"), "{errors:#?}");
    for (index, (_, advice)) in MISTAKES.iter().enumerate() {
        let expected = format!("the field `f{index}` can't be shared: {advice}:");
        assert!(errors[index + 1].contains(&expected), "{expected}\n{errors:#?}");
    }
}

#[test]
fn the_derive_ignores_dependencies_that_are_off() {
    let crdt = library().unwrap();
    let package = Path::new(env!("CARGO_TARGET_TMPDIR")).join("model");
    fs::create_dir_all(&package).unwrap();
    let head = "[package]\nname = 'model'\n[lib]\npath = 'lib.rs'\n[workspace]\n[dependencies]";

    for other in [
        "seesaw-room = { version = '0.1', optional = true }",
        "room = { package = 'seesaw-room', version = '0.1', optional = true }",
        "[dev-dependencies]\nseesaw-room = '0.1'",
        "[target.wasm32-unknown-unknown.dependencies]\nseesaw-room = '0.1'",
    ] {
        fs::write(package.join("Cargo.toml"), format!("{head}\ndelta-crdt = '0.1'\n{other}"))
            .unwrap();
        assert_eq!(errors_in(&package, &crdt, PRELUDE).unwrap(), [""; 0], "{other}");
    }
}
