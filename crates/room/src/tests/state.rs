//! The room's state, without a session.

use seesaw_protocol::delta::RoomDelta;

use crate::state::{RoomKeys, RoomState};
use crate::testing::{claim, founding, player, renaming, term};

#[test]
fn a_host_takes_the_names_of_members_and_of_the_sender_but_of_no_stranger() {
    let mut state = RoomState::default();
    state.merge(&founding(2));
    for (named, is_taken) in [(1, true), (2, true), (3, false)] {
        let mut delta = renaming(named);
        state.screen_from_guest(&mut delta, term(1, 0), player(2));
        assert_eq!(delta == renaming(named), is_taken, "{named}");
    }
}

#[test]
fn a_new_term_alone_is_a_change_and_stays_among_later_changes() {
    let mut state = RoomState::default();
    let mut keys = RoomKeys::default();
    state.merge(&founding(2));
    assert!(keys.is_empty());
    keys.extend(
        &state.merge(&RoomDelta { claim: Some(claim(term(2, 1))), ..RoomDelta::default() }),
    );
    assert!(!keys.is_empty());
    keys.extend(&state.merge(&renaming(1)));
    assert_eq!(state.delta(&keys), RoomDelta { claim: Some(claim(term(2, 1))), ..renaming(1) });
}
