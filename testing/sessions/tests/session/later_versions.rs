//! A peer of a later version plays along, although it sends what this version does not know.

use game::{GameEvent, limits};
use seesaw_protocol::peer::Channel;
use seesaw_room::{Event, Opening, RefusalReason};
use sessions::Clients;
use sessions::clients::config;

use crate::{await_result, playing};

/// The room's message of kind 100, and the game's.
const ROOM_MESSAGE: [u8; 4] = [100, 1, 2, 3];
const GAME_MESSAGE: [u8; 4] = [128 + 100, 1, 2, 3];

fn refusal(clients: &Clients, client: usize) -> Option<RefusalReason> {
    clients.events(client).iter().find_map(|event| match event {
        GameEvent::Room(Event::Refused { reason, .. }) => Some(*reason),
        _ => None,
    })
}

#[test]
fn an_unknown_message_is_skipped_by_a_host_and_by_its_guests() {
    let mut clients = playing();

    for (from, to) in [(0, 1), (1, 0), (2, 1)] {
        for channel in Channel::ALL {
            clients.forge_bytes(from, to, channel, ROOM_MESSAGE.into());
            clients.forge_bytes(from, to, channel, GAME_MESSAGE.into());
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
fn skipped_messages_still_count_as_messages() {
    let mut clients = playing();
    let is_refused = (0..=limits::MESSAGES.burst).any(|_| {
        clients.forge_bytes(1, 0, Channel::Live, ROOM_MESSAGE.into());
        refusal(&clients, 0) == Some(RefusalReason::Flood)
    });
    assert!(is_refused);
}

#[test]
fn an_unknown_message_before_the_handshake_is_refused() {
    let mut clients = Clients::connected(1);
    let stranger = clients.join_mute(config(1, Opening::Join));
    clients.forge_bytes(stranger, 0, Channel::Control, ROOM_MESSAGE.into());
    assert_eq!(refusal(&clients, 0), Some(RefusalReason::OutOfPlace));
}
