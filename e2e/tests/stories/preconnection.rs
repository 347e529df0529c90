//! The socket to the signalling server that a page opens while its player types a name.

use anyhow::{Result, ensure};
use e2e::{
    story,
    wait::{Poll, until},
};

/// Keeps the page's signalling sockets in `sockets`, and marks those on which the server has answered.
const RECORD_SOCKETS: &str = "window.sockets = [];
    WebSocket = class extends WebSocket {
        constructor(url) {
            super(url);
            sockets.push(this);
            this.addEventListener('message', () => { this.isAnswered = true; });
        }
    };";

#[test]
fn a_player_joins_through_the_socket_that_was_opened_ahead_unless_it_may_be_dead() -> Result<()> {
    story(async |testbed| {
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
