//! The teams that a lobby proposes after a match.

use alloc::vec::Vec;

use super::{Play, Script, calling, player, profile, record};
use crate::Control;
use crate::GameProfile;
use crate::settings::Settings;
use crate::stage::{Stage, StageRecord};
use crate::team::Team::{Left, Right};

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
