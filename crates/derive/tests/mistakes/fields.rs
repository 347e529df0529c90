//! Each mistake gets one error, and the types that contain it get none.

use std::collections::HashMap;

use delta_crdt::{Counter, List, PnCounter, Register, Shared, document::Document};

struct Plain;

#[derive(Shared)]
struct Item;

#[derive(Shared)]
enum Colour {
    Red,
}

#[derive(Shared)]
struct Wrong {
    right: Counter,
    text: String,
    flag: bool,
    float: f64,
    integer: u32,
    tuple: (u8, [u8; 2]),
    option: Option<String>,
    vector: Vec<Item>,
    list: List<String>,
    map: HashMap<String, Vec<u8>>,
    set: std::collections::HashSet<u8>,
    lattice: PnCounter<u8>,
    plain: Plain,
    register: Register<Plain>,
}

#[derive(Shared)]
struct Outer {
    rows: List<Wrong>,
}

fn main() {
    Document::<Outer>::default();
}
