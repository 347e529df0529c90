//! A player whose page was changed so that it lies.

use anyhow::{Result, ensure};
use e2e::{
    for_each_player, gather_in_lobby, pages::Score, round_length, run_test_alone, start_match,
};

/// Adds five presses to each count that the page passes on while a round runs. Such a message has a byte
/// for its kind, two for the stage, and one for the number of counts. A count has two bytes for the player's
/// place and incarnation, one each for the increments and the decrements, and 16 with the proofs.
const INVENT_PRESSES: &str = "const send = RTCDataChannel.prototype.send;
    window.invented = 0;
    RTCDataChannel.prototype.send = function (data) {
        const bytes = Uint8Array.from(data);
        if (bytes[0] === 0x83) {
            for (let at = 6; at < bytes.length; at += 20) bytes[at] += 5;
            invented += 1;
        }
        return send.call(this, bytes);
    };";

#[test]
fn a_host_that_invents_presses_loses_its_guests() -> Result<()> {
    run_test_alone(async |testbed| {
        let players @ [ana, ben, cat] = &testbed.players(["Ana", "Ben", "Cat"]).await?;
        ana.browser().add_preload_script(&format!("{{ {INVENT_PRESSES} }}")).await?;
        gather_in_lobby(players).await?;
        start_match(players, 1, round_length::MANY_PRESSES).await?;
        // Cat follows Ben only if Ana has lied to her too.
        ben.press_alternately(2).await?;
        cat.round().await?.wait_for_score("Ben", Score::of(2, 2)).await?;
        cat.press_alternately(12).await?;
        ben.wait_for_announcement("You are the host now").await?;
        ben.press_alternately(3).await?;
        for_each_player(players, async |player| {
            let round = player.round().await?;
            round.wait_for_score("Cat", Score::of(12, 12)).await?;
            round.wait_for_score("Ben", Score::of(5, 5)).await
        })
        .await?;
        let invented: u64 = ana.browser().script("return invented", vec![]).await?;
        ensure!(invented > 0, "Ana's page has not lied");
        testbed.let_next_begin();
        for_each_player(players, async |player| {
            let rows = player.result().await?.rows().await?;
            let winner = rows.first().map(|row| row.player.as_str());
            ensure!(winner == Some("Cat"), "{} sees {winner:?} win", player.name());
            Ok(())
        })
        .await
        .map(drop)
    })
}
