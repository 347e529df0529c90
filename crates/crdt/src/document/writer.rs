//! What the types need to turn their changes into a delta.

use alloc::{sync::Arc, vec::Vec};
use core::cell::{Cell, RefCell};
use core::sync::atomic::{AtomicBool, AtomicU32, Ordering::Relaxed};

use super::{
    Tree,
    dots::{Dot, Span},
    nodes::{ByDot, Form, Node},
};
use crate::error::Error;

/// One edit. Its address is its identity, and it hands out the dots.
pub(crate) struct Edit {
    writer: u64,
    /// Whose runs of rows the edit continues.
    pub(crate) author: u64,
    /// `u32::MAX` when the edit has ended, or the writer has no number left.
    next: AtomicU32,
    has_missed_row: AtomicBool,
}

impl Edit {
    pub(crate) fn new(writer: u64, author: u64, next: u32) -> Arc<Self> {
        Arc::new(Self { writer, author, next: next.into(), has_missed_row: false.into() })
    }

    pub(crate) fn allocate(&self) -> Option<Dot> {
        let number = self.next.fetch_update(Relaxed, Relaxed, |next| next.checked_add(1)).ok()?;
        Some(Dot { writer: self.writer, number })
    }

    /// The first dot that was not handed out.
    pub(crate) fn unspent(&self) -> Dot {
        Dot { writer: self.writer, number: self.next.load(Relaxed) }
    }

    /// Ends the edit, and returns the first dot that it did not hand out.
    pub(crate) fn close(&self) -> Dot {
        Dot { writer: self.writer, number: self.next.swap(u32::MAX, Relaxed) }
    }

    /// Makes the edit fail with `Error::Gone`. Returns false if the edit has ended.
    pub(crate) fn report_missed_row(&self) -> bool {
        self.has_missed_row.store(true, Relaxed);
        self.unspent().number < u32::MAX
    }
}

/// What an undo must know of an edit, and can't see in its delta.
#[derive(Default)]
pub(crate) struct Intent {
    pub(super) replacements: Vec<Replacement>,
    /// Removed nodes that are to return in another shape than they had.
    pub(super) returning: ByDot,
}

/// The origins of a write and of the one that took its place.
#[derive(Clone, Copy, Debug)]
pub(super) struct Replacement {
    pub(super) old: Dot,
    pub(super) new: Dot,
}

/// Collects the delta of an edit. The tree stays as it was before the edit.
pub(crate) struct Writer<'a> {
    pub(crate) tree: &'a Tree,
    pub(crate) edit: &'a Arc<Edit>,
    /// Whether the edit must not lose [unknown](super::unknown) nodes.
    pub(crate) is_outdated: bool,
    /// Whether the tree has a node that the state can't read.
    pub(crate) has_unreadable: bool,
    /// Whether the history records the edit.
    pub(super) is_recorded: bool,
    /// The shares of counters that this document has written without recording that.
    pub(super) unrecorded_shares: Option<&'a ByDot>,
    /// The highest clock of the nodes that the edit copies from another tree.
    pub(super) copied_clock: u32,
    /// The unknown nodes below the rows and keys that the edit removes, and those that it copies.
    pub(super) unknown_removed: RefCell<ByDot>,
    pub(super) unknown_copied: RefCell<ByDot>,
    delta: RefCell<Tree>,
    intent: RefCell<Intent>,
    error: Cell<Option<Error>>,
}

impl<'a> Writer<'a> {
    pub(crate) fn new(tree: &'a Tree, edit: &'a Arc<Edit>) -> Self {
        let error = Cell::new(edit.has_missed_row.load(Relaxed).then_some(Error::Gone));
        Self {
            tree,
            edit,
            is_outdated: false,
            has_unreadable: false,
            is_recorded: true,
            unrecorded_shares: None,
            copied_clock: 0,
            unknown_removed: RefCell::default(),
            unknown_copied: RefCell::default(),
            delta: RefCell::default(),
            intent: RefCell::default(),
            error,
        }
    }

    /// Makes the edit fail. The first error counts.
    pub(crate) fn fail(&self, error: Error) {
        self.error.set(self.error.get().or(Some(error)));
    }

    pub(crate) fn allocate(&self) -> Dot {
        self.edit.allocate().unwrap_or_else(|| {
            self.fail(Error::Overflow);
            self.edit.unspent()
        })
    }

    pub(crate) fn add(&self, node: Node) {
        self.delta.borrow_mut().push(node);
    }

    pub(crate) fn remove(&self, dot: Dot) {
        self.delta.borrow_mut().see(Span::of(dot));
    }

    /// Removes a node in favour of the write `new`. An undo restores the node only if `new` still
    /// stands.
    pub(crate) fn replace(&self, old: &Node, new: Dot) {
        self.remove(old.dot);
        self.intent.borrow_mut().replacements.push(Replacement { old: old.origin, new });
    }

    /// Says what an undo restores in place of the removed node with the same dot.
    pub(crate) fn restore_as(&self, node: Node) {
        self.intent.borrow_mut().returning.insert(node);
    }

    /// Whether the edit may go on from the total in a share of its writer. Recorded and unrecorded
    /// additions have separate shares, so that an undo can take back the first kind alone.
    pub(crate) fn may_continue(&self, share: &Node) -> bool {
        let was_recorded = self.unrecorded_shares.is_none_or(|it| it.get(share.dot).is_none());
        was_recorded == self.is_recorded
    }

    /// Whether the delta removes this node of the tree.
    pub(super) fn removes(&self, dot: Dot) -> bool {
        self.delta.borrow().seen().contains(dot)
    }

    /// Whether the delta has the value of this node in the same field, at `first` or a later dot.
    pub(super) fn has_rewritten(&self, node: &Node, first: Dot) -> bool {
        let since = Span { writer: first.writer, start: first.number, end: u32::MAX };
        let delta = self.delta.borrow();
        delta.nodes().within(since).any(|it| it.label == node.label && it.value == node.value)
    }

    /// The size of the nodes that the delta adds.
    pub(super) fn added_bytes(&self) -> usize {
        self.delta.borrow().node_bytes()
    }

    /// Replaces the values of a register, or the assignments of a counter, with one write.
    ///
    /// Each parent that had a node gets an instance of the write. Otherwise a concurrent removal of
    /// one insertion of a key could leave the key's other insertion without a value.
    pub(crate) fn assign(&self, parents: &[Dot], label: u32, form: Form, value: &[u8]) {
        let origin = self.allocate();
        let seen = u32::try_from(self.tree.seen().count()).unwrap_or(u32::MAX);
        let mut clock = seen.max(self.copied_clock);
        let mut homes = Vec::with_capacity(parents.len());
        for &parent in parents {
            for node in self.tree.children().field(parent, label) {
                // An assignment to a counter leaves its shares alone.
                if !form.is_assignment() || node.form.is_assignment() {
                    self.replace(node, origin);
                    clock = clock.max(node.clock);
                }
                if homes.last() != Some(&parent) {
                    homes.push(parent);
                }
            }
        }

        let first = homes.pop().unwrap_or(parents[0]);
        let clock = clock.saturating_add(1);
        let node = Node { clock, ..Node::new(origin, first, label, form, value.into()) };
        for parent in homes {
            self.add(Node { dot: self.allocate(), parent, ..node.clone() });
        }
        self.add(node);
    }

    pub(crate) fn finish(self) -> Result<(Tree, Intent), Error> {
        if let Some(error) = self.error.get() {
            return Err(error);
        }
        let mut delta = self.delta.into_inner();
        if delta.nodes().len() > 0 {
            let copied = self.unknown_copied.into_inner();
            if self.unknown_removed.borrow().iter().any(|node| copied.get(node.dot).is_none()) {
                return Err(Error::Outdated);
            }
            // The dots that got no node are included, so that the writer's dots stay one span.
            let Dot { writer, number: end } = self.edit.unspent();
            delta.see(Span { writer, start: self.tree.seen().next_number(writer), end });
        }
        Ok((delta, self.intent.into_inner()))
    }
}
