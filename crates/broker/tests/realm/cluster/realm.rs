//! A realm of several nodes in virtual time. Messages of one kind (to all, or to one node) between
//! two nodes keep their order, as on NATS; nothing else is ordered.

use std::collections::{BTreeMap, BTreeSet};

use broker::cluster::{Cluster, ClusterInput, ClusterOutput, NodeId, NodeMessage, TokenDigest};
use broker::{PeerId, SocketId};
use seesaw_protocol::time::Instant;

/// The longest time that a message takes, in milliseconds; twice that is less than the claim's
/// time limit.
const MAX_DELAY_MS: u64 = 100;

/// How far each node's clock is ahead of that of the node before it, in milliseconds. The stamps of
/// claims then don't always have the order in which the clients came.
const CLOCK_SKEW_MS: u64 = 700;

#[derive(Clone, Copy, Debug)]
pub(crate) enum Fault {
    /// The nodes with even and with odd numbers don't hear each other.
    Partition,
    /// As `Partition`, but their messages wait and arrive afterwards, as on a TCP connection.
    Stall,
    /// A node loses the bus.
    Disconnect(usize),
    /// A node is killed and starts again; its clients are gone.
    Restart(usize),
    /// This percentage of the messages is lost.
    Lose(u8),
    /// All faults end.
    Heal,
}

struct Node {
    cluster: Cluster<u8>,
    id: NodeId,
    connected: bool,
    holders: BTreeMap<PeerId, (SocketId, u8)>,
    remote: BTreeSet<PeerId>,
}

type Lane = (NodeId, NodeId, bool);

pub(crate) struct Realm {
    now_ms: u64,
    nodes: Vec<Node>,
    /// By the time of arrival and a number that keeps the order.
    bus: BTreeMap<(u64, u64), (NodeId, NodeId, NodeMessage<u8>)>,
    last_arrival: BTreeMap<Lane, u64>,
    wanted: BTreeMap<SocketId, (usize, PeerId, u8)>,
    numbers: u64,
    random: u64,
    partitioned: bool,
    /// The messages that wait during a stall.
    stalled: Option<Vec<(Lane, NodeMessage<u8>)>>,
    loss_percent: u8,
    always_unique: bool,
}

impl Realm {
    pub(crate) fn new(nodes: usize, seed: u64) -> Self {
        let mut realm = Self {
            now_ms: 1,
            nodes: Vec::new(),
            bus: BTreeMap::new(),
            last_arrival: BTreeMap::new(),
            wanted: BTreeMap::new(),
            numbers: 0,
            random: seed | 1,
            partitioned: false,
            stalled: None,
            loss_percent: 0,
            always_unique: false,
        };
        for _ in 0..nodes {
            let node = realm.fresh_node();
            realm.nodes.push(node);
        }
        for node in 0..nodes {
            realm.input(node, ClusterInput::Connected);
        }
        realm
    }

    fn fresh_node(&mut self) -> Node {
        let id = NodeId(self.number());
        Node {
            cluster: Cluster::new(id),
            id,
            connected: true,
            holders: BTreeMap::new(),
            remote: BTreeSet::new(),
        }
    }

    /// From now on two holders of one id fail the test at once.
    pub(crate) fn check_uniqueness_always(&mut self) {
        self.always_unique = true;
    }

    /// A client connects to a node. The shell asks the cluster only if the node does not hold the id.
    pub(crate) fn claim(&mut self, node: usize, id: &str, token: u8) {
        let id = PeerId::new(id).expect("a short text");
        let socket = SocketId(self.number());
        if let Some((held, same)) = self.nodes[node].holders.get_mut(&id) {
            if *same == token {
                *held = socket;
            }
            return;
        }
        self.wanted.insert(socket, (node, id.clone(), token));
        let token = TokenDigest([token; 16]);
        let unix_micros = (self.now_ms + node as u64 * CLOCK_SKEW_MS) * 1_000;
        self.input(node, ClusterInput::Claim { socket, id, token, unix_micros });
    }

    /// The client that holds an id at a node disconnects, or the one that waits for it.
    pub(crate) fn close(&mut self, node: usize, id: &str) {
        let id = PeerId::new(id).expect("a short text");
        if self.nodes[node].holders.remove(&id).is_some() {
            self.input(node, ClusterInput::Release { id });
            return;
        }
        let waiting = self.wanted.iter().find(|(_, (at, what, _))| *at == node && *what == id);
        if let Some(socket) = waiting.map(|(socket, _)| *socket) {
            self.wanted.remove(&socket);
            self.input(node, ClusterInput::Closed { socket });
        }
    }

    pub(crate) fn fault(&mut self, fault: Fault) {
        match fault {
            Fault::Partition => self.partitioned = true,
            Fault::Stall => self.stalled = self.stalled.take().or(Some(Vec::new())),
            Fault::Lose(percent) => self.loss_percent = percent,
            Fault::Disconnect(node) => {
                self.nodes[node].connected = false;
                self.input(node, ClusterInput::Disconnected);
            }
            Fault::Restart(node) => {
                self.wanted.retain(|_, (at, _, _)| *at != node);
                self.nodes[node] = self.fresh_node();
                self.input(node, ClusterInput::Connected);
            }
            Fault::Heal => {
                self.partitioned = false;
                self.loss_percent = 0;
                for (lane, message) in self.stalled.take().unwrap_or_default() {
                    self.send(lane, message);
                }
                for node in 0..self.nodes.len() {
                    if !std::mem::replace(&mut self.nodes[node].connected, true) {
                        self.input(node, ClusterInput::Connected);
                    }
                }
            }
        }
    }

    /// Lets time pass, and delivers what arrives meanwhile.
    pub(crate) fn advance(&mut self, ms: u64) {
        let end = self.now_ms + ms;
        loop {
            let arrival = self.bus.first_key_value().map(|((at, _), _)| *at);
            let wakes = self.nodes.iter().filter_map(|node| node.cluster.next_wake());
            let wake = wakes.min().map(|at| at.as_micros().div_ceil(1_000));
            let next = arrival.into_iter().chain(wake).min().unwrap_or(end).max(self.now_ms);
            if next > end {
                break;
            }
            self.now_ms = next;
            if arrival.is_some_and(|at| at <= next) {
                let (_, (from, to, message)) = self.bus.pop_first().expect("there is one");
                if let Some(to) = self.nodes.iter().position(|n| n.id == to && n.connected) {
                    self.input(to, ClusterInput::Received { from, message });
                }
            } else {
                for node in 0..self.nodes.len() {
                    self.input(node, ClusterInput::Tick);
                }
            }
            if arrival.is_none() && wake.is_none() {
                break;
            }
        }
        self.now_ms = end;
    }

    /// How many claims have no answer.
    pub(crate) fn unanswered(&self) -> usize {
        self.wanted.len()
    }

    /// The nodes that hold an id, with the clients' tokens.
    pub(crate) fn holders(&self, id: &str) -> Vec<(usize, u8)> {
        let holder = |(number, node): (usize, &Node)| {
            node.holders.get(id).map(|(_, token)| (number, *token))
        };
        self.nodes.iter().enumerate().filter_map(holder).collect()
    }

    /// Each id is held once, and each node knows exactly what the others hold.
    pub(crate) fn check_settled(&self) {
        let mut all = BTreeMap::new();
        for node in &self.nodes {
            for id in node.holders.keys() {
                assert!(all.insert(id.clone(), node.id).is_none(), "{id} is held twice");
                assert!(node.cluster.holds(id.as_str()), "{id} is held by a client only");
            }
        }
        for node in &self.nodes {
            assert_eq!(node.cluster.nodes(), self.nodes.len() - 1);
            let others: BTreeSet<_> =
                all.iter().filter(|(_, at)| **at != node.id).map(|(id, _)| id.clone()).collect();
            assert_eq!(node.remote, others, "what {} was told", node.id);
            assert_eq!(node.cluster.remote_ids(), others.len());
            for id in &others {
                assert_eq!(node.cluster.node_of(id.as_str()), Some(all[id]), "{id}");
            }
        }
    }

    fn input(&mut self, node: usize, input: ClusterInput<u8>) {
        let now = Instant::from_micros(self.now_ms * 1_000);
        self.nodes[node].cluster.handle_input(now, input);
        while let Some(output) = self.nodes[node].cluster.poll_output() {
            self.output(node, output);
        }
    }

    fn output(&mut self, node: usize, output: ClusterOutput<u8>) {
        let from = self.nodes[node].id;
        match output {
            ClusterOutput::Broadcast(message) => {
                let others: Vec<_> =
                    self.nodes.iter().map(|n| n.id).filter(|id| *id != from).collect();
                for to in others {
                    self.send((from, to, true), message.clone());
                }
            }
            ClusterOutput::Send { to, message } => self.send((from, to, false), message),
            ClusterOutput::Admit { socket } => {
                let (at, id, token) = self.wanted.remove(&socket).expect("it is wanted, once");
                assert_eq!(at, node);
                let others = self.holders(id.as_str());
                assert!(!self.always_unique || others.is_empty(), "{id} is held by {others:?}");
                let taken = self.nodes[node].holders.insert(id, (socket, token));
                assert_eq!(taken, None);
            }
            ClusterOutput::Refuse { socket } => {
                self.wanted.remove(&socket).expect("it is wanted, once");
            }
            ClusterOutput::Evict { id, .. } => {
                self.nodes[node].holders.remove(&id).expect("it is held");
                self.input(node, ClusterInput::Release { id });
            }
            ClusterOutput::Appeared { id } => assert!(self.nodes[node].remote.insert(id)),
            ClusterOutput::Vanished { id } => assert!(self.nodes[node].remote.remove(&id)),
            ClusterOutput::Deliver { .. } => {}
        }
    }

    fn send(&mut self, lane: Lane, message: NodeMessage<u8>) {
        let (from, to, _) = lane;
        let index = |id| self.nodes.iter().position(|node| node.id == id);
        let (Some(sender), Some(receiver)) = (index(from), index(to)) else {
            return;
        };
        let is_partitioned = self.partitioned && sender % 2 != receiver % 2;
        let is_lost = self.draw(100) < u64::from(self.loss_percent);
        if !self.nodes[sender].connected || is_partitioned || is_lost {
            return;
        }
        if let Some(stalled) = self.stalled.as_mut().filter(|_| sender % 2 != receiver % 2) {
            return stalled.push((lane, message));
        }
        let earliest = self.last_arrival.get(&lane).copied().unwrap_or_default();
        let arrival = (self.now_ms + 1 + self.draw(MAX_DELAY_MS)).max(earliest);
        self.last_arrival.insert(lane, arrival);
        let number = self.number();
        self.bus.insert((arrival, number), (from, to, message));
    }

    fn number(&mut self) -> u64 {
        self.numbers += 1;
        self.numbers
    }

    /// Xorshift (Marsaglia, 2003).
    fn draw(&mut self, below: u64) -> u64 {
        self.random ^= self.random << 13;
        self.random ^= self.random >> 7;
        self.random ^= self.random << 17;
        self.random % below
    }
}
