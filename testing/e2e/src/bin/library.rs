//! Measures a kept list of our library beside one of Yjs, for `cargo xtask bench library`. The two pages are in
//! `bench/library`, and take turns in the same browsers. Ours is measured with `--keep-rooms` and without.
//!
//! # Method
//!
//! The list's rows have 60 letters and a flag, and each page shows only the last ten rows. Our page keeps its room, and
//! is built like the examples. The other page has `Y.Map` rows in a `Y.Array`, with y-webrtc and y-indexeddb. All
//! servers are on loopback.
//!
//! - **Ticks.** In each of five turns, a second page is connected. *The call* is timed in seven bursts of 40 ticks of
//!   random rows. Our page joins the ticks of a burst in its stores, while Yjs stores each tick. For *all that follows*,
//!   a checkbox is clicked 30 times, 107 ms apart. The figure is the CPU time of the page's main thread until 0.6
//!   s after the last click, divided by 30. It includes rendering, sending and storing, and with `--keep-rooms` also the
//!   writes to the server. The clicks begin once the devices are purged of what the bursts have overwritten.
//! - **Opening.** Each page opens its long list 15 times from IndexedDB, with its code in the cache and no other page
//!   online. The time ends when the rows are in the document. The application's code starts in `main`, or after the
//!   imports.
//! - **From the server.** Three new browsers open each list while no other page is online.
//! - **Removals.** Each of 100 edits inserts 1,000 rows at random places, and removes random rows until 20 are left. Our
//!   figure is all that a page stores which joins afterwards. That of Yjs is the length of `encodeStateAsUpdate`.
//! - **Visitors.** Two browsers that know a long list visit it in turn, and each ticks a row that nobody has ticked. The
//!   figures are the bodies of the last visitor's requests to the server's store, and of their responses.
//! - **Twelve writers.** Twelve browsers in one room each add ten rows, which take about 800 bytes, every two seconds for
//!   a minute. The figures are the medians of what a page sends to the server's store, without the requests' lists of
//!   known pieces, and of what it gets.
//! - **A returning peer.** The figure for Yjs is a state vector and an update in each direction, without a network.
//! - **Beside another build** of our page, whose `dist` folder is the argument. That build is measured with
//!   `--keep-rooms`, and it also makes lists which this build then ticks and opens.

use std::path::{Path, PathBuf};
use std::rc::Rc;

use anyhow::{Result, ensure};
use e2e::{
    Build, Comparison, Device, Player, Server, Testbed, copy_folder, example, percentile,
    print_table, run_scenario, wait::until_page, yjs,
};
use futures_util::future::try_join_all;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

/// The id of the button that adds each list, and its rows.
const LISTS: [(&str, usize); 2] = [("short", 10), ("long", 10_000)];

const TURNS: usize = 5;
const OPENINGS: usize = 15;
const NEWCOMERS: usize = 3;
const VISITS: usize = 4;
const WRITERS: usize = 12;

/// How often each of the [`WRITERS`] adds ten rows.
const WRITES: usize = 31;

/// An odd multiple of the ten rows that a page shows, so that they all end ticked.
const TICKS: u8 = 30;

/// Records in `shownAt` when the page's document first has a row.
const WATCH: &str = "new MutationObserver((_, observer) => {
        if (!document.querySelector('li')) return;
        window.shownAt = performance.now();
        observer.disconnect();
    }).observe(document, { subtree: true, childList: true });";

/// Presses a button until the list has so many rows. y-webrtc can't send a message of more than 256 KiB, so the rows
/// are added in portions, and after the second page has joined.
const FILL: &str = "const length = () => Number(document.querySelector('output').textContent);
    for (let before = 0; before < arguments[1]; before = length()) {
        document.getElementById(arguments[0]).click();
        do await new Promise(resolve => setTimeout(resolve, 100)); while (length() === before);
    }";

/// Ticks the rows that are shown. The pause is too long for a page to join two ticks in one write to its storage, and
/// the last pause leaves time for the write to the server.
const TICK: &str = "const pause = ms => new Promise(resolve => setTimeout(resolve, ms));
    for (let ticks = 0; ticks < arguments[0]; ticks++) {
        document.querySelectorAll('input')[ticks % 10].click();
        await pause(107);
    }
    await pause(600);";

/// Adds ten rows every two seconds, without keeping the caller waiting.
const WRITE: &str = "for (let writes = 0; writes < arguments[0]; writes++)
        setTimeout(() => document.getElementById('short').click(), 2000 * writes);";

/// The time of one call in each of seven bursts of 40, in milliseconds.
const BURSTS: &str = "const times = [], button = document.getElementById('burst');
    while (times.length < 7) {
        await new Promise(resolve => setTimeout(resolve, 300));
        const start = performance.now();
        button.click();
        times.push((performance.now() - start) / 40);
    }
    return times;";

const CHURN: &str = "for (let edits = 0; edits < 10; edits++) {
        document.getElementById('churn').click();
        await new Promise(resolve => setTimeout(resolve));
    }";

/// The bytes of all values in the site's databases. A read waits for the writes before it.
const STORED: &str = "const result = request => new Promise((resolve, reject) =>
        Object.assign(request, { onsuccess: () => resolve(request.result), onerror: reject }));
    let bytes = 0;
    for (const { name } of await indexedDB.databases()) {
        const database = await result(indexedDB.open(name));
        for (const store of database.objectStoreNames)
            for (const value of await result(database.transaction(store).objectStore(store).getAll()))
                bytes += value.byteLength;
        database.close();
    }
    return bytes;";

/// Waits until the site's databases have not changed for longer than a purge is delayed.
const QUIET: &str = "const result = request => new Promise((resolve, reject) =>
        Object.assign(request, { onsuccess: () => resolve(request.result), onerror: reject }));
    const keys = async () => {
        const database = await result(indexedDB.open('seesaw rooms'));
        const all = await result(database.transaction('pieces').objectStore('pieces').getAllKeys());
        database.close();
        return all.join();
    };
    if (window.bytesOfReturn) return;
    for (let before, after = await keys(); before !== after; after = await keys()) {
        before = after;
        await new Promise(resolve => setTimeout(resolve, 2500));
    }";

/// Adds up in `traffic` the bytes that the page sends to the server's store, and those that it gets. `listed` is the
/// part of the former that lists known pieces. Their number is a varint after the version and the access token.
const METER: &str = "window.traffic = [0, 0];
    window.listed = 0;
    window.fetch = (send => async (url, options) => {
        const response = await send(url, options);
        if (String(url).endsWith('kept-rooms')) {
            traffic[0] += options.body.length;
            const [low, high] = options.body.slice(33, 35);
            listed += 16 * (low < 128 ? low : low - 128 + 128 * high);
            response.clone().arrayBuffer().then(body => { traffic[1] += body.byteLength; });
        }
        return response;
    })(fetch);";

/// One library's page, and its samples. Times are in milliseconds.
#[derive(Default)]
struct Side {
    home: String,
    /// Where another build makes the lists.
    upgrade: Option<Upgrade>,
    /// In the order of [`LISTS`].
    lists: [List; 2],
    from_page_start: Vec<f64>,
    from_code_start: Vec<f64>,
    bytes_after_churn: f64,
    /// The bytes that a returning visitor sends, and those that she gets.
    traffic: [f64; 2],
    /// The bytes that each of the [`WRITERS`] sends, and those that each gets.
    writers_traffic: [Vec<f64>; 2],
}

/// A site that has the files of two builds.
struct Upgrade {
    site: PathBuf,
    from: PathBuf,
    to: PathBuf,
}

impl Upgrade {
    /// Copies a build's files into the site, whose page is then that of this build.
    fn deploy(&self, dist: &Path) -> Result<()> {
        copy_folder(dist, &self.site)
    }
}

#[derive(Default)]
struct List {
    /// The room of the last turn.
    address: String,
    calls: Vec<f64>,
    /// The CPU time of a tick in the main thread of its own page, and of the other page.
    work: [Vec<f64>; 2],
    from_server: Vec<f64>,
}

fn main() -> Result<()> {
    let (sides, bytes_of_return) = run_scenario("library", measure)?;
    let [with_store, without_store, yjs, others @ ..] = &sides[..] else {
        unreachable!("these three are always measured")
    };
    print([with_store, without_store, yjs], bytes_of_return);
    if let [other, upgraded] = others {
        print_beside([other, with_store, upgraded]);
    }
    Ok(())
}

/// Returns our sides with the server's store and without, and that of Yjs. Beside another build, its side follows, and
/// then ours with its lists.
async fn serve(testbed: &Testbed) -> Result<Vec<Side>> {
    let side = |server: &Server| Side { home: server.address().to_owned(), ..Side::default() };
    let with_store = async |dist: &Path, file: &str| {
        let store = format!("--keep-rooms={}", testbed.path(file).display());
        let server = Build::Other(dist.into()).serve(testbed, &[&store, "--no-stun"]).await?;
        anyhow::Ok(side(&server))
    };

    let ours = example::dist()?;
    let mut without_store = side(&*example::serve(testbed, &["--no-stun"]).await?);
    without_store.home.push_str("?no-store");
    let mut sides = vec![
        with_store(&ours, "rooms.db").await?,
        without_store,
        side(&*yjs::serve(testbed).await?),
    ];
    if let Some(Build::Other(other)) = Comparison::from_arguments().builds.first() {
        sides.push(with_store(other, "other.db").await?);
        let upgrade = Upgrade { site: testbed.path("site"), from: other.clone(), to: ours };
        upgrade.deploy(&upgrade.to)?;
        let upgraded = with_store(&upgrade.site, "upgraded.db").await?;
        sides.push(Side { upgrade: Some(upgrade), ..upgraded });
    }
    Ok(sides)
}

/// Returns the sides of [`serve`], and the bytes that Yjs exchanges with a peer that returns.
async fn measure(testbed: &Testbed) -> Result<(Vec<Side>, f64)> {
    let mut sides = serve(testbed).await?;
    let [ana, ben] = testbed.players(["Ana", "Ben"]).await?;
    ana.browser().add_preload_script(WATCH).await?;
    // This comes first, while Ben's storage is empty.
    for side in &mut sides {
        side.bytes_after_churn = churn(&ana, &ben, &side.home).await?;
    }
    let mut bytes_of_return = 0.0;
    for _ in 0..TURNS {
        for (index, size) in LISTS.into_iter().enumerate() {
            for side in &mut sides {
                let address = side.make_list([&ana, &ben], size).await?;
                side.lists[index].address = address;
                side.lists[index].tick([&ana, &ben]).await?;
                if let Some(bytes) = run(&ana, "return window.bytesOfReturn?.()").await? {
                    bytes_of_return = bytes;
                }
            }
        }
    }
    leave(&ben).await?;
    for _ in 0..OPENINGS {
        for side in &mut sides {
            let [page, code] = open(&ana, &side.lists[1].address, LISTS[1].1).await?;
            side.from_page_start.push(page);
            side.from_code_start.push(code);
        }
    }
    leave(&ana).await?;
    for turn in 0..NEWCOMERS {
        for (list, (name, rows)) in sides[0].lists.iter_mut().zip(LISTS) {
            let newcomer = testbed.player(&format!("{name}-{turn}"), Device::Desktop).await?;
            newcomer.browser().add_preload_script(WATCH).await?;
            list.from_server.push(open(&newcomer, &list.address, rows).await?[0]);
            leave(&newcomer).await?;
            newcomer.browser().kill()?;
        }
    }
    ben.browser().add_preload_script(WATCH).await?;
    for page in [&ana, &ben] {
        page.browser().add_preload_script(METER).await?;
    }
    let with_store = sides.iter_mut().enumerate().filter(|(index, _)| *index == 0 || *index > 2);
    let mut with_store = Vec::from_iter(with_store.map(|(_, side)| side));
    for side in &mut with_store {
        side.traffic = side.visit_in_turn([&ana, &ben]).await?;
    }

    // This comes last, because so many browsers would disturb the times.
    let mut writers = vec![ana, ben];
    while writers.len() < WRITERS {
        let writer = testbed.player(&format!("writer-{}", writers.len()), Device::Desktop).await?;
        writer.browser().add_preload_script(METER).await?;
        writers.push(writer);
    }
    for side in with_store {
        side.writers_traffic = write_together(&writers, &side.home).await?;
    }
    Ok((sides, bytes_of_return))
}

impl Side {
    /// Makes a list in a new room with both pages, and returns its address.
    async fn make_list(&self, pages: [&Player; 2], size: (&str, usize)) -> Result<String> {
        let [ana, ben] = pages;
        let (button, rows) = size;
        if let Some(upgrade) = &self.upgrade {
            upgrade.deploy(&upgrade.from)?;
        }
        create(ana, &self.home).await?;
        let address = join(ana, ben).await?;
        ana.browser().script::<()>(&asynchronous(FILL), vec![button.into(), rows.into()]).await?;
        until_length(ben, rows).await?;
        settle(pages).await?;

        if let Some(upgrade) = &self.upgrade {
            upgrade.deploy(&upgrade.to)?;
            leave(ben).await?;
            open(ana, &address, rows).await?;
            join(ana, ben).await?;
            settle(pages).await?;
        }
        Ok(address)
    }

    /// Returns the traffic of the last of some visitors, each of whom ticks a row of a long list.
    async fn visit_in_turn(&self, pages: [&Player; 2]) -> Result<[f64; 2]> {
        let address = self.make_list(pages, LISTS[1]).await?;
        until_quiet(pages).await?;
        for page in pages {
            leave(page).await?;
        }

        let mut traffic = [0.0; 2];
        for (row, visitor) in pages.into_iter().cycle().take(VISITS).enumerate() {
            open(visitor, &address, LISTS[1].1).await?;
            run::<()>(visitor, &format!("document.querySelectorAll('input')[{row}].click()"))
                .await?;
            run::<()>(visitor, QUIET).await?;
            until_saved(visitor).await?;
            traffic = run(visitor, "return traffic").await?;
            leave(visitor).await?;
        }
        Ok(traffic)
    }
}

impl List {
    /// Ticks rows on the first page.
    async fn tick(&mut self, pages: [&Player; 2]) -> Result<()> {
        let [ana, ben] = pages;
        self.calls.extend(run::<Vec<f64>>(ana, BURSTS).await?);
        settle(pages).await?;
        until_quiet(pages).await?;
        let unticked: String = run(ana, &format!("return {}", boxes("!box.checked"))).await?;
        let before = [thread_ms(ana).await?, thread_ms(ben).await?];
        ana.browser().script::<()>(&asynchronous(TICK), vec![TICKS.into()]).await?;
        for ((page, before), work) in pages.into_iter().zip(before).zip(&mut self.work) {
            work.push((thread_ms(page).await? - before) / f64::from(TICKS));
        }
        until_page(ben, &format!("{} === '{unticked}'", boxes("box.checked"))).await?;
        settle(pages).await
    }
}

/// Lets all pages add rows to one list at the same time. Returns the bytes that each has sent, and those that each got.
async fn write_together(writers: &[Rc<Player>], home: &str) -> Result<[Vec<f64>; 2]> {
    create(&writers[0], home).await?;
    for guest in &writers[1..] {
        join(&writers[0], guest).await?;
    }
    for writer in writers {
        writer.browser().script::<()>(WRITE, vec![WRITES.into()]).await?;
    }
    // One wait for all rows would exceed its time limit.
    for writes in 1..=WRITES {
        let rows = 10 * writes * writers.len();
        until_page(&writers[0], &format!("document.querySelector('output').textContent >= {rows}"))
            .await?;
    }

    let mut traffic = [Vec::new(), Vec::new()];
    for writer in writers {
        until_length(writer, 10 * WRITES * writers.len()).await?;
        until_saved(writer).await?;
        let [sent, got]: [f64; 2] = run(writer, "return [traffic[0] - listed, traffic[1]]").await?;
        traffic[0].push(sent);
        traffic[1].push(got);
    }
    for writer in writers {
        leave(writer).await?;
    }
    Ok(traffic)
}

/// Adds and removes 100,000 rows. Returns the bytes of the state. Ours are all that a page stores which joins
/// afterwards. The state of Yjs is too large for y-webrtc, so its page encodes it.
async fn churn(ana: &Player, ben: &Player, home: &str) -> Result<f64> {
    create(ana, home).await?;
    for _ in 0..10 {
        run::<()>(ana, CHURN).await?;
    }
    until_saved(ana).await?;
    until_length(ana, 20).await?;
    if let Some(bytes) = run(ana, "return window.bytesOfState?.()").await? {
        return Ok(bytes);
    }
    join(ana, ben).await?;
    until_length(ben, 20).await?;
    settle([ana, ben]).await?;
    run(ben, STORED).await
}

/// Opens a list. Returns the time until it is shown, from the start of the page and of the application's code.
async fn open(player: &Player, address: &str, rows: usize) -> Result<[f64; 2]> {
    leave(player).await?;
    player.browser().open(address).await?;
    until_page(player, "window.shownAt").await?;
    let script = "return [shownAt, performance.getEntriesByName('start')[0].startTime,
        Number(document.querySelector('output').textContent)]";
    let (shown, start, length): (f64, f64, usize) = run(player, script).await?;
    ensure!(length == rows, "{} shows {length} of {rows} rows", player.name());
    until_saved(player).await?;
    Ok([shown, shown - start])
}

async fn create(player: &Player, home: &str) -> Result<()> {
    leave(player).await?;
    player.browser().open(home).await?;
    until_page(player, "location.hash && document.querySelector('output')").await
}

/// Brings the guest into the owner's room, and returns the room's address.
async fn join(owner: &Player, guest: &Player) -> Result<String> {
    let address = owner.browser().address().await?;
    leave(guest).await?;
    guest.browser().open(&address).await?;
    for page in [owner, guest] {
        until_page(page, "document.querySelector('[role=status]')?.textContent === 'connected'")
            .await?;
    }
    Ok(address)
}

async fn until_length(player: &Player, rows: usize) -> Result<()> {
    until_page(player, &format!("document.querySelector('output').textContent === '{rows}'")).await
}

async fn leave(player: &Player) -> Result<()> {
    player.browser().open("about:blank").await
}

/// Waits until both pages show the same ticks, and have stored them.
async fn settle([ana, ben]: [&Player; 2]) -> Result<()> {
    let ticked = boxes("box.checked");
    let expected: String = run(ana, &format!("return {ticked}")).await?;
    until_page(ben, &format!("{ticked} === '{expected}'")).await?;
    for page in [ana, ben] {
        until_saved(page).await?;
    }
    Ok(())
}

async fn until_quiet(pages: [&Player; 2]) -> Result<()> {
    try_join_all(pages.map(|page| run::<()>(page, QUIET))).await.map(drop)
}

/// Yjs does not tell when it has saved, but a transaction begins after those before it.
async fn until_saved(player: &Player) -> Result<()> {
    until_page(player, "!document.querySelector('[aria-busy=true]')").await?;
    let script = "if (!window.bytesOfReturn) return;
        const request = indexedDB.open(location.hash);
        await new Promise(resolve => request.onsuccess = resolve);
        await new Promise(resolve => request.result.transaction('updates').oncomplete = resolve);
        request.result.close();";
    run(player, script).await
}

/// An expression for a text with this property of each checkbox.
fn boxes(property: &str) -> String {
    format!("Array.from(document.querySelectorAll('input'), box => {property}).join()")
}

/// The CPU time that the page's main thread has used. Other programs hardly change it.
async fn thread_ms(player: &Player) -> Result<f64> {
    Ok(player.browser().metrics().await?("ThreadTime")? * 1_000.0)
}

async fn run<T: DeserializeOwned>(player: &Player, body: &str) -> Result<T> {
    player.browser().script(&asynchronous(body), Vec::new()).await
}

fn asynchronous(body: &str) -> String {
    format!("return (async () => {{ {body} }})()")
}

/// Prints the figures of another build, of this one, and of this one with the other's lists.
fn print_beside(sides: [&Side; 3]) {
    let row = |name: &str, samples: fn(&Side) -> &[f64]| {
        let [other, this, upgraded] = sides.map(|side| percentile(samples(side), 50));
        json!([name, other, this, upgraded, this / other, upgraded / other])
    };
    print_table(
        &["10,000 rows, in ms", "other", "this", "with its lists", "ratio", "ratio with its lists"],
        &[
            row("a tick's call", |side| &side.lists[1].calls),
            row("a tick with all that follows", |side| &side.lists[1].work[0]),
            row("a tick on the other page", |side| &side.lists[1].work[1]),
            row("the opening, from the page's start", |side| &side.from_page_start),
            row("the opening, from the code's start", |side| &side.from_code_start),
            row("a returning visitor sends, in bytes", |side| &side.traffic[..1]),
            row("a returning visitor gets, in bytes", |side| &side.traffic[1..]),
            row("one of twelve writers sends, in bytes", |side| &side.writers_traffic[0]),
            row("one of twelve writers gets, in bytes", |side| &side.writers_traffic[1]),
        ],
    );
}

fn print(sides: [&Side; 3], bytes_of_return: f64) {
    let median = |samples: &[f64]| percentile(samples, 50);
    let row = |name: &str, figure: &dyn Fn(&Side) -> f64| {
        let [with_store, without_store, theirs] = sides.map(figure);
        json!([
            name,
            with_store,
            without_store,
            theirs,
            with_store / theirs,
            without_store / theirs
        ])
    };
    let tick = |name: &str, samples: fn(&List) -> &[f64]| {
        let micros = |side: &Side, list: usize| median(samples(&side.lists[list])) * 1_000.0;
        [
            row(&format!("{name}, 10 rows, in µs"), &|side| micros(side, 0)),
            row(&format!("{name}, 10,000 rows, in µs"), &|side| micros(side, 1)),
            row(&format!("{name}, 10,000 rows ÷ 10"), &|side| micros(side, 1) / micros(side, 0)),
        ]
    };
    let mut rows: Vec<Value> = Vec::new();
    rows.extend(tick("a tick's call", |list| &list.calls));
    rows.extend(tick("a tick with all that follows", |list| &list.work[0]));
    rows.extend(tick("a tick on the other page", |list| &list.work[1]));
    let [short, long] = sides[0].lists.each_ref().map(|list| median(&list.from_server));
    let [sent, got] = sides[0].traffic;
    let [writer_sent, writer_got] = sides[0].writers_traffic.each_ref().map(|it| median(it));
    rows.extend([
        row("10,000 stored rows, from the page's start, in ms", &|it| median(&it.from_page_start)),
        row("10,000 stored rows, from the code's start, in ms", &|it| median(&it.from_code_start)),
        json!(["10 rows from the server in a new browser, in ms", short, null, null, null, null]),
        json!([
            "10,000 rows from the server in a new browser, in ms",
            long,
            null,
            null,
            null,
            null
        ]),
        row("20 rows that are left of 100,000, in bytes", &|side| side.bytes_after_churn),
        json!(["a visitor who ticks a row sends, in bytes", sent, null, null, null, null]),
        json!(["that visitor gets, in bytes", got, null, null, null, null]),
        json!(["one of twelve writers sends, in bytes", writer_sent, null, null, null, null]),
        json!(["that writer gets, in bytes", writer_got, null, null, null, null]),
        json!(["a peer returns with one tick, in bytes", null, null, bytes_of_return, null, null]),
    ]);
    print_table(
        &["a kept list", "--keep-rooms", "without", "Yjs", "ratio", "ratio without"],
        &rows,
    );
}
