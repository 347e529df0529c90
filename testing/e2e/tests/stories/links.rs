//! Links that a chat program has changed, and addresses at which there is nothing.

use anyhow::Result;
use e2e::{Device, Role, StaticSite, story};

/// An invitation to a game that nobody plays. The page asks for a name before it looks for the game.
const INVITATION: &str = "0123456789ab0123456789ab";

#[test]
fn a_changed_link_leads_to_the_game_and_a_wrong_one_is_explained() -> Result<()> {
    story(async |testbed| {
        let ana = testbed.player("Ana", Device::Desktop).await?;
        ana.browser().ignore_console("404 (Not Found)");
        // On static hosting only our server's answers are missing.
        ana.browser().ignore_console("invite.json");
        // The static site of this story has no signalling server.
        ana.browser().ignore_console("/games/seesaw/peerjs");
        let site = StaticSite::start(&testbed.path("site"), "peerjs?key=peerjs").await?;
        let home = testbed.server().address();
        ana.browser().open(&format!("{home}#{}", &INVITATION[1..])).await?;
        ana.failure().await?.wait_for_heading("This link doesn’t lead to a game").await?;
        ana.inspect("7-wrong-link").await?;
        ana.failure().await?.click("Start a new game").await?;
        ana.landing().await?;

        for home in [site.address(), home] {
            for end in [
                format!("#{INVITATION})."),
                INVITATION.to_owned(),
                format!("%23{INVITATION}?fbclid=x"),
                format!("?x%23{INVITATION}"),
                "#0123-4567-89AB 0123 4567 89ab".to_owned(),
            ] {
                ana.browser().open(&format!("{home}{end}")).await?;
                ana.join_page().await?;
            }
        }

        ana.browser().open(&format!("{home}some/thing")).await?;
        ana.browser().find(Role::Heading, "There is no such page").await?;
        ana.check_fits_viewport("no such page").await?;
        ana.browser().click(Role::Link, "To the game").await?;
        ana.landing().await.map(drop)
    })
}
