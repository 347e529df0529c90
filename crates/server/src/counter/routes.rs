//! The counter over HTTP, as `openapi.json` describes it.

use std::time::Duration;

use ::counter::{Answer, ClientView, Direction, Input, Value};
use axum::body::{Body, Bytes, to_bytes};
use axum::extract::{Path, RawQuery, Request, State};
use axum::http::{HeaderMap, HeaderName, StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use axum::{Extension, Router};
use broker::Source;
use serde_json::json;
use tokio::time::{Instant, timeout};
use tokio_util::task::TaskTracker;

use super::change::Change;
use super::counting::{Counting, value_json};
use super::live;
use super::problem::Problem;
use crate::config::Config;
use crate::etag::is_known;
use crate::{text_file, upgrade};

/// The longest body, in bytes. A client that hands over has eight tokens of some 200 bytes each.
pub(super) const BODY_BYTES: usize = 4_096;

/// How many bytes the operating system keeps for a subscriber that reads slowly: some 50 updates.
const SEND_BUFFER_BYTES: usize = 4_096;

/// The description of these routes for programs.
const OPENAPI: &str = include_str!("openapi.json");

/// The headers of every answer that counts.
pub(crate) const JSON: [(HeaderName, &str); 2] =
    [(header::CONTENT_TYPE, "application/json"), (header::CACHE_CONTROL, "no-store")];

#[derive(Clone)]
struct CounterState {
    counting: Counting,
    body_timeout: Duration,
    /// How long a stream of events lasts.
    stream_lifetime: Duration,
    /// Counts the open sockets; the server waits for them when it stops.
    tasks: TaskTracker,
}

impl CounterState {
    async fn read_body(&self, body: Body) -> Result<Bytes, Problem> {
        let body = timeout(self.body_timeout, to_bytes(body, BODY_BYTES)).await;
        body.map_err(|_| Problem::Slow)?.map_err(|_| Problem::TooLong)
    }
}

/// The routes. The origins of the configuration say which pages may use them.
pub(crate) fn routes(counting: Counting, tasks: TaskTracker, config: &Config) -> Router {
    let (body_timeout, stream_lifetime) = (config.head_timeout, config.connection_lifetime);
    Router::new()
        .route("/counters/{name}", get(read))
        .route("/counters/{name}/increment", post(add).layer(Extension(Direction::Up)))
        .route("/counters/{name}/decrement", post(add).layer(Extension(Direction::Down)))
        .route("/counters/{name}/handoff", post(hand_off))
        .route("/counters/{name}/live", get(subscribe))
        .route("/nodes", get(nodes))
        .route("/openapi.json", get((JSON, OPENAPI)))
        .with_state(CounterState { counting, body_timeout, stream_lifetime, tasks })
}

async fn read(
    State(state): State<CounterState>,
    Path(name): Path<String>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let name = state.counting.name(&name)?;
    let value = state.counting.counter.value(&name).ok_or(Problem::UnknownCounter)?;
    // Weak, because the ages of the nodes are not in it.
    let etag = format!("W/\"{}-{}\"", value.p, value.n);
    let caching = [(header::ETAG, &*etag), (header::CACHE_CONTROL, "no-cache")];
    if is_known(&headers, &etag) {
        return Ok((StatusCode::NOT_MODIFIED, caching).into_response());
    }
    let (nodes, oldest) = {
        let status = state.counting.counter.status();
        let silent = status.nodes.iter().map(|node| node.silent_for + status.noted.elapsed());
        (status.nodes.len(), silent.max().unwrap_or_default().as_millis())
    };
    let reading = value_json(&name, value);
    let reading = reading.trim_end_matches('}');
    let body = format!(r#"{reading},"nodes":{nodes},"oldest_ms":{oldest}}}"#);
    Ok((caching, [(header::CONTENT_TYPE, "application/json")], body).into_response())
}

async fn add(
    State(state): State<CounterState>,
    Extension(source): Extension<Source>,
    Extension(direction): Extension<Direction>,
    Path(name): Path<String>,
    RawQuery(query): RawQuery,
    headers: HeaderMap,
    body: Body,
) -> Result<Response, Problem> {
    let name = state.counting.name(&name)?;
    let change = Change::read(query.as_deref(), &headers, &state.read_body(body).await?)?;
    Ok((JSON, state.counting.add(source, name, change, direction).await?).into_response())
}

async fn hand_off(
    State(state): State<CounterState>,
    Extension(source): Extension<Source>,
    Path(name): Path<String>,
    body: Body,
) -> Result<Response, Problem> {
    let counter = state.counting.name(&name)?;
    let body = text_file::decode(&state.read_body(body).await?).unwrap_or_default();
    let view: ClientView = serde_json::from_str(&body).map_err(Problem::View)?;
    state.counting.charge(source, view.presses())?;
    if view.amount != Value::default() {
        state.counting.reserve_slot(source)?;
    }
    match state.counting.ask(|request| Input::HandOff { request, counter, view }).await? {
        Answer::HandOff(view) => {
            let view = serde_json::to_string(&view).expect("a view can be serialized");
            Ok((JSON, view).into_response())
        }
        Answer::Counted(_) => unreachable!("the node answers what it was asked"),
    }
}

/// The updates of a counter: over a WebSocket if the client asks for one, else as server-sent events.
async fn subscribe(
    State(CounterState { counting, stream_lifetime, tasks, .. }): State<CounterState>,
    Extension(source): Extension<Source>,
    Path(name): Path<String>,
    mut request: Request,
) -> Result<Response, Problem> {
    let updates = counting.counter.subscribe(&counting.name(&name)?);
    let updates = updates.ok_or(Problem::UnknownCounter)?;
    let subscriber = counting.admit_subscriber(source)?;
    if !upgrade::is_wanted(request.headers()) {
        return Ok(live::events(updates, Instant::now() + stream_lifetime, subscriber));
    }
    let serve = move |stream, unread| async move {
        let charge = |frames| counting.charge_frames(source, frames);
        live::socket(stream, unread, updates, charge).await;
        drop(subscriber);
    };
    Ok(upgrade::accept(&mut request, SEND_BUFFER_BYTES, &tasks, serve))
}

/// This node, and the others that it has heard.
async fn nodes(State(state): State<CounterState>) -> Response {
    let status = state.counting.counter.status().clone();
    let age = status.noted.elapsed();
    let milliseconds = |time: Duration| u64::try_from((time + age).as_millis()).unwrap_or(u64::MAX);
    let others = status.nodes.iter().map(|node| {
        json!({
            "incarnation": node.incarnation.to_string(),
            "version": node.version.as_str(),
            "silent_ms": milliseconds(node.silent_for),
            "lag_ms": milliseconds(node.lag),
        })
    });
    let others: Vec<_> = others.collect();
    let this = json!({
        "incarnation": status.incarnation.to_string(),
        "version": env!("CARGO_PKG_VERSION"),
    });
    (JSON, json!({ "this": this, "others": others }).to_string()).into_response()
}
