//! What the types need to turn their changes into a delta.

use alloc::{sync::Arc, vec::Vec};
use core::cell::{Cell, RefCell};
use core::sync::atomic::{AtomicBool, AtomicU32, Ordering::Relaxed};

use super::{
    Tree,
    dots::{Dot, FALLBACKS, Span, mix},
    nodes::{ByDot, Node},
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

/// What the nodes of a field are. The tree does not say so, but an undo must know it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    /// The values of a register, or the moves of a row.
    Value,
    Share,
    Key,
    Row,
}

/// The roles of the labels that an edit has met.
#[derive(Clone, Debug, Default)]
pub(crate) struct Roles(Vec<(u32, Role)>);

impl Roles {
    pub(crate) fn of(&self, label: u32) -> Role {
        self.declared(label).unwrap_or(Role::Value)
    }

    pub(crate) fn declared(&self, label: u32) -> Option<Role> {
        self.0.iter().find(|(other, _)| *other == label).map(|(_, role)| *role)
    }
}

/// Collects the delta of an edit. The tree stays as it was before the edit.
pub(crate) struct Writer<'a> {
    pub(crate) tree: &'a Tree,
    pub(crate) edit: &'a Arc<Edit>,
    /// Whether the edit must not lose [unknown](super::unknown) nodes.
    pub(super) is_outdated: bool,
    /// The unknown nodes below the rows and keys that the edit removes, and those that it copies.
    pub(super) unknown_removed: RefCell<ByDot>,
    pub(super) unknown_copied: RefCell<ByDot>,
    delta: RefCell<Tree>,
    roles: RefCell<Roles>,
    error: Cell<Option<Error>>,
}

impl<'a> Writer<'a> {
    pub(crate) fn new(tree: &'a Tree, edit: &'a Arc<Edit>) -> Self {
        let error = Cell::new(edit.has_missed_row.load(Relaxed).then_some(Error::Gone));
        Self {
            tree,
            edit,
            is_outdated: false,
            unknown_removed: RefCell::default(),
            unknown_copied: RefCell::default(),
            delta: RefCell::default(),
            roles: RefCell::default(),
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

    /// The first of a range of further writer ids that only this writer uses. Like random ids, they
    /// meet those of others only by chance.
    pub(crate) fn alias(&self) -> u64 {
        mix(1, self.edit.unspent().writer) >> 1
    }

    pub(crate) fn allocate_as(&self, alias: u64) -> Dot {
        let mut delta = self.delta.borrow_mut();
        let number = self.tree.seen().next_number(alias).max(delta.seen().next_number(alias));
        let dot = Dot { writer: alias, number };
        if number == u32::MAX {
            self.fail(Error::Overflow);
        } else {
            delta.see(Span::of(dot));
        }
        dot
    }

    /// Allocates one of the [`FALLBACKS`]. Each writer counts up from a hash of its id, so like
    /// random ids, its numbers meet those of others only by chance.
    pub(crate) fn allocate_fallback(&self) -> Dot {
        let mut delta = self.delta.borrow_mut();
        // This keeps a writer 0 of releases up to 0.1.10 out of the range.
        delta.see(Span::of(Dot { writer: 0, number: FALLBACKS.end - 1 }));

        let hash = (mix(2, self.edit.writer) >> 32) as u32;
        let offset = hash % ((FALLBACKS.end - FALLBACKS.start) / 2);
        let mut dot = Dot { writer: 0, number: FALLBACKS.start + offset };
        while let Some(used) = self.tree.seen().span_of(dot).or_else(|| delta.seen().span_of(dot)) {
            dot.number = used.end;
        }
        if dot.is_fallback() {
            delta.see(Span::of(dot));
        } else {
            self.fail(Error::Overflow);
        }
        dot
    }

    pub(crate) fn declare(&self, label: u32, role: Role) {
        let mut roles = self.roles.borrow_mut();
        if roles.declared(label).is_none() {
            roles.0.push((label, role));
        }
    }

    pub(crate) fn add(&self, dot: Dot, parent: Dot, label: u32, value: &[u8]) {
        self.delta.borrow_mut().push(Node { dot, parent, label, value: value.into() });
    }

    pub(crate) fn remove(&self, dot: Dot) {
        self.delta.borrow_mut().see(Span::of(dot));
    }

    /// Whether the delta removes this node of the tree.
    pub(crate) fn removes(&self, dot: Dot) -> bool {
        self.delta.borrow().seen().contains(dot)
    }

    /// Replaces all values of a register with one value, or with none.
    ///
    /// Each parent that had a value gets the new one. Otherwise a concurrent removal of one
    /// insertion of a key could leave the key's other insertion without a value.
    pub(crate) fn assign(&self, parents: &[Dot], label: u32, value: Option<&[u8]>) {
        let mut is_written = false;
        for (index, &parent) in parents.iter().enumerate().rev() {
            let mut needs_value = index == 0 && !is_written;
            for node in self.tree.children().field(parent, label) {
                self.remove(node.dot);
                needs_value = true;
            }
            if !needs_value {
                continue;
            }
            if let Some(value) = value {
                self.add(self.allocate(), parent, label, value);
                is_written = true;
            }
        }
    }

    pub(crate) fn finish(self) -> Result<(Tree, Roles), Error> {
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
        Ok((delta, self.roles.into_inner()))
    }
}
