//! The counter over HTTP, as `openapi.json` describes it.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use axum::body::{Body, Bytes, HttpBody, to_bytes};
use axum::extract::{FromRequestParts, RawPathParams, RawQuery, Request, State};
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderName, StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use axum::{Extension, Router};
use broker::Source;
use serde_json::json;
use tokio::time::{Instant, timeout};
use tokio_util::task::TaskTracker;
use world_counter::{Answer, ClientView, CounterName, Direction, Input, Value};

use super::change::Change;
use super::counting::Counting;
use super::limits::BODY_BYTES;
use super::live::{self, Updates};
use super::owner;
use super::problem::Problem;
use super::selection::Selection;
use super::value::value_json;
use crate::http::etag::is_known;
use crate::http::json::JSON;
use crate::http::upgrade;
use crate::system::text_file;

/// The size of a subscriber's kernel send buffer: about 50 updates.
const SEND_BUFFER_BYTES: usize = 4_096;

/// The OpenAPI description of these routes.
const OPENAPI: &str = include_str!("openapi.json");

/// The script that other pages embed, wrapped in a function. Its headers allow any site to load it.
const EMBED: &str = concat!("(() => {'use strict';", include_str!("embed.js"), "})();\n");
const EMBED_HEADERS: [(HeaderName, &str); 3] = [
    (header::CONTENT_TYPE, "text/javascript; charset=utf-8"),
    (header::CACHE_CONTROL, "max-age=3600"),
    (HeaderName::from_static("cross-origin-resource-policy"), "cross-origin"),
];

/// The charge, in presses, for each counter that a request subscribes to: about the cost of one request. A counter
/// stays in `Followers` for up to a second after its last subscriber leaves.
const FOLLOW_PRESSES: u64 = 25;

/// The member of a list that tells why the list lacks counters.
const PARTIAL_LIST: &str = r#","note":"counters made on demand are listed only with the owner's secret, or with `--public-list`""#;

/// What the handlers share. It is in one `Arc`, because each layer of the router clones it for each request.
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
        // Most increments have no body, and need no timer.
        if body.is_end_stream() {
            return Ok(Bytes::new());
        }
        let body = timeout(self.body_timeout, to_bytes(body, BODY_BYTES)).await;
        body.map_err(|_| Problem::Slow)?.map_err(|_| Problem::TooLong(BODY_BYTES))
    }
}

/// The counter named in the path, or else by the query parameter `name`, or else the first configured counter.
struct Name(CounterName);

impl FromRequestParts<Arc<CounterState>> for Name {
    type Rejection = Problem;

    async fn from_request_parts(
        parts: &mut Parts,
        state: &Arc<CounterState>,
    ) -> Result<Self, Problem> {
        let Ok(params) = RawPathParams::from_request_parts(parts, state).await else {
            return Err(Problem::unknown(parts.uri.path()));
        };
        let first =
            || state.counting.counter.names().first().cloned().ok_or(Problem::NoFirstCounter);
        let query = form_urlencoded::parse(parts.uri.query().unwrap_or_default().as_bytes());
        let mut all = params.iter().map(|(key, value)| (key.into(), value.into())).chain(query);
        let named = all.find(|(key, _)| key == "name");
        named.map_or_else(first, |(_, name)| state.counting.name(&name)).map(Self)
    }
}

/// The counter's routes. `body_timeout` limits reading a request body; `stream_lifetime` limits a stream of events.
pub(crate) fn routes(
    counting: Counting,
    tasks: TaskTracker,
    body_timeout: Duration,
    stream_lifetime: Duration,
) -> Router {
    let state = CounterState { counting: counting.clone(), body_timeout, stream_lifetime, tasks };
    let adding = |direction| {
        post(move |state, source, name, request| add(direction, state, source, name, request))
    };
    Router::new()
        .route("/counter", get(read))
        .route("/increment", adding(Direction::Up))
        .route("/decrement", adding(Direction::Down))
        .route("/handoff", post(hand_off))
        .route("/counters", get(list))
        .route("/counters/{name}", get(read))
        .route("/counters/{name}/increment", adding(Direction::Up))
        .route("/counters/{name}/decrement", adding(Direction::Down))
        .route("/counters/{name}/handoff", post(hand_off))
        .route("/counters/{name}/live", get(follow_one))
        .route("/live", get(follow_several))
        .route("/embed.js", get((EMBED_HEADERS, EMBED)))
        .route("/nodes", get(nodes))
        .route("/openapi.json", get((JSON, OPENAPI)))
        .with_state(Arc::new(state))
        .merge(owner::routes(counting))
}

async fn read(
    State(state): State<Arc<CounterState>>,
    Name(name): Name,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let value = state.counting.counter.value(&name);
    // A weak ETag, because it does not cover the nodes' ages in the body.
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
    direction: Direction,
    State(state): State<Arc<CounterState>>,
    Extension(source): Extension<Source>,
    Name(name): Name,
    request: Request,
) -> Result<Response, Problem> {
    // This block drops the request before the wait for the disk, so that the next request can reuse its memory while
    // that memory is still in the CPU cache.
    let change = {
        let (Parts { uri, headers, .. }, body) = request.into_parts();
        let body = state.read_body(body).await?;
        let change = Change::read(name.as_str(), uri.query(), &headers, &body)?;
        let amount = Value::of(direction, change.amount);
        state.counting.access.check_amounts(&name, [amount], &headers)?;
        change
    };
    Ok((JSON, state.counting.add(source, name, change, direction).await?).into_response())
}

async fn hand_off(
    State(state): State<Arc<CounterState>>,
    Extension(source): Extension<Source>,
    Name(counter): Name,
    request: Request,
) -> Result<Response, Problem> {
    let (Parts { headers, .. }, body) = request.into_parts();
    let body = state.read_body(body).await?;
    let body = text_file::decode(&body).unwrap_or_default();
    let view: ClientView = serde_json::from_str(&body).map_err(Problem::View)?;
    let amounts = view.tokens.iter().map(|token| token.amount).chain([view.amount]);
    state.counting.access.check_amounts(&counter, amounts, &headers)?;
    state.counting.charge(source, view.presses())?;
    if view.amount != Value::default() {
        state.counting.admit_name(source, &counter)?;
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

/// Responds with several counters: either the named ones, or one page of those whose names have a prefix.
async fn list(
    State(state): State<Arc<CounterState>>,
    Extension(source): Extension<Source>,
    RawQuery(query): RawQuery,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let counting = &state.counting;
    let read =
        |name: &String| counting.name(name).map(|it| (it.clone(), counting.counter.value(&it)));
    let mut refused = Vec::new();
    let mut note = "";
    let (values, next) = match Selection::read(query.as_deref())? {
        Selection::Names(names) => (names.iter().map(read).collect::<Result<Vec<_>, _>>()?, None),
        Selection::Each(names) => {
            let known = |name| read(name).map_err(|problem| refused.push(problem.json())).ok();
            (names.iter().filter_map(known).collect(), None)
        }
        Selection::Page { prefix, after, limit } if counting.access.may_list_all(&headers)? => {
            let node = counting.counter.node();
            page(node.values(&prefix, &after), limit)
        }
        Selection::Page { prefix, after, limit } => {
            note = PARTIAL_LIST;
            let is_selected =
                |name: &&CounterName| name.as_str().starts_with(&prefix) && name.as_str() > &*after;
            let names: BTreeSet<_> = counting.counter.names().iter().filter(is_selected).collect();
            if names.is_empty() && counting.counter.node().has_pattern_for(&prefix) {
                // The request can only mean private counters, so an empty list would be a wrong answer.
                return Err(Problem::PrivateList);
            }
            page(names.into_iter().map(|name| (name, counting.counter.value(name))), limit)
        }
    };
    // Writing a value takes about as long as counting a press.
    counting.charge(source, values.len() as u64)?;
    let values: Vec<_> = values.iter().map(|(name, value)| value_json(name, *value)).collect();
    let refused = if refused.is_empty() {
        String::new()
    } else {
        format!(r#","refused":[{}]"#, refused.join(","))
    };
    let body =
        format!(r#"{{"counters":[{}],"next":{}{refused}{note}}}"#, values.join(","), json!(next));
    Ok((JSON, body).into_response())
}

/// The first `limit` counters, and the name after which the list goes on.
fn page<'a>(
    mut all: impl Iterator<Item = (&'a CounterName, Value)>,
    limit: usize,
) -> (Vec<(CounterName, Value)>, Option<CounterName>) {
    let page: Vec<_> =
        all.by_ref().take(limit).map(|(name, value)| (name.clone(), value)).collect();
    let next = all.next().and(page.last()).map(|(name, _)| name.clone());
    (page, next)
}

async fn follow_one(
    State(state): State<Arc<CounterState>>,
    Extension(source): Extension<Source>,
    Name(name): Name,
    request: Request,
) -> Result<Response, Problem> {
    follow(&state, source, &[name], request)
}

async fn follow_several(
    State(state): State<Arc<CounterState>>,
    Extension(source): Extension<Source>,
    request: Request,
) -> Result<Response, Problem> {
    let (Selection::Names(names) | Selection::Each(names)) =
        Selection::read(request.uri().query())?
    else {
        return Err(Problem::Names);
    };
    let names: Vec<_> =
        names.iter().map(|name| state.counting.name(name)).collect::<Result<_, _>>()?;
    state.counting.charge(source, FOLLOW_PRESSES * names.len() as u64)?;
    follow(&state, source, &names, request)
}

/// The updates of counters: over a WebSocket if the client asks for one, else as server-sent events.
fn follow(
    CounterState { counting, stream_lifetime, tasks, .. }: &CounterState,
    source: Source,
    names: &[CounterName],
    mut request: Request,
) -> Result<Response, Problem> {
    let permits = counting.admit_subscriber(source, names.len())?;
    let counters: Option<Vec<_>> =
        names.iter().map(|name| counting.counter.subscribe(name)).collect();
    let updates = Updates::new(counters.ok_or(Problem::Stopping)?.into_iter().zip(permits));
    if !upgrade::is_wanted(request.headers()) {
        return Ok(live::events(updates, Instant::now() + *stream_lifetime));
    }
    let counting = counting.clone();
    let serve = move |stream, unread| async move {
        live::socket(stream, unread, updates, |frames| counting.charge_frames(source, frames))
            .await;
    };
    Ok(upgrade::accept(&mut request, SEND_BUFFER_BYTES, tasks, serve))
}

/// Responds with this node and the other nodes that it has heard from.
async fn nodes(State(state): State<Arc<CounterState>>) -> Response {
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
