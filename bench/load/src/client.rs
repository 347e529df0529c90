//! A signalling client that costs little: it keeps no buffer while it is idle, and masks with zero.

use std::io::Cursor;
use std::net::{Ipv4Addr, SocketAddr};
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use harness::http::{Request, Response};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufReader};
use tokio::net::{TcpSocket, TcpStream};
use tokio::time::timeout;
use tungstenite::protocol::frame::FrameHeader;
use tungstenite::protocol::frame::coding::{Control, Data, OpCode};

/// How long a client waits for an answer that should come at once.
const TIMEOUT: Duration = Duration::from_secs(10);

/// How much is read at once.
const READ_BYTES: usize = 16 * 1024;

/// A connection, with or without TLS.
pub(crate) trait Stream: AsyncRead + AsyncWrite + Send + Unpin {}

impl<S: AsyncRead + AsyncWrite + Send + Unpin> Stream for S {}

/// A registered client.
pub(crate) struct Client<S = TcpStream> {
    stream: S,
    /// Bytes that were read and not taken.
    unread: Vec<u8>,
}

/// A TCP connection from an address of the loopback network.
pub(crate) async fn connect(from: Ipv4Addr, to: SocketAddr) -> Result<TcpStream> {
    let socket = TcpSocket::new_v4()?;
    socket.bind((from, 0).into())?;
    let stream = timeout(TIMEOUT, socket.connect(to)).await??;
    stream.set_nodelay(true)?;
    Ok(stream)
}

/// The JSON at a path.
pub(crate) async fn get_json(server: SocketAddr, path: &str) -> Result<serde_json::Value> {
    let stream = connect(Ipv4Addr::LOCALHOST, server).await?;
    let response =
        timeout(TIMEOUT, Request::new("GET", server, path).exchange(stream, b"")).await??;
    ensure!(response.status == 200, "{path}: {}", response.text());
    Ok(response.text().parse()?)
}

/// A frame of a client, with a mask of zero.
pub(crate) fn frame(opcode: OpCode, is_final: bool, payload: &[u8]) -> Vec<u8> {
    let header = FrameHeader { opcode, is_final, mask: Some([0; 4]), ..FrameHeader::default() };
    let mut bytes = Vec::with_capacity(payload.len() + 14);
    header.format(payload.len() as u64, &mut bytes).expect("a vector takes everything");
    bytes.extend_from_slice(payload);
    bytes
}

/// A text message of a client.
pub(crate) fn text(message: &str) -> Vec<u8> {
    frame(OpCode::Data(Data::Text), true, message.as_bytes())
}

impl Client {
    /// Connects and registers `id`; an error if the server refuses it.
    pub(crate) async fn register(from: Ipv4Addr, to: SocketAddr, id: &str) -> Result<Self> {
        let mut client = Self::open(from, to, id).await?;
        let first = client.next_within(TIMEOUT).await?;
        ensure!(first == r#"{"type":"OPEN"}"#, "{id} is refused: {first}");
        Ok(client)
    }

    /// Connects, and does not wait for the answer.
    pub(crate) async fn open(from: Ipv4Addr, to: SocketAddr, id: &str) -> Result<Self> {
        Self::open_path(from, to, &format!("/peerjs?key=peerjs&id={id}&token=secret")).await
    }

    /// Opens the WebSocket at a path.
    pub(crate) async fn open_path(from: Ipv4Addr, to: SocketAddr, path: &str) -> Result<Self> {
        Self::upgrade(connect(from, to).await?, to, path).await
    }

    /// The connection, to be used on another thread. Nothing may have arrived that was not taken.
    pub(crate) fn into_std(self) -> Result<std::net::TcpStream> {
        ensure!(self.unread.is_empty(), "a message was not taken");
        Ok(self.stream.into_std()?)
    }

    /// The client of a connection from [`Client::into_std`].
    pub(crate) fn from_std(stream: std::net::TcpStream) -> Result<Self> {
        Ok(Self { stream: TcpStream::from_std(stream)?, unread: Vec::new() })
    }
}

impl<S: Stream> Client<S> {
    /// Opens the WebSocket at a path, on an existing connection.
    pub(crate) async fn upgrade(stream: S, to: SocketAddr, path: &str) -> Result<Self> {
        let mut stream = BufReader::new(stream);
        let request = Request::new("GET", to, path)
            .header("Connection", "Upgrade")
            .header("Upgrade", "websocket")
            .header("Sec-WebSocket-Version", 13)
            .header("Sec-WebSocket-Key", "dGhlIHNhbXBsZSBub25jZQ==");
        request.send(&mut stream, b"").await?;
        let response = timeout(TIMEOUT, Response::read_head(&mut stream)).await??;
        ensure!(response.status == 101, "no handshake: {response:?}");
        Ok(Self { unread: stream.buffer().to_vec(), stream: stream.into_inner() })
    }

    /// Sends frames.
    pub(crate) async fn send(&mut self, frames: &[u8]) -> Result<()> {
        self.stream.write_all(frames).await?;
        Ok(self.stream.flush().await?)
    }

    /// The next text message.
    pub(crate) async fn next(&mut self) -> Result<String> {
        Ok(String::from_utf8(self.next_bytes().await?)?)
    }

    /// The next text or binary message.
    pub(crate) async fn next_bytes(&mut self) -> Result<Vec<u8>> {
        loop {
            if let Some((opcode, payload)) = self.take_frame()? {
                match opcode {
                    OpCode::Data(_) => return Ok(payload),
                    OpCode::Control(Control::Close) => bail!("the server closes the socket"),
                    OpCode::Control(_) => {}
                }
                continue;
            }
            self.unread.reserve(READ_BYTES);
            let read = self.stream.read_buf(&mut self.unread).await?;
            ensure!(read > 0, "the connection is closed");
        }
    }

    /// The next text message, or an error after this time.
    pub(crate) async fn next_within(&mut self, time: Duration) -> Result<String> {
        timeout(time, self.next()).await.context("no message in time")?
    }

    fn take_frame(&mut self) -> Result<Option<(OpCode, Vec<u8>)>> {
        let mut cursor = Cursor::new(&self.unread);
        let Some((header, length)) = FrameHeader::parse(&mut cursor)? else {
            return Ok(None);
        };
        let start = usize::try_from(cursor.position())?;
        let end = start + usize::try_from(length)?;
        let Some(payload) = self.unread.get(start..end).map(<[u8]>::to_vec) else {
            return Ok(None);
        };
        self.unread.drain(..end);
        if self.unread.is_empty() {
            self.unread = Vec::new();
        }
        Ok(Some((header.opcode, payload)))
    }
}
