//! A peer has proved who it is. This file decides whether its link stays, and whether a host lets it in.

use alloc::vec::Vec;

use protocol::delta::Delta;
use protocol::extension::Feature;
use protocol::invitation::InviteCode;
use protocol::limits::PLAYERS;
use protocol::membership::Member;
use protocol::peer::{Hello, Message};

use super::{Facts, Membership};
use crate::input::{Control, LinkId};
use crate::limits;
use crate::output::{Event, RefusalReason};
use crate::session::outbox::Outbox;
use crate::session::part::Part;
use crate::session::peers::{self, Peer};
use crate::state::GameState;

/// What the game knew of a peer when its handshake ended.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Arrival {
    /// Whether the game has never had this player.
    pub(crate) is_new: bool,
    pub(crate) was_member: bool,
    /// The game's present invite code, if the peer has proved that it knows it.
    pub(crate) code: Option<InviteCode>,
    pub(crate) reception: Reception,
}

/// What becomes of a peer that has arrived.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Reception {
    /// The election and then a host judge it further. It `is_known` if it is a member or invited.
    Accepted { is_known: bool },
    /// It is told why it can't play this host's match.
    Refused(RefusalReason),
    /// This player looks for its host, and the peer only knows the game's id, or an older invitation.
    Stranger,
}

impl Membership {
    /// Judges the sender of a hello. A removed player is refused. If that player hosts, it is first sent the signed
    /// removal, because it may not believe a bare refusal.
    pub(crate) fn receive(
        &self,
        id: LinkId,
        hello: &Hello,
        is_invited: bool,
        facts: &Facts,
        out: &mut Outbox,
    ) -> Result<Arrival, RefusalReason> {
        let player = hello.replica().player;
        if facts.state.is_removed(player) {
            if peers::hosts(hello) {
                let removals = facts.state.removal(player).copied().into_iter().collect();
                out.send(id, Message::Delta(Delta { removals, ..Delta::default() }));
            }
            return Err(RefusalReason::Removed);
        }
        let was_member = facts.state.is_member(player);
        let is_known = was_member || is_invited;
        let reception = match facts.part {
            Part::Host if hosts_party(facts) && !hello.features().contains(Feature::Party) => {
                Reception::Refused(RefusalReason::Outdated)
            }
            Part::Neither if !is_known => Reception::Stranger,
            Part::Host | Part::Guest(_) | Part::Neither => Reception::Accepted { is_known },
        };
        let code = is_invited.then_some(self.codes.present());
        Ok(Arrival { is_new: !facts.state.remembers(player), was_member, code, reception })
    }

    /// Decides whether a peer may come in. Returns the delta that makes it a member, unless it is one.
    pub(crate) fn enrol(
        &self,
        peer: &Peer,
        state: &GameState,
    ) -> Result<Option<Delta>, RefusalReason> {
        let player = peer.player();
        if state.is_member(player) {
            Ok(None)
        } else if state.is_removed(player) {
            Err(RefusalReason::Removed)
        } else if !peer.is_invited(self.codes.present()) {
            Err(RefusalReason::Uninvited)
        } else if state.stage().is_some_and(|record| record.door_closed) {
            Err(RefusalReason::Closed)
        } else if self.presence.players().len() >= PLAYERS || state.is_full() {
            Err(RefusalReason::Full)
        } else {
            let members =
                Vec::from([Member { player, seat: state.next_seat(), request: peer.request() }]);
            Ok(Some(Delta { members, ..Delta::default() }))
        }
    }

    /// Records that a hello's sender was admitted. Returns a delta with its profile, or `None` if that is unsigned.
    pub(crate) fn welcome(&mut self, hello: &Hello, is_new: bool) -> Option<Delta> {
        let player = hello.replica().player;
        if is_new && hello.claim.is_none() {
            // It has played nowhere else.
            self.absences.record_newcomer(player);
        }
        let profiles = Vec::from([(player, hello.profile.clone())]);
        hello.profile.signed_by.map(|_| Delta { profiles, ..Delta::default() })
    }

    /// Called when a guest has arrived. If the game is crowded, emits an event and returns the control that closes the
    /// door. That keeps room for the players whom the host invites anew.
    pub(crate) fn close_if_crowded(
        is_new: bool,
        state: &GameState,
        out: &mut Outbox,
    ) -> Option<Control> {
        let beyond = state.remembered().checked_sub(limits::CROWDED);
        let closes =
            is_new && beyond.is_some_and(|beyond| beyond % PLAYERS == 0) && !state.is_full();
        if closes {
            out.event(Event::Crowded);
        }
        closes.then_some(Control::CloseDoor(true))
    }
}

/// The links of the guests that can't play this host's match.
pub(crate) fn outdated_guests(facts: &Facts) -> Vec<LinkId> {
    if !hosts_party(facts) {
        return Vec::new();
    }
    facts.peers.find_all(&|peer| !peer.understands(Feature::Party))
}

fn hosts_party(facts: &Facts) -> bool {
    facts.part.is_host() && facts.state.stage().is_some_and(|record| record.settings.party())
}
