//! The messages that PeerJS's public server accepts. Where nobody has measured its behaviour, this assumes the worst.

use anyhow::{Context, Result, bail, ensure};
use serde_json::Value;
use tokio_tungstenite::tungstenite::Message;

/// Reads a client's message.
///
/// # Errors
/// The official client sends no such message.
pub(super) fn check(frame: &Message) -> Result<Value> {
    let Message::Text(text) = frame else { bail!("a frame that is not text") };
    let message: Value = serde_json::from_str(text).context("a text that is not JSON")?;
    ensure!(!has_null(&message), "a null in {message}");

    let fields: &[&str] = match message["type"].as_str() {
        Some("HEARTBEAT") => return Ok(message),
        Some("OFFER") => &["sdp", "type", "connectionId", "label", "serialization"],
        Some("ANSWER") => &["sdp", "type", "connectionId"],
        Some("CANDIDATE") => &["candidate", "type", "connectionId"],
        _ => bail!("a message of the type {}", message["type"]),
    };
    ensure!(message["dst"].is_string(), "no dst in {message}");
    let payload = &message["payload"];
    for field in fields {
        ensure!(payload.get(field).is_some(), "no {field} in {message}");
    }

    if message["type"] == "CANDIDATE" {
        let candidate = payload["candidate"]["candidate"].as_str().unwrap_or_default();
        ensure!(!candidate.is_empty(), "an empty candidate in {message}");
    } else {
        let sdp = payload["sdp"]["sdp"].as_str().unwrap_or_default();
        ensure!(sdp.starts_with("v=0"), "no SDP in {message}");
    }
    Ok(message)
}

fn has_null(value: &Value) -> bool {
    match value {
        Value::Null => true,
        Value::Array(items) => items.iter().any(has_null),
        Value::Object(fields) => fields.values().any(has_null),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn is_accepted(kind: &str, more: &Value) -> bool {
        let mut payload = more.clone();
        payload["type"] = "data".into();
        payload["connectionId"] = "dc_1".into();
        let message = json!({ "type": kind, "dst": "host", "payload": payload });
        check(&message.to_string().into()).is_ok()
    }

    #[test]
    fn only_the_shapes_of_the_official_client_pass() {
        let offer = |sdp| json!({ "sdp": { "sdp": sdp }, "label": "", "serialization": "raw" });
        assert!(is_accepted("OFFER", &offer("v=0\r\n")));
        assert!(!is_accepted("OFFER", &offer("knock")));
        assert!(!is_accepted("OFFER", &json!({ "sdp": { "sdp": "v=0" } })));
        assert!(is_accepted("ANSWER", &json!({ "sdp": { "sdp": "v=0" }, "metadata": "wait" })));
        assert!(!is_accepted("ANSWER", &json!({ "sdp": { "sdp": "wait" } })));

        let has_candidate = |it| is_accepted("CANDIDATE", &json!({ "candidate": it }));
        assert!(has_candidate(json!({ "candidate": "candidate:1" })));
        assert!(!has_candidate(json!({ "candidate": "" })));
        assert!(!has_candidate(json!({ "candidate": "candidate:1", "sdpMid": null })));
        assert!(!is_accepted("LEAVE", &json!({})));
        assert!(check(&Message::Binary(vec![0].into())).is_err());
    }
}
