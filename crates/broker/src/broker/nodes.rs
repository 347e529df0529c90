//! The broker's part in a realm of several nodes: it forwards messages to clients of other nodes,
//! and delivers theirs. Which node holds which id is decided in [`crate::cluster`].

use seesaw_protocol::signalling::{Envelope, Kind};
use seesaw_protocol::time::Instant;

use super::Broker;
use crate::ids::{PeerId, Source};
use crate::io::{CloseReason, Command, ConnectParams, Event};
use crate::message_queues::Route;

impl<P> Broker<P> {
    /// The id that this node must claim before it can register a client with these parameters. Returns `None` if no
    /// claim is needed, because the parameters are invalid or a client of this node already holds the id.
    #[must_use]
    pub fn id_to_claim(&self, params: &ConnectParams) -> Option<PeerId> {
        let is_well_formed = params.key == self.config.key && !params.token.is_empty();
        let id = PeerId::new(&params.id)?;
        let needs_claim = is_well_formed && self.registry.socket_of(id.as_str()).is_none();
        needs_claim.then_some(id)
    }

    /// The ids that other nodes hold, in ascending order.
    pub fn remote_ids(&self) -> impl Iterator<Item = &PeerId> {
        self.remote.iter()
    }

    /// Sends a message to the client `to`. The message counts against the outbox share of `source`, or of the client's
    /// own source if `source` is `None`. Returns the message if this node has no such client.
    pub(super) fn send_to(
        &mut self,
        to: &str,
        message: Envelope<P>,
        source: Option<Source>,
    ) -> Option<Envelope<P>> {
        let Some((socket, client)) = self.registry.client_with_id(to) else {
            return Some(message);
        };
        let charged_to = source.unwrap_or(client.source);
        self.command(Command::Send { socket, message, charged_to });
        None
    }

    /// Sends a message of another node's client to its destination. If the destination has gone, the
    /// message waits like any other: the client may come back to this node, or to another one.
    pub(super) fn deliver(
        &mut self,
        now: Instant,
        message: Envelope<P>,
        source: Option<Source>,
        bytes: usize,
    ) {
        let to = message.dst.clone().unwrap_or_default();
        let Some(message) = self.send_to(&to, message, source) else {
            // A message without a source is a notification from the other node's broker.
            if source.is_some() {
                self.event(Event::Relayed);
            }
            return;
        };
        let may_wait = matches!(message.kind, Kind::Offer | Kind::Answer | Kind::Candidate);
        if may_wait
            && let Some(src) = message.src.as_deref().and_then(PeerId::new)
            && let Some(dst) = PeerId::new(&to)
            && let Some(source) = source
        {
            self.queue(now, Route { src, dst }, source, message, bytes);
        }
    }

    /// Records that another node holds `id`, and forwards the messages that are queued for that id.
    pub(super) fn appear(&mut self, id: PeerId) {
        for (source, message) in self.queues.take(&id) {
            self.command(Command::Forward { message, source: Some(source) });
        }
        self.remote.insert(id);
    }

    /// Disconnects the client with this id, because a client of another node now holds the id.
    pub(super) fn evict(&mut self, now: Instant, id: &PeerId, same_client: bool) {
        let Some((socket, client)) = self.registry.client_with_id(id.as_str()) else {
            return;
        };
        if same_client {
            return self.close(now, socket, CloseReason::Replaced);
        }
        self.command(Command::Send {
            socket,
            message: Envelope::bare(Kind::IdTaken),
            charged_to: client.source,
        });
        self.close(now, socket, CloseReason::Taken);
    }
}
