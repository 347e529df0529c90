//! The soak test's players. Each game has a new id.

use anyhow::{Result, ensure};
use seesaw_protocol::id::{Address, PlayerId, RoomId};
use seesaw_protocol::peer::Channel;
use seesaw_protocol::relay::Frame;
use tungstenite::protocol::frame::coding::{Control, Data, OpCode};

use super::target::Target;
use crate::client::{Client, Stream, frame, text};

const HOST: PlayerId = PlayerId::from_random(1);
const GUESTS: [PlayerId; 3] =
    [PlayerId::from_random(2), PlayerId::from_random(3), PlayerId::from_random(4)];

/// How many messages each guest of a relayed game sends and receives.
const MESSAGES: usize = 10;

type Socket = Client<Box<dyn Stream>>;

/// A guest sends its host an offer. Then the guest closes its socket properly, and the host vanishes.
pub(super) async fn offer(target: &Target, game: u32) -> Result<()> {
    let mut host = register(target, game, HOST).await?;
    let mut guest = register(target, game, GUESTS[0]).await?;

    let offer = format!(r#"{{"type":"OFFER","dst":"{}","payload":"sdp"}}"#, address(game, HOST));
    guest.send(&text(&offer)).await?;
    let received = host.next().await?;
    ensure!(received.contains("OFFER"), "the host gets {received}");

    guest.send(&frame(OpCode::Control(Control::Close), true, &[])).await
}

/// Three guests exchange messages with their host through the relay.
pub(super) async fn relay_game(target: &Target, game: u32) -> Result<()> {
    let mut host = register(target, game, HOST).await?;
    for id in GUESTS {
        let mut guest = register(target, game, id).await?;
        for _ in 0..MESSAGES {
            relay(&mut guest, &mut host, HOST).await?;
            relay(&mut host, &mut guest, id).await?;
        }
    }
    Ok(())
}

async fn relay(sender: &mut Socket, receiver: &mut Socket, peer: PlayerId) -> Result<()> {
    let record = &[7; 100];
    let bytes = Frame::Record { channel: Channel::Control, peer, record }.encode();
    sender.send(&frame(OpCode::Data(Data::Binary), true, &bytes)).await?;
    ensure!(receiver.next_bytes().await?.ends_with(record), "another message arrives");
    Ok(())
}

async fn register(target: &Target, game: u32, player: PlayerId) -> Result<Socket> {
    let path = format!("/peerjs?key=peerjs&id={}&token=secret&relay=1", address(game, player));
    let mut socket = target.open_socket(game, &path).await?;
    let first = socket.next().await?;
    ensure!(first.contains("OPEN"), "a player is refused: {first}");
    Ok(socket)
}

fn address(game: u32, player: PlayerId) -> Address {
    Address::Player { room: RoomId::from_random(game.into()), player }
}
