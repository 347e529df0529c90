//! The host leaves the lobby for good. Hosts that return are in `first_match`, and those that fail in a round in `faults`.

use anyhow::{Result, ensure};
use e2e::{Device, run_test_alone};

#[test]
fn the_game_goes_on_after_the_host_leaves() -> Result<()> {
    run_test_alone(async |testbed| {
        let [ana, ben, cat] = testbed.game(["Ana", "Ben", "Cat"]).await?;
        let link = ana.lobby().await?.link().await?;
        ana.lobby().await?.leave().await?;
        ana.landing().await?;
        ben.wait_for_announcement("You are the host now").await?;
        ben.inspect("7-new-host").await?;
        cat.wait_for_announcement("Ben is the host now").await?;
        for player in [&ben, &cat] {
            player.lobby().await?.wait_for_players(&["Ben", "Cat"]).await?;
        }

        let dan = testbed.player("Dan", Device::Desktop).await?;
        dan.join_game(&link).await?;
        for player in [&ben, &cat, &dan] {
            player.lobby().await?.wait_for_players(&["Ben", "Cat", "Dan"]).await?;
        }
        ensure!(ben.lobby().await?.can_start().await?, "the new host can't start");
        ben.lobby().await?.start().await?;
        for player in [&ben, &cat, &dan] {
            player.round().await?;
        }
        Ok(())
    })
}
