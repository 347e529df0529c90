//! The socket to the signalling server and the offer that a page prepares while its player types a name.

use anyhow::{Result, ensure};
use e2e::{
    Player, run_test,
    wait::{Poll, until},
};

/// Keeps the sockets of the page's session in `sockets`, and marks those on which the server has answered.
const RECORD_SOCKETS: &str = "window.sockets = [];
    WebSocket = class extends WebSocket {
        constructor(url) {
            super(url);
            if (!url.includes('seesaw-call-')) sockets.push(this);
            this.addEventListener('message', () => { this.isAnswered = true; });
        }
    };";

#[test]
fn a_player_joins_through_the_socket_that_was_opened_ahead_unless_it_may_be_dead() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben, cat, dan] = testbed.players(["Ana", "Ben", "Cat", "Dan"]).await?;
        let link = ana.start_game().await?;
        for (player, meanwhile, expected) in [
            (ben, "", 1),
            (cat, "sockets[0].close()", 2),
            (dan, "dispatchEvent(new Event('online'))", 2),
        ] {
            let browser = player.browser();
            browser.add_preload_script(RECORD_SOCKETS).await?;
            browser.open(&link).await?;
            until("the server's answer", async || {
                let script = "return sockets.some(socket => socket.isAnswered)";
                Ok(Poll::ready_if(browser.script(script, vec![]).await?, "none"))
            })
            .await?;
            browser.script::<()>(meanwhile, vec![]).await?;
            player.join_as(player.name()).await?;
            let sockets: u64 = browser.script("return sockets.length", vec![]).await?;
            ensure!(sockets == expected, "{} has opened {sockets} sockets", player.name());
        }
        Ok(())
    })
}

/// Keeps the connections for which the page has made an offer in `offered`.
const RECORD_OFFERS: &str = "window.offered = [];
    const createOffer = RTCPeerConnection.prototype.createOffer;
    RTCPeerConnection.prototype.createOffer = async function (...options) {
        const offer = await createOffer.apply(this, options);
        offered.push(this);
        return offer;
    };";

/// Opens a game's link, and waits until the page has made an offer.
async fn open_with_offer(player: &Player, link: &str) -> Result<()> {
    player.browser().add_preload_script(RECORD_OFFERS).await?;
    player.browser().open(link).await?;
    wait_until(player, "offered.length > 0").await
}

async fn wait_until(player: &Player, condition: &str) -> Result<()> {
    until(condition, async || Ok(Poll::ready_if(holds(player, condition).await?, "not yet"))).await
}

async fn holds(player: &Player, condition: &str) -> Result<bool> {
    player.browser().script(&format!("return {condition}"), vec![]).await
}

#[test]
fn a_player_joins_with_the_offer_that_was_made_ahead_unless_it_has_asked_for_relays() -> Result<()>
{
    const IS_USED: &str = "offered[0].localDescription !== null";
    run_test(async |testbed| {
        let [ana, ben, cat] = testbed.players(["Ana", "Ben", "Cat"]).await?;
        let link = ana.start_game().await?;
        open_with_offer(&ben, &link).await?;
        ensure!(holds(&ben, "offered[0].iceGatheringState === 'new'").await?, "it is too early");
        ben.join_as("Ben").await?;
        ensure!(holds(&ben, IS_USED).await?, "Ben has made another offer");

        open_with_offer(&cat, &link).await?;
        cat.browser().script::<()>("location.hash += '?relay'", vec![]).await?;
        cat.join_page().await?.join("Cat").await?;
        wait_until(&cat, "offered.some(connection => connection.localDescription)").await?;
        ensure!(holds(&cat, "offered[0].iceGatheringState === 'new'").await?, "Cat's offer is old");
        Ok(())
    })
}
