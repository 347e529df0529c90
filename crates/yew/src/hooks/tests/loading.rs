//! When a page has loaded, and what time it has then. A script answers its requests, and its socket never opens.

use core::time::Duration;

use js_sys::{Function, Uint8Array};
use seesaw_protocol::kept::{ROOM_BYTES, Refusal, Response};
use wasm_bindgen_test::wasm_bindgen_test;

use super::*;
use crate::shell::clock;
use crate::shell::storage::Memory;

const HOUR: Duration = Duration::from_hours(1);

/// Replaces `fetch`. The store's headers arrive at once. Its body, and the answers about the time, wait for the test.
const SERVER: &str = "
    const server = { original: fetch, timeRequests: 0 };
    const body = new Promise(resolve => server.sendRoom = resolve);
    const time = new Promise(resolve => server.sendTime = resolve);
    const exact = { get 'seesaw-time'() { return Date.now() - 3600000; } };
    const stale = { get date() { return new Date(Date.now() + 2000).toUTCString(); }, age: 23 * 86400 };
    const kinds = { exact, stale, none: {} };
    window.fetch = async (url, options) => {
        if (String(url).endsWith('kept-rooms')) {
            const start = stream => body.then(() => { stream.enqueue(room); stream.close(); });
            return new Response(new ReadableStream({ start }), { headers: kinds[storeHeaders] });
        }
        if (options?.method !== 'HEAD') return server.original.call(window, url, options);
        server.timeRequests++;
        await time;
        return new Response(null, { headers: kinds[timeHeaders] });
    };
    server.stop = () => window.fetch = server.original;
    return server;";

/// A server with an empty room. Its clock is an hour behind the device's.
struct Server(JsValue);

impl Server {
    /// The headers of the store's answers, and of those about the time, are each `exact`, `stale` or `none`.
    fn start(store_headers: &str, time_headers: &str) -> Self {
        Self::with_answer(&Response::default().encode(), store_headers, time_headers)
    }

    /// Like [`Self::start`], with `answer` as the body of the store's answers.
    fn with_answer(answer: &[u8], store_headers: &str, time_headers: &str) -> Self {
        forget_offset();
        let room = Uint8Array::from(answer);
        let start = Function::new_with_args("room, storeHeaders, timeHeaders", SERVER);
        Self(
            start
                .call3(&JsValue::NULL, &room, &store_headers.into(), &time_headers.into())
                .unwrap(),
        )
    }

    fn call(&self, name: &str) {
        Function::from(web::property(&self.0, name)).call0(&JsValue::NULL).unwrap();
    }

    fn is_asked_for_time(&self) -> bool {
        web::has(&self.0, "timeRequests")
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.call("stop");
        forget_offset();
    }
}

fn forget_offset() {
    Memory::Person.forget(server_time::OFFSET_KEY);
}

async fn enter() -> Mounted<Shopping> {
    Mounted::new(|probe, on_error| {
        html! {
            <Room<Shopping> application="loading" room_key={RoomKey::strong()} {on_error}>
                { probe }
            </Room<Shopping>>
        }
    })
    .await
}

impl Mounted<Shopping> {
    /// Whether the room's time is so far behind the device's clock, give or take a minute.
    fn is_behind_by(&self, span: Duration) -> bool {
        let device = Duration::from_millis(clock::wall_millis());
        device.abs_diff(self.room().now() + span) < Duration::from_mins(1)
    }

    async fn has_loaded(&self) -> bool {
        next_frame().await;
        self.view(|it| it.has_loaded)
    }

    async fn wait_until_loaded(&self) {
        until("the page to load", || self.view(|it| it.has_loaded)).await;
    }
}

#[wasm_bindgen_test]
async fn a_newcomer_whose_clock_is_an_hour_fast_has_the_time_before_the_stored_room() {
    let server = Server::start("exact", "exact");
    let page = enter().await;

    until("the time in the store's headers", || page.is_behind_by(HOUR)).await;
    assert!(!server.is_asked_for_time());
    assert!(!page.has_loaded().await);

    server.call("sendRoom");
    server.call("sendTime");
    page.wait_until_loaded().await;
    assert!(page.is_behind_by(HOUR));
    page.unmount().await;
}

#[wasm_bindgen_test]
async fn if_the_store_names_no_time_the_page_has_loaded_only_once_it_has_asked_for_it() {
    let server = Server::start("none", "exact");
    let page = enter().await;

    server.call("sendRoom");
    until("the request for the time", || server.is_asked_for_time()).await;
    assert!(!page.has_loaded().await);
    assert!(page.is_behind_by(Duration::ZERO));

    server.call("sendTime");
    page.wait_until_loaded().await;
    assert!(page.is_behind_by(HOUR));
    page.unmount().await;
}

#[wasm_bindgen_test]
async fn an_answer_with_an_age_of_23_days_moves_no_clock_and_the_page_loads_all_the_same() {
    let server = Server::start("none", "stale");
    server.call("sendRoom");
    server.call("sendTime");

    let page = enter().await;
    page.wait_until_loaded().await;

    assert!(page.is_behind_by(Duration::ZERO));
    assert_eq!(server_time::remembered_offset_ms(), None);
    page.unmount().await;
}

#[wasm_bindgen_test]
async fn an_answer_that_is_larger_than_any_room_is_an_error_and_the_page_has_not_loaded() {
    let server = Server::with_answer(&vec![0; 2 * ROOM_BYTES], "exact", "exact");
    server.call("sendRoom");
    server.call("sendTime");

    let page = enter().await;
    let error = Error::NotKept(Refusal::Failed);
    until("the error", || page.errors.borrow().contains(&error)).await;

    assert!(!page.has_loaded().await);
    page.unmount().await;
}

#[wasm_bindgen_test]
async fn a_page_loads_in_a_browser_that_forbids_its_storage() {
    let server = Server::start("exact", "exact");
    server.call("sendRoom");
    server.call("sendTime");
    let forbid = "const original = IDBDatabase.prototype.transaction;
        IDBDatabase.prototype.transaction = () => { throw new DOMException('', 'SecurityError'); };
        return () => IDBDatabase.prototype.transaction = original;";
    let allow = Function::from(Function::new_no_args(forbid).call0(&JsValue::NULL).unwrap());

    let page = enter().await;
    page.wait_until_loaded().await;
    page.wait_for_error(Error::Storage).await;

    allow.call0(&JsValue::NULL).unwrap();
    page.unmount().await;
}
