//! The HTTP and WebSocket code that all routes share. [`port`] accepts and serves the connections.

pub(crate) mod base_path;
pub(crate) mod etag;
pub(crate) mod headers;
pub(crate) mod health;
pub(crate) mod json;
pub(crate) mod origins;
pub(crate) mod port;
pub(crate) mod public_url;
pub(crate) mod query;
pub(crate) mod refusal;
pub(crate) mod streamed;
pub(crate) mod time;
pub(crate) mod upgrade;
pub(crate) mod websocket;
