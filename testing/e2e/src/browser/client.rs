//! The HTTP client that sends commands to a WebDriver server. A browser's start has its own time limit, and an error
//! says which limit was reached.

use std::{sync::Arc, time::Duration};

use async_trait::async_trait;
use axum::body::Bytes;
use http::{Request, Response};
use thirtyfour::{
    error::{WebDriverError, WebDriverResult},
    session::http::{Body, HttpClient},
};
use tokio::time::timeout;

/// The time limit of one command to a browser. Each takes milliseconds, except a series of key
/// presses, which takes up to 15 s.
pub(super) const COMMAND_TIMEOUT: Duration = Duration::from_secs(60);

/// The time limit of a browser's start. It takes seconds, but minutes on a machine that compiles meanwhile. Firefox must
/// still open its port within a minute, because that limit is built into geckodriver.
pub(super) const START_TIMEOUT: Duration = Duration::from_secs(300);

#[derive(Clone, Default)]
pub(super) struct Client(reqwest::Client);

#[async_trait]
impl HttpClient for Client {
    async fn send(&self, request: Request<Body<'_>>) -> WebDriverResult<Response<Bytes>> {
        let path = request.uri().path().to_owned();
        let limit = if path == "/session" { START_TIMEOUT } else { COMMAND_TIMEOUT };
        timeout(limit, self.0.send(request)).await.map_err(|_| {
            WebDriverError::Timeout(format!("the browser did not answer {path} within {limit:?}"))
        })?
    }

    async fn new(&self) -> Arc<dyn HttpClient> {
        Arc::new(self.clone())
    }
}
