//! The shell of the sessions: it carries out their commands on the loopback network.

use game::message::{self, Message};
use seesaw_protocol::peer::Message as RoomMessage;
use seesaw_protocol::peer::{Channel, Hello};
use seesaw_protocol::signalling::{Envelope, Payload};
use seesaw_room::engine::{Driven, Task};
use seesaw_room::{Command, Input, LinkId};

use super::{Clients, DELIVERIES, LiveDelivery, OUTPUTS, Sent};

impl Clients {
    /// Whether [`Self::open_links_late`] delays this input until the peer's first message has arrived.
    pub(super) fn is_too_early(&self, client: usize, input: &Input) -> bool {
        let Input::LinkUp { link } = input else { return false };
        let record = &self.clients[client];
        self.opens_late == Some(record.config.player()) && !record.heard.contains(link)
    }

    pub(super) fn settle(&mut self) {
        assert!(!self.deliver(DELIVERIES), "the sessions never come to rest");
    }

    pub(super) fn carry_out_all(&mut self, client: usize) {
        for _ in 0..OUTPUTS {
            match self.clients[client].session.poll_task() {
                Some(Task::Event(event)) => self.clients[client].events.push(event),
                Some(Task::Command(command)) => self.carry_out(client, command),
                Some(Task::Frame { .. }) => unreachable!("only a transport makes frames"),
                None => return,
            }
        }
        panic!("client {client} has more outputs than one input can cause");
    }

    /// Records a command, and passes it on to the network unless an injected fault blocks it.
    fn carry_out(&mut self, client: usize, mut command: Command) {
        let is_cut = self.is_restart_of_cut_path(client, &command);
        let record = &mut self.clients[client];
        if let Some(answer) = self.signatures.answer(record.signer, &command) {
            return self.loopback.post(client, answer);
        }
        match &mut command {
            Command::OpenSocket { socket, .. }
                if self.server_down || self.offline.contains(&client) =>
            {
                return self.loopback.post(client, Input::SocketClosed { socket: *socket });
            }
            // A browser gives a link up if it can't use a new description of the other end.
            Command::MakeAnswer { link, offer }
                if offer.sdp.is_empty() && record.open_links.contains(link) =>
            {
                let link = *link;
                self.loopback.carry_out(client, Command::Close { link });
                return self.loopback.post(client, Input::LinkDown { link });
            }
            Command::MakeOffer { link } | Command::MakeAnswer { link, .. } => {
                record.open_links.insert(*link);
            }
            Command::Close { link } => {
                record.open_links.remove(link);
            }
            Command::Save(bytes) => record.saved = Some(bytes.clone()),
            Command::Signal { envelope, .. } if self.server_swaps => swap_description(envelope),
            // No channel opens without an answer.
            Command::TakeAnswer { .. } if self.paths_blocked => return,
            Command::TakeAnswer { .. } if is_cut => self.cut_path = None,
            _ => {}
        }
        if let Command::Send { link, channel, bytes } = command {
            self.send(client, link, channel, bytes.into_vec());
        } else {
            self.loopback.carry_out(client, command);
        }
    }

    fn is_restart_of_cut_path(&self, client: usize, command: &Command) -> bool {
        matches!(command, Command::TakeAnswer { link, .. } if self.is_cut(client, *link))
    }

    /// Whether a link leads along a path that is cut.
    fn is_cut(&self, client: usize, link: LinkId) -> bool {
        self.cut_path.is_some_and(|(a, b)| {
            let other = if client == a { b } else { a };
            [a, b].contains(&client) && self.loopback.link(client, other) == Some(link)
        })
    }

    fn is_partitioned(&self, client: usize, link: LinkId) -> bool {
        let crosses =
            |other| self.partitioned.contains(&other) != self.partitioned.contains(&client);
        !self.partitioned.is_empty() && self.loopback.peer(client, link).is_some_and(crosses)
    }

    fn send(&mut self, client: usize, link: LinkId, channel: Channel, mut bytes: Vec<u8>) {
        let is_cut = self.is_cut(client, link)
            || self.is_partitioned(client, link)
            || self.offline.contains(&client);
        let record = &mut self.clients[client];
        let message = message::decode(&bytes).expect("a session sends what it can read");
        if let (Some(version), Message::Room(RoomMessage::Hello(hello))) =
            (record.version, &message)
        {
            let hello = Message::Room(RoomMessage::Hello(Hello { version, ..hello.clone() }));
            bytes = message::encode(&hello).expect("as long as before");
        }
        record.sent.push(Sent { link, channel, message });
        let times = match (record.mute || is_cut, channel, self.live) {
            (true, ..) | (_, Channel::Live, LiveDelivery::Never) => 0,
            (_, Channel::Live, LiveDelivery::Twice) => 2,
            _ => 1,
        };
        for _ in 0..times {
            let bytes = bytes.as_slice().into();
            self.loopback.carry_out(client, Command::Send { link, channel, bytes });
        }
    }
}

/// Changes the spelling of a session description, but not the client and link that it names.
fn swap_description(envelope: &mut Envelope<Payload>) {
    if let Some(description) = envelope.payload.as_mut().and_then(|payload| payload.sdp.as_mut()) {
        // The loopback's description begins with a number.
        description.sdp.insert(0, '0');
    }
}
