//! The official client, unmodified, on two pages that our server serves and introduces to each other.

use std::{env, fs, rc::Rc};

use anyhow::{Context, Result, ensure};
use e2e::{Player, Testbed, run_test};
use serde_json::{Value, json};

/// The environment variable with the path of the client's script.
const SCRIPT_VARIABLE: &str = "PEERJS";

/// A page that does nothing but load the client.
const PAGE: &str = "<!doctype html><html lang=\"en\"><meta charset=\"utf-8\"><title>PeerJS</title>\
                    <link rel=\"icon\" href=\"data:,\"><script src=\"peerjs.min.js\"></script></html>";

/// Registers a client, and echoes what it receives: data with a suffix, a call with the caller's own
/// pictures.
const REGISTER: &str = "
    const [id] = arguments;
    window.pictures = () => {
      const canvas = document.createElement('canvas');
      const context = canvas.getContext('2d');
      setInterval(() => context.fillRect(0, 0, 9 * Math.random(), 9), 50);
      return canvas.captureStream(20);
    };
    const { hostname: host, port } = location;
    const server = { host, port, path: '/', config: { iceServers: [] }, debug: 0 };
    window.peer = new Peer(id ?? undefined, server);
    peer.on('connection', (connection) => {
      connection.on('data', (data) => connection.send({ ...data, echoed: true }));
    });
    peer.on('call', (call) => call.answer(pictures()));
    return new Promise((resolve) => {
      peer.on('open', (opened) => resolve({ open: opened }));
      peer.on('error', (error) => resolve({ error: error.type }));
    });";

/// Sends data to another client and returns its echo, or the error.
const EXCHANGE: &str = "
    const [other, options] = arguments;
    return new Promise((resolve) => {
      peer.on('error', (error) => resolve({ error: error.type }));
      const connection = peer.connect(other, options);
      connection.on('open', () => connection.send({ numbers: [1, 2, 3], text: '✓' }));
      connection.on('data', (data) => { resolve(data); connection.close(); });
    });";

/// Calls another client and returns whether its pictures arrive: their width, once one is drawn.
const CALL: &str = "
    const [other] = arguments;
    return new Promise((resolve) => {
      const call = peer.call(other, pictures());
      call.on('stream', (stream) => {
        const video = document.createElement('video');
        video.muted = true;
        video.srcObject = stream;
        video.addEventListener('resize', () => resolve(video.videoWidth));
        video.play();
      });
    });";

/// Loses the connection to the server, reconnects, and returns the id.
const RECONNECT: &str = "
    return new Promise((resolve) => {
      peer.on('disconnected', () => peer.reconnect());
      peer.on('open', resolve);
      peer.disconnect();
    });";

#[test]
fn the_official_client_exchanges_data_and_pictures() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = pages(testbed).await?;
        for (player, id) in [(&ana, "ana"), (&ben, "ben")] {
            ensure!(register(player, id).await? == json!({ "open": id }));
        }
        for options in
            [json!({ "reliable": true }), json!({ "reliable": false, "serialization": "json" })]
        {
            let echo: Value =
                ana.browser().script(EXCHANGE, vec![json!("ben"), options.clone()]).await?;
            let expected = json!({ "numbers": [1, 2, 3], "text": "✓", "echoed": true });
            ensure!(echo == expected, "with {options} the echo is {echo}");
        }
        let width: u32 = ben.browser().script(CALL, vec![json!("ana")]).await?;
        ensure!(width > 0, "the pictures have no width");
        Ok(())
    })
}

#[test]
fn the_official_client_knows_our_errors_and_reconnects_with_its_id() -> Result<()> {
    run_test(async |testbed| {
        let [ana, ben] = pages(testbed).await?;
        for player in [&ana, &ben] {
            player.browser().ignore_console("PeerJS");
        }
        // Without an id of its own the client asks the server for one.
        let given = register(&ana, Value::Null).await?;
        let given = given["open"].as_str().context("the server gives an id")?;
        // ID-TAKEN.
        let taken = register(&ben, given).await?;
        ensure!(taken == json!({ "error": "unavailable-id" }), "{taken}");
        // EXPIRE.
        let absent: Value =
            ana.browser().script(EXCHANGE, vec![json!("nobody"), json!({})]).await?;
        ensure!(absent == json!({ "error": "peer-unavailable" }), "{absent}");

        let again: String = ana.browser().script(RECONNECT, vec![]).await?;
        ensure!(again == given, "{again} in place of {given}");
        ensure!(register(&ben, "ben").await? == json!({ "open": "ben" }));
        let echo: Value = ben.browser().script(EXCHANGE, vec![json!(given), json!({})]).await?;
        ensure!(echo["echoed"] == json!(true), "{echo}");
        Ok(())
    })
}

/// Two players at pages with the client.
async fn pages(testbed: &Testbed) -> Result<[Rc<Player>; 2]> {
    let script = env::var(SCRIPT_VARIABLE)
        .with_context(|| format!("{SCRIPT_VARIABLE} does not name peerjs.min.js"))?;
    let dist = testbed.path("peerjs-page");
    fs::create_dir(&dist)?;
    fs::copy(&script, dist.join("peerjs.min.js"))
        .with_context(|| format!("can't copy {script}"))?;
    fs::write(dist.join("index.html"), PAGE)?;
    let server = testbed.start_server(&[format!("--dist={}", dist.display())]).await?;
    let players = testbed.players(["Ana", "Ben"]).await?;
    for player in &players {
        player.browser().open(server.address()).await?;
    }
    Ok(players)
}

/// Registers a client under an id, and returns the client's first event.
async fn register(player: &Player, id: impl Into<Value>) -> Result<Value> {
    player.browser().script(REGISTER, vec![id.into()]).await
}
