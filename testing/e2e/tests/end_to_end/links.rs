//! Whom a link reaches, links that a chat program has changed, and addresses at which there is nothing.

use anyhow::{Result, ensure};
use e2e::{Device, Role, StaticSite, run_test, wait::until_page};

/// An invitation to a game that nobody plays. The page asks for a name before it looks for the game.
const INVITATION: &str = "0123456789ab0123456789ab";

#[test]
fn a_changed_link_leads_to_the_game_and_a_wrong_one_is_explained() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Desktop).await?;
        ana.browser().ignore_console("404 (Not Found)");
        // On static hosting only our server's responses are missing.
        ana.browser().ignore_console("invite.json");
        // The static site of this test has no signalling server.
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

#[test]
fn an_open_lobby_follows_the_address_of_its_server_and_says_whom_the_link_reaches() -> Result<()> {
    run_test(async |testbed| {
        let mut server = testbed.start_server(&[]).await?;
        let home = server.address().to_owned();
        let port = format!("--port={}", server.port()?);
        let ana = testbed.player("Ana", Device::Desktop).await?;
        for failure in ["WebSocket connection", "net::ERR_", "when fetching the script"] {
            ana.browser().ignore_console(failure);
        }
        ana.start_game().await?;
        let limits @ [network, computer] = ["same network", "this computer only"];
        for (name, public, limit) in [
            ("network", Some("http://192.168.1.20:8080/"), Some(network)),
            ("public", Some("https://games.example/"), None),
            ("computer", None, Some(computer)),
        ] {
            server.kill()?;
            let mut options = vec![port.clone()];
            options.extend(public.map(|url| format!("--public-url={url}")));
            server = testbed.start_server(&options).await?;
            let site = public.unwrap_or(&home);
            until_page(
                &ana,
                &format!("document.getElementById('link').value.startsWith('{site}')"),
            )
            .await?;
            for width in [480, 720, 1440] {
                ana.browser().resize((width, 720)).await?;
                let text: String = ana
                    .browser()
                    .script("return document.body.innerText.toLowerCase()", Vec::new())
                    .await?;
                ensure!(
                    limits.into_iter().find(|it| text.contains(it)) == limit,
                    "{width}: {text}"
                );
                ana.check_fits_viewport(&format!("{name} at {width}")).await?;
            }
        }
        Ok(())
    })
}
