//! Reads a [`GameView`] from a session and its transport.

use game::{Caveats, Connection, Session};
use protocol::delta::Profile;
use protocol::time::Instant;
use room::engine::Engine;
use room::transport::{Transport, WebRtc};

use crate::browser::address;
use crate::view_model::{GameView, Obstacle, Penalty, Scorecard};

/// What there is to show at `now`.
pub(super) fn of(engine: &Engine<Session>, now: Instant) -> GameView {
    let session = engine.session();
    let state = engine.session().state();
    let mut snapshot = session.snapshot(now);
    // The transport notices a dead socket some seconds before the session does.
    if let Connection::Connected { server } = &mut snapshot.connection {
        *server &= !engine.is_server_silent();
    }
    let penalty = session.fouls().map_or_else(Penalty::default, |fouls| Penalty {
        fouls: fouls.presses(),
        is_held: snapshot.since_start().and_then(|time| fouls.held_for(time)).is_some(),
    });
    let scorecard = Scorecard::of(state, &snapshot);
    let local = GameView { penalty, scorecard, ..snapshot.into() };
    let Some(transport) = engine.transport() else { return local };

    let Caveats { missing, corrected, .. } = session.caveats();
    let with_name = |player| Some((player, state.profile(player)?.name.clone()));
    let mut linked = transport.links().filter_map(|(link, _)| session.linked_replica(link));
    GameView {
        obstacle: obstacle(session, transport),
        is_undecided: session.is_result_provisional(),
        missing: missing.into_iter().filter_map(with_name).collect(),
        corrected,
        has_display: linked.any(|peer| state.profile(peer.player).is_some_and(Profile::is_display)),
        ..local
    }
}

/// The known reason why this page may fail to reach others, if any.
fn obstacle(session: &Session, transport: &Transport) -> Option<Obstacle> {
    if session.met_other_application() {
        return Some(Obstacle::OtherApplication);
    }
    match (transport.has_relay()?, transport.webrtc()) {
        (true, _) => None,
        (false, WebRtc::Silent | WebRtc::Missing) => Some(Obstacle::NoWebRtc),
        (false, WebRtc::Available) if address::wants_relay() => Some(Obstacle::RelayWanted),
        (false, WebRtc::Available) => Some(Obstacle::NoRelay),
    }
}
