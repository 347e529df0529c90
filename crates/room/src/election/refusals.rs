//! Decides whether a peer's refusal ends this session.

use seesaw_protocol::peer::Refusal;

use super::context::Context;
use crate::input::LinkId;
use crate::role::Role;
use crate::status::Ending;

/// The ending that a refusal on link `id` causes, or `None` if it only closes that link. Only a peer that has proved
/// who it is can have the authority to end this session.
pub(super) fn ending(
    refusal: Refusal,
    id: LinkId,
    role: Role,
    is_incumbent: bool,
    context: &Context,
) -> Option<Ending> {
    let link = context.connections.get(id)?;
    let peer = context.peers.get(id)?;
    let has_authority = match role {
        Role::Guest(host_link) => host_link == id,
        // Any other peer can only turn this player away right after the handshake, and not after accepting the link.
        _ if peer.has_accepted_link() => false,
        // A searching player believes the peer that it has dialled at a host address, or at the known host's address.
        Role::Neither => {
            let host = context.state.host_term().map(|term| term.host.player);
            link.is_offerer() && link.address().player().is_none_or(|dialled| Some(dialled) == host)
        }
        Role::Host => match refusal {
            // A former host of this player may have removed it.
            Refusal::Removed if context.membership.may_be_removed_by(peer.player()) => true,
            // Otherwise only a rival counts: a member that hosts too.
            _ if !peer.said_it_hosts() => false,
            Refusal::Removed => !is_incumbent,
            // The two hosts have different invite codes, and the rival can't know whether its own code is the outdated
            // one. So this host gives up only if nobody else is connected to it.
            Refusal::Uninvited => !context.peers.has_any_besides(peer.player()),
            _ => false,
        },
    };
    if !has_authority {
        return None;
    }

    match refusal {
        Refusal::Version { ours: theirs } => Some(Ending::Version { theirs }),
        Refusal::Removed => Some(Ending::Removed),
        Refusal::Full => Some(Ending::Full),
        Refusal::Closed => Some(Ending::Closed),
        Refusal::Uninvited => Some(Ending::Uninvited),
        Refusal::Misconduct | Refusal::Malformed | Refusal::OtherRoom | Refusal::Flood => {
            Some(Ending::Refused)
        }
        _ => None,
    }
}
