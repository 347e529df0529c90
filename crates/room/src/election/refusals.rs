//! Whose refusal may end this session.

use protocol::peer::Refusal;

use super::context::Context;
use crate::input::LinkId;
use crate::role::Role;
use crate::status::Ending;

/// The ending that a refusal causes, or `None` if its sender has no authority to end this session. These peers have it:
///
/// - the host;
/// - while this player looks for the host: the peer at an address where it has dialled the host, if
///   the refusal answers this player's hello, and the peer has proved who it is;
/// - if this player hosts: a peer that answers its hello with a refusal. A former host is believed if it says that this
///   player was removed. So is a member that also hosts, unless this player is the incumbent. If such a member says
///   that the invitation was replaced, it is believed only while nobody else is connected: its own invitation may be
///   the replaced one, without its knowledge.
pub(super) fn ending(
    refusal: Refusal,
    id: LinkId,
    role: Role,
    is_incumbent: bool,
    context: &Context,
) -> Option<Ending> {
    let (link, peer) = context.connections.get(id).zip(context.peers.get(id))?;
    let has_authority = match role {
        Role::Guest(host_link) => host_link == id,
        _ if peer.has_answered() => false,
        Role::Neither => {
            let host = context.state.host_term().map(|term| term.host.player);
            link.is_offerer() && link.address().player().is_none_or(|it| Some(it) == host)
        }
        Role::Host => match refusal {
            Refusal::Removed if context.membership.has_followed(peer.player()) => true,
            _ if !peer.said_it_hosts() => false,
            Refusal::Removed => !is_incumbent,
            Refusal::Uninvited => !context.peers.has_any_besides(peer.player()),
            _ => false,
        },
    };
    match refusal {
        _ if !has_authority => None,
        Refusal::Version { ours: theirs } => Some(Ending::Version { theirs }),
        Refusal::Removed => Some(Ending::Removed),
        Refusal::Full => Some(Ending::Full),
        Refusal::Closed => Some(Ending::Closed),
        Refusal::Uninvited => Some(Ending::Uninvited),
        Refusal::Misconduct | Refusal::Malformed | Refusal::OtherGame | Refusal::Flood => {
            Some(Ending::Refused)
        }
        _ => None,
    }
}
