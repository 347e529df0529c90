//! The rules of the relay.

use std::net::{IpAddr, Ipv4Addr};
use std::time::Duration;

use broker::relay::{Disposition, Parcel, Relay, RelayConfig};
use broker::{Event, PeerId, Rate, SocketId, Source};
use seesaw_protocol::id::{Address, PlayerId, RoomId};
use seesaw_protocol::peer::Channel;
use seesaw_protocol::relay::Frame;
use seesaw_protocol::time::Instant;

const START: Instant = Instant::from_micros(60_000_000);

fn source(number: u8) -> Source {
    Source::from(IpAddr::from(Ipv4Addr::new(192, 0, 2, number)))
}

fn id(game: u64, player: u64) -> PeerId {
    PeerId::new(
        &Address::Player { room: RoomId::from_random(game), player: PlayerId::from_random(player) }
            .to_peer_id(),
    )
    .expect("an address is an id")
}

/// Registers a player on the socket with its number.
fn join(relay: &mut Relay, game: u64, player: u64, from: u8) {
    relay.connect(SocketId(player), source(from));
    relay.observe(&Event::Registered { socket: SocketId(player), id: id(game, player) });
}

fn frame(channel: Channel, peer: u64, bytes: usize) -> Vec<u8> {
    Frame::Record { channel, peer: PlayerId::from_random(peer), record: &vec![7; bytes] }.encode()
}

/// The socket that gets a control frame from one player to another.
fn reached(relay: &mut Relay, from: u64, to: u64) -> Option<SocketId> {
    let Disposition::Pass(parcel) =
        relay.receive(START, SocketId(from), &frame(Channel::Control, to, 1)).0
    else {
        return None;
    };
    assert_eq!(parcel.frame, frame(Channel::Control, from, 1), "it names its sender");
    assert_eq!(Parcel::decode(&parcel.encode()).as_ref(), Some(&parcel));
    relay.deliver(START, &parcel)
}

#[test]
fn a_frame_reaches_players_of_its_senders_game_only() {
    let mut relay = Relay::new(RelayConfig::default());
    for (game, player) in [(1, 1), (1, 2), (2, 3)] {
        join(&mut relay, game, player, 1);
    }
    // A client that has not asked for the relay would take a binary message for a fault.
    relay.observe(&Event::Registered { socket: SocketId(4), id: id(1, 4) });
    let sockets = [2, 3, 4].map(|to| reached(&mut relay, 1, to));
    assert_eq!(sockets, [Some(SocketId(2)), None, None]);
    assert_eq!(relay.receive(START, SocketId(1), &[0]).0, Disposition::Echo);
    assert_eq!(relay.receive(START, SocketId(1), &[1, 2]).0, Disposition::Invalid);
}

#[test]
fn frames_follow_a_player_to_its_new_socket() {
    let mut relay = Relay::new(RelayConfig::default());
    join(&mut relay, 1, 1, 1);
    join(&mut relay, 1, 2, 1);
    relay.connect(SocketId(9), source(2));
    relay.observe(&Event::Resumed { socket: SocketId(9), id: id(1, 2), replaced: SocketId(2) });
    assert_eq!(reached(&mut relay, 2, 1), None, "the old socket no longer speaks for it");
    relay.disconnect(SocketId(2));
    assert_eq!(reached(&mut relay, 1, 2), Some(SocketId(9)));
    relay.observe(&Event::Unregistered { socket: SocketId(9), id: id(1, 2) });
    assert_eq!(reached(&mut relay, 1, 2), None);
}

#[test]
fn beyond_each_limit_live_frames_are_dropped_and_control_frames_wait() {
    let tight = Rate { burst_bytes: 1_000, bytes_per_second: 100 };
    let usual = RelayConfig::default();
    // Player 1 floods. Player 2 shares its game, and player 3 its address.
    for (config, are_limited) in [
        (RelayConfig { client_rate: tight, ..usual }, [true, false, false]),
        (RelayConfig { game_rate: tight, ..usual }, [true, true, false]),
        (RelayConfig { source_rate: tight, ..usual }, [true, false, true]),
    ] {
        let mut relay = Relay::new(config);
        for (game, player, from) in [(1, 1, 1), (1, 2, 2), (2, 3, 1)] {
            join(&mut relay, game, player, from);
        }
        let (disposition, until) =
            relay.receive(START, SocketId(1), &frame(Channel::Control, 2, 2_000));
        assert!(matches!(disposition, Disposition::Pass(_)));
        assert!(until > START + Duration::from_secs(10));
        // A new socket has the debts of the old one.
        relay.disconnect(SocketId(1));
        relay.sweep(START);
        join(&mut relay, 1, 1, 1);
        let live = frame(Channel::Live, 9, 1);
        let is_limited =
            |from| relay.receive(START, SocketId(from), &live).0 == Disposition::OverLimit;
        assert_eq!([1, 2, 3].map(is_limited), are_limited, "{config:?}");
    }
}

/// The host sends 1,300 messages and 7 Mbit a second, and each guest presses as fast as anybody can.
#[test]
fn a_hundred_relayed_players_of_one_address_stay_below_the_limits() {
    let mut relay = Relay::new(RelayConfig::default());
    (0..100).for_each(|player| join(&mut relay, 1, player, 1));
    let of_host = frame(Channel::Live, 1, 710);
    let of_guest = frame(Channel::Live, 0, 100);
    for step in 0..60 * 50 {
        let now = START + Duration::from_millis(20 * step);
        let guests = (1..100).map(|guest| (guest, &of_guest));
        for (from, frame) in guests.chain([(0, &of_host); 26]) {
            assert!(relay.receive(now, SocketId(from), frame).1 <= now, "step {step}");
        }
    }
}

#[test]
fn a_link_counts_once_until_it_is_idle() {
    let mut relay = Relay::new(RelayConfig::default());
    (1..=3).for_each(|player| join(&mut relay, 1, player, 1));
    for (from, to) in [(1, 2), (2, 1), (1, 2), (1, 3), (3, 1), (1, 9)] {
        reached(&mut relay, from, to);
    }
    relay.sweep(START + Duration::from_secs(9));
    assert_eq!(relay.links(), 2);
    relay.sweep(START + Duration::from_secs(10));
    assert_eq!(relay.links(), 0);
}
