//! Runs the README's `play --share` with a stand-in for `cloudflared`, and ends it in each possible way.
//!
//! No browser or bot may join this game, because it would contact Cloudflare's real STUN server.

use std::{env, iter, path::Path, process::Command, time::Duration};

use anyhow::{Context, Result, ensure};
use fs_err as fs;
use harness::{Process, wait_until};
use xtask_play::process::{capture, command};

/// The address that the stand-in logs.
const TUNNEL: &str = "https://four-plain-test-words.trycloudflare.com";

/// The STUN server of a shared game.
const STUN: &str = "stun:stun.cloudflare.com:3478";

/// How soon a server is back without its tunnel, on a busy machine.
const RESTART_TIMEOUT: Duration = Duration::from_secs(30);

/// What cloudflared logs, without exiting, when Cloudflare has forgotten its tunnel.
const FORGOTTEN: &str =
    "ERR Register tunnel error from server side error=\"Unauthorized: Tunnel not found\"
INF Retrying connection in up to 2s
";

/// What ends the sharing.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Ending {
    UserStops,
    CloudflaredExits,
    CloudflareForgets,
}

/// `play` is the command, which may take `timeout` to build the game in the repository at `root`.
pub(super) fn check(mut play: Command, root: &Path, timeout: Duration) -> Result<()> {
    let path = env::var_os("PATH").unwrap_or_default();
    let id_file = tempfile::NamedTempFile::new()?;
    let path = iter::once(root.join("xtask/play/stand-in")).chain(env::split_paths(&path));
    play.env("PATH", env::join_paths(path)?).env("TUNNEL_PIDFILE", id_file.path());
    let tunnel_log = tempfile::NamedTempFile::new()?;
    play.env("STAND_IN_LOG", tunnel_log.path());
    play.args(["--no-open", "--port", "0"]);
    let end_tunnel = || {
        let mut kill = command("sh", "-c");
        kill.arg(format!("kill {}", fs::read_to_string(id_file.path())?));
        capture(kill)
    };
    for ending in [Ending::UserStops, Ending::CloudflaredExits, Ending::CloudflareForgets] {
        let play = Process::start(&mut play)?.with_timeout(timeout);
        let home = play.wait_for_line("listening on")?;
        let get = |file| capture(command("curl", &format!("--fail --noproxy * {home}{file}")));
        let origins = || get("invite.json");
        ensure!(play.wait_for_line("Players can open:\n")?.starts_with(TUNNEL), "{}", play.log()?);
        ensure!(origins()?.contains(TUNNEL), "the lobby's link does not name the tunnel");
        let ice = get("ice")?;
        ensure!(ice.contains(STUN) && !ice.contains("trycloudflare"), "no direct paths with {ice}");
        let output = play.log()?;
        ensure!(output.contains(STUN) && output.contains("may take a moment"), "{output}");

        match ending {
            Ending::UserStops => {}
            Ending::CloudflaredExits => drop(end_tunnel()?),
            Ending::CloudflareForgets => fs::write(tunnel_log.path(), FORGOTTEN)?,
        }
        if ending != Ending::UserStops {
            play.wait_for_line("The tunnel has ended")?;
            let origins = wait_until(RESTART_TIMEOUT, || Ok(origins().ok()))?;
            let origins = origins.context("the server has ended with its tunnel")?;
            ensure!(!origins.contains(TUNNEL), "the lobby offers a dead link");
            ensure!(!get("ice")?.contains("cloudflare"), "a local game uses a third party");
            ensure!(end_tunnel().is_err(), "cloudflared has outlived its tunnel");
        }
        play.signal("TERM")?;
        play.wait_for_success()?;
        ensure!(end_tunnel().is_err() && origins().is_err(), "a program has outlived `play`");
    }
    Ok(())
}
