//! An internet of Linux network namespaces, with routers, firewalls and a machine for each browser.
//!
//! A test that needs it runs in a process of its own, in new namespaces without a way out. The kernel removes them
//! when that process ends. The test and the server are on the internet, and ChromeDriver speaks to each browser
//! through a pipe, which needs no route.

use std::{
    env, fs,
    path::{Path, PathBuf},
    process::Command,
};

use anyhow::{Context, Result, ensure};

/// Set for the process that is in the namespaces.
const INSIDE: &str = "SEESAW_STORY_IN_NAMESPACES";

/// The server's address.
pub(crate) const SERVER: &str = "203.0.113.10";

/// Runs a program in new namespaces, also for a user who is not root.
const UNSHARE: [&str; 3] = ["--map-root-user", "--net", "--mount"];

/// Makes the internet: a bridge. Named namespaces are files below `/run`.
const INTERNET: &str = "mount -t tmpfs tmpfs /run
    ip link set lo up
    ip link add internet up type bridge
    ip address add $SERVER/24 dev internet
    sysctl -qe net.bridge.bridge-nf-call-iptables=0
    nft list ruleset";

/// Makes the router of the network 192.168.$N.0/24, with the public address 203.0.113.$N. It drops what comes to
/// itself: otherwise Linux remembers a peer's early packet, and gives its own client another port.
const ROUTER: &str = "ip netns add router$N
    ip link add line$N master internet up type veth peer name wan netns router$N
    ip -n router$N address add 203.0.113.$N/24 dev wan
    ip -n router$N link set wan up
    ip netns exec router$N sysctl -q net.ipv4.ip_forward=1
    ip netns exec router$N nft -f - <<END
table ip router {
  chain out { type nat hook postrouting priority srcnat; oifname wan masquerade; }
  chain own { type filter hook input priority filter; iifname wan drop; }
  chain through { type filter hook forward priority filter; iifname wan ct state new drop; $RULE }
}
END";

/// Connects the machine $NAME to router $N, and to no other. The machine has no IPv6: its link-local address would
/// appear a second or two later, and Chromium aborts its requests when an address changes.
const CABLE: &str = "ip -n $NAME link delete eth0 2>/dev/null || true
    ip netns exec $NAME sysctl -qe net.ipv6.conf.default.disable_ipv6=1
    ip -n $NAME link add eth0 up type veth peer name lan netns router$N
    ip -n router$N address add 192.168.$N.1/24 dev lan
    ip -n router$N link set lan up
    ip -n $NAME address add 192.168.$N.2/24 dev eth0
    ip -n $NAME route add default via 192.168.$N.1";

/// The network behind a router.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Site {
    /// Everything may leave, and only answers come in.
    Home,
    /// Only TCP may leave.
    Office,
}

/// The internet of a test.
#[derive(Debug, Default)]
pub struct Internet {
    routers: std::cell::Cell<u8>,
}

impl Internet {
    /// Whether this process is the one in the namespaces.
    pub(crate) fn is_inside() -> bool {
        env::var_os(INSIDE).is_some()
    }

    /// Why namespaces can't be made here, if they can't.
    pub(crate) fn obstacle() -> Option<String> {
        let mut unshare = Command::new("unshare");
        unshare.args(UNSHARE).arg("sh");
        let tried = shell(unshare, &format!("{INTERNET}\n{ROUTER}"), &[("N", "1"), ("RULE", "")]);
        tried.err().map(|error| format!("{error:#}"))
    }

    /// The command that runs the test with this name in new namespaces.
    pub(crate) fn command(test: &str) -> Result<Command> {
        let mut unshare = Command::new("unshare");
        unshare.args(UNSHARE).arg(env::current_exe()?).args(["--exact", test]).env(INSIDE, "");
        Ok(unshare)
    }

    /// Makes the internet. To be called in the namespaces.
    pub(crate) fn build() -> Result<Self> {
        shell(Command::new("sh"), INTERNET, &[]).map(|()| Self::default())
    }

    /// Makes a machine at a site of its own. Returns a program in `folder` that starts Chromium there.
    pub(crate) fn add_machine(&self, name: &str, site: Site, folder: &Path) -> Result<PathBuf> {
        let chromium = env::var("CHROME").unwrap_or_else(|_| "chromium".into());
        let launcher = folder.join(format!("{name}-chromium"));
        fs::write(
            &launcher,
            format!("#!/bin/sh\nexec ip netns exec {name} '{chromium}' \"$@\"\n"),
        )?;
        let script = "ip netns add $NAME; ip -n $NAME link set lo up; chmod +x \"$LAUNCHER\"";
        let path = launcher.to_str().context("the folder's name is not UTF-8")?;
        shell(Command::new("sh"), script, &[("NAME", name), ("LAUNCHER", path)])?;
        self.move_to(name, site)?;
        Ok(launcher)
    }

    /// Takes a player's machine to a new site. Nobody is told that its connections are dead.
    pub fn move_to(&self, name: &str, site: Site) -> Result<()> {
        self.routers.set(self.routers.get() + 1);
        let number = self.routers.get().to_string();
        let rule = if site == Site::Office { "meta l4proto != tcp drop;" } else { "" };
        let variables = [("N", &*number), ("RULE", rule), ("NAME", name)];
        shell(Command::new("sh"), &format!("{ROUTER}\n{CABLE}"), &variables)
    }
}

/// Lets a shell run a script. Debian has `nft` and `sysctl` where only administrators look for programs.
fn shell(mut sh: Command, script: &str, variables: &[(&str, &str)]) -> Result<()> {
    sh.args(["-ec", &format!("PATH=$PATH:/usr/sbin:/sbin\n{script}")]);
    let output = sh.env("SERVER", SERVER).envs(variables.iter().copied()).output()?;
    ensure!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr).trim());
    Ok(())
}
