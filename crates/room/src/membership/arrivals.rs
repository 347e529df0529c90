//! Decides whether a peer that has finished its handshake keeps its link, and whether a host makes it a member.

use alloc::vec::Vec;

use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::invitation::InviteCode;
use seesaw_protocol::limits::PLAYERS;
use seesaw_protocol::membership::Member;
use seesaw_protocol::peer::Hello;

use super::{Context, Membership};
use crate::input::LinkId;
use crate::outbox::Outbox;
use crate::output::RefusalReason;
use crate::peers::{self, Peer};
use crate::role::Role;

/// What the room knew of a peer when its handshake ended.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Arrival {
    pub(crate) was_member: bool,
    /// The room's present invite code, if the peer has proved that it knows it.
    pub(crate) code: Option<InviteCode>,
    pub(crate) decision: Decision,
}

/// What becomes of a peer that has arrived.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Decision {
    /// The peer goes on to the election, and to enrolment if this player hosts. `is_known` says whether the peer is a
    /// member or invited.
    Accepted { is_known: bool },
    /// This player looks for its host, and the peer only knows the room's id, or an older invitation.
    Stranger,
}

impl Membership {
    /// Decides what happens to a peer whose handshake has just ended. Returns an error for a removed player, whose link
    /// must not be established. If that player hosts, it is first sent its signed removal, because a host may ignore a
    /// bare refusal.
    pub(crate) fn judge_arrival(
        &self,
        id: LinkId,
        hello: &Hello,
        is_invited: bool,
        context: &Context,
        out: &mut Outbox,
    ) -> Result<Arrival, RefusalReason> {
        let player = hello.replica().player;
        if context.state.is_removed(player) {
            if peers::is_from_host(hello) {
                let removals = context.state.removal(player).copied().into_iter().collect();
                out.send(id, RoomDelta { removals, ..RoomDelta::default() }.into());
            }
            return Err(RefusalReason::Removed);
        }

        let was_member = context.state.is_member(player);
        let is_known = was_member || is_invited;
        let decision = match context.role {
            Role::Neither if !is_known => Decision::Stranger,
            Role::Host | Role::Guest(_) | Role::Neither => Decision::Accepted { is_known },
        };
        let code = is_invited.then_some(self.codes.present());
        Ok(Arrival { was_member, code, decision })
    }

    /// As the host: decides whether a peer may join. Returns the delta that makes it a member, or `None` if it already
    /// is one.
    pub(crate) fn enrol(
        &self,
        peer: &Peer,
        context: &Context,
    ) -> Result<Option<RoomDelta>, RefusalReason> {
        let player = peer.player();
        let state = context.state;
        if state.is_member(player) {
            Ok(None)
        } else if state.is_removed(player) {
            Err(RefusalReason::Removed)
        } else if !peer.is_invited(self.codes.present()) {
            Err(RefusalReason::Uninvited)
        } else if context.conditions.is_closed {
            Err(RefusalReason::Closed)
        } else if self.presence.players().len() >= PLAYERS || state.is_full() {
            Err(RefusalReason::Full)
        } else {
            let members =
                Vec::from([Member { player, seat: state.next_seat(), request: peer.request() }]);
            Ok(Some(RoomDelta { members, ..RoomDelta::default() }))
        }
    }
}
