//! A WebSocket to the signalling server as a task.

use std::cell::Cell;
use std::rc::Rc;

use futures_util::{SinkExt, StreamExt};
use seesaw_protocol::limits::SIGNAL_BYTES;
use seesaw_protocol::peer::Channel;
use seesaw_protocol::signalling::{CLOSE_REPLACED, Envelope, Kind, Payload};
use seesaw_room::logging::server_text;
use seesaw_room::transport::Incoming;
use seesaw_room::transport::limits::SOCKET_BACKLOG_BYTES;
use seesaw_room::{Input, SocketId};
use tokio::net::TcpStream;
use tokio::sync::mpsc::{self, UnboundedReceiver, UnboundedSender};
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::protocol::CloseFrame;
use tokio_tungstenite::{MaybeTlsStream, WebSocketStream, connect_async_with_config};
use url::Url;

use crate::link::{Inbox, report};

type Stream = WebSocketStream<MaybeTlsStream<TcpStream>>;

/// The sending side of a socket. Dropping it closes the socket.
pub(crate) struct Socket {
    /// The session bounds what it sends.
    messages: UnboundedSender<Message>,
    /// The bytes of the messages that wait.
    backlog: Rc<Cell<usize>>,
}

impl Socket {
    pub(crate) fn signal(&self, envelope: &Envelope<Payload>) {
        self.send(encode(envelope).into());
    }

    pub(crate) fn send_frame(&self, channel: Channel, bytes: Vec<u8>) {
        if channel == Channel::Control || self.backlog.get() <= SOCKET_BACKLOG_BYTES {
            self.send(bytes.into());
        }
    }

    fn send(&self, message: Message) {
        self.backlog.set(self.backlog.get() + message.len());
        // Sending fails only if the socket has closed, which its task has already reported.
        let _ = self.messages.send(message);
    }
}

/// Opens a socket. Messages that are sent before it is open wait until then.
pub(crate) fn open(id: SocketId, url: Url, inputs: Inbox) -> (Socket, impl Future<Output = ()>) {
    let (sender, messages) = mpsc::unbounded_channel();
    let backlog = Rc::default();
    let socket = Socket { messages: sender, backlog: Rc::clone(&backlog) };
    let run = async move {
        // Without Nagle's algorithm, which would hold small messages back.
        let end = match connect_async_with_config(url.as_str(), None, true).await {
            Ok((stream, _)) => run(id, stream, (messages, &backlog), &inputs).await,
            Err(error) => {
                tracing::warn!("a WebSocket to the signalling server could not be opened: {error}");
                Some(Input::SocketClosed { socket: id })
            }
        };
        if let Some(end) = end {
            report(&inputs, end).await;
        }
    };
    (socket, run)
}

/// Forwards messages in both directions. Returns the input that tells the session why the socket closed, or `None` if
/// the session closed it.
async fn run(
    id: SocketId,
    mut stream: Stream,
    (mut messages, backlog): (UnboundedReceiver<Message>, &Cell<usize>),
    inputs: &Inbox,
) -> Option<Input> {
    let closed = Some(Input::SocketClosed { socket: id });
    loop {
        tokio::select! {
            message = messages.recv() => {
                let Some(message) = message else {
                    // The server may be gone already.
                    let _ = stream.close(None).await;
                    return None;
                };
                backlog.set(backlog.get() - message.len());
                // Messages that wait are written together.
                let is_last = messages.is_empty();
                if stream.feed(message).await.is_err() || (is_last && stream.flush().await.is_err()) {
                    return closed;
                }
            }
            received = stream.next() => match received {
                Some(Ok(Message::Text(text))) => match decode(&text) {
                    Some(envelope) => report(inputs, Input::Signalled { socket: id, envelope }).await,
                    None => return closed,
                },
                Some(Ok(Message::Binary(bytes))) => {
                    report(inputs, Incoming::Frame { socket: id, bytes: bytes.into() }).await;
                }
                // A client whose address was taken over must not take it back.
                Some(Ok(Message::Close(Some(CloseFrame { code, .. }))))
                    if u16::from(code) == CLOSE_REPLACED =>
                {
                    let envelope = Envelope::bare(Kind::IdTaken);
                    return Some(Input::Signalled { socket: id, envelope });
                }
                Some(Ok(Message::Close(frame))) => {
                    log_close(frame);
                    return closed;
                }
                Some(Err(error)) => {
                    tracing::warn!("a WebSocket to the signalling server broke off: {error}");
                    return closed;
                }
                Some(Ok(Message::Ping(_) | Message::Pong(_))) => {}
                _ => return closed,
            }
        }
    }
}

fn log_close(frame: Option<CloseFrame>) {
    let Some(CloseFrame { code, reason }) = frame else {
        tracing::warn!("a WebSocket to the signalling server closed: the server gave no reason");
        return;
    };
    let meaning = if reason.is_empty() {
        "the server gave no reason".to_owned()
    } else {
        server_text(&reason).to_string()
    };
    tracing::warn!("a WebSocket to the signalling server closed with code {code}: {meaning}");
}

fn encode(envelope: &Envelope<Payload>) -> String {
    serde_json::to_string(&envelope.as_peerjs()).expect("a message is plain data")
}

fn decode(text: &str) -> Option<Envelope<Payload>> {
    if text.len() > SIGNAL_BYTES {
        return None;
    }
    serde_json::from_str(text).ok()
}
