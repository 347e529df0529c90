//! A value that is replaced as a whole.

use alloc::{string::String, sync::Arc};
use core::fmt::{self, Debug, Formatter};

use serde::{Serialize, de::DeserializeOwned};

use super::{Shared, value};
use crate::{
    document::{
        Visit,
        nodes::{Form, Node},
        reader::{Purpose, Reader},
        visit::{Kind, Step, Unknown},
        writer::Writer,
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
    /// From these bytes of a node. If they are not readable, the value is the default.
    Node { form: Form, bytes: Arc<[u8]>, is_readable: bool },
    /// From [`Register::new`] or [`Register::set`].
    Set,
    /// From [`Register::overwrite`].
    Overwritten,
}

impl<T> Register<T> {
    /// Creates a register with a value.
    pub fn new(value: T) -> Self {
        Self { value, source: Source::Set, unknown: Unknown::NONE }
    }

    /// Returns the value.
    pub fn get(&self) -> &T {
        &self.value
    }

    /// Returns false if the stored value is not a `T`, because another version of `T` wrote it.
    ///
    /// The register then shows `T::default()`, and keeps the stored value for a type that can read
    /// it. Serializing the register fails, and so does an edit that sets it or assigns to it.
    pub fn is_readable(&self) -> bool {
        !matches!(self.source, Source::Node { is_readable: false, .. })
    }

    /// Replaces the value. If the stored value is not [readable](Self::is_readable), the edit fails
    /// with [`Error::Unreadable`].
    pub fn set(&mut self, value: T) {
        self.value = value;
        self.source = Source::Set;
    }

    /// Replaces the value, even if the stored one is not [readable](Self::is_readable).
    pub fn overwrite(&mut self, value: T) {
        self.value = value;
        self.source = Source::Overwritten;
    }
}

impl<T: Default + Serialize + DeserializeOwned> Register<T> {
    fn read(&mut self, visit: Visit<'_>, reader: &Reader<'_>) {
        let nodes = visit.nodes(reader.tree.children());
        let Some(winner) = winner(&nodes) else {
            *self = Self::default();
            return;
        };
        if let Purpose::FindPartial(partial) = reader.purpose {
            if value::decode::<T>(winner).is_some_and(|it| !value::is_whole(&it, winner)) {
                partial.borrow_mut().insert(winner.clone());
            }
        } else {
            for node in &nodes {
                if node.dot != winner.dot && value::decode::<T>(node).is_none() {
                    reader.report_unreadable(node);
                }
            }
        }

        let is_current = matches!(
            &self.source,
            Source::Node { bytes, .. } if Arc::ptr_eq(bytes, &winner.value)
        );
        if !is_current {
            let value = value::decode(winner);
            let bytes = Arc::clone(&winner.value);
            self.source = Source::Node { form: winner.form, bytes, is_readable: value.is_some() };
            self.value = value.unwrap_or_default();
        }
        if !self.is_readable() {
            reader.report_unreadable(winner);
        }
    }

    fn write(&self, visit: Visit<'_>, writer: &Writer<'_>) {
        let encoded;
        let stored = match &self.source {
            Source::Unset => None,
            Source::Node { form, bytes, .. } => Some((*form, &**bytes)),
            Source::Set | Source::Overwritten => {
                let Some(bytes) = value::encode(&self.value) else {
                    return writer.fail(Error::Encoding);
                };
                encoded = bytes;
                Some((Form::Value, &*encoded))
            }
        };
        let is_new = matches!(self.source, Source::Set | Source::Overwritten);
        let Some(replaced) = write(visit, writer, stored, is_new) else { return };
        if matches!(self.source, Source::Overwritten) {
            return;
        }

        // The new value may be a changed copy of what the register showed, and lack the rest.
        match value::decode::<T>(replaced) {
            None => writer.fail(Error::Unreadable),
            Some(shown) if writer.is_outdated && !value::is_whole(&shown, replaced) => {
                writer.fail(Error::Outdated);
            }
            Some(_) => {}
        }
    }
}

fn winner<'a>(nodes: &[&'a Node]) -> Option<&'a Node> {
    nodes.iter().copied().max_by_key(|node| node.rank())
}

/// Writes the bytes unless the tree has them. A value that is new also replaces the losers of
/// concurrent writes. Returns the former winner if it was replaced with something else.
fn write<'a>(
    visit: Visit<'_>,
    writer: &Writer<'a>,
    stored: Option<(Form, &[u8])>,
    is_new: bool,
) -> Option<&'a Node> {
    let nodes = visit.nodes(writer.tree.children());
    let winner = winner(&nodes);
    let Some((form, bytes)) = stored else {
        for node in &nodes {
            writer.remove(node.dot);
        }
        return winner;
    };

    let is_same = |node: &Node| {
        node.form == form && (core::ptr::eq(&*node.value, bytes) || *node.value == *bytes)
    };
    let is_shown = winner.is_some_and(is_same);
    if !is_shown || (is_new && !nodes.iter().all(|node| is_same(node))) {
        writer.assign(visit.parents, visit.label, form, bytes);
    }
    winner.filter(|_| !is_shown)
}

impl<T: Default + Serialize + DeserializeOwned> Shared for Register<T> {
    fn empty() -> Self {
        Self::default()
    }

    fn visit(&mut self, visit: Visit<'_>) {
        let visit = visit.kind(Kind::Register);
        match visit.step {
            Step::Stamp(_) => {}
            Step::Write(writer) => self.write(visit, writer),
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
