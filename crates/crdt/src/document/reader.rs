//! What the types need to bring their values up to date with a tree.

use alloc::{sync::Arc, vec::Vec};
use core::cell::RefCell;

use super::{
    Tree,
    marks::{Edit, Marks},
    nodes::{ByDot, ByParent, Node},
    visit::Visit,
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
}

impl<'a> Reader<'a> {
    /// Returns whether a collection must start from nothing, and the rows or keys that it must read
    /// again. Those may have left the tree.
    pub(crate) fn outdated<'b>(&self, visit: Visit<'_>, marks: &'b Marks) -> (bool, Vec<&'b Node>)
    where
        'a: 'b,
    {
        let some = match self.scope {
            Scope::Changed(changed) if !visit.is_whole => Some(visit.nodes(changed)),
            Scope::Edited(edit) if !visit.is_whole => {
                marks.touched(visit, edit).map(|touched| touched.iter().collect())
            }
            _ => None,
        };
        let is_whole = some.is_none();
        let mut nodes = some.unwrap_or_else(|| visit.nodes(self.tree.children()));
        if visit.is_too_deep() {
            while let Some(node) = nodes.pop() {
                self.report_unreadable(node);
            }
        }
        (is_whole || visit.is_too_deep(), nodes)
    }

    /// Notes that the state does not show a node, if the tree has it.
    pub(crate) fn report_unreadable(&self, node: &Node) {
        if self.tree.nodes().get(node.dot).is_some() {
            self.unreadable.borrow_mut().insert(node.clone());
        }
    }
}
