//! The library, by its example `examples/shared-counter`.

use anyhow::{Context, Result, ensure};
use e2e::{
    Player, Role, StaticSite, Testbed,
    example::{self, enter, wait_for_all, wait_for_status},
    run_test,
    wait::until_page,
};

use crate::relay::{RECORD_PATHS, wait_for_direct_paths};

async fn click(player: &Player, button: &str, times: usize) -> Result<()> {
    for _ in 0..times {
        player.browser().click(Role::Button, button).await?;
    }
    Ok(())
}

/// Three browsers count, one reloads, the host is closed, and a fourth joins.
async fn count_together(testbed: &Testbed, address: &str, is_direct: bool) -> Result<()> {
    let [ana, ben, cat, dan] = &testbed.players(["Ana", "Ben", "Cat", "Dan"]).await?;
    ben.browser().add_preload_script(RECORD_PATHS).await?;
    let invitation = enter(ana, address).await?;
    click(ana, "+", 3).await?;
    enter(ben, &invitation).await?;
    enter(cat, &invitation).await?;
    wait_for_direct_paths(ben, is_direct.into()).await?;
    click(ben, "+", 4).await?;
    click(cat, "−", 2).await?;
    wait_for_all(&[ana, ben, cat], 5).await?;
    until_page(ben, "logged.some(line => line.startsWith('following the host'))").await?;
    ensure!(is_direct || ben.browser().script("return paths.length === 0", vec![]).await?);

    ben.browser().reload().await?;
    wait_for_status(ben, "connected").await?;
    click(ben, "+", 1).await?;
    wait_for_all(&[ana, ben, cat], 6).await?;

    ana.browser().close_tab().await?;
    click(cat, "+", 2).await?;
    enter(dan, &invitation).await?;
    click(dan, "−", 1).await?;
    wait_for_all(&[ben, cat, dan], 7).await
}

#[test]
fn browsers_count_together_on_direct_paths() -> Result<()> {
    run_test(async |testbed| {
        count_together(testbed, example::serve(testbed, &[]).await?.address(), true).await
    })
}

/// The page is served over plain HTTP under a name, so it has no WebCrypto either.
#[test]
fn browsers_count_together_through_the_relay() -> Result<()> {
    run_test(async |testbed| {
        let server = example::serve(testbed, &["--relay-only"]).await?;
        count_together(testbed, &server.address().replace("127.0.0.1", "seesaw.test"), false).await
    })
}

#[test]
fn a_duplicated_tab_is_another_member_and_a_damaged_address_makes_no_room() -> Result<()> {
    run_test(async |testbed| {
        let keep = format!("--keep-rooms={}", testbed.path("rooms").display());
        let server = example::serve(testbed, &[&keep]).await?;
        let [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        let invitation = enter(ana, server.address()).await?;
        click(ana, "+", 2).await?;
        example::open(ben, &invitation[..invitation.len() - 1]).await?;
        wait_for_status(ben, "this invitation is wrong, or was replaced").await?;
        // Only the fragment changes, so the page is not loaded again.
        enter(ben, &invitation).await?;
        ana.browser().duplicate_tab().await?;
        wait_for_status(ana, "connected").await?;
        click(ana, "+", 1).await?;
        let shows = "document.querySelector('output').textContent === '3'";
        until_page(ben, &format!("{shows} && document.querySelectorAll('li').length === 3")).await
    })
}

/// The page is on a static host, and its signalling server on another origin.
#[test]
fn a_page_with_a_wrong_clock_measures_the_time_at_our_server_or_else_by_the_date() -> Result<()> {
    run_test(async |testbed| {
        let server = testbed.server().address();
        let site = testbed.keep(StaticSite::serve(&example::dist()?).await?);
        let year_ms = 365 * 24 * 3_600_000_i64;
        let set_up = format!(
            "addEventListener('DOMContentLoaded', () => document.head.insertAdjacentHTML('beforeend',
                '<meta name=seesaw-signalling content=\"{server}peerjs?key=peerjs\">'));
            Date.now = (now => () => now() + {year_ms})(Date.now);"
        );
        let as_peer_server = "Headers.prototype.get = (get => function (name) {
            return name === 'seesaw-time' ? null : get.call(this, name);
        })(Headers.prototype.get);";
        let [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;

        for (player, script, source) in [(ana, "", server), (ben, as_peer_server, site.address())] {
            player.browser().add_preload_script(&format!("{set_up}{script}")).await?;
            // The site has no file with ICE servers.
            player.browser().ignore_console("404");
            enter(player, site.address()).await?;

            let offset = "Number(localStorage['seesaw.time-offset'])";
            until_page(player, &format!("Math.abs({offset} + {year_ms}) < 60000")).await?;
            let last_asked =
                "performance.getEntriesByType('resource').findLast(it => it.name.includes('?ts='))";
            until_page(player, &format!("{last_asked}.name.startsWith('{source}')")).await?;
        }
        Ok(())
    })
}

#[test]
fn the_game_and_another_application_refuse_each_others_invitations() -> Result<()> {
    run_test(async |testbed| {
        let game = testbed.server().address();
        let site = testbed.keep(StaticSite::serve(&example::dist()?).await?);
        let name_server = format!(
            "addEventListener('DOMContentLoaded', () => document.head.insertAdjacentHTML('beforeend',
                '<meta name=seesaw-signalling content=\"{game}peerjs?key=peerjs\">'))"
        );
        let [ana, ben, cat] = &testbed.players(["Ana", "Ben", "Cat"]).await?;
        let fragment = |link: &str| Some(link[link.find('#')?..].to_owned());
        for counter in [ben, cat] {
            counter.browser().add_preload_script(&name_server).await?;
            // The site has no file with ICE servers.
            counter.browser().ignore_console("404");
        }

        let invitation = fragment(&ana.start_game().await?).context("the link has a fragment")?;
        example::open(ben, &format!("{}{invitation}", site.address())).await?;
        wait_for_status(ben, "this invitation belongs to another application").await?;

        // Only the short keys in old links look like the invitation to a game.
        let invitation = "#0123456789abcdefghjkmnpq";
        enter(cat, &format!("{}{invitation}", site.address())).await?;
        ben.request_to_join(&format!("{game}{invitation}")).await?;
        until_page(ben, "document.body.textContent.includes('This is not a game of Seesaw')")
            .await?;
        wait_for_all(&[cat], 0).await
    })
}
