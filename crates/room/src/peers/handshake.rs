//! The handshake: both sides of a link say who they are.
//!
//! Each side sends a hello once the channels are open, and its proof once the other's hello has
//! arrived: a signature of everything that the two have told each other
//! ([`Transcript`](protocol::handshake::Transcript)). A link on which both proofs were given, and
//! whose peer was accepted, is *established*: it has a [`Peer`]. Nothing that a peer says is believed
//! before that.
//!
//! The proof also shows whether its sender knows the room's invite code. A host admits no newcomer without
//! it. A player that looks for its host follows a peer only if that peer is a member or knows this player's code.

use alloc::boxed::Box;
use alloc::vec::Vec;

use proof::key::{Signature, Statement};
use protocol::id::{PlayerId, Replica};
use protocol::invitation::{InviteCode, InviteCodes, InviteProof};
use protocol::peer::{Hello, Message};
use protocol::time::Instant;

use super::contact::{Contact, Progress};
use super::greeting::Greeting;
use super::{Peer, Peers};
use crate::connections::{Binding, Connections, Link};
use crate::identity::Identity;
use crate::input::LinkId;
use crate::limits;
use crate::outbox::Outbox;
use crate::output::{Command, RefusalReason};

impl Peers {
    /// The channels of a link are open: sends this side's hello. Returns the messages that arrived before.
    pub(crate) fn greet(
        &mut self,
        now: Instant,
        id: LinkId,
        binding: Binding,
        hello: Hello,
        out: &mut Outbox,
    ) -> Vec<Vec<u8>> {
        let contact = self.contacts.entry(id).or_insert_with(|| Contact::new(now));
        let greeting = Progress::Greeting(Greeting::new(binding, &hello, now));
        out.send(id, Message::Hello(hello));
        match core::mem::replace(&mut contact.progress, greeting) {
            Progress::Negotiating(early) => early,
            Progress::Greeting(_) | Progress::Established(_) => Vec::new(),
        }
    }

    /// The peer says who it is. This side proves itself in answer. `last_incarnation` is the highest one of
    /// that player in the state.
    pub(crate) fn receive_hello(
        &mut self,
        id: LinkId,
        hello: &Hello,
        identity: &Identity,
        last_incarnation: u16,
        out: &mut Outbox,
    ) -> Result<(), RefusalReason> {
        let replica = hello.replica();
        let is_possible = self.is_incarnation_possible(hello.replica(), last_incarnation);
        let greeting = self.greeting_mut(id).ok_or(RefusalReason::OutOfPlace)?;
        let is_another = greeting.addressed().is_some_and(|player| player != replica.player);
        if hello.game != identity.room {
            return Err(RefusalReason::OtherGame);
        } else if hello.application() != identity.application {
            return Err(RefusalReason::OtherApplication);
        } else if is_another || replica.player == identity.me.player {
            return Err(RefusalReason::Impersonation);
        } else if !is_possible {
            return Err(RefusalReason::Impossible);
        }
        let statement = greeting.receive_hello(hello).ok_or(RefusalReason::OutOfPlace)?;
        out.command(Command::Sign { statement });
        Ok(())
    }

    /// Sends this side's proof, if a handshake waits for the signature of this statement. Returns its link.
    pub(crate) fn prove(
        &mut self,
        statement: Statement,
        signature: Signature,
        codes: &InviteCodes,
        out: &mut Outbox,
    ) -> Option<LinkId> {
        let is_awaited = |contact: &mut Contact| {
            contact.greeting_mut().is_some_and(|it| it.record_own_proof(statement))
        };
        let id = self.contacts.iter_mut().find_map(|(&id, it)| is_awaited(it).then_some(id))?;
        out.send(id, Message::Proof { signature, invitation: codes.prove(statement) });
        Some(id)
    }

    /// The peer has proved that it is who it said. `code` is the room's present invite code.
    pub(crate) fn receive_proof(
        &mut self,
        id: LinkId,
        invitation: InviteProof,
        code: InviteCode,
        is_host: bool,
    ) {
        let Some(greeting) = self.greeting_mut(id) else { return };
        let Some((hello, statement)) = greeting.awaited_proof() else { return };
        // If one of two hosts has replaced the invitation, neither admits the other.
        let is_invited = if is_host && hosts(hello) {
            invitation.shows_latest(code, statement)
        } else {
            invitation.shows(code, statement)
        };
        greeting.record_peers_proof(is_invited);
    }

    /// Once both sides have proved themselves, takes the peer's hello and whether the peer knows the invite code.
    pub(crate) fn take_outcome(&mut self, id: LinkId) -> Option<(Box<Hello>, bool)> {
        self.greeting_mut(id)?.take_outcome()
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
        let key = contact.greeting()?.restart_key();
        contact.establish(Peer::new(hello, is_member, proved_code, now));
        key
    }

    /// Marks all links to a player as unconfirmed: it has made a new link, so it may have lost the others.
    pub(crate) fn doubt_links_with(&mut self, player: PlayerId) {
        let peers = self.contacts.iter_mut().filter_map(|(_, contact)| contact.peer_mut());
        peers.filter(|peer| peer.player() == player).for_each(|peer| peer.is_confirmed = false);
    }

    /// Records a message after the handshake. Returns `true` if it confirms an unconfirmed link; a refusal never does.
    pub(crate) fn confirm(&mut self, id: LinkId, message: &Message) -> bool {
        let (Some(peer), false) = (self.get_mut(id), matches!(message, Message::Refused(_))) else {
            return false;
        };
        peer.has_answered = true;
        !core::mem::replace(&mut peer.is_confirmed, true)
    }

    /// Chooses one of several links to the same player; both sides choose the same one by [`outlasts`]. A spare link is
    /// closed only after a message has arrived on the kept link while both existed. By then both sides know the kept
    /// link, so neither is left without one. Links to an earlier incarnation are closed at once, since that page is
    /// gone. Returns whether link `id` stays, and the links to close.
    pub(crate) fn choose_link(
        &self,
        id: LinkId,
        me: PlayerId,
        connections: &Connections,
    ) -> (bool, Vec<LinkId>) {
        let mut stays = true;
        let mut closed = Vec::new();
        let Some((link, peer)) = connections.get(id).zip(self.get(id)) else {
            return (stays, closed);
        };
        for (other_id, other_peer) in self.iter().filter(|(_, it)| it.player() == peer.player()) {
            if other_id == id || closed.contains(&id) {
                continue;
            }
            let Some(other) = connections.get(other_id) else { continue };
            let is_kept = outlasts(me, (link, peer), (other, other_peer));
            stays &= is_kept;
            let (kept, spare) = if is_kept { (peer, other_id) } else { (other_peer, id) };
            if kept.is_confirmed || other_peer.replica() != peer.replica() {
                closed.push(spare);
            }
        }
        (stays, closed)
    }

    fn greeting_mut(&mut self, id: LinkId) -> Option<&mut Greeting> {
        self.contacts.get_mut(&id)?.greeting_mut()
    }

    /// Whether the replica's incarnation is plausible: not too far above the player's highest known incarnation.
    fn is_incarnation_possible(&self, replica: Replica, last: u16) -> bool {
        let connected = self.iter().map(|(_, peer)| peer.replica());
        let connected = connected.filter(|known| known.player == replica.player);
        let highest = connected.map(|known| known.incarnation).fold(last, u16::max);
        replica.incarnation <= highest.saturating_add(limits::INCARNATION_JUMP)
    }
}

/// Whether the sender of a hello hosts.
pub(crate) fn hosts(hello: &Hello) -> bool {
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
        link.is_offerer() == (me > peer.player())
    } else {
        link.number() > other.number()
    }
}
