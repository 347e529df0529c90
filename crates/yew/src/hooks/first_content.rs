//! The edit with which a new room begins.

use core::any::{Any, type_name};
use core::fmt;
use std::rc::Rc;

use seesaw_room::crdt::Shared;

/// The value of the property [`first_content`](super::RoomProps::first_content).
#[derive(Clone)]
pub struct FirstContent(Rc<Fill>);

/// The state is passed as `Any`, because a room's properties are not generic over its type.
type Fill = dyn Fn(&mut dyn Any);

impl FirstContent {
    /// Wraps an edit of the empty state, such as `|board: &mut Board| board.title.set("Plan".into())`.
    ///
    /// # Panics
    ///
    /// When a room is created whose state is not a `T`.
    pub fn new<T: Shared + 'static, R>(fill: impl Fn(&mut T) -> R + 'static) -> Self {
        Self(Rc::new(move |state| match state.downcast_mut() {
            Some(state) => drop(fill(state)),
            None => panic!("this first content needs a Room<{}>", type_name::<T>()),
        }))
    }

    pub(super) fn fill(&self, state: &mut dyn Any) {
        self.0(state);
    }
}

impl PartialEq for FirstContent {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl fmt::Debug for FirstContent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("FirstContent")
    }
}
