//! What a page may expect of either store. With JetStream, `a` and `b` are different nodes.

use std::collections::BTreeSet;

use futures_util::future::join_all;
use seesaw_protocol::kept::{PIECE_BYTES, Piece, PieceId, ROUTE, Refusal, Request, Response};

use super::{Node, decoded, ids, piece, post};
use crate::support::within;

pub(super) async fn pieces_are_added_read_and_replaced(a: &Node, b: &Node) {
    let known = Request { known: ids(&[9]), ..Request::default() };
    assert_eq!(a.ask(1, &known).await, Response { gone: ids(&[9]), ..Response::default() });
    assert_eq!(a.put(1, piece(1, 10), &[]).await, None);
    let add = Request { add: Some(piece(2, 0)), ..Request::default() };
    assert_eq!(
        b.ask(1, &add).await,
        Response { pieces: vec![piece(1, 10)], ..Response::default() }
    );
    assert_eq!(b.put(1, piece(1, 99), &[1]).await, None, "a piece never changes");
    assert_eq!(a.read(1).await, [piece(1, 10), piece(2, 0)]);
    assert_eq!(b.put(2, piece(7, 1), &[1, 2]).await, None);
    assert_eq!(b.read(2).await, [piece(7, 1)], "another token is another room");

    let compact = Request { known: ids(&[1]), add: Some(piece(3, 5)), delete: ids(&[1, 8]) };
    let expected = Response { pieces: vec![piece(2, 0)], gone: ids(&[1]), refusal: None };
    assert_eq!(a.ask(1, &compact).await, expected);
    assert_eq!(b.ask(1, &compact).await, expected, "a request can be repeated");
    let clear = Request { delete: ids(&[2, 3]), ..Request::default() };
    assert_eq!(a.ask(1, &clear).await, Response::default());
    assert_eq!(b.read(1).await, []);
    assert_eq!(b.put(1, piece(1, 4), &[]).await, None);
    assert_eq!(a.read(1).await, [piece(1, 4)]);
}

pub(super) async fn the_largest_piece_is_kept(a: &Node, b: &Node) {
    assert_eq!(a.put(3, piece(1, PIECE_BYTES), &[]).await, None);
    assert!(b.read(3).await == [piece(1, PIECE_BYTES)]);
}

/// The options of [`limits_refuse_growth_and_lose_nothing`].
pub(super) const LIMITS: [&str; 4] =
    ["--max-room-size=30kB", "--max-kept-size=70kB", "--address-rooms=2", "--proxied"];

pub(super) async fn limits_refuse_growth_and_lose_nothing(node: &mut Node) {
    assert_eq!(node.put(1, piece(1, 20_000), &[]).await, None);
    assert_eq!(node.put(1, piece(2, 10_000), &[]).await, None);
    let grow = Request { known: ids(&[1, 9]), add: Some(piece(3, 10_001)), delete: ids(&[2]) };
    assert_eq!(
        node.ask(1, &grow).await,
        Response {
            pieces: vec![piece(2, 10_000)],
            gone: ids(&[9]),
            refusal: Some(Refusal::RoomFull)
        }
    );
    node.until_logged("--max-room-size").await;

    assert_eq!(node.put(2, piece(1, 10_000), &[]).await, None);
    assert_eq!(node.put(3, piece(1, 1), &[]).await, Some(Refusal::TooManyRooms));
    node.until_logged("--address-rooms").await;
    assert_eq!(node.read(3).await, []);
    assert_eq!(node.put(2, piece(2, 1), &[]).await, None, "the address still edits its rooms");
    let new = Request { add: Some(piece(1, 1)), ..Request::default() }.encode(&[3; 32]);
    let neighbour = post(node.address, ROUTE, &[("X-Forwarded-For", "192.0.2.7")], &new).await;
    assert_eq!(decoded(&neighbour).refusal, None);

    // The rooms have 40 kB. The store counts its keys too, and with JetStream its size is an estimate.
    let mut taken = 0;
    while node.put(2 + taken % 2, piece(10 + taken, 2_000), &[]).await.is_none() {
        taken += 1;
    }
    assert!((8..15).contains(&taken), "{taken}");
    assert_eq!(node.put(3, piece(3, 9_000), &[1]).await, Some(Refusal::StoreFull));
    node.until_logged("--max-kept-size").await;
    assert_eq!(node.read(3).await[0], piece(1, 1));
    assert_eq!(node.put(1, piece(4, 30_000), &[1, 2]).await, None, "a compaction passes");
    for (reason, count) in [("room_full", 1), ("too_many_rooms", 1), ("store_full", 2)] {
        assert_eq!(
            node.metric(&format!("seesaw_kept_refused_total{{reason=\"{reason}\"}}")).await,
            count
        );
    }
    assert_eq!(node.put(1, piece(5, 10), &[4]).await, None);
    within(async { while node.metric("seesaw_kept_bytes").await > 45_000 {} }).await;
    assert_eq!(node.put(3, piece(3, 9_000), &[1]).await, None, "freed space is used again");
}

/// The options of [`an_address_that_has_grown_enough_still_edits`].
pub(super) const GROWTH: [&str; 2] = ["--address-growth=50kB", "--proxied"];

pub(super) async fn an_address_that_has_grown_enough_still_edits(node: &mut Node) {
    assert_eq!(node.put(1, piece(0, 40_000), &[]).await, None);
    for room in [1, 2] {
        let refusal = node.put(room, piece(99, 20_000), &[]).await;
        assert_eq!(refusal, Some(Refusal::TooManyRooms));
        assert!(
            refusal
                .is_some_and(|it| it.to_string().contains("stored as much as the server allows"))
        );
    }
    node.until_logged("--address-growth").await;
    for id in 0..10 {
        assert_eq!(node.put(1, piece(100, 5_000), &[]).await, None);
        assert_eq!(node.put(1, piece(id + 1, 40_000), &[id, 100]).await, None);
    }
    let add = Request { add: Some(piece(99, 20_000)), ..Request::default() }.encode(&[1; 32]);
    let neighbour = post(node.address, ROUTE, &[("X-Forwarded-For", "192.0.2.7")], &add).await;
    assert_eq!(decoded(&neighbour).refusal, None);
    assert!(node.read(1).await == [piece(10, 40_000), piece(99, 20_000)]);
}

/// A page whose state is a set of numbers. A piece holds a subset.
#[derive(Default)]
struct Page {
    numbers: BTreeSet<u8>,
    known: Vec<PieceId>,
}

impl Page {
    async fn exchange(&mut self, node: &Node, add: Option<Piece>, delete: Vec<PieceId>) {
        let request = Request { known: self.known.clone(), add, delete };
        let response = node.ask(4, &request).await;
        assert_eq!(response.refusal, None);
        self.known.retain(|id| !response.gone.contains(id));
        for piece in response.pieces.into_iter().chain(request.add) {
            self.numbers.extend(piece.bytes);
            self.known.push(piece.id);
        }
    }
}

pub(super) async fn pages_that_compact_at_once_lose_nothing(a: &Node, b: &Node) {
    const CHANGES: u8 = 15;
    let confirmed = std::cell::RefCell::new(BTreeSet::new());
    let write = async |(node, first): (&Node, u8)| {
        let mut page = Page::default();
        for number in first..first + CHANGES {
            page.exchange(node, Some(Piece { id: [number; 16], bytes: vec![number] }), Vec::new())
                .await;
            confirmed.borrow_mut().insert(number);
            let all =
                Piece { id: [number + 128; 16], bytes: page.numbers.iter().copied().collect() };
            page.exchange(node, Some(all), page.known.clone()).await;
        }
    };
    // A newcomer gets everything that was confirmed before it asked, whichever pieces hold it by then.
    let read = async |node| loop {
        let before = confirmed.borrow().clone();
        let mut newcomer = Page::default();
        newcomer.exchange(node, None, Vec::new()).await;
        assert!(
            newcomer.numbers.is_superset(&before),
            "{:?} lacks some of {before:?}",
            newcomer.numbers
        );
        if before.len() == usize::from(4 * CHANGES) {
            break;
        }
    };
    tokio::join!(join_all([(a, 0), (b, 30), (a, 60), (b, 90)].map(write)), read(a), read(b));
    let mut last = Page::default();
    last.exchange(a, None, Vec::new()).await;
    assert_eq!(last.numbers, *confirmed.borrow());
    assert!(last.known.len() <= 4, "{} pieces are left", last.known.len());
}
