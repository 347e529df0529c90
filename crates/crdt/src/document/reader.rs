//! What the types need to bring their values up to date with a tree.

use alloc::sync::Arc;
use core::cell::RefCell;

use super::{
    Tree,
    comparison::Comparison,
    nodes::{ByDot, ByParent, Node},
    writer::Edit,
};

/// Where a state may differ from its tree.
#[derive(Clone, Copy)]
pub(crate) enum Scope<'a> {
    All,
    /// In these nodes, which a merge added or removed, or which are above such a node.
    Changed(&'a ByParent),
    /// In what this edit touched, whether it succeeded or not.
    Edited(&'a Arc<Edit>),
}

pub(crate) struct Reader<'a> {
    pub(crate) tree: &'a Tree,
    pub(crate) scope: Scope<'a>,
    pub(crate) unreadable: &'a RefCell<ByDot>,
    pub(crate) purpose: Purpose<'a>,
}

/// Why a tree is read.
#[derive(Clone, Copy)]
pub(crate) enum Purpose<'a> {
    Show,
    /// To collect the nodes that the types of the rows and keys have no fields for.
    FindUnknown(&'a RefCell<ByDot>),
    /// To collect the values of registers that have more fields than their types. Values that have
    /// lost to concurrent ones are not read, since any write would drop them.
    FindPartial(&'a RefCell<ByDot>),
    /// To restore the counters of a backup.
    Restore(&'a Comparison<'a>),
}

impl Reader<'_> {
    /// Notes that the state does not show a node, if the tree has it.
    pub(crate) fn report_unreadable(&self, node: &Node) {
        if self.tree.nodes().get(node.dot).is_some() {
            self.unreadable.borrow_mut().insert(node.clone());
        }
    }
}
