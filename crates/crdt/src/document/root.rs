//! Tells the two forms of a room's state apart, so that one hook takes both.

use crate::lattice::Lattice;

/// A type that can be the whole state of a room.
#[diagnostic::on_unimplemented(
    message = "`{Self}` can't be a shared state",
    label = "neither a struct with `#[derive(Shared)]` nor a CRDT",
    note = "put `#[derive(Shared)]` on a struct whose fields are `Register`, `Counter`, `Set`, `Map` or `List`"
)]
pub trait Root {
    /// [`Plain`] or [`Derived`].
    type Form;
}

/// The form of a [`Lattice`], which is replicated as it is.
#[derive(Clone, Copy, Debug)]
pub struct Plain;

/// The form of a [`Shared`](crate::Shared) type, which is replicated as a tree.
#[derive(Clone, Copy, Debug)]
pub struct Derived;

#[diagnostic::do_not_recommend]
impl<T: Lattice> Root for T {
    type Form = Plain;
}
