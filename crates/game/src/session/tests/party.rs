//! Peers that do not know the Party rules.

use alloc::vec::Vec;

use protocol::delta::Section;
use protocol::handshake::Side;
use protocol::limits::PARTY_VERSION;
use protocol::peer::{Hello, Message, Refusal};
use protocol::settings::Settings;
use protocol::stage::{Stage, StageRecord};

use super::{Script, calling, hello, player, record};
use crate::Control;

const UPDATE: Message = Message::Refused(Refusal::Version { ours: PARTY_VERSION });

fn party() -> Settings {
    Settings::default().with_party(true)
}

fn has_stage(messages: &[Message]) -> bool {
    messages.iter().any(|message| {
        matches!(message, Message::Delta(delta) | Message::Push { delta, .. } if delta.stage.is_some())
    })
}

#[test]
fn a_guest_is_told_to_update_when_the_host_chooses_what_it_can_not_play() {
    let mut script = Script::host(2);
    let current = Hello { nonce: Hello::marked_nonce([0; 16]), ..hello(2, None) };
    let (old, new) = (script.link(1), script.connect(Side::Answerer, &current));
    script.control(Control::Settings(Settings::default().with_rounds(5)));
    assert!(script.is_open(old) && has_stage(&script.sent(old)));
    script.clear();
    script.control(Control::Settings(party()));
    assert_eq!(script.sent(old), [UPDATE]);
    assert!(script.is_open(new) && has_stage(&script.sent(new)));
}

#[test]
fn a_newcomer_that_can_not_play_the_match_becomes_no_member() {
    let mut script = Script::host(1);
    script.control(Control::Settings(party()));
    let link = script.connect(Side::Answerer, &hello(1, None));
    assert_eq!(script.sent(link).last(), Some(&UPDATE));
    assert!(!script.session.state().remembers(player(1)));
}

#[test]
fn a_host_gets_no_stage_that_it_can_not_decode() {
    let mut script = Script::guest(1, 2);
    script.merge(&calling(StageRecord { settings: party(), step: 2, ..record(0, Stage::Lobby) }));
    let (link, sections) = (script.link(0), Vec::from([Section::Stage]));
    script.receive(link, Message::Pull { sections, everything: true });
    let sent = script.sent(link);
    assert!(matches!(sent.last(), Some(Message::Push { last: true, .. })) && !has_stage(&sent));
}
