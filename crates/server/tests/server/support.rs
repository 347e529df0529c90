//! A server under test, and minimal HTTP and signalling clients.

use std::io;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use futures_util::{SinkExt, StreamExt};
pub(crate) use harness::free_address;
pub(crate) use harness::http::{Request, Response};
use serde_json::Value;
use server::{Config, Server, Tally};
use tokio::io::AsyncWriteExt;
use tokio::net::{TcpSocket, TcpStream};
use tokio::sync::oneshot;
use tokio::task::JoinHandle;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, ServerName};
use tokio_rustls::rustls::{ClientConfig, RootCertStore, crypto::ring};
use tokio_tungstenite::tungstenite::client::IntoClientRequest;
use tokio_tungstenite::tungstenite::protocol::CloseFrame;
use tokio_tungstenite::tungstenite::{Error, Message};
use tokio_tungstenite::{MaybeTlsStream, WebSocketStream, client_async, connect_async_with_config};

/// How long a test waits for anything before it fails; far longer than anything takes.
pub(crate) const TIMEOUT: Duration = Duration::from_secs(20);

/// Whether a test must be skipped because it connects from several addresses. macOS has only 127.0.0.1.
pub(crate) fn lacks_loopback_addresses() -> bool {
    let lacks = (2..=9)
        .any(|host| std::net::TcpListener::bind((Ipv4Addr::new(127, 0, 0, host), 0)).is_err());
    if lacks {
        harness::skip::because(
            "there are no addresses 127.0.0.2 to 127.0.0.9; `sudo ifconfig lo0 alias ADDRESS` adds one",
        );
    }
    lacks
}

/// Whether a test must be skipped because it needs an address at which other machines could reach this one.
pub(crate) fn lacks_network() -> bool {
    let is_local = |it: &if_addrs::Interface| it.is_loopback() || !it.ip().is_ipv4();
    let lacks = if_addrs::get_if_addrs().expect("the system lists them").iter().all(is_local);
    if lacks {
        harness::skip::because("this machine is in no network");
    }
    lacks
}

/// The path of a program, and what it prints with `option`. Debian has servers where only administrators look.
pub(crate) fn find(program: &str, option: &str) -> Option<(String, Vec<u8>)> {
    [program.to_owned(), format!("/usr/sbin/{program}")].into_iter().find_map(|path| {
        let output = std::process::Command::new(&path).arg(option).output().ok()?;
        Some((path, output.stdout))
    })
}

/// A running server, which stops when this is dropped.
pub(crate) struct TestServer {
    pub(crate) address: SocketAddr,
    pub(crate) tally: Arc<Tally>,
    /// Where the metrics are, if the config asks for them.
    pub(crate) metrics: Option<SocketAddr>,
    stop: oneshot::Sender<()>,
    running: JoinHandle<()>,
}

impl TestServer {
    /// Starts a server on a free port of the loopback address, unless the config has an address.
    pub(crate) fn start(config: Config) -> Self {
        // The tests share one process, to which macOS allows 256 files at first.
        server::raise_file_limit();
        let listen = config.listen.or(Some(Ipv4Addr::LOCALHOST.into()));
        let server = Server::bind(Config { listen, port: 0, ..config }).expect("some port is free");
        let address = (Ipv4Addr::LOCALHOST, server.local_addr().port()).into();
        let tally = server.tally();
        let (stop, stopped) = oneshot::channel();
        let metrics = server.metrics_addr();
        let running = tokio::spawn(async move {
            // `stopped` completes when the sender is dropped.
            server.run(async { drop(stopped.await) }).await.expect("the realm does not fail");
        });
        Self { address, tally, metrics, stop, running }
    }

    /// Stops the server and waits until it has stopped.
    pub(crate) async fn stop(self) {
        drop(self.stop);
        within(self.running).await.expect("the server does not panic");
    }

    /// A new signalling socket with this query.
    pub(crate) async fn socket(&self, query: &str) -> Client {
        Client::connect(self.address, query).await
    }

    /// A new client that is registered under `id`.
    pub(crate) async fn client(&self, id: &str) -> Client {
        let mut client = self.socket(&format!("key=peerjs&id={id}&token=token-of-{id}")).await;
        assert_eq!(client.text().await, r#"{"type":"OPEN"}"#);
        client
    }

    /// A new client that connects from this address.
    pub(crate) async fn client_from(&self, from: Ipv4Addr, id: &str) -> Client {
        let stream = connect_from(from, self.address).await;
        let url = format!("ws://{}/peerjs?key=peerjs&id={id}&token=t", self.address);
        let stream = MaybeTlsStream::Plain(stream);
        let (socket, _) = within(client_async(url, stream)).await.expect("the handshake succeeds");
        let mut client = Client(socket);
        assert_eq!(client.text().await, r#"{"type":"OPEN"}"#);
        client
    }

    /// The connection of a new client, to write frames to.
    pub(crate) async fn raw_client(&self, id: &str) -> TcpStream {
        match self.client(id).await.0.into_inner() {
            MaybeTlsStream::Plain(stream) => stream,
            _ => unreachable!("the address has no TLS"),
        }
    }

    pub(crate) async fn get(&self, path: &str, headers: &[(&str, &str)]) -> Response {
        request(self.address, "GET", path, headers).await
    }
}

/// A signalling client.
pub(crate) struct Client(WebSocketStream<MaybeTlsStream<TcpStream>>);

impl Client {
    pub(crate) async fn connect(address: SocketAddr, query: &str) -> Self {
        let url = format!("ws://{address}/peerjs?{query}");
        Self::open(&url, &[]).await.expect("the handshake succeeds")
    }

    /// Opens a socket to any URL, with these headers.
    pub(crate) async fn open(url: &str, headers: &[(&'static str, &str)]) -> Result<Self, Error> {
        let mut request = url.into_client_request()?;
        for (name, value) in headers {
            request.headers_mut().insert(*name, value.parse().expect("a header value"));
        }
        // Without Nagle's algorithm, which would hold small messages back.
        let (socket, _) = within(connect_async_with_config(request, None, true)).await?;
        Ok(Self(socket))
    }

    pub(crate) async fn send(&mut self, message: impl Into<Message>) {
        self.try_send(message).await.expect("a message can be sent");
    }

    pub(crate) async fn try_send(&mut self, message: impl Into<Message>) -> Result<(), Error> {
        within(self.0.send(message.into())).await
    }

    /// The text of the next message.
    pub(crate) async fn text(&mut self) -> String {
        match within(self.0.next()).await {
            Some(Ok(Message::Text(text))) => text.to_string(),
            other => panic!("expected a text message, got {other:?}"),
        }
    }

    /// The bytes of the next message.
    pub(crate) async fn binary(&mut self) -> Vec<u8> {
        match within(self.0.next()).await {
            Some(Ok(Message::Binary(bytes))) => bytes.to_vec(),
            other => panic!("expected a binary message, got {other:?}"),
        }
    }

    pub(crate) async fn json(&mut self) -> Value {
        serde_json::from_str(&self.text().await).expect("the message is JSON")
    }

    /// The close code if the next message is the server's closing frame; panics at any other
    /// message.
    pub(crate) async fn close_code(&mut self) -> Option<u16> {
        self.close_frame().await.map(|CloseFrame { code, .. }| code.into())
    }

    /// As [`close_code`](Self::close_code), with the reason.
    pub(crate) async fn close_frame(&mut self) -> Option<CloseFrame> {
        match within(self.0.next()).await {
            Some(Ok(Message::Close(frame))) => frame,
            other => panic!("expected a closing frame, got {other:?}"),
        }
    }

    /// Drops the connection without a closing frame.
    pub(crate) fn leave_at_once(self) {
        drop(self.0);
    }

    /// Ends the connection with a TCP reset.
    #[cfg(unix)]
    pub(crate) fn reset(self) {
        let socket = socket2::SockRef::from(self.0.get_ref().get_ref());
        socket.set_linger(Some(Duration::ZERO)).expect("the connection is open");
    }

    /// Closes the socket and waits for the server's closing frame.
    pub(crate) async fn leave(mut self) {
        within(self.0.close(None)).await.expect("a closing frame can be sent");
        while let Some(Ok(_)) = within(self.0.next()).await {}
    }
}

/// A connection from an address of the loopback network.
pub(crate) async fn connect_from(from: Ipv4Addr, to: SocketAddr) -> TcpStream {
    let socket = TcpSocket::new_v4().expect("the system has sockets");
    socket.bind((from, 0).into()).expect("the test has asked `lacks_loopback_addresses`");
    within(socket.connect(to)).await.expect("the server listens")
}

/// Speaks TLS with the server at `address`, and trusts only this certificate.
pub(crate) async fn over_tls(
    stream: TcpStream,
    address: IpAddr,
    certificate: &Path,
) -> io::Result<TlsStream<TcpStream>> {
    let certificate = CertificateDer::from_pem_file(certificate).expect("the file is PEM");
    over_tls_to(stream, address.into(), certificate).await
}

/// Speaks TLS with the server of this name, and trusts only this root.
pub(crate) async fn over_tls_to(
    stream: TcpStream,
    name: ServerName<'static>,
    root: CertificateDer<'_>,
) -> io::Result<TlsStream<TcpStream>> {
    let mut roots = RootCertStore::empty();
    roots.add(root).expect("it is a certificate");
    let config = ClientConfig::builder_with_provider(ring::default_provider().into())
        .with_safe_default_protocol_versions()
        .expect("the provider has them")
        .with_root_certificates(roots)
        .with_no_client_auth();
    within(TlsConnector::from(Arc::new(config)).connect(name, stream)).await
}

/// Sends one HTTP request over a new connection.
pub(crate) async fn request(
    address: SocketAddr,
    method: &str,
    path: &str,
    headers: &[(&str, &str)],
) -> Response {
    try_request(address, method, path, headers, "").await.expect("the server responds")
}

/// As [`request`], with a body. An error if the server does not respond.
pub(crate) async fn try_request(
    address: SocketAddr,
    method: &str,
    path: &str,
    headers: &[(&str, &str)],
    body: impl AsRef<[u8]>,
) -> io::Result<Response> {
    let request = Request::new(method, address, path);
    let request =
        headers.iter().fold(request, |request, (name, value)| request.header(name, value));
    within(request.exchange(TcpStream::connect(address).await?, body.as_ref())).await
}

/// A connection for several requests.
pub(crate) struct Connection(TcpStream);

impl Connection {
    pub(crate) async fn open(address: SocketAddr) -> Self {
        let stream = TcpStream::connect(address).await.expect("the server listens");
        stream.set_nodelay(true).expect("the connection is open");
        Self(stream)
    }

    pub(crate) async fn send(&mut self, bytes: &str) {
        self.0.write_all(bytes.as_bytes()).await.expect("the connection is open");
    }

    /// The next response, which has its length; `None` if the server closes the connection.
    pub(crate) async fn response(&mut self) -> Option<Response> {
        within(Response::read(&mut self.0)).await.ok()
    }
}

/// Awaits a future; panics after [`TIMEOUT`].
pub(crate) async fn within<T>(future: impl Future<Output = T>) -> T {
    timeout(TIMEOUT, future).await.expect("the timeout is long enough")
}
