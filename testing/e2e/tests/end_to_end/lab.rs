//! The lab, “How it works”: its scenes, the reader as the network, its links, and a visit without a server.

use anyhow::{Result, ensure};
use e2e::{
    Device, Player, Role, Viewport, run_test,
    wait::{Poll, until, until_page},
};

/// For each scene: its title, and for each of its steps something that the page then shows.
const SCENES: [(&str, &[&str]); 9] = [
    (
        "Converging",
        &["made: 0", "Counted: 2 to 5", "Mei → Ben", "Counted: 3 to 8", "3 + 2 + 5 = 10"],
    ),
    ("At the same time", &["each reads 1", "is gone", "agree on 1, although 2", "both presses: 2"]),
    ("A wrong clock", &["second 11", "is only 4", "Lost: 3", "both read 4"]),
    ("Arriving twice", &["Ana → Ben", "doubles", "Ben reads 3", "Too many: 3", "Ben reads 3"]),
    (
        "A partition",
        &[
            "are cut",
            "made: 9",
            "Counted: 3 to 6",
            "Mei → Ben",
            "jump to 7",
            "made: 9 · Counted: 9",
        ],
    ),
    ("Why P and N", &["hers to 3", "reads 3 too", "falls to 2", "Lost: 1", "3 − 1 = 2"]),
    ("The game", &["count: 2", "scores 4", "min(7, 8) = 7", "by 4 to 2, and takes the pot of 7"]),
    (
        "A removal",
        &[
            "guest list",
            "2 guests",
            "removes herself",
            "brings her back",
            "stays out",
            "Lost: 1",
            "so Ana returns",
        ],
    ),
    ("A hand-off", &["5 presses", "Slot for Ben", "Token", "made: 5 · Counted: 5", "Ana reads 5"]),
];

#[test]
fn the_keyboard_leads_through_every_scene_of_the_lab() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Keyboard).await?;
        let browser = ana.browser();
        browser.set_viewport(Viewport { width: 1920, height: 1080, touch: false }).await?;
        ana.open_landing_page().await?;
        ensure!(!has_loaded_lab(&ana).await?, "the landing page loads the lab");
        browser.click(Role::Link, "How it works").await?;
        browser.wait_for_focus(Role::Heading, "How it works").await?;
        ensure!(has_loaded_lab(&ana).await?, "the lab has no file of its own");

        for (number, (title, steps)) in (1..).zip(SCENES) {
            for (step, shown) in (1..).zip(steps) {
                ana.wait_for_text(&format!("{title}\n{step} / {}", steps.len())).await?;
                ana.wait_for_text(shown).await?;
                ensure!(!browser.is_higher_than_viewport().await?, "{title}, {step} is too high");
                if step < steps.len() {
                    browser.click(Role::Button, "Next").await?;
                }
            }
            ana.wait_for_text("The replicas agree").await?;
            let onward = if number < SCENES.len() { "Next scene" } else { "Free play" };
            if ["Converging", "A removal"].contains(&title) {
                ana.inspect(&format!("9-lab-scene-{number}")).await?;
            }
            browser.click(Role::Button, onward).await?;
        }
        browser.wait_for_focus(Role::Button, "Step").await?;
        browser.click(Role::Link, "Seesaw").await?;
        ana.landing().await?;
        browser.find(Role::Button, "Start a game").await.map(drop)
    })
}

#[test]
fn a_reader_of_the_lab_is_the_network_and_shares_the_history_by_its_link() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Phone).await?;
        let browser = ana.browser();
        browser.set_viewport(Viewport { width: 360, height: 640, touch: true }).await?;
        ana.open_landing_page().await?;
        browser.click(Role::Link, "How it works").await?;
        for button in [
            "Ana: Increment",
            "Ana: Send",
            "Double: message 1",
            "Hold: message 1",
            "Drop: message 2",
            "Cut the cable between Ben and Mei",
            "Ben: Decrement",
            "Deliver: message 3",
        ] {
            tap_beside_diagram(&ana, button).await?;
        }
        ana.wait_for_text("Presses made: 2 · Counted: 0 to 2").await?;
        ana.inspect("9-lab-free-play").await?;

        let link: String = browser.script("return location.href", vec![]).await?;
        browser.reload().await?;
        tap_beside_diagram(&ana, "Deliver: message 1").await?;
        tap_beside_diagram(&ana, "Run").await?;
        ana.wait_for_text("Presses made: 2 · Counted: 2").await?;
        tap_beside_diagram(&ana, "Overwrite Lost: 1").await?;
        ana.wait_for_announcement("Lost: 1").await?;

        browser.open(&link[..link.len() - 1]).await?;
        ana.wait_for_announcement("This link is damaged").await?;
        browser.open(&format!("{link}{}", "r0".repeat(2_000))).await?;
        ana.wait_for_announcement("This link is too long").await?;

        browser.click(Role::Button, "Menu").await?;
        browser.click(Role::Button, "Deutsch").await?;
        ana.wait_for_text("Dieser Link ist zu lang").await
    })
}

#[test]
fn the_lab_opens_without_the_server_after_one_visit() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Desktop).await?;
        ana.browser().open(&format!("{}#lab/game/3", testbed.server().address())).await?;
        until("the lab in the cache", async || {
            let script =
                "return Promise.all(['lab.js', 'lab_bg.wasm'].map(file => caches.match(file)))
                .then(found => found.filter(Boolean).length)";
            let files: usize = ana.browser().script(script, vec![]).await?;
            Ok(Poll::ready_if(files == 2, format!("{files} files")))
        })
        .await?;
        testbed.server().kill()?;
        ana.browser().reload().await?;
        ana.wait_for_text("min(7, 8) = 7").await
    })
}

#[test]
fn a_lab_that_can_not_be_loaded_says_so_and_leads_back() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Phone).await?;
        ana.open_landing_page().await?;
        let offline = "window.seesawLab = () => Promise.reject(new Error('offline'))";
        ana.browser().script::<()>(offline, vec![]).await?;
        ana.browser().ignore_console("offline");

        ana.browser().click(Role::Link, "How it works").await?;
        ana.failure().await?.wait_for_heading("“How it works” could not be loaded").await?;
        ana.failure().await?.click("Back").await?;

        ana.landing().await.map(drop)
    })
}

#[test]
fn the_lab_loads_once_the_network_is_back() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Phone).await?;
        let browser = ana.browser();
        // Over plain HTTP there is no service worker, whose requests the emulation would not stop.
        browser.open(&testbed.server().address().replace("127.0.0.1", "seesaw.test")).await?;
        ana.wait_for_all_parts().await?;
        browser.enable_network_emulation().await?;
        for text in ["ERR_INTERNET_DISCONNECTED", "lab.js"] {
            browser.ignore_console(text);
        }
        browser.set_offline(true).await?;
        browser.click(Role::Link, "How it works").await?;
        ana.failure().await?.click("Back").await?;

        browser.set_offline(false).await?;
        browser.click(Role::Link, "How it works").await?;

        browser.find(Role::Button, "Next").await.map(drop)
    })
}

#[test]
fn a_reader_who_tries_a_control_of_the_lab_can_return_to_the_step() -> Result<()> {
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Phone).await?;
        let browser = ana.browser();
        ana.open_landing_page().await?;
        browser.click(Role::Link, "How it works").await?;
        browser.click(Role::Button, "Next").await?;
        let step = browser.address().await?;

        browser.script::<()>("document.querySelector('.lab-keys button').click()", vec![]).await?;
        browser.find(Role::Button, "Back to the step").await?;
        ana.inspect("lab-left-step").await?;
        browser.click(Role::Button, "Back to the step").await?;

        until_page(&ana, &format!("location.href === '{step}'")).await
    })
}

#[test]
fn the_next_button_of_the_lab_stays_in_its_place_on_a_phone() -> Result<()> {
    const PLACE: &str =
        "return document.querySelector('.lab-guide .primary').getBoundingClientRect().top";
    run_test(async |testbed| {
        let ana = testbed.player("Ana", Device::Phone).await?;
        let browser = ana.browser();
        ana.open_landing_page().await?;
        browser.click(Role::Link, "How it works").await?;

        let mut places = Vec::new();
        for (title, steps) in SCENES {
            for step in 1..=steps.len() {
                ana.wait_for_text(&format!("{title}\n{step} / {}", steps.len())).await?;
                places.push(browser.script::<f64>(PLACE, vec![]).await?);
                let next = "document.querySelector('.lab-guide .primary').click()";
                browser.script::<()>(next, vec![]).await?;
            }
        }

        ensure!(places.iter().all(|&top| (top - places[0]).abs() < 1.0), "it was at {places:?}");
        Ok(())
    })
}

/// Scrolls to a button as the browser does for the focus, checks that the replicas are in view too, and taps it.
async fn tap_beside_diagram(player: &Player, name: &str) -> Result<()> {
    let script = "const nameOf = it => it.ariaLabel ?? it.innerText.replace(/\\s+/g, ' ');
        [...document.querySelectorAll('button')].find(it => nameOf(it) === arguments[0])
            .scrollIntoView({ block: 'center' });
        const { top, bottom } = document.querySelector('.lab-cards').getBoundingClientRect();
        return top >= 0 && bottom <= innerHeight";
    let browser = player.browser();
    browser.find(Role::Button, name).await?;
    ensure!(
        browser.script::<bool>(script, vec![name.into()]).await?,
        "“{name}” hides the replicas"
    );
    browser.click(Role::Button, name).await
}

async fn has_loaded_lab(player: &Player) -> Result<bool> {
    let script = "return performance.getEntriesByType('resource').some(({ name }) => /\\/lab[._]/.test(name))";
    player.browser().script(script, vec![]).await
}
