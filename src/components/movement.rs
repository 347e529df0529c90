//! The hook with which a component of the stage animates one of its elements.

use yew::prelude::*;

use crate::browser::animator::Mover;
use crate::view_model::Motion;

/// Returns a reference for an element, which then moves to each new `target`. The element must last as long as the
/// component, and must have no `style` attribute of its own.
#[hook]
pub(super) fn use_movement(motion: Motion, target: i32) -> NodeRef {
    let node = use_node_ref();
    let mover = use_mut_ref(|| None::<Mover>);
    let element = node.clone();
    use_effect_with(target, move |&target| match &mut *mover.borrow_mut() {
        Some(mover) => mover.head_for(target.into()),
        none => *none = element.cast().map(|element| Mover::new(&element, motion, target.into())),
    });
    node
}
