//! Callbacks with which mounted components subscribe to a page's events.

use core::cell::RefCell;
use std::rc::{Rc, Weak};

use yew::prelude::*;

type Listener<V> = dyn Fn(&V);

/// Each listener lives until its component renders again, or is removed.
pub(super) struct Listeners<V>(RefCell<Vec<Weak<Listener<V>>>>);

impl<V> Default for Listeners<V> {
    fn default() -> Self {
        Self(RefCell::default())
    }
}

impl<V> Listeners<V> {
    pub(super) fn notify(&self, value: &V) {
        // Iterate over a copy, because a listener may cause another one to be added.
        let listeners = self.0.borrow().clone();
        for listener in listeners.iter().filter_map(Weak::upgrade) {
            listener(value);
        }
    }

    fn add(&self, listener: &Rc<Listener<V>>) {
        let mut listeners = self.0.borrow_mut();
        // Every rendering leaves a dead entry. Pruning only before the vector would grow spreads the cost.
        if listeners.len() == listeners.capacity() {
            listeners.retain(|listener| listener.strong_count() > 0);
        }
        listeners.push(Rc::downgrade(listener));
    }
}

/// Subscribes `listener`, in place of the one from the component's previous rendering.
#[hook]
pub(super) fn use_listener<V: 'static>(listeners: &Listeners<V>, listener: Rc<Listener<V>>) {
    listeners.add(&listener);
    // This is the only strong reference, so replacing it unsubscribes the previous listener.
    use_mut_ref(|| None).replace(Some(listener));
}
