//! Who may say that a player is away.

use alloc::vec::Vec;

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::peer::Present;
use seesaw_room::{Input, count};

use super::{Play, ROUND, Script, player};
use crate::Control;
use crate::message::{Message, Report};
use crate::stage::RoundId;

const LOBBY: RoundId = RoundId { round_no: 0, ..ROUND };

fn away(script: &Script) -> Vec<PlayerId> {
    script.snapshot().away.players
}

#[test]
fn a_guest_is_told_when_somebody_goes_away() {
    let mut script = Script::host(3);
    let guest = script.link(1);
    let reports_of_absence = |script: &Script| {
        count!(script.sent(guest), Message::Presence(Report { away: Some(_), .. }))
    };
    script.control(Control::Ready(true));
    assert_eq!(reports_of_absence(&script), 0);

    script.lose(2);
    assert_eq!(reports_of_absence(&script), 1);

    script.input(Input::Unloading);
    assert_eq!(count!(script.sent(guest), Message::GoingAway), 1);
}

#[test]
fn only_the_host_says_who_is_away() {
    for (sender, expected) in [(0, &[player(3)][..]), (2, &[])] {
        let mut script = Script::guest(1, 4);
        script.connect_guest(2);

        script.report_presence(&[0, 1, 2]);
        let present = |index| Present { player: player(index), round_trip_ms: None };
        let report = Report {
            players: [0, 1, 2].map(present).into(),
            away: Some((LOBBY, [player(3)].into())),
            ..Report::default()
        };

        script.receive(script.link(sender), Message::Presence(report));

        assert_eq!(away(&script), expected, "from player {sender}");
    }
}
