//! Two groups that the network has partitioned play the same round, and meet while it runs.

use std::time::Duration;

use game::settings::Settings;
use game::{Control, Direction, GameEvent, Phase};
use seesaw_room::Event;
use sessions::Clients;
use sessions::clients::player;

use crate::SECOND;

const GROUPS: [[usize; 2]; 2] = [[0, 1], [2, 3]];

/// Everybody presses once in each step, so a round of half a minute has 300 presses.
const STEP: Duration = Duration::from_millis(100);

fn is_one_group(clients: &Clients) -> bool {
    let sees_all = |it| clients.snapshot(it).players.iter().filter(|it| it.connected).count() == 4;
    (0..4).all(sees_all)
}

/// Four clients in a lobby with these settings, partitioned into [`GROUPS`] with a host each.
fn partitioned(settings: Settings) -> Clients {
    let mut clients = Clients::connected(4);
    clients.control(0, Control::Settings(settings.with_round_secs(30).with_pause_secs(None)));
    clients.part(&GROUPS[1]);
    let has_two_groups = |clients: &Clients| {
        let size = |it| clients.snapshot(it).players.iter().filter(|it| it.connected).count();
        (0..4).all(|client| size(client) == 2) && clients.snapshot(3).host != Some(player(0))
    };
    clients.pass_until("each group has a host", 120 * SECOND, has_two_groups);
    clients.pass(5 * SECOND);
    clients
}

/// The group `first` starts its match, and the other one `lag` steps later. The network is whole again from then on.
/// Everybody presses all the time until the result.
fn play(clients: &mut Clients, first: usize, lag: u32, what: &str) {
    let mut has_met_in_round = false;
    for step in 0..lag + 400 {
        for (group, at) in [(GROUPS[first], 0), (GROUPS[1 - first], lag)] {
            for client in group.into_iter().filter(|_| step == at) {
                clients.control(client, Control::Start);
            }
        }
        if step == lag {
            clients.part(&[]);
        }
        clients.pass(STEP / 2);
        for client in 0..4 {
            clients.press(client, [Direction::Left, Direction::Right][step as usize % 2], 1);
            let snapshot = clients.snapshot(client);
            let plays = snapshot.player(snapshot.me).is_some_and(|me| me.plays);
            assert!(plays, "client {client} watches in step {step}, {what}");
        }
        clients.pass(STEP / 2);
        let all_play = (0..4).all(|it| matches!(clients.snapshot(it).phase, Phase::Playing { .. }));
        has_met_in_round |= all_play && is_one_group(clients);
    }
    assert!(has_met_in_round, "the groups have not met in the round, {what}");
}

#[test]
fn two_groups_that_meet_in_the_same_round_both_finish_it_and_every_press_counts() {
    for (first, lag) in [0, 1].into_iter().flat_map(|it| [0, 7, 40, 110].map(|lag| (it, lag))) {
        let what = format!("group {first} began {lag} steps earlier");
        let mut clients = partitioned(Settings::default());

        play(&mut clients, first, lag, &what);

        for client in 0..4 {
            let snapshot = clients.snapshot(client);
            assert!(matches!(snapshot.phase, Phase::Result { .. }), "client {client}, {what}");
            let presses: Vec<_> = snapshot.players.iter().map(|it| it.total_presses).collect();
            assert_eq!(presses, [300; 4], "client {client}, {what}");
            assert!(!clients.session(client).is_result_provisional(), "client {client}, {what}");
            let is_too_fast = |event: &GameEvent| {
                matches!(
                    event,
                    GameEvent::Room(Event::Refused {
                        reason: seesaw_room::RefusalReason::TooFast,
                        ..
                    })
                )
            };
            assert!(!clients.events(client).iter().any(is_too_fast), "client {client}, {what}");
        }
    }
}

#[test]
fn the_players_of_two_groups_that_meet_keep_their_teams() {
    let mut clients = partitioned(Settings::default().with_teams(true));
    let teams = |clients: &Clients| {
        [0, 1, 2, 3].map(|it| clients.snapshot(it).player(player(it)).and_then(|me| me.team))
    };
    let before = teams(&clients);

    play(&mut clients, 0, 40, "with teams");

    assert_eq!(teams(&clients), before);
    let scores = clients.snapshot(0).teams.expect("there are teams");
    assert_eq!(scores.map(|team| team.members), [2; 2]);
    assert_eq!(scores.map(|team| team.per_head), [150_000_000; 2]);
}
