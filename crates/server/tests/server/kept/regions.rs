//! Kept rooms in two regions, with the configuration in `deploy/nats`.

use async_nats::jetstream::stream::Config;
use harness::Nats;
use seesaw_protocol::kept::Refusal;
use tempfile::TempDir;

use super::jetstream::create_stream;
use super::{Node, contract, piece};
use crate::nodes::{newest_nats, start_nats};
use crate::program::program;
use crate::regions::configurations;
use crate::support::free_address;

/// The hub and a leaf, whose configuration may be changed.
fn start(change: impl Fn(String, &TempDir) -> String) -> Option<(Nats, Nats, TempDir)> {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let leaf_address = free_address();
    let start = |name, text| {
        let file = folder.path().join(name);
        std::fs::write(&file, text).expect("it is writable");
        start_nats(newest_nats(), &[format!("--config={}", file.display())])
    };
    let [hub, leaf] = configurations(folder.path(), leaf_address, leaf_address);
    Some((start("hub.conf", hub)?, start("leaf.conf", change(leaf, &folder))?, folder))
}

async fn node(nats: &Nats) -> Node {
    Node::run(program(&[]), &[&format!("--nats={}", nats.address), "--keep-rooms=nats"]).await
}

fn without_domain(leaf: &str) -> String {
    leaf.replace("\ndefault_js_domain", "\n# ")
}

mod slow {
    use super::*;

    #[tokio::test]
    async fn both_regions_have_all_changes() {
        let Some((hub, leaf, _folder)) = start(|leaf, _| leaf) else { return };
        let (east, west) = tokio::join!(node(&hub), node(&leaf));
        tokio::join!(east.until_ready(), west.until_ready());
        contract::pages_that_compact_at_once_lose_nothing(&east, &west).await;
    }

    #[tokio::test]
    async fn a_leaf_without_the_domain_is_told_to_name_it() {
        let Some((_hub, leaf, _folder)) = start(|leaf, _| without_domain(&leaf)) else { return };
        node(&leaf).await.until_logged("default_js_domain").await;
    }

    #[tokio::test]
    async fn a_second_stream_at_the_leaf_is_noticed_and_changes_are_refused() {
        let own = |leaf: String, folder: &TempDir| {
            format!(
                "{}jetstream {{ store_dir: '{}' }}",
                without_domain(&leaf),
                folder.path().join("leaf").display()
            )
        };
        let Some((hub, leaf, _folder)) = start(own) else { return };
        for nats in [&hub, &leaf] {
            create_stream(nats, 1, Config::default()).await;
        }
        let (mut east, mut west) = tokio::join!(node(&hub), node(&leaf));
        for node in [&mut east, &mut west] {
            node.until_logged("another stream").await;
            assert_eq!(node.put(1, piece(1, 1), &[]).await, Some(Refusal::Failed));
        }
        leaf.process.kill().expect("it runs");
        east.until_logged("rooms are kept").await;
    }
}
