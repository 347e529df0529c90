//! Players with different knowledge meet: one was removed without knowing it, one has played alone, one has only just
//! joined, and one is connected twice.

use std::time::Duration;

use game::message::Message;
use game::settings::Settings;
use game::stage::RoundId;
use game::{Control, Direction, GameEvent, Phase};
use seesaw_protocol::id::Replica;
use seesaw_protocol::peer::Message as RoomMessage;
use seesaw_protocol::peer::{Channel, Refusal};
use seesaw_room::{Config, Connection, Ending, Event, Input, Opening};
use sessions::clients::{LiveDelivery, Sent, config, player};
use sessions::{Clients, entries};

use crate::{SECOND, started};

/// Long enough for some dials to fail, and for players to find each other afterwards.
const HALF_A_MINUTE: Duration = Duration::from_secs(30);

fn reload(clients: &mut Clients, client: usize) -> usize {
    clients.reload(client, Opening::Join, Duration::ZERO)
}

fn is_removed(clients: &Clients, client: usize) -> bool {
    clients.snapshot(client).connection == Connection::Ended(Ending::Removed)
}

/// Two players, each hidden while the other hosts, until both host, `higher` in the higher term.
/// Client `first` is shown first and takes the first host address. The other dials it there.
fn two_hosts(higher: usize, first: usize, while_one_is_away: impl Fn(&mut Clients)) -> Clients {
    let mut clients = Clients::connected(2);
    clients.input(1, Input::Unloading);
    while_one_is_away(&mut clients);
    clients.input(0, Input::Unloading);
    clients.input(1, Input::Resumed);
    let is_host = |clients: &Clients| clients.snapshot(1).is_host();
    clients.pass_until("the second player hosts alone", HALF_A_MINUTE, is_host);
    clients.input(1, Input::Unloading);
    for _ in 0..3 {
        clients.input(higher, Input::Resumed);
        clients.input(higher, Input::Unloading);
    }
    for client in [first, 1 - first] {
        clients.input(client, Input::Resumed);
    }
    clients
}

#[test]
fn a_removed_host_learns_of_its_removal_whichever_host_has_the_higher_term() {
    for (higher, first) in [(0, 0), (0, 1), (1, 0), (1, 1)] {
        let remove = |clients: &mut Clients| clients.control(0, Control::Remove(player(1)));
        let mut clients = two_hosts(higher, first, remove);
        let done = |clients: &Clients| is_removed(clients, 1);
        clients.pass_until("the removed host learns of it", HALF_A_MINUTE, done);
        assert!(clients.snapshot(0).is_host());
    }
}

/// The host has lost its network and removed player 2, who goes on as the guest of player 1.
fn unheard_removal() -> Clients {
    let mut clients = Clients::connected(3);
    clients.pass(SECOND);
    clients.lose_network(0);
    clients.drop_sockets(0);
    clients.control(0, Control::Remove(player(2)));
    clients.pass(HALF_A_MINUTE);
    clients
}

#[test]
fn an_incumbent_learns_from_a_former_host_that_it_was_removed() {
    let mut clients = unheard_removal();
    clients.control(1, Control::HandOver(player(2)));
    clients.pass(HALF_A_MINUTE);
    assert!(clients.snapshot(2).is_host());
    clients.restore_network(0);
    clients.pass_until("it learns of it", HALF_A_MINUTE, |clients| is_removed(clients, 2));
}

/// Its saved state names only the later host.
#[test]
fn a_removed_player_that_reloads_under_another_host_and_then_hosts_learns_of_its_removal() {
    let mut clients = unheard_removal();
    let removed = reload(&mut clients, 2);
    clients.pass(HALF_A_MINUTE);
    clients.control(1, Control::HandOver(player(2)));
    clients.pass(HALF_A_MINUTE);
    assert!(clients.snapshot(removed).is_host());
    clients.restore_network(0);
    clients.pass_until("it learns of it", HALF_A_MINUTE, |clients| is_removed(clients, removed));
}

/// Otherwise it would begin another game under the same link if the others vanished.
#[test]
fn a_newcomer_learns_of_the_game_at_the_moment_it_becomes_a_member() {
    let mut clients = Clients::connected(2);
    let newcomer = clients.open(config(2, Opening::Join), Duration::ZERO);
    let is_member =
        |clients: &Clients| clients.session(newcomer).state().is_member(player(newcomer));

    while !is_member(&clients) {
        assert!(clients.deliver(1), "the newcomer becomes a member");
    }

    let state = clients.session(newcomer).state();
    assert_eq!(state.members(), [0, 1, newcomer].map(player));
    assert_eq!(state.stage(), clients.session(0).state().stage());
    assert!(state.stage().is_some());
}

/// The lone host never met the other, who would otherwise have to give up the game.
#[test]
fn a_host_whom_everybody_has_left_learns_what_happened_without_it() {
    let mut clients = Clients::connected(2);
    clients.input(1, Input::Unloading);
    clients.join(config(2, Opening::Join), Duration::ZERO);
    clients.pass(SECOND);
    clients.control(0, Control::Start);
    clients.pass(4 * SECOND);
    clients.press(2, Direction::Right, 5);

    clients.vanish(0);
    let hosts = |client| move |clients: &Clients| clients.snapshot(client).is_host();
    clients.pass_until("the newcomer goes on with the game", HALF_A_MINUTE, hosts(2));

    clients.input(2, Input::Unloading);
    clients.input(1, Input::Resumed);
    clients.pass_until("the other hosts alone", HALF_A_MINUTE, hosts(1));

    clients.input(2, Input::Resumed);
    let is_met = |clients: &Clients| clients.snapshot(1).player(player(2)).is_some();
    clients.pass_until("the two meet", HALF_A_MINUTE, is_met);
    clients.pass(10 * SECOND);

    assert_eq!(clients.session(1).state(), clients.session(2).state());
    let round = RoundId { match_no: 1, round_no: 1 };
    let pressed = Replica { player: player(2), incarnation: 0 };
    assert_eq!(clients.session(1).state().count(round, pressed), (5, 0));
}

/// It would otherwise take itself for the host of a new game, and win over everybody.
#[test]
fn a_newcomer_whose_page_is_hidden_while_it_connects_becomes_a_guest() {
    let mut clients = Clients::connected(2);
    clients.pass(60 * SECOND);
    for (host, next) in [(0, 1), (1, 0)] {
        clients.control(host, Control::HandOver(player(next)));
        clients.pass(SECOND);
    }

    let newcomer = clients.open(config(2, Opening::Join), Duration::ZERO);
    clients.handle(newcomer, Input::Unloading);
    clients.input(newcomer, Input::Resumed);
    clients.pass(10 * SECOND);

    for client in 0..3 {
        assert_eq!(clients.snapshot(client).host, Some(player(0)), "client {client}");
        assert_eq!(clients.snapshot(client).players.len(), 3);
    }
}

#[test]
fn a_former_host_cannot_make_the_host_leave() {
    let mut clients = two_hosts(0, 1, |_| {});
    let follows = |clients: &Clients| clients.snapshot(0).host == Some(player(1));
    clients.pass_until("the two meet", HALF_A_MINUTE, follows);
    clients.pass(SECOND);
    let lie = Message::Room(RoomMessage::Refused(Refusal::Removed));
    clients.forge(0, 1, Channel::Control, &lie);
    assert_eq!(clients.snapshot(1).connection, Connection::Connected { server: true });
}

#[test]
fn a_player_that_meets_a_removed_host_takes_over() {
    let mut clients = Clients::connected(3);
    clients.input(2, Input::Unloading);
    clients.control(0, Control::Remove(player(2)));
    clients.pass(SECOND);
    for client in [0, 1] {
        clients.vanish(client);
    }
    clients.input(2, Input::Resumed);
    let removed_hosts = |clients: &Clients| clients.snapshot(2).is_host();
    clients.pass_until("the removed player hosts alone", HALF_A_MINUTE, removed_hosts);

    let returned = reload(&mut clients, 1);
    let hosts = |clients: &Clients| clients.snapshot(returned).is_host();
    clients.pass_until("the returned player hosts", HALF_A_MINUTE, hosts);

    let learns = |clients: &Clients| is_removed(clients, 2);
    clients.pass_until("the removed player learns of it", HALF_A_MINUTE, learns);
}

#[test]
fn a_newcomer_can_return_from_the_instant_at_which_it_joined() {
    let mut clients = Clients::connected(1);
    let newcomer = clients.join(config(1, Opening::Join), Duration::ZERO);
    clients.vanish(0);
    let reloaded = reload(&mut clients, newcomer);
    let hosts = |clients: &Clients| clients.snapshot(reloaded).is_host();
    clients.pass_until("the newcomer hosts", HALF_A_MINUTE, hosts);
}

/// A reloaded page dials both its former host and the first host address, where the same host is.
#[test]
fn one_of_two_links_to_the_same_player_is_closed() {
    let mut clients = Clients::connected(3);
    let reloaded = reload(&mut clients, 1);
    clients.forget(0);
    clients.pass(SECOND);
    assert_eq!(clients.snapshot(reloaded).connection, Connection::Connected { server: true });
    assert!(
        !clients.events(0).iter().any(|event| matches!(event, GameEvent::Room(Event::Left { .. })))
    );
    let links = clients.session(0).statistics(clients.now()).links;
    let to_it = links.iter().filter(|link| link.peer.is_some_and(|it| it.player == player(1)));
    assert_eq!(to_it.count(), 1, "{links:?}");
}

#[test]
fn a_guest_without_an_answer_to_its_clock_ping_soon_pings_again() {
    let mut clients = Clients::connected(2);
    clients.pass(2 * SECOND);
    clients.forget(1);
    clients.vanish(0);
    clients.pass(2 * SECOND);
    let is_ping = |sent: &&Sent| matches!(sent.message, Message::Room(RoomMessage::Ping { .. }));
    let pings = clients.sent(1).iter().filter(is_ping).count();
    assert!(pings >= 6, "{pings} pings in two seconds without an answer");
}

/// A guest without a network claims the next term alone. If it stayed the host, all others would have to
/// connect with it.
#[test]
fn a_guest_that_loses_its_network_does_not_take_the_host_s_place() {
    for (players, away) in [(2, 1), (4, 1), (4, 3)] {
        for seconds in (2..8).chain([40]) {
            let what = format!("{players} players, {away} is away for {seconds} s");
            let mut clients = Clients::connected(players);
            clients.lose_network(away);
            clients.pass(seconds * SECOND);
            clients.restore_network(away);
            let others = (0..players).filter(|&it| it != away);
            for client in others.clone() {
                clients.forget(client);
            }

            clients.pass(10 * SECOND);

            for client in 0..players {
                assert_eq!(clients.snapshot(client).host, Some(player(0)), "{what}");
                assert!(clients.snapshot(client).players.iter().all(|it| it.connected), "{what}");
            }
            let is_change =
                |event: &GameEvent| matches!(event, GameEvent::Room(Event::HostChanged { .. }));
            let mut events = others.flat_map(|it| clients.events(it));
            assert!(!events.any(is_change), "{what}: the others don't notice");
        }
    }
}

/// The others still have links with it, on which they would follow it.
#[test]
fn a_guest_that_takes_over_as_its_network_returns_does_not_stay_the_host() {
    let mut clients = Clients::connected(4);
    clients.pass(5 * SECOND);
    clients.lose_network(1);
    clients.pass_until("it takes over", 4 * SECOND, |clients| clients.snapshot(1).is_host());
    clients.restore_network(1);
    clients.pass(12 * SECOND);
    for client in 0..4 {
        assert_eq!(clients.snapshot(client).host, Some(player(0)), "client {client}");
    }
}

/// Pages keep their player for eight days after they were closed.
#[test]
fn a_group_meets_again_at_its_link_a_week_later() {
    let mut clients = started(3, 20_000);
    for client in [1, 0, 2] {
        clients.control(client, Control::Leave);
        clients.pass(SECOND);
    }

    let openings = [(1, Opening::Join), (0, Opening::Create), (2, Opening::Join)];
    let returned = openings.map(|(index, opening)| {
        let saved = clients.saved(index).map(<[u8]>::to_vec);
        let saved_age = Duration::from_hours(7 * 24);
        let config = Config { incarnation: 1, saved, saved_age, ..config(index, opening) };
        let client = clients.join(config, Duration::ZERO);
        clients.pass(10 * SECOND);
        client
    });

    for client in returned {
        let snapshot = clients.snapshot(client);
        assert_eq!(snapshot.connection, Connection::Connected { server: true });
        assert_eq!(snapshot.players.iter().filter(|player| player.connected).count(), 3);
    }
}

/// The host has refused it, for example, so that nobody else has them.
#[test]
fn a_page_whose_session_ends_has_saved_the_last_presses() {
    let mut clients = started(2, 4_000);
    clients.press(1, Direction::Right, 3);
    clients.control(1, Control::Leave);
    let saved = clients.saved(1).map(<[u8]>::to_vec);

    let mut later = Clients::new();
    let config = Config { incarnation: 1, saved, ..config(1, Opening::Join) };
    let client = later.join(config, Duration::ZERO);

    let round = RoundId { match_no: 1, round_no: 1 };
    let before = Replica { player: player(1), incarnation: 0 };
    assert_eq!(later.session(client).state().count(round, before), (3, 0));
}

/// It would refuse everybody who knows only the new link.
#[test]
fn a_host_that_crashes_after_it_has_replaced_the_invitation_comes_back_with_the_new_one() {
    let mut clients = Clients::connected(2);
    clients.control(0, Control::ReplaceInvitation);
    let invitation = clients.snapshot(0).invitation;
    clients.vanish(0);
    let saved = clients.saved(0).map(<[u8]>::to_vec);
    let config = Config { incarnation: 1, saved, ..config(0, Opening::Create) };
    let client = clients.join(config, Duration::ZERO);
    assert_eq!(clients.snapshot(client).invitation, invitation);
}

/// It may have played the first round of the next match with another group.
#[test]
fn a_player_that_comes_back_between_two_matches_keeps_the_presses_that_it_made_elsewhere() {
    let round = RoundId { match_no: 2, round_no: 1 };
    let own = Replica { player: player(2), incarnation: 1 };
    let made = entries::counts(round, vec![entries::count(round, own, 120, 120)]);
    for is_back_at_result in [false, true] {
        let mut clients = Clients::connected(3);
        clients.control(0, Control::Settings(Settings::default().with_rounds(1)));
        clients.control(0, Control::Start);
        clients.pass(4 * SECOND);
        clients.vanish(2);
        clients.pass(17 * SECOND);
        assert!(matches!(clients.snapshot(0).phase, Phase::Result { last: true, .. }));

        let returned = is_back_at_result.then(|| reload(&mut clients, 2));
        clients.control(0, Control::Next);
        let client = returned.unwrap_or_else(|| reload(&mut clients, 2));
        clients.control(0, Control::Rematch(Settings::default()));
        clients.pass(4 * SECOND);

        let message = entries::live(clients.session(0).state(), &made);
        clients.forge(client, 0, Channel::Live, &message);

        let count = clients.session(0).state().count(round, own);
        assert_eq!(count, (120, 120), "back at the result: {is_back_at_result}");
    }
}

/// The clock of the host has stood still, because its machine slept. The guest would end its count before it has
/// begun.
#[test]
fn a_player_whose_clock_is_ahead_comes_back_in_a_countdown_and_plays() {
    let mut clients = Clients::connected(3);
    clients.pass(2 * SECOND);
    clients.vanish(2);
    let saved = clients.saved(2).map(<[u8]>::to_vec);
    clients.control(0, Control::Start);
    clients.pass(SECOND);
    let saved_age = 3_600 * SECOND;
    let config = Config { incarnation: 1, saved, saved_age, ..config(2, Opening::Join) };

    // The stage arrives before the guest has read the game's clock.
    clients.set_live_delivery(LiveDelivery::Never);
    let client = clients.join(config, Duration::ZERO);
    clients.set_live_delivery(LiveDelivery::Once);
    clients.pass(4 * SECOND);
    clients.press(client, Direction::Left, 3);
    clients.pass(SECOND);

    let round = RoundId { match_no: 1, round_no: 1 };
    let own = Replica { player: player(2), incarnation: 1 };
    assert_eq!(clients.session(0).state().count(round, own), (0, 3));
}
