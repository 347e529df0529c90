//! A connection to a peer as a task: a UDP socket and a [`Peer`].

use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use game::Action;
use seesaw_protocol::peer::Channel;
use seesaw_protocol::signalling::{Candidate, Description};
use seesaw_room::engine::Queued;
use seesaw_room::transport::Incoming;
use seesaw_room::{Input, LinkId};
use tokio::net::UdpSocket;
use tokio::sync::mpsc::{self, Sender, UnboundedReceiver, UnboundedSender};
use tokio::time::{Instant, sleep_until, timeout};

use crate::peer::{Peer, PeerError, Polled};

/// How long a closing link may take to flush its messages. The app uses the same timeout.
const CLOSE_TIME: Duration = Duration::from_secs(1);

/// The size of the receive buffer, which is larger than any packet within Ethernet's MTU.
const PACKET_BYTES: usize = 2_048;

/// Takes what happens to a player.
pub(crate) type Inbox = Sender<Queued<Action>>;

/// A command for a link's task.
pub(crate) enum LinkCommand {
    MakeOffer,
    MakeAnswer(Description),
    TakeAnswer(Description),
    TakeCandidate(Candidate),
    Send(Channel, Vec<u8>),
}

/// Creates a link with a UDP socket at `ip`. Dropping the returned sender closes the link, after its pending messages
/// have arrived. The returned task ends when the link is down.
pub(crate) fn open(
    id: LinkId,
    ip: IpAddr,
    inputs: Inbox,
) -> (UnboundedSender<LinkCommand>, impl Future<Output = ()>) {
    // The session bounds what it sends.
    let (sender, commands) = mpsc::unbounded_channel();
    let run = async move {
        let outcome = match Link::new(id, ip, inputs.clone()).await {
            Ok(link) => link.run(commands).await,
            Err(error) => Err(error),
        };
        if outcome.is_err() {
            report(&inputs, Input::LinkDown { link: id }).await;
        }
    };
    (sender, run)
}

/// Why a link went down.
#[derive(Debug, thiserror::Error)]
enum LinkError {
    #[error(transparent)]
    Socket(#[from] std::io::Error),
    #[error(transparent)]
    Peer(#[from] PeerError),
}

struct Link {
    peer: Peer,
    socket: UdpSocket,
    inputs: Inbox,
}

/// The next event of a link.
enum Event {
    Command(Option<LinkCommand>),
    Packet(usize, SocketAddr),
    Tick,
}

impl Link {
    async fn new(id: LinkId, ip: IpAddr, inputs: Inbox) -> Result<Self, LinkError> {
        let socket = UdpSocket::bind((ip, 0)).await?;
        let peer = Peer::new(id, socket.local_addr()?)?;
        Ok(Self { peer, socket, inputs })
    }

    /// Runs until the session closes the link. An error means that it went down before.
    async fn run(mut self, mut commands: UnboundedReceiver<LinkCommand>) -> Result<(), LinkError> {
        let mut packet = [0; PACKET_BYTES];
        loop {
            let wake = self.drain().await?;
            let event = tokio::select! {
                command = commands.recv() => Event::Command(command),
                received = self.socket.recv_from(&mut packet) => match received {
                    Ok((length, source)) => Event::Packet(length, source),
                    // The system reports an earlier packet that was not delivered.
                    Err(_) => continue,
                },
                () = sleep_until(wake) => Event::Tick,
            };
            match event {
                Event::Command(Some(command)) => self.carry_out(command).await?,
                Event::Command(None) => break,
                Event::Packet(length, source) => self.peer.receive(source, &packet[..length])?,
                Event::Tick => self.peer.tick()?,
            }
        }
        // The other side may be gone already.
        let _ = timeout(CLOSE_TIME, self.close(&mut packet)).await;
        Ok(())
    }

    async fn carry_out(&mut self, command: LinkCommand) -> Result<(), LinkError> {
        let input = match command {
            LinkCommand::MakeOffer => Some(self.peer.make_offer()?),
            LinkCommand::MakeAnswer(offer) => Some(self.peer.make_answer(&offer.sdp)?),
            LinkCommand::TakeAnswer(answer) => {
                self.peer.take_answer(&answer.sdp)?;
                None
            }
            LinkCommand::TakeCandidate(candidate) => {
                self.peer.take_candidate(&candidate.candidate);
                None
            }
            LinkCommand::Send(channel, bytes) => self.peer.send(channel, &bytes)?,
        };
        if let Some(input) = input {
            report(&self.inputs, input).await;
        }
        Ok(())
    }

    /// Sends all packets and reports all inputs. Returns the time of the next [`Peer::tick`].
    async fn drain(&mut self) -> Result<Instant, LinkError> {
        loop {
            match self.peer.poll()? {
                // A packet that can't be sent is lost, as others are.
                Polled::Packet(packet) => {
                    let _ = self.socket.send_to(&packet.contents, packet.destination).await;
                }
                Polled::Input(input) => report(&self.inputs, input).await,
                Polled::Wait(at) => return Ok(at.into()),
            }
        }
    }

    /// Flushes the pending messages, and closes the connection.
    async fn close(mut self, packet: &mut [u8]) -> Result<(), LinkError> {
        while !self.peer.is_flushed() {
            let wake = self.drain().await?;
            tokio::select! {
                received = self.socket.recv_from(packet) => if let Ok((length, source)) = received {
                    self.peer.receive(source, &packet[..length])?;
                },
                () = sleep_until(wake) => self.peer.tick()?,
            }
        }
        self.peer.close()?;
        self.drain().await.map(drop)
    }
}

/// Sends an input to the player, waiting for room in its queue. The input is dropped if the player has left.
pub(crate) async fn report(inputs: &Inbox, input: impl Into<Incoming>) {
    let _ = inputs.send(Queued::Incoming(input.into())).await;
}
