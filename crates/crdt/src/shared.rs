//! The types that are edited in place. Each is a view of some nodes of a document's tree.

mod counter;
mod list;
mod map;
mod plain;
mod register;
mod set;
mod value;

pub use counter::Counter;
pub use list::{List, RowId};
pub use map::Map;
pub use register::Register;
pub use set::Set;

use crate::document::Visit;

/// A type that replicas edit in place: a [`Register`], [`Counter`], [`Set`], [`Map`] or [`List`],
/// or a struct of such types with `#[derive(Shared)]`.
///
/// ```
/// use delta_crdt::{List, Register, Shared};
///
/// #[derive(Shared)]
/// struct Shopping {
///     title: Register<String>,
///     items: List<Item>,
/// }
///
/// #[derive(Shared)]
/// struct Item {
///     text: Register<String>,
///     is_done: Register<bool>,
/// }
/// ```
///
/// A [`Document`](crate::document::Document) holds such a state, and finds the delta of each edit.
/// An edit is ordinary Rust: it may also assign, swap, take and clone any part of the state.
///
/// A field is stored under its name and its kind. So you can add, remove and reorder fields, and
/// rename types. A field that is new, renamed or of another kind starts empty. The values inside a
/// register and the keys of a set or map are stored by `postcard`, without names: their types must
/// stay as they are, except that an enum may get more variants at its end.
///
/// A row or a map's value takes along the fields that only another version of its type knows, when
/// it or its clone is inserted into a collection of the same type.
///
/// For serde, the five types are their plain values, without ids or history. So a struct that also
/// derives `Serialize` and `Deserialize` can be exported, and an edit can assign an import.
///
/// Implement this trait only with the derive.
#[diagnostic::on_unimplemented(
    message = "`{Self}` can't be part of a shared state",
    note = "use `Register<{Self}>` for a value that is replaced as a whole, or put `#[derive(Shared)]` on a struct"
)]
pub trait Shared: Sized {
    /// The value of an empty tree.
    #[doc(hidden)]
    fn empty() -> Self;

    /// Takes one step of a walk, or passes the walk on to each field.
    #[doc(hidden)]
    fn visit(&mut self, visit: Visit<'_>);
}
