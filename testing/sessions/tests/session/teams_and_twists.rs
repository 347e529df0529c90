//! Teams, and the variations of the rules.

use std::time::Duration;

use game::settings::Settings;
use game::team::Team;
use game::{Control, Direction, GameProfile, Phase};
use seesaw_room::Opening;
use sessions::Clients;
use sessions::clients::{self, player};

use crate::SECOND;

/// Clients in a round of a match with these settings.
fn playing(players: usize, settings: Settings) -> Clients {
    let mut clients = Clients::connected(players);
    clients.control(0, Control::Settings(settings));
    clients.control(0, Control::Start);
    clients.pass(Duration::from_millis(3_450));
    clients
}

fn one_round() -> Settings {
    Settings::new(1, 5).expect("within the bounds")
}

fn score(clients: &mut Clients, client: usize, balanced: usize) {
    clients.press(client, Direction::Right, balanced);
    clients.press(client, Direction::Left, balanced);
}

#[test]
fn the_smaller_team_wins_with_more_per_head() {
    let mut clients = Clients::connected(3);
    clients.control(0, Control::Settings(one_round().with_teams(true)));
    let profile = seesaw_room::profile("Right", 1).expect("letters are a name");
    clients.control(1, Control::Profile(profile.with_team(Some(Team::Right))));

    let dealt = clients.snapshot(2).players.into_iter().map(|player| player.team);
    let teams = [Some(Team::Left), Some(Team::Right), Some(Team::Left)];
    assert_eq!(dealt.collect::<Vec<_>>(), teams, "the lobby shows them");
    let chosen = clients.snapshot(2).players.into_iter().map(|player| player.chosen_team);
    assert_eq!(chosen.collect::<Vec<_>>(), [None, Some(Team::Right), None]);

    clients.control(0, Control::Start);
    clients.pass(Duration::from_millis(3_450));
    score(&mut clients, 0, 5);
    score(&mut clients, 1, 3);
    clients.pass(6 * SECOND);

    for stage in ["result", "podium"] {
        for client in 0..3 {
            let [left, right] = clients.snapshot(client).teams.expect("there are teams");
            assert_eq!(left.members, 2, "{stage}");
            assert_eq!(left.balanced, 5, "{stage}");
            assert_eq!(left.per_head, 2_500_000, "{stage}");
            assert_eq!(right.members, 1);
            assert_eq!(right.balanced, 3);
            assert_eq!(right.per_head, 3_000_000);
            assert!(right.won, "client {client}, {stage}");
            assert!(!left.won, "client {client}, {stage}");
        }
        let won = vec![player(1)];
        match clients.snapshot(1).phase {
            Phase::Result { winners, .. } | Phase::Podium { winners } => {
                assert_eq!(winners, won, "the best player is in the other team");
            }
            other => panic!("{other:?}"),
        }
        clients.control(0, Control::Next);
    }
}

#[test]
fn two_players_who_choose_the_same_team_play_against_each_other() {
    let mut clients = Clients::connected(2);
    clients.control(0, Control::Settings(one_round().with_teams(true)));
    for (client, colour) in [0, 1].into_iter().zip(0..) {
        let profile = seesaw_room::profile("Ana", colour).expect("letters are a name");
        clients.control(client, Control::Profile(profile.with_team(Some(Team::Left))));
    }

    for stage in ["lobby", "round"] {
        let teams = clients.snapshot(1).players.into_iter().map(|player| player.team);
        assert_eq!(teams.collect::<Vec<_>>(), [Some(Team::Left), Some(Team::Right)], "{stage}");
        clients.control(0, Control::Start);
    }
}

/// Clients 0 and 2 at the result of round 1. Client 1, who was the whole other team, has left.
fn without_a_team() -> Clients {
    let mut clients = playing(3, one_round().with_rounds(2).with_teams(true));
    score(&mut clients, 1, 9);
    clients.pass(6 * SECOND);
    clients.control(1, Control::Leave);
    clients
}

#[test]
fn no_round_is_played_against_an_empty_team() {
    let mut clients = without_a_team();

    crate::ready(&mut clients, &[2, 0]);
    clients.control(0, Control::Next);
    clients.pass(30 * SECOND);

    for snapshot in [0, 2].map(|client| clients.snapshot(client)) {
        assert!(matches!(snapshot.phase, Phase::Result { .. }), "{:?}", snapshot.phase);
        assert_eq!(snapshot.round, 1);
        assert_eq!(snapshot.next_in, None);
    }

    clients.control(0, Control::EndMatch);
    clients.control(0, Control::Rematch(clients.snapshot(0).settings));
    let members = clients.snapshot(2).teams.map(|teams| teams.map(|team| team.members));
    assert_eq!(members, Some([1, 1]), "the next match has new teams");
}

#[test]
fn a_newcomer_fills_the_empty_team_whichever_it_chooses() {
    let mut clients = without_a_team();
    clients.pass(30 * SECOND);

    let mut config = clients::config(3, Opening::Join);
    config.profile = config.profile.with_team(Some(Team::Left));
    clients.join(config, Duration::ZERO);
    clients.pass(7 * SECOND);

    let snapshot = clients.snapshot(0);
    let team = snapshot.player(player(3)).and_then(|it| it.team);
    assert_eq!(snapshot.round, 2);
    assert_eq!(team, Some(Team::Right));
}

/// Clients in the second round of a Party match, in which the fastest starts a second late. Client 1 has won the
/// first round.
fn after_a_round(players: usize, settings: Settings) -> Clients {
    let mut clients = playing(players, settings.with_party(true));
    assert!((0..players).all(|client| !clients.snapshot(client).starts_late), "nobody leads yet");
    score(&mut clients, 1, 2);
    clients.pass(6 * SECOND);
    clients.control(0, Control::Next);
    let late = |client| clients.snapshot(client).starts_late;
    assert!(late(1), "the countdown says so");
    assert!(!late(0), "the countdown says so");
    clients.pass(Duration::from_millis(3_450));
    clients
}

fn balanced(clients: &Clients, of: usize) -> u64 {
    clients.snapshot(0).player(player(of)).expect("it plays").balanced
}

#[test]
fn the_others_have_a_head_start_before_the_fastest() {
    let mut clients = after_a_round(2, Settings::new(3, 5).expect("within the bounds"));

    for client in 0..2 {
        score(&mut clients, client, 1);
    }
    clients.pass(SECOND / 2);
    assert_eq!([0, 1].map(|of| balanced(&clients, of)), [1, 0]);

    clients.pass(SECOND / 2);
    assert!(!clients.snapshot(1).starts_late);
    score(&mut clients, 1, 1);
    clients.pass(SECOND / 2);
    assert_eq!(balanced(&clients, 1), 1);
}

#[test]
fn the_leading_team_starts_late_as_a_whole() {
    let settings = Settings::new(3, 5).expect("within the bounds").with_teams(true);
    let clients = after_a_round(4, settings);
    let late = (0..4).map(|client| clients.snapshot(client).starts_late);
    assert_eq!(late.collect::<Vec<_>>(), [false, true, false, true]);
}

#[test]
fn nobody_starts_late_if_two_lead() {
    let settings = Settings::new(3, 5).expect("within the bounds");
    let mut clients = playing(3, settings.with_party(true));
    score(&mut clients, 0, 2);
    score(&mut clients, 1, 2);
    clients.pass(6 * SECOND);
    clients.control(0, Control::Next);
    assert!((0..3).all(|client| !clients.snapshot(client).starts_late));
}

#[test]
fn the_teams_of_the_next_match_are_about_equally_strong() {
    let mut clients = playing(5, one_round().with_teams(true));
    for client in 0..5 {
        score(&mut clients, client, 9 - client);
    }
    clients.pass(6 * SECOND);
    clients.control(0, Control::Next);

    let profile = seesaw_room::profile("Left", 4).expect("letters are a name");
    clients.control(4, Control::Profile(profile.with_team(Some(Team::Left))));
    clients.control(0, Control::Rematch(one_round().with_teams(true)));

    let left = Some(Team::Left);
    let right = Some(Team::Right);
    let teams = (0..5).map(|of| clients.snapshot(2).player(player(of)).and_then(|it| it.team));
    assert_eq!(teams.collect::<Vec<_>>(), [right, left, right, left, left]);
}

#[test]
fn teams_that_are_formed_in_the_lobby_after_a_match_part_its_strongest_players() {
    let mut clients = playing(3, one_round());
    for (client, balanced) in [(0, 15), (1, 5), (2, 14)] {
        score(&mut clients, client, balanced);
    }
    clients.pass(6 * SECOND);

    clients.control(0, Control::ToLobby);
    clients.control(0, Control::Settings(one_round().with_teams(true)));
    let teams = |clients: &Clients| {
        let snapshot = clients.snapshot(clients.count() - 1);
        let team = |of| snapshot.player(player(of)).and_then(|it| it.team).expect("it has one");
        (0..clients.count()).map(team).collect::<Vec<_>>()
    };
    let left = Team::Left;
    let right = Team::Right;
    assert_eq!(teams(&clients), [left, right, right]);

    clients.join(clients::config(3, Opening::Join), Duration::ZERO);
    assert_eq!(teams(&clients), [left, right, right, left], "a newcomer sees the same");

    let profile = seesaw_room::profile("Right", 0).expect("letters are a name");
    clients.control(0, Control::Profile(profile.with_team(Some(right))));
    clients.control(0, Control::Start);
    assert_eq!(teams(&clients), [right, right, right, left], "a choice moves only its player");
}

#[test]
fn a_player_who_misses_a_round_comes_back_to_its_team() {
    let team = |clients: &Clients, client, of| {
        clients.snapshot(client).player(player(of)).and_then(|player| player.team)
    };
    let settings = Settings::new(3, 5).expect("within the bounds").with_teams(true);
    let mut clients = playing(4, settings);
    let before = team(&clients, 0, 3).expect("it plays in a team");

    clients.vanish(3);
    clients.join(clients::config(4, Opening::Join), Duration::ZERO);
    clients.pass(6 * SECOND);
    clients.control(0, Control::Next);
    clients.pass(4 * SECOND);

    let again = clients.reload(3, Opening::Join, Duration::ZERO);
    clients.pass(6 * SECOND);
    clients.control(0, Control::Next);

    for client in [0, again] {
        assert_eq!(team(&clients, client, 3), Some(before));
        let members = clients.snapshot(client).teams.expect("teams").map(|team| team.members);
        assert_eq!(members, [2, 3], "a newcomer had taken its place");
    }
}

#[test]
fn a_removed_player_is_no_head_of_its_team() {
    let mut clients = playing(4, one_round().with_teams(true));
    score(&mut clients, 0, 6);
    score(&mut clients, 1, 5);
    score(&mut clients, 3, 5);
    clients.pass(6 * SECOND);
    let teams = |clients: &Clients| clients.snapshot(1).teams.expect("there are teams");
    let [left, right] = teams(&clients);
    assert!(right.won, "the third player did nothing for the left team");
    assert!(!left.won, "the third player did nothing for the left team");

    clients.control(0, Control::Remove(player(2)));

    for stage in ["result", "podium"] {
        let [left, right] = teams(&clients);
        assert_eq!(left.members, 1, "{stage}");
        assert_eq!(left.per_head, 6_000_000, "{stage}");
        assert!(left.won, "{stage}");
        assert!(!right.won, "{stage}");
        clients.control(0, Control::Next);
    }
}

#[test]
fn in_a_classic_match_the_leader_is_not_told_to_start_late() {
    let mut clients = playing(2, one_round().with_rounds(2));
    score(&mut clients, 1, 2);
    clients.pass(6 * SECOND);

    clients.control(0, Control::Next);

    let leader = clients.snapshot(1);
    assert!(matches!(leader.phase, Phase::Countdown { .. }));
    assert!(!leader.starts_late);
}
