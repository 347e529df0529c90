//! A walk over a typed state, which knows where in the tree each value belongs.

use alloc::{sync::Arc, vec::Vec};
use core::{
    any::type_name,
    cell::{Cell, RefCell},
    slice,
};

use super::{
    Tree,
    dots::{Dot, mix},
    nodes::{ByDot, ByParent, Node},
    reader::Reader,
    writer::{Edit, Writer},
};

/// A type that replicas edit in place: a [`Register`](crate::Register), [`Counter`](crate::Counter),
/// [`Set`](crate::Set), [`Map`](crate::Map) or [`List`](crate::List), or a struct of such types with
/// `#[derive(Shared)]`.
///
/// Requires the `shared` feature of `delta-crdt`.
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
/// rename types. A field that is new or of another kind starts empty. A renamed field keeps its data
/// if `#[shared(rename = "…")]` gives the name under which it is stored:
///
/// ```
/// # use delta_crdt::{Register, Shared};
/// #[derive(Shared)]
/// struct Item {
///     #[shared(rename = "text")]
///     label: Register<String>,
/// }
/// ```
///
/// The values inside a register and the keys of a set or map are stored as CBOR, with the names of
/// their fields and variants. So their types can change as serde allows: an enum can get variants,
/// a struct can get fields with `#[serde(default)]`, and an integer can get any type that holds its
/// value. A value that its type can't read is [kept](crate::Register::is_readable).
///
/// Values and keys that were written by release 0.1.14 or earlier have no names. They are read by
/// position until they are written again, so their types must stay as they are until then.
///
/// A row or a map's value takes along the fields that only another version of its type knows, when
/// it or its clone is inserted into a collection of the same type.
///
/// For serde, the five types are their plain values, without ids or history. So a struct that also
/// derives `Serialize` and `Deserialize` can be exported, and an edit can assign an import.
///
/// **An export is not a replica.** An import is a new edit that gives each row a new id, so a stored
/// [`RowId`](crate::RowId) no longer finds its row. A [backup](crate::document::Document::backup)
/// keeps the ids. To store a document, store its [tree](crate::document::Document::tree), and later
/// merge that tree into an empty document.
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

/// The most collections inside each other. It bounds the stack that a recursive type needs.
const MAX_DEPTH: u8 = 64;

/// The last part of a label, so that a field that changes its kind starts empty. These are stored.
#[derive(Clone, Copy)]
pub(crate) enum Kind {
    Register = 1,
    Counter = 2,
    Set = 3,
    Map = 4,
    List = 5,
    /// A whole label: the position to which a row was moved.
    Move = 6,
    /// A whole label: the document's note.
    Note = 7,
}

/// What the tree has in a row or key beyond the fields of its type. Each known field holds it, so it
/// goes wherever an edit takes the value.
#[derive(Clone, Default)]
pub(crate) struct Unknown(pub(super) Option<Arc<UnknownNodes>>);

pub(super) struct UnknownNodes {
    /// The row or key from which they were read, and the name of its type.
    pub(super) parent: Dot,
    pub(super) type_name: &'static str,
    pub(super) nodes: ByDot,
}

impl Unknown {
    pub(crate) const NONE: Self = Self(None);
}

/// What a walk does.
#[derive(Clone, Copy)]
pub(crate) enum Step<'a> {
    /// Prepares a value for a closure that may change it.
    Stamp(&'a Arc<Edit>),
    /// Finds the delta that makes the tree agree with a value.
    Write(&'a Writer<'a>),
    /// Makes a value agree with the tree.
    Read(&'a Reader<'a>),
    /// Hashes the fields of a type.
    Describe(&'a Shape),
    /// Shows the label and the kind of each field, without entering collections.
    Fields(&'a dyn Fn(u32, Kind, &mut Unknown)),
}

/// A walk that has arrived at one value.
#[derive(Clone, Copy)]
pub struct Visit<'a> {
    pub(crate) step: Step<'a>,
    /// The nodes of the enclosing row or key whose content shows, in ascending order. A key has one
    /// for each concurrent insertion, and a row has one for each concurrent restoration.
    pub(crate) parents: &'a [Dot],
    /// The dots by which the enclosing collection knows that row or key.
    ids: &'a [Dot],
    /// A hash of the names of the fields since the enclosing row or key.
    pub(crate) label: u32,
    depth: u8,
    /// Whether the value may differ from the tree in any part.
    pub(crate) is_whole: bool,
}

impl<'a> Visit<'a> {
    /// Goes on to the field with this hash of its name.
    #[must_use]
    #[expect(clippy::cast_possible_truncation, reason = "any 32 bits of a hash are a hash")]
    pub fn field(self, name: u64) -> Self {
        Self { label: mix(self.label.into(), name) as u32, ..self }
    }

    pub(crate) fn root(step: Step<'a>, is_whole: bool) -> Self {
        let root = slice::from_ref(&Dot::ROOT);
        Self { step, parents: root, ids: root, label: 0, depth: 0, is_whole }
    }

    pub(crate) fn kind(self, kind: Kind) -> Self {
        self.field(kind as u64)
    }

    /// Goes on to the value of a row or key.
    pub(crate) fn enter(self, ids: &'a [Dot], parents: &'a [Dot], is_whole: bool) -> Self {
        Self { step: self.step, parents, ids, label: 0, depth: self.depth + 1, is_whole }
    }

    pub(crate) fn is_too_deep(self) -> bool {
        self.depth >= MAX_DEPTH
    }

    /// A hash of where the value is.
    pub(crate) fn place(self) -> u64 {
        self.ids.iter().fold(self.label.into(), |hash, id| mix(hash, id.digest()))
    }

    /// The nodes of the value.
    pub(crate) fn nodes(self, index: &ByParent) -> Vec<&Node> {
        let mut nodes = Vec::with_capacity(self.parents.len());
        for &parent in self.parents {
            for node in index.field(parent, self.label) {
                nodes.push(node);
            }
        }
        nodes
    }

    /// The node with this dot, if it is one of the value's nodes.
    pub(crate) fn node(self, tree: &Tree, dot: Dot) -> Option<&Node> {
        tree.nodes().get(dot).filter(|node| self.owns(node))
    }

    /// Whether the node is one of the value's nodes.
    pub(crate) fn owns(self, node: &Node) -> bool {
        node.label == self.label && self.parents.binary_search(&node.parent).is_ok()
    }
}

/// The hash of a type's fields, while it is computed.
#[derive(Default)]
pub(crate) struct Shape {
    sum: Cell<u64>,
    /// The types of the rows that the walk is in. They only serve to notice a recursion.
    enclosing: RefCell<Vec<&'static str>>,
}

impl Shape {
    pub(crate) fn hash(&self) -> u64 {
        self.sum.get()
    }

    pub(crate) fn add(&self, visit: Visit<'_>) {
        self.sum.set(self.sum.get().wrapping_add(mix(0, visit.label.into())));
    }

    /// Adds a collection and the fields of its values.
    pub(crate) fn add_collection<T: Shared>(&self, visit: Visit<'_>) {
        self.add(visit);
        if !self.enclosing.borrow().contains(&type_name::<T>()) {
            self.enclosing.borrow_mut().push(type_name::<T>());
            T::empty().visit(visit);
            self.enclosing.borrow_mut().pop();
        }
    }
}
