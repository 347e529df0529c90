//! Sends the values of counters to subscribers whenever they change, over a WebSocket or as server-sent
//! events.
//!
//! All subscribers share the bytes of an update. A slow subscriber skips updates and then gets the newest, so no
//! subscriber needs a queue.

use std::convert::Infallible;
use std::io;
use std::time::Duration;

use axum::body::{Body, Bytes};
use axum::http::header;
use axum::response::{IntoResponse, Response};
use futures_util::stream::{self, BoxStream, SelectAll, StreamExt};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::sync::watch;
use tokio::time::{Instant, sleep_until, timeout_at};

use crate::http::websocket::{CloseFrame, Decoder, Incoming, Outgoing, finish};
use crate::net::permits::Permit;

/// The maximum number of unprocessed bytes that are buffered from a subscriber. A subscriber sends only control frames,
/// which have at most 139 bytes.
const UNREAD_BYTES: usize = 512;

/// How long a browser waits until it subscribes again after the stream has ended, in milliseconds.
const RETRY_MS: u32 = 2_000;

/// A counter's value, encoded both as a server-sent event and as a WebSocket frame.
#[derive(Clone, Debug)]
pub(crate) struct Update {
    event: Bytes,
    frame: Bytes,
}

impl Update {
    /// The update with this text, a line of JSON.
    pub(crate) fn new(json: &str) -> Self {
        let frame = Outgoing::text(json.len(), |buffer| buffer.extend_from_slice(json.as_bytes()));
        let event = format!("retry: {RETRY_MS}\ndata: {json}\n\n");
        Self { event: event.into(), frame: Bytes::copy_from_slice(frame.bytes()) }
    }
}

/// The updates of some counters: the present value of each, and every later one. They end when the
/// counter stops.
pub(crate) struct Updates(SelectAll<BoxStream<'static, Update>>);

impl Updates {
    /// Each permit is held as long as its stream of updates lives.
    pub(crate) fn new(
        counters: impl IntoIterator<Item = (watch::Receiver<Update>, Permit)>,
    ) -> Self {
        let of_one = |(mut updates, permit): (watch::Receiver<Update>, Permit)| {
            updates.mark_changed();
            let stream = stream::unfold((updates, permit), |(mut updates, permit)| async move {
                updates.changed().await.ok()?;
                let update = updates.borrow_and_update().clone();
                Some((update, (updates, permit)))
            });
            stream.boxed()
        };
        Self(stream::select_all(counters.into_iter().map(of_one)))
    }
}

/// Sends the updates as server-sent events, until `end`. A browser then subscribes again.
pub(crate) fn events(Updates(updates): Updates, end: Instant) -> Response {
    let events = stream::unfold(updates, move |mut updates| async move {
        let update = timeout_at(end, updates.next()).await.ok()??;
        Some((Ok::<_, Infallible>(update.event), updates))
    });
    let headers = [
        (header::CONTENT_TYPE, "text/event-stream"),
        (header::CACHE_CONTROL, "no-store"),
        // Don't reuse the connection: a second stream would outlast the connection's lifetime.
        (header::CONNECTION, "close"),
        // Asks nginx not to buffer the events.
        (header::HeaderName::from_static("x-accel-buffering"), "no"),
    ];
    (headers, Body::from_stream(events)).into_response()
}

/// Sends the updates over a WebSocket until the client leaves or the counter stops. `unread` holds the bytes that
/// arrived after the handshake. `charge` charges a number of received frames to the client's rate limit, and returns
/// how long to pause reading.
pub(crate) async fn socket<S: AsyncRead + AsyncWrite + Unpin>(
    mut stream: S,
    unread: Vec<u8>,
    Updates(mut updates): Updates,
    charge: impl Fn(usize) -> Duration,
) {
    let mut client = Client { decoder: Decoder::default(), unread };
    let mut readable = Instant::now();
    let closing = loop {
        tokio::select! {
            update = updates.next() => {
                let Some(Update { frame, .. }) = update else {
                    break Some(CloseFrame::new(1012, "the server restarts"));
                };
                if write(&mut stream, &frame).await.is_err() {
                    return;
                }
            }
            read = async {
                sleep_until(readable).await;
                stream.read_buf(&mut client.unread).await
            } => {
                if !matches!(read, Ok(1..)) {
                    return;
                }
                match client.answers() {
                    Ok((frames, pongs)) if write(&mut stream, &pongs).await.is_ok() => {
                        readable = Instant::now() + charge(frames);
                    }
                    Ok(_) => return,
                    Err(closing) => break closing,
                }
            }
        }
    };
    finish(stream, &Outgoing::close(closing.as_ref())).await;
}

/// Writes all bytes. TLS would hold back a part of them without the flush.
async fn write<S: AsyncWrite + Unpin>(stream: &mut S, bytes: &[u8]) -> io::Result<()> {
    stream.write_all(bytes).await?;
    stream.flush().await
}

/// The input from a subscriber.
struct Client {
    decoder: Decoder,
    unread: Vec<u8>,
}

impl Client {
    /// Decodes the buffered frames. Returns their number and the pongs to send. An error means that the socket must be
    /// closed, and holds the closing frame's code and reason, if any.
    fn answers(&mut self) -> Result<(usize, Vec<u8>), Option<CloseFrame>> {
        let mut frames = 0;
        let mut pongs = Vec::new();
        let mut handled = 0;
        while let Some((frame, length)) = self.decoder.decode(&self.unread[handled..])? {
            handled += length;
            frames += 1;
            match frame {
                Incoming::Ping(payload) => {
                    pongs.extend_from_slice(Outgoing::pong(&payload).bytes());
                }
                Incoming::Pong => {}
                Incoming::Close(echo) => return Err(echo),
                Incoming::Message(_) | Incoming::Part => {
                    return Err(Some(CloseFrame::new(1003, "this socket only sends")));
                }
            }
        }
        self.unread.drain(..handled);
        if self.unread.len() > UNREAD_BYTES {
            return Err(Some(CloseFrame::new(1009, "message too long")));
        }
        if self.unread.is_empty() {
            // An idle subscriber keeps no buffer.
            self.unread = Vec::new();
        }
        Ok((frames, pongs))
    }
}
