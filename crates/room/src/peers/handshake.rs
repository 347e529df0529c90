//! The handshake: both sides of a link say who they are.
//!
//! Each side sends a hello once the channels are open, and its proof once the other's hello has
//! arrived: a signature of everything that the two have told each other
//! ([`Transcript`](seesaw_protocol::handshake::Transcript)). A link on which both proofs were given, and
//! whose peer was accepted, is *established*: it has a [`Peer`]. Nothing that a peer says is believed
//! before that.
//!
//! The proof also shows whether its sender knows the room's invite code. A host admits no newcomer without
//! it. A player that looks for its host follows a peer only if that peer is a member or knows this player's code.

use alloc::boxed::Box;
use alloc::vec::Vec;

use seesaw_proof::key::{Signature, Statement};
use seesaw_protocol::id::{PlayerId, Replica};
use seesaw_protocol::invitation::{InviteCode, InviteCodes, InviteProof};
use seesaw_protocol::peer::{Hello, Message};
use seesaw_protocol::time::Instant;

use super::contact::{Contact, Progress};
use super::handshake_state::Handshake;
use super::{Peer, Peers};
use crate::connections::{Binding, Connections, Link};
use crate::identity::Identity;
use crate::input::LinkId;
use crate::limits;
use crate::outbox::Outbox;
use crate::output::{Command, RefusalReason};

impl Peers {
    /// Starts the handshake by sending this side's hello. Returns the messages that arrived before the channels opened.
    pub(crate) fn start_handshake(
        &mut self,
        now: Instant,
        id: LinkId,
        binding: Binding,
        hello: Hello,
        out: &mut Outbox,
    ) -> Vec<Vec<u8>> {
        let contact = self.contacts.entry(id).or_insert_with(|| Contact::new(now));
        let handshake = Progress::Handshake(Handshake::new(binding, &hello, now));
        out.send(id, Message::Hello(hello));
        let previous = core::mem::replace(&mut contact.progress, handshake);
        match previous {
            Progress::Negotiating(early) => early,
            Progress::Handshake(_) | Progress::Established(_) => Vec::new(),
        }
    }

    /// Checks and records a peer's hello, and asks the shell to sign this side's proof. `last_incarnation` is the
    /// highest incarnation of that player in the state.
    pub(crate) fn receive_hello(
        &mut self,
        id: LinkId,
        hello: &Hello,
        identity: &Identity,
        last_incarnation: u16,
        out: &mut Outbox,
    ) -> Result<(), RefusalReason> {
        let replica = hello.replica();
        let is_incarnation_possible = self.is_incarnation_possible(replica, last_incarnation);
        let handshake = self.handshake_mut(id).ok_or(RefusalReason::OutOfPlace)?;

        if hello.room != identity.room {
            return Err(RefusalReason::OtherRoom);
        }
        if hello.application != identity.application {
            return Err(RefusalReason::OtherApplication);
        }
        let contradicts_address =
            handshake.addressed_player().is_some_and(|player| player != replica.player);
        if contradicts_address || replica.player == identity.me.player {
            return Err(RefusalReason::Impersonation);
        }
        if !is_incarnation_possible {
            return Err(RefusalReason::Impossible);
        }

        let statement = handshake.receive_hello(hello).ok_or(RefusalReason::OutOfPlace)?;
        out.command(Command::Sign { statement });
        Ok(())
    }

    /// Sends this side's proof on the link whose handshake waits for the signature of `statement`. Returns that link,
    /// or `None` if the signature is not for a handshake.
    pub(crate) fn send_proof(
        &mut self,
        statement: Statement,
        signature: Signature,
        codes: &InviteCodes,
        out: &mut Outbox,
    ) -> Option<LinkId> {
        for (&id, contact) in self.contacts.iter_mut() {
            if let Some(handshake) = contact.handshake_mut()
                && handshake.awaits_own_proof(statement)
            {
                handshake.record_own_proof();
                out.send(id, Message::Proof { signature, invitation: codes.prove(statement) });
                return Some(id);
            }
        }
        None
    }

    /// Records the peer's proof, whose signature is already verified, and whether the peer knows the room's current
    /// invite `code`.
    pub(crate) fn receive_proof(
        &mut self,
        id: LinkId,
        invitation: InviteProof,
        code: InviteCode,
        is_host: bool,
    ) {
        let Some(handshake) = self.handshake_mut(id) else { return };
        let Some((hello, statement)) = handshake.awaited_proof() else { return };
        // A proof also covers the sender's former codes. Between two hosts only the latest code counts, so that if one
        // host has replaced the invitation, neither treats the other as invited.
        let is_invited = if is_host && is_from_host(hello) {
            invitation.shows_latest(code, statement)
        } else {
            invitation.shows(code, statement)
        };
        handshake.record_peers_proof(is_invited);
    }

    /// Once both sides have proved themselves, takes the peer's hello and whether the peer knows the invite code.
    pub(crate) fn take_handshake_outcome(&mut self, id: LinkId) -> Option<(Box<Hello>, bool)> {
        self.handshake_mut(id)?.take_handshake_outcome()
    }

    /// Accepts the sender of a hello as the link's peer. Returns the shared key that authenticates ICE restarts.
    pub(crate) fn establish(
        &mut self,
        now: Instant,
        id: LinkId,
        hello: &Hello,
        is_member: bool,
        proved_code: Option<InviteCode>,
    ) -> Option<Statement> {
        let contact = self.contacts.get_mut(&id)?;
        let key = contact.handshake()?.restart_key();
        contact.establish(Peer::new(hello, is_member, proved_code, now));
        key
    }

    /// Marks all links to a player as unconfirmed. Call this when a new link to that player is established: the older
    /// links may be closed at the player's end, so each must carry a message before it is relied on again.
    pub(crate) fn unconfirm_links_to(&mut self, player: PlayerId) {
        for (_, contact) in self.contacts.iter_mut() {
            if let Some(peer) = contact.peer_mut()
                && peer.player() == player
            {
                peer.is_confirmed = false;
            }
        }
    }

    /// Marks a link as confirmed, because a message after the handshake shows that the peer uses the link. A refusal
    /// does not show that. Returns `true` if this message has confirmed a link that was unconfirmed.
    pub(crate) fn confirm(&mut self, id: LinkId, message: &Message) -> bool {
        if matches!(message, Message::Refused(_)) {
            return false;
        }
        let Some(peer) = self.get_mut(id) else { return false };
        let was_confirmed = peer.is_confirmed;
        peer.is_confirmed = true;
        peer.has_accepted_link = true;
        !was_confirmed
    }

    /// Chooses between link `id` and the other links to the same player. Both sides choose the same link, by
    /// [`outlasts`]. Returns whether link `id` is the chosen one, and the spare links that can be closed now.
    pub(crate) fn choose_link(
        &self,
        id: LinkId,
        me: PlayerId,
        connections: &Connections,
    ) -> (bool, Vec<LinkId>) {
        let (Some(link), Some(peer)) = (connections.get(id), self.get(id)) else {
            return (true, Vec::new());
        };

        let mut is_chosen_link = true;
        let mut to_close = Vec::new();
        for (other_id, other_peer) in self.iter() {
            let is_duplicate = other_id != id && other_peer.player() == peer.player();
            if !is_duplicate || to_close.contains(&id) {
                continue;
            }
            let Some(other_link) = connections.get(other_id) else { continue };
            let wins = outlasts(me, (link, peer), (other_link, other_peer));
            if !wins {
                is_chosen_link = false;
            }

            // The spare link stays open until a message has arrived on the winning link while both existed. By then
            // both sides know the winner, so neither is left without a link. After a reload there is no need to wait,
            // because the page at the end of the spare link is gone.
            let winner = if wins { peer } else { other_peer };
            let spare_id = if wins { other_id } else { id };
            let has_reloaded = other_peer.replica() != peer.replica();
            if winner.is_confirmed || has_reloaded {
                to_close.push(spare_id);
            }
        }
        (is_chosen_link, to_close)
    }

    fn handshake_mut(&mut self, id: LinkId) -> Option<&mut Handshake> {
        self.contacts.get_mut(&id)?.handshake_mut()
    }

    /// Whether the replica's incarnation is plausible: not too far above the player's highest known incarnation.
    fn is_incarnation_possible(&self, replica: Replica, last_in_state: u16) -> bool {
        let connected = self.iter().map(|(_, peer)| peer.replica());
        let same_player = connected.filter(|known| known.player == replica.player);
        let highest = same_player.map(|known| known.incarnation).fold(last_in_state, u16::max);
        replica.incarnation <= highest.saturating_add(limits::INCARNATION_JUMP)
    }
}

/// Whether the sender of a hello hosts.
pub(crate) fn is_from_host(hello: &Hello) -> bool {
    hello.host_term().is_some_and(|term| term.host == hello.replica())
}

/// Whether to keep the first of two links to one player rather than the second. The link to the later incarnation wins.
/// Within one incarnation, the link offered by the player with the higher id wins. If one side has offered both, the
/// later link wins.
fn outlasts(
    me: PlayerId,
    (link, peer): (&Link, &Peer),
    (other, other_peer): (&Link, &Peer),
) -> bool {
    if peer.replica() != other_peer.replica() {
        peer.replica().incarnation > other_peer.replica().incarnation
    } else if link.is_offerer() != other.is_offerer() {
        let own_offer_wins = me > peer.player();
        link.is_offerer() == own_offer_wins
    } else {
        link.creation_order() > other.creation_order()
    }
}
