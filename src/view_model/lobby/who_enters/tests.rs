//! Examples of the decision, and its rules for all combinations of its inputs.

use super::Status::{Current, GivenUp, GivenUpForRemoved, Removed};
use super::*;

const NAMES: [&str; 3] = ["Ana", "Ben", "Cid"];

fn profile(name: &str) -> Profile {
    seesaw_room::profile(name, 0).unwrap()
}

fn typed(name: &str, is_approved: bool) -> Option<Typed> {
    Some(Typed { profile: profile(name), is_approved })
}

/// A player whom no window shows. Its token is its name.
fn player(name: &str, status: Status) -> Player {
    Player { token: name.into(), profile: profile(name), is_shown: false, status }
}

#[test]
fn a_typed_name_finds_its_player_in_either_letter_case() {
    let other_players = vec![player("Cleo", Current), player("Dora", GivenUp)];
    let arrival = Arrival { typed: typed("dora", false), other_players, ..Arrival::default() };
    assert_eq!(who_enters(&arrival), Decision::Continue("Dora".into()));
}

#[test]
fn another_name_than_that_of_the_tab_s_player_is_kept_while_the_person_is_asked() {
    let tab_player = Some(player("Eli", Current));
    let mut arrival = Arrival { typed: typed("Vic", false), tab_player, ..Arrival::default() };
    assert_eq!(who_enters(&arrival), Decision::AskPerson { kept: Some(profile("Vic")) });

    arrival.choice = Some(Choice::NewPlayer);
    assert_eq!(who_enters(&arrival), Decision::New(profile("Vic")));
}

#[test]
fn a_second_window_enters_at_once_under_a_new_name_and_gets_the_form_for_a_taken_one() {
    let other_players = vec![Player { is_shown: true, ..player("Ben", Current) }];
    let mut arrival = Arrival { typed: typed("Cid", false), other_players, ..Arrival::default() };
    assert_eq!(who_enters(&arrival), Decision::New(profile("Cid")));

    arrival.typed = typed("Ben", false);
    assert_eq!(who_enters(&arrival), Decision::AskPerson { kept: None });
}

#[test]
fn the_way_back_asks_only_if_the_player_is_in_doubt() {
    let way_back = |other_players| {
        who_enters(&Arrival { choice: Some(Choice::WayBack), other_players, ..Arrival::default() })
    };
    let ana = player("Ana", Current);
    let shown = Player { is_shown: true, ..ana.clone() };
    assert_eq!(way_back(vec![ana.clone()]), Decision::Continue("Ana".into()));
    assert_eq!(way_back(vec![ana, player("Ben", Current)]), Decision::AskPerson { kept: None });
    assert_eq!(way_back(vec![shown]), Decision::AskPerson { kept: None });
}

#[test]
fn a_player_whom_only_an_open_tab_knows_can_be_chosen() {
    let arrival = Arrival { choice: Some(Choice::Player("open".into())), ..Arrival::default() };
    assert_eq!(who_enters(&arrival), Decision::Continue("open".into()));
}

/// No player, and each player that one place can hold. `token` names the place.
fn players_at(token: &str, statuses: &[Status], windows: &[bool]) -> Vec<Option<Player>> {
    let mut players = vec![None];
    for name in &NAMES[..2] {
        for &status in statuses {
            for &is_shown in windows {
                players.push(Some(Player {
                    token: token.into(),
                    is_shown,
                    ..player(name, status)
                }));
            }
        }
    }
    players
}

/// All browsers with a player in this tab or none, and with up to two other players.
fn all_browsers() -> Vec<Arrival> {
    let others = |token| players_at(token, &[Current, GivenUp, GivenUpForRemoved], &[false, true]);
    let mut browsers = Vec::new();
    for tab_player in players_at("tab", &[Current, GivenUp, GivenUpForRemoved, Removed], &[false]) {
        for first in others("first") {
            for second in others("second") {
                for knows_of_removal in [false, true] {
                    browsers.push(Arrival {
                        tab_player: tab_player.clone(),
                        other_players: first.iter().chain(&second).cloned().collect(),
                        knows_of_removal,
                        ..Arrival::default()
                    });
                }
            }
        }
    }
    browsers
}

/// Each browser with everything that the person can have typed and pressed.
fn all_arrivals() -> Vec<Arrival> {
    let mut entries = vec![None];
    entries.extend(NAMES.iter().flat_map(|name| [typed(name, false), typed(name, true)]));
    let mut arrivals = Vec::new();
    for browser in all_browsers() {
        let mut choices = vec![None, Some(Choice::NewPlayer), Some(Choice::WayBack)];
        choices.extend(browser.players().map(|it| Some(Choice::Player(it.token.clone()))));
        for choice in choices {
            for typed in &entries {
                arrivals.push(Arrival {
                    typed: typed.clone(),
                    choice: choice.clone(),
                    ..browser.clone()
                });
            }
        }
    }
    arrivals
}

fn chosen_player(arrival: &Arrival) -> Option<&Player> {
    arrival.players().find(|it| arrival.choice == Some(Choice::Player(it.token.clone())))
}

fn is_approved(arrival: &Arrival, profile: &Profile) -> bool {
    arrival.typed == Some(Typed { profile: profile.clone(), is_approved: true })
}

/// Whether the decision leads to this player, at once or after the host's answer.
fn leads_to(decision: &Decision, player: &Player) -> bool {
    *decision == Decision::Continue(player.token.clone())
        || (player.status == GivenUpForRemoved
            && *decision == Decision::AskHost(player.profile.clone()))
}

#[test]
fn in_all_combinations_a_new_player_has_the_typed_name_and_passes_no_free_player_unasked() {
    for arrival in all_arrivals() {
        let Decision::New(profile) = who_enters(&arrival) else { continue };
        assert_eq!(Some(&profile), arrival.typed.as_ref().map(|it| &it.profile), "{arrival:?}");
        let could_continue = arrival.players().any(|it| !it.is_shown && it.status != Removed);
        assert!(!could_continue || arrival.choice == Some(Choice::NewPlayer), "{arrival:?}");
    }
}

#[test]
fn in_all_combinations_the_choice_comes_first_then_the_typed_name_and_then_the_tab() {
    for arrival in all_arrivals() {
        let wanted = match (chosen_player(&arrival), &arrival.typed) {
            (Some(chosen), _) => Some(chosen),
            (None, Some(typed)) => arrival
                .players()
                .find(|it| it.profile == typed.profile && !it.is_shown && it.status != Removed),
            (None, None) => arrival.tab_player.as_ref(),
        };

        let decision = who_enters(&arrival);

        if let Some(player) = wanted {
            assert!(leads_to(&decision, player), "{decision:?} for {arrival:?}");
        } else if matches!(decision, Decision::Continue(_)) {
            assert_eq!(arrival.typed, None, "{arrival:?}");
            assert_eq!(arrival.choice, Some(Choice::WayBack), "{arrival:?}");
            assert!(arrival.players().all(|it| !it.is_shown), "{arrival:?}");
        }
    }
}

#[test]
fn in_all_combinations_a_question_keeps_the_typed_name_unless_it_is_taken_and_not_approved() {
    for arrival in all_arrivals() {
        let Decision::AskPerson { kept } = who_enters(&arrival) else { continue };
        let is_taken =
            |typed: &Typed| arrival.players().any(|it| it.is_shown && it.profile == typed.profile);
        let expected = arrival.typed.clone().filter(|it| it.is_approved || !is_taken(it));
        assert_eq!(kept, expected.map(|it| it.profile), "{arrival:?}");
    }
}

#[test]
fn in_all_combinations_the_host_is_asked_about_new_and_given_up_players_after_a_removal_only() {
    for arrival in all_arrivals() {
        match who_enters(&arrival) {
            Decision::New(profile) => {
                assert!(
                    !arrival.knows_of_removal || is_approved(&arrival, &profile),
                    "{arrival:?}"
                );
            }
            Decision::Continue(token) => {
                let player = arrival.players().find(|it| it.token == token).unwrap();
                let needs_host = player.status == GivenUpForRemoved;
                assert!(!needs_host || is_approved(&arrival, &player.profile), "{arrival:?}");
            }
            Decision::AskHost(profile) => {
                let is_given_up =
                    |it: &Player| it.profile == profile && it.status == GivenUpForRemoved;
                let has_cause = arrival.knows_of_removal || arrival.players().any(is_given_up);
                assert!(has_cause, "{arrival:?}");
            }
            Decision::AskPerson { .. } => {}
        }
    }
}

#[test]
fn in_all_combinations_the_person_and_the_host_are_each_asked_at_most_once() {
    for mut arrival in all_arrivals() {
        if let Decision::AskPerson { kept } = who_enters(&arrival) {
            assert_eq!(chosen_player(&arrival), None, "{arrival:?}");
            arrival.choice = Some(Choice::NewPlayer);
            if kept.is_none() {
                arrival.typed = typed("Dan", false);
            }
        }
        if let Decision::AskHost(profile) = who_enters(&arrival) {
            assert!(!is_approved(&arrival, &profile), "{arrival:?}");
            arrival.typed = Some(Typed { profile, is_approved: true });
        }

        let decision = who_enters(&arrival);

        assert!(
            matches!(decision, Decision::Continue(_) | Decision::New(_)),
            "{decision:?} for {arrival:?}"
        );
    }
}
