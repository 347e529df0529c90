//! The ICE servers, by which two browsers find an address at which each reaches the other, and the
//! path that they found.

use js_sys::{Object, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{EventTarget, RtcPeerConnection};

use super::call::{close, promise};
use super::json::Reader;
use crate::browser::{fetch, spawn, window};

/// The file beside the page that holds an `RTCConfiguration`. Our server makes it, with credentials
/// for the TURN servers; on static hosting it may be missing.
const FILE: &str = "ice";

/// A connection without ICE servers.
///
/// # Errors
///
/// The browser's exception: it makes no more connections.
pub(super) fn connection() -> Result<RtcPeerConnection, JsValue> {
    let configuration = Object::new();
    choose_policy(&configuration)?;
    let connection = RtcPeerConnection::new_with_configuration(configuration.unchecked_ref())?;
    // Whatever an extension has made, it must take listeners.
    Ok(JsValue::from(connection).dyn_into::<EventTarget>()?.unchecked_into())
}

/// Makes a connection and closes it, so that the first link finds the browser's WebRTC started and the
/// configuration in the HTTP cache. The connection gathers no candidates, and so contacts nobody.
pub(crate) fn warm_up() {
    spawn(async {
        // The first link meets the same errors, and deals with them.
        if let Ok(connection) = connection() {
            let _ = configure(&connection).await;
            close(&connection);
        }
    });
}

/// With `relay` in the query a connection leads through relays only, also if the file says nothing of it or
/// can't be had.
fn choose_policy(configuration: &JsValue) -> Result<(), JsValue> {
    if wants_relay() {
        Reflect::set(configuration, &"iceTransportPolicy".into(), &"relay".into())?;
    }
    Ok(())
}

/// Whether the query of the page's address has `relay` in it.
pub(crate) fn wants_relay() -> bool {
    query().split('&').any(|part| part.split('=').next() == Some("relay"))
}

/// The query of the page's address. Behind a link to a game it is a part of the fragment.
fn query() -> String {
    let href = window().location().href().unwrap_or_default();
    let query = href.split_once('?').map(|(_, query)| query);
    query.and_then(|query| query.split('#').next()).unwrap_or_default().to_owned()
}

/// Fetches the configuration and applies it to a connection, which must not have a description of
/// its own yet, or be about to restart ICE. The browser's HTTP cache answers as long as the server
/// allows. The query of the page's address is passed on: with `?relay` in it our server answers that
/// this browser shall connect through relays only.
///
/// # Errors
///
/// The browser's exception: there is no such file, or the browser refuses what it says. The
/// connection then keeps the configuration that it had. Firefox before version 119 has no
/// `setConfiguration`, and so uses no ICE servers.
pub(super) async fn configure(connection: &RtcPeerConnection) -> Result<(), JsValue> {
    let configuration = fetch(&format!("{FILE}?{}", query()), "json").await?;
    choose_policy(&configuration)?;
    connection.set_configuration_with_configuration(configuration.unchecked_ref())
}

/// Whether a connection's selected path leads through a relay, on either side (W3C WebRTC
/// statistics, `RTCTransportStats.selectedCandidatePairId`).
///
/// # Errors
///
/// The browser's exception: the browser's report has another form.
pub(super) async fn is_relayed(connection: &RtcPeerConnection) -> Result<bool, JsValue> {
    let report =
        Object::from_entries(&JsFuture::from(promise(connection, "getStats", &[])).await?)?;
    let entries = Object::values(&report);
    let report = Reader(report.into());
    // Both channels share one transport, so there is one pair.
    let id = entries.iter().find_map(|entry| Reader(entry).text("selectedCandidatePairId"));
    let pair = Reader(report.value(&id.unwrap_or_default()));
    let is_relay = |end: &str| {
        let candidate = Reader(report.value(&pair.text(end).unwrap_or_default()));
        candidate.text("candidateType").as_deref() == Some("relay")
    };
    Ok(is_relay("localCandidateId") || is_relay("remoteCandidateId"))
}
