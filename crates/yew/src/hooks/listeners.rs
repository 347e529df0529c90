//! The functions of mounted components that want to hear of something.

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
    pub(super) fn tell(&self, value: &V) {
        // A listener may cause another one to be added.
        let listeners = self.0.borrow().clone();
        listeners.iter().filter_map(Weak::upgrade).for_each(|listener| listener(value));
    }

    fn add(&self, listener: &Rc<Listener<V>>) {
        let mut listeners = self.0.borrow_mut();
        if listeners.len() == listeners.capacity() {
            listeners.retain(|listener| listener.strong_count() > 0);
        }
        listeners.push(Rc::downgrade(listener));
    }
}

/// Lets the component listen with this function, in place of the one from its last rendering.
#[hook]
pub(super) fn use_listener<V: 'static>(listeners: &Listeners<V>, listener: Rc<Listener<V>>) {
    listeners.add(&listener);
    use_mut_ref(|| None).replace(Some(listener));
}
