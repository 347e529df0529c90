//! The messages between nodes.

use seesaw_protocol::signalling::Envelope;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

use super::holding::{ClaimStamp, Holding, Summary};
use crate::ids::{PeerId, Source};

/// A message between nodes. `P` is the type of the payload of clients' messages.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[serde(bound(serialize = "P: Serialize", deserialize = "P: Deserialize<'de>"))]
pub enum NodeMessage<P> {
    /// To all: the node's heartbeat, with a summary of what it holds.
    Alive(Summary),
    /// To all: the node stops.
    Bye,
    /// To all: the node wants an id.
    Claim(Holding),
    /// To the claim's node: it may have the id.
    Granted(ClaimStamp),
    /// To the claim's node: it may not have the id.
    Denied(ClaimStamp),
    /// To all: the node holds this.
    Held(Holding),
    /// To all: the node does not hold or claim the id any more.
    Released {
        /// The id.
        id: PeerId,
        /// When the node claimed it.
        claimed: ClaimStamp,
    },
    /// To one node: list what you hold.
    WantHoldings,
    /// To all: a part of the list of all that the node holds. The parts follow each other.
    Holdings {
        /// Whether this part is the first.
        first: bool,
        /// Whether this part is the last.
        last: bool,
        /// The part.
        part: Vec<Holding>,
    },
    /// To one node: a message for one of its clients.
    Relay {
        /// The message.
        message: Envelope<P>,
        /// The sender's source; `None` for a message of the node's broker.
        source: Option<Source>,
    },
}

impl Serialize for PeerId {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.as_str())
    }
}

impl<'de> Deserialize<'de> for PeerId {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = String::deserialize(deserializer)?;
        Self::new(&text).ok_or_else(|| de::Error::custom("not a peer id"))
    }
}
