//! A value that is replaced as a whole.

use alloc::{boxed::Box, string::String, sync::Arc, vec::Vec};
use core::fmt::{self, Debug, Formatter};

use serde::{Serialize, de::DeserializeOwned};

use super::{Shared, value};
use crate::{
    document::{
        Visit,
        chunks::Chunks,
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
/// the same one, which need not be the later one. The others remain as [conflicts](Self::conflicts).
/// `T` needs `Default` and serde's traits.
///
/// Two registers are equal if their values and their conflicts are.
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
    /// The values that have lost and may be conflicts, the highest rank first. Only `PartialEq` can
    /// tell which of them are equal, because equal values can differ in their bytes.
    rivals: Box<[T]>,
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
        Self { value, rivals: Box::default(), source: Source::Set, unknown: Unknown::NONE }
    }

    /// Returns the value.
    pub fn get(&self) -> &T {
        &self.value
    }

    /// Returns the values that have lost to concurrent writes, in the same order on all replicas.
    ///
    /// Each value comes once, and none equals [the winner](Self::get). Any write ends all conflicts
    /// that its replica has seen, even a write of the winner's value.
    ///
    /// An undo or a restore writes a copy of an earlier value. A copy that loses is a conflict only
    /// if the winner is a copy too. So a write that was taken back leaves no conflict, and the undo
    /// of a write or a removal brings back the conflicts that it had ended.
    ///
    /// ```
    /// use delta_crdt::{Error, Register, document::Document};
    ///
    /// let mut ana = Document::<Register<String>>::default();
    /// let mut ben = Document::<Register<String>>::default();
    /// ana.edit(1, 1_000, |drink| Ok::<_, Error>(drink.set("tea".into())))?;
    /// ben.edit(2, 1_000, |drink| Ok::<_, Error>(drink.set("mate".into())))?;
    /// ana.merge(ben.tree(), 1_000)?;
    /// assert_eq!(ana.state().get(), "mate");
    /// assert!(ana.state().conflicts().eq(["tea"]));
    ///
    /// ana.edit(1, 1_000, |drink| Ok::<_, Error>(drink.set("tea and mate".into())))?;
    /// assert_eq!(ana.state().conflicts().count(), 0);
    /// # Ok::<(), Error>(())
    /// ```
    pub fn conflicts(&self) -> impl Iterator<Item = &T>
    where
        T: PartialEq,
    {
        self.rivals.iter().enumerate().filter_map(|(index, rival)| {
            let equals_winner = self.is_readable() && *rival == self.value;
            let is_repeated = self.rivals[..index].contains(rival);
            (!equals_winner && !is_repeated).then_some(rival)
        })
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
        self.rivals = Box::default();
        self.source = Source::Set;
    }

    /// Replaces the value, even if the stored one is not [readable](Self::is_readable).
    pub fn overwrite(&mut self, value: T) {
        self.set(value);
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

        if let Purpose::FindPartial(partial) = reader.purpose {
            if self.is_readable() && !value::is_whole(&self.value, winner) {
                partial.borrow_mut().insert(winner.clone());
            }
        } else if nodes.len() > 1 {
            self.read_losers(&nodes, winner, reader);
        } else if !self.rivals.is_empty() {
            self.rivals = Box::default();
        }
    }

    fn read_losers(&mut self, nodes: &[&Node], winner: &Node, reader: &Reader<'_>) {
        // One write has an instance in each insertion of its key, and only one of them is the original.
        let has_original_won = nodes.iter().any(|it| it.origin == winner.origin && !it.is_copy());
        let mut rivals = Vec::new();
        for node in losers(nodes, winner, self.is_readable()).iter() {
            match value::decode(node) {
                None => reader.report_unreadable(node),
                Some(_) if node.is_copy() && has_original_won => {}
                Some(value) => rivals.push(value),
            }
        }
        self.rivals = rivals.into();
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

/// The nodes that are worth decoding besides the winner, the highest rank first.
fn losers(nodes: &[&Node], winner: &Node, is_winner_readable: bool) -> Chunks<Node> {
    let mut losers = Chunks::<Node>::new();
    for &node in nodes {
        // Two replicas often write the same, as when both tick a box or restore one backup.
        let is_same = node.form == winner.form && node.value == winner.value;
        if !(is_same && is_winner_readable) {
            losers.insert(losers.seek(&|other| other.rank() > node.rank()), node.clone());
        }
    }
    losers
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
        // A view that compares two states must notice a conflict that has come or gone.
        self.value == other.value && self.conflicts().eq(other.conflicts())
    }
}

impl<T: Eq> Eq for Register<T> {}

impl<T: Debug> Debug for Register<T> {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        self.value.fmt(formatter)
    }
}
