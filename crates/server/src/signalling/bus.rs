//! Carries the messages between the nodes of a realm over [NATS](https://nats.io), core publish and
//! subscribe.
//!
//! Every node subscribes to four subjects: the realm's, its own, one for its relay frames, and one for guesses at join
//! codes. NATS does not guarantee delivery: a message is lost if its receiver is not connected, and the publisher is
//! not told. So a node sends itself a probe at every interval, and counts as connected while the probes arrive. All
//! other state follows from the messages ([`broker::cluster`]).

use std::sync::Arc;
use std::time::Duration;

use async_nats::{Client, ConnectOptions, Event, Message, Subscriber};
use broker::Guess;
use broker::cluster::{Cluster, NodeId, NodeMessage};
use broker::relay::Parcel;
use futures_util::StreamExt;
use serde::{Deserialize, Serialize};
use tokio::sync::{Notify, mpsc};
use tokio::time::{Instant, MissedTickBehavior, interval, timeout};
use tracing::{debug, info, warn};
use uuid::Uuid;

use crate::http::health::Readiness;
use crate::nats::client::{NatsConfig, connect, publish};
use crate::nats::login::NatsLogin;
use crate::signalling::attendance::Attendance;
use crate::signalling::realm::{Outbound, ParcelOutgoing, RawPayload, Realm};

/// How many messages may wait to be published. The oldest is less than a second old then.
const MAX_OUTGOING: usize = 65_536;

/// How many frames of the relay may wait to be published: 64 MiB at most.
const MAX_PARCELS: usize = 4_096;

/// How often the node sends itself a probe.
const PROBE_INTERVAL: Duration = Duration::from_millis(500);

/// The node is disconnected when no probe arrived for this long.
const PROBE_TIMEOUT: Duration = Duration::from_secs(2);

/// How long the last messages may take when the server stops.
const LAST_FLUSH: Duration = Duration::from_millis(300);

/// A message as it is published, in JSON.
#[derive(Serialize, Deserialize)]
struct Packet<M> {
    from: NodeId,
    message: M,
}

/// Joins the realm to the other nodes, and carries messages until the realm leaves them.
pub(crate) async fn serve(
    config: NatsConfig,
    login: NatsLogin,
    realm: Arc<Realm>,
    readiness: Readiness,
) {
    let node = random_node();
    let (sender, outgoing) = mpsc::channel(MAX_OUTGOING);
    let (parcel_sender, parcels) = mpsc::channel(MAX_PARCELS);
    realm.join(Cluster::new(node), sender, parcel_sender);
    readiness.set_isolated(true);
    let lost = Arc::new(Notify::new());
    let noticed = Arc::clone(&lost);
    let on_event = move |event: &Event| {
        if matches!(event, Event::Disconnected) {
            noticed.notify_one();
        }
    };
    let name = format!("seesaw {node}");
    let Some(client) = connect(&config, &login, ConnectOptions::new().name(name), on_event).await
    else {
        return;
    };
    let attendance = Attendance::default();
    let bus = Bus { client, name: config.realm, node, realm, readiness, heard: None, attendance };
    let subscribed = async {
        // The probes' subject comes last, so that a received probe proves that all subscriptions are active.
        let relay = bus.client.subscribe(bus.relay_subject(node)).await?;
        let guesses = bus.client.subscribe(bus.guess_subject()).await?;
        let all = bus.client.subscribe(bus.subject(None)).await?;
        let own = bus.client.subscribe(bus.subject(Some(node))).await?;
        Ok::<_, async_nats::SubscribeError>([all, own, relay, guesses])
    };
    match subscribed.await {
        Ok(subscriptions) => bus.run(subscriptions, (outgoing, parcels), &lost).await,
        Err(error) => warn!(%error, "NATS can't be used; this node stays alone"),
    }
}

struct Bus {
    client: Client,
    /// The realm's name.
    name: String,
    /// The number of this node.
    node: NodeId,
    realm: Arc<Realm>,
    readiness: Readiness,
    /// When the last probe arrived; `None` while the node is disconnected.
    heard: Option<Instant>,
    attendance: Attendance,
}

impl Bus {
    async fn run(
        mut self,
        [mut all, mut own, mut relay, mut guesses]: [Subscriber; 4],
        (mut outgoing, mut parcels): (mpsc::Receiver<Outbound>, mpsc::Receiver<ParcelOutgoing>),
        lost: &Notify,
    ) {
        let mut probes = interval(PROBE_INTERVAL);
        probes.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            tokio::select! {
                Some(message) = all.next() => self.receive(&message),
                Some(message) = own.next() => self.receive(&message),
                Some(message) = relay.next() => match Parcel::decode(&message.payload) {
                    Some(parcel) => self.realm.received_parcel(&parcel),
                    None => debug!("a message on NATS is not a frame of the relay"),
                },
                Some(message) = guesses.next() => self.receive_guess(&message),
                Some(parcel) = parcels.recv() => self.publish_parcel(parcel).await,
                message = outgoing.recv() => match message {
                    Some(Outbound::Message(to, message)) => self.publish(self.subject(to), &message).await,
                    Some(Outbound::Guess(guess)) => self.publish(self.guess_subject(), &guess).await,
                    None => break,
                },
                () = lost.notified() => self.disconnect(),
                _ = probes.tick() => self.probe().await,
            }
        }
        // The realm has left the cluster. Flush its last message.
        let _ = timeout(LAST_FLUSH, self.client.flush()).await;
    }

    /// Marks the node as disconnected if the probes have timed out, and sends the next probe.
    async fn probe(&mut self) {
        if self.heard.is_some_and(|at| at.elapsed() > PROBE_TIMEOUT) {
            warn!("NATS does not respond");
            self.disconnect();
        }
        self.report_lost_nodes();
        self.publish(self.subject(Some(self.node)), &()).await;
    }

    fn report_lost_nodes(&mut self) {
        let now = Instant::now();
        let lost: Vec<_> = self.attendance.take_lost(now).iter().map(NodeId::to_string).collect();
        if !lost.is_empty() {
            let nodes = lost.join(", ");
            let still_heard = self.attendance.heard();
            warn!(
                nodes,
                still_heard, "nodes are lost: they have failed, or the line to them is cut"
            );
        }
        self.readiness.set_cut_off(self.attendance.is_cut_off(now));
    }

    fn note_attendance(&mut self, node: NodeId, message: &NodeMessage<RawPayload>) {
        let is_heartbeat = matches!(message, NodeMessage::Alive(_)) && node != self.node;
        if is_heartbeat && self.attendance.hear(Instant::now(), node) {
            info!(%node, "a lost node is heard again");
        } else if matches!(message, NodeMessage::Bye) {
            self.attendance.forget(node);
        }
    }

    fn disconnect(&mut self) {
        if self.heard.take().is_some() {
            self.readiness.set_isolated(true);
            self.realm.set_connected(false);
        }
    }

    fn receive(&mut self, message: &Message) {
        match serde_json::from_slice::<Packet<NodeMessage<RawPayload>>>(&message.payload) {
            Ok(Packet { from, message }) => {
                self.note_attendance(from, &message);
                self.realm.received_from(from, message);
            }
            Err(error) => match serde_json::from_slice::<Packet<()>>(&message.payload) {
                Ok(probe) if probe.from == self.node => self.hear_probe(),
                _ => warn!(%error, "a message on NATS is not of a node"),
            },
        }
    }

    fn receive_guess(&self, message: &Message) {
        match serde_json::from_slice::<Packet<Guess>>(&message.payload) {
            Ok(Packet { from, .. }) if from == self.node => {}
            Ok(Packet { message, .. }) => self.realm.received_guess(message),
            Err(error) => debug!(%error, "a message on NATS is not a guess"),
        }
    }

    fn hear_probe(&mut self) {
        if self.heard.replace(Instant::now()).is_none() {
            info!(realm = self.name, node = %self.node, "joined the realm on NATS");
            self.readiness.set_isolated(false);
            self.realm.set_connected(true);
        }
    }

    async fn publish(&self, subject: String, message: &impl Serialize) {
        let packet = Packet { from: self.node, message };
        let payload = serde_json::to_vec(&packet).expect("messages can be serialized");
        publish(&self.client, subject, payload).await;
    }

    async fn publish_parcel(&self, (to, parcel, expires_at): ParcelOutgoing) {
        if expires_at.is_some_and(|at| at <= Instant::now()) {
            return self.realm.count_late_parcel();
        }
        publish(&self.client, self.relay_subject(to), parcel.encode()).await;
    }

    fn guess_subject(&self) -> String {
        format!("{}.guesses", self.name)
    }

    /// The subject on which a node gets the frames of its relay.
    fn relay_subject(&self, node: NodeId) -> String {
        format!("{}.relay.{node}", self.name)
    }

    /// The subject of the node `to`, or the broadcast subject for `None`.
    fn subject(&self, to: Option<NodeId>) -> String {
        match to {
            Some(node) => format!("{}.node.{node}", self.name),
            None => format!("{}.all", self.name),
        }
    }
}

/// A number for this node, different at each start.
fn random_node() -> NodeId {
    let random = Uuid::new_v4().into_bytes();
    NodeId(u64::from_be_bytes(*random.first_chunk().expect("a UUID has 16 bytes")))
}
