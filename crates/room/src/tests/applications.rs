//! Pages of different applications, and the conditions that an application sets.

use seesaw_protocol::application::ApplicationId;
use seesaw_protocol::handshake::Side;
use seesaw_protocol::limits::PROTOCOL_VERSION;
use seesaw_protocol::peer::{Channel, Hello, Message, Refusal};

use super::Script;
use crate::testing::{SECOND, config, hello, player, term};
use crate::{Connection, Ending, Input, Opening};

fn of_quiz(hello: Hello) -> Hello {
    Hello { application: ApplicationId::named("quiz"), ..hello }
}

#[test]
fn a_host_refuses_the_page_of_another_application_before_it_proves_anything() {
    let mut script = Script::host(1);

    let link = script.connect(Side::Answerer, &of_quiz(hello(1, None)));

    assert!(matches!(
        script.sent(link)[..],
        [Message::Hello(_), Message::Refused(Refusal::OtherRoom)]
    ));
    assert!(!script.state().remembers(player(1)));
    assert!(script.is_host());
}

#[test]
fn a_newcomer_to_the_room_of_another_application_learns_why_it_cannot_join() {
    for newcomer_may_host in [false, true] {
        let mut script = Script::new(config(1, Opening::Join), true);
        script.conditions().newcomer_may_host = newcomer_may_host;
        script.answer_dials(&of_quiz(hello(0, Some(term(1, 0)))));
        assert_eq!(script.ending(), Some(Ending::OtherApplication));
    }
}

/// A forgotten tab must not lock anybody out of a room whose states are merged later.
#[test]
fn a_newcomer_that_may_host_goes_on_beside_an_older_host_but_not_beside_a_newer_one() {
    let newer = PROTOCOL_VERSION + 1;
    for (version, ending) in
        [(PROTOCOL_VERSION - 1, None), (newer, Some(Ending::Version { theirs: newer }))]
    {
        let mut script = Script::new(config(1, Opening::Join), true);
        script.conditions().newcomer_may_host = true;

        script.answer_dials(&Hello { version, ..hello(0, Some(term(1, 0))) });

        assert_eq!(script.ending(), ending);
        assert_eq!(script.is_host(), ending.is_none());
    }
}

#[test]
fn a_kind_of_message_from_a_later_version_is_skipped() {
    let mut script = Script::host(2);
    let link = script.link(1);

    for channel in Channel::ALL {
        script.input(Input::Received { link, channel, bytes: [100, 1, 2, 3].into() });
    }

    assert_eq!(script.refusals(), []);
    assert!(script.is_open(link));
}

#[test]
fn a_newcomer_hosts_an_empty_room_only_if_its_application_allows_that() {
    for (newcomer_may_host, connection) in
        [(false, Connection::HostAbsent), (true, Connection::Connected { server: true })]
    {
        let mut script = Script::new(config(1, Opening::Join), true);
        script.conditions().newcomer_may_host = newcomer_may_host;

        while let Some(link) = { script.room().connections.iter().map(|it| it.0).next() } {
            script.input(Input::LinkDown { link });
        }
        script.pass(SECOND);

        assert_eq!(script.session.connection(), connection);
    }
}

#[test]
fn a_lone_host_goes_on_without_a_server_unless_it_needs_newcomers() {
    let mut script = Script::new(config(0, Opening::Create), false);
    script.pass(5 * SECOND);
    assert_eq!(script.session.connection(), Connection::Connected { server: false });
}
