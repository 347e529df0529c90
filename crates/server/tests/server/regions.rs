//! Two regions with the configuration in `deploy/nats`, and a cut in the connection between them.

use std::fs;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::Path;

use harness::Nats;
use tokio::io::copy_bidirectional;
use tokio::net::{TcpListener, TcpStream};
use tokio::process::Child;
use tokio::sync::watch;

use crate::counter::json;
use crate::deploy::deploy;
use crate::nodes::{introduce, newest_nats, start_nats, until_ready, version_of};
use crate::program::{log_until, start_with};
use crate::support::{Client, free_address, request, within};

const SYNC: &str = "sync_interval: always";

/// A NATS server, and a node with a counter.
struct Region {
    address: SocketAddr,
    node: Child,
    _nats: Nats,
}

impl Region {
    async fn start(file: &Path, configuration: &str) -> Option<Self> {
        fs::write(file, configuration).expect("the folder is writable");
        let nats = start_nats(newest_nats(), &[format!("--config={}", file.display())])?;
        let (node, address) = start_with(&[
            "--listen=127.0.0.1",
            &format!("--nats=nats://{}", nats.address),
            &format!("--store={}.store", file.display()),
            // The test asks for `/readyz` in a loop.
            "--address-rate=1000000000",
        ])
        .await;
        Some(Self { address, node, _nats: nats })
    }

    /// The next line of the log with this text.
    async fn logged(&mut self, text: &str) -> String {
        log_until(&mut self.node, text).await.lines().last().expect("it has the text").to_owned()
    }

    async fn client(&self, id: &str, token: &str) -> Client {
        let query = format!("key=peerjs&id={id}&token={token}");
        let mut client = Client::connect(self.address, &query).await;
        assert_eq!(client.json().await["type"], "OPEN");
        client
    }
}

/// The configurations of the hub and of a leaf, with their files in `folder`.
pub(crate) fn configurations(folder: &Path, hub: SocketAddr, to_hub: SocketAddr) -> [String; 2] {
    let made = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).expect("a certificate");
    fs::write(folder.join("hub.crt"), made.cert.pem()).expect("the folder is writable");
    fs::write(folder.join("hub.key"), made.signing_key.serialize_pem()).expect("as before");
    let folder = folder.to_string_lossy().replace('\\', "/");
    // NATS 2.9 refuses a setting that it does not know.
    let sync = if version_of(newest_nats()) < vec![2, 10] { "" } else { SYNC };
    ["nats/hub.conf", "nats/leaf.conf"].map(|file| {
        deploy(file)
            .replace(SYNC, sync)
            .replace("$CHANGE-ME", "\"s3cret\"")
            .replace("CHANGE-ME", "s3cret")
            .replace("0.0.0.0:7422", &hub.to_string())
            .replace("hub.example:7422", &to_hub.to_string())
            .replace("/etc/nats", &folder)
            .replace("/var/lib/nats", &folder)
    })
}

#[tokio::test]
async fn the_hub_syncs_each_change() {
    if version_of(newest_nats()) < vec![2, 10] {
        return harness::skip::because("there is no nats-server 2.10 or newer on PATH");
    }
    let folder = tempfile::tempdir().expect("a temporary folder");
    let [leaves, monitor] = [(); 2].map(|()| free_address());
    let [hub, _] = configurations(folder.path(), leaves, leaves);
    let file = folder.path().join("hub.conf");

    let _hub = Region::start(&file, &format!("{hub}http: '{monitor}'")).await;

    let state = json(&request(monitor, "GET", "/jsz", &[]).await);
    assert_eq!(state["config"]["sync_always"], true, "{state}");
}

/// A connection to `far`. While it is cut, bytes wait, as they do when packets are lost and TCP repeats them.
async fn cuttable_connection(far: SocketAddr) -> (SocketAddr, watch::Sender<bool>) {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.expect("a free port");
    let address = listener.local_addr().expect("it is bound");
    let (cut, is_cut) = watch::channel(false);
    tokio::spawn(async move {
        while let Ok((mut near, _)) = listener.accept().await {
            let mut is_cut = is_cut.clone();
            tokio::spawn(async move {
                let mut far = TcpStream::connect(far).await.ok()?;
                let mut copying = std::pin::pin!(copy_bidirectional(&mut near, &mut far));
                loop {
                    is_cut.wait_for(|is_cut| !is_cut).await.ok()?;
                    tokio::select! {
                        biased;
                        _ = is_cut.wait_for(|is_cut| *is_cut) => {}
                        ended = &mut copying => return ended.ok(),
                    }
                }
            });
        }
    });
    (address, cut)
}

mod slow {
    use super::*;

    #[tokio::test]
    async fn a_cut_between_regions_is_reported_and_costs_no_count_and_no_id() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let path = |name: &str| folder.path().join(name);
        let hub = free_address();
        let (to_hub, cut) = cuttable_connection(hub).await;
        let [at_hub, at_leaf] = configurations(folder.path(), hub, to_hub);
        let Some(mut east) = Region::start(&path("hub"), &at_hub).await else {
            return;
        };
        let west = Region::start(&path("leaf"), &at_leaf).await;
        let mut west = west.expect("the program exists");
        let joined = west.logged("joined the realm").await;
        let number = joined.rsplit('=').next().expect("the line names the node");
        let mut alice = east.client("alice", "a").await;
        let mut bob = west.client("bob", "b").await;
        introduce(&mut alice, &mut bob, "bob").await;
        introduce(&mut bob, &mut alice, "alice").await;

        cut.send_replace(true);
        let warning = east.logged("nodes are lost").await;
        assert!(warning.contains("WARN"), "{number}: {warning}");
        assert!(warning.contains(number), "{number}: {warning}");
        for address in [east.address, west.address] {
            until_ready(address, 503).await;
            assert_eq!(request(address, "GET", "/readyz?local", &[]).await.status, 200);
            assert_eq!(
                request(address, "POST", "/counters/world/increment", &[]).await.status,
                200
            );
        }
        east.client("carl", "first").await.leave().await;
        let mut carl = west.client("carl", "second").await;

        cut.send_replace(false);
        assert!(east.logged("heard again").await.contains(number));
        for address in [east.address, west.address] {
            until_ready(address, 200).await;
            let value = async || json(&request(address, "GET", "/counters/world", &[]).await);
            within(async { while value().await["value"] != "2" {} }).await;
        }
        introduce(&mut alice, &mut carl, "carl").await;
        introduce(&mut carl, &mut alice, "alice").await;
    }
}
