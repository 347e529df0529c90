//! Matches by the Party rules.

use std::time::Duration;

use game::party::RoundKind;
use game::settings::{Settings, Twist};
use game::twist::{Light, Lights, Referee, Signal};
use game::{Control, Direction, LateStart, Phase};
use seesaw_room::Opening;
use sessions::Clients;
use sessions::clients::{config, player};

use crate::SECOND;

fn party(rounds: u8) -> Settings {
    Settings::default().with_party(true).with_rounds(rounds).with_pause_secs(None)
}

/// Clients at the first instant of a match.
fn playing(players: usize, settings: Settings) -> Clients {
    let mut clients = Clients::connected(players);
    clients.control(0, Control::Settings(settings));
    start(&mut clients, Control::Start);
    clients
}

fn start(clients: &mut Clients, control: Control) {
    clients.control(0, control);
    let Phase::Countdown { left } = clients.snapshot(0).phase else { panic!("no round is called") };
    clients.pass(left);
}

fn score(clients: &mut Clients, balanced: &[usize]) {
    for (client, &balanced) in balanced.iter().enumerate() {
        clients.press(client, Direction::Right, balanced);
        clients.press(client, Direction::Left, balanced);
    }
    clients.pass(Duration::from_millis(20));
}

fn finish(clients: &mut Clients) {
    let has_result = |it: &Clients| matches!(it.snapshot(0).phase, Phase::Result { .. });
    clients.pass_until("the result", 20 * SECOND, has_result);
}

fn pass_until_light(clients: &mut Clients, light: Light) {
    let shows = |it: &Clients| it.snapshot(0).signal() == Some(Signal::Light(light));
    clients.pass_until("the light", 5 * SECOND, shows);
}

/// The points that the shown round has brought, from the first place to the last.
fn shares(snapshot: &game::Snapshot) -> Vec<u64> {
    let round = snapshot.round_result().expect("the round is over");
    snapshot.players.iter().filter_map(|it| round.player(it.id)).map(|it| it.points).collect()
}

/// The points of all players, as the last client shows them.
fn points(clients: &Clients) -> Vec<u64> {
    let snapshot = clients.snapshot(clients.count() - 1);
    (0..clients.count()).map(|of| snapshot.player(player(of)).expect("it plays").points).collect()
}

#[test]
fn a_match_escalates_and_every_place_earns_a_share() {
    let mut clients = playing(3, party(3));
    assert_eq!(clients.snapshot(2).late_start(), None);
    score(&mut clients, &[20, 10, 5]);
    finish(&mut clients);
    let result = clients.snapshot(2);
    assert_eq!(points(&clients), [20, 10, 5]);
    assert_eq!(shares(&result), [20, 10, 5]);
    assert_eq!(result.next_round_kind(), Some(RoundKind::Chase));
    let late = LateStart { players: vec![player(0)], by: 3 * SECOND, left: 3 * SECOND };
    assert_eq!(result.late_start(), Some(late.clone()));

    start(&mut clients, Control::Next);
    clients.pass(2 * SECOND);
    assert_eq!(clients.snapshot(2).late_start(), Some(LateStart { left: SECOND, ..late }));
    score(&mut clients, &[9, 4, 2]);
    clients.pass(SECOND);
    assert!(clients.snapshot(2).late_start().is_none());
    assert!(!clients.snapshot(0).starts_late);
    score(&mut clients, &[1]);
    finish(&mut clients);
    assert_eq!(points(&clients), [21, 14, 7], "only the last presses of the fastest count");

    start(&mut clients, Control::Next);
    let last = clients.snapshot(0);
    assert_eq!(last.round_kind(), RoundKind::Final);
    assert_eq!(last.next_round_kind(), None);
    assert_eq!(last.pot, 70);
    assert!(last.starts_late);
    score(&mut clients, &[9, 1, 2]);
    finish(&mut clients);
    assert_eq!(points(&clients), [21, 14 + 23, 7 + 47]);

    clients.control(0, Control::Next);
    assert_eq!(clients.snapshot(1).phase, Phase::Podium { winners: vec![player(2)] });
    assert!(!clients.snapshot(1).was_one_sided());
}

#[test]
fn a_slower_player_who_leads_is_not_held_back() {
    let mut clients = playing(2, party(4));
    score(&mut clients, &[20, 19]);
    finish(&mut clients);
    start(&mut clients, Control::Next);
    score(&mut clients, &[2, 8]);
    finish(&mut clients);
    assert_eq!(points(&clients), [29, 20]);
    assert_eq!(clients.snapshot(0).late_start().map(|late| late.players), Some(vec![player(1)]));

    start(&mut clients, Control::Next);
    score(&mut clients, &[3, 3]);

    let starts_late = [0, 1].map(|client| clients.snapshot(client).starts_late);
    let scores = [0, 1].map(|of| clients.snapshot(of).player(player(of)).map(|it| it.balanced));
    assert_eq!(starts_late, [false, true]);
    assert_eq!(scores, [Some(3), Some(0)]);
}

#[test]
fn under_the_arrow_the_late_start_is_halved_and_the_largest_pot_counts() {
    let mut clients = playing(2, party(3).with_twist(Some(Twist::Arrow)));
    let press_the_arrow = |clients: &mut Clients, times| {
        let Some(Signal::Arrow(side)) = clients.snapshot(0).signal() else { panic!("no arrow") };
        clients.press(0, side, times);
        clients.snapshot(0).player(player(0)).map(|it| it.positive + it.negative)
    };
    for _ in 0..2 {
        press_the_arrow(&mut clients, 9);
        let snapshot = clients.snapshot(0);
        let (rule, since_start) = snapshot.rule().zip(snapshot.since_start()).expect("it runs");
        clients.pass(rule.next_change(since_start));
    }
    finish(&mut clients);
    assert_eq!(clients.snapshot(1).late_start().map(|late| late.by), Some(SECOND * 3 / 2));

    start(&mut clients, Control::Next);
    clients.pass(SECOND * 3 / 2 - SECOND / 100);
    assert_eq!(press_the_arrow(&mut clients, 1), Some(0));
    clients.pass(SECOND / 100);
    assert_eq!(press_the_arrow(&mut clients, 1), Some(1));

    let snapshot = clients.snapshot(1);
    assert_eq!(snapshot.pot, 9);
    assert_eq!(snapshot.earlier_pot().map(|round| round.id.round_no), Some(1));
}

#[test]
fn thirty_players_get_different_points() {
    let mut clients = playing(30, party(2));
    score(&mut clients, &Vec::from_iter((1..=24).rev()));
    for client in 24..30 {
        clients.press(client, Direction::Left, client);
    }
    finish(&mut clients);
    let points = points(&clients);
    assert!(points.is_sorted_by(|better, worse| better > worse), "{points:?}");
    assert_eq!(shares(&clients.snapshot(7)), points);
}

#[test]
fn a_press_on_red_costs_a_second_of_green() {
    let mut clients = playing(2, party(1));

    pass_until_light(&mut clients, Light::Amber);
    score(&mut clients, &[1, 1]);

    pass_until_light(&mut clients, Light::Red);
    assert_eq!(clients.snapshot(1).signal(), clients.snapshot(0).signal());
    clients.press(1, Direction::Left, 1);

    pass_until_light(&mut clients, Light::Green);
    score(&mut clients, &[2, 2]);
    clients.pass(Lights::WAIT);
    score(&mut clients, &[4, 4]);
    finish(&mut clients);

    let counts = clients.snapshot(0).players.into_iter().map(|it| (it.positive, it.negative));
    assert_eq!(counts.collect::<Vec<_>>(), [(7, 7), (5, 5)]);
    let fouls = |client| clients.session(client).referee().map(Referee::fouls);
    assert_eq!([0, 1].map(fouls), [Some(0), Some(1)]);
}

#[test]
fn a_session_is_woken_when_the_signal_changes() {
    for twist in [Twist::Light, Twist::Arrow, Twist::Beat] {
        let mut clients = playing(2, Settings::default().with_twist(Some(twist)));
        for _ in 0..6 {
            let snapshot = clients.snapshot(0);
            let (rule, since_start) = snapshot.rule().zip(snapshot.since_start()).expect("it runs");
            clients.pass(rule.next_change(since_start) - SECOND / 1_000);
            let change = clients.local(0) + SECOND / 1_000;
            assert!(clients.session(0).next_wake() <= Some(change));
            clients.pass(SECOND / 1_000);
        }
    }
}

#[test]
fn the_leading_team_starts_late_and_the_final_counts_twice() {
    let mut clients = playing(4, party(2).with_teams(true));
    score(&mut clients, &[6, 3, 6, 3]);
    finish(&mut clients);

    start(&mut clients, Control::Next);
    let late = clients.snapshot(1).late_start().expect("a team leads");
    assert_eq!(late.players, [player(0), player(2)]);
    assert_eq!(late.by, 2 * SECOND);

    score(&mut clients, &[9, 2, 9, 2]);
    finish(&mut clients);
    let teams = clients.snapshot(1).teams.expect("there are teams");
    assert_eq!(teams.map(|team| team.match_per_head), [6_000_000, 7_000_000]);
}

#[test]
fn a_reload_and_a_change_of_host_keep_the_rules() {
    let mut clients = playing(3, party(2));
    score(&mut clients, &[20, 10, 5]);
    finish(&mut clients);
    clients.pass(2 * SECOND);
    let again = clients.reload(0, Opening::Create, Duration::ZERO);
    assert_eq!(clients.snapshot(again).settings, party(2), "from what it has saved");
    clients.pass(5 * SECOND);
    assert_eq!(shares(&clients.snapshot(again)), [20, 10, 5]);
}

#[test]
fn a_classic_match_is_one_sided_if_one_player_takes_all_by_a_wide_margin() {
    for (scores, is_one_sided) in [([21, 17, 8], true), ([21, 20, 8], false), ([9, 9, 1], false)] {
        let mut clients = playing(3, party(1).with_party(false));
        score(&mut clients, &scores);
        finish(&mut clients);
        assert!(!clients.snapshot(1).was_one_sided(), "it is not over");
        assert_eq!(shares(&clients.snapshot(1)), points(&clients));

        clients.control(0, Control::Next);
        assert_eq!(clients.snapshot(1).was_one_sided(), is_one_sided, "{scores:?}");
    }
}

#[test]
fn a_foul_costs_nothing_in_the_next_match() {
    let mut clients = playing(2, party(1));
    pass_until_light(&mut clients, Light::Red);
    clients.press(1, Direction::Left, 1);
    finish(&mut clients);
    assert_eq!(clients.session(1).referee().map(Referee::fouls), Some(1));

    clients.control(0, Control::Next);
    start(&mut clients, Control::Rematch(party(1)));

    assert_eq!(clients.session(1).referee(), Some(&Referee::default()));
}

#[test]
fn a_latecomer_sees_the_light_and_has_no_fouls() {
    let mut clients = playing(2, party(1));
    let latecomer = clients.join(config(2, Opening::Join), Duration::ZERO);
    clients.pass(SECOND);

    let session = clients.session(latecomer);
    assert!(session.rule().is_some());
    assert!(session.referee().is_none());
}
