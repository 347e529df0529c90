//! A game on a big screen, which nobody touches.

use anyhow::{Context, Result, ensure};
use e2e::{
    Device, Player, Role, Viewport, round_length, run_test, run_test_alone, start_match,
    wait::until_page,
};

/// A television.
const SCREEN: Viewport = Viewport { width: 1920, height: 1080, touch: false };

/// Keeps what is called out about each player.
const WATCH_CALLS: &str = "window.calls = new Set();
    new MutationObserver(() => document.querySelectorAll('.call').forEach(call =>
        calls.add(`${call.closest('.lane').dataset.playerName} ${call.textContent}`)
    )).observe(document.body, { subtree: true, childList: true })";

/// The pixels between the game's code and the request for sound.
const GAP_AFTER_CODE: &str =
    "const box = part => document.querySelector(part).getBoundingClientRect();
    return box('.request').left - box('.way-in').right";

#[test]
fn a_television_shows_a_whole_match_untouched() -> Result<()> {
    run_test(async |testbed| {
        testbed.animate();
        let players @ [ana, ben] = &testbed.game(["Ana", "Ben"]).await?;
        let link = ana.lobby().await?.link().await?;
        let tv = testbed.player("TV", Device::Desktop).await?;
        tv.browser().set_viewport(SCREEN).await?;
        tv.browser().open(&format!("{link}/tv")).await?;
        tv.lobby().await?.wait_for_players(&["Ana", "Ben"]).await?;
        tv.inspect("9-tv-lobby").await?;
        // It has no place among the players, and no controls but that of its sounds, which asks for one press.
        for player in players {
            player.lobby().await?.wait_for_players(&["Ana", "Ben"]).await?;
        }
        let buttons = tv.browser().find_all(Role::Button).await?;
        ensure!(buttons.len() == 1, "there are {} buttons", buttons.len());
        start_match(players, 1, round_length::INSPECTED).await?;
        tv.browser().script::<()>(WATCH_CALLS, vec![]).await?;
        ana.press_alternately(5).await?;
        tv.round().await?.wait_for_presses("Ana", 10).await?;
        ben.press_alternately(7).await?;
        until_page(&tv, "calls.has('Ben takes the lead')").await?;
        tv.wait_for_paint(&[("[data-player-name=Ben] .track", "--gold")]).await?;
        until_page(&tv, "document.querySelector('.lane').dataset.playerName === 'Ana'").await?;
        tv.inspect("9-tv-round").await?;
        tv.result().await?.wait_for_heading("Ben wins round 1").await?;
        tv.inspect("9-tv-result").await?;
        let gap: f64 = tv.browser().script(GAP_AFTER_CODE, vec![]).await?;
        ensure!(gap >= 0.0, "the request for sound covers {} pixels of the code", -gap);
        tv.browser().click(Role::Button, "Press for sound").await?;
        until_page(&tv, "document.querySelector('.switch')?.ariaPressed === 'true'").await?;
        ana.result().await?.to_the_podium().await?;
        tv.podium().await?.wait_for_heading("Ben wins the match").await?;
        tv.inspect("9-tv-podium").await
    })
}

#[test]
fn a_television_without_a_network_says_so_and_has_its_code_again_afterwards() -> Result<()> {
    run_test(async |testbed| {
        let [ana, tv] = testbed.players(["Ana", "TV"]).await?;
        let link = ana.start_game().await?;
        let code = ana.lobby().await?.code().await?;
        let has_code = format!("document.body.innerText.replace(/\\s/g, '').includes('{code}')");
        tv.browser().enable_network_emulation().await?;
        tv.browser().ignore_console("net::ERR_INTERNET_DISCONNECTED");
        tv.browser().open(&format!("{link}/tv")).await?;
        until_page(&tv, &has_code).await?;
        tv.browser().set_offline(true).await?;
        tv.wait_for_text("You are offline").await?;
        until_page(&tv, &format!("!{has_code} && !document.body.innerText.includes('Scan')"))
            .await?;
        tv.inspect("9-tv-offline").await?;
        tv.browser().set_offline(false).await?;
        tv.lobby().await?.wait_for_players(&["Ana"]).await?;
        until_page(&tv, &has_code).await
    })
}

/// The first player who comes hosts the game, because nobody touches the television.
#[test]
fn a_television_starts_a_game_for_the_phones_in_the_room() -> Result<()> {
    run_test(async |testbed| {
        let tv = testbed.player("TV", Device::Desktop).await?;
        tv.browser().set_viewport(SCREEN).await?;
        tv.open_landing_page().await?;
        tv.browser().click(Role::Button, "TV").await?;
        tv.browser().click(Role::Button, "Start on a TV").await?;
        tv.lobby().await?;
        let address = tv.browser().address().await?;
        let link = address.strip_suffix("/tv").context("it is not the address of a display")?;
        let players @ [ana, ben] = &testbed.players(["Ana", "Ben"]).await?;
        ana.join_game(link).await?.wait_for_players(&["Ana"]).await?;
        // Nobody has to admit whoever types the code that a television shows.
        ben.open_landing_page().await?.enter_code("Ben", &tv.lobby().await?.code().await?).await?;
        ben.lobby().await?.wait_for_players(&["Ana", "Ben"]).await?;
        start_match(players, 1, 5).await?;
        ben.press_alternately(2).await?;
        tv.result().await?.wait_for_heading("Ben wins round 1").await
    })
}

#[test]
fn a_television_waits_for_an_away_host_and_lets_a_friend_host_once_all_have_left() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben, tv] = &testbed.players(["Ana", "Ben", "TV"]).await?;
        tv.browser().set_viewport(SCREEN).await?;
        let link = ana.start_game().await?;
        tv.browser().open(&format!("{link}/tv")).await?;
        let code = tv.lobby().await?.code().await?;
        ana.lobby().await?.choose_more("Everybody with the link. Ask me about the code").await?;
        ana.browser().open("about:blank").await?;
        tv.wait_for_text("Ana is away").await?;

        ben.open_landing_page().await?.enter_code("Ben", &code).await?;
        ben.wait_for_text("Ana is asked as soon as they are back").await?;
        tv.wait_for_text("Ben wants to join. Waiting for Ana").await?;
        tv.inspect("9-tv-knock").await?;
        ana.browser().open(&link).await?;
        ana.wait_for_text("Ben wants to join").await?;
        ana.lobby().await?.leave().await?;

        ben.lobby().await?.wait_for_players(&["Ben"]).await?;
        ben.lobby().await?.open_settings().await
    })
}

#[test]
fn a_television_joins_a_running_game_by_its_code_with_a_remote_control() -> Result<()> {
    const COVERS_NAME: &str = "const [reaction, name] = ['.floating span', '.name']
            .map(part => document.querySelector(`[data-player-name=Ana] ${part}`));
        return reaction.getBoundingClientRect().bottom > name.getBoundingClientRect().top";
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Desktop).await?;
        let tv = testbed.player("TV", Device::Keyboard).await?;
        tv.browser().set_viewport(SCREEN).await?;
        let link = ana.start_game().await?;
        let code = ana.lobby().await?.code().await?;
        tv.open_landing_page().await?;
        tv.browser().steer_to("TV").await?;
        tv.inspect("9-tv-code").await?;
        for letter in code.chars() {
            tv.browser().steer_to(&letter.to_string()).await?;
        }
        tv.browser().steer_to("Show it").await?;
        ana.browser().click(Role::Button, "Let in").await?;
        tv.lobby().await?.wait_for_players(&["Ana"]).await?;
        ensure!(tv.lobby().await?.code().await? == code, "the television shows another code");

        testbed.player("Ben", Device::Desktop).await?.join_game(&link).await?;
        ana.browser().click(Role::Button, "Fire").await?;
        tv.lobby().await?.wait_for_reaction("Ana", 3).await?;
        ensure!(
            !tv.browser().script::<bool>(COVERS_NAME, vec![]).await?,
            "the reaction covers the name"
        );
        Ok(())
    })
}

#[test]
fn eight_players_find_their_whole_names_on_every_page_of_a_television() -> Result<()> {
    const TUNNEL: &str = "recommendations-pharmaceutical-women.tunnel.example";
    const GUESTS: [&str; 7] = [
        "Annemarie",
        "Ben",
        "Wolfeschlegelsteinha",
        "MAMMA MIA WOW",
        "Nimble Jackdaw",
        "Александра",
        "Jo",
    ];
    run_test_alone(async |testbed| {
        let _server = testbed.start_server(&[format!("--public-url=https://{TUNNEL}/")]).await?;
        let [ana, guests, tv] = testbed.players(["Anastasia-Wilhelmine", "Guests", "TV"]).await?;
        ana.start_game().await?;
        // The tunnel's address is only shown. The browsers use the server's own.
        let link = ana.browser().address().await?;
        tv.browser().set_viewport(SCREEN).await?;
        tv.browser().open(&format!("{link}/tv")).await?;
        tv.wait_for_text(TUNNEL).await?;
        for (before, name) in GUESTS.into_iter().enumerate() {
            guests.browser().new_tab().await?;
            guests.browser().open(&link).await?;
            if before > 0 {
                guests.wait_for_text("This game is open in another tab").await?;
            }
            guests.join_as(name).await?;
            tv.lobby().await?.wait_for_number(before + 2).await?;
            check_names(&tv, before + 2).await?;
        }
        start_match(std::slice::from_ref(&ana), 2, round_length::MANY_PRESSES).await?;
        for onward in ["Next round", "To the podium"] {
            ana.round().await?;
            ana.press_alternately(1).await?;
            tv.round().await?;
            check_names(&tv, 8).await?;
            tv.result().await?;
            check_names(&tv, 8).await?;
            ana.browser().click(Role::Button, onward).await?;
        }
        tv.podium().await?;
        check_names(&tv, 8).await
    })
}

#[test]
fn the_heading_of_a_tie_takes_no_second_line_from_the_list() -> Result<()> {
    const HAS_ONE_LINE: &str = "[...document.querySelectorAll('h1')].every(it =>
        it.offsetHeight < 1.5 * parseFloat(getComputedStyle(it).fontSize))";
    run_test(async |testbed| {
        let players @ [ana, ben] =
            &testbed.game(["Anastasia-Wilhelmine", "Wolfeschlegelsteinha"]).await?;
        let tv = testbed.player("TV", Device::Desktop).await?;
        tv.browser().set_viewport(SCREEN).await?;
        tv.browser().open(&format!("{}/tv", ana.browser().address().await?)).await?;
        start_match(players, 1, round_length::MANY_PRESSES).await?;
        ana.press_alternately(1).await?;
        ben.press_alternately(1).await?;

        tv.wait_for_text("win round 1").await?;
        until_page(&tv, HAS_ONE_LINE).await?;
        ana.result().await?.to_the_podium().await?;
        tv.wait_for_text("win the match").await?;
        until_page(&tv, HAS_ONE_LINE).await
    })
}

/// Checks that this many players are named, and that no name is cut off, covered, or broken within a word.
async fn check_names(tv: &Player, players: usize) -> Result<()> {
    const NAMES: &str = "const names = [...document.querySelectorAll('.name')].filter(it => it.offsetWidth > 0);
        const end = document.querySelector('.gathering')?.getBoundingClientRect().bottom
            ?? document.querySelector('footer').getBoundingClientRect().top;
        const isBroken = name => [...name.textContent.matchAll(/[^ -]+/g)].some(word => {
            const range = new Range();
            range.setStart(name.firstChild, word.index);
            range.setEnd(name.firstChild, word.index + word[0].length);
            return range.getClientRects().length > 1;
        });
        const isCut = name => name.scrollWidth > name.clientWidth || name.getBoundingClientRect().bottom > end;
        const isCovered = name => name.matches('.line-up *, .steps *')
            && name.getBoundingClientRect().bottom > document.querySelector('.verdict').getBoundingClientRect().top;
        const text = name => name.textContent;
        return [new Set(names.map(text)).size, names.filter(it => isBroken(it) || isCut(it) || isCovered(it)).map(text)]";
    until_page(tv, "document.fonts.status === 'loaded'").await?;
    let (named, damaged): (usize, Vec<String>) = tv.browser().script(NAMES, vec![]).await?;
    let page = tv.page().await?;
    ensure!(
        named == players && damaged.is_empty(),
        "the {page} names {named} of {players} players, and damages {damaged:?}"
    );
    Ok(())
}
