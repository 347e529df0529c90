//! `/ice`: the ICE servers with which the app connects two browsers through their routers
//! (RFC 8445).
//!
//! The response is an `RTCConfiguration` ([W3C WebRTC section
//! 4.2.1](https://www.w3.org/TR/webrtc/#rtcconfiguration-dictionary)), which the app hands to the
//! browser as it is. A TURN server gets credentials that expire, as "A REST API For Access To TURN
//! Services" (draft-uberti-behave-turn-rest-00) describes and coturn checks with
//! `use-auth-secret`. They belong to nobody: whoever can open the game gets some.
//!
//! The app requests this route for each new connection. The browser caches the response for at most half of the
//! credentials' lifetime, so even a game that lasts for hours never connects with expired credentials.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use axum::extract::{RawQuery, State};
use axum::http::uri::Authority;
use axum::http::{HeaderMap, Uri, header};
use axum::response::{IntoResponse, Response};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use hmac::{Hmac, KeyInit, Mac};
use serde_json::{Value, json};
use sha1::Sha1;
use uuid::Uuid;

use crate::http::public_url::PublicUrl;
use crate::ice::stun;
use crate::ice::turn_secret::TurnSecret;
use crate::ice::url::{StunUrl, TurnUrl};

/// The longest time for which a browser may cache a response. Open pages pick up a change of the servers or of the
/// secret within this time.
const REUSE: Duration = Duration::from_secs(300);

/// The query parameter with which a page asks to connect through relays only.
const RELAY_PARAMETER: &str = "relay";

/// The ICE servers that the app is given. The default is only this server's own STUN, so that no third party learns the
/// players' addresses.
#[derive(Clone, Debug)]
pub struct IceConfig {
    /// External STUN servers, which replace the built-in one. They tell a browser its public address.
    pub stun: Vec<StunUrl>,
    /// The servers that relay between browsers, all with the same secret.
    pub turn: Vec<TurnUrl>,
    /// The secret shared with the TURN servers. Without it, the TURN servers are omitted from the response.
    pub turn_secret: Option<TurnSecret>,
    /// How long the credentials for the TURN servers are valid.
    pub turn_lifetime: Duration,
    /// Whether browsers connect through relays only, so that no player learns another's address.
    pub relay_only: bool,
}

impl IceConfig {
    /// The default lifetime of credentials: a day, coturn's own default. coturn checks them when a
    /// relay is allocated, not while it is used.
    pub const TURN_LIFETIME: Duration = Duration::from_secs(86_400);
}

impl Default for IceConfig {
    fn default() -> Self {
        Self {
            stun: Vec::new(),
            turn: Vec::new(),
            turn_secret: None,
            turn_lifetime: Self::TURN_LIFETIME,
            relay_only: false,
        }
    }
}

/// The settings from which the `/ice` response is built.
#[derive(Debug)]
pub(crate) struct Servers {
    config: IceConfig,
    /// Where this server answers STUN.
    own_stun: Option<SocketAddr>,
    /// The host of the public URL. If `None`, the request's `Host` header is used.
    public_host: Option<String>,
    /// How long a browser may cache a response.
    reuse: Duration,
}

impl Servers {
    pub(crate) fn new(
        config: IceConfig,
        public_url: Option<&PublicUrl>,
        own_stun: Option<SocketAddr>,
        lan: bool,
    ) -> Self {
        let public = public_url.and_then(|url| url.to_string().parse::<Uri>().ok());
        let public_host = public.and_then(|url| url.host().map(str::to_owned));
        // A server with `--lan` runs on a player's machine, and gets other STUN servers when a tunnel opens or ends.
        // With a cached response, that player would get no direct path to distant friends.
        let reuse = if lan { Duration::ZERO } else { (config.turn_lifetime / 2).min(REUSE) };
        Self { config, own_stun, public_host, reuse }
    }

    /// The URL of our own STUN server for the requesting page. `None` if the operator has configured other STUN
    /// servers, or if ours is off or unreachable for the page.
    fn own_stun_for(&self, headers: &HeaderMap) -> Option<StunUrl> {
        let asked =
            headers.get(header::HOST).and_then(|it| Authority::try_from(it.as_bytes()).ok());
        let host = self.public_host.as_deref().or(asked.as_ref().map(Authority::host));
        if !self.config.stun.is_empty() {
            return None;
        }
        stun::url(self.own_stun?, host?)?.parse().ok()
    }
}

/// Responds with the configuration.
pub(crate) async fn serve(
    State(servers): State<Arc<Servers>>,
    RawQuery(query): RawQuery,
    headers: HeaderMap,
) -> Response {
    let config = &servers.config;
    let own = servers.own_stun_for(&headers);
    let asks_for_relay = form_urlencoded::parse(query.unwrap_or_default().as_bytes())
        .any(|(name, _)| name == RELAY_PARAMETER);
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    let configuration =
        configuration(config, own, now, asks_for_relay, &Uuid::new_v4().to_string());
    let reuse = servers.reuse.as_secs();
    // Only the requesting browser may cache the credentials.
    let cache = format!("private, max-age={reuse}");
    let headers =
        [(header::CONTENT_TYPE, "application/json".to_owned()), (header::CACHE_CONTROL, cache)];
    (headers, configuration.to_string()).into_response()
}

/// The configuration for one browser. `now` is the time since the Unix epoch; `user` tells the
/// browsers apart in the TURN server's quotas and log.
fn configuration(
    config: &IceConfig,
    own_stun: Option<StunUrl>,
    now: Duration,
    asks_for_relay: bool,
    user: &str,
) -> Value {
    let IceConfig { stun, turn, turn_secret, turn_lifetime, relay_only } = config;
    let mut servers = Vec::new();
    if !stun.is_empty() {
        let urls: Vec<_> = stun.iter().map(ToString::to_string).collect();
        servers.push(json!({ "urls": urls }));
    }
    if let Some(secret) = turn_secret
        && !turn.is_empty()
    {
        let urls: Vec<_> = turn.iter().map(ToString::to_string).collect();
        let (username, credential) = credentials(secret, now + *turn_lifetime, user);
        servers.push(json!({ "urls": urls, "username": username, "credential": credential }));
    }
    // The built-in STUN server comes last, because programs may look up the operator's servers by position.
    servers.extend(own_stun.map(|url| json!({ "urls": [url.to_string()] })));
    let mut configuration = json!({ "iceServers": servers });
    if *relay_only || asks_for_relay {
        configuration["iceTransportPolicy"] = json!("relay");
    }
    configuration
}

/// A user name and a password that are valid until `expiry`, a time since the Unix epoch
/// (draft-uberti-behave-turn-rest-00 section 2.2).
fn credentials(secret: &TurnSecret, expiry: Duration, user: &str) -> (String, String) {
    let username = format!("{}:{user}", expiry.as_secs());
    let mut mac =
        Hmac::<Sha1>::new_from_slice(secret.as_bytes()).expect("HMAC takes a key of any length");
    mac.update(username.as_bytes());
    let credential = STANDARD.encode(mac.finalize().into_bytes());
    (username, credential)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn config() -> IceConfig {
        IceConfig {
            stun: vec!["stun:a.example".parse().unwrap()],
            turn: vec!["turn:b.example?transport=tcp".parse().unwrap()],
            turn_secret: Some("north".parse().unwrap()),
            turn_lifetime: Duration::from_secs(600),
            relay_only: false,
        }
    }

    fn json_of(config: &IceConfig, asks_for_relay: bool) -> Value {
        configuration(config, None, Duration::from_secs(1_000), asks_for_relay, "bob")
    }

    #[test]
    fn turn_servers_get_credentials_that_expire() {
        // printf '1600:bob' | openssl dgst -sha1 -hmac north -binary | base64
        let turn = json!({
            "urls": ["turn:b.example?transport=tcp"],
            "username": "1600:bob",
            "credential": "a7ZG9FDFBZIXmeGfAZh1GHXAZUU=",
        });
        let expected = json!({ "iceServers": [{ "urls": ["stun:a.example"] }, turn] });
        assert_eq!(json_of(&config(), false), expected);
    }

    #[test]
    fn a_turn_server_without_a_secret_is_omitted() {
        let config = IceConfig { turn_secret: None, ..config() };
        let expected = json!({ "iceServers": [{ "urls": ["stun:a.example"] }] });
        assert_eq!(json_of(&config, false), expected);
    }

    #[test]
    fn a_page_or_the_operator_can_ask_for_relays_only() {
        let policy = |config: &IceConfig, asks| json_of(config, asks)["iceTransportPolicy"].clone();
        assert_eq!(policy(&config(), false), json!(null));
        assert_eq!(policy(&config(), true), json!("relay"));
        assert_eq!(policy(&IceConfig { relay_only: true, ..config() }, false), json!("relay"));
    }
}
