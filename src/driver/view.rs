//! Reads a [`GameView`] from a session and its transport.

use game::{Caveats, Session};
use seesaw_protocol::profile::Profile;
use seesaw_protocol::time::Instant;
use seesaw_room::Connection;
use seesaw_room::engine::Engine;
use seesaw_room::transport::{Transport, WebRtc};

use crate::browser::address;
use crate::view_model::{Contact, GameView, Obstacle, Penalty};

/// Builds the view for `now`: the session's snapshot, and the details that the pages need besides.
pub(super) fn read(engine: &Engine<Session>, contact: Contact, now: Instant) -> GameView {
    let session = engine.session();
    let state = session.state();
    let mut snapshot = session.snapshot(now);
    // The transport notices a dead socket some seconds before the session does.
    if let Connection::Connected { server: has_server } = &mut snapshot.connection
        && engine.is_server_silent()
    {
        *has_server = false;
    }

    let penalty = session.referee().map_or_else(Penalty::default, |referee| Penalty {
        fouls: referee.fouls(),
        refused: referee.refused(),
        last_foul: referee.last_foul(),
        is_held: snapshot.since_start().and_then(|time| referee.held_for(time)).is_some(),
    });
    let local_view = GameView { penalty, ..snapshot.into() };
    let Some(transport) = engine.transport() else {
        // The remaining details concern the network, which a practice or a duel does not have.
        return local_view;
    };

    let Caveats { missing, corrected, .. } = session.caveats();
    let with_name = |player| Some((player, state.profile(player)?.name.clone()));
    let mut linked_replicas =
        transport.links().filter_map(|(link, _)| session.linked_replica(link));
    GameView {
        obstacle: obstacle(transport),
        is_out_of_touch: contact.is_lost(&local_view.snapshot),
        is_undecided: session.is_result_provisional(),
        missing: missing.into_iter().filter_map(with_name).collect(),
        corrected,
        reported_code: session.join_code(),
        echoes: session.echoes(),
        has_display: linked_replicas
            .any(|peer| state.profile(peer.player).is_some_and(Profile::is_display)),
        ..local_view
    }
}

/// The known reason why this page may fail to reach others, if any.
fn obstacle(transport: &Transport) -> Option<Obstacle> {
    // Nothing is known until the server has said whether it has a relay.
    let has_relay = transport.has_relay()?;
    if has_relay {
        // The relay carries the links even where WebRTC fails.
        return None;
    }
    match transport.webrtc() {
        WebRtc::Silent | WebRtc::Missing => Some(Obstacle::NoWebRtc),
        WebRtc::Available if address::wants_relay() => Some(Obstacle::RelayWanted),
        WebRtc::Available => Some(Obstacle::NoRelay),
    }
}
