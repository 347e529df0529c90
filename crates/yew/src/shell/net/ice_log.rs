//! Logs what only the browser knows about a peer connection: its ICE servers, their errors, and failed WebRTC calls.
//!
//! The messages of exceptions and the addresses in events are never logged, because they can contain a player's IP
//! address or a TURN credential.

use core::cell::{Cell, RefCell};
use core::fmt;

use js_sys::Array;
use seesaw_protocol::time::Instant;
use seesaw_room::logging::{Log, server_text};
use wasm_bindgen::JsValue;

use super::call::call;
use crate::shell::clock;
use crate::shell::web::{property, window};

/// After how many seconds without a candidate an ICE server counts as silent. A browser has repeated its request
/// several times by then, but Chromium reports the timeout only after 40 seconds, when the attempt is long over.
const SILENT_SECS: u64 = 3;

/// Error codes from here on are the browser's own, and mean that no server has answered (W3C WebRTC section 4.8.3).
const FIRST_BROWSER_CODE: u16 = 700;

/// How many errors are logged for one connection. A server chooses the codes, and so could cause any number of lines.
const MAX_ERRORS: usize = 8;

thread_local! {
    static LOG: RefCell<Log> = const { RefCell::new(Log::new("seesaw_yew::webrtc")) };
    /// The last logged configuration. All connections of a page normally have the same one.
    static CONFIGURATION: RefCell<String> = const { RefCell::new(String::new()) };
}

/// The log of one peer connection.
#[derive(Default)]
pub(super) struct IceLog {
    /// The labels of the servers whose kind of candidate has not been gathered yet.
    awaited_servers: RefCell<Vec<String>>,
    gathering_since: Cell<Instant>,
    /// A line for each distinct error. A browser repeats an error for each network interface.
    errors: RefCell<Vec<String>>,
}

impl IceLog {
    /// Call this when the connection starts to gather candidates. Logs its configuration, if that is new.
    pub(super) fn record_gathering(&self, connection: &JsValue) {
        let configuration = call(connection, "getConfiguration", &[]).unwrap_or_default();
        let is_relay_only = property(&configuration, "iceTransportPolicy") == "relay";
        let mut servers = server_labels(&configuration);

        let list = if servers.is_empty() { "none".into() } else { servers.join(", ") };
        let policy =
            if is_relay_only { "; the site or the invitation forbids direct paths" } else { "" };
        let line = format!("STUN and TURN servers: {list}{policy}");
        let previous = CONFIGURATION.replace(line.clone());
        if previous != line {
            LOG.with_borrow_mut(|log| log.info(clock::now(), format_args!("{line}")));
        }

        if is_relay_only {
            // The browser does not ask STUN servers then.
            servers.retain(|server| server.starts_with("turn"));
        }
        self.awaited_servers.replace(servers);
        self.gathering_since.set(clock::now());
    }

    /// Records a candidate of this page. Not all browsers say which server it is from, so it counts for all of a kind.
    pub(super) fn record_candidate(&self, candidate: &str) {
        for (marker, scheme) in [(" typ srflx", "stun"), (" typ relay", "turn")] {
            if candidate.contains(marker) {
                self.awaited_servers.borrow_mut().retain(|server| !server.starts_with(scheme));
            }
        }
    }

    /// Records an `icecandidateerror` event.
    pub(super) fn record_error(&self, event: &JsValue) {
        let Some(url) = property(event, "url").as_string() else { return };
        let server = server_label(&url, &own_host());
        let code = code(event, "errorCode");
        let meaning = match code {
            401 => "it rejects the credentials".into(),
            FIRST_BROWSER_CODE.. => {
                let text = property(event, "errorText").as_string().unwrap_or_default();
                server_text(&text).to_string()
            }
            _ => "it refuses the request".into(),
        };

        let line = format!("the ICE server {server} failed with error {code}: {meaning}");
        let mut errors = self.errors.borrow_mut();
        if errors.len() < MAX_ERRORS && !errors.contains(&line) {
            errors.push(line);
        }
    }

    /// Call this when the connection ends without having opened. Logs the servers that have failed or stayed silent.
    /// Connections that open have errors too, such as for an interface without IPv6, but those explain nothing.
    pub(super) fn log_server_problems(&self) {
        for line in self.errors.take() {
            warn(format_args!("{line}"));
        }
        let secs = clock::now().saturating_since(self.gathering_since.get()).as_secs();
        if secs < SILENT_SECS {
            return;
        }
        for server in self.awaited_servers.take() {
            warn(format_args!(
                "this page got no candidate from the ICE server {server} within {secs} s"
            ));
        }
    }
}

/// Logs that a step of making a peer connection has failed. `error` is an exception, or an HTTP response.
pub(super) fn log_failure(step: &str, error: &JsValue) {
    let cause = match code(error, "status") {
        0 => property(error, "name").as_string().unwrap_or_else(|| "unknown error".into()),
        status => format!("HTTP status {status}"),
    };
    warn(format_args!("WebRTC failed to {step}: {cause}"));
}

/// Logs that the ICE configuration has a mistake. The details are left out, because they may quote credentials.
pub(super) fn log_invalid_configuration() {
    warn(format_args!(
        "a part of the site's file `ice` is invalid; the browser's console says which"
    ));
}

fn warn(message: fmt::Arguments<'_>) {
    LOG.with_borrow_mut(|log| log.warn(clock::now(), message));
}

/// A property with a status code, or 0 if there is none.
#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "codes have three digits"
)]
fn code(object: &JsValue, name: &str) -> u16 {
    property(object, name).as_f64().unwrap_or_default() as u16
}

fn own_host() -> String {
    window().location().hostname().unwrap_or_default()
}

/// The labels of the servers in an `RTCConfiguration`.
fn server_labels(configuration: &JsValue) -> Vec<String> {
    let as_array = |value: JsValue| Array::of1(&value).flat(1);
    let mut labels = Vec::new();
    for server in as_array(property(configuration, "iceServers")) {
        for url in as_array(property(&server, "urls")) {
            labels.extend(url.as_string().map(|url| server_label(&url, &own_host())));
        }
    }
    labels
}

/// A server's URL for the log. The page's own host is left out, because a player may run the site on their computer.
fn server_label(url: &str, own_host: &str) -> String {
    let (scheme, rest) = url.split_once(':').unwrap_or_default();
    let address = rest.rsplit_once('@').map_or(rest, |(_credentials, address)| address);
    match address.strip_prefix(own_host) {
        Some(port) if port.is_empty() || port.starts_with([':', '?']) => {
            format!("{scheme}:(this site){port}")
        }
        _ => format!("{scheme}:{address}"),
    }
}

#[cfg(test)]
mod tests {
    use super::server_label;

    #[test]
    fn a_label_has_neither_credentials_nor_the_sites_own_address() {
        assert_eq!(server_label("stun:10.0.0.1:8080", "10.0.0.1"), "stun:(this site):8080");
        assert_eq!(server_label("stun:[fd00::1]", "[fd00::1]"), "stun:(this site)");
        assert_eq!(server_label("stun:10.0.0.12:3478", "10.0.0.1"), "stun:10.0.0.12:3478");
        assert_eq!(
            server_label("turn:ana:secret@turn.example?transport=tcp", "example"),
            "turn:turn.example?transport=tcp"
        );
    }
}
