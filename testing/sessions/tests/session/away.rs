//! Whom the pages show as away while a group waits: for each kind of person, each place, and each way to go.

use game::settings::Settings;
use game::{Away, Control, Direction, Phase, StartGate};
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::profile::Participation;
use seesaw_room::{Input, Opening};
use sessions::Clients;
use sessions::clients::{config, player};

use crate::{SECOND, await_result, ready};

const HOST: usize = 0;
const SUCCESSOR: usize = 1;
const GUEST: usize = 2;
const WATCHER: usize = 3;
const TV: usize = 4;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Place {
    Lobby,
    Podium,
}

fn group(place: Place) -> Clients {
    let mut clients = Clients::connected(3);
    for participation in [Participation::Spectator, Participation::Display] {
        let mut config = config(clients.count(), Opening::Join);
        config.profile.participation = participation;
        clients.join(config, SECOND);
    }
    clients.pass(5 * SECOND);
    if place == Place::Podium {
        start_round(&mut clients);
        end_match(&mut clients);
    }
    clients
}

fn start_round(clients: &mut Clients) {
    clients.control(HOST, Control::Start);
    clients.pass(5 * SECOND);
    clients.press(GUEST, Direction::Left, 2);
    clients.press(GUEST, Direction::Right, 2);
    clients.pass(SECOND);
}

fn end_match(clients: &mut Clients) {
    await_result(clients, HOST, 20);
    clients.control(HOST, Control::EndMatch);
    clients.pass(5 * SECOND);
}

/// Runs `check` on a new group for each place and each person. A failing test prints its case last.
fn for_each_person(check: impl Fn(&mut Clients, usize)) {
    for place in [Place::Lobby, Place::Podium] {
        for person in [HOST, SUCCESSOR, GUEST, WATCHER] {
            println!("{place:?}, client {person}");
            check(&mut group(place), person);
        }
    }
}

/// Checks that all clients but those in `except` show exactly the `expected` ones as away.
#[track_caller]
fn assert_away(clients: &Clients, except: &[usize], expected: &[usize]) {
    let players: Vec<PlayerId> = expected.iter().copied().map(player).collect();
    let host = expected.contains(&HOST).then(|| player(HOST));
    for client in (0..clients.count()).filter(|client| !except.contains(client)) {
        let page = clients.snapshot(client);
        assert_eq!(page.away, Away { players: players.clone(), host }, "on client {client}");
        for &away in &players {
            assert_eq!(page.player(away).map(|it| it.connected), Some(false), "on client {client}");
        }
    }
}

fn lock_phone(clients: &mut Clients, person: usize) {
    clients.fall_asleep(person);
    clients.pass(20 * SECOND);
}

#[test]
fn a_hidden_tab_that_keeps_running_is_not_away() {
    for_each_person(|clients, person| {
        clients.pass(20 * SECOND);
        assert_away(clients, &[], &[]);

        clients.input(person, Input::Resumed);
        assert_away(clients, &[], &[]);
    });
}

#[test]
fn a_locked_phone_is_away_on_every_page_until_it_is_back() {
    for_each_person(|clients, person| {
        lock_phone(clients, person);
        clients.join(config(clients.count(), Opening::Join), SECOND);
        clients.pass(15 * SECOND);
        assert_away(clients, &[person], &[person]);

        clients.wake_up(person);
        clients.pass(15 * SECOND);
        assert_away(clients, &[], &[]);
    });
}

#[test]
fn a_reloaded_or_closed_tab_is_away_until_it_is_back() {
    for absence in [SECOND, 60 * SECOND] {
        for_each_person(|clients, person| {
            clients.input(person, Input::Unloading);
            clients.pass(absence);
            assert_away(clients, &[person], &[person]);

            clients.reload(person, Opening::Join, SECOND);
            clients.pass(5 * SECOND);
            assert_away(clients, &[person], &[]);
        });
    }
}

#[test]
fn a_stand_in_who_closes_the_tab_is_away() {
    for place in [Place::Lobby, Place::Podium] {
        let mut clients = group(place);
        lock_phone(&mut clients, HOST);

        clients.input(SUCCESSOR, Input::Unloading);
        clients.pass(15 * SECOND);

        assert_away(&clients, &[HOST, SUCCESSOR], &[HOST, SUCCESSOR]);
    }
}

#[test]
fn the_second_stand_in_knows_of_a_host_who_closed_the_tab() {
    for place in [Place::Lobby, Place::Podium] {
        let mut clients = group(place);
        clients.input(HOST, Input::Unloading);
        clients.pass(15 * SECOND);

        clients.control(SUCCESSOR, Control::Leave);
        clients.pass(15 * SECOND);

        assert_away(&clients, &[HOST, SUCCESSOR], &[HOST]);
    }
}

#[test]
fn whoever_chooses_leave_is_gone() {
    for_each_person(|clients, person| {
        clients.control(person, Control::Leave);
        clients.pass(SECOND);

        assert_away(clients, &[person], &[]);
    });
}

#[test]
fn a_mark_ends_after_five_minutes() {
    for_each_person(|clients, person| {
        clients.vanish(person);
        clients.pass(290 * SECOND);
        assert_away(clients, &[person], &[person]);

        clients.pass(25 * SECOND);
        assert_away(clients, &[person], &[]);
    });
}

#[test]
fn neither_a_removed_guest_nor_a_television_is_away() {
    let mut clients = group(Place::Lobby);
    lock_phone(&mut clients, GUEST);
    lock_phone(&mut clients, TV);

    clients.control(HOST, Control::Remove(player(GUEST)));
    clients.pass(SECOND);

    assert_away(&clients, &[GUEST, TV], &[]);
}

#[test]
fn whoever_returns_learns_who_has_left_and_who_went_away_meanwhile() {
    for (sleeper, leaver) in [(HOST, GUEST), (GUEST, HOST)] {
        let mut clients = group(Place::Lobby);
        lock_phone(&mut clients, sleeper);
        clients.control(leaver, Control::Leave);
        lock_phone(&mut clients, WATCHER);

        clients.wake_up(sleeper);
        clients.pass(15 * SECOND);

        assert_away(&clients, &[leaver, WATCHER], &[WATCHER]);
    }
}

#[test]
fn a_host_who_reloads_still_knows_who_is_away() {
    let mut clients = group(Place::Lobby);
    lock_phone(&mut clients, GUEST);

    clients.input(HOST, Input::Unloading);
    let reloaded = clients.reload(HOST, Opening::Join, SECOND);
    clients.pass(10 * SECOND);

    assert!(clients.session(reloaded).is_host());
    assert_away(&clients, &[HOST, GUEST], &[GUEST]);
}

#[test]
fn a_guest_who_returns_in_another_browser_is_not_listed_twice() {
    let mut clients = group(Place::Lobby);
    lock_phone(&mut clients, GUEST);

    let mut other_browser = config(clients.count(), Opening::Join);
    other_browser.profile = config(GUEST, Opening::Join).profile;
    clients.join(other_browser, SECOND);
    clients.pass(SECOND);

    assert_away(&clients, &[GUEST], &[]);
}

#[test]
fn an_away_guest_stays_listed_when_a_namesake_reloads() {
    for namesake in [HOST, SUCCESSOR, WATCHER] {
        let mut clients = group(Place::Lobby);
        let mut profile = config(GUEST, Opening::Join).profile;
        profile.name = config(namesake, Opening::Join).profile.name;
        clients.control(GUEST, Control::Profile(profile));
        lock_phone(&mut clients, GUEST);

        clients.input(namesake, Input::Unloading);
        clients.reload(namesake, Opening::Join, SECOND);
        clients.pass(10 * SECOND);

        assert_away(&clients, &[namesake, GUEST], &[GUEST]);
    }
}

#[test]
fn an_away_guest_delays_no_start_has_no_team_and_is_forgotten_with_the_match() {
    let mut clients = group(Place::Lobby);
    clients.control(HOST, Control::Settings(Settings::default().with_teams(true)));
    lock_phone(&mut clients, SUCCESSOR);
    let lobby = clients.snapshot(HOST);
    assert_eq!(lobby.start, StartGate::Ready);
    assert_eq!(lobby.player(player(SUCCESSOR)).map(|it| it.team), Some(None));

    start_round(&mut clients);
    let round = clients.snapshot(HOST);
    assert!(matches!(round.phase, Phase::Playing { .. }));
    assert_eq!(round.player(player(SUCCESSOR)), None);

    end_match(&mut clients);
    assert_away(&clients, &[SUCCESSOR], &[]);
}

#[test]
fn a_guest_who_was_lost_in_the_match_is_away_on_the_podium_and_delays_no_vote() {
    let mut clients = group(Place::Lobby);
    start_round(&mut clients);
    clients.vanish(GUEST);
    end_match(&mut clients);
    assert_away(&clients, &[GUEST], &[GUEST]);
    assert_eq!(clients.session(TV).caveats().missing, [player(GUEST)]);

    ready(&mut clients, &[HOST, SUCCESSOR]);

    assert!(matches!(clients.snapshot(HOST).phase, Phase::Countdown { .. }));
}

/// Ends the match as whoever hosts among the clients that are not `gone`.
fn end_match_without(clients: &mut Clients, gone: &[usize]) {
    await_result(clients, TV, 30);
    let is_host = |client: &usize| !gone.contains(client) && clients.session(*client).is_host();
    let host = (0..clients.count()).find(is_host).expect("somebody hosts");
    clients.control(host, Control::EndMatch);
    clients.pass(5 * SECOND);
}

#[test]
fn whoever_closes_the_tab_in_a_round_is_away_on_the_podium() {
    for person in [HOST, SUCCESSOR, GUEST, WATCHER] {
        let mut clients = group(Place::Lobby);
        start_round(&mut clients);

        clients.input(person, Input::Unloading);
        end_match_without(&mut clients, &[person]);

        for client in (0..clients.count()).filter(|&client| client != person) {
            let expected = Away { players: vec![player(person)], host: None };
            assert_eq!(clients.snapshot(client).away, expected, "{person} on client {client}");
        }
    }
}

#[test]
fn a_new_host_knows_who_has_closed_the_tab_in_the_round_and_who_has_left() {
    let mut clients = group(Place::Lobby);
    start_round(&mut clients);
    clients.input(GUEST, Input::Unloading);
    clients.pass(2 * SECOND);

    clients.control(HOST, Control::Leave);
    end_match_without(&mut clients, &[HOST, GUEST]);

    assert_away(&clients, &[HOST, GUEST], &[GUEST]);
}
