//! The live channel may lose and repeat messages. Neither changes a count.

use std::time::Duration;

use game::{Action, Control, Direction, Phase};
use seesaw_room::Input;
use seesaw_room::engine::Queued;
use sessions::clients::{LiveDelivery, player};

use crate::{SECOND, await_result, started};

/// The counts of player 1 as each of three clients sees them, `span` after three presses to the right
/// and two to the left.
fn counts_after(live: LiveDelivery, span: Duration) -> [(u64, u64); 3] {
    let mut clients = started(3, 4_000);
    clients.set_live_delivery(live);
    clients.press(1, Direction::Right, 3);
    clients.press(1, Direction::Left, 2);
    clients.pass(span);
    [0, 1, 2].map(|client| {
        let snapshot = clients.snapshot(client);
        assert!(matches!(snapshot.phase, Phase::Playing { .. }));
        let row = snapshot.player(player(1)).expect("it plays");
        (row.positive, row.negative)
    })
}

#[test]
fn repeated_live_messages_count_once() {
    assert_eq!(counts_after(LiveDelivery::Twice, 2 * SECOND), [(3, 2); 3]);
}

#[test]
fn lost_live_messages_are_made_up_for_by_the_comparison_of_digests() {
    let frame = Duration::from_millis(20);
    assert_eq!(counts_after(LiveDelivery::Once, frame), [(3, 2); 3]);
    assert_eq!(counts_after(LiveDelivery::Never, frame), [(0, 0), (3, 2), (0, 0)]);
    assert_eq!(counts_after(LiveDelivery::Never, 3 * SECOND), [(3, 2); 3]);
}

/// A page that is closed sends everything once more. Here that waits behind a new name, whose signature
/// is being verified when the link closes.
#[test]
fn the_last_presses_of_a_page_count_although_its_link_closes_while_they_are_verified() {
    let mut clients = started(3, 3_500);
    clients.set_live_delivery(LiveDelivery::Never);
    clients.press(1, Direction::Left, 4);
    let renamed = seesaw_room::profile("P1 again", 0).expect("letters are a name");

    clients.handle(1, Queued::Action(Action::Control(Control::Profile(renamed))));
    clients.deliver(1);
    clients.handle(1, Input::Unloading);
    clients.deliver(usize::MAX);
    clients.pass(2 * SECOND);

    let row = |client: usize| {
        let snapshot = clients.snapshot(client);
        snapshot.player(player(1)).map(|row| row.negative)
    };
    assert_eq!([row(0), row(2)], [Some(4); 2]);
}

/// Otherwise the host would call a result without the last presses, or the others would show it without them.
#[test]
fn a_seal_that_the_host_passes_on_brings_the_count_along() {
    let mut clients = started(3, 18_350);
    clients.set_live_delivery(LiveDelivery::Never);
    clients.press(1, Direction::Left, 4);
    await_result(&mut clients, 2, 1);
    let row = clients.snapshot(2).player(player(1)).expect("it plays").clone();
    assert_eq!((row.positive, row.negative), (0, 4));
}
