//! What a keeper says about the reply that follows. A knocker that does not know a remark still understands the reply,
//! so a newcomer with another version gets far enough to be told about the version.

use alloc::format;
use alloc::string::String;

use seesaw_protocol::name::Name;

/// Why a newcomer waits, or who has let it in.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Remark {
    /// The host is in a round, and will be asked when that is over.
    InRound,
    /// A display holds the code, and waits for this player to come and decide.
    Awaiting(Name),
    /// The host was asked, and has said yes.
    ApprovedByHost,
}

impl Remark {
    pub(super) fn encode(&self) -> String {
        match self {
            Self::InRound => "round".into(),
            Self::Awaiting(name) => format!("awaiting {}", name.as_str()),
            Self::ApprovedByHost => "approved".into(),
        }
    }

    pub(super) fn decode(text: &str) -> Option<Self> {
        match text {
            "round" => Some(Self::InRound),
            "approved" => Some(Self::ApprovedByHost),
            _ => {
                let name = String::from(text.strip_prefix("awaiting ")?);
                name.try_into().ok().map(Self::Awaiting)
            }
        }
    }
}
