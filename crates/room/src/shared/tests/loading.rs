//! When a page has loaded.

use seesaw_proof::key::Secret;
use seesaw_protocol::kept::{Refusal, Response};

use super::keeping::{MemoryStore, Tab, Words};
use super::*;
use crate::shared::limits::IDLE_INTERVAL;

fn refusal(refusal: Refusal) -> Response {
    Response { refusal: Some(refusal), ..Response::default() }
}

impl Script {
    fn with_stores(mut self) -> Self {
        let keep = Keep::Everywhere(Secret([7; 32]));
        self.session.parts_mut().0.keeping = Keeping::new(keep, &Secret([1; 32]), self.now);
        self.input(Input::Tick);
        self
    }

    /// Closes the page's socket, or lets it open again.
    fn set_server(&mut self, has_server: bool) {
        if has_server {
            self.input(Input::Resumed);
            self.pass(5 * SECOND);
        } else if let Some(socket) = self.room().connections.own_socket() {
            self.session.handle_input(self.now, Input::SocketClosed { socket });
        }
        assert_eq!(self.room().has_server(), has_server);
    }

    /// Lets each store give the same response for ten seconds.
    fn respond(&mut self, device: Option<&Response>, server: Option<&Response>) {
        for _ in 0..10 {
            while let Some(StoreRequest { store, .. }) = self.session.poll_request() {
                let response = if store == Store::Device { device } else { server };
                self.session.handle_response(self.now, store, response.cloned());
            }
            self.pass(SECOND);
        }
    }
}

#[test]
fn a_restore_that_waits_until_the_page_has_loaded_replaces_the_stored_rows() {
    let server = &mut MemoryStore::default();
    let mut old_phone = Tab::new(1, server);
    old_phone.add("Ana", server);
    old_phone.add("Ben", server);
    let backup = old_phone.session.backup();
    old_phone.edit(|guests| guests.retain(|guest| guest.get() != "Ben"));
    old_phone.pass(SECOND, server);

    server.is_down = true;
    let mut new_phone = Tab::new(2, server);
    new_phone.session.handle_end_of_time_request();
    new_phone.pass(IDLE_INTERVAL, server);
    assert!(!new_phone.session.has_loaded());
    server.is_down = false;
    new_phone.pass(IDLE_INTERVAL, server);
    assert!(new_phone.session.has_loaded());
    new_phone.session.restore(new_phone.now, &backup).unwrap();
    new_phone.pass(IDLE_INTERVAL, server);

    assert_eq!(new_phone.words(), ["Ana", "Ben"]);
    assert_eq!(Tab::new(3, server).words(), ["Ana", "Ben"]);
}

#[test]
fn a_lone_page_is_connected_before_it_has_loaded_and_only_a_lasting_answer_ends_the_wait() {
    let empty = Response::default();
    for failure in [None, Some(refusal(Refusal::Busy)), Some(refusal(Refusal::Failed))] {
        for answer in [Response::default(), refusal(Refusal::Off)] {
            let mut script = Script::host(1).with_stores();
            script.session.handle_end_of_time_request();

            script.respond(Some(&empty), failure.as_ref());
            assert_eq!(script.session.connection(), Connection::Connected { server: true });
            assert!(!script.session.has_loaded());

            script.respond(Some(&empty), Some(&answer));
            assert!(script.session.has_loaded());
        }
    }
}

#[test]
fn a_page_waits_for_the_end_of_its_request_for_the_time_and_then_stays_loaded() {
    let server = &mut MemoryStore::default();
    let mut ana = Tab::new(1, server);
    assert!(!ana.session.has_loaded());

    ana.session.handle_end_of_time_request();
    assert!(ana.session.has_loaded());

    server.is_down = true;
    ana.add("tea", server);
    ana.pass(2 * IDLE_INTERVAL, server);
    assert!(ana.session.has_loaded());
}

#[test]
fn a_page_waits_for_a_blocked_device_but_not_for_one_that_refuses() {
    let mut script = Script::host(1).with_stores();
    script.session.handle_end_of_time_request();

    script.respond(None, Some(&Response::default()));
    assert!(!script.session.has_loaded());

    script.session.handle_device_refusal();
    assert!(script.session.has_loaded());
}

#[test]
fn a_guest_waits_for_the_state_of_its_host_if_the_server_keeps_none() {
    let mut with_bare_server = Script::guest(1, 2).with_stores();
    with_bare_server.respond(Some(&Response::default()), Some(&refusal(Refusal::Off)));
    let not_kept = Script::guest(1, 2);

    for mut script in [with_bare_server, not_kept] {
        script.session.handle_end_of_time_request();
        assert!(!script.session.has_loaded());

        script.delta(script.link(0), &note(1, 3));
        assert!(script.session.has_loaded());

        script.lose(0);
        assert!(script.session.has_loaded());
    }
}

#[test]
fn a_page_that_is_offline_has_not_loaded_and_yet_shows_and_edits_its_stored_room() {
    let server = &mut MemoryStore::default();
    let mut yesterday = Tab::new(1, server);
    yesterday.add("tea", server);
    server.is_down = true;

    let mut today = Tab::<Words>::open(2, yesterday.device, server);
    today.session.handle_end_of_time_request();
    assert_eq!(today.words(), ["tea"]);
    today.add("jam", server);

    assert!(!today.session.has_loaded());
    assert_eq!(today.session.kept(), Kept::OnDevice);
    assert_eq!(today.words(), ["tea", "jam"]);
}

/// A proxy answers 404 while its server restarts, as a site without kept rooms always does.
#[test]
fn a_refusal_counts_only_if_the_page_had_the_server_from_the_request_to_the_answer() {
    for has_server in [[false, false], [false, true], [true, false], [true, true]] {
        let mut script = Script::host(1);
        script.session.handle_end_of_time_request();
        script.set_server(has_server[0]);
        let mut script = script.with_stores();
        while script.session.poll_request().is_some() {}
        script.session.handle_response(script.now, Store::Device, Some(Response::default()));

        script.set_server(has_server[1]);
        script.session.handle_response(script.now, Store::Server, Some(refusal(Refusal::Off)));
        assert_eq!(script.session.has_loaded(), has_server == [true, true], "{has_server:?}");

        script.set_server(true);
        script.respond(Some(&Response::default()), Some(&refusal(Refusal::Off)));
        assert!(script.session.has_loaded(), "a site without kept rooms loads");
    }
}
