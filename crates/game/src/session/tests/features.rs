//! The announcement of features.

use seesaw_protocol::extension::{Feature, Notice};
use seesaw_protocol::handshake::Side;
use seesaw_protocol::peer::{self, Channel, Message};
use seesaw_protocol::stage::Stage;
use seesaw_protocol::wire;
use seesaw_room::Input;

use super::{Script, calling, config, hello, player, record, replica, term, writer};
use crate::{Command, LinkId, Opening, RefusalReason};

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

fn announce(script: &mut Script, link: LinkId) {
    let bytes = wire::encode(&Notice::Understands(Feature::CompleteCounts));
    script.input(Input::Received { link, channel: Channel::Control, bytes });
}

/// A host sends its final scores first, and looks like an older host until its announcement follows.
#[test]
fn a_guest_misses_a_stalled_count_although_the_scores_came_before_the_announcement() {
    let mut script = Script::guest(1, 3);
    script.merge(&writer(replica(2), 1).entries());
    script.report_presence(&[0, 1]);
    script.merge(&calling(record(1, Stage::Result)));
    script.report_presence(&[0, 1, 2]);
    let host = script.link(0);
    announce(&mut script, host);
    assert_eq!(script.session.caveats().missing, [player(2)]);
}

#[test]
fn a_repeated_announcement_gets_no_answer_and_a_flood_of_them_ends_the_link() {
    let mut script = Script::host(2);
    script.merge(&calling(record(1, Stage::Result)));
    let guest = script.link(1);

    let answers = [(); 2].map(|()| {
        script.clear();
        announce(&mut script, guest);
        script.sent(guest).len()
    });
    assert_eq!(answers, [1, 0]);

    for _ in 0..100 {
        announce(&mut script, guest);
    }
    assert_eq!(script.refusals(), [RefusalReason::Flood]);
}

/// A host repeats its declaration with every report of who is ready.
#[test]
fn the_notices_of_the_host_are_no_flood() {
    let mut script = Script::guest(1, 2);
    let host = script.link(0);
    for _ in 0..100 {
        announce(&mut script, host);
    }
    assert_eq!(script.refusals(), []);
}
