//! Measures the memory and the disk that a server needs for many kept rooms.
//!
//! # Method
//!
//! The benchmark writes 10,000 rooms on 64 connections. Each room gets a piece of 10 kB and three changes of 100 bytes.
//! The server is then killed and restarted, and every room is read and compared. The memory figure is the higher of two
//! samples: after the rooms are written, and after they are read.

use std::net::SocketAddr;
use std::path::Path;
use std::time::Instant;

use anyhow::{Context, Result, ensure};
use harness::http;
use seesaw_protocol::kept::{Piece, ROUTE, Request, Response};
use serde_json::json;
use tokio::io::BufReader;
use tokio::net::TcpStream;
use tokio::task::JoinSet;

use crate::WITHOUT_LIMITS;
use crate::report::print_table;
use crate::server::Program;

const ROOMS: u32 = 10_000;

/// The length of each piece of a room: the whole state of a long list, and three changes.
const PIECES: [usize; 4] = [10_000, 100, 100, 100];

/// How many connections send requests at the same time.
const CONNECTIONS: u32 = 64;

pub(crate) async fn measure(ours: &Path) -> Result<()> {
    let folder = tempfile::tempdir()?;
    let store = folder.path().join("rooms");
    let keep = [format!("--keep-rooms={}", store.display()), format!("--address-rooms={ROOMS}")];
    let options = WITHOUT_LIMITS.map(str::to_owned).into_iter().chain(keep).collect();
    let program = Program::Ours { path: ours.to_owned(), options };

    let server = program.start()?;
    let empty = server.memory()?;
    let started = Instant::now();
    for piece in 0..PIECES.len() {
        visit_all(server.address, piece, true).await?;
    }
    let rate = f64::from(ROOMS) * PIECES.len() as f64 / started.elapsed().as_secs_f64();
    let filled = server.memory()?;
    drop(server);

    let started = Instant::now();
    let server = program.start()?;
    let restart = started.elapsed();
    visit_all(server.address, PIECES.len(), false).await?;

    let content = u64::from(ROOMS) * PIECES.iter().sum::<usize>() as u64;
    let megabytes = |name, bytes: u64| json!([format!("{name}, in MB"), bytes as f64 / 1e6]);
    let rows = [
        megabytes("the pieces", content),
        megabytes("the file's length", store.metadata()?.len()),
        megabytes("the file on the disk", disk_bytes(&store)?),
        megabytes("memory without rooms", empty),
        megabytes("memory after all rooms are written", filled),
        megabytes("memory after a restart, when all rooms are read", server.memory()?),
        json!(["durable pieces a second", rate]),
        json!(["start after kill -9, in ms", restart.as_secs_f64() * 1e3]),
    ];
    print_table(&[&format!("{ROOMS} kept rooms"), "figure"], &rows);
    Ok(())
}

/// Checks that each room has its first `stored` pieces. With `adds`, the request knows them and adds the next piece.
async fn visit_all(server: SocketAddr, stored: usize, adds: bool) -> Result<()> {
    let mut tasks = JoinSet::new();
    for first in 0..CONNECTIONS {
        tasks.spawn(async move {
            let mut connection = None;
            for room in (first..ROOMS).step_by(CONNECTIONS as usize) {
                let mut expected: Vec<_> = (0..stored).map(|number| piece(room, number)).collect();
                let mut request = Request::default();
                if adds {
                    request.known = expected.drain(..).map(|piece| piece.id).collect();
                    request.add = Some(piece(room, stored));
                }
                let response = ask(&mut connection, server, &request.encode(&spread(room))).await?;
                let is_right = response == Response { pieces: expected, ..Response::default() };
                ensure!(is_right, "room {room} is wrong; the refusal is {:?}", response.refusal);
            }
            Ok(())
        });
    }
    tasks.join_all().await.into_iter().collect()
}

fn piece(room: u32, number: usize) -> Piece {
    let mut id = spread(room);
    id[..size_of::<usize>()].copy_from_slice(&number.to_le_bytes());
    Piece { id, bytes: room.to_le_bytes().repeat(PIECES[number] / 4) }
}

/// A number's bytes, repeated.
pub(crate) fn spread<const N: usize>(number: u32) -> [u8; N] {
    std::array::from_fn(|at| number.to_le_bytes()[at % 4])
}

/// Sends a request on `connection`, which is opened if there is none, and is kept unless the server closes it.
async fn ask(
    connection: &mut Option<BufReader<TcpStream>>,
    server: SocketAddr,
    body: &[u8],
) -> Result<Response> {
    let mut stream = match connection.take() {
        Some(stream) => stream,
        None => BufReader::new(TcpStream::connect(server).await?),
    };
    http::Request::new("POST", server, ROUTE).send(&mut stream, body).await?;
    let response = http::Response::read(&mut stream).await?;
    if response.header("connection") != Some("close") {
        *connection = Some(stream);
    }
    Response::decode(&response.body).with_context(|| format!("the status is {}", response.status))
}

/// The blocks of a file, which may have holes.
fn disk_bytes(file: &Path) -> Result<u64> {
    #[cfg(unix)]
    return Ok(std::os::unix::fs::MetadataExt::blocks(&file.metadata()?) * 512);
    #[cfg(not(unix))]
    Ok(file.metadata()?.len())
}
