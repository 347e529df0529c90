//! The task of one signalling socket. [`serve`] passes the client's messages to the realm and
//! writes the messages of the socket's outbox until either side closes the socket.
//!
//! An idle socket keeps no buffer and no timer.

use std::cell::RefCell;
use std::future::poll_fn;
use std::io::ErrorKind;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};

use broker::{ConnectParams, SocketId, Source};
use seesaw_protocol::signalling::{Envelope, Kind};
use serde::{Deserialize, Deserializer};
use serde_json::value::RawValue;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::time::{Sleep, sleep_until};

use crate::http::websocket::{CloseFrame, Decoder, Incoming, Outgoing, finish};
use crate::net::tally::Refusal;
use crate::signalling::log::Cause;
use crate::signalling::outbox::{Next, Outbox};
use crate::signalling::realm::{RawPayload, Realm};

/// How much is read at once. All sockets of a thread share a buffer of this size.
const READ_BYTES: usize = 16 * 1024;

thread_local! {
    static READ_BUFFER: RefCell<Box<[u8]>> = RefCell::new(vec![0; READ_BYTES].into());
}

/// Why the socket's task stops reading and writing.
#[derive(Debug)]
enum Ending {
    /// The connection is lost.
    Lost(Cause),
    /// The client has closed the socket or broken the protocol. The server answers with this closing frame.
    Answer(Outgoing, Cause),
    /// The realm closes the socket with this frame, and has logged why.
    Close(Outgoing),
}

/// A socket with its partly read and partly written data.
struct Socket<S> {
    stream: S,
    id: SocketId,
    realm: Arc<Realm>,
    outbox: Arc<Outbox>,
    decoder: Decoder,
    /// Bytes that were read but not handled yet: an incomplete frame, or frames that arrived before a pause.
    unread: Vec<u8>,
    unwritten: Option<Outgoing>,
    /// A timer that fires when the socket may be read again.
    pause: Option<Pin<Box<Sleep>>>,
}

/// Serves a socket until either side closes it. `unread` holds the bytes that arrived after the handshake. The `bool`
/// in `params` says whether the client asks for the relay.
pub(crate) async fn serve<S: AsyncRead + AsyncWrite + Unpin>(
    stream: S,
    unread: Vec<u8>,
    source: Source,
    params: (ConnectParams, bool),
    realm: Arc<Realm>,
) {
    let mut socket = Socket::connect(stream, unread, source, params, realm);
    let (closing_frame, cause) = match poll_fn(|context| socket.poll(context)).await {
        Ending::Lost(cause) => (None, Some(cause)),
        Ending::Answer(frame, cause) => (Some(frame), Some(cause)),
        Ending::Close(frame) => (Some(frame), None),
    };
    socket.realm.closed(socket.id, cause.as_ref());
    if let Some(frame) = closing_frame {
        let last = match socket.unwritten {
            Some(mut unwritten) => {
                unwritten.append(&frame);
                unwritten
            }
            None => frame,
        };
        finish(socket.stream, &last).await;
    }
}

impl<S: AsyncRead + AsyncWrite + Unpin> Socket<S> {
    /// Reports a new socket to the realm.
    fn connect(
        stream: S,
        unread: Vec<u8>,
        source: Source,
        params: (ConnectParams, bool),
        realm: Arc<Realm>,
    ) -> Self {
        let outbox = realm.outbox();
        let id = realm.connect(source, params, &outbox);
        Self {
            stream,
            id,
            realm,
            outbox,
            decoder: Decoder::default(),
            unread,
            unwritten: None,
            pause: None,
        }
    }

    fn poll(&mut self, context: &mut Context<'_>) -> Poll<Ending> {
        if let Poll::Ready(ending) = self.poll_read(context) {
            return Poll::Ready(ending);
        }
        self.poll_write(context)
    }

    /// Reads and handles what has arrived, unless the socket is paused.
    fn poll_read(&mut self, context: &mut Context<'_>) -> Poll<Ending> {
        loop {
            if let Some(ending) = self.handle_unread() {
                return Poll::Ready(ending);
            }
            if let Some(until) = self.outbox.take_pause() {
                self.pause = Some(Box::pin(sleep_until(self.realm.tokio_instant(until))));
            }
            if let Some(pause) = &mut self.pause {
                ready!(pause.as_mut().poll(context));
                self.pause = None;
                continue;
            }
            let ended = READ_BUFFER.with_borrow_mut(|buffer| {
                let mut buffer = ReadBuf::new(buffer);
                match ready!(Pin::new(&mut self.stream).poll_read(context, &mut buffer)) {
                    Ok(()) => Poll::Ready(self.handle_read(buffer.filled())),
                    Err(error) => Poll::Ready(Some(Ending::Lost(Cause::ReadFailed(error.kind())))),
                }
            });
            if let Some(ending) = ready!(ended) {
                return Poll::Ready(ending);
            }
        }
    }

    /// Handles bytes that were just read. An empty slice means the end of the stream.
    fn handle_read(&mut self, bytes: &[u8]) -> Option<Ending> {
        if bytes.is_empty() {
            return Some(Ending::Lost(Cause::Dropped));
        }
        if !self.unread.is_empty() {
            self.unread.extend_from_slice(bytes);
            return None;
        }
        match self.handle(bytes) {
            Ok(handled) => {
                self.unread.extend_from_slice(&bytes[handled..]);
                None
            }
            Err(ending) => Some(ending),
        }
    }

    fn handle_unread(&mut self) -> Option<Ending> {
        if self.unread.is_empty() || self.pause.is_some() {
            return None;
        }
        let mut unread = std::mem::take(&mut self.unread);
        match self.handle(&unread) {
            Ok(handled) if handled < unread.len() => {
                unread.drain(..handled);
                self.unread = unread;
                None
            }
            Ok(_) => None,
            Err(ending) => Some(ending),
        }
    }

    /// Handles the frames in `bytes`, up to the first one that is incomplete or that leads to a
    /// pause. Returns how many bytes they take.
    fn handle(&mut self, bytes: &[u8]) -> Result<usize, Ending> {
        let mut handled = 0;
        while !self.outbox.is_paused() {
            let decoded = self.decoder.decode(&bytes[handled..]);
            let Some((frame, length)) = decoded.map_err(|frame| self.refused(frame))? else {
                break;
            };
            handled += length;
            self.handle_frame(frame, length)?;
        }
        Ok(handled)
    }

    fn handle_frame(&self, frame: Incoming, length: usize) -> Result<(), Ending> {
        match frame {
            Incoming::Message(bytes) => {
                self.handle_message(&bytes).map_err(|frame| self.refused(frame))?;
            }
            Incoming::Ping(payload) => {
                self.outbox.pong(&payload);
                self.realm.frame(self.id, length);
            }
            Incoming::Part | Incoming::Pong => self.realm.frame(self.id, length),
            Incoming::Close(echo) => {
                let cause = Cause::ClientCloses(echo.as_ref().map(|frame| frame.code));
                return Err(Ending::Answer(Outgoing::close(echo.as_ref()), cause));
            }
        }
        Ok(())
    }

    fn handle_message(&self, bytes: &[u8]) -> Result<(), CloseFrame> {
        if !self.realm.relay(self.id, bytes)? {
            self.realm.received(self.id, parse(bytes)?, bytes.len());
        }
        Ok(())
    }

    /// Counts a protocol violation by the client, and returns the ending that closes the socket with `frame`.
    fn refused(&self, frame: CloseFrame) -> Ending {
        self.realm.count_refused(Refusal::InvalidMessage);
        Ending::Answer(Outgoing::close(Some(&frame)), Cause::Violation(frame))
    }

    /// Writes what is in the outbox. Completes when the socket is to be closed, or is lost.
    fn poll_write(&mut self, context: &mut Context<'_>) -> Poll<Ending> {
        let failed = |error| Poll::Ready(Ending::Lost(Cause::WriteFailed(error)));
        loop {
            let mut frame = match self.unwritten.take() {
                Some(frame) => frame,
                None => match self.outbox.poll_next(context) {
                    Poll::Ready(Next::Write(frame)) => frame,
                    Poll::Ready(Next::Close(frame)) => return Poll::Ready(Ending::Close(frame)),
                    // TLS may hold back a part of what was written.
                    Poll::Pending => {
                        return match ready!(Pin::new(&mut self.stream).poll_flush(context)) {
                            Ok(()) => Poll::Pending,
                            Err(error) => failed(error.kind()),
                        };
                    }
                },
            };
            match Pin::new(&mut self.stream).poll_write(context, frame.bytes()) {
                Poll::Ready(Ok(written)) if written > 0 => {
                    frame.advance(written);
                    if !frame.bytes().is_empty() {
                        self.unwritten = Some(frame);
                    }
                }
                Poll::Ready(Ok(_)) => return failed(ErrorKind::WriteZero),
                Poll::Ready(Err(error)) => return failed(error.kind()),
                Poll::Pending => {
                    self.unwritten = Some(frame);
                    return Poll::Pending;
                }
            }
        }
    }
}

/// A message as it arrives. Its `src` is not read, because the broker knows it.
#[derive(Deserialize)]
struct Received<'a> {
    #[serde(rename = "type")]
    kind: Kind,
    #[serde(default)]
    dst: Option<String>,
    /// A payload of `null` is `Some`. Only a missing field is `None`.
    #[serde(default, borrow, deserialize_with = "present")]
    payload: Option<&'a RawValue>,
}

fn present<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<&'de RawValue>, D::Error> {
    <&RawValue>::deserialize(deserializer).map(Some)
}

/// Parses a message; the error is the frame with which the socket is closed.
fn parse(text: &[u8]) -> Result<Envelope<RawPayload>, CloseFrame> {
    let text = str::from_utf8(text).map_err(|_| CloseFrame::new(1007, "not a text in UTF-8"))?;
    let Received { kind, dst, payload } =
        serde_json::from_str(text).map_err(|_| CloseFrame::new(1003, "not a message"))?;
    Ok(Envelope { kind, src: None, dst, payload: payload.map(ToOwned::to_owned) })
}

#[cfg(test)]
mod tests {
    use std::net::{IpAddr, Ipv4Addr};
    use std::time::Duration;

    use super::*;
    use crate::net::client_stream::ClientStream;

    #[tokio::test(start_paused = true)]
    async fn a_client_that_does_not_read_is_named_as_the_cause() {
        let (stream, _client) = tokio::io::duplex(1);
        let stream = ClientStream::new(stream, Duration::from_secs(20));
        let realm = Arc::new(Realm::new(broker::Config::default(), 1_000_000, Arc::default()));
        let source = IpAddr::from(Ipv4Addr::LOCALHOST).into();
        let params = (ConnectParams::new("alice", "token"), false);
        let mut socket = Socket::connect(stream, Vec::new(), source, params, realm);
        let ending = poll_fn(|context| socket.poll(context)).await;
        let Ending::Lost(cause) = ending else { panic!("{ending:?}") };
        assert_eq!(cause.to_string(), "the client stopped reading what the server sends");
    }

    #[test]
    fn what_is_no_message_is_refused() {
        for text in ["", "{", "null", "7", "[]", r#"{"type":7}"#, r#"{"dst":"a"}"#] {
            let code = parse(text.as_bytes()).map(drop).map_err(|frame| frame.code);
            assert_eq!(code, Err(1003), "{text}");
        }
        let code = parse(b"\"\xff\"").map(drop).map_err(|frame| frame.code);
        assert_eq!(code, Err(1007));
    }
}
