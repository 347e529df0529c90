//! The realm's other nodes: clients that wait until their id is claimed, and the messages between
//! nodes. Which node holds which id is decided in [`broker::cluster`]; [`crate::signalling::bus`] carries the
//! messages.

use std::collections::BTreeMap;
use std::time::{SystemTime, UNIX_EPOCH};

use broker::cluster::{Cluster, ClusterInput, ClusterOutput, NodeId, NodeMessage, TokenDigest};
use broker::relay::Parcel;
use broker::{ConnectParams, ConnectRefusal, Guess, Input, PeerId, SocketId, Source};
use seesaw_protocol::id::Address;
use seesaw_protocol::limits::QUEUED_SIGNALS;
use seesaw_protocol::signalling::Envelope;
use sha2::{Digest, Sha256};
use tokio::sync::mpsc;
use tokio::time::Instant;

use super::{RawPayload, Realm, State, expected_bytes};

/// A message from this node to other nodes.
#[derive(Debug)]
pub(crate) enum Outbound {
    /// A message, and the node that it is for. `None` stands for all nodes.
    Message(Option<NodeId>, NodeMessage<RawPayload>),
    /// For all nodes.
    Guess(Guess),
}

/// A frame of the relay, the node that it is for, and when it expires if it does.
pub(crate) type ParcelOutgoing = (NodeId, Parcel, Option<Instant>);

/// Statistics of the realm's other nodes, for the metrics.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct NodeStatistics {
    /// Whether the bus between the nodes is connected.
    pub(crate) connected: bool,
    /// How many other nodes this node hears from.
    pub(crate) nodes: usize,
    /// How many ids the other nodes hold.
    pub(crate) remote_ids: usize,
    /// Messages of clients that were sent to other nodes.
    pub(crate) forwarded: u64,
    /// Messages of clients that came from other nodes.
    pub(crate) delivered: u64,
    /// Messages to other nodes that were dropped because the queue to the bus was full.
    pub(crate) dropped: u64,
}

/// The state of this node as a member of a cluster.
#[derive(Debug)]
pub(super) struct Nodes {
    cluster: Cluster<RawPayload>,
    claiming: BTreeMap<SocketId, Claiming>,
    outgoing: mpsc::Sender<Outbound>,
    /// A separate queue for relay frames, so that they can't crowd out the other messages.
    parcels: mpsc::Sender<ParcelOutgoing>,
    statistics: NodeStatistics,
}

/// A client whose id is being claimed.
#[derive(Debug)]
struct Claiming {
    source: Source,
    params: ConnectParams,
    /// The messages that the client has sent meanwhile, with their lengths; at most [`QUEUED_SIGNALS`].
    early: Vec<(Envelope<RawPayload>, usize)>,
}

impl Realm {
    /// Joins the realm to a cluster. Messages for other nodes go to `outgoing`, and relay frames to `parcels`.
    pub(crate) fn join(
        &self,
        cluster: Cluster<RawPayload>,
        outgoing: mpsc::Sender<Outbound>,
        parcels: mpsc::Sender<ParcelOutgoing>,
    ) {
        self.lock().nodes = Some(Nodes {
            cluster,
            claiming: BTreeMap::new(),
            outgoing,
            parcels,
            statistics: NodeStatistics::default(),
        });
    }

    /// Reports that the bus between the nodes has connected or disconnected.
    pub(crate) fn set_connected(&self, connected: bool) {
        let input = if connected { ClusterInput::Connected } else { ClusterInput::Disconnected };
        self.lock().cluster_input(input);
    }

    /// Handles a message from another node.
    pub(crate) fn received_from(&self, from: NodeId, message: NodeMessage<RawPayload>) {
        self.lock().cluster_input(ClusterInput::Received { from, message });
    }

    /// Records a guess at a join code that another node has reported.
    pub(crate) fn received_guess(&self, guess: Guess) {
        let state = &mut *self.lock();
        state.broker.note_guess(state.now, guess);
    }

    /// Statistics of the realm's other nodes; `None` if it is the only one.
    pub(crate) fn node_statistics(&self) -> Option<NodeStatistics> {
        let state = self.lock();
        let nodes = state.nodes.as_ref()?;
        Some(NodeStatistics {
            connected: nodes.cluster.is_connected(),
            nodes: nodes.cluster.nodes(),
            remote_ids: nodes.cluster.remote_ids(),
            ..nodes.statistics
        })
    }
}

impl State {
    /// Connects a client. In a cluster, the client may have to wait until this node has claimed its id.
    pub(super) fn connect(&mut self, socket: SocketId, source: Source, params: ConnectParams) {
        // Run the timeouts first, so that a client that has timed out no longer holds its id.
        self.input(Input::Tick);
        let id = self.broker.id_to_claim(&params);
        let (Some(nodes), Some(id)) = (&mut self.nodes, id) else {
            return self.input(Input::Connected { socket, source, params });
        };
        if let Err(refusal) = self.broker.admit_code(self.now, source, &params) {
            return self.refuse(socket, refusal);
        }
        let token = digest(&params.token);
        nodes.claiming.insert(socket, Claiming { source, params, early: Vec::new() });
        let unix_micros =
            SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_micros();
        let unix_micros = u64::try_from(unix_micros).unwrap_or(u64::MAX);
        self.cluster_input(ClusterInput::Claim { socket, id, token, unix_micros });
        // Drain the broker's outputs, which report what `admit_code` has charged for the join code.
        self.input(Input::Tick);
    }

    /// Handles a message of a client, or keeps it until the client's id is claimed.
    pub(super) fn receive(
        &mut self,
        socket: SocketId,
        message: Envelope<RawPayload>,
        bytes: usize,
    ) {
        let claiming = self.nodes.as_mut().and_then(|nodes| nodes.claiming.get_mut(&socket));
        match claiming {
            Some(claiming) if claiming.early.len() < QUEUED_SIGNALS => {
                claiming.early.push((message, bytes));
            }
            Some(_) => {}
            None => self.input(Input::Received { socket, message, bytes }),
        }
    }

    /// Cancels the pending claim, if any, of a socket that has closed.
    pub(super) fn forget_claim(&mut self, socket: SocketId) {
        if let Some(nodes) = &mut self.nodes
            && nodes.claiming.remove(&socket).is_some()
        {
            self.cluster_input(ClusterInput::Closed { socket });
        }
    }

    /// Handles the timeouts that are due in the broker and in the cluster.
    pub(super) fn tick(&mut self) {
        self.input(Input::Tick);
        self.cluster_input(ClusterInput::Tick);
    }

    /// Tells the cluster that this node no longer holds `id`.
    pub(super) fn release(&mut self, id: PeerId) {
        self.cluster_input(ClusterInput::Release { id });
    }

    /// Tells the other nodes of a guess at a join code.
    pub(super) fn share(&mut self, guess: Guess) {
        self.send_out(Outbound::Guess(guess));
    }

    /// Passes a message on to the node of its destination.
    pub(super) fn forward(&mut self, message: Envelope<RawPayload>, source: Option<Source>) {
        if let Some(nodes) = &mut self.nodes {
            nodes.statistics.forwarded += 1;
        }
        self.cluster_input(ClusterInput::Forward { message, source });
    }

    /// Queues a relay frame for the node of its destination. Returns `Some(false)` if the queue is full, and `None` if
    /// no reachable node holds the destination.
    pub(super) fn forward_parcel(
        &self,
        parcel: Parcel,
        expires_at: Option<Instant>,
    ) -> Option<bool> {
        let nodes = self.nodes.as_ref().filter(|nodes| nodes.cluster.is_connected())?;
        let id = Address::Player { room: parcel.game, player: parcel.to }.to_peer_id();
        Some(nodes.parcels.try_send((nodes.cluster.node_of(&id)?, parcel, expires_at)).is_ok())
    }

    /// Announces to the other nodes that this node leaves, and then closes the channel to the bus.
    pub(super) fn leave_nodes(&mut self) {
        self.cluster_input(ClusterInput::Stop);
        self.nodes = None;
    }

    /// Handles one input and carries out all commands that result.
    fn cluster_input(&mut self, input: ClusterInput<RawPayload>) {
        let Some(nodes) = &mut self.nodes else {
            return;
        };
        nodes.cluster.handle_input(self.now, input);
        while let Some(output) = self.nodes.as_mut().and_then(|nodes| nodes.cluster.poll_output()) {
            self.carry_out(output);
        }
    }

    fn carry_out(&mut self, output: ClusterOutput<RawPayload>) {
        match output {
            ClusterOutput::Broadcast(message) => self.send_out(Outbound::Message(None, message)),
            ClusterOutput::Send { to, message } => {
                self.send_out(Outbound::Message(Some(to), message));
            }
            ClusterOutput::Admit { socket } => self.admit(socket),
            ClusterOutput::Refuse { socket } => {
                if let Some(nodes) = &mut self.nodes {
                    nodes.claiming.remove(&socket);
                }
                self.refuse(socket, ConnectRefusal::IdTaken);
            }
            ClusterOutput::Evict { id, same_client } => {
                self.input(Input::Evicted { id, same_client });
            }
            ClusterOutput::Appeared { id } => self.input(Input::Appeared { id }),
            ClusterOutput::Vanished { id } => self.input(Input::Vanished { id }),
            ClusterOutput::Deliver { message, source } => {
                if let Some(nodes) = &mut self.nodes {
                    nodes.statistics.delivered += 1;
                }
                let bytes = expected_bytes(&message);
                self.input(Input::Forwarded { message, source, bytes });
            }
        }
    }

    /// Registers a client whose id is claimed. The broker may still refuse it, for another reason.
    fn admit(&mut self, socket: SocketId) {
        let claiming = self.nodes.as_mut().and_then(|nodes| nodes.claiming.remove(&socket));
        let Some(Claiming { source, params, early }) = claiming else {
            return;
        };
        let id = PeerId::new(&params.id);
        self.input(Input::Connected { socket, source, params });
        match id {
            Some(id) if self.broker.socket_of(id.as_str()) != Some(socket) => self.release(id),
            _ => {}
        }
        for (message, bytes) in early {
            self.input(Input::Received { socket, message, bytes });
        }
    }

    fn send_out(&mut self, message: Outbound) {
        if let Some(nodes) = &mut self.nodes
            && nodes.cluster.is_connected()
            && nodes.outgoing.try_send(message).is_err()
        {
            nodes.statistics.dropped += 1;
        }
    }
}

/// The hash of a client's token. Other nodes see only the hash.
fn digest(token: &str) -> TokenDigest {
    let hash = Sha256::digest(token);
    TokenDigest(*hash.first_chunk().expect("a SHA-256 has 32 bytes"))
}
