//! The page `library/yjs.html` with y-webrtc's signalling server, beside which our library is measured.

use std::{env, fs, rc::Rc};

use anyhow::{Context, Result};
use harness::Process;

use crate::{comparison::Build, server::Server, testbed::Testbed, wait::until_port};

const PAGE: &str = include_str!("../../../bench/library/yjs.html");

/// The server lets browsers cache a file whose name ends like a hash, as the names from trunk do.
const SCRIPT: &str = "yjs-0123456789abcdef.js";

/// Runs the signalling server on a free port of the loopback address. It has no option for either.
const LAUNCHER: &str = "const server = require('http').Server.prototype, { listen } = server;
    server.listen = function () {
        return listen.call(this, 0, '127.0.0.1', () => console.log(`port ${this.address().port}`));
    };
    import(process.argv[1]);";

/// Starts the signalling server, and a server of the page.
pub async fn serve(testbed: &Testbed) -> Result<Rc<Server>> {
    let path = |name| env::var(name).context("run this by `cargo xtask`, which bundles Yjs");
    let arguments = ["--eval", LAUNCHER, &path("YJS_SIGNALLING")?];
    let folder = testbed.path("yjs");
    let signalling =
        testbed.keep(Process::start_group("node", arguments, &folder.join("signalling"))?);
    let port = until_port(&signalling, "port ");
    let page = PAGE.replace("SIGNALLING", &format!("ws://127.0.0.1:{}", port.await?));
    fs::write(folder.join("index.html"), page.replace("SCRIPT", SCRIPT))?;
    fs::copy(path("YJS_BUNDLE")?, folder.join(SCRIPT))?;
    Build::Other(folder).serve(testbed, &[]).await
}
