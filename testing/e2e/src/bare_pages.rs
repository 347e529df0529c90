//! Pages without a game, as the baseline of `cargo xtask bench`. They only exchange presses over data channels and draw
//! them, so they show what the machine and the browsers cost by themselves.

use std::rc::Rc;

use anyhow::{Context, Result};
use futures_util::future::try_join_all;

use crate::{player::Player, players::for_each_player};

/// Shows a number for each player, in an element like a row of the game's scores. A press of an arrow
/// raises the page's own number. Each number that arrives is sent on to the other links and drawn in
/// the next frame.
const SHOW: &str = "const [names, own] = arguments;
    const rows = names.map(name => {
        const row = document.createElement('p');
        row.dataset.playerName = name;
        return row;
    });
    document.body.replaceChildren(...rows);
    const counts = names.map(() => 0);
    let waitsForFrame = false;
    const draw = () => {
        waitsForFrame = false;
        counts.forEach((count, at) => {
            if (rows[at].textContent !== String(count)) rows[at].textContent = count;
        });
    };
    const take = (at, count, from) => {
        if (count <= counts[at]) return;
        counts[at] = count;
        for (const link of bareLinks)
            if (link.channel !== from) link.channel.send(JSON.stringify([at, count]));
        if (!waitsForFrame) requestAnimationFrame(draw);
        waitsForFrame = true;
    };
    addEventListener('keydown', event => {
        event.preventDefault();
        take(own, counts[own] + 1);
    });
    window.bareLinks = [];
    window.newBareLink = () => {
        const connection = new RTCPeerConnection();
        const channel = connection.createDataChannel(
            'bare', { negotiated: true, id: 0, ordered: false, maxRetransmits: 0 });
        channel.onmessage = ({ data }) => take(...JSON.parse(data), channel);
        const opened = new Promise(resolve => { channel.onopen = resolve; });
        bareLinks.push({ connection, channel, opened });
        return connection;
    };";

/// Makes a link with a channel like the game's live one. Resolves to the session description when all
/// candidates are in it.
const CONNECT: &str = "return (async offer => {
        const connection = newBareLink();
        if (offer) await connection.setRemoteDescription({ type: 'offer', sdp: offer });
        await connection.setLocalDescription();
        while (connection.iceGatheringState !== 'complete')
            await new Promise(resolve => { connection.onicegatheringstatechange = resolve; });
        return connection.localDescription.sdp;
    })(...arguments)";

/// Takes the answer to the offer of the only link, and resolves when its channel is open.
const ACCEPT: &str = "return bareLinks[0].connection.setRemoteDescription(
    { type: 'answer', sdp: arguments[0] }).then(() => bareLinks[0].opened).then(() => null)";

/// Replaces the landing page of each player by a bare one, and connects all to the first.
pub async fn connect_bare_pages(players: &[Rc<Player>]) -> Result<()> {
    for_each_player(players, async |player| player.open_landing_page().await.map(drop)).await?;
    let names: Vec<&str> = players.iter().map(|player| player.name()).collect();
    let show = players.iter().enumerate().map(async |(own, player)| {
        player.browser().script::<()>(SHOW, vec![names.clone().into(), own.into()]).await
    });
    try_join_all(show).await?;
    let (first, others) = players.split_first().context("there is a player")?;
    for player in others {
        let offer: String = player.browser().script(CONNECT, vec![]).await?;
        let answer: String = first.browser().script(CONNECT, vec![offer.into()]).await?;
        player.browser().script::<()>(ACCEPT, vec![answer.into()]).await?;
    }
    Ok(())
}
