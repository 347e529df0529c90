//! The types that are edited in place. Each is a view of some nodes of a document's tree.

mod counter;
mod list;
mod map;
mod plain;
mod register;
mod set;
mod value;

pub use counter::Counter;
pub use list::{List, ParseRowIdError, RowId};
pub use map::Map;
pub use register::Register;
pub use set::Set;

use crate::document::{Derived, Root, visit::Shared};

impl<T> Root for Register<T> {
    type Form = Derived;
}

impl Root for Counter {
    type Form = Derived;
}

impl<T> Root for Set<T> {
    type Form = Derived;
}

impl<K, V> Root for Map<K, V> {
    type Form = Derived;
}

impl<T> Root for List<T> {
    type Form = Derived;
}
