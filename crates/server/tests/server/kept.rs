//! Tests of kept rooms, against the program. [`contract`] has what both stores must do.

pub(crate) mod backup;
#[cfg(unix)]
mod clearing;
mod contract;
#[cfg(unix)]
mod death;
#[cfg(unix)]
mod displaced;
mod faults;
pub(crate) mod file;
#[cfg(unix)]
mod forks;
mod jetstream;
mod ledger;
#[cfg(unix)]
mod life;
mod moves;
#[cfg(unix)]
mod receipts;
#[cfg(unix)]
mod recipes;
mod regions;
#[cfg(unix)]
mod released;
#[cfg(unix)]
mod released_receipts;
mod route;

use std::net::{Ipv4Addr, SocketAddr};
use std::process::Stdio;

use seesaw_protocol::kept::{Piece, PieceId, ROUTE, Refusal, Request, Response};
use tokio::process::{Child, Command};

use crate::program::{log_until, program, try_start};
use crate::support::{self, free_address, request, try_request, within};

/// The tests ask in loops, from the address of all clients.
const WITHOUT_RATES: [&str; 2] = ["--address-burst=1000000000", "--address-rate=1000000000"];

/// A running server, which is killed when this is dropped.
struct Node {
    process: Child,
    address: SocketAddr,
    metrics: SocketAddr,
}

impl Node {
    /// Starts a server, and waits until it is ready.
    async fn start(options: &[&str]) -> Self {
        let node = Self::run(program(&[]), options).await;
        node.until_ready().await;
        node
    }

    /// Starts a command that passes its arguments to the program.
    async fn run(command: Command, options: &[&str]) -> Self {
        Self::try_run(command, options).await.expect("the program starts")
    }

    /// As [`run`](Self::run), but returns the error of a program that ends instead.
    async fn try_run(mut command: Command, options: &[&str]) -> Result<Self, String> {
        let metrics = free_address();
        command.args(["--port=0", "--listen=127.0.0.1", &format!("--metrics={metrics}")]);
        command.args(WITHOUT_RATES).args(options).kill_on_drop(true);
        command.stdout(Stdio::piped()).stderr(Stdio::piped());
        let (process, address) = try_start(command).await?;
        Ok(Self { process, address, metrics })
    }

    async fn until_ready(&self) {
        within(async { while self.readiness().await != 200 {} }).await;
    }

    async fn readiness(&self) -> u16 {
        request(self.address, "GET", "/readyz", &[]).await.status
    }

    /// Returns the log up to the line with this text.
    async fn until_logged(&mut self, text: &str) -> String {
        log_until(&mut self.process, text).await
    }

    /// Ends the server as `kill -9` does.
    async fn kill(mut self) {
        self.process.kill().await.expect("it runs");
    }

    async fn metric(&self, name: &str) -> u64 {
        let metrics = request(self.metrics, "GET", "/metrics", &[]).await;
        let value =
            metrics.text().lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' '));
        value.and_then(|value| value.parse().ok()).expect(name)
    }

    /// Sends a request about the room with the access token `[room; 32]`.
    async fn ask(&self, room: u8, request: &Request) -> Response {
        decoded(&post(self.address, ROUTE, &[], &request.encode(&[room; 32])).await)
    }

    /// Adds a piece in place of others, and returns the refusal.
    async fn put(&self, room: u8, add: Piece, delete: &[u8]) -> Option<Refusal> {
        self.ask(room, &Request { add: Some(add), delete: ids(delete), known: Vec::new() })
            .await
            .refusal
    }

    /// The pieces that a new page gets.
    async fn read(&self, room: u8) -> Vec<Piece> {
        let response = self.ask(room, &Request::default()).await;
        assert_eq!(response.refusal, None);
        response.pieces
    }
}

async fn post(
    server: SocketAddr,
    path: &str,
    headers: &[(&str, &str)],
    body: &[u8],
) -> support::Response {
    try_request(server, "POST", path, headers, body).await.expect("the server responds")
}

fn decoded(response: &support::Response) -> Response {
    assert_eq!(response.status, 200, "{}", response.text());
    Response::decode(&response.body).expect("it is a response")
}

/// A piece whose content depends on its id, and does not repeat at a power of two.
fn piece(id: u8, length: usize) -> Piece {
    let mut bytes = (0..251_u8).map(|at| at ^ id).collect::<Vec<_>>().repeat(length / 251 + 1);
    bytes.truncate(length);
    Piece { id: [id; 16], bytes }
}

fn ids(ids: &[u8]) -> Vec<PieceId> {
    ids.iter().map(|id| [*id; 16]).collect()
}

/// Checks the rooms of `tests/released/rooms`.
async fn check_released_rooms(node: &Node) {
    assert_eq!(node.read(1).await, [piece(3, 1_000), piece(4, 0), piece(5, 30)]);
    assert_eq!(node.read(2).await, [piece(1, 7)]);
    assert_eq!(node.put(1, piece(6, 9), &[3, 4]).await, None);
    assert_eq!(node.read(1).await, [piece(5, 30), piece(6, 9)]);
}

/// An address of the loopback network.
const fn host(last: u8) -> Ipv4Addr {
    Ipv4Addr::new(127, 0, 0, last)
}
