//! The pages before a game, and those on which there is none.

use anyhow::Result;
use e2e::{Device, Testbed};

use crate::gallery::Gallery;

pub(crate) async fn a_game(testbed: &Testbed, gallery: &Gallery) -> Result<()> {
    let ana = testbed.player("Ana", Device::Desktop).await?;
    let landing = ana.open_landing_page().await?;
    gallery.add(&ana, "01-landing").await?;
    landing.start_game("\u{200b}").await?;
    gallery.add(&ana, "02-landing-without-a-name").await?;

    let link = ana.start_game().await?;
    let ben = testbed.player("Ben", Device::Desktop).await?;
    ben.browser().open(&link).await?;
    let join = ben.join_page().await?;
    gallery.add(&ben, "03-join").await?;
    // Ben opens another page before the server answers, which closes the socket.
    ben.browser().ignore_console("WebSocket connection to");
    testbed.server().suspend()?;
    join.join("Ben").await?;
    ben.connecting().await?;
    gallery.add(&ben, "04-connecting").await?;
    testbed.server().resume()?;
    ben.browser().open(&link[..link.len() - 1]).await?;
    ben.failure().await?;
    gallery.add(&ben, "05-failure-wrong-link").await?;
    ana.lobby().await?.leave().await?;
    ana.landing().await?;
    ben.browser().open(&link).await?;
    ben.failure().await?;
    gallery.add(&ben, "06-failure-host-absent").await
}

pub(crate) async fn without_a_server(testbed: &Testbed, gallery: &Gallery) -> Result<()> {
    let alone = testbed.player("Lonely", Device::Desktop).await?;
    alone.browser().ignore_console("net::ERR_CONNECTION_REFUSED");
    // The service worker's script may not have been loaded yet.
    alone.browser().ignore_console("when fetching the script");
    let landing = alone.open_landing_page().await?;
    alone.wait_for_all_parts().await?;
    testbed.server().kill()?;
    landing.start_game("Lonely").await?;
    alone.failure().await?;
    gallery.add(&alone, "23-failure-no-server").await
}

pub(crate) async fn without_web_rtc(testbed: &Testbed, gallery: &Gallery) -> Result<()> {
    testbed.start_server(&["--no-relay".into()]).await?;
    let alone = testbed.player("Alone", Device::Desktop).await?;
    alone.browser().add_preload_script("delete window.RTCPeerConnection").await?;
    alone.open_landing_page().await?.start_game("Alone").await?;
    alone.failure().await?;
    gallery.add(&alone, "27-failure-no-web-rtc").await
}
