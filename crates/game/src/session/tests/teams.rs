//! The teams of a lobby, and those of the next match.

use alloc::vec::Vec;

use seesaw_protocol::handshake::Side;
use seesaw_protocol::peer::Message as RoomMessage;

use super::{Play, ROUND, SECOND, Script, calling, claim, hello, player, profile, record, term};
use crate::Control;
use crate::GameProfile;
use crate::settings::Settings;
use crate::stage::{Stage, StageRecord};
use crate::team::Team::{self, Left, Right};

#[test]
fn proposed_teams_stand_until_a_player_chooses_the_other_team() {
    let mut script = Script::host(4);
    let proposed = [Left, Right, Right, Left];
    let teams = (0..).map(player).zip(proposed).collect();
    let settings = Settings::default().with_teams(true);
    script.merge(&calling(StageRecord { teams, settings, ..record(0, Stage::Lobby) }));
    let mut choose = |team| -> Vec<_> {
        script.control(Control::Profile(profile("Ana").with_team(Some(team))));
        script.snapshot().players.iter().filter_map(|it| it.team).collect()
    };

    assert_eq!(choose(Left), proposed);
    assert_eq!(choose(Right)[0], Right);
}

#[test]
fn a_change_of_team_moves_nobody_else() {
    let mut script = Script::host(4);
    script.control(Control::Settings(Settings::default().with_teams(true)));
    let mut choose = |team| -> Vec<_> {
        script.control(Control::Profile(profile("Ana").with_team(team)));
        script.snapshot().players.iter().filter_map(|it| it.team).collect()
    };

    assert_eq!(choose(None), [Left, Right, Left, Right]);
    assert_eq!(choose(Some(Right)), [Right, Right, Left, Right]);
    assert_eq!(choose(Some(Left)), [Left, Right, Left, Right]);
}

#[test]
fn the_last_player_of_a_team_stays_in_it() {
    let mut script = Script::host(2);
    script.control(Control::Settings(Settings::default().with_teams(true)));

    script.control(Control::Profile(profile("Ana").with_team(Some(Right))));

    assert!(script.snapshot().players.iter().filter_map(|it| it.team).eq([Left, Right]));
}

fn lobby_with_teams(players: u64) -> Script {
    let mut script = Script::host(players);
    script.control(Control::Settings(Settings::default().with_teams(true)));
    script
}

fn team(script: &Script, index: u64) -> Option<Team> {
    script.snapshot().player(player(index))?.team
}

fn join(script: &mut Script, index: u64) {
    let link = script.connect(Side::Answerer, &hello(index, None));
    script.receive(link, RoomMessage::Claim(claim(term(1, 0))));
    script.pass(SECOND);
}

fn leave(script: &mut Script, index: u64) {
    script.receive(script.link(index), RoomMessage::Bye);
    script.pass(SECOND);
}

#[test]
fn a_newcomer_goes_to_the_smaller_team_after_a_change_of_team() {
    let mut script = lobby_with_teams(4);
    script.control(Control::Profile(profile("Ana").with_team(Some(Right))));

    join(&mut script, 4);

    assert_eq!(
        [0, 1, 2, 3, 4].map(|it| team(&script, it)),
        [Right, Right, Left, Right, Left].map(Some)
    );
}

#[test]
fn nobody_changes_sides_while_a_player_is_away() {
    let mut script = lobby_with_teams(4);

    leave(&mut script, 1);
    assert_eq!([0, 2, 3].map(|it| team(&script, it)), [Left, Left, Right].map(Some));

    join(&mut script, 1);
    assert_eq!([0, 1, 2, 3].map(|it| team(&script, it)), [Left, Right, Left, Right].map(Some));
}

#[test]
fn in_a_lobby_nobody_else_moves_unless_a_team_would_be_empty() {
    const PLAYERS: u64 = 7;
    let teams = |script: &Script| -> Vec<_> { (0..PLAYERS).map(|it| team(script, it)).collect() };
    let size = |teams: &[Option<Team>], team| teams.iter().filter(|&&it| it == Some(team)).count();
    for seed in 0..40 {
        let mut random = fastrand::Rng::with_seed(seed);
        let mut script = lobby_with_teams(2);
        let mut has_come = Vec::from([0, 1]);
        for _ in 0..15 {
            let before = teams(&script);
            let index = random.u64(..PLAYERS);
            let actor = usize::try_from(index).unwrap();
            if index == 0 {
                let choice = random.choice(Team::ALL);
                script.control(Control::Profile(profile("Ana").with_team(choice)));
                if team(&script, 0) != choice {
                    // A page withdraws a choice that the lobby can't follow.
                    script.control(Control::Profile(profile("Ana")));
                }
            } else if before[actor].is_some() {
                leave(&mut script, index);
            } else {
                join(&mut script, index);
            }

            let after = teams(&script);
            let mut unmoved = before.clone();
            unmoved[actor] = after[actor];
            if after.iter().flatten().count() > 1 {
                assert!(
                    size(&after, Left) > 0 && size(&after, Right) > 0,
                    "seed {seed}: {after:?}"
                );
            }
            if size(&unmoved, Left) > 0 && size(&unmoved, Right) > 0 {
                assert_eq!(after, unmoved, "seed {seed}");
            }
            if !has_come.contains(&index) {
                has_come.push(index);
                let smallest = size(&before, Left).min(size(&before, Right));
                assert_eq!(size(&before, after[actor].unwrap()), smallest, "seed {seed}");
            }
        }
    }
}

#[test]
fn teams_that_are_turned_on_are_even_whoever_has_left_since_the_last_match() {
    let mut script = Script::host(4);
    let teams = (0..).map(player).zip([Left, Left, Left, Right, Right, Right]).collect();
    script.merge(&calling(StageRecord { teams, ..record(0, Stage::Lobby) }));

    script.control(Control::Settings(Settings::default().with_teams(true)));

    assert_eq!([0, 1, 2, 3].map(|it| team(&script, it)), [Left, Right, Right, Left].map(Some));
}

#[test]
fn the_podium_says_whether_playing_again_changes_the_teams() {
    let mut answers = Vec::new();
    for played in [[Left, Right, Left, Right], [Left, Left, Left, Right]] {
        let mut script = Script::host(4);
        let settings = Settings::default().with_teams(true);
        let teams = (0..).map(player).zip(played).collect();
        script.merge(&calling(StageRecord {
            round: ROUND,
            teams,
            settings,
            ..record(1, Stage::Podium { last: 1 })
        }));
        let deals_anew = script.snapshot().deals_anew;

        script.control(Control::Rematch(settings));

        assert_eq!(deals_anew, [0, 1, 2, 3].map(|it| team(&script, it)) != played.map(Some));
        answers.push(deals_anew);
    }
    assert_eq!(answers, [false, true]);
}
