//! Names as people write them, and links in the field for a name.

use anyhow::{Result, ensure};
use e2e::{Device, Role, round_length, run_test, start_match};

const SCOTLAND: &str = "🏴\u{e0067}\u{e0062}\u{e0073}\u{e0063}\u{e0074}\u{e007f}";

#[test]
fn namesakes_are_told_apart_and_a_flag_stays_whole() -> Result<()> {
    const CALL_ALEX: &str =
        "localStorage['seesaw.name'] = arguments[0]; localStorage['seesaw.colour'] = arguments[1]";
    run_test(async |testbed| {
        let players @ [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        let name = format!("Alex {SCOTLAND}");
        for (player, colour) in [(ana, 0), (ben, 4)] {
            player.open_landing_page().await?;
            player
                .browser()
                .script::<()>(CALL_ALEX, vec![name.as_str().into(), colour.into()])
                .await?;
            player.browser().reload().await?;
        }
        ana.browser().click(Role::Button, "Start a game").await?;
        let link = ana.lobby().await?.link().await?;
        ben.browser().fill(Role::Textbox, "Code or link", &link).await?;
        ben.browser().click(Role::Button, "Join").await?;
        ana.lobby()
            .await?
            .wait_for_players(&[&format!("{name} (Circle)"), &format!("{name} (Star)")])
            .await?;

        start_match(players, 1, round_length::FEW_PRESSES).await?;
        ben.press_alternately(1).await?;
        ana.result().await?.wait_for_heading(&format!("{name} (Star) wins round 1")).await
    })
}

#[test]
fn a_link_in_place_of_a_name_leads_to_its_game_and_a_wrong_letter_is_pointed_out() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben, cid] = &testbed.players(["Ana", "Ben", "Cid"]).await?;
        let link = ana.start_game().await?;
        ben.open_landing_page().await?.start_game(&link).await?;
        ben.join_page().await?;
        let name = ben.browser().find(Role::Textbox, "Your name").await?.value().await?;
        ensure!(!name.contains("http"), "Ben is called {name}");
        // This name is also a valid code.
        ben.join_as("R4ch3l").await?.wait_for_players(&["Ana", "R4ch3l"]).await?;

        let (right, last) = link.split_at(link.len() - 1);
        cid.request_to_join(&format!("{right}{}", if last == "0" { 1 } else { 0 })).await?;
        cid.failure().await?.wait_for_heading("This link may be mistyped").await
    })
}

#[test]
fn a_long_name_is_cut_while_it_is_typed() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Desktop).await?;
        ana.open_landing_page().await?;
        ana.wait_for_all_parts().await?;

        ana.browser().fill(Role::Textbox, "Your name", "Ana").await?;
        ana.browser().type_characters("stasia Wolkenstein-Rodenegg").await?;

        let name = ana.browser().find(Role::Textbox, "Your name").await?.value().await?;
        ensure!(name == "Anastasia Wolkenstei", "the field has “{name}”");

        ana.browser().fill(Role::Textbox, "Your name", "Chris").await?;
        ana.browser().type_characters("topher Johnson Smith").await?;

        let name = ana.browser().find(Role::Textbox, "Your name").await?.value().await?;
        ensure!(name.trim_end() == "Christopher Johnson", "the field has “{name}”");
        Ok(())
    })
}
