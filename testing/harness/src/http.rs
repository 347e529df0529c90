//! An HTTP/1.1 client on any stream. Unlike a library's client, it sends a path exactly as it is given, and leaves the
//! connection to its caller.

use std::{fmt::Display, io};

use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};

/// A request without a body.
#[derive(Debug)]
pub struct Request(String);

impl Request {
    /// A request with no header but `Host`.
    pub fn new(method: &str, host: impl Display, path: &str) -> Self {
        Self(format!("{method} {path} HTTP/1.1\r\nHost: {host}\r\n"))
    }

    /// Adds a header.
    #[must_use]
    pub fn header(self, name: &str, value: impl Display) -> Self {
        Self(format!("{}{name}: {value}\r\n", self.0))
    }

    /// Sends the request with a body, which may be empty.
    pub async fn send(self, stream: &mut (impl AsyncWrite + Unpin), body: &[u8]) -> io::Result<()> {
        let head = if body.is_empty() { self } else { self.header("Content-Length", body.len()) };
        stream.write_all(&[head.0.as_bytes(), b"\r\n", body].concat()).await?;
        stream.flush().await
    }

    /// Sends the last request of a connection. The response's body is all that the server sends after the head.
    pub async fn exchange(
        self,
        mut stream: impl AsyncRead + AsyncWrite + Unpin,
        body: &[u8],
    ) -> io::Result<Response> {
        self.header("Connection", "close").send(&mut stream, body).await?;
        let mut stream = tokio::io::BufReader::new(stream);
        let mut response = Response::read_head(&mut stream).await?;
        stream.read_to_end(&mut response.body).await?;
        Ok(response)
    }
}

/// A response.
#[derive(Debug)]
pub struct Response {
    /// The status code.
    pub status: u16,
    head: String,
    /// The bytes as they were sent, without any decoding.
    pub body: Vec<u8>,
}

impl Response {
    /// Reads a head, and leaves the body in the stream.
    pub async fn read_head(stream: &mut (impl AsyncRead + Unpin)) -> io::Result<Self> {
        let mut head = Vec::new();
        while !head.ends_with(b"\r\n\r\n") {
            head.push(stream.read_u8().await?);
        }
        let head = String::from_utf8(head).map_err(io::Error::other)?;
        let status =
            head.split(' ').nth(1).unwrap_or_default().parse().map_err(io::Error::other)?;
        Ok(Self { status, head, body: Vec::new() })
    }

    /// Reads one response from a connection that stays open.
    ///
    /// # Panics
    /// The response does not state its length.
    pub async fn read(stream: &mut (impl AsyncRead + Unpin)) -> io::Result<Self> {
        let mut response = Self::read_head(stream).await?;
        let length = response.header("content-length").and_then(|length| length.parse().ok());
        response.body = vec![0; length.expect("a response has a length")];
        stream.read_exact(&mut response.body).await?;
        Ok(response)
    }

    /// The value of a header.
    pub fn header(&self, name: &str) -> Option<&str> {
        let mut headers = self.head.lines().filter_map(|line| line.split_once(": "));
        headers.find_map(|(key, value)| key.eq_ignore_ascii_case(name).then_some(value))
    }

    /// The body as text.
    ///
    /// # Panics
    /// The body is not UTF-8.
    pub fn text(&self) -> &str {
        str::from_utf8(&self.body).expect("the body is text")
    }
}
