//! What a page says about its stores is true, and it catches up with them quickly.

use core::time::Duration;

use seesaw_proof::key::Secret;
use seesaw_protocol::kept::{Refusal, Request, Response};

use super::keeping::{MemoryStore, Tab};
use super::*;
use crate::logging::tests::logged;
use crate::shared::limits::IDLE_INTERVAL;

impl Script {
    /// A newcomer to a kept room, which has found nobody.
    fn alone_in_kept_room() -> Self {
        let mut script = Self::new(config(0, Opening::Join), true);
        let keep = Keep::Everywhere(Secret([7; 32]));
        script.session.parts_mut().0.keeping = Keeping::new(keep, &Secret([1; 32]), script.now);
        script.pass(60 * SECOND);
        script
    }

    /// Lets ten seconds pass, in which the device takes everything.
    fn run_requests(&mut self, mut server: impl FnMut(Request) -> Option<Response>) {
        for _ in 0..10 {
            while let Some(StoreRequest { store, request, .. }) = self.session.poll_request() {
                let response = match store {
                    Store::Server => server(request),
                    Store::Device => Some(Response::default()),
                };
                self.session.handle_response(self.now, store, response);
            }
            self.pass(SECOND);
        }
    }
}

fn refuse(refusal: Refusal) -> Option<Response> {
    Some(Response { refusal: Some(refusal), ..Response::default() })
}

#[test]
fn a_friends_change_is_not_on_a_server_that_is_down() {
    let mut script = Script::alone_in_kept_room();
    let mut server = MemoryStore::default();
    let link = script.connect_guest(2);
    script.delta(link, &Board::default());
    script.run_requests(|it| server.answer(it));
    assert_eq!(script.session.kept(), Kept::OnServer);

    script.delta(link, &note(1, 3));
    assert_eq!(script.session.kept(), Kept::Nowhere);

    script.run_requests(|_| None);
    assert_eq!(script.session.kept(), Kept::OnDevice);

    script.run_requests(|it| server.answer(it));
    assert_eq!(script.session.kept(), Kept::OnServer);
    assert_eq!(server.pieces.len(), 1);
}

#[test]
fn a_key_without_a_room_is_not_saved_until_somebody_writes() {
    let server = &mut MemoryStore::default();
    let mut ana = Tab::new(1, server);
    assert_eq!(ana.session.kept(), Kept::Nowhere);

    ana.add("tea", server);
    assert_eq!(ana.session.kept(), Kept::OnServer);
}

#[test]
fn only_an_answer_proves_that_a_room_is_missing() {
    for failure in [None, refuse(Refusal::Busy), refuse(Refusal::Failed)] {
        for answer in [Some(Response::default()), refuse(Refusal::Off)] {
            let mut script = Script::alone_in_kept_room();
            script.run_requests(|_| failure.clone());
            assert_eq!(script.session.origin(), Origin::Searching);
            script.run_requests(|_| answer.clone());
            assert_eq!(script.session.origin(), Origin::Missing);
        }
    }
}

#[test]
fn an_error_is_withdrawn_once_the_server_has_all_and_not_before() {
    // The first refusal hits a read. With the second, reads succeed and writes fail.
    for refusal in [Refusal::Off, Refusal::StoreFull] {
        let server = &mut MemoryStore::default();
        let mut ana = Tab::new(1, server);

        server.refusal = Some(refusal);
        if refusal == Refusal::StoreFull {
            ana.add("tea", server);
        }
        ana.pass(2 * IDLE_INTERVAL, server);
        let error = Error::NotKept(refusal);
        assert_eq!(ana.errors(), [error]);
        assert_eq!(ana.session.poll_recovery(), None);

        server.refusal = None;
        ana.pass(IDLE_INTERVAL, server);
        assert_eq!(ana.session.poll_recovery(), Some(error));
        assert_eq!(ana.session.poll_recovery(), None);
    }
}

#[test]
fn a_page_reads_and_writes_within_a_second_of_the_servers_return_even_if_one_more_request_fails() {
    let server = &mut MemoryStore::default();
    let down = &mut MemoryStore::default();
    down.is_down = true;
    let mut ana = Tab::new(1, server);
    ana.add("tea", down);
    ana.pass(80 * SECOND, down);
    Tab::new(2, server).add("jam", server);

    ana.session.look_at(ana.now, Store::Server);
    ana.pass(SECOND / 2, down);
    ana.pass(SECOND / 2, server);

    assert_eq!(ana.session.kept(), Kept::OnServer);
    assert_eq!(ana.words().len(), 2);
}

#[test]
fn a_page_that_is_hidden_writes_at_once_and_goes_on() {
    let server = &mut MemoryStore::default();
    let mut ana = Tab::new(1, server);
    ana.edit(|words| _ = words.push("tea".into()));
    ana.edit(|words| _ = words.push("jam".into()));

    ana.session.store_at_once(ana.now);
    ana.pass(Duration::ZERO, server);
    assert_eq!(Tab::new(2, server).words(), ["tea", "jam"]);
    assert_eq!(ana.reopen_offline().words(), ["tea", "jam"]);

    ana.add("oil", server);
    assert_eq!(ana.session.kept(), Kept::OnServer);
    assert_eq!(ana.errors(), []);
}

#[test]
fn an_outage_of_the_server_is_logged_when_it_begins_and_when_it_ends() {
    let server = &mut MemoryStore::default();
    let mut ana = Tab::new(1, server);
    let mut logged_about_requests = |is_down| {
        server.is_down = is_down;
        let mut lines = logged(|| ana.pass(3 * IDLE_INTERVAL, server));
        lines.retain(|line| line.contains("request"));
        lines
    };

    let during = logged_about_requests(true);
    let after = logged_about_requests(false);

    assert_eq!(during, ["the room is not synced with the server: a request got no response"]);
    assert_eq!(after, ["the server responds to requests for the room again"]);
}
