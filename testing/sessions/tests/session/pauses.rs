//! The pauses between rounds: nobody waits for a click, and anybody can hold.

use std::time::Duration;

use game::settings::Settings;
use game::{Admission, Control, Direction, Phase, Snapshot, limits};
use seesaw_protocol::profile::{Participation, Profile};
use seesaw_room::{Connection, Ending, Opening};
use sessions::Clients;
use sessions::clients::{config, player};

use crate::{SECOND, at_result, await_result, left, ready};

fn is_counted_down(snapshot: &Snapshot, round: u8) -> bool {
    matches!(snapshot.phase, Phase::Countdown { .. }) && snapshot.round == round
}

#[test]
fn the_next_round_begins_by_itself_after_the_pause() {
    let mut clients = at_result(3);
    assert_eq!(clients.snapshot(2).next_in, Some(8 * SECOND));
    let left = left(&clients, 2);
    clients.pass(left - Duration::from_millis(20));
    assert!(matches!(clients.snapshot(1).phase, Phase::Result { .. }));
    clients.pass(Duration::from_millis(40));
    for client in 0..3 {
        assert!(is_counted_down(&clients.snapshot(client), 2), "client {client}");
    }
}

#[test]
fn a_match_goes_to_its_podium_without_a_click() {
    let mut clients = Clients::connected(2);
    clients.control(0, Control::Settings(Settings::default().with_rounds(2).with_round_secs(5)));
    ready(&mut clients, &[0, 1]);
    clients.pass(2 * 20 * SECOND);
    assert!(matches!(clients.snapshot(1).phase, Phase::Podium { .. }));
    assert_eq!(clients.snapshot(1).next_in, None, "the podium stays until somebody wants more");
}

#[test]
fn the_pause_ends_when_all_players_are_ready() {
    let mut clients = at_result(3);
    let profile = seesaw_room::profile("Watcher", 3).expect("letters are a name");
    let watching = Profile { participation: Participation::Spectator, ..profile };
    clients.control(2, Control::Profile(watching));

    ready(&mut clients, &[1]);
    let snapshot = clients.snapshot(2);
    assert!(snapshot.player(player(1)).expect("it is there").ready, "everybody sees it");
    assert!(matches!(snapshot.phase, Phase::Result { .. }));

    ready(&mut clients, &[0]);
    assert!(is_counted_down(&clients.snapshot(1), 2), "nobody waits for a spectator");
    assert!(!clients.snapshot(1).player(player(1)).expect("it is there").ready);
}

#[test]
fn anybody_can_hold_a_pause() {
    let mut clients = at_result(3);
    ready(&mut clients, &[0, 1]);
    assert_eq!(clients.snapshot(2).next_in, Some(8 * SECOND), "two of three votes change nothing");

    clients.control(2, Control::Hold);
    for client in 0..3 {
        let snapshot = clients.snapshot(client);
        assert_eq!(snapshot.next_in, None, "client {client}");
        assert!(snapshot.players.iter().all(|player| !player.ready), "all have to say so again");
    }

    clients.pass(60 * SECOND);
    assert!(matches!(clients.snapshot(0).phase, Phase::Result { .. }));

    clients.control(0, Control::Next);
    assert!(is_counted_down(&clients.snapshot(2), 2), "the host can still go on by hand");
}

#[test]
fn a_pause_that_was_held_goes_on_if_somebody_is_not_ready_any_more() {
    let mut clients = at_result(3);
    clients.control(2, Control::Hold);
    ready(&mut clients, &[1, 2]);
    assert_eq!(clients.snapshot(1).next_in, Some(limits::HOST_TIMEOUT), "the host is idle");

    clients.control(0, Control::HandOver(player(1)));
    assert!(clients.snapshot(1).is_host(), "the next host knows that it was held");

    clients.control(2, Control::Ready(false));
    assert_eq!(clients.snapshot(1).next_in, None);
    clients.pass(60 * SECOND);
    assert!(matches!(clients.snapshot(0).phase, Phase::Result { .. }));
}

#[test]
fn the_lobby_waits_for_an_idle_host_only_so_long() {
    let mut clients = Clients::connected(3);
    ready(&mut clients, &[1]);
    assert_eq!(clients.snapshot(1).next_in, None, "another guest is not ready");

    ready(&mut clients, &[2]);
    assert_eq!(clients.snapshot(1).next_in, Some(limits::HOST_TIMEOUT));

    clients.control(2, Control::Ready(false));
    assert_eq!(clients.snapshot(1).next_in, None);

    ready(&mut clients, &[2]);
    clients.pass(limits::HOST_TIMEOUT + Duration::from_millis(50));
    assert!(is_counted_down(&clients.snapshot(1), 1));
}

#[test]
fn the_next_host_goes_on_with_the_pause() {
    let mut clients = at_result(3);
    clients.pass(2 * SECOND);
    let left = left(&clients, 2);
    clients.vanish(0);
    clients.pass(left + Duration::from_millis(50));
    assert_eq!(clients.snapshot(2).host, Some(player(1)));
    assert!(is_counted_down(&clients.snapshot(2), 2), "{:?}", clients.snapshot(2));
}

#[test]
fn a_player_who_is_left_alone_is_not_sent_into_the_next_round() {
    let mut clients = at_result(2);
    clients.control(1, Control::Leave);
    assert_eq!(clients.snapshot(0).next_in, None);
    clients.pass(30 * SECOND);
    assert!(matches!(clients.snapshot(0).phase, Phase::Result { .. }));
    clients.control(0, Control::Next);
    assert!(matches!(clients.snapshot(0).phase, Phase::Result { .. }), "a round needs two players");
    clients.control(0, Control::EndMatch);
    assert!(matches!(clients.snapshot(0).phase, Phase::Podium { .. }));
}

#[test]
fn a_newcomer_plays_the_round_that_is_counted_down() {
    for (millis, plays) in [(1_500, true), (2_600, false)] {
        let mut clients = Clients::connected(2);
        clients.control(0, Control::Settings(Settings::default().with_teams(true)));
        clients.control(0, Control::Start);
        clients.pass(Duration::from_millis(millis));

        let newcomer = clients.join(config(2, Opening::Join), Duration::ZERO);
        clients.pass(3 * SECOND);
        clients.press(newcomer, Direction::Left, 1);

        for client in 0..3 {
            let snapshot = clients.snapshot(client);
            let newcomer = snapshot.player(player(2)).expect("it is there");
            let what = format!("client {client}, after {millis} ms");
            assert_eq!(newcomer.plays, plays, "{what}");
            assert_eq!(newcomer.team.is_some(), plays, "{what}");
            assert_eq!(newcomer.negative, u64::from(plays), "{what}");
        }
    }
}

#[test]
fn a_newcomer_to_a_player_that_was_left_alone_has_time_before_the_next_round() {
    for alone in [15, 60] {
        let left = usize::from(alone == 15);
        let mut clients = at_result(2);
        clients.control(left, Control::Leave);
        clients.pass(alone * SECOND);

        let newcomer = clients.join(config(2, Opening::Join), Duration::ZERO);
        assert_eq!(clients.snapshot(newcomer).next_in, Some(limits::POSTPONED));

        clients.pass(limits::POSTPONED - SECOND / 10);
        for client in [1 - left, newcomer] {
            let phase = clients.snapshot(client).phase;
            assert!(matches!(phase, Phase::Result { .. }), "client {client}, {alone} s alone");
        }

        clients.pass(SECOND / 5);
        assert!(is_counted_down(&clients.snapshot(newcomer), 2), "{alone} s alone");
    }
}

#[test]
fn a_player_whom_all_have_left_after_the_last_round_sees_the_podium() {
    let mut clients = Clients::connected(2);
    clients.control(0, Control::Settings(Settings::default().with_rounds(1).with_round_secs(5)));
    clients.control(0, Control::Start);
    clients.pass_until("the result", 20 * SECOND, |clients| {
        matches!(clients.snapshot(0).phase, Phase::Result { last: true, .. })
    });

    clients.control(1, Control::Leave);
    assert!(clients.snapshot(0).next_in.is_some(), "it is counted down");

    clients.pass(9 * SECOND);
    assert!(matches!(clients.snapshot(0).phase, Phase::Podium { .. }));
}

#[test]
fn after_the_podium_all_ready_players_are_in_a_new_match() {
    let mut clients = at_result(2);
    clients.control(0, Control::EndMatch);
    assert_eq!(clients.snapshot(1).phase, Phase::Podium { winners: vec![player(1)] });

    ready(&mut clients, &[0, 1]);

    let snapshot = clients.snapshot(1);
    assert!(is_counted_down(&snapshot, 1), "{snapshot:?}");
    assert_eq!(snapshot.match_no, 2, "{snapshot:?}");
}

#[test]
fn the_host_plays_again_with_other_settings() {
    let mut clients = at_result(3);
    let settings = Settings::default().with_rounds(1);

    clients.control(0, Control::Rematch(settings));
    assert_eq!(clients.snapshot(1).match_no, 1, "the match is not over");

    clients.control(0, Control::EndMatch);
    clients.control(0, Control::Rematch(settings));

    for client in 0..3 {
        let snapshot = clients.snapshot(client);
        assert!(is_counted_down(&snapshot, 1), "client {client}");
        assert_eq!(snapshot.match_no, 2);
        assert_eq!(snapshot.settings, settings);
    }
}

#[test]
fn a_host_whom_all_have_left_plays_again_in_the_lobby() {
    let mut clients = at_result(2);
    clients.control(0, Control::EndMatch);
    clients.control(1, Control::Leave);
    let settings = Settings::default().with_rounds(2);

    clients.control(0, Control::Rematch(settings));

    let snapshot = clients.snapshot(0);
    assert_eq!(snapshot.phase, Phase::Lobby);
    assert_eq!(snapshot.settings, settings);
}

#[test]
fn every_match_that_a_player_has_won_is_counted() {
    let mut clients = at_result(3);
    let wins = |clients: &Clients| clients.snapshot(2).wins;
    assert_eq!(wins(&clients), [], "the match is not over");

    clients.control(0, Control::EndMatch);
    assert_eq!(wins(&clients), [(player(1), 1)]);

    for (winner, expected) in
        [(0, vec![(player(1), 1), (player(0), 1)]), (0, vec![(player(0), 2), (player(1), 1)])]
    {
        clients.control(0, Control::Rematch(Settings::default().with_rounds(1)));
        clients.pass(Duration::from_millis(3_450));
        clients.press(winner, Direction::Right, 1);
        clients.press(winner, Direction::Left, 1);
        clients.pass(16 * SECOND);
        clients.control(0, Control::Next);
        assert_eq!(wins(&clients), expected);
    }

    clients.control(0, Control::ToLobby);
    assert_eq!(wins(&clients), [(player(0), 2), (player(1), 1)], "the lobby shows them too");
}

#[test]
fn a_round_in_which_the_host_ends_the_match_does_not_count() {
    let mut clients = at_result(2);
    clients.control(0, Control::Next);
    clients.pass(5 * SECOND);
    clients.press(0, Direction::Left, 9);
    clients.press(0, Direction::Right, 9);

    clients.control(0, Control::EndMatch);

    for client in 0..2 {
        let snapshot = clients.snapshot(client);
        assert_eq!(snapshot.phase, Phase::Podium { winners: vec![player(1)] }, "client {client}");
        let points = snapshot.players.iter().map(|player| player.points);
        assert_eq!(points.collect::<Vec<_>>(), [2, 0], "client {client}");
        let balanced = snapshot.players.iter().map(|player| player.total_balanced);
        assert_eq!(balanced.collect::<Vec<_>>(), [2, 0], "client {client}");
    }
}

#[test]
fn a_vote_that_arrives_after_the_pause_changes_nothing() {
    let mut clients = Clients::connected(3);
    let pause = clients.session(1).state().stage().and_then(game::stage::StageRecord::pause_id);
    let pause = pause.expect("the lobby is a pause");
    clients.control(0, Control::Start);
    await_result(&mut clients, 0, 30);
    let vote = game::message::Message::Vote { pause, vote: game::message::Vote::Hold };

    clients.forge(1, 0, seesaw_protocol::peer::Channel::Control, &vote);

    assert!(clients.snapshot(0).next_in.is_some());
}

#[test]
fn the_host_hands_over_and_stays_in_the_game() {
    let mut clients = at_result(4);
    clients.control(0, Control::HandOver(player(2)));
    clients.pass(3 * SECOND);
    for client in 0..4 {
        let snapshot = clients.snapshot(client);
        assert_eq!(snapshot.host, Some(player(2)), "client {client}");
        assert_eq!(snapshot.connection, Connection::Connected { server: true });
        assert_eq!(snapshot.players.iter().filter(|player| player.connected).count(), 4);
    }
}

#[test]
fn a_closed_door_lets_members_back_in_and_nobody_else() {
    let mut clients = Clients::connected(3);
    clients.control(0, Control::Admit(Admission::Closed));
    assert!(clients.snapshot(1).is_door_closed());

    let stranger = clients.join(config(3, Opening::Join), Duration::ZERO);
    let member = clients.reload(2, Opening::Join, Duration::ZERO);
    clients.pass(2 * SECOND);
    assert_eq!(clients.snapshot(stranger).connection, Connection::Ended(Ending::Closed));
    assert_eq!(clients.snapshot(member).connection, Connection::Connected { server: true });

    clients.control(0, Control::Admit(Admission::Ask));
    let stranger = clients.join(config(4, Opening::Join), Duration::ZERO);
    clients.pass(2 * SECOND);
    assert_eq!(clients.snapshot(stranger).connection, Connection::Connected { server: true });
}

#[test]
fn the_choice_of_who_may_join_outlasts_a_reload_a_handover_and_a_match() {
    for admission in [Admission::Open, Admission::Ask, Admission::Closed] {
        let mut clients = Clients::connected(2);
        assert_eq!(clients.snapshot(0).admission, None);
        clients.control(0, Control::Admit(admission));

        let reloaded = clients.reload(0, Opening::Join, Duration::ZERO);
        clients.pass(10 * SECOND);
        assert_eq!(clients.snapshot(reloaded).admission, Some(admission));

        clients.control(reloaded, Control::HandOver(player(1)));
        clients.pass(5 * SECOND);
        for control in [Control::Start, Control::EndMatch, Control::ToLobby] {
            clients.control(1, control);
        }
        let next_lobby = clients.snapshot(1);
        assert_eq!(next_lobby.match_no, 2);
        assert_eq!(next_lobby.admission, Some(admission));
    }
}

#[test]
fn a_display_is_no_player_and_nobodys_host() {
    let mut clients = Clients::connected(1);
    let mut display = config(1, Opening::Join);
    display.profile.participation = Participation::Display;
    let display = clients.join(display, Duration::ZERO);
    let guest = clients.join(config(2, Opening::Join), Duration::ZERO);
    clients.pass(2 * SECOND);
    let players = |client| clients.snapshot(client).players.into_iter().map(|player| player.id);
    assert_eq!(players(display).collect::<Vec<_>>(), [player(0), player(2)]);

    clients.vanish(0);
    clients.pass(4 * SECOND);
    assert!(clients.session(guest).is_host(), "though it came after the display");
    assert_eq!(clients.snapshot(display).host, Some(player(2)));
}

/// A browser clicks a button thirty times a second while somebody holds the Enter key on it.
#[test]
fn a_guest_that_holds_a_key_on_its_button_stays_in_the_game() {
    let mut clients = Clients::connected(3);
    clients.forget(0);
    let link = clients.link(1, 0);

    for click in 0..300 {
        clients.control(1, Control::Ready(click % 2 == 0));
        clients.pass(Duration::from_millis(33));
    }
    assert_eq!(clients.link(1, 0), link);
    assert_eq!(clients.events(0), []);

    clients.pass(SECOND);
    clients.control(1, Control::Ready(true));
    assert!(clients.snapshot(2).player(player(1)).is_some_and(|it| it.ready));
}
