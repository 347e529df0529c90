//! Lines of the log, for a person who reads a replay.

use seesaw_protocol::id::Address;
use seesaw_room::engine::Transfer;
use seesaw_room::{Command, Input};

use crate::ids::TabId;
use crate::scene::Scene;
use crate::tab::Tab;

/// An input of the session in a tab.
pub(crate) fn input(tab: TabId, input: &Transfer<impl core::fmt::Debug>) -> String {
    match input {
        Transfer::Input(Input::Received { link, channel, bytes }) => {
            format!("{tab} ← {link:?} {channel:?} {:?}", message(bytes))
        }
        Transfer::Input(input) => format!("{tab} ← {input:?}"),
        other => format!("{tab} ← {other:?}"),
    }
}

/// A command of the session in a tab.
pub(crate) fn command(tab: TabId, command: &Command) -> String {
    match command {
        Command::Send { link, channel, bytes } => {
            format!("{tab} → {link:?} {channel:?} {:?}", message(bytes))
        }
        Command::Save(bytes) => format!("{tab} → saves {} bytes", bytes.len()),
        command => format!("{tab} → {command:?}"),
    }
}

/// One line for each tab: its host and term, its connection, and what it is linked with.
pub(crate) fn scene(scene: &Scene) -> Vec<String> {
    scene.tabs.iter().map(|tab| describe_tab(scene, tab)).collect()
}

fn describe_tab(scene: &Scene, tab: &Tab) -> String {
    let id = tab.id();
    let Some(session) = tab.session() else {
        return format!("{id}: no page, has left: {}", tab.has_left());
    };
    let index = |player| scene.tabs.of_player(player).map(|tab| tab.id().index());
    let snapshot = session.snapshot(tab.local(scene.env.now()));
    let term = session.state().host_term().map(|term| (term.number, index(term.host.player)));
    let connected = snapshot.players.iter().filter(|player| player.connected);
    let connected: Vec<_> = connected.filter_map(|player| index(player.id)).collect();
    let links: Vec<_> = scene.connections.states(id).collect();
    let address = |address| match address {
        Address::Host { index, .. } => format!("host address {index}"),
        Address::Player { .. } => "own address".to_owned(),
    };
    let sockets: Vec<_> = scene.signalling.addresses(id).map(address).collect();
    format!(
        "{id}: host {} term {term:?} {:?} {:?} shows {connected:?} runs {} removed {} byzantine {} \
         links {links:?} sockets {sockets:?}",
        session.is_host(),
        snapshot.connection,
        snapshot.phase,
        tab.running().is_some(),
        tab.is_removed(),
        tab.is_byzantine(),
    )
}

fn message(bytes: &[u8]) -> Box<dyn core::fmt::Debug> {
    match game::message::decode(bytes) {
        Ok(message) => Box::new(message),
        Err(error) => Box::new(error),
    }
}
