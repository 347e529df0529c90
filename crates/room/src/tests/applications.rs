//! Pages of different applications, and the conditions that an application sets.

use seesaw_protocol::application::ApplicationId;
use seesaw_protocol::handshake::Side;
use seesaw_protocol::peer::{Hello, Message, Refusal};

use super::Script;
use crate::testing::{SECOND, config, hello, player, term};
use crate::{Connection, Ending, Input, Opening};

fn of_quiz(hello: Hello) -> Hello {
    Hello { nonce: ApplicationId::named("quiz").nonce([0; 16]), ..hello }
}

#[test]
fn a_host_refuses_the_page_of_another_application_before_it_proves_anything() {
    let mut script = Script::host(1);

    let link = script.connect(Side::Answerer, &of_quiz(hello(1, None)));

    assert!(matches!(
        script.sent(link)[..],
        [Message::Hello(_), Message::Refused(Refusal::OtherGame)]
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
