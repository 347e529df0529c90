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
use seesaw_protocol::id::RoomId;
use seesaw_protocol::kept::{Piece, PieceId, Request, Response};
use seesaw_room::shared::{Error, Store};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;

use super::record::Record;
use crate::hooks::storage_failure::Failure;
use crate::shell::web;

const NAME: &str = "seesaw rooms";
const ROOMS: &str = "rooms";
const PIECES: &str = "pieces";

/// How long to wait for the database. Some browsers, such as Safari 14, never answer a request to open one. And a
/// transaction does not begin while a suspended tab is in the middle of another one.
const TIMEOUT_MS: u32 = 4_000;

thread_local! {
    /// The connection stays open, because a page that is being unloaded can't wait for a new connection.
    static CONNECTION: RefCell<Option<Rc<Database>>> = const { RefCell::new(None) };
    /// Whether a request is overdue. No transaction is begun until it is answered, so nothing piles up behind it.
    static HAS_OVERDUE_REQUEST: Cell<bool> = const { Cell::new(false) };
    /// The failure that was logged last, unless a piece has been stored since.
    static LOGGED_FAILURE: Cell<Option<Failure>> = const { Cell::new(None) };
}

/// Where pieces are: a room, and whether they are those of the device or the copies of those of the server.
type Location = (RoomId, Store);

/// Logs the cause of a failure, and returns the error for the application. Retries that fail alike are not logged.
pub(super) fn report(failure: Failure) -> Error {
    if LOGGED_FAILURE.take().as_ref() != Some(&failure) {
        log::warn!("the room is not saved on this device: {failure}");
    }
    LOGGED_FAILURE.set(Some(failure));
    Error::Storage
}

/// Atomically replaces a room's record by the result of `update`. If that result is `None`, nothing is written.
pub(super) async fn update_record(
    room: RoomId,
    update: &mut dyn FnMut(Option<Record>) -> Option<Record>,
) -> Result<(), Failure> {
    let (transaction, rooms) = begin_transaction(ROOMS).await?;
    let key = JsValue::from(room.to_string());
    let stored = await_request(rooms.get(key.clone())?).await?;
    let stored = stored.map(|value| decode_record(&value)).transpose()?;
    if let Some(record) = update(stored) {
        rooms.put(&Uint8Array::from(&record.encode()[..]), Some(&key))?;
    }
    await_transaction(transaction).await
}

pub(super) async fn records() -> Result<Vec<Record>, Failure> {
    let (_, rooms) = begin_transaction(ROOMS).await?;
    await_request(rooms.get_all(None, None)?).await?.iter().map(decode_record).collect()
}

/// Whether the device has stored any of a room's state.
pub(super) async fn has_pieces(room: RoomId) -> Result<bool, Failure> {
    let (_, pieces) = begin_transaction(PIECES).await?;
    let range = key_range((room, Store::Device))?;
    let keys = await_request(pieces.get_all_keys(Some(range.into()), Some(1))?).await?;
    Ok(!keys.is_empty())
}

/// Deletes a room's pieces, and then its record.
pub(super) async fn forget(room: RoomId) -> Result<(), Failure> {
    let (transaction, pieces) = begin_transaction(PIECES).await?;
    pieces.delete(key_range((room, Store::Server))?)?;
    await_request(pieces.delete(key_range((room, Store::Device))?)?).await?;
    await_transaction(transaction).await?;

    let (transaction, rooms) = begin_transaction(ROOMS).await?;
    await_request(rooms.delete(JsValue::from(room.to_string()))?).await?;
    await_transaction(transaction).await
}

/// Carries out a request as a server would, in one transaction. Adds and deletes pieces, and then returns the pieces
/// that the caller lacks, and the ids of the caller's known pieces that are no longer stored.
pub(super) async fn exchange(location: Location, request: &Request) -> Result<Response, Failure> {
    let (transaction, pieces) = begin_transaction(PIECES).await?;
    write(&pieces, location, request.add.as_slice(), &request.delete)?;

    // Each known piece counts as gone until its key is found.
    let mut response = Response { gone: request.known.clone(), ..Response::default() };
    let mut reads = Vec::new();
    let range = key_range(location)?;
    let keys = await_request(pieces.get_all_keys(Some(range.into()), None)?).await;
    // If the write has failed, this request knows only that the transaction was aborted.
    let mut keys = keys.map_err(|failure| cause_of_abort(&transaction).unwrap_or(failure))?;
    if request.known.is_empty() && request.add.is_none() {
        // One request for all pieces is much faster than one for each. It returns them in the order of their keys.
        let values = pieces.get_all(Some(key_range(location)?.into()), None)?.await?;
        for (key, value) in keys.drain(..).zip(values) {
            let id = piece_id(&key).ok_or(Failure::Unreadable)?;
            response.pieces.push(Piece { id, bytes: bytes(&value)? });
        }
    }
    for key in keys {
        let id = piece_id(&key).ok_or(Failure::Unreadable)?;
        response.gone.retain(|gone| *gone != id);
        let is_just_added = request.add.as_ref().is_some_and(|piece| piece.id == id);
        if !request.known.contains(&id) && !is_just_added {
            reads.push((id, pieces.get(key)?));
        }
    }

    // IndexedDB completes a transaction's requests in order. Awaiting them in the same order therefore starts listening
    // to each request before its result arrives.
    for (id, read) in reads {
        let value = read.await?.ok_or(Failure::Unreadable)?;
        response.pieces.push(Piece { id, bytes: bytes(&value)? });
    }
    await_transaction(transaction).await?;
    if request.add.is_some() {
        LOGGED_FAILURE.set(None);
    }
    Ok(response)
}

/// Adds and deletes pieces without waiting. The browser finishes them even if the page is gone by then.
/// Fails unless the database is already open.
pub(super) fn write_without_waiting<'a>(
    location: Location,
    add: impl IntoIterator<Item = &'a Piece>,
    delete: &[PieceId],
) -> Result<(), Failure> {
    let (transaction, pieces) = begin_if_connected(PIECES)?;
    write(&pieces, location, add, delete)?;
    transaction.commit()?;
    Ok(())
}

fn write<'a>(
    pieces: &ObjectStore,
    location: Location,
    add: impl IntoIterator<Item = &'a Piece>,
    delete: &[PieceId],
) -> Result<(), Failure> {
    let key =
        |id| JsValue::from(format!("{}{:032x}", key_prefix(location), u128::from_be_bytes(id)));
    for Piece { id, bytes } in add {
        pieces.put(&Uint8Array::from(&bytes[..]), Some(&key(*id)))?;
    }
    for &id in delete {
        pieces.delete(key(id))?;
    }
    Ok(())
}

/// The common prefix of the keys of all pieces at a location.
fn key_prefix((room, store): Location) -> String {
    format!("{room}{}/", if store == Store::Server { ".server" } else { "" })
}

/// The keys of all pieces at a location. `~` sorts after every hexadecimal digit.
fn key_range(location: Location) -> Result<KeyRange, idb::Error> {
    KeyRange::bound(&key_prefix(location).into(), &(key_prefix(location) + "~").into(), None, None)
}

fn piece_id(key: &JsValue) -> Option<PieceId> {
    let key = key.as_string()?;
    let (_room, digits) = key.split_once('/')?;
    u128::from_str_radix(digits, 16).ok().map(u128::to_be_bytes)
}

fn bytes(value: &JsValue) -> Result<Vec<u8>, Failure> {
    value.dyn_ref().map(Uint8Array::to_vec).ok_or(Failure::Unreadable)
}

fn decode_record(value: &JsValue) -> Result<Record, Failure> {
    Record::decode(&bytes(value)?).ok_or(Failure::Unreadable)
}

/// Begins a transaction on one store, and opens the database if necessary. Fails at once while an earlier request is
/// overdue, so that transactions do not pile up behind it.
async fn begin_transaction(store: &str) -> Result<(Transaction, ObjectStore), Failure> {
    if HAS_OVERDUE_REQUEST.get() {
        return Err(Failure::Timeout);
    }
    if let Ok(begun) = begin_if_connected(store) {
        return Ok(begun);
    }

    // There is no connection yet, or it was closed, as happens when the browser clears the site's data.
    let database = connect().await?;
    // Another task may have connected meanwhile.
    if let Ok(begun) = begin_if_connected(store) {
        database.close();
        return Ok(begun);
    }
    if let Some(failed) = CONNECTION.replace(Some(Rc::new(database))) {
        // It may still be open, and would then block whoever deletes or upgrades the database.
        failed.close();
    }
    begin_if_connected(store)
}

/// Begins a transaction on the open connection. Fails if there is none.
fn begin_if_connected(store: &str) -> Result<(Transaction, ObjectStore), Failure> {
    let database = CONNECTION.with_borrow(Clone::clone).ok_or(Failure::Closed)?;
    let transaction = database.transaction(&[store], TransactionMode::ReadWrite)?;
    let store = transaction.object_store(store)?;
    Ok((transaction, store))
}

/// Waits for the first request of a transaction, which a suspended tab can block indefinitely. After a timeout,
/// [`begin_transaction`] fails until that request has ended.
async fn await_request<T, R>(request: R) -> Result<T, Failure>
where
    R: IntoFuture<Output = Result<T, idb::Error>, IntoFuture: 'static>,
{
    let mut answer = Box::pin(request.into_future());
    if let Some(answer) = with_timeout(answer.as_mut()).await {
        return Ok(answer?);
    }

    HAS_OVERDUE_REQUEST.set(true);
    web::spawn(async move {
        // The caller has already got a failure, so the late result is discarded.
        drop(answer.await);
        HAS_OVERDUE_REQUEST.set(false);
    });
    Err(Failure::Timeout)
}

/// Waits for `future`, or returns `None` after [`TIMEOUT_MS`].
async fn with_timeout<T>(mut future: Pin<&mut impl Future<Output = T>>) -> Option<T> {
    let mut timeout = pin!(TimeoutFuture::new(TIMEOUT_MS));
    poll_fn(|context| match future.as_mut().poll(context) {
        Poll::Ready(output) => Poll::Ready(Some(output)),
        Poll::Pending => timeout.as_mut().poll(context).map(|()| None),
    })
    .await
}

/// Waits until a transaction has completed or aborted.
///
/// Awaiting the `Transaction` itself would return at the first failed request and drop the listener for the abort,
/// which the browser then still calls.
async fn await_transaction(mut transaction: Transaction) -> Result<(), Failure> {
    let end = Promise::new(&mut |resolve, reject| {
        transaction.on_complete(move |_| drop(resolve.call0(&JsValue::NULL)));
        transaction.on_abort(move |_| drop(reject.call0(&JsValue::NULL)));
    });
    match JsFuture::from(end).await {
        Ok(_) => Ok(()),
        Err(_) => Err(cause_of_abort(&transaction).unwrap_or(Failure::Closed)),
    }
}

fn cause_of_abort(transaction: &Transaction) -> Option<Failure> {
    transaction.error().map(|exception| idb::Error::DomException(exception).into())
}

/// Opens the database, and creates its stores on first use.
async fn connect() -> Result<Database, Failure> {
    let mut open_request = Factory::new()?.open(NAME, Some(1))?;
    open_request.on_upgrade_needed(|event| {
        // Without its stores, the database fails every transaction, and that is reported.
        if let Ok(database) = event.database() {
            for store in [ROOMS, PIECES] {
                let _ = database.create_object_store(store, ObjectStoreParams::new());
            }
        }
    });

    let mut database =
        with_timeout(pin!(open_request.into_future())).await.ok_or(Failure::Timeout)??;
    // An open connection would block whoever deletes or upgrades the database.
    database.on_version_change(|_| {
        CONNECTION.with_borrow(|database| {
            if let Some(database) = database {
                database.close();
            }
        });
    });
    Ok(database)
}
