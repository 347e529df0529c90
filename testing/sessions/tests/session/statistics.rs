//! The statistics of a session, for a bug report.

use std::time::Duration;

use seesaw_room::SessionStatistics;
use sessions::Clients;
use sessions::clients::player;

fn statistics(clients: &Clients, client: usize) -> SessionStatistics {
    clients.session(client).statistics(clients.local(client))
}

#[test]
fn host_and_guest_agree_on_the_term_and_list_their_links() {
    let clients = Clients::connected(3);
    let host = statistics(&clients, 0);
    let guest = statistics(&clients, 1);
    assert_eq!(host.term, guest.term);
    assert_eq!(host.term.map(|term| term.host.player), Some(player(0)));
    assert_eq!(guest.me.player, player(1));

    let peers = |of: &SessionStatistics| -> Vec<_> {
        of.links.iter().filter_map(|link| link.peer).map(|peer| peer.player).collect()
    };
    assert_eq!(peers(&host), [player(1), player(2)]);
    assert!(peers(&guest).contains(&player(0)));
    let host_link =
        guest.links.iter().find(|link| link.peer.is_some_and(|peer| peer.player == player(0)));
    assert_eq!(host_link.unwrap().round_trip, Some(Duration::ZERO), "the network takes no time");
}

#[test]
fn only_a_guest_measures_the_games_clock() {
    let clients = Clients::connected(2);
    let host = statistics(&clients, 0);
    let guest = statistics(&clients, 1);
    assert_eq!(host.clock_samples, 0);
    assert!(guest.clock_samples > 0);
    let room_time =
        |of: &SessionStatistics, client: usize| of.offset.to_room(clients.local(client));
    assert_eq!(room_time(&host, 0), room_time(&guest, 1));
    assert_ne!(host.offset, guest.offset, "the clocks of the clients are hours apart");
}
