//! A replica of a [`Shared`] type, which is edited in place.
//!
//! Requires the `shared` feature of `delta-crdt`.
//!
//! ```
//! use delta_crdt::{Error, List, Register, Shared, document::Document};
//!
//! #[derive(Shared)]
//! struct Shopping {
//!     items: List<Register<String>>,
//! }
//!
//! const LIMIT: usize = 1 << 20;
//! let mut ana = Document::<Shopping>::default();
//! let mut ben = Document::<Shopping>::default();
//!
//! // An edit returns its delta. Each replica needs a writer id of its own: Ana has 1, and Ben 2.
//! let (tea, delta) = ana.edit(1, LIMIT, |list| Ok::<_, Error>(list.items.push("tea".into())))?;
//! ben.merge(&delta, LIMIT)?;
//! assert_eq!(ben.state().items[tea].get(), "tea");
//!
//! // The delta of this removal is lost. Ana's summary tells Ben what she lacks.
//! ben.edit(2, LIMIT, |list| Ok::<_, Error>(list.items.remove(tea)))?;
//! ana.merge(&ben.tree().delta_since(&ana.tree().summary()), LIMIT)?;
//! assert!(ana.state().items.is_empty());
//! # Ok::<(), Error>(())
//! ```

mod backup;
pub(crate) mod chunks;
pub(crate) mod comparison;
mod copy;
pub(crate) mod dots;
mod history;
pub(crate) mod marks;
pub(crate) mod nodes;
pub(crate) mod position;
pub(crate) mod reader;
mod restore;
mod root;
mod tree;
pub(crate) mod unknown;
pub(crate) mod varint;
pub(crate) mod visit;
pub(crate) mod writer;

use alloc::{sync::Arc, vec::Vec};
use core::cell::RefCell;

#[doc(hidden)]
pub use root::{Derived, Plain, Root};
pub use tree::{Summary, Tree};
#[doc(hidden)]
pub use visit::Visit;

use self::{
    backup::Backup,
    dots::Dot,
    history::{Direction, Group, History, Record},
    nodes::{ByDot, ByParent, Form},
    reader::{Purpose, Reader, Scope},
    restore::ReadAsState,
    tree::Diff,
    visit::{Kind, Shape, Shared, Step},
    writer::{Edit, Intent, Writer},
};
use crate::{error::Error, lattice::Lattice};

/// A replica of a `T`: a [`Tree`], and the `T` that the tree stands for.
///
/// Requires the `shared` feature of `delta-crdt`.
///
/// The `T` depends on the tree alone. What `T` has no field for stays in the tree and is passed
/// on, so replicas with different versions of `T` can work together. To store a document, store
/// its tree, and later merge the tree into an empty document.
#[derive(Clone, Debug)]
pub struct Document<T> {
    state: T,
    untyped: Untyped,
}

/// The part of a document that does not depend on its type.
#[derive(Clone, Debug, Default)]
struct Untyped {
    tree: Tree,
    unreadable: RefCell<ByDot>,
    /// The first dot that the last edit did not hand out. With it, the id of a row that a failed
    /// edit pushed never names another row.
    unspent: Dot,
    /// Whose runs of rows an edit continues, if not those of its writer.
    author: Option<u64>,
    is_outdated: bool,
    id: Option<backup::Id>,
    history: History,
    /// The shares of counters that [`Document::edit_without_undo`] has written.
    unrecorded_shares: ByDot,
}

/// Visits the state. Behind this type, the code of a document exists once for all types.
type View<'a> = &'a mut dyn FnMut(Visit<'_>);

impl<T: Shared> Document<T> {
    /// Returns the state.
    pub fn state(&self) -> &T {
        &self.state
    }

    /// Returns the state in the form that is sent and stored.
    pub fn tree(&self) -> &Tree {
        &self.untyped.tree
    }

    /// Merges a delta or a whole state. If anything was new, returns a delta to forward to others.
    ///
    /// That delta is usually only the new part. It is the whole tree if the tree has less than half
    /// the [size](Tree::size) of that part, as it can after a much-edited list was cleared. The same
    /// holds for the deltas of edits, undos and redos.
    ///
    /// Forward the results in order, or a register may be empty at the receiver until the earlier
    /// ones arrive.
    ///
    /// Concurrent edits that each keep a limit can exceed it together. So give merges a higher
    /// limit than edits.
    ///
    /// # Errors
    /// [`Error::TooLarge`] if the tree's [size](Tree::size) would grow beyond `limit`.
    pub fn merge(&mut self, delta: &Tree, limit: usize) -> Result<Option<Tree>, Error> {
        self.untyped.merge(delta, limit, &mut |visit| self.state.visit(visit))
    }

    /// Lets a closure change the state, and returns the closure's result with the delta.
    ///
    /// A `writer` id belongs to one replica that never forgets its writes. A replica that starts
    /// from a stored tree should take a new id. If two writes ever get the same number of one
    /// writer, a merge of both drops both.
    ///
    /// # Errors
    /// After any error, nothing has changed. Besides the closure's own errors, there are:
    ///
    /// - [`Error::TooLarge`] if the edit adds more than it removes, and the tree's
    ///   [size](Tree::size) would exceed `limit`; or if it nests more than 64 collections.
    /// - [`Error::Gone`] if the closure indexed a list with a row that is not there.
    /// - [`Error::Encoding`] if a value or key can't be encoded and decoded again.
    /// - [`Error::Unreadable`] if the edit would replace a value that its register
    ///   [can't read](crate::Register::is_readable), also by inserting its key again.
    /// - [`Error::Overflow`] if the writer's share of a counter leaves the range of `i64`, or the
    ///   writer has used up its 2³² writes (2³¹ for writer 0).
    pub fn edit<R, E: From<Error>>(
        &mut self,
        writer: u64,
        limit: usize,
        edit: impl FnOnce(&mut T) -> Result<R, E>,
    ) -> Result<(R, Tree), E> {
        self.untyped.history.end_group();
        self.amend(writer, limit, edit)
    }

    /// As [`edit`](Self::edit), but joins the last edit, so that one [undo](Self::undo) takes both back.
    ///
    /// Begin a drag or a typed sentence with `edit`, even one that changes nothing, and continue it
    /// with `amend`. After an undo, a redo or a restore, this begins a new step.
    ///
    /// # Errors
    /// As for [`edit`](Self::edit).
    pub fn amend<R, E: From<Error>>(
        &mut self,
        writer: u64,
        limit: usize,
        edit: impl FnOnce(&mut T) -> Result<R, E>,
    ) -> Result<(R, Tree), E> {
        self.write(writer, limit, true, edit)
    }

    /// As [`edit`](Self::edit), for a change that the program makes on its own, such as a clean-up.
    ///
    /// This edit is no step, so no [undo](Self::undo) takes it back. It does not end the step that
    /// [`amend`](Self::amend) continues, and what could be redone still can.
    ///
    /// What it writes into a new row or key goes with the undo of that row or key, and returns with
    /// the redo. But if it has replaced a write of another replica, it keeps the row like that write.
    ///
    /// # Errors
    /// As for [`edit`](Self::edit).
    pub fn edit_without_undo<R, E: From<Error>>(
        &mut self,
        writer: u64,
        limit: usize,
        edit: impl FnOnce(&mut T) -> Result<R, E>,
    ) -> Result<(R, Tree), E> {
        self.write(writer, limit, false, edit)
    }

    /// Takes back the last edit of this document, and returns the delta of that, if there was an edit.
    ///
    /// An undo takes back only what is left of that one edit, so its delta can be empty.
    ///
    /// - What others have written stays. A restored value never wins over a write that has
    ///   replaced it, even if that write has not arrived here yet.
    /// - A new row into which others have written stays as it is. So does a new key, except that
    ///   its counters and collections lose what the edit had added to them.
    /// - Such a row also stays if an [amendment](Self::amend) has replaced their writes, which return.
    /// - A removed row returns to its place with its id and all its fields.
    /// - What several replicas restore shows once.
    ///
    /// The undo of a new row or key is a removal, so it wins over edits that have not arrived yet.
    /// And a removed row returns without the edits that had not arrived when it was removed.
    ///
    /// A document remembers its last edit, and up to 1,000 edits within 4 MiB of memory. They are
    /// not part of its tree.
    ///
    /// # Errors
    /// [`Error::TooLarge`] or [`Error::Overflow`], as for an [edit](Self::edit). The state is then
    /// unchanged, and you can try again.
    pub fn undo(&mut self, writer: u64, limit: usize) -> Result<Option<Tree>, Error> {
        self.untyped.revert(Direction::Undo, writer, limit, &mut |visit| self.state.visit(visit))
    }

    /// Takes back the last [undo](Self::undo) by the same rules, unless an edit has followed it.
    ///
    /// # Errors
    /// As for [`undo`](Self::undo).
    pub fn redo(&mut self, writer: u64, limit: usize) -> Result<Option<Tree>, Error> {
        self.untyped.revert(Direction::Redo, writer, limit, &mut |visit| self.state.visit(visit))
    }

    /// Names the document in its [backups](Self::backup), so that it can tell them from others.
    ///
    /// Give all replicas of a document the same id, and give that id to no other document.
    pub fn set_id(&mut self, id: [u8; 16]) {
        self.untyped.id = Some(id);
    }

    /// Returns the whole state as bytes, from which [`restore`](Self::restore) brings it back.
    ///
    /// Unlike an export through serde, a backup has the ids of the rows, and all that `T` can't read
    /// or has no field for. Later versions of `T` can restore it.
    pub fn backup(&self) -> Vec<u8> {
        backup::encode(self.untyped.id, &self.untyped.tree)
    }

    /// Replaces the state with a [backup](Self::backup) of any document, and returns the delta.
    ///
    /// This is an edit, so it removes only what this replica has seen, and concurrent additions to a
    /// counter count on top of it. It is one step to undo, even if it changes nothing. Rows keep
    /// their ids.
    ///
    /// Replicas that restore one backup at the same time each write its rows. The rows then show
    /// once, but take their space several times. A restore into a new document writes each row once.
    /// Of a register it copies only the winner, and not the [conflicts](crate::Register::conflicts).
    /// A key that several replicas have inserted at once keeps the winner of each insertion.
    ///
    /// A backup with this document's [id](Self::set_id) is first merged, like the state of any
    /// replica, and an undo does not take that merge back. Any other backup is copied, so its rows
    /// return even if a replica has removed them without this one knowing.
    ///
    /// # Errors
    /// [`Error::InvalidBackup`] if the bytes are damaged, or have data but none in a field of `T`.
    /// [`Error::TooLarge`] or [`Error::Overflow`], as for an [edit](Self::edit). The state is then
    /// unchanged.
    pub fn restore(&mut self, writer: u64, limit: usize, backup: &[u8]) -> Result<Tree, Error> {
        let backup = backup::decode(backup, &unknown::labels::<T>()).ok_or(Error::InvalidBackup)?;
        let delta = self.untyped.restore(&backup, writer, limit, restore::read_as::<T>)?;
        self.untyped.read(Scope::All, &mut |visit| self.state.visit(visit));
        Ok(delta)
    }

    /// Returns whether the document remembers an edit. Others may have replaced that edit since.
    pub fn can_undo(&self) -> bool {
        self.untyped.history.last(Direction::Undo).is_some()
    }

    /// Returns whether the document remembers an undo that no edit has followed.
    pub fn can_redo(&self) -> bool {
        self.untyped.history.last(Direction::Redo).is_some()
    }

    /// Forgets all that could be undone or redone.
    pub fn clear_history(&mut self) {
        self.untyped.history = History::default();
    }

    /// Returns whether a field of `T` holds a value or key that is not of the field's type.
    ///
    /// Such a value stays in the tree. The state shows the default in its place, or leaves it out.
    pub fn has_unreadable(&self) -> bool {
        self.untyped.unreadable.borrow().len() > 0
    }

    /// Names who edits, so that a run of rows goes on after a restart with a new writer id.
    #[doc(hidden)]
    pub fn set_author(&mut self, author: u64) {
        self.untyped.author = Some(author);
    }

    /// Says that the fields which `T` lacks may be those of a later version, and not dropped ones.
    /// From now on, an edit that could lose them fails with [`Error::Outdated`].
    #[doc(hidden)]
    pub fn mark_outdated(&mut self) {
        self.untyped.is_outdated = true;
    }

    /// A hash of the names and kinds of `T`'s fields, whatever their order and their types' names.
    #[doc(hidden)]
    pub fn fingerprint() -> u64 {
        let shape = Shape::default();
        T::empty().visit(Visit::root(Step::Describe(&shape), true));
        shape.hash()
    }

    /// The concurrent values of a register outside `T`.
    #[doc(hidden)]
    pub fn notes(&self) -> impl Iterator<Item = &[u8]> {
        self.untyped.tree.children().field(Dot::ROOT, Kind::Note as u32).map(|node| &*node.value)
    }

    /// Replaces the note, and returns the delta, which is empty if the writer has no number left.
    #[doc(hidden)]
    pub fn set_note(&mut self, writer: u64, bytes: &[u8]) -> Tree {
        let edit = self.untyped.begin(writer);
        let writer = Writer::new(&self.untyped.tree, &edit);
        writer.assign(&[Dot::ROOT], Kind::Note as u32, Form::Value, bytes);
        let Ok((delta, _)) = writer.finish() else { return Tree::default() };
        self.untyped.tree.absorb(&delta).unwrap_or_default()
    }

    fn write<R, E: From<Error>>(
        &mut self,
        writer: u64,
        limit: usize,
        is_recorded: bool,
        edit: impl FnOnce(&mut T) -> Result<R, E>,
    ) -> Result<(R, Tree), E> {
        let open = OpenEdit { edit: self.untyped.begin(writer), document: self };
        let Self { state, untyped } = &mut *open.document;
        state.visit(Visit::root(Step::Stamp(&open.edit), false));
        let result = edit(state)?;

        let mut writer = Writer::new(&untyped.tree, &open.edit);
        writer.is_outdated = untyped.is_outdated;
        writer.has_unreadable = untyped.unreadable.borrow().len() > 0;
        writer.is_recorded = is_recorded;
        writer.unrecorded_shares = Some(&untyped.unrecorded_shares);
        state.visit(Visit::root(Step::Write(&writer), false));
        unknown::write(state, &[Dot::ROOT], &writer);
        let (delta, intent) = writer.finish()?;
        Ok((result, untyped.commit(&delta, intent, limit, is_recorded)?))
    }
}

impl<T: Shared> Default for Document<T> {
    fn default() -> Self {
        Self { state: T::empty(), untyped: Untyped::default() }
    }
}

/// Makes the state agree with the tree again when an edit ends, even by an error or a panic.
struct OpenEdit<'a, T: Shared> {
    document: &'a mut Document<T>,
    edit: Arc<Edit>,
}

impl<T: Shared> Drop for OpenEdit<'_, T> {
    fn drop(&mut self) {
        let Document { state, untyped } = &mut *self.document;
        untyped.unspent = self.edit.close();
        untyped.read(Scope::Edited(&self.edit), &mut |visit| state.visit(visit));
        unknown::detach(state);
    }
}

impl Untyped {
    fn merge(&mut self, delta: &Tree, limit: usize, view: View<'_>) -> Result<Option<Tree>, Error> {
        let before = self.tree.size();
        let diff = self.tree.apply(delta);
        let news = self.accept(&diff, self.tree.size() <= limit.max(before))?;
        if diff.added.len() > self.tree.nodes().len() / 2 {
            self.read(Scope::All, view);
        } else if diff.is_news() {
            self.read(Scope::Changed(&self.paths_to(&diff)), view);
        }
        Ok(diff.is_news().then_some(news))
    }

    fn begin(&self, writer: u64) -> Arc<Edit> {
        let unspent = if self.unspent.writer == writer { self.unspent.number } else { 0 };
        let next = self.tree.next_number(writer).max(unspent);
        Edit::new(writer, self.author.unwrap_or(writer), next)
    }

    fn commit(
        &mut self,
        delta: &Tree,
        intent: Intent,
        limit: usize,
        is_recorded: bool,
    ) -> Result<Tree, Error> {
        let before = self.tree.node_bytes();
        let diff = self.tree.apply(delta);
        let news = self.accept_own(&diff, limit, before)?;
        if !is_recorded {
            self.history.stepless.add(&diff);
            for share in diff.added.into_iter().filter(|node| node.form == Form::Share) {
                self.unrecorded_shares.insert(share);
            }
        } else if diff.is_news() {
            self.history.record_edit(diff, intent, &self.tree);
        }
        Ok(news)
    }

    fn restore(
        &mut self,
        backup: &Backup,
        writer: u64,
        limit: usize,
        read_as_state: ReadAsState,
    ) -> Result<Tree, Error> {
        let before = self.tree.node_bytes();
        // The writes of this document's own backup are its history. As copies, they would outlast
        // the removals that other replicas have made since.
        let is_own = backup.id.is_some() && backup.id == self.id;
        let merged = if is_own { self.tree.apply(&backup.tree) } else { Diff::default() };
        let mut news = self.tree.news(&merged);

        let restored = self.write_restore(&backup.tree, writer, read_as_state);
        let applied = restored.and_then(|(delta, intent)| {
            let diff = self.tree.apply(&delta);
            news.merge(&self.accept_own(&diff, limit, before)?);
            self.history.record_alone(Record::of_restore(diff, intent, &self.tree, limit));
            Ok(news)
        });
        if applied.is_ok() {
            self.forget_removed(&merged);
        } else {
            self.tree.undo(&merged);
        }
        applied
    }

    fn write_restore(
        &self,
        backup: &Tree,
        writer: u64,
        read_as_state: ReadAsState,
    ) -> Result<(Tree, Intent), Error> {
        // The backup may have writes of the same writer, and their dots must stay unique.
        let next = self.begin(writer).close().number.max(backup.next_number(writer));
        let edit = Edit::new(writer, writer, next);
        let mut writer = Writer::new(&self.tree, &edit);
        writer.copied_clock = backup.nodes().iter().map(|node| node.clock).max().unwrap_or(0);
        restore::write(backup, &writer, read_as_state);
        writer.finish()
    }

    /// Takes back the last group of the history, either whole or not at all.
    fn revert(
        &mut self,
        direction: Direction,
        writer: u64,
        limit: usize,
        view: View<'_>,
    ) -> Result<Option<Tree>, Error> {
        let Some(group) = self.history.last(direction) else { return Ok(None) };
        let limit = group.limit(limit);
        let before = self.tree.node_bytes();
        let mut whole = Diff::default();
        let mut inverse = Group::default();
        for record in group.records() {
            let edit = self.begin(writer);
            let writer = Writer::new(&self.tree, &edit);
            record.revert(&writer, &self.history.stepless, limit);
            let diff = match writer.finish() {
                Ok((delta, _)) => self.tree.apply(&delta),
                Err(error) => {
                    self.tree.undo(&whole);
                    return Err(error);
                }
            };
            // A reversal without an effect leaves nothing to take back.
            if diff.is_news() {
                whole.extend(&diff);
                inverse.push(record.inverse(diff, &self.tree));
            }
        }

        let news = self.accept_own(&whole, limit, before)?;
        self.read(Scope::Changed(&self.paths_to(&whole)), view);
        self.history.record_reversal(direction, inverse);
        Ok(Some(news))
    }

    /// A change beyond the limit is allowed if the nodes take no more bytes than they did `before`.
    fn accept_own(&mut self, diff: &Diff, limit: usize, before: usize) -> Result<Tree, Error> {
        let fits = self.tree.size() <= limit || self.tree.node_bytes() <= before;
        self.accept(diff, fits)
    }

    /// Returns the delta of a change that fits, and takes back one that does not.
    fn accept(&mut self, diff: &Diff, fits: bool) -> Result<Tree, Error> {
        if !fits {
            self.tree.undo(diff);
            return Err(Error::TooLarge);
        }
        self.forget_removed(diff);
        Ok(self.tree.news(diff))
    }

    fn forget_removed(&mut self, diff: &Diff) {
        for node in &diff.removed {
            self.unreadable.get_mut().remove(node.dot);
            self.unrecorded_shares.remove(node.dot);
        }
    }

    /// The nodes that came or went, and all nodes above them.
    fn paths_to(&self, diff: &Diff) -> ByParent {
        let mut paths = ByParent::default();
        for nodes in [&diff.added, &diff.removed] {
            for node in nodes {
                let mut next = Some(node);
                while let Some(node) = next.filter(|node| paths.insert(node)) {
                    next = self.tree.nodes().get(node.parent);
                }
            }
        }
        paths
    }

    fn read(&self, scope: Scope<'_>, view: View<'_>) {
        let reader = Reader {
            tree: &self.tree,
            scope,
            unreadable: &self.unreadable,
            purpose: Purpose::Show,
        };
        view(Visit::root(Step::Read(&reader), matches!(scope, Scope::All)));
    }
}
