//! WebKit, the engine of Safari and of all browsers on iPhones: how it lays the pages out, and a match.

use anyhow::Result;
use e2e::{
    Device, Engine, Player,
    pages::ResultRow,
    round_length, run_test_alone, start_match,
    wait::{Poll, until, until_page},
    wait_for_result,
};

const LAPTOP: (u32, u32) = (1366, 768);
const TV: (u32, u32) = (1920, 1080);

/// A phone held upright, in WebKit's narrowest window, and one held sideways.
const PHONES: [(u32, u32); 2] = [(450, 780), (844, 390)];

/// Returns what is wrong with the layout. Pages scroll downwards, except a round and all pages of a television.
const LAYOUT_PROBLEMS: &str = "const page = document.documentElement;
    const isFixed = document.querySelector('.tv') || /countdown|playing/.test(page.dataset.page);
    const shown = selector => [...document.querySelectorAll(selector)]
        .map(part => [part.getAttribute('class') ?? part.tagName, part.getBoundingClientRect(), part])
        .filter(([, box]) => box.width > 1 && box.height > 1);
    const parts = shown('h1, button, input, .digits, .own, .seesaw.large, .toy, .race, .crowd, .steps, .code, .paddle');
    const problems = [];
    if (page.dataset.page !== arguments[0]) problems.push(`the page is now ${page.dataset.page}`);
    if (parts.length < 2) problems.push('the page is empty');
    if (page.scrollWidth > page.clientWidth) problems.push('the page scrolls sideways');
    if (isFixed && page.scrollHeight > page.clientHeight) problems.push('the page scrolls');
    const shared = (a, b, from, to) => Math.min(a[to], b[to]) - Math.max(a[from], b[from]);
    for (const [name, box, part] of parts) {
        if (box.left < -1 || box.right > innerWidth + 1 || isFixed && (box.top < -1 || box.bottom > innerHeight + 1))
            problems.push(`${name} leaves the window`);
        for (const [, paddle, element] of shown('.paddle'))
            if (!element.contains(part) && shared(box, paddle, 'left', 'right') > 1 && shared(box, paddle, 'top', 'bottom') > 1)
                problems.push(`${name} overlaps a paddle`);
    }
    return problems";

/// Waits for this page, and until it is laid out rightly. It takes no picture, because WebKit's driver waits for
/// the next painting to take one, and a page that stands still has none.
async fn check(player: &Player, page: &str) -> Result<()> {
    let browser = player.browser();
    until_page(player, &format!("document.documentElement.dataset.page === '{page}'")).await?;
    browser.wait_for_animations().await?;
    if page == "playing" {
        player.wait_for_paint(&[(".lane .course", "--body")]).await?;
    }
    let width: u32 = browser.script("return innerWidth", vec![]).await?;
    until(format!("a right layout of “{page}” at {width} px"), async || {
        let problems: Vec<String> = browser.script(LAYOUT_PROBLEMS, vec![page.into()]).await?;
        Ok(Poll::ready_if(problems.is_empty(), format!("{problems:#?}")))
    })
    .await
}

/// Checks a page that stands still on phones and on a laptop.
async fn check_sizes(player: &Player, page: &str) -> Result<()> {
    for size in PHONES.into_iter().chain([LAPTOP]) {
        player.browser().resize(size).await?;
        check(player, page).await?;
    }
    Ok(())
}

#[test]
fn webkit_lays_the_pages_out_on_phones_and_a_laptop() -> Result<()> {
    run_test_alone(async |testbed| {
        let ana = testbed.player_in(Engine::WebKit, "Ana", Device::Desktop).await?;
        let landing = ana.open_landing_page().await?;
        check_sizes(&ana, "landing").await?;
        ana.make_clock_of_page_stoppable().await?;
        for page in ["countdown", "playing"] {
            ana.stop_clock_at(page).await?;
        }
        landing.practise().await?;
        ana.countdown().await?;
        if ana.page().await? == "countdown" {
            check_sizes(&ana, "countdown").await?;
            ana.start_clock().await?;
        } else {
            harness::skip::because(
                "the countdown's layout was not checked: the page never showed it",
            );
        }
        check_sizes(&ana, "playing").await?;

        let home = testbed.server().address();
        for (address, text, page) in
            [("?1#lab", "The replicas agree", "lab"), ("?2#no", "link", "failure")]
        {
            ana.browser().open(&format!("{home}{address}")).await?;
            ana.wait_for_text(text).await?;
            check_sizes(&ana, page).await?;
        }
        Ok(())
    })
}

#[test]
fn webkit_plays_a_match_with_chromium_over_the_relay_and_shows_it_on_a_television() -> Result<()> {
    run_test_alone(async |testbed| {
        let ana = testbed.player("Ana", Device::Desktop).await?;
        let ben = testbed.player_in(Engine::WebKit, "Ben", Device::Desktop).await?;
        let tv = testbed.player_in(Engine::WebKit, "TV", Device::Desktop).await?;
        let players @ [ana, ben] = &[ana, ben];
        let link = ana.start_game().await?;
        ben.browser().open(&link).await?;
        check_sizes(ben, "join").await?;
        ben.join_as("Ben").await?.wait_for_players(&["Ana", "Ben"]).await?;
        until_page(ben, "!window.RTCPeerConnection").await?;
        check_sizes(ben, "lobby").await?;
        tv.browser().resize(TV).await?;
        tv.browser().open(&format!("{link}/tv")).await?;
        tv.lobby().await?.wait_for_players(&["Ana", "Ben"]).await?;
        check(&tv, "lobby").await?;

        start_match(players, 1, round_length::MANY_PRESSES).await?;
        ben.press_alternately(3).await?;
        ana.press_alternately(2).await?;
        check(&tv, "playing").await?;
        let rows = [ResultRow::of("Ben", 3, 3, 5), ResultRow::of("Ana", 2, 2, 0)];
        wait_for_result(players, "Ben wins round 1", 5, &rows).await?;
        check_sizes(ben, "result").await?;
        check(&tv, "result").await?;

        ana.result().await?.to_the_podium().await?;
        check_sizes(ben, "podium").await?;
        tv.podium().await?.wait_for_heading("Ben wins the match").await?;
        check(&tv, "podium").await
    })
}
