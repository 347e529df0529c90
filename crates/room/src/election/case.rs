//! The input and the result of [`judge`](super::judge).

use core::cmp::Ordering;

/// How a claim arrived.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Via {
    /// In a hello. Its sender may come from another host's group, so it may name a third player.
    Hello,
    /// In the hello of a peer that this player, still the host, has admitted since.
    Admission,
    /// As a message of its own.
    Claim,
    /// In a digest.
    Digest,
    /// It was deferred, and the host is silent or lost now.
    Deferred,
}

/// A claim, and the position of the player who judges it.
#[derive(Clone, Copy, Debug)]
pub struct Case {
    /// How the claim arrived.
    pub via: Via,
    /// How its term compares with the highest that is known.
    pub order: Ordering,
    /// The judge's position towards the sender.
    pub position: Position,
    /// Whether the sender holds the term.
    pub is_from_holder: bool,
    /// Whether the sender and the holder are members.
    pub are_members: bool,
    /// Whether the term number is within reach of the highest known term number.
    pub is_possible: bool,
    /// Whether the sender's hello says that it hosts alone.
    pub is_lone: bool,
    /// Whether the higher of the two terms is over: its holder was removed, or has loaded its page again.
    pub is_over: bool,
}

/// The position of a player towards the sender of a claim.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Position {
    /// It hosts, holds the first host address, has another follower, and does not yield to the sender.
    Incumbent,
    /// It hosts, but is not the incumbent.
    Host,
    /// It is a guest, and the claim has come on the link to its host.
    GuestOfSender,
    /// It is a guest, and the claim has come from its host's player on another link.
    GuestOnOtherLink,
    /// It is the guest of somebody else.
    GuestOfAnother,
    /// It has no host.
    Searching,
}

/// The answer to a claim.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Judgement {
    /// Nothing changes.
    Ignore,
    /// Tell the sender the known term, which is higher.
    Answer,
    /// Refuse the message.
    Refuse,
    /// The sender's word alone does not count: dial the holder.
    MeetHolder,
    /// Go on hosting, in a term that is higher still.
    Outbid,
    /// Look at the claim again when the host is silent or lost.
    Defer,
    /// Record the term, and go on searching.
    Note,
    /// Record the term, and claim the next one.
    Succeed,
    /// Record the term, and follow its holder.
    Follow,
}
