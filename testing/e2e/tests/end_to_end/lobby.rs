//! The lobby: the link, the settings, the profile, and when the match can be started.

use anyhow::{Result, ensure};
use e2e::{
    Arrow::{Left, Right},
    Device, Role, run_test,
};

#[test]
fn a_player_alone_warms_up_and_invites_another_by_the_link() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = testbed.players(["Ana", "Ben"]).await?;
        let link = ana.start_game().await?;
        ensure!(link == ana.browser().address().await?);
        let lobby = ana.lobby().await?;
        lobby.wait_for_players(&["Ana"]).await?;
        ensure!(!lobby.can_start().await?, "a player alone can start");
        ana.wait_for_text("Waiting for another player").await?;
        ana.press_all([Left, Right, Left]).await?;
        lobby.wait_for_warm_up("Ana").await?;
        ana.inspect("7-lobby-alone").await?;

        lobby.copy_link().await?;
        let copied = ana.browser().clipboard().await?;
        ensure!(copied == link);
        ben.join_game(&copied).await?;
        lobby.wait_for_players(&["Ana", "Ben"]).await?;
        ensure!(lobby.can_start().await?, "two players can't start");

        ben.wait_for_text("3 rounds of 15 seconds").await?;
        lobby.choose(1, 99).await?;
        ben.wait_for_text("1 round of 60 seconds").await
    })
}

#[test]
fn a_hosts_next_game_has_its_last_settings_and_a_guests_does_not() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = testbed.game(["Ana", "Ben"]).await?;
        ana.lobby().await?.choose(5, 10).await?;
        ben.wait_for_text("5 rounds of 10 seconds").await?;
        for (player, settings) in [(ben, "3 rounds of 15 seconds"), (ana, "5 rounds of 10 seconds")]
        {
            player.lobby().await?.leave().await?;
            player.start_game().await?;
            player.wait_for_text(settings).await?;
        }
        Ok(())
    })
}

#[test]
fn a_new_name_and_watching_are_shown_to_all_and_survive_a_reload() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = testbed.game(["Ana", "Ben"]).await?;
        ben.lobby().await?.open_profile().await?;
        ben.inspect("7-lobby-profile").await?;
        ben.lobby().await?.change_name("Benedict").await?;
        ana.lobby().await?.wait_for_players(&["Ana", "Benedict"]).await?;
        ben.lobby().await?.toggle_watching().await?;
        ana.lobby().await?.wait_for_players(&["Ana", "watching"]).await?;
        ensure!(!ana.lobby().await?.can_start().await?, "a player can start against a spectator");
        ben.browser().reload().await?;
        for player in [&ana, &ben] {
            player.lobby().await?.wait_for_players(&["Ana", "Benedict"]).await?;
            player.lobby().await?.wait_for_players(&["Ana", "watching"]).await?;
        }
        Ok(())
    })
}

#[test]
fn the_open_invitation_says_who_has_joined_and_keeps_its_place() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Phone).await?;
        let ben = testbed.player("Ben", Device::Desktop).await?;
        let link = ana.start_game().await?;
        ana.lobby().await?.code().await?;
        ana.browser().click(Role::Button, "Invite friends").await?;
        ana.wait_for_text("Nobody has joined yet").await?;
        let place = "const { offsetTop, offsetHeight } = document.querySelector('dialog[open] .invitation');
            return [offsetTop, offsetHeight]";
        let before: [i32; 2] = ana.browser().script(place, vec![]).await?;

        ben.join_game(&link).await?;

        ana.wait_for_text("Joined (1): Ben").await?;
        let after: [i32; 2] = ana.browser().script(place, vec![]).await?;
        ensure!(after == before, "the invitation has moved from {before:?} to {after:?}");
        ana.inspect("7-invitation-with-guest").await
    })
}
