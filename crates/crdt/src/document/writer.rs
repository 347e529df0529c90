//! What the types need to turn their changes into a delta.

use alloc::sync::Arc;
use core::cell::{Cell, RefCell};

use super::{
    Tree,
    dots::{Dot, Span},
    marks::Edit,
    nodes::Node,
};
use crate::Error;

/// Collects the delta of an edit. The tree stays as it was before the edit.
pub(crate) struct Writer<'a> {
    pub(crate) tree: &'a Tree,
    pub(crate) edit: &'a Arc<Edit>,
    delta: RefCell<Tree>,
    error: Cell<Option<Error>>,
}

impl<'a> Writer<'a> {
    pub(crate) fn new(tree: &'a Tree, edit: &'a Arc<Edit>) -> Self {
        let error = Cell::new(edit.has_missed_row().then_some(Error::Gone));
        Self { tree, edit, delta: RefCell::default(), error }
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

    pub(crate) fn add(&self, dot: Dot, parent: Dot, label: u32, value: &[u8]) {
        self.delta.borrow_mut().push(Node { dot, parent, label, value: value.into() });
    }

    pub(crate) fn remove(&self, dot: Dot) {
        self.delta.borrow_mut().see(Span::of(dot));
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
            if let Some(value) = value.filter(|_| needs_value) {
                self.add(self.allocate(), parent, label, value);
                is_written = true;
            }
        }
    }

    pub(crate) fn finish(self) -> Result<Tree, Error> {
        if let Some(error) = self.error.get() {
            return Err(error);
        }
        let mut delta = self.delta.into_inner();
        if delta.nodes().len() > 0 {
            // The dots that got no node are included, so that the writer's dots stay one span.
            let Dot { writer, number: end } = self.edit.unspent();
            delta.see(Span { writer, start: self.tree.seen().next_number(writer), end });
        }
        Ok(delta)
    }
}
