//! Warm-up presses and reactions: all players see them, and they score nothing.

use std::time::Duration;

use game::gesture::Reaction;
use game::{Control, Direction, GameEvent, Phase, limits};
use seesaw_room::{Event, Opening};
use sessions::Clients;
use sessions::clients::{LiveDelivery, config, player};

use crate::SECOND;

fn reaction(index: u8) -> Reaction {
    Reaction::try_from(index).expect("there are six")
}

/// The reactions that a client was told of, up to now from the last `Clients::forget`.
fn reacted(clients: &Clients, client: usize) -> Vec<(seesaw_protocol::id::PlayerId, u8)> {
    let shown = |event: &GameEvent| match *event {
        GameEvent::Reacted { player, reaction } => Some((player, reaction.into())),
        _ => None,
    };
    clients.events(client).iter().filter_map(shown).collect()
}

#[test]
fn all_see_the_warm_up_and_it_scores_nothing() {
    let mut clients = Clients::connected(3);
    let before = clients.session(0).state().clone();

    clients.press(1, Direction::Right, 5);
    clients.press(1, Direction::Left, 3);
    clients.press(0, Direction::Left, 1);
    clients.pass(Duration::from_millis(250));

    for client in 0..3 {
        let snapshot = clients.snapshot(client);
        let warm_ups = snapshot.players.iter().map(|player| player.warm_up);
        assert_eq!(warm_ups.collect::<Vec<_>>(), [(0, 1), (5, 3), (0, 0)], "client {client}");
        assert_eq!(clients.session(client).state(), &before, "client {client}");
    }

    let late = clients.join(config(3, Opening::Join), Duration::ZERO);
    clients.pass(SECOND);
    clients.control(0, Control::Start);
    clients.pass(5 * SECOND);

    let snapshot = clients.snapshot(late);
    assert!(snapshot.players.iter().all(|player| player.plays));
    assert!(snapshot.players.iter().all(|player| player.points == 0));
    assert!(snapshot.players.iter().all(|player| player.positive + player.negative == 0));
}

#[test]
fn each_lobby_has_a_warm_up_of_its_own() {
    let mut clients = Clients::connected(2);
    clients.press(1, Direction::Right, 5);

    clients.control(0, Control::Start);
    clients.pass(5 * SECOND);
    clients.control(0, Control::EndMatch);
    clients.control(0, Control::ToLobby);

    for client in 0..2 {
        let snapshot = clients.snapshot(client);
        assert_eq!(snapshot.phase, Phase::Lobby);
        assert!(snapshot.players.iter().all(|player| player.warm_up == (0, 0)), "client {client}");
    }
}

#[test]
fn all_see_a_reaction_once() {
    let mut clients = Clients::connected(3);
    clients.control(0, Control::React(reaction(1)));
    clients.control(2, Control::React(reaction(5)));
    clients.pass(SECOND);
    for client in 0..3 {
        let mut shown = reacted(&clients, client);
        shown.sort_unstable_by_key(|&(_, reaction)| reaction);
        assert_eq!(shown, [(player(0), 1), (player(2), 5)], "client {client}");
    }
}

#[test]
fn too_many_reactions_are_dropped_and_none_is_shown_during_a_round() {
    let mut clients = Clients::connected(2);

    for _ in 0..20 {
        clients.control(1, Control::React(reaction(0)));
    }
    clients.pass(SECOND);
    let burst = usize::try_from(limits::OWN_REACTIONS.burst).expect("small");
    assert_eq!(reacted(&clients, 0).len(), burst);

    clients.control(0, Control::Start);
    clients.pass(5 * SECOND);
    clients.forget(0);
    clients.control(1, Control::React(reaction(0)));
    clients.pass(SECOND);
    assert_eq!(reacted(&clients, 0), []);
}

#[test]
fn a_player_who_reacts_all_the_time_is_not_refused_if_the_network_repeats_messages() {
    let mut clients = Clients::connected(2);
    clients.set_live_delivery(LiveDelivery::Twice);
    for _ in 0..60 {
        clients.control(1, Control::React(reaction(0)));
        clients.pass(SECOND);
    }
    let is_refusal = |event: &GameEvent| matches!(event, GameEvent::Room(Event::Refused { .. }));
    assert!(!clients.events(0).iter().any(is_refusal));
}
