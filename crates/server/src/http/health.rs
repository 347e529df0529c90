//! `/healthz` and `/readyz`, for service managers and load balancers.
//!
//! `/healthz` reports that the process serves requests. `/readyz` reports whether new clients should be sent here. It
//! fails while the server is stopping, while the counter or the kept rooms can't use their store, and while the server
//! has lost the other nodes of its realm.
//!
//! `/readyz?local` is for load balancers, and fails only while the server is stopping: players can still meet when the
//! nodes have lost each other or a store is down.
//!
//! Each check answers `OPTIONS` like `GET`, because HAProxy and Apache ask with that method. Unless HAProxy is given a
//! path, it asks for `/`. So `OPTIONS` for a path without a route of its own is answered like `/readyz?local`.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use axum::Router;
use axum::extract::{RawQuery, State};
use axum::handler::Handler;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::{MethodRouter, get, options};

use crate::http::json::JSON;

/// The conditions that `/readyz` reports. Clones share them.
#[derive(Clone, Debug, Default)]
pub(crate) struct Readiness(Arc<Flags>);

#[derive(Debug, Default)]
struct Flags {
    stopping: AtomicBool,
    /// Whether the server belongs to a realm of several nodes and is not connected to them.
    isolated: AtomicBool,
    /// Whether the server is connected, but all other nodes have fallen silent.
    cut_off: AtomicBool,
    /// Whether there is a world counter that can't store anything.
    not_counting: AtomicBool,
    /// Whether there is a store of kept rooms that can't be used.
    not_keeping: AtomicBool,
    /// Whether the disk of the kept rooms is full.
    full: AtomicBool,
}

impl Readiness {
    /// From now on the server is not ready.
    pub(crate) fn stop(&self) {
        self.0.stopping.store(true, Ordering::Relaxed);
    }

    /// Sets whether the connection to the other nodes is lost.
    pub(crate) fn set_isolated(&self, isolated: bool) {
        self.0.isolated.store(isolated, Ordering::Relaxed);
    }

    /// Sets whether all other nodes have fallen silent.
    pub(crate) fn set_cut_off(&self, cut_off: bool) {
        self.0.cut_off.store(cut_off, Ordering::Relaxed);
    }

    /// Sets whether the world counter can store what it counts.
    pub(crate) fn set_counting(&self, counting: bool) {
        self.0.not_counting.store(!counting, Ordering::Relaxed);
    }

    /// Sets whether the store of kept rooms can be used.
    pub(crate) fn set_keeping(&self, keeping: bool) {
        self.0.not_keeping.store(!keeping, Ordering::Relaxed);
    }

    /// Sets whether the disk of the kept rooms is full.
    pub(crate) fn set_full(&self, full: bool) {
        self.0.full.store(full, Ordering::Relaxed);
    }

    /// The reason why the server is not ready, or `None` if it is ready. With `local`, the only reason is that the
    /// server is stopping, because the other problems don't affect games on this node.
    fn obstacle(&self, local: bool) -> Option<&'static str> {
        if self.0.stopping.load(Ordering::Relaxed) {
            Some("stopping\n")
        } else if local {
            None
        } else if self.0.not_counting.load(Ordering::Relaxed) {
            Some(
                "nothing is counted: the world counter can't use its store, or has stopped; see the log\n",
            )
        } else if self.0.isolated.load(Ordering::Relaxed) {
            Some("NATS is not connected: only clients of this node reach each other\n")
        } else if self.0.not_keeping.load(Ordering::Relaxed) {
            Some("no room is kept: the store of `--keep-rooms` can't be used; see the log\n")
        } else if self.0.full.load(Ordering::Relaxed) {
            Some(
                "kept rooms can't grow: the disk of their store is full, or the store confirms no change\n",
            )
        } else if self.0.cut_off.load(Ordering::Relaxed) {
            Some(
                "the other nodes are lost: only clients of this node reach each other; see the log\n",
            )
        } else {
            None
        }
    }
}

/// The two routes.
pub(crate) fn routes(readiness: Readiness) -> Router {
    Router::new()
        .route("/healthz", check("ok"))
        .route("/readyz", check(ready))
        .with_state(readiness)
}

/// The handler of `/health`, a JSON version of `/healthz`. It is below the base path, where the counter's clients look
/// for it.
pub(crate) fn as_json() -> MethodRouter {
    check((JSON, r#"{"status":"ok"}"#))
}

/// Answers `OPTIONS` like `/readyz?local`.
pub(crate) fn for_any_path(readiness: Readiness) -> MethodRouter {
    options(async |State(readiness)| answer(&readiness, true)).with_state(readiness)
}

fn check<T: 'static, S>(handler: impl Handler<T, S>) -> MethodRouter<S>
where
    S: Clone + Send + Sync + 'static,
{
    get(handler.clone()).options(handler)
}

async fn ready(State(readiness): State<Readiness>, RawQuery(query): RawQuery) -> Response {
    answer(&readiness, is_local(query.as_deref().unwrap_or_default()))
}

fn answer(readiness: &Readiness, local: bool) -> Response {
    let uncached = [(header::CACHE_CONTROL, "no-store")];
    match readiness.obstacle(local) {
        None => (uncached, "ready\n").into_response(),
        Some(obstacle) => (StatusCode::SERVICE_UNAVAILABLE, uncached, obstacle).into_response(),
    }
}

/// Whether the query has the parameter `local`, with any value except `0`, `false` or `no`.
fn is_local(query: &str) -> bool {
    let is_no = |value: &str| ["0", "false", "no"].iter().any(|no| value.eq_ignore_ascii_case(no));
    form_urlencoded::parse(query.as_bytes()).any(|(name, value)| name == "local" && !is_no(&value))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_balancer_keeps_a_node_without_the_others_and_one_with_a_full_disk() {
        let readiness = Readiness::default();
        assert_eq!(readiness.obstacle(false), None);
        readiness.set_isolated(true);
        assert!(readiness.obstacle(false).is_some_and(|why| why.contains("NATS")));
        assert_eq!(readiness.obstacle(true), None);
        readiness.set_isolated(false);
        readiness.set_counting(false);
        assert!(readiness.obstacle(false).is_some_and(|why| why.contains("store")));
        assert_eq!(readiness.obstacle(true), None);
        readiness.set_counting(true);
        assert_eq!(readiness.obstacle(false), None);
        readiness.stop();
        assert_eq!(readiness.obstacle(true), Some("stopping\n"));
    }

    #[test]
    fn local_may_have_a_value_and_neighbours() {
        assert!(
            ["local", "local=", "local=1", "local=true", "a=b&local"].into_iter().all(is_local)
        );
        assert!(!["", "local=0", "local=False", "locale=de"].into_iter().any(is_local));
    }
}
