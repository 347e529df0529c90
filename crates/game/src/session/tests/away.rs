//! Who may say that a player is away, and what peers of version 0.1.12 make of it.

use alloc::vec::Vec;

use seesaw_protocol::extension::{Feature, Notice};
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::peer::Message;
use seesaw_protocol::stage::RoundId;
use seesaw_protocol::wire;
use seesaw_room::Input;

use super::{Play, ROUND, Script, player};
use crate::{Command, Control, LinkId, Phase};

const LOBBY: RoundId = RoundId { round_no: 0, ..ROUND };

fn away(script: &Script) -> Vec<PlayerId> {
    let players = script.snapshot().away.players;
    players
}

fn extension_frames(script: &Script, to: LinkId) -> usize {
    let is_frame = |command: &&Command| match command {
        Command::Send { link, bytes, .. } => *link == to && bytes[0] == wire::EXTENSION,
        _ => false,
    };
    script.commands.iter().filter(is_frame).count()
}

#[test]
fn only_a_guest_with_the_feature_is_told_and_only_if_somebody_goes_away() {
    let mut script = Script::host(4);
    let guests = [script.link(1), script.link(2)];
    let frames = |script: &Script| guests.map(|link| extension_frames(script, link));
    script.notice(1, &Notice::Understands(Feature::Away));
    script.notice(2, &Notice::Understands(Feature::CompleteCounts));
    script.control(Control::Ready(true));
    assert_eq!(frames(&script), [0, 0]);

    script.lose(3);
    assert_eq!(frames(&script), [1, 0]);

    script.input(Input::Unloading);
    assert_eq!(frames(&script), [2, 0]);
}

#[test]
fn only_the_host_says_who_is_away() {
    for (sender, expected) in [(0, &[player(3)][..]), (2, &[])] {
        let mut script = Script::guest(1, 4);
        script.connect_guest(2);

        script.notice(sender, &Notice::Away { lobby: LOBBY, players: [player(3)].into() });
        script.report_presence(&[0, 1, 2]);

        assert_eq!(away(&script), expected, "from player {sender}");
    }
}

/// Version 0.1.12 closes its count of the lobby to say that it goes away.
#[test]
fn a_host_starts_after_a_guest_of_0_1_12_has_closed_its_tab() {
    let mut script = Script::host(3);

    script.notice(2, &Notice::CountClosed { round: LOBBY, hash: None });
    script.receive(script.link(2), Message::Bye);
    script.control(Control::Start);

    assert!(matches!(script.snapshot().phase, Phase::Countdown { .. }));
    assert_eq!(script.refusals(), []);
}

/// Version 0.1.12 lists the away players as complete counts of the lobby.
#[test]
fn a_guest_plays_after_a_host_of_0_1_12_has_said_who_is_away() {
    let mut script = Script::guest(1, 3);

    script.notice(0, &Notice::CompleteCounts([(LOBBY, player(2))].into()));
    script.report_presence(&[0, 1]);
    script.skip_to_round(ROUND, 2);

    assert!(matches!(script.snapshot().phase, Phase::Playing { .. }));
    assert_eq!(script.refusals(), []);
}
