//! Tests of the API check, with a small library that is changed in one way at a time.

use fs_err as fs;
use xtask_play::{
    process::{capture, command},
    progress::Skip,
    rust::rustdoc_of_hidden_items,
};

use super::{compiler, program};
use crate::release::{AS_JSON, read_description};

const RELEASED: &str = "
    pub const LIMIT: u8 = 3;
    pub mod shapes {
        #[derive(Clone)]
        pub struct Point { pub x: u8, pub y: u8 }
        pub enum Shape { Dot(Point), Empty }
        #[non_exhaustive]
        pub enum Colour { Red }
    }
    pub struct Pen { ink: u8 }
    impl Pen {
        pub const fn new() -> Self { loop {} }
        #[doc(hidden)]
        pub fn nudge(&self) {}
        pub fn name(&self, language: &str) -> &str { loop {} }
        pub fn draw<T: Copy>(&mut self, shapes: impl Iterator<Item = T>) -> u32 { loop {} }
    }
    impl Iterator for Pen { type Item = u16; fn next(&mut self) -> Option<Self::Item> { None } }
    pub trait Paper { fn width(&self) -> u8; fn height(&self) -> u8 { 1 } }
    pub trait Becomes<T> { fn change(self) -> T; }
    impl<T> Becomes<T> for T { fn change(self) -> T { self } }
    pub trait Plain: Clone {}
    impl<P: Clone> Plain for P {}
    mod inner { pub struct Token; pub trait Dry {} }
    pub trait Ink { fn fill(&self, token: inner::Token); fn level(&self) -> i8 { 0 } }
    impl<I: Iterator<Item: inner::Dry>> Ink for I { fn fill(&self, _: inner::Token) {} }
    #[doc(hidden)]
    pub mod tools { pub fn sharpen(times: u8) {} }
";

/// Each pair is a text of [`RELEASED`] and a replacement that breaks some program.
const BREAKS: [(&str, &str); 23] = [
    ("-> i8", "-> i16"),
    ("pub const LIMIT", "const LIMIT"),
    ("LIMIT: u8", "LIMIT: u16"),
    ("pub mod shapes", "pub mod figures"),
    ("#[derive(Clone)]", ""),
    (", pub y: u8", ""),
    ("pub y: u8", "pub y: i8"),
    ("pub y: u8", "pub y: u8, pub z: u8"),
    (", Empty", ""),
    ("Empty", "Empty, Line"),
    ("Dot(Point)", "Dot(Box<Point>)"),
    ("ink: u8", "ink: std::rc::Rc<u8>"),
    ("pub const fn new", "pub fn new"),
    ("pub fn name", "fn name"),
    ("name(&self", "name(&mut self"),
    ("T: Copy", "T: Copy + Ord"),
    ("-> u32", "-> u64"),
    ("Item = u16", "Item = u32"),
    ("-> u8 { 1 }", "-> u8;"),
    ("P: Clone", "P: Copy"),
    ("pub mod tools", "mod tools"),
    ("times: u8", "times: u16"),
    ("pub fn nudge", "fn nudge"),
];

/// The libraries and the program, in a temporary folder.
struct Trial(tempfile::TempDir);

impl Trial {
    /// Writes the program for [`RELEASED`]. `None` if this machine's rustdoc can't describe it.
    fn new() -> Option<Self> {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path();
        fs::write(path.join("drawing.rs"), RELEASED).unwrap();
        let description = rustdoc_of_hidden_items(path).and_then(|script| {
            let mut rustdoc = command("sh", "");
            rustdoc.arg(script).args([AS_JSON, "--edition=2024", "drawing.rs"]).current_dir(path);
            capture(rustdoc)?;
            read_description(&path.join("doc/drawing.json"))
        });
        match description {
            Ok(library) => fs::write(path.join("user.rs"), program::write(&[&library])).unwrap(),
            Err(error) => {
                harness::skip::because(&error.downcast::<Skip>().unwrap().0);
                return None;
            }
        }
        Some(Self(folder))
    }

    /// Compiles the library `name` from `source` if there is one, or from the file that is there.
    fn compile(
        &self,
        name: &str,
        source: Option<&str>,
        dependency: Option<&str>,
    ) -> anyhow::Result<()> {
        let file = self.0.path().join(name).with_extension("rs");
        if let Some(source) = source {
            fs::write(&file, source)?;
        }
        let mut rustc = compiler(&file);
        rustc.arg("-L").arg(self.0.path()).args(dependency.map(|name| format!("--extern={name}")));
        capture(rustc).map(drop)
    }

    fn compile_program(&self) -> anyhow::Result<()> {
        self.compile("user", None, Some("drawing"))
    }
}

#[test]
fn each_kind_of_break_is_found() {
    let Some(trial) = Trial::new() else { return };
    trial.compile("drawing", Some(RELEASED), None).unwrap();
    trial.compile_program().unwrap();
    for (old, new) in BREAKS {
        trial.compile("drawing", Some(&RELEASED.replacen(old, new, 1)), None).unwrap();
        assert!(trial.compile_program().is_err(), "`{old}` became `{new}` unnoticed");
    }
}

#[test]
fn items_may_move_to_another_crate_and_become_generic() {
    let Some(trial) = Trial::new() else { return };
    let lower = RELEASED
        .replace("pub struct Pen { ink: u8 }", "pub struct Tool<I> { ink: I }")
        .replace("impl Pen", "impl<I> Tool<I>")
        .replace("impl Iterator for Pen", "impl<I> Iterator for Tool<I>")
        .replace("Red", "Red, Green");
    trial.compile("lower", Some(&lower), None).unwrap();
    let upper = "pub use lower::{Becomes, Ink, LIMIT, Paper, Plain, shapes, tools}; pub type Pen = lower::Tool<u8>;";
    trial.compile("drawing", Some(upper), Some("lower")).unwrap();
    trial.compile_program().unwrap();
}
