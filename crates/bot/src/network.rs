//! The network of one player: its signalling sockets and its links, each of which is a task. It carries
//! out what the transport asks for, and reports to the player's queue of inputs.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::rc::Rc;

use seesaw_protocol::peer::Channel;
use seesaw_room::transport::Incoming;
use seesaw_room::{Command, Input, LinkId, SocketId};
use tokio::sync::mpsc::UnboundedSender;
use tokio::task::JoinSet;
use tracing::Instrument as _;

use crate::address::GameAddress;
use crate::link::{self, Inbox, LinkCommand};
use crate::socket::{self, Socket};

/// All open sockets and links of a player.
pub(crate) struct Network {
    address: Rc<GameAddress>,
    /// The local IP address at which other players reach this machine.
    ip: IpAddr,
    inputs: Inbox,
    sockets: BTreeMap<SocketId, Socket>,
    links: BTreeMap<LinkId, UnboundedSender<LinkCommand>>,
    tasks: JoinSet<()>,
}

impl Network {
    pub(crate) fn new(address: Rc<GameAddress>, ip: IpAddr, inputs: Inbox) -> Self {
        Self {
            address,
            ip,
            inputs,
            sockets: BTreeMap::new(),
            links: BTreeMap::new(),
            tasks: JoinSet::new(),
        }
    }

    /// Carries out a command. A command for a link or a socket that went down meanwhile does nothing.
    pub(crate) fn carry_out(&mut self, command: Command) {
        match command {
            Command::OpenSocket { socket, address, token } => {
                let url = self.address.socket(address, &token);
                let (opened, run) = socket::open(socket, url, self.inputs.clone());
                self.sockets.insert(socket, opened);
                self.spawn(run);
            }
            Command::CloseSocket { socket } => drop(self.sockets.remove(&socket)),
            Command::Signal { socket, envelope } => {
                if let Some(socket) = self.sockets.get(&socket) {
                    socket.signal(&envelope);
                }
            }
            Command::MakeOffer { link } => self.connect(link, LinkCommand::MakeOffer),
            Command::MakeAnswer { link, offer } => {
                self.connect(link, LinkCommand::MakeAnswer(offer));
            }
            Command::TakeAnswer { link, answer } => {
                self.command(link, LinkCommand::TakeAnswer(answer));
            }
            Command::TakeCandidate { link, candidate } => {
                self.command(link, LinkCommand::TakeCandidate(candidate));
            }
            Command::Send { link, channel, bytes } => {
                self.command(link, LinkCommand::Send(channel, bytes.into_vec()));
            }
            Command::Close { link } => self.forget(link),
            // The player handles `Sign` and `Verify` itself. `Save` is not needed, because a bot never reloads.
            Command::Sign { .. } | Command::Verify { .. } | Command::Save(_) => {}
        }
    }

    /// Sends a frame of the relay.
    pub(crate) fn send_frame(&self, socket: SocketId, channel: Channel, bytes: Vec<u8>) {
        if let Some(socket) = self.sockets.get(&socket) {
            socket.send_frame(channel, bytes);
        }
    }

    /// Drops the link or socket that `incoming` reports as closed. Call this before the transport handles the input.
    pub(crate) fn before_input(&mut self, incoming: &Incoming) {
        let Incoming::Input(input) = incoming else { return };
        match input {
            Input::LinkDown { link } => self.forget(*link),
            Input::SocketClosed { socket } => drop(self.sockets.remove(socket)),
            _ => {}
        }
    }

    /// Closes everything, and waits until the last messages have left.
    pub(crate) async fn close(mut self) {
        self.sockets.clear();
        self.links.clear();
        while self.tasks.join_next().await.is_some() {}
    }

    fn connect(&mut self, id: LinkId, command: LinkCommand) {
        if !self.links.contains_key(&id) {
            let (commands, run) = link::open(id, self.ip, self.inputs.clone());
            self.links.insert(id, commands);
            self.spawn(run);
        }
        self.command(id, command);
    }

    fn command(&self, link: LinkId, command: LinkCommand) {
        if let Some(commands) = self.links.get(&link) {
            let _ = commands.send(command);
        }
    }

    fn forget(&mut self, link: LinkId) {
        drop(self.links.remove(&link));
    }

    fn spawn(&mut self, task: impl Future<Output = ()> + 'static) {
        while self.tasks.try_join_next().is_some() {}
        self.tasks.spawn_local(task.in_current_span());
    }
}
