//! The HTTP side of kept rooms: origins, the base path, bad requests and slow clients.

use std::fs;

use seesaw_protocol::kept::{
    PIECE_BYTES, PIECES, REQUEST_BYTES, ROUTE, Refusal, Request, Response,
};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpSocket, TcpStream};

use super::file::Folder;
use super::{Node, decoded, host, piece, post};
use crate::support::{Client, Connection, lacks_loopback_addresses, request, within};

#[tokio::test]
async fn without_the_option_a_page_learns_why_and_the_site_keeps_the_path() {
    let site = tempfile::tempdir().expect("a temporary folder");
    fs::write(site.path().join("kept-rooms"), "a file").expect("it is writable");
    let node = Node::start(&["--keep-rooms=", &format!("--dist={}", site.path().display())]).await;
    let add = Request { add: Some(piece(1, PIECE_BYTES)), ..Request::default() };
    assert_eq!(
        node.ask(1, &add).await,
        Response { refusal: Some(Refusal::Off), ..Response::default() }
    );
    assert_eq!(request(node.address, "GET", ROUTE, &[]).await.text(), "a file");
}

#[tokio::test]
async fn pages_of_allowed_origins_use_the_route_below_the_base_path() {
    let folder = Folder::new();
    let node = folder.start(&["--path=/games", "--cors-origin=https://a.example"]).await;
    let add = Request { add: Some(piece(1, 5)), ..Request::default() }.encode(&[1; 32]);
    let from = |origin| [("Origin", origin), ("Content-Type", "text/plain")];
    let path = "/games/kept-rooms";
    assert_eq!(post(node.address, path, &from("https://b.example"), &add).await.status, 403);
    assert_eq!(node.metric("seesaw_kept_rooms").await, 0);
    let allowed = post(node.address, path, &from("https://a.example"), &add).await;
    assert_eq!(decoded(&allowed), Response::default());
    let preflight = request(node.address, "OPTIONS", path, &from("https://a.example")).await;
    for response in [allowed, preflight] {
        assert_eq!(response.header("access-control-allow-origin"), Some("https://a.example"));
    }
    assert_eq!(post(node.address, ROUTE, &[], &add).await.status, 404);
}

#[tokio::test]
async fn a_response_names_the_time_in_a_header_that_pages_of_other_origins_may_read() {
    let folder = Folder::new();
    let node = folder.start(&[]).await;
    let now_ms = || std::time::UNIX_EPOCH.elapsed().unwrap().as_millis();
    let read = Request::default().encode(&[1; 32]);

    let before = now_ms();
    let response = post(node.address, ROUTE, &[("Origin", "https://a.example")], &read).await;

    let time_ms = response.header("seesaw-time").unwrap().parse().unwrap();
    assert!((before..=now_ms()).contains(&time_ms));
    assert!(response.header("access-control-expose-headers").unwrap().contains("seesaw-time"));
}

#[tokio::test]
async fn a_bad_request_gets_its_status_and_stores_nothing() {
    let folder = Folder::new();
    let node = folder.start(&[]).await;
    let add =
        |length| Request { add: Some(piece(1, length)), ..Request::default() }.encode(&[1; 32]);
    let long_list = Request { known: vec![[0; 16]; PIECES + 1], ..Request::default() };
    for (body, status) in [
        (Vec::new(), 400),
        (b"{}".to_vec(), 400),
        (add(50)[..60].to_vec(), 400),
        ([add(50), vec![0]].concat(), 400),
        (add(PIECE_BYTES + 1), 413),
        (long_list.encode(&[1; 32]), 413),
    ] {
        assert_eq!(post(node.address, ROUTE, &[], &body).await.status, status, "{}", body.len());
    }
    let mut connection = Connection::open(node.address).await;
    connection.send(&head(REQUEST_BYTES + 1)).await;
    assert_eq!(
        connection.response().await.map(|it| it.status),
        Some(413),
        "the body is not awaited"
    );
    assert_eq!(node.read(1).await, []);
}

fn head(length: usize) -> String {
    format!("POST {ROUTE} HTTP/1.1\r\nHost: a\r\nContent-Length: {length}\r\n\r\n")
}

/// Asks for room 1 from another address, and reads only the head of the answer. Returns the answer's length too.
async fn slow_reader(node: &Node) -> (TcpStream, usize) {
    let socket = TcpSocket::new_v4().expect("the system has sockets");
    socket.set_recv_buffer_size(4_096).expect("the system takes it");
    socket.bind((host(2), 0).into()).expect("the address exists");
    let mut stream = socket.connect(node.address).await.expect("the server listens");
    let body = Request::default().encode(&[1; 32]);
    stream.write_all(&[head(body.len()).as_bytes(), &body].concat()).await.expect("it is open");
    let mut answer = String::new();
    while !answer.ends_with("\r\n\r\n") {
        answer.push(within(stream.read_u8()).await.expect("the server responds").into());
    }
    let length =
        answer.lines().find_map(|line| line.strip_prefix("content-length: ")?.parse().ok());
    (stream, length.expect("an answer has a length"))
}

#[tokio::test]
async fn slow_readers_hold_a_bounded_share_and_others_are_served() {
    if lacks_loopback_addresses() {
        return;
    }
    let folder = Folder::new();
    let mut node = folder.start(&[]).await;
    let room = [piece(1, PIECE_BYTES), piece(2, PIECE_BYTES)];
    for piece in room.clone() {
        assert_eq!(node.put(1, piece, &[]).await, None);
    }
    let mut readers = Vec::new();
    for _ in 0..5 {
        readers.push(slow_reader(&node).await);
    }
    let is_served: Vec<_> = readers.iter().map(|(_, length)| *length > PIECE_BYTES).collect();
    assert_eq!(is_served, [true, true, true, false, false]);
    assert_eq!(node.metric(r#"seesaw_kept_refused_total{reason="busy"}"#).await, 2);
    node.until_logged("too many are under way").await;
    assert!(node.read(1).await == room);
    let mut player = Client::connect(node.address, "key=peerjs&id=alice&token=t").await;
    assert_eq!(player.text().await, r#"{"type":"OPEN"}"#);
    drop(readers);
    within(async { while slow_reader(&node).await.1 < PIECE_BYTES {} }).await;
}
