//! A peer of a later version plays along, although it sends what this version does not know.

use game::{GameEvent, Opening, RefusalReason, limits};
use practice::Clients;
use practice::clients::config;
use seesaw_protocol::peer::Channel;
use seesaw_protocol::wire::EXTENSION;
use seesaw_room::Event;

use crate::{await_result, playing};

/// The announcement of feature 1000, and an extension frame of kind 1000.
const ANNOUNCEMENT: [u8; 5] = [0x14, 0xe8, 0x07, 0xff, 0x00];
const FRAME: [u8; 6] = [EXTENSION, 0xe8, 0x07, 1, 2, 3];

fn refusal(clients: &Clients, client: usize) -> Option<RefusalReason> {
    clients.events(client).iter().find_map(|event| match event {
        GameEvent::Room(Event::Refused { reason, .. }) => Some(*reason),
        _ => None,
    })
}

#[test]
fn a_future_extension_is_skipped_by_a_host_and_by_its_guests() {
    let mut clients = playing();

    for (from, to) in [(0, 1), (1, 0), (2, 1)] {
        clients.forge_bytes(from, to, Channel::Control, ANNOUNCEMENT.into());
        for channel in Channel::ALL {
            clients.forge_bytes(from, to, channel, FRAME.into());
        }
    }
    await_result(&mut clients, 0, 20);

    for client in 0..3 {
        assert_eq!(refusal(&clients, client), None);
        assert_eq!(clients.session(client).state(), clients.session(0).state());
        assert!(!clients.session(client).is_result_provisional());
    }
}

#[test]
fn skipped_extensions_still_count_as_messages() {
    let mut clients = playing();
    let is_refused = (0..=limits::MESSAGES.burst).any(|_| {
        clients.forge_bytes(1, 0, Channel::Live, FRAME.into());
        refusal(&clients, 0) == Some(RefusalReason::Flood)
    });
    assert!(is_refused);
}

#[test]
fn an_extension_before_the_handshake_is_refused() {
    let mut clients = Clients::connected(1);
    let stranger = clients.join_mute(config(1, Opening::Join));
    clients.forge_bytes(stranger, 0, Channel::Control, FRAME.into());
    assert_eq!(refusal(&clients, 0), Some(RefusalReason::OutOfPlace));
}
