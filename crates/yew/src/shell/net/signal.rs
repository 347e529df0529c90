//! Signalling messages as text, in the form that PeerJS gives them.

use seesaw_protocol::signalling::{Envelope, Payload};
use serde_json::value::RawValue;

/// Writes a message as JSON.
pub(super) fn encode(envelope: &Envelope<Payload>) -> String {
    serde_json::to_string(&envelope.as_peerjs()).expect("a message is plain data")
}

/// Parses a signalling message, or returns `None` if the text is not one. The caller then gives up the socket. A
/// malformed payload is only omitted: the server forwards whatever a client writes, so another client could otherwise
/// disconnect this page.
pub(super) fn decode(text: &str) -> Option<Envelope<Payload>> {
    let Envelope::<&RawValue> { kind, src, dst, payload } = serde_json::from_str(text).ok()?;
    let payload = payload.and_then(|payload| serde_json::from_str(payload.get()).ok());
    Some(Envelope { kind, src, dst, payload })
}

#[cfg(test)]
mod tests {
    use seesaw_protocol::signalling::Kind;

    use super::*;

    #[test]
    fn only_an_offer_has_the_fields_that_peerjs_adds() {
        for (kind, more) in [
            (Kind::Offer, r#","label":"dc_1","reliable":true,"serialization":"raw"}}"#),
            (Kind::Answer, "}}"),
        ] {
            let payload = Payload { connection_id: Some("dc_1".into()), ..Payload::default() };
            let message =
                Envelope { kind, src: None, dst: Some("b".into()), payload: Some(payload) };
            let text = encode(&message);
            assert_eq!(text.split_once(r#""connectionId":"dc_1""#).unwrap().1, more);
            assert_eq!(decode(&text), Some(message));
        }
    }

    #[test]
    fn other_text_is_refused_but_not_an_unknown_kind_field_or_payload() {
        for text in ["", "null", "7", "[]", "{}", r#"{"type":7}"#, r#"{"type":"OPEN""#] {
            assert_eq!(decode(text), None, "{text:?}");
        }
        let deep = "[".repeat(500) + &"]".repeat(500);
        for payload in ["null", r#""x""#, r#"{"sdp":7}"#, r#"{"msg":"\ud800"}"#, &deep] {
            let text = format!(r#"{{"type":"NEWS","src":null,"more":1,"payload":{payload}}}"#);
            assert_eq!(decode(&text), Some(Envelope::bare(Kind::Unknown)), "{payload}");
        }
    }
}
