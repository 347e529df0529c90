//! A round begins and ends in all browsers at the same instant, whatever the machines' clocks say.
//!
//! All browsers run on one machine, so its monotonic clock measures all of them. A page shows the
//! round's state at each frame. Therefore the instant at which a page takes the round to begin lies
//! in an interval that can be observed from outside: after the frame before the one that first
//! shows the round, and not after the change of the page. If the intervals of two pages don't
//! overlap, the two clocks differ by at least the gap between them, and the test limits this gap.
//! A busy machine can't enlarge it: a late frame makes an interval longer.

use std::time::Duration;

use anyhow::{Result, ensure};
use e2e::{
    for_each_player, gather_in_lobby, pages::ResultRow, print_measurement, round_length,
    run_test_alone, start_match, wait_for_result,
};
use serde::Deserialize;
use tokio::try_join;

/// How far the clocks of two pages may differ. The game promises this plus half of the asymmetry of
/// the path between them. Here the path never leaves the machine, and a clock uses its fastest
/// sample, so there is no asymmetry worth mentioning.
const MAX_DIFFERENCE: Duration = Duration::from_millis(20);

/// Sets the clocks of a page five hours ahead: the monotonic clock with the time stamps of events,
/// and the calendar clock, which can be set back later. `realNow` keeps the true time for the
/// measurement.
const SET_CLOCKS_AHEAD: &str = "
    const ahead = 5 * 3600e3;
    window.calendarAhead = ahead;
    window.realNow = performance.now.bind(performance);
    Performance.prototype.now = () => realNow() + ahead;
    const stamp = Object.getOwnPropertyDescriptor(Event.prototype, 'timeStamp').get;
    Object.defineProperty(Event.prototype, 'timeStamp', {
        configurable: true, enumerable: true,
        get() { return stamp.call(this) + ahead; },
    });
    const date = Date.now;
    Date.now = () => date() + calendarAhead;
";

/// Records from now on, for each page that is shown, the interval in which its time came, by the
/// machine's monotonic clock: from the frame before to the change itself.
const RECORD_PAGE_CHANGES: &str = "
    window.pageChanges = [];
    const now = window.realNow ?? (() => performance.now());
    let before = 0, latest = 0;
    const frame = at => {
        before = latest;
        latest = at;
        requestAnimationFrame(frame);
    };
    requestAnimationFrame(frame);
    new MutationObserver(() => {
        // Whether this frame is already recorded depends on the order of the callbacks in it.
        const recorded = latest === document.timeline.currentTime;
        pageChanges.push({
            page: document.documentElement.dataset.page,
            after: performance.timeOrigin + (recorded ? before : latest),
            by: performance.timeOrigin + now(),
        });
    }).observe(document.documentElement, { attributes: true, attributeFilter: ['data-page'] });
";

/// A change to another page.
#[derive(Debug, Deserialize)]
struct PageChange {
    page: String,
    /// Its time came after this instant, in milliseconds of the machine's clock.
    after: f64,
    /// Its time came not after this instant.
    by: f64,
}

#[test]
fn rounds_begin_and_end_at_the_same_time_in_all_browsers() -> Result<()> {
    run_test_alone(async |testbed| {
        let players @ [ana, ben, cat] = &testbed.players(["Ana", "Ben", "Cat"]).await?;
        cat.browser().add_preload_script(SET_CLOCKS_AHEAD).await?;
        gather_in_lobby(players).await?;
        for player in players {
            player.browser().script::<()>(RECORD_PAGE_CHANGES, vec![]).await?;
        }
        let ahead: f64 =
            cat.browser().script("return performance.now() - realNow()", vec![]).await?;
        ensure!(ahead > 1e7, "Cat’s clock is only {ahead} ms ahead");
        start_match(players, 1, round_length::FEW_PRESSES).await?;
        let setting_back = async {
            cat.press_alternately(4).await?;
            cat.browser().script::<()>("window.calendarAhead = 0", vec![]).await?;
            cat.press_alternately(4).await
        };
        try_join!(ana.press_alternately(6), ben.press_alternately(4), setting_back)?;
        let rows = [
            ResultRow::of("Cat", 8, 8, 18),
            ResultRow::of("Ana", 6, 6, 0),
            ResultRow::of("Ben", 4, 4, 0),
        ];
        wait_for_result(players, "Cat wins round 1", 18, &rows).await?;

        let changes: Vec<Vec<PageChange>> = for_each_player(players, async |player| {
            player.browser().script("return pageChanges", vec![]).await
        })
        .await?;
        for page in ["playing", "tally"] {
            let changes = changes.iter().flatten().filter(|change| change.page == page);
            check_agreement(page, &changes.collect::<Vec<_>>())?;
        }
        Ok(())
    })
}

/// Checks that the pages' clocks agree on the moment of one change of page, as far as frames can show.
fn check_agreement(page: &str, changes: &[&PageChange]) -> Result<()> {
    ensure!(changes.len() == 3, "each player sees “{page}” once: {changes:#?}");
    let first_by = changes.iter().map(|change| change.by).fold(f64::INFINITY, f64::min);
    let last_by = changes.iter().map(|change| change.by).fold(0.0, f64::max);
    let last_after = changes.iter().map(|change| change.after).fold(0.0, f64::max);
    let longest = changes.iter().map(|change| change.by - change.after).fold(0.0, f64::max);
    let gap = (last_after - first_by).max(0.0);
    print_measurement(&format!(
        "“{page}” was on all screens within {:.1} ms, in frames of up to {longest:.1} ms, \
         and the clocks were at least {gap:.1} ms apart",
        last_by - first_by
    ))?;
    ensure!(gap <= MAX_DIFFERENCE.as_secs_f64() * 1_000.0, "“{page}”: {changes:#?}");
    Ok(())
}
