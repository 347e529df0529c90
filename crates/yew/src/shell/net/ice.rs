//! Configures the ICE servers, which help two browsers find a path to each other, and inspects the selected path.
//!
//! The configuration also says whether players may see each other's addresses. That fails closed: a connection gathers
//! no candidates until the policy is known.

use js_sys::{Object, Reflect, SyntaxError};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{EventTarget, RtcPeerConnection};

use super::call::{call, close, promise};
use crate::shell::web::wants_relay;
use crate::shell::web::{fetch, meta, property, spawn, window};

/// The file beside the page that holds an `RTCConfiguration`. Our server makes it, with credentials
/// for the TURN servers; on static hosting it may be missing.
const FILE: &str = "ice";

/// The `meta` element by which a server with `--relay-only` marks its page.
const RELAY_ONLY: &str = "seesaw-relay-only";

/// The member of an `RTCConfiguration` that is `relay` if direct paths are forbidden.
const POLICY: &str = "iceTransportPolicy";

/// A connection without ICE servers.
///
/// # Errors
///
/// The browser's exception, if it refuses to create another connection.
pub(super) fn connection() -> Result<RtcPeerConnection, JsValue> {
    let configuration = Object::new();
    choose_policy(&configuration)?;
    let connection = RtcPeerConnection::new_with_configuration(configuration.unchecked_ref())?;
    // An extension may have replaced the constructor, so check that the result at least accepts listeners.
    Ok(JsValue::from(connection).dyn_into::<EventTarget>()?.unchecked_into())
}

/// Makes a connection and closes it, so that the first link finds the browser's WebRTC started and the
/// configuration in the HTTP cache. The connection gathers no candidates, and so contacts nobody.
pub fn warm_up() {
    spawn(async {
        // The first link meets the same errors, and deals with them.
        if let Ok(connection) = connection() {
            let _ = configure(&connection).await;
            close(&connection);
        }
    });
}

/// Sets the policy to `relay` if the page or its address forbids direct paths. This overrides the file.
fn choose_policy(configuration: &JsValue) -> Result<(), JsValue> {
    if wants_relay() || meta(RELAY_ONLY).is_some() {
        Reflect::set(configuration, &POLICY.into(), &"relay".into())?;
    }
    Ok(())
}

/// Fetches the configuration and applies it to a connection. The connection must either have no local description yet,
/// or be about to restart ICE. The browser's HTTP cache answers for as long as the server allows. The query of the
/// page's address is passed on.
///
/// A site may have no such file, and a browser may refuse what it says: Firefox before version 119 has no
/// `setConfiguration`. The connection then has no ICE servers, and still finds a path within one network.
///
/// # Errors
///
/// The policy is unknown because the server did not answer, or the browser did not accept a policy that forbids
/// direct paths. The connection must not be used.
pub(super) async fn configure(connection: &RtcPeerConnection) -> Result<(), JsValue> {
    let query = window().location().search().unwrap_or_default();
    let configuration =
        match fetch(&format!("{FILE}?{}", query.trim_start_matches('?')), "json").await {
            Ok(configuration) if configuration.is_object() => configuration,
            Err(error) if !is_missing(&error) => return Err(error),
            _ => Object::new().into(),
        };
    choose_policy(&configuration)?;
    let applied = call(connection, "setConfiguration", &[&configuration]);
    let is_private =
        property(&configuration, POLICY).as_string().is_some_and(|policy| policy != "all");
    if is_private { applied.map(drop) } else { Ok(()) }
}

/// Whether a failed fetch shows that the site has no such file. File servers answer with 404 or 403, or with a page.
fn is_missing(error: &JsValue) -> bool {
    let status = property(error, "status").as_f64();
    error.is_instance_of::<SyntaxError>() || matches!(status, Some(403.0 | 404.0 | 410.0))
}

/// Whether a connection's selected path leads through a relay, on either side (W3C WebRTC
/// statistics, `RTCTransportStats.selectedCandidatePairId`).
///
/// # Errors
///
/// The browser's exception, if the statistics are unavailable or have an unexpected form.
pub(super) async fn is_relayed(connection: &RtcPeerConnection) -> Result<bool, JsValue> {
    let report =
        Object::from_entries(&JsFuture::from(promise(connection, "getStats", &[])).await?)?;
    let named_by = |entry: &JsValue, id| Some(property(&report, &property(entry, id).as_string()?));
    // Both channels share one transport, so there is one pair.
    let pair =
        Object::values(&report).iter().find_map(|it| named_by(&it, "selectedCandidatePairId"));
    let pair = pair.unwrap_or_default();
    let is_relay =
        |end| named_by(&pair, end).is_some_and(|it| property(&it, "candidateType") == "relay");
    Ok(is_relay("localCandidateId") || is_relay("remoteCandidateId"))
}
