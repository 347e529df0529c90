//! The routes with which the owner sets and retires counters.

use std::collections::BTreeMap;
use std::time::Duration;

use axum::Router;
use axum::body::{Body, HttpBody};
use axum::extract::{Path, RawQuery, Request, State};
use axum::http::header;
use axum::middleware::{self, Next};
use axum::response::{IntoResponse, Response};
use axum::routing::{post, put};
use futures_util::StreamExt;
use tokio::time::timeout;
use world_counter::{Correction, CounterName, Refusal};

use super::change::{for_each_parameter, read_value};
use super::counting::Counting;
use super::importer::Importer;
use super::limits::{BODY_BYTES, TABLE_BYTES};
use super::problem::Problem;
use super::table;
use super::value::value_json;
use crate::http::json::JSON;
use crate::http::query::parameter;
use crate::http::streamed::{self, Length};

/// How long the owner may take to send a body. The longest table needs 2 Mbit/s.
const BODY_TIMEOUT: Duration = Duration::from_mins(2);

/// The capacity of the buffer for a table, in bytes. It exceeds 32 MiB because glibc returns such a block to the system
/// when it is freed, but may hold on to a smaller one. Memory pages that are never written cost nothing.
const TABLE_BUFFER_BYTES: usize = 33 << 20;

/// The routes. They refuse a request without the secret before they read its body.
pub(super) fn routes(counting: Counting) -> Router {
    let guard = middleware::from_fn_with_state(counting.clone(), only_owner);
    let one = put(set).delete(retire).route_layer(guard.clone());
    let importer = Importer::start();
    let import =
        move |State(counting), RawQuery(query), body| import(importer, counting, query, body);
    Router::new()
        .route("/counters", post(import).route_layer(guard).merge(one.clone()))
        .route("/counter", one.clone())
        .route("/counters/{name}", one)
        .with_state(counting)
}

async fn only_owner(
    State(counting): State<Counting>,
    request: Request,
    next: Next,
) -> Result<Response, Problem> {
    counting.access.check_owner(request.headers())?;
    Ok(next.run(request).await)
}

async fn set(
    State(counting): State<Counting>,
    path: Option<Path<String>>,
    RawQuery(query): RawQuery,
    body: Body,
) -> Result<Response, Problem> {
    let name = name_in(path, query.as_deref())?;
    let value =
        read_value(&name, query.as_deref(), &read_body(body, Vec::new(), BODY_BYTES).await?)?;
    correct_one(&counting, &name, Correction::Set(value)).await
}

async fn retire(
    State(counting): State<Counting>,
    path: Option<Path<String>>,
    RawQuery(query): RawQuery,
) -> Result<Response, Problem> {
    let name = name_in(path, query.as_deref())?;
    // Unknown parameters are ignored, but somebody who asks for a dry run must not lose a counter.
    let refuse = |other: &str, _: &str| match other {
        "dry_run" | "dry-run" => Err(Problem::parameter(other, "`name`")),
        _ => Ok(()),
    };
    for_each_parameter(&name, query.as_deref(), &[], refuse)?;
    correct_one(&counting, &name, Correction::Retire).await
}

/// Sets and retires the counters of a table atomically. A dry run returns the same report, but changes nothing.
async fn import(
    importer: Importer,
    counting: Counting,
    query: Option<String>,
    body: Body,
) -> Result<Response, Problem> {
    let turn = importer.turn().await;
    let bytes = read_body(body, Vec::with_capacity(TABLE_BUFFER_BYTES), TABLE_BYTES).await?;
    let options = table::Options::read(&query.unwrap_or_default())?;
    let server = counting.clone();
    let is_dry_run = options.is_dry_run;
    let read = turn.run(move || {
        let check_capacity =
            |counters| server.counter.node().check_total(counters).map_err(Problem::Refused);
        let report = table::read(bytes, &options, &|name| server.name(name), &check_capacity)?;
        let mut length = Length::default();
        report.write_json(is_dry_run, &mut length).expect("counting bytes does not fail");
        let corrections = report.corrections(|name| server.counter.node().counted(name).cloned());
        Ok::<_, Problem>((report, corrections, length))
    });
    let (report, corrections, Length(length)) = read.await??;
    if is_dry_run {
        counting.counter.node().check_corrections(&corrections).map_err(Problem::Refused)?;
    } else {
        counting.correct(corrections).await?;
    }
    let (answer, write) = streamed::body(move |out| report.write_json(is_dry_run, out));
    turn.spawn(write);
    Ok((JSON, [(header::CONTENT_LENGTH, length)], answer).into_response())
}

/// The name in the path, or else in the query. There is no default, so a forgotten name changes nothing.
fn name_in(path: Option<Path<String>>, query: Option<&str>) -> Result<String, Problem> {
    let name = path.map_or_else(|| parameter(query.unwrap_or_default(), "name"), |path| path.0);
    if name.is_empty() { Err(Problem::WhichName) } else { Ok(name) }
}

async fn correct_one(
    counting: &Counting,
    text: &str,
    correction: Correction,
) -> Result<Response, Problem> {
    let name = CounterName::from_text(text).map_err(|_| Problem::unknown(text))?;
    match counting.correct(BTreeMap::from([(name.clone(), correction)])).await {
        Ok(()) => Ok((JSON, value_json(&name, counting.counter.value(&name))).into_response()),
        Err(Problem::Refused(Refusal::UnknownCounter)) => Err(Problem::unknown(text)),
        Err(problem) => Err(problem),
    }
}

/// Reads the body into an empty buffer. Collecting its pieces first, as `to_bytes` does, would take twice the memory.
async fn read_body(body: Body, mut bytes: Vec<u8>, max_bytes: usize) -> Result<Vec<u8>, Problem> {
    if body.size_hint().lower() > max_bytes as u64 {
        return Err(Problem::TooLong(max_bytes));
    }
    let mut pieces = body.into_data_stream();
    let read = async {
        while let Some(piece) = pieces.next().await {
            let piece = piece.ok().filter(|piece| bytes.len() + piece.len() <= max_bytes);
            bytes.extend_from_slice(&piece.ok_or(Problem::TooLong(max_bytes))?);
        }
        Ok(bytes)
    };
    timeout(BODY_TIMEOUT, read).await.map_err(|_| Problem::Slow)?
}
