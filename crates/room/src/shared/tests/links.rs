//! Peers that can't be reached, or that lack the room's secret.

use seesaw_proof::key::{Secret, Statement};

use super::*;
use crate::limits::BROKEN_OFF_SWEEPS;

#[test]
fn a_page_whose_host_can_not_be_reached_goes_on_and_joins_later() {
    let mut script = Script::new(config(1, Opening::Join), true);
    let host = hello(0, Some(term(1, 0)));

    for _ in 0..20 * BROKEN_OFF_SWEEPS {
        if script.room().connections.iter().next().is_some() {
            script.answer_dials(&host);
        }
        script.pass(SECOND / 2);
    }
    assert_eq!(script.session.connection(), Connection::FindingHost);
    assert_eq!(script.write(&note(1, 3)), Ok(()));

    let link = script.connect(Side::Offerer, &host);
    assert_eq!(script.room().role().host_link(), Some(link));
}

/// A host with this secret, a link on which it has got a hello, and the statement that the peer must prove.
fn greeted(secret: Option<u8>) -> (Script, LinkId, Statement) {
    let mut script = Script::host(1);
    let setup = &Setup { link_secret: secret.map(|it| Secret([it; 32])), ..Setup::default() };
    script.session =
        Page::open_as(config(0, Opening::Create), testing::application(), setup, script.now);
    let link = script.attempt(Side::Answerer, testing::address(1));
    script.input(Input::LinkUp { link });
    script.receive(link, Message::Hello(hello(1, None)));
    let statement = script.room().peers.awaited_proof(link).unwrap();
    (script, link, statement)
}

#[test]
fn the_invite_code_admits_a_peer_only_together_with_the_secret() {
    for (peers_secret, is_admitted) in [(Some(1), true), (Some(2), false), (None, false)] {
        let (mut script, link, _) = greeted(Some(1));
        let (.., statement) = greeted(peers_secret);
        let signature = seesaw_proof::ideal::sign(hello(1, None).key, statement);
        let invitation = script.room().membership.codes().prove(statement);
        script.receive(link, Message::Proof { signature, invitation });
        assert_eq!(script.session.application().directory.is_member(player(1)), is_admitted);
    }
}
