//! How a collection remembers what an edit did to it.
//!
//! Before a closure gets `&mut` to a value, the value's collections are *stamped* with the edit and
//! with their place. A collection that has this stamp afterwards differs from the tree only in the
//! rows that it marked. Any other collection was assigned, swapped or cloned, and is compared whole.

use alloc::{boxed::Box, sync::Arc, vec::Vec};

use super::{
    dots::{Dot, Dots, Span},
    nodes::{ByDot, Form, Node},
    reader::{Reader, Scope},
    visit::{Step, Visit},
    writer::Edit,
};

/// The stamp of a collection, if it has one. A clone has none.
#[derive(Default)]
pub(crate) struct Marks(Option<Box<Stamp>>);

struct Stamp {
    edit: Arc<Edit>,
    place: u64,
    /// The rows or keys that may have changed, or `None` for all. Only dots and values are set.
    touched: Option<ByDot>,
    /// The dots that the edit handed to this collection.
    allocated: Dots,
}

impl Marks {
    pub(crate) const fn new() -> Self {
        Self(None)
    }

    pub(crate) fn stamp(&mut self, visit: Visit<'_>, edit: &Arc<Edit>) {
        let place = visit.place();
        match &mut self.0 {
            Some(stamp) if Arc::ptr_eq(&stamp.edit, edit) => {
                if stamp.place != place {
                    stamp.place = place;
                    stamp.touched = None;
                }
            }
            _ => {
                let touched = (!visit.is_whole).then(ByDot::default);
                self.0 = Some(Box::new(Stamp {
                    edit: Arc::clone(edit),
                    place,
                    touched,
                    allocated: Dots::default(),
                }));
            }
        }
    }

    /// The author of the edit. Outside an edit, any number will do.
    pub(crate) fn author(&self) -> u64 {
        self.0.as_ref().map_or(0, |stamp| stamp.edit.author)
    }

    /// Whether the collection marks single rows.
    pub(crate) fn is_tracking(&self) -> bool {
        self.0.as_ref().is_some_and(|stamp| stamp.touched.is_some())
    }

    /// Marks the row or key with these dots, and returns the walk that stamps its value.
    pub(crate) fn touch<'a>(&'a mut self, dots: &'a [Dot], key: &[u8]) -> Option<Visit<'a>> {
        let stamp = self.0.as_mut()?;
        let mut is_first = false;
        if let Some(touched) = &mut stamp.touched {
            let value = Arc::<[u8]>::from(key);
            for &dot in dots {
                let node = Node::new(dot, Dot::ROOT, 0, Form::Key, Arc::clone(&value));
                is_first = touched.insert(node) && !stamp.allocated.contains(dot);
            }
        }
        Some(Visit::root(Step::Stamp(&stamp.edit), false).enter(dots, dots, !is_first))
    }

    pub(crate) fn touch_all(&mut self) {
        if let Some(stamp) = &mut self.0 {
            stamp.touched = None;
        }
    }

    /// Returns a dot for a new row or key, unless the collection is outside an edit.
    pub(crate) fn allocate(&mut self) -> Option<Dot> {
        let stamp = self.0.as_mut()?;
        let dot = stamp.edit.allocate();
        match dot {
            Some(dot) => stamp.allocated.insert(Span::of(dot)),
            None => stamp.touched = None,
        }
        dot
    }

    pub(crate) fn has_allocated(&self, edit: &Arc<Edit>, dot: Dot) -> bool {
        self.of(edit).is_some_and(|stamp| stamp.allocated.contains(dot))
    }

    /// Makes the edit fail with `Error::Gone`. Returns false if there is no edit to tell.
    pub(crate) fn report_missed_row(&self) -> bool {
        self.0.as_ref().is_some_and(|stamp| stamp.edit.report_missed_row())
    }

    /// The only rows or keys in which the collection may differ from the tree, if they are known.
    pub(crate) fn touched(&self, visit: Visit<'_>, edit: &Arc<Edit>) -> Option<&ByDot> {
        self.of(edit).filter(|stamp| stamp.place == visit.place())?.touched.as_ref()
    }

    /// Returns whether the collection must start from nothing, and the rows or keys that it must
    /// read again. Those may have left the tree.
    pub(crate) fn stale<'a>(
        &'a self,
        visit: Visit<'_>,
        reader: &Reader<'a>,
    ) -> (bool, Vec<&'a Node>) {
        let some = match reader.scope {
            Scope::Changed(changed) if !visit.is_whole => Some(visit.nodes(changed)),
            Scope::Edited(edit) if !visit.is_whole => {
                self.touched(visit, edit).map(|touched| touched.iter().collect())
            }
            _ => None,
        };
        let is_whole = some.is_none();
        let mut nodes = some.unwrap_or_else(|| visit.nodes(reader.tree.children()));
        if visit.is_too_deep() {
            for node in nodes.drain(..) {
                reader.report_unreadable(node);
            }
        }
        (is_whole || visit.is_too_deep(), nodes)
    }

    fn of(&self, edit: &Arc<Edit>) -> Option<&Stamp> {
        self.0.as_deref().filter(|stamp| Arc::ptr_eq(&stamp.edit, edit))
    }
}

impl Clone for Marks {
    fn clone(&self) -> Self {
        Self::new()
    }
}
