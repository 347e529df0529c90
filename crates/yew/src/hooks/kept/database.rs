//! The IndexedDB database of kept rooms.
//!
//! Version 1 has two stores. `rooms` has the encoded [`Record`] of each room, under the id as which the room is stored.
//! `pieces` has the bytes of each piece, under that id, a slash and the piece's id as 32 hexadecimal digits.
//! The copies of the server's pieces are there too, with `.server` after the room's id.

use core::cell::{Cell, RefCell};
use core::future::{Future, IntoFuture, poll_fn};
use core::pin::{Pin, pin};
use core::task::Poll;
use std::rc::Rc;

use gloo::timers::future::TimeoutFuture;
use idb::{
    Database, DatabaseEvent, Factory, KeyRange, ObjectStore, ObjectStoreParams, Transaction,
    TransactionMode,
};
use js_sys::{Promise, Uint8Array};
use protocol::id::RoomId;
use protocol::kept::{Piece, PieceId, Request, Response};
use room::shared::Store;
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;

use super::record::Record;
use crate::shell::web;

const NAME: &str = "seesaw rooms";
const ROOMS: &str = "rooms";
const PIECES: &str = "pieces";

/// Some browsers never answer a request to open a database, such as Safari 14. And a transaction does not begin while a
/// suspended tab is in the middle of another one.
const PATIENCE_MS: u32 = 4_000;

thread_local! {
    /// It stays open, because a page that is being unloaded can't wait for a new connection.
    static CONNECTION: RefCell<Option<Rc<Database>>> = const { RefCell::new(None) };
    /// Whether a request is overdue. No transaction is begun until it is answered, so nothing piles up behind it.
    static IS_BLOCKED: Cell<bool> = const { Cell::new(false) };
}

/// Where pieces are: a room, and whether they are those of the device or the copies of those of the server.
type Location = (RoomId, Store);

/// The browser has refused, or has something else than what this file stores.
pub(super) struct Failure;

impl From<idb::Error> for Failure {
    fn from(_: idb::Error) -> Self {
        Self
    }
}

impl From<Failure> for room::shared::Error {
    fn from(_: Failure) -> Self {
        Self::Storage
    }
}

/// Replaces a room's record by what `update` makes of it, unless that is `None`. No other tab comes in between.
pub(super) async fn update_record(
    room: RoomId,
    update: &mut dyn FnMut(Option<Record>) -> Option<Record>,
) -> Result<(), Failure> {
    let (transaction, rooms) = begin(ROOMS).await?;
    let key = JsValue::from(room.to_string());
    let stored = in_time(rooms.get(key.clone())?).await?;
    if let Some(record) = update(stored.map(|it| record(&it)).transpose()?) {
        rooms.put(&Uint8Array::from(&record.encode()[..]), Some(&key))?;
    }
    finish(transaction).await
}

pub(super) async fn records() -> Result<Vec<Record>, Failure> {
    let (_, rooms) = begin(ROOMS).await?;
    in_time(rooms.get_all(None, None)?).await?.iter().map(record).collect()
}

/// Deletes a room's pieces, and then its record.
pub(super) async fn forget(room: RoomId) -> Result<(), Failure> {
    let (transaction, pieces) = begin(PIECES).await?;
    pieces.delete(pieces_of((room, Store::Server))?)?;
    in_time(pieces.delete(pieces_of((room, Store::Device))?)?).await?;
    finish(transaction).await?;
    let (transaction, rooms) = begin(ROOMS).await?;
    in_time(rooms.delete(JsValue::from(room.to_string()))?).await?;
    finish(transaction).await
}

/// Carries out a request as a server would, in one transaction.
pub(super) async fn exchange(location: Location, request: &Request) -> Result<Response, Failure> {
    let (transaction, pieces) = begin(PIECES).await?;
    write(&pieces, location, request)?;
    let mut response = Response { gone: request.known.clone(), ..Response::default() };
    let mut reads = Vec::new();
    for key in in_time(pieces.get_all_keys(Some(pieces_of(location)?.into()), None)?).await? {
        let id = piece_id(&key).ok_or(Failure)?;
        response.gone.retain(|it| *it != id);
        if !request.known.contains(&id) && request.add.as_ref().is_none_or(|it| it.id != id) {
            reads.push((id, pieces.get(key)?));
        }
    }
    // Requests finish in their order, so each is awaited before its answer comes.
    for (id, read) in reads {
        response.pieces.push(Piece { id, bytes: bytes(&read.await?.ok_or(Failure)?)? });
    }
    finish(transaction).await?;
    Ok(response)
}

/// Hands the write of a request to the browser at once, which finishes it even if the page is gone by then.
pub(super) fn write_at_once(location: Location, request: &Request) -> Result<(), Failure> {
    let (transaction, pieces) = begin_connected(PIECES)?;
    write(&pieces, location, request)?;
    transaction.commit()?;
    Ok(())
}

fn write(pieces: &ObjectStore, location: Location, request: &Request) -> Result<(), Failure> {
    let key = |id| JsValue::from(format!("{}{:032x}", prefix(location), u128::from_be_bytes(id)));
    if let Some(Piece { id, bytes }) = &request.add {
        pieces.put(&Uint8Array::from(&bytes[..]), Some(&key(*id)))?;
    }
    for &id in &request.delete {
        pieces.delete(key(id))?;
    }
    Ok(())
}

fn prefix((room, store): Location) -> String {
    format!("{room}{}/", if store == Store::Server { ".server" } else { "" })
}

fn pieces_of(location: Location) -> Result<KeyRange, idb::Error> {
    KeyRange::bound(&prefix(location).into(), &(prefix(location) + "~").into(), None, None)
}

fn piece_id(key: &JsValue) -> Option<PieceId> {
    u128::from_str_radix(key.as_string()?.split_once('/')?.1, 16).ok().map(u128::to_be_bytes)
}

fn bytes(value: &JsValue) -> Result<Vec<u8>, Failure> {
    value.dyn_ref().map(Uint8Array::to_vec).ok_or(Failure)
}

fn record(value: &JsValue) -> Result<Record, Failure> {
    Record::decode(&bytes(value)?).ok_or(Failure)
}

/// The browser closes the connection when it clears the site's data.
async fn begin(store: &str) -> Result<(Transaction, ObjectStore), Failure> {
    if IS_BLOCKED.get() {
        return Err(Failure);
    }
    if let Ok(begun) = begin_connected(store) {
        return Ok(begun);
    }
    let database = connect().await?;
    // Another task may have connected meanwhile.
    if let Ok(begun) = begin_connected(store) {
        database.close();
        return Ok(begun);
    }
    CONNECTION.set(Some(Rc::new(database)));
    begin_connected(store)
}

fn begin_connected(store: &str) -> Result<(Transaction, ObjectStore), Failure> {
    let database = CONNECTION.with_borrow(Clone::clone).ok_or(Failure)?;
    let transaction = database.transaction(&[store], TransactionMode::ReadWrite)?;
    let store = transaction.object_store(store)?;
    Ok((transaction, store))
}

/// Waits for the first request of a transaction, but not for ever.
async fn in_time<T, R>(request: R) -> Result<T, Failure>
where
    R: IntoFuture<Output = Result<T, idb::Error>, IntoFuture: 'static>,
{
    let mut answer = Box::pin(request.into_future());
    if let Some(answer) = patiently(answer.as_mut()).await {
        return Ok(answer?);
    }
    IS_BLOCKED.set(true);
    web::spawn(async move {
        // The caller has taken the request as failed.
        drop(answer.await);
        IS_BLOCKED.set(false);
    });
    Err(Failure)
}

/// Returns `None` after [`PATIENCE_MS`].
async fn patiently<T>(mut future: Pin<&mut impl Future<Output = T>>) -> Option<T> {
    let mut timeout = pin!(TimeoutFuture::new(PATIENCE_MS));
    poll_fn(|context| match future.as_mut().poll(context) {
        Poll::Ready(output) => Poll::Ready(Some(output)),
        Poll::Pending => timeout.as_mut().poll(context).map(|()| None),
    })
    .await
}

/// Waits for the very end. The future of a `Transaction` returns at a failed request, and the browser would then call
/// its dropped listener for the abort.
async fn finish(mut transaction: Transaction) -> Result<(), Failure> {
    let end = Promise::new(&mut |resolve, reject| {
        transaction.on_complete(move |_| drop(resolve.call0(&JsValue::NULL)));
        transaction.on_abort(move |_| drop(reject.call0(&JsValue::NULL)));
    });
    JsFuture::from(end).await.map(drop).map_err(|_| Failure)
}

async fn connect() -> Result<Database, Failure> {
    let mut opening = Factory::new()?.open(NAME, Some(1))?;
    opening.on_upgrade_needed(|event| {
        // Without its stores, the database fails every transaction, and that is reported.
        if let Ok(database) = event.database() {
            for store in [ROOMS, PIECES] {
                let _ = database.create_object_store(store, ObjectStoreParams::new());
            }
        }
    });
    let mut database = patiently(pin!(opening.into_future())).await.ok_or(Failure)??;
    // An open connection would block whoever deletes or upgrades the database.
    database.on_version_change(|_| {
        CONNECTION.with_borrow(|database| database.iter().for_each(|it| it.close()));
    });
    Ok(database)
}
