//! A value that is replaced as a whole.

use alloc::{string::String, sync::Arc};
use core::fmt::{self, Debug, Formatter};

use serde::{Serialize, de::DeserializeOwned};

use super::{Shared, value};
use crate::{
    document::{
        Visit,
        reader::Reader,
        visit::{Kind, Step, Unknown},
        writer::{Role, Writer},
    },
    error::Error,
};

/// A value that is replaced as a whole. It is `T::default()` until somebody sets it.
///
/// Requires the `shared` feature of `delta-crdt`.
///
/// A write replaces every value that its replica has seen. Of concurrent writes, all replicas pick
/// the same one, which need not be the later one. `T` needs `Default` and serde's traits.
///
/// ```
/// use delta_crdt::Register;
///
/// // What changes together belongs into one register.
/// let mut corner = Register::new((0, 0));
/// corner.set((3, 4));
/// assert_eq!(*corner.get(), (3, 4));
/// ```
#[derive(Clone, Default)]
pub struct Register<T> {
    value: T,
    source: Source,
    unknown: Unknown,
}

/// Where the value of a register comes from.
#[derive(Clone, Default)]
enum Source {
    #[default]
    Unset,
    /// From these bytes of a node. If they are not a `T`, the value is the default.
    Node(Arc<[u8]>),
    Application,
}

impl<T> Register<T> {
    /// Creates a register with a value.
    pub fn new(value: T) -> Self {
        Self { value, source: Source::Application, unknown: Unknown::NONE }
    }

    /// Returns the value.
    pub fn get(&self) -> &T {
        &self.value
    }

    /// Replaces the value.
    pub fn set(&mut self, value: T) {
        self.value = value;
        self.source = Source::Application;
    }
}

impl<T: Default + Serialize + DeserializeOwned> Register<T> {
    fn read(&mut self, visit: Visit<'_>, reader: &Reader<'_>) {
        let nodes = visit.nodes(reader.tree.children());
        let Some(winner) = nodes.iter().max_by_key(|node| node.dot) else {
            *self = Self::default();
            return;
        };
        for node in &nodes {
            if matches!(&self.source, Source::Node(bytes) if Arc::ptr_eq(bytes, &node.value))
                && node.dot == winner.dot
            {
                continue;
            }
            let value = value::decode(&node.value);
            if value.is_none() {
                reader.report_unreadable(node);
            }
            if node.dot == winner.dot {
                self.value = value.unwrap_or_default();
                self.source = Source::Node(Arc::clone(&node.value));
            }
        }
    }
}

/// Writes the bytes unless the tree has them. A value that is new also replaces the losers of
/// concurrent writes.
fn write(visit: Visit<'_>, writer: &Writer<'_>, bytes: Option<&[u8]>, is_new: bool) {
    writer.declare(visit.label, Role::Value);
    let nodes = visit.nodes(writer.tree.children());
    let winner = nodes.iter().max_by_key(|node| node.dot).map(|node| &node.value);
    let is_shown = match (winner, bytes) {
        (Some(winner), Some(bytes)) => core::ptr::eq(&**winner, bytes) || **winner == *bytes,
        (winner, bytes) => winner.is_none() && bytes.is_none(),
    };
    if !is_shown || (is_new && nodes.iter().any(|node| Some(&node.value) != winner)) {
        writer.assign(visit.parents, visit.label, bytes);
    }
}

impl<T: Default + Serialize + DeserializeOwned> Shared for Register<T> {
    fn empty() -> Self {
        Self::default()
    }

    fn visit(&mut self, visit: Visit<'_>) {
        let visit = visit.kind(Kind::Register);
        match visit.step {
            Step::Stamp(_) => {}
            Step::Write(writer) => match &self.source {
                Source::Unset => write(visit, writer, None, false),
                Source::Node(bytes) => write(visit, writer, Some(bytes), false),
                Source::Application => match value::encode(&self.value) {
                    Some(bytes) => write(visit, writer, Some(&bytes), true),
                    None => writer.fail(Error::Encoding),
                },
            },
            Step::Read(reader) => self.read(visit, reader),
            Step::Fields(show) => show(visit.label, Kind::Register, &mut self.unknown),
            Step::Describe(shape) => shape.add(visit),
        }
    }
}

impl<T> From<T> for Register<T> {
    fn from(value: T) -> Self {
        Self::new(value)
    }
}

impl From<&str> for Register<String> {
    fn from(text: &str) -> Self {
        Self::new(text.into())
    }
}

impl<T: PartialEq> PartialEq for Register<T> {
    fn eq(&self, other: &Self) -> bool {
        self.value == other.value
    }
}

impl<T: Eq> Eq for Register<T> {}

impl<T: Debug> Debug for Register<T> {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        self.value.fmt(formatter)
    }
}
