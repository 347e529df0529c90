//! The announcement of features.

use protocol::extension::{Feature, Notice};
use protocol::handshake::Side;
use protocol::peer::{self, Channel, Message};
use protocol::stage::Stage;
use protocol::wire;

use super::{Script, calling, config, hello, record, replica, term, writer};
use crate::{Command, Input, Opening};

#[test]
fn a_guest_gets_an_extension_only_after_it_has_announced_the_feature() {
    let mut script = Script::host(3);
    script.merge(&writer(replica(2), 1).entries());
    script.receive(script.link(2), Message::Bye);
    script.merge(&calling(record(1, Stage::Result)));
    let is_extension =
        |it: &Command| matches!(it, Command::Send { bytes, .. } if bytes[0] == wire::EXTENSION);
    assert!(!script.commands.iter().any(is_extension));
    let bytes = wire::encode(&Notice::Understands(Feature::CompleteCounts));
    script.input(Input::Received { link: script.link(1), channel: Channel::Control, bytes });
    assert!(script.commands.iter().any(is_extension));
}

/// A host relies on this order to tell a guest that lacks a feature from one whose announcement is under way.
#[test]
fn a_guest_announces_its_features_before_its_first_pull() {
    let mut script = Script::new(config(1, Opening::Join), true);
    let host = script.connect(Side::Offerer, &hello(0, Some(term(1, 0))));
    script.receive(host, Message::Digest(Script::host(2).session.state().digest()));
    let sent = script.sent(host);
    let pull = sent.iter().position(|it| matches!(it, Message::Pull { .. })).unwrap();
    for &feature in Feature::ANNOUNCED {
        let announcement = peer::decode(&wire::encode(&Notice::Understands(feature))).unwrap();
        assert!(sent[..pull].contains(&announcement), "{feature:?}");
    }
}
