//! Configures the ICE servers, which help two browsers find a path to each other, and inspects the selected path.
//!
//! The configuration also says whether players may see each other's addresses. That fails closed: a connection gathers
//! no candidates until the policy is known.

use js_sys::{Array, JSON, JsString, Object, Reflect, RegExp, TypeError};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use web_sys::{EventTarget, RtcPeerConnection};

use super::call::{call, close, promise};
use super::{ice_log, substitutes};
use crate::shell::web::wants_relay;
use crate::shell::web::{fetch, has, meta, property, spawn, window};

/// The file beside the page that holds an `RTCConfiguration`. Our server makes it, with credentials
/// for the TURN servers; on static hosting it may be missing.
const CONFIG_FILE: &str = "ice";

/// The `meta` element by which a server with `--relay-only` marks its page.
const RELAY_ONLY: &str = "seesaw-relay-only";

/// The member of an `RTCConfiguration` that is `relay` if direct paths are forbidden.
const POLICY: &str = "iceTransportPolicy";

/// The member of an `RTCConfiguration` that lists the servers.
const SERVERS: &str = "iceServers";

/// A connection without ICE servers.
///
/// # Errors
///
/// The browser's exception, if it refuses to create another connection.
pub(super) fn new_connection() -> Result<RtcPeerConnection, JsValue> {
    let configuration = Object::new();
    enforce_relay_only(&configuration)?;
    let connection = RtcPeerConnection::new_with_configuration(configuration.unchecked_ref())?;
    // An extension may have replaced the constructor, so check that the result at least accepts listeners.
    Ok(JsValue::from(connection).dyn_into::<EventTarget>()?.unchecked_into())
}

/// Makes a connection and closes it, so that the first link finds the browser's WebRTC started and the
/// configuration in the HTTP cache. The connection gathers no candidates, and so contacts nobody.
pub fn warm_up() {
    spawn(async {
        // Errors are ignored here, because the first link runs into the same ones and handles them.
        if let Ok(connection) = new_connection() {
            let _ = configure(&connection).await;
            close(&connection);
        }
    });
}

/// Sets the ICE policy to `relay` if the page's URL or its `meta` element forbids direct paths. This overrides the
/// policy in [`CONFIG_FILE`].
fn enforce_relay_only(configuration: &JsValue) -> Result<(), JsValue> {
    if wants_relay() || meta(RELAY_ONLY).is_some() {
        Reflect::set(configuration, &POLICY.into(), &"relay".into())?;
    }
    Ok(())
}

/// Fetches [`CONFIG_FILE`] and applies it to a connection. The connection must either have no local description yet, or
/// be about to restart ICE. The request carries the query of the page's URL, and may be served from the HTTP cache.
///
/// If the site has no such file, the connection gets the STUN server of the [`substitutes()`], if any. A browser may
/// refuse a configuration: Firefox before version 119 has no `setConfiguration`. A connection without ICE servers still
/// finds a path within one network.
///
/// # Errors
///
/// The policy is unknown because the server did not answer, or the browser did not accept a policy that forbids
/// direct paths. The connection must not be used.
pub(super) async fn configure(connection: &RtcPeerConnection) -> Result<(), JsValue> {
    let configuration = match fetch_file().await? {
        Some(text) => parse(&text),
        None => substitute_configuration()?,
    };
    enforce_relay_only(&configuration)?;

    let applied = apply(connection, &configuration)
        .or_else(|_| apply_accepted_parts(connection, &configuration));
    if let Err(error) = &applied
        && error.is_instance_of::<TypeError>()
    {
        warn("its policy is unknown", error);
    }

    // A failure is fatal only if direct paths are forbidden, because the connection could then reveal addresses.
    let forbids_direct_paths =
        property(&configuration, POLICY).as_string().is_some_and(|policy| policy != "all");
    if forbids_direct_paths { applied } else { Ok(()) }
}

/// Whether the site is known to have an ICE configuration of its own, which no substitute replaces.
pub async fn site_has_ice() -> bool {
    matches!(fetch_file().await, Ok(Some(_)))
}

/// The text of [`CONFIG_FILE`], or `None` if the site has no such file or the file says nothing.
async fn fetch_file() -> Result<Option<JsString>, JsValue> {
    let query = window().location().search().unwrap_or_default();
    let url = format!("{CONFIG_FILE}?{}", query.trim_start_matches('?'));
    let text = match fetch(&url, "text").await {
        Ok(text) => text.unchecked_into::<JsString>().trim(),
        Err(error) if is_missing(&error) => return Ok(None),
        Err(error) => return Err(error),
    };
    // Some file servers answer with an HTML page in place of a missing file.
    let content = String::from(&text);
    let says_nothing = matches!(&*content, "" | "{}") || content.starts_with('<');
    Ok((!says_nothing).then_some(text))
}

/// The configuration for a site that has none. It is empty unless the app has chosen a STUN server.
fn substitute_configuration() -> Result<JsValue, JsValue> {
    let configuration = Object::new();
    if let Some(url) = substitutes().and_then(|substitutes| substitutes.stun) {
        let server = Object::new();
        Reflect::set(&server, &"urls".into(), &url.into())?;
        Reflect::set(&configuration, &SERVERS.into(), &Array::of1(&server))?;
    }
    Ok(configuration.into())
}

/// Whether a failed fetch shows that the site has no such file.
fn is_missing(error: &JsValue) -> bool {
    matches!(property(error, "status").as_f64(), Some(403.0 | 404.0 | 410.0))
}

/// The configuration in the file's text, which people write by hand. It is empty if the text is unreadable.
fn parse(text: &JsString) -> JsValue {
    // Remove trailing commas. The first alternative matches whole strings, so that their contents stay as they are.
    let trailing_commas = RegExp::new(r#"("(?:\\.|[^"\\])*")|,(?=\s*[\]}])"#, "g");
    let json = String::from(text.replace_by_pattern(&trailing_commas, "$1"));
    match JSON::parse(&json) {
        Ok(found) if has(&found, SERVERS) || has(&found, POLICY) => return found,
        Ok(_) => warn("it lacks", &SERVERS.into()),
        Err(error) => warn("it is not JSON", &error),
    }
    Object::new().into()
}

fn apply(connection: &RtcPeerConnection, configuration: &JsValue) -> Result<(), JsValue> {
    call(connection, "setConfiguration", &[configuration]).map(drop)
}

/// Applies the policy and each URL that the browser accepts. A browser refuses a whole configuration for one bad URL,
/// and for a member such as `bundlePolicy`, which can't change once the connection exists.
fn apply_accepted_parts(
    connection: &RtcPeerConnection,
    configuration: &JsValue,
) -> Result<(), JsValue> {
    let accepted = Object::new();
    let servers = Array::new();
    Reflect::set(&accepted, &POLICY.into(), &property(configuration, POLICY))?;
    Reflect::set(&accepted, &SERVERS.into(), &servers)?;
    apply(connection, &accepted)?;

    let as_array = |value: JsValue| Array::of1(&value).flat(1);
    // Add one URL at a time, and remove it again if the browser refuses the result.
    for server in as_array(property(configuration, SERVERS)).iter().filter(JsValue::is_truthy) {
        for url in as_array(property(&server, "urls")) {
            let single = Object::assign(&Object::new(), server.unchecked_ref());
            Reflect::set(&single, &"urls".into(), &url)?;
            servers.push(&single);
            if let Err(error) = apply(connection, &accepted) {
                servers.pop();
                let entry = JSON::stringify(if url.is_undefined() { &server } else { &url })?;
                warn(&format!("{} is left out", String::from(entry)), &error);
            }
        }
    }
    Ok(())
}

fn warn(problem: &str, cause: &JsValue) {
    ice_log::log_invalid_configuration();
    web_sys::console::warn_2(&format!("The site's file `{CONFIG_FILE}`: {problem}:").into(), cause);
}

/// Whether a connection's selected path leads through a TURN server, on either side (W3C WebRTC
/// statistics, `RTCTransportStats.selectedCandidatePairId`).
///
/// # Errors
///
/// The browser's exception, if the statistics are unavailable or have an unexpected form.
pub(super) async fn is_relayed(connection: &RtcPeerConnection) -> Result<bool, JsValue> {
    let report =
        Object::from_entries(&JsFuture::from(promise(connection, "getStats", &[])).await?)?;
    // The report maps ids to entries. This looks up the entry whose id is in a field of another entry.
    let follow = |entry: &JsValue, field| {
        let id = property(entry, field).as_string()?;
        Some(property(&report, &id))
    };

    // Both channels share one transport, so there is one pair.
    let pair = Object::values(&report)
        .iter()
        .find_map(|entry| follow(&entry, "selectedCandidatePairId"))
        .unwrap_or_default();
    let is_relay = |side| {
        follow(&pair, side)
            .is_some_and(|candidate| property(&candidate, "candidateType") == "relay")
    };
    Ok(is_relay("localCandidateId") || is_relay("remoteCandidateId"))
}
