//! Several nodes that form one realm, as a sans-IO state machine: which node holds which id, and
//! who gets an id that two clients want.
//!
//! Each node runs a [`Broker`](crate::Broker) for the clients that are connected to it, and a
//! [`Cluster`] beside it. Nodes exchange [`NodeMessage`]s over a bus that may lose or delay them, or
//! be partitioned. The node that holds an id is the authority for it, and the other nodes keep copies.
//!
//! - **Claims.** A node that wants an id for a client asks all nodes that it hears. Each of them
//!   grants the claim or denies it, and the claim succeeds when all have granted it. A node that
//!   does not answer delays a claim for [`CLAIM_TIMEOUT`] at most; then the claim
//!   succeeds, because clients that can't connect are worse than an id that is held twice for a
//!   moment. There is no lock server.
//! - **One holder.** If two nodes hold or claim an id, both apply `Holding::prevails_over`, which
//!   gives the same answer on both: of two different clients, the earlier one wins; of two sockets of
//!   the same client, the newer one. The other node gives the id up. Before it evicts its client in favour of a
//!   different client, it asks the winning node again, because a partition may have delayed the announcement.
//! - **Copies.** A node announces what it takes and gives up. Its heartbeat carries a [`Summary`] of
//!   all that it holds; a node whose copy has another summary asks for the whole list. This repairs
//!   lost announcements, informs new nodes, and heals partitions.
//! - **Loss.** A node that was silent for [`NODE_TIMEOUT`] is lost, and the ids that
//!   it held are free. Without the bus a node serves its own clients.

mod claims;
mod directory;
mod doubts;
mod holding;
mod messages;
mod node_id;

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use core::time::Duration;

use seesaw_protocol::signalling::Envelope;
use seesaw_protocol::time::Instant;

use self::claims::{Claim, Claims};
use self::directory::{Change, Directory};
use self::doubts::{Doubt, Doubts};
pub use self::holding::{ClaimStamp, Holding, Summary, TokenDigest};
pub use self::messages::NodeMessage;
pub use self::node_id::NodeId;
use crate::ids::{PeerId, SocketId, Source};

/// The maximum number of holdings in one message. Even with the longest ids, the message stays below the 1 MB that a
/// NATS server accepts.
const HOLDINGS_IN_MESSAGE: usize = 2_000;

/// The maximum number of nodes that a node listens to. Further ones are ignored.
const NODES: usize = 64;

/// How often a node sends its heartbeat.
pub const HEARTBEAT: Duration = Duration::from_millis(500);

/// A node that is not heard for this long is lost: four heartbeats.
pub const NODE_TIMEOUT: Duration = Duration::from_secs(2);

/// How long a claim waits for the answers of other nodes.
pub const CLAIM_TIMEOUT: Duration = Duration::from_millis(300);

/// Something that happened.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClusterInput<P> {
    /// The bus is connected, for the first time or again, and this node receives from it.
    Connected,
    /// The bus is lost.
    Disconnected,
    /// A client wants an id that no client of this node holds. The answer is
    /// [`ClusterOutput::Admit`] or [`ClusterOutput::Refuse`].
    Claim {
        /// The client's socket.
        socket: SocketId,
        /// The id.
        id: PeerId,
        /// The digest of the client's token.
        token: TokenDigest,
        /// The time of day, in microseconds since 1970. It orders the claims of different nodes.
        unix_micros: u64,
    },
    /// A socket is closed. Its pending claim, if any, is withdrawn.
    Closed {
        /// The socket.
        socket: SocketId,
    },
    /// No client of this node holds the id any more.
    Release {
        /// The id.
        id: PeerId,
    },
    /// A client of this node has a message for a client of another node.
    Forward {
        /// The message, with its sender and its destination.
        message: Envelope<P>,
        /// The sender's source; `None` for a message of this node's broker.
        source: Option<Source>,
    },
    /// A message of another node arrived.
    Received {
        /// The node that sent it.
        from: NodeId,
        /// The message.
        message: NodeMessage<P>,
    },
    /// This node stops.
    Stop,
    /// Time has passed; see [`Cluster::next_wake`].
    Tick,
}

/// Something that the shell must carry out.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClusterOutput<P> {
    /// Send a message to all other nodes.
    Broadcast(NodeMessage<P>),
    /// Send a message to one node.
    Send {
        /// The node.
        to: NodeId,
        /// The message.
        message: NodeMessage<P>,
    },
    /// The client of this socket gets the id that it wants.
    Admit {
        /// The socket.
        socket: SocketId,
    },
    /// Another client holds the id that this socket's client wants.
    Refuse {
        /// The socket.
        socket: SocketId,
    },
    /// Close the socket of the client that holds this id here; another node's client has it now.
    Evict {
        /// The id.
        id: PeerId,
        /// Whether it is the same client on a newer socket.
        same_client: bool,
    },
    /// Another node holds the id, and none did before.
    Appeared {
        /// The id.
        id: PeerId,
    },
    /// No other node holds the id any more.
    Vanished {
        /// The id.
        id: PeerId,
    },
    /// A message from a client of another node to a client of this node.
    Deliver {
        /// The message, with its sender and its destination.
        message: Envelope<P>,
        /// The sender's source; `None` for a message of the other node's broker.
        source: Option<Source>,
    },
}

/// One node's view of its realm. A shell drives it like a [`Broker`](crate::Broker).
#[derive(Debug)]
pub struct Cluster<P> {
    node: NodeId,
    /// Whether the bus is connected, and since when.
    connected_at: Option<Instant>,
    next_heartbeat: Instant,
    /// The number of claims so far.
    sequence: u64,
    /// The ids that this node holds.
    held: BTreeMap<PeerId, Holding>,
    summary: Summary,
    directory: Directory,
    claims: Claims,
    doubts: Doubts,
    outputs: VecDeque<ClusterOutput<P>>,
}

impl<P> Cluster<P> {
    /// A node that holds no ids and knows no other nodes. `node` must differ from the number of every other node, and
    /// from this node's number before a restart.
    #[must_use]
    pub fn new(node: NodeId) -> Self {
        Self {
            node,
            connected_at: None,
            next_heartbeat: Instant::from_micros(0),
            sequence: 0,
            held: BTreeMap::new(),
            summary: Summary::default(),
            directory: Directory::default(),
            claims: Claims::default(),
            doubts: Doubts::default(),
            outputs: VecDeque::new(),
        }
    }

    /// Handles an input that happened at `now`, after all timeouts that are due by then. `now` must
    /// not be earlier than in the call before.
    pub fn handle_input(&mut self, now: Instant, input: ClusterInput<P>) {
        self.expire(now);
        match input {
            ClusterInput::Connected => self.connect(now),
            ClusterInput::Disconnected => self.connected_at = None,
            ClusterInput::Claim { socket, id, token, unix_micros } => {
                self.sequence += 1;
                let claimed = ClaimStamp { unix_micros, node: self.node, sequence: self.sequence };
                self.claim(now, socket, Holding { id, token, claimed });
            }
            ClusterInput::Closed { socket } => self.withdraw(socket),
            ClusterInput::Release { id } => self.release(&id),
            ClusterInput::Forward { message, source } => self.forward(message, source),
            ClusterInput::Received { from, message } => self.receive(now, from, message),
            ClusterInput::Stop => self.broadcast(NodeMessage::Bye),
            ClusterInput::Tick => {}
        }
    }

    /// The next output, if any. Call this after each input until it returns `None`.
    pub fn poll_output(&mut self) -> Option<ClusterOutput<P>> {
        self.outputs.pop_front()
    }

    /// When the next timeout is due; `None` if there is none.
    #[must_use]
    #[doc(alias = "poll_timeout")]
    pub fn next_wake(&self) -> Option<Instant> {
        let heartbeat = self.connected_at.map(|_| self.next_heartbeat);
        let lost = self.directory.least_recently_heard();
        let lost = lost.map(|(heard, _)| heard + NODE_TIMEOUT);
        heartbeat.into_iter().chain(lost).chain(self.claims.next_deadline()).min()
    }

    /// Whether the bus is connected.
    #[must_use]
    pub const fn is_connected(&self) -> bool {
        self.connected_at.is_some()
    }

    /// How many other nodes are heard.
    #[must_use]
    pub fn nodes(&self) -> usize {
        self.directory.nodes().count()
    }

    /// How many ids the other nodes hold.
    #[must_use]
    pub fn remote_ids(&self) -> usize {
        self.directory.len()
    }

    /// Whether this node holds the id.
    #[must_use]
    pub fn holds(&self, id: &str) -> bool {
        self.held.contains_key(id)
    }

    /// The node that holds the id, if it is another one.
    #[must_use]
    pub fn node_of(&self, id: &str) -> Option<NodeId> {
        self.directory.holder(id).map(|(node, _)| node)
    }

    fn expire(&mut self, now: Instant) {
        while let Some((heard, node)) = self.directory.least_recently_heard() {
            if heard + NODE_TIMEOUT > now {
                break;
            }
            self.lose(now, node);
        }
        while let Some(claim) = self.claims.pop_due(now) {
            self.win(claim);
        }
        if self.connected_at.is_some() && self.next_heartbeat <= now {
            self.beat(now);
        }
    }

    fn beat(&mut self, now: Instant) {
        self.next_heartbeat = now + HEARTBEAT;
        self.broadcast(NodeMessage::Alive(self.summary));
    }

    fn connect(&mut self, now: Instant) {
        self.connected_at = Some(now);
        self.beat(now);
    }

    /// Whether this node connected so recently that it may not have heard from all other nodes yet.
    fn is_joining(&self, now: Instant) -> bool {
        self.connected_at.is_some_and(|at| now < at + CLAIM_TIMEOUT)
    }

    /// Starts a claim for the id that a client wants. Refuses the client at once if another client is known to hold or
    /// claim the id, and admits it at once if there is no other node to ask.
    fn claim(&mut self, now: Instant, socket: SocketId, wanted: Holding) {
        let holder = self.directory.holder(wanted.id.as_str());
        if holder.is_some_and(|(_, token)| token != wanted.token) {
            return self.output(ClusterOutput::Refuse { socket });
        }
        if let Some(earlier) = self.claims.of_id(&wanted.id) {
            if earlier.wanted.token != wanted.token {
                return self.output(ClusterOutput::Refuse { socket });
            }
            let socket = earlier.socket;
            self.claims.withdraw(socket);
            self.output(ClusterOutput::Refuse { socket });
        }
        let waiting: BTreeSet<_> = self.directory.nodes().collect();
        let is_alone = waiting.is_empty() && !self.is_joining(now);
        let claim = Claim { socket, wanted, deadline: now + CLAIM_TIMEOUT, waiting };
        if self.connected_at.is_none() || is_alone {
            return self.win(claim);
        }
        self.broadcast(NodeMessage::Claim(claim.wanted.clone()));
        self.claims.insert(claim);
    }

    /// Completes a successful claim. If another node holds the id anyway, its denial may have been lost. So the id is
    /// removed from the directory. The directory then differs from that node's heartbeat, which makes this node request
    /// its list and resolve the conflict.
    fn win(&mut self, claim: Claim) {
        self.output(ClusterOutput::Admit { socket: claim.socket });
        for node in claim.waiting {
            self.directory.note_missed(node, claim.wanted.claimed);
        }
        let change = self.directory.forget(&claim.wanted.id);
        self.report(change);
        self.summary.add(&claim.wanted);
        self.broadcast(NodeMessage::Held(claim.wanted.clone()));
        self.held.insert(claim.wanted.id.clone(), claim.wanted);
    }

    /// Withdraws the pending claim of a socket that has closed.
    fn withdraw(&mut self, socket: SocketId) {
        if let Some(claim) = self.claims.withdraw(socket) {
            let Holding { id, claimed, .. } = claim.wanted;
            self.broadcast(NodeMessage::Released { id, claimed });
        }
    }

    fn release(&mut self, id: &PeerId) {
        if let Some(holding) = self.held.remove(id) {
            self.summary.remove(&holding);
            self.doubts.forget_id(id);
            let Holding { id, claimed, .. } = holding;
            self.broadcast(NodeMessage::Released { id, claimed });
        }
    }

    fn forward(&mut self, message: Envelope<P>, source: Option<Source>) {
        let node = message.dst.as_deref().and_then(|dst| self.node_of(dst));
        if let Some(to) = node {
            self.output(ClusterOutput::Send {
                to,
                message: NodeMessage::Relay { message, source },
            });
        }
    }

    fn receive(&mut self, now: Instant, from: NodeId, message: NodeMessage<P>) {
        if from == self.node {
            return;
        }
        if matches!(message, NodeMessage::Bye) {
            return self.lose(now, from);
        }
        if !self.hear(now, from) {
            return;
        }
        match message {
            NodeMessage::Alive(summary) => self.compare(now, from, summary),
            NodeMessage::Claim(wanted) => self.judge(from, &wanted),
            NodeMessage::Granted(claimed) => {
                self.doubts.answer(now, claimed);
                if let Some(claim) = self.claims.grant(claimed, from, self.is_joining(now)) {
                    self.win(claim);
                }
            }
            NodeMessage::Denied(claimed) => match self.doubts.answer(now, claimed) {
                Some(id) => self.evict(&id, false),
                None => self.concede(claimed),
            },
            NodeMessage::Held(holding) => self.learn(now, from, &holding),
            NodeMessage::Released { id, claimed } => {
                let change = self.directory.remove(from, &id, claimed);
                self.report(change);
            }
            NodeMessage::WantHoldings => self.list(),
            NodeMessage::Holdings { first, last, part } => {
                self.learn_all(now, from, first, last, part);
            }
            NodeMessage::Relay { message, source } => {
                self.output(ClusterOutput::Deliver { message, source });
            }
            NodeMessage::Bye => {}
        }
    }

    /// Records a message from a node. A new node is answered with a heartbeat, so that it learns of this node at once.
    /// Returns `false` if the node is new and the limit `NODES` is reached.
    fn hear(&mut self, now: Instant, from: NodeId) -> bool {
        if self.directory.hear(now, from) {
            return true;
        }
        if self.nodes() >= NODES {
            return false;
        }
        self.directory.add_node(now, from, self.sequence);
        self.beat(now);
        true
    }

    fn lose(&mut self, now: Instant, node: NodeId) {
        self.doubts.forget_node(node);
        let changes = self.directory.remove_node(node);
        self.report(changes);
        for claim in self.claims.give_up_waiting_for(node, self.is_joining(now)) {
            self.win(claim);
        }
    }

    /// Requests a node's full list of holdings if its summary differs from this node's copy, and repeats the questions
    /// that it has not answered.
    fn compare(&mut self, now: Instant, from: NodeId, summary: Summary) {
        if self.directory.wants_list(now, from, summary) {
            self.output(ClusterOutput::Send { to: from, message: NodeMessage::WantHoldings });
        }
        for (id, token) in self.doubts.overdue(now, from) {
            self.ask(now, from, id, token);
        }
    }

    /// Grants or denies the claim of another node.
    fn judge(&mut self, from: NodeId, wanted: &Holding) {
        let claimed = wanted.claimed;
        let held = self.held.get(&wanted.id);
        // An open doubt means that the claiming client may have held the id before this node's client. This node does
        // not give the id up yet, but must not deny that claim, because a denial would evict the earlier client. The
        // stamps are compared too, because the client may have left and reconnected since the doubt arose.
        let is_doubted =
            self.doubts.find(&wanted.id, from).is_some_and(|doubt| doubt.token == wanted.token);
        let is_denied = match (held, self.claims.of_id(&wanted.id)) {
            (Some(held), _) => {
                held.token != wanted.token && !(is_doubted && wanted.prevails_over(held))
            }
            (None, Some(mine)) => mine.wanted.prevails_over(wanted),
            (None, None) => false,
        };
        if is_denied {
            let message = NodeMessage::Denied(claimed);
            return self.output(ClusterOutput::Send { to: from, message });
        }
        // The same client may have moved to the other node. If that node granted this node's claim, its own claim must
        // be newer, whatever the clocks say. Otherwise its claim may be an old, delayed one, so the stamps decide.
        let is_replaced = |held: &Holding| {
            held.token == wanted.token
                && (self.directory.has_granted(from, held.claimed) || wanted.prevails_over(held))
        };
        if held.is_some_and(is_replaced) {
            self.evict(&wanted.id, true);
        }
        if let Some(mine) = self.claims.of_id(&wanted.id) {
            self.concede(mine.wanted.claimed);
        }
        self.output(ClusterOutput::Send { to: from, message: NodeMessage::Granted(claimed) });
    }

    /// Gives up a claim of this node.
    fn concede(&mut self, claimed: ClaimStamp) {
        if let Some(claim) = self.claims.deny(claimed) {
            self.output(ClusterOutput::Refuse { socket: claim.socket });
        }
    }

    fn evict(&mut self, id: &PeerId, same_client: bool) {
        if self.held.contains_key(id) {
            self.release(id);
            self.output(ClusterOutput::Evict { id: id.clone(), same_client });
        }
    }

    /// Records that another node holds an id. If this node holds the id too, one of the two gives it up.
    fn learn(&mut self, now: Instant, from: NodeId, holding: &Holding) {
        self.settle(now, from, holding);
        let change = self.directory.insert(from, holding);
        self.report(change);
    }

    fn settle(&mut self, now: Instant, from: NodeId, theirs: &Holding) {
        if let Some(mine) = self.held.get(&theirs.id) {
            if mine.prevails_over(theirs) {
                self.broadcast(NodeMessage::Held(mine.clone()));
            } else if mine.token == theirs.token {
                self.evict(&theirs.id, true);
            } else if self.doubts.find(&theirs.id, from).is_none() {
                self.ask(now, from, theirs.id.clone(), theirs.token);
            }
        }
        if let Some(mine) = self.claims.of_id(&theirs.id)
            && mine.wanted.token != theirs.token
        {
            self.concede(mine.wanted.claimed);
        }
    }

    /// Asks a node whether its client with this token still holds an id that this node holds too.
    fn ask(&mut self, now: Instant, to: NodeId, id: PeerId, token: TokenDigest) {
        let Some(mine) = self.held.get(&id).cloned() else { return };
        self.sequence += 1;
        let claimed = ClaimStamp { sequence: self.sequence, ..mine.claimed };
        self.doubts.insert(id, to, Doubt { token, claimed, asked: now });
        // Announce the holding before asking, because the other node may have given the id to a later client meanwhile.
        let question = NodeMessage::Claim(Holding { claimed, ..mine.clone() });
        for message in [NodeMessage::Held(mine), question] {
            self.output(ClusterOutput::Send { to, message });
        }
    }

    fn learn_all(
        &mut self,
        now: Instant,
        from: NodeId,
        first: bool,
        last: bool,
        part: Vec<Holding>,
    ) {
        let Some(all) = self.directory.collect(from, first, last, part) else {
            return;
        };
        for holding in &all {
            self.settle(now, from, holding);
        }
        let changes = self.directory.replace(from, &all);
        self.report(changes);
    }

    /// Broadcasts all holdings of this node, in as many messages as they need.
    fn list(&mut self) {
        let all: Vec<_> = self.held.values().cloned().collect();
        let parts = all.len().div_ceil(HOLDINGS_IN_MESSAGE).max(1);
        for number in 0..parts {
            let part = all.iter().skip(number * HOLDINGS_IN_MESSAGE).take(HOLDINGS_IN_MESSAGE);
            let part = part.cloned().collect();
            self.broadcast(NodeMessage::Holdings {
                first: number == 0,
                last: number + 1 == parts,
                part,
            });
        }
    }

    fn report(&mut self, changes: impl IntoIterator<Item = Change>) {
        self.outputs.extend(changes.into_iter().map(|change| match change {
            Change::Appeared(id) => ClusterOutput::Appeared { id },
            Change::Vanished(id) => ClusterOutput::Vanished { id },
        }));
    }

    fn broadcast(&mut self, message: NodeMessage<P>) {
        self.output(ClusterOutput::Broadcast(message));
    }

    fn output(&mut self, output: ClusterOutput<P>) {
        self.outputs.push_back(output);
    }
}
