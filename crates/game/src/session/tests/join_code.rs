//! The host tells its guests which join code it holds.

use alloc::vec::Vec;

use seesaw_protocol::join_code::JoinCode;
use seesaw_protocol::peer::Present;
use seesaw_room::LinkId;

use super::{Play, Script, player};
use crate::Action;
use crate::message::{Message, Report};

fn code(text: &str) -> JoinCode {
    text.parse().unwrap()
}

/// The codes in the reports that were sent on a link.
fn reported(script: &Script, link: LinkId) -> Vec<Option<JoinCode>> {
    let code_in = |message| match message {
        Message::Presence(report) => Some(report.join_code),
        _ => None,
    };
    script.sent(link).into_iter().filter_map(code_in).collect()
}

#[test]
fn a_host_reports_its_code_at_each_change_and_on_each_new_link() {
    let mut script = Script::host(2);
    let [first, second] = ["KTW482", "R4CH3T"].map(code);

    for code in [first, first, second] {
        script.act(Action::HoldsCode(code));
    }
    assert_eq!(reported(&script, script.link(1)), [Some(first), Some(second)]);

    script.connect_guest(2);
    assert_eq!(reported(&script, script.link(2)).first(), Some(&Some(second)));
}

#[test]
fn a_guest_takes_the_code_only_from_its_host() {
    for (sender, expected) in [(0, Some(code("KTW482"))), (2, None)] {
        let mut script = Script::guest(1, 3);
        script.connect_guest(2);
        let players =
            [0, 1, 2].map(|it| Present { player: player(it), round_trip_ms: None }).into();
        let report = Report { players, join_code: Some(code("KTW482")), ..Report::default() };

        script.receive(script.link(sender), Message::Presence(report));
        script.act(Action::HoldsCode(code("R4CH3T")));

        assert_eq!(script.session.join_code(), expected, "from player {sender}");
    }
}
